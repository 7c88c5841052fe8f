//! Ends the wait of a client's receipts, markers and read position when a later stanza would have to
//! wait for them (delivery: deferred-writes).

use meerkat_router::deferred_writes::is_receipt_or_marker;
use xmpp_core::xml::Frame;
use xmpp_core::{BareJid, Stanza, Type, ns};

use super::reader::{Reader, follows_read_position};

/// The stanzas of a connection that may be waiting to share a commit.
#[derive(Default)]
pub struct DeferredStanzas {
    /// The room of the latest marker. The stanzas of a session wait in one place at a time.
    room: Option<BareJid>,
}

impl Reader {
    /// Call this before a frame is handled.
    pub(super) fn track_deferred(&mut self, frame: &Frame) {
        let stanza = match frame {
            Frame::Stanza(stanza) => stanza,
            Frame::Element(_) => return,
            _ => return self.hurry_deferred(),
        };
        let is_marker = is_receipt_or_marker(stanza);
        if !is_marker && !self.router.may_overlap(&self.session, stanza) {
            return self.hurry_deferred();
        }
        let room = room_of(stanza).filter(|_| is_marker);
        let inbound = &self.session.inbound;
        let has_position = stanza.payload.has_ns(ns::DISPLAYED);
        let is_blocked = inbound.has_overlap() && (has_position || follows_read_position(frame));
        let changes_place = (self.deferred.as_ref())
            .is_some_and(|it| is_marker && it.room != room && inbound.pending().0 > 0);
        if is_blocked || changes_place {
            self.hurry_deferred();
        }
        let deferred = self.deferred.get_or_insert_default();
        if is_marker {
            deferred.room = room;
        }
    }

    pub(super) fn hurry_deferred(&mut self) {
        if let Some(deferred) = self.deferred.take() {
            self.router
                .hurry_writes(&self.session, deferred.room.as_ref());
        }
    }
}

fn room_of(stanza: &Stanza) -> Option<BareJid> {
    let to = stanza
        .to
        .as_ref()
        .filter(|_| stanza.type_ == Type::Groupchat);
    to.map(|room| room.bare())
}
