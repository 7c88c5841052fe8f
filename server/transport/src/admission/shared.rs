//! Cluster-wide counters of failed logins, with the rules of `logins.rs`. Each node also keeps
//! local counters, which still apply if the cache is not configured, is unavailable or was flushed.
//!
//! The cache contains only keyed hashes of IP addresses and accounts.
//!
//! The shared and the local counters both have a second set, whose key also contains the salt of
//! the account's password. A limit refuses a login only if that set confirms it, so a new password
//! ends a lockout without a message between nodes.

use std::sync::Arc;

use aws_lc_rs::hmac;
use meerkat_config::Limit;
use meerkat_storage::Cache;
use meerkat_storage::cache::{Attempt, FailureCounter, FailureCounts};
use meerkat_telemetry::limit::LimitKind;
use tokio::join;

use super::{Settings, Source, WindowLimit};

pub struct SharedLoginCounters {
    cache: Arc<dyn Cache>,
    key: hmac::Key,
}

impl SharedLoginCounters {
    pub fn new(cache: Arc<dyn Cache>, secret: &[u8]) -> SharedLoginCounters {
        SharedLoginCounters {
            cache,
            key: hmac::Key::new(hmac::HMAC_SHA256, secret),
        }
    }

    /// Returns independent counters in the same cache.
    pub fn second_set(&self) -> SharedLoginCounters {
        let secret = hmac::sign(&self.key, b"failed logins by password");
        SharedLoginCounters::new(self.cache.clone(), secret.as_ref())
    }

    pub(super) async fn attempt(
        &self,
        settings: &Settings,
        source: Source,
        account: &str,
        attempt: Attempt,
    ) -> Result<(), LimitKind> {
        let source = self.hash(&source.bytes());
        let account = self.hash(account.as_bytes());
        let by_address = settings.failed_per_address;
        let by_account = settings.failed_per_account;
        // An account's failures count against other accounts at the same address with at most a
        // tenth of the limit. An address's failures count against an account in full.
        let share = by_address.max.at_most().map_or(1, |max| (max / 10).max(1));
        let (address_counts, account_counts) = join!(
            self.count(
                by_address,
                format!("a{source}"),
                account.clone(),
                share,
                attempt
            ),
            self.count(
                by_account,
                format!("u{account}"),
                source.clone(),
                u64::MAX,
                attempt
            ),
        );
        if let (Limit::AtMost(max), Some(counts)) = (by_address.max, address_counts) {
            let others = counts.group.saturating_sub(counts.share);
            // The threshold is at least two, so that one account's share never reaches it.
            if counts.member >= max || others >= max.max(2) {
                return Err(LimitKind::FailedLoginsPerAddress);
            }
        }
        if let (Limit::AtMost(max), Some(counts)) = (by_account.max, account_counts)
            && counts.group >= max
            && counts.member > 0
        {
            return Err(LimitKind::FailedLoginsPerAccount);
        }
        Ok(())
    }

    /// Updates and returns the counters. Returns `None` if the limit is disabled or the cache
    /// fails.
    async fn count(
        &self,
        limited: WindowLimit,
        group: String,
        one: String,
        share: u64,
        attempt: Attempt,
    ) -> Option<FailureCounts> {
        limited.max.at_most()?;
        let failures = FailureCounter {
            group,
            member: one,
            window: limited.within,
            share,
        };
        self.cache.failures(&failures, attempt).await.ok()
    }

    fn hash(&self, bytes: &[u8]) -> String {
        hex::encode(&hmac::sign(&self.key, bytes).as_ref()[..16])
    }
}
