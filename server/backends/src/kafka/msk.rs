//! IAM access control of Amazon MSK. The OAUTHBEARER token is a URL for the action
//! `kafka-cluster:Connect`, presigned with Signature Version 4 and encoded as base64url, as in
//! aws/aws-msk-iam-sasl-signer-go.

use std::error::Error;
use std::time::{Duration, SystemTime};

use aws_sigv4::http_request::{
    SignableBody, SignableRequest, SignatureLocation, SigningParams, SigningSettings, sign,
};
use aws_sigv4::sign::v4;
use aws_smithy_runtime_api::client::identity::Identity;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use meerkat_base::percent;

use super::token::{TOKEN_LIMIT, Token};
use crate::aws::{self, Chain, ChainError, LoadedCredentials};

const SERVICE: &str = "kafka-cluster";
const LIFETIME: Duration = Duration::from_mins(15);

/// The reason why no token could be signed.
#[derive(Debug, thiserror::Error)]
pub enum MskError {
    /// Neither the configuration nor the environment names a region.
    #[error("the region is unknown: set storage.kafka.aws_region")]
    UnknownRegion,
    /// There are no AWS credentials.
    #[error(transparent)]
    Credentials(#[from] ChainError),
    /// The client for the credentials cannot be created.
    #[error("failed to set up TLS: {0}")]
    Tls(#[from] rustls::Error),
    /// The SDK failed to sign the URL.
    #[error(transparent)]
    Signing(Box<dyn Error + Send + Sync>),
}

pub struct Signer {
    chain: Chain,
    region: String,
}

impl Signer {
    pub fn new(region: Option<String>) -> Result<Signer, MskError> {
        let region = region
            .or_else(aws::region_of_environment)
            .ok_or(MskError::UnknownRegion)?;
        let http = aws::http_client(None, TOKEN_LIMIT)?;
        Ok(Signer {
            chain: Chain::new(http, region.clone()),
            region,
        })
    }

    pub async fn token(&self) -> Result<Token, MskError> {
        let loaded = self.chain.credentials(LIFETIME, TOKEN_LIMIT).await?;
        let now = SystemTime::now();
        let url = self.presigned(&loaded, now).map_err(MskError::Signing)?;
        // The signature is valid only as long as its credentials are.
        let lifetime = loaded
            .remaining()
            .map_or(LIFETIME, |remaining| remaining.min(LIFETIME));
        Ok(Token {
            value: URL_SAFE_NO_PAD.encode(url),
            expires: now + lifetime,
        })
    }

    pub fn origin(&self) -> String {
        let source = self
            .chain
            .source()
            .map_or_default(|source| format!(" from {source}"));
        format!("AWS credentials{source}, for {}", self.region)
    }

    fn presigned(
        &self,
        loaded: &LoadedCredentials,
        now: SystemTime,
    ) -> Result<String, Box<dyn Error + Send + Sync>> {
        let mut url = format!(
            "https://kafka.{}.amazonaws.com/?Action={SERVICE}%3AConnect",
            self.region
        );
        let identity = Identity::from(loaded.credentials.clone());
        let mut settings = SigningSettings::default();
        settings.signature_location = SignatureLocation::QueryParams;
        settings.expires_in = Some(LIFETIME);
        let params = v4::SigningParams::builder()
            .identity(&identity)
            .region(&self.region)
            .name(SERVICE);
        let params = SigningParams::from(params.time(now).settings(settings).build()?);
        let request = SignableRequest::new(
            "GET",
            url.clone(),
            std::iter::empty(),
            SignableBody::Bytes(&[]),
        )?;
        let (instructions, _) = sign(request, &params)?.into_parts();
        for (name, value) in instructions.params() {
            url.push_str(&format!("&{name}={}", percent::encode(value)));
        }
        // Amazon's signers add it after signing, too.
        Ok(url + concat!("&User-Agent=meerkat%2F", env!("CARGO_PKG_VERSION")))
    }
}
