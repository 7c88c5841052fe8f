//! `meerkatctl import`: moves a whole installation from another server, while Meerkat is stopped.

mod destination;

use std::fs::File;
use std::io::{self, BufWriter, Read, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use meerkat_admin::{Code, Refusal};
use meerkat_backends::maintenance::backup::CopyError;
use meerkat_config::{ConfigErrors, permissions};
use meerkat_import::{ImportError, ImportReport, ImportRequest, PassKind};
use meerkat_installation::data_lock::{DataLock, create_data_dir};
use meerkat_installation::paths::ConfigArgs;
use meerkat_sources::{FileWatch, Source, SourceError, SourceOptions};
use xmpp_core::{BareJid, JidError};

use super::failure::{self, Failure};
use super::json::{self, ResultPath};
use super::progress_bar::Progress;
use super::terminal::escape;
use destination::ConfiguredStore;

#[derive(clap::Args)]
pub struct ImportArgs {
    /// The server or format of the sources
    format: SourceFormat,
    /// A database URL (postgres://, mysql://), an SQLite file, a dump, or a directory with data or
    /// uploads
    #[arg(required = true, value_name = "SOURCE")]
    sources: Vec<String>,
    /// Read and validate everything, and write nothing
    #[arg(long, conflicts_with = "finish")]
    dry_run: bool,
    /// Run the final pass, after the old server has stopped; without it, only archives and uploads
    /// are copied
    #[arg(long)]
    finish: bool,
    /// Finish although the report lists losses
    #[arg(long, requires = "finish", conflicts_with = "dry_run")]
    accept_losses: bool,
    /// Import only this domain and its services; also names the domain of a source that records
    /// none. May be repeated
    #[arg(long = "domain", value_name = "DOMAIN", value_parser = parse_domain)]
    domains: Vec<String>,
    /// Write every loss to this file, as one JSON object per line
    #[arg(long, value_name = "FILE")]
    loss_file: Option<PathBuf>,
    /// Confirm that the sources or domains differ from those of earlier passes; the final pass
    /// deletes what they lack
    #[arg(long)]
    replace_sources: bool,
    /// MongooseIM's archive has plain JIDs (db_jid_format = "mam_jid_rfc")
    #[arg(long)]
    plain_archive_jids: bool,
    #[command(flatten)]
    pub place: ConfigArgs,
}

#[derive(Clone, Copy, clap::ValueEnum)]
enum SourceFormat {
    Mongooseim,
    Ejabberd,
    Prosody,
    #[value(name = "xep-0227")]
    Xep0227,
}

#[derive(Debug, thiserror::Error)]
enum MigrationError {
    #[error(transparent)]
    Config(#[from] ConfigErrors),
    #[error(transparent)]
    Source(#[from] SourceError),
    #[error(transparent)]
    Import(#[from] ImportError),
    #[error("failed to give the new files to the owner of the data directory: {0}")]
    Ownership(#[from] CopyError),
    #[error("a server or another import is running in {0}: stop it, then run this command again")]
    InUse(PathBuf),
    #[error("{0}: {advice}", advice = .0.advice())]
    Denied(permissions::Denied),
    #[error("failed to create {0}: {1}")]
    Create(PathBuf, #[source] io::Error),
    #[error("--loss-file would overwrite {0}, which is not a list of losses: name another file")]
    Overwrite(PathBuf),
}

pub fn run(
    arguments: &ImportArgs,
    as_json: bool,
    path: &ResultPath,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let (report, target) = arguments.import().map_err(|error| {
        Failure::Refused(Refusal::new(Code::Unavailable, escape(&error.to_string())))
    })?;
    let printed = if as_json {
        let mut result = serde_json::json!(report);
        result["target"] = target.into();
        json::done(out, path, &result)
    } else {
        crate::terminal::name_database(&format!("Target: {target}"));
        writeln!(out, "{}", escape(&report.to_string()))
    };
    printed
        .and_then(|()| out.flush())
        .map_err(Failure::Output)?;
    if report.has_unaccepted_losses() {
        eprintln!("some data cannot be imported: fix the causes, or use --finish --accept-losses");
        return Ok(failure::REFUSED.into());
    }
    Ok(ExitCode::SUCCESS)
}

impl ImportArgs {
    /// Returns the report, and the location of the database.
    fn import(&self) -> Result<(ImportReport, String), MigrationError> {
        let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
        let (config, data_dir) = crate::db::read_config(&self.place)?;
        for warning in self
            .sources
            .iter()
            .flat_map(|source| meerkat_sources::url_warnings(source))
        {
            eprintln!("warning: {}", escape(&warning));
        }
        let mut progress = Progress::new("opening the sources", 0);
        let watch = FileWatch::new(self.finish);
        let mut sources = self.open_sources(&data_dir, &watch)?;
        let pass = match (self.dry_run, self.finish) {
            (true, _) => PassKind::DryRun,
            (false, false) => PassKind::Early,
            (false, true) => PassKind::Final,
        };
        let _exclusive = match permissions::audit(&config, &data_dir) {
            _ if self.dry_run => None,
            Some(denied) => return Err(MigrationError::Denied(denied)),
            None => Some(lock(&data_dir)?),
        };
        let destination = ConfiguredStore::new(&config, &data_dir);
        let request = ImportRequest {
            config: &config,
            destination: &destination,
            pass,
            source_count: self.sources.len(),
            watch: &watch,
            domains: &self.domains,
            accepts_losses: self.accept_losses,
            replaces_sources: self.replace_sources,
            loss_file: self.create_loss_file()?,
            progress: &mut progress,
        };
        let report = meerkat_import::run(request, &mut sources);
        if !self.dry_run {
            destination.hand_over_files()?;
        }
        Ok((
            report?,
            meerkat_backends::backend(&config, &data_dir).place(),
        ))
    }

    fn open_sources(
        &self,
        data_dir: &Path,
        watch: &FileWatch,
    ) -> Result<Vec<Box<dyn Source>>, SourceError> {
        let options = SourceOptions {
            domains: self.domains.clone(),
            has_plain_archive_jids: self.plain_archive_jids,
            temporary_directory: temporary_directory(data_dir),
            watch: watch.clone(),
        };
        let open = match self.format {
            SourceFormat::Mongooseim => meerkat_sources::mongooseim::open,
            SourceFormat::Ejabberd => meerkat_sources::ejabberd::open,
            // Prosody's database and directory refer to each other, so one reader takes both.
            SourceFormat::Prosody => {
                return Ok(vec![meerkat_sources::prosody::open(
                    &self.sources,
                    &options,
                )?]);
            }
            SourceFormat::Xep0227 => meerkat_sources::xep0227::open,
        };
        self.sources
            .iter()
            .map(|location| open(location, &options))
            .collect()
    }

    fn create_loss_file(&self) -> Result<Box<dyn Write>, MigrationError> {
        let Some(path) = &self.loss_file else {
            return Ok(Box::new(io::sink()));
        };
        if has_other_data(path) {
            return Err(MigrationError::Overwrite(path.clone()));
        }
        let mut options = File::options();
        options.write(true).create(true).truncate(true).mode(0o600);
        match options.open(path) {
            Ok(file) => Ok(Box::new(BufWriter::new(file))),
            Err(error) => Err(MigrationError::Create(path.clone(), error)),
        }
    }
}

/// Returns whether a file has contents other than JSON objects. If its value is forgotten,
/// `--loss-file` takes the first source for it.
fn has_other_data(path: &Path) -> bool {
    let mut start = [0; 2];
    let mut read = || File::open(path)?.read_exact(&mut start);
    path.is_file() && read().is_ok() && start != *b"{\""
}

/// Creates the data directory, and keeps servers out of it.
fn lock(data_dir: &Path) -> Result<DataLock, MigrationError> {
    create_data_dir(data_dir)
        .map_err(|error| MigrationError::Create(data_dir.to_owned(), error))?;
    DataLock::for_offline_command(data_dir).map_err(|_| MigrationError::InUse(data_dir.to_owned()))
}

/// In a container with a read-only root file system, only the data directory may be writable.
fn temporary_directory(data_dir: &Path) -> PathBuf {
    let usual = std::env::temp_dir();
    let is_usable = |path: &Path| path.is_dir() && permissions::Denied::writing(path).is_none();
    if !is_usable(&usual) && is_usable(data_dir) {
        return data_dir.to_owned();
    }
    usual
}

fn parse_domain(name: &str) -> Result<String, JidError> {
    Ok(BareJid::new(None, name)?.to_string())
}
