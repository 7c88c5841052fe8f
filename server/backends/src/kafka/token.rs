//! Tokens for SASL OAUTHBEARER. librdkafka requests one at startup and after 80% of a token's
//! lifetime, on the producer's polling thread. After a failure it keeps the old token and retries
//! ten seconds later.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, mpsc};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use meerkat_base::task::Task;
use meerkat_base::text_encoding;
use meerkat_config::KafkaOauth;
use rdkafka::client::OAuthToken;
use tokio::runtime::Handle;
use tokio::time::Instant;

use super::oauth::{Endpoint, EndpointError};

/// The time limit for getting a token.
pub const TOKEN_LIMIT: Duration = Duration::from_secs(4);
/// A token file is read again within this time, because it may be replaced long before its token
/// expires.
const FILE_LIFETIME: Duration = Duration::from_mins(1);
const FILE_MAX_BYTES: u64 = 64 << 10;
/// The time for which a failure is cached. Both producers request tokens at the same time and share
/// the result.
const FAILURE_LIFETIME: Duration = Duration::from_secs(1);
/// The principal name, which librdkafka uses only in its own messages. The broker reads the
/// principal from the token.
pub const PRINCIPAL: &str = "meerkat";

#[derive(Debug, Clone)]
pub enum TokenSource {
    /// OAuth 2.0 client credentials.
    Endpoint(Box<KafkaOauth>),
    /// A file that another program keeps up to date.
    File(PathBuf),
    /// IAM access control of Amazon MSK. Without a region, that of the environment is used.
    Msk { region: Option<String> },
}

#[derive(Clone)]
pub struct Token {
    pub value: String,
    pub expires: SystemTime,
}

/// The reason why there is no token. No message contains a token or a client secret.
#[derive(Debug, thiserror::Error)]
pub enum TokenError {
    /// The token endpoint is unreachable, rejects the request, or returns no token.
    #[error("no token from {url} (storage.kafka.oauth.token_url): {source}")]
    Endpoint { url: String, source: EndpointError },
    /// The token file is unreadable or empty, or its token has expired.
    #[error("{file} (storage.kafka.oauth.token_path) {source}")]
    File {
        file: PathBuf,
        source: TokenFileError,
    },
    /// The MSK token cannot be signed.
    #[cfg(feature = "s3")]
    #[error("no token for Amazon MSK (storage.kafka.sasl): {0}")]
    Msk(#[from] super::msk::MskError),
    /// MSK needs the AWS SDK, which this build lacks.
    #[cfg(not(feature = "s3"))]
    #[error(
        "no token for Amazon MSK (storage.kafka.sasl): this binary was built without the feature \
         `s3`"
    )]
    MskNotBuilt,
    /// The server is stopping, or the source hangs.
    #[error("no token within {} s", TOKEN_LIMIT.as_secs())]
    TimedOut,
}

/// The problem with a token file. Its message completes a sentence that starts with the file name.
#[derive(Debug, thiserror::Error)]
pub enum TokenFileError {
    #[error("cannot be read: {0}")]
    Unreadable(#[from] io::Error),
    #[error("is not a regular file of at most {} bytes", FILE_MAX_BYTES)]
    WrongTypeOrSize,
    #[error("must contain one token and nothing else")]
    Malformed,
    #[error("contains an expired token")]
    Expired,
}

/// The tokens of all producers.
pub struct Tokens {
    issuer: Issuer,
    runtime: Handle,
    /// Held while a token is requested.
    cached: tokio::sync::Mutex<Option<CachedResult>>,
}

struct CachedResult {
    result: Result<Token, Arc<TokenError>>,
    reuse_until: Instant,
}

enum Issuer {
    Endpoint(Box<Endpoint>),
    File(PathBuf),
    #[cfg(feature = "s3")]
    Msk(super::msk::Signer),
}

impl Tokens {
    /// Creates the token cache without contacting the source. Must be called within the runtime.
    pub fn new(source: &TokenSource) -> Result<Arc<Tokens>, TokenError> {
        let issuer = match source {
            TokenSource::Endpoint(settings) => Issuer::Endpoint(Box::new(Endpoint::new(settings)?)),
            TokenSource::File(file) => Issuer::File(file.clone()),
            #[cfg(feature = "s3")]
            TokenSource::Msk { region } => Issuer::Msk(super::msk::Signer::new(region.clone())?),
            #[cfg(not(feature = "s3"))]
            TokenSource::Msk { .. } => return Err(TokenError::MskNotBuilt),
        };
        Ok(Arc::new(Tokens {
            issuer,
            runtime: Handle::current(),
            cached: Default::default(),
        }))
    }

    /// Returns the cached result, or requests a new token.
    pub async fn token(&self) -> Result<Token, Arc<TokenError>> {
        let mut cached = self.cached.lock().await;
        if let Some(cached) = cached.as_ref()
            && Instant::now() < cached.reuse_until
        {
            return cached.result.clone();
        }
        let result = self.issuer.token().await.map_err(Arc::new);
        let reused = match &result {
            Ok(token) => {
                token
                    .expires
                    .duration_since(SystemTime::now())
                    .unwrap_or_default()
                    / 2
            }
            Err(_) => FAILURE_LIFETIME,
        };
        *cached = Some(CachedResult {
            result: result.clone(),
            reuse_until: Instant::now() + reused,
        });
        result
    }

    /// Returns a token, blocking the calling driver thread for at most slightly longer than
    /// [`TOKEN_LIMIT`].
    pub fn wait_for_token(self: &Arc<Self>) -> Result<OAuthToken, Arc<TokenError>> {
        let tokens = self.clone();
        let (sender, receiver) = mpsc::sync_channel(1);
        Task::isolated("Kafka token").spawn_on(&self.runtime, async move {
            _ = sender.send(tokens.token().await)
        });
        let limit = TOKEN_LIMIT + Duration::from_millis(500);
        let token = receiver
            .recv_timeout(limit)
            .map_err(|_| TokenError::TimedOut)??;
        Ok(OAuthToken {
            lifetime_ms: token.expires_ms(),
            token: token.value,
            principal_name: PRINCIPAL.to_owned(),
        })
    }

    /// Describes the origin of the tokens for the operator.
    pub fn origin(&self) -> String {
        match &self.issuer {
            Issuer::Endpoint(endpoint) => format!("a token from {}", endpoint.url),
            Issuer::File(file) => format!("the token in {}", file.display()),
            #[cfg(feature = "s3")]
            Issuer::Msk(signer) => signer.origin(),
        }
    }
}

impl Issuer {
    async fn token(&self) -> Result<Token, TokenError> {
        match self {
            Issuer::Endpoint(endpoint) => endpoint.token().await,
            Issuer::File(file) => {
                let file = file.clone();
                let read = tokio::task::spawn_blocking(move || {
                    read_file(&file).map_err(|source| TokenError::File { file, source })
                });
                read.await.unwrap_or(Err(TokenError::TimedOut))
            }
            #[cfg(feature = "s3")]
            Issuer::Msk(signer) => Ok(signer.token().await?),
        }
    }
}

impl Token {
    /// Returns the expiry in milliseconds since the Unix epoch.
    pub fn expires_ms(&self) -> i64 {
        self.expires
            .duration_since(UNIX_EPOCH)
            .unwrap_or_default()
            .as_millis() as i64
    }
}

/// Returns the `exp` claim, if the token is a JWT that has one (RFC 7519 section 4.1.4).
pub fn jwt_expiry(token: &str) -> Option<SystemTime> {
    let claims = URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok()?;
    let claims: serde_json::Value = serde_json::from_slice(&claims).ok()?;
    UNIX_EPOCH.checked_add(Duration::try_from_secs_f64(claims.get("exp")?.as_f64()?).ok()?)
}

/// Accepts any non-empty visible ASCII. RFC 6750 section 2.1 is stricter, but some providers do not
/// comply with it.
pub fn is_token(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_graphic())
}

fn read_file(file: &Path) -> Result<Token, TokenFileError> {
    let metadata = std::fs::metadata(file)?;
    if !metadata.is_file() || metadata.len() > FILE_MAX_BYTES {
        return Err(TokenFileError::WrongTypeOrSize);
    }
    let value = text_encoding::read_value(file)?.trim().to_owned();
    if !is_token(&value) {
        return Err(TokenFileError::Malformed);
    }
    let now = SystemTime::now();
    let expires = jwt_expiry(&value).map_or(now + FILE_LIFETIME, |expiry| {
        expiry.min(now + FILE_LIFETIME)
    });
    if expires <= now {
        Err(TokenFileError::Expired)
    } else {
        Ok(Token { value, expires })
    }
}
