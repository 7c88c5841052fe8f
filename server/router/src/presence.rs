//! Presence after the *received* hooks: what was directed at an account of ours. Broadcasts, probes and subscriptions
//! are the modules' (`modules/presence/mod.rs`, `modules/subscription/mod.rs`).

use std::sync::Arc;

use cluster::{Entry, Presence};
use xmpp_core::{BareJid, Jid, Kind, Stanza, Type};

use crate::hooks::{RoutedStanza, Sender};
use crate::peers::{Audience, PeerMessage, SessionLocation};
use crate::session::Delivery;
use crate::{Handled, Router};

impl Router {
    pub(crate) fn presence(self: &Arc<Self>, routed: RoutedStanza, to: Jid) -> Handled {
        let Some(account) = &routed.recipient else {
            // RFC 6121 section 8.5.1, and presence to a domain of ours: silence.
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
                // Section 8.5.3: to that session, also before its first presence; else silence.
                let delivery = Arc::new(Delivery::new(routed.stanza, routed.time));
                let _fence = self.peers.fence.hold();
                let entries = self.cluster.find(&to.bare());
                let mut addressed = entries.iter().filter(|entry| entry.jid == to);
                self.put_everywhere(&mut addressed, &delivery, |_| true, Audience::NotBlocking);
            }
            Type::None | Type::Unavailable => self.to_available(&to.bare(), routed.stanza),
            // A subscription request leaves from the bare address, and so its error comes back to that.
            Type::Error if self.is_from_remote(&routed.stanza) => {
                self.to_available(&to.bare(), routed.stanza)
            }
            _ => {}
        }
        Handled::Now
    }

    /// `to` needs not be told of the session's end any more, to which it directed presence.
    pub fn forget_directed(&self, session: &Jid, to: &Jid) {
        let _fence = self.peers.fence.hold();
        match self.locate_jid(session) {
            SessionLocation::Local(session) => _ = session.set_directed(to, false, 0),
            SessionLocation::Remote(there) => {
                let peer_message = PeerMessage::ForgetDirected {
                    session: there.number,
                    to: to.clone(),
                };
                self.send_or_queue(there.node, &peer_message);
            }
            SessionLocation::Gone => {}
        }
    }

    /// Presence to every available session of an account, those of negative priority too, `to`
    /// unchanged (RFC 6121 section 8.5.2.1.2).
    pub fn to_available(&self, account: &BareJid, stanza: Stanza) {
        let _fence = self.peers.fence.hold();
        let entries = self.cluster.find(account);
        // The answer to a probe can arrive before this node's table shows that the prober is available. So presence goes to
        // all sessions of other nodes, and their own node checks whether they are available.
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
}
