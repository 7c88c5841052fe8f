//! The stored record of a self-registered account in its first days: whom it has met, and how many
//! strangers it has approached. It is written whether or not the limit is on, so that a limit that
//! is set during a wave of spam applies to the accounts that send it.

use meerkat_base::time::{DAY, Millis};
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_storage::records::Collection;
use meerkat_storage::{AccountNumber, StoreError};
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Jid};

use super::entries::entry_of;

const COLLECTION: &str = "new account";
const KEY: &str = "contacts";
/// The oldest peers are forgotten beyond this number, and then count as strangers again.
const MAX_PEERS: usize = 2_000;
/// Those who write to the account are noted only up to this number of peers. Each costs a write of
/// the whole record, and their number is not the account's choice.
const MAX_WRITERS: usize = 250;

/// The record of a self-registered account.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub struct NewAccount {
    /// The time of the registration.
    registered: Millis,
    /// The start of the day that `approached` counts.
    since: Millis,
    approached: u64,
    /// The hashes of the JIDs that the account has approached or that have written to it, oldest
    /// first.
    peers: Vec<u64>,
    /// Whether the account has ever exceeded the limit.
    exceeded: bool,
}

/// The outcome of counting first contacts.
#[derive(Debug, PartialEq, Eq)]
pub enum Count {
    /// They are within the limit, and were counted.
    Within,
    /// They exceed the limit, and none was counted.
    Exceeded {
        /// The time at which the count restarts.
        until: Millis,
        /// True the first time for an account.
        is_first: bool,
    },
}

impl NewAccount {
    /// Marks an account that its user has just created, unless an `inviter` who is not new vouches
    /// for it. A spammer could otherwise invite its own further accounts.
    pub async fn mark(router: &Router, config: &Config, jid: &BareJid, inviter: Option<&BareJid>) {
        let marked = async {
            let (store, registered) = (router.store(), router.now());
            if let Some(inviter) = inviter {
                let days = config.modules.spam.new_account_days;
                let record = match store.account(inviter).await? {
                    Some(inviter) => NewAccount::read(router, inviter.number).await?,
                    None => None,
                };
                if !record.is_some_and(|it| it.is_new(days, registered)) {
                    return Ok(());
                }
            }
            let Some(account) = store.account(jid).await? else {
                return Ok(());
            };
            let mark = |stored: &mut Option<NewAccount>| {
                stored.get_or_insert_default().registered = registered;
            };
            collection(router, account.number).update(KEY, mark).await
        };
        if let Err(error) = marked.await {
            tracing::warn!(%jid, %error, "failed to mark an account as self-registered");
        }
    }

    /// Returns the record of an account, if it is marked.
    pub async fn read(
        router: &Router,
        account: AccountNumber,
    ) -> Result<Option<NewAccount>, StoreError> {
        collection(router, account).read(KEY).await
    }

    /// Deletes the record of an account that is no longer new.
    pub async fn remove(router: &Router, account: AccountNumber) -> Result<(), StoreError> {
        collection(router, account).remove(KEY).await
    }

    /// Returns whether the account was registered within the last `days`.
    pub fn is_new(&self, days: u32, now: Millis) -> bool {
        now < self.registered + Millis::from(days) * DAY
    }

    /// Notes a peer who has written to the account.
    pub async fn add_peer(
        router: &Router,
        account: AccountNumber,
        peer: &Jid,
    ) -> Result<(), StoreError> {
        let add = |stored: &mut Option<NewAccount>| {
            if let Some(record) = stored.as_mut().filter(|it| it.peers.len() < MAX_WRITERS) {
                record.add(record.unknown(std::slice::from_ref(peer)));
            }
        };
        collection(router, account).update(KEY, add).await
    }

    /// Counts those of the `peers` that the account has not met yet.
    pub async fn count(
        router: &Router,
        account: AccountNumber,
        peers: &[Jid],
        limit: u64,
    ) -> Result<Count, StoreError> {
        let now = router.now();
        let count = |stored: &mut Option<NewAccount>| match stored {
            Some(record) => record.approach(peers, limit, now),
            None => Count::Within,
        };
        collection(router, account).update(KEY, count).await
    }

    fn approach(&mut self, peers: &[Jid], limit: u64, now: Millis) -> Count {
        let strangers = self.unknown(peers);
        if strangers.is_empty() {
            return Count::Within;
        }
        if self.since + DAY <= now {
            (self.since, self.approached) = (now, 0);
        }
        let approached = self.approached + strangers.len() as u64;
        if approached > limit {
            return Count::Exceeded {
                until: self.since + DAY,
                is_first: !std::mem::replace(&mut self.exceeded, true),
            };
        }
        self.approached = approached;
        self.add(strangers);
        Count::Within
    }

    /// Returns the hashes of the peers that the record lacks.
    fn unknown(&self, peers: &[Jid]) -> Vec<u64> {
        let hashes = peers.iter().map(|peer| entry_of(peer.as_str()) as u64);
        hashes.filter(|hash| !self.peers.contains(hash)).collect()
    }

    fn add(&mut self, hashes: Vec<u64>) {
        self.peers.extend(hashes);
        self.peers
            .drain(..self.peers.len().saturating_sub(MAX_PEERS));
    }
}

fn collection(router: &Router, owner: AccountNumber) -> Collection<'_> {
    Collection::new(router.store(), owner, COLLECTION)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strangers_are_counted_for_a_day() {
        let mut record = NewAccount::default();
        let mut approach = |names: &[&str], now| {
            let jid = |name: &&str| Jid::new(Some(name), "example.com", None).unwrap();
            record.approach(&Vec::from_iter(names.iter().map(jid)), 2, now)
        };
        let exceeded = |until, is_first| Count::Exceeded { until, is_first };
        assert_eq!(approach(&["a"], DAY), Count::Within);
        assert_eq!(approach(&["b", "c"], DAY), exceeded(2 * DAY, true));
        assert_eq!(approach(&["a", "b"], DAY), Count::Within);
        assert_eq!(approach(&["c"], 2 * DAY - 1), exceeded(2 * DAY, false));
        assert_eq!(approach(&["a", "b", "c", "d"], 2 * DAY), Count::Within);
        assert_eq!(approach(&["e"], 2 * DAY), exceeded(3 * DAY, false));
        assert!(record.is_new(2, 2 * DAY - 1) && !record.is_new(2, 2 * DAY));
    }
}
