//! Where the database is, and the limits of its use.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use meerkat_storage::outbox::Gate;
use meerkat_storage::{StoreError, Unwatched};
use sqlx::ConnectOptions;
use sqlx::postgres::PgConnectOptions;

use super::failure::Named;
use super::{hosts, tls_files};

/// The configuration key of the URL.
const KEY: &str = "storage.postgres.url";
/// Statements that a connection keeps prepared; there are fewer in all.
const PREPARED: usize = 200;

#[derive(Clone)]
pub struct Options {
    /// One for each host that the URL names; never empty.
    pub(super) hosts: Vec<PgConnectOptions>,
    pub named: Named,
    /// This node's name, for an operator who looks into the database.
    pub node: String,
    /// The size of the pool. The writer and the monitor of each host have a connection of their own.
    pub connections: usize,
    pub acquire_limit: Duration,
    pub connect_limit: Duration,
    pub statement_limit: Duration,
    /// A connection that was idle for this long is pinged before use: firewalls and load balancers drop idle connections
    /// silently.
    pub silence_limit: Duration,
    /// How many writes and saves may be queued, and how many bytes of stanzas. Further ones are refused.
    pub waiting_writes: usize,
    pub waiting_bytes: usize,
    /// Admits events to the outbox. `None`: there is no event stream, and none are written.
    pub outbox: Option<Arc<Gate>>,
    /// Whether archives have full-text search.
    pub full_text: bool,
    /// Records which database this node used, so that it recognises an old primary or a rollback after a restart.
    pub state_file: Option<PathBuf>,
}

impl Options {
    /// `url` may hold a password, which no error message repeats.
    pub fn new(url: &str) -> Result<Options, StoreError> {
        let one = |url: &String| -> Result<PgConnectOptions, StoreError> {
            let connect: PgConnectOptions = url.parse().map_err(|_| not_understood())?;
            let connect = connect
                .application_name("meerkat")
                .statement_cache_capacity(PREPARED);
            // PgBouncer refuses this parameter, and we read numbers as such.
            let connect = connect.extra_float_digits(None);
            // Parsing leaves an IPv6 address in the brackets that only a URL has.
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
        let first = hosts.first().ok_or_else(not_understood)?;
        let database = first.get_database().unwrap_or(first.get_username());
        let addresses: Vec<String> = hosts.iter().map(address).collect();
        let place = format!(
            "the database {database} at {} ({KEY})",
            addresses.join(" or ")
        );
        Ok(Options {
            hosts,
            named: Named {
                place,
                watch: Arc::new(Unwatched),
            },
            node: String::new(),
            connections: 10,
            acquire_limit: Duration::from_secs(5),
            connect_limit: Duration::from_secs(5),
            statement_limit: Duration::from_secs(10),
            silence_limit: Duration::from_secs(60),
            waiting_writes: 16_384,
            waiting_bytes: 64 << 20,
            outbox: None,
            full_text: false,
            state_file: None,
        })
    }

    /// `HOST:PORT` of one of the hosts.
    pub(super) fn address(&self, host: usize) -> String {
        address(&self.hosts[host])
    }
}

fn address(host: &PgConnectOptions) -> String {
    format!("{}:{}", host.get_host(), host.get_port())
}

fn not_understood() -> StoreError {
    StoreError::Unavailable(format!(
        "{KEY} is not understood: it is to be as postgres://USER:PASSWORD@HOST:PORT/DATABASE, and odd characters of \
         the password in percent encoding"
    ))
}
