//! The settings of an S3 store.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use meerkat_config::{S3Get, S3Put, Secret};
use meerkat_storage::{NoopObserver, StoreError, StoreObserver};

use crate::aws;

const DEFAULT_REGION: &str = "us-east-1";

/// The settings for opening an S3 store.
pub struct Options {
    /// The endpoint URL. If `None`, Amazon's endpoint for the region.
    pub endpoint: Option<String>,
    /// The endpoint as clients reach it, if it differs.
    pub client_endpoint: Option<String>,
    /// The bucket name.
    pub bucket: String,
    /// The region for which requests are signed.
    pub region: String,
    /// The configured credentials. If `None`, the AWS credential chain supplies them.
    pub keys: Option<AccessKey>,
    /// Whether the bucket name goes in the URL's path rather than in its host name.
    pub path_style: bool,
    /// The prefix of all object keys.
    pub prefix: String,
    /// CA certificates in PEM format, trusted in addition to the system's.
    pub authorities: Option<Vec<u8>>,
    /// The route that uploads take.
    pub put: UploadMode,
    /// The route that downloads take.
    pub read: DownloadMode,
    /// The longest time to wait for S3 to respond or make progress.
    pub wait: Duration,
    /// The clock used for signing requests.
    pub clock: fn() -> SystemTime,
    /// Receives the outcome and duration of each request.
    pub watch: Arc<dyn StoreObserver>,
}

/// Static credentials for S3.
pub struct AccessKey {
    /// The access key ID.
    pub id: String,
    /// The secret access key.
    pub secret: Secret,
}

/// The route by which clients upload.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UploadMode {
    /// Through Meerkat, which streams the body to S3.
    Through,
    /// Directly to S3, with a presigned URL.
    Direct,
}

/// The route by which clients download.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DownloadMode {
    /// Through Meerkat, which streams the object from S3.
    Through,
    /// Directly from S3, with a presigned URL.
    Signed,
    /// From a public bucket, at URLs with this base. If `None`, at the bucket's own URL.
    Public(Option<String>),
}

impl Options {
    /// Builds the options from `storage.s3`. Configuration validation ensures that no setting is
    /// missing.
    pub fn configured(settings: &meerkat_config::S3) -> Result<Options, StoreError> {
        let unset = || StoreError::Unavailable("storage.s3.bucket is not set".to_owned());
        let keys = settings.key_pair().map(|(id, secret)| AccessKey {
            id: id.to_owned(),
            secret: Secret::new(secret),
        });
        // With configured keys the AWS environment is ignored altogether: it may be meant for
        // another service.
        let of_environment = || keys.is_none().then(aws::region_of_environment).flatten();
        let region = settings
            .region
            .clone()
            .filter(|region| !region.is_empty())
            .or_else(of_environment);
        let authorities = settings.ca.as_ref().map(|file| {
            let refused = |error| {
                let file = file.display();
                StoreError::Unavailable(format!("{file} (storage.s3.ca) cannot be read: {error}"))
            };
            std::fs::read(file).map_err(refused)
        });
        let url = |uri: &Option<meerkat_config::Uri>| {
            uri.as_ref()
                .map(|uri| uri.as_str().trim_end_matches('/').to_owned())
        };
        Ok(Options {
            endpoint: url(&settings.endpoint),
            client_endpoint: url(&settings.client_endpoint),
            bucket: settings.bucket.clone().ok_or_else(unset)?,
            region: region.unwrap_or_else(|| DEFAULT_REGION.to_owned()),
            keys,
            path_style: settings.path_style,
            prefix: settings.prefix.clone(),
            authorities: authorities.transpose()?,
            put: match settings.put {
                S3Put::Through => UploadMode::Through,
                S3Put::Direct => UploadMode::Direct,
            },
            read: match settings.get {
                S3Get::Through => DownloadMode::Through,
                S3Get::Redirect => DownloadMode::Signed,
                S3Get::Public => DownloadMode::Public(url(&settings.public_url)),
            },
            wait: Duration::from_secs(settings.wait_seconds.into()),
            clock: SystemTime::now,
            watch: Arc::new(NoopObserver),
        })
    }
}
