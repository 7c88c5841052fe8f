//! Drives Raft's timers, and lets periodic work share their wake-ups.
//!
//! openraft checks its timers five times in each heartbeat interval. That is necessary only while an
//! election may be due, so its tick is otherwise disabled, and the leader triggers the heartbeats.
//! A *beat* is a round of heartbeats on the leader, and contact with the leader on a follower.

use std::time::Duration;

use openraft::ServerState;
use openraft::async_runtime::watch::WatchReceiver;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, timeout, timeout_at};

use super::node::Raft;
use crate::Settings;

pub struct Beat {
    heartbeat: Duration,
    /// A follower starts no election for this long after its last contact with a leader.
    lease: Duration,
    last: Mutex<Option<Instant>>,
    happened: Notify,
}

impl Beat {
    pub fn new(settings: &Settings) -> Beat {
        Beat {
            heartbeat: settings.heartbeat,
            lease: settings.election_max,
            last: Mutex::default(),
            happened: Notify::new(),
        }
    }

    /// Records a beat. Under load, most appends follow the last one too closely to count.
    pub(super) fn record(&self) {
        let (now, mut last) = (Instant::now(), self.last.lock());
        if last.is_none_or(|last| now - last >= self.heartbeat / 2) {
            *last = Some(now);
            self.happened.notify_waiters();
        }
    }

    /// Waits for about `interval`. A beat near its end determines the exact time.
    pub async fn sleep(&self, interval: Duration) {
        let (due, slack) = (Instant::now() + interval, interval.min(self.heartbeat) / 2);
        let beat = async {
            while Instant::now() < due - slack {
                self.happened.notified().await;
            }
        };
        let _ = timeout_at(due + slack, beat).await;
    }

    pub(super) async fn run(&self, raft: &Raft) {
        let mut is_ticking = true;
        loop {
            let state = raft.server_metrics().borrow_watched().state;
            let is_leader = state == ServerState::Leader;
            let lease_end = self.last.lock().map(|last| last + self.lease);
            let lease_end = lease_end.filter(|end| Instant::now() < *end && !is_leader);
            if is_ticking != (!is_leader && lease_end.is_none()) {
                is_ticking = !is_ticking;
                raft.runtime_config().tick(is_ticking);
            }
            if is_leader {
                // Fails only if Raft has stopped.
                let _ = raft.trigger().heartbeat().await;
                self.record();
                sleep(self.heartbeat).await;
            } else if let Some(end) = lease_end {
                // A transfer of leadership can make this node the leader at any time.
                let mut metrics = raft.server_metrics();
                let is_unchanged = metrics.borrow_and_update().state == state;
                let changed = async {
                    if is_unchanged && metrics.changed().await.is_err() {
                        std::future::pending().await
                    }
                };
                tokio::select! {
                    biased;
                    () = changed => {}
                    _ = timeout_at(end, self.happened.notified()) => {}
                }
            } else {
                let _ = timeout(self.heartbeat, self.happened.notified()).await;
            }
        }
    }
}
