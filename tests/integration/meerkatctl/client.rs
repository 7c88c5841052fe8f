//! A minimal XMPP client over TCP without TLS.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use sha1::{Digest, Sha1};

/// Read timeout, long enough for a heavily loaded machine.
const TIMEOUT: Duration = Duration::from_secs(30);

pub struct Client {
    stream: TcpStream,
    /// Received text that has not been consumed yet.
    received: String,
}

impl Client {
    /// Logs in with the password of `Server::account` and binds the resource.
    pub fn login(server: SocketAddr, name: &str, resource: &str) -> Client {
        let mut client = Client::authenticated(server, name);
        client.send(&format!(
            "<iq type='set' id='bind'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'>\
             <resource>{resource}</resource></bind></iq>"
        ));
        client.read_until("</iq>");
        client
    }

    /// Opens a stream to one of the server's domains and reads the first stream features.
    pub fn connected(server: SocketAddr, domain: &str) -> Client {
        let mut client = Client::without_stream(server);
        client.open(domain);
        client
    }

    /// Connects as an external component, and performs the handshake.
    pub fn component(server: SocketAddr, name: &str, secret: &str) -> Client {
        let mut client = Client::without_stream(server);
        client.send(&format!(
            "<stream:stream xmlns='jabber:component:accept' \
             xmlns:stream='http://etherx.jabber.org/streams' to='{name}'>"
        ));
        client.read_until(" id='");
        let id = client.read_until("'").replace('\'', "");
        let digest = hex::encode(Sha1::digest(id + secret));
        client.send(&format!("<handshake>{digest}</handshake>"));
        client.read_until("<handshake");
        client
    }

    fn without_stream(server: SocketAddr) -> Client {
        let stream = TcpStream::connect(server).expect("a connection");
        stream.set_read_timeout(Some(TIMEOUT)).expect("a timeout");
        Client {
            stream,
            received: String::new(),
        }
    }

    /// Authenticates and restarts the stream, without binding a resource.
    pub fn authenticated(server: SocketAddr, name: &str) -> Client {
        let mut client = Client::connected(server, "localhost");
        let message = BASE64.encode(format!("\0{name}\0secret"));
        client.send(&format!(
            "<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>{message}</auth>"
        ));
        client.read_until("<success");
        client.open("localhost");
        client
    }

    /// Fetches the roster and sends initial presence.
    pub fn appear(&mut self) {
        self.send("<iq type='get' id='roster'><query xmlns='jabber:iq:roster'/></iq><presence/>");
        self.read_until("id='roster'");
    }

    fn open(&mut self, domain: &str) {
        self.send(&format!(
            "<?xml version='1.0'?><stream:stream xmlns='jabber:client' \
             xmlns:stream='http://etherx.jabber.org/streams' to='{domain}' version='1.0'>"
        ));
        self.read_until("</stream:features>");
    }

    pub fn send(&mut self, xml: &str) {
        self.stream.write_all(xml.as_bytes()).expect("sent");
    }

    /// Reads until `expected` arrives, and returns the text up to and including it.
    #[track_caller]
    pub fn read_until(&mut self, expected: &str) -> String {
        loop {
            if let Some(at) = self.received.find(expected) {
                let after = self.received.split_off(at + expected.len());
                return std::mem::replace(&mut self.received, after);
            }
            let mut buffer = [0; 4096];
            let read = self.stream.read(&mut buffer).expect("something to read");
            assert_ne!(
                read, 0,
                "the stream ended with {:?}, without {expected}",
                self.received
            );
            self.received
                .push_str(std::str::from_utf8(&buffer[..read]).expect("UTF-8"));
        }
    }

    /// Returns the connection, and discards the text that was received but not consumed.
    pub fn into_stream(self) -> TcpStream {
        self.stream
    }

    /// Returns the remaining text once the server closes the connection.
    pub fn rest(mut self) -> String {
        self.stream
            .read_to_string(&mut self.received)
            .expect("the end");
        self.received
    }
}
