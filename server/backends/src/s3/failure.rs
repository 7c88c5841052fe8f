//! Translates S3 errors into messages that name the bucket and the relevant configuration key.

use std::error::Error;
use std::fmt;
use std::time::Duration;

use aws_sdk_s3::error::{ProvideErrorMetadata, SdkError};
use meerkat_net::http_client::proxy::ProxySettings;
use meerkat_storage::StoreError;

use super::Options;
use crate::aws::{Chain, ChainError};

const ACTIONS: &str = "PutObject, GetObject, DeleteObject and ListBucket";

/// The context for errors: the bucket and its location.
pub struct ErrorContext {
    endpoint: String,
    bucket: String,
    region: String,
    /// `None` with configured keys.
    chain: Option<Chain>,
}

/// A failed request.
pub struct RequestFailure {
    /// The HTTP status of the response, if there was one.
    status: Option<u16>,
    code: Option<String>,
    pub error: StoreError,
}

impl RequestFailure {
    /// Returns whether the object does not exist.
    pub fn is_missing(&self) -> bool {
        self.status == Some(404) && self.code.as_deref() != Some("NoSuchBucket")
    }

    /// Returns whether the request's precondition failed, because the object has changed.
    pub fn is_changed(&self) -> bool {
        self.status == Some(412)
    }

    /// Returns whether S3 is unavailable, as opposed to rejecting this request.
    pub fn is_unavailable(&self) -> bool {
        self.status.is_none_or(|status| status >= 500)
    }
}

impl ErrorContext {
    pub fn new(options: &Options, chain: Option<Chain>) -> ErrorContext {
        let usual = || format!("https://s3.{}.amazonaws.com", options.region);
        ErrorContext {
            endpoint: options.endpoint.clone().unwrap_or_else(usual),
            bucket: options.bucket.clone(),
            region: options.region.clone(),
            chain,
        }
    }

    /// Builds the failure for a timeout.
    pub fn timed_out(&self, doing: &str, wait: Duration) -> RequestFailure {
        let why = format!(
            "no response for {} s (storage.s3.wait_seconds)",
            wait.as_secs()
        );
        RequestFailure {
            status: None,
            code: None,
            error: self.unavailable(doing, &why),
        }
    }

    /// Builds the failure for missing credentials.
    pub fn unsigned(&self, doing: &str, error: &ChainError) -> RequestFailure {
        let why = format!("storage.s3.access_key is not set; {error}");
        RequestFailure {
            status: None,
            code: None,
            error: self.unavailable(doing, &why),
        }
    }

    pub fn failure<E>(&self, doing: &str, error: &SdkError<E>) -> RequestFailure
    where
        E: ProvideErrorMetadata + Error + 'static,
    {
        let raw = error.raw_response();
        let status = raw.map(|answer| answer.status().as_u16());
        let code = error
            .as_service_error()
            .and_then(|error| error.code())
            .map(str::to_owned);
        let said = error
            .as_service_error()
            .and_then(|error| error.message())
            .unwrap_or_default();
        let error = match status {
            None => self.unreachable(doing, &root_cause(error)),
            Some(status) => self.refusal(doing, status, code.as_deref().unwrap_or_default(), said),
        };
        RequestFailure {
            status,
            code,
            error,
        }
    }

    fn unreachable(&self, doing: &str, why: &str) -> StoreError {
        let help = if why.contains("certificate") {
            "set storage.s3.ca to the CA of its certificate"
        } else if ProxySettings::from_environment().has_proxy() {
            "check storage.s3.endpoint, that the service is running, and HTTPS_PROXY and NO_PROXY"
        } else {
            "check storage.s3.endpoint and that the service is running"
        };
        self.unavailable(doing, &format!("it cannot be reached: {why}; {help}"))
    }

    fn refusal(&self, doing: &str, status: u16, code: &str, said: &str) -> StoreError {
        let bucket = &self.bucket;
        let region = &self.region;
        if let Some(why) = self.rejected_chain(status, code) {
            return self.unavailable(doing, &why);
        }
        let why = match code {
            "NoSuchBucket" => format!("there is no bucket {bucket}; create it, or correct storage.s3.bucket"),
            "InvalidBucketName" => format!("{bucket} is not a valid bucket name; correct storage.s3.bucket"),
            "InvalidAccessKeyId" => "the access key is unknown; correct storage.s3.access_key".to_owned(),
            "SignatureDoesNotMatch" => {
                "the signature is wrong; correct storage.s3.secret_key (or the region, storage.s3.region)"
                    .to_owned()
            }
            "RequestTimeTooSkewed" => {
                "the clocks of this machine and S3 differ too much; synchronise them with NTP".to_owned()
            }
            "AuthorizationHeaderMalformed" | "PermanentRedirect" | "IllegalLocationConstraintException" => {
                format!("the bucket is in another region than {region}; correct storage.s3.region")
            }
            "AccessDenied" | "" if status == 403 => {
                format!("the key of storage.s3.access_key lacks a permission; allow {ACTIONS} in {bucket}")
            }
            "" if status == 301 => {
                format!("the bucket is in another region than {region}; correct storage.s3.region")
            }
            "QuotaExceeded" | "XMinioStorageFull" | "EntityTooLarge" | "InsufficientCapacity" => {
                return StoreError::no_space(format!("{self}: {doing}: {code}: {said}"));
            }
            // The error code differs between S3 implementations.
            _ if said.contains("Object Lock") || code == "MissingContentMD5" => format!(
                "the bucket has Object Lock, which requires checksums on uploads: use one without \
                 (storage.s3.bucket); {code}: {said}"
            ),
            _ if status == 507 => return StoreError::no_space(format!("{self}: {doing}: {code}: {said}")),
            _ => format!("{status} {code}: {said}"),
        };
        self.unavailable(doing, &why)
    }

    /// Describes a rejection of credentials from the chain, and schedules a refresh if that may
    /// help.
    fn rejected_chain(&self, status: u16, code: &str) -> Option<String> {
        let chain = self.chain.as_ref()?;
        let source = chain.source()?;
        match code {
            "InvalidAccessKeyId" | "SignatureDoesNotMatch" | "ExpiredToken" | "InvalidToken" => {
                chain.refresh_soon();
                Some(format!("it rejects the credentials from {source}: {code}"))
            }
            "AccessDenied" | "" if status == 403 => Some(format!(
                "the credentials from {source} lack a permission; allow {ACTIONS} in {}",
                self.bucket
            )),
            _ => None,
        }
    }

    fn unavailable(&self, doing: &str, why: &str) -> StoreError {
        StoreError::Unavailable(format!("{self}: {doing}: {why}"))
    }
}

impl fmt::Display for ErrorContext {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "the bucket {} of S3 at {} (storage.s3)",
            self.bucket, self.endpoint
        )
    }
}

/// Returns the innermost cause, which is the most specific.
fn root_cause(error: &(dyn Error + 'static)) -> String {
    let mut innermost = error;
    while let Some(source) = innermost.source() {
        innermost = source;
    }
    innermost.to_string()
}
