//! Applies the changes of a log entry. Leases and room epochs are rows here, and are checked while
//! applying.

use meerkat_base::time::Millis;
use meerkat_storage::{
    AccountNumber, Fence, Job, Lease, RoomWrite, StoreError, Write, WriteResult,
};
use rusqlite::params;
use xmpp_core::BareJid;

use super::entry::{BatchId, ChangeOutcome, ReplicatedChange, WriteBatch};
use super::nodes;
use crate::sqlite::apply::{Change, apply};
use crate::sqlite::connection::Connection;
use crate::sqlite::failure::{ErrorContext, SqliteError, is_caused_by_data, is_damage};
use crate::sqlite::outbox::Events;

/// A lease that was renewed this far in the future has ended: its holder's clock was wrong.
pub(super) const MAX_CLOCK_SKEW: Millis = 10 * 60 * 1000;

type Outcome = Result<ChangeOutcome, StoreError>;
/// The changes that have met a damaged page, by their batch and their position in it.
pub type DamagedChanges = Vec<((BatchId, usize), StoreError)>;

/// The context of one entry's changes.
pub struct ChangeApplier<'a> {
    pub named: &'a ErrorContext,
    pub now: Millis,
    pub events: &'a mut Events,
    /// Receives the accounts that the changes remove.
    pub removed: &'a mut Vec<AccountNumber>,
}

impl ChangeApplier<'_> {
    /// Applies the changes in order. Any SQL error fails them all.
    pub fn apply_all(
        &mut self,
        connection: &mut Connection,
        changes: &[ReplicatedChange],
    ) -> Result<Vec<Outcome>, SqliteError> {
        let mut outcomes = Vec::with_capacity(changes.len());
        // Consecutive subscriptions share their reads and writes.
        for run in changes.chunk_by(|one, other| is_subscription(one) && is_subscription(other)) {
            if let [change] = run {
                outcomes.push(self.apply_one(connection, change)?);
                continue;
            }
            let writes = run.iter().filter_map(ReplicatedChange::write);
            let writes = writes.map(|write| Change::Write(Box::new(write.clone())));
            outcomes.extend(self.apply_unchecked(connection, writes.collect())?);
        }
        Ok(outcomes)
    }

    /// Applies each change in a savepoint. An error that every node gets rejects only its change,
    /// because failing the entry would stop the whole cluster at it.
    ///
    /// SQLite refuses all further writes of a transaction that has met a damaged page. Such a change
    /// therefore fails the entry, and is added to `damaged`, which rejects it in the next attempt.
    pub fn apply_isolated(
        &mut self,
        connection: &mut Connection,
        batch: &WriteBatch,
        damaged: &mut DamagedChanges,
    ) -> Result<Vec<Outcome>, SqliteError> {
        let mut outcomes = Vec::with_capacity(batch.changes.len());
        for (position, change) in batch.changes.iter().enumerate() {
            let key = (batch.id, position);
            if let Some((_, error)) = damaged.iter().find(|(known, _)| *known == key) {
                outcomes.push(Err(error.clone()));
                continue;
            }
            let mut savepoint = connection.savepoint()?;
            match self.apply_one(&mut savepoint, change) {
                Ok(outcome) => {
                    savepoint.commit()?;
                    outcomes.push(outcome);
                }
                Err(error) if is_caused_by_data(&error) => {
                    savepoint.rollback()?;
                    outcomes.push(Err(self.named.error(&error)));
                }
                Err(error) => {
                    if is_damage(&error) {
                        damaged.push((key, self.named.error(&error)));
                    }
                    return Err(error);
                }
            }
        }
        Ok(outcomes)
    }

    fn apply_one(
        &mut self,
        connection: &mut Connection,
        change: &ReplicatedChange,
    ) -> Result<Outcome, SqliteError> {
        let now = self.now;
        let change = match change {
            ReplicatedChange::Write(outer) => {
                let mut write = &**outer;
                while let Write::WithLease {
                    lease,
                    write: inner,
                } = write
                {
                    if !holds(connection, lease, now)? {
                        return Ok(Err(StoreError::lease_lost(lease.job.name())));
                    }
                    write = inner;
                }
                if let Some(fence) = fence_of(write)
                    && !is_current(connection, fence)?
                {
                    return Ok(Err(StoreError::stale_fence()));
                }
                Change::Write(Box::new(write.clone()))
            }
            ReplicatedChange::ShareSecret { name, proposed } => Change::ShareSecret {
                name: name.clone(),
                proposed: proposed.clone(),
            },
            ReplicatedChange::ClearCold {
                lease,
                after,
                up_to,
            } => {
                if !holds(connection, lease, now)? {
                    return Ok(Err(StoreError::lease_lost(lease.job.name())));
                }
                Change::ClearCold {
                    after: *after,
                    up_to: *up_to,
                    limit: u32::MAX,
                }
            }
            ReplicatedChange::Lease {
                job,
                holder,
                millis,
            } => {
                let epoch = acquire(connection, *job, holder, *millis, now)?;
                return Ok(Ok(ChangeOutcome::Lease(epoch)));
            }
            ReplicatedChange::Release(lease) => {
                let sql = "UPDATE replica_lease SET until = 0 WHERE job = ? AND epoch = ?";
                connection.execute(sql, params![lease.job.name(), lease.epoch as i64])?;
                return Ok(Ok(ChangeOutcome::Written(WriteResult::Done)));
            }
            ReplicatedChange::ClaimRooms(rooms) => {
                let mut fences = Vec::with_capacity(rooms.len());
                for room in rooms {
                    fences.push(claim(connection, room)?);
                }
                return Ok(Ok(ChangeOutcome::Claimed(fences)));
            }
            ReplicatedChange::RegisterNode { name, address } => {
                let id = nodes::register(connection, name, address, now)?;
                return Ok(Ok(ChangeOutcome::Node(Some(id))));
            }
            ReplicatedChange::UpdateNode { id, address, state } => {
                let exists = nodes::update(connection, *id, address, *state, now)?;
                return Ok(Ok(ChangeOutcome::Node(exists.then_some(*id))));
            }
            ReplicatedChange::Compare { .. } => {
                return Ok(Ok(ChangeOutcome::Written(WriteResult::Done)));
            }
        };
        let mut outcomes = self.apply_unchecked(connection, vec![change])?;
        outcomes.pop().ok_or(SqliteError::NoRow)
    }

    fn apply_unchecked(
        &mut self,
        connection: &mut Connection,
        changes: Vec<Change>,
    ) -> Result<Vec<Outcome>, SqliteError> {
        let results = apply(connection, self.named, changes, self.removed, self.events)?;
        let outcome = |result: Result<_, _>| result.map(ChangeOutcome::Written);
        Ok(results.into_iter().map(outcome).collect())
    }
}

/// Returns whether the room exists, and has not been claimed since (delivery: room-order).
pub fn is_current(connection: &Connection, fence: Fence) -> Result<bool, SqliteError> {
    let sql = "SELECT coalesce(epoch, 0) FROM account LEFT JOIN replica_room ON room = number WHERE number = ?";
    Ok(connection.optional::<i64>(sql, params![fence.room.0 as i64])? == Some(fence.epoch as i64))
}

fn is_subscription(change: &ReplicatedChange) -> bool {
    matches!(change, ReplicatedChange::Write(write) if matches!(**write, Write::Subscribe { .. }))
}

fn fence_of(write: &Write) -> Option<Fence> {
    match write.as_room()? {
        RoomWrite::Change { fence, .. }
        | RoomWrite::Retract { fence, .. }
        | RoomWrite::Remove { fence, .. } => Some(*fence),
        RoomWrite::Create { .. } => None,
    }
}

fn claim(connection: &Connection, room: &BareJid) -> Result<Option<Fence>, SqliteError> {
    let sql = "INSERT INTO replica_room (room, epoch) SELECT number, 1 FROM account WHERE jid = ?
        ON CONFLICT (room) DO UPDATE SET epoch = epoch + 1 RETURNING room, epoch";
    let claimed = connection.all::<(i64, i64)>(sql, params![room.as_str()])?;
    Ok(claimed.first().map(|(room, epoch)| Fence {
        room: AccountNumber(*room as u64),
        epoch: *epoch as u64,
    }))
}

fn holds(connection: &Connection, lease: &Lease, now: Millis) -> Result<bool, SqliteError> {
    let sql =
        "SELECT EXISTS (SELECT 1 FROM replica_lease WHERE job = ? AND epoch = ? AND until > ?)";
    connection.one(
        sql,
        params![lease.job.name(), lease.epoch as i64, now as i64],
    )
}

/// Returns the epoch, or `None` if another process holds the lease.
fn acquire(
    connection: &Connection,
    job: Job,
    holder: &str,
    millis: u64,
    now: Millis,
) -> Result<Option<u64>, SqliteError> {
    let sql =
        "INSERT INTO replica_lease (job, holder, epoch, renewed, until) VALUES (?1, ?2, 1, ?3, ?4)
        ON CONFLICT (job) DO UPDATE
        SET epoch = epoch + (holder <> ?2 OR until <= ?3), holder = ?2, renewed = ?3, until = ?4
        WHERE holder = ?2 OR until <= ?3 OR renewed > ?3 + ?5
        RETURNING epoch";
    let until = i64::try_from(now.saturating_add(millis)).unwrap_or(i64::MAX);
    let epochs = connection.all::<i64>(
        sql,
        params![job.name(), holder, now as i64, until, MAX_CLOCK_SKEW as i64],
    );
    Ok(epochs?.first().map(|epoch| *epoch as u64))
}
