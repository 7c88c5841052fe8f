//! Stores the cursors (`cursors.rs`), deletes the rows that all sinks have passed, and determines
//! how far a cursor may advance.

use std::time::Duration;

use meerkat_base::task::job;
use meerkat_config::KAFKA_SINK;
use meerkat_storage::records::{decode, encode};
use meerkat_storage::{Job, Lease, OutboxPosition, StoreError, Write};
use tokio::time::{Instant, sleep, timeout};

use super::Events;
use super::cursors::{Cursors, SinkProgress};
use super::relay::RETRY_DELAY;

const COLLECTION: &str = "outbox";
const KEY: &str = "cursors";
/// The minimum time between two writes of the cursors. A crash repeats the events of this period.
const MIN_SYNC_INTERVAL: Duration = Duration::from_millis(200);
const MAX_SYNC_INTERVAL: Duration = Duration::from_secs(1);
/// The maximum number of attempts for an update that conflicts with those of other nodes.
const ATTEMPTS: usize = 8;
/// The time for which a cluster keeps the backlog of a sink that no running node has. It covers the
/// restart of the only node that has a new webhook so far.
const UNCLAIMED_GRACE: Duration = Duration::from_mins(1);
/// The number of rows deleted per transaction.
const DELETED_ROWS: u32 = 256;
const WRITERS_TIMEOUT: Duration = Duration::from_secs(30);

impl Events {
    /// Keeps this node's view of the cursors current, and stores the main relay's progress.
    pub(super) async fn keep_cursors(&self) {
        loop {
            if let Err(error) = self.sync_cursors().await {
                job::record_error(&error);
                tracing::debug!(%error, "failed to read or update the cursors of the outbox");
            }
            sleep(MIN_SYNC_INTERVAL).await;
            let _ = timeout(MAX_SYNC_INTERVAL, self.progressed.notified()).await;
        }
    }

    /// Reads the stored cursors, and writes them back if this node has changes.
    pub(super) async fn sync_cursors(&self) -> Result<(), StoreError> {
        let mut marked = self.unclaimed.lock().await;
        let sinks = self.durable_sinks();
        let names: Vec<&str> = sinks.iter().map(|(name, _)| *name).collect();
        let grace = if self.store.is_shared() {
            UNCLAIMED_GRACE
        } else {
            Duration::ZERO
        };
        for _ in 0..ATTEMPTS {
            let expected = self.store.shared_item(COLLECTION, KEY).await?;
            let stored: Option<Cursors> = expected.as_deref().map(decode).transpose()?;
            let stored = stored.unwrap_or_default();
            let mut cursors = stored.clone();
            cursors.claim(&names, self.start_position);
            let mut removed = Vec::new();
            if self.main_lease().is_some() {
                for (name, progress) in &sinks {
                    if let Some(sink) = cursors.0.get_mut(*name) {
                        sink.merge(progress);
                    }
                }
                self.update_kafka_cursor(&mut cursors).await?;
                removed = cursors.remove_unclaimed(&names, &mut marked, Instant::now(), grace);
            } else {
                marked.clear();
            }
            if cursors != stored {
                let swap = Write::SwapSharedItem {
                    collection: COLLECTION.to_owned(),
                    key: KEY.to_owned(),
                    expected,
                    value: encode(&cursors),
                };
                match self.store.write(swap).await {
                    Err(StoreError::Conflict(_)) => continue,
                    written => drop(written?),
                }
            }
            for sink in removed {
                tracing::warn!(
                    sink,
                    "removed the queue of a sink that is no longer configured"
                );
            }
            self.cursors
                .send_if_modified(|known| std::mem::replace(known, cursors) != *known);
            return Ok(());
        }
        Err(StoreError::value_changed(COLLECTION, KEY))
    }

    /// Returns the names of this node's sinks that read the outbox, with their unstored progress.
    fn durable_sinks(&self) -> Vec<(&str, SinkProgress)> {
        let kafka = self.stream.as_ref();
        let kafka = kafka.map(|_| (KAFKA_SINK, self.kafka_progress.lock().clone()));
        let webhooks = self.webhooks.iter().filter(|webhook| webhook.is_durable());
        let webhooks = webhooks.map(|webhook| (webhook.name(), webhook.durable.lock().clone()));
        kafka.into_iter().chain(webhooks).collect()
    }

    /// Moves Kafka's cursor over the rows whose shards are all published. Removes the cursor when
    /// Kafka is the only sink again, and the rows that were kept for webhooks are deleted.
    async fn update_kafka_cursor(&self, cursors: &mut Cursors) -> Result<(), StoreError> {
        let has_webhooks = cursors.has_webhooks();
        let Some(kafka) = cursors.0.get_mut(KAFKA_SINK) else {
            return Ok(());
        };
        let position = OutboxPosition(kafka.position);
        let settled = *self.settled.borrow();
        if !has_webhooks {
            if self.store.outbox_positions(position, 1).await?.is_empty() {
                cursors.0.remove(KAFKA_SINK);
            }
        } else if let Some(shards) = self.store.outbox_shards()
            && position < settled
        {
            let unpublished = shards.first_unpublished(position).await?;
            kafka.position = unpublished.map_or(settled.0, |first| settled.0.min(first.0 - 1));
        }
        Ok(())
    }

    /// Returns the stored progress of a sink, merged with this node's. Returns `None` if the sink
    /// has no cursor.
    pub(super) fn progress_of(&self, name: &str, own: &SinkProgress) -> Option<SinkProgress> {
        let mut progress = self.cursors.borrow().0.get(name)?.clone();
        progress.merge(own);
        Some(progress)
    }

    pub(super) fn has_webhook_cursors(&self) -> bool {
        self.cursors.borrow().has_webhooks()
    }

    pub(super) fn main_lease(&self) -> Option<Lease> {
        let lease = self.lease.lock().clone();
        lease.filter(|lease| lease.job == Job::Outbox)
    }

    /// Deletes the rows that all stored cursors have passed.
    pub(super) async fn delete_processed(&self, lease: &Lease) {
        let mut cursors = self.cursors.subscribe();
        let mut deleted = OutboxPosition(0);
        loop {
            let lowest = cursors.borrow_and_update().lowest();
            if lowest <= deleted {
                // This fails only without a sender, which `self` owns.
                let _ = cursors.changed().await;
            } else if let Err(error) = self.delete_up_to(lease, lowest).await {
                job::record_error(&error);
                tracing::debug!(%error, "failed to delete processed rows from the outbox");
                sleep(RETRY_DELAY).await;
            } else {
                deleted = lowest;
            }
        }
    }

    async fn delete_up_to(&self, lease: &Lease, up_to: OutboxPosition) -> Result<(), StoreError> {
        loop {
            let places = self.store.outbox_positions(up_to, DELETED_ROWS).await?;
            let count = places.len();
            if count > 0 {
                let delete = Write::WithLease {
                    lease: lease.clone(),
                    write: Box::new(Write::ConfirmEvents { places }),
                };
                self.store.write(delete).await?;
            }
            if count < DELETED_ROWS as usize {
                return Ok(());
            }
        }
    }

    /// Advances the settled position, up to which no further row can appear.
    pub(super) async fn follow_outbox(&self) {
        let mut cursors = self.cursors.subscribe();
        loop {
            // This fails only without a sender, which `self` owns.
            let _ = cursors.wait_for(Cursors::has_webhooks).await.map(drop);
            if let Err(error) = self.settle().await {
                job::record_error(&error);
                tracing::debug!(%error, "failed to read the end of the outbox");
                sleep(RETRY_DELAY).await;
            }
            self.wait_for_rows().await;
        }
    }

    async fn settle(&self) -> Result<(), StoreError> {
        let end = self.store.outbox_end().await?;
        let settled = *self.settled.borrow();
        if end <= settled {
            return Ok(());
        }
        if let Some(shards) = self.store.outbox_shards() {
            let Ok(ended) = timeout(WRITERS_TIMEOUT, shards.wait_for_writers()).await else {
                tracing::warn!("webhooks are delayed by an open transaction on the outbox table");
                return Ok(());
            };
            ended?;
        }
        self.settled.send_replace(end);
        Ok(())
    }
}
