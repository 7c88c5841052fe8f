//! The room events of a write (docs/features/events.md). They are derived from the difference
//! between the room's state and the write, so a request that is repeated after a failover adds none.

use meerkat_services::events::{RoomChange, RoomSettings};
use meerkat_storage::outbox::RoomEvent;
use serde_json::Value;
use xmpp_core::{BareJid, Element, Jid};

use super::Room;
use crate::muc::affiliation::Affiliation;
use crate::muc::record::{Member, RoomRecord};
use crate::muc::wire::{Action, Request};

/// The name of the configuration field with the room's password.
const PASSWORD: &str = "roomsecret";

impl Room {
    /// Returns the events for creating the room. A tombstone is not a room.
    pub(super) fn creation_events(
        &self,
        record: &RoomRecord,
        members: &[(BareJid, Member)],
    ) -> Vec<RoomEvent> {
        if record.destroyed.is_some() || !self.rooms.has_events() {
            return Vec::new();
        }
        let created = RoomChange::Created(self.settings(record));
        self.events(std::iter::once(created).chain(self.affiliation_changes(members)))
    }

    /// Returns the events for replacing the record and the entries of these members.
    pub(super) fn change_events(
        &self,
        record: &RoomRecord,
        members: &[(BareJid, Member)],
    ) -> Vec<RoomEvent> {
        if !self.exists() || !self.rooms.has_events() {
            return Vec::new();
        }
        let configured = self.configuration_change(record).into_iter();
        self.events(configured.chain(self.affiliation_changes(members)))
    }

    /// Returns the events for deleting the room, or none for deleting its tombstone.
    pub(super) fn removal_events(
        &self,
        reason: Option<&str>,
        alternate: Option<&Jid>,
    ) -> Vec<RoomEvent> {
        if !self.exists() || !self.rooms.has_events() {
            return Vec::new();
        }
        self.events([RoomChange::Destroyed { reason, alternate }])
    }

    fn events<'a>(&self, changes: impl IntoIterator<Item = RoomChange<'a>>) -> Vec<RoomEvent> {
        let now = self.router.now();
        changes
            .into_iter()
            .map(|change| change.into_event(&self.jid, self.requester.as_ref(), now))
            .collect()
    }

    fn configuration_change<'a>(&self, record: &RoomRecord) -> Option<RoomChange<'a>> {
        if record.config == self.record.config && record.fields == self.record.fields {
            return None;
        }
        let previous = self.settings(&self.record);
        let config = self.settings(record);
        let mut changed: Vec<String> = config
            .iter()
            .filter(|(name, value)| previous.get(*name) != Some(value))
            .map(|(name, _)| name.clone())
            .collect();
        let removed = previous.keys().filter(|name| !config.contains_key(*name));
        changed.extend(removed.cloned());
        if record.config.password != self.record.config.password {
            changed.push(PASSWORD.to_owned());
        }
        (!changed.is_empty()).then_some(RoomChange::Configured { config, changed })
    }

    /// Skips entries of which only the nick, the hats or the reason change.
    fn affiliation_changes<'a>(
        &'a self,
        members: &'a [(BareJid, Member)],
    ) -> impl Iterator<Item = RoomChange<'a>> {
        members.iter().filter_map(|(account, member)| {
            let known = self.members.get(account);
            let previous = known.map_or(Affiliation::None, |known| known.affiliation);
            (previous != member.affiliation).then(|| RoomChange::AffiliationChanged {
                account,
                affiliation: member.affiliation.as_str(),
                previous: previous.as_str(),
                reason: member.reason.as_deref(),
            })
        })
    }

    /// Returns the fields of a MUC Light room, or those of the configuration form under the names
    /// that `meerkatctl muc getRoomConfig` prints.
    fn settings(&self, record: &RoomRecord) -> RoomSettings {
        if self.is_light {
            let field = |(name, text): (&String, &String)| (name.clone(), text.as_str().into());
            return record.fields.iter().map(field).collect();
        }
        let form = record.config.clone().form();
        form.elements().filter_map(setting).collect()
    }
}

/// Returns the account that makes a request. An admin command without a user has the room's JID as
/// its sender, and an error stanza is not a request of its sender.
pub(super) fn requester(request: &Request, room: &BareJid) -> Option<BareJid> {
    match &request.action {
        Action::Stanza(stanza) | Action::Command(stanza) if !stanza.is_error() => {
            Some(request.from.jid.bare()).filter(|account| account != room)
        }
        _ => None,
    }
}

fn setting(field: &Element) -> Option<(String, Value)> {
    let name = field.attribute("var")?.strip_prefix("muc#")?;
    let name = name.trim_start_matches("roomconfig_");
    let values = field.elements().filter(|child| child.name() == "value");
    let mut values = values.map(Element::content);
    let value = match field.attribute("type")? {
        _ if name == PASSWORD => return None,
        "boolean" => Value::Bool(values.any(|value| value == "1" || value == "true")),
        "list-multi" => values.collect(),
        _ => values.next().unwrap_or_default().into(),
    };
    Some((name.to_owned(), value))
}
