//! The `room.*` events. A room's task describes a change when it writes it, and the relay adds the
//! common fields.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use meerkat_base::topic::Topic;
use meerkat_storage::events::Event;
use meerkat_storage::outbox::RoomEvent;
use serde_json::{Value, json};
use xmpp_core::date::format_utc;
use xmpp_core::{BareJid, Jid};

use super::super::json::Object;
use super::{BASE_CAPACITY, SCHEMA};

/// The configuration of a room, by field name. It must not contain the room's password.
pub type RoomSettings = BTreeMap<String, Value>;

/// A change to a MUC or MUC Light room.
pub enum RoomChange<'a> {
    /// The room was created with this configuration.
    Created(RoomSettings),
    /// The room's configuration was changed.
    Configured {
        /// The whole new configuration.
        config: RoomSettings,
        /// The names of the fields that differ from the previous one.
        changed: Vec<String>,
    },
    /// The affiliation of an account or a domain was changed.
    AffiliationChanged {
        /// The account or domain.
        account: &'a BareJid,
        /// The new affiliation.
        affiliation: &'static str,
        /// The previous affiliation.
        previous: &'static str,
        /// The reason that the actor gave.
        reason: Option<&'a str>,
    },
    /// The room was destroyed.
    Destroyed {
        /// The reason that the actor gave.
        reason: Option<&'a str>,
        /// The alternate venue (XEP-0045 section 10.9).
        alternate: Option<&'a Jid>,
    },
}

impl RoomChange<'_> {
    /// Returns the event for the outbox. `actor` is the account that requested the change.
    pub fn into_event(self, room: &BareJid, actor: Option<&BareJid>, time: Millis) -> RoomEvent {
        let (kind, mut details) = match self {
            RoomChange::Created(config) => ("room.created", json!({ "config": config })),
            RoomChange::Configured { config, changed } => (
                "room.configured",
                json!({ "config": config, "changed": changed }),
            ),
            RoomChange::AffiliationChanged {
                account,
                affiliation,
                previous,
                reason,
            } => (
                "room.affiliation-changed",
                json!({
                    "account": account.as_str(),
                    "affiliation": affiliation,
                    "previous": previous,
                    "reason": reason,
                }),
            ),
            RoomChange::Destroyed { reason, alternate } => (
                "room.destroyed",
                json!({ "reason": reason, "alternate": alternate.map(Jid::as_str) }),
            ),
        };
        details["actor"] = actor.map(|actor| actor.as_str()).into();
        RoomEvent {
            room: room.clone(),
            time,
            kind: kind.to_owned(),
            details: details.to_string(),
        }
    }
}

pub(super) fn format(id: &str, event: &RoomEvent) -> Event {
    let mut form = Object::with_capacity(BASE_CAPACITY + event.details.len());
    form.add("schema", SCHEMA)
        .add("event", &event.kind)
        .add("id", id)
        .add("time", format_utc(event.time))
        .add("room", event.room.as_str());
    if let Some(details) = Object::from_json(&event.details) {
        form.append(&details);
    }
    Event {
        topic: Topic::Room,
        key: event.room.to_string(),
        payload: form.finish(),
    }
}
