//! Reads the spam and abuse reports inside a block request (XEP-0377).

use std::sync::Arc;

use meerkat_base::time::Millis;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_cache::reports::Report;
use meerkat_services::reports::{self, Reporter};
use xmpp_core::{BareJid, Element, Jid, ns};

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

#[derive(Default)]
pub struct Reports(reports::Reports);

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
        let reporter = Reporter::Account(account);
        self.0.submit(reporter, &reports, config, router).await;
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
        Some(reason) => Some(reason.trim_prefix("urn:xmpp:reporting:")),
        None => ["spam", "abuse"]
            .into_iter()
            .find(|reason| report.find(reason, report.ns()).is_some()),
    };
    let text = report
        .find("text", report.ns())
        .map_or_default(Element::content);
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
