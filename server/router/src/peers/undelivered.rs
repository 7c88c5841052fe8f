//! Recovery of stanzas that could not be delivered to another node's sessions.

use ahash::HashSet;
use cluster::NodeId;
use xmpp_core::{BareJid, Jid, Kind, StanzaError, Type};

use super::{PeerMessage, Peers, RemoteDelivery};
use crate::federation::Signal;
use crate::message::unavailable;
use crate::session::Delivery;

impl Peers<'_> {
    /// Reroutes or bounces the content of a peer message that may not have reached a node before it
    /// failed. `notified` has the accounts whose backlog the same batch has already had sent: a
    /// full link returns tens of thousands of messages, which one read of the backlog covers.
    pub(super) async fn recover_message(
        self,
        node: NodeId,
        peer_message: PeerMessage,
        notified: &mut HashSet<BareJid>,
    ) {
        // Most messages need no wait, so a batch would otherwise starve the links' tasks.
        tokio::task::coop::consume_budget().await;
        let mut send_backlog_of = |account: BareJid| {
            if notified.insert(account.clone()) {
                self.router.send_backlog_of(&account);
            }
        };
        match peer_message {
            // A `TransferPart` needs no recovery, because the original session still has its
            // stanzas.
            PeerMessage::Forwarded { delivery, .. }
                if !delivery.copy && !delivery.is_acknowledged() =>
            {
                let Some(account) = delivery.stanza.to.as_ref().map(Jid::bare) else {
                    return;
                };
                match delivery.saved {
                    Some(_) => send_backlog_of(account),
                    None => self.router.save_or_bounce(&account, &delivery).await,
                }
            }
            // The node may already have sent the stanza. For a saved one the store records that; a
            // reply may safely be duplicated.
            PeerMessage::Routed { address, delivery } if delivery.saved.is_some() => self
                .router
                .federation()
                .signal_route(&address, Signal::Recheck),
            PeerMessage::Routed { delivery, .. }
                if delivery.is_shared()
                    || matches!(delivery.stanza.type_, Type::Result | Type::Error) =>
            {
                let _ = self.router.federation().send(&delivery);
            }
            PeerMessage::Routed { delivery, .. } => {
                let error = StanzaError::remote_server_timeout()
                    .with_text("the cluster node that was sending it has failed");
                self.router
                    .federation()
                    .bounce_unsaved(&delivery, &error)
                    .await;
            }
            PeerMessage::Message(passed) => {
                let was_there = passed.delivered_to.iter().any(|id| id.node == node);
                let RemoteDelivery {
                    recipient,
                    saved,
                    delivered_to: given,
                    sent,
                    time,
                    ..
                } = *passed;
                let Some(recipient) = recipient.filter(|_| was_there) else {
                    return;
                };
                match saved {
                    Some(_) => send_backlog_of(recipient),
                    // A session on another node has received it.
                    None if given.iter().any(|id| id.node != node) => {}
                    None => {
                        self.router
                            .save_or_bounce(&recipient, &Delivery::new(sent, time))
                            .await
                    }
                }
            }
            PeerMessage::Stanza { stanza, .. }
                if stanza.kind == Kind::Iq
                    && matches!(stanza.type_, Type::Get | Type::Set)
                    && (self.router.is_from_remote(&stanza)
                        || self.state().iqs.give_up(&stanza)) =>
            {
                self.router.bounce(&stanza, &unavailable()).await;
            }
            _ => {}
        }
    }
}
