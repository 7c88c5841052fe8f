//! Presence routing after the *received* hooks: presence directed to a local account. Modules
//! handle broadcasts, probes and subscriptions (`modules/src/presence/mod.rs`,
//! `modules/src/subscription/mod.rs`).

use std::sync::Arc;

use cluster::{Entry, NodeId, Presence};
use xmpp_core::{BareJid, Jid, Kind, Stanza, Type};

use crate::hooks::{RoutedStanza, Sender};
use crate::peers::{Audience, PeerMessage};
use crate::session::{Delivery, Session};
use crate::{Handled, Router, SessionLocation};

impl Router {
    pub(crate) fn presence(self: &Arc<Self>, routed: RoutedStanza, to: Jid) -> Handled {
        let Some(account) = &routed.recipient else {
            // Silently drop presence to a nonexistent account (RFC 6121 section 8.5.1) or to a
            // served domain.
            return Handled::Now;
        };
        if let (Sender::Remote(_), Some(from)) = (&routed.sender, &routed.stanza.from)
            && account.contact(&from.bare()).is_some()
        {
            self.modules().remote.iter().for_each(|(_, hook)| {
                hook.on_contact_presence(from, &account.jid, &routed.stanza, self)
            });
        }
        match routed.stanza.type_ {
            Type::None | Type::Unavailable | Type::Error if to.is_full() => {
                // Section 8.5.3: deliver to that session, even before its initial presence. If
                // there is none, drop silently.
                let delivery = Arc::new(Delivery::new(routed.stanza, routed.time));
                let _fence = self.peers().hold_fence();
                let entries = self.cluster.find(&to.bare());
                let mut addressed = entries.iter().filter(|entry| entry.jid == to);
                self.put_everywhere(&mut addressed, &delivery, |_| true, Audience::NotBlocking);
            }
            Type::None | Type::Unavailable => self.to_available(&to.bare(), routed.stanza),
            // A subscription request is sent from the bare JID, so its error returns there.
            Type::Error if self.is_from_remote(&routed.stanza) => {
                self.to_available(&to.bare(), routed.stanza)
            }
            _ => {}
        }
        Handled::Now
    }

    /// Removes `to` from the session's recipients of directed presence, so that it gets no
    /// unavailable presence when the session ends.
    pub fn forget_directed(self: &Arc<Self>, session: &Jid, to: &Jid) {
        let _fence = self.peers().hold_fence();
        match self.locate_jid(session) {
            SessionLocation::Local(session) => _ = session.set_directed(to, false, 0),
            SessionLocation::Remote(there) => {
                let peer_message = PeerMessage::ForgetDirected {
                    session: there.number,
                    to: to.clone(),
                };
                self.peers().send_or_queue(there.node, &peer_message);
            }
            SessionLocation::Gone => {}
        }
    }

    /// Delivers presence to every available session of an account, including those with negative
    /// priority. `to` is left unchanged (RFC 6121 section 8.5.2.1.2).
    pub fn to_available(self: &Arc<Self>, account: &BareJid, stanza: Stanza) {
        let _fence = self.peers().hold_fence();
        let entries = self.cluster.find(account);
        // The answer to a probe can arrive before this node's table shows that the prober is
        // available. So presence goes to all sessions of other nodes, and their own node checks
        // whether they are available.
        let is_presence = stanza.kind == Kind::Presence;
        let may_be_available = |entry: &&Entry| {
            entry.presence != Presence::None || is_presence && entry.session.node != self.node
        };
        let mut available = entries.iter().filter(may_be_available).peekable();
        if available.peek().is_none() {
            return;
        }
        let delivery = Arc::new(Delivery::new(stanza, self.now()));
        self.put_everywhere(&mut available, &delivery, |_| true, Audience::NotBlocking);
    }

    /// Records that a session receives presence other than a local broadcast, from a sender on
    /// `node`.
    pub(crate) fn record_presence(
        self: &Arc<Self>,
        session: &Session,
        stanza: &Stanza,
        node: NodeId,
    ) {
        if self.is_from_remote(stanza) {
            self.modules()
                .remote
                .iter()
                .for_each(|(_, hook)| hook.on_presence(session, stanza, self));
        } else if node != self.node || !self.peers().is_alone() {
            // Needed by the session's next node if the session is transferred.
            self.peers().record_directed(session, stanza, node);
        }
    }
}
