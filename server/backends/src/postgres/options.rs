//! Connection settings and limits for PostgreSQL.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use meerkat_storage::outbox::OutboxGate;
use meerkat_storage::{NoopObserver, StoreError};
use sqlx::ConnectOptions;
use sqlx::postgres::PgConnectOptions;

use super::failure::ErrorContext;
use super::{hosts, tls_files};

/// The configuration key of the URL.
const KEY: &str = "storage.postgres.url";
/// The size of each connection's prepared statement cache. It exceeds the number of distinct
/// statements.
const PREPARED: usize = 200;

/// The settings of the PostgreSQL store.
#[derive(Clone)]
pub struct Options {
    /// One entry for each host in the URL; never empty.
    pub(super) hosts: Vec<PgConnectOptions>,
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
        let one = |url: &String| -> Result<PgConnectOptions, StoreError> {
            let connect: PgConnectOptions = url.parse().map_err(|_| invalid_url())?;
            let connect = connect
                .application_name("meerkat")
                .statement_cache_capacity(PREPARED);
            // PgBouncer rejects this parameter, and it is unnecessary because numbers are read in
            // binary form.
            let connect = connect.extra_float_digits(None);
            // Parsing leaves the URL's brackets around an IPv6 address.
            let host = connect
                .get_host()
                .trim_start_matches('[')
                .trim_end_matches(']')
                .to_owned();
            tls_files::repair(connect.host(&host).disable_statement_logging(), url)
        };
        let hosts = hosts::split(url)
            .iter()
            .map(one)
            .collect::<Result<Vec<_>, _>>()?;
        let first = hosts.first().ok_or_else(invalid_url)?;
        let database = first.get_database().unwrap_or(first.get_username());
        let addresses: Vec<String> = hosts.iter().map(address).collect();
        let place = format!(
            "the database {database} at {} ({KEY})",
            addresses.join(" or ")
        );
        Ok(Options {
            hosts,
            context: ErrorContext {
                place,
                watch: Arc::new(NoopObserver),
            },
            node: String::new(),
            connections: 10,
            acquire_timeout: Duration::from_secs(5),
            connect_timeout: Duration::from_secs(5),
            statement_timeout: Duration::from_secs(10),
            ping_after_idle: Duration::from_secs(60),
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
        address(&self.hosts[host])
    }
}

fn address(host: &PgConnectOptions) -> String {
    format!("{}:{}", host.get_host(), host.get_port())
}

fn invalid_url() -> StoreError {
    StoreError::Unavailable(format!(
        "{KEY} is invalid: use postgres://USER:PASSWORD@HOST:PORT/DATABASE, and percent-encode special characters in \
         the password"
    ))
}
