//! Registrations with pending notifications. Each has one entry and one task, regardless of how
//! many messages arrive.

use std::sync::Arc;
use std::time::Duration;

use ahash::HashMap;
use meerkat_base::rate_limit::window::RateLimit;
use meerkat_base::task::Task;
use meerkat_base::time::{DAY, Millis};
use meerkat_router::Router;
use meerkat_router::session::{Delivery, Session};
use meerkat_telemetry::limit::LimitKind;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, sleep_until, timeout};
use xmpp_core::BareJid;
use xmpp_core::backoff::Backoff;

use super::Push;
use super::read::ReadProgress;
use super::send::{FIRST_RETRY, RetryAfter};
use super::summary::{Notification, Priority, Topic};

/// Maximum number of conversations that one entry tracks separately.
const CONVERSATIONS: usize = 32;
/// Maximum time that a call notification waits for an unresponsive device.
const CALL_ACK_TIMEOUT: Millis = 2_000;
/// Minimum interval between two notifications to a device, so that a flood of messages causes few.
const MIN_SEND_INTERVAL: Duration = Duration::from_millis(100);
const SILENT_PUSH_INTERVAL: Duration = Duration::from_mins(15);
/// The retries after a recovery are spread over this time.
const RECOVERY_SPREAD: Duration = Duration::from_secs(1);
const RETRY: Backoff = Backoff::new(FIRST_RETRY, Duration::from_hours(1));

pub struct PendingNotifications {
    /// Lock order: before a session's state.
    by_account: Mutex<HashMap<BareJid, Vec<PendingNotification>>>,
    silent: Mutex<RateLimit>,
}

#[derive(Default)]
struct PendingNotification {
    registration: u64,
    notifications: Vec<Notification>,
    /// Whether any notification so far, including one that is being sent, is shown to the user.
    is_visible: bool,
    /// The newest message, if the device was connected when it arrived.
    unacknowledged: Option<Unacknowledged>,
    changed: Arc<Notify>,
}

pub struct Unacknowledged {
    pub session: Arc<Session>,
    pub delivery: Arc<Delivery>,
}

enum Next {
    Wait(Millis),
    Send(Vec<Notification>, Option<Unacknowledged>),
    End,
}

pub fn add(
    push: &Arc<Push>,
    account: &BareJid,
    registration: u64,
    notification: Notification,
    unacknowledged: Option<Unacknowledged>,
    router: &Arc<Router>,
) {
    if notification.topic == Topic::Update
        && (unacknowledged.is_some() || !push.pending.silent.lock().take(registration, 1))
    {
        return;
    }
    let mut all = push.pending.by_account.lock();
    if find(&mut all, account, registration).is_none() {
        if push.is_full(router) {
            router.metrics().limit_reached(LimitKind::Due);
            return push.recovery.after_overflow();
        }
        router.metrics().push.due.add(1);
        let due = PendingNotification {
            registration,
            ..PendingNotification::default()
        };
        Task::isolated("push queue").spawn(run(
            push.clone(),
            account.clone(),
            registration,
            due.changed.clone(),
            router.clone(),
        ));
        all.entry(account.clone()).or_default().push(due);
    }
    if let Some(due) = find(&mut all, account, registration) {
        due.drop_acknowledged();
        // For a connected device, the task checks again when its own timer expires.
        if unacknowledged.is_none() || notification.priority() == Priority::Call {
            due.changed.notify_one();
        }
        due.unacknowledged = unacknowledged;
        due.merge(notification);
    }
}

async fn run(
    push: Arc<Push>,
    account: BareJid,
    registration: u64,
    changed: Arc<Notify>,
    router: Arc<Router>,
) {
    let mut backoff = RETRY;
    loop {
        let silence = Millis::from(push.config.load().modules.push.unacknowledged_seconds) * 1000;
        match push
            .pending
            .next(&account, registration, silence, router.now())
        {
            Next::End => return router.metrics().push.due.add(-1),
            Next::Wait(millis) => {
                _ = timeout(Duration::from_millis(millis), changed.notified()).await
            }
            Next::Send(notification, unacknowledged) => {
                // A recovery during the attempt counts, because it may have failed before that.
                let recovery = router.jobs().next_recovery();
                let sending = Box::pin(push.notify_device(
                    &account,
                    registration,
                    &notification,
                    unacknowledged.as_ref(),
                    &router,
                ));
                // Only this task serves the device, so it must outlast a panic.
                let sent = Task::isolated("push notification").catch(sending).await;
                let Ok(Err(RetryAfter(shortest))) = sent else {
                    backoff.reset();
                    sleep(MIN_SEND_INTERVAL).await;
                    continue;
                };
                push.pending
                    .requeue(&account, registration, notification, unacknowledged);
                // A new message, or the return of the database or the quorum, triggers an earlier
                // retry, but not earlier than the service allows.
                let after_message = shortest.max(FIRST_RETRY);
                backoff.raise_to(after_message);
                let pause = backoff.next_delay();
                let paused = async {
                    sleep(with_jitter(after_message)).await;
                    let _ = timeout(with_jitter(pause - after_message), changed.notified()).await;
                };
                let earliest = Instant::now() + shortest;
                let recovered = async {
                    recovery.await;
                    sleep_until(earliest).await;
                    sleep(RECOVERY_SPREAD.mul_f64(rand::random())).await;
                };
                tokio::select! {
                    () = paused => {}
                    () = recovered => backoff.reset(),
                }
            }
        }
    }
}

impl Default for PendingNotifications {
    fn default() -> PendingNotifications {
        PendingNotifications {
            by_account: Mutex::default(),
            silent: RateLimit::per(SILENT_PUSH_INTERVAL).into(),
        }
    }
}

impl PendingNotifications {
    /// Wakes the account's tasks after one of its sessions has lost its connection, so that they
    /// stop waiting for an acknowledgement.
    pub fn wake_tasks(&self, account: &BareJid) {
        self.by_account
            .lock()
            .get(account)
            .into_iter()
            .flatten()
            .for_each(|due| due.changed.notify_one());
    }

    pub(super) fn mark_read(
        &self,
        account: &BareJid,
        peer: &BareJid,
        is_groupchat: bool,
        read: ReadProgress,
    ) {
        let is_read = |notification: &Notification| {
            !notification.is_mixed
                && notification.from.bare_str() == peer.as_str()
                && notification.is_groupchat() == is_groupchat
                && read.covers(notification)
        };
        self.by_account
            .lock()
            .get_mut(account)
            .into_iter()
            .flatten()
            .for_each(|due| {
                due.notifications
                    .retain(|notification| !is_read(notification))
            });
    }

    pub(super) fn accounts(&self) -> Vec<BareJid> {
        self.by_account.lock().keys().cloned().collect()
    }

    pub(super) fn has(&self, account: &BareJid, registration: u64) -> bool {
        find(&mut self.by_account.lock(), account, registration).is_some()
    }

    /// Unlike [`Self::has`], ignores silent notifications, which tell the user of no message.
    pub(super) fn has_visible(&self, account: &BareJid, registration: u64) -> bool {
        find(&mut self.by_account.lock(), account, registration).is_some_and(|due| due.is_visible)
    }

    fn next(&self, account: &BareJid, registration: u64, silence: Millis, now: Millis) -> Next {
        let mut all = self.by_account.lock();
        let Some(due) = find(&mut all, account, registration) else {
            return Next::End;
        };
        due.drop_acknowledged();
        due.notifications
            .retain(|notification| notification.time + DAY > now);
        let notified = due
            .unacknowledged
            .as_ref()
            .filter(|unacknowledged| unacknowledged.session.is_connected())
            .map(|unacknowledged| unacknowledged.session.last_activity());
        let time = |notification: &Notification| {
            let silence = if notification.priority() == Priority::Call {
                CALL_ACK_TIMEOUT.min(silence)
            } else {
                silence
            };
            notified
                .map_or(0, |notified| notified.max(notification.time) + silence)
                .max(if notification.grace > 0 {
                    notification.time + notification.grace
                } else {
                    0
                })
        };
        match due.notifications.iter().map(time).min() {
            Some(time) if time > now => Next::Wait(time - now),
            Some(_) => Next::Send(
                std::mem::take(&mut due.notifications),
                due.unacknowledged.take(),
            ),
            None => {
                let mut others = all.remove(account).unwrap_or_default();
                others.retain(|due| due.registration != registration);
                all.extend((!others.is_empty()).then(|| (account.clone(), others)));
                Next::End
            }
        }
    }

    fn requeue(
        &self,
        account: &BareJid,
        registration: u64,
        notification: Vec<Notification>,
        unacknowledged: Option<Unacknowledged>,
    ) {
        if let Some(due) = find(&mut self.by_account.lock(), account, registration) {
            if due.notifications.is_empty() {
                due.unacknowledged = unacknowledged;
            }
            std::mem::replace(&mut due.notifications, notification)
                .into_iter()
                .for_each(|newer| due.merge(newer));
        }
    }
}

impl PendingNotification {
    fn merge(&mut self, newer: Notification) {
        self.is_visible |= newer.priority() > Priority::Silent;
        let same = self
            .notifications
            .iter()
            .position(|notification| notification.is_same_conversation(&newer));
        let joined = match same.or((self.notifications.len() >= CONVERSATIONS).then_some(0)) {
            Some(at) => self.notifications.remove(at).merge(newer),
            None => newer,
        };
        self.notifications.push(joined);
    }

    /// Drops the pending notifications if the device has acknowledged the newest message.
    fn drop_acknowledged(&mut self) {
        if self
            .unacknowledged
            .take_if(|unacknowledged| !unacknowledged.is_pending())
            .is_some()
        {
            self.notifications.clear();
        }
    }
}

impl Unacknowledged {
    pub fn is_pending(&self) -> bool {
        match self.delivery.saved {
            None => !self.delivery.is_acknowledged(),
            // A private message may still be in the room's queue for the session.
            Some(id) if self.delivery.is_shared() && !self.session.was_delivered(id) => {
                !self.delivery.is_acknowledged()
            }
            Some(id) => self.session.has_unacknowledged(id),
        }
    }
}

/// Adds up to 25%, so that the devices affected by one outage are not all retried at the same time.
fn with_jitter(pause: Duration) -> Duration {
    pause.mul_f64(1.0 + rand::random::<f64>() / 4.0)
}

fn find<'a>(
    all: &'a mut HashMap<BareJid, Vec<PendingNotification>>,
    account: &BareJid,
    registration: u64,
) -> Option<&'a mut PendingNotification> {
    all.get_mut(account)?
        .iter_mut()
        .find(|due| due.registration == registration)
}
