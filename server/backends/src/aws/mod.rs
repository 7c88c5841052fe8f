//! Credentials from the standard AWS credential chain, for S3 and Amazon MSK.
//!
//! The providers are the SDK's. The cache is Meerkat's own, because presigned URLs and MSK tokens
//! need the expiry time of their credentials, and because valid credentials must stay in use while
//! their source is unavailable.

mod http;
mod sources;

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use aws_credential_types::Credentials;
use aws_credential_types::provider::error::CredentialsError;
use aws_credential_types::provider::{ProvideCredentials, future};
use aws_smithy_runtime_api::client::http::SharedHttpClient;
use meerkat_base::refresh::{RefreshKind, RefreshTracker};
use meerkat_base::task::Task;
use parking_lot::Mutex;
use tokio::time::{Instant, timeout};

pub use http::http_client;
pub use sources::{ChainError, Source, region_of_environment};

/// Temporary credentials are refreshed this long before they expire, or at half of their lifetime
/// if that is later.
const REFRESH_BEFORE: Duration = Duration::from_mins(15);
/// Credentials without an expiry are read again, because other programs rotate the keys in
/// profiles.
const RELOAD_AFTER: Duration = Duration::from_mins(5);
/// The shortest time between two loads.
const RETRY_AFTER: Duration = Duration::from_secs(1);
/// The retry interval after a failure while the cached credentials are still valid.
const RETRY_WHILE_VALID: Duration = Duration::from_secs(10);
/// Credentials must last this long to sign a request without waiting for a refresh.
pub const REQUEST_TIME: Duration = Duration::from_secs(30);

#[derive(Debug, Clone)]
pub struct Chain(Arc<Shared>);

/// Credentials and their origin.
#[derive(Debug, Clone)]
pub struct LoadedCredentials {
    pub credentials: Credentials,
    pub source: Source,
}

#[derive(Debug)]
struct Shared {
    http: SharedHttpClient,
    /// Selects the STS endpoint.
    region: String,
    cache: Mutex<Cache>,
    /// Held by the task that is loading credentials.
    loading: Arc<tokio::sync::Mutex<()>>,
    tracker: RefreshTracker,
}

#[derive(Debug)]
struct Cache {
    loaded: Option<LoadedCredentials>,
    /// The failure of the last load.
    error: Option<ChainError>,
    /// The source that is being queried, or was queried last.
    querying: Source,
    refresh_at: Instant,
}

impl Chain {
    /// Creates the chain without contacting any source.
    pub fn new(http: SharedHttpClient, region: String) -> Chain {
        let cache = Cache {
            loaded: None,
            error: None,
            querying: Source::Environment,
            refresh_at: Instant::now(),
        };
        Chain(Arc::new(Shared {
            http,
            region,
            cache: Mutex::new(cache),
            loading: Arc::default(),
            tracker: RefreshTracker::new(RefreshKind::Credentials, "aws"),
        }))
    }

    /// Returns unexpired credentials. If the cached ones expire within `wanted`, waits up to
    /// `patience` for a running refresh. The result may still expire within `wanted`.
    pub async fn credentials(
        &self,
        wanted: Duration,
        patience: Duration,
    ) -> Result<LoadedCredentials, ChainError> {
        let is_due = self.0.cache.lock().refresh_at <= Instant::now();
        if is_due && let Ok(turn) = self.0.loading.clone().try_lock_owned() {
            // A separate task, so that a caller's timeout does not cancel the load.
            let shared = self.0.clone();
            Task::isolated("AWS credentials").spawn(async move {
                shared.refresh().await;
                drop(turn);
            });
        }
        let cached = self.0.cache.lock().valid_for(wanted);
        if let Some(loaded) = cached {
            return Ok(loaded);
        }
        drop(timeout(patience, self.0.loading.lock()).await);
        let cache = self.0.cache.lock();
        let error = || {
            cache
                .error
                .clone()
                .unwrap_or(ChainError::TimedOut(cache.querying))
        };
        cache.valid_for(Duration::ZERO).ok_or_else(error)
    }

    /// Returns the source of the cached credentials.
    pub fn source(&self) -> Option<Source> {
        self.0
            .cache
            .lock()
            .loaded
            .as_ref()
            .map(|loaded| loaded.source)
    }

    /// Schedules a refresh after a service has rejected the credentials, which may have been
    /// revoked or rotated.
    pub fn refresh_soon(&self) {
        let mut cache = self.0.cache.lock();
        cache.refresh_at = cache.refresh_at.min(Instant::now() + RETRY_AFTER);
    }
}

/// Never waits: callers use [`Chain::credentials`] first, with their own time limit.
impl ProvideCredentials for Chain {
    fn provide_credentials<'a>(&'a self) -> future::ProvideCredentials<'a>
    where
        Self: 'a,
    {
        future::ProvideCredentials::new(async move {
            let loaded = self.credentials(Duration::ZERO, Duration::ZERO).await;
            loaded
                .map(|loaded| loaded.credentials)
                .map_err(CredentialsError::provider_error)
        })
    }
}

impl LoadedCredentials {
    /// Returns the remaining lifetime, or `None` for credentials without an expiry.
    pub fn remaining(&self) -> Option<Duration> {
        let expiry = self.credentials.expiry()?;
        Some(expiry.duration_since(SystemTime::now()).unwrap_or_default())
    }
}

impl Shared {
    async fn refresh(&self) {
        let querying = |source| self.cache.lock().querying = source;
        let result = Box::pin(sources::load(&self.http, &self.region, querying)).await;
        self.tracker.record(result.is_err());
        let mut cache = self.cache.lock();
        let next = match result {
            Ok(loaded) => {
                let is_same = cache
                    .loaded
                    .as_ref()
                    .is_some_and(|old| old.source == loaded.source);
                if cache.error.take().is_some() || !is_same {
                    tracing::info!(source = %loaded.source, "loaded AWS credentials");
                }
                let next = loaded.remaining().map_or(RELOAD_AFTER, refresh_after);
                cache.loaded = Some(loaded);
                next
            }
            Err(error) => {
                if cache.error.as_ref() != Some(&error) {
                    tracing::warn!(%error, "failed to load AWS credentials");
                }
                cache.error = Some(error);
                if cache.valid_for(REQUEST_TIME).is_some() {
                    RETRY_WHILE_VALID
                } else {
                    RETRY_AFTER
                }
            }
        };
        cache.refresh_at = Instant::now() + next;
    }
}

impl Cache {
    fn valid_for(&self, wanted: Duration) -> Option<LoadedCredentials> {
        self.loaded.clone().filter(|loaded| {
            loaded
                .remaining()
                .is_none_or(|remaining| remaining > wanted)
        })
    }
}

fn refresh_after(remaining: Duration) -> Duration {
    remaining
        .saturating_sub(REFRESH_BEFORE)
        .max(remaining / 2)
        .max(RETRY_AFTER)
}
