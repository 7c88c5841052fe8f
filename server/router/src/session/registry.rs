//! The sessions of this node, by ID.

use std::sync::Arc;

use ahash::{HashMap, RandomState};
use cluster::SessionId;
use parking_lot::RwLock;

use super::Session;

const SHARDS: usize = 64;

/// A sharded map of this node's sessions.
pub struct Sessions {
    shards: Vec<RwLock<HashMap<u64, Arc<Session>>>>,
    hasher: RandomState,
}

impl Default for Sessions {
    fn default() -> Sessions {
        Sessions {
            shards: (0..SHARDS).map(|_| RwLock::default()).collect(),
            hasher: RandomState::new(),
        }
    }
}

impl Sessions {
    /// Adds a session.
    pub fn insert(&self, session: Arc<Session>) {
        self.shard(session.id.number)
            .write()
            .insert(session.id.number, session);
    }

    /// Removes and returns the session. `id` must belong to this node.
    pub fn remove(&self, id: SessionId) -> Option<Arc<Session>> {
        self.shard(id.number).write().remove(&id.number)
    }

    /// Returns the session, or `None` if it has ended or is on another node.
    pub fn find(&self, id: SessionId) -> Option<Arc<Session>> {
        self.shard(id.number)
            .read()
            .get(&id.number)
            .filter(|s| s.id == id)
            .cloned()
    }

    /// Returns all sessions, in no particular order.
    pub fn all(&self) -> Vec<Arc<Session>> {
        self.shards
            .iter()
            .flat_map(|s| s.read().values().cloned().collect::<Vec<_>>())
            .collect()
    }

    /// Returns the number of sessions.
    pub fn len(&self) -> usize {
        self.shards.iter().map(|s| s.read().len()).sum()
    }

    /// Returns whether there are no sessions.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    fn shard(&self, number: u64) -> &RwLock<HashMap<u64, Arc<Session>>> {
        &self.shards[(self.hasher.hash_one(number) % SHARDS as u64) as usize]
    }
}
