//! Sends the outbox rows after a webhook's cursor, and advances the cursor with each response.

use meerkat_config::WebhookFormat;
use meerkat_storage::events::Event;
use meerkat_storage::outbox::ShardSet;
use meerkat_storage::{OutboxPosition, OutboxRow, StoreError};
use tokio::time::sleep;

use super::Webhook;
use super::delivery::batch_len;
use crate::events::Events;
use crate::events::relay::{BATCH_BYTES, BATCH_ROWS, RETRY_DELAY};

impl Events {
    /// Relays the outbox to one webhook. Only the main relay may call this.
    pub(in crate::events) async fn relay_to(&self, webhook: &Webhook) {
        let mut changes = self.settled.subscribe();
        loop {
            let settled = *changes.borrow_and_update();
            let cursor = OutboxPosition(self.webhook_progress(webhook).position);
            if settled <= cursor {
                // This fails only without a sender, which `self` owns.
                let _ = changes.changed().await;
            } else if let Err(error) = self.relay_rows(webhook, cursor, settled).await {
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
        let mut rows = self.store.outbox(cursor, BATCH_BYTES, BATCH_ROWS).await?;
        let end = rows.last().map_or(settled, |row| row.position.min(settled));
        rows.retain(|row| row.position <= end);
        let (events, positions) = webhook.format_rows(rows);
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
            match webhook.settings.format {
                WebhookFormat::Meerkat => {
                    let progress = &webhook.durable;
                    webhook.deliver_batch(batch, progress, &mut done).await;
                }
                WebhookFormat::Mongooseim => {
                    webhook.deliver_forms(batch).await;
                    done += batch.len();
                }
            }
        }
    }
}

impl Webhook {
    /// Returns the webhook's events in these rows, and the position of each event's row.
    fn format_rows(&self, rows: Vec<OutboxRow>) -> (Vec<Event>, Vec<OutboxPosition>) {
        let (mut events, mut positions) = (Vec::new(), Vec::new());
        for row in rows {
            let wants = |topic| self.wants(topic);
            let formatted = self
                .formatter
                .events(&row, ShardSet::ALL, wants, &mut events);
            if formatted.is_none() {
                let (webhook, position) = (self.name(), row.position.0);
                tracing::error!(webhook, position, "skipped a corrupt outbox row");
            }
            positions.resize(events.len(), row.position);
        }
        (events, positions)
    }
}
