//! The item in which an account records what groups have added, so that leaving a group removes
//! only that. It is written before the additions, and so also covers those of an interrupted job.

use std::collections::BTreeMap;

use meerkat_storage::records::Collection;
use meerkat_storage::{AccountNumber, Store, StoreError, Subscription};
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

/// The collection of an account that groups have changed.
pub const COLLECTION: &str = "groups";
const GRANTS: &str = "grants";
/// An empty item, which exists once the account's groups have been applied for the first time.
const READY: &str = "ready";

/// Everything that groups have added to one account.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Grants {
    /// The revision of the domain's groups that last changed this record.
    pub revision: u64,
    /// The contacts that groups provide.
    pub contacts: BTreeMap<BareJid, ContactGrant>,
    /// The rooms of the account's groups.
    pub rooms: BTreeMap<BareJid, RoomGrant>,
    /// The name in the account's vCard.
    #[serde(default, skip_serializing_if = "GivenNames::is_empty")]
    pub names: GivenNames,
}

/// The name from the directory that was written into a field: one, or more during a change. Any
/// other text in that field is the user's own.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct GivenNames(Vec<String>);

impl GivenNames {
    /// Returns whether no name was written.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether `wanted` is to replace the field's `present` text, and if so records it.
    /// Either may be empty.
    pub fn announce(&mut self, present: &str, wanted: &str) -> bool {
        let is_given = |name: &str| name.is_empty() || self.0.iter().any(|given| given == name);
        let replaces = present != wanted && is_given(present);
        if replaces && !is_given(wanted) {
            self.0.push(wanted.to_owned());
        }
        replaces
    }

    /// Forgets the earlier names, once the field is written.
    pub fn complete(&mut self, wanted: &str) {
        self.0.retain(|given| given == wanted);
    }
}

/// A contact that groups provide.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct ContactGrant {
    /// The number of the contact's account.
    pub account: AccountNumber,
    /// The roster groups that were added to the item. Each is added once, so its user can remove it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub labels: Vec<String>,
    /// Those of `labels` that may not have been written yet.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unwritten: Vec<String>,
    /// The roster groups that were not added, because the user had filed the item there.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub own_labels: Vec<String>,
    /// The name of the item.
    #[serde(default, skip_serializing_if = "GivenNames::is_empty")]
    pub names: GivenNames,
    /// The earlier subscription, or `None` if the contact was not in the roster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<Subscription>,
}

/// The changes for the room of a group. They are made once, so a user who leaves stays out.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct RoomGrant {
    /// The number of the room.
    pub room: AccountNumber,
    /// True if the affiliation `member` comes from the group.
    pub affiliation: bool,
    /// True if the bookmark comes from the group.
    pub bookmark: bool,
    /// True once both have been written.
    pub done: bool,
}

/// Access to the group items of one account.
#[derive(Clone, Copy)]
pub struct GrantStore<'a>(Collection<'a>);

impl<'a> GrantStore<'a> {
    /// Returns the items of the account with this number.
    pub fn of(store: &'a dyn Store, owner: AccountNumber) -> GrantStore<'a> {
        let name = COLLECTION;
        GrantStore(Collection { store, owner, name })
    }

    /// Reads the record. It is empty if groups have added nothing.
    pub async fn read(self) -> Result<Grants, StoreError> {
        Ok(self.0.read(GRANTS).await?.unwrap_or_default())
    }

    /// Replaces the record. Fails with `Conflict` if another node has changed it since the read.
    pub async fn replace(self, read: &Grants, new: &Grants) -> Result<(), StoreError> {
        let is_empty = |grants: &Grants| {
            grants.contacts.is_empty() && grants.rooms.is_empty() && grants.names.is_empty()
        };
        let swap = |stored: &mut Option<Grants>| {
            let is_current = stored.as_ref().map_or(is_empty(read), |it| it == read);
            if is_current {
                *stored = (!is_empty(new)).then(|| new.clone());
            }
            is_current
        };
        if self.0.update(GRANTS, swap).await? {
            Ok(())
        } else {
            Err(StoreError::value_changed(COLLECTION, GRANTS))
        }
    }

    /// Has the next pass grant a room again. Returns false if it has not granted that room yet.
    pub async fn reopen_room(self, room: &BareJid) -> Result<bool, StoreError> {
        let reopen = |stored: &mut Option<Grants>| {
            let grant = stored.as_mut().and_then(|it| it.rooms.get_mut(room));
            grant.map(|grant| grant.done = false).is_some()
        };
        self.0.update(GRANTS, reopen).await
    }

    /// Returns whether the account's groups have been applied at least once.
    pub async fn is_ready(self) -> Result<bool, StoreError> {
        Ok(self.0.read::<()>(READY).await?.is_some())
    }

    /// Sets the result of [`GrantStore::is_ready`].
    pub async fn set_ready(self, is_ready: bool) -> Result<(), StoreError> {
        let set = |stored: &mut Option<()>| *stored = is_ready.then_some(());
        self.0.update(READY, set).await
    }
}
