//! Takes spam and abuse reports: stores them, publishes their events, and notifies the admins.

use std::collections::HashMap;
use std::sync::Arc;

use meerkat_base::random::random_id;
use meerkat_base::time::Millis;
use meerkat_base::topic::Topic;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_cache::reports::{self, Author, Report};
use parking_lot::Mutex;
use xmpp_core::{BareJid, Element, Jid, Stanza, Type, ns};

use crate::events::report_event;

/// Maximum number of reports that one notification quotes.
const QUOTED_REPORTS: usize = 5;
/// Maximum number of notifications per reporter and window, so that one account cannot exhaust the
/// shared limit.
const NOTIFICATIONS_PER_ACCOUNT: u32 = 5;
const WINDOW: Millis = 3_600_000;

/// The source of a report.
#[derive(Clone, Copy)]
pub enum Reporter<'a> {
    /// A user (XEP-0377).
    Account(&'a AccountInfo),
    /// The server, in the name of the reported account's domain.
    Server {
        /// The reported account, with which the report is stored and deleted.
        about: &'a AccountInfo,
    },
}

/// Takes the reports of one feature, and limits their notifications on this node.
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
    /// Stores reports, and notifies the admins within the hourly limit. A failure is logged.
    pub async fn submit(
        &self,
        reporter: Reporter<'_>,
        reports: &[Report],
        config: &Config,
        router: &Arc<Router>,
    ) {
        let (account, author) = match reporter {
            Reporter::Account(account) => (account, Author::Account),
            Reporter::Server { about } => (about, Author::Server),
        };
        let (jid, now) = (author.jid(&account.jid), router.now());
        let settings = &config.modules.blocking;
        let limit = settings.reports_per_account as usize;
        let mut events = Vec::new();
        if config.wants_events(Topic::Report) {
            events.extend(reports.iter().map(|it| report_event(&jid, it)));
        }
        let stored = reports::add(
            router.store(),
            (account.number, author),
            reports,
            &events,
            limit,
        );
        if let Err(error) = stored.await {
            tracing::warn!(reporter = %jid, %error, "failed to store a spam report");
        }
        let hourly = settings.report_notifications_per_hour;
        let Some(left) = self.count_notification(&account.jid, hourly, now) else {
            return;
        };
        let Ok(domain) = Jid::new(None, jid.domain(), None) else {
            return;
        };
        let body = Element::new("body", ns::CLIENT).text(&notification(&jid, reports, left == 0));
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
