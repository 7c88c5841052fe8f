//! Measures the outbox every second and updates the metrics and the store's size estimate. The
//! main relay also discards events that exceed the size or age limit. This continues while the
//! relay is blocked on an unavailable stream.

use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use meerkat_base::task::job;
use meerkat_storage::outbox::{OutboxLimits, WhenFull};
use meerkat_storage::{OutboxDeletion, OutboxSize, Write, WriteResult};
use tokio::time::{Instant, sleep};

use super::Events;
use super::relay::now;

const MIN_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The ratio of the pause to the duration of a measurement, so that measuring a large outbox takes
/// at most a twentieth of the time.
const PAUSE_FACTOR: u32 = 20;
const MAX_POLL_INTERVAL: Duration = Duration::from_secs(30);
/// The number of rows discarded per transaction.
const BATCH_ROWS: u32 = 256;

impl Events {
    pub(super) async fn enforce_limits(&self) {
        loop {
            let started = Instant::now();
            if let Some(stream) = &self.stream {
                let lost = stream.status().lost;
                self.metrics.lost_by_stream.set(lost as i64);
            }
            if let Ok(size) = self.store.outbox_size().await {
                self.report_size(&size);
                if self.excess_bytes(&size) > 0 || self.has_old(&size) {
                    self.discard(self.excess_bytes(&size)).await;
                }
            }
            pause_after(started).await;
        }
    }

    /// Updates the metrics of the sinks. It has its own pace, so that it never delays discarding.
    pub(super) async fn watch_backlogs(&self) {
        loop {
            let started = Instant::now();
            if (!self.webhooks.is_empty() || self.has_webhook_cursors())
                && let Ok(size) = self.store.outbox_size().await
                && let Err(error) = self.measure_sinks(&size).await
            {
                job::record_error(&error);
                tracing::debug!(%error, "failed to measure the backlogs of the sinks");
            }
            pause_after(started).await;
        }
    }

    fn report_size(&self, size: &OutboxSize) {
        let metrics = &self.metrics;
        metrics.outbox_rows.set(size.rows as i64);
        metrics.outbox_bytes.set(size.bytes as i64);
        let age = size.oldest.map_or(0, |oldest| now().saturating_sub(oldest));
        metrics.outbox_age_millis.set(age as i64);
        let full = size.bytes >= self.limits.max_bytes;
        if metrics.outbox_full.swap(full, Relaxed) != full && full {
            let consequence = match self.limits.when_full {
                WhenFull::Drop => "the oldest events are discarded",
                WhenFull::Wait => "messages are rejected with a temporary error",
            };
            tracing::error!(
                bytes = size.bytes,
                "the outbox is full (outbox.max_bytes): {consequence}"
            );
        }
    }

    /// Returns the number of bytes to discard: the excess plus a sixteenth of the limit, so that
    /// discarding does not run for every message.
    fn excess_bytes(&self, size: &OutboxSize) -> u64 {
        let OutboxLimits {
            max_bytes,
            when_full,
        } = self.limits;
        if when_full == WhenFull::Wait || size.bytes <= max_bytes {
            return 0;
        }
        size.bytes - max_bytes + max_bytes / 16
    }

    fn has_old(&self, size: &OutboxSize) -> bool {
        size.oldest
            .is_some_and(|oldest| oldest < self.oldest_kept())
    }

    fn oldest_kept(&self) -> u64 {
        self.expiry
            .now()
            .saturating_sub(self.max_age.as_millis() as u64)
    }

    /// Discards events in batches, so that no commit is delayed for long.
    async fn discard(&self, mut bytes: u64) {
        loop {
            let Some(lease) = self.main_lease() else {
                return;
            };
            let discard = Write::DiscardEvents {
                bytes,
                before: self.oldest_kept(),
                limit: BATCH_ROWS,
            };
            let deleted = match self
                .store
                .write(Write::WithLease {
                    lease,
                    write: Box::new(discard),
                })
                .await
            {
                Ok(WriteResult::Deleted(deleted)) => deleted,
                Ok(_) => return,
                Err(error) => {
                    job::record_error(&error);
                    return tracing::warn!(%error, "failed to discard events from the outbox");
                }
            };
            let OutboxDeletion {
                rows,
                events,
                bytes: deleted_bytes,
            } = deleted;
            if events > 0 {
                self.metrics.dropped.add(events);
                tracing::error!(
                    events,
                    bytes = deleted_bytes,
                    "discarded unpublished events from the outbox"
                );
            }
            bytes = bytes.saturating_sub(deleted_bytes);
            if rows < u64::from(BATCH_ROWS) {
                return;
            }
        }
    }
}

async fn pause_after(measurement: Instant) {
    let pause = measurement.elapsed() * PAUSE_FACTOR;
    sleep(pause.clamp(MIN_POLL_INTERVAL, MAX_POLL_INTERVAL)).await;
}
