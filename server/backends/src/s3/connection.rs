//! Builds the S3 client. The SDK's request timeouts are disabled, because callers apply their own.

use std::time::SystemTime;

use aws_sdk_s3::Client;
use aws_sdk_s3::config::retry::RetryConfig;
use aws_sdk_s3::config::timeout::TimeoutConfig;
use aws_sdk_s3::config::{
    BehaviorVersion, Config, IdentityCache, Region, RequestChecksumCalculation,
    ResponseChecksumValidation, SharedHttpClient, StalledStreamProtectionConfig,
};
use aws_smithy_async::time::TimeSource;
use meerkat_net::tls::{TrustedCas, pem};
use meerkat_storage::StoreError;

use super::Options;
use super::credentials::Keys;
use crate::aws;

pub fn connector(options: &Options) -> Result<SharedHttpClient, StoreError> {
    let certificates = options.authorities.as_deref().map(pem::certificates);
    let certificates = (certificates.transpose())
        .map_err(|fault| StoreError::Unavailable(format!("the file of storage.s3.ca {fault}")))?;
    aws::http_client(certificates.map(TrustedCas::new), options.wait)
        .map_err(|error| StoreError::Unavailable(format!("failed to set up TLS: {error}")))
}

pub fn client(
    options: &Options,
    keys: &Keys,
    endpoint: Option<&str>,
    connector: SharedHttpClient,
) -> Client {
    let mut config = Config::builder();
    config.set_endpoint_url(endpoint.map(str::to_owned));
    config.set_credentials_provider(Some(keys.provider()));
    let config = config
        .behavior_version(BehaviorVersion::latest())
        .region(Region::new(options.region.clone()))
        // The credential chain has its own cache.
        .identity_cache(IdentityCache::no_cache())
        .force_path_style(options.path_style)
        .http_client(connector)
        .time_source(Clock(options.clock))
        // Presigned URLs get no correction, so the health check must notice a wrong clock.
        .disable_clock_skew_correction(true)
        // Callers apply their own timeouts, including for a body, which arrives only as fast as its
        // uploader sends it.
        .timeout_config(
            TimeoutConfig::builder()
                .connect_timeout(options.wait)
                .build(),
        )
        .stalled_stream_protection(StalledStreamProtectionConfig::disabled())
        .retry_config(RetryConfig::standard().with_max_attempts(2))
        // Many S3-compatible servers do not support checksum trailers.
        .request_checksum_calculation(RequestChecksumCalculation::WhenRequired)
        .response_checksum_validation(ResponseChecksumValidation::WhenRequired);
    Client::from_conf(config.build())
}

#[derive(Debug)]
struct Clock(fn() -> SystemTime);

impl TimeSource for Clock {
    fn now(&self) -> SystemTime {
        self.0()
    }
}
