//! `meerkatctl doctor`. A running server performs the checks itself; otherwise `meerkatctl` checks
//! the configuration and the environment.

use std::io::{self, Write};
use std::path::Path;
use std::process::ExitCode;
use std::time::Duration;

use meerkat_admin::commands::server::ServerCommand;
use meerkat_admin::commands::server::doctor_report::Report;
use meerkat_admin::{AdminCommand, Code, Refusal};
use meerkat_installation::paths::ConfigArgs;

use super::connection::{Connection, decode};
use super::failure::{self, Failure};
use super::json::{self, ResultPath};

/// Long enough for the checks to finish when the database, a name server and a port all hang.
const TIMEOUT: Duration = Duration::from_secs(90);

pub fn run(
    place: &ConfigArgs,
    socket: &Path,
    as_json: bool,
    path: &ResultPath,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let report = match request_report(socket) {
        Err(Failure::NoServer { error, .. }) if is_absent(&error) => {
            meerkat_doctor::check_offline(place)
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
    let mut connection = Connection::open(socket)?;
    connection.set_timeout(TIMEOUT);
    let report = connection.request(&AdminCommand::Server(ServerCommand::Doctor {}))?;
    decode(&report, "findings")
}
