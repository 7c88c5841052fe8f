//! Serves one connection of the control socket, with size and time limits on requests and
//! responses.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::future::Fut;
use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::UnixStream;
use tokio::net::unix::{OwnedReadHalf, OwnedWriteHalf};
use tokio::time::timeout;

use super::StartingServer;
use super::protocol::{ControlRequest, Line, MAX_LINE_BYTES, VERSION, Versioned};
use crate::commands::server::ServerCommand;
use crate::{
    Admin, AdminCommand, Caller, Code, Completion, IdempotencyKey, Interface, Output, Refusal,
};

/// Timeout for receiving the next complete request.
const REQUEST_TIMEOUT: Duration = Duration::from_mins(1);
/// Timeout for a client that reads none of the response. It is long because an operator may be
/// paging through a list.
const WRITE_TIMEOUT: Duration = Duration::from_mins(10);
/// Lines are buffered up to this size before they are written.
const BUFFER_BYTES: usize = 16 * 1024;

/// Writes responses to the socket.
struct Responder {
    stream: OwnedWriteHalf,
    buffer: Vec<u8>,
    /// Number of items in the current response.
    items: u64,
    /// Whether the current response is a list that never ends, whose items are not buffered.
    is_stream: bool,
}

/// Serves a connection until it closes or violates the protocol.
pub async fn serve(admin: Arc<Admin>, stream: UnixStream) -> io::Result<()> {
    let (reading, stream) = stream.into_split();
    let mut reading = BufReader::new(reading);
    let mut output = Responder::new(stream);
    let mut caller = Caller::unrestricted("meerkatctl", Interface::Socket);
    let mut line = Vec::new();
    loop {
        let request = match timeout(REQUEST_TIMEOUT, read_line(&mut reading, &mut line)).await {
            Ok(Ok(true)) => parse(&line),
            Ok(Ok(false)) | Err(_) => return Ok(()),
            Ok(Err(error)) if error.kind() == io::ErrorKind::InvalidData => Err(Refusal::new(
                Code::BadRequest,
                format!("a request must be at most {MAX_LINE_BYTES} bytes"),
            )),
            Ok(Err(error)) => return Err(error),
        };
        match request {
            Ok(ControlRequest {
                command,
                idempotency_key,
                ..
            }) => {
                caller.idempotency_key = idempotency_key.map(IdempotencyKey::new);
                let stops = command.stops_server();
                let answer = admin.run(&caller, command, &mut output).await;
                let stops = stops && answer.is_ok();
                output.finish(answer).await?;
                if stops || admin.node.is_restart_requested() {
                    // Keep the connection open until the process exits: `meerkatctl` waits for it
                    // to close.
                    std::future::pending::<()>().await;
                }
            }
            // After an invalid request, the start of the next one cannot be determined.
            Err(refusal) => return output.finish(Err(refusal)).await,
        }
    }
}

/// Answers one request for a node that is still starting, and returns whether it was `stop`.
pub async fn serve_starting(server: &StartingServer<'_>, stream: UnixStream) -> io::Result<bool> {
    let (reading, stream) = stream.into_split();
    let mut line = Vec::new();
    if !read_line(&mut BufReader::new(reading), &mut line).await? {
        return Ok(false);
    }
    let command = parse(&line).map(|request| request.command);
    let stops = matches!(command, Ok(AdminCommand::Server(ServerCommand::Stop {})));
    let answer = match command {
        Ok(command) => server.respond(&command).await,
        Err(refusal) => Err(refusal),
    };
    Responder::new(stream).finish(answer).await?;
    Ok(stops)
}

/// Rejects a connection that exceeds the connection limit.
pub async fn refuse(stream: UnixStream) -> io::Result<()> {
    let (_, stream) = stream.into_split();
    let busy = Refusal::new(Code::Busy, "too many concurrent commands; try again");
    Responder::new(stream).finish(Err(busy)).await
}

/// Reads one line. Returns false at the end of the stream, and ignores an unterminated last line.
async fn read_line(reading: &mut BufReader<OwnedReadHalf>, line: &mut Vec<u8>) -> io::Result<bool> {
    line.clear();
    let mut limited = reading.take(MAX_LINE_BYTES as u64);
    limited.read_until(b'\n', line).await?;
    match line.last() {
        Some(b'\n') => Ok(true),
        _ if line.len() >= MAX_LINE_BYTES => Err(io::ErrorKind::InvalidData.into()),
        _ => Ok(false),
    }
}

fn parse(line: &[u8]) -> Result<ControlRequest, Refusal> {
    // Serde's message may quote an argument, which may be a password, so report only the position.
    let bad = |error: serde_json::Error| {
        let what = format!(
            "not a request of version {VERSION} (column {})",
            error.column()
        );
        Refusal::new(Code::BadRequest, what)
    };
    let Versioned { version } = serde_json::from_slice(line).map_err(bad)?;
    if version != VERSION {
        let what = format!(
            "this server supports version {VERSION} of the control protocol, not {version}"
        );
        return Err(Refusal::new(Code::BadVersion, what));
    }
    serde_json::from_slice(line).map_err(bad)
}

impl Output for Responder {
    fn item(&mut self, item: Value) -> Fut<'_, Result<(), Refusal>> {
        Box::pin(async move {
            self.items += 1;
            self.line(&Line::Item(item));
            if self.buffer.len() < BUFFER_BYTES && !self.is_stream {
                return Ok(());
            }
            self.flush().await.map_err(|_| {
                Refusal::new(Code::Unavailable, "the client stopped reading the response")
            })
        })
    }

    fn opened(&mut self) {
        self.is_stream = true;
    }

    /// Discards the client's input, because no further request could be answered.
    fn until_closed(&mut self) -> Fut<'_, ()> {
        Box::pin(async move {
            let stream: &UnixStream = self.stream.as_ref();
            while stream.readable().await.is_ok() {
                match stream.try_read(&mut [0; 512]) {
                    Ok(1..) => {}
                    Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
                    Ok(0) | Err(_) => return,
                }
            }
        })
    }
}

impl Responder {
    fn new(stream: OwnedWriteHalf) -> Responder {
        Responder {
            stream,
            buffer: Vec::new(),
            items: 0,
            is_stream: false,
        }
    }

    async fn finish(&mut self, answer: Result<Completion, Refusal>) -> io::Result<()> {
        let items = std::mem::take(&mut self.items);
        self.is_stream = false;
        self.line(&match answer {
            Ok(Completion::Single(result)) => Line::Done(result),
            Ok(Completion::List) => Line::End(items),
            Err(refusal) => Line::Refused(refusal),
        });
        self.flush().await
    }

    fn line(&mut self, line: &Line) {
        // A line consists of JSON values, numbers and strings, so serialization cannot fail.
        let text =
            serde_json::to_vec(line).unwrap_or_else(|_| Value::Null.to_string().into_bytes());
        self.buffer.extend_from_slice(&text);
        self.buffer.push(b'\n');
    }

    async fn flush(&mut self) -> io::Result<()> {
        let gathered = std::mem::take(&mut self.buffer);
        for part in gathered.chunks(BUFFER_BYTES) {
            match timeout(WRITE_TIMEOUT, self.stream.write_all(part)).await {
                Ok(written) => written?,
                Err(_) => return Err(io::ErrorKind::TimedOut.into()),
            }
        }
        Ok(())
    }
}
