//! Schedules the requests in MongooseIM's format, in order within each conversation.
//!
//! MongooseIM ignores the status, so its receivers use 404 or 500 for a single message, but a wrong
//! URL or an outage has the same statuses. Such a failure holds back only its conversation, and the
//! responses for the other conversations show which case it is.
//!
//! When a form is dropped, up to 99 that follow it directly in its conversation are dropped at once
//! if they get the same status. After a restart, all forms from the oldest held one on are sent
//! again.

use std::collections::{HashMap, HashSet};

use futures_util::future::join_all;
use hyper::StatusCode;
use meerkat_net::http_client::HttpError;
use meerkat_storage::events::Event;
use meerkat_storage::{MessageId, OutboxPosition};
use tokio::time::Instant;

use super::Webhook;
use super::delivery::{MAX_EVENTS, Outcome, RETRY, is_rejection};
use super::endpoint::WebhookRequest;
use crate::events::removed::{RemovalWatch, RemovedMessages, WatchedMessages};

/// The maximum number of concurrent requests.
const LANES: usize = 16;
/// The number of failures before a message may be dropped. It is high, so that a receiver that fails
/// at random, such as a pool with a broken member, loses nothing.
const MIN_ATTEMPTS: u32 = 60;
/// The limits at which no more rows are read from the outbox.
const MAX_FORMS: usize = 10_000;
const MAX_BYTES: usize = 16 << 20;

/// The undelivered forms, in the order of the outbox. They are sent in rounds.
pub(super) struct FormQueue<'w> {
    webhook: &'w Webhook,
    forms: Vec<QueuedForm>,
    round: u64,
    /// The last round in which the receiver confirmed a form.
    confirmed_round: u64,
}

struct QueuedForm {
    conversation: String,
    position: OutboxPosition,
    request: WebhookRequest,
    message: MessageId,
    queued: Instant,
    /// A form cannot express a removed message, so that is not sent.
    is_removed: bool,
    failure: Option<LastFailure>,
    outcome: Option<Outcome>,
}

#[derive(Clone, Copy)]
struct LastFailure {
    attempts: u32,
    round: u64,
    time: Instant,
}

impl LastFailure {
    /// A receiver that has confirmed another form since this failure needs no backoff.
    fn retry_time(self, confirmed_round: u64) -> Instant {
        if confirmed_round > self.round {
            return self.time + RETRY.delay_after(1);
        }
        self.time + RETRY.delay_after(self.attempts)
    }
}

impl<'w> FormQueue<'w> {
    pub fn new(webhook: &'w Webhook) -> Self {
        FormQueue {
            webhook,
            forms: Vec::new(),
            round: 0,
            confirmed_round: 0,
        }
    }

    /// Adds the form for an event, if MongooseIM would report it.
    pub fn push(&mut self, event: Event, position: OutboxPosition) {
        if let Some(request) = self.webhook.form_of(&event) {
            self.forms.push(QueuedForm {
                conversation: event.key,
                position,
                message: self
                    .webhook
                    .router
                    .stanza_ids()
                    .message_of(&request.id)
                    .unwrap_or_default(),
                request,
                queued: Instant::now(),
                is_removed: false,
                failure: None,
                outcome: None,
            });
        }
    }

    pub fn is_full(&self) -> bool {
        let sizes = self.forms.iter().map(|form| form.request.body.len());
        self.forms.len() >= MAX_FORMS || sizes.sum::<usize>() >= MAX_BYTES
    }

    pub fn first_position(&self) -> Option<OutboxPosition> {
        self.forms.first().map(|form| form.position)
    }

    pub fn next_retry(&self) -> Option<Instant> {
        let failures = self.forms.iter().filter_map(|form| form.failure);
        failures
            .map(|last| last.retry_time(self.confirmed_round))
            .min()
    }

    /// Sends the oldest forms that are due. Returns false if there are none.
    pub async fn send_round(&mut self) -> bool {
        self.round += 1;
        let (webhook, round, confirmed_round) = (self.webhook, self.round, self.confirmed_round);
        let lanes = self.due_forms();
        if lanes.iter().all(Vec::is_empty) {
            return false;
        }
        let deliveries = lanes.map(|lane| send_in_order(webhook, lane, round, confirmed_round));
        join_all(deliveries).await;
        let is_confirmed = |form: &QueuedForm| matches!(form.outcome, Some(Outcome::Confirmed));
        if self.forms.iter().any(is_confirmed) {
            self.confirmed_round = round;
        }
        self.forms
            .retain(|form| form.outcome.is_none() && !form.is_removed);
        true
    }

    fn due_forms(&mut self) -> [Vec<&mut QueuedForm>; LANES] {
        let (now, confirmed_round) = (Instant::now(), self.confirmed_round);
        let mut held: HashSet<String> = HashSet::new();
        let due = self.forms.iter_mut().filter(|form| {
            let retry = form.failure.map(|last| last.retry_time(confirmed_round));
            if retry.is_some_and(|time| time > now) {
                held.insert(form.conversation.clone());
            }
            !held.contains(&form.conversation)
        });
        let mut lanes: [Vec<&mut QueuedForm>; LANES] = Default::default();
        let mut assigned: HashMap<String, usize> = HashMap::new();
        for form in due.take(MAX_EVENTS) {
            let next = assigned.len() % LANES;
            let lane = *assigned.entry(form.conversation.clone()).or_insert(next);
            lanes[lane].push(form);
        }
        lanes
    }
}

async fn send_in_order(
    webhook: &Webhook,
    lane: Vec<&mut QueuedForm>,
    round: u64,
    confirmed_round: u64,
) {
    let progress = &webhook.durable;
    let mut held: HashSet<String> = HashSet::new();
    let mut dropped: HashMap<String, StatusCode> = HashMap::new();
    for form in lane {
        if held.contains(&form.conversation) {
            continue;
        }
        let watch = RemovalWatch {
            store: webhook.router.store(),
            messages: WatchedMessages::One(form.message),
            known: &RemovedMessages::default(),
        };
        let has_waited = form.queued.elapsed() >= RETRY.delay_after(1);
        let outcome = if has_waited && watch.has_changed().await == Ok(true) {
            None
        } else {
            let posting = webhook.post_with_retries(
                &form.request,
                progress,
                Some(&watch),
                may_concern_message,
            );
            posting.await
        };
        let Some(outcome) = outcome else {
            form.is_removed = true;
            continue;
        };
        let previous_drop = dropped.remove(&form.conversation);
        if let Outcome::Rejected(status) = outcome
            && !is_rejection(status)
        {
            let attempts = form.failure.map_or(1, |last| last.attempts + 1);
            // A success in the round of the failure may have preceded an outage.
            let accepts_others = form
                .failure
                .is_some_and(|last| confirmed_round > last.round);
            // A conversation that always fails would fill the queue if each form were retried.
            let is_lost =
                previous_drop == Some(status) || (accepts_others && attempts >= MIN_ATTEMPTS);
            if !is_lost {
                webhook.record_failure(&HttpError::Status(status).to_string(), progress);
                form.failure = Some(LastFailure {
                    attempts,
                    round,
                    time: Instant::now(),
                });
                held.insert(form.conversation.clone());
                continue;
            }
            dropped.insert(form.conversation.clone(), status);
        }
        webhook.record(&outcome, 1, progress);
        form.outcome = Some(outcome);
    }
}

/// Returns false for the statuses that refer to credentials, load or availability.
fn may_concern_message(status: StatusCode) -> bool {
    let code = status.as_u16();
    (400..=500).contains(&code) && !matches!(code, 401 | 407 | 408 | 429)
}
