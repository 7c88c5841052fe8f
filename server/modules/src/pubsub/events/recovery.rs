//! Reads the items of a gap (`gaps.rs`) from the store, and delivers them as events.

use std::sync::Arc;
use std::time::Duration;

use ahash::HashSet;
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_storage::StoreError;
use meerkat_storage::pubsub::{ItemFilter, NodeFilter, PubsubItem};
use tokio::time::{Instant, timeout};
use xmpp_core::ns;

use super::event::{Event, key_of};
use super::order::Stamp;
use super::{Audience, Occasion};
use crate::pubsub::node::{Node, NodeCursor};
use crate::pubsub::{Pubsub, Request};

const ITEM_BATCH_SIZE: usize = 32;
/// Maximum number of items that the second read of a gap skips. It sends further ones again.
const RECOVERED_ITEMS: usize = 1 << 18;
/// How long a read waits for the session table to be current. A cluster node that has no quorum for
/// longer catches up again when it returns.
const BARRIER_TIMEOUT: Duration = Duration::from_secs(2);

/// The items that the first read of a gap has delivered.
pub type RecoveredItems = HashSet<Stamp>;

/// A period, until now, whose events may have been lost.
#[derive(Clone, Copy)]
pub struct Gap {
    pub since: Millis,
    /// Whether this cluster node may have missed events of any other.
    pub is_local: bool,
    /// Whether all cluster nodes may have missed events, and this one reads for them.
    pub is_shared: bool,
}

impl Gap {
    pub fn local(since: Millis) -> Gap {
        Gap {
            since,
            is_local: true,
            is_shared: false,
        }
    }

    pub fn shared(since: Millis) -> Gap {
        Gap {
            since,
            is_local: false,
            is_shared: true,
        }
    }

    pub fn merge(self, other: Gap) -> Gap {
        Gap {
            since: self.since.min(other.since),
            is_local: self.is_local || other.is_local,
            is_shared: self.is_shared || other.is_shared,
        }
    }
}

impl Pubsub {
    pub(super) async fn catch_up(
        self: &Arc<Self>,
        gap: Gap,
        recovered: &mut RecoveredItems,
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        if gap.is_local {
            self.cache.invalidate_all_last_items();
        }
        let peers = router.peers();
        if gap.is_shared && !peers.is_alone() && router.cluster().hears_leader() {
            let _ = timeout(BARRIER_TIMEOUT, peers.until_table_includes(Instant::now())).await;
        }
        let store = router.store().pubsub();
        let mut nodes = NodeCursor::of(router.store(), NodeFilter::PublishedSince(gap.since));
        while let Some(node) = nodes.next().await? {
            // A later item may be subject to a stricter access model.
            let unexpired = ItemFilter {
                before: node.counters.sequence + 1,
                ..node.items(router.now())
            };
            let mut recent = store
                .find_items(ItemFilter {
                    since: gap.since.max(unexpired.since),
                    with_payloads: false,
                    ..unexpired
                })
                .await?;
            let stamp = |item: &PubsubItem| (node.at.number, item.sequence);
            // A targeted event that this cluster node has seen may have lacked some recipients.
            let is_targeted = self.targets_events(router);
            recent.retain(|item| {
                !recovered.contains(&stamp(item))
                    && (is_targeted || !self.order.has_seen(key_of(&node, item), stamp(item)))
            });
            let missed: Vec<String> = recent.into_iter().map(|item| item.id).collect();
            for ids in missed.chunks(ITEM_BATCH_SIZE) {
                let items = store
                    .find_items(ItemFilter {
                        ids: Some(ids),
                        ..unexpired
                    })
                    .await?;
                self.deliver_stored(&node, &items, gap, router).await?;
                if recovered.len() < RECOVERED_ITEMS {
                    recovered.extend(items.iter().map(stamp));
                }
            }
        }
        Ok(())
    }

    async fn deliver_stored(
        self: &Arc<Self>,
        node: &Node,
        items: &[PubsubItem],
        gap: Gap,
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        let service = &node.at.service;
        let owner = router.accounts().find(service).get().await?;
        let audience = self.audience(node, owner.as_deref(), router).await?;
        self.cache.invalidate_last_items(service);
        // One cluster node notifies the subscribers on other servers.
        let is_origin = gap.is_shared || router.cluster().owner_node(service) == router.node();
        let deliver = |event: &Event, audience: &Audience| {
            if gap.is_shared {
                self.send_to_recipients(event, audience, Occasion::CatchUp, router);
            }
            // Without targeting, an event that was seen has reached all listeners.
            let occasion = if self.targets_events(router) {
                Occasion::CatchUp
            } else {
                Occasion::Commit
            };
            self.deliver(event, audience, occasion, is_origin, router);
        };
        for item in items {
            let mut event = Event::new(node, item.published);
            event.add_stored(node, item);
            deliver(&event, &audience);
        }
        if let Some(time) = items.iter().map(|item| item.published).max()
            && owner.is_some()
            && node.at.name == ns::BOOKMARKS
        {
            let (event, audience) = Request::new(self, service.clone(), owner, router)
                .bookmarks_event(node)
                .await?;
            deliver(&Event { time, ..event }, &audience);
        }
        Ok(())
    }
}
