//! Stores broadcasts. A broadcast ends in [`CURRENT`], and then moves to its domain's history. Any
//! node completes a move that a crash has interrupted.

use std::cmp::Reverse;

use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_router::shared::Table;
use meerkat_storage::StoreError;

use super::{Broadcast, BroadcastState};

/// The number of ended broadcasts that a domain keeps. The oldest are deleted.
const HISTORY_LENGTH: usize = 250;

/// The running broadcast of each domain, so that a domain can have only one.
static CURRENT: Table<Broadcast> = Table::new("broadcasts", "current broadcasts");
/// The ended broadcasts by ID, with a partition for each domain. The limit is enough for a full
/// history of the longest messages.
static HISTORY: Table<Broadcast> = Table::new("broadcasts", "broadcasts").limited_to(64 << 20);
/// The last ID, under the empty key.
static IDS: Table<i64> = Table::new("broadcasts", "broadcast ids");

/// The stored broadcasts of all domains.
#[derive(Clone, Copy)]
pub struct BroadcastStore<'a>(pub &'a Router);

impl BroadcastStore<'_> {
    /// Deletes all broadcasts of a domain that is being removed.
    pub async fn remove_all_of(self, domain: &str) -> Result<(), StoreError> {
        CURRENT.remove(self.0.store(), domain).await?;
        self.delete_ended(domain, None).await.map(drop)
    }

    /// Returns an ID that no broadcast has had.
    pub async fn allocate_id(self) -> Result<i64, StoreError> {
        let increment = |last: &mut Option<i64>| *last.insert(last.unwrap_or(0) + 1);
        IDS.update(self.0, "", increment).await
    }

    /// Stores a new broadcast. Returns false if its domain has a running one.
    pub async fn start(self, broadcast: &Broadcast) -> Result<bool, StoreError> {
        let domain = broadcast.domain();
        self.move_to_history(domain).await?;
        let insert = |current: &mut Option<Broadcast>| {
            current.get_or_insert_with(|| broadcast.clone()).id == broadcast.id
        };
        CURRENT.update(self.0, domain, insert).await
    }

    /// Returns the current broadcast of each domain that has one.
    pub async fn current(self) -> Result<Vec<Broadcast>, StoreError> {
        let all = CURRENT.read_all(self.0.store()).await?;
        Ok(all.into_values().collect())
    }

    /// Reads the current broadcast before the history, so that it misses none that is moving.
    pub async fn find(self, domain: &str, id: i64) -> Result<Option<Broadcast>, StoreError> {
        let current = CURRENT.read(self.0.store(), domain).await?;
        if let Some(current) = current.filter(|current| current.id == id) {
            return Ok(Some(current));
        }
        let history = HISTORY.partition(domain);
        history.read(self.0.store(), &id.to_string()).await
    }

    /// Returns all broadcasts of a domain, newest first.
    pub async fn list(self, domain: &str) -> Result<Vec<Broadcast>, StoreError> {
        let current = CURRENT.read(self.0.store(), domain).await?;
        let mut all = self.history(domain).await?;
        all.extend(current);
        all.sort_by_key(|broadcast| Reverse(broadcast.id));
        all.dedup_by_key(|broadcast| broadcast.id);
        Ok(all)
    }

    /// Stores the progress, which acquires or renews the lease. Returns false if the record has
    /// changed since it was read, because it was aborted or another node has taken over.
    pub async fn save_progress(self, broadcast: &mut Broadcast) -> Result<bool, StoreError> {
        let expected = (broadcast.id, broadcast.progress.revision);
        broadcast.progress.revision += 1;
        let broadcast = &*broadcast;
        let replace = |current: &mut Option<Broadcast>| match current {
            Some(current) if (current.id, current.progress.revision) == expected => {
                current.progress = broadcast.progress.clone();
                true
            }
            _ => false,
        };
        CURRENT.update(self.0, broadcast.domain(), replace).await
    }

    /// Returns false if the broadcast is not running.
    pub async fn abort(self, domain: &str, id: i64, now: Millis) -> Result<bool, StoreError> {
        let stop = |current: &mut Option<Broadcast>| match current {
            Some(current) if current.id == id && is_running(current) => {
                current.progress.stop(BroadcastState::AbortAdmin, now);
                current.progress.revision += 1;
                true
            }
            _ => false,
        };
        let was_running = CURRENT.update(self.0, domain, stop).await?;
        self.move_to_history(domain).await?;
        Ok(was_running)
    }

    /// Moves a domain's current broadcast to its history, if it has ended.
    pub async fn move_to_history(self, domain: &str) -> Result<(), StoreError> {
        let current = CURRENT.read(self.0.store(), domain).await?;
        let Some(ended) = current.filter(|current| !is_running(current)) else {
            return Ok(());
        };
        let (history, key) = (HISTORY.partition(domain), ended.id.to_string());
        history.replace(self.0, &key, Some(&ended)).await?;
        let remove = |current: &mut Option<Broadcast>| {
            current.take_if(|current| current.id == ended.id);
        };
        CURRENT.update(self.0, domain, remove).await?;
        for oldest in self.history(domain).await?.iter().skip(HISTORY_LENGTH) {
            self.remove_from_history(domain, oldest.id).await?;
        }
        Ok(())
    }

    /// Deletes the ended broadcasts of a domain, or `only` some. Returns their IDs, ascending.
    pub async fn delete_ended(
        self,
        domain: &str,
        only: Option<&[i64]>,
    ) -> Result<Vec<i64>, StoreError> {
        self.move_to_history(domain).await?;
        let history = self.history(domain).await?;
        let mut ids: Vec<i64> = history.iter().rev().map(|ended| ended.id).collect();
        ids.retain(|id| only.is_none_or(|only| only.contains(id)));
        for id in &ids {
            self.remove_from_history(domain, *id).await?;
        }
        Ok(ids)
    }

    /// Returns the ended broadcasts of a domain, newest first.
    async fn history(self, domain: &str) -> Result<Vec<Broadcast>, StoreError> {
        let all = HISTORY.partition(domain).read_all(self.0.store()).await?;
        let mut history = Vec::from_iter(all.into_values());
        history.sort_by_key(|broadcast| Reverse(broadcast.id));
        Ok(history)
    }

    async fn remove_from_history(self, domain: &str, id: i64) -> Result<(), StoreError> {
        let history = HISTORY.partition(domain);
        history.remove(self.0.store(), &id.to_string()).await
    }
}

fn is_running(broadcast: &Broadcast) -> bool {
    broadcast.progress.state == BroadcastState::Running
}
