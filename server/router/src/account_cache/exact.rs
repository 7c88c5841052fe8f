//! Decides whether memory can replace a read that must not be stale. It can if this node has had the
//! invalidation of every write whose client has been answered. A lease ensures that for the other
//! nodes (`peers/cache_leases.rs`), and the audits find any writer that is not a node.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::time::Instant;
use xmpp_core::BareJid;

use super::AccountInfo;
use crate::Router;

/// A point in an account's history. See [`Router::is_account_unchanged`].
#[derive(Debug, Clone, Copy)]
pub struct AccountStamp {
    changes: u64,
    taken: Instant,
}

impl Router {
    /// Returns whether data whose read began at this time equals the stored data, unless it was
    /// invalidated. It is false after an hour, so that an operator's own SQL takes effect.
    pub fn is_exact_since(&self, read: Instant) -> bool {
        self.holds_lease() && (self.accounts.renewal).is_trusted_since(read, self.store.is_shared())
    }

    /// Records a write of cached data that may be committed without its invalidation.
    pub fn record_unsettled_write(&self) {
        drop(self.accounts.renewal.unsettled_write());
    }

    /// Returns the account if it is cached, and equals the stored one.
    pub fn exact_account(&self, jid: &BareJid) -> Option<Arc<AccountInfo>> {
        let (info, read) = self.accounts.peek(jid)?;
        if self.is_exact_since(read) {
            return Some(info);
        }
        // The time of an entry is rounded down to a second.
        let earliest_read = Instant::now().checked_sub(Duration::from_secs(1));
        if earliest_read.is_some_and(|read| self.is_exact_since(read)) {
            self.accounts.mark_stale(jid);
        }
        None
    }

    /// Returns a stamp for a read of the account that is about to begin.
    pub fn account_stamp(&self, jid: &BareJid) -> AccountStamp {
        // The reads of a login follow, so this is the time to renew the lease.
        self.holds_lease();
        AccountStamp {
            changes: self.accounts.changes_of(jid).load(Ordering::SeqCst),
            taken: Instant::now(),
        }
    }

    /// Returns true only if no change of the account has ended since the stamp was taken.
    pub fn is_account_unchanged(&self, jid: &BareJid, stamp: AccountStamp) -> bool {
        self.accounts.changes_of(jid).load(Ordering::SeqCst) == stamp.changes
            && self.is_exact_since(stamp.taken)
    }
}
