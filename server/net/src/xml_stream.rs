//! The socket of a server or a component, with the scanner of what comes and the bytes that are to go.

use std::fmt;
use std::io::{self, ErrorKind};
use std::time::Duration;

use meerkat_config::Config;
use socket2::{SockRef, TcpKeepalive};
use tokio::net::TcpStream;
use xmpp_core::{Frame, Limits, Scanner, StreamCondition, StreamError};

use crate::socket::{Socket, buffers};

/// From a connection's first byte until it is authenticated.
pub const NEGOTIATION: Duration = Duration::from_secs(30);
/// Bytes that may come during a negotiation, and in one element of it.
const NEGOTIATION_BYTES: usize = 65_536;
const ELEMENT_BYTES: usize = 10_000;
const LAST_WORDS: Duration = Duration::from_secs(2);

pub struct XmlStream {
    pub socket: Socket,
    pub scanner: Scanner,
    pub out: Vec<u8>,
    /// The socket has not taken all that was written.
    pub is_blocked: bool,
    received: usize,
}

#[derive(Debug, Clone, PartialEq)]
pub enum StreamEnd {
    /// The other end closed the stream, with an error or without.
    Received(Option<StreamError>),
    /// This end closed it in good order.
    Closed(Option<StreamError>),
    /// The other end broke a rule or was silent, and is told so.
    Fault(StreamError),
    Broken(ErrorKind),
}

impl XmlStream {
    pub fn new(socket: Socket, content: &'static str) -> XmlStream {
        let scanner = Scanner::with_content(
            Limits {
                stanza_bytes: ELEMENT_BYTES,
                ..Limits::default()
            },
            content,
        );
        XmlStream {
            socket,
            scanner,
            out: Vec::new(),
            is_blocked: false,
            received: 0,
        }
    }

    /// The other end is authenticated. Its stanzas may have twice the parts of a client's, which it may have wrapped.
    pub fn allow_stanzas(&mut self, config: &Config) {
        self.scanner.set_limits(Limits {
            stanza_bytes: config.s2s.stanza_bytes as usize,
            elements: 2 * config.limits.stanza_elements as usize,
            depth: 2 * config.limits.stanza_depth as usize,
            attributes: config.limits.stanza_attributes as usize,
            ..Limits::default()
        });
    }

    /// Sends what is due, and waits for the next frame of a negotiation.
    pub async fn negotiate(&mut self) -> Result<Frame, StreamEnd> {
        self.flush().await?;
        loop {
            if let Some(frame) = self.scanner.next()? {
                return Ok(frame);
            }
            self.check_unauthenticated()?;
            if self.try_read()? == 0 {
                self.socket.readable().await?;
            }
        }
    }

    pub fn check_unauthenticated(&self) -> Result<(), StreamEnd> {
        match self.received > NEGOTIATION_BYTES {
            true => Err(StreamEnd::fault(
                StreamCondition::PolicyViolation,
                "too much before authentication",
            )),
            false => Ok(()),
        }
    }

    /// Feeds the scanner. 0: nothing is there.
    pub fn try_read(&mut self) -> Result<usize, StreamEnd> {
        let mut buffer = buffers::read_buffer();
        match self.socket.try_read(&mut buffer) {
            Ok(0) => Err(StreamEnd::Broken(ErrorKind::UnexpectedEof)),
            Ok(read) => {
                self.scanner.feed(&buffer[..read]);
                self.received = self.received.saturating_add(read);
                Ok(read)
            }
            Err(error) if error.kind() == ErrorKind::WouldBlock => Ok(0),
            Err(error) => Err(error.into()),
        }
    }

    pub fn try_flush(&mut self) -> Result<(), StreamEnd> {
        if self.out.is_empty() && !self.is_blocked {
            return Ok(());
        }
        let mut left = &self.out[..];
        let written = self.socket.try_write_all(&mut left);
        self.out.drain(..self.out.len() - left.len());
        self.is_blocked = written
            .as_ref()
            .is_err_and(|error| error.kind() == ErrorKind::WouldBlock);
        if self.is_blocked {
            Ok(())
        } else {
            Ok(written?)
        }
    }

    pub async fn flush(&mut self) -> Result<(), StreamEnd> {
        loop {
            self.try_flush()?;
            if !self.is_blocked {
                return Ok(());
            }
            self.socket.writable().await?;
        }
    }

    /// Gives the connection up for TLS. Nothing that came in the clear is taken for encrypted (RFC 6120 section 5.4.3.3).
    pub async fn take_plain(&mut self) -> Result<TcpStream, StreamEnd> {
        if !self.scanner.take_rest().iter().all(u8::is_ascii_whitespace) {
            self.out.clear();
            return Err(StreamEnd::fault(
                StreamCondition::PolicyViolation,
                "bytes behind STARTTLS",
            ));
        }
        self.flush().await?;
        match std::mem::replace(&mut self.socket, Socket::Closed) {
            Socket::Plain(stream) => Ok(stream),
            _ => Err(StreamEnd::Broken(ErrorKind::NotConnected)),
        }
    }

    pub fn write_end(&mut self, error: Option<&StreamError>) {
        self.out
            .extend(error.map(StreamError::to_xml).unwrap_or_default());
        self.out.extend_from_slice(b"</stream:stream>");
    }

    /// Sends what is due, and leaves the other end time to read it.
    pub async fn disconnect(&mut self) {
        let _ = tokio::time::timeout(LAST_WORDS, self.flush()).await;
        self.socket.close();
        self.socket.linger().await;
    }
}

/// A stream that carries stanzas of ours ends when a write is unanswered for so long: they wait in the store.
pub const SENDING_TIMEOUT: Duration = Duration::from_secs(20);
/// A stream that only receives outlasts a cut, since many servers keep a stanza nowhere but in its connection.
pub const RECEIVING_TIMEOUT: Duration = Duration::from_secs(300);

/// Has the kernel end a connection whose other end does not answer for so long. It asks after a minute of silence.
pub fn watch_connection(stream: &TcpStream, timeout: Duration) {
    let socket = SockRef::from(stream);
    let _ = socket.set_tcp_keepalive(
        &TcpKeepalive::new()
            .with_time(Duration::from_secs(60))
            .with_interval(timeout / 10),
    );
    #[cfg(target_os = "linux")]
    let _ = socket.set_tcp_user_timeout(Some(timeout));
    let _ = stream.set_nodelay(true);
}

impl StreamEnd {
    pub fn fault(
        condition: StreamCondition,
        text: impl Into<std::borrow::Cow<'static, str>>,
    ) -> StreamEnd {
        StreamEnd::Fault(StreamError::new(condition).with_text(text))
    }

    pub fn unauthenticated() -> StreamEnd {
        StreamEnd::fault(
            StreamCondition::ConnectionTimeout,
            "no authentication in time",
        )
    }

    /// The error that this end sends.
    pub fn sent(&self) -> Option<&StreamError> {
        match self {
            StreamEnd::Fault(error) | StreamEnd::Closed(Some(error)) => Some(error),
            _ => None,
        }
    }

    /// Has one end merely no more use for the stream?
    pub fn is_orderly(&self) -> bool {
        match self {
            StreamEnd::Closed(_) | StreamEnd::Received(None) => true,
            StreamEnd::Received(Some(error)) => {
                error.condition == StreamCondition::ConnectionTimeout
            }
            StreamEnd::Fault(_) | StreamEnd::Broken(_) => false,
        }
    }
}

impl From<io::Error> for StreamEnd {
    fn from(error: io::Error) -> StreamEnd {
        StreamEnd::Broken(error.kind())
    }
}

impl From<StreamError> for StreamEnd {
    fn from(error: StreamError) -> StreamEnd {
        StreamEnd::Fault(error)
    }
}

impl fmt::Display for StreamEnd {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            StreamEnd::Received(None) => f.write_str("it closed the stream"),
            StreamEnd::Received(Some(error)) => write!(f, "it ended the stream with {error}"),
            StreamEnd::Closed(None) => f.write_str("this server closed the stream"),
            StreamEnd::Closed(Some(error)) | StreamEnd::Fault(error) => {
                write!(f, "this server ended the stream with {error}")
            }
            StreamEnd::Broken(ErrorKind::UnexpectedEof) => f.write_str("it closed the connection"),
            StreamEnd::Broken(ErrorKind::InvalidData) => f.write_str("TLS broke off"),
            StreamEnd::Broken(kind) => write!(f, "the connection broke ({kind})"),
        }
    }
}
