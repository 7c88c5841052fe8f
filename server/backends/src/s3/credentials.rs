//! The credentials that sign requests: the configured keys, or else those of the AWS credential
//! chain.

use std::time::{Duration, SystemTime};

use aws_sdk_s3::config::{Credentials, SharedCredentialsProvider, SharedHttpClient};
use meerkat_base::finding::Finding;
use parking_lot::Mutex;

use super::Options;
use crate::aws::{Chain, ChainError, REQUEST_TIME};

const CHECK: &str = "s3 credentials";

pub enum Keys {
    Configured(Credentials),
    Chain {
        chain: Chain,
        /// The expiry of the credentials that last shortened a URL. It is logged once for each.
        shortened_by: Mutex<Option<SystemTime>>,
    },
}

impl Keys {
    pub fn new(options: &Options, http: &SharedHttpClient) -> Keys {
        match &options.keys {
            Some(key) => Keys::Configured(Credentials::new(
                &key.id,
                key.secret.reveal(),
                None,
                None,
                "storage.s3.access_key",
            )),
            None => {
                let chain = Chain::new(http.clone(), options.region.clone());
                Keys::Chain {
                    chain,
                    shortened_by: Mutex::default(),
                }
            }
        }
    }

    pub fn provider(&self) -> SharedCredentialsProvider {
        match self {
            Keys::Configured(credentials) => SharedCredentialsProvider::new(credentials.clone()),
            Keys::Chain { chain, .. } => SharedCredentialsProvider::new(chain.clone()),
        }
    }

    pub fn chain(&self) -> Option<&Chain> {
        match self {
            Keys::Configured(_) => None,
            Keys::Chain { chain, .. } => Some(chain),
        }
    }

    /// Waits until a request can be signed.
    pub async fn until_ready(&self, patience: Duration) -> Result<(), ChainError> {
        let Some(chain) = self.chain() else {
            return Ok(());
        };
        chain.credentials(REQUEST_TIME, patience).await.map(drop)
    }

    /// Returns the lifetime of a URL that is presigned now. S3 rejects the URL once its credentials
    /// have expired.
    pub async fn url_lifetime(
        &self,
        wanted: Duration,
        patience: Duration,
    ) -> Result<Duration, ChainError> {
        let Keys::Chain {
            chain,
            shortened_by,
        } = self
        else {
            return Ok(wanted);
        };
        let loaded = chain.credentials(wanted, patience).await?;
        let Some(remaining) = loaded.remaining().filter(|remaining| *remaining < wanted) else {
            return Ok(wanted);
        };
        let expiry = loaded.credentials.expiry();
        if std::mem::replace(&mut *shortened_by.lock(), expiry) != expiry {
            tracing::warn!(
                source = %loaded.source,
                wanted_seconds = wanted.as_secs(),
                seconds = remaining.as_secs(),
                "presigned S3 URLs expire early, with their temporary credentials"
            );
        }
        Ok(remaining)
    }

    /// Reports the source of credentials that come from the chain. `url_lifetime` is the desired
    /// lifetime of presigned URLs.
    pub async fn examine(&self, url_lifetime: Duration, patience: Duration) -> Option<Finding> {
        let loaded = match self.chain()?.credentials(url_lifetime, patience).await {
            Ok(loaded) => loaded,
            Err(error) => {
                let advice = "give the server an IAM role, or set storage.s3.access_key and storage.s3.secret_key";
                return Some(Finding::failed(CHECK, error.to_string(), advice));
            }
        };
        let seen = format!("from {}", loaded.source);
        let Some(remaining) = loaded.remaining() else {
            return Some(Finding::ok(CHECK, seen));
        };
        let seen = format!("{seen}, temporary, valid for {} s", remaining.as_secs());
        if remaining >= url_lifetime {
            return Some(Finding::ok(CHECK, seen));
        }
        let seen = format!("{seen}: presigned upload URLs expire before their slots");
        Some(Finding::warning(
            CHECK,
            seen,
            "lower modules.upload.slot_seconds, or lengthen the role's sessions",
        ))
    }
}
