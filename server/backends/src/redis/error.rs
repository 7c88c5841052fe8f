//! The errors of connecting to Redis and to its Sentinels. They name a server by its host and port,
//! and never by its URL, which may contain a password.

use std::time::Duration;

use redis::RedisError;
use tokio::time::timeout;

use super::link::ACL_RULES;

/// The reason why no connection to the cache was established.
#[derive(Debug, thiserror::Error)]
pub enum ConnectError {
    /// The URL lists no server.
    #[error("no server is configured")]
    NoServer,
    /// Every server failed. This is the error of the last one.
    #[error("{0}{advice}", advice = .0.permission_advice())]
    Server(#[from] ServerError),
    /// Every Sentinel failed.
    #[error(
        "no Sentinel (storage.redis.sentinel_url) names the primary {name}: {}",
        join(.failures)
    )]
    NoPrimary {
        /// The name under which the Sentinels monitor the primary.
        name: String,
        /// The error of each Sentinel.
        failures: Vec<ServerError>,
    },
}

/// The failure of one server or Sentinel.
#[derive(Debug, thiserror::Error)]
pub enum ServerError {
    /// The connection or a command failed.
    #[error("{host}:{port}: {source}")]
    Failed {
        host: String,
        port: u16,
        source: RedisError,
    },
    /// The server did not respond in time.
    #[error("{host}:{port}: no response within {} s", .limit.as_secs())]
    TimedOut {
        host: String,
        port: u16,
        limit: Duration,
    },
}

/// Runs an exchange with one server under a time limit, and names that server in the error.
pub async fn with_server<T>(
    host: &str,
    port: u16,
    limit: Duration,
    exchange: impl Future<Output = Result<T, RedisError>>,
) -> Result<T, ServerError> {
    let host = host.to_owned();
    match timeout(limit, exchange).await {
        Ok(result) => result.map_err(|source| ServerError::Failed { host, port, source }),
        Err(_) => Err(ServerError::TimedOut { host, port, limit }),
    }
}

impl ServerError {
    /// Returns advice for a permission error. It lists all required permissions, because more than
    /// one may be missing.
    fn permission_advice(&self) -> String {
        match self {
            ServerError::Failed { source, .. } if source.code() == Some("NOPERM") => {
                format!("; its user needs `~meerkat:* {ACL_RULES}` (ACL SETUSER)")
            }
            _ => String::new(),
        }
    }
}

fn join(failures: &[ServerError]) -> String {
    let messages: Vec<String> = failures.iter().map(ToString::to_string).collect();
    messages.join("; ")
}
