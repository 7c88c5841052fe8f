//! Hides the room messages of the authors that a reader has blocked (XEP-0191).
//!
//! A real JID counts only if the reader may see it. Otherwise a reader could identify an anonymous
//! occupant by blocking its guesses.
//!
//! The inbox, forwarded mentions and push notifications for absent members use the real JID in
//! every room, because anyone can make a user a member. A member can therefore test a guess through
//! them. A user who has only registered a nick cannot.
//!
//! A retraction without text is never hidden, so that an operator's removal reaches the reader.

use std::sync::Arc;

use meerkat_router::account_cache::AccountInfo;
use meerkat_router::boundary::{Authority, Boundary};
use meerkat_router::session::Session;
use meerkat_services::conversation::sender_in_room;
use xmpp_core::{Jid, Stanza};

use super::log::Message;

/// The block list or privacy list of one reader of a room.
pub struct BlockedAuthors {
    account: Arc<AccountInfo>,
    reader: Jid,
    sees_real_jids: bool,
}

impl BlockedAuthors {
    /// Returns `None` if the reader blocks no JID, or has no account on this server.
    pub fn of(
        account: Option<Arc<AccountInfo>>,
        reader: &Jid,
        sees_real_jids: bool,
    ) -> Option<BlockedAuthors> {
        Some(BlockedAuthors {
            account: account.filter(|account| account.has_filters())?,
            reader: reader.clone(),
            sees_real_jids,
        })
    }

    pub fn of_session(session: &Session, sees_real_jids: bool) -> Option<BlockedAuthors> {
        let info = session.info.load();
        let account = info.as_ref().filter(|account| account.has_filters());
        BlockedAuthors::of(account.cloned(), &session.jid, sees_real_jids)
    }

    pub fn hides(&self, message: &Message) -> bool {
        self.hides_stanza(&message.stanza, &message.sender)
    }

    /// Like `hides`, for a message in its archive format.
    pub fn hides_stored(&self, stanza: &Stanza) -> bool {
        sender_in_room(stanza).is_some_and(|sender| self.hides_stanza(stanza, &sender))
    }

    pub fn hides_stanza(&self, stanza: &Stanza, sender: &Jid) -> bool {
        let resource = self.reader.resource();
        // The author of a notification is the room, not the user who caused it.
        let is_from_occupant = stanza.from.as_ref().is_some_and(Jid::is_full);
        sender.bare_str() != self.reader.bare_str()
            && is_from_occupant
            && (self.account.denies_stanza(resource, stanza)
                || (self.sees_real_jids
                    && self.account.hides_author(resource, sender)
                    && Authority::of_room_message(stanza).is_subject_to(Boundary::BlockList)))
    }
}
