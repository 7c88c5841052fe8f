//! Leases, which ensure that only one of the processes that share a store runs a job.
//!
//! A timeout alone is not enough: the holder may stall in the middle of the job and resume after
//! another process has taken over. Each lease therefore has an epoch, which serves as a fencing
//! token. Every transaction of the job checks it first ([`Write::WithLease`](crate::Write)), so late
//! writes of a former holder are rejected.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantArray};
use tokio::time::Instant;

use crate::wrapper::store_trait;
use crate::{StoreError, StoreFut};

/// A background job that only one process runs at a time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub enum Job {
    /// Creates future partitions and drops expired ones.
    Partitions,
    /// Deletes archived messages that are older than their domain's retention period.
    Retention,
    /// Relays the outbox to the event stream.
    Outbox,
    /// Relays the second shard of the outbox, while the outbox has a backlog.
    #[strum(serialize = "outbox-1")]
    OutboxShard1,
    /// Relays the third shard of the outbox.
    #[strum(serialize = "outbox-2")]
    OutboxShard2,
    /// Relays the fourth shard of the outbox.
    #[strum(serialize = "outbox-3")]
    OutboxShard3,
    /// Deletes expired uploads.
    Expiry,
    /// Moves old messages to the cold archive.
    Cold,
    /// Orders and renews certificates by ACME.
    Certificates,
}

impl Job {
    /// All jobs.
    pub const ALL: [Job; 9] = *Self::VARIANTS.as_array().unwrap();

    /// The jobs of the outbox's shards, in the order of their bits.
    pub const OUTBOX_SHARDS: [Job; 4] = [
        Job::Outbox,
        Job::OutboxShard1,
        Job::OutboxShard2,
        Job::OutboxShard3,
    ];

    /// Returns the name that is stored in the database and shown to operators.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// The right to run a job, until another process acquires it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lease {
    /// The job that the lease covers.
    pub job: Job,
    /// The fencing token. It increases when the lease is acquired, but not when it is renewed.
    pub epoch: u64,
}

/// The status of a lease, for display to the operator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LeaseStatus {
    /// The name of the job.
    pub job: String,
    /// The process that holds the lease.
    pub holder: String,
    /// The fencing token.
    pub epoch: u64,
    /// The time of acquisition, in milliseconds since the Unix epoch.
    pub since: u64,
    /// The time at which the lease expires unless renewed, in milliseconds since the Unix epoch.
    pub until: u64,
}

store_trait! {
    /// Acquisition and release of leases.
    #[wrapper(WrapLeases)]
    pub trait Leases {
        /// Acquires or renews a lease for `time`, measured by the store's clock. Returns `None` if
        /// another process holds it.
        ///
        /// An expired or released lease is granted to the first requester, with a higher epoch.
        /// `holder` must be unique to one run of one process.
        #[forward(Write)]
        fn lease<'a>(
            &'a self,
            job: Job,
            holder: &'a str,
            time: Duration,
        ) -> StoreFut<'a, Option<Lease>>;
        /// Releases a lease before it expires. Does nothing if another process has acquired it since.
        #[forward(Write)]
        fn release<'a>(&'a self, lease: &'a Lease) -> StoreFut<'a, ()>;
    }
}

/// In-memory leases for a store that only one process uses, so they need not outlive the process.
///
/// The mutex is synchronous because no critical section blocks or awaits.
#[derive(Debug, Default)]
pub struct LocalLeases(Mutex<BTreeMap<Job, LocalLease>>);

#[derive(Debug)]
struct LocalLease {
    holder: String,
    epoch: u64,
    until: Instant,
}

impl LocalLeases {
    /// Implements [`Leases::lease`].
    pub fn lease(&self, job: Job, holder: &str, time: Duration) -> Option<Lease> {
        let now = Instant::now();
        let mut leases = self.0.lock();
        let own = leases.entry(job).or_insert(LocalLease {
            holder: String::new(),
            epoch: 0,
            until: now,
        });
        if own.until <= now {
            own.epoch += 1;
            own.holder = holder.to_owned();
        } else if own.holder != holder {
            return None;
        }
        own.until = now + time;
        Some(Lease {
            job,
            epoch: own.epoch,
        })
    }

    /// Implements [`Leases::release`].
    pub fn release(&self, lease: &Lease) {
        if let Some(own) = self
            .0
            .lock()
            .get_mut(&lease.job)
            .filter(|own| own.epoch == lease.epoch)
        {
            own.until = Instant::now();
        }
    }

    /// Fails with `Conflict` if the lease has expired or has a newer epoch.
    pub fn check(&self, lease: &Lease) -> Result<(), StoreError> {
        let leases = self.0.lock();
        let own = leases.get(&lease.job);
        let holds = own.is_some_and(|own| own.epoch == lease.epoch && own.until > Instant::now());
        if holds {
            Ok(())
        } else {
            Err(StoreError::lease_lost(lease.job.name()))
        }
    }
}
