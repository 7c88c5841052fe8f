//! Router hooks, and cleanup after deleted accounts, removed domains and expired items.

use std::sync::Arc;

use meerkat_base::time::Millis;
use meerkat_config::HostedService;
use meerkat_router::Router;
use meerkat_router::hooks::{OnAccountRemoval, OnPubsub};
use meerkat_storage::pubsub::{ItemFilter, NodeChange, NodeFilter, Removal};
use meerkat_storage::{StoreError, StoreFut};
use xmpp_core::{BareJid, StanzaError};

use super::access::Affiliation;
use super::config::NodeConfig;
use super::events::{PendingRead, PubsubPeerMessage};
use super::node::{Node, NodeCursor, affiliate, subscriber};
use super::{Pubsub, Request};

/// Maximum number of expired items removed in one commit.
const EXPIRY_BATCH_SIZE: u64 = 1_000;

type Done = Result<(), StoreError>;

/// The hooks of [`Pubsub`], whose methods need its `Arc`.
pub(super) struct PubsubHooks(pub Arc<Pubsub>);

impl OnPubsub for PubsubHooks {
    fn on_peer_message(&self, message: &[u8], router: &Arc<Router>) {
        self.0.receive(message, router);
    }

    fn on_presence_granted(&self, account: &BareJid, viewer: &BareJid, router: &Arc<Router>) {
        self.0.broadcast(
            PubsubPeerMessage::ScheduleRead(
                viewer.jid(),
                account.clone(),
                PendingRead::LastItemsOf(account.clone()),
            ),
            router,
        );
    }
}

impl OnAccountRemoval for PubsubHooks {
    fn on_account_removal<'a>(
        &'a self,
        account: &'a BareJid,
        router: &'a Arc<Router>,
    ) -> StoreFut<'a, ()> {
        Box::pin(self.0.remove_account(account, router))
    }

    fn on_account_removed(&self, account: &BareJid, router: &Arc<Router>) {
        self.0.broadcast(
            PubsubPeerMessage::InvalidateLastItems(account.clone()),
            router,
        );
    }
}

impl Pubsub {
    /// Removes a deleted account from other PubSub nodes; its PEP nodes are deleted with its row.
    /// Nodes of the service are kept if they have another owner. The account's bans are kept. The
    /// name need not have an account.
    async fn remove_account(self: &Arc<Self>, jid: &BareJid, router: &Arc<Router>) -> Done {
        let store = router.store();
        let limits = self.limits();
        let account = store.account(jid).await?.map(|account| account.number);
        let created_nodes = account.map(NodeFilter::OfAccount);
        for filter in [NodeFilter::RelatedTo(jid)]
            .into_iter()
            .chain(created_nodes)
        {
            let mut nodes = NodeCursor::of(store, filter);
            while let Some(mut node) = nodes.next().await? {
                if node.at.service == *jid {
                    continue;
                }
                let mut change = node.change(&limits);
                // A name without an account has stored nothing, and must not take others' items along.
                let is_owner = account.is_some() && node.affiliation_of(jid) == Affiliation::Owner;
                if is_owner && node.owners().all(|owner| owner == jid) {
                    change.removal = Removal::Node;
                } else {
                    if account.is_some() && node.at.account == account {
                        let mut config = NodeConfig::clone(&node.config);
                        config.creator = None;
                        change = NodeChange {
                            leaves_account: true,
                            ..node.configure(config, &limits)
                        };
                    }
                    let subscriptions = store
                        .pubsub()
                        .subscriptions(node.at.number, Some(jid))
                        .await?;
                    change
                        .entities
                        .extend(subscriptions.iter().map(|(jid, _)| subscriber(jid, None)));
                    change.entities.extend(
                        (node.affiliation_of(jid) != Affiliation::Outcast)
                            .then(|| affiliate(jid, Affiliation::None)),
                    );
                }
                self.apply(&node, change, router).await?;
            }
        }
        Ok(())
    }

    /// Removes the names of a removed domain that had no account, which its next tenant would
    /// inherit.
    async fn remove_names_of(self: &Arc<Self>, host: &str, router: &Arc<Router>) -> Done {
        let store = router.store();
        let mut nodes = NodeCursor::of(store, NodeFilter::RelatedToDomain(host));
        while let Some(node) = nodes.next().await? {
            let subscriptions = store.pubsub().subscriptions(node.at.number, None).await?;
            let names: Vec<BareJid> = node
                .affiliations
                .iter()
                .filter(|(_, affiliation)| **affiliation != Affiliation::Outcast)
                .map(|(jid, _)| jid.clone())
                .chain(subscriptions.iter().map(|(jid, _)| jid.bare()))
                .filter(|name| name.domain() == host)
                .collect();
            for name in &names {
                self.remove_account(name, router).await?;
            }
        }
        Ok(())
    }

    /// Removes the service's nodes of a domain that is no longer served, and the domain's names from
    /// all other nodes.
    pub async fn remove_all_of(self: &Arc<Self>, host: &str, router: &Arc<Router>) -> Done {
        self.remove_names_of(host, router).await?;
        let name = self
            .config
            .load()
            .service_domain(HostedService::Pubsub, host);
        // The configuration may have given this name to another domain's service.
        let owner = router.service_domains().find(&name);
        if owner.is_some_and(|(_, owner)| owner != host) {
            return Ok(());
        }
        let Ok(service) = BareJid::new(None, &name) else {
            return Ok(());
        };
        let mut nodes = NodeCursor::of(router.store(), NodeFilter::OfService(&service));
        while let Some(node) = nodes.next().await? {
            self.apply(
                &node,
                NodeChange {
                    removal: Removal::Node,
                    ..node.change(&self.limits())
                },
                router,
            )
            .await?;
        }
        Ok(())
    }

    /// Deletes expired items, which have been hidden since they expired.
    pub async fn remove_expired(self: &Arc<Self>, now: Millis, router: &Arc<Router>) -> Done {
        let mut nodes = NodeCursor::of(router.store(), NodeFilter::Expiring);
        while let Some(Node { at, .. }) = nodes.next().await? {
            while let Some(node) = Node::find(router.store(), &at.service, &at.name).await? {
                let oldest = ItemFilter {
                    limit: EXPIRY_BATCH_SIZE,
                    with_payloads: false,
                    ..ItemFilter::all(node.at.number)
                };
                let oldest = router
                    .store()
                    .pubsub()
                    .find_items(oldest)
                    .await?
                    .into_iter();
                let retract = oldest
                    .filter(|item| item.published < node.items(now).since)
                    .map(|item| item.id)
                    .collect();
                let change = NodeChange {
                    retract,
                    expected_sequence: Some(node.counters.sequence),
                    ..node.change(&self.limits())
                };
                // A node that was published to in the meantime is left for the next daily run.
                if change.retract.is_empty() || self.apply(&node, change, router).await.is_err() {
                    break;
                }
            }
        }
        Ok(())
    }

    async fn apply(
        self: &Arc<Self>,
        node: &Node,
        change: NodeChange,
        router: &Arc<Router>,
    ) -> Done {
        let at = &node.at;
        let mut request = Request::new(
            self,
            at.service.clone(),
            router.accounts().find(&at.service).get().await?,
            router,
        );
        let failed = |_: StanzaError| {
            StoreError::Unavailable(format!(
                "failed to update the PubSub node {} of {}",
                at.name, at.service
            ))
        };
        request.commit(node, change).await.map_err(failed)?;
        request.send_notifications().await;
        Ok(())
    }
}
