//! Decides whether memory can replace a read that must not be stale. It can if this process is the
//! database's only writer, because no invalidation is then lost.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use meerkat_base::future::MaybeReady;
use tokio::time::Instant;
use xmpp_core::BareJid;

use super::AccountInfo;
use super::renewal::LIFETIME;
use crate::Router;

/// A point in an account's history. See [`Router::is_account_unchanged`].
#[derive(Debug, Clone, Copy)]
pub struct AccountStamp {
    changes: u64,
    taken: Instant,
}

impl Router {
    /// Returns whether this node has had no peers, and has found no other writer, since this time.
    /// It is false after an hour, so that an operator's own SQL takes effect.
    pub fn is_only_writer_since(&self, since: Instant) -> bool {
        let renewal = &self.accounts.renewal;
        self.cluster.nodes().iter().eq([&self.node])
            && renewal.is_only_writer_since(since, self.store.is_shared())
    }

    /// Returns whether the cached accounts equal the stored ones. An entry that has missed an
    /// invalidation expires within its lifetime.
    pub fn has_exact_accounts(&self) -> bool {
        let since = Instant::now().checked_sub(LIFETIME);
        since.is_some_and(|since| self.is_only_writer_since(since))
    }

    /// Returns the account if it is cached, and equals the stored one.
    pub fn exact_account(&self, jid: &BareJid) -> Option<Arc<AccountInfo>> {
        match self.has_exact_accounts().then(|| self.accounts.find(jid))? {
            MaybeReady::Now(found) => found.ok().flatten(),
            MaybeReady::Later(_) => None,
        }
    }

    /// Returns a stamp for a read of the account that is about to begin.
    pub fn account_stamp(&self, jid: &BareJid) -> AccountStamp {
        AccountStamp {
            changes: self.accounts.changes_of(jid).load(Ordering::SeqCst),
            taken: Instant::now(),
        }
    }

    /// Returns true only if no change of the account has ended since the stamp was taken.
    pub fn is_account_unchanged(&self, jid: &BareJid, stamp: AccountStamp) -> bool {
        self.accounts.changes_of(jid).load(Ordering::SeqCst) == stamp.changes
            && self.is_only_writer_since(stamp.taken)
    }
}
