//! `meerkatctl db backup` and `db restore`, and their output.

use std::fs::File;
use std::io::{self, BufReader, BufWriter};
use std::os::fd::AsFd;
use std::path::Path;
use std::time::Instant;

use meerkat_backends::maintenance::backup::{
    self, ArchiveError, BackupContents, BackupError, FileTotals, Source,
};
use meerkat_config::{Config, MainStore};

use super::{Outcome, is_stream};

const BUFFER_BYTES: usize = 256 << 10;

pub async fn save(
    config: &Config,
    data_dir: &Path,
    folder: &Path,
    files: bool,
) -> Result<Outcome, String> {
    let begun = Instant::now();
    require_sqlite(config)?;
    let (saved, name) = if is_stream(folder) {
        (
            stream(config, data_dir, files).await,
            "the archive".to_owned(),
        )
    } else {
        (
            backup::save(config, data_dir, folder, files).await,
            folder.display().to_string(),
        )
    };
    let message = format!(
        "The backup was written to {name} in {:.1} s",
        begun.elapsed().as_secs_f64()
    );
    Ok(outcome(&saved.map_err(error_message)?, files, message))
}

async fn stream(
    config: &Config,
    data_dir: &Path,
    files: bool,
) -> Result<BackupContents, BackupError> {
    // Not through `Stdout`, which flushes at every newline byte.
    let out = File::from(
        io::stdout()
            .as_fd()
            .try_clone_to_owned()
            .map_err(ArchiveError::Write)?,
    );
    let mut buffered = BufWriter::with_capacity(BUFFER_BYTES, &out);
    let contents = backup::stream(config, data_dir, &mut buffered, files).await?;
    if out.metadata().is_ok_and(|metadata| metadata.is_file()) {
        out.sync_all().map_err(ArchiveError::Write)?;
    }
    Ok(contents)
}

pub async fn restore(
    config: &Config,
    data_dir: &Path,
    folder: &Path,
    replace: bool,
) -> Result<Outcome, String> {
    require_sqlite(config)?;
    let mut input = BufReader::with_capacity(BUFFER_BYTES, io::stdin());
    let (source, name) = if is_stream(folder) {
        (Source::Archive(&mut input), "the archive".to_owned())
    } else {
        (Source::Directory(folder), folder.display().to_string())
    };
    let restored = backup::restore(config, data_dir, source, replace)
        .await
        .map_err(error_message)?;
    Ok(outcome(
        &restored,
        true,
        format!(
            "Restored {} from {name}. Start the server.",
            data_dir.display()
        ),
    ))
}

fn require_sqlite(config: &Config) -> Result<(), String> {
    match config.storage.main {
        MainStore::Sqlite => Ok(()),
        MainStore::Postgres => {
            Err("the main store is PostgreSQL: use pg_dump and pg_restore (docs/operate/backup.md); for a \
             backup of SQLite, set storage.main = \"sqlite\""
                .to_owned())
        }
        MainStore::Memory => Err("storage.main = \"memory\" has no persistent data to back up or restore".to_owned()),
    }
}

fn outcome(contents: &BackupContents, files: bool, message: String) -> Outcome {
    let line = |name: &str, value: String| format!("{name:<14}{value}");
    let mut lines = vec![line(
        "database",
        format!(
            "{} accounts, {}",
            contents.accounts,
            megabytes(contents.bytes)
        ),
    )];
    if files {
        lines.push(line("uploads", count(&contents.uploads)));
        lines.push(line("cold archive", count(&contents.cold)));
        lines.push(line(
            "certificates",
            format!("{} files created by the server", contents.tls.files),
        ));
    }
    lines.push(message.clone());
    let mut result = serde_json::to_value(contents).unwrap_or_default();
    result["message"] = message.into();
    Outcome {
        result,
        lines,
        is_failure: false,
    }
}

fn count(files: &FileTotals) -> String {
    let mut text = format!("{} files, {}", files.files, megabytes(files.bytes));
    if files.in_s3 > 0 {
        text += &format!(
            "; {} more are in the storage.s3 bucket and not included",
            files.in_s3
        );
    }
    if files.gone > 0 {
        text += &format!("; {} no longer existed", files.gone);
    }
    text
}

fn megabytes(bytes: u64) -> String {
    format!("{} MB", bytes.div_ceil(1 << 20))
}

fn error_message(error: BackupError) -> String {
    error.to_string()
}
