//! The effects of a change of privacy lists on sessions: pushes, and the presence that becomes
//! hidden or visible (XEP-0016 sections 2.6, 2.10 and 2.11). Each session can have its own list, so
//! its own node compares the rules.

use std::sync::Arc;

use cluster::Presence;
use meerkat_base::random::random_id;
use xmpp_core::{BareJid, Jid, Payload, Stanza, Type};

use crate::Router;
use crate::account_cache::AccountInfo;
use crate::account_cache::privacy::Traffic;
use crate::peers::Audience;
use crate::presence_broadcast::{PresenceBroadcast, unavailable_from};
use crate::session::{Delivery, PutResult, Session};

/// One session's account before and after a change.
struct Rules<'a> {
    before: &'a AccountInfo,
    after: &'a AccountInfo,
    resource: Option<&'a str>,
}

#[derive(PartialEq)]
enum Visibility {
    Unchanged,
    Hidden,
    Restored,
}

impl Rules<'_> {
    fn change(&self, traffic: Traffic, peer: &Jid) -> Visibility {
        let denies = |account: &AccountInfo| account.denies(self.resource, traffic, peer);
        match (denies(self.before), denies(self.after)) {
            (false, true) => Visibility::Hidden,
            (true, false) => Visibility::Restored,
            _ => Visibility::Unchanged,
        }
    }
}

impl Router {
    /// Sends an IQ set from an account to all of its sessions, on all nodes.
    pub fn push_to_connected(self: &Arc<Self>, account: &BareJid, payload: &Payload) {
        let _fence = self.peers().hold_fence();
        for entry in self.cluster.find(account).iter() {
            let iq = Stanza::iq(Type::Set, &random_id())
                .with_from(account.jid())
                .with_to(entry.jid.clone());
            let push = Arc::new(Delivery::new(
                Stanza {
                    payload: payload.clone(),
                    ..iq
                },
                self.now(),
            ));
            self.put_everywhere(&mut std::iter::once(entry), &push, |_| true, Audience::All);
        }
    }

    /// Adjusts a session's outgoing and incoming presence, if its rules have changed since the last
    /// call.
    pub async fn apply_privacy_change(self: &Arc<Self>, session: &Arc<Session>) {
        let Some(after) = session.info.load_full() else {
            return;
        };
        let Some(before) = session.take_privacy_change() else {
            return;
        };
        let rules = Rules {
            before: &before,
            after: &after,
            resource: session.jid.resource(),
        };
        self.adjust_outgoing_presence(session, &rules);
        if session.is_available() {
            let router = self.clone();
            let viewer = session.clone();
            let adjust = async move {
                let rules = Rules {
                    before: &before,
                    after: &after,
                    resource: viewer.jid.resource(),
                };
                router.adjust_incoming_presence(&viewer, &rules).await;
            };
            session.respond_in_order(Box::pin(adjust)).await;
        }
    }

    fn adjust_outgoing_presence(self: &Arc<Self>, session: &Session, rules: &Rules<'_>) {
        let _turn = session.presence_lock.lock();
        let Some(presence) = session.presence() else {
            return;
        };
        let unavailable = unavailable_from(&session.jid);
        let broadcast = |viewer: &Jid| {
            let stanza = match rules.change(Traffic::PresenceOut, viewer) {
                Visibility::Unchanged => return None,
                Visibility::Hidden => &unavailable,
                Visibility::Restored => &*presence.stanza,
            };
            // Without `own`: the new rules would deny the unavailable presence.
            Some(PresenceBroadcast {
                stanza,
                from: &session.jid,
                own: None,
                time: self.now(),
            })
        };
        for contact in rules
            .after
            .contacts()
            .iter()
            .filter(|contact| contact.subscription.from())
            .filter(|contact| self.reaches(&session.jid, &contact.jid.jid(), Some(rules.after)))
        {
            if !self.is_served(contact.jid.domain())
                && let Some(broadcast) = broadcast(&contact.jid.jid())
            {
                broadcast.to_remote(&contact.jid, self);
            }
            for entry in self.viewers(&contact.jid).iter() {
                if let Some(broadcast) = broadcast(&entry.jid) {
                    broadcast.to_sessions(&[entry.session], self);
                }
            }
        }
    }

    async fn adjust_incoming_presence(self: &Arc<Self>, session: &Session, rules: &Rules<'_>) {
        let mut restored = Vec::new();
        for contact in rules
            .after
            .contacts()
            .iter()
            .filter(|contact| contact.subscription.to())
        {
            let bare = contact.jid.jid();
            let is_local = self.is_served(bare.domain());
            // The resources of a contact on another server are not known here.
            let mut senders = if is_local {
                self.available_resources(&contact.jid)
            } else {
                vec![bare.clone()]
            };
            if senders
                .iter()
                .any(|from| rules.change(Traffic::PresenceIn, from) == Visibility::Restored)
            {
                restored.push(contact.jid.clone());
            }
            senders.retain(|from| rules.change(Traffic::PresenceIn, from) == Visibility::Hidden);
            if is_local && !senders.is_empty() {
                // Unavailable presence must not reveal a resource that hides from this session.
                let shown = self.presences(&bare, &session.jid, true).await;
                senders.retain(|from| {
                    shown
                        .iter()
                        .any(|presence| presence.from.as_ref() == Some(from))
                });
            }
            for from in senders {
                let unavailable = unavailable_from(&from).with_to(session.jid.to_bare());
                if session
                    .put_waiting(Arc::new(Delivery::new(unavailable, self.now())))
                    .await
                    == PutResult::Gone
                {
                    return;
                }
            }
        }
        self.probe_contacts(&restored, session, rules.after).await;
    }

    /// Returns the available resources of an account that do not hide their presence from `viewer`.
    /// The caller checks the subscription.
    pub fn resources_shown_to(&self, viewer: &Jid, account: &AccountInfo) -> Vec<Jid> {
        let mut resources = self.available_resources(&account.jid);
        resources.retain(|jid| !account.denies(jid.resource(), Traffic::PresenceOut, viewer));
        resources
    }

    pub(super) fn available_resources(&self, account: &BareJid) -> Vec<Jid> {
        let entries = self.cluster.find(account);
        entries
            .iter()
            .filter(|entry| entry.presence != Presence::None)
            .map(|entry| entry.jid.clone())
            .collect()
    }
}
