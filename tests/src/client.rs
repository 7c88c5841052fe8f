//! A client of the barest kind on a real connection, with stream management: it says what it is told, and gives
//! frames.

use std::net::SocketAddr;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use xmpp_core::ns;
use xmpp_core::xml::{Frame, Limits, Scanner};

/// Everybody's.
pub const PASSWORD: &str = "secret";

const HEADER: &str = "<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' to='localhost' version='1.0'>";

pub struct Client {
    read: OwnedReadHalf,
    write: OwnedWriteHalf,
    scanner: Scanner,
}

impl Client {
    /// Logs in to `localhost` by PLAIN, binds the resource `r` and enables stream management. `None` where the server
    /// is gone, or refuses.
    pub async fn login(address: SocketAddr, name: &str) -> Option<Client> {
        let mut client = Client::authenticate(address, name).await?;
        client.bind("r").await?;
        client.enable("").await?;
        Some(client)
    }

    /// A new stream of an account's, without a session.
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

    /// `None`: refused, or gone.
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

    /// Enables stream management; `attributes` as `resume='true'`. Gives the id to resume by, or nothing.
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

    /// Resumes a session. What its server had handled of what it was sent; `Some(None)`: it was refused, and
    /// another session may be bound.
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

    /// Is it still there to take it?
    pub async fn send(&mut self, text: &str) -> bool {
        self.write.write_all(text.as_bytes()).await.is_ok()
    }

    /// `None` where the connection has ended.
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
