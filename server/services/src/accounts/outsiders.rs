//! The marks of *outsiders*: accounts from open registration, and those that they invite. A group of
//! everyone limits them like any account, but gives them no contacts and no room.
//!
//! A mark is stored by name before its account, so that no crash leaves the account without it.

use meerkat_base::time::{DAY, Millis};
use meerkat_router::Router;
use meerkat_router::shared::Table;
use meerkat_storage::{Account, StoreError};
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use super::names::shard;

static OUTSIDERS: Table<Outsider> = Table::new("registrations", "outsider");

/// The mark of an outsider.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Outsider {
    /// The mark does not apply to an account that was created later.
    pub(super) registered: Millis,
    /// Whether an account that was no longer new has invited it.
    pub(super) vouched: bool,
}

impl Outsider {
    /// Returns an account's mark, if it has one.
    pub async fn of(router: &Router, account: &Account) -> Result<Option<Outsider>, StoreError> {
        let (table, key) = shard(&OUTSIDERS, &account.jid);
        let stored = table.read(router.store(), &key).await?;
        Ok(stored.filter(|it| account.created <= it.registered))
    }

    /// Like [`Outsider::of`], for a name that may have no account.
    pub async fn named(router: &Router, jid: &BareJid) -> Result<Option<Outsider>, StoreError> {
        match router.store().account(jid).await? {
            Some(account) => Outsider::of(router, &account).await,
            None => Ok(None),
        }
    }

    /// Returns whether the limit for the new accounts of the last `days` applies.
    pub fn is_new(self, days: u32, now: Millis) -> bool {
        !self.vouched && now < self.registered + Millis::from(days) * DAY
    }

    /// Deletes this mark, but not that of a later registration.
    pub async fn remove(self, router: &Router, jid: &BareJid) -> Result<(), StoreError> {
        let (table, key) = shard(&OUTSIDERS, jid);
        let remove = |stored: &mut Option<Outsider>| stored.take_if(|it| *it == self);
        table.update(router, &key, remove).await.map(drop)
    }

    /// Keeps the later of two concurrent marks, which applies to the account of either.
    pub(super) async fn store(self, router: &Router, jid: &BareJid) -> Result<(), StoreError> {
        let (table, key) = shard(&OUTSIDERS, jid);
        let store = |stored: &mut Option<Outsider>| {
            *stored = stored
                .filter(|it| it.registered > self.registered)
                .or(Some(self));
        };
        table.update(router, &key, store).await
    }
}
