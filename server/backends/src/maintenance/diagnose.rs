//! Doctor checks for every configured store and service. Each backend connects, writes and reads,
//! and reports its version and latency. Register a new backend in [`all`].

use std::path::Path;

use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_config::{Config, MainStore};

/// Returns the checks that apply to this configuration. Each check enforces its own timeouts.
pub fn all<'a>(config: &'a Config, data_dir: &'a Path) -> Vec<Fut<'a, Vec<Finding>>> {
    #[allow(
        unused_mut,
        reason = "a build without optional backends adds no checks"
    )]
    let mut all: Vec<Fut<'a, Vec<Finding>>> = vec![Box::pin(store(config, data_dir))];
    #[cfg(feature = "redis")]
    if config.storage.redis.url.is_some() {
        all.push(Box::pin(redis(config)));
    }
    #[cfg(feature = "kafka")]
    if !config.storage.kafka.brokers.is_empty() {
        all.push(Box::pin(crate::kafka::diagnose::examine(
            crate::kafka_options(config, std::sync::Arc::new(meerkat_storage::NoopObserver)),
        )));
    }
    #[cfg(feature = "s3")]
    if config.storage.s3.bucket.is_some() {
        all.push(Box::pin(s3(config)));
    }
    if config.modules.mam.cold.store.is_some() {
        all.push(Box::pin(async move { vec![cold(config, data_dir).await] }));
    }
    all
}

/// Writes, reads and removes a test file in the cold archive's store.
async fn cold(config: &Config, data_dir: &Path) -> Finding {
    let remedy = "correct [modules.mam.cold], and [storage.s3] if the store is \"s3\"; until then old messages cannot be moved or read";
    let opened = crate::open_cold(
        config,
        data_dir,
        std::sync::Arc::new(meerkat_storage::NoopObserver),
    );
    let place = match opened.map(|places| places.into_iter().next()) {
        Ok(Some(place)) => place,
        Ok(None) => return Finding::failed("cold archive", "no store is configured", remedy),
        Err(error) => return Finding::failed("cold archive", error.to_string(), remedy),
    };
    match meerkat_storage::blobs::probe(&*place).await {
        Ok(_) => Finding::ok(
            "cold archive",
            format!("{}: written, read and removed", place.location()),
        ),
        Err(error) => Finding::failed("cold archive", error.to_string(), remedy),
    }
}

#[cfg(feature = "redis")]
async fn redis(config: &Config) -> Vec<Finding> {
    match crate::redis_options(
        config,
        "doctor",
        std::sync::Arc::new(meerkat_storage::NoopObserver),
    ) {
        Ok(Some(options)) => crate::redis::diagnose::examine(&options).await,
        Ok(None) => Vec::new(),
        Err(error) => vec![Finding::failed(
            "redis",
            error.to_string(),
            "correct [storage.redis]",
        )],
    }
}

/// Writes an object, reads it and removes it, as an upload would.
#[cfg(feature = "s3")]
async fn s3(config: &Config) -> Vec<Finding> {
    use meerkat_storage::BlobStore;
    let remedy =
        "correct [storage.s3], the bucket or the user's permissions; until then uploads fail";
    let opened = crate::s3::Options::configured(&config.storage.s3).and_then(crate::s3::S3::open);
    let bucket = match opened {
        Ok(bucket) => bucket,
        Err(error) => return vec![Finding::failed("s3", error.to_string(), remedy)],
    };
    let is_direct = config.storage.s3.put == meerkat_config::S3Put::Direct;
    let url_seconds = if is_direct {
        config.modules.upload.slot_seconds.into()
    } else {
        0
    };
    let credentials = bucket
        .check_credentials(std::time::Duration::from_secs(url_seconds))
        .await;
    let mut findings = Vec::from_iter(credentials);
    if findings
        .iter()
        .any(|finding| finding.level == meerkat_base::finding::Level::Failed)
    {
        return findings;
    }
    let tried = match meerkat_storage::blobs::probe(&bucket).await {
        Ok(tried) => tried,
        Err(error) => {
            findings.push(Finding::failed("s3", error.to_string(), remedy));
            return findings;
        }
    };
    let seen = format!(
        "{}: written in {:.1} ms, read in {:.1} ms and removed",
        bucket.location(),
        tried.put.as_secs_f64() * 1e3,
        tried.get.as_secs_f64() * 1e3
    );
    findings.push(Finding::ok("s3", seen));
    findings.extend(bucket.diagnose().await);
    findings
}

async fn store(config: &Config, data_dir: &Path) -> Vec<Finding> {
    match config.storage.main {
        #[cfg(feature = "postgres")]
        MainStore::Postgres => match crate::postgres_options(config, data_dir) {
            Ok(options) => crate::postgres::diagnose::examine(&options).await,
            Err(error) => {
                vec![Finding::failed(
                    "postgres",
                    error.to_string(),
                    "correct storage.postgres.url",
                )]
            }
        },
        #[cfg(feature = "sqlite")]
        MainStore::Sqlite => sqlite(config, data_dir).await,
        MainStore::Memory => vec![Finding::warning(
            "memory",
            "the main store loses all data when the server stops",
            "set storage.main to \"sqlite\" or \"postgres\"",
        )],
        #[cfg(not(all(feature = "sqlite", feature = "postgres")))]
        _ => {
            let _ = data_dir;
            vec![Finding::failed(
                "store",
                format!(
                    "this binary was built without the store {}",
                    config.storage.main
                ),
                format!(
                    "build with `--features {}`, or choose another storage.main",
                    config.storage.main
                ),
            )]
        }
    }
}

#[cfg(feature = "sqlite")]
async fn sqlite(config: &Config, data_dir: &Path) -> Vec<Finding> {
    let options = crate::sqlite_options(config, data_dir);
    let mut findings = Vec::from_iter(sqlite_disk(&options));
    findings.push(sqlite_file(&options).await);
    findings
}

/// Reports a database on a network file system, as startup does.
#[cfg(feature = "sqlite")]
fn sqlite_disk(options: &crate::sqlite::Options) -> Option<Finding> {
    let (kind, is_there) = crate::sqlite::disallowed_file_system(options)?;
    let seen = format!(
        "{} is on a network file system ({kind})",
        options.path.display()
    );
    let advice = "two servers writing to it would corrupt it: put storage.sqlite.path on a local disk, or use PostgreSQL";
    Some(if is_there {
        Finding::warning("sqlite", seen, advice)
    } else {
        Finding::failed("sqlite", seen, advice)
    })
}

#[cfg(feature = "sqlite")]
async fn sqlite_file(options: &crate::sqlite::Options) -> Finding {
    if !options.path.exists() {
        return Finding::ok(
            "sqlite",
            format!(
                "{} does not exist yet: the first start creates it",
                options.path.display()
            ),
        );
    }
    let begun = tokio::time::Instant::now();
    match crate::sqlite::tools::status(options).await {
        Ok(status) if status.schema > status.newest_schema => Finding::failed(
            "sqlite",
            format!(
                "{} has schema {}, from a newer Meerkat",
                status.place, status.schema
            ),
            "start the newer Meerkat, or restore a backup from before the upgrade",
        ),
        Ok(status) => Finding::ok(
            "sqlite",
            format!(
                "{} was read in {:.1} ms: {}, schema {}, {} MB",
                status.place,
                begun.elapsed().as_secs_f64() * 1e3,
                status.software,
                status.schema_status(),
                status.bytes.div_ceil(1 << 20)
            ),
        ),
        Err(error) => Finding::failed(
            "sqlite",
            error.to_string(),
            "check the file, its owner and its disk (storage.sqlite.path); run `meerkatctl db check` for details",
        ),
    }
}
