//! A bounded cache of the account data that routing needs: whether the account exists, which JIDs
//! it blocks, and which contacts see its presence.
//!
//! A change is begun, committed and ended before the client gets its reply, so the old state cannot
//! be observed once the change has been announced. With a shared cache this holds across all nodes,
//! and each local entry is validated against the shared cache before use.

mod cache_switch;
mod change;
mod contacts;
pub mod preferences;
pub mod privacy;
mod record;
pub mod reports;
pub mod shared;

use std::num::NonZeroUsize;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use ahash::RandomState;
use arc_swap::ArcSwap;
use lru::LruCache;
use meerkat_base::future::{Fut, MaybeReady};
use meerkat_config::{Archiving, Config};
use meerkat_storage::push::{self, PushDevice, PushRecord};
use meerkat_storage::{AccountNumber, RosterChange, RosterVersion, Store, StoreError};
use parking_lot::Mutex;
use tokio::time::Instant;
use xmpp_core::{BareJid, Jid};

pub use change::{Change, Confirmation};
pub use contacts::{Contact, Contacts};
use preferences::Preferences;
use privacy::{Privacy, Traffic};
use shared::{SharedAccounts, SharedLookup, Stamp};

const SHARDS: usize = 16;
/// Number of invalidation counters. JIDs are hashed onto them.
const INVALIDATION_COUNTERS: usize = 1024;
/// Lifetime of an entry if other nodes can change accounts. Limits the effect of a lost
/// invalidation.
const LIFETIME: Duration = Duration::from_secs(60);
/// A roster with fewer contacts is reloaded in full, which takes one query instead of two.
const LONG_ROSTER_CONTACTS: usize = 50;
/// The account number of all anonymous users. No store assigns it: reads find nothing, and writes
/// are rejected.
const GUEST: AccountNumber = AccountNumber(0);

/// The router's view of an account. Shared and immutable: a change creates a new value.
#[derive(Debug, Clone)]
pub struct AccountInfo {
    /// The account's number in the store.
    pub number: AccountNumber,
    /// The account's bare JID.
    pub jid: BareJid,
    /// Whether the account is banned.
    pub banned: bool,
    /// The block list (XEP-0191).
    pub blocked: Arc<[Jid]>,
    /// The privacy lists (XEP-0016). `None` if the account has stored none, even if it has a block
    /// list.
    pub privacy: Option<Arc<Privacy>>,
    /// The MAM archiving preferences (XEP-0441).
    pub archive: Preferences,
    /// The devices registered for push notifications.
    pub push: Box<[PushDevice]>,
    /// Number of pending inbound subscription requests.
    pub requests: u32,
    /// The version of the full roster, including names and groups.
    pub roster: RosterVersion,
    contacts: Contacts,
}

/// This node's sharded LRU cache of [`AccountInfo`], loaded from the store on demand.
pub struct Accounts {
    store: Arc<dyn Store>,
    shards: Vec<Mutex<LruCache<BareJid, Entry, RandomState>>>,
    hasher: RandomState,
    /// Invalidation counters. A value read before an invalidation is not cached after it.
    changes: Vec<AtomicU64>,
    /// The shared cache, if one is configured.
    shared: Option<Arc<SharedAccounts>>,
    /// The other nodes' caches, which are invalidated on changes.
    others: OnceLock<Arc<dyn PeerCaches>>,
    /// The configuration, for finding domains with anonymous users. Set if any domain has them.
    pub guests: OnceLock<Arc<ArcSwap<Config>>>,
}

/// The account caches of the other cluster nodes.
pub trait PeerCaches: Send + Sync {
    /// Invalidates these accounts on the other nodes. Completes when the awaited nodes have
    /// confirmed, or after one second.
    fn invalidate(&self, accounts: Vec<BareJid>, awaited: Confirmation) -> Fut<'static, ()>;
    /// Returns whether there is any other node.
    fn has_peers(&self) -> bool;
}

/// The parts of an account that are stored as items.
#[derive(Default)]
struct Settings {
    archive: Preferences,
    push: Box<[PushDevice]>,
    privacy: Option<Arc<Privacy>>,
}

struct Entry {
    /// `None` if the account does not exist. Negative results are cached too.
    info: Option<Arc<AccountInfo>>,
    until: Instant,
    /// The entry's version in the shared cache, if there is one.
    stamp: Option<Stamp>,
    /// The account has changed since. The stale value is the base for an incremental reload.
    is_stale: bool,
}

impl Accounts {
    /// Creates a cache for at most `capacity` accounts.
    pub fn new(
        store: Arc<dyn Store>,
        capacity: usize,
        shared: Option<Arc<SharedAccounts>>,
    ) -> Accounts {
        let per_shard = NonZeroUsize::new(capacity / SHARDS).unwrap_or(NonZeroUsize::MIN);
        let shard = || {
            // Resized after creation, so that the hash table is not allocated up front.
            let mut cache = LruCache::unbounded_with_hasher(RandomState::new());
            cache.resize(per_shard);
            Mutex::new(cache)
        };
        Accounts {
            store,
            shards: (0..SHARDS).map(|_| shard()).collect(),
            hasher: RandomState::new(),
            changes: (0..INVALIDATION_COUNTERS)
                .map(|_| AtomicU64::new(0))
                .collect(),
            shared,
            others: OnceLock::new(),
            guests: OnceLock::new(),
        }
    }

    /// Sets the peer caches to invalidate. Call it once, before the first change.
    pub fn set_peers(&self, others: Arc<dyn PeerCaches>) {
        let _ = self.others.set(others);
    }

    /// Returns the account, or `None` if it does not exist. The answer is immediate if the account
    /// is cached and there is no shared cache to validate it against.
    pub fn find<'a>(
        &'a self,
        jid: &BareJid,
    ) -> MaybeReady<'a, Result<Option<Arc<AccountInfo>>, StoreError>> {
        if self
            .guests
            .get()
            .is_some_and(|config| config.load().allows_anonymous(jid.domain()))
        {
            let archive = Preferences::from_parts(Some(Archiving::Never), Vec::new(), Vec::new());
            return MaybeReady::Now(Ok(Some(Arc::new(AccountInfo {
                archive,
                ..AccountInfo::without_contacts(GUEST, jid.clone())
            }))));
        }
        if let Some(shared) = &self.shared {
            let jid = jid.clone();
            return MaybeReady::later(async move { self.find_shared(shared, jid).await });
        }
        if let Some(entry) = self
            .shard(jid)
            .lock()
            .get_mut(jid)
            .filter(|entry| !entry.is_stale)
        {
            let now = Instant::now();
            if entry.until <= now && self.is_only_writer() {
                entry.until = now + LIFETIME;
            }
            if entry.until > now {
                return MaybeReady::Now(Ok(entry.info.clone()));
            }
        }
        let jid = jid.clone();
        MaybeReady::later(async move { self.load(jid).await })
    }

    /// Returns the shared cache, if one is configured.
    pub fn shared(&self) -> Option<&SharedAccounts> {
        self.shared.as_deref()
    }

    /// Begins a change of these accounts. Call it before the commit.
    pub async fn begin(&self, changed: &[BareJid]) -> Change<'_> {
        let begun = match &self.shared {
            Some(shared) => Some(shared.begin(changed).await),
            None => None,
        };
        let known = |jid| {
            self.shard(jid)
                .lock()
                .peek(jid)
                .filter(|entry| !entry.is_stale)?
                .info
                .clone()
        };
        let known = changed.iter().map(known).collect();
        Change {
            accounts: self,
            changed: changed.to_vec(),
            known,
            begun,
            is_ended: false,
            awaited: Confirmation::AllNodes,
        }
    }

    /// Invalidates the account on this node only. A write must still use `begin` and `Change::end`.
    pub fn invalidate(&self, jid: &BareJid) {
        self.changes_of(jid).fetch_add(1, Ordering::SeqCst);
        if let Some(entry) = self.shard(jid).lock().peek_mut(jid) {
            entry.is_stale = true;
        }
    }

    /// Replaces the cached account with `now` if the entry is still `known`, its value when the
    /// change began. Otherwise invalidates the entry.
    fn replace(&self, jid: &BareJid, known: &Arc<AccountInfo>, now: AccountInfo) {
        self.changes_of(jid).fetch_add(1, Ordering::SeqCst);
        if let Some(entry) = self.shard(jid).lock().get_mut(jid) {
            if entry
                .info
                .as_ref()
                .is_some_and(|info| Arc::ptr_eq(info, known))
            {
                entry.info = Some(Arc::new(now))
            } else {
                entry.is_stale = true
            }
        }
    }

    /// Clears this node's cache, for when invalidations may have been missed.
    pub fn invalidate_all(&self) {
        self.changes
            .iter()
            .for_each(|changes| _ = changes.fetch_add(1, Ordering::SeqCst));
        self.shards.iter().for_each(|shard| shard.lock().clear());
    }

    async fn find_shared(
        &self,
        shared: &SharedAccounts,
        jid: BareJid,
    ) -> Result<Option<Arc<AccountInfo>>, StoreError> {
        let known = self
            .shard(&jid)
            .lock()
            .get(&jid)
            .filter(|entry| !entry.is_stale)
            .and_then(|entry| {
                let stamp = entry.stamp?;
                Some((entry.info.clone(), stamp))
            });
        let (info, stamp) = match (
            shared
                .lookup(&jid, known.as_ref().map(|(_, stamp)| *stamp))
                .await,
            known,
        ) {
            (SharedLookup::Unchanged, Some((info, _))) => return Ok(info),
            (SharedLookup::Hit(info, stamp), _) => (info.map(Arc::new), stamp),
            (SharedLookup::Miss(stamp), _) => {
                let info = self.read(&jid).await?;
                shared.put(&jid, info.as_deref(), stamp).await;
                (info, stamp)
            }
            (SharedLookup::Bypass | SharedLookup::Unchanged, _) => return self.read(&jid).await,
        };
        self.shard(&jid)
            .lock()
            .put(jid, Entry::new(info.clone(), Some(stamp)));
        Ok(info)
    }

    async fn load(&self, jid: BareJid) -> Result<Option<Arc<AccountInfo>>, StoreError> {
        let changes = self.changes_of(&jid).load(Ordering::SeqCst);
        let info = self.read(&jid).await?;
        let mut shard = self.shard(&jid).lock();
        if self.changes_of(&jid).load(Ordering::SeqCst) == changes {
            shard.put(jid, Entry::new(info.clone(), None));
        }
        Ok(info)
    }

    async fn read(&self, jid: &BareJid) -> Result<Option<Arc<AccountInfo>>, StoreError> {
        Ok(match self.store.account(jid).await? {
            None => None,
            Some(account) => {
                let blocked = self.store.small_tables().blocked(account.number).await?;
                let (roster, requests, contacts) = self.roster(jid, account.number).await?;
                let Settings {
                    archive,
                    push,
                    privacy,
                } = self.settings(account.number, &blocked).await?;
                Some(Arc::new(AccountInfo {
                    number: account.number,
                    jid: account.jid,
                    banned: account.banned.is_some(),
                    blocked: blocked.into(),
                    privacy,
                    archive,
                    push,
                    requests,
                    roster,
                    contacts,
                }))
            }
        })
    }

    /// Loads the roster version, the number of pending subscription requests, and the contacts. For
    /// a long roster that was cached before, only the changes are read.
    async fn roster(
        &self,
        jid: &BareJid,
        owner: AccountNumber,
    ) -> Result<(RosterVersion, u32, Contacts), StoreError> {
        let known = self
            .shard(jid)
            .lock()
            .peek(jid)
            .and_then(|entry| entry.info.clone());
        if let Some(known) = known
            .filter(|known| known.number == owner && known.contacts.count() >= LONG_ROSTER_CONTACTS)
            && let Some(changes) = self.store.roster_since(owner, known.roster).await?
        {
            let requests = self.store.subscription_requests(owner).await?.len() as u32;
            let mut version = known.roster;
            let mut contacts = known.contacts.clone();
            for change in changes {
                let (contact, now) = match change {
                    RosterChange::Put(item, at) => {
                        version = at;
                        let subscription = item.subscription;
                        let ask = item.ask;
                        (
                            item.contact.clone(),
                            Some(Contact {
                                jid: item.contact,
                                subscription,
                                ask,
                            }),
                        )
                    }
                    RosterChange::Removed(contact, at) => {
                        version = at;
                        (contact, None)
                    }
                };
                contacts = contacts.with(&contact, now);
            }
            return Ok((version, requests, contacts));
        }
        let roster = self.store.roster(owner).await?;
        let requests = roster
            .items
            .iter()
            .filter(|item| item.request.is_some())
            .count() as u32;
        Ok((roster.version, requests, Contacts::of(roster)))
    }

    /// Loads the settings. Most accounts have none, which takes a single query to find out.
    async fn settings(
        &self,
        owner: AccountNumber,
        blocked: &[Jid],
    ) -> Result<Settings, StoreError> {
        let mut settings = Settings::default();
        for collection in self.store.collections(owner).await? {
            match collection.as_str() {
                preferences::COLLECTION => {
                    settings.archive = Preferences::read(
                        &self
                            .store
                            .item(owner, &collection, preferences::KEY)
                            .await?
                            .unwrap_or_default(),
                    )
                }
                push::COLLECTION => {
                    settings.push = PushRecord::read(&*self.store, owner).await?.devices()
                }
                privacy::COLLECTION => {
                    settings.privacy = Privacy::read(&*self.store, owner, blocked)
                        .await?
                        .map(Arc::new)
                }
                _ => {}
            }
        }
        Ok(settings)
    }

    fn shard(&self, jid: &BareJid) -> &Mutex<LruCache<BareJid, Entry, RandomState>> {
        &self.shards[(self.hasher.hash_one(jid) % SHARDS as u64) as usize]
    }

    fn changes_of(&self, jid: &BareJid) -> &AtomicU64 {
        &self.changes[(self.hasher.hash_one(jid) % INVALIDATION_COUNTERS as u64) as usize]
    }

    /// Returns whether only this node can change accounts, so that no invalidation can be lost.
    fn is_only_writer(&self) -> bool {
        !self.store.is_shared() && !self.others.get().is_some_and(|others| others.has_peers())
    }
}

impl Entry {
    fn new(info: Option<Arc<AccountInfo>>, stamp: Option<Stamp>) -> Entry {
        Entry {
            info,
            until: Instant::now() + LIFETIME,
            stamp,
            is_stale: false,
        }
    }
}

impl AccountInfo {
    /// Creates an account with an empty roster and default settings.
    pub fn without_contacts(number: AccountNumber, jid: BareJid) -> AccountInfo {
        AccountInfo {
            number,
            jid,
            banned: false,
            blocked: Arc::default(),
            privacy: None,
            archive: Preferences::default(),
            push: Box::default(),
            requests: 0,
            roster: RosterVersion::default(),
            contacts: Contacts::default(),
        }
    }

    /// Returns whether this is an anonymous user, for which nothing is stored.
    pub fn is_guest(&self) -> bool {
        self.number == GUEST
    }

    /// Returns a hash of the block list (FNV-1a) that is the same on all nodes.
    pub fn blocks_digest(&self) -> u64 {
        let mut blocked: Vec<&str> = self.blocked.iter().map(Jid::as_str).collect();
        blocked.sort_unstable();
        let bytes = blocked.iter().flat_map(|jid| jid.bytes().chain([0]));
        bytes.fold(0xcbf2_9ce4_8422_2325, |digest: u64, byte| {
            (digest ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3)
        })
    }

    /// Returns the roster's contacts.
    pub fn contacts(&self) -> &Contacts {
        &self.contacts
    }

    /// Returns the contact with this JID, if it is in the roster.
    pub fn contact(&self, jid: &BareJid) -> Option<&Contact> {
        self.contacts.find(jid)
    }

    /// Returns whether `jid` may see this account's presence. The account itself always may.
    pub fn shows_presence_to(&self, jid: &BareJid) -> bool {
        *jid == self.jid || self.contact(jid).is_some_and(|c| c.subscription.from())
    }

    /// Returns whether messages to or from `peer` are archived. `default` is the configured mode.
    pub fn archives(&self, peer: &Jid, default: Archiving) -> bool {
        self.archive
            .archives(peer, default, || self.contact(&peer.bare()).is_some())
    }

    /// Returns whether the account has a block list or privacy lists. If not, nothing is denied.
    #[inline]
    pub fn has_filters(&self) -> bool {
        !self.blocked.is_empty() || self.privacy.is_some()
    }

    /// Returns whether the account blocks `jid`, by its block list or by a rule of its default
    /// privacy list that applies to all stanzas.
    pub fn blocks(&self, jid: &Jid) -> bool {
        self.denies(None, Traffic::Other, jid)
    }

    /// Returns whether a class of stanzas from or to `peer` is denied for the session with this
    /// resource, or with `None` for the account. The default privacy list includes the block list.
    pub fn denies(&self, resource: Option<&str>, traffic: Traffic, peer: &Jid) -> bool {
        match &self.privacy {
            Some(privacy) => privacy.denies(self, resource, traffic, peer),
            None => self.is_on_block_list(peer),
        }
    }

    /// Returns whether the block list matches `jid`. The account's own JIDs are never blocked.
    pub fn is_on_block_list(&self, jid: &Jid) -> bool {
        !self.blocked.is_empty()
            && jid.bare() != self.jid
            && self.blocked.iter().any(|entry| covers(entry, jid))
    }
}

/// Whether an entry of a block list or privacy list matches `jid` (XEP-0191 section 6): as the full
/// JID, the bare JID, the domain with the resource, or the domain.
fn covers(entry: &Jid, jid: &Jid) -> bool {
    entry.domain() == jid.domain()
        && match (entry.local(), entry.resource()) {
            (None, None) => true,
            (Some(_), None) => entry.is_alike_bare(jid),
            (_, Some(_)) => entry.is_alike(jid),
        }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// XEP-0191 section 5.
    #[test]
    fn block_list_entries_match_jids() {
        let blocks = |entry: &str, jid: &str| {
            let own = BareJid::parse("romeo@example.com").expect("valid JID");
            let blocked = Arc::from([Jid::parse(entry).expect("valid JID")]);
            let info = AccountInfo {
                blocked,
                ..AccountInfo::without_contacts(AccountNumber(1), own)
            };
            info.blocks(&Jid::parse(jid).expect("valid JID"))
        };
        for (entry, blocked, passed) in [
            ("a@b/c", &["a@b/c"][..], &["a@b", "a@b/d", "b/c", "b"][..]),
            ("a@b", &["a@b/c", "a@b", "A@B"], &["x@b", "b", "b/c"]),
            ("b/c", &["b/c"], &["b", "a@b/c", "b/d"]),
            ("b", &["b", "b/c", "a@b", "a@b/c"], &["a@c.b", "a@c"]),
            (
                "example.com",
                &["juliet@example.com"],
                &["romeo@example.com", "romeo@example.com/x"],
            ),
            ("romeo@example.com", &[], &["romeo@example.com/x"]),
        ] {
            assert!(blocked.iter().all(|jid| blocks(entry, jid)), "{entry}");
            assert!(!passed.iter().any(|jid| blocks(entry, jid)), "{entry}");
        }
    }
}
