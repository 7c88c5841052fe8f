//! Shared tables. Each is a collection of JSON items of an internal account, so backups, `db copy`
//! and replication include it.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::marker::PhantomData;

use meerkat_storage::records::{COLLECTION_BYTES, Collection};
use meerkat_storage::{AccountNumber, Store, StoreError};
use serde::Serialize;
use serde::de::DeserializeOwned;
use xmpp_core::BareJid;

use crate::Router;

/// The declaration of a shared table, whose values have the type `T`.
pub struct Table<T> {
    owner: &'static str,
    name: Cow<'static, str>,
    limit_bytes: u64,
    values: PhantomData<fn() -> T>,
}

impl<T> Table<T> {
    /// Declares a table. `owner` is the localpart of the internal account. Both names are stored.
    pub const fn new(owner: &'static str, name: &'static str) -> Table<T> {
        Table {
            owner,
            name: Cow::Borrowed(name),
            limit_bytes: COLLECTION_BYTES,
            values: PhantomData,
        }
    }

    /// Replaces the default limit on the total size of the values.
    pub const fn limited_to(mut self, bytes: u64) -> Table<T> {
        self.limit_bytes = bytes;
        self
    }

    /// Returns a separate table with the same rules, such as one for each domain.
    pub fn partition(&self, name: &str) -> Table<T> {
        let name = Cow::Owned(format!("{} {name}", self.name));
        Table { name, ..*self }
    }

    /// Returns the internal account that owns the items.
    pub fn owner(&self) -> BareJid {
        BareJid::new(Some(self.owner), cluster::RESERVED_DOMAIN).expect("the constant JID is valid")
    }

    /// Returns the name of the collection.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Deletes an item. A missing item is not an error.
    pub async fn remove(&self, store: &dyn Store, key: &str) -> Result<(), StoreError> {
        match self.items(store).await? {
            Some(items) => items.remove(key).await,
            None => Ok(()),
        }
    }

    /// Returns `None` if the owner does not exist yet.
    async fn items<'a>(
        &'a self,
        store: &'a dyn Store,
    ) -> Result<Option<Collection<'a>>, StoreError> {
        let owner = store.account(&self.owner()).await?;
        Ok(owner.map(|owner| self.items_of(store, owner.number)))
    }

    fn items_of<'a>(&'a self, store: &'a dyn Store, owner: AccountNumber) -> Collection<'a> {
        let name = self.name();
        Collection { store, owner, name }
    }
}

impl<T: Serialize + DeserializeOwned> Table<T> {
    /// Reads one item.
    pub async fn read(&self, store: &dyn Store, key: &str) -> Result<Option<T>, StoreError> {
        match self.items(store).await? {
            Some(items) => items.read(key).await,
            None => Ok(None),
        }
    }

    /// Reads all items, by key.
    pub async fn read_all(&self, store: &dyn Store) -> Result<BTreeMap<String, T>, StoreError> {
        match self.items(store).await? {
            Some(items) => Ok(items.read_all().await?.into_iter().collect()),
            None => Ok(BTreeMap::new()),
        }
    }

    /// Changes an item atomically, and returns the result of `change`. `None` stands for a missing
    /// item. `change` may be called several times, and an unchanged item is not written.
    pub async fn update<R>(
        &self,
        router: &Router,
        key: &str,
        mut change: impl FnMut(&mut Option<T>) -> R,
    ) -> Result<R, StoreError> {
        let items = match self.items(router.store()).await? {
            Some(items) => items,
            None => {
                // Only an item creates its owner, so that an unused feature writes nothing.
                let mut item = None;
                let result = change(&mut item);
                if item.is_none() {
                    return Ok(result);
                }
                let owner = Box::pin(router.reserved_account(&self.owner())).await?;
                self.items_of(router.store(), owner)
            }
        };
        Box::pin(items.update_within(self.limit_bytes, key, &[], change)).await
    }

    /// Stores or deletes an item, and returns the earlier one.
    pub async fn replace(
        &self,
        router: &Router,
        key: &str,
        item: Option<&T>,
    ) -> Result<Option<T>, StoreError>
    where
        T: Clone,
    {
        let replace = |stored: &mut Option<T>| std::mem::replace(stored, item.cloned());
        self.update(router, key, replace).await
    }
}
