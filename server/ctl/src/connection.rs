//! The client side of the control socket.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::time::Duration;

use meerkat_admin::AdminCommand;
use meerkat_admin::socket::protocol::{Line, MAX_LINE_BYTES, VERSION};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::failure::{Failure, ResponseError, UsageError};

/// Maximum length of a response line.
const MAX_ANSWER_BYTES: u64 = 64 << 20;

/// A connection to the control socket.
pub struct Connection {
    socket: PathBuf,
    stream: BufReader<UnixStream>,
    /// Sent with the next command.
    pub idempotency_key: Option<String>,
}

#[derive(Serialize)]
struct Request<'a> {
    version: u32,
    command: &'a AdminCommand,
    #[serde(rename = "idempotencyKey", skip_serializing_if = "Option::is_none")]
    idempotency_key: Option<String>,
}

impl Connection {
    /// Connects to a server.
    pub fn open(socket: &Path) -> Result<Connection, Failure> {
        let stream = UnixStream::connect(socket).map_err(|error| Failure::NoServer {
            socket: socket.to_owned(),
            error,
        })?;
        Ok(Connection {
            socket: socket.to_owned(),
            stream: BufReader::new(stream),
            idempotency_key: None,
        })
    }

    /// Sets the timeout for reading a line.
    pub fn set_timeout(&self, timeout: Duration) {
        // This fails only for a zero timeout.
        let _ = self.stream.get_ref().set_read_timeout(Some(timeout));
    }

    /// Sends a command that has a single result, and returns that result.
    pub fn request(&mut self, command: &AdminCommand) -> Result<Value, Failure> {
        self.send(command)?;
        match self.next()? {
            Line::Done(result) => Ok(result),
            Line::Refused(refusal) => Err(Failure::Refused(refusal)),
            Line::Item(_) | Line::End(_) => Err(ResponseError::Unexpected.into()),
        }
    }

    /// Sends a command that returns a list, and returns its items. Skips those in an unknown format.
    pub fn list<R: DeserializeOwned>(&mut self, command: &AdminCommand) -> Result<Vec<R>, Failure> {
        let mut items = Vec::new();
        self.send(command)?;
        loop {
            match self.next()? {
                Line::Item(item) => items.extend(R::deserialize(item).ok()),
                Line::End(_) | Line::Done(_) => return Ok(items),
                Line::Refused(refusal) => return Err(Failure::Refused(refusal)),
            }
        }
    }

    /// Sends a command. [`Self::next`] reads its response.
    pub fn send(&mut self, command: &AdminCommand) -> Result<(), Failure> {
        let request = encode(command, self.idempotency_key.take()).ok_or(UsageError::TooLong)?;
        match self.stream.get_mut().write_all(&request) {
            Ok(()) => Ok(()),
            // The server may have sent an error before closing the connection. The next read
            // returns it.
            Err(error)
                if matches!(
                    error.kind(),
                    io::ErrorKind::BrokenPipe | io::ErrorKind::ConnectionReset
                ) =>
            {
                Ok(())
            }
            Err(error) => Err(self.io_failure(error)),
        }
    }

    /// Reads the next line of the response.
    pub fn next(&mut self) -> Result<Line, Failure> {
        let mut line = Vec::new();
        let read = (&mut self.stream)
            .take(MAX_ANSWER_BYTES)
            .read_until(b'\n', &mut line);
        match read {
            Ok(_) if line.ends_with(b"\n") => serde_json::from_slice(&line)
                .map_err(|_| ResponseError::Unreadable("response").into()),
            Ok(_) => Err(self.io_failure(io::ErrorKind::UnexpectedEof.into())),
            Err(error) => Err(self.io_failure(error)),
        }
    }

    /// Waits until the server closes the connection.
    pub fn until_closed(mut self) {
        // An error also means that the connection is closed.
        let _ = io::copy(&mut self.stream, &mut io::sink());
    }

    fn io_failure(&self, error: io::Error) -> Failure {
        let socket = self.socket.clone();
        Failure::NoResponse(match error.kind() {
            io::ErrorKind::UnexpectedEof | io::ErrorKind::ConnectionReset => {
                ResponseError::Closed { socket }
            }
            _ => ResponseError::Io {
                socket,
                source: error,
            },
        })
    }
}

/// Converts a result to its type. `name` describes the result in an error.
pub fn decode<R: DeserializeOwned>(result: &Value, name: &'static str) -> Result<R, Failure> {
    R::deserialize(result).map_err(|_| ResponseError::Unreadable(name).into())
}

/// Encodes a request, with its line break. Returns `None` if it exceeds `MAX_LINE_BYTES`.
pub fn encode(command: &AdminCommand, idempotency_key: Option<String>) -> Option<Vec<u8>> {
    let mut request = serde_json::to_vec(&Request {
        version: VERSION,
        command,
        idempotency_key,
    })
    .ok()?;
    request.push(b'\n');
    (request.len() <= MAX_LINE_BYTES).then_some(request)
}
