//! Accounts of whom nobody was willing when somebody looked (delivery: nobody-left-waiting).
//!
//! A look and its record are one step under the shard's lock, and a change of the account is checked
//! against the records under the same lock: a session that becomes willing is seen by the look, or is told.
//! It goes on being told for the whole minute: this table may lag behind its sessions' own nodes, and the
//! first that appears here may be gone there.

use std::collections::BTreeSet;
use std::time::Duration;

use tokio::time::Instant;

/// An account is watched for so long at least, and for twice as long at most.
const WATCHED_FOR: Duration = Duration::from_secs(60);
/// Of each shard in each of the two generations. More than so many mean that all are watched.
const ACCOUNTS_MAX: usize = 1024;

/// The accounts of a shard, by their hashes.
#[derive(Default)]
pub struct Watched {
    young: Generation,
    old: Generation,
    /// When the young ones began to be.
    turned: Option<Instant>,
}

#[derive(Default)]
struct Generation {
    /// In an order that replays.
    accounts: BTreeSet<u64>,
    is_all: bool,
}

impl Watched {
    pub fn watch(&mut self, account: u64, now: Instant) {
        self.expire(now);
        self.turned.get_or_insert(now);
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

    /// Nobody is watched.
    pub fn is_idle(&self) -> bool {
        self.turned.is_none()
    }

    /// All are, because there were too many of them.
    pub fn is_all(&self) -> bool {
        self.young.is_all || self.old.is_all
    }

    pub fn accounts(&self) -> impl Iterator<Item = u64> + '_ {
        self.young.accounts.union(&self.old.accounts).copied()
    }

    /// Forgets the accounts whose time is over.
    pub fn expire(&mut self, now: Instant) -> &Watched {
        let Some(turned) = self.turned else {
            return self;
        };
        let age = now.duration_since(turned);
        if age >= WATCHED_FOR {
            self.old = std::mem::take(&mut self.young);
            self.turned =
                (!self.old.is_empty() && age < 2 * WATCHED_FOR).then_some(turned + WATCHED_FOR);
        }
        if self.turned.is_none() {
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
    fn an_account_is_watched_for_a_minute_and_forgotten_after_two() {
        let mut watched = Watched::default();
        let begun = Instant::now();
        let at = |seconds| begun + Duration::from_secs(seconds);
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
            "a later look counts for itself"
        );
        assert!(
            !watched.expire(at(1000)).is_watched(1),
            "nobody looked meanwhile"
        );
    }

    #[test]
    fn too_many_mean_all_for_as_long() {
        let mut watched = Watched::default();
        let begun = Instant::now();
        (0..ACCOUNTS_MAX as u64).for_each(|account| watched.watch(account, begun));
        assert!(!watched.expire(begun).is_watched(5000) && !watched.is_all());
        watched.watch(4000, begun);
        assert!(watched.expire(begun).is_watched(5000) && watched.is_all());
        assert_eq!(watched.accounts().count(), 0);
        let late = begun + Duration::from_secs(120);
        assert!(!watched.expire(late).is_watched(5000) && watched.expire(late).is_idle());
    }
}
