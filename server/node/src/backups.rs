//! The job that takes the daily backups (docs/operate/backup.md).
//!
//! It needs no lease: each node of a cluster on SQLite backs up its own copy to its own disk.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use meerkat_backends::maintenance::backup::daily::{DailyBackups, DailyRun};
use meerkat_backends::maintenance::backup::{BackupContents, BackupError, manual};
use meerkat_base::task::{NextStep, StepResult, Worker, shortened_in_tests};
use meerkat_base::time::Millis;
use meerkat_config::Config;
use meerkat_storage::{StoreError, Write, jobs, records};
use tokio::task::spawn_blocking;
use tokio::time::{Instant, timeout};

use super::Node;

/// The job's name in `meerkatctl server jobs`.
pub const JOB: &str = "backup";
/// The job polls the date, because a timer would miss a suspension and a change of the clock.
const POLL_INTERVAL: Duration = Duration::from_mins(1);
const FLUSH_TIMEOUT: Duration = Duration::from_secs(30);
/// The shared item with the time of the last backup of any node of a cluster on SQLite.
const COLLECTION: &str = "backup";
const KEY: &str = "last";

#[derive(Debug, thiserror::Error)]
enum DailyBackupError {
    #[error(transparent)]
    Backup(#[from] BackupError),
    #[error("this node's copy of the database may be outdated: {0}")]
    Outdated(StoreError),
    #[error("this node's copy of the database may be outdated: the cluster does not respond")]
    NoResponse,
    #[error("failed to start a runtime: {0}")]
    Runtime(std::io::Error),
}

struct BackupJob {
    config_file: Option<PathBuf>,
    /// Tells a backup in progress that the job has ended.
    is_cancelled: Arc<AtomicBool>,
    has_reported_unsupported: bool,
    /// The time that this node has last compared with the shared item.
    published: Option<Millis>,
}

impl Node {
    /// Starts the job. `config_file` is copied into the backups unless it contains a secret.
    pub fn start_backups(self: &Arc<Self>, config_file: Option<PathBuf>) {
        let worker = BackupJob {
            config_file,
            is_cancelled: Arc::default(),
            has_reported_unsupported: false,
            published: None,
        };
        let [first, poll, retry] =
            [jobs::STARTUP_DELAY, POLL_INTERVAL, jobs::RETRY_DELAY].map(shortened_in_tests);
        let job = self.job(JOB).cancel_on(self.until_stop_requested());
        let job = job.first_after(first).every(poll).backoff(poll, retry);
        job.spawn_worker(self, worker);
    }

    /// Returns the time of the last backup of any node, if this is a cluster on SQLite.
    pub async fn last_backup_in_cluster(&self) -> Result<Option<Millis>, StoreError> {
        let store = self.router.store();
        if store.replica().is_none() {
            return Ok(None);
        }
        let item = store.shared_item(COLLECTION, KEY).await?;
        item.as_deref().map(records::decode).transpose()
    }

    async fn publish_backup_time(&self, time: Millis) -> Result<(), StoreError> {
        let known = self.last_backup_in_cluster().await?;
        if known.is_some_and(|known| (time..=self.router.now()).contains(&known)) {
            return Ok(());
        }
        let write = Write::SetSharedItem {
            collection: COLLECTION.to_owned(),
            key: KEY.to_owned(),
            value: records::encode(&time),
            limit: 1,
        };
        self.router.store().write(write).await.map(drop)
    }

    /// Writes the pending acknowledgements, so that a restore repeats no delivered message.
    async fn flush_for_backup(&self) -> Result<(), DailyBackupError> {
        let store = self.router.store();
        let flushed = timeout(FLUSH_TIMEOUT, store.flush()).await;
        // A single server that cannot write needs its backup all the more.
        if store.replica().is_none() {
            return Ok(());
        }
        let flushed = flushed.map_err(|_| DailyBackupError::NoResponse)?;
        flushed.map_err(DailyBackupError::Outdated)
    }
}

impl Worker<Node> for BackupJob {
    async fn step(&mut self, node: &Arc<Node>) -> StepResult {
        let (config, metrics) = (node.config(), &node.metrics.backups);
        let directory = self.usable_directory(&config, &node.data_dir);
        let mut outcome = Ok(());
        let mut daily = None;
        if let Some(directory) = directory {
            outcome = self.maintain(node, &config, directory).await;
            if let Err(error) = &outcome {
                tracing::warn!(%error, "failed to take the daily backup");
            }
            let backups = list(directory, node.router.now()).await.ok();
            daily = backups.and_then(|backups| Some(backups.latest()?.time));
        }
        let data_dir = node.data_dir.clone();
        let manual = blocking(move || manual::time(&data_dir)).await;
        metrics.set_times(daily, manual);
        metrics.record_attempt(outcome.is_err());
        outcome?;
        if let Some(time) = daily.max(manual)
            && self.published != Some(time)
            && node.router.store().replica().is_some()
        {
            // `doctor` takes a failed step for a failed backup.
            match node.publish_backup_time(time).await {
                Ok(()) => self.published = Some(time),
                Err(error) => tracing::debug!(%error, "failed to publish the time of the backup"),
            }
        }
        Ok(NextStep::Regular)
    }

    async fn finish(&mut self) {
        self.is_cancelled.store(true, Ordering::Relaxed);
    }
}

impl BackupJob {
    /// Returns the configured directory, unless the store has no backups of its own.
    fn usable_directory<'a>(&mut self, config: &'a Config, data_dir: &Path) -> Option<&'a Path> {
        let directory = config.storage.backup.path.as_deref()?;
        let Some(error) = meerkat_backends::backend(config, data_dir).backup().err() else {
            return Some(directory);
        };
        if !std::mem::replace(&mut self.has_reported_unsupported, true) {
            tracing::warn!(%error, "storage.backup.path has no effect");
        }
        None
    }

    async fn maintain(
        &self,
        node: &Node,
        config: &Arc<Config>,
        directory: &Path,
    ) -> Result<(), DailyBackupError> {
        let (keep, now) = (config.storage.backup.keep as usize, node.router.now());
        if !list(directory, now).await?.needs_run(keep) {
            return Ok(());
        }
        let started = Instant::now();
        node.flush_for_backup().await?;
        let (config, data_dir) = (config.clone(), node.data_dir.clone());
        let (path, config_file) = (directory.to_owned(), self.config_file.clone());
        let is_cancelled = self.is_cancelled.clone();
        let saved = blocking(move || {
            let configuration = config_file.as_deref().and_then(read_without_secrets);
            let run = DailyRun {
                directory: &path,
                keep,
                now,
                configuration: configuration.as_deref(),
                is_cancelled: &is_cancelled,
            };
            run_on_this_thread(&config, &data_dir, &run)
        });
        if let Some(contents) = saved.await? {
            tracing::info!(
                directory = %directory.display(),
                accounts = contents.accounts,
                uploads = contents.uploads.files,
                missing_uploads = contents.uploads.gone,
                seconds = started.elapsed().as_secs(),
                "took the daily backup"
            );
        }
        Ok(())
    }
}

/// A backup blocks on file I/O, so it gets a runtime of its own.
fn run_on_this_thread(
    config: &Config,
    data_dir: &Path,
    run: &DailyRun<'_>,
) -> Result<Option<BackupContents>, DailyBackupError> {
    let mut builder = tokio::runtime::Builder::new_current_thread();
    let runtime = builder.enable_time().build();
    let runtime = runtime.map_err(DailyBackupError::Runtime)?;
    let backend = meerkat_backends::backend(config, data_dir);
    Ok(runtime.block_on(backend.backup()?.run_daily(run))?)
}

/// A backup must not be enough to log in, as it would be with the cluster cookie or the token key.
fn read_without_secrets(file: &Path) -> Option<String> {
    let text = std::fs::read_to_string(file).ok()?;
    let config = meerkat_config::parse(&text, file, &[]).ok()?;
    let secrets = meerkat_config::secret_files(&config, Some(file), &[]);
    secrets.iter().all(|(path, _)| path != file).then_some(text)
}

async fn list(directory: &Path, now: Millis) -> Result<DailyBackups, BackupError> {
    let directory = directory.to_owned();
    Ok(blocking(move || DailyBackups::read(&directory, now)).await?)
}

/// Runs file I/O outside the runtime's threads. A panic continues in the job.
async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    match spawn_blocking(work).await.map_err(|it| it.try_into_panic()) {
        Ok(result) => result,
        Err(Ok(panic)) => std::panic::resume_unwind(panic),
        // The runtime is shutting down.
        Err(Err(_)) => std::future::pending().await,
    }
}
