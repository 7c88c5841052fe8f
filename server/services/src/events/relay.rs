//! The relay: what is in the outbox goes to the stream in its order, and is deleted when it arrived.
//!
//! One server does it, by lease. It reads the oldest rows, sends their events, waits for the outcome of each, and
//! deletes exactly these rows; whatever dies in between, the rows are there, and are sent again. So each event
//! arrives at least once, and of one key none arrives for the first time behind a later one.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use meerkat_base::time::Millis;
use meerkat_base::topic::Topic;
use meerkat_storage::events::{Event, EventBatch};
use meerkat_storage::{Job, Lease, OutboxPosition, OutboxRow, StoreError, Write};
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::Events;

/// How long the lease is taken for, and how often it is renewed.
const LEASE: Duration = Duration::from_secs(10);
const RENEW_EVERY: Duration = Duration::from_secs(3);
/// One batch: so much of the outbox at a time.
const BATCH_BYTES: u64 = 2 << 20;
const BATCH_ROWS: u32 = 1_024;
/// Other servers' rows are found by looking.
const LOOK_EVERY: Duration = Duration::from_millis(250);
/// A commit's row waits so long for others.
const GATHER: Duration = Duration::from_millis(20);
/// What was refused is tried again.
const AGAIN_AFTER: Duration = Duration::from_secs(1);
/// A stream that has not answered for so long is said to be away.
const AWAY_AFTER: Duration = Duration::from_secs(3);

/// Why a turn ended.
enum Turn {
    /// Everything is sent.
    Idle,
    Busy,
    /// The lease is another's.
    Lost,
    Failed,
}

/// What the event stream took of a batch.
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
                    self.relay_under(&lease).await;
                    *self.lease.lock() = None;
                }
                Ok(None) => {}
                Err(error) => tracing::debug!(%error, "The outbox cannot be leased"),
            }
            sleep(AGAIN_AFTER).await;
        }
    }

    /// Until the lease is lost.
    async fn relay_under(&self, lease: &Lease) {
        let mut renew_at = Instant::now() + RENEW_EVERY;
        loop {
            if Instant::now() >= renew_at {
                if !self.renew(lease).await {
                    return;
                }
                renew_at = Instant::now() + RENEW_EVERY;
            }
            match self.turn(lease, &mut renew_at).await {
                Turn::Idle => {
                    let _ = timeout(LOOK_EVERY, self.store.outbox_filled()).await;
                    sleep(GATHER).await;
                }
                Turn::Busy => {}
                Turn::Lost => return,
                Turn::Failed => sleep(AGAIN_AFTER).await,
            }
        }
    }

    /// False: it is lost, or may be.
    async fn renew(&self, lease: &Lease) -> bool {
        match self.store.lease(Job::Outbox, &self.holder, LEASE).await {
            Ok(Some(renewed)) => renewed.epoch == lease.epoch,
            Ok(None) => false,
            Err(error) => {
                tracing::debug!(%error, "The outbox's lease cannot be renewed");
                false
            }
        }
    }

    async fn turn(&self, lease: &Lease, renew_at: &mut Instant) -> Turn {
        let rows = match self
            .store
            .outbox(OutboxPosition(0), BATCH_BYTES, BATCH_ROWS)
            .await
        {
            Ok(rows) if rows.is_empty() => return Turn::Idle,
            Ok(rows) => rows,
            Err(error) => {
                tracing::debug!(%error, "The outbox cannot be read");
                return Turn::Failed;
            }
        };
        let places: Vec<OutboxPosition> = rows.iter().map(|row| row.place).collect();
        let mut batch = self.batch(rows);
        loop {
            match self.deliver(&mut batch, lease, renew_at).await {
                Sent::All => break,
                Sent::Some => sleep(AGAIN_AFTER).await,
                Sent::LeaseLost => return Turn::Lost,
            }
        }
        self.delete(lease, places).await
    }

    fn batch(&self, rows: Vec<OutboxRow>) -> EventBatch {
        let mut events: Vec<Event> = Vec::new();
        for row in rows {
            if self
                .formatter
                .events(&row, |topic: Topic| self.stream.takes(topic), &mut events)
                .is_none()
            {
                // Nothing can be made of it by anybody: it must not be in the way of the others.
                tracing::error!(
                    place = row.place.0,
                    "A row of the outbox is garbled, and is left out"
                );
                self.metrics.dropped.add(1);
            }
        }
        let mut batch = EventBatch::default();
        let most_bytes = self.stream.max_event_bytes();
        // Long addresses alone may come to more, where events are to be small.
        let fits = |event: &Event| event.key.len() + event.payload.len() <= most_bytes;
        let (events, too_large): (Vec<Event>, Vec<Event>) = events.into_iter().partition(fits);
        self.left_out(too_large.len() as u64);
        events.into_iter().for_each(|event| batch.push(event));
        batch
    }

    fn left_out(&self, events: u64) {
        if events > 0 {
            tracing::error!(
                events,
                "Events were left out: the event stream takes none so large"
            );
            self.metrics.dropped.add(events);
        }
    }

    /// Sends the events that have not arrived.
    async fn deliver(&self, batch: &mut EventBatch, lease: &Lease, renew_at: &mut Instant) -> Sent {
        let before = batch.pending().count() as u64;
        if before == 0 {
            return Sent::All;
        }
        let begun = Instant::now();
        self.metrics.produced.add(before);
        let outcome = {
            let mut publishing = self.stream.publish(batch);
            let mut away_at = begun + AWAY_AFTER;
            loop {
                tokio::select! {
                    biased;
                    outcome = &mut publishing => break outcome,
                    () = sleep_until(*renew_at) => {
                        // Dropped, the stream gives up what it has not sent.
                        if !self.renew(lease).await {
                            return Sent::LeaseLost;
                        }
                        *renew_at = Instant::now() + RENEW_EVERY;
                    }
                    () = sleep_until(away_at) => {
                        away_at += AWAY_AFTER;
                        self.mark_stream_down();
                    }
                }
            }
        };
        let left = batch.pending().count() as u64;
        let left_out = batch.take_left_out();
        self.left_out(left_out);
        self.metrics.confirmed.add(before - left - left_out);
        self.metrics.failed.add(left);
        match outcome {
            Ok(()) => {
                self.metrics
                    .publish_duration
                    .observe_duration(begun.elapsed());
                self.mark_stream_up();
                Sent::All
            }
            Err(why) => {
                self.complain(&why);
                Sent::Some
            }
        }
    }

    fn mark_stream_down(&self) {
        let status = self.stream.status();
        self.complain(
            &status
                .trouble
                .unwrap_or_else(|| format!("{} does not answer", status.place)),
        );
    }

    /// Once for each trouble.
    fn complain(&self, why: &str) {
        self.metrics.stream_up.set(0);
        if self.metrics.record_trouble(why) {
            tracing::error!("The event stream takes nothing, and events wait in the outbox: {why}");
        }
    }

    fn mark_stream_up(&self) {
        self.metrics.stream_up.set(1);
        if self.metrics.clear_troubles() {
            tracing::info!("The event stream takes events again");
        }
    }

    async fn delete(&self, lease: &Lease, places: Vec<OutboxPosition>) -> Turn {
        let confirm = Write::Under {
            lease: lease.clone(),
            write: Box::new(Write::ConfirmEvents { places }),
        };
        match self.store.write(confirm).await {
            Ok(_) => Turn::Busy,
            Err(StoreError::Conflict(_)) => Turn::Lost,
            Err(error) => {
                tracing::debug!(%error, "What the event stream has cannot be deleted from the outbox");
                Turn::Failed
            }
        }
    }
}

pub(super) fn now() -> Millis {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |time| time.as_millis() as u64)
}
