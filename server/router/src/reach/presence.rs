//! The presence that follows a change of the limits, or of a subscription at the level `contacts`.
//! Each node sends that of its own sessions.

use std::sync::Arc;
use std::time::Duration;

use cluster::SessionId;
use meerkat_base::task::Task;
use tokio::sync::Notify;
use xmpp_core::{BareJid, Jid};

use super::ReachPolicy;
use super::policy::Permission;
use crate::Router;
use crate::account_cache::AccountInfo;
use crate::account_cache::privacy::Traffic;
use crate::presence_broadcast::{PresenceBroadcast, removed_from_room, unavailable_from};
use crate::session::{Delivery, Session};

/// The pauses before the probes are repeated. A reply can enter through a node that still has the
/// old limits, and drops it.
const PROBE_PAUSES: [Duration; 2] = [Duration::from_secs(5), Duration::from_mins(1)];

/// The remote contacts that have come within the reach of a session.
type RestoredContacts = Vec<(SessionId, BareJid)>;

impl Router {
    /// Returns the trigger of the job that calls [`Router::apply_reach_change`].
    pub fn reach_changed(&self) -> &Arc<Notify> {
        &self.reach.changed
    }

    /// Applies a change of the limits. Entities that can no longer reach each other then appear
    /// offline to each other, and those that can again exchange their presence.
    pub async fn apply_reach_change(self: &Arc<Self>) {
        let replaced = std::mem::take(&mut *self.reach.replaced.lock());
        let mut restored = Vec::new();
        for session in self.sessions.all() {
            if let Some(account) = session.info.load_full() {
                self.adjust_contacts(&session, &account, &replaced, &mut restored);
                self.end_directed_presence(&session, &account).await;
                for (_, hook) in &self.modules().session {
                    hook.on_reach_change(&session, self);
                }
            }
            tokio::task::coop::consume_budget().await;
        }
        if !restored.is_empty() && !self.peers().is_alone() {
            let router = Arc::downgrade(self);
            Task::isolated("presence probes").spawn(async move {
                for pause in PROBE_PAUSES {
                    tokio::time::sleep(pause).await;
                    if let Some(router) = router.upgrade() {
                        router.repeat_probes(&restored).await;
                    }
                }
            });
        }
    }

    async fn repeat_probes(self: &Arc<Self>, restored: &RestoredContacts) {
        for (session, contact) in restored {
            if let Some(session) = self.sessions.find(*session)
                && session.is_available()
                && let Some(account) = session.info.load_full()
                && account
                    .contact(contact)
                    .is_some_and(|contact| contact.subscription.to())
            {
                self.probe(&account, contact);
            }
            tokio::task::coop::consume_budget().await;
        }
    }

    /// Completes a change of the subscription of `to` to `from`. At the level `contacts`, the
    /// opposite subscription carries presence only while both exist.
    pub(crate) async fn send_opposite_presence(
        self: &Arc<Self>,
        from: &BareJid,
        to: &BareJid,
        available: bool,
    ) {
        if !self.is_reach_limited() {
            return;
        }
        let permissions = self
            .reach
            .policy
            .load()
            .permissions(&from.jid(), &to.jid(), self);
        if permissions.contains(&Permission::IfContact)
            && let Ok(Some(other)) = self.accounts.find(to).get().await
            && other.shows_presence_to(from)
        {
            Box::pin(self.send_account_presence(to, from, available)).await;
            if available && let Some(pubsub) = &self.modules().pubsub {
                pubsub.on_presence_granted(to, from, self);
            }
        }
    }

    fn adjust_contacts(
        self: &Arc<Self>,
        session: &Session,
        account: &AccountInfo,
        replaced: &[Arc<ReachPolicy>],
        restored: &mut RestoredContacts,
    ) {
        let _turn = session.presence_lock.lock();
        let Some(presence) = session.presence() else {
            return;
        };
        let unavailable = unavailable_from(&session.jid);
        for contact in account.contacts().iter() {
            let peer = contact.jid.jid();
            let reaches = self.reaches(&session.jid, &peer, Some(account));
            let agrees = |earlier: &Arc<ReachPolicy>| {
                earlier.allows(&session.jid, &peer, Some(account), self) == reaches
            };
            if replaced.iter().all(agrees) {
                continue;
            }
            if contact.subscription.from() {
                let broadcast = PresenceBroadcast {
                    stanza: if reaches {
                        &presence.stanza
                    } else {
                        &unavailable
                    },
                    from: &session.jid,
                    own: Some(account),
                    time: self.now(),
                };
                broadcast.to_account(&contact.jid, self);
            }
            if contact.subscription.to() && !self.is_served(peer.domain()) {
                if reaches {
                    self.probe(account, &contact.jid);
                    restored.push((session.id, contact.jid.clone()));
                } else if !account.denies(session.jid.resource(), Traffic::PresenceIn, &peer) {
                    let gone = unavailable_from(&peer).with_to(account.jid.jid());
                    session.put(Arc::new(Delivery::new(gone, self.now())));
                }
            }
        }
    }

    async fn end_directed_presence(self: &Arc<Self>, session: &Session, account: &AccountInfo) {
        let is_unreachable = |to: &Jid| !self.reaches(&session.jid, to, Some(account));
        for to in session.forget_directed(is_unreachable) {
            // A component's room can no longer confirm that the session has left.
            if to.is_full() && self.is_component(to.domain()) {
                let removal = removed_from_room(&to).with_to(session.jid.clone());
                session.put(Arc::new(Delivery::new(removal, self.now())));
            }
            Box::pin(self.send(unavailable_from(&session.jid).with_to(to))).await;
        }
    }
}
