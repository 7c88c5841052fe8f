//! Iteration over the accounts that have expired messages, from a job's cursor on.

use std::collections::VecDeque;

use meerkat_base::time::Millis;
use xmpp_core::BareJid;

use super::lease::JobLease;
use crate::{AccountNumber, EntryKind, StoreError};

/// The number of accounts that are checked together.
const PAGE_SIZE: usize = 1_000;

/// An asynchronous iterator over the accounts with expired messages. It checks whole pages of
/// accounts, so an account without such messages costs no statement of its own.
pub struct ExpiredOwners {
    step: &'static str,
    kind: EntryKind,
    /// The remaining domains, each with its cutoff time.
    domains: VecDeque<(String, Millis)>,
    /// The last account of the current page, which becomes the cursor's position.
    last: Option<BareJid>,
    /// The accounts of the current page that are still to be returned.
    expired: Vec<AccountNumber>,
}

impl ExpiredOwners {
    /// Starts at the job's cursor if that is in `step`, and otherwise at the first domain.
    /// `domains` pairs each domain with the time before which its messages have expired.
    pub fn resume(
        job_lease: &JobLease,
        step: &'static str,
        kind: EntryKind,
        domains: Vec<(String, Millis)>,
    ) -> ExpiredOwners {
        let resumed = job_lease.position(step).and_then(|jid| {
            let jid = BareJid::parse(jid).ok()?;
            let index = domains.iter().position(|entry| entry.0 == jid.domain())?;
            Some((index, jid))
        });
        let (first, last) = resumed.unzip();
        ExpiredOwners {
            step,
            kind,
            domains: domains.into_iter().skip(first.unwrap_or(0)).collect(),
            last,
            expired: Vec::new(),
        }
    }

    /// Returns the next account and its cutoff time. Returns `None` after the last one, or if
    /// another node has the lease. The previous account counts as done.
    pub async fn next(
        &mut self,
        job_lease: &mut JobLease,
    ) -> Result<Option<(AccountNumber, Millis)>, StoreError> {
        while let Some((domain, before)) = self.domains.front() {
            if let Some(owner) = self.expired.pop() {
                return Ok(Some((owner, *before)));
            }
            if let Some(last) = &self.last
                && !job_lease.advance(self.step, last.as_str()).await?
            {
                break;
            }
            let store = &job_lease.store;
            let page = store
                .accounts(domain, self.last.as_ref(), PAGE_SIZE)
                .await?;
            self.last = page.last().map(|account| account.jid.clone());
            if page.is_empty() {
                self.domains.pop_front();
                continue;
            }
            let owners: Vec<AccountNumber> = page.iter().map(|account| account.number).collect();
            self.expired = store.expired_owners(self.kind, &owners, *before).await?;
        }
        Ok(None)
    }
}
