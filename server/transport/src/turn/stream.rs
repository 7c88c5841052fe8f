//! Clients that reach the relay over TCP or TLS (RFC 8656 section 3.1).

use std::convert::Infallible;
use std::io::{self, ErrorKind};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::Task;
use meerkat_net::tls::Tls;
use socket2::SockRef;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::sync::Notify;

use super::Relay;
use super::protocol::{Client, MAX_MESSAGE_BYTES, Outgoing, Via, frame_length};
use crate::listener::AcceptedConnection;

/// The interval at which a connection without an allocation is closed.
const IDLE_TIMEOUT: Duration = Duration::from_secs(30);
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
/// The unsent bytes beyond which data is dropped, in the outbox and again in the kernel. They hold
/// the burst of a video key frame.
const UNSENT_DATA_BYTES: usize = 128 << 10;
/// The further room for responses, which a client does not request again on a stream.
const UNSENT_RESPONSE_BYTES: usize = 16 << 10;

/// The messages that wait for a connection's writer.
pub struct Outbox {
    unsent: Vec<u8>,
    filled: Arc<Notify>,
}

impl Outbox {
    /// Returns false if the message was dropped.
    pub fn push(&mut self, message: &[u8], kind: Outgoing) -> bool {
        let limit = match kind {
            Outgoing::Data => UNSENT_DATA_BYTES,
            Outgoing::Response => UNSENT_DATA_BYTES + UNSENT_RESPONSE_BYTES,
        };
        let fits = self.unsent.len() + message.len() <= limit;
        if fits {
            self.unsent.extend_from_slice(message);
            self.filled.notify_one();
        }
        fits
    }
}

/// Deletes a connection's outbox and allocation, however its task ends.
struct Connection<'a> {
    relay: &'a Arc<Relay>,
    client: Client,
    number: u64,
    filled: Arc<Notify>,
}

impl Drop for Connection<'_> {
    fn drop(&mut self) {
        let server = &mut self.relay.state.lock().server;
        server.io.streams.remove(&self.number);
        server.end_client(self.client);
    }
}

impl Relay {
    /// Admits a connection, and serves it on the relay's thread.
    pub async fn serve(self: Arc<Self>, arrival: AcceptedConnection, tls: Option<Arc<Tls>>) {
        let admitted = arrival.admit(&self.admission, self.router.metrics()).await;
        let Some((stream, address, permit)) = admitted else {
            return;
        };
        let Ok(stream) = stream.into_std() else {
            return;
        };
        let runtime = self.relay_runtime.clone();
        Task::isolated("TURN connection").spawn_on(&runtime, async move {
            let _permit = permit;
            let Err(error) = self.serve_stream(stream, address, tls).await;
            tracing::debug!(peer = %address, %error, "a TURN connection was closed");
        });
    }

    async fn serve_stream(
        self: &Arc<Self>,
        stream: std::net::TcpStream,
        address: SocketAddr,
        tls: Option<Arc<Tls>>,
    ) -> io::Result<Infallible> {
        SockRef::from(&stream).set_send_buffer_size(UNSENT_DATA_BYTES)?;
        let mut stream = TcpStream::from_std(stream)?;
        let Some(tls) = tls else {
            let (reader, writer) = stream.split();
            return Connection::new(self, address).run(reader, writer).await;
        };
        let stream = tls.accept_turn(stream, HANDSHAKE_TIMEOUT).await;
        let (reader, writer) = tokio::io::split(stream.map_err(io::Error::other)?);
        Connection::new(self, address).run(reader, writer).await
    }
}

impl Connection<'_> {
    fn new(relay: &Arc<Relay>, address: SocketAddr) -> Connection<'_> {
        let filled = Arc::new(Notify::new());
        let outbox = Outbox {
            unsent: Vec::new(),
            filled: filled.clone(),
        };
        let mut state = relay.state.lock();
        state.connections += 1;
        let number = state.connections;
        state.server.io.streams.insert(number, outbox);
        let via = Via::Stream(number);
        Connection {
            relay,
            client: Client { address, via },
            number,
            filled,
        }
    }

    async fn run(
        self,
        reader: impl AsyncRead + Unpin,
        writer: impl AsyncWrite + Unpin,
    ) -> io::Result<Infallible> {
        tokio::select! {
            failed = self.read(BufReader::new(reader)) => failed,
            failed = self.write(writer) => failed,
            () = self.until_idle() => Err(ErrorKind::TimedOut.into()),
        }
    }

    async fn read(&self, mut reader: impl AsyncRead + Unpin) -> io::Result<Infallible> {
        let mut message = Vec::new();
        loop {
            let mut start = [0; 4];
            reader.read_exact(&mut start).await?;
            let length = frame_length(start).filter(|length| *length <= MAX_MESSAGE_BYTES);
            message.resize(length.ok_or(ErrorKind::InvalidData)?, 0);
            message[..start.len()].copy_from_slice(&start);
            reader.read_exact(&mut message[start.len()..]).await?;
            let server = &mut self.relay.state.lock().server;
            self.relay.handle_client(server, self.client, &message);
        }
    }

    async fn write(&self, mut writer: impl AsyncWrite + Unpin) -> io::Result<Infallible> {
        let mut sending = Vec::new();
        loop {
            self.filled.notified().await;
            if let Some(outbox) = (self.relay.state.lock().server.io.streams).get_mut(&self.number)
            {
                std::mem::swap(&mut outbox.unsent, &mut sending);
            }
            writer.write_all(&sending).await?;
            writer.flush().await?;
            sending.clear();
        }
    }

    async fn until_idle(&self) {
        loop {
            tokio::time::sleep(IDLE_TIMEOUT).await;
            if !self.relay.state.lock().server.has_allocation(self.client) {
                return;
            }
        }
    }
}
