//! A bounded cache of the account data that routing needs: whether the account exists, which JIDs
//! it blocks, and which contacts see its presence.
//!
//! A change is begun, committed and ended before the client gets its reply, so the old state cannot
//! be observed once the change has been announced. With a shared cache this holds across all nodes,
//! and each local entry is validated against the shared cache before use.
//!
//! Without one, an entry expires after a minute, unless `renewal` finds that no invalidation can
//! have been lost.
//!
//! A miss costs one statement. The recipient of a message is read without its roster, unless it has
//! archiving preferences or privacy lists, and is read again when something needs the roster.

mod authors;
mod cache_switch;
mod change;
mod contacts;
mod exact;
mod load;
pub mod preferences;
pub mod privacy;
mod record;
pub(crate) mod renewal;
pub mod reports;
pub mod shared;

use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};

use ahash::RandomState;
use arc_swap::ArcSwap;
use lru::LruCache;
use meerkat_base::future::{Fut, MaybeReady};
use meerkat_config::{Archiving, Config};
use meerkat_storage::push::PushDevice;
use meerkat_storage::routing::WithRoster;
use meerkat_storage::{AccountNumber, RosterVersion, Store, StoreError};
use parking_lot::Mutex;
use tokio::time::Instant;
use xmpp_core::{BareJid, Jid, Kind};

pub use authors::named_authors;
pub use change::{Change, Confirmation};
pub use contacts::{Contact, Contacts};
pub use exact::AccountStamp;
use preferences::Preferences;
use privacy::{Privacy, Traffic};
use renewal::{LIFETIME, Renewal, Second};
use shared::{SharedAccounts, SharedLookup, Stamp};

const SHARDS: usize = 16;
/// Number of invalidation counters. JIDs are hashed onto them.
const INVALIDATION_COUNTERS: usize = 16_384;
/// The capacity of a cache that follows the sessions, on a node without any.
const BASE_CAPACITY: usize = 100_000;
/// The additional capacity for each session: its own account, and one to which it sends messages.
const CAPACITY_PER_SESSION: usize = 2;
/// The account number of all anonymous users. No store assigns it: reads find nothing, and writes
/// are rejected.
const GUEST: AccountNumber = AccountNumber(0);

/// The router's view of an account. Shared and immutable: a change creates a new value.
#[derive(Debug, Clone, PartialEq)]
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
    /// If false, `contacts` and `requests` are empty. See [`Accounts::find_recipient`].
    has_roster: bool,
}

/// This node's sharded LRU cache of [`AccountInfo`], loaded from the store on demand.
pub struct Accounts {
    store: Arc<dyn Store>,
    shards: Vec<Mutex<Shard>>,
    hasher: RandomState,
    /// The maximum number of entries in a shard.
    shard_capacity: AtomicUsize,
    /// Whether the capacity grows and shrinks with the number of sessions.
    follows_sessions: bool,
    /// Decides whether an entry may outlive its first minute.
    pub(crate) renewal: Arc<Renewal>,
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
    /// confirmed or one second has passed, and no other node holds a lease.
    fn invalidate(&self, accounts: Vec<BareJid>, awaited: Confirmation) -> Fut<'static, ()>;
}

type Shard = LruCache<BareJid, Entry, RandomState>;

struct Entry {
    /// `None` if the account does not exist. Negative results are cached too.
    info: Option<Arc<AccountInfo>>,
    until: Instant,
    /// When the read of the account began.
    read: Second,
    /// The entry's version in the shared cache, if there is one.
    stamp: Option<Box<Stamp>>,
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
        Accounts {
            store,
            shards: (0..SHARDS).map(|_| Mutex::new(empty_shard())).collect(),
            shard_capacity: AtomicUsize::new((capacity / SHARDS).max(1)),
            follows_sessions: false,
            renewal: Arc::default(),
            hasher: RandomState::new(),
            changes: (0..INVALIDATION_COUNTERS)
                .map(|_| AtomicU64::new(0))
                .collect(),
            shared,
            others: OnceLock::new(),
            guests: OnceLock::new(),
        }
    }

    /// Creates a cache whose capacity follows the number of this node's sessions.
    pub fn following_sessions(
        store: Arc<dyn Store>,
        shared: Option<Arc<SharedAccounts>>,
    ) -> Accounts {
        Accounts {
            follows_sessions: true,
            ..Accounts::new(store, BASE_CAPACITY, shared)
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
        self.find_with(jid, WithRoster::Always)
    }

    /// Like [`Accounts::find`], for the recipient of a stanza. The recipient of a message may lack
    /// its roster ([`AccountInfo::has_roster`]) if none of its own settings can refer to it.
    #[inline]
    pub fn find_recipient<'a>(
        &'a self,
        jid: &BareJid,
        kind: Kind,
    ) -> MaybeReady<'a, Result<Option<Arc<AccountInfo>>, StoreError>> {
        match kind {
            Kind::Message => self.find_with(jid, WithRoster::ForMessage),
            Kind::Presence | Kind::Iq => self.find_with(jid, WithRoster::Always),
        }
    }

    fn find_with<'a>(
        &'a self,
        jid: &BareJid,
        mut with_roster: WithRoster,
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
        if let Some(entry) = self.shard(jid).lock().get_mut(jid) {
            let info = entry.info.as_deref();
            if info.is_some_and(AccountInfo::has_roster) {
                // It is likely to be needed again, and would then cost a second statement.
                with_roster = WithRoster::Always;
            }
            let is_enough =
                with_roster != WithRoster::Always || info.is_none_or(AccountInfo::has_roster);
            if is_enough && !entry.is_stale && entry.renew_if_expired(&self.renewal) {
                return MaybeReady::Now(Ok(entry.info.clone()));
            }
        }
        let jid = jid.clone();
        MaybeReady::later(async move { self.load(jid, with_roster).await })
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
                .filter(|info| info.has_roster)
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
        self.mark_stale(jid);
    }

    fn mark_stale(&self, jid: &BareJid) {
        if let Some(entry) = self.shard(jid).lock().peek_mut(jid) {
            entry.is_stale = true;
        }
    }

    /// Makes the next lookup read the account, unless it was read since `time`. Returns whether it
    /// will. A shared cache validates each lookup by itself.
    pub(crate) fn expire_if_read_before(&self, jid: &BareJid, time: Instant) -> bool {
        if self.shared.is_some() {
            return false;
        }
        let mut shard = self.shard(jid).lock();
        shard.peek_mut(jid).is_none_or(|entry| {
            // `read` is rounded down, and `until` gives the exact time only until a renewal.
            let is_renewed = self.renewal.second(entry.until - LIFETIME) != entry.read;
            entry.is_stale |= if is_renewed {
                self.renewal.start_of(entry.read) < time
            } else {
                entry.until < time + LIFETIME
            };
            entry.is_stale
        })
    }

    /// Returns a whole account from this node's own cache, and a time before its read began.
    fn peek(&self, jid: &BareJid) -> Option<(Arc<AccountInfo>, Instant)> {
        let mut shard = self.shard(jid).lock();
        let entry = shard
            .get(jid)
            .filter(|it| !it.is_stale && self.shared.is_none())?;
        let info = entry.info.clone().filter(|info| info.has_roster)?;
        Some((info, self.renewal.start_of(entry.read)))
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
        self.renewal.record_loss();
        for shard in &self.shards {
            let entries = std::mem::replace(&mut *shard.lock(), empty_shard());
            drop(entries);
        }
    }

    /// Frees memory by dropping the entries that nothing else refers to, and returns their number.
    /// The account of a session stays, because the session would keep its memory in use.
    pub fn release_unused(&self) -> usize {
        let mut released = 0;
        for shard in &self.shards {
            let mut shard = shard.lock();
            // A new shard frees the memory of the hash table too.
            let mut entries = std::mem::replace(&mut *shard, empty_shard());
            while let Some((jid, entry)) = entries.pop_lru() {
                if entry
                    .info
                    .as_ref()
                    .is_some_and(|info| Arc::strong_count(info) > 1)
                {
                    shard.put(jid, entry);
                } else {
                    released += 1;
                }
            }
        }
        released
    }

    /// Adjusts the capacity, unless it is fixed. Surplus entries are evicted by later insertions.
    pub(crate) fn fit_to(&self, sessions: usize) {
        if self.follows_sessions {
            let capacity = BASE_CAPACITY + sessions * CAPACITY_PER_SESSION;
            self.shard_capacity
                .store(capacity / SHARDS, Ordering::Relaxed);
        }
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
                let stamp = **entry.stamp.as_ref()?;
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
                let info = self.read(&jid, WithRoster::Always).await?;
                shared.put(&jid, info.as_deref(), stamp).await;
                (info, stamp)
            }
            (SharedLookup::Bypass | SharedLookup::Unchanged, _) => {
                return self.read(&jid, WithRoster::Always).await;
            }
        };
        let entry = Entry {
            stamp: Some(Box::new(stamp)),
            ..self.new_entry(info.clone())
        };
        self.insert(&mut self.shard(&jid).lock(), jid.clone(), entry);
        Ok(info)
    }

    async fn load(
        &self,
        jid: BareJid,
        with_roster: WithRoster,
    ) -> Result<Option<Arc<AccountInfo>>, StoreError> {
        let changes = self.changes_of(&jid).load(Ordering::SeqCst);
        let mut entry = self.new_entry(None);
        let mut info = self.read(&jid, with_roster).await?;
        let mut shard = self.shard(&jid).lock();
        // Sessions still refer to the old value, so an equal one would only double its memory.
        if let Some(old) = shard.peek(&jid).filter(|old| old.info == info) {
            info.clone_from(&old.info);
        }
        if self.changes_of(&jid).load(Ordering::SeqCst) == changes {
            entry.info.clone_from(&info);
            self.insert(&mut shard, jid, entry);
        }
        Ok(info)
    }

    fn new_entry(&self, info: Option<Arc<AccountInfo>>) -> Entry {
        let now = Instant::now();
        Entry {
            info,
            until: now + LIFETIME,
            read: self.renewal.second(now),
            stamp: None,
            is_stale: false,
        }
    }

    fn insert(&self, shard: &mut Shard, jid: BareJid, entry: Entry) {
        shard.put(jid, entry);
        while shard.len() > self.shard_capacity.load(Ordering::Relaxed) {
            shard.pop_lru();
        }
    }

    fn shard(&self, jid: &BareJid) -> &Mutex<Shard> {
        &self.shards[(self.hasher.hash_one(jid) % SHARDS as u64) as usize]
    }

    fn changes_of(&self, jid: &BareJid) -> &AtomicU64 {
        &self.changes[(self.hasher.hash_one(jid) % INVALIDATION_COUNTERS as u64) as usize]
    }
}

/// The cache evicts entries itself, so that the capacity can change and no table is allocated up
/// front.
fn empty_shard() -> Shard {
    LruCache::unbounded_with_hasher(RandomState::new())
}

impl Entry {
    /// Returns whether the entry may be used.
    fn renew_if_expired(&mut self, renewal: &Renewal) -> bool {
        let now = Instant::now();
        if self.until <= now
            && let Some(until) = renewal.extend(self.read, now)
        {
            self.until = until;
        }
        self.until > now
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
            has_roster: true,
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

    /// Returns whether the contacts and the number of requests were read. Only the recipient of a
    /// message can lack them; [`Accounts::find`] returns the whole account.
    pub fn has_roster(&self) -> bool {
        self.has_roster
    }

    /// Returns the roster's contacts.
    pub fn contacts(&self) -> &Contacts {
        debug_assert!(self.has_roster, "{} was read without its roster", self.jid);
        &self.contacts
    }

    /// Returns the accounts whose presence this one receives, with itself as the last.
    pub fn watched_accounts(&self) -> Vec<BareJid> {
        let watched = self.contacts().iter().filter(|it| it.subscription.to());
        let others = watched.map(|it| &it.jid).filter(|it| **it != self.jid);
        others.chain([&self.jid]).cloned().collect()
    }

    /// Returns the contact with this JID, if it is in the roster.
    pub fn contact(&self, jid: &BareJid) -> Option<&Contact> {
        self.contacts().find(jid)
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

    /// Returns whether the active list of this resource hides its presence from a subscriber to whom
    /// the default list shows it (XEP-0126).
    pub fn is_invisible(&self, resource: Option<&str>) -> bool {
        let is_hidden_from = |contact: &Contact| {
            let denies = |resource| self.denies(resource, Traffic::PresenceOut, &contact.jid.jid());
            contact.subscription.from() && denies(resource) && !denies(None)
        };
        self.privacy.is_some() && self.contacts().iter().any(is_hidden_from)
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
///
/// As in MongooseIM, a domain with a resource matches any local part. Such an entry blocks a nick,
/// or a MUC Light member, in all rooms of a service.
fn covers(entry: &Jid, jid: &Jid) -> bool {
    entry.domain() == jid.domain()
        && match (entry.local(), entry.resource()) {
            (None, None) => true,
            (Some(_), None) => entry.is_alike_bare(jid),
            (None, Some(resource)) if jid.resource() == Some(resource) => true,
            (_, Some(_)) => entry.is_alike(jid),
        }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each account with a session has one of each.
    #[test]
    fn a_cached_account_is_small() {
        assert!(
            size_of::<AccountInfo>() <= 128,
            "{}",
            size_of::<AccountInfo>()
        );
        assert!(size_of::<Entry>() <= 40, "{}", size_of::<Entry>());
    }

    #[test]
    fn capacity_follows_the_sessions_unless_it_is_configured() {
        let store = Arc::new(meerkat_storage::memory::MemoryStore::new());
        let following = Accounts::following_sessions(store.clone(), None);
        let fixed = Accounts::new(store, 1_600, None);
        for (sessions, capacity) in [(200_000, 500_000), (0, 100_000)] {
            following.fit_to(sessions);
            fixed.fit_to(sessions);
            let size = |it: &Accounts| it.shard_capacity.load(Ordering::Relaxed) * SHARDS;
            assert_eq!((size(&following), size(&fixed)), (capacity, 1_600));
        }
    }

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
            ("b/c", &["b/c", "a@b/c"], &["b", "a@b", "a@b/d", "b/d"]),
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
