//! A client that logs in with a password and receives stanzas.

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use meerkat_net::socket::memory::MemorySocket;
use meerkat_tests::actor::Connection;
use meerkat_tests::xml::{Node, Received, STREAM};

const SASL: &str = "urn:ietf:params:xml:ns:xmpp-sasl";
const BIND: &str = "urn:ietf:params:xml:ns:xmpp-bind";
/// Timeout that is long enough for a busy machine.
const TIMEOUT: Duration = Duration::from_secs(30);

pub struct Client {
    connection: Connection,
    requests: u32,
}

impl Client {
    pub fn new(pipe: MemorySocket) -> Client {
        Client {
            connection: Connection::new(pipe),
            requests: 0,
        }
    }

    pub async fn send(&self, xml: &str) {
        self.connection
            .send(xml.as_bytes())
            .await
            .expect("it reads");
    }

    /// Returns the next element, or `None` on timeout.
    pub async fn read_until(&mut self, within: Duration) -> Option<Node> {
        loop {
            match self
                .connection
                .next(within)
                .await
                .expect("well-formed XML")?
            {
                Received::Header(_) => {}
                Received::Element(node) => return Some(node),
                other => panic!("the stream ended: {other:?}"),
            }
        }
    }

    /// Returns the next element that matches, skipping the others.
    pub async fn until(&mut self, is: impl Fn(&Node) -> bool) -> Node {
        loop {
            let node = self.read_until(TIMEOUT).await.expect("a stanza arrives");
            if is(&node) {
                return node;
            }
        }
    }

    /// Authenticates and reads the new stream's features. The error is the SASL failure element.
    pub async fn log_in(&mut self, name: &str, password: &str) -> Result<(), String> {
        self.open_stream().await;
        let plain = BASE64.encode(format!("\0{name}\0{password}"));
        self.send(&format!(
            "<auth xmlns='{SASL}' mechanism='PLAIN'>{plain}</auth>"
        ))
        .await;
        let answer = self
            .until(|node| node.is("success", SASL) || node.is("failure", SASL))
            .await;
        if answer.is("failure", SASL) {
            return Err(answer.to_string());
        }
        self.open_stream().await;
        Ok(())
    }

    async fn open_stream(&mut self) {
        self.connection.restart();
        self.send(&format!(
            "<stream:stream xmlns='jabber:client' xmlns:stream='{STREAM}' to='localhost' version='1.0'>"
        ))
        .await;
        self.until(|node| node.is("features", STREAM)).await;
    }

    pub async fn bind(&mut self, resource: &str) {
        self.request(
            "set",
            &format!("<bind xmlns='{BIND}'><resource>{resource}</resource></bind>"),
        )
        .await;
    }

    /// Sends an IQ and asserts that the reply is a result.
    pub async fn request(&mut self, type_: &str, payload: &str) {
        self.requests += 1;
        let id = format!("request{}", self.requests);
        self.send(&format!("<iq type='{type_}' id='{id}'>{payload}</iq>"))
            .await;
        let answer = self
            .until(|node| node.name == "iq" && node.attribute("id") == Some(&id))
            .await;
        assert_eq!(answer.attribute("type"), Some("result"), "{answer}");
    }
}
