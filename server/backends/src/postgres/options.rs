//! Connection settings and limits for PostgreSQL.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use meerkat_pgconnect::{ConnectionUrl, Host, UrlWarning};
use meerkat_storage::outbox::OutboxGate;
use meerkat_storage::{NoopObserver, StoreError};

use super::failure::ErrorContext;
use super::pooler::PoolerCheck;

/// The configuration key of the URL.
pub const URL_KEY: &str = "storage.postgres.url";

/// The settings of the PostgreSQL store.
#[derive(Clone)]
pub struct Options {
    /// One entry for each host in the URL; never empty.
    pub(super) hosts: Vec<Host>,
    /// One entry for each host.
    pub(super) pooler_checks: Arc<[PoolerCheck]>,
    pub(super) url_warnings: Vec<UrlWarning>,
    /// The URL's `connect_timeout`, which overrides the configuration's.
    pub(crate) url_connect_timeout: Option<Duration>,
    /// The database's description for error messages, and the metrics observer.
    pub context: ErrorContext,
    /// This node's name, for operators who inspect the database.
    pub node: String,
    /// The size of the pool. The writer and the monitor of each host use additional connections.
    pub connections: usize,
    /// The timeout for getting a connection from the pool.
    pub acquire_timeout: Duration,
    /// The timeout for opening and configuring a connection.
    pub connect_timeout: Duration,
    /// The timeout for one statement, and for an idle transaction.
    pub statement_timeout: Duration,
    /// A connection that was idle for this long is pinged before use: firewalls and load balancers
    /// drop idle connections silently.
    pub ping_after_idle: Duration,
    /// The maximum number of queued writes and saves. Further requests are rejected.
    pub max_queued_writes: usize,
    /// The maximum total size of queued stanzas. Further saves are rejected.
    pub max_queued_bytes: usize,
    /// A month that is expected to exceed this size is split into several partitions.
    pub partition_bytes: u64,
    /// Admits events to the outbox. If `None`, no event stream is configured and no events are
    /// written.
    pub outbox: Option<Arc<OutboxGate>>,
    /// Whether archives have full-text search.
    pub full_text: bool,
    /// Whether commits wait for the disk. Only an import turns this off.
    pub is_durable: bool,
    /// Records which database this node used, so that it recognises an old primary or a rollback
    /// after a restart.
    pub state_file: Option<PathBuf>,
}

impl Options {
    /// Parses `url` and applies the default limits. Error messages never include the URL's
    /// password.
    pub fn new(url: &str) -> Result<Options, StoreError> {
        let url = ConnectionUrl::parse(url, "meerkat")
            .map_err(|error| StoreError::Unavailable(format!("{URL_KEY} {error}")))?;
        let addresses: Vec<String> = url.hosts.iter().map(Host::to_string).collect();
        let place = format!(
            "the database {} at {} ({URL_KEY})",
            url.database,
            addresses.join(" or ")
        );
        Ok(Options {
            pooler_checks: url.hosts.iter().map(|_| PoolerCheck::default()).collect(),
            hosts: url.hosts,
            url_warnings: url.warnings,
            url_connect_timeout: url.connect_timeout,
            context: ErrorContext {
                place,
                watch: Arc::new(NoopObserver),
            },
            node: String::new(),
            connections: 10,
            acquire_timeout: Duration::from_secs(5),
            connect_timeout: Duration::from_secs(5),
            statement_timeout: Duration::from_secs(10),
            ping_after_idle: Duration::from_mins(1),
            max_queued_writes: 16_384,
            max_queued_bytes: 64 << 20,
            partition_bytes: 256 << 30,
            outbox: None,
            full_text: false,
            is_durable: true,
            state_file: None,
        })
    }

    /// Returns `HOST:PORT` of the host with this index.
    pub(super) fn address(&self, host: usize) -> String {
        self.hosts[host].to_string()
    }
}
