//! The `report` event. The reporter's node describes the report when it stores it, and the relay adds
//! the common fields.

use meerkat_base::topic::Topic;
use meerkat_router::account_cache::reports::Report;
use meerkat_storage::events::Event;
use meerkat_storage::outbox::ReportEvent;
use serde_json::json;
use xmpp_core::BareJid;
use xmpp_core::date::format_utc;

use super::super::json::Object;
use super::{BASE_CAPACITY, start_event};

/// Returns the event for the outbox.
pub fn report_event(reporter: &BareJid, report: &Report) -> ReportEvent {
    let archive_of = |id: &str| report.rooms.get(id).unwrap_or(reporter);
    let message = |id: &String| json!({ "archive": archive_of(id).as_str(), "id": id });
    let details = json!({
        "jid": report.jid.as_str(),
        "reason": report.reason,
        "text": report.text,
        "messages": report.stanza_ids.iter().map(message).collect::<Vec<_>>(),
    });
    ReportEvent {
        account: reporter.clone(),
        time: report.time,
        details: details.to_string(),
    }
}

pub(super) fn format(id: &str, event: &ReportEvent) -> Event {
    let capacity = BASE_CAPACITY + event.details.len();
    let mut form = start_event(Topic::Report, Some(id), &format_utc(event.time), capacity);
    form.add("account", event.account.as_str());
    if let Some(details) = Object::from_json(&event.details) {
        form.append(&details);
    }
    Event {
        topic: Topic::Report,
        key: event.account.to_string(),
        payload: form.finish(),
    }
}
