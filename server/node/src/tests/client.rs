//! A test client that counts the stanzas it has handled (XEP-0198).

use std::time::Duration;

use meerkat_net::socket::memory::MemorySocket;
use xmpp_core::xml::{Frame, Limits, Scanner};
use xmpp_core::{Kind, Stanza, ns};

pub type Stanzas = Vec<String>;

pub struct Client {
    pub socket: MemorySocket,
    scanner: Scanner,
    /// Number of stanzas handled.
    pub h: u32,
    /// The stream error that closed the stream.
    pub error: Option<String>,
    /// Whether the server has closed the connection.
    pub is_closed: bool,
}

impl Client {
    pub fn new(socket: MemorySocket) -> Client {
        Client {
            socket,
            scanner: Scanner::new(Limits::default()),
            h: 0,
            error: None,
            is_closed: false,
        }
    }

    /// Resets the parser for a stream restart.
    pub fn begin_stream(&mut self) {
        self.scanner.reset();
    }

    pub async fn say(&self, mut text: &str) {
        while !text.is_empty() {
            match self.socket.try_write(text.as_bytes()) {
                Ok(written) => text = &text[written..],
                Err(_) => return,
            }
        }
    }

    /// Reads the next frame. Returns `None` on timeout, or if the connection is closed.
    pub async fn frame(&mut self, within: Duration) -> Option<Frame> {
        let read = async {
            loop {
                if let Some(frame) = self.scanner.next().expect("well-formed") {
                    return Some(frame);
                }
                let mut buffer = [0; 4096];
                match self.socket.try_read(&mut buffer) {
                    Ok(0) => {
                        self.is_closed = true;
                        return None;
                    }
                    Ok(read) => self.scanner.feed(&buffer[..read]),
                    Err(_) => self.socket.readable().await.expect("a pipe"),
                }
            }
        };
        tokio::time::timeout(within, read).await.ok().flatten()
    }

    pub async fn element(&mut self, one: &str, other: &str) -> Option<xmpp_core::Element> {
        loop {
            match self.frame(Duration::from_secs(20)).await? {
                Frame::Element(element) if element.name() == one || element.name() == other => {
                    return Some(element);
                }
                _ => {}
            }
        }
    }

    /// Reads and counts the next stanza.
    pub async fn stanza(&mut self) -> Option<Stanza> {
        loop {
            match self.frame(Duration::from_millis(200)).await? {
                Frame::Stanza(stanza) => {
                    self.h += 1;
                    return Some(stanza);
                }
                Frame::Element(element) if element.name() == "r" => {
                    self.say(&format!("<a xmlns='{}' h='{}'/>", ns::SM, self.h))
                        .await;
                }
                Frame::Element(element) if element.name() == "error" => {
                    self.error = Some(element.to_xml())
                }
                _ => {}
            }
        }
    }

    /// Reads all pending stanzas, and returns each message as its body, and each presence as its
    /// type and sender.
    pub async fn all(&mut self) -> Stanzas {
        let mut all = Vec::new();
        while let Some(stanza) = self.stanza().await {
            all.push(match stanza.kind {
                Kind::Message => stanza
                    .payload
                    .text_of("body", ns::CLIENT)
                    .unwrap_or_default(),
                Kind::Presence => format!("{:?} {}", stanza.type_, stanza.from.expect("from")),
                Kind::Iq => format!("iq {:?}", stanza.id),
            });
        }
        all
    }

    pub async fn ends_with(&mut self, condition: &str) -> bool {
        while let Some(frame) = self.frame(Duration::from_millis(200)).await {
            if let Frame::Element(element) = frame
                && element.name() == "error"
            {
                return element.to_xml().contains(condition);
            }
        }
        false
    }

    pub async fn message(&self, to: &str, body: &str) {
        self.say(&format!(
            "<message to='{to}' type='chat'><body>{body}</body></message>"
        ))
        .await;
    }
}
