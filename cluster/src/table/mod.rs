//! The session table: a plain function from commands to replies, over memory that many may read.
//!
//! Readers take a shard's lock for the time of a lookup and get what they share with the table. An
//! account lives in one shard, and a command changes an account under one hold of its lock, so nobody
//! sees half of a command. Those who apply commands take turns.

mod nodes;
mod snapshot;
#[cfg(test)]
mod tests;
mod version;
mod watch;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use ahash::RandomState;
use hashbrown::HashTable;
use hashbrown::hash_table::Entry as Place;
use parking_lot::{Mutex, RwLock, RwLockWriteGuard};
use tokio::time::Instant;
use xmpp_core::{BareJid, Jid};

use crate::{
    AccountSessions, Batch, Command, Entry, NodeId, Opened, Presence, Reply, SessionId, Since,
    WillingChange, is_claim,
};
pub use nodes::NodeRecord;
use nodes::Nodes;
pub use snapshot::{Frozen, SnapshotError};
use version::Version;
use watch::Watched;

/// Readers of different accounts do not meet: measured better than one lock, and than lock-free maps.
const SHARDS: usize = 64;

/// An account's address is that of its first entry: the table keeps no key beside it.
type Accounts = HashTable<AccountSessions>;

#[derive(Default)]
struct Shard {
    accounts: RwLock<Accounts>,
    /// Touched only by those who hold the lock of the accounts, to read or to write.
    watched: Mutex<Watched>,
    /// So that commands need not look where nothing is watched.
    is_watching: AtomicBool,
}

pub struct SessionTable {
    shards: Vec<Shard>,
    hasher: RandomState,
    order: Mutex<Order>,
    sessions: AtomicUsize,
    nobody: AccountSessions,
    /// The nodes that are up.
    up: RwLock<Arc<[NodeId]>>,
    version: Version,
}

/// What only those touch who apply commands.
#[derive(Default)]
struct Order {
    /// The place in the order of commands; willingness and boots are dated with it.
    applied: u64,
    nodes: Nodes,
    /// Sessions of watched accounts that have become willing, until somebody asks for them.
    appeared: Vec<Entry>,
}

/// What became of a batch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BatchReply {
    /// A reply for each command.
    Applied(Vec<Reply>),
    /// It, or a later one of its node, was applied before.
    Repeated,
    /// Its node is not up with this boot: nothing was applied.
    Stale,
}

impl Default for SessionTable {
    fn default() -> SessionTable {
        SessionTable::with_hasher(RandomState::new())
    }
}

impl SessionTable {
    /// With hash keys from this seed, for a simulation that is to replay. Everywhere else they are
    /// random, because addresses are chosen by strangers.
    pub fn seeded(seed: u64) -> SessionTable {
        SessionTable::with_hasher(RandomState::with_seeds(seed, 1, 2, 3))
    }

    fn with_hasher(hasher: RandomState) -> SessionTable {
        SessionTable {
            shards: (0..SHARDS).map(|_| Shard::default()).collect(),
            hasher,
            order: Mutex::default(),
            sessions: AtomicUsize::new(0),
            nobody: Arc::from([]),
            up: RwLock::new(Arc::from([])),
            version: Version::default(),
        }
    }

    pub fn find(&self, account: &BareJid) -> AccountSessions {
        let hash = self.hash(account.as_str());
        let shard = self.shards[shard_of(hash)].accounts.read();
        shard
            .find(hash, is(account.as_str()))
            .unwrap_or(&self.nobody)
            .clone()
    }

    /// As `find`. When nobody is willing, the account is watched for a minute from now on: no session
    /// becomes willing between the look and that.
    pub fn find_or_watch(&self, account: &BareJid) -> AccountSessions {
        let hash = self.hash(account.as_str());
        let shard = &self.shards[shard_of(hash)];
        let accounts = shard.accounts.read();
        let found = accounts
            .find(hash, is(account.as_str()))
            .unwrap_or(&self.nobody)
            .clone();
        if first_willing(&found).is_none() {
            shard.watch(hash);
        }
        found
    }

    /// The account is watched for a minute from now on, whoever is willing by this table: it may be behind.
    pub fn watch(&self, account: &BareJid) {
        let hash = self.hash(account.as_str());
        let shard = &self.shards[shard_of(hash)];
        let _accounts = shard.accounts.read();
        shard.watch(hash);
    }

    /// The session that is given what waits for the account.
    pub fn first_willing(&self, account: &BareJid) -> Option<SessionId> {
        first_willing(&self.find(account))
    }

    /// The sessions of watched accounts that have become willing, or the first that is, since this was asked
    /// last.
    pub fn take_appeared(&self) -> Vec<Entry> {
        std::mem::take(&mut self.order.lock().appeared)
    }

    pub fn len(&self) -> usize {
        self.sessions.load(Ordering::Relaxed)
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub fn apply(&self, command: Command) -> Reply {
        self.apply_one(&mut self.order.lock(), command)
    }

    /// Applies a batch of a node in its place of that node's order, or says why not.
    pub fn apply_batch(&self, batch: &Batch) -> BatchReply {
        let mut order = self.order.lock();
        if batch.number > 0 {
            match order.nodes.seen_mut(batch.node) {
                Some(seen) if seen.boot == batch.boot && seen.batch >= batch.number => {
                    return BatchReply::Repeated;
                }
                Some(seen) if seen.boot == batch.boot => seen.batch = batch.number,
                _ => return BatchReply::Stale,
            }
        }
        self.hear_version(&mut order, batch);
        let commands = batch.commands.iter().cloned();
        BatchReply::Applied(
            commands
                .map(|command| self.apply_one(&mut order, command))
                .collect(),
        )
    }

    fn apply_one(&self, order: &mut Order, command: Command) -> Reply {
        order.applied += 1;
        match command {
            Command::Open { jid, session } => self.open(order, jid, session),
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
            Command::Move { jid, session, from } => self.move_session(order, &jid, session, from),
            Command::NodeUp { node, start } => self.node_up(order, node, start),
            Command::NodeDown { node, boot } => self.node_down(order, node, boot),
            Command::Remove { node } => self.remove_node(order, node),
            Command::Upgrade { version } => self.upgrade(order, version),
        }
    }

    fn open(&self, order: &mut Order, jid: Jid, session: SessionId) -> Reply {
        if !order.nodes.is_up(session.node) {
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
                self.uncount(order, old, hash, is_claim(&jid));
                replaced = Some(old);
            }
            None => {}
        }
        self.count(order, session, hash, is_claim(&jid));
        entries.push(Entry {
            jid: jid.clone(),
            session,
            presence: Presence::None,
            willing_since: Since::default(),
        });
        self.put(&mut shard, hash, jid.bare_str(), entries);
        Reply::Opened(Opened { replaced })
    }

    fn reopen(&self, order: &mut Order, jid: Jid, session: SessionId, presence: Presence) -> Reply {
        if !order.nodes.is_up(session.node) {
            return Reply::Unknown;
        }
        {
            let (hash, mut shard) = self.write(jid.bare_str());
            let mut entries = entries_of(&shard, hash, jid.bare_str());
            match entries.iter().find(|e| e.jid == jid) {
                Some(entry) if entry.session == session => {}
                Some(_) => return Reply::Taken,
                None => {
                    self.count(order, session, hash, is_claim(&jid));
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

    /// Nobody sees a moment without the session, nor another presence, nor another order.
    fn move_session(
        &self,
        order: &mut Order,
        jid: &Jid,
        session: SessionId,
        from: SessionId,
    ) -> Reply {
        if !order.nodes.is_up(session.node) {
            return Reply::Unknown;
        }
        let (hash, mut shard) = self.write(jid.bare_str());
        let mut entries = entries_of(&shard, hash, jid.bare_str());
        let Some(entry) = entries.iter_mut().find(|e| e.jid == *jid) else {
            return Reply::Unknown;
        };
        match entry.session {
            there if there == session => return Reply::Moved,
            there if there != from => return Reply::Unknown,
            _ => entry.session = session,
        }
        self.uncount(order, from, hash, is_claim(jid));
        self.count(order, session, hash, is_claim(jid));
        self.put(&mut shard, hash, jid.bare_str(), entries);
        Reply::Moved
    }

    fn set_presence(
        &self,
        order: &mut Order,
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
            if self.shards[shard_of(hash)].check_watch(hash) {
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

    fn close(&self, order: &mut Order, jid: &Jid, session: SessionId) -> Reply {
        let (hash, mut shard) = self.write(jid.bare_str());
        let mut entries = entries_of(&shard, hash, jid.bare_str());
        let Some(at) = entries.iter().position(|e| e.session == session) else {
            return Reply::Unknown;
        };
        let was_first = first_willing(&entries) == Some(session);
        entries.remove(at);
        self.uncount(order, session, hash, is_claim(jid));
        let next_willing = first_willing(&entries).filter(|_| was_first);
        if let Some(next) = next_willing
            && self.shards[shard_of(hash)].check_watch(hash)
        {
            order
                .appeared
                .extend(entries.iter().find(|e| e.session == next).cloned());
        }
        self.put(&mut shard, hash, jid.bare_str(), entries);
        Reply::Closed { next_willing }
    }

    fn count(&self, order: &mut Order, session: SessionId, hash: u64, is_claim: bool) {
        order.nodes.add(session.node, hash, is_claim);
        self.sessions.fetch_add(1, Ordering::Relaxed);
    }

    fn uncount(&self, order: &mut Order, session: SessionId, hash: u64, is_claim: bool) {
        order.nodes.remove(session.node, hash, is_claim);
        self.sessions.fetch_sub(1, Ordering::Relaxed);
    }

    /// Half of it says all: the index by node keeps no more.
    fn hash(&self, account: &str) -> u64 {
        widened(self.hasher.hash_one(account) as u32)
    }

    fn write(&self, account: &str) -> (u64, RwLockWriteGuard<'_, Accounts>) {
        let hash = self.hash(account);
        (hash, self.shards[shard_of(hash)].accounts.write())
    }

    /// These are now the sessions of the account, which is not in the table when there are none.
    fn put(&self, shard: &mut Accounts, hash: u64, account: &str, entries: Vec<Entry>) {
        let rehash = |sessions: &AccountSessions| self.hash(account_of(sessions));
        match shard.entry(hash, is(account), rehash) {
            Place::Occupied(place) if entries.is_empty() => drop(place.remove()),
            Place::Occupied(mut place) => *place.get_mut() = entries.into(),
            Place::Vacant(_) if entries.is_empty() => {}
            Place::Vacant(place) => drop(place.insert(entries.into())),
        }
    }
}

impl Shard {
    /// To be called under the lock of the accounts, as all of these.
    fn watch(&self, hash: u64) {
        let mut watched = self.watched.lock();
        watched.watch(hash, Instant::now());
        self.is_watching.store(true, Ordering::Relaxed);
    }

    /// Whether the account is watched, once old watches have expired.
    fn check_watch(&self, hash: u64) -> bool {
        if !self.is_watching.load(Ordering::Relaxed) {
            return false;
        }
        let (mut watched, now) = (self.watched.lock(), Instant::now());
        self.is_watching
            .store(!watched.expire(now).is_idle(), Ordering::Relaxed);
        watched.is_watched(hash)
    }
}

/// The tables go by the low bits of a hash and by its seven highest.
fn widened(hash: u32) -> u64 {
    u64::from(hash) << 32 | u64::from(hash)
}

/// The high bits: the table within a shard goes by the low ones.
fn shard_of(hash: u64) -> usize {
    (hash >> 48) as usize % SHARDS
}

fn account_of(sessions: &AccountSessions) -> &str {
    sessions.first().map_or("", |entry| entry.jid.bare_str())
}

fn is<'a>(account: &'a str) -> impl Fn(&AccountSessions) -> bool + 'a {
    move |sessions| account_of(sessions) == account
}

fn entries_of(shard: &Accounts, hash: u64, account: &str) -> Vec<Entry> {
    shard
        .find(hash, is(account))
        .map(|sessions| sessions.to_vec())
        .unwrap_or_default()
}

/// The session that is given what waits: the table's order decides (in whatever order sessions are listed).
fn first_willing(entries: &[Entry]) -> Option<SessionId> {
    let willing = entries.iter().filter(|e| e.presence == Presence::Willing);
    willing.min_by_key(|e| e.willing_since).map(|e| e.session)
}
