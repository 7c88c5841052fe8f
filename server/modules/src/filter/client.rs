//! Requests to the filter service, with their limits, metrics and logging.

use std::time::Duration;

use bytes::Bytes;
use hyper::{Request, StatusCode, header};
use meerkat_base::random::random_id;
use meerkat_config::{Filter, Secret};
use meerkat_net::http_client::{HttpClient, HttpError};
use meerkat_net::webhook_signature::WebhookSigner;
use meerkat_router::Router;
use meerkat_telemetry::filter::{FilterFailure, FilterMetrics};
use parking_lot::Mutex;
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout, timeout_at};

use super::Requester;
use super::breaker::CircuitBreaker;
use super::protocol::{self, Response, ResponseError};
use super::quota::{ExternalQuota, QuotaPermit};

const MAX_RESPONSE_BYTES: usize = 1 << 20;
/// The minimum time between two logged failures.
const LOG_INTERVAL: Duration = Duration::from_secs(10);
/// The maximum time for which an external requester waits for its quota.
const QUOTA_TIMEOUT: Duration = Duration::from_secs(10);

pub struct FilterClient {
    url: Secret,
    http: HttpClient,
    timeout: Duration,
    /// One permit for each request that may be in flight.
    requests: Semaphore,
    breaker: Mutex<CircuitBreaker>,
    /// These keep external requesters from disabling the filter for local accounts.
    external_quota: ExternalQuota,
    external_breaker: Mutex<CircuitBreaker>,
    last_logged: Mutex<Option<Instant>>,
}

/// The reason why there is no decision.
pub enum NoDecision {
    /// The service has failed, so `on_failure` applies.
    Failure,
    /// External requesters send faster than their quota permits. This is never a reason to allow an
    /// action, or a flood would pass unchecked.
    OverQuota,
}

/// The messages are logged, so they never quote a response, which may echo the user's text.
#[derive(Debug, thiserror::Error)]
enum RequestError {
    #[error("no response within modules.filter.timeout_ms")]
    Timeout,
    #[error("{0}")]
    Connection(HttpError),
    #[error("HTTP status {0}")]
    Status(StatusCode),
    #[error("failed to read the response, which may have at most {MAX_RESPONSE_BYTES} bytes: {0}")]
    Unreadable(HttpError),
    #[error(transparent)]
    Response(#[from] ResponseError),
    #[error("modules.filter.max_requests other requests are in flight")]
    Overload,
    #[error(
        "remote senders or unauthenticated clients exceed their part of modules.filter.max_requests"
    )]
    OverQuota,
}

impl FilterClient {
    pub fn new(url: Secret, settings: &Filter) -> Result<FilterClient, HttpError> {
        let timeout = Duration::from_millis(settings.timeout_ms.into());
        Ok(FilterClient {
            url,
            http: HttpClient::new(settings.ca.as_deref(), timeout)?,
            timeout,
            requests: Semaphore::new(settings.max_requests as usize),
            breaker: Mutex::default(),
            external_quota: ExternalQuota::new(settings.max_requests as usize),
            external_breaker: Mutex::default(),
            last_logged: Mutex::default(),
        })
    }

    /// Posts `request`, and returns the service's response. The timeout starts once the requester
    /// is within its quota.
    pub async fn decide(
        &self,
        requester: &Requester,
        request: String,
        settings: &Filter,
        router: &Router,
    ) -> Result<Response, NoDecision> {
        let metrics = &router.metrics().filter;
        let report = |error: &RequestError| {
            metrics.failures.of(error.reason()).add(1);
            self.log(error, settings);
        };
        let queued = Instant::now();
        let quota = self.acquire_quota(requester).await.inspect_err(report);
        let _quota = quota.map_err(|_| NoDecision::OverQuota)?;
        let started = Instant::now();
        let deadline = started + self.timeout;
        if !self
            .breaker_of(requester)
            .lock()
            .admit(requester, started, deadline)
        {
            metrics.failures.of(FilterFailure::CircuitOpen).add(1);
            return Err(NoDecision::Failure);
        }
        let outcome = match timeout_at(deadline, self.requests.acquire()).await {
            Ok(Ok(_permit)) => timeout_at(deadline, self.request(request.into(), settings, router))
                .await
                .unwrap_or(Err(RequestError::Timeout)),
            _ => Err(RequestError::Overload),
        };
        metrics.duration.observe_duration(queued.elapsed());
        let outcome = outcome.inspect_err(report);
        self.update_breaker(requester, &outcome, settings, metrics);
        outcome.map_err(|_| NoDecision::Failure)
    }

    async fn acquire_quota(
        &self,
        requester: &Requester,
    ) -> Result<Option<QuotaPermit<'_>>, RequestError> {
        if !requester.is_external() {
            return Ok(None);
        }
        match timeout(QUOTA_TIMEOUT, self.external_quota.acquire(requester)).await {
            Ok(Ok(permit)) => Ok(Some(permit)),
            _ => Err(RequestError::OverQuota),
        }
    }

    async fn request(
        &self,
        body: Bytes,
        settings: &Filter,
        router: &Router,
    ) -> Result<Response, RequestError> {
        let id = random_id();
        let post = || {
            let mut head = Request::post(self.url.reveal())
                .header(header::ACCEPT, "application/json")
                .header(
                    header::CONTENT_TYPE,
                    protocol::content_type(settings.format),
                );
            if let Some(authorization) = &settings.authorization {
                head = head.header(header::AUTHORIZATION, authorization.reveal());
            }
            let head = WebhookSigner::new(&settings.secret).sign(head, &id, router.now(), &body);
            self.http.exchange(head, body.clone(), MAX_RESPONSE_BYTES)
        };
        let response = match post().await {
            // The service may have closed an idle connection just as it was reused.
            Err(HttpError::Transport(_)) => post().await,
            response => response,
        };
        match response {
            Ok((status, _)) if !status.is_success() => Err(RequestError::Status(status)),
            Ok((_, Ok(body))) => Ok(protocol::response(settings.format, &body)?),
            Ok((_, Err(error))) => Err(RequestError::Unreadable(error)),
            Err(HttpError::Timeout(_)) => Err(RequestError::Timeout),
            Err(error) => Err(RequestError::Connection(error)),
        }
    }

    fn breaker_of(&self, requester: &Requester) -> &Mutex<CircuitBreaker> {
        if requester.is_external() {
            &self.external_breaker
        } else {
            &self.breaker
        }
    }

    fn update_breaker(
        &self,
        requester: &Requester,
        outcome: &Result<Response, RequestError>,
        settings: &Filter,
        metrics: &FilterMetrics,
    ) {
        let mut breaker = self.breaker_of(requester).lock();
        let was_open = breaker.is_open();
        match outcome {
            Ok(_) => breaker.record_success(),
            Err(error) if error.is_outage() => breaker.record_failure(requester, Instant::now()),
            Err(_) => {}
        }
        if breaker.is_open() == was_open {
            return;
        }
        let external = requester.is_external();
        let gauge = if external {
            &metrics.external_circuit_open
        } else {
            &metrics.circuit_open
        };
        gauge.set(i64::from(!was_open));
        drop(breaker);
        match outcome {
            Ok(_) => tracing::info!(external, "message filter available again"),
            Err(error) => tracing::error!(
                %error,
                external,
                on_failure = %settings.on_failure,
                "message filter unavailable: on_failure applies until a probe succeeds"
            ),
        }
    }

    fn log(&self, error: &RequestError, settings: &Filter) {
        let mut last_logged = self.last_logged.lock();
        if last_logged.is_some_and(|last| last.elapsed() < LOG_INTERVAL) {
            return;
        }
        *last_logged = Some(Instant::now());
        drop(last_logged);
        tracing::warn!(%error, on_failure = %settings.on_failure, "failed to filter a message");
    }
}

impl RequestError {
    fn reason(&self) -> FilterFailure {
        match self {
            RequestError::Timeout => FilterFailure::Timeout,
            RequestError::Connection(_) => FilterFailure::Connection,
            RequestError::Status(_) => FilterFailure::Status,
            RequestError::Unreadable(_) | RequestError::Response(_) => FilterFailure::Response,
            RequestError::Overload | RequestError::OverQuota => FilterFailure::Overload,
        }
    }

    /// Returns whether the error counts towards opening the circuit breaker. A status that blames
    /// the request does not, because it comes from a service that works.
    fn is_outage(&self) -> bool {
        match self {
            RequestError::Status(status) => !matches!(status.as_u16(), 400 | 413 | 422),
            RequestError::Overload | RequestError::OverQuota => false,
            _ => true,
        }
    }
}
