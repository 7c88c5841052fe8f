//! `started` and `stop`: commands that wait for the server to change its state.

use std::io::Write;
use std::path::Path;
use std::process::ExitCode;
use std::thread::sleep;
use std::time::{Duration, Instant};

use meerkat_admin::commands::cluster::DrainedNode;
use meerkat_admin::commands::server::{ServerCommand, Status};
use meerkat_admin::{AdminCommand, Code, Refusal};
use serde_json::Value;

use super::connection::{Connection, decode};
use super::failure::Failure;
use super::json::{self, ResultPath};

/// Interval at which a starting or stopping server is polled.
pub const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// Maximum time between the closing of the connection and the server's exit.
const EXIT_TIMEOUT: Duration = Duration::from_secs(10);

/// Waits until the server is ready, also across restarts.
pub fn started(
    socket: &Path,
    seconds: u64,
    json: bool,
    path: &ResultPath,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let until = Instant::now() + Duration::from_secs(seconds);
    let mut last = None;
    loop {
        let left = until.saturating_duration_since(Instant::now());
        let failure = match status(socket, left.max(POLL_INTERVAL)) {
            // The conditions remain good for a moment after a request to stop or restart.
            Ok((status, _)) if status.status_code == "STOPPING" && status.ready => {
                Failure::Refused(Refusal::new(Code::Unavailable, "the server is stopping"))
            }
            Ok((status, value)) if status.ready => {
                let printed = if json {
                    json::done(out, path, &value)
                } else {
                    writeln!(out, "The server {} is ready", status.node)
                };
                return printed.map(|()| ExitCode::SUCCESS).map_err(Failure::Output);
            }
            Ok((status, _)) => {
                let why = format!("the server is not ready: {}", status.conditions.join(", "));
                Failure::Refused(Refusal::new(Code::Unavailable, why))
            }
            Err(failure) => failure,
        };
        // The last poll may time out at the deadline. The server's previous response is more
        // informative.
        let failure = match (last, failure) {
            (Some(previous @ Failure::Refused(_)), Failure::NoResponse(_)) => previous,
            (_, failure) => failure,
        };
        if until <= Instant::now() {
            return Err(failure);
        }
        last = Some(failure);
        sleep(POLL_INTERVAL.min(left));
    }
}

/// Requests a stop and, unless `no_wait` is set, waits until the server has stopped.
pub fn stop(
    socket: &Path,
    no_wait: bool,
    json: bool,
    path: &ResultPath,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let mut connection = Connection::open(socket)?;
    let mut message = connection.request(&AdminCommand::Server(ServerCommand::Stop {}))?;
    if !no_wait {
        connection.until_closed();
        until_gone(socket)?;
        message = Value::from("The server has stopped");
    }
    let printed = if json {
        json::done(out, path, &message)
    } else {
        writeln!(out, "{}", message.as_str().unwrap_or_default())
    };
    printed.map(|()| ExitCode::SUCCESS).map_err(Failure::Output)
}

/// Drains and stops the server. The server responds when the drain is complete, and then stops.
pub fn drain_and_stop(
    command: &AdminCommand,
    socket: &Path,
    json: bool,
    path: &ResultPath,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let mut connection = Connection::open(socket)?;
    let drained = connection.request(command)?;
    connection.until_closed();
    until_gone(socket)?;
    let printed = if json {
        json::done(out, path, &drained)
    } else {
        let drained: DrainedNode = decode(&drained, "response")?;
        writeln!(out, "{drained}\nThe server has stopped")
    };
    printed.map(|()| ExitCode::SUCCESS).map_err(Failure::Output)
}

fn until_gone(socket: &Path) -> Result<(), Failure> {
    let until = Instant::now() + EXIT_TIMEOUT;
    while Connection::open(socket).is_ok() {
        if until <= Instant::now() {
            let why = "the server is still running after the stop request";
            return Err(Failure::Refused(Refusal::new(Code::Unavailable, why)));
        }
        sleep(POLL_INTERVAL);
    }
    Ok(())
}

/// Returns the status of the server, both typed and as the server sent it.
pub fn status(socket: &Path, timeout: Duration) -> Result<(Status, Value), Failure> {
    let mut connection = Connection::open(socket)?;
    connection.set_timeout(timeout);
    let value = connection.request(&AdminCommand::Server(ServerCommand::Status {}))?;
    let status = decode(&value, "status")?;
    Ok((status, value))
}
