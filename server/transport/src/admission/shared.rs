//! Cluster-wide counters of failed logins, with the rules of `logins.rs`. Each node also keeps
//! local counters, which still apply if the cache is not configured, is unavailable or was flushed.
//!
//! The cache contains only keyed hashes of IP addresses and accounts.

use std::sync::Arc;

use aws_lc_rs::hmac;
use meerkat_config::Limit;
use meerkat_storage::Cache;
use meerkat_storage::cache::{Attempt, FailureCounter, FailureCounts};
use meerkat_telemetry::limit::Bound;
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

    pub(super) async fn attempt(
        &self,
        settings: &Settings,
        source: Source,
        account: &str,
        attempt: Attempt,
    ) -> Result<(), Bound> {
        let source = self.hash(&source.bytes());
        let account = self.hash(account.as_bytes());
        let by_address = settings.failed_per_address;
        let by_account = settings.failed_per_account;
        // An account's failures count against other accounts at the same address with at most a
        // tenth of the limit. An address's failures count against an account in full.
        let share = by_address
            .most
            .at_most()
            .map_or(1, |most| (most / 10).max(1));
        let (of_address, of_account) = join!(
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
        if let (Limit::AtMost(most), Some(counts)) = (by_address.most, of_address) {
            let others = counts.group.saturating_sub(counts.share);
            // The threshold is at least two, so that one account's share never reaches it.
            if counts.member >= most || others >= most.max(2) {
                return Err(Bound::FailedLoginsPerAddress);
            }
        }
        if let (Limit::AtMost(most), Some(counts)) = (by_account.most, of_account)
            && counts.group >= most
            && counts.member > 0
        {
            return Err(Bound::FailedLoginsPerAccount);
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
        limited.most.at_most()?;
        let failures = FailureCounter {
            group,
            member: one,
            window: limited.within,
            share,
        };
        self.cache.failures(&failures, attempt).await.ok()
    }

    fn hash(&self, bytes: &[u8]) -> String {
        hmac::sign(&self.key, bytes)
            .as_ref()
            .iter()
            .take(16)
            .map(|byte| format!("{byte:02x}"))
            .collect()
    }
}
