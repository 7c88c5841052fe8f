//! Terminates PostgreSQL backends that wait for a dead client (delivery: no-stall).
//!
//! No PostgreSQL timeout covers a backend that has executed a statement and waits for the rest of
//! its request, and such a backend keeps its locks. When a node's statement is slow, its monitor
//! therefore terminates such backends: the node's own, which indicate a half-open connection, and
//! those that block any node. Terminating a backend that waits for its client is always safe,
//! because the client sees a lost connection and looks up the outcome. A backend that waits for a
//! synchronous standby is never terminated, since its commit would become visible without being
//! replicated.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use sqlx::postgres::PgConnection;

/// A statement that takes longer is reported, and a backend that waits this long for its client is
/// stalled.
pub const STALL: Duration = Duration::from_millis(1500);

/// Terminates stalled backends. Returns them, and those of `$1` that no longer exist.
const TERMINATE: &str = "WITH own AS MATERIALIZED (
        SELECT pid, wait_event_type, wait_event, state_change FROM pg_stat_activity
        WHERE datname = current_database() AND usename = session_user AND application_name = 'meerkat'
    ), stalled AS MATERIALIZED (
        SELECT pid FROM own
        WHERE wait_event_type = 'Client' AND state_change < clock_timestamp() - $2 * interval '1 second'
            AND (pid = ANY ($1) AND wait_event = 'ClientRead'
                OR pid IN (SELECT unnest(pg_blocking_pids(pid)) FROM own WHERE wait_event_type = 'Lock'))
    )
    SELECT pid FROM stalled WHERE pg_terminate_backend(pid)
    UNION ALL SELECT pid FROM unnest($1) AS pid WHERE pid NOT IN (SELECT pid FROM pg_stat_activity)";

/// The backends for which this node has been waiting longer than [`STALL`], and whether each was
/// found broken.
#[derive(Default)]
pub struct Stalls(Mutex<HashMap<i32, Arc<AtomicBool>>>);

/// Registers one slow statement until this is dropped.
pub struct Report<'a> {
    stalls: &'a Stalls,
    pid: i32,
    is_broken: Arc<AtomicBool>,
}

impl Stalls {
    pub fn report(&self, pid: i32) -> Report<'_> {
        let is_broken = Arc::<AtomicBool>::default();
        self.0.lock().insert(pid, is_broken.clone());
        Report {
            stalls: self,
            pid,
            is_broken,
        }
    }

    /// Terminates stalled backends. Does nothing unless a statement is slow.
    pub async fn resolve(&self, connection: &mut PgConnection) -> Result<(), sqlx::Error> {
        let reported = self.0.lock().clone();
        if reported.is_empty() {
            return Ok(());
        }
        let pids: Vec<i32> = reported.keys().copied().collect();
        let terminate = sqlx::query_scalar::<_, i32>(TERMINATE)
            .bind(pids)
            .bind(STALL.as_secs_f64());
        for pid in terminate.fetch_all(connection).await? {
            match reported.get(&pid) {
                Some(is_broken) => {
                    tracing::warn!(pid, "dropped a half-open database connection");
                    is_broken.store(true, Ordering::Relaxed);
                }
                None => {
                    tracing::warn!(
                        pid,
                        "terminated a stalled database backend that blocked other writes"
                    )
                }
            }
        }
        Ok(())
    }
}

impl Report<'_> {
    pub fn is_broken(&self) -> bool {
        self.is_broken.load(Ordering::Relaxed)
    }
}

impl Drop for Report<'_> {
    fn drop(&mut self) {
        self.stalls.0.lock().remove(&self.pid);
    }
}
