//! Posts notifications to a push service, and classifies its responses.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use hyper::StatusCode;
use hyper::http::request;
use meerkat_base::time::Clock;
use meerkat_net::http_client::{AddressPolicy, HttpClient, HttpError};
use meerkat_telemetry::push::NotificationResult;
use parking_lot::Mutex;
use tokio::sync::Semaphore;

use super::{GatewayError, Outcome, retry_after};

pub(super) const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
/// Retry delays that Google requires: the minimum, and the delay after status 429 without
/// `Retry-After`.
const MIN_RETRY_DELAY: Duration = Duration::from_secs(10);
const THROTTLED_RETRY: Duration = Duration::from_mins(1);
const MAX_RESPONSE_BYTES: usize = 4_096;
/// The maximum number of concurrent requests of one sender.
const REQUESTS: usize = 1_024;

type NewClient = fn(AddressPolicy, Option<&Path>, Duration) -> Result<HttpClient, HttpError>;

pub(super) struct Sender {
    new_client: NewClient,
    reach: AddressPolicy,
    authorities: Option<PathBuf>,
    clock: Clock,
    /// Created on first use if it trusts the system's CAs. Loading them takes time and memory, and
    /// many servers never send a push notification.
    client: Mutex<Option<Arc<HttpClient>>>,
    permits: Semaphore,
}

impl Sender {
    pub fn new(
        new_client: NewClient,
        reach: AddressPolicy,
        authorities: Option<&Path>,
        clock: Clock,
    ) -> Result<Sender, GatewayError> {
        let sender = Sender {
            new_client,
            reach,
            authorities: authorities.map(Path::to_owned),
            clock,
            client: Mutex::default(),
            permits: Semaphore::new(REQUESTS),
        };
        if authorities.is_some() {
            sender.client().map_err(GatewayError::Ca)?;
        }
        Ok(sender)
    }

    /// Creates a sender with one long-lived connection. Apple treats a burst of new connections as
    /// an attack.
    pub fn for_vendor(authorities: Option<&Path>, clock: Clock) -> Result<Sender, GatewayError> {
        Sender::new(
            HttpClient::http2_only,
            AddressPolicy::Any,
            authorities,
            clock,
        )
    }

    /// Makes the next request open a new connection. Requests in flight finish on the old one.
    pub fn reconnect(&self) {
        *self.client.lock() = None;
    }

    /// Sends a request and returns the response body. `is_gone` determines from the status and body
    /// of an error response whether the registration has expired. Neither is disclosed to clients.
    pub async fn post(
        &self,
        head: request::Builder,
        body: Vec<u8>,
        is_gone: fn(u16, &str) -> bool,
    ) -> Result<String, Outcome> {
        let _permit = self.permits.acquire().await;
        let client = self.client().map_err(failed)?;
        let (response, answer) = client
            .exchange_with_headers(head, body.into(), MAX_RESPONSE_BYTES)
            .await
            .map_err(failed)?;
        let answer = String::from_utf8_lossy(&answer.unwrap_or_default()).into_owned();
        let status = response.status;
        let result = match status.as_u16() {
            200..300 => return Ok(answer),
            status if is_gone(status, &answer) => NotificationResult::Gone,
            400 | 401 | 403 | 404 | 410 | 413 => NotificationResult::Refused,
            _ => NotificationResult::Failed,
        };
        let requested = retry_after::read(&response.headers, self.clock.now());
        let default = if status == StatusCode::TOO_MANY_REQUESTS {
            THROTTLED_RETRY
        } else {
            MIN_RETRY_DELAY
        };
        let outcome = Outcome::new(result, format!("{status}: {answer:.200}"));
        Err(Outcome {
            status: Some(status.as_u16()),
            body: answer,
            retry_after: requested.unwrap_or(default).max(MIN_RETRY_DELAY),
            ..outcome
        })
    }

    fn client(&self) -> Result<Arc<HttpClient>, HttpError> {
        let mut client = self.client.lock();
        if let Some(client) = &*client {
            return Ok(client.clone());
        }
        let new = (self.new_client)(self.reach, self.authorities.as_deref(), REQUEST_TIMEOUT)?;
        Ok(client.insert(Arc::new(new)).clone())
    }
}

pub(super) fn failed(reason: impl ToString) -> Outcome {
    Outcome {
        retry_after: MIN_RETRY_DELAY,
        ..Outcome::new(NotificationResult::Failed, reason)
    }
}
