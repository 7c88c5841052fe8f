//! `meerkatctl db ...`: database commands that need no running server. They read the same
//! configuration as the server.

#[cfg(feature = "sqlite")]
mod backup;
mod force_new_cluster;
pub mod output;

use std::io::IsTerminal;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use meerkat_backends::maintenance::status::{self, AcceptedDatabase, DatabaseStatus};
use meerkat_config::{Config, MainStore, permissions};
use meerkat_storage::SchemaStatus;
use serde::Serialize;
use serde_json::Value;
use xmpp_core::date::format_utc;

use crate::data_lock::DataLock;
use crate::membership;
use crate::paths::ConfigArgs;
pub use force_new_cluster::force_new_cluster;

#[derive(clap::Subcommand)]
pub enum DatabaseCommand {
    /// Show the database's type, location, schema version and size
    Status(ConfigArgs),
    /// Apply this version's schema migrations, as the server does at start-up; older servers can
    /// still use the database
    Migrate {
        /// Also finish the upgrade; earlier releases cannot use the database afterwards
        #[arg(long)]
        finish: bool,
        #[command(flatten)]
        place: ConfigArgs,
    },
    /// Check database consistency. Exit code: 0 if there are no problems, 1 otherwise
    Check(ConfigArgs),
    /// Accept a PostgreSQL database that intentionally replaced the previous one, for example after
    /// pg_upgrade or a restore
    Accept(ConfigArgs),
    /// Copy all data into an empty database of another type; an interrupted copy resumes when run
    /// again
    Copy {
        /// The source store, at storage.sqlite.path
        #[arg(long)]
        from: CopySource,
        /// The destination store, at storage.postgres.url
        #[arg(long)]
        to: CopyDestination,
        #[command(flatten)]
        place: ConfigArgs,
    },
    /// Back up a running or stopped SQLite server to a new directory: database, uploads and cold
    /// archive
    Backup {
        /// The directory to create, with its parents; or - to write a tar archive to standard
        /// output
        folder: PathBuf,
        /// Back up only the database
        #[arg(long)]
        without_files: bool,
        #[command(flatten)]
        place: ConfigArgs,
    },
    /// Restore an SQLite backup while the server is stopped
    Restore {
        /// The directory that `db backup` created; or - to read a tar archive from standard input
        folder: PathBuf,
        /// Restore over existing data; the old database is kept with the suffix .replaced
        #[arg(long)]
        replace: bool,
        #[command(flatten)]
        place: ConfigArgs,
    },
    /// Delete this stopped node's cluster state, as required after restoring PostgreSQL; it rejoins
    /// as a new node
    #[command(name = "forgetCluster", alias = "forget-cluster")]
    ForgetCluster(ConfigArgs),
}

/// The source of `db copy`.
#[derive(Clone, Copy, clap::ValueEnum)]
pub enum CopySource {
    Sqlite,
}

/// The destination of `db copy`.
#[derive(Clone, Copy, clap::ValueEnum)]
pub enum CopyDestination {
    Postgres,
}

/// The result of a command: as JSON, as text, and whether the exit code reports a failure.
pub struct Outcome {
    pub result: Value,
    pub lines: Vec<String>,
    pub is_failure: bool,
}

impl DatabaseCommand {
    pub fn name(&self) -> &'static str {
        match self {
            DatabaseCommand::Status(_) => "status",
            DatabaseCommand::Migrate { .. } => "migrate",
            DatabaseCommand::Check(_) => "check",
            DatabaseCommand::Accept(_) => "accept",
            DatabaseCommand::Copy { .. } => "copy",
            DatabaseCommand::Backup { .. } => "backup",
            DatabaseCommand::Restore { .. } => "restore",
            DatabaseCommand::ForgetCluster(_) => "forgetCluster",
        }
    }

    pub fn place(&self) -> &ConfigArgs {
        match self {
            DatabaseCommand::Status(place)
            | DatabaseCommand::Migrate { place, .. }
            | DatabaseCommand::Check(place)
            | DatabaseCommand::Accept(place)
            | DatabaseCommand::ForgetCluster(place)
            | DatabaseCommand::Copy { place, .. }
            | DatabaseCommand::Backup { place, .. }
            | DatabaseCommand::Restore { place, .. } => place,
        }
    }

    /// Whether standard output carries an archive, and therefore no messages.
    pub fn writes_archive(&self) -> bool {
        matches!(self, DatabaseCommand::Backup { folder, .. } if is_stream(folder))
    }

    pub fn reads_archive(&self) -> bool {
        matches!(self, DatabaseCommand::Restore { folder, .. } if is_stream(folder))
    }

    /// Returns whether this command finishes the upgrade of an SQLite file, which a running server
    /// holds exclusively.
    pub fn finishes_sqlite_upgrade(&self) -> bool {
        let DatabaseCommand::Migrate {
            finish: true,
            place,
        } = self
        else {
            return false;
        };
        place
            .read()
            .is_ok_and(|(config, _)| config.storage.main == MainStore::Sqlite)
    }

    /// Returns the `db status` command for the same database.
    pub fn to_status(&self) -> DatabaseCommand {
        DatabaseCommand::Status(self.place().clone())
    }

    /// Runs the command. The error is a message for the operator.
    pub fn run(self) -> Result<Outcome, String> {
        // Install the process-wide default TLS provider.
        let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build();
        let runtime = runtime.map_err(|error| error.to_string())?;
        let (config, data_dir) = self.place().read()?;
        runtime
            .block_on(self.perform(&config, &data_dir))
            .map_err(|error| {
                // File permissions are irrelevant to PostgreSQL commands, which may run on any
                // machine. A multi-line message already has its explanation.
                let denied = permissions::audit(&config, &data_dir);
                let is_relevant = config.storage.main == MainStore::Sqlite && !error.contains('\n');
                permissions::explain(&error, denied.filter(|_| is_relevant))
            })
    }

    async fn perform(self, config: &Config, data_dir: &Path) -> Result<Outcome, String> {
        match self {
            DatabaseCommand::Status(_) => status::status(config, data_dir)
                .await
                .map(|status| status_outcome(&status)),
            DatabaseCommand::Migrate { finish: false, .. } => status::migrate(config, data_dir)
                .await
                .map(|status| status_outcome(&status)),
            DatabaseCommand::Migrate { finish: true, .. } => status::finish(config, data_dir)
                .await
                .map(|status| status_outcome(&status)),
            DatabaseCommand::Check(_) => match status::check(config, data_dir).await {
                Ok(findings) => status::schema_status(config, data_dir)
                    .await
                    .map(|schema| check_outcome(findings, schema)),
                Err(error) => Err(error),
            },
            DatabaseCommand::Accept(_) => status::accept(config, data_dir)
                .await
                .map(|found| accepted(&found)),
            DatabaseCommand::Copy {
                from: CopySource::Sqlite,
                to: CopyDestination::Postgres,
                ..
            } => {
                let mut bar = Bar::default();
                let copied =
                    status::copy(config, data_dir, &mut |thousandths| bar.update(thousandths))
                        .await;
                bar.clear();
                copied.map(|mut lines| {
                    let result = serde_json::json!({ "copied": lines });
                    if config.storage.main != MainStore::Postgres {
                        lines.push(
                            "Now set storage.main = \"postgres\" and start the server.".to_owned(),
                        );
                    }
                    Outcome {
                        result,
                        lines,
                        is_failure: false,
                    }
                })
            }
            DatabaseCommand::ForgetCluster(_) => return forget_cluster(data_dir),
            #[cfg(feature = "sqlite")]
            DatabaseCommand::Backup {
                folder,
                without_files,
                ..
            } => {
                return backup::save(config, data_dir, &folder, !without_files).await;
            }
            #[cfg(feature = "sqlite")]
            DatabaseCommand::Restore {
                folder, replace, ..
            } => {
                return backup::restore(config, data_dir, &folder, replace).await;
            }
            #[cfg(not(feature = "sqlite"))]
            DatabaseCommand::Backup { .. } | DatabaseCommand::Restore { .. } => {
                return Err(
                    "this binary was built without SQLite: build with `--features sqlite`"
                        .to_owned(),
                );
            }
        }
        .map_err(|error| error.to_string())
    }
}

/// Whether the argument stands for standard input or output.
fn is_stream(folder: &Path) -> bool {
    folder.as_os_str() == "-"
}

fn forget_cluster(data_dir: &Path) -> Result<Outcome, String> {
    let _exclusive = DataLock::for_offline_command(data_dir).map_err(|error| error.to_string())?;
    let folder = membership::ClusterDirectory::of(data_dir);
    let name = folder.path().display();
    let deleted = folder.delete().map_err(|error| {
        let denied = permissions::Denied::writing(folder.path())
            .or_else(|| permissions::Denied::writing(data_dir));
        permissions::explain(&format!("failed to delete {name}: {error}"), denied)
    })?;
    let message = if deleted {
        format!("Deleted {name}. At its next start this node joins as a new node.")
    } else {
        format!("{name} does not exist. This node has no cluster state.")
    };
    let result = serde_json::json!({ "deleted": deleted, "message": message });
    Ok(Outcome {
        result,
        lines: vec![message],
        is_failure: false,
    })
}

impl ConfigArgs {
    fn read(&self) -> Result<(Config, PathBuf), String> {
        let environment = meerkat_config::environment();
        let file =
            meerkat_config::config_file(self.config_option(), self.data_option(), &environment);
        let mut config = meerkat_config::load(file.as_deref(), &environment)
            .map_err(|problems| problems.to_string())?;
        let data_dir = meerkat_config::data_dir(self.data_option(), &environment, &config);
        config.storage.choose_main(
            &data_dir,
            meerkat_backends::maintenance::status::sqlite_has_data,
        );
        Ok((config, data_dir))
    }
}

/// Shows the progress of a copy on standard error.
#[derive(Default)]
struct Bar {
    last_printed: Option<Instant>,
}

impl Bar {
    fn update(&mut self, thousandths: u64) {
        if !std::io::stderr().is_terminal() {
            if self
                .last_printed
                .is_none_or(|told| told.elapsed() >= PROGRESS_INTERVAL)
            {
                eprintln!("{} %", thousandths / 10);
                self.last_printed = Some(Instant::now());
            }
            return;
        }
        let full = (thousandths / 25).min(40) as usize;
        eprint!(
            "\r[{}{}] {:3} %",
            "#".repeat(full),
            " ".repeat(40 - full),
            thousandths / 10
        );
    }

    fn clear(&self) {
        if std::io::stderr().is_terminal() {
            eprint!("\r\x1b[K");
        }
    }
}

/// Interval between progress lines when standard error is not a terminal.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(5);

fn status_outcome(status: &DatabaseStatus) -> Outcome {
    let schema = status.schema_status();
    let schema = match schema.version {
        0 => {
            format!(
                "none yet: run `meerkatctl db migrate` or start the server to create schema {}",
                schema.newest
            )
        }
        _ => schema.to_string(),
    };
    let line = |name: &str, value: &str| format!("{name:<10}{value}");
    let mut lines = vec![
        line("store", &format!("{}, {}", status.store, status.software)),
        line("place", &status.place),
        line("schema", &schema),
        line("size", &format!("{} MB", status.bytes.div_ceil(1 << 20))),
        line("accounts", &status.accounts.to_string()),
        line("messages", &status.messages.to_string()),
        line("waiting", &status.waiting.to_string()),
    ];
    if status.schema_status().can_be_finished() {
        let by_itself = match status.finishes {
            Some(time) => format!("automatically from {}, or now with", format_utc(time)),
            None => "with".to_owned(),
        };
        lines.push(line(
            "finish",
            &format!("{by_itself} `meerkatctl db migrate --finish`"),
        ));
    }
    lines.extend(status.servers.iter().map(|server| {
        let older = if i64::from(server.knows) < status.newest_schema {
            ", and must be upgraded"
        } else {
            ""
        };
        line(
            "server",
            &format!("{} knows schema {}{older}", server.name, server.knows),
        )
    }));
    lines.extend(status.unindexed.map(|messages| match messages {
        0 => line("words", "of all messages are indexed"),
        _ => line(
            "words",
            &format!("of {messages} messages are not indexed yet"),
        ),
    }));
    lines.extend(status.leases.iter().map(|held| {
        let since = format_utc(held.since);
        line(
            "job",
            &format!(
                "{}: {} since {since}, epoch {}",
                held.job, held.holder, held.epoch
            ),
        )
    }));
    Outcome {
        result: json(status),
        lines,
        is_failure: false,
    }
}

fn accepted(database: &AcceptedDatabase) -> Outcome {
    let AcceptedDatabase {
        host,
        system,
        timeline,
        ..
    } = database;
    let lines = vec![
        format!(
            "Accepted the database at {host} (system identifier {system}, timeline {timeline})."
        ),
        "All nodes now refuse the previous database. Running nodes need no restart.".to_owned(),
    ];
    Outcome {
        result: json(database),
        lines,
        is_failure: false,
    }
}

fn check_outcome(findings: Vec<String>, schema: SchemaStatus) -> Outcome {
    let is_bad = !findings.is_empty();
    let mut lines = if is_bad {
        findings.clone()
    } else {
        vec!["no inconsistencies found".to_owned()]
    };
    // An upgrade in progress is not an error.
    lines.extend(
        schema
            .can_be_finished()
            .then(|| format!("the schema is {schema}")),
    );
    let result = serde_json::json!({
        "findings": findings,
        "schema": schema.version,
        "newestSchema": schema.newest,
        "preparedSchema": schema.prepared,
    });
    Outcome {
        result,
        lines,
        is_failure: is_bad,
    }
}

fn json(value: &impl Serialize) -> Value {
    serde_json::to_value(value).unwrap_or_default()
}
