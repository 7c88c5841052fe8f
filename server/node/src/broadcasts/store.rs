//! Stores broadcasts as items of an internal account, so that backups and `db copy` include them.
//!
//! | Collection | Key | Value |
//! |---|---|---|
//! | `current broadcasts` | the domain | The running broadcast, so a domain can have only one |
//! | `broadcasts DOMAIN` | the ID | The history: a broadcast that has ended |
//! | `broadcast ids` | empty | The last ID |
//!
//! A broadcast ends in `current broadcasts`, and then moves to the history. Any node completes a
//! move that a crash has interrupted.

use std::cmp::Reverse;

use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_storage::records::{Collection, decode, encode};
use meerkat_storage::{AccountNumber, Store, StoreError, Write};
use xmpp_core::BareJid;

use super::{Broadcast, BroadcastState};

/// The number of ended broadcasts that a domain keeps. The oldest are deleted.
const HISTORY_LENGTH: usize = 250;
/// Enough for a full history of the longest messages.
const HISTORY_BYTES: u64 = 64 << 20;

/// The stored broadcasts of all domains.
#[derive(Clone, Copy)]
pub struct BroadcastStore<'a> {
    store: &'a dyn Store,
    owner: AccountNumber,
}

/// Deletes all broadcasts of a domain that is being removed.
pub async fn remove_all_of(domain: &str, router: &Router) -> Result<(), StoreError> {
    if let Some(store) = BroadcastStore::open(router).await? {
        store.current_items().remove(domain).await?;
        store.delete_ended(domain, None).await?;
    }
    Ok(())
}

impl<'a> BroadcastStore<'a> {
    /// Returns `None` if no broadcast was ever started.
    pub async fn open(router: &'a Router) -> Result<Option<BroadcastStore<'a>>, StoreError> {
        let store = router.store();
        let owner = store.account(&account()).await?.map(|found| found.number);
        Ok(owner.map(|owner| BroadcastStore { store, owner }))
    }

    /// Like `open`, but creates the internal account if necessary.
    pub async fn create(router: &'a Router) -> Result<BroadcastStore<'a>, StoreError> {
        let owner = router.reserved_account(&account()).await?;
        let store = router.store();
        Ok(BroadcastStore { store, owner })
    }

    /// Returns an ID that no broadcast has had.
    pub async fn allocate_id(self) -> Result<i64, StoreError> {
        let increment = |last: &mut Option<i64>| *last.insert(last.unwrap_or(0) + 1);
        self.collection("broadcast ids").update("", increment).await
    }

    /// Stores a new broadcast. Returns false if its domain has a running one.
    pub async fn start(self, broadcast: &Broadcast) -> Result<bool, StoreError> {
        let domain = broadcast.domain();
        self.move_to_history(domain).await?;
        let insert = |current: &mut Option<Broadcast>| {
            current.get_or_insert_with(|| broadcast.clone()).id == broadcast.id
        };
        self.current_items().update(domain, insert).await
    }

    /// Returns the current broadcast of each domain that has one.
    pub async fn current(self) -> Result<Vec<Broadcast>, StoreError> {
        let items = self.current_items().read_all().await?;
        Ok(items.into_iter().map(|(_, broadcast)| broadcast).collect())
    }

    /// Reads the current broadcast before the history, so that it misses none that is moving.
    pub async fn find(self, domain: &str, id: i64) -> Result<Option<Broadcast>, StoreError> {
        let current: Option<Broadcast> = self.current_items().read(domain).await?;
        if let Some(current) = current.filter(|current| current.id == id) {
            return Ok(Some(current));
        }
        let (collection, key) = (history_name(domain), id.to_string());
        let item = self.store.item(self.owner, &collection, &key).await?;
        item.as_deref().map(decode).transpose()
    }

    /// Returns all broadcasts of a domain, newest first.
    pub async fn list(self, domain: &str) -> Result<Vec<Broadcast>, StoreError> {
        let current: Option<Broadcast> = self.current_items().read(domain).await?;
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
        let items = self.current_items();
        items.update(broadcast.domain(), replace).await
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
        let was_running = self.current_items().update(domain, stop).await?;
        self.move_to_history(domain).await?;
        Ok(was_running)
    }

    /// Moves a domain's current broadcast to its history, if it has ended.
    pub async fn move_to_history(self, domain: &str) -> Result<(), StoreError> {
        let current: Option<Broadcast> = self.current_items().read(domain).await?;
        let Some(ended) = current.filter(|current| !is_running(current)) else {
            return Ok(());
        };
        let write = Write::SetItem {
            owner: self.owner,
            collection: history_name(domain),
            key: ended.id.to_string(),
            value: encode(&ended),
            limit_bytes: HISTORY_BYTES,
        };
        self.store.write(write).await?;
        let remove = |current: &mut Option<Broadcast>| {
            current.take_if(|current| current.id == ended.id);
        };
        self.current_items().update(domain, remove).await?;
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
        let items = self.store.items(self.owner, &history_name(domain)).await?;
        let decoded = items.iter().map(|(_, value)| decode::<Broadcast>(value));
        let mut history = decoded.collect::<Result<Vec<_>, _>>()?;
        history.sort_by_key(|broadcast| Reverse(broadcast.id));
        Ok(history)
    }

    async fn remove_from_history(self, domain: &str, id: i64) -> Result<(), StoreError> {
        let write = Write::RemoveItem {
            owner: self.owner,
            collection: history_name(domain),
            key: id.to_string(),
        };
        self.store.write(write).await.map(drop)
    }

    fn current_items(self) -> Collection<'a> {
        self.collection("current broadcasts")
    }

    fn collection(self, name: &'static str) -> Collection<'a> {
        Collection {
            store: self.store,
            owner: self.owner,
            name,
        }
    }
}

fn is_running(broadcast: &Broadcast) -> bool {
    broadcast.progress.state == BroadcastState::Running
}

fn history_name(domain: &str) -> String {
    format!("broadcasts {domain}")
}

fn account() -> BareJid {
    BareJid::new(Some("broadcasts"), cluster::RESERVED_DOMAIN).expect("the constant JID is valid")
}
