//! Divides events into requests, and repeats each until the receiver confirms or rejects it.

use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use hyper::StatusCode;
use meerkat_base::task::job;
use meerkat_net::http_client::HttpError;
use meerkat_storage::events::Event;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};
use xmpp_core::backoff::Backoff;

use super::Webhook;
use super::endpoint::WebhookRequest;
use crate::events::cursors::SinkProgress;
use crate::events::relay::now;
use crate::events::removed::RemovalWatch;

/// The maximum number of events in a request.
pub(super) const MAX_EVENTS: usize = 100;
/// The maximum size of the events in a request. With the JSON around them, it is at most 1 MiB.
pub(super) const MAX_EVENTS_BYTES: usize = (1 << 20) - 2 * MAX_EVENTS;
pub(super) const RETRY: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_mins(5));
/// The interval at which an unchanged error is logged again.
const LOG_INTERVAL: Duration = Duration::from_mins(5);

/// The final response to a request.
pub(super) enum Outcome {
    Confirmed,
    /// The receiver objects to the content.
    Rejected(StatusCode),
}

/// Returns whether a status can only refer to the content of the request.
pub(super) fn is_rejection(status: StatusCode) -> bool {
    matches!(
        status,
        StatusCode::BAD_REQUEST | StatusCode::PAYLOAD_TOO_LARGE | StatusCode::UNPROCESSABLE_ENTITY
    )
}

/// Returns the number of leading events that fit into one request, which is at least one.
pub(super) fn batch_len(events: &[Event]) -> usize {
    let mut bytes = 0;
    let fitting = events.iter().take(MAX_EVENTS).take_while(|event| {
        bytes += event.payload.len();
        bytes <= MAX_EVENTS_BYTES
    });
    fitting.count().max(1)
}

impl Webhook {
    /// Delivers a batch in order. A rejected batch is halved until single events remain, which are
    /// dropped. `done` counts the confirmed and dropped events, for a caller that cancels the call.
    /// It returns early if `watch` finds a removed message.
    pub(super) async fn deliver_batch(
        &self,
        events: &[Event],
        progress: &Mutex<SinkProgress>,
        watch: Option<&RemovalWatch<'_>>,
        done: &mut usize,
    ) {
        let mut parts = vec![events];
        while let Some(part) = parts.pop() {
            let request = WebhookRequest::batch(part.iter().map(|event| &event.payload[..]));
            match self
                .post_with_retries(&request, progress, watch, is_rejection)
                .await
            {
                None => return,
                Some(Outcome::Rejected(_)) if part.len() > 1 => {
                    let (first, second) = part.split_at(part.len() / 2);
                    parts.extend([second, first]);
                }
                Some(outcome) => {
                    self.record(&outcome, part.len(), progress);
                    *done += part.len();
                }
            }
        }
    }

    /// Repeats a request until it succeeds, or gets a status for which `is_final` is true. Returns
    /// `None` instead of repeating a request that has a removed message.
    pub(super) async fn post_with_retries(
        &self,
        request: &WebhookRequest,
        progress: &Mutex<SinkProgress>,
        watch: Option<&RemovalWatch<'_>>,
        is_final: fn(StatusCode) -> bool,
    ) -> Option<Outcome> {
        let mut backoff = RETRY;
        loop {
            let error = match self.endpoint.post(request).await {
                Ok(status) if status.is_success() => {
                    if backoff != RETRY && self.logged.lock().take().is_some() {
                        tracing::info!(webhook = self.name(), "webhook available again");
                    }
                    return Some(Outcome::Confirmed);
                }
                Ok(status) if is_final(status) => return Some(Outcome::Rejected(status)),
                Ok(status) => HttpError::Status(status).to_string(),
                Err(error) => error.to_string(),
            };
            self.record_failure(&error, progress);
            sleep(backoff.next_delay()).await;
            while let Some(watch) = watch {
                match watch.has_changed().await {
                    Ok(true) => return None,
                    Ok(false) => break,
                    Err(_) => sleep(backoff.next_delay()).await,
                }
            }
        }
    }

    /// Records a failed request that will be repeated.
    pub(super) fn record_failure(&self, error: &str, progress: &Mutex<SinkProgress>) {
        self.metrics.failed_requests.add(1);
        self.is_delayed.store(true, Relaxed);
        job::record_error(&format_args!("webhook {}: {error}", self.name()));
        if self.record_error(error, progress) {
            tracing::error!(webhook = self.name(), %error, "failed to deliver to a webhook");
        }
    }

    /// Records the final outcome for a number of events.
    pub(super) fn record(&self, outcome: &Outcome, events: usize, progress: &Mutex<SinkProgress>) {
        match outcome {
            Outcome::Confirmed => {
                self.metrics.confirmed.add(events as u64);
                progress.lock().record_success(now());
            }
            Outcome::Rejected(status) => {
                self.metrics.rejected.add(events as u64);
                let error = format!("an event was dropped: HTTP status {status}");
                if self.record_error(&error, progress) {
                    let webhook = self.name();
                    tracing::error!(webhook, %status, "dropped an event that a webhook rejected");
                }
            }
        }
    }

    /// Records an error. Returns true if it should be logged.
    fn record_error(&self, error: &str, progress: &Mutex<SinkProgress>) -> bool {
        progress.lock().record_error(now(), error.to_owned());
        let mut logged = self.logged.lock();
        let is_known = logged
            .as_ref()
            .is_some_and(|(known, time)| known == error && time.elapsed() < LOG_INTERVAL);
        if !is_known {
            *logged = Some((error.to_owned(), Instant::now()));
        }
        !is_known
    }
}
