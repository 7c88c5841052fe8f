//! The lineage and last commits that a node keeps across restarts.

use std::io::ErrorKind;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::atomic_file;
use meerkat_base::task::{JobBuilder, NextStep, StepResult, Worker};
use meerkat_storage::{Lineage, StoreError};
use serde::{Deserialize, Serialize};
use tokio::sync::watch;

use super::Primary;
use super::history::LastCommits;
use crate::postgres::Options;

/// The save interval. After a crash, a rollback shorter than this may go uncounted, but it still
/// starts a new generation.
const SAVE_EVERY: Duration = Duration::from_mins(1);

/// The content of the state file, in JSON.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub struct State {
    pub lineage: Lineage,
    pub(super) commits: LastCommits,
}

impl State {
    /// Loads the state, or returns the default if the file does not exist yet.
    pub fn load(options: &Options) -> Result<State, StoreError> {
        let Some(file) = &options.state_file else {
            return Ok(State::default());
        };
        let parsed = match std::fs::read(file) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(State::default()),
            Err(error) => Err(error.to_string()),
            Ok(bytes) => serde_json::from_slice(&bytes).map_err(|error| {
                format!("{error}; delete it if storage.postgres.url leads to the current primary")
            }),
        };
        parsed.map_err(|why| {
            StoreError::Unavailable(format!("failed to read {}: {why}", file.display()))
        })
    }
}

struct Saver(watch::Receiver<Lineage>);

impl Worker<Primary> for Saver {
    async fn step(&mut self, primary: &Arc<Primary>) -> StepResult {
        NextStep::Regular.despite(primary.save_state().await.err())
    }

    async fn until_triggered(&mut self) {
        _ = self.0.changed().await
    }
}

impl Primary {
    /// Saves the state periodically and whenever the lineage changes.
    pub(super) fn save_state_regularly(self: &Arc<Self>, job: JobBuilder) {
        let saver = Saver(self.lineage.subscribe());
        job.every(SAVE_EVERY).at_start().spawn_worker(self, saver);
    }

    /// Saves the state. A failure is logged, and is not fatal, because the other nodes still
    /// announce the lineage.
    pub async fn save_state(&self) -> std::io::Result<()> {
        /// Writes share a temporary file, and one may outlive the task that started it.
        static WRITING: parking_lot::Mutex<()> = parking_lot::Mutex::new(());
        let Some(file) = self.options.state_file.clone() else {
            return Ok(());
        };
        let lineage = *self.lineage.borrow();
        let state = State {
            lineage,
            commits: *self.commits.lock(),
        };
        let write = move || {
            let _writing = WRITING.lock();
            let json = serde_json::to_vec(&state).expect("the state has no map");
            atomic_file::write(&file, &json, 0o600).inspect_err(|error| {
                tracing::warn!(file = %file.display(), %error, "failed to record which database this node uses");
            })
        };
        tokio::task::spawn_blocking(write).await.unwrap_or(Ok(()))
    }
}
