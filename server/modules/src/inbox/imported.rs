//! The state of a conversation in MongooseIM's inbox. By default, MongooseIM archives no markers,
//! so the imported archive alone would show a read conversation as unread.

use meerkat_base::time::Millis;
use meerkat_services::conversation::reference::Reference;
use meerkat_storage::inbox::{CONVERSATION_SETTINGS, ConversationSettings, OTHER_PEERS, ReadMark};
use meerkat_storage::records::encode;
use meerkat_storage::{AccountNumber, MessageId, Write};
use xmpp_core::{BareJid, Stanza};

use super::conversations::{COLLECTION_BYTES, DELETED, INBOX};
use super::replay::EventKind;

/// Returns whether the inbox can show a stanza as the last message of a conversation.
pub fn is_shown_in_inbox(stanza: &Stanza) -> bool {
    EventKind::of(stanza).is_some_and(|kind| match kind {
        EventKind::Message | EventKind::Tombstone | EventKind::Notice => true,
        EventKind::Reference(reference) => matches!(reference, Reference::Correction(_)),
    })
}

/// The state of one conversation on the former server.
pub struct InboxState<'a> {
    /// The number of unread messages.
    pub unread: u64,
    /// `inbox`, `archive`, `bin`, or a custom box.
    pub box_name: &'a str,
    /// The end of the muting, or 0.
    pub muted_until: Millis,
}

impl InboxState<'_> {
    /// Returns the write that stores the state, as if the user had set it at `now`. `border` is the
    /// import border.
    pub fn to_write(
        &self,
        owner: AccountNumber,
        peer: &BareJid,
        border: MessageId,
        now: Millis,
    ) -> Write {
        self.write_at(owner, peer.as_str(), border, now)
    }

    /// Returns the write that hides each conversation without a state until its next message. The
    /// archives would otherwise bring back those that the user had deleted, as unread.
    pub fn hide_others(owner: AccountNumber, border: MessageId, now: Millis) -> Write {
        let deleted = InboxState {
            unread: 0,
            box_name: DELETED,
            muted_until: 0,
        };
        deleted.write_at(owner, OTHER_PEERS, border, now)
    }

    fn write_at(&self, owner: AccountNumber, key: &str, border: MessageId, now: Millis) -> Write {
        let is_moved = self.box_name != INBOX;
        let settings = ConversationSettings {
            moved_to: is_moved.then(|| (self.box_name.to_owned(), border)),
            read: Some(ReadMark {
                time: now,
                last: border,
                // This only limits the estimate for more new messages than a replay reads.
                received: 0,
                unread: self.unread,
            }),
            muted_until: self.muted_until,
        };
        Write::SetItem {
            owner,
            collection: CONVERSATION_SETTINGS.to_owned(),
            key: key.to_owned(),
            value: encode(&settings),
            limit_bytes: COLLECTION_BYTES,
        }
    }
}
