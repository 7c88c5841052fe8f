//! `meerkatctl doctor`. A running server performs the checks itself; otherwise `meerkatctl` checks
//! the configuration and the environment.

use std::io::{self, Write};
use std::path::Path as FilePath;
use std::process::ExitCode;
use std::time::Duration;

use serde::Deserialize;

use super::connection::Connection;
use super::failure::{self, Failure};
use super::json::{self, Path};
use crate::admin::Command;
use crate::admin::commands::server::ServerCommand;
use crate::admin::socket::protocol::{Code, Line, Refusal};
use crate::ctl::db::ConfigArgs;
use crate::doctor::{self, Report};

/// Long enough for the checks to finish when the database, a name server and a port all hang.
const TIMEOUT: Duration = Duration::from_secs(90);

pub fn run(
    place: &ConfigArgs,
    socket: &FilePath,
    as_json: bool,
    path: &Path,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let report = match request_report(socket) {
        Err(Failure::NoServer { error, .. }) if is_absent(&error) => doctor::check_offline(place)
            .map_err(|error| {
            Failure::Refused(Refusal::new(Code::Unavailable, error.to_string()))
        })?,
        asked => asked?,
    };
    if as_json {
        json::done(
            out,
            path,
            &serde_json::to_value(&report).unwrap_or_default(),
        )
    } else {
        report
            .lines()
            .iter()
            .try_for_each(|line| writeln!(out, "{line}"))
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

fn request_report(socket: &FilePath) -> Result<Report, Failure> {
    let mut connection = Connection::open(socket)?;
    connection.set_timeout(TIMEOUT);
    connection.send(&Command::Server(ServerCommand::Doctor {}))?;
    match connection.next()? {
        Line::Done(value) => Report::deserialize(&value).map_err(|_| {
            Failure::NoResponse("failed to parse the server's findings: the server and meerkatctl are different versions".to_owned())
        }),
        Line::Refused(refusal) => Err(Failure::Refused(refusal)),
        Line::Item(_) | Line::End(_) => Err(Failure::NoResponse(
            "unexpected response from the server".to_owned(),
        )),
    }
}
