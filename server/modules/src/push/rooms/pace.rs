//! Spreads a round's work over time, so that push takes a small share of a node however busy a room
//! is.
//!
//! If several messages arrived during a round, the room then pauses three times as long as the
//! round took, for at most 15 seconds.

use std::sync::Arc;
use std::time::Duration;

use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_telemetry::limit::LimitKind;
use tokio::time::{Instant, sleep};
use xmpp_core::BareJid;

use crate::push::Push;

/// A round pauses this long for each notification and each account, so that it sends at most 250
/// notifications a second.
const PER_NOTIFICATION: Duration = Duration::from_millis(4);
const PER_ACCOUNT: Duration = Duration::from_micros(50);
const SHORTEST_PAUSE: Duration = Duration::from_millis(20);
/// In a busy room the pause between rounds is this many times as long as a round.
const BUSY_PAUSE_FACTOR: u32 = 3;
const LONGEST_BUSY_PAUSE: Duration = Duration::from_secs(15);
/// Total time that a round waits for the database, or for space among the pending notifications.
const TIMEOUT: Duration = Duration::from_mins(10);
const RETRY: Duration = Duration::from_secs(1);

pub struct Pace {
    spent: Duration,
    /// The part of `spent` that has not been slept yet.
    debt: Duration,
    deadline: Instant,
    /// Accounts and devices that were not notified.
    pub dropped: usize,
}

impl Pace {
    pub fn new() -> Pace {
        Pace {
            spent: Duration::ZERO,
            debt: Duration::ZERO,
            deadline: Instant::now() + TIMEOUT,
            dropped: 0,
        }
    }

    pub async fn notified(&mut self) {
        self.spend(PER_NOTIFICATION).await;
    }

    /// Pauses before the next round. `is_busy` means that messages arrive faster than rounds
    /// complete. The devices have then already been notified of the room's activity, and continuous
    /// notifications would only drain their batteries.
    pub async fn finish(self, is_busy: bool) {
        let busy = if is_busy {
            LONGEST_BUSY_PAUSE.min(self.spent * BUSY_PAUSE_FACTOR)
        } else {
            Duration::ZERO
        };
        if self.debt + busy >= PER_NOTIFICATION {
            sleep(self.debt + busy).await;
        }
    }

    async fn spend(&mut self, time: Duration) {
        self.spent += time;
        self.debt += time;
        if self.debt >= SHORTEST_PAUSE {
            sleep(std::mem::take(&mut self.debt)).await;
        }
    }

    /// Returns the account, if it is local and has a registration.
    pub async fn find(&mut self, jid: &BareJid, router: &Router) -> Option<Arc<AccountInfo>> {
        if !router.is_served(jid.domain()) {
            return None;
        }
        self.spend(PER_ACCOUNT).await;
        loop {
            match router.accounts().find(jid).get().await {
                Ok(account) => return account.filter(|account| !account.push.is_empty()),
                Err(_) if self.wait().await => {}
                Err(_) => return None,
            }
        }
    }

    /// Waits until a notification can be queued, and returns false on timeout. Room messages are
    /// not in an offline queue, so `recover.rs` could not recover a dropped notification.
    pub async fn wait_for_capacity(
        &mut self,
        push: &Push,
        jid: &BareJid,
        registration: u64,
        router: &Router,
    ) -> bool {
        let is_full = || push.is_full(router) && !push.pending.has(jid, registration);
        if is_full() {
            router.metrics().limit_reached(LimitKind::Due);
        }
        while is_full() {
            if !self.wait().await {
                return false;
            }
        }
        true
    }

    /// Sleeps before a retry. Returns false, and counts the recipient as dropped, if the round has
    /// timed out.
    async fn wait(&mut self) -> bool {
        if Instant::now() >= self.deadline {
            self.dropped += 1;
            return false;
        }
        sleep(RETRY).await;
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn seconds_of_round(notifications: usize, is_busy: bool) -> f64 {
        let started = Instant::now();
        let mut pace = Pace::new();
        for _ in 0..notifications {
            pace.notified().await;
        }
        pace.finish(is_busy).await;
        started.elapsed().as_secs_f64()
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_large_and_busy_room_pauses_noticeably() {
        assert_eq!(seconds_of_round(5, true).await, 0.08);
        assert_eq!(seconds_of_round(1_000, false).await, 4.0);
        assert_eq!(seconds_of_round(1_000, true).await, 16.0);
        assert_eq!(seconds_of_round(10_000, true).await, 55.0);
    }
}
