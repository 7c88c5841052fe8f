//! Recovers notifications that were lost with a node or dropped on overflow, from the offline
//! queues.
//!
//! A node that stops in an orderly way hands over its accounts with pending notifications. After a
//! crash any account may be affected, and the node that has been up the longest scans them all.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::{JobBuilder, NextStep, StepResult, Worker};
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_storage::push::PushRecord;
use meerkat_storage::{AccountNumber, StoreError};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep};
use xmpp_core::{BareJid, Stanza};

use super::summary::{Notification, Priority};
use super::{MAX_CONCURRENT_LOOKUPS, Push};

/// Older messages do not trigger a notification.
const RECENT: Millis = 3_600_000;
/// Number of messages per account read at a time.
const PAGE: usize = 100;
/// Time for devices to reconnect on their own, and for nodes to agree on which of them are up.
const SETTLE_DELAY: Duration = Duration::from_secs(2);
const RETRY_DELAY: Duration = Duration::from_mins(1);
/// How long a node that left a scan to another one takes it over if that one stops.
const TAKEOVER_PERIOD: Duration = Duration::from_mins(1);
/// Maximum accounts that have been handed over and are not recovered yet.
const MAX_HANDED_OVER: usize = 65_536;

/// The requests to look for lost notifications.
#[derive(Default)]
pub struct Recovery {
    requested: Notify,
    state: Mutex<RecoveryState>,
}

#[derive(Default)]
struct RecoveryState {
    requested: Work,
    is_working: bool,
    /// The time at which this node last left a scan to another one.
    deferred: Option<Instant>,
    /// This node has listed its own unfinished work, and can accept no more.
    is_stopping: bool,
}

#[derive(Default)]
struct Work {
    /// A node has crashed, or this one has started.
    after_crash: bool,
    /// This node has dropped notifications, so it scans whether or not it is its turn.
    has_overflowed: bool,
    handed_over: Vec<BareJid>,
}

impl Recovery {
    /// Schedules a scan after another node has crashed.
    pub(super) fn after_crash(&self) {
        self.request(|state| state.requested.after_crash = true);
    }

    /// Reconsiders a recent crash after another node has left. That node may have been the one to
    /// scan, and may have stopped before it learned of the crash.
    pub(super) fn after_node_down(&self) {
        let deferred = self.state.lock().deferred;
        if deferred.is_some_and(|time| time.elapsed() < TAKEOVER_PERIOD) {
            self.after_crash();
        }
    }

    pub(super) fn after_overflow(&self) {
        self.request(|state| state.requested.has_overflowed = true);
    }

    /// Schedules the recovery of a stopping node's accounts. Returns `false` if they are refused.
    pub(super) fn take_over(&self, accounts: &[BareJid]) -> bool {
        self.request(|state| {
            let handed_over = &mut state.requested.handed_over;
            let is_accepted =
                !state.is_stopping && handed_over.len() + accounts.len() <= MAX_HANDED_OVER;
            if is_accepted {
                handed_over.extend_from_slice(accounts);
            }
            is_accepted
        })
    }

    fn request<T>(&self, change: impl FnOnce(&mut RecoveryState) -> T) -> T {
        let result = change(&mut self.state.lock());
        self.requested.notify_one();
        result
    }

    fn begin_work(&self) -> Work {
        let mut state = self.state.lock();
        state.is_working = true;
        std::mem::take(&mut state.requested)
    }

    /// Returns whether this node must scan all accounts.
    fn claim_scan(&self, work: &Work, router: &Arc<Router>) -> bool {
        if work.has_overflowed {
            return true;
        }
        if !work.after_crash {
            return false;
        }
        // The lock is held, so that `after_node_down` sees the decision for an earlier departure.
        let mut state = self.state.lock();
        let is_own_turn = router.peers().is_longest_up();
        state.deferred = (!is_own_turn).then(Instant::now);
        is_own_turn
    }
}

struct RecoveryJob {
    push: Arc<Push>,
    /// The work in progress, whether it includes a scan, and the time of the newest message to recover.
    unfinished: Option<(Work, bool, Millis)>,
}

impl Worker<Router> for RecoveryJob {
    async fn step(&mut self, router: &Arc<Router>) -> StepResult {
        let recovery = &self.push.recovery;
        let (work, scans, until) = match self.unfinished.take() {
            Some(unfinished) => unfinished,
            None => {
                // Newer messages are handled by a live node.
                let (work, until) = (recovery.begin_work(), router.now());
                sleep(if work.has_overflowed {
                    RETRY_DELAY
                } else {
                    SETTLE_DELAY
                })
                .await;
                while !router.cluster().hears_leader() {
                    sleep(SETTLE_DELAY).await;
                }
                let scans = recovery.claim_scan(&work, router);
                (work, scans, until)
            }
        };
        if let Err(error) = self.push.recover_all(&work, scans, until, router).await {
            tracing::debug!(%error, "failed to recover missed push notifications; retrying");
            self.unfinished = Some((work, scans, until));
            return Err(error.into());
        }
        recovery.state.lock().is_working = false;
        Ok(NextStep::Regular)
    }

    async fn until_triggered(&mut self) {
        match self.unfinished {
            Some(_) => std::future::pending().await,
            None => self.push.recovery.requested.notified().await,
        }
    }
}

impl Push {
    /// Spawns the job that recovers notifications at startup and whenever that is requested.
    pub fn recover(self: &Arc<Self>, job: JobBuilder, router: &Arc<Router>) {
        self.recovery.after_crash();
        let worker = RecoveryJob {
            push: self.clone(),
            unfinished: None,
        };
        job.backoff(RETRY_DELAY, RETRY_DELAY)
            .spawn_worker(router, worker);
    }

    /// Returns the accounts whose notifications this node has not sent, because it is stopping.
    /// Returns `None` if only a scan can find them.
    pub(super) fn hand_over(&self) -> Option<Vec<BareJid>> {
        let is_looking_up = self.lookups.available_permits() < MAX_CONCURRENT_LOOKUPS;
        let mut state = self.recovery.state.lock();
        state.is_stopping = true;
        let requested = &state.requested;
        let is_idle = !state.is_working
            && !requested.after_crash
            && !requested.has_overflowed
            && requested.handed_over.is_empty();
        drop(state);
        (is_idle && !is_looking_up).then(|| self.pending.accounts())
    }

    async fn recover_all(
        self: &Arc<Self>,
        work: &Work,
        scans: bool,
        until: Millis,
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        for jid in &work.handed_over {
            // The clock of the stopped node may be ahead, so no message counts as too new.
            self.recover_account(jid, Millis::MAX, router).await?;
        }
        let mut next = scans.then_some(AccountNumber(0));
        while let Some(after) = next {
            let page = router.store().push_candidates(after, RECENT).await?;
            next = page.next;
            for jid in page.accounts {
                self.recover_account(&jid, until, router).await?;
            }
        }
        Ok(())
    }

    async fn recover_account(
        self: &Arc<Self>,
        jid: &BareJid,
        until: Millis,
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        let Some(account) = router.accounts().find(jid).get().await? else {
            return Ok(());
        };
        for registration in PushRecord::read(router.store(), account.number)
            .await?
            .registrations
        {
            let mut after = registration.woken;
            while !self
                .pending
                .has_visible(jid, registration.device.registration)
            {
                let page = router.store().waiting(account.number, after, PAGE).await?;
                let Some(last) = page.last() else { break };
                after = last.id;
                let recent = page
                    .iter()
                    .filter(|saved| saved.time <= until && saved.time + RECENT > router.now());
                let all = recent.filter_map(|saved| {
                    Notification::of(
                        &Stanza::read_trusted(&saved.stanza).ok()?,
                        Some(saved.id),
                        saved.time,
                    )
                });
                all.filter(|notification| notification.priority() > Priority::Silent)
                    .for_each(|notification| {
                        self.add(&account, &registration.device, &notification, None, router)
                    });
            }
        }
        Ok(())
    }
}
