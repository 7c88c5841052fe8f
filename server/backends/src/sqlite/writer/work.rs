//! The writer's work between commits: acknowledgements, logouts, and a maintenance slice.

use std::time::Duration;

use meerkat_storage::{BackendKind, Operation, StoreError, WriteResult};
use tokio::time::Instant;

use super::{ACK_BATCH_SIZE, ACKS_WAIT, AFTER_ERROR, CommitJobs, Writer, send_reply};
use crate::sqlite::delete::delete_acknowledged;
use crate::sqlite::logouts;

/// The estimated WAL growth per maintenance slice. Entries go to pages all over the file.
const SLICE_BYTES: usize = 512 << 10;
/// The estimated WAL growth per logout. A page holds many accounts, but those that log out together
/// are scattered.
const LOGOUT_BYTES: usize = 2 << 10;

/// Makes each transaction durable when it returns.
const DURABLE: &str = "PRAGMA synchronous = FULL";
/// Makes a transaction durable only with the next durable one.
const WITHOUT_WAITING: &str = "PRAGMA synchronous = NORMAL";

impl Writer {
    /// Writes the acknowledgements that are due and runs a maintenance slice, or several if the
    /// tail grows faster than that.
    pub(super) async fn work(&mut self) -> Result<(), sqlx::Error> {
        if self.pause.is_some_and(|pause| Instant::now() < pause) {
            return Ok(());
        }
        self.pause = None;
        if self.log.is_due() {
            self.connection().await?;
            if let Some(connection) = &mut self.connection {
                self.log
                    .checkpoint_if_long(&self.options, connection)
                    .await?;
            }
        }
        if self.acks_at.is_none() && self.state.lock().has_acks_or_notes() {
            self.acks_at = Some(Instant::now() + ACKS_WAIT);
        }
        if self.acks_are_due() && !self.state.lock().has_acks_or_notes() {
            self.acks_at = None;
        }
        let maintenance = self.maintenance.is_due(self.state.lock().tail());
        if !maintenance && !self.acks_are_due() {
            return Ok(());
        }
        // None of this needs to be durable immediately: work lost in a crash is redone, and the WAL
        // preserves order, so the next message's commit makes it durable. After an error, the
        // connection is discarded along with this setting.
        self.set(WITHOUT_WAITING).await?;
        if self.acks_are_due() {
            self.write_acks().await?;
        }
        if maintenance {
            self.maintain().await?;
        }
        self.set(DURABLE).await
    }

    async fn maintain(&mut self) -> Result<(), sqlx::Error> {
        let write_state = self.state.clone();
        while self.maintenance.is_due(write_state.lock().tail()) {
            self.connection().await?;
            let Some(connection) = &mut self.connection else {
                return Ok(());
            };
            self.maintenance.slice(connection, &write_state).await?;
            self.log.wrote(SLICE_BYTES);
            if !self.maintenance.is_lagging(write_state.lock().tail()) {
                break;
            }
        }
        Ok(())
    }

    async fn set(&mut self, pragma: &'static str) -> Result<(), sqlx::Error> {
        if self.options.is_replica {
            return Ok(());
        }
        sqlx::query(pragma)
            .execute(self.connection().await?)
            .await
            .map(drop)
    }

    pub(super) fn acks_are_due(&self) -> bool {
        self.acks_at.is_some_and(|at| at <= Instant::now())
    }

    pub(super) async fn write_acks(&mut self) -> Result<(), sqlx::Error> {
        if self.state.lock().has_notes() {
            self.commit(CommitJobs::default()).await;
        }
        let pairs = self.state.lock().acks(ACK_BATCH_SIZE);
        if !pairs.is_empty() {
            let deleted =
                async { delete_acknowledged(self.connection().await?, &pairs).await }.await;
            let dealt_with = if deleted.is_ok() { &pairs[..] } else { &[] };
            self.state
                .lock()
                .deleted(dealt_with, deleted.as_deref().unwrap_or_default());
            deleted?;
        }
        let wait = if self.failed.is_some() {
            AFTER_ERROR
        } else {
            Duration::ZERO
        };
        let more = self.state.lock().has_acks_or_notes();
        self.acks_at = more.then(|| Instant::now() + wait);
        Ok(())
    }

    /// Writes all pending logouts and acknowledgements. No message is committed meanwhile, so this
    /// terminates.
    pub(super) async fn flush_pending(&mut self) -> Result<(), StoreError> {
        self.write_logouts().await;
        self.acks_at = Some(Instant::now());
        while self.acks_are_due() {
            if let Err(error) = self.write_acks().await {
                return Err(self.record_failure(&error));
            }
        }
        // After a failed commit, they remain queued for a retry.
        match &self.failed {
            Some(error) if self.acks_at.is_some() => Err(error.clone()),
            _ => Ok(()),
        }
    }

    pub(super) async fn write_logouts(&mut self) {
        let (logouts, answers) = self.logouts.take();
        if logouts.is_empty() {
            return;
        }
        let begun = Instant::now();
        let written = async { logouts::write(self.connection().await?, &logouts).await }.await;
        let took = begun.elapsed();
        self.options
            .watch
            .operation_finished(Operation::SqliteCommit, took, written.is_ok());
        let gone = match written {
            Ok(gone) => gone,
            Err(error) => {
                let error = self.record_failure(&error);
                return answers
                    .into_iter()
                    .for_each(|answer| send_reply(answer, Err(error.clone())));
            }
        };
        self.options.watch.committed(logouts.len(), took);
        self.options
            .watch
            .batched(BackendKind::Sqlite, logouts.len());
        self.record_success();
        self.log.wrote(logouts.len() * LOGOUT_BYTES);
        for (logout, answer) in logouts.iter().zip(answers) {
            let is_gone = gone.contains(&logout.owner);
            send_reply(
                answer,
                if is_gone {
                    Err(StoreError::no_owner(logout.owner))
                } else {
                    Ok(WriteResult::Done)
                },
            );
        }
    }
}
