//! Sends a session's presence again, and fetches that of its contacts, after they may have missed
//! each other's: its node was declared down, or its account failed to load. The session carries a
//! mark until then, also to another node (delivery: served-or-closed).

use std::sync::Arc;

use meerkat_base::task::Task;

use super::Peers;
use crate::session::Session;

/// The contacts with whose sessions presence is exchanged.
#[derive(Clone, Copy)]
pub(super) enum Among {
    AllNodes,
    OtherNodes,
}

impl Peers<'_> {
    /// Starts an exchange if the session has the mark, and nothing prevents it any more.
    pub(crate) fn update_outdated_presence(self, session: &Session) {
        let is_able = session.info.load().is_some() && !session.is_transferring_in();
        if is_able
            && session.take_presence_outdated()
            && let Some(session) = self.router.sessions.find(session.id)
        {
            let router = self.router.clone();
            Task::isolated("presence exchange").spawn(async move {
                let peers = router.peers();
                peers.exchange_presence(&session, Among::AllNodes).await;
            });
        }
    }

    pub(super) async fn exchange_presence(self, session: &Arc<Session>, among: Among) {
        let router = self.router;
        let Some(info) = session.info.load_full() else {
            return;
        };
        {
            let _turn = session.presence_lock.lock();
            let Some(presence) = session.presence().filter(|_| session.ended().is_none()) else {
                return;
            };
            match among {
                Among::AllNodes => router.broadcast(&presence.stanza, session, Some(&info)),
                Among::OtherNodes => router.broadcast_to_peers(&presence.stanza, session, &info),
            }
        }
        let seen = info.watched_accounts();
        match among {
            Among::AllNodes => router.probe_contacts(&seen, session, &info).await,
            Among::OtherNodes => router.probe_contacts_on_peers(&seen, session).await,
        };
    }
}
