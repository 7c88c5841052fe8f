//! A room's messages: their order, the in-memory log of recent messages, and their archive format.
//!
//! A stored message is addressed to the room. Two elements are appended to it: the sender, as in
//! XEP-0313 section 5.1.2, and the ID of the request that produced it.
//!
//! ```text
//! <x xmlns='…muc#user'><item affiliation='…' role='…' jid='JID'/></x>
//! <request xmlns='urn:meerkat:room' id='NODE-NUMBER'/>
//! ```
//!
//! An imported message also contains its former `<stanza-id/>`. It lacks the first element if the
//! former server did not record the sender.

use std::collections::VecDeque;
use std::sync::Arc;

use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_services::conversation::sender_in_room;
use meerkat_storage::{
    AccountNumber, MessageId, NewMessage, Owner, RemoteJidHash, Role, StoredMessage,
};
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Element, Jid, Stanza, date, ns};

use super::affiliation::{self, Affiliation};
use super::link::EstimateSize;
use super::occupant;

pub(super) const STORED: &str = meerkat_router::storable::ROOM_INTERNAL;
const LOG_MESSAGES: usize = 1_000;
const LOG_BYTES: usize = 1 << 20;
/// How long a message counts as recent. Exceeds the period in which a request can be retried.
const RECENT: Millis = 30_000;

/// A node ID and a number that is unique on that node.
pub type RequestId = (u32, u64);
/// The request ID of all imported messages.
pub(super) const IMPORTED: RequestId = (0, 0);

/// The position of a message in its room's order. IDs cannot diverge, regardless of which node
/// owned the room (delivery: room-order).
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Mark {
    /// The newest saved message at or before this position.
    pub saved: MessageId,
    /// 0 for the saved message itself. For unsaved messages after it, a strictly increasing time in
    /// microseconds.
    pub unsaved: u64,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Message {
    pub mark: Mark,
    pub request: RequestId,
    /// The sender's real JID, or its occupant JID in an imported message that lacks one.
    pub sender: Jid,
    pub time: Millis,
    /// The stanza as delivered to occupants, without `to`.
    pub stanza: Stanza,
}

/// The in-memory log, which holds every message after `floor`.
#[derive(Default)]
pub(super) struct Log {
    pub floor: Mark,
    pub messages: VecDeque<Arc<Message>>,
    bytes: usize,
}

impl Mark {
    pub fn of(saved: MessageId) -> Mark {
        Mark { saved, unsaved: 0 }
    }

    /// Returns the number from which the message's stanza ID is derived. Unsaved messages have the
    /// highest bit set, which IDs from the store never have.
    pub fn id(self) -> MessageId {
        if self.unsaved == 0 {
            self.saved
        } else {
            MessageId(1 << 63 | self.unsaved)
        }
    }

    /// Returns whether a result of [`Mark::id`] is that of a saved message.
    pub fn is_saved(id: MessageId) -> bool {
        id.0 >> 63 == 0
    }
}

impl Message {
    pub(super) fn is_imported(&self) -> bool {
        self.request == IMPORTED
    }

    pub(super) fn has_real_sender(&self) -> bool {
        self.sender.is_bare() || self.stanza.from.as_ref() != Some(&self.sender)
    }

    pub(super) fn to_draft(
        &self,
        room: AccountNumber,
        affiliation: Affiliation,
        role: affiliation::Role,
    ) -> NewMessage {
        let mut stanza = Stanza {
            to: self.stanza.from.as_ref().map(Jid::to_bare),
            ..self.stanza.clone()
        };
        if self.has_real_sender() {
            let item = occupant::item(affiliation, role).attr("jid", self.sender.as_str());
            stanza
                .payload
                .push(&Element::new("x", ns::MUC_USER).child(item));
        }
        stanza.payload.push(
            &Element::new("request", STORED)
                .attr("id", format!("{}-{}", self.request.0, self.request.1)),
        );
        let mut bytes = Vec::new();
        stanza.write(&mut bytes);
        let role = Role {
            archived: true,
            ..Role::default()
        };
        let owner = Owner {
            account: room,
            role,
            peer: RemoteJidHash::of(&self.sender.bare()),
        };
        NewMessage {
            time: self.time,
            owners: [owner].into_iter().collect(),
            stanza: bytes.into(),
        }
    }

    /// Restores an archived message to the form in which it was sent.
    pub fn read(saved: &StoredMessage, room: AccountNumber, router: &Router) -> Option<Message> {
        let mut stanza = Stanza::read_trusted(&saved.stanza).ok()?;
        let sender = sender_in_room(&stanza)?;
        let request = stanza.payload.attribute_of("request", STORED, "id")?;
        let (node, number) = request.split_once('-')?;
        let request = (node.parse().ok()?, number.parse().ok()?);
        strip(&mut stanza, false);
        let stanza = router.with_stanza_id(&stanza, &stanza.from.as_ref()?.bare(), room, saved.id);
        Some(Message {
            mark: Mark::of(saved.id),
            request,
            sender,
            time: saved.time,
            stanza,
        })
    }

    pub(super) fn delayed(&self, room: &BareJid) -> Stanza {
        self.stanza.clone().with_child(&delay(room, self.time))
    }
}

pub(super) fn delay(room: &BareJid, time: Millis) -> Element {
    Element::new("delay", ns::DELAY)
        .attr("from", room.as_str())
        .attr("stamp", date::format_utc(time))
}

/// Prepares a stored message for a client: removes `to`, internal elements and, unless
/// `sees_real_jids`, the sender's real JID.
pub(super) fn strip(stanza: &mut Stanza, sees_real_jids: bool) {
    stanza.to = None;
    stanza
        .payload
        .retain(|child| child.ns != STORED && (sees_real_jids || child.ns != ns::MUC_USER));
}

impl Log {
    pub fn starting_after(floor: Mark) -> Log {
        Log {
            floor,
            ..Log::default()
        }
    }

    pub fn newest(&self) -> Mark {
        self.messages
            .back()
            .map_or(self.floor, |message| message.mark)
    }

    pub fn after(&self, mark: Mark) -> impl Iterator<Item = &Arc<Message>> {
        self.messages.range(
            self.messages
                .partition_point(|message| message.mark <= mark)..,
        )
    }

    pub fn push(&mut self, message: Arc<Message>) {
        self.bytes += message.stanza.bytes();
        self.messages.push_back(message);
        self.drop_while(|log, _| log.messages.len() > LOG_MESSAGES || log.bytes > LOG_BYTES);
    }

    pub fn replace(&mut self, tombstone: &Arc<Message>) {
        if let Some(message) = self
            .messages
            .iter_mut()
            .find(|message| message.mark == tombstone.mark)
        {
            self.bytes = self.bytes - message.stanza.bytes() + tombstone.stanza.bytes();
            *message = tombstone.clone();
        }
    }

    pub fn keep_last(&mut self, count: u32) {
        self.drop_while(|log, _| log.messages.len() > count as usize);
    }

    /// Drops the saved messages before this one, and the unsaved ones that precede any of them.
    pub fn drop_saved_before(&mut self, id: MessageId) {
        let marks = self.messages.iter().map(|message| message.mark);
        let last = marks
            .rev()
            .find(|mark| mark.unsaved == 0 && mark.saved < id);
        self.drop_while(|_, oldest| Some(oldest.mark) <= last);
    }

    /// Drops messages older than `RECENT`, but keeps at least `count` messages.
    pub fn trim(&mut self, count: u32, now: Millis) {
        self.drop_while(|log, oldest| {
            log.messages.len() > count as usize && oldest.time + RECENT < now
        });
        self.messages.shrink_to_fit();
    }

    fn drop_while(&mut self, should_remove: impl Fn(&Log, &Message) -> bool) {
        while let Some(oldest) = self
            .messages
            .front()
            .filter(|oldest| should_remove(self, oldest))
        {
            self.floor = oldest.mark;
            self.bytes -= oldest.stanza.bytes();
            self.messages.pop_front();
        }
    }
}
