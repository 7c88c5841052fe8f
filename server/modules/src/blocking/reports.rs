//! Spam and abuse reports inside a block request (XEP-0377): they are stored, and the admins are
//! notified.

use std::collections::HashMap;
use std::sync::Arc;

use meerkat_base::random::random_id;
use meerkat_base::time::Millis;
use meerkat_base::topic::Topic;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_cache::reports::{self, Report};
use meerkat_services::events::report_event;
use meerkat_storage::Capability;
use parking_lot::Mutex;
use xmpp_core::{BareJid, Element, Jid, Stanza, Type, ns};

const REPORTING: &str = "urn:xmpp:reporting:1";
/// Version 0.2 of the XEP, in which the reason is a child element.
const REPORTING_0: &str = "urn:xmpp:reporting:0";
/// The advertised features. Older versions of Conversations check only for the per-reason ones.
pub const FEATURES: [&str; 4] = [
    REPORTING,
    REPORTING_0,
    "urn:xmpp:reporting:reason:spam:0",
    "urn:xmpp:reporting:reason:abuse:0",
];

/// Longer values are truncated: a report must not make its block request fail.
const TEXT_CHARS: usize = 1_000;
const WORD_CHARS: usize = 128;
const STANZA_IDS: usize = 10;
/// Maximum number of reports that one notification quotes.
const QUOTED_REPORTS: usize = 5;
/// Maximum number of notifications per reporter and window, so that one account cannot exhaust the
/// shared limit.
const NOTIFICATIONS_PER_ACCOUNT: u32 = 5;
const WINDOW: Millis = 3_600_000;

#[derive(Default)]
pub struct Reports {
    window: Mutex<Window>,
}

/// The notifications that this node has sent in the current hour.
#[derive(Default)]
struct Window {
    since: Millis,
    sent: u32,
    /// Notifications per reporter. Has at most `sent` entries.
    by_reporter: HashMap<BareJid, u32>,
}

impl Reports {
    /// Handles the reports of a `<block/>` request that has succeeded.
    pub async fn submit(
        &self,
        account: &AccountInfo,
        block: &Element,
        config: &Config,
        router: &Arc<Router>,
    ) {
        let settings = &config.modules.blocking;
        let now = router.now();
        let limit = settings.reports_per_account as usize;
        let items = block
            .elements()
            .filter(|element| element.is("item", ns::BLOCKING));
        let reports: Vec<Report> = items
            .filter_map(|item| read(item, account, now, router))
            .take(limit)
            .collect();
        if reports.is_empty() {
            return;
        }
        let mut events = Vec::new();
        if config.wants_events(Topic::Report) && router.capabilities().has(Capability::ReportEvents)
        {
            events.extend(reports.iter().map(|it| report_event(&account.jid, it)));
        }
        let stored = reports::add(router.store(), account.number, &reports, &events, limit);
        if let Err(error) = stored.await {
            tracing::warn!(reporter = %account.jid, %error, "failed to store a spam report");
        }
        let Some(left) =
            self.count_notification(&account.jid, settings.report_notifications_per_hour, now)
        else {
            return;
        };
        let Ok(domain) = Jid::new(None, account.jid.domain(), None) else {
            return;
        };
        let body =
            Element::new("body", ns::CLIENT).text(&notification(&account.jid, &reports, left == 0));
        for admin in &config.general.admins {
            let message = Stanza::message(Type::Chat)
                .with_id(&random_id())
                .with_from(domain.clone());
            Box::pin(router.send(message.with_to(admin.jid()).with_child(&body))).await;
        }
    }

    /// Returns how many more notifications this reporter can cause in the window, or `None` if a
    /// limit forbids this one.
    fn count_notification(&self, reporter: &BareJid, limit: u32, now: Millis) -> Option<u32> {
        let mut window = self.window.lock();
        if now.saturating_sub(window.since) >= WINDOW {
            *window = Window {
                since: now,
                ..Window::default()
            };
        }
        let own = window.by_reporter.get(reporter).copied().unwrap_or(0) + 1;
        let left = limit
            .checked_sub(window.sent + 1)?
            .min(NOTIFICATIONS_PER_ACCOUNT.checked_sub(own)?);
        window.sent += 1;
        window.by_reporter.insert(reporter.clone(), own);
        Some(left)
    }
}

fn read(item: &Element, reporter: &AccountInfo, time: Millis, router: &Router) -> Option<Report> {
    let report = item
        .find("report", REPORTING)
        .or_else(|| item.find("report", REPORTING_0))?;
    let reason = match report
        .attribute("reason")
        .filter(|reason| !reason.is_empty())
    {
        Some(reason) => Some(reason.strip_prefix("urn:xmpp:reporting:").unwrap_or(reason)),
        None => ["spam", "abuse"]
            .into_iter()
            .find(|reason| report.find(reason, report.ns()).is_some()),
    };
    let text = report
        .find("text", report.ns())
        .map(Element::content)
        .unwrap_or_default();
    let ids = report
        .elements()
        .filter(|element| element.is("stanza-id", ns::STANZA_ID));
    let ids: Vec<_> = ids
        .filter_map(|element| Some(truncated(element.attribute("id")?, WORD_CHARS)))
        .take(STANZA_IDS)
        .collect();
    let rooms = ids.iter().filter_map(|id| {
        let archive = archive_of(id, item, reporter, router);
        (archive != reporter.jid).then(|| (id.clone(), archive))
    });
    Some(Report {
        time,
        jid: Jid::parse(item.attribute("jid")?).ok()?,
        reason: truncated(reason.unwrap_or("unspecified"), WORD_CHARS),
        text: truncated(text.trim(), TEXT_CHARS),
        rooms: rooms.collect(),
        stanza_ids: ids,
    })
}

/// Returns the archive that has a reported message: the reporter's, or that of a local room.
///
/// In the examples of XEP-0377, `by` is the reported account. Its archive is never the result,
/// because a report must not direct a moderator to the conversations of others.
fn archive_of(id: &str, item: &Element, reporter: &AccountInfo, router: &Router) -> BareJid {
    // A private message also comes from a room's JID.
    if router.stanza_ids().decode(reporter.number, id).is_some() {
        return reporter.jid.clone();
    }
    let mut named = item.elements().flat_map(Element::elements);
    let by = named
        .find(|element| element.attribute("id") == Some(id))
        .and_then(|element| element.attribute("by"));
    by.into_iter()
        .chain(item.attribute("jid"))
        .filter_map(|jid| Jid::parse(jid).ok())
        .find(|jid| jid.local().is_some() && router.has_rooms_at(jid.domain()))
        .map_or_else(|| reporter.jid.clone(), |room| room.bare())
}

fn truncated(text: &str, chars: usize) -> String {
    text.chars().take(chars).collect()
}

fn notification(reporter: &BareJid, reports: &[Report], is_last: bool) -> String {
    let quoted = reports.iter().take(QUOTED_REPORTS);
    let mut lines: Vec<String> = quoted
        .map(|report| format!("{reporter} reported {report}"))
        .collect();
    if reports.len() > QUOTED_REPORTS {
        lines.push(format!(
            "See meerkatctl report list for {} more.",
            reports.len() - QUOTED_REPORTS
        ));
    }
    if is_last {
        lines.push(
            "The hourly notification limit is reached. See meerkatctl report list for later reports.".into(),
        );
    }
    lines.join("\n")
}
