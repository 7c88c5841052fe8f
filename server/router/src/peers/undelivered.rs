//! Recovery of stanzas that could not be delivered to another node's sessions.

use std::sync::Arc;

use cluster::NodeId;
use xmpp_core::{BareJid, Jid, Kind, StanzaError, Type, ns};

use super::{PeerMessage, RemoteDelivery};
use crate::Router;
use crate::federation::Signal;
use crate::message::unavailable;
use crate::session::Delivery;
use crate::storable::is_queued;

impl Router {
    /// Reroutes or bounces the content of a peer message that may not have reached a node before it
    /// failed.
    pub(super) async fn recover_message(self: &Arc<Self>, node: NodeId, peer_message: PeerMessage) {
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
                    Some(_) => _ = self.send_backlog_of(&account),
                    None => self.save_or_bounce(&account, &delivery).await,
                }
            }
            // The node may already have sent the stanza. For a saved one the store records that; a
            // reply may safely be duplicated.
            PeerMessage::Routed { address, delivery } if delivery.saved.is_some() => {
                self.signal_route(&address, Signal::Recheck)
            }
            PeerMessage::Routed { delivery, .. }
                if delivery.is_shared()
                    || matches!(delivery.stanza.type_, Type::Result | Type::Error) =>
            {
                let _ = self.send_remote(&delivery);
            }
            PeerMessage::Routed { delivery, .. } => {
                let error = StanzaError::remote_server_timeout()
                    .with_text("the cluster node that was sending it has failed");
                self.bounce_unsaved(&delivery, &error).await;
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
                    Some(_) => _ = self.send_backlog_of(&recipient),
                    // A session on another node has received it.
                    None if given.iter().any(|id| id.node != node) => {}
                    None => {
                        self.save_or_bounce(&recipient, &Delivery::new(sent, time))
                            .await
                    }
                }
            }
            PeerMessage::Stanza { stanza, .. }
                if stanza.kind == Kind::Iq
                    && matches!(stanza.type_, Type::Get | Type::Set)
                    && (self.is_from_remote(&stanza) || self.peers.iqs.give_up(&stanza)) =>
            {
                self.bounce(&stanza, &unavailable()).await;
            }
            _ => {}
        }
    }

    /// Saves, bounces or drops an unsaved stanza that none of the recipient's sessions took
    /// (delivery: session-end).
    pub(crate) async fn save_or_bounce(self: &Arc<Self>, recipient: &BareJid, delivery: &Delivery) {
        let stanza = &delivery.stanza;
        match (stanza.kind, stanza.type_) {
            (Kind::Iq, Type::Get | Type::Set) => self.bounce(stanza, &unavailable()).await,
            (Kind::Message, Type::None | Type::Normal | Type::Chat) if is_queued(stanza) => {
                self.save_undelivered(recipient, delivery).await;
            }
            (Kind::Message, Type::None | Type::Normal | Type::Chat)
                if stanza.payload.has("body", ns::CLIENT) =>
            {
                self.bounce(stanza, &unavailable()).await;
            }
            _ => {}
        }
    }
}
