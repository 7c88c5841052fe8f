//! Classifies the stanzas of an archive for one account's inbox.

use meerkat_services::conversation::is_only_confirmation;
use meerkat_storage::{AccountNumber, StoredMessage};
use xmpp_core::{BareJid, Jid, Stanza, ns};

use super::Conversations;
use super::light_notifications::is_notice;
use crate::inbox::replay::{Event, EventKind};
use crate::muc::log::Message;

pub enum Row {
    /// The stanza can never affect this inbox, like a receipt or another member's marker.
    Irrelevant,
    /// The account's current block list or privacy list hides the stanza.
    Denied,
    /// The account blocks the author's real JID, which hides the stanza in some rooms.
    FromBlocked(Event),
    Shown(Event),
}

impl Conversations<'_> {
    /// Converts an entry of the account's own archive into the peer's JID and an event.
    pub(super) fn chat_event(&self, saved: &StoredMessage) -> Option<(BareJid, Event)> {
        // Skip private MUC messages: an occupant JID does not identify a conversation.
        let stanza = Stanza::read_trusted(&saved.stanza)
            .ok()
            .filter(|stanza| !stanza.payload.has_ns(ns::MUC_USER))?;
        let or_own = |jid: &Option<Jid>| {
            jid.as_ref()
                .map_or_else(|| self.account.jid.clone(), Jid::bare)
        };
        let author = or_own(&stanza.from);
        let is_own = author == self.account.jid;
        let peer = if is_own {
            or_own(&stanza.to)
        } else {
            author.clone()
        };
        let event = Event::of(saved.id, saved.time, &stanza, author, is_own)?;
        event.is_relevant().then_some((peer, event))
    }

    /// Classifies an entry of the account's own archive, or of a room's.
    pub(super) fn row(&self, saved: &StoredMessage, archive: AccountNumber) -> Row {
        let row = if archive == self.account.number {
            self.chat_event(saved).map(|(_, event)| Row::Shown(event))
        } else {
            self.room_row(saved, archive)
        };
        row.unwrap_or(Row::Irrelevant)
    }

    fn room_row(&self, saved: &StoredMessage, room: AccountNumber) -> Option<Row> {
        let own = &self.account.jid;
        // Other members' markers are not parsed. A stored stanza contains its sender's JID.
        if is_only_confirmation(&saved.stanza)
            && !str::from_utf8(&saved.stanza).is_ok_and(|xml| xml.contains(own.as_str()))
        {
            return None;
        }
        let Message { stanza, sender, .. } = Message::read(saved, room, self.router)?;
        let is_from_occupant = stanza.from.as_ref()?.is_full();
        // The author of a notification is the room, not the user who caused it.
        let author = if is_from_occupant {
            sender.bare()
        } else {
            stanza.from.as_ref()?.bare()
        };
        let is_own = author == *own;
        let mut event = Event::of(saved.id, saved.time, &stanza, author, is_own)?;
        event.is_caused_by_account = sender.bare_str() == own.as_str();
        if is_notice(&stanza, own) {
            event.kind = EventKind::Notice;
        }
        if !event.is_relevant() {
            None
        } else if self.account.denies_stanza(None, &stanza) {
            Some(Row::Denied)
        } else if is_from_occupant && self.account.hides_author(None, &sender) {
            Some(Row::FromBlocked(event))
        } else {
            Some(Row::Shown(event))
        }
    }
}
