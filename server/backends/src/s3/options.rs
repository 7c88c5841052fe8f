//! What an S3 store is opened with.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use meerkat_config::{S3Get, S3Put};
use meerkat_storage::{StoreError, StoreObserver, Unwatched};

use crate::aws;

const DEFAULT_REGION: &str = "us-east-1";

pub struct Options {
    /// Nothing: Amazon's of the region.
    pub endpoint: Option<String>,
    /// As clients reach it, if that is elsewhere.
    pub client_endpoint: Option<String>,
    pub bucket: String,
    pub region: String,
    /// The access key and its secret. `None`: the AWS credential chain supplies them.
    pub keys: Option<(String, String)>,
    pub path_style: bool,
    pub prefix: String,
    /// Certificate authorities beside the system's, PEM.
    pub authorities: Option<Vec<u8>>,
    pub put: Put,
    pub read: Read,
    /// The longest silence of S3.
    pub wait: Duration,
    /// By which requests are signed.
    pub clock: fn() -> SystemTime,
    /// Told of each request.
    pub watch: Arc<dyn StoreObserver>,
}

/// How clients put.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Put {
    Through,
    Direct,
}

/// How clients read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Read {
    Through,
    /// At signed URLs.
    Signed,
    /// At URLs that begin so; nothing: the bucket's own.
    Public(Option<String>),
}

impl Options {
    /// The configuration's check has seen to it that nothing is missing.
    pub fn configured(settings: &meerkat_config::S3) -> Result<Options, StoreError> {
        let unset = || StoreError::Unavailable("storage.s3.bucket is not set".to_owned());
        let keys = settings
            .key_pair()
            .map(|(access_key, secret_key)| (access_key.to_owned(), secret_key.to_owned()));
        // With configured keys the AWS environment is ignored altogether: it may be meant for another service.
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
                S3Put::Through => Put::Through,
                S3Put::Direct => Put::Direct,
            },
            read: match settings.get {
                S3Get::Through => Read::Through,
                S3Get::Redirect => Read::Signed,
                S3Get::Public => Read::Public(url(&settings.public_url)),
            },
            wait: Duration::from_secs(settings.wait_seconds.into()),
            clock: SystemTime::now,
            watch: Arc::new(Unwatched),
        })
    }
}
