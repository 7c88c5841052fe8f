//! Rate limits for failed logins, per IP address and per account.
//!
//! *Per address*: an account's failures block its own further attempts from that address. Towards
//! the limit for other accounts they count with at most a tenth of it, so one account alone never
//! blocks others. Neither a client with an old password nor a password guesser behind the same NAT
//! locks other users out, but an attacker who tries many names is stopped.
//!
//! *Per account*: only addresses that have failed are blocked, so that an attacker cannot lock the
//! owner out from elsewhere.

use ahash::RandomState;
use meerkat_config::Limit;
use meerkat_telemetry::limit::LimitKind;
use tokio::time::Instant;

use super::window::SlidingWindows;
use super::{Source, WindowLimit};

pub struct Logins {
    by_address: ByAddress,
    by_account: ByAccount,
    hash: RandomState,
}

/// A hash of an account name, with a per-process key. Names are untrusted, and can be a kilobyte
/// long.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
struct Account(u64);

type Pair = (Source, Account);

struct ByAddress {
    max: Limit,
    failures: SlidingWindows<Pair>,
    /// The part of those failures that counts against other accounts.
    shares: SlidingWindows<Pair>,
    /// The sum of all accounts' shares, per address.
    shared: SlidingWindows<Source>,
}

struct ByAccount {
    max: Limit,
    failures: SlidingWindows<Account>,
    from: SlidingWindows<Pair>,
}

impl Logins {
    pub fn new(by_address: WindowLimit, by_account: WindowLimit) -> Logins {
        Logins {
            by_address: ByAddress {
                max: by_address.max,
                failures: SlidingWindows::new(by_address.within),
                shares: SlidingWindows::new(by_address.within),
                shared: SlidingWindows::new(by_address.within),
            },
            by_account: ByAccount {
                max: by_account.max,
                failures: SlidingWindows::new(by_account.within),
                from: SlidingWindows::new(by_account.within),
            },
            hash: RandomState::new(),
        }
    }

    pub fn check(&mut self, source: Source, account: &str, now: Instant) -> Result<(), LimitKind> {
        let pair = self.pair(source, account);
        if self.by_address.refuses(pair, now) {
            return Err(LimitKind::FailedLoginsPerAddress);
        }
        if self.by_account.refuses(pair, now) {
            return Err(LimitKind::FailedLoginsPerAccount);
        }
        Ok(())
    }

    pub fn failed(&mut self, source: Source, account: &str, now: Instant) {
        let pair = self.pair(source, account);
        self.by_address.failed(pair, now);
        self.by_account.failed(pair, now);
    }

    pub fn succeeded(&mut self, source: Source, account: &str, now: Instant) {
        let pair = self.pair(source, account);
        self.by_address.succeeded(pair, now);
        self.by_account.succeeded(pair, now);
    }

    /// Returns the number of tracked entries.
    #[cfg(test)]
    pub fn tracked_entries(&self) -> usize {
        let by_address = &self.by_address;
        let by_account = &self.by_account;
        let by_address =
            by_address.failures.len() + by_address.shares.len() + by_address.shared.len();
        by_address + by_account.failures.len() + by_account.from.len()
    }

    fn pair(&self, source: Source, account: &str) -> Pair {
        (source, Account(self.hash.hash_one(account)))
    }
}

impl ByAddress {
    fn refuses(&mut self, pair: Pair, now: Instant) -> bool {
        let Limit::AtMost(max) = self.max else {
            return false;
        };
        let others = self
            .shared
            .count(&pair.0, now)
            .saturating_sub(self.shares.count(&pair, now));
        // The threshold is at least two, so that one account's share never reaches it.
        self.failures.count(&pair, now) >= max || others >= max.max(2)
    }

    fn failed(&mut self, pair: Pair, now: Instant) {
        let Limit::AtMost(max) = self.max else {
            return;
        };
        self.failures.add(pair, now);
        if self.shares.count(&pair, now) < (max / 10).max(1) {
            self.shares.add(pair, now);
            self.shared.add(pair.0, now);
        }
    }

    fn succeeded(&mut self, pair: Pair, now: Instant) {
        self.failures.remove(&pair, now);
        for _ in 0..self.shares.remove(&pair, now) {
            self.shared.remove_latest(&pair.0, now);
        }
    }
}

impl ByAccount {
    fn refuses(&mut self, pair: Pair, now: Instant) -> bool {
        let Limit::AtMost(max) = self.max else {
            return false;
        };
        self.failures.count(&pair.1, now) >= max && self.from.count(&pair, now) > 0
    }

    fn failed(&mut self, pair: Pair, now: Instant) {
        if self.max == Limit::None {
            return;
        }
        self.failures.add(pair.1, now);
        self.from.add(pair, now);
    }

    fn succeeded(&mut self, pair: Pair, now: Instant) {
        for _ in 0..self.from.remove(&pair, now) {
            self.failures.remove_latest(&pair.1, now);
        }
    }
}
