//! `started` and `stop`: commands that wait for what becomes of the server.

use std::io::Write;
use std::path::Path as FilePath;
use std::process::ExitCode;
use std::thread::sleep;
use std::time::{Duration, Instant};

use serde::Deserialize;
use serde_json::Value;

use super::connection::Connection;
use super::failure::Failure;
use super::json::{self, Path};
use crate::admin::Command;
use crate::admin::commands::server::{ServerCommand, Status};
use crate::admin::socket::protocol::{Code, Line, Refusal};

/// How often a server that starts or stops is looked at.
const LOOK_EVERY: Duration = Duration::from_millis(100);
/// Between a server's last word and its end.
const END_TIME: Duration = Duration::from_secs(10);

/// Waits until the server is ready.
pub fn started(
    socket: &FilePath,
    seconds: u64,
    json: bool,
    path: &Path,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let until = Instant::now() + Duration::from_secs(seconds);
    let mut last = None;
    loop {
        let left = until.saturating_duration_since(Instant::now());
        let failure = match status(socket, left.max(LOOK_EVERY)) {
            Ok((status, value)) if status.ready => {
                let printed = match json {
                    true => json::done(out, path, &value),
                    false => writeln!(out, "The server {} is ready", status.node),
                };
                return printed.map(|()| ExitCode::SUCCESS).map_err(Failure::Output);
            }
            Ok((status, _)) => {
                let why = format!("the server is not ready: {}", status.conditions.join(", "));
                Failure::Refused(Refusal::new(Code::Unavailable, why))
            }
            Err(failure) => failure,
        };
        // The last look may have had no time for an answer: what the server said before says more.
        let failure = match (last, failure) {
            (Some(said @ Failure::Refused(_)), Failure::Silence(_)) => said,
            (_, failure) => failure,
        };
        if until <= Instant::now() {
            return Err(failure);
        }
        last = Some(failure);
        sleep(LOOK_EVERY.min(left));
    }
}

/// Tells the server to stop, and waits until it has.
pub fn stop(
    socket: &FilePath,
    no_wait: bool,
    json: bool,
    path: &Path,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let mut connection = Connection::open(socket)?;
    let message = match (ask(&mut connection, ServerCommand::Stop {})?, no_wait) {
        (message, true) => message,
        (_, false) => {
            connection.until_closed();
            until_gone(socket)?;
            Value::from("The server has stopped")
        }
    };
    let printed = match json {
        true => json::done(out, path, &message),
        false => writeln!(out, "{}", message.as_str().unwrap_or_default()),
    };
    printed.map(|()| ExitCode::SUCCESS).map_err(Failure::Output)
}

/// The drain is answered when it is done, and the server stops then.
pub fn drain_and_stop(
    command: &Command,
    socket: &FilePath,
    json: bool,
    path: &Path,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let mut connection = Connection::open(socket)?;
    let drained = tell(&mut connection, command)?;
    connection.until_closed();
    until_gone(socket)?;
    let printed = match json {
        true => json::done(out, path, &drained),
        false => {
            let message = drained["message"].as_str().unwrap_or_default();
            writeln!(out, "{message}\nThe server has stopped")
        }
    };
    printed.map(|()| ExitCode::SUCCESS).map_err(Failure::Output)
}

fn until_gone(socket: &FilePath) -> Result<(), Failure> {
    let until = Instant::now() + END_TIME;
    while Connection::open(socket).is_ok() {
        if until <= Instant::now() {
            let why = "the server was told to stop, and still answers";
            return Err(Failure::Refused(Refusal::new(Code::Unavailable, why)));
        }
        sleep(LOOK_EVERY);
    }
    Ok(())
}

pub fn status(socket: &FilePath, patience: Duration) -> Result<(Status, Value), Failure> {
    let mut connection = Connection::open(socket)?;
    connection.set_patience(patience);
    let value = ask(&mut connection, ServerCommand::Status {})?;
    let status = Status::deserialize(&value)
        .map_err(|_| Failure::Silence("the server's status is of another version".to_owned()))?;
    Ok((status, value))
}

fn ask(connection: &mut Connection, command: ServerCommand) -> Result<Value, Failure> {
    tell(connection, &Command::Server(command))
}

pub fn tell(connection: &mut Connection, command: &Command) -> Result<Value, Failure> {
    connection.send(command)?;
    match connection.next()? {
        Line::Done(value) => Ok(value),
        Line::Refused(refusal) => Err(Failure::Refused(refusal)),
        Line::Item(_) | Line::End(_) => Err(Failure::Silence(
            "the server answered something else than it was asked".to_owned(),
        )),
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader};
    use std::os::unix::net::UnixListener;

    use super::*;

    #[test]
    fn what_the_server_said_is_told_though_its_last_answer_is_late() {
        let folder = tempfile::TempDir::new().unwrap();
        let socket = folder.path().join("ctl.sock");
        let listener = UnixListener::bind(&socket).unwrap();
        std::thread::spawn(move || {
            let mut kept = Vec::new();
            for (number, stream) in listener.incoming().enumerate() {
                let mut stream = BufReader::new(stream.unwrap());
                stream.read_line(&mut String::new()).unwrap();
                if number == 0 {
                    let refusal = Refusal::new(Code::Unavailable, "it has left the cluster");
                    let line = serde_json::to_string(&Line::Refused(refusal)).unwrap();
                    writeln!(stream.get_mut(), "{line}").unwrap();
                }
                kept.push(stream);
            }
        });
        let path = Path::new("server", "started");
        let failure = started(&socket, 1, false, &path, &mut Vec::new())
            .err()
            .unwrap();
        assert_eq!(failure.message(), "it has left the cluster");
    }
}
