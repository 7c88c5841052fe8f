//! Commits a request's changes, and sends its notifications after the reply
//! (delivery: item-saved-first).

use meerkat_router::reach::Reachability;
use meerkat_router::retry_later_error;
use meerkat_storage::pubsub::{NodeChange, PubsubUsage, PubsubWrite, Relation, Removal};
use meerkat_storage::{StoreError, StoreLimit, Write, WriteResult};
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::{BareJid, Condition, ErrorType, Jid, Stanza, StanzaError, ns};

use super::{Request, store_error};
use crate::pubsub::access::Affiliation;
use crate::pubsub::error;
use crate::pubsub::events::{Audience, Event, PubsubPeerMessage};
use crate::pubsub::node::Node;

pub enum Effect {
    /// An event to send. Unless the audience was determined before the change, it is that of the
    /// changed node.
    Event(Box<Node>, Event, Option<Audience>),
    Broadcast(PubsubPeerMessage),
    Message(Stanza),
}

impl Request {
    /// Commits one change. `node` must already have the configuration and affiliations that result
    /// from it.
    pub(in crate::pubsub) async fn commit(
        &mut self,
        node: &Node,
        change: NodeChange,
    ) -> Result<(), StanzaError> {
        self.commit_all(vec![(node.clone(), change)], false).await
    }

    /// Commits changes atomically. With `notify`, retractions are announced regardless of the node
    /// configuration.
    pub(in crate::pubsub) async fn commit_all(
        &mut self,
        changes: Vec<(Node, NodeChange)>,
        notify: bool,
    ) -> Result<(), StanzaError> {
        if self.pubsub.is_partitioned(&self.router) {
            return Err(
                retry_later_error().with_text("this server has lost contact with its cluster")
            );
        }
        let (nodes, changes): (Vec<Node>, Vec<NodeChange>) = changes.into_iter().unzip();
        // Determine the audience first, because subscriptions are deleted with their node.
        let mut audience = None;
        if changes[0].removal >= Removal::Contents {
            audience = Some(
                self.pubsub
                    .audience(&nodes[0], self.owner.as_deref(), &self.router)
                    .await
                    .map_err(store_error)?,
            );
        }
        let quota = self.quota(&nodes[0], &self.from.bare());
        if nodes[0].at.name == ns::DISPLAYED {
            self.router.deferred_writes().until_due(self.deferral).await;
        }
        // A client publishes a read position for every message, which changes no last item.
        let changes_last_items = self.owner.is_some()
            && (nodes.iter().any(Node::is_in_last_items)
                || changes.iter().any(|change| change.config.is_some()));
        let was_unsettled = self.is_unsettled;
        self.is_unsettled |= changes_last_items;
        self.unannounced_commits += 1;
        let written = self
            .router
            .store()
            .write(Write::Pubsub(PubsubWrite {
                changes: changes.clone(),
                quota,
            }))
            .await;
        if nodes[0].at.name == ns::DISPLAYED {
            let positions = &self.pubsub.cache.positions;
            if written.is_ok() && !changes[0].publish.is_empty() {
                positions.record_publisher(&self.service, self.own_session);
            } else {
                positions.forget(&self.service);
            }
        }
        self.may_be_stale = matches!(written, Err(StoreError::Conflict(_)));
        self.is_unsettled &= was_unsettled || matches!(written, Err(StoreError::InDoubt(_)));
        // Only a commit with an unknown outcome may have succeeded despite the error.
        self.unannounced_commits -= u32::from(!matches!(
            written,
            Err(StoreError::Unavailable(_) | StoreError::InDoubt(_))
        ));
        let WriteResult::Nodes(changed) =
            written.map_err(|error| self.handle_store_error(error))?
        else {
            return Ok(());
        };
        if changes_last_items {
            self.pubsub.cache.invalidate_last_items(&self.service);
        }
        for ((node, change), changed) in nodes.into_iter().zip(&changes).zip(changed) {
            let node = Node {
                at: changed.at,
                counters: changed.counters,
                ..node
            };
            if !change.publish.is_empty() {
                self.pubsub.cache.put_node(&node);
                self.router
                    .metrics()
                    .pubsub
                    .items
                    .add(change.publish.len() as u64);
            }
            let event = Event::of_change(&node, change, &changed.evicted, notify, self.time);
            self.unannounced_commits += 1;
            self.effects
                .push(Effect::Event(Box::new(node), event, audience.take()));
        }
        let changes_access = |change: &NodeChange| {
            change.at.number > 0
                && (change.config.is_some() || change.changes(Relation::Affiliation))
        };
        let restricts = self.owner.is_some() && changes.iter().any(changes_access);
        let is_cached_elsewhere = changes_last_items && self.router.peers().has_lease_holders();
        if restricts || is_cached_elsewhere {
            self.pubsub.broadcast(
                PubsubPeerMessage::InvalidateLastItems(self.service.clone()),
                &self.router,
            );
        }
        // Once the request is answered, no cluster node may deliver a last item that it has removed,
        // or under the old access rules. A new item reaches those that got the old one as an event.
        let removes = |it: &NodeChange| it.removal != Removal::Nothing || !it.retract.is_empty();
        if restricts || (is_cached_elsewhere && changes.iter().any(removes)) {
            self.router.peers().until_all_have_read().await;
        }
        Ok(())
    }

    /// Returns the quota for a sender. Other users, such as commenters, may fill only half of it,
    /// which leaves space for the owner's keys.
    fn quota(&self, node: &Node, sender: &BareJid) -> PubsubUsage {
        let is_trusted = matches!(
            node.affiliation_of(sender),
            Affiliation::Owner | Affiliation::Publisher
        );
        PubsubUsage {
            nodes: self.limits.nodes_per_account.into(),
            bytes: u64::from(self.limits.bytes_per_account) / if is_trusted { 1 } else { 2 },
        }
    }

    fn handle_store_error(&self, refused: StoreError) -> StanzaError {
        let (limit, refusal) = match &refused {
            StoreError::Full(StoreLimit::PubsubNodes(_)) => (
                LimitKind::NodesPerAccount,
                error(Condition::PolicyViolation, "max-nodes-exceeded"),
            ),
            StoreError::Full(StoreLimit::PubsubBytes(_)) => {
                (LimitKind::BytesPerAccount, StanzaError::policy_violation())
            }
            _ => return store_error(refused),
        };
        self.router.metrics().limit_reached(limit);
        refusal
            .with_type(ErrorType::Cancel)
            .with_text(refused.reason())
    }

    /// Sends the events and messages that the request's commits produced. Call this after the
    /// reply.
    pub async fn send_notifications(mut self) {
        for effect in std::mem::take(&mut self.effects) {
            match effect {
                Effect::Event(node, event, audience) => {
                    self.unannounced_commits -=
                        u32::from(self.announce(&node, event, audience).await.is_ok())
                }
                Effect::Broadcast(message) => self.pubsub.broadcast(message, &self.router),
                Effect::Message(message) => {
                    // The message comes from the service, but the requester chose its content.
                    if let Some(to) = &message.to
                        && matches!(self.is_blocked_by(to).await, Ok(true))
                    {
                        continue;
                    }
                    _ = Box::pin(self.router.send(message)).await;
                }
            }
        }
    }

    /// Returns whether `jid` belongs to a local account that blocks the requester (XEP-0191), or is
    /// out of reach.
    pub(super) async fn is_blocked_by(&self, jid: &Jid) -> Result<bool, StoreError> {
        for sender in [&self.from, &self.service.jid()] {
            if self.router.reachability(sender, jid).await? != Reachability::Reachable {
                return Ok(true);
            }
        }
        if !self.router.is_served(jid.domain()) {
            return Ok(false);
        }
        let account = self.router.accounts().find(&jid.bare()).get().await?;
        Ok(account.is_some_and(|account| account.hides_author(None, &self.from)))
    }

    async fn announce(
        &self,
        node: &Node,
        event: Event,
        audience: Option<Audience>,
    ) -> Result<(), StoreError> {
        if event.changes.is_empty() {
            return Ok(());
        }
        let audience = match audience {
            Some(audience) => audience,
            None => {
                self.pubsub
                    .audience(node, self.owner.as_deref(), &self.router)
                    .await?
            }
        };
        self.pubsub.announce(node, event, audience, &self.router);
        if node.is_personal() && node.at.name == ns::BOOKMARKS {
            let (event, audience) = Box::pin(self.bookmarks_event(node)).await?;
            self.pubsub.announce(node, event, audience, &self.router);
        }
        Ok(())
    }
}

/// Triggers a catch-up if events are unsent. The sender may disconnect, or the store may fail,
/// between a commit and its events.
impl Drop for Request {
    fn drop(&mut self) {
        if self.is_unsettled {
            self.router.record_unsettled_write();
        }
        if self.unannounced_commits > 0 {
            // A catch-up finds only new items, but the commit may have removed some.
            if self.owner.is_some() {
                self.pubsub.broadcast(
                    PubsubPeerMessage::InvalidateLastItems(self.service.clone()),
                    &self.router,
                );
            }
            self.pubsub.open_gap_everywhere(self.time, &self.router);
        }
    }
}
