//! Doctor checks for every configured store and service. Each backend connects, writes and reads,
//! and reports its version and latency. Register a new service in [`all`]; a main store
//! implements `Backend::diagnose` instead.

use std::path::Path;
use std::sync::Arc;

use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_config::Config;
use meerkat_storage::NoopObserver;

/// Returns the checks that apply to this configuration. Each check enforces its own timeouts.
pub fn all<'a>(config: &'a Config, data_dir: &'a Path) -> Vec<Fut<'a, Vec<Finding>>> {
    let store = async move { crate::backend(config, data_dir).diagnose().await };
    let mut all: Vec<Fut<'a, Vec<Finding>>> = vec![Box::pin(store)];
    #[cfg(feature = "redis")]
    if config.storage.redis.url.is_some() {
        all.push(Box::pin(redis(config)));
    }
    #[cfg(feature = "kafka")]
    if !config.storage.kafka.brokers.is_empty() {
        all.push(Box::pin(crate::kafka::diagnose::examine(
            crate::kafka::Options::configured(&config.storage.kafka, Arc::new(NoopObserver)),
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
    let opened = crate::open_cold(config, data_dir, Arc::new(NoopObserver));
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
    match crate::redis::Options::configured(&config.storage.redis, "doctor", Arc::new(NoopObserver))
    {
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
