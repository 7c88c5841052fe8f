//! Reads the configuration, and dispatches a `db` command to its implementation.

use std::path::Path;

use meerkat_backends::Backend;
use meerkat_config::{Config, permissions};
use serde::Serialize;
use serde_json::Value;

use super::error::DatabaseError;
use super::forget_cluster::forget_cluster;
use super::{CopyDestination, CopySource, DatabaseCommand, backup, copy, status};

/// The result of a command: as JSON, as text, and whether the exit code reports a failure.
pub struct Outcome {
    pub result: Value,
    /// Names the database on standard error, because scripts compare the other lines.
    pub heading: Option<String>,
    pub lines: Vec<String>,
    pub is_failure: bool,
}

impl Outcome {
    /// Creates a successful outcome.
    pub(super) fn new(result: &impl Serialize, lines: Vec<String>) -> Outcome {
        Outcome {
            result: serde_json::to_value(result).unwrap_or_default(),
            heading: None,
            lines,
            is_failure: false,
        }
    }

    /// Names the database that the command has used: in the heading after `label`, and in JSON.
    fn of(mut self, label: &str, backend: &dyn Backend) -> Outcome {
        let place = backend.place();
        self.heading = Some(format!("{label:<14}{place}"));
        self.result["place"] = place.into();
        self
    }
}

impl DatabaseCommand {
    /// Runs the command on the calling thread.
    pub(super) fn run(self, socket: Option<&Path>) -> Result<Outcome, DatabaseError> {
        let (config, data_dir) = super::read_config(self.place())?;
        block_on(self.dispatch(&config, &data_dir, socket)).map_err(|error| {
            // File permissions are irrelevant to a database server, whose commands may run on any
            // machine.
            if meerkat_backends::backend(&config, &data_dir).is_local_file() {
                error.explained_by(permissions::audit(&config, &data_dir))
            } else {
                error
            }
        })
    }

    async fn dispatch(
        self,
        config: &Config,
        data_dir: &Path,
        socket: Option<&Path>,
    ) -> Result<Outcome, DatabaseError> {
        let backend = &*meerkat_backends::backend(config, data_dir);
        if matches!(
            self,
            DatabaseCommand::Migrate { .. } | DatabaseCommand::Copy { .. }
        ) {
            let finishes = matches!(self, DatabaseCommand::Migrate { finish: true, .. });
            match meerkat_membership::refuse_older_nodes(config, data_dir).await {
                Err(error) if finishes && error.is_unfinished_upgrade() => {}
                checked => checked?,
            }
        }
        Ok(match self {
            DatabaseCommand::Status(_) => status::show(backend, config).await?,
            DatabaseCommand::Migrate { finish, .. } => {
                status::migrate(backend, config, finish).await?
            }
            DatabaseCommand::Check(_) => {
                status::check(backend, socket).await?.of("checked", backend)
            }
            DatabaseCommand::Accept {
                replaced, exact, ..
            } => status::accept(backend, replaced.as_deref(), exact).await?,
            DatabaseCommand::Copy {
                from: CopySource::Sqlite,
                to: CopyDestination::Postgres,
                ..
            } => copy::sqlite_to_postgres(config, data_dir).await?,
            DatabaseCommand::Backup {
                folder,
                without_files,
                ..
            } => backup::save(backend.backup()?, data_dir, &folder, !without_files)
                .await?
                .of("source", backend),
            DatabaseCommand::Restore {
                folder,
                replace,
                exact,
                place,
            } => {
                let (backup, file) = (backend.backup()?, place.config_file());
                backup::restore(backup, data_dir, file.as_deref(), &folder, replace, exact)
                    .await?
                    .of("target", backend)
            }
            DatabaseCommand::ForgetCluster(_) => forget_cluster(data_dir)?,
        })
    }
}

/// Runs a command that connects to a database, on a runtime of its own.
pub(super) fn block_on<T>(
    command: impl Future<Output = Result<T, DatabaseError>>,
) -> Result<T, DatabaseError> {
    // Install the process-wide default TLS provider.
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(DatabaseError::Runtime)?
        .block_on(command)
}
