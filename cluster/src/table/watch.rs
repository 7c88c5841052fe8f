//! Watches accounts for which a lookup found no session available with non-negative priority
//! (delivery: nobody-left-waiting).
//!
//! The lookup and the start of the watch are atomic under the shard's lock, and changes to the
//! account are checked against the watches under the same lock. A session that becomes `Willing` is
//! therefore either found by the lookup or reported later. Reporting continues for the whole
//! minute, because this table may lag behind the sessions' own nodes: the first session to appear
//! here may already have ended there.
//!
//! Beyond a limit, the watched accounts are kept in a Bloom filter. It never misses one of them. A
//! false positive only makes a session check its offline queue once more.
//!
//! By calculation, false positives affect less than 1 % of logins at a million watched accounts a
//! minute, and about 6 % at four million.

use std::collections::BTreeSet;
use std::time::Duration;

use tokio::time::Instant;

use super::AccountHash;

/// Minimum duration of a watch. The maximum is twice as long.
const WATCH_DURATION: Duration = Duration::from_mins(1);
/// Maximum number of accounts per shard and generation that are tracked exactly.
const EXACT_MAX: usize = 1024;
/// Size of a Bloom filter: 64 KiB, or 8 MiB for all shards and both generations.
const FILTER_WORDS: usize = 8192;

/// The watched accounts of one shard, by hash.
#[derive(Clone, Default)]
pub(super) struct Watched {
    young: Generation,
    old: Generation,
    /// When the young generation started.
    rotated_at: Option<Instant>,
}

#[derive(Clone)]
enum Generation {
    Exact(BTreeSet<AccountHash>),
    /// A Bloom filter that sets four bits of one word per account, so that a check reads one word.
    Filter(Box<[u64]>),
}

impl Watched {
    pub fn watch(&mut self, account: AccountHash, now: Instant) {
        self.expire(now);
        self.rotated_at.get_or_insert(now);
        self.young.insert(account);
    }

    pub fn is_watched(&self, account: AccountHash) -> bool {
        self.young.has(account) || self.old.has(account)
    }

    /// Returns whether no account is watched.
    pub fn is_idle(&self) -> bool {
        self.rotated_at.is_none()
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

impl Default for Generation {
    fn default() -> Generation {
        Generation::Exact(BTreeSet::new())
    }
}

impl Generation {
    fn insert(&mut self, account: AccountHash) {
        match self {
            Generation::Exact(accounts) => {
                accounts.insert(account);
                if accounts.len() > EXACT_MAX {
                    let accounts = std::mem::take(accounts);
                    *self = Generation::Filter(vec![0; FILTER_WORDS].into());
                    accounts.into_iter().for_each(|one| self.insert(one));
                }
            }
            Generation::Filter(words) => {
                let (word, bits) = filter_bits(account);
                words[word] |= bits;
            }
        }
    }

    fn has(&self, account: AccountHash) -> bool {
        match self {
            Generation::Exact(accounts) => accounts.contains(&account),
            Generation::Filter(words) => {
                let (word, bits) = filter_bits(account);
                words[word] & bits == bits
            }
        }
    }

    fn is_empty(&self) -> bool {
        matches!(self, Generation::Exact(accounts) if accounts.is_empty())
    }
}

/// Returns the index of an account's word in a filter, and its bits in that word.
fn filter_bits(account: AccountHash) -> (usize, u64) {
    let hash = account.mixed();
    let bit = |shift: u32| 1_u64 << ((hash >> shift) % 64);
    let word = (hash >> 51) as usize % FILTER_WORDS;
    (word, bit(0) | bit(6) | bit(12) | bit(18))
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn watch_lasts_at_least_one_minute_and_at_most_two() {
        let mut watched = Watched::default();
        let [one, two, three] = [1, 2, 3].map(AccountHash);
        let started = Instant::now();
        let at = |seconds| started + Duration::from_secs(seconds);
        assert!(watched.expire(at(0)).is_idle());
        watched.watch(one, at(0));
        watched.watch(two, at(50));
        assert!(watched.expire(at(59)).is_watched(one) && watched.expire(at(109)).is_watched(two));
        assert!(!watched.expire(at(109)).is_watched(three));
        assert!(!watched.expire(at(120)).is_watched(two) && watched.expire(at(120)).is_idle());
        watched.watch(one, at(200));
        watched.watch(one, at(265));
        assert!(
            watched.expire(at(324)).is_watched(one),
            "a later lookup renews the watch"
        );
        assert!(
            !watched.expire(at(1000)).is_watched(one),
            "the watch expires without further lookups"
        );
    }

    /// The shard gets its share of two million watched accounts.
    #[test]
    fn filter_misses_no_account_and_matches_few_others() {
        let hasher = ahash::RandomState::with_seeds(1, 2, 3, 4);
        let shards = super::super::SHARDS as u32;
        let in_first_shard = |n: u32| AccountHash(hasher.hash_one(n) as u32 / shards * shards);
        let count = 2_000_000 / shards;
        let mut watched = Watched::default();
        let started = Instant::now();
        (0..count).for_each(|number| watched.watch(in_first_shard(number), started));
        assert!(matches!(watched.young, Generation::Filter(_)));
        for seconds in [0, 119] {
            watched.expire(started + Duration::from_secs(seconds));
            let is_watched = |number: &u32| watched.is_watched(in_first_shard(*number));
            assert!((0..count).all(|number| is_watched(&number)));
            let others = (count..count + 100_000).filter(is_watched).count();
            assert!(others < 1000, "{others} false positives of 100,000");
        }
        assert!(watched.expire(started + 2 * WATCH_DURATION).is_idle());
        assert!(!watched.is_watched(in_first_shard(0)));
    }
}
