//! Runs the database commands and prints their results. Most of them do not contact a server.

use std::io::{self, IsTerminal, Write};
use std::path::Path;
use std::process::ExitCode;
use std::time::Duration;

use meerkat_admin::commands::cluster::Bootstrap;
use meerkat_admin::commands::server::ServerCommand;
use meerkat_admin::{AdminCommand, Code, Refusal};

use crate::connection::Connection;
use crate::db::error::DatabaseError;
use crate::db::{self, DatabaseCommand};
use crate::failure::{self, Failure, UsageError};
use crate::installation::Installation;
use crate::json::{self, ResultPath};
use crate::terminal;

/// Runs `cluster bootstrap` for a stopped server.
pub fn bootstrap_offline(
    arguments: &Bootstrap,
    as_json: bool,
    path: &ResultPath,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let refused =
        |error: DatabaseError| Failure::Refused(Refusal::new(Code::BadRequest, error.to_string()));
    let message = db::force_new_cluster(&arguments.place, arguments.force).map_err(refused)?;
    if as_json {
        json::done(out, path, &message.into())
    } else {
        writeln!(out, "{message}")
    }
    .map_err(Failure::Output)?;
    Ok(ExitCode::SUCCESS)
}

/// Has a running server finish the upgrade, because it holds its SQLite file exclusively. Returns
/// false if no server is running, in which case the caller finishes it.
fn finish_by_server(socket: &Path) -> Result<bool, Failure> {
    let Ok(mut connection) = Connection::open(socket) else {
        return Ok(false);
    };
    connection.request(&AdminCommand::Server(ServerCommand::FinishUpgrade {}))?;
    Ok(true)
}

/// Has a running server flush its acknowledgements, which reach the database with a short delay, so
/// that the backup includes them.
fn flush_server(socket: &Path) -> Result<(), Failure> {
    let Ok(mut connection) = Connection::open(socket) else {
        return Ok(());
    };
    match connection.request(&AdminCommand::Server(ServerCommand::Flush {})) {
        // The file may be outdated, which a scheduled backup must not hide.
        Err(Failure::Refused(refusal)) if refusal.code == Code::Unavailable => {
            let why = format!(
                "{refusal}\nto back up this node's SQLite file as it is, stop the node first (`meerkatctl stop`)"
            );
            Err(Failure::Refused(Refusal::new(Code::Unavailable, why)))
        }
        flushed => flushed.map(drop),
    }
}

/// Like [`flush_server`], so that delivered messages do not count as pending. The status of a
/// database is also needed while its server is in trouble, so a failure is ignored.
fn try_to_flush_server(socket: &Path) {
    const TIMEOUT: Duration = Duration::from_secs(2);
    if let Ok(mut connection) = Connection::open(socket) {
        connection.set_timeout(TIMEOUT);
        let _ = connection.request(&AdminCommand::Server(ServerCommand::Flush {}));
    }
}

/// A terminal would corrupt an archive, and so would JSON on the same stream.
fn check_streams(command: &DatabaseCommand, as_json: bool) -> Result<(), UsageError> {
    if command.writes_archive() && as_json {
        Err(UsageError::ArchiveWithJson)
    } else if command.writes_archive() && io::stdout().is_terminal() {
        Err(UsageError::ArchiveToTerminal)
    } else if command.reads_archive() && io::stdin().is_terminal() {
        Err(UsageError::ArchiveFromTerminal)
    } else {
        Ok(())
    }
}

/// Fails if the server is running, because it would keep using its in-memory cluster state.
fn require_stopped(socket: &Path) -> Result<(), Failure> {
    match Connection::open(socket) {
        Ok(_) => {
            let why = format!(
                "a server is running on {}: stop it, then run this command again",
                socket.display()
            );
            Err(Failure::Refused(Refusal::new(Code::Unavailable, why)))
        }
        Err(Failure::NoServer { error, .. }) if error.kind() != io::ErrorKind::PermissionDenied => {
            Ok(())
        }
        Err(failure) => Err(failure),
    }
}

pub fn run(
    mut command: DatabaseCommand,
    installation: &Installation,
    as_json: bool,
    path: &ResultPath,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let refused =
        |error: DatabaseError| Failure::Refused(Refusal::new(Code::Unavailable, error.to_string()));
    check_streams(&command, as_json)?;
    if matches!(command, DatabaseCommand::ForgetCluster(_)) {
        require_stopped(&installation.socket)?;
    }
    let socket = installation.socket_of_store(command.place())?;
    if let Some(socket) = socket {
        if command.finishes_upgrade_of_file() && finish_by_server(socket)? {
            command = command.to_status();
        }
        match command {
            DatabaseCommand::Backup { without_files, .. } => {
                if !without_files {
                    installation.require_same_directories(command.place())?;
                }
                flush_server(socket)?;
            }
            DatabaseCommand::Status(_) if installation.has_responded() => {
                try_to_flush_server(socket)
            }
            _ => {}
        }
    }
    if command.writes_archive() {
        terminal::warn_if_output_is_exposed();
    }
    let writes_archive = command.writes_archive();
    let outcome = command.run(socket).map_err(refused)?;
    if let Some(heading) = outcome.heading.filter(|_| !as_json) {
        terminal::name_database(&heading);
    }
    if writes_archive {
        outcome.lines.iter().for_each(|line| eprintln!("{line}"));
        return Ok(ExitCode::SUCCESS);
    }
    if as_json {
        json::done(out, path, &outcome.result)
    } else {
        outcome
            .lines
            .iter()
            .try_for_each(|line| writeln!(out, "{line}"))
    }
    .map_err(Failure::Output)?;
    Ok(if outcome.is_failure {
        failure::REFUSED.into()
    } else {
        ExitCode::SUCCESS
    })
}
