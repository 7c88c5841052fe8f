//! The writer's work between commits: acknowledgements, logouts, and a maintenance slice.

use std::time::Duration;

use meerkat_base::task::job;
use meerkat_storage::{BackendKind, Operation, StoreError};
use tokio::time::Instant;

use super::Durability::{self, Deferred, Immediate};
use super::{ACKS_WAIT, AFTER_ERROR, CommitJobs, Committer, Writer, send_reply};
use crate::sqlite::failure::SqliteError;

impl Writer {
    /// Writes the acknowledgements that are due and runs a maintenance slice, or several if the
    /// tail grows faster than that.
    pub(super) async fn work(&mut self) -> Result<(), SqliteError> {
        if self.pause.is_some_and(|pause| Instant::now() < pause) {
            return Ok(());
        }
        self.pause = None;
        if let Some(error) = self.committer.between_calls().log.unreported.take() {
            job::record_error(&error);
        }
        if self.committer.between_calls().log.is_due() {
            self.call(Immediate, Committer::checkpoint_if_long).await?;
        }
        if self.acks_at.is_none() && self.state.lock().has_acks_or_notes() {
            self.acks_at = Some(Instant::now() + ACKS_WAIT);
        }
        if self.acks_are_due() && !self.state.lock().has_acks_or_notes() {
            self.acks_at = None;
        }
        if self.acks_are_due() {
            self.write_acks(Deferred).await?;
        }
        while self.maintenance_is_due() {
            let is_lagging = self.call(Deferred, Committer::maintain).await?;
            if !is_lagging {
                break;
            }
        }
        Ok(())
    }

    pub(super) fn maintenance_is_due(&self) -> bool {
        let committer = self.committer.between_calls();
        committer.maintenance.is_due(self.state.lock().tail())
    }

    pub(super) fn acks_are_due(&self) -> bool {
        self.acks_at.is_some_and(|at| at <= Instant::now())
    }

    async fn write_acks(&mut self, durability: Durability) -> Result<(), SqliteError> {
        if self.state.lock().has_notes() {
            self.commit(CommitJobs::default(), durability).await;
        }
        if self.state.lock().has_acks() {
            self.call(durability, Committer::delete_acks).await?;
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
            if let Err(error) = self.write_acks(Immediate).await {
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
        let written = self.call(Immediate, move |committer, connection| {
            Ok((committer.write_logouts(connection, &logouts)?, logouts))
        });
        let written = written.await;
        let took = begun.elapsed();
        self.options
            .watch
            .operation_finished(Operation::SqliteCommit, took, written.is_ok());
        let (gone, logouts) = match written {
            Ok(written) => written,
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
        crate::sqlite::logouts::answer(&logouts, answers, &gone);
    }
}
