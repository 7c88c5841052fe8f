//! Recovery from missed events, which are never saved. A cluster node that may have missed events
//! reads the items published in that period, and delivers those that it has not seen
//! (delivery: item-catch-up).

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use ahash::{HashMap, HashSet};
use cluster::NodeId;
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_storage::StoreError;
use meerkat_storage::pubsub::{ItemFilter, NodeFilter};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};
use xmpp_core::ns;

use super::event::{Event, key_of};
use super::listener::MARGIN;
use super::{PubsubPeerMessage, Wire, send};
use crate::pubsub::node::{Node, NodeCursor};
use crate::pubsub::{Pubsub, Request};

const WATCH_INTERVAL: Duration = Duration::from_secs(1);
const SINGLE_NODE_WATCH_INTERVAL: Duration = Duration::from_secs(60);
/// The read for a gap starts this long before the gap was detected.
const GAP_LOOKBACK: Millis = 60_000;
/// A gap is read a second time after this delay, because a commit may have been in progress.
const SECOND_READ_DELAY: Millis = 10_000;
const ITEM_BATCH_SIZE: usize = 32;
/// Number of presence probes after which sending pauses, so that routes can drain.
const PROBE_BATCH_SIZE: usize = 256;

#[derive(Default)]
pub struct Gaps {
    /// The cluster nodes that have missed events, each with the start of its gap.
    open: Mutex<HashMap<NodeId, Millis>>,
    opened: Arc<Notify>,
    /// When this cluster node last had contact with the leader.
    last_leader_contact: AtomicU64,
}

impl Gaps {
    pub fn open(&self, server: NodeId, since: Millis) {
        self.open
            .lock()
            .entry(server)
            .and_modify(|known| *known = since.min(*known))
            .or_insert(since);
        self.opened.notify_one();
    }

    pub fn open_everywhere(&self, since: Millis, router: &Router) {
        router
            .cluster()
            .nodes()
            .iter()
            .for_each(|server| self.open(*server, since));
    }
}

pub async fn close_gaps(pubsub: Weak<Pubsub>, router: Weak<Router>) {
    let Some((started, mut boot)) = router
        .upgrade()
        .map(|router| (router.now(), router.cluster().this_node().1))
    else {
        return;
    };
    let mut last_contact = started;
    let mut pause = WATCH_INTERVAL;
    let mut again = None;
    while let Some((pubsub, router)) = pubsub.upgrade().zip(router.upgrade()) {
        let now = router.now();
        let own = router.node();
        let gaps = &pubsub.gaps;
        if router.cluster().hears_leader() && router.cluster().nodes().contains(&own) {
            // This cluster node was partitioned or stalled. The others may also have missed its
            // events.
            let was_disconnected = now > last_contact + pause.as_millis() as Millis + MARGIN
                || boot != router.cluster().this_node().1;
            if was_disconnected && !router.peers().is_alone() {
                gaps.open_everywhere(last_contact, &router);
            }
            last_contact = now;
            boot = router.cluster().this_node().1;
            gaps.last_leader_contact.store(now, Ordering::Relaxed);
        }
        let first = gaps.open.lock().remove(&own);
        gaps.open.lock().retain(|server, since| {
            *server == own
                || router.cluster().nodes().contains(server)
                    && !send(
                        *server,
                        &Wire::Other(PubsubPeerMessage::CatchUp(*since)),
                        &router,
                    )
        });
        let second = again
            .take_if(|(_, due)| *due <= now || first.is_some())
            .map(|(since, _)| since);
        if let Some(since) = first.into_iter().chain(second).min() {
            match pubsub
                .catch_up(since.saturating_sub(GAP_LOOKBACK).max(started), &router)
                .await
            {
                Ok(()) => again = first.map(|since| (since, now + SECOND_READ_DELAY)),
                Err(_) => gaps.open(own, since),
            }
            // Do not mistake a long read for a loss of contact.
            last_contact += router.now().saturating_sub(now);
        }
        pause = if router.peers().is_alone() && again.is_none() {
            SINGLE_NODE_WATCH_INTERVAL
        } else {
            WATCH_INTERVAL
        };
        let opened = gaps.opened.clone();
        drop((pubsub, router));
        sleep(WATCH_INTERVAL).await;
        let _ = timeout(pause - WATCH_INTERVAL, opened.notified()).await;
    }
}

impl Pubsub {
    /// Returns whether this cluster node has lost contact with the leader. It must then stop
    /// writing: the others catch up on its items when they declare it down, and not again until it
    /// returns, which may never happen.
    pub(in crate::pubsub) fn is_partitioned(&self, router: &Router) -> bool {
        let node_timeout = Millis::from(self.config.load().cluster.node_timeout_ms);
        !router.cluster().hears_leader()
            && router.now() > self.gaps.last_leader_contact.load(Ordering::Relaxed) + node_timeout
    }

    /// Recovers from the failure of a cluster node. It may have failed between a commit and its
    /// event, and its remote listeners are lost.
    pub fn recover(&self, router: &Arc<Router>) {
        self.gaps.open(
            router.node(),
            router
                .now()
                .saturating_sub(self.config.load().cluster.node_timeout_ms.into()),
        );
        tokio::spawn(probe_remote_contacts(router.clone()));
    }

    async fn catch_up(
        self: &Arc<Self>,
        since: Millis,
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        self.cache.invalidate_all_last_items();
        let store = router.store().pubsub();
        let mut nodes = NodeCursor::of(router.store(), NodeFilter::PublishedSince(since));
        while let Some(node) = nodes.next().await? {
            // A later item may be subject to a stricter access model.
            let unexpired = ItemFilter {
                before: node.counters.sequence + 1,
                ..node.items(router.now())
            };
            let mut recent = store
                .find_items(ItemFilter {
                    since: since.max(unexpired.since),
                    with_payloads: false,
                    ..unexpired
                })
                .await?;
            recent.retain(|item| {
                !self
                    .order
                    .has_seen(key_of(&node, item), (node.at.number, item.sequence))
            });
            let missed: Vec<String> = recent.into_iter().map(|item| item.id).collect();
            for ids in missed.chunks(ITEM_BATCH_SIZE) {
                let items = store
                    .find_items(ItemFilter {
                        ids: Some(ids),
                        ..unexpired
                    })
                    .await?;
                let mut event = Event::new(&node, since);
                items.iter().for_each(|item| event.add_stored(&node, item));
                self.deliver_late(&node, &event, router).await?;
            }
        }
        Ok(())
    }

    async fn deliver_late(
        self: &Arc<Self>,
        node: &Node,
        event: &Event,
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        let owner = router.accounts().find(&node.at.service).get().await?;
        let audience = self.audience(node, owner.as_deref(), router).await?;
        self.deliver(
            event,
            &audience,
            router.cluster().owner_node(&node.at.service) == router.node(),
            router,
        );
        if owner.is_some() && node.at.name == ns::BOOKMARKS {
            let (event, audience) = Request::new(self, node.at.service.clone(), owner, router)
                .bookmarks_event(node)
                .await?;
            self.deliver(&event, &audience, false, router);
        }
        Ok(())
    }
}

/// Probes the remote contacts of local users. Their replies register them as listeners again, on
/// whichever cluster node receives them.
async fn probe_remote_contacts(router: Arc<Router>) {
    let mut accounts = HashSet::default();
    let mut probes = 0;
    for session in router.sessions().all() {
        let Some(own) = session
            .info
            .load_full()
            .filter(|own| session.is_available() && accounts.insert(own.number))
        else {
            continue;
        };
        for contact in own
            .contacts()
            .iter()
            .filter(|contact| contact.subscription.to() && !router.is_served(contact.jid.domain()))
        {
            router.probe(&own, &contact.jid);
            probes += 1;
        }
        if probes >= PROBE_BATCH_SIZE {
            probes = 0;
            sleep(WATCH_INTERVAL / 10).await;
        }
    }
}
