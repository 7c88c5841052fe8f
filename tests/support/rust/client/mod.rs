//! The XMPP client of all Rust tests, over TCP without TLS or over an in-memory connection.
//!
//! It sends raw XML. A test reads the server's stream in one of three forms, and may change the
//! form between two first-level elements:
//!
//! | Form | Methods | Use |
//! |---|---|---|
//! | [`Node`] | `receive`, `find` | Checks the output with a parser other than the server's |
//! | `Frame` | `next`, `until`, `frame`, `stanza` | Typed stanzas, and fast enough for load |
//! | Text | `read_until` | Substrings |

mod blocking;
mod frames;
mod login;
pub mod requests;
mod socket;

use std::collections::VecDeque;
use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use bytes::BytesMut;
use meerkat_net::socket::memory::MemorySocket;
use tokio::net::TcpStream;
use tokio::time::timeout;
use xmpp_core::xml::{Limits, Scanner};

use crate::wait::TIMEOUT;
use crate::xml::{Node, Received, StreamReader};
pub use blocking::BlockingClient;
use socket::Socket;

/// The password of every test account.
pub const PASSWORD: &str = "secret";

#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    #[error("the connection failed: {0}")]
    Io(#[from] io::Error),
    #[error("the server closed the stream")]
    Closed,
    #[error("timed out waiting for the server")]
    TimedOut,
    #[error("the server wrote bad XML: {0}")]
    Malformed(String),
    #[error("the server refused the request: {0}")]
    Refused(String),
}

/// Scenarios and models report their failures as text.
impl From<ClientError> for String {
    fn from(error: ClientError) -> String {
        error.to_string()
    }
}

pub type ClientResult<T = ()> = Result<T, ClientError>;

pub struct Client {
    socket: Socket,
    /// Input that no parser has seen yet.
    unread: BytesMut,
    reader: Box<StreamReader>,
    scanner: Box<Scanner>,
    /// Items that `receive` returns again before new input.
    put_back: VecDeque<Received>,
    /// The number of IQs that `request` has sent.
    requests: u32,
    /// The number of handled stanzas (XEP-0198), which `stanza` counts.
    pub h: u32,
    /// The stream error that `stanza` has read.
    pub error: Option<String>,
    /// Whether a read has reached the end of the connection.
    pub is_closed: bool,
}

impl Client {
    /// Connects over TCP, without sending anything.
    pub async fn connect(address: SocketAddr) -> ClientResult<Client> {
        let stream = TcpStream::connect(address).await?;
        stream.set_nodelay(true)?;
        Ok(Client::new(Socket::Tcp(stream)))
    }

    pub fn in_memory(socket: MemorySocket) -> Client {
        Client::new(Socket::Memory(socket))
    }

    fn new(socket: Socket) -> Client {
        Client {
            socket,
            unread: BytesMut::new(),
            reader: Box::default(),
            scanner: Box::new(Scanner::new(Limits::default())),
            put_back: VecDeque::new(),
            requests: 0,
            h: 0,
            error: None,
            is_closed: false,
        }
    }

    /// Discards the rest of the old stream, for a stream restart.
    pub fn restart(&mut self) {
        self.unread.clear();
        *self.reader = StreamReader::default();
        *self.scanner = Scanner::new(Limits::default());
    }

    /// Breaks an in-memory connection. Input that has arrived can still be read.
    pub fn disconnect(&self) {
        let Socket::Memory(socket) = &self.socket else {
            panic!("drop the client to close a TCP connection");
        };
        socket.close();
    }

    pub async fn write(&self, bytes: &[u8]) -> ClientResult {
        self.socket.write(bytes).await
    }

    /// Like `write`, for callers that learn of a failure from the next read. Returns whether the
    /// write succeeded.
    pub async fn send(&self, xml: &str) -> bool {
        self.write(xml.as_bytes()).await.is_ok()
    }

    /// Like `write`, but fails the test if the connection is closed.
    pub async fn must_send(&self, xml: &str) {
        assert!(self.send(xml).await, "failed to send {xml}");
    }

    /// Sends a chat message.
    pub async fn message(&self, to: &str, body: &str) {
        let message = format!("<message to='{to}' type='chat'><body>{body}</body></message>");
        self.send(&message).await;
    }

    /// Sends an IQ to the client's own account, and returns its result.
    pub async fn request(&mut self, type_: &str, payload: &str) -> ClientResult<Node> {
        self.requests += 1;
        let id = format!("request{}", self.requests);
        let iq = format!("<iq type='{type_}' id='{id}'>{payload}</iq>");
        let is_answer = |node: &Node| node.name == "iq" && node.attribute("id") == Some(&id);
        let answer = self.ask(&iq, &is_answer).await?;
        match answer.attribute("type") {
            Some("result") => Ok(answer),
            _ => Err(ClientError::Refused(answer.to_string())),
        }
    }

    /// Sends XML, and then [finds](Client::find) the answer.
    pub async fn ask(
        &mut self,
        xml: &str,
        is_answer: &(dyn Fn(&Node) -> bool + Sync),
    ) -> ClientResult<Node> {
        self.write(xml.as_bytes()).await?;
        self.find(is_answer).await
    }

    /// Returns the next element that matches, and skips the others. Over TCP, the caller limits the
    /// time, because an injected outage may be of any length.
    pub async fn find(&mut self, is_wanted: &(dyn Fn(&Node) -> bool + Sync)) -> ClientResult<Node> {
        loop {
            let received = match self.socket {
                Socket::Memory(_) => self.receive(TIMEOUT).await?.ok_or(ClientError::TimedOut)?,
                Socket::Tcp(_) | Socket::Blocking(_) => self.read_item().await?,
            };
            match received {
                Received::Element(node) if is_wanted(&node) => return Ok(node),
                Received::Element(_) | Received::Header(_) => {}
                Received::Close | Received::End => return Err(ClientError::Closed),
            }
        }
    }

    /// Returns the next item, or `None` on timeout. The end of the connection is returned once.
    pub async fn receive(&mut self, within: Duration) -> ClientResult<Option<Received>> {
        if self.is_closed && self.put_back.is_empty() {
            tokio::time::sleep(within).await;
            return Ok(None);
        }
        timeout(within, self.read_item()).await.ok().transpose()
    }

    pub fn put_back(&mut self, received: Received) {
        self.put_back.push_front(received);
    }

    /// Reads until `expected` arrives, and returns the text up to and including it.
    pub async fn read_until(&mut self, expected: &str) -> ClientResult<String> {
        loop {
            if let Some(at) = memchr::memmem::find(&self.unread, expected.as_bytes()) {
                let text = self.unread.split_to(at + expected.len()).to_vec();
                return String::from_utf8(text)
                    .map_err(|error| ClientError::Malformed(error.to_string()));
            }
            self.fill().await?;
        }
    }

    async fn read_item(&mut self) -> ClientResult<Received> {
        if let Some(received) = self.put_back.pop_front() {
            return Ok(received);
        }
        loop {
            if let Some(received) = self.reader.poll().map_err(ClientError::Malformed)? {
                return Ok(received);
            }
            match self.read_tag().await {
                Err(ClientError::Closed) => return Ok(Received::End),
                tag => self.reader.feed(&tag?),
            }
        }
    }

    /// Returns input up to the end of one tag at most, so that no parser holds a part of the next
    /// element.
    async fn read_tag(&mut self) -> ClientResult<BytesMut> {
        if self.unread.is_empty() {
            self.fill().await?;
        }
        let end = memchr::memchr(b'>', &self.unread).map_or(self.unread.len(), |at| at + 1);
        Ok(self.unread.split_to(end))
    }

    async fn fill(&mut self) -> ClientResult {
        if self.socket.read(&mut self.unread).await? == 0 {
            self.is_closed = true;
            return Err(ClientError::Closed);
        }
        Ok(())
    }
}
