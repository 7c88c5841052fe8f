//! The relay, which publishes the outbox to the event stream in order and deletes confirmed rows.
//!
//! The node that holds the lease reads the oldest rows, sends their events, waits for the outcome
//! of each, and deletes exactly those rows. After a crash at any point, the rows still exist and
//! are sent again. Each event is therefore delivered at least once, and first deliveries are in
//! order for each key.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use meerkat_base::time::Millis;
use meerkat_base::topic::Topic;
use meerkat_storage::events::{Event, EventBatch};
use meerkat_storage::{Job, Lease, OutboxPosition, OutboxRow, StoreError, Write};
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::Events;

/// The duration of the lease, and its renewal interval.
const LEASE: Duration = Duration::from_secs(10);
const RENEW_EVERY: Duration = Duration::from_secs(3);
/// The limits of one batch.
const BATCH_BYTES: u64 = 2 << 20;
const BATCH_ROWS: u32 = 1_024;
/// The polling interval for rows written by other nodes.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// The delay after a commit, so that its row is batched with later ones.
const BATCH_DELAY: Duration = Duration::from_millis(20);
/// The delay before a retry.
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// The time without a response after which the stream is reported as unavailable.
const UNAVAILABLE_AFTER: Duration = Duration::from_secs(3);

/// The outcome of one relay iteration.
enum RelayOutcome {
    /// The outbox is empty.
    Idle,
    Busy,
    /// Another node holds the lease.
    Lost,
    Failed,
}

/// The part of a batch that the event stream has confirmed.
enum Sent {
    All,
    Some,
    /// The lease was lost meanwhile.
    LeaseLost,
}

impl Events {
    pub(super) async fn relay(&self) {
        loop {
            match self.store.lease(Job::Outbox, &self.holder, LEASE).await {
                Ok(Some(lease)) => {
                    *self.lease.lock() = Some(lease.clone());
                    self.relay_with_lease(&lease).await;
                    *self.lease.lock() = None;
                }
                Ok(None) => {}
                Err(error) => tracing::debug!(%error, "failed to acquire the outbox lease"),
            }
            sleep(RETRY_DELAY).await;
        }
    }

    /// Relays events until the lease is lost.
    async fn relay_with_lease(&self, lease: &Lease) {
        let mut renew_at = Instant::now() + RENEW_EVERY;
        loop {
            if Instant::now() >= renew_at {
                if !self.renew(lease).await {
                    return;
                }
                renew_at = Instant::now() + RENEW_EVERY;
            }
            match self.relay_batch(lease, &mut renew_at).await {
                RelayOutcome::Idle => {
                    let _ = timeout(POLL_INTERVAL, self.store.outbox_filled()).await;
                    sleep(BATCH_DELAY).await;
                }
                RelayOutcome::Busy => {}
                RelayOutcome::Lost => return,
                RelayOutcome::Failed => sleep(RETRY_DELAY).await,
            }
        }
    }

    /// Renews the lease. Returns false if it is lost or may be lost.
    async fn renew(&self, lease: &Lease) -> bool {
        match self.store.lease(Job::Outbox, &self.holder, LEASE).await {
            Ok(Some(renewed)) => renewed.epoch == lease.epoch,
            Ok(None) => false,
            Err(error) => {
                tracing::debug!(%error, "failed to renew the outbox lease");
                false
            }
        }
    }

    async fn relay_batch(&self, lease: &Lease, renew_at: &mut Instant) -> RelayOutcome {
        let rows = match self
            .store
            .outbox(OutboxPosition(0), BATCH_BYTES, BATCH_ROWS)
            .await
        {
            Ok(rows) if rows.is_empty() => return RelayOutcome::Idle,
            Ok(rows) => rows,
            Err(error) => {
                tracing::debug!(%error, "failed to read the outbox");
                return RelayOutcome::Failed;
            }
        };
        let positions: Vec<OutboxPosition> = rows.iter().map(|row| row.position).collect();
        let mut batch = self.batch(rows);
        loop {
            match self.deliver(&mut batch, lease, renew_at).await {
                Sent::All => break,
                Sent::Some => sleep(RETRY_DELAY).await,
                Sent::LeaseLost => return RelayOutcome::Lost,
            }
        }
        self.delete(lease, positions).await
    }

    fn batch(&self, rows: Vec<OutboxRow>) -> EventBatch {
        let mut events: Vec<Event> = Vec::new();
        for row in rows {
            if self
                .formatter
                .events(
                    &row,
                    |topic: Topic| self.stream.is_enabled(topic),
                    &mut events,
                )
                .is_none()
            {
                // No node can decode this row, so skip it instead of blocking later rows.
                tracing::error!(position = row.position.0, "skipped a corrupt outbox row");
                self.metrics.dropped.add(1);
            }
        }
        let mut batch = EventBatch::default();
        let max_bytes = self.stream.max_event_bytes();
        // With a small size limit, long JIDs alone can exceed it.
        let fits = |event: &Event| event.key.len() + event.payload.len() <= max_bytes;
        let (events, too_large): (Vec<Event>, Vec<Event>) = events.into_iter().partition(fits);
        self.record_skipped(too_large.len() as u64);
        events.into_iter().for_each(|event| batch.push(event));
        batch
    }

    fn record_skipped(&self, events: u64) {
        if events > 0 {
            tracing::error!(
                events,
                "skipped events that exceed the size limit of the event stream"
            );
            self.metrics.dropped.add(events);
        }
    }

    /// Sends the unconfirmed events of the batch.
    async fn deliver(&self, batch: &mut EventBatch, lease: &Lease, renew_at: &mut Instant) -> Sent {
        let before = batch.pending().count() as u64;
        if before == 0 {
            return Sent::All;
        }
        let started = Instant::now();
        self.metrics.produced.add(before);
        let outcome = {
            let mut publishing = self.stream.publish(batch);
            let mut unavailable_at = started + UNAVAILABLE_AFTER;
            loop {
                tokio::select! {
                    biased;
                    outcome = &mut publishing => break outcome,
                    () = sleep_until(*renew_at) => {
                        // Returning drops the future, which cancels the unsent events.
                        if !self.renew(lease).await {
                            return Sent::LeaseLost;
                        }
                        *renew_at = Instant::now() + RENEW_EVERY;
                    }
                    () = sleep_until(unavailable_at) => {
                        unavailable_at += UNAVAILABLE_AFTER;
                        self.mark_stream_down();
                    }
                }
            }
        };
        let left = batch.pending().count() as u64;
        let left_out = batch.take_skipped();
        self.record_skipped(left_out);
        self.metrics.confirmed.add(before - left - left_out);
        self.metrics.failed.add(left);
        match outcome {
            Ok(()) => {
                self.metrics
                    .publish_duration
                    .observe_duration(started.elapsed());
                self.mark_stream_up();
                Sent::All
            }
            Err(error) => {
                self.report_error(&error.to_string());
                Sent::Some
            }
        }
    }

    fn mark_stream_down(&self) {
        let status = self.stream.status();
        self.report_error(
            &status
                .error
                .unwrap_or_else(|| format!("{} does not answer", status.address)),
        );
    }

    /// Marks the stream as down, and logs each distinct error once.
    fn report_error(&self, reason: &str) {
        self.metrics.stream_up.set(0);
        if self.metrics.record_error(reason) {
            tracing::error!("event stream unavailable; events are queued in the outbox: {reason}");
        }
    }

    fn mark_stream_up(&self) {
        self.metrics.stream_up.set(1);
        if self.metrics.clear_errors() {
            tracing::info!("event stream available again");
        }
    }

    async fn delete(&self, lease: &Lease, positions: Vec<OutboxPosition>) -> RelayOutcome {
        let confirm = Write::WithLease {
            lease: lease.clone(),
            write: Box::new(Write::ConfirmEvents { places: positions }),
        };
        match self.store.write(confirm).await {
            Ok(_) => RelayOutcome::Busy,
            Err(StoreError::Conflict(_)) => RelayOutcome::Lost,
            Err(error) => {
                tracing::debug!(%error, "failed to delete confirmed events from the outbox");
                RelayOutcome::Failed
            }
        }
    }
}

pub(super) fn now() -> Millis {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |time| time.as_millis() as u64)
}
