//! Backends for the storage traits: SQLite, PostgreSQL, Redis, S3, Kafka and external
//! authentication, and the maintenance tools for them. This crate does not depend on sessions or
//! the router.

mod auth;
#[cfg(feature = "s3")]
mod aws;
#[cfg(feature = "kafka")]
mod kafka;
pub mod maintenance;
#[cfg(feature = "postgres")]
pub mod postgres;
#[cfg(feature = "redis")]
pub mod redis;
#[cfg(feature = "s3")]
pub mod s3;
mod sql;
#[cfg(feature = "sqlite")]
pub mod sqlite;

use std::path::{Path, PathBuf};
use std::sync::Arc;
#[cfg(any(feature = "postgres", feature = "redis"))]
use std::time::Duration;

#[cfg(feature = "redis")]
use meerkat_config::redis_url::RedisUrl;
use meerkat_config::{Config, DirectoryKind, MainStore, OutboxFull};
use meerkat_storage::authenticator::Authenticator;
use meerkat_storage::events::EventStream;
use meerkat_storage::outbox::{OutboxGate, OutboxLimits, WhenFull};
use meerkat_storage::{BlobStore, Cache, CacheObserver, Store, StoreError, StoreObserver};

/// Opens the store selected by `storage.main`. `watch` receives its metrics.
pub async fn open(
    config: &Config,
    data_dir: &Path,
    watch: Arc<dyn StoreObserver>,
) -> Result<Arc<dyn Store>, StoreError> {
    match config.storage.main {
        MainStore::Memory => Ok(Arc::new(meerkat_storage::memory::MemoryStore::with_outbox(
            gate(config),
        ))),
        #[cfg(feature = "sqlite")]
        MainStore::Sqlite => {
            let options = sqlite::Options {
                watch,
                ..sqlite_options(config, data_dir)
            };
            Ok(Arc::new(sqlite::Sqlite::open(options).await?))
        }
        #[cfg(feature = "postgres")]
        MainStore::Postgres => {
            let mut options = postgres_options(config, data_dir)?;
            options.context.watch = watch;
            Ok(Arc::new(postgres::Postgres::open(options).await?))
        }
        #[cfg(not(all(feature = "sqlite", feature = "postgres")))]
        // Configuration validation reports the key and the missing feature.
        _ => {
            let _ = (data_dir, watch);
            Err(StoreError::Unavailable(
                "this binary was built without the store selected by storage.main".to_owned(),
            ))
        }
    }
}

/// Returns the configured size limit and overflow policy of the event outbox.
pub fn outbox_bounds(config: &Config) -> OutboxLimits {
    let when_full = match config.outbox.when_full {
        OutboxFull::Drop => WhenFull::Drop,
        OutboxFull::Wait => WhenFull::Wait,
    };
    OutboxLimits {
        max_bytes: config.outbox.max_bytes,
        when_full,
    }
}

/// Returns the outbox gate, or `None` if no event stream is configured. The store then writes no
/// events.
fn gate(config: &Config) -> Option<Arc<OutboxGate>> {
    let has_stream = !config.storage.kafka.brokers.is_empty();
    has_stream.then(|| Arc::new(OutboxGate::new(outbox_bounds(config))))
}

/// Opens the event stream, if one is configured. It need not be reachable yet. The error is a
/// message for the operator.
#[cfg(feature = "kafka")]
pub fn open_events(
    config: &Config,
    watch: Arc<dyn StoreObserver>,
) -> Result<Option<Arc<dyn EventStream>>, String> {
    if config.storage.kafka.brokers.is_empty() {
        return Ok(None);
    }
    Ok(Some(Arc::new(kafka::Kafka::new(kafka_options(
        config, watch,
    ))?)))
}

#[cfg(feature = "kafka")]
fn kafka_options(config: &Config, watch: Arc<dyn StoreObserver>) -> kafka::Options {
    let settings = &config.storage.kafka;
    let brokers: Vec<String> = settings
        .brokers
        .iter()
        .map(|broker| broker.to_string())
        .collect();
    let topics = settings.topics.all();
    kafka::Options {
        brokers: brokers.join(","),
        topics: topics
            .into_iter()
            .map(|(topic, name)| (topic, name.name().map(str::to_owned)))
            .collect(),
        tls: settings.tls,
        ca: settings.ca.clone(),
        certificate: kafka::ClientCertificate::configured(settings),
        sasl: kafka::Sasl::configured(settings),
        compression: settings.compression.as_str(),
        max_event_bytes: settings.max_event_bytes as usize,
        buffer_events: settings.buffer_events as usize,
        watch,
    }
}

/// Fails if an event stream is configured, because this build lacks Kafka support. Configuration
/// validation reports the key and the missing feature.
#[cfg(not(feature = "kafka"))]
pub fn open_events(
    config: &Config,
    _: Arc<dyn StoreObserver>,
) -> Result<Option<Arc<dyn EventStream>>, String> {
    if config.storage.kafka.brokers.is_empty() {
        Ok(None)
    } else {
        Err("this binary was built without Kafka: build with `--features kafka`".to_owned())
    }
}

/// Opens the cache configured in `storage.redis`, if any. `name` distinguishes this deployment's
/// keys from those of others.
#[cfg(feature = "redis")]
pub fn open_cache(
    config: &Config,
    name: &str,
    watch: Arc<dyn CacheObserver>,
) -> Result<Option<Arc<dyn Cache>>, StoreError> {
    let options = redis_options(config, name, watch)?;
    Ok(options.map(|options| -> Arc<dyn Cache> { redis::Redis::open(options) }))
}

/// Fails if a cache is configured, because this build lacks Redis support. Configuration validation
/// reports the key and the missing feature.
#[cfg(not(feature = "redis"))]
pub fn open_cache(
    config: &Config,
    _: &str,
    _: Arc<dyn CacheObserver>,
) -> Result<Option<Arc<dyn Cache>>, StoreError> {
    match config.storage.redis.url {
        None => Ok(None),
        Some(_) => Err(StoreError::Unavailable(
            "this binary was built without storage.redis".to_owned(),
        )),
    }
}

#[cfg(feature = "redis")]
fn redis_options(
    config: &Config,
    name: &str,
    watch: Arc<dyn CacheObserver>,
) -> Result<Option<redis::Options>, StoreError> {
    let settings = &config.storage.redis;
    let Some(url) = &settings.url else {
        return Ok(None);
    };
    let unknown = || StoreError::Unavailable("storage.redis.url is invalid".to_owned());
    let mut url = RedisUrl::parse(url.reveal()).ok_or_else(unknown)?;
    if let Some(password) = &settings.password {
        url.password = Some(password.reveal().to_owned());
    }
    let unknown = || StoreError::Unavailable("storage.redis.sentinel_url is invalid".to_owned());
    let sentinels = settings
        .sentinel_url
        .as_ref()
        .map(|url| RedisUrl::parse_sentinels(url.reveal()).ok_or_else(unknown));
    let mut sentinels = sentinels.transpose()?;
    if let (Some(sentinels), Some(password)) = (&mut sentinels, &settings.sentinel_password) {
        sentinels.password = Some(password.reveal().to_owned());
    }
    Ok(Some(redis::Options {
        url,
        sentinels,
        ca: settings
            .authority
            .as_deref()
            .map(redis::Redis::read_ca)
            .transpose()?,
        cluster: settings.cluster,
        timeout: Duration::from_millis(settings.timeout_ms.into()),
        prefix: format!("meerkat:{name}:"),
        watch,
    }))
}

/// Returns the directory for uploads stored on disk.
fn uploads_dir(config: &Config, data_dir: &Path) -> PathBuf {
    config
        .storage
        .disk
        .path
        .clone()
        .unwrap_or_else(|| data_dir.join("uploads"))
}

/// Returns the directory for cold archive files stored on disk.
fn cold_dir(config: &Config, data_dir: &Path) -> PathBuf {
    config
        .modules
        .mam
        .cold
        .path
        .clone()
        .unwrap_or_else(|| data_dir.join("cold"))
}

/// Opens the blob stores for uploads. New uploads go to the first.
pub fn open_blobs(
    config: &Config,
    data_dir: &Path,
    watch: Arc<dyn StoreObserver>,
) -> Result<Vec<Arc<dyn BlobStore>>, StoreError> {
    let folder = uploads_dir(config, data_dir);
    #[allow(unused_mut, reason = "only S3 adds a second store")]
    let mut places: Vec<Arc<dyn BlobStore>> = vec![Arc::new(
        meerkat_storage::disk::Disk::new(folder).with_observer(watch.clone()),
    )];
    #[cfg(feature = "s3")]
    if config.storage.s3.bucket.is_some() {
        let is_main = config.modules.upload.store == meerkat_config::UploadStore::S3;
        let options = s3::Options {
            watch,
            ..s3::Options::configured(&config.storage.s3)?
        };
        let s3 = Arc::new(s3::S3::open(options)?);
        places.insert(if is_main { 0 } else { 1 }, s3);
    }
    Ok(places)
}

/// Opens the blob stores for the cold archive. New files go to the first.
pub fn open_cold(
    config: &Config,
    data_dir: &Path,
    watch: Arc<dyn StoreObserver>,
) -> Result<Vec<Arc<dyn BlobStore>>, StoreError> {
    let folder = cold_dir(config, data_dir);
    #[allow(unused_mut, reason = "only S3 adds a second store")]
    let mut places: Vec<Arc<dyn BlobStore>> = vec![Arc::new(
        meerkat_storage::disk::Disk::new(folder).with_observer(watch.clone()),
    )];
    #[cfg(feature = "s3")]
    if config.storage.s3.bucket.is_some() {
        let settings = &config.modules.mam.cold;
        let is_main = settings.store == Some(meerkat_config::ColdStore::S3);
        let configured = s3::Options::configured(&config.storage.s3)?;
        let options = s3::Options {
            prefix: settings.prefix.clone(),
            watch,
            ..configured
        };
        places.insert(
            if is_main { 0 } else { 1 },
            Arc::new(s3::S3::open(options)?),
        );
    }
    Ok(places)
}

#[cfg(feature = "sqlite")]
fn sqlite_options(config: &Config, data_dir: &Path) -> sqlite::Options {
    let path = config
        .storage
        .sqlite
        .path
        .clone()
        .unwrap_or_else(|| data_dir.join("meerkat.db"));
    sqlite::Options {
        network_disk: config.storage.sqlite.network_disk,
        readers: config.storage.sqlite.readers,
        max_queued_writes: config.storage.waiting_writes as usize,
        max_queued_bytes: config.storage.waiting_bytes as usize,
        full_text: config.modules.mam.full_text,
        outbox: gate(config),
        ..sqlite::Options::new(path)
    }
}

#[cfg(feature = "postgres")]
fn postgres_options(config: &Config, data_dir: &Path) -> Result<postgres::Options, StoreError> {
    let settings = &config.storage.postgres;
    let url = settings.url.as_ref();
    let url =
        url.ok_or_else(|| StoreError::Unavailable("storage.postgres.url is not set".to_owned()))?;
    let seconds = |seconds: u32| Duration::from_secs(seconds.into());
    let mut options = postgres::Options::new(url.reveal())?;
    options.node = host_name();
    options.connections = settings.connections as usize;
    options.acquire_timeout = seconds(settings.acquire_seconds);
    options.connect_timeout = seconds(settings.connect_seconds);
    options.statement_timeout = seconds(settings.statement_seconds);
    options.max_queued_writes = config.storage.waiting_writes as usize;
    options.max_queued_bytes = config.storage.waiting_bytes as usize;
    options.outbox = gate(config);
    options.full_text = config.modules.mam.full_text;
    options.state_file = Some(data_dir.join("database.json"));
    Ok(options)
}

/// Returns the host name. It is informational only, for operators who inspect a database that
/// several nodes share.
#[cfg(feature = "postgres")]
fn host_name() -> String {
    std::fs::read_to_string("/proc/sys/kernel/hostname")
        .unwrap_or_default()
        .trim()
        .to_owned()
}

/// The external authentication backends in use, each with its kind.
pub type Authenticators = Vec<(DirectoryKind, Box<dyn Authenticator>)>;

/// Opens the external authentication backends that at least one domain uses. The error names the
/// invalid configuration key.
pub fn open_authenticators(
    config: &Config,
    patience: std::time::Duration,
) -> Result<Authenticators, String> {
    let mut all: Authenticators = Vec::new();
    for &kind in DirectoryKind::ALL
        .iter()
        .filter(|kind| config.uses_auth_backend(**kind))
    {
        match kind {
            DirectoryKind::Http => all.push((
                kind,
                Box::new(auth::http::HttpAuth::new(&config.auth.http, patience)?),
            )),
            DirectoryKind::Ldap => {
                all.push((kind, Box::new(auth::ldap::Ldap::new(&config.auth.ldap)?)))
            }
            DirectoryKind::Jwt => all.push((
                kind,
                Box::new(auth::jwt::Jwt::new(&config.auth.jwt, patience)?),
            )),
            DirectoryKind::Internal | DirectoryKind::Anonymous => {}
        }
    }
    Ok(all)
}
