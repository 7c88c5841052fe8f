//! The relay, which publishes the outbox to the event stream in order and deletes confirmed rows.
//!
//! A node that holds a lease (`relay_leases.rs`) reads the oldest rows, sends their events, waits
//! for the outcome of each, and confirms exactly those rows. After a crash at any point, the rows
//! still exist and are sent again. Each event is therefore delivered at least once, and first
//! deliveries are in order for each key.
//!
//! While webhooks need the rows too, the relay advances a cursor instead of deleting them
//! (`cursors.rs`).

use std::ops::ControlFlow;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use meerkat_base::task::job;
use meerkat_base::time::Millis;
use meerkat_base::topic::Topic;
use meerkat_config::KAFKA_SINK;
use meerkat_storage::events::{Event, EventBatch, EventStream};
use meerkat_storage::outbox::ShardSet;
use meerkat_storage::{Lease, OutboxPosition, OutboxRow, StoreError, Write};
use tokio::time::{Instant, sleep, sleep_until};

use super::Events;
use super::removed::{RemovalWatch, RemovedMessages, WatchedMessages};

/// The limits of one batch.
pub(super) const BATCH_BYTES: u64 = 2 << 20;
pub(super) const BATCH_ROWS: u32 = 1_024;
/// The polling interval for rows written by other nodes.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// The delay after a commit, so that its row is batched with later ones.
const BATCH_DELAY: Duration = Duration::from_millis(20);
/// The delay before a retry.
pub(super) const RETRY_DELAY: Duration = Duration::from_secs(1);
/// The time without a response after which the stream is reported as unavailable.
const UNAVAILABLE_AFTER: Duration = Duration::from_secs(3);

/// The part of a batch that the event stream has confirmed.
enum Sent {
    All,
    Some,
}

impl Events {
    /// Relays one batch, or waits briefly if there is none. Breaks if the lease is lost. Never
    /// returns if there is no stream.
    pub(super) async fn relay_batch(&self, lease: &Lease) -> ControlFlow<()> {
        let Some(stream) = &self.stream else {
            return std::future::pending().await;
        };
        match self.try_relay_batch(&**stream, lease).await {
            Ok(()) => {}
            Err(StoreError::Conflict(_)) => return ControlFlow::Break(()),
            Err(error) => {
                job::record_error(&error);
                tracing::debug!(%error, "failed to read or update the outbox");
                sleep(RETRY_DELAY).await;
            }
        }
        ControlFlow::Continue(())
    }

    /// Waits until the outbox may have new rows.
    pub(super) async fn wait_for_rows(&self) {
        tokio::select! {
            // The store wakes only one of the waiting relays.
            () = self.store.outbox_filled() => self.filled.notify_waiters(),
            () = self.filled.notified() => {}
            () = sleep(POLL_INTERVAL) => {}
        }
        sleep(BATCH_DELAY).await;
    }

    async fn try_relay_batch(
        &self,
        stream: &dyn EventStream,
        lease: &Lease,
    ) -> Result<(), StoreError> {
        let rows = self.read(lease).await?;
        if rows.is_empty() {
            self.wait_for_rows().await;
            return Ok(());
        }
        let published: Vec<(OutboxPosition, ShardSet)> = rows
            .iter()
            .map(|(row, shards)| (row.position, *shards))
            .collect();
        let (rows, shards): (Vec<OutboxRow>, Vec<ShardSet>) = rows.into_iter().unzip();
        let (store, is_delayed) = (&*self.store, self.is_kafka_delayed.load(Relaxed));
        let removed = RemovedMessages::read_if_late(store, &rows, is_delayed).await?;
        let mut batch = self.batch(stream, &rows, &shards, &removed).await;
        let started = Instant::now();
        let publishing = async {
            while let Sent::Some = self.deliver(stream, &mut batch).await {
                sleep(RETRY_DELAY).await;
            }
        };
        let watch = RemovalWatch {
            store,
            messages: WatchedMessages::Rows(&rows),
            known: &removed,
        };
        tokio::select! {
            biased;
            () = publishing => self.is_kafka_delayed.store(started.elapsed() >= RETRY_DELAY, Relaxed),
            // Canceling discards the events that the stream's client still holds.
            () = watch.until_changed() => {
                self.is_kafka_delayed.store(true, Relaxed);
                return Ok(());
            }
        }
        self.confirm(lease, &published).await
    }

    async fn read(&self, lease: &Lease) -> Result<Vec<(OutboxRow, ShardSet)>, StoreError> {
        let own = self.kafka_progress.lock().clone();
        let progress = self.progress_of(KAFKA_SINK, &own);
        let cursor = OutboxPosition(progress.map_or(0, |progress| progress.position));
        if let Some(shards) = self.store.outbox_shards() {
            let cursor = self.has_webhook_cursors().then_some(cursor);
            return shards
                .unpublished(lease.job, cursor, BATCH_BYTES, BATCH_ROWS)
                .await;
        }
        let rows = self.store.outbox(cursor, BATCH_BYTES, BATCH_ROWS).await?;
        Ok(rows.into_iter().map(|row| (row, ShardSet::ALL)).collect())
    }

    /// Yields after each row, because the same task renews the lease. A node that is short of CPU time
    /// would otherwise lose the lease during every full batch, and never publish it.
    async fn batch(
        &self,
        stream: &dyn EventStream,
        rows: &[OutboxRow],
        shards: &[ShardSet],
        removed: &RemovedMessages,
    ) -> EventBatch {
        let mut events: Vec<Event> = Vec::new();
        for (row, shards) in rows.iter().zip(shards) {
            if self
                .formatter
                .events(
                    removed,
                    row,
                    *shards,
                    |topic: Topic, _: &str| stream.is_enabled(topic),
                    &mut events,
                )
                .is_none()
            {
                // No node can decode this row, so skip it instead of blocking later rows.
                tracing::error!(position = row.position.0, "skipped a corrupt outbox row");
                self.metrics.dropped.add(1);
            }
            tokio::task::yield_now().await;
        }
        let mut batch = EventBatch::default();
        let max_bytes = stream.max_event_bytes();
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
    async fn deliver(&self, stream: &dyn EventStream, batch: &mut EventBatch) -> Sent {
        let before = batch.pending().count() as u64;
        if before == 0 {
            return Sent::All;
        }
        let started = Instant::now();
        self.metrics.produced.add(before);
        let outcome = {
            let mut publishing = stream.publish(batch);
            let mut unavailable_at = started + UNAVAILABLE_AFTER;
            loop {
                tokio::select! {
                    biased;
                    outcome = &mut publishing => break outcome,
                    () = sleep_until(unavailable_at) => {
                        unavailable_at += UNAVAILABLE_AFTER;
                        self.mark_stream_down(stream);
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

    fn mark_stream_down(&self, stream: &dyn EventStream) {
        let status = stream.status();
        self.report_error(
            &status
                .error
                .unwrap_or_else(|| format!("{} does not answer", status.address)),
        );
    }

    /// Marks the stream as down, and logs each distinct error once.
    fn report_error(&self, reason: &str) {
        self.metrics.stream_up.set(0);
        self.kafka_progress
            .lock()
            .record_error(now(), reason.to_owned());
        job::record_error(&reason);
        if self.metrics.record_error(reason) {
            tracing::error!("event stream unavailable; events are queued in the outbox: {reason}");
        }
    }

    fn mark_stream_up(&self) {
        self.metrics.stream_up.set(1);
        self.kafka_progress.lock().record_success(now());
        if self.metrics.clear_errors() {
            tracing::info!("event stream available again");
        }
    }

    async fn confirm(
        &self,
        lease: &Lease,
        published: &[(OutboxPosition, ShardSet)],
    ) -> Result<(), StoreError> {
        if self.has_webhook_cursors() {
            if let Some(shards) = self.store.outbox_shards() {
                shards.mark_published(published).await?;
            } else if let Some((last, _)) = published.last() {
                self.kafka_progress.lock().position = last.0;
            }
            self.progressed.notify_one();
            return Ok(());
        }
        if let Some(shards) = self.store.outbox_shards()
            && published.iter().any(|row| row.1 != ShardSet::ALL)
        {
            return shards.confirm_shards(lease, published).await;
        }
        let places = published.iter().map(|row| row.0).collect();
        let confirm = Write::WithLease {
            lease: lease.clone(),
            write: Box::new(Write::ConfirmEvents { places }),
        };
        self.store.write(confirm).await.map(drop)
    }
}

pub(super) fn now() -> Millis {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |time| time.as_millis() as u64)
}
