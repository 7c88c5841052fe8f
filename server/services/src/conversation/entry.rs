//! A stored stanza, reduced to the parts that decide its effect on a conversation.

use std::sync::LazyLock;

use meerkat_base::time::Millis;
use meerkat_storage::MessageId;
use memchr::memmem::Finder;
use xmpp_core::{BareJid, Jid, Stanza, ns};

use super::reference::{KEEP_UNREAD, Reference, has_content, is_tombstone, sender_ids};

/// A stanza that affects a conversation. Receipts, chat states and call signaling do not.
#[derive(Debug, Clone)]
pub struct Entry {
    /// The position in the archive.
    pub id: MessageId,
    /// The time at which the server received the stanza.
    pub time: Millis,
    /// The sender.
    pub author: Author,
    /// The effect on the conversation.
    pub kind: EntryKind,
    /// The `id` and the origin ID, by which other stanzas refer to this one.
    pub sender_ids: Vec<String>,
    /// The stanza ID of an imported message.
    pub former_id: Option<String>,
    /// False for a tombstone, and for a reference without a fallback body.
    pub has_content: bool,
    /// Whether the sender has not read the earlier messages, as with an automatic reply.
    pub keeps_unread: bool,
    /// True for a delivery receipt, which only [`Entry::of_any`] returns.
    is_receipt: bool,
}

/// The effect of an [`Entry`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum EntryKind {
    /// A new message.
    Message,
    /// A removed message, which keeps its place.
    Tombstone,
    /// A change to an earlier message, or to a read position.
    Reference(Reference),
}

/// The sender of an [`Entry`]. Only the author of a message may correct or retract it.
#[derive(Debug, Clone)]
pub struct Author {
    jid: Jid,
    /// All occupants of a room share a bare JID, so the nick and the occupant ID (XEP-0421)
    /// identify one whose real JID is unknown.
    is_occupant: bool,
    occupant_id: Option<String>,
}

impl Entry {
    /// Returns `None` for a stanza that does not affect the conversation.
    pub fn of(id: MessageId, time: Millis, stanza: &Stanza, author: Author) -> Option<Entry> {
        Some(Entry {
            id,
            time,
            author,
            kind: EntryKind::of(stanza)?,
            sender_ids: sender_ids(stanza),
            former_id: None,
            has_content: has_content(stanza),
            keeps_unread: stanza.payload.has("keep-unread", KEEP_UNREAD),
            is_receipt: false,
        })
    }

    /// Like [`Entry::of`], but any other stanza counts as a message without content. An app's own
    /// payload is not shown, but can be retracted.
    pub fn of_any(id: MessageId, time: Millis, stanza: &Stanza, author: Author) -> Entry {
        let kind = EntryKind::of(stanza);
        let confirms = |namespace| stanza.payload.has("received", namespace);
        Entry {
            id,
            time,
            author,
            is_receipt: kind.is_none() && (confirms(ns::RECEIPTS) || confirms(ns::CHAT_MARKERS)),
            kind: kind.unwrap_or(EntryKind::Message),
            sender_ids: sender_ids(stanza),
            former_id: None,
            has_content: has_content(stanza),
            keeps_unread: stanza.payload.has("keep-unread", KEEP_UNREAD),
        }
    }

    /// Returns false for a stanza that only [`Entry::of_any`] accepts.
    pub fn is_shown(&self) -> bool {
        self.has_content || self.kind != EntryKind::Message
    }

    /// Returns the ID that a correction names. The tombstone of a correction keeps it.
    pub fn corrects(&self) -> Option<&str> {
        match &self.kind {
            EntryKind::Reference(Reference::Correction(id)) => Some(id),
            _ => None,
        }
    }

    /// Returns true for an original or a correction, and for their tombstones. Some clients give other
    /// stanzas the ID of the message that they refer to.
    pub fn is_version(&self) -> bool {
        let is_original = !matches!(self.kind, EntryKind::Reference(_)) && !self.is_receipt;
        is_original || self.corrects().is_some()
    }

    /// Returns whether `id` is one of the sender's IDs, or the former stanza ID.
    pub fn has_id(&self, id: &str) -> bool {
        self.ids().any(|own| own == id)
    }

    pub(super) fn ids(&self) -> impl Iterator<Item = &str> {
        let ids = self.sender_ids.iter().chain(&self.former_id);
        ids.map(String::as_str)
    }
}

impl EntryKind {
    /// Returns `None` for a stanza that does not affect the conversation.
    pub fn of(stanza: &Stanza) -> Option<EntryKind> {
        match Reference::of(stanza) {
            Some(reference) => Some(EntryKind::Reference(reference)),
            None if has_content(stanza) => Some(EntryKind::Message),
            None => is_tombstone(stanza).then_some(EntryKind::Tombstone),
        }
    }
}

impl Author {
    /// Returns the author who is identified by this bare JID: an account, or a room itself.
    pub fn account(jid: &BareJid) -> Author {
        Author {
            jid: jid.jid(),
            is_occupant: false,
            occupant_id: None,
        }
    }

    /// Returns the author of a one-to-one message. A sender that is not `is_local` may be a room that
    /// relays a private message.
    pub fn in_chat(from: &Jid, stanza: &Stanza, is_local: bool) -> Author {
        let payload = &stanza.payload;
        let occupant_id = payload.attribute_of("occupant-id", ns::OCCUPANT_ID, "id");
        Author {
            jid: from.clone(),
            is_occupant: !is_local && (occupant_id.is_some() || payload.has_ns(ns::MUC_USER)),
            occupant_id: occupant_id.map(Into::into),
        }
    }

    /// Returns the author of a room's message, which the room published as `from` for `sender`.
    pub fn in_room(from: &Jid, sender: &Jid) -> Author {
        // The author of a notification is the room, not the user who caused it.
        let jid = if from.is_bare() { from } else { sender };
        Author {
            jid: jid.clone(),
            is_occupant: from.is_full() && from == sender,
            occupant_id: None,
        }
    }

    /// Returns the bare JID.
    pub fn bare_str(&self) -> &str {
        self.jid.bare_str()
    }

    /// Returns true if only the occupant JID is known.
    pub fn is_occupant(&self) -> bool {
        self.is_occupant
    }

    /// Returns whether both are the same person (XEP-0424 section 5).
    pub fn is_same(&self, other: &Author) -> bool {
        if self.is_occupant || other.is_occupant {
            self.jid == other.jid && self.occupant_id == other.occupant_id
        } else {
            self.bare_str() == other.bare_str()
        }
    }
}

/// Returns the real JID of the sender of a stanza in a room's archive (XEP-0313 section 5.1.2), or
/// the occupant JID in an imported message that lacks it.
pub fn sender_in_room(stored: &Stanza) -> Option<Jid> {
    match stored.payload.get("x", ns::MUC_USER) {
        Some(user) => Jid::parse(user.elements().next()?.attribute("jid")?).ok(),
        None => stored.from.clone(),
    }
}

/// Returns true for a stored marker or receipt that affects no message. It parses nothing,
/// because most stanzas of a busy room are markers.
pub fn is_only_confirmation(stored: &[u8]) -> bool {
    /// One of these occurs in every stanza that has content, is a tombstone, or changes a message.
    static WORDS: LazyLock<[Finder<'static>; 10]> = LazyLock::new(|| {
        [
            "<body",
            "<encrypt",
            "<openpgp",
            "<retract",
            "<reactions",
            "<apply-to",
            "<replace",
            "<file-sharing",
            "jabber:x:oob",
            "urn:xmpp:json",
        ]
        .map(Finder::new)
    });
    static CONFIRMATIONS: LazyLock<[Finder<'static>; 3]> =
        LazyLock::new(|| ["<displayed ", "<received ", "<acknowledged "].map(Finder::new));
    let occurs = |word: &Finder| word.find(stored).is_some();
    CONFIRMATIONS.iter().any(occurs) && !WORDS.iter().any(occurs)
}
