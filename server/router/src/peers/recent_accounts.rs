//! A bounded set of the accounts to which something has happened within the last seconds.

use std::time::Duration;

use ahash::HashMap;
use parking_lot::Mutex;
use tokio::time::Instant;
use xmpp_core::BareJid;

/// Longer than a link can be broken before one of its nodes is declared down.
const RECENT: Duration = Duration::from_secs(15);
const MAX_ACCOUNTS: usize = 256 * 1024;

#[derive(Default)]
pub struct RecentAccounts(Mutex<Accounts>);

#[derive(Default)]
struct Accounts {
    added_at: HashMap<BareJid, Instant>,
    pruned_at: Option<Instant>,
}

impl RecentAccounts {
    pub(super) fn add(&self, account: BareJid) {
        let mut accounts = self.0.lock();
        accounts.prune();
        if accounts.added_at.len() < MAX_ACCOUNTS {
            accounts.added_at.insert(account, Instant::now());
        }
    }

    /// Returns whether the account is in the set, and removes it.
    pub(super) fn take(&self, account: &BareJid) -> bool {
        let at = self.0.lock().added_at.remove(account);
        at.is_some_and(|at| at.elapsed() <= RECENT)
    }

    pub(super) fn has_any_of(&self, wanted: &[BareJid]) -> bool {
        let accounts = self.0.lock();
        let mut times = wanted.iter().filter_map(|it| accounts.added_at.get(it));
        times.any(|at| at.elapsed() <= RECENT)
    }

    pub(super) fn list(&self) -> Vec<BareJid> {
        let accounts = self.0.lock();
        let all = accounts.added_at.iter();
        let recent = all.filter(|(_, at)| at.elapsed() <= RECENT);
        recent.map(|(account, _)| account.clone()).collect()
    }

    /// Releases the memory of expired accounts.
    pub(super) fn prune(&self) {
        self.0.lock().prune();
    }
}

impl Accounts {
    fn prune(&mut self) {
        if self.pruned_at.is_none_or(|at| at.elapsed() > RECENT) {
            self.pruned_at = Some(Instant::now());
            self.added_at.retain(|_, at| at.elapsed() <= RECENT);
            self.added_at.shrink_to_fit();
        }
    }
}
