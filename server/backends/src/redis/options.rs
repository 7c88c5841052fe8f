//! The settings of the Redis cache.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use meerkat_config::Secret;
use meerkat_config::redis_url::RedisUrl;
use meerkat_net::tls::pem::{self, PemContent};
use meerkat_storage::{CacheObserver, StoreError};

/// The settings of the Redis cache.
#[derive(Clone)]
pub struct Options {
    /// The servers and credentials. With `sentinels`, the host is the name under which they monitor
    /// the primary.
    pub url: RedisUrl,
    /// The Sentinels to query for the primary. If `None`, `url` is connected to directly.
    pub sentinels: Option<RedisUrl>,
    /// CA certificates in PEM format, used instead of the system's.
    pub ca: Option<Vec<u8>>,
    /// Whether `url` names members of a Redis Cluster.
    pub cluster: bool,
    /// The timeout for each cache request.
    pub timeout: Duration,
    /// The prefix of all keys, because other applications may share the same Redis.
    pub prefix: String,
    /// Receives the outcome and duration of each request.
    pub watch: Arc<dyn CacheObserver>,
}

impl Options {
    /// Builds the options from `storage.redis`, or returns `None` if no cache is configured. `name`
    /// distinguishes this deployment's keys from those of others.
    pub(crate) fn configured(
        settings: &meerkat_config::Redis,
        name: &str,
        watch: Arc<dyn CacheObserver>,
    ) -> Result<Option<Options>, StoreError> {
        let Some(url) = &settings.url else {
            return Ok(None);
        };
        let invalid = |key| StoreError::Unavailable(format!("storage.redis.{key} is invalid"));
        let mut url = RedisUrl::parse(url.reveal()).ok_or_else(|| invalid("url"))?;
        let mut sentinels = settings
            .sentinel_url
            .as_ref()
            .map(|url| {
                RedisUrl::parse_sentinels(url.reveal()).ok_or_else(|| invalid("sentinel_url"))
            })
            .transpose()?;
        // Otherwise the CA would verify nothing, and the password would be sent in the clear.
        if settings.authority.is_some() && !url.tls && sentinels.iter().all(|url| !url.tls) {
            url.tls = true;
            if let Some(sentinels) = &mut sentinels {
                sentinels.tls = true;
            }
        }
        Ok(Some(Options {
            url: with_password(url, settings.password.as_ref()),
            sentinels: sentinels.map(|url| with_password(url, settings.sentinel_password.as_ref())),
            ca: settings.authority.as_deref().map(read_ca).transpose()?,
            cluster: settings.cluster,
            timeout: Duration::from_millis(settings.timeout_ms.into()),
            prefix: format!("meerkat:{name}:"),
            watch,
        }))
    }

    /// Describes the configured servers for the operator.
    pub(super) fn place(&self) -> String {
        match (&self.sentinels, self.url.servers.first()) {
            (Some(sentinels), Some((name, _))) => {
                format!(
                    "the primary {name} of the Sentinels {}",
                    sentinels.addresses()
                )
            }
            _ => self.url.addresses(),
        }
    }
}

/// Overrides the password in a URL with a separately configured one.
fn with_password(mut url: RedisUrl, password: Option<&Secret>) -> RedisUrl {
    if let Some(password) = password {
        url.password = Some(password.reveal().to_owned());
    }
    url
}

fn read_ca(file: &Path) -> Result<Vec<u8>, StoreError> {
    pem::read_clean(file, PemContent::Certificates)
        .map(String::into_bytes)
        .map_err(|error| {
            let file = file.display();
            StoreError::Unavailable(format!("{file} (storage.redis.authority) {error}"))
        })
}
