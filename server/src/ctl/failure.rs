//! The errors of `meerkatctl` and their exit codes.

use std::io;
use std::path::PathBuf;
use std::process::ExitCode;

use crate::admin::socket::protocol::Refusal;

pub const REFUSED: u8 = 1;
const WRONG_USAGE: u8 = 2;
const NO_SERVER: u8 = 3;

pub enum Failure {
    /// The server rejected the command.
    Refused(Refusal),
    /// A list was interrupted, so the printed output is incomplete.
    Interrupted(String),
    /// The command line or standard input is invalid.
    Usage(String),
    /// The connection to the control socket failed.
    NoServer { socket: PathBuf, error: io::Error },
    /// The server did not respond, or its response could not be parsed.
    NoResponse(String),
    /// Writing the output failed.
    Output(io::Error),
}

impl Failure {
    /// Prints the error to standard error, and returns its exit code.
    pub fn report(self) -> ExitCode {
        if let Failure::Output(error) = &self
            && error.kind() == io::ErrorKind::BrokenPipe
        {
            // The reader closed the pipe, as `head` does. That is not an error.
            return ExitCode::SUCCESS;
        }
        eprintln!("{}", self.message());
        self.exit_code().into()
    }

    pub fn message(&self) -> String {
        match self {
            Failure::Refused(refusal) => refusal.message.clone(),
            Failure::Interrupted(why) => format!("the list is incomplete: {why}"),
            Failure::Usage(what) => what.clone(),
            Failure::NoServer { socket, error } => match error.kind() {
                io::ErrorKind::PermissionDenied => {
                    format!(
                        "permission denied on {}: run meerkatctl as the user that owns this socket",
                        socket.display()
                    )
                }
                io::ErrorKind::NotFound | io::ErrorKind::ConnectionRefused => format!(
                    "no server is listening on {}: start one, or specify another socket with --socket",
                    socket.display()
                ),
                _ => format!("failed to connect to {}: {error}", socket.display()),
            },
            Failure::NoResponse(what) => what.clone(),
            Failure::Output(error) => format!("failed to print the response: {error}"),
        }
    }

    /// Returns the error code for JSON output, in the same form as the server's codes.
    pub fn error_code(&self) -> String {
        let word = match self {
            Failure::Refused(refusal) => {
                let code = serde_json::to_value(refusal.code).unwrap_or_default();
                return code.as_str().unwrap_or_default().to_owned();
            }
            Failure::Interrupted(_) | Failure::Output(_) => "interrupted",
            Failure::Usage(_) => "usage",
            Failure::NoServer { .. } | Failure::NoResponse(_) => "noServer",
        };
        word.to_owned()
    }

    fn exit_code(&self) -> u8 {
        match self {
            Failure::Refused(_) | Failure::Interrupted(_) | Failure::Output(_) => REFUSED,
            Failure::Usage(_) => WRONG_USAGE,
            Failure::NoServer { .. } | Failure::NoResponse(_) => NO_SERVER,
        }
    }
}
