//! `meerkatctl db ...`: database commands that need no running server. They read the same
//! configuration as the server.

mod backup;
mod comparison;
mod copy;
mod error;
mod execute;
mod force_new_cluster;
mod forget_cluster;
pub mod output;
mod status;

use std::path::{Path, PathBuf};

use meerkat_config::{Config, ConfigErrors};
use meerkat_installation::paths::ConfigArgs;

use force_new_cluster::force_new_cluster;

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
    /// Check database consistency, and compare the copies of a cluster on SQLite. Exit code: 0 if
    /// there are no problems, 1 otherwise
    Check(ConfigArgs),
    /// Accept a PostgreSQL database that intentionally replaced the previous one, for example after
    /// pg_upgrade or a restore. Without an option, its API tokens are suspended
    Accept {
        /// The name or URL of the previous database, whose revocations, passwords and bans are
        /// carried over
        #[arg(long, value_name = "DATABASE")]
        replaced: Option<String>,
        /// Change nothing in the database: if it lacks no write, or after a break-in
        #[arg(long, conflicts_with = "replaced")]
        exact: bool,
        #[command(flatten)]
        place: ConfigArgs,
    },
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
    /// Restore an SQLite backup while the server is stopped. The revocations, passwords and bans of
    /// the replaced database are carried over; without one, the API tokens are suspended
    Restore {
        /// The directory that `db backup` created; or - to read a tar archive from standard input
        folder: PathBuf,
        /// Restore over existing data; the old database is kept with the suffix .replaced
        #[arg(long)]
        replace: bool,
        /// Restore exactly the backup, with its tokens and passwords: for a move, or after a break-in
        #[arg(long)]
        exact: bool,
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

impl DatabaseCommand {
    pub fn name(&self) -> &'static str {
        match self {
            DatabaseCommand::Status(_) => "status",
            DatabaseCommand::Migrate { .. } => "migrate",
            DatabaseCommand::Check(_) => "check",
            DatabaseCommand::Accept { .. } => "accept",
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
            | DatabaseCommand::Accept { place, .. }
            | DatabaseCommand::ForgetCluster(place)
            | DatabaseCommand::Copy { place, .. }
            | DatabaseCommand::Backup { place, .. }
            | DatabaseCommand::Restore { place, .. } => place,
        }
    }

    pub fn place_mut(&mut self) -> &mut ConfigArgs {
        match self {
            DatabaseCommand::Status(place)
            | DatabaseCommand::Migrate { place, .. }
            | DatabaseCommand::Check(place)
            | DatabaseCommand::Accept { place, .. }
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

    /// Returns whether this command finishes the upgrade of a database file, which a running server
    /// holds exclusively.
    pub fn finishes_upgrade_of_file(&self) -> bool {
        let DatabaseCommand::Migrate {
            finish: true,
            place,
        } = self
        else {
            return false;
        };
        read_config(place).is_ok_and(|(config, data_dir)| {
            meerkat_backends::backend(&config, &data_dir).is_local_file()
        })
    }

    /// Returns the `db status` command for the same database.
    pub fn to_status(&self) -> DatabaseCommand {
        DatabaseCommand::Status(self.place().clone())
    }
}

/// Whether the argument stands for standard input or output.
fn is_stream(folder: &Path) -> bool {
    folder.as_os_str() == "-"
}

/// Returns the configuration, with the main store that a server would choose, and the data
/// directory.
pub(super) fn read_config(place: &ConfigArgs) -> Result<(Config, PathBuf), ConfigErrors> {
    let mut config = place.load()?;
    let data_dir = place.data_dir(&config);
    meerkat_backends::choose_main_store(&mut config, &data_dir);
    Ok((config, data_dir))
}
