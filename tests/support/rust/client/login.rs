//! Stream negotiation: PLAIN, resource binding, Stream Management, and the component handshake.

use std::net::SocketAddr;

use sha1::{Digest, Sha1};
use xmpp_core::ns::{SASL, SM};

use super::{Client, ClientError, ClientResult, PASSWORD, requests};
use crate::xml::{Node, STREAM};

impl Client {
    /// Logs in over TCP, binds the resource `r` and enables Stream Management. Returns `None` if
    /// the server is unreachable or rejects the login.
    pub async fn login(address: SocketAddr, name: &str) -> Option<Client> {
        let mut client = Client::authenticated(address, name).await?;
        client.bind("r").await.ok()?;
        client.enable("").await.ok()?;
        Some(client)
    }

    /// Like `login`, but stops before the bind.
    pub async fn authenticated(address: SocketAddr, name: &str) -> Option<Client> {
        let mut client = Client::connect(address).await.ok()?;
        client.authenticate(name, PASSWORD).await.ok()?;
        Some(client)
    }

    /// Opens or restarts the stream, and returns its features.
    pub async fn open(&mut self, domain: &str) -> ClientResult<Node> {
        self.restart();
        let header = requests::header(domain);
        // The other parser consumes the server's header. This one declares the same namespaces.
        self.scanner.feed(header.as_bytes());
        self.scanner.next().expect("a valid header");
        self.ask(&header, &|node| node.is("features", STREAM)).await
    }

    /// Opens a stream to `localhost`, authenticates, and restarts the stream.
    pub async fn authenticate(&mut self, name: &str, password: &str) -> ClientResult {
        self.open("localhost").await?;
        let request = requests::plain(name, password);
        let answer = self.ask(&request, &|node| node.ns == SASL).await?;
        if answer.name != "success" {
            return Err(ClientError::Refused(answer.to_string()));
        }
        self.open("localhost").await.map(drop)
    }

    pub async fn bind(&mut self, resource: &str) -> ClientResult {
        self.request("set", &requests::bind(resource))
            .await
            .map(drop)
    }

    /// Enables Stream Management with `attributes` such as `resume='true'`. Returns the resumption
    /// ID, which is empty if the server sent none.
    pub async fn enable(&mut self, attributes: &str) -> ClientResult<String> {
        let request = requests::enable(attributes);
        let answer = self.ask(&request, &|node| node.is("enabled", SM)).await?;
        Ok(answer.attribute("id").unwrap_or_default().to_owned())
    }

    /// Resumes a session and returns the server's `h`. `None` means that resumption failed and a
    /// new session may be bound.
    pub async fn resume(&mut self, id: &str, h: u64) -> ClientResult<Option<u64>> {
        let is_answer = |node: &Node| node.is("resumed", SM) || node.is("failed", SM);
        let answer = self.ask(&requests::resume(id, h), &is_answer).await?;
        let h = answer.attribute("h").filter(|_| answer.name == "resumed");
        Ok(h.and_then(|h| h.parse().ok()))
    }

    /// Opens the stream of an external component, and authenticates (XEP-0114 section 3).
    pub async fn handshake(&mut self, name: &str, secret: &str) -> ClientResult {
        let namespaces = format!("xmlns='jabber:component:accept' xmlns:stream='{STREAM}'");
        self.send(&format!("<stream:stream {namespaces} to='{name}'>"))
            .await;
        self.read_until(" id='").await?;
        let id = self.read_until("'").await?.replace('\'', "");
        let digest = hex::encode(Sha1::digest(id + secret));
        self.send(&format!("<handshake>{digest}</handshake>")).await;
        self.read_until("<handshake/>").await.map(drop)
    }
}
