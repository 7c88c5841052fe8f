//! `meerkatctl doctor`. A running server performs the checks itself; otherwise `meerkatctl` checks
//! the configuration and the environment.

use std::io::{self, Write};
use std::path::Path;
use std::process::ExitCode;
use std::thread::sleep;
use std::time::{Duration, Instant};

use meerkat_admin::commands::server::ServerCommand;
use meerkat_admin::commands::server::doctor_report::Report;
use meerkat_admin::{AdminCommand, Code, Refusal};
use meerkat_installation::paths::ConfigArgs;

use super::connection::{Connection, decode};
use super::failure::{self, Failure, ResponseError};
use super::json::{self, ResultPath};
use super::launch::{data_dir_of, is_locked};
use super::lifecycle::POLL_INTERVAL;

/// Long enough for the checks to finish when the database, a name server and a port all hang.
const TIMEOUT: Duration = Duration::from_secs(90);
/// Longer than the delay after which a node that waits for its cluster opens its control socket.
const SOCKET_TIMEOUT: Duration = Duration::from_secs(8);

pub fn run(
    place: &ConfigArgs,
    socket: &Path,
    as_json: bool,
    path: &ResultPath,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let requested = match request_report(socket) {
        // The server has finished starting, or has restarted, during the checks.
        Err(Failure::NoResponse(ResponseError::Closed { .. })) => request_report(socket),
        requested => requested,
    };
    let report = match requested {
        Err(Failure::NoServer { error, .. }) if is_absent(&error) => {
            meerkat_doctor::check_offline(place, is_locked(data_dir_of(socket)))
                .map(Report::new)
                .map_err(|error| {
                    Failure::Refused(Refusal::new(Code::Unavailable, error.to_string()))
                })?
        }
        asked => asked?,
    };
    if as_json {
        json::done(
            out,
            path,
            &serde_json::to_value(&report).unwrap_or_default(),
        )
    } else {
        writeln!(out, "{report}")
    }
    .map_err(Failure::Output)?;
    Ok(if report.failed > 0 {
        failure::REFUSED.into()
    } else {
        ExitCode::SUCCESS
    })
}

fn is_absent(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::NotFound | io::ErrorKind::ConnectionRefused
    )
}

fn request_report(socket: &Path) -> Result<Report, Failure> {
    let mut connection = connect(socket)?;
    connection.set_timeout(TIMEOUT);
    let report = connection.request(&AdminCommand::Server(ServerCommand::Doctor {}))?;
    decode(&report, "findings")
}

/// Connects to the server, and gives a starting one the time to open its control socket.
fn connect(socket: &Path) -> Result<Connection, Failure> {
    let deadline = Instant::now() + SOCKET_TIMEOUT;
    loop {
        let opened = Connection::open(socket);
        let is_missing =
            matches!(&opened, Err(Failure::NoServer { error, .. }) if is_absent(error));
        if !is_missing || deadline <= Instant::now() || !is_locked(data_dir_of(socket)) {
            return opened;
        }
        sleep(POLL_INTERVAL);
    }
}
