//! The session table: a deterministic state machine from commands to replies, with concurrent
//! readers.
//!
//! A reader holds a shard's lock only during a lookup, and gets a shared reference to the entries.
//! Each account is in one shard, and a command changes an account under a single acquisition of
//! that lock, so readers never see a partial change. Commands are applied one at a time.
//!
//! Only a command waits for another command. All other locks are held for a short time, whatever
//! the size of the table, because Raft's thread and the message path take them.
//!
//! A snapshot is installed, and the sessions of a failed node are removed, on another thread.
//! Entries are still applied in order, so binds wait for these two, but lookups and heartbeats do
//! not. The simulation runs them inline, to stay deterministic.

mod gradual_drop;
mod nodes;
mod segments;
mod snapshot;
#[cfg(test)]
mod tests;
mod version;
mod watch;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use ahash::RandomState;
use parking_lot::{Mutex, RwLock, RwLockWriteGuard};
use tokio::time::Instant;
use xmpp_core::{BareJid, Jid};

use crate::{
    AccountSessions, Batch, Command, Entry, NodeId, Opened, Presence, Reply, SessionId, Since,
    WillingChange, is_claim,
};
pub use nodes::NodeRecord;
use nodes::Nodes;
use segments::{AccountHash, SegmentedTable};
pub use snapshot::{Frozen, SnapshotError};
use version::Version;
use watch::Watched;

/// Number of shards. Sharding reduces contention between readers, and measured faster than both a
/// single lock and lock-free maps.
const SHARDS: usize = 64;

/// The accounts of a shard. No separate key is stored: it is the bare JID of the account's first
/// entry. Segments are small, because copying one takes a cache miss per account.
type Accounts = SegmentedTable<AccountSessions, 128>;

#[derive(Default)]
struct Shard {
    accounts: RwLock<Accounts>,
    /// A watch starts while `accounts` is locked, so that it is atomic with the lookup.
    watched: Mutex<Watched>,
    /// Lets commands skip locking `watched` when no account is watched.
    is_watching: AtomicBool,
}

/// The in-memory table of all sessions and claims in the cluster, and of the nodes that host them.
pub struct SessionTable {
    shards: Vec<Shard>,
    hasher: RandomState,
    order: Mutex<ApplyState>,
    /// Changed only while `order` is locked. It has its own lock, so that readers do not wait while
    /// a command removes the sessions of a failed node. Never lock a shard while holding it.
    nodes: Mutex<Nodes>,
    sessions: AtomicUsize,
    no_sessions: AccountSessions,
    /// The nodes that are up.
    up: RwLock<Arc<[NodeId]>>,
    version: Version,
}

/// State that is protected by the lock that serializes commands.
#[derive(Default)]
struct ApplyState {
    /// The current position in the command order. It timestamps `willing_since` and boots.
    applied: u64,
    /// Sessions of watched accounts that became `Willing`, kept until `take_appeared` is called.
    appeared: Vec<Entry>,
}

/// The result of applying a [`Batch`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BatchReply {
    /// The batch was applied, with one reply per command.
    Applied(Vec<Reply>),
    /// This batch, or a later one from the same node, was already applied.
    Repeated,
    /// The batch's node is not up with this boot, so nothing was applied.
    Stale,
}

impl Default for SessionTable {
    fn default() -> SessionTable {
        SessionTable::with_hasher(RandomState::new())
    }
}

impl SessionTable {
    /// Creates a table with hash keys derived from `seed`, for reproducible simulations. Otherwise
    /// the keys must be random, because untrusted users choose JIDs.
    pub fn seeded(seed: u64) -> SessionTable {
        SessionTable::with_hasher(RandomState::with_seeds(seed, 1, 2, 3))
    }

    fn with_hasher(hasher: RandomState) -> SessionTable {
        SessionTable {
            shards: (0..SHARDS).map(|_| Shard::default()).collect(),
            hasher,
            order: Mutex::default(),
            nodes: Mutex::default(),
            sessions: AtomicUsize::new(0),
            no_sessions: Arc::from([]),
            up: RwLock::new(Arc::from([])),
            version: Version::default(),
        }
    }

    /// Returns all sessions of the account, in bind order.
    pub fn find(&self, account: &BareJid) -> AccountSessions {
        let account = account.as_str();
        let hash = self.hash(account);
        let shard = self.shards[hash.shard()].accounts.read();
        shard
            .find(hash, matches_account(account))
            .unwrap_or(&self.no_sessions)
            .clone()
    }

    /// Like [`SessionTable::find`], but if the account has no `Willing` session, also watches it
    /// for a minute. No session can become `Willing` between the lookup and the start of the watch.
    /// When very many accounts are watched, a few others are treated as watched too.
    pub fn find_or_watch(&self, account: &BareJid) -> AccountSessions {
        let hash = self.hash(account.as_str());
        let shard = &self.shards[hash.shard()];
        let accounts = shard.accounts.read();
        let found = accounts
            .find(hash, matches_account(account.as_str()))
            .unwrap_or(&self.no_sessions)
            .clone();
        if first_willing(&found).is_none() {
            shard.watch(hash);
        }
        found
    }

    /// Watches the account for a minute even if it has a `Willing` session, because this table may
    /// be stale.
    pub fn watch(&self, account: &BareJid) {
        let hash = self.hash(account.as_str());
        let shard = &self.shards[hash.shard()];
        let _accounts = shard.accounts.read();
        shard.watch(hash);
    }

    /// Returns the session that receives the account's offline messages: the one that has been
    /// available with non-negative priority the longest.
    pub fn first_willing(&self, account: &BareJid) -> Option<SessionId> {
        first_willing(&self.find(account))
    }

    /// Returns the sessions of watched accounts that became `Willing`, or became the first
    /// `Willing` session, since the last call.
    pub fn take_appeared(&self) -> Vec<Entry> {
        std::mem::take(&mut self.order.lock().appeared)
    }

    /// Returns the number of entries on all nodes, including claims.
    pub fn len(&self) -> usize {
        self.sessions.load(Ordering::Relaxed)
    }

    /// Returns whether the table has no sessions or claims.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Applies a single command, without the duplicate detection of a batch.
    pub fn apply(&self, command: Command) -> Reply {
        self.apply_one(&mut self.order.lock(), command)
    }

    /// Applies a batch, unless it is a duplicate, out of order, or from a boot that is not up.
    pub fn apply_batch(&self, batch: &Batch) -> BatchReply {
        let mut order = self.order.lock();
        if batch.number > 0 {
            match self.nodes.lock().up_record_mut(batch.node) {
                Some(seen) if seen.boot == batch.boot && seen.batch >= batch.number => {
                    return BatchReply::Repeated;
                }
                Some(seen) if seen.boot == batch.boot => seen.batch = batch.number,
                _ => return BatchReply::Stale,
            }
        }
        self.record_announcement(batch);
        let commands = batch.commands.iter().cloned();
        BatchReply::Applied(
            commands
                .map(|command| self.apply_one(&mut order, command))
                .collect(),
        )
    }

    fn apply_one(&self, order: &mut ApplyState, command: Command) -> Reply {
        order.applied += 1;
        match command {
            Command::Open { jid, session } => self.open(jid, session),
            Command::Reopen {
                jid,
                session,
                presence,
            } => self.reopen(order, jid, session, presence),
            Command::Presence {
                jid,
                session,
                presence,
            } => self.set_presence(order, &jid, session, presence),
            Command::Close { jid, session } => self.close(order, &jid, session),
            Command::Move { jid, session, from } => self.move_session(&jid, session, from),
            Command::NodeUp { node, start } => self.node_up(order, node, start),
            Command::NodeDown { node, boot } => self.node_down(node, boot),
            Command::Remove { node } => self.remove_node(node),
            Command::Upgrade { version } => self.upgrade(version),
        }
    }

    fn open(&self, jid: Jid, session: SessionId) -> Reply {
        if !self.nodes.lock().is_up(session.node) {
            return Reply::Unknown;
        }
        let (hash, mut shard) = self.write(jid.bare_str());
        let mut entries = entries_of(&shard, hash, jid.bare_str());
        let mut replaced = None;
        match entries.iter().position(|e| e.jid == jid) {
            Some(at) if entries[at].session == session => {
                return Reply::Opened(Opened { replaced });
            }
            Some(at) => {
                let old = entries.remove(at).session;
                self.unindex_session(old, hash, is_claim(&jid));
                replaced = Some(old);
            }
            None => {}
        }
        self.index_session(session, hash, is_claim(&jid));
        entries.push(Entry {
            jid: jid.clone(),
            session,
            presence: Presence::None,
            willing_since: Since::default(),
        });
        self.put(&mut shard, hash, jid.bare_str(), entries);
        Reply::Opened(Opened { replaced })
    }

    fn reopen(
        &self,
        order: &mut ApplyState,
        jid: Jid,
        session: SessionId,
        presence: Presence,
    ) -> Reply {
        if !self.nodes.lock().is_up(session.node) {
            return Reply::Unknown;
        }
        {
            let (hash, mut shard) = self.write(jid.bare_str());
            let mut entries = entries_of(&shard, hash, jid.bare_str());
            match entries.iter().find(|e| e.jid == jid) {
                Some(entry) if entry.session == session => {}
                Some(_) => return Reply::Taken,
                None => {
                    self.index_session(session, hash, is_claim(&jid));
                    entries.push(Entry {
                        jid: jid.clone(),
                        session,
                        presence: Presence::None,
                        willing_since: Since::default(),
                    });
                    self.put(&mut shard, hash, jid.bare_str(), entries);
                }
            }
        }
        match self.set_presence(order, &jid, session, presence) {
            Reply::Presence(first) => Reply::Reopened(first),
            other => other,
        }
    }

    /// Transfers a session atomically: readers never see it missing, or with a different presence
    /// or position.
    fn move_session(&self, jid: &Jid, session: SessionId, from: SessionId) -> Reply {
        if !self.nodes.lock().is_up(session.node) {
            return Reply::Unknown;
        }
        let (hash, mut shard) = self.write(jid.bare_str());
        let mut entries = entries_of(&shard, hash, jid.bare_str());
        let Some(entry) = entries.iter_mut().find(|e| e.jid == *jid) else {
            return Reply::Unknown;
        };
        match entry.session {
            holder if holder == session => return Reply::Moved,
            holder if holder != from => return Reply::Unknown,
            _ => entry.session = session,
        }
        self.unindex_session(from, hash, is_claim(jid));
        self.index_session(session, hash, is_claim(jid));
        self.put(&mut shard, hash, jid.bare_str(), entries);
        Reply::Moved
    }

    fn set_presence(
        &self,
        order: &mut ApplyState,
        jid: &Jid,
        session: SessionId,
        presence: Presence,
    ) -> Reply {
        let (hash, mut shard) = self.write(jid.bare_str());
        let mut entries = entries_of(&shard, hash, jid.bare_str());
        let Some(at) = entries.iter().position(|e| e.session == session) else {
            return Reply::Unknown;
        };
        let was_willing = entries[at].presence == Presence::Willing;
        let was_first = first_willing(&entries) == Some(session);
        let becomes_willing = presence == Presence::Willing && !was_willing;
        entries[at].presence = presence;
        if becomes_willing {
            entries[at].willing_since = Since::new(order.applied);
            if self.shards[hash.shard()].check_watch(hash) {
                order.appeared.push(entries[at].clone());
            }
        }
        let first = first_willing(&entries);
        self.put(&mut shard, hash, jid.bare_str(), entries);
        Reply::Presence(WillingChange {
            first_willing: becomes_willing && first == Some(session),
            next_willing: first.filter(|next| was_first && *next != session),
        })
    }

    fn close(&self, order: &mut ApplyState, jid: &Jid, session: SessionId) -> Reply {
        let (hash, mut shard) = self.write(jid.bare_str());
        let mut entries = entries_of(&shard, hash, jid.bare_str());
        let Some(at) = entries.iter().position(|e| e.session == session) else {
            return Reply::Unknown;
        };
        let was_first = first_willing(&entries) == Some(session);
        entries.remove(at);
        self.unindex_session(session, hash, is_claim(jid));
        let next_willing = first_willing(&entries).filter(|_| was_first);
        if let Some(next) = next_willing
            && self.shards[hash.shard()].check_watch(hash)
        {
            order
                .appeared
                .extend(entries.iter().find(|e| e.session == next).cloned());
        }
        self.put(&mut shard, hash, jid.bare_str(), entries);
        Reply::Closed { next_willing }
    }

    fn index_session(&self, session: SessionId, hash: AccountHash, is_claim: bool) {
        self.nodes.lock().add(session.node, hash, is_claim);
        self.sessions.fetch_add(1, Ordering::Relaxed);
    }

    fn unindex_session(&self, session: SessionId, hash: AccountHash, is_claim: bool) {
        self.nodes.lock().remove(session.node, hash, is_claim);
        self.sessions.fetch_sub(1, Ordering::Relaxed);
    }

    fn hash(&self, account: &str) -> AccountHash {
        hash_account(&self.hasher, account)
    }

    fn write(&self, account: &str) -> (AccountHash, RwLockWriteGuard<'_, Accounts>) {
        let hash = self.hash(account);
        (hash, self.shards[hash.shard()].accounts.write())
    }

    /// Replaces the sessions of an account, and removes the account if there are none.
    fn put(&self, shard: &mut Accounts, hash: AccountHash, account: &str, entries: Vec<Entry>) {
        if entries.is_empty() {
            shard.remove(hash, matches_account(account));
        } else if let Some(sessions) = shard.find_mut(hash, matches_account(account)) {
            *sessions = entries.into();
        } else {
            shard.insert(hash, entries.into(), |s| self.hash(account_of(s)));
        }
    }
}

impl Shard {
    /// Watches an account. Must be called with `accounts` locked.
    fn watch(&self, hash: AccountHash) {
        let mut watched = self.watched.lock();
        watched.watch(hash, Instant::now());
        self.is_watching.store(true, Ordering::Relaxed);
    }

    /// Expires old watches, and returns whether the account is watched. Must be called with
    /// `accounts` locked.
    fn check_watch(&self, hash: AccountHash) -> bool {
        if !self.is_watching.load(Ordering::Relaxed) {
            return false;
        }
        let mut watched = self.watched.lock();
        let now = Instant::now();
        self.is_watching
            .store(!watched.expire(now).is_idle(), Ordering::Relaxed);
        watched.is_watched(hash)
    }
}

fn hash_account(hasher: &RandomState, account: &str) -> AccountHash {
    AccountHash(hasher.hash_one(account) as u32)
}

fn account_of(sessions: &AccountSessions) -> &str {
    sessions.first().map_or("", |entry| entry.jid.bare_str())
}

fn matches_account<'a>(account: &'a str) -> impl Fn(&AccountSessions) -> bool + 'a {
    move |sessions| account_of(sessions) == account
}

fn entries_of(shard: &Accounts, hash: AccountHash, account: &str) -> Vec<Entry> {
    shard
        .find(hash, matches_account(account))
        .map_or_default(|sessions| sessions.to_vec())
}

/// Returns the session that receives offline messages. The command order decides, not the order of
/// `entries`.
fn first_willing(entries: &[Entry]) -> Option<SessionId> {
    let willing = entries.iter().filter(|e| e.presence == Presence::Willing);
    willing.min_by_key(|e| e.willing_since).map(|e| e.session)
}
