//! Recovery of stanzas that could not be delivered to another node's sessions.

use ahash::HashSet;
use bytes::Bytes;
use cluster::NodeId;
use tokio::task::coop::consume_budget;
use xmpp_core::{BareJid, Jid, Kind, StanzaError, Type};

use super::{PeerMessage, Peers, RemoteDelivery};
use crate::federation::Signal;
use crate::message::unavailable;
use crate::session::Delivery;

/// Decodes a peer message that this node encoded. A failure is a bug, and is logged.
pub(super) fn decode_undelivered(bytes: Bytes) -> Option<PeerMessage> {
    match PeerMessage::decode(bytes) {
        Ok((_, peer_message)) => Some(peer_message),
        Err(malformed) => {
            tracing::error!(%malformed, "failed to decode an undelivered peer message");
            None
        }
    }
}

impl Peers<'_> {
    /// Recovers the peer messages and backlog notices that may not have reached `node` before it
    /// failed.
    pub(super) async fn recover_batch(
        self,
        node: NodeId,
        peer_messages: impl Iterator<Item = PeerMessage>,
        backlogs: impl IntoIterator<Item = BareJid>,
    ) {
        // A full link returns tens of thousands of messages; one read per account covers them.
        let mut notified = HashSet::default();
        let mut send_backlog_of = |account: BareJid| {
            if notified.insert(account.clone()) {
                self.router.send_backlog_of(&account);
            }
        };
        // Most items need no wait, so without yielding a batch would starve the links' tasks.
        for peer_message in peer_messages {
            consume_budget().await;
            self.recover_message(node, peer_message, &mut send_backlog_of)
                .await;
        }
        for account in backlogs {
            consume_budget().await;
            send_backlog_of(account);
        }
    }

    /// Reroutes or bounces the content of a peer message.
    async fn recover_message(
        self,
        node: NodeId,
        peer_message: PeerMessage,
        mut send_backlog_of: impl FnMut(BareJid),
    ) {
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
