//! Lets one node depart at a time, so that two never hand their data to each other.
//!
//! The lock is a shared item, because a new kind of lease would be unknown to earlier releases. Its
//! value is `DEPARTING-ID TOKEN RENEWALS`, or empty. A node that has left cannot write, so the lock
//! also ends with the departing node's membership.

use std::time::Duration;

use bytes::Bytes;
use cluster::NodeId;
use meerkat_storage::{Store, StoreError, Write};
use tokio::time::{Instant, sleep};

use crate::opening::random_identity;
use crate::{ActionError, ClusterNode};

const COLLECTION: &str = "cluster departure";
const KEY: &str = "lock";
const RENEWAL_INTERVAL: Duration = Duration::from_secs(2);
/// A lock that has not changed for this long is abandoned. The waiting node measures the time, so
/// the nodes' clocks may differ.
const EXPIRY: Duration = Duration::from_secs(30);
const MAX_WAIT: Duration = Duration::from_mins(10);
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// The number of failures of the store that end an operation. A departure can cause an election.
const MAX_FAILURES: u32 = 5;

pub(super) struct DepartureLock<'a> {
    store: &'a dyn Store,
    /// The value without the number of renewals.
    prefix: String,
    renewals: u64,
}

impl<'a> DepartureLock<'a> {
    /// Waits for the departure of any other node. Supersedes an earlier command for the same node.
    pub(super) async fn acquire(
        node: &'a ClusterNode,
        departing: NodeId,
    ) -> Result<DepartureLock<'a>, ActionError> {
        let lock = DepartureLock {
            store: &*node.store,
            prefix: format!("{} {} ", departing.0, random_identity()),
            renewals: 0,
        };
        let begun = Instant::now();
        let mut seen: Option<Bytes> = None;
        let mut seen_since = begun;
        let mut failures = 0;
        loop {
            let failure = match lock.read().await {
                Ok(current) => {
                    if current != seen {
                        seen.clone_from(&current);
                        seen_since = Instant::now();
                    }
                    if let Some(other) = other_departing(node, departing, current.as_deref())
                        && seen_since.elapsed() < EXPIRY
                    {
                        if begun.elapsed() >= MAX_WAIT {
                            return Err(ActionError::OtherDeparture(other));
                        }
                        sleep(POLL_INTERVAL).await;
                        continue;
                    }
                    let swapped = lock.swap(current, lock.value()).await;
                    match swapped {
                        Ok(()) => return Ok(lock),
                        Err(error) => error,
                    }
                }
                Err(error) => error,
            };
            pause_after(failure, &mut failures).await?;
        }
    }

    /// Renews the lock until that fails.
    pub(super) async fn keep(&mut self) -> ActionError {
        loop {
            sleep(RENEWAL_INTERVAL).await;
            if let Err(error) = self.renew().await {
                return error;
            }
        }
    }

    /// Fails if another command has taken the lock since it was acquired.
    pub(super) async fn renew(&mut self) -> Result<(), ActionError> {
        self.renewals += 1;
        self.replace(&self.value()).await
    }

    pub(super) async fn release(&self) {
        // After a failure, the lock expires.
        let _ = self.replace("").await;
    }

    async fn replace(&self, value: &str) -> Result<(), ActionError> {
        let mut failures = 0;
        loop {
            let replaced = match self.read().await {
                Ok(Some(current)) if current.starts_with(self.prefix.as_bytes()) => {
                    self.swap(Some(current), value.to_owned()).await
                }
                Ok(_) => return Err(ActionError::DepartureSuperseded),
                Err(error) => Err(error),
            };
            match replaced {
                Ok(()) => return Ok(()),
                Err(error) => pause_after(error, &mut failures).await?,
            }
        }
    }

    fn value(&self) -> String {
        format!("{}{}", self.prefix, self.renewals)
    }

    async fn read(&self) -> Result<Option<Bytes>, StoreError> {
        self.store.shared_item(COLLECTION, KEY).await
    }

    async fn swap(&self, expected: Option<Bytes>, value: String) -> Result<(), StoreError> {
        let swap = Write::SwapSharedItem {
            collection: COLLECTION.to_owned(),
            key: KEY.to_owned(),
            expected,
            value: value.into(),
        };
        self.store.write(swap).await.map(drop)
    }
}

/// Returns the name of the member for which the lock is held, unless that is `departing`.
fn other_departing(node: &ClusterNode, departing: NodeId, value: Option<&[u8]>) -> Option<String> {
    let (id, _) = str::from_utf8(value?).ok()?.split_once(' ')?;
    let id = NodeId(id.parse().ok()?);
    let mut members = node.member.status().nodes.into_iter();
    let other = members.find(|member| member.node == id && id != departing)?;
    Some(other.peer.name)
}

/// Waits before the next attempt, or returns the error if there have been too many.
async fn pause_after(error: StoreError, failures: &mut u32) -> Result<(), StoreError> {
    *failures += 1;
    if *failures >= MAX_FAILURES {
        return Err(error);
    }
    sleep(POLL_INTERVAL).await;
    Ok(())
}
