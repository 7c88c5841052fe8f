//! Applies writes inside the transaction of their commit.
//!
//! Each function validates before it changes anything, so a rejected write does not affect the
//! others in its commit, and no savepoint is needed.

mod engine;
mod messages;
pub mod working_set;

use meerkat_base::time::Millis;
use meerkat_storage::outbox::WriteEvents;
use meerkat_storage::{AccountNumber, Finish, MessageId, StoreError, Write, WriteResult};
use rusqlite::params;
use xmpp_core::BareJid;

use super::delete::{clear_cold, purge};
use super::failure::{ErrorContext, WriteFailure};
use super::logouts::{self, Logout};
use super::outbox::{self, Events};
use super::{read_positions, schema};
use crate::sql;
use crate::sqlite::connection::Connection;
use crate::sqlite::executor::run_now;
use crate::sqlite::failure::SqliteError;
use engine::SqliteEngine;
use working_set::RosterWorkingSet;

/// A write requested by the server, or an internal operation of the store.
pub enum Change {
    Write(Box<Write>),
    /// Stores a shared secret. An existing value wins.
    ShareSecret {
        name: String,
        proposed: Vec<u8>,
    },
    /// Checks that the database is writable.
    Probe,
    /// Updates the full-text index for a search. Runs before the commit.
    UpdateTextIndex,
    /// Indexes the tail's messages that are older than this time. Runs before the commit.
    IndexOld(Millis),
    /// Deletes the archive entries of up to `limit` messages that are in cold files.
    ClearCold {
        after: MessageId,
        up_to: MessageId,
        limit: u32,
    },
    /// Finishes the schema upgrade, after which older releases cannot open the file.
    FinishSchema(Finish),
}

impl Change {
    /// Returns whether the change only needs work before the commit, and has no effect within it.
    pub fn is_pre_commit_only(&self) -> bool {
        matches!(
            self,
            Change::Probe | Change::UpdateTextIndex | Change::IndexOld(_)
        )
    }

    /// Returns the time up to which the tail must be indexed before this change.
    pub fn needs_index_before(&self) -> Option<Millis> {
        match self {
            Change::IndexOld(before) => Some(*before),
            _ => self.purges_before(),
        }
    }

    /// Returns the cutoff time if the change purges an archive.
    pub fn purges_before(&self) -> Option<Millis> {
        match self {
            Change::Write(write) => match **write {
                Write::PurgeArchive { before, .. } => Some(before),
                _ => None,
            },
            _ => None,
        }
    }

    /// Returns the events to publish if the change succeeds.
    pub fn events(&self, now: Millis) -> Option<WriteEvents> {
        match self {
            Change::Write(write) => WriteEvents::of(write, now),
            _ => None,
        }
    }

    /// Returns the two parties if the change is a subscription.
    fn subscribes(&self) -> Option<[&BareJid; 2]> {
        match self {
            Change::Write(write) => match &**write {
                Write::Subscribe { from, to, .. } => Some([from, to]),
                _ => None,
            },
            _ => None,
        }
    }

    pub fn removes_account(&self) -> bool {
        matches!(self, Change::Write(write) if write.removes_account())
    }
}

/// Applies all changes of a commit in order, and adds the accounts that they remove to `removed`.
pub fn apply(
    connection: &mut Connection,
    named: &ErrorContext,
    changes: Vec<Change>,
    removed: &mut Vec<AccountNumber>,
    events: &mut Events,
) -> Result<Vec<Result<WriteResult, StoreError>>, SqliteError> {
    let mut outcomes = Vec::with_capacity(changes.len());
    let mut rosters = RosterWorkingSet::default();
    let mut changes = changes.into_iter();
    while let Some(change) = changes.next() {
        match change.subscribes() {
            // Consecutive subscriptions share their reads and writes.
            Some(first) if rosters.is_empty() => {
                let others = changes.as_slice().iter().map_while(Change::subscribes);
                let pairs: Vec<[&BareJid; 2]> = std::iter::once(first).chain(others).collect();
                rosters = RosterWorkingSet::of(connection, named, &pairs)?;
            }
            Some(_) => {}
            None => std::mem::take(&mut rosters).write_back(connection)?,
        }
        // Any other write loads its own rows, which the next subscription must not find.
        let mut own_rows = RosterWorkingSet::default();
        let rosters = match change.subscribes() {
            Some(_) => &mut rosters,
            None => &mut own_rows,
        };
        let own_events = change.events(events.time());
        outcomes.push(
            match apply_one(connection, named, change, rosters, removed) {
                Ok(written) => {
                    events.write(own_events);
                    Ok(written)
                }
                Err(WriteFailure::Refused(error)) => Err(error),
                Err(WriteFailure::Damaged(error)) => Err(named.damaged(error)),
                Err(WriteFailure::Driver(error)) => return Err(error),
            },
        );
    }
    rosters.write_back(connection)?;
    Ok(outcomes)
}

/// Applies one change. `rosters` holds the rows that a subscription affects; the caller writes them
/// back later.
fn apply_one(
    connection: &mut Connection,
    named: &ErrorContext,
    change: Change,
    rosters: &mut RosterWorkingSet,
    removed: &mut Vec<AccountNumber>,
) -> Result<WriteResult, WriteFailure> {
    match change {
        Change::Write(write) => apply_write(connection, named, *write, rosters, removed),
        Change::ShareSecret { name, proposed } => {
            connection.execute(sql::items::SHARE_SECRET, params![name, proposed])?;
            Ok(WriteResult::Done)
        }
        Change::UpdateTextIndex | Change::IndexOld(_) => Ok(WriteResult::Done),
        Change::ClearCold {
            after,
            up_to,
            limit,
        } => Ok(clear_cold(connection, after, up_to, limit)?),
        Change::Probe => {
            schema::probe(connection)?;
            Ok(WriteResult::Done)
        }
        // It rolls itself back on failure, so the other writes of the commit are unaffected.
        Change::FinishSchema(when) => match schema::finish(connection, when) {
            Ok(()) => Ok(WriteResult::Done),
            Err(error) => Err(WriteFailure::Refused(named.error(&error))),
        },
    }
}

/// Applies a write. The caller has already checked and unwrapped any lease.
fn apply_write(
    connection: &mut Connection,
    named: &ErrorContext,
    write: Write,
    rosters: &mut RosterWorkingSet,
    removed: &mut Vec<AccountNumber>,
) -> Result<WriteResult, WriteFailure> {
    match write {
        Write::SetLastLogout {
            owner,
            time,
            status,
        } => {
            let gone = logouts::write(
                connection,
                &[Logout {
                    owner,
                    time,
                    status,
                }],
            )?;
            if gone.is_empty() {
                Ok(WriteResult::Done)
            } else {
                Err(StoreError::no_owner(owner).into())
            }
        }
        Write::PurgeArchive {
            owner,
            before,
            limit,
        } => Ok(WriteResult::Dropped(purge(
            connection, owner, before, limit,
        )?)),
        Write::Pubsub(write) => {
            let may_add_rows = connection.writes_compact_rows;
            Ok(run_now(read_positions::apply(
                connection,
                write,
                may_add_rows,
            ))?)
        }
        Write::ConfirmEvents { places } => outbox::confirm(connection, &places),
        Write::DiscardEvents {
            bytes,
            before,
            limit,
        } => outbox::discard(connection, bytes, before, limit),
        write => {
            let mut engine = SqliteEngine {
                connection,
                context: named,
                rosters,
                removed,
            };
            Ok(run_now(sql::apply(&mut engine, write))?)
        }
    }
}
