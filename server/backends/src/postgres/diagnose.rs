//! Doctor checks for PostgreSQL: connectivity, read and write access, version, latency, clock skew,
//! and capacity for this node's connections.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use meerkat_base::finding::Finding;
use meerkat_pgconnect::UrlWarning;
use meerkat_storage::schema::OLDEST;
use meerkat_storage::{SchemaStatus, StoreError};
use sqlx::Connection;
use sqlx::postgres::PgConnection;
use tokio::time::Instant;

use super::connect::{self, OpenError, Session};
use super::locks::LockTable;
use super::options::URL_KEY;
use super::primary::{State, history};
use super::{Options, Purpose, importer, replication, schema};

const CHECK: &str = "postgres";
/// The round-trip time above which the database counts as slow. The clock skew thresholds below are
/// in seconds.
const SLOW: Duration = Duration::from_millis(50);
const CLOCK_WARNING: f64 = 1.0;
const CLOCK_FAILED: f64 = 60.0;

/// Runs all PostgreSQL checks. A failure to connect is returned as a finding.
pub async fn examine(options: &Options) -> Vec<Finding> {
    let finding = |warning: &UrlWarning| {
        Finding::warning(CHECK, format!("{URL_KEY} {warning}"), warning.advice())
    };
    let mut findings = examine_database(options).await;
    findings.extend(options.url_warnings.iter().map(finding));
    findings
}

async fn examine_database(options: &Options) -> Vec<Finding> {
    let begun = Instant::now();
    let state = match State::load(options) {
        Ok(state) => state,
        Err(error) => return vec![refused(&error)],
    };
    // Nothing is written to a database that a node would reject.
    let mut session = match history::find_acceptable(options, &state).await {
        Ok(Ok(session)) => session,
        Ok(Err(error)) => return vec![refused(&error)],
        Err(opening) => return vec![unreachable(opening)],
    };
    let connected = begun.elapsed();
    let place = options.context.place.clone();
    match connect::with_timeout(
        options.statement_timeout,
        run_checks(&mut session, options, connected),
    )
    .await
    {
        Ok(findings) => findings,
        Err(error) => vec![Finding::failed(
            CHECK,
            options.context.error(&error).to_string(),
            advice(&place),
        )],
    }
}

fn unreachable(opening: OpenError) -> Finding {
    let advice = match &opening {
        OpenError::NoBackend(_) => {
            "raise the pooler's pool size, or lower storage.postgres.connections: each node needs that many and three more"
        }
        OpenError::Unavailable(_) | OpenError::Interrupted(_) => {
            "start the database, or correct storage.postgres.url; a starting server waits for it"
        }
        OpenError::Busy(_) => "raise that limit, or lower storage.postgres.connections",
        OpenError::Permanent(_) => {
            "the server cannot start with this database: correct storage.postgres.url, or the database"
        }
    };
    Finding::failed(CHECK, opening.error().reason(), advice)
}

fn advice(place: &str) -> String {
    format!("check the log of {place} and the privileges of its user")
}

async fn run_checks(
    session: &mut Session,
    options: &Options,
    connected: Duration,
) -> Result<Vec<Finding>, sqlx::Error> {
    let connection = &mut session.connection;
    let place = &options.context.place;
    let (version, tls): (String, bool) = sqlx::query_as(
        "SELECT current_setting('server_version'),
             coalesce((SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()), false)",
    )
    .fetch_one(&mut *connection)
    .await?;
    let read = latency(connection).await?;
    let mut findings = Vec::new();
    let about = format!(
        "{place}: PostgreSQL {version}, {}; connected in {}, responds in {}",
        if tls { "TLS" } else { "no TLS" },
        millis(connected),
        millis(read)
    );
    findings.push(if read > SLOW {
        Finding::warning(
            CHECK,
            about,
            "this latency delays every message: move the database closer, or give it more CPU",
        )
    } else {
        Finding::ok(CHECK, about)
    });
    if !tls && let Some(reason) = options.hosts[session.host].fallback_reason() {
        let seen = format!("the connection is not encrypted, because TLS failed: {reason}");
        findings.push(Finding::warning(
            CHECK,
            seen,
            "correct pg_hba.conf, and set sslmode=verify-full",
        ));
    }
    findings.push(replication::examine(connection).await?);
    match check_servable(connection, options).await? {
        Ok(()) => findings.push(write(connection, options).await?),
        Err(refusal) => findings.push(unreachable(refusal)),
    }
    findings.extend(table_rights(connection).await?);
    findings.extend(sequence_rights(connection).await?);
    findings.extend(lineage_rights(connection).await?);
    findings.extend(identity_rights(connection).await?);
    findings.push(connection_capacity(connection, options).await?);
    findings.extend(locks(connection).await?);
    findings.push(clock(connection, place).await?);
    findings.extend(unsafe_settings(connection).await?);
    Ok(findings)
}

fn refused(error: &StoreError) -> Finding {
    let advice = "this node is not ready until storage.postgres.url leads to the current primary (docs/configure/postgres-ha.md)";
    Finding::failed(CHECK, error.reason(), advice)
}

/// Returns the median round-trip time of a few trivial statements.
async fn latency(connection: &mut PgConnection) -> Result<Duration, sqlx::Error> {
    let mut times = Vec::new();
    for _ in 0..5 {
        let begun = Instant::now();
        sqlx::query("SELECT 1").execute(&mut *connection).await?;
        times.push(begun.elapsed());
    }
    times.sort();
    Ok(times.get(2).copied().unwrap_or_default())
}

/// Repeats the refusals of a start: another server's database, and an unfinished copy or import.
async fn check_servable(
    connection: &mut PgConnection,
    options: &Options,
) -> Result<Result<(), OpenError>, sqlx::Error> {
    let (named, status) = (&options.context, schema::read_status(connection).await?);
    if status.version == 0 {
        return Ok(schema::refuse_other_server(connection, named).await);
    }
    let mut checked = schema::refuse_unfinished_copy(connection, named).await;
    if checked.is_ok() && status.prepared == status.newest {
        checked = importer::check(connection, named, Purpose::Serve)
            .await
            .map(drop);
    }
    Ok(checked)
}

/// Checks the privileges on the tables that `write` does not touch. It only warns, because their
/// owner may have other tables in the schema.
async fn table_rights(connection: &mut PgConnection) -> Result<Option<Finding>, sqlx::Error> {
    let denied: Option<String> = sqlx::query_scalar(
        "SELECT string_agg(DISTINCT other.relname::text, ', ')
         FROM pg_class own JOIN pg_class other USING (relnamespace, relowner),
             unnest(ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']) AS privilege
         WHERE own.oid = to_regclass('meerkat_schema') AND other.relkind IN ('r', 'p')
             AND NOT other.relispartition AND NOT has_table_privilege(other.oid, privilege)",
    )
    .fetch_one(connection)
    .await?;
    Ok(denied.map(|denied| {
        let seen = format!("its user may not read and write the tables {denied}");
        Finding::warning(
            CHECK,
            seen,
            "GRANT ALL ON ALL TABLES IN SCHEMA public to that user",
        )
    }))
}

/// Commits a row, reads it back, and deletes it. If migrations are pending, checks instead that
/// tables can be created.
async fn write(connection: &mut PgConnection, options: &Options) -> Result<Finding, sqlx::Error> {
    let named = &options.context;
    let schema = schema::read_status(connection).await?;
    let SchemaStatus {
        version,
        prepared,
        newest,
    } = schema;
    if schema.is_too_new() {
        let seen = format!(
            "{} has schema {version}, created by a newer Meerkat; this release supports up to {newest}",
            named.place
        );
        return Ok(Finding::failed(
            CHECK,
            seen,
            "start the newer Meerkat, or restore a backup from before the upgrade",
        ));
    }
    if schema.is_outdated()
        && let Some(node) = super::upgrade::servers(connection).await?.first()
    {
        let seen = super::upgrade::in_use_by(node, named).reason();
        let advice = "this release does not start until then (docs/operate/upgrade.md)";
        return Ok(Finding::failed(CHECK, seen, advice));
    }
    if prepared < newest {
        let mut trying = connection.begin().await?;
        let made = sqlx::raw_sql("CREATE TABLE meerkat_doctor (one integer)")
            .execute(&mut *trying)
            .await;
        trying.rollback().await?;
        return Ok(match made {
            Ok(_) => Finding::ok(
                CHECK,
                format!(
                    "its schema is {version}, and the newest is {newest}: the next start, or `meerkatctl db migrate`, brings it up to date"
                ),
            ),
            Err(error) => Finding::failed(
                CHECK,
                named.error(&error).reason(),
                "the schema cannot be created: GRANT CREATE ON SCHEMA public, or make the user its owner",
            ),
        });
    }
    // The check `replication` reports a missing standby, for which this commit would wait.
    sqlx::raw_sql("SET synchronous_commit = local")
        .execute(&mut *connection)
        .await?;
    let boot = connect::new_boot();
    let begun = Instant::now();
    let written: Result<(), sqlx::Error> = async {
        sqlx::query("SELECT meerkat_note($1, 0, 'doctor', 1, NULL)")
            .bind(boot)
            .execute(&mut *connection)
            .await?;
        let there: i64 = sqlx::query_scalar("SELECT count(*) FROM committed WHERE boot = $1")
            .bind(boot)
            .fetch_one(&mut *connection)
            .await?;
        sqlx::query("DELETE FROM committed WHERE boot = $1")
            .bind(boot)
            .execute(&mut *connection)
            .await?;
        if there == 1 {
            Ok(())
        } else {
            Err(sqlx::Error::RowNotFound)
        }
    }
    .await;
    Ok(match written {
        Ok(()) => Finding::ok(
            CHECK,
            format!(
                "schema {schema}; a row was written, read and deleted in {}",
                millis(begun.elapsed())
            ),
        ),
        Err(error) => Finding::failed(CHECK, named.error(&error).reason(), advice(&named.place)),
    })
}

/// Checks the privilege to update sequences. A node advances them after every restart of the
/// database, and is not ready if it cannot.
async fn sequence_rights(connection: &mut PgConnection) -> Result<Option<Finding>, sqlx::Error> {
    let denied: Option<String> = sqlx::query_scalar(
        "SELECT string_agg(relname, ', ' ORDER BY relname) FROM pg_class
         WHERE relnamespace = current_schema()::regnamespace AND relname ~ '^(account|pubsub_node|outbox|cold_file|cluster_node)_'
             AND CASE relkind WHEN 'S' THEN NOT has_sequence_privilege(oid, 'UPDATE') END",
    )
    .fetch_one(connection)
    .await?;
    Ok(denied.map(|denied| {
        let seen = format!(
            "its user may not update the sequences {denied}: nodes fail after its next restart"
        );
        Finding::failed(
            CHECK,
            seen,
            "GRANT ALL ON ALL SEQUENCES IN SCHEMA public to that user",
        )
    }))
}

/// Checks the privilege to update the table `lineage`, where a node records each restart of the
/// database.
async fn lineage_rights(connection: &mut PgConnection) -> Result<Option<Finding>, sqlx::Error> {
    let may_update: Option<bool> =
        sqlx::query_scalar("SELECT has_table_privilege(to_regclass('lineage'), 'UPDATE')")
            .fetch_one(connection)
            .await?;
    Ok((may_update == Some(false)).then(|| {
        let seen = "its user may not update the table lineage: nodes fail after its next restart";
        Finding::failed(
            CHECK,
            seen,
            "GRANT ALL ON ALL TABLES IN SCHEMA public to that user",
        )
    }))
}

/// Checks the privilege to read the identity, by which a node recognises an old primary or a copy.
async fn identity_rights(connection: &mut PgConnection) -> Result<Option<Finding>, sqlx::Error> {
    let denied: Option<String> = sqlx::query_scalar(
        "SELECT string_agg(proname, ', ' ORDER BY proname) FROM pg_proc
         WHERE proname IN ('pg_control_system', 'pg_current_wal_lsn', 'pg_walfile_name')
             AND NOT has_function_privilege(oid, 'EXECUTE')",
    )
    .fetch_one(connection)
    .await?;
    Ok(denied.map(|denied| {
        let seen = format!("its user may not execute {denied}: nodes cannot tell it from an old primary or another database");
        Finding::warning(CHECK, seen, history::GRANT_IDENTITY)
    }))
}

/// Checks that enough connections are free for one node with this configuration, under the tightest
/// of the limits of the server, the role and the database.
async fn connection_capacity(
    connection: &mut PgConnection,
    options: &Options,
) -> Result<Finding, sqlx::Error> {
    // Only members of pg_read_all_stats see the `backend_type` of other roles' backends.
    const TIGHTEST: &str = "WITH others AS (
            SELECT usename, datname FROM pg_stat_activity
            WHERE datid IS NOT NULL AND usesysid IS NOT NULL
                AND coalesce(backend_type, 'client backend') = 'client backend'
                AND application_name IS DISTINCT FROM 'meerkat'
        )
        SELECT * FROM (
            SELECT 'the database server''s max_connections', current_setting('max_connections')::bigint
                    - current_setting('superuser_reserved_connections')::bigint
                    - coalesce(current_setting('reserved_connections', true)::bigint, 0),
                (SELECT count(*) FROM others)
            UNION ALL
            SELECT 'the CONNECTION LIMIT of the role', rolconnlimit, (SELECT count(*) FROM others WHERE usename = rolname)
            FROM pg_roles WHERE rolname = session_user AND rolconnlimit >= 0 AND NOT rolsuper
            UNION ALL
            SELECT 'the CONNECTION LIMIT of the database', datconnlimit,
                (SELECT count(*) FROM others WHERE datname = current_database())
            FROM pg_database
            WHERE datname = current_database() AND datconnlimit >= 0 AND current_setting('is_superuser') = 'off'
        ) AS limits (name, most, used) ORDER BY most - used LIMIT 1";
    let (limit, most, used): (String, i64, i64) =
        sqlx::query_as(TIGHTEST).fetch_one(connection).await?;
    // Besides the pool: the writer, the monitor and the name check.
    let wanted = options.connections as i64 + 3;
    let seen =
        format!("it allows {most} connections, others use {used}, one node needs up to {wanted}");
    Ok(if most - used >= wanted {
        Finding::ok(CHECK, seen)
    } else {
        let advice = format!("raise {limit}, or lower storage.postgres.connections");
        Finding::warning(CHECK, seen, advice)
    })
}

/// Checks that the lock table is large enough for the existing partitions, and for the saves of the
/// running nodes.
async fn locks(connection: &mut PgConnection) -> Result<Vec<Finding>, sqlx::Error> {
    if schema::read_status(connection).await?.version < OLDEST {
        return Ok(Vec::new());
    }
    let table = LockTable::query(connection).await?;
    let mut shortages = Vec::from_iter(table.shortage());
    shortages.extend(table.shortage_for_saves(connection).await?);
    let warning = |(seen, advice): (String, String)| Finding::warning(CHECK, seen, advice);
    Ok(shortages.into_iter().map(warning).collect())
}

/// Checks the clock skew. Timestamps assigned by one node are compared by all, so clocks must
/// agree.
async fn clock(connection: &mut PgConnection, place: &str) -> Result<Finding, sqlx::Error> {
    let begun = now();
    let theirs: f64 =
        sqlx::query_scalar("SELECT extract(epoch FROM clock_timestamp())::double precision")
            .fetch_one(connection)
            .await?;
    let ours = (begun + now()) / 2.0;
    let apart = theirs - ours;
    let seen = format!(
        "the clock of {place} is {:.3} s {} this machine's",
        apart.abs(),
        if apart < 0.0 { "behind" } else { "ahead of" }
    );
    let advice = "synchronise both machines (chrony, ntpd or systemd-timesyncd)";
    Ok(match apart.abs() {
        apart if apart > CLOCK_FAILED => Finding::failed("clock", seen, advice),
        apart if apart > CLOCK_WARNING => Finding::warning("clock", seen, advice),
        _ => Finding::ok("clock", seen),
    })
}

async fn unsafe_settings(connection: &mut PgConnection) -> Result<Vec<Finding>, sqlx::Error> {
    let mut findings = Vec::new();
    for (setting, why) in super::tools::SETTINGS {
        let value: String = sqlx::query_scalar("SELECT current_setting($1)")
            .bind(setting)
            .fetch_one(&mut *connection)
            .await?;
        if value == "off" {
            let advice = format!("set {setting} = on in the database server's configuration");
            findings.push(Finding::warning(
                CHECK,
                format!("{setting} is off: {why}"),
                advice,
            ));
        }
    }
    Ok(findings)
}

fn now() -> f64 {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0.0, |since| since.as_secs_f64())
}

fn millis(duration: Duration) -> String {
    format!("{:.1} ms", duration.as_secs_f64() * 1e3)
}
