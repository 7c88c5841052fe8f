//! Combines the directories and databases of one installation.

use std::collections::{BTreeMap, HashMap};
use std::path::{Path, PathBuf};

use super::{Host, Store, Stores, database, directory};
use crate::sql::{Database, TableUse, is_sqlite};
use crate::{Location, Loss, RecordSink, SourceError, SourceOptions};

const DEFAULT_DATABASE: &str = "prosody.sqlite";
/// The files that prosodyctl and Prosody put beside the data. Some are readable only by root.
const OTHER_EXTENSIONS: [&str; 7] = ["key", "crt", "pem", "cnf", "pid", "log", "err"];

#[derive(Debug, thiserror::Error)]
enum OpenError {
    #[error("neither a Prosody data directory nor an SQLite database")]
    UnknownFormat,
    #[error("this is the directory of one host; name its parent, and select hosts with --domain")]
    HostDirectory,
    #[error(
        "no Prosody data found; name the directory of `data_path`, which has a directory for each \
         host, and the database's URL if `storage` is \"sql\""
    )]
    NoData,
}

#[derive(Default)]
pub struct Installation {
    hosts: BTreeMap<String, Stores>,
    /// The directories that may have uploaded files.
    pub upload_roots: Vec<PathBuf>,
    directories: Vec<PathBuf>,
    databases: Vec<Database>,
    /// The canonical paths of the directories and SQLite files, which are each read once.
    paths: Vec<PathBuf>,
    /// The data that belongs to no store in `hosts`.
    losses: Vec<Loss>,
}

impl Installation {
    pub fn open(
        locations: &[String],
        options: &SourceOptions,
    ) -> Result<Installation, SourceError> {
        let mut installation = Installation::default();
        for location in locations {
            installation.add(location, options)?;
        }
        for directory in installation.directories.clone() {
            directory::watch_data(&directory, &options.watch)?;
            installation.inspect_root(&directory, options)?;
        }
        for root in &installation.upload_roots {
            if !installation.has_path(root) {
                directory::watch_uploads(root, &options.watch)?;
            }
        }
        installation.list_stores()?;
        if installation.hosts.is_empty() {
            return Err(SourceError::at(
                Location::new(installation.description()),
                OpenError::NoData,
            ));
        }
        Ok(installation)
    }

    pub fn hosts(&self) -> Vec<Host<'_>> {
        self.hosts.keys().map(|name| self.host(name)).collect()
    }

    /// Returns one of [`Installation::hosts`] by its name.
    pub fn host<'a>(&'a self, name: &'a str) -> Host<'a> {
        Host {
            name,
            stores: &self.hosts[name],
            databases: &self.databases,
        }
    }

    pub fn description(&self) -> String {
        let databases = self.databases.iter().map(|database| database.location());
        let directories = self.directories.iter().map(|path| Location::file(path));
        let names: Vec<_> = databases
            .chain(directories)
            .map(|name| name.to_string())
            .collect();
        names.join(" and ")
    }

    /// Reports the files, rows and tables that belong to no store.
    pub fn report_unread(&self, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        for sql in &self.databases {
            sql.report_unread(sink, |table| match table {
                database::DOCUMENTS | database::LISTS => TableUse::Read,
                _ => TableUse::Unknown,
            })?;
        }
        self.losses
            .iter()
            .try_for_each(|loss| sink.loss(loss.clone()))
    }

    fn add(&mut self, location: &str, options: &SourceOptions) -> Result<(), SourceError> {
        let path = Path::new(location);
        if self.has_path(path) {
            return Ok(());
        }
        if path.join("accounts").is_dir() {
            return Err(SourceError::at(
                Location::file(path),
                OpenError::HostDirectory,
            ));
        }
        if path.is_dir() {
            self.directories.push(path.to_owned());
        } else {
            let unknown = || match path.metadata() {
                Ok(_) => SourceError::at(Location::file(path), OpenError::UnknownFormat),
                Err(cause) => SourceError::file(path, cause),
            };
            self.databases
                .push(Database::open(location, options)?.ok_or_else(unknown)?);
        }
        if let Ok(path) = path.canonicalize() {
            // Uploaded files are beside an SQLite file.
            let root = path
                .ancestors()
                .find(|path| path.is_dir())
                .map(Path::to_owned);
            self.upload_roots.extend(root);
            self.paths.push(path);
        }
        Ok(())
    }

    fn has_path(&self, path: &Path) -> bool {
        path.canonicalize()
            .is_ok_and(|path| self.paths.contains(&path))
    }

    /// Adds Prosody's default SQLite file, unless the operator named a database, and reports the
    /// other entries beside the hosts' directories that may have data.
    fn inspect_root(&mut self, root: &Path, options: &SourceOptions) -> Result<(), SourceError> {
        for path in directory::entries(root)? {
            let extension = path.extension().unwrap_or_default();
            if self.has_path(&path) || OTHER_EXTENSIONS.iter().any(|other| extension == *other) {
                continue;
            }
            if path.ends_with(DEFAULT_DATABASE) && self.databases.is_empty() {
                self.add(&path.to_string_lossy(), options)?;
            } else {
                self.losses.extend(unread_file(&path));
            }
        }
        Ok(())
    }

    /// Takes each store from the first source that has it, with databases first. The files that
    /// remain after a migration to SQL would otherwise restore old passwords and deleted accounts.
    fn list_stores(&mut self) -> Result<(), SourceError> {
        let mut sources = Vec::new();
        for (index, sql) in self.databases.iter().enumerate() {
            sources.push((
                sql.location(),
                database::stores(sql, index, &mut self.losses)?,
            ));
        }
        for root in &self.directories {
            sources.push((
                Location::file(root),
                directory::stores(root, &mut self.losses)?,
            ));
        }
        let mut chosen = HashMap::new();
        for (source, stores) in sources {
            for store in stores {
                let key = (store.host.clone(), storage_option(&store.name).to_owned());
                let first = chosen.entry(key).or_insert_with(|| source.clone());
                if *first == source {
                    self.insert(store);
                } else {
                    let reason = format!("the same store is read from {first}");
                    self.losses
                        .push(Loss::new("duplicate stores", reason, store.location()));
                }
            }
        }
        Ok(())
    }

    fn insert(&mut self, mut store: Store) {
        let stores = self.hosts.entry(store.host.clone()).or_default();
        let key = (store.shape, store.name.clone());
        // The host's own file is listed apart from the directory of the users' files.
        if let Some(mut other) = stores.remove(&key) {
            store.users.append(&mut other.users);
        }
        stores.insert(key, store);
    }
}

/// Returns the loss for an entry of the data directory that may have data, but is not a source.
fn unread_file(path: &Path) -> Option<Loss> {
    let name = path.file_name()?.to_string_lossy();
    if matches!(&*name, "certs" | "custom_plugins") {
        return None;
    }
    let (subject, reason) = if path.is_symlink() && !path.exists() {
        (
            "unknown files",
            "the target of the symbolic link is missing",
        )
    } else if name.contains('@') && name.ends_with(".xml") {
        (
            "XEP-0227 files",
            "the file was not read; convert it with prosody-migrator if Prosody uses it",
        )
    } else if is_sqlite(path).unwrap_or(true) {
        // It may be a backup.
        (
            "databases",
            "the file was not read; name it as a source if Prosody uses it",
        )
    } else {
        return None;
    };
    Some(Loss::new(subject, reason, Location::file(path)))
}

/// Returns the key of Prosody's `storage` option that selects the backend of a store.
fn storage_option(store: &str) -> &str {
    match store.split_once('_') {
        Some(("pep", _)) => "pep_data",
        Some(("pubsub", node)) if node != "nodes" => "pubsub_data",
        _ => store,
    }
}
