//! Watches accounts for which a lookup found no session available with non-negative priority
//! (delivery: nobody-left-waiting).
//!
//! The lookup and the start of the watch are atomic under the shard's lock, and changes to the
//! account are checked against the watches under the same lock. A session that becomes `Willing` is
//! therefore either found by the lookup or reported later. Reporting continues for the whole
//! minute, because this table may lag behind the sessions' own nodes: the first session to appear
//! here may already have ended there.

use std::collections::BTreeSet;
use std::time::Duration;

use tokio::time::Instant;

/// Minimum duration of a watch. The maximum is twice as long.
const WATCH_DURATION: Duration = Duration::from_secs(60);
/// Maximum number of watched accounts per shard and generation. Beyond it, all accounts of the
/// shard are watched.
const ACCOUNTS_MAX: usize = 1024;

/// The watched accounts of one shard, by hash.
#[derive(Default)]
pub struct Watched {
    young: Generation,
    old: Generation,
    /// When the young generation started.
    rotated_at: Option<Instant>,
}

#[derive(Default)]
struct Generation {
    /// An ordered set, so that simulations are reproducible.
    accounts: BTreeSet<u64>,
    is_all: bool,
}

impl Watched {
    pub fn watch(&mut self, account: u64, now: Instant) {
        self.expire(now);
        self.rotated_at.get_or_insert(now);
        if self.young.accounts.len() >= ACCOUNTS_MAX && !self.young.accounts.contains(&account) {
            self.young = Generation {
                accounts: BTreeSet::new(),
                is_all: true,
            };
        }
        if !self.young.is_all {
            self.young.accounts.insert(account);
        }
    }

    pub fn is_watched(&self, account: u64) -> bool {
        self.young.has(account) || self.old.has(account)
    }

    /// Returns whether no account is watched.
    pub fn is_idle(&self) -> bool {
        self.rotated_at.is_none()
    }

    /// Returns whether all accounts are watched, because there were too many to track.
    pub fn is_all(&self) -> bool {
        self.young.is_all || self.old.is_all
    }

    pub fn accounts(&self) -> impl Iterator<Item = u64> + '_ {
        self.young.accounts.union(&self.old.accounts).copied()
    }

    /// Removes expired watches.
    pub fn expire(&mut self, now: Instant) -> &Watched {
        let Some(rotated_at) = self.rotated_at else {
            return self;
        };
        let age = now.duration_since(rotated_at);
        if age >= WATCH_DURATION {
            self.old = std::mem::take(&mut self.young);
            self.rotated_at = (!self.old.is_empty() && age < 2 * WATCH_DURATION)
                .then_some(rotated_at + WATCH_DURATION);
        }
        if self.rotated_at.is_none() {
            *self = Watched::default();
        }
        self
    }
}

impl Generation {
    fn has(&self, account: u64) -> bool {
        self.is_all || self.accounts.contains(&account)
    }

    fn is_empty(&self) -> bool {
        !self.is_all && self.accounts.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn watch_lasts_at_least_one_minute_and_at_most_two() {
        let mut watched = Watched::default();
        let started = Instant::now();
        let at = |seconds| started + Duration::from_secs(seconds);
        assert!(watched.expire(at(0)).is_idle());
        watched.watch(1, at(0));
        watched.watch(2, at(50));
        assert!(watched.expire(at(59)).is_watched(1) && watched.expire(at(109)).is_watched(2));
        assert!(!watched.expire(at(109)).is_watched(3));
        assert!(!watched.expire(at(120)).is_watched(2) && watched.expire(at(120)).is_idle());
        watched.watch(1, at(200));
        watched.watch(1, at(265));
        assert!(
            watched.expire(at(324)).is_watched(1),
            "a later lookup renews the watch"
        );
        assert!(
            !watched.expire(at(1000)).is_watched(1),
            "the watch expires without further lookups"
        );
    }

    #[test]
    fn overflow_watches_all_accounts_until_it_expires() {
        let mut watched = Watched::default();
        let started = Instant::now();
        (0..ACCOUNTS_MAX as u64).for_each(|account| watched.watch(account, started));
        assert!(!watched.expire(started).is_watched(5000) && !watched.is_all());
        watched.watch(4000, started);
        assert!(watched.expire(started).is_watched(5000) && watched.is_all());
        assert_eq!(watched.accounts().count(), 0);
        let late = started + Duration::from_secs(120);
        assert!(!watched.expire(late).is_watched(5000) && watched.expire(late).is_idle());
    }
}
