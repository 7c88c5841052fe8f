//! Presence updates that follow a block list change (XEP-0191 sections 3.3 and 3.4).

mod privacy;

use std::sync::Arc;

use cluster::SessionId;
use xmpp_core::BareJid;

use crate::Router;
use crate::account_cache::AccountInfo;
use crate::account_cache::privacy::Traffic;
use crate::peers::{PEER_REQUEST_TIMEOUT, PeerRequest};
use crate::presence_broadcast::{PresenceBroadcast, unavailable_from};

/// The effect of a block list change on presence.
#[derive(Debug, Clone)]
pub struct VisibilityChange {
    pub account: BareJid,
    /// Newly blocked sessions, which receive unavailable presence from the account's sessions.
    pub blocked: Vec<SessionId>,
    /// Newly unblocked sessions, which receive the account's current presence.
    pub unblocked: Vec<SessionId>,
    /// Newly unblocked contacts, whose presence the account's own sessions receive again.
    pub unblocked_contacts: Vec<BareJid>,
}

impl Router {
    /// Sends the presence that a block list change requires. A newly blocked subscriber receives
    /// unavailable presence, and an unblocked one the current presence. The account also receives
    /// the presence of unblocked contacts again.
    pub async fn send_visibility_change(
        self: &Arc<Self>,
        before: &AccountInfo,
        after: &Arc<AccountInfo>,
    ) {
        let account = after.jid.clone();
        let mut sight = VisibilityChange {
            account,
            blocked: Vec::new(),
            unblocked: Vec::new(),
            unblocked_contacts: Vec::new(),
        };
        // With privacy lists the difference depends on the session, and `apply_visibility` finds
        // it.
        if before.privacy.is_none() && after.privacy.is_none() {
            self.compare_block_lists(before, after, &mut sight).await;
        }
        let nodes = self.peers().nodes_of(&after.jid);
        self.peers()
            .request_from_all(
                &nodes,
                &PeerRequest::ChangeVisibility(sight.clone()),
                PEER_REQUEST_TIMEOUT,
            )
            .await;
        self.apply_visibility(&sight, after).await;
    }

    /// Notifies the contacts on other servers, and adds the others to `sight`.
    async fn compare_block_lists(
        self: &Arc<Self>,
        before: &AccountInfo,
        after: &AccountInfo,
        sight: &mut VisibilityChange,
    ) {
        for contact in after
            .contacts()
            .iter()
            .filter(|contact| contact.subscription.from())
            .filter(|contact| self.reaches(&after.jid.jid(), &contact.jid.jid(), Some(after)))
        {
            let remote = contact.jid.jid();
            if !self.is_served(remote.domain()) && before.blocks(&remote) != after.blocks(&remote) {
                let presences = if after.blocks(&remote) {
                    self.available_resources(&after.jid)
                        .iter()
                        .map(unavailable_from)
                        .collect()
                } else {
                    self.presences(&after.jid.jid(), &remote, true).await
                };
                for presence in presences {
                    self.federation().notify(presence.with_to(remote.clone()));
                }
            }
            for entry in self.viewers(&contact.jid).iter() {
                match (before.blocks(&entry.jid), after.blocks(&entry.jid)) {
                    (false, true) => sight.blocked.push(entry.session),
                    (true, false) => sight.unblocked.push(entry.session),
                    _ => {}
                }
            }
        }
        let seen = after
            .contacts()
            .iter()
            .filter(|contact| contact.subscription.to());
        let is_back = |jid: &BareJid| before.blocks(&jid.jid()) && !after.blocks(&jid.jid());
        sight.unblocked_contacts = seen
            .map(|contact| &contact.jid)
            .filter(|jid| is_back(jid))
            .cloned()
            .collect();
    }

    /// Applies the change to the account's sessions on this node.
    pub(crate) async fn apply_visibility(
        self: &Arc<Self>,
        sight: &VisibilityChange,
        after: &Arc<AccountInfo>,
    ) {
        let own_sessions = self.local_sessions_of(&after.jid);
        for session in &own_sessions {
            let _turn = session.presence_lock.lock();
            let Some(presence) = session.presence() else {
                continue;
            };
            let gone = unavailable_from(&session.jid);
            // Without `own`: the new block list would suppress the very presence that announces the
            // block.
            let showing = |stanza| PresenceBroadcast {
                stanza,
                from: &session.jid,
                own: None,
                time: self.now(),
            };
            showing(&gone).to_sessions(&sight.blocked, self);
            showing(&presence.stanza).to_sessions(&sight.unblocked, self);
        }
        for session in &own_sessions {
            Box::pin(self.apply_privacy_change(session)).await;
            for to in session
                .forget_directed(|jid| after.denies(session.jid.resource(), Traffic::Other, jid))
            {
                Box::pin(self.send(unavailable_from(&session.jid).with_to(to))).await;
            }
        }
        if sight.unblocked_contacts.is_empty() {
            return;
        }
        // The caller holds the account's lock, for which the readers of these sessions may be
        // waiting (delivery: no-self-wait).
        for session in own_sessions.iter().filter(|session| session.is_available()) {
            let router = self.clone();
            let viewer = session.clone();
            let contacts = sight.unblocked_contacts.clone();
            let after = after.clone();
            let probe = async move { _ = router.probe_contacts(&contacts, &viewer, &after).await };
            session.respond_in_order(Box::pin(probe)).await;
        }
    }
}
