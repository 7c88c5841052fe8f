//! The PubSub caches of one cluster node. Cached PubSub nodes and subscribers are validated by
//! version. An account's last items are invalidated by their events, which only the cluster nodes with
//! a session of the account always receive. A publisher also invalidates them on those with a lease.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use ahash::HashMap;
use meerkat_base::size_limited_lru::SizeLimitedLru;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountStamp;
use meerkat_storage::StoreError;
use meerkat_storage::pubsub::{PubsubItem, SMALL_ITEM_BYTES};
use parking_lot::Mutex;
use tokio::time::Instant;
use xmpp_core::{BareJid, Jid};

use super::events::Notice;
use super::node::{Node, SUBSCRIBED};
use super::positions::KnownPositions;

/// Maximum age of cached last items if other cluster nodes can write, so that a lost event causes
/// only temporary staleness.
const LIFETIME: Duration = Duration::from_mins(1);
/// The size by which the last items may grow for each session: those of one account with four items.
const BYTES_PER_SESSION: usize = 13 << 10;
/// Maximum number of viewers that are remembered for an account.
const VIEWERS: usize = 64;
/// Maximum number of last items in one read for several accounts.
const ROWS: usize = 4_096;
/// Number of hash buckets of JIDs for which invalidations are tracked separately.
const INVALIDATION_BUCKETS: u64 = 4_096;

/// An account's last items, by node name.
pub type LastItems = Arc<BTreeMap<String, LastItem>>;
type Subscribers = Arc<[Jid]>;

pub struct LastItem {
    pub node: Node,
    pub item: PubsubItem,
    /// `None` if the item is large, in which case it is read on demand.
    pub notice: Option<Notice>,
}

#[derive(Default)]
pub struct Cache {
    nodes: Mutex<SizeLimitedLru<(BareJid, String), Node, { 32 << 20 }>>,
    /// Subscribers by node number, with the node's `audience` counter when they were read.
    subscribers: Mutex<SizeLimitedLru<u64, (u64, Subscribers), { 64 << 20 }>>,
    last: Mutex<LastByAccount>,
    pub positions: KnownPositions,
}

#[derive(Default)]
struct LastByAccount {
    items: SizeLimitedLru<BareJid, CachedItems, { 128 << 20 }>,
    /// Counts invalidations, so that the result of a read that began before one is not cached after
    /// it.
    events: u64,
    last_event: HashMap<u64, u64>,
    cleared: u64,
}

/// How far cached last items can be trusted.
#[derive(Clone, Copy)]
pub enum Freshness {
    /// They equal the stored ones.
    Exact,
    /// They may be sent if this cluster node gets the account's events.
    Recent,
    Old,
}

#[derive(Clone)]
struct CachedItems {
    items: LastItems,
    read: Instant,
    /// Whether the account's vCard has been checked for a photo to convert.
    is_vcard_checked: bool,
    /// Clients from which the account did not hide at this stamp. The accounts of other cluster
    /// nodes' users are usually not cached.
    viewers: Option<(AccountStamp, Vec<Jid>)>,
}

impl Cache {
    pub fn node(&self, service: &BareJid, name: &str) -> Option<Node> {
        self.nodes.lock().get(&(service.clone(), name.to_owned()))
    }

    pub fn put_node(&self, node: &Node) {
        self.nodes.lock().put(
            (node.at.service.clone(), node.at.name.clone()),
            node.clone(),
            node.estimated_size(),
        );
    }

    /// Returns the subscribers that receive events.
    pub async fn subscribers(
        &self,
        node: &Node,
        router: &Router,
    ) -> Result<Subscribers, StoreError> {
        if node.counters.subscribers == 0 {
            return Ok(Arc::default());
        }
        if let Some((_, known)) = self
            .subscribers
            .lock()
            .get(&node.at.number)
            .filter(|(audience, _)| *audience >= node.counters.audience)
        {
            return Ok(known);
        }
        let all = router
            .store()
            .pubsub()
            .subscriptions(node.at.number, None)
            .await?;
        let all: Subscribers = all
            .into_iter()
            .filter(|(_, state)| state == SUBSCRIBED)
            .map(|(jid, _)| jid)
            .collect();
        let bytes = all.iter().map(|jid| jid.as_str().len() + 64).sum();
        self.subscribers
            .lock()
            .put(node.at.number, (node.counters.audience, all.clone()), bytes);
        Ok(all)
    }

    /// Returns an account's cached last items.
    pub fn last_items(
        &self,
        account: &BareJid,
        router: &Arc<Router>,
    ) -> Option<(LastItems, Freshness)> {
        let (items, read) =
            (self.last.lock().items.get_mut(account)).map(|it| (it.items.clone(), it.read))?;
        let freshness = if router.is_exact_since(read) {
            Freshness::Exact
        } else if read.elapsed() < LIFETIME
            || (!router.store().is_shared() && router.peers().is_alone())
        {
            Freshness::Recent
        } else {
            Freshness::Old
        };
        Some((items, freshness))
    }

    /// Returns whether the account's vCard needs no conversion. Only an earlier release can store a
    /// photo without converting it.
    pub fn is_vcard_checked(&self, account: &BareJid, router: &Router) -> bool {
        let mut last = self.last.lock();
        let cached = last.items.get_mut(account);
        cached.is_some_and(|it| it.is_vcard_checked && router.is_exact_since(it.read))
    }

    pub fn record_vcard_check(&self, account: &BareJid) {
        if let Some(cached) = self.last.lock().items.get_mut(account) {
            cached.is_vcard_checked = true;
        }
    }

    /// Returns true only if the account shares its presence with the viewer, and does not block it.
    pub fn is_shown_to(&self, account: &BareJid, viewer: &Jid, router: &Router) -> bool {
        let mut last = self.last.lock();
        let known = last
            .items
            .get_mut(account)
            .and_then(|it| it.viewers.as_ref());
        known.is_some_and(|(stamp, viewers)| {
            viewers.contains(viewer) && router.is_account_unchanged(account, *stamp)
        })
    }

    /// Records the result of a read that began at `stamp`, for [`Cache::is_shown_to`].
    pub fn record_viewer(
        &self,
        account: &BareJid,
        viewer: &Jid,
        stamp: AccountStamp,
        router: &Router,
    ) {
        let mut last = self.last.lock();
        let Some(cached) = last.items.get_mut(account) else {
            return;
        };
        let is_current = |(earlier, viewers): &(AccountStamp, Vec<Jid>)| {
            viewers.len() < VIEWERS && router.is_account_unchanged(account, *earlier)
        };
        // An earlier stamp may be newer than this one.
        if router.is_account_unchanged(account, stamp) {
            let known = cached.viewers.take().filter(is_current);
            let (_, viewers) = cached.viewers.insert(known.unwrap_or((stamp, Vec::new())));
            viewers.push(viewer.clone());
        }
    }

    /// Reads the last items of a prefix of `accounts`: as many accounts as fit in one read, and at
    /// least one. Caches the items of the accounts that are `cacheable`. The accounts that hide
    /// from a `viewer` have no items, and must not be cacheable.
    pub async fn read_last_items(
        &self,
        mut accounts: &[BareJid],
        viewer: Option<&Jid>,
        cacheable: impl Fn(&BareJid) -> bool,
        router: &Router,
    ) -> Result<Vec<LastItems>, StoreError> {
        let events_before = self.last.lock().events;
        let read = Instant::now();
        let rows = loop {
            let limit = if accounts.len() > 1 { ROWS } else { usize::MAX };
            let rows = router
                .store()
                .pubsub()
                .last_items(accounts, viewer, limit)
                .await?;
            if rows.len() < limit {
                break rows;
            }
            accounts = &accounts[..accounts.len() / 2];
        };
        let mut found: HashMap<BareJid, (BTreeMap<_, _>, usize)> = HashMap::default();
        for (node, item) in rows {
            let node = Node::parse(node)?;
            let notice = (item.bytes <= SMALL_ITEM_BYTES).then(|| Notice::of_stored(&node, &item));
            let (items, bytes) = found.entry(node.at.service.clone()).or_default();
            *bytes += 2 * (node.estimated_size() + item.payload.len());
            items.insert(node.at.name.clone(), LastItem { node, item, notice });
        }
        let sessions = router.local_sessions().len();
        let mut last = self.last.lock();
        last.items.allow(sessions * BYTES_PER_SESSION);
        let remember = |account: &BareJid| {
            let (items, bytes) = found
                .remove(account)
                .map_or_default(|(items, bytes)| (Arc::new(items), bytes));
            if cacheable(account)
                && last.cleared <= events_before
                && last.last_event.get(&last.bucket_of(account)) <= Some(&events_before)
            {
                let cached = CachedItems {
                    items: items.clone(),
                    read,
                    is_vcard_checked: false,
                    viewers: None,
                };
                last.items.put(account.clone(), cached, bytes);
            }
            items
        };
        Ok(accounts.iter().map(remember).collect())
    }

    pub fn invalidate_last_items(&self, account: &BareJid) {
        let last = &mut *self.last.lock();
        last.events += 1;
        last.last_event.insert(last.bucket_of(account), last.events);
        last.items.remove(account);
    }

    pub fn clear(&self) {
        *self.nodes.lock() = SizeLimitedLru::default();
        *self.subscribers.lock() = SizeLimitedLru::default();
        self.invalidate_all_last_items();
    }

    /// Also drops the read positions, which depend on the same events.
    pub fn invalidate_all_last_items(&self) {
        self.positions.clear();
        let last = &mut *self.last.lock();
        last.events += 1;
        last.cleared = last.events;
        last.items = SizeLimitedLru::default();
    }
}

impl LastByAccount {
    fn bucket_of(&self, account: &BareJid) -> u64 {
        self.last_event.hasher().hash_one(account) % INVALIDATION_BUCKETS
    }
}
