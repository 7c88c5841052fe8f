//! Identifies a database's history: its lineage, and whether it still has the commits that this
//! node acknowledged.

use meerkat_base::time::Millis;
use meerkat_storage::{Lineage, Mismatch, StoreError};
use serde::{Deserialize, Serialize};
use sqlx::Connection;
use sqlx::postgres::PgConnection;

use super::State;
use crate::postgres::connect::{self, OpenError, Server, Session};
use crate::postgres::writer::now;
use crate::postgres::{Options, schema};

/// The first schema version with a lineage.
pub const LINEAGE: u32 = 15;
/// The age up to which a commit is checked. Rows of `committed` are deleted after seven days, so
/// the absence of an older commit proves nothing.
const RECORDED_FOR: Millis = 6 * 24 * 60 * 60 * 1000;
/// Lets a user read the system identifier and the timeline.
pub const GRANT_IDENTITY: &str = "GRANT EXECUTE ON FUNCTION pg_control_system(), pg_current_wal_lsn(), \
    pg_walfile_name(pg_lsn) TO the URL's user";

const INSPECT: &str = "SELECT accepted, generation, coalesce(instance = meerkat_instance($1), false),
        ARRAY (SELECT own.is_acknowledged
            FROM unnest($2::bigint[], $3::integer[], $4::bigint[], $5::boolean[])
                AS own (boot, slot, number, is_acknowledged)
            WHERE NOT EXISTS (SELECT FROM committed AS c
                WHERE c.boot = own.boot AND c.slot = own.slot AND c.number >= own.number)),
        current_setting('transaction_read_only')::boolean, (extract(epoch FROM clock_timestamp()) * 1000)::bigint,
        pg_backend_pid(), (SELECT version FROM meerkat_schema WHERE one)
    FROM lineage WHERE one";

/// A commit as the table `committed` records it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Commit {
    pub boot: i64,
    /// 0 for message saves.
    pub slot: i32,
    pub number: i64,
}

/// This node's last commits, each with its time. A replica applies commits in order, so if it has
/// lost any commit, it has lost one of these.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct LastCommits {
    /// The last save and the last other write.
    acknowledged: [Option<(Commit, Millis)>; 2],
    /// The last readiness probe. Losing it is not a rollback, but lets an idle node recognise an
    /// outdated copy.
    #[serde(skip)]
    probe: Option<(Commit, Millis)>,
}

/// The state of a primary at one moment.
pub struct Inspection {
    pub lineage: Lineage,
    /// The generation belongs to this run of this server. Otherwise a new one must start before
    /// anything is written.
    pub is_adopted: bool,
    /// The database lacks a commit that this node acknowledged.
    pub has_lost_commits: bool,
    /// The database lacks a commit of this node, even if only a probe.
    is_behind: bool,
    pub is_read_only: bool,
    /// Milliseconds since the Unix epoch.
    pub time: i64,
    /// The process id of the backend that answered.
    pub backend: i32,
    /// The newest finished migration.
    pub schema: i32,
}

impl LastCommits {
    pub fn record(&mut self, commit: Commit) {
        self.acknowledged[usize::from(commit.slot != 0)] = Some((commit, now()));
    }

    pub fn record_probe(&mut self, commit: Commit) {
        self.probe = Some((commit, now()));
    }
}

pub async fn inspect(
    connection: &mut PgConnection,
    server: Server,
    commits: LastCommits,
) -> Result<Inspection, sqlx::Error> {
    let [save, write] = commits.acknowledged;
    let mut boots = vec![];
    let mut slots = vec![];
    let mut numbers = vec![];
    let mut acknowledged = vec![];
    for (last, is_acknowledged) in [(save, true), (write, true), (commits.probe, false)] {
        let Some((commit, _)) = last.filter(|(_, time)| time + RECORDED_FOR > now()) else {
            continue;
        };
        boots.push(commit.boot);
        slots.push(commit.slot);
        numbers.push(commit.number);
        acknowledged.push(is_acknowledged);
    }
    let query = sqlx::query_as(INSPECT).bind(server.name());
    let query = query
        .bind(boots)
        .bind(slots)
        .bind(numbers)
        .bind(acknowledged);
    let (accepted, generation, is_adopted, missing, is_read_only, time, backend, schema): (
        i64,
        i64,
        _,
        Vec<bool>,
        _,
        _,
        _,
        _,
    ) = query.fetch_one(connection).await?;
    Ok(Inspection {
        lineage: Lineage {
            accepted: accepted as u64,
            generation: generation as u64,
            ..lineage_of(server)
        },
        is_adopted,
        has_lost_commits: missing.contains(&true),
        is_behind: !missing.is_empty(),
        is_read_only,
        time,
        backend,
        schema,
    })
}

/// Returns the first writable primary, of any schema version, that continues this node's known
/// lineage. The inner error is the reason why the first primary was rejected.
pub async fn find_acceptable(
    options: &Options,
    state: &State,
) -> Result<Result<Session, StoreError>, OpenError> {
    let mut refused = None;
    for mut session in connect::find_primaries(options).await? {
        let verified = connect::with_timeout(
            options.statement_timeout,
            verify(&mut session, options, state),
        )
        .await;
        match verified.map_err(|error| OpenError::of(error, &options.context))? {
            Ok(()) => return Ok(Ok(session)),
            Err(mismatch) => {
                _ = refused.get_or_insert_with(|| refusal(options, session.host, mismatch))
            }
        }
    }
    Ok(Err(
        refused.unwrap_or_else(|| connect::read_only(&options.context))
    ))
}

async fn verify(
    session: &mut Session,
    options: &Options,
    state: &State,
) -> Result<Result<(), Mismatch>, sqlx::Error> {
    let known = &state.lineage;
    let Some(server) = session.server.filter(|_| *known != Lineage::default()) else {
        return Ok(Ok(()));
    };
    if schema::read_status(&mut session.connection).await?.prepared < LINEAGE {
        return Ok(lineage_of(server).continues(known));
    }
    let found = inspect(&mut session.connection, server, state.commits).await?;
    Ok(found.continues(known, options.hosts.len() == 1))
}

impl Inspection {
    /// Checks that the database continues `known`.
    ///
    /// `is_same_host` is true if this node last used the inspected host, where the database may
    /// have been restored in place. On another host, only a promotion explains missing commits, and
    /// a promotion starts a new timeline.
    pub fn continues(&self, known: &Lineage, is_same_host: bool) -> Result<(), Mismatch> {
        if *known == Lineage::default() {
            return Ok(());
        }
        let is_unpromoted = self.lineage == *known && known.timeline != 0;
        if self.is_behind && is_unpromoted && !self.is_adopted && !is_same_host {
            return Err(Mismatch::OldGeneration);
        }
        self.lineage.continues(known)
    }

    /// Returns whether a database that continues `known` replaces the primary of that lineage, even
    /// if that one still runs.
    pub fn is_newer_than(&self, known: &Lineage) -> bool {
        (self.lineage.accepted, self.lineage.timeline) > (known.accepted, known.timeline)
            || (self.is_adopted && self.lineage.generation > known.generation)
    }
}

/// Starts a generation above `known` unless another node has, and returns the current one.
pub async fn adopt(
    connection: &mut PgConnection,
    server: Server,
    known: u64,
    has_lost_commits: bool,
) -> Result<u64, sqlx::Error> {
    let mut transaction = connection.begin().await?;
    // Reads must not wait for a synchronous standby. Replicating any later commit also replicates
    // this one.
    sqlx::raw_sql("SET LOCAL synchronous_commit = local")
        .execute(&mut *transaction)
        .await?;
    let adopt = sqlx::query_scalar("SELECT meerkat_adopt($1, $2, $3)");
    let adopt = adopt
        .bind(server.name())
        .bind(known as i64)
        .bind(has_lost_commits);
    let generation: i64 = adopt.fetch_one(&mut *transaction).await?;
    transaction.commit().await?;
    Ok(generation as u64)
}

/// Makes this database supersede every other one that the nodes have used, and returns its new
/// lineage.
pub async fn accept(
    connection: &mut PgConnection,
    server: Server,
    known: u64,
) -> Result<Lineage, sqlx::Error> {
    let mut transaction = connection.begin().await?;
    let adopt = "SELECT meerkat_adopt($1, greatest(generation, $2), true) FROM lineage";
    let adopt = sqlx::query_scalar(adopt)
        .bind(server.name())
        .bind(known as i64);
    let generation: i64 = adopt.fetch_one(&mut *transaction).await?;
    sqlx::raw_sql("UPDATE lineage SET accepted = generation")
        .execute(&mut *transaction)
        .await?;
    transaction.commit().await?;
    Ok(Lineage {
        accepted: generation as u64,
        generation: generation as u64,
        ..lineage_of(server)
    })
}

pub fn refusal(options: &Options, host: usize, mismatch: Mismatch) -> StoreError {
    let advice = match mismatch {
        Mismatch::Unidentified => format!("Run `{GRANT_IDENTITY}`. If it is another database that"),
        _ => "If it".to_owned(),
    };
    StoreError::Unavailable(format!(
        "{} is refused at {}: {mismatch}. {advice} replaces the previous database on purpose, run \
         `meerkatctl db accept`",
        options.context.place,
        options.address(host)
    ))
}

fn lineage_of(server: Server) -> Lineage {
    Lineage {
        system: server.system,
        database: server.database,
        timeline: server.timeline,
        ..Lineage::default()
    }
}
