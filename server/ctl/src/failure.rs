//! The errors of `meerkatctl` and their exit codes.

use std::io;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use meerkat_admin::socket::protocol::MAX_LINE_BYTES;
use meerkat_admin::{Refusal, RefusalReason};
use meerkat_installation::setup::SetupError;
use meerkat_services::accounts::TableError;

use crate::installation::NamingError;

/// The exit code of a command that failed, or whose result is negative.
pub const REFUSED: u8 = 1;
const WRONG_USAGE: u8 = 2;
const NO_SERVER: u8 = 3;

/// The reason why `meerkatctl` fails.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// The server rejected the command.
    #[error(transparent)]
    Refused(Refusal),
    /// A list was interrupted, so the printed output is incomplete.
    #[error("the list is incomplete: {0}")]
    Interrupted(#[source] Refusal),
    /// The command line or standard input is invalid.
    #[error(transparent)]
    Usage(#[from] UsageError),
    /// The connection to the control socket failed.
    #[error("{}", explain_connect_error(.socket, .error))]
    NoServer {
        socket: PathBuf,
        #[source]
        error: io::Error,
    },
    /// The server did not respond, or its response could not be parsed.
    #[error(transparent)]
    NoResponse(#[from] ResponseError),
    /// Writing the output failed.
    #[error("failed to print the response: {0}")]
    Output(#[source] io::Error),
}

/// An error in the command line, or in the input that it names.
#[derive(Debug, thiserror::Error)]
pub enum UsageError {
    #[error("a command must be at most {MAX_LINE_BYTES} bytes")]
    TooLong,
    #[error("failed to read {file}: {source}")]
    Read { file: PathBuf, source: io::Error },
    #[error("failed to create {file}: {source}")]
    Create { file: PathBuf, source: io::Error },
    #[error("failed to read a password from standard input: {0}")]
    PasswordInput(#[source] io::Error),
    #[error("failed to read a password from standard input: it is not valid UTF-8")]
    PasswordEncoding,
    #[error(
        "failed to read a password from standard input: it is empty; provide the password there or with --password"
    )]
    EmptyPassword,
    #[error("failed to prompt for the password: {0}")]
    PasswordPrompt(#[source] io::Error),
    #[error("the passwords do not match")]
    PasswordMismatch,
    #[error(
        "--json cannot be combined with `db backup -`, which writes the archive to standard output"
    )]
    ArchiveWithJson,
    #[error(
        "refusing to write an archive to a terminal: redirect standard output, and omit -t from docker or kubectl"
    )]
    ArchiveToTerminal,
    #[error(
        "refusing to read an archive from a terminal: redirect standard input, and use -i without -t for docker or kubectl"
    )]
    ArchiveFromTerminal,
    #[error(
        "the server would create its control socket at {actual}, not at {expected}: specify its data directory with --data"
    )]
    OtherSocket { expected: PathBuf, actual: PathBuf },
    #[error(transparent)]
    Naming(NamingError),
    #[error(transparent)]
    AccountList(TableError),
    #[error(transparent)]
    Setup(SetupError),
}

/// The reason why there is no usable response from a server that accepted the connection.
#[derive(Debug, thiserror::Error)]
pub enum ResponseError {
    #[error("the server on {socket} closed the connection without responding")]
    Closed { socket: PathBuf },
    #[error("the server on {socket} is not responding: {source}")]
    Io { socket: PathBuf, source: io::Error },
    /// The field names what was expected, such as `status`.
    #[error("failed to parse the server's {0}: the server and meerkatctl are different versions")]
    Unreadable(&'static str),
    #[error("unexpected response from the server")]
    Unexpected,
}

impl From<NamingError> for Failure {
    fn from(error: NamingError) -> Failure {
        Failure::Usage(UsageError::Naming(error))
    }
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
        eprintln!("{self}");
        self.exit_code().into()
    }

    /// Returns the error code for JSON output, in the same form as the server's codes.
    pub fn error_code(&self) -> String {
        let word = match self {
            Failure::Refused(refusal) => return refusal.code.name(),
            Failure::Interrupted(_) | Failure::Output(_) => "interrupted",
            Failure::Usage(_) => "usage",
            Failure::NoServer { .. } | Failure::NoResponse(_) => "noServer",
        };
        word.to_owned()
    }

    fn exit_code(&self) -> u8 {
        match self {
            // The option is missing, although only the server can know that it is required.
            Failure::Refused(refusal) if refusal.reason == Some(RefusalReason::DomainRequired) => {
                WRONG_USAGE
            }
            Failure::Refused(_) | Failure::Interrupted(_) | Failure::Output(_) => REFUSED,
            Failure::Usage(_) => WRONG_USAGE,
            Failure::NoServer { .. } | Failure::NoResponse(_) => NO_SERVER,
        }
    }
}

fn explain_connect_error(socket: &Path, error: &io::Error) -> String {
    let socket = socket.display();
    match error.kind() {
        io::ErrorKind::PermissionDenied => {
            format!(
                "permission denied on {socket}: run meerkatctl with sudo, or as the user that owns this socket"
            )
        }
        io::ErrorKind::NotFound | io::ErrorKind::ConnectionRefused => format!(
            "no server is listening on {socket}: start one, or specify another socket with --socket"
        ),
        _ => format!("failed to connect to {socket}: {error}"),
    }
}
