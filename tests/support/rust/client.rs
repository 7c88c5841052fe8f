//! A minimal XMPP client over TCP, with Stream Management. It sends raw XML and returns parsed
//! frames.

use std::net::SocketAddr;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use xmpp_core::ns;
use xmpp_core::xml::{Frame, Limits, Scanner};

/// The password of every test account.
pub const PASSWORD: &str = "secret";

const HEADER: &str = "<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' to='localhost' version='1.0'>";

pub struct Client {
    read: OwnedReadHalf,
    write: OwnedWriteHalf,
    scanner: Scanner,
}

impl Client {
    /// Logs in to `localhost` with PLAIN, binds the resource `r` and enables Stream Management.
    /// Returns `None` if the server is unreachable or rejects the login.
    pub async fn login(address: SocketAddr, name: &str) -> Option<Client> {
        let mut client = Client::authenticate(address, name).await?;
        client.bind("r").await?;
        client.enable("").await?;
        Some(client)
    }

    /// Connects, authenticates and restarts the stream, without binding a resource.
    pub async fn authenticate(address: SocketAddr, name: &str) -> Option<Client> {
        let stream = TcpStream::connect(address).await.ok()?;
        stream.set_nodelay(true).ok()?;
        let (read, write) = stream.into_split();
        let mut client = Client {
            read,
            write,
            scanner: Scanner::new(Limits::default()),
        };
        let plain = BASE64.encode(format!("\0{name}\0{PASSWORD}"));
        client
            .send(&format!(
                "{HEADER}<auth xmlns='{}' mechanism='PLAIN'>{plain}</auth>",
                ns::SASL
            ))
            .await;
        let mut is_in = false;
        let decided = |frame: &Frame| {
            let Frame::Element(element) = frame else {
                return false;
            };
            is_in = element.is("success", ns::SASL);
            is_in || element.is("failure", ns::SASL)
        };
        client.until(decided).await?;
        client.scanner.reset();
        (is_in && client.send(HEADER).await).then_some(client)
    }

    /// Binds a resource. Returns `None` if the bind is rejected or the connection closes.
    pub async fn bind(&mut self, resource: &str) -> Option<()> {
        let bind = format!(
            "<iq type='set' id='b'><bind xmlns='{}'><resource>{resource}</resource></bind></iq>",
            ns::BIND
        );
        self.send(&bind).await;
        let mut is_bound = false;
        self.until(|frame| match frame {
            Frame::Stanza(iq) if iq.id.as_deref() == Some("b") => {
                is_bound = !iq.is_error();
                true
            }
            _ => false,
        })
        .await?;
        is_bound.then_some(())
    }

    /// Enables Stream Management with `attributes` such as `resume='true'`. Returns the resumption
    /// ID, which is empty if the server sent none.
    pub async fn enable(&mut self, attributes: &str) -> Option<String> {
        self.send(&format!("<enable xmlns='{}' {attributes}/>", ns::SM))
            .await;
        let mut id = String::new();
        self.until(|frame| match frame {
            Frame::Element(element) if element.is("enabled", ns::SM) => {
                id = element.attribute("id").unwrap_or_default().to_owned();
                true
            }
            _ => false,
        })
        .await?;
        Some(id)
    }

    /// Resumes a session and returns the server's `h`. `Some(None)` means that resumption failed
    /// and a new session may be bound.
    pub async fn resume(&mut self, id: &str, h: u64) -> Option<Option<u64>> {
        self.send(&format!(
            "<resume xmlns='{}' previd='{id}' h='{h}'/>",
            ns::SM
        ))
        .await;
        let mut answer = None;
        self.until(|frame| match frame {
            Frame::Element(element) if element.is("resumed", ns::SM) => {
                answer = element.attribute("h").and_then(|h| h.parse().ok());
                true
            }
            Frame::Element(element) => element.is("failed", ns::SM),
            _ => false,
        })
        .await?;
        Some(answer)
    }

    pub async fn until(&mut self, mut wanted: impl FnMut(&Frame) -> bool) -> Option<()> {
        loop {
            if wanted(&self.next().await?) {
                return Some(());
            }
        }
    }

    /// Sends raw XML. Returns `false` if the write fails.
    pub async fn send(&mut self, text: &str) -> bool {
        self.write.write_all(text.as_bytes()).await.is_ok()
    }

    /// Returns the next frame, or `None` if the connection has closed.
    pub async fn next(&mut self) -> Option<Frame> {
        loop {
            if let Some(frame) = self.scanner.next().ok()? {
                return Some(frame);
            }
            let mut buffer = [0; 4096];
            match self.read.read(&mut buffer).await {
                Ok(0) | Err(_) => return None,
                Ok(read) => self.scanner.feed(&buffer[..read]),
            }
        }
    }
}
