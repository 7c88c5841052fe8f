//! Opening and configuring connections, and statement timeouts.

use std::cmp::Reverse;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use meerkat_storage::{Operation, StoreError, observe};
use rand::Rng;
use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection};
use tokio::time::{Instant, timeout, timeout_at};

use super::failure::{ErrorClass, ErrorContext, classify, is_interruption, postgres};
use super::{Options, pooler};

/// The oldest supported version of PostgreSQL.
const OLDEST: i32 = 13;
/// The driver waits this much longer than the server's statement timeout before it considers the
/// connection dead.
pub const GRACE: Duration = Duration::from_secs(2);
/// The timeout for pinging an idle connection.
const PING_TIMEOUT: Duration = Duration::from_millis(500);
/// Once one primary has responded, the other hosts have this long to report a newer timeline.
const OTHER_HOSTS: Duration = Duration::from_secs(1);

/// A configured connection, and the identity of its server.
pub struct Session {
    pub connection: PgConnection,
    /// The index of its host in the URL.
    pub host: usize,
    /// The process id of its backend.
    pub pid: i32,
    /// `None` for a standby.
    pub server: Option<Server>,
    pub is_read_only: bool,
}

/// One run of a primary, from its start or promotion to its shutdown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Server {
    /// 0 if the server does not reveal it, like `timeline`.
    pub system: u64,
    pub database: u32,
    pub timeline: u32,
    /// Microseconds since the Unix epoch.
    started: i64,
}

/// The reason why a connection or the store could not be opened.
#[derive(Debug, Clone)]
pub enum OpenError {
    /// The database is unreachable, starting, or not yet the writable primary. A retry may succeed.
    Unavailable(StoreError),
    /// The connection ended during its handshake, as it does when its backend is terminated.
    Interrupted(StoreError),
    /// A pooler has accepted the login, and queued the connection for its whole time limit.
    /// PgBouncer keeps such a client until it is served, so each further attempt uses up one of its
    /// places for clients. A database that hangs after the login looks the same.
    NoBackend(StoreError),
    /// The database is running, but accepts no more connections at the moment.
    Busy(StoreError),
    Permanent(StoreError),
}

impl OpenError {
    pub fn error(self) -> StoreError {
        match self {
            OpenError::Unavailable(error)
            | OpenError::Interrupted(error)
            | OpenError::NoBackend(error)
            | OpenError::Busy(error)
            | OpenError::Permanent(error) => error,
        }
    }

    /// Returns whether the host may be down.
    pub fn is_unavailable(&self) -> bool {
        matches!(
            self,
            OpenError::Unavailable(_) | OpenError::Interrupted(_) | OpenError::NoBackend(_)
        )
    }

    pub fn of(error: sqlx::Error, named: &ErrorContext) -> OpenError {
        let said = named.error(&error);
        match postgres(&error) {
            _ if is_interruption(&error) => OpenError::Interrupted(said),
            // Starting, stopping, or a replica.
            Some(error) if matches!(error.code(), "57P02" | "57P03" | "25006") => {
                OpenError::Unavailable(said)
            }
            // PgBouncer's max_client_conn.
            Some(error) if error.message().contains("no more connections allowed") => {
                OpenError::Busy(said)
            }
            // PgBouncer's other errors, which usually mean that the database behind it is starting.
            Some(error)
                if error.code() == "08P01" && !error.message().contains("unsupported startup") =>
            {
                OpenError::Unavailable(said)
            }
            // Insufficient resources, such as too many connections.
            Some(error) if error.code().starts_with("53") => OpenError::Busy(said),
            Some(_) => OpenError::Permanent(said),
            None if is_configuration_error(&error) => OpenError::Permanent(said),
            // This includes name resolution, which usually succeeds later.
            None => OpenError::Unavailable(said),
        }
    }
}

/// Returns whether the configuration or the certificate is wrong, which a retry cannot fix. A
/// failed TLS handshake is reported as an I/O error.
fn is_configuration_error(error: &sqlx::Error) -> bool {
    match error {
        sqlx::Error::Configuration(_) | sqlx::Error::Tls(_) => true,
        sqlx::Error::Io(error) => error.kind() == std::io::ErrorKind::InvalidData,
        _ => false,
    }
}

/// Connects to the writable primary, for a task that has no open store.
pub async fn connect(options: &Options) -> Result<PgConnection, OpenError> {
    Ok(find_primaries(options).await?.swap_remove(0).connection)
}

/// Tries all hosts at once. Returns at least one writable primary: the highest timeline first, then
/// in the URL's order.
pub async fn find_primaries(options: &Options) -> Result<Vec<Session>, OpenError> {
    let mut attempts: FuturesUnordered<_> = (0..options.hosts.len())
        .map(|host| open(options, host))
        .collect();
    let mut primaries = Vec::new();
    let mut failures = Vec::new();
    let mut deadline = Instant::now() + options.connect_timeout + GRACE;
    while let Ok(Some(attempt)) = timeout_at(deadline, attempts.next()).await {
        match attempt {
            Ok(session) if session.server.is_none() || session.is_read_only => {
                failures.push((2, OpenError::Unavailable(read_only(&options.context))));
            }
            Ok(session) => {
                primaries.push(session);
                deadline = deadline.min(Instant::now() + OTHER_HOSTS);
            }
            // Prefer to report a temporary failure over another host's permanent one.
            Err(failure) => failures.push((
                u8::from(!matches!(failure, OpenError::Permanent(_))),
                failure,
            )),
        }
    }
    primaries.sort_by_key(|session| {
        (
            Reverse(session.server.map(|server| server.timeline)),
            session.host,
        )
    });
    if !primaries.is_empty() {
        return Ok(primaries);
    }
    Err(match failures.into_iter().max_by_key(|(rank, _)| *rank) {
        Some((_, failure)) => failure,
        None => OpenError::Unavailable(no_answer(&options.context, options.connect_timeout)),
    })
}

/// Connects to one host, whatever its role.
pub async fn open(options: &Options, host: usize) -> Result<Session, OpenError> {
    let opening = in_time(options, host, |connection| {
        start_session(options, host, connection)
    });
    // The handshake's future is large, and rarely needed.
    Box::pin(observe(
        &options.context.watch,
        Operation::PostgresConnect,
        opening,
    ))
    .await
}

/// Logs in and continues with the connection, all within the time limit.
async fn in_time<T, F: Future<Output = Result<T, OpenError>>>(
    options: &Options,
    host: usize,
    next: impl FnOnce(PgConnection) -> F,
) -> Result<T, OpenError> {
    let (named, limit) = (&options.context, options.connect_timeout);
    let deadline = Instant::now() + limit;
    let connected = timeout_at(deadline, options.hosts[host].connect()).await;
    let connected = connected.map_err(|_| OpenError::Unavailable(no_answer(named, limit)))?;
    let connection = connected.map_err(|error| OpenError::of(error, named))?;
    let outcome = timeout_at(deadline, next(connection)).await;
    outcome.unwrap_or_else(|_| Err(OpenError::NoBackend(no_backend(named, limit))))
}

/// Connects to one host, and returns a session only if it leads to a primary other than `known`.
/// Otherwise this costs a login and one statement.
pub async fn open_other_primary(
    options: &Options,
    host: usize,
    known: Option<Server>,
) -> Result<Option<Session>, OpenError> {
    in_time(options, host, |mut connection| async move {
        let found = start_and_database(&mut connection).await;
        let found = found.map_err(|error| OpenError::of(error, &options.context))?;
        let known = known.map(|known| (known.started, i64::from(known.database)));
        if found.is_none() || found == known {
            close(connection).await;
            return Ok(None);
        }
        start_session(options, host, connection).await.map(Some)
    })
    .await
}

/// Ends an idle connection in the orderly way, so that servers and poolers log no error.
pub async fn close(connection: PgConnection) {
    let _ = timeout(PING_TIMEOUT, connection.close()).await;
}

async fn start_session(
    options: &Options,
    host: usize,
    mut connection: PgConnection,
) -> Result<Session, OpenError> {
    let named = &options.context;
    let failed = |error| OpenError::of(error, named);
    let pooling = pooler::check(options, host, &mut connection).await;
    pooling.map_err(failed)?;
    let (version, encoding, pid, is_read_only) = set_up(&mut connection, options.statement_timeout)
        .await
        .map_err(failed)?;
    check_supported(version, &encoding, named)?;
    if !options.is_durable {
        let set = sqlx::query("SET synchronous_commit = off");
        set.execute(&mut connection).await.map_err(failed)?;
    }
    let server = Server::identify(&mut connection).await.map_err(failed)?;
    Ok(Session {
        connection,
        host,
        pid,
        server,
        is_read_only,
    })
}

pub fn no_answer(named: &ErrorContext, limit: Duration) -> StoreError {
    StoreError::Unavailable(format!(
        "{} did not answer within {} s",
        named.place,
        limit.as_secs()
    ))
}

fn no_backend(named: &ErrorContext, limit: Duration) -> StoreError {
    StoreError::Unavailable(format!(
        "{} did not answer within {} s, although it accepted the login: if it is a connection pooler, its pool is full",
        named.place,
        limit.as_secs()
    ))
}

pub fn read_only(named: &ErrorContext) -> StoreError {
    StoreError::Unavailable(format!(
        "{} is read-only: waiting for a writable primary",
        named.place
    ))
}

/// Configures a session. Regardless of the server's defaults, a commit is durable when
/// acknowledged, a statement sees all earlier commits, and a session that hangs in a transaction or
/// whose node is dead is terminated within half a minute.
///
/// Statements get one generic plan that uses indexes. A plan that is fast for a new table is slow
/// once the table has filled, and planning across all partitions takes longer than executing the
/// statements.
///
/// Returns the major version, the encoding, the backend's process id, and whether the session is
/// read-only.
async fn set_up(
    connection: &mut PgConnection,
    limit: Duration,
) -> Result<(i32, String, i32, bool), sqlx::Error> {
    let millis = limit.as_millis();
    let settings = format!(
        "SET statement_timeout = {millis}; SET idle_in_transaction_session_timeout = {millis};
         SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 5; SET tcp_keepalives_count = 4;
         SET tcp_user_timeout = 30000;
         SET default_transaction_isolation = 'read committed'; SET client_min_messages = 'warning';
         SET plan_cache_mode = 'force_generic_plan'; SET enable_seqscan = off; SET jit = off;
         SELECT set_config('synchronous_commit', 'on', false) WHERE current_setting('synchronous_commit') = 'off'"
    );
    sqlx::raw_sql(AssertSqlSafe(settings))
        .execute(&mut *connection)
        .await?;
    sqlx::query_as(
        "SELECT current_setting('server_version_num')::int / 10000, current_setting('server_encoding'),
             pg_backend_pid(), current_setting('transaction_read_only')::boolean",
    )
    .fetch_one(connection)
    .await
}

fn check_supported(version: i32, encoding: &str, named: &ErrorContext) -> Result<(), OpenError> {
    let place = &named.place;
    let wrong = if version < OLDEST {
        format!("{place} is PostgreSQL {version}: version {OLDEST} or newer is required")
    } else if encoding != "UTF8" {
        format!("{place} has the encoding {encoding}: create a database with ENCODING 'UTF8'")
    } else {
        return Ok(());
    };
    Err(OpenError::Permanent(StoreError::Unavailable(wrong)))
}

impl Server {
    /// Identifies the server behind a connection. Returns `None` for a standby.
    pub async fn identify(connection: &mut PgConnection) -> Result<Option<Server>, sqlx::Error> {
        const SYSTEM: &str = "SELECT system_identifier FROM pg_control_system()";
        // The control file has the new timeline only after the first checkpoint; the name of the
        // WAL file has it at once.
        const TIMELINE: &str =
            "SELECT ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint";
        let Some((started, database)) = start_and_database(connection).await? else {
            return Ok(None);
        };
        let system = optional_number(connection, SYSTEM).await? as u64;
        let timeline = optional_number(connection, TIMELINE).await? as u32;
        Ok(Some(Server {
            system,
            database: database as u32,
            timeline,
            started,
        }))
    }

    /// Returns whether both are the same run of a server. Their other fields differ if the user's
    /// privileges have changed.
    pub fn is_same_run(&self, other: &Server) -> bool {
        (self.started, self.database) == (other.started, other.database)
    }

    /// Returns whether a part of the identity is unknown, which a `GRANT` may change.
    pub fn is_incomplete(&self) -> bool {
        self.system == 0 || self.timeline == 0
    }

    /// Returns the name that the table `lineage` records.
    pub fn name(&self) -> String {
        format!("{}/{}/{}", self.system, self.timeline, self.started)
    }
}

/// Returns the server's start time and the database's object id, or `None` for a standby.
async fn start_and_database(
    connection: &mut PgConnection,
) -> Result<Option<(i64, i64)>, sqlx::Error> {
    const STARTED: &str =
        "SELECT (extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint, oid::bigint
        FROM pg_database WHERE datname = current_database() AND NOT pg_is_in_recovery()";
    sqlx::query_as(STARTED).fetch_optional(connection).await
}

/// Runs a query for one number. Returns 0 if the server lacks or denies the function; Amazon
/// Aurora, for example, has no WAL functions.
async fn optional_number(
    connection: &mut PgConnection,
    sql: &'static str,
) -> Result<i64, sqlx::Error> {
    // Not supported, not in the required state, not permitted, not defined.
    let is_not_offered = |error: &sqlx::Error| {
        classify(error) == ErrorClass::Permanent
            && postgres(error)
                .is_some_and(|error| matches!(error.code(), "0A000" | "55000" | "42501" | "42883"))
    };
    match sqlx::query_scalar(sql).fetch_one(connection).await {
        Err(error) if is_not_offered(&error) => Ok(0),
        number => number,
    }
}

/// Returns whether an idle connection still responds to a ping.
pub async fn responds_to_ping(connection: &mut PgConnection) -> bool {
    timeout(PING_TIMEOUT, connection.ping())
        .await
        .is_ok_and(|answer| answer.is_ok())
}

/// Runs a statement with a client-side timeout. After a timeout, the connection must not be used
/// again.
pub async fn with_timeout<T>(
    limit: Duration,
    statement: impl Future<Output = Result<T, sqlx::Error>>,
) -> Result<T, sqlx::Error> {
    match timeout(limit + GRACE, statement).await {
        Ok(outcome) => outcome,
        Err(_) => Err(sqlx::Error::Io(std::io::ErrorKind::TimedOut.into())),
    }
}

/// Returns a random id that distinguishes this start of the node from every other start of any
/// node.
pub fn new_boot() -> i64 {
    (rand::rng().next_u64() >> 1) as i64
}
