//! The listener of the file transfer proxy: admission and the SOCKS5 handshake (XEP-0065 section 6,
//! RFC 1928).

use std::io::{self, ErrorKind};
use std::sync::Arc;
use std::time::Duration;

use meerkat_config::{Config, Limit};
use meerkat_services::bytestreams::{Proxy, REFUSED};
use meerkat_telemetry::metrics::Metrics;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::admission::Admission;
use crate::listener::AcceptedConnection;

/// The connection limit of a proxy listener.
pub const CONNECTIONS: Limit = Limit::AtMost(4_096);
const HANDSHAKE: Duration = Duration::from_secs(10);
/// Version 5, CONNECT, and a name of 40 bytes. The name and a port follow.
const CONNECT: [u8; 5] = [5, 1, 0, 3, 40];

/// Accepts SOCKS5 connections and hands them to the [`Proxy`].
pub struct Socks5 {
    /// Pairs the two connections of a transfer, and relays their data.
    pub proxy: Arc<Proxy>,
    /// The connection limits, counted separately from those of clients.
    pub admission: Admission,
    metrics: Arc<Metrics>,
}

impl Socks5 {
    /// Creates the service, with the connection limits of `config`.
    pub fn new(proxy: Arc<Proxy>, config: &Config, metrics: Arc<Metrics>) -> Socks5 {
        Socks5 {
            proxy,
            admission: Admission::new(config),
            metrics,
        }
    }

    /// Admits a connection, performs the SOCKS5 handshake, and hands the connection to the proxy.
    pub async fn serve(self: Arc<Self>, arrival: AcceptedConnection) {
        let Some((mut stream, _, permit)) = arrival.admit(&self.admission, &self.metrics).await
        else {
            return;
        };
        let Ok(Ok(name)) = timeout(HANDSHAKE, handshake(&mut stream)).await else {
            return;
        };
        self.proxy.offer(stream, name, Box::new(permit)).await;
    }
}

/// Performs the handshake, and returns the requested name (40 bytes) followed by the port.
async fn handshake(stream: &mut TcpStream) -> io::Result<[u8; 42]> {
    let [version, count] = stream.read_u16().await?.to_be_bytes();
    let mut request = [0; 5];
    let mut name = [0; 42];
    let mut methods = vec![0; if version == 5 { count.into() } else { 0 }];
    stream.read_exact(&mut methods).await?;
    if !methods.contains(&0) {
        return stream
            .write_all(&[5, 0xFF])
            .await
            .and(Err(ErrorKind::Unsupported.into()));
    }
    stream.write_all(&[5, 0]).await?;
    stream.read_exact(&mut request).await?;
    if request != CONNECT {
        // Unread bytes would reset the connection before the refusal is read.
        let _ = stream.try_read(&mut [0; 512]);
        return stream
            .write_all(&REFUSED)
            .await
            .and(Err(ErrorKind::Unsupported.into()));
    }
    stream.read_exact(&mut name).await.map(|_| name)
}
