//! Keeps presence right for sessions that have just been transferred to or from this node
//! (delivery: resume-whole, served-or-closed). Three things can go wrong around a transfer:
//!
//! * A probe reaches a node whose session table has the session elsewhere.
//! * Presence that the previous node forwards late overtakes newer presence.
//! * The session has fled a broken link, whose queued presence is discarded with its node.

use std::sync::Arc;

use futures_util::future::join_all;
use xmpp_core::{BareJid, Jid, Kind, Stanza, Type};

use super::Peers;
use super::presence_exchange::Among;
use crate::session::Session;

const BATCH_SIZE: usize = 64;

impl Peers<'_> {
    /// Exchanges the presence of the sessions that have just arrived again, after a node has failed.
    pub(super) async fn resync_recent_transfers(self) {
        for batch in self.state().recent_transfers.list().chunks(BATCH_SIZE) {
            let sessions = batch
                .iter()
                .flat_map(|it| self.router.local_sessions_of(it));
            let sessions = Vec::from_iter(sessions.filter(|it| it.was_transferred_in()));
            self.send_missed_pushes(&sessions);
            join_all(sessions.iter().map(|it| self.resync_transferred(it))).await;
        }
    }

    async fn resync_transferred(self, session: &Arc<Session>) {
        self.exchange_presence(session, Among::OtherNodes).await;
        let Some(info) = session.info.load_full().filter(|_| session.is_available()) else {
            return;
        };
        // A contact may have come here from the other end of the broken link.
        let has_arrived = |contact: &BareJid| {
            let locals = self.router.local_sessions_of(contact);
            let mut others = locals.iter().filter(|it| it.id != session.id);
            others.any(|it| it.was_transferred_in())
        };
        let mut contacts = info.watched_accounts();
        contacts.retain(has_arrived);
        self.router.probe_contacts(&contacts, session, &info).await;
    }

    /// Returns the sender of a user's presence that was forwarded after the transfer had finished.
    pub(super) fn late_sender<'s>(self, session: &Session, stanza: &'s Stanza) -> Option<&'s Jid> {
        let is_late = stanza.kind == Kind::Presence
            && matches!(stanza.type_, Type::None | Type::Unavailable)
            && !session.is_transferring_in();
        let is_user = |from: &&Jid| from.is_full() && self.router.is_served(from.domain());
        stanza.from.as_ref().filter(|_| is_late).filter(is_user)
    }

    /// Sends the session the current presence of an account, if it may see that.
    pub(super) async fn refresh_presence_of(self, contact: BareJid, session: Arc<Session>) {
        if let Some(info) = session.info.load_full() {
            let contacts = [contact];
            self.router.probe_contacts(&contacts, &session, &info).await;
        }
    }
}
