//! [`Client`] for tests without a runtime. It reads text, and panics on errors, except in `try_*`.

use std::io::Read;
use std::net::{SocketAddr, TcpStream};

use futures_util::FutureExt;

use super::{Client, ClientError, ClientResult, PASSWORD, Socket};
use crate::wait::TIMEOUT;

pub struct BlockingClient(Client);

impl BlockingClient {
    /// Logs in, and waits for the answer to the bind, which may be a refusal.
    #[track_caller]
    pub fn login(server: SocketAddr, name: &str, resource: &str) -> BlockingClient {
        let mut client = BlockingClient::authenticated(server, name);
        match finish(client.0.bind(resource)) {
            Ok(()) | Err(ClientError::Refused(_)) => client,
            Err(error) => panic!("{name} cannot bind: {error}"),
        }
    }

    pub fn try_login(
        server: SocketAddr,
        name: &str,
        resource: &str,
    ) -> ClientResult<BlockingClient> {
        let mut client = connect(server)?;
        finish(client.authenticate(name, PASSWORD))?;
        finish(client.bind(resource))?;
        Ok(BlockingClient(client))
    }

    /// Authenticates and restarts the stream, without binding a resource.
    #[track_caller]
    pub fn authenticated(server: SocketAddr, name: &str) -> BlockingClient {
        let mut client = connect(server).expect("a connection");
        finish(client.authenticate(name, PASSWORD)).expect("a login");
        BlockingClient(client)
    }

    /// Opens a stream to one of the server's domains and reads the first stream features.
    #[track_caller]
    pub fn connected(server: SocketAddr, domain: &str) -> BlockingClient {
        let mut client = connect(server).expect("a connection");
        finish(client.open(domain)).expect("stream features");
        BlockingClient(client)
    }

    /// Connects as an external component, and performs the handshake.
    #[track_caller]
    pub fn component(server: SocketAddr, name: &str, secret: &str) -> BlockingClient {
        let mut client = connect(server).expect("a connection");
        finish(client.handshake(name, secret)).expect("a handshake");
        BlockingClient(client)
    }

    /// Fetches the roster and sends initial presence.
    pub fn appear(&mut self) {
        self.send("<iq type='get' id='roster'><query xmlns='jabber:iq:roster'/></iq><presence/>");
        self.read_until("id='roster'");
    }

    #[track_caller]
    pub fn send(&mut self, xml: &str) {
        self.try_send(xml).expect("sent");
    }

    pub fn try_send(&mut self, xml: &str) -> ClientResult {
        finish(self.0.write(xml.as_bytes()))
    }

    /// Reads until `expected` arrives, and returns the text up to and including it.
    #[track_caller]
    pub fn read_until(&mut self, expected: &str) -> String {
        match self.try_read_until(expected) {
            Ok(text) => text,
            Err(error) => panic!("{error}; {expected} is not in {:?}", self.0.unread),
        }
    }

    pub fn try_read_until(&mut self, expected: &str) -> ClientResult<String> {
        finish(self.0.read_until(expected))
    }

    /// Returns the connection, and discards the text that was received but not consumed.
    pub fn into_stream(self) -> TcpStream {
        let Socket::Blocking(stream) = self.0.socket else {
            unreachable!("`connect` creates the socket");
        };
        stream
    }

    /// Returns the remaining text once the server closes the connection.
    pub fn rest(self) -> String {
        let mut rest = self.0.unread.to_vec();
        self.into_stream().read_to_end(&mut rest).expect("the end");
        String::from_utf8(rest).expect("UTF-8")
    }
}

fn connect(server: SocketAddr) -> ClientResult<Client> {
    let stream = TcpStream::connect(server)?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    Ok(Client::new(Socket::Blocking(stream)))
}

fn finish<T>(call: impl Future<Output = T>) -> T {
    call.now_or_never()
        .expect("a blocking socket is never pending")
}
