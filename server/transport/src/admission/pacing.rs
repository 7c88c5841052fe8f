//! Paces the `accept` calls of a listener. Connections that are not accepted yet wait in the
//! kernel's backlog, where they cost the server nothing.

use std::cell::Cell;
use std::sync::Arc;

use meerkat_base::memory_pressure::{MemoryPressure, REFUSAL_GRACE};
use meerkat_base::rate_limit::token_bucket::{Rate, TokenBucket};
use meerkat_config::Limit;
use meerkat_telemetry::limit::LimitKind;
use meerkat_telemetry::metrics::Metrics;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{sleep_until, timeout};

/// The number of new connections that a listener serves at a time while logins are refused. Even a
/// refusal takes memory, for the TLS handshake and until the client has read the error.
const REFUSAL_SLOTS: usize = 64;

/// The rate limit for a listener's new connections, and their limit under memory pressure.
pub struct AcceptPacing {
    bucket: TokenBucket,
    refusals: Arc<Semaphore>,
    pressure: Arc<MemoryPressure>,
    metrics: Arc<Metrics>,
}

impl AcceptPacing {
    /// Allows `per_second` connections per second, and as many in a burst.
    pub fn new(
        per_second: Limit,
        pressure: Arc<MemoryPressure>,
        metrics: Arc<Metrics>,
    ) -> AcceptPacing {
        let rate = per_second.at_most().map(|per_second| Rate {
            per_second,
            burst: per_second,
        });
        AcceptPacing {
            bucket: TokenBucket::new(rate),
            refusals: Arc::new(Semaphore::new(REFUSAL_SLOTS)),
            pressure,
            metrics,
        }
    }

    /// Waits until one more connection may be served. Returns a slot if logins are refused.
    pub(crate) async fn next_turn(&mut self) -> Option<RefusalSlot> {
        if let Some(until) = self.bucket.take(1) {
            self.metrics.limit_reached(LimitKind::ConnectionsPerSecond);
            sleep_until(until).await;
        }
        if !self.pressure.refuses_logins() {
            return None;
        }
        tokio::select! {
            permit = self.refusals.clone().acquire_owned() => permit.ok().map(RefusalSlot),
            () = self.pressure.until(|pressure| !pressure.refuses_logins()) => None,
        }
    }
}

/// The right to serve one new connection while logins are refused.
pub(crate) struct RefusalSlot(OwnedSemaphorePermit);

tokio::task_local! {
    /// The slot of the connection that the current task serves.
    static SLOT: Cell<Option<OwnedSemaphorePermit>>;
}

impl RefusalSlot {
    /// Releases the slot of the current task's connection, if it has one. Call it when the
    /// connection belongs to an existing session, or its refusal is certain to be immediate.
    pub(crate) fn release_current() {
        let _ = SLOT.try_with(Cell::take);
    }

    /// Serves a connection. The slot is released early if the connection outlasts a refusal, as an
    /// upload does.
    pub(crate) async fn serve(self, connection: impl Future<Output = ()>) {
        let mut connection = Box::pin(connection);
        let refusal = timeout(2 * REFUSAL_GRACE, &mut connection);
        let is_over = SLOT.scope(Cell::new(Some(self.0)), refusal).await.is_ok();
        if !is_over {
            connection.await;
        }
    }
}

#[cfg(test)]
mod tests {
    use meerkat_base::task::Task;
    use tokio::time::Instant;

    use super::*;

    /// Returns how long a connection that never ends keeps its slot.
    async fn slot_held_for(on_start: fn()) -> std::time::Duration {
        let slots = Arc::new(Semaphore::new(1));
        let slot = RefusalSlot(slots.clone().acquire_owned().await.unwrap());
        let start = Instant::now();
        Task::isolated("test").spawn(slot.serve(async move {
            on_start();
            std::future::pending::<()>().await;
        }));
        drop(slots.acquire().await);
        start.elapsed()
    }

    #[tokio::test(start_paused = true)]
    async fn long_poll_releases_its_slot_at_once() {
        assert_eq!(slot_held_for(|| ()).await, 2 * REFUSAL_GRACE);
        assert!(slot_held_for(RefusalSlot::release_current).await.is_zero());
    }
}
