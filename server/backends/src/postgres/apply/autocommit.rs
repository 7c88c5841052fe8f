//! The frequent writes that take one statement, without `BEGIN` and `COMMIT`.
//!
//! A lost reply also loses the result of such a write. Each statement therefore stores one number in
//! `committed.first_id`, from which the result is recovered (delivery: unanswered-commit).

use meerkat_storage::{Write, WriteResult};
use sqlx::FromRow;
use sqlx::postgres::{PgConnection, PgRow};

use super::Change;
use super::publish::Publish;
use crate::postgres::logouts;
use crate::postgres::pool::Query;
use crate::postgres::primary::Primary;
use crate::postgres::primary::history::Commit;
use crate::postgres::writer::ARRIVAL_MILLIS;
use crate::sql::logouts::Logout;

pub(super) enum Autocommit<'a> {
    Publish(Publish<'a>),
    Logouts(&'a [Logout]),
}

/// The parameters that identify one attempt.
pub struct Ticket<'a> {
    pub primary: &'a Primary,
    pub commit: Commit,
}

impl<'a> Autocommit<'a> {
    pub fn of(change: &'a Change) -> Option<Autocommit<'a>> {
        match change {
            Change::Logouts(batch) => Some(Autocommit::Logouts(batch)),
            Change::Roster(_) => None,
            Change::Write(write) => match &**write {
                Write::Pubsub(write) => Publish::of(write).map(Autocommit::Publish),
                _ => None,
            },
        }
    }

    /// Commits the write. Returns `None` if it needs a transaction; the statement has then changed
    /// nothing, and has not recorded its commit.
    pub async fn run(
        &self,
        connection: &mut PgConnection,
        ticket: Ticket<'_>,
    ) -> Result<Option<WriteResult>, sqlx::Error> {
        match self {
            Autocommit::Publish(publish) => publish.run(connection, ticket).await,
            Autocommit::Logouts(batch) => {
                logouts::commit(connection, batch, ticket).await.map(Some)
            }
        }
    }

    /// Returns the result of a write that was committed with the number `recorded`.
    pub async fn recover(
        &self,
        connection: &mut PgConnection,
        recorded: i64,
    ) -> Result<WriteResult, sqlx::Error> {
        match self {
            Autocommit::Publish(publish) => publish.recover(connection, recorded).await,
            Autocommit::Logouts(_) => Ok(logouts::result(recorded as u64)),
        }
    }
}

impl<'a> Ticket<'a> {
    /// Starts a query. $1 to $4 are the arguments of `meerkat_note`. $5 is the deadline for
    /// `meerkat_admit`, without which a late request could overwrite a newer write.
    pub fn query<T: for<'r> FromRow<'r, PgRow>>(&self, sql: &'static str) -> Query<'a, T> {
        sqlx::query_as(sql)
            .bind(self.commit.boot)
            .bind(self.commit.slot)
            .bind(&self.primary.options.node)
            .bind(self.commit.number)
            .bind(self.primary.database_time() + ARRIVAL_MILLIS)
    }
}
