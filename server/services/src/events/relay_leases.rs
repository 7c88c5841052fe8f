//! The leases under which nodes relay the outbox.
//!
//! One node, the main relay, holds the lease of [`Job::Outbox`] and normally publishes everything.
//! It also runs the relays of all webhooks.
//!
//! While the outbox has a backlog, up to three other nodes, the helpers, each lease one shard
//! (`storage/src/outbox/shards.rs`). Each helper reads and updates all rows, so a cluster whose
//! main relay keeps up has none.
//!
//! The main relay also publishes the account events, each after all earlier rows, so that the
//! removal of an account follows its messages.
//!
//! With webhooks, the shards' relays do not delete a complete row. Kafka's cursor follows the
//! complete rows, and the relays read only after it.

use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use futures_util::future::join_all;
use meerkat_base::task::job;
use meerkat_storage::{Job, Lease, StoreError};
use tokio::time::{Instant, sleep, timeout};

use super::Events;
use super::relay::{BATCH_BYTES, RETRY_DELAY};

/// The time for which a helper stays after it last saw a backlog. Its own work removes the backlog,
/// which would otherwise return every few seconds.
const HELP_FOR: Duration = Duration::from_mins(10);
/// The time after which a helper gives up a batch, because only its own connection to the stream
/// may be broken. It then leaves the shard to others for `HELPER_PAUSE`.
const HELPER_BATCH_TIMEOUT: Duration = Duration::from_secs(30);
const HELPER_PAUSE: Duration = Duration::from_mins(5);

/// The settings of the relays' leases.
#[derive(Debug, Clone, Copy)]
pub struct RelayLeases {
    /// The duration of a lease: how long a crashed node blocks its events.
    pub duration: Duration,
    /// The size of the outbox above which other nodes help the main relay.
    pub backlog_bytes: u64,
}

impl Default for RelayLeases {
    fn default() -> RelayLeases {
        RelayLeases {
            duration: Duration::from_secs(10),
            backlog_bytes: 4 * BATCH_BYTES,
        }
    }
}

impl Events {
    /// Relays events whenever this node holds a lease.
    pub(super) async fn relay(&self) {
        let mut may_help_from = Instant::now();
        loop {
            match self.acquire_any(may_help_from).await {
                Ok(Some(lease)) => {
                    *self.lease.lock() = Some(lease.clone());
                    if lease.job == Job::Outbox {
                        self.lead(&lease).await;
                    } else {
                        may_help_from = self.help(&lease).await;
                    }
                    *self.lease.lock() = None;
                }
                Ok(None) => {}
                Err(error) => {
                    job::record_error(&error);
                    tracing::debug!(%error, "failed to acquire the outbox lease");
                }
            }
            sleep(RETRY_DELAY).await;
        }
    }

    /// Acquires the main lease, or else that of a shard if there is a backlog.
    async fn acquire_any(&self, may_help_from: Instant) -> Result<Option<Lease>, StoreError> {
        let main = self.acquire(Job::Outbox).await?;
        let would_help = main.is_none() && self.has_backlog() && may_help_from <= Instant::now();
        if would_help && self.store.outbox_shards().is_some() {
            for job in &Job::OUTBOX_SHARDS[1..] {
                if let Some(lease) = self.acquire(*job).await? {
                    return Ok(Some(lease));
                }
            }
        }
        Ok(main)
    }

    async fn acquire(&self, job: Job) -> Result<Option<Lease>, StoreError> {
        let duration = self.leases.duration;
        self.store.lease(job, &self.holder, duration).await
    }

    fn has_backlog(&self) -> bool {
        let bytes = if self.has_webhook_cursors() {
            self.kafka_backlog_bytes.load(Relaxed)
        } else {
            self.metrics.outbox_bytes.value() as u64
        };
        self.stream.is_some() && bytes > self.leases.backlog_bytes
    }

    /// Runs the main relay until its lease is lost. Dropping a batch cancels its unsent events.
    async fn lead(&self, lease: &Lease) {
        tokio::select! {
            () = self.renew_until_lost(lease) => {}
            () = self.relay_all(lease) => {}
        }
    }

    async fn relay_all(&self, lease: &Lease) {
        self.reload_cursors().await;
        let webhooks = self.webhooks.iter().filter(|webhook| webhook.is_durable());
        let webhooks: Vec<_> = webhooks.map(|webhook| self.relay_to(webhook)).collect();
        let (following, deleting) = (self.follow_outbox(), self.delete_processed(lease));
        tokio::select! {
            () = async { while self.relay_batch(lease).await.is_continue() {} } => {}
            _ = async { tokio::join!(following, deleting, join_all(webhooks)) } => {}
        }
    }

    /// Reads the cursors that the previous holder of a lease has left.
    async fn reload_cursors(&self) {
        while let Err(error) = self.sync_cursors().await {
            job::record_error(&error);
            tracing::warn!(%error, "failed to read or update the cursors of the outbox");
            sleep(RETRY_DELAY).await;
        }
    }

    /// Relays one shard, and releases it. Returns the time from which this node may help again.
    async fn help(&self, lease: &Lease) -> Instant {
        let shard = lease.job.name();
        tracing::info!(shard, "helping to publish the backlog of the outbox");
        let pause = tokio::select! {
            () = self.renew_until_lost(lease) => Duration::ZERO,
            () = self.until_main_lease_acquired() => Duration::ZERO,
            pause = self.relay_shard(lease) => pause,
        };
        // The gauge describes only nodes that publish.
        self.metrics.stream_up.set(0);
        self.metrics.clear_errors();
        if let Err(error) = self.store.release(lease).await {
            tracing::debug!(%error, shard, "failed to release a lease; it will expire");
        }
        Instant::now() + pause
    }

    /// Relays a shard while that is needed. Returns the pause before this node may help again.
    async fn relay_shard(&self, lease: &Lease) -> Duration {
        // The main relay's current batch still includes this shard, and would be repeated.
        sleep(RETRY_DELAY).await;
        self.reload_cursors().await;
        let mut last_backlog = Instant::now();
        while last_backlog.elapsed() < HELP_FOR {
            match timeout(HELPER_BATCH_TIMEOUT, self.relay_batch(lease)).await {
                Ok(flow) if flow.is_continue() => {}
                Ok(_) => break,
                Err(_) => return HELPER_PAUSE,
            }
            if self.has_backlog() {
                last_backlog = Instant::now();
            }
        }
        Duration::ZERO
    }

    /// Lets a helper replace a main relay that has failed, since all other nodes may be helpers.
    async fn until_main_lease_acquired(&self) {
        while !matches!(self.acquire(Job::Outbox).await, Ok(Some(_))) {
            sleep(RETRY_DELAY).await;
        }
    }

    /// Renews the lease, however long the reads and writes of a batch take. Returns when it is lost
    /// or may be lost.
    async fn renew_until_lost(&self, lease: &Lease) {
        loop {
            sleep(self.leases.duration * 3 / 10).await;
            match self.acquire(lease.job).await {
                Ok(Some(renewed)) if renewed.epoch == lease.epoch => {}
                Ok(_) => return,
                Err(error) => {
                    job::record_error(&error);
                    return tracing::debug!(%error, "failed to renew the outbox lease");
                }
            }
        }
    }
}
