//! Sends the outbox rows after a webhook's cursor, and advances the cursor with each response.

use std::sync::atomic::Ordering::Relaxed;

use meerkat_base::task::job;
use meerkat_config::WebhookFormat;
use meerkat_storage::events::Event;
use meerkat_storage::outbox::ShardSet;
use meerkat_storage::{OutboxPosition, OutboxRow, StoreError};
use tokio::time::{sleep, timeout_at};

use super::Webhook;
use super::delivery::batch_len;
use super::form_queue::FormQueue;
use crate::events::Events;
use crate::events::relay::{BATCH_BYTES, BATCH_ROWS, RETRY_DELAY};
use crate::events::removed::{RemovalWatch, RemovedMessages, WatchedMessages};

impl Events {
    /// Relays the outbox to one webhook. Only the main relay may call this.
    pub(in crate::events) async fn relay_to(&self, webhook: &Webhook) {
        match webhook.settings.format {
            WebhookFormat::Meerkat => self.relay_batches(webhook).await,
            WebhookFormat::Mongooseim => self.relay_forms(webhook).await,
        }
    }

    async fn relay_batches(&self, webhook: &Webhook) {
        let mut changes = self.settled.subscribe();
        loop {
            let settled = *changes.borrow_and_update();
            let cursor = OutboxPosition(self.webhook_progress(webhook).position);
            if settled <= cursor {
                // This fails only without a sender, which `self` owns.
                let _ = changes.changed().await;
            } else if let Err(error) = self.relay_rows(webhook, cursor, settled).await {
                job::record_error(&error);
                tracing::debug!(%error, webhook = webhook.name(), "failed to read the outbox");
                sleep(RETRY_DELAY).await;
            }
        }
    }

    async fn relay_rows(
        &self,
        webhook: &Webhook,
        cursor: OutboxPosition,
        settled: OutboxPosition,
    ) -> Result<(), StoreError> {
        let (rows, mut removed, end) = self.settled_rows(webhook, cursor, settled).await?;
        let (mut events, positions) = webhook.format_rows(&rows, &removed).await;
        let mut done = 0;
        loop {
            // The cursor stays before a row until all of its events are delivered.
            let passed = positions.get(done).map_or(end.0, |next| next.0 - 1);
            webhook.durable.lock().position = passed;
            self.progressed.notify_one();
            let rest = &events[done..];
            if rest.is_empty() {
                // Other sinks share this task, and the memory store never yields.
                tokio::task::yield_now().await;
                return Ok(());
            }
            let batch = &rest[..batch_len(rest)];
            let (progress, batch_end) = (&webhook.durable, done + batch.len());
            let watch = RemovalWatch {
                store: &*self.store,
                messages: WatchedMessages::Rows(&rows),
                known: &removed,
            };
            webhook
                .deliver_batch(batch, progress, Some(&watch), &mut done)
                .await;
            if done < batch_end {
                removed = RemovedMessages::read(&*self.store, &rows).await?;
                let (emptied, new_positions) = webhook.format_rows(&rows, &removed).await;
                // A change of the served domains can select other events, so start at the cursor.
                if new_positions != positions {
                    return Ok(());
                }
                events = emptied;
            }
        }
    }

    /// Reads ahead of the cursor, which stays before the oldest undelivered form.
    async fn relay_forms(&self, webhook: &Webhook) {
        let mut changes = self.settled.subscribe();
        let mut queue = FormQueue::new(webhook);
        let mut read = OutboxPosition(0);
        loop {
            let settled = *changes.borrow_and_update();
            if queue.first_position().is_none() {
                read = OutboxPosition(self.webhook_progress(webhook).position);
            }
            if !queue.send_round().await {
                if settled <= read || queue.is_full() {
                    if let Some(retry) = queue.next_retry() {
                        let _ = timeout_at(retry, changes.changed()).await;
                    } else {
                        let _ = changes.changed().await;
                    }
                    continue;
                }
                match self.settled_rows(webhook, read, settled).await {
                    Ok((rows, removed, end)) => {
                        let (events, positions) = webhook.format_rows(&rows, &removed).await;
                        for (event, position) in events.into_iter().zip(positions) {
                            queue.push(event, position);
                        }
                        read = end;
                    }
                    Err(error) => {
                        let name = webhook.name();
                        job::record_error(&error);
                        tracing::debug!(%error, webhook = name, "failed to read the outbox");
                        sleep(RETRY_DELAY).await;
                    }
                }
            }
            let passed = queue.first_position().map_or(read.0, |next| next.0 - 1);
            webhook.durable.lock().position = passed;
            self.progressed.notify_one();
            tokio::task::yield_now().await;
        }
    }

    /// Returns the next rows, their removed messages, and the position up to which they cover the
    /// outbox.
    async fn settled_rows(
        &self,
        webhook: &Webhook,
        after: OutboxPosition,
        settled: OutboxPosition,
    ) -> Result<(Vec<OutboxRow>, RemovedMessages, OutboxPosition), StoreError> {
        let mut rows = self.store.outbox(after, BATCH_BYTES, BATCH_ROWS).await?;
        let end = rows.last().map_or(settled, |row| row.position.min(settled));
        rows.retain(|row| row.position <= end);
        let is_delayed = webhook.is_delayed.swap(false, Relaxed);
        let removed = RemovedMessages::read_if_late(&*self.store, &rows, is_delayed).await?;
        Ok((rows, removed, end))
    }
}

impl Webhook {
    /// Returns the webhook's events in these rows, and the position of each event's row.
    async fn format_rows(
        &self,
        rows: &[OutboxRow],
        removed: &RemovedMessages,
    ) -> (Vec<Event>, Vec<OutboxPosition>) {
        let (mut events, mut positions) = (Vec::new(), Vec::new());
        for row in rows {
            let wants = |topic, owner: &str| self.wants(topic, owner);
            let formatted = self
                .formatter
                .events(removed, row, ShardSet::ALL, wants, &mut events);
            if formatted.is_none() {
                let (webhook, position) = (self.name(), row.position.0);
                tracing::error!(webhook, position, "skipped a corrupt outbox row");
            }
            positions.resize(events.len(), row.position);
            // The same task renews the lease.
            tokio::task::yield_now().await;
        }
        (events, positions)
    }
}
