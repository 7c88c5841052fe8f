//! `meerkatctl db backup` and `db restore`, and their output.

use std::fs::File;
use std::io::{self, BufReader, BufWriter};
use std::os::fd::AsFd;
use std::path::Path;
use std::time::Instant;

use meerkat_backends::maintenance::backup::{
    ArchiveError, Backup, BackupContents, BackupError, CONFIGURATION, Destination, FileTotals,
    Source, manual,
};
use meerkat_backends::maintenance::status::AccessChanges;
use meerkat_membership::ClusterDirectory;

use super::execute::Outcome;
use super::is_stream;

const BUFFER_BYTES: usize = 256 << 10;
/// The names that the text shows for each kind of change. JSON has all.
const SHOWN_NAMES: usize = 20;

/// Writes a backup to a new directory, or to standard output.
pub async fn save(
    backup: &dyn Backup,
    data_dir: &Path,
    folder: &Path,
    with_files: bool,
) -> Result<Outcome, BackupError> {
    let started = Instant::now();
    let contents = if is_stream(folder) {
        save_to_stdout(backup, with_files).await?
    } else {
        backup
            .save(Destination::Directory(folder), with_files)
            .await?
    };
    // A data directory that is mounted read-only must not fail a complete backup.
    let _ = manual::record(data_dir);
    let message = format!(
        "The backup was written to {} in {:.1} s",
        name(folder),
        started.elapsed().as_secs_f64()
    );
    Ok(outcome(&contents, with_files, message))
}

async fn save_to_stdout(
    backup: &dyn Backup,
    with_files: bool,
) -> Result<BackupContents, BackupError> {
    // Not through `Stdout`, which flushes at every newline byte.
    let out = File::from(
        io::stdout()
            .as_fd()
            .try_clone_to_owned()
            .map_err(ArchiveError::Write)?,
    );
    let mut buffered = BufWriter::with_capacity(BUFFER_BYTES, &out);
    let contents = backup
        .save(Destination::Archive(&mut buffered), with_files)
        .await?;
    if out.metadata().is_ok_and(|metadata| metadata.is_file()) {
        out.sync_all().map_err(ArchiveError::Write)?;
    }
    Ok(contents)
}

/// Restores a backup from a directory, or from standard input.
pub async fn restore(
    backup: &dyn Backup,
    data_dir: &Path,
    config_file: Option<&Path>,
    folder: &Path,
    replace: bool,
    exact: bool,
) -> Result<Outcome, BackupError> {
    let mut input = BufReader::with_capacity(BUFFER_BYTES, io::stdin());
    let source = if is_stream(folder) {
        Source::Archive(&mut input)
    } else {
        Source::Directory(folder)
    };
    let was_clustered = ClusterDirectory::of(data_dir).path().exists();
    let (contents, access) = backup.restore(source, replace, exact).await?;
    let next = if was_clustered {
        "Empty the data directories of the cluster's other nodes, and then start all nodes."
    } else {
        "Start the server."
    };
    let note = configuration_note(folder, config_file).unwrap_or_default();
    let message = format!(
        "Restored {} from {}. {note}{next}",
        data_dir.display(),
        name(folder)
    );
    let mut outcome = outcome(&contents, true, message);
    let last = outcome.lines.pop();
    outcome
        .lines
        .extend(access_lines(&access).into_iter().chain(last));
    outcome.result["access"] = serde_json::json!(access);
    Ok(outcome)
}

/// Describes how the access differs from that in the backup. An exact restore has no changes.
pub(super) fn access_lines(access: &Option<AccessChanges>) -> Vec<String> {
    let Some(access) = access else {
        return vec![
            "The tokens, passwords and bans are exactly those of the restored database.".into(),
        ];
    };
    let mut lines = vec![match &access.not_carried_over {
        None if access.changes.is_empty() => {
            "There were no later passwords, bans or revocations to carry over.".to_owned()
        }
        None => "Carried over from the replaced database:".to_owned(),
        Some(why) => format!(
            "The replaced database cannot be used ({why}), so passwords and bans may be outdated, \
             and any API tokens are suspended. Once the server runs, check `meerkatctl token \
             list`, and run `meerkatctl token resume`."
        ),
    }];
    for (kind, names) in &access.changes {
        let mut shown = Vec::from_iter(names.iter().take(SHOWN_NAMES).map(String::as_str));
        shown.extend((names.len() > SHOWN_NAMES).then_some("..."));
        lines.push(format!("  {kind} ({}): {}", names.len(), shown.join(", ")));
    }
    lines
}

/// Returns a sentence if the backup has another configuration than this installation.
fn configuration_note(folder: &Path, config_file: Option<&Path>) -> Option<String> {
    let saved = (!is_stream(folder)).then(|| folder.join(CONFIGURATION))?;
    let current = config_file.and_then(|file| std::fs::read(file).ok());
    (Some(std::fs::read(&saved).ok()?) != current).then(|| {
        let saved = saved.display();
        format!("The backup's configuration, {saved}, differs from this server's, and was not restored. ")
    })
}

/// Returns the name of the backup in messages.
fn name(folder: &Path) -> String {
    if is_stream(folder) {
        "the archive".to_owned()
    } else {
        folder.display().to_string()
    }
}

fn outcome(contents: &BackupContents, with_files: bool, message: String) -> Outcome {
    let line = |name: &str, value: String| format!("{name:<14}{value}");
    let mut lines = vec![line(
        "database",
        format!(
            "{} accounts, {}",
            contents.accounts,
            megabytes(contents.bytes)
        ),
    )];
    if with_files {
        lines.push(line("uploads", count(&contents.uploads)));
        lines.push(line("cold archive", count(&contents.cold)));
        lines.push(line(
            "certificates",
            format!(
                "{} files created by the server; ACME certificates are in the database",
                contents.tls.files
            ),
        ));
    }
    lines.push(message.clone());
    let mut outcome = Outcome::new(contents, lines);
    outcome.result["message"] = message.into();
    outcome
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
        text += &format!(
            "; {} are missing: deleted, or not yet fetched from another node",
            files.gone
        );
    }
    text
}

fn megabytes(bytes: u64) -> String {
    format!("{} MB", bytes.div_ceil(1 << 20))
}
