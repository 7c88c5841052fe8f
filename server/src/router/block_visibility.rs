//! Presence that a change of a block list shows or hides (XEP-0191 sections 3.3 and 3.4).

use std::sync::Arc;

use cluster::SessionId;
use xmpp_core::BareJid;

use super::Router;
use super::peers::{ANSWERED, PeerRequest};
use super::presence_broadcast::{PresenceBroadcast, unavailable_from};
use crate::accounts::AccountInfo;

/// The change of a block list, as others see it.
#[derive(Debug, Clone)]
pub struct VisibilityChange {
    pub account: BareJid,
    /// To these sessions the account's sessions are gone.
    pub gone: Vec<SessionId>,
    /// These see them again.
    pub back: Vec<SessionId>,
    /// The contacts that the account's own sessions see again.
    pub seen: Vec<BareJid>,
}

impl Router {
    /// An account that is blocked now sees the blocker go, one that is blocked no more sees it again, as far as they
    /// may see its presence at all, and is seen again.
    pub async fn show_difference(self: &Arc<Self>, before: &AccountInfo, after: &AccountInfo) {
        let account = after.jid.clone();
        let mut sight = VisibilityChange { account, gone: Vec::new(), back: Vec::new(), seen: Vec::new() };
        for contact in after.contacts().iter().filter(|contact| contact.subscription.from()) {
            let remote = contact.jid.jid();
            if !self.is_served(remote.domain()) && before.blocks(&remote) != after.blocks(&remote) {
                for presence in self.presences(&after.jid.jid(), &remote, true).await {
                    let gone = presence.from.as_ref().filter(|_| after.blocks(&remote)).map(unavailable_from);
                    self.notify_remote(gone.unwrap_or(presence).with_to(remote.clone()));
                }
            }
            for entry in self.cluster.find(&contact.jid).iter() {
                match (before.blocks(&entry.jid), after.blocks(&entry.jid)) {
                    (false, true) => sight.gone.push(entry.session),
                    (true, false) => sight.back.push(entry.session),
                    _ => {}
                }
            }
        }
        let seen = after.contacts().iter().filter(|contact| contact.subscription.to());
        let is_back = |jid: &BareJid| before.blocks(&jid.jid()) && !after.blocks(&jid.jid());
        sight.seen = seen.map(|contact| &contact.jid).filter(|jid| is_back(jid)).cloned().collect();
        let nodes = self.nodes_of(&after.jid);
        self.request_from_all(&nodes, &PeerRequest::ChangeVisibility(sight.clone()), ANSWERED).await;
        self.apply_visibility(&sight, after).await;
    }

    /// For the account's sessions on this node.
    pub(super) async fn apply_visibility(self: &Arc<Self>, sight: &VisibilityChange, after: &AccountInfo) {
        let own_sessions = self.sessions_of(&after.jid);
        for session in &own_sessions {
            let _turn = session.presence_lock.lock();
            let Some(presence) = session.presence() else { continue };
            let gone = unavailable_from(&session.jid);
            // Not by what the account blocks now: that is what the viewers are told.
            let showing =
                |stanza| PresenceBroadcast { stanza, from: &session.jid, own: None, time: self.now() };
            showing(&gone).to_sessions(&sight.gone, self);
            showing(&presence.stanza).to_sessions(&sight.back, self);
        }
        for session in &own_sessions {
            for to in session.forget_directed(|jid| after.blocks(jid)) {
                Box::pin(self.send(unavailable_from(&session.jid).with_to(to))).await;
            }
        }
        for session in own_sessions.iter().filter(|session| session.is_available()) {
            self.show_contacts(&sight.seen, session, after).await;
        }
    }
}
