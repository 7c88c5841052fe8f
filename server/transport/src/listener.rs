//! TCP listeners: accept connections, apply admission limits, and read the PROXY header.

use std::collections::VecDeque;
use std::io;
use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::rate_limit::window::RateLimit;
use meerkat_base::task::{Task, job};
use meerkat_config::{Limit, Network};
use meerkat_net::proxy_protocol;
use meerkat_telemetry::metrics::Metrics;
use socket2::{Domain, Protocol, Socket as RawSocket, Type};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinHandle;

use crate::admission::pacing::AcceptPacing;
use crate::admission::reserve::Reserve;
use crate::admission::{Admission, ListenerLimit, Permit};

/// Pause after `accept` has failed for lack of file descriptors or memory, so that other tasks can
/// free some.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);
const LOG_ERRORS_EVERY: Duration = Duration::from_mins(1);
/// The byte that the telnet health check sends: Ctrl-D.
const HEALTH_CHECK: u8 = 0x04;
/// Maximum number of refused connections per port that may wait to send that byte, and their
/// timeout.
const HEALTH_CHECKS: usize = 8;
const HEALTH_CHECK_TIMEOUT: Duration = Duration::from_secs(3);

/// The listener state that its connections share.
struct ListenerState {
    port: ListenerLimit,
    proxies: Vec<Network>,
}

/// A bound TCP port, with its connection limit and PROXY protocol settings.
pub struct Listener {
    /// The bound address, with the actual port if port 0 was requested.
    pub address: SocketAddr,
    socket: TcpListener,
    accepting: Arc<ListenerState>,
    reserve: Arc<Reserve>,
    /// Refused connections that may be health checks, oldest first. `None` if this port answers no
    /// health checks.
    health_checks: Option<VecDeque<JoinHandle<()>>>,
}

/// An accepted connection that has not passed admission yet.
pub struct AcceptedConnection {
    stream: TcpStream,
    peer: SocketAddr,
    accepting: Arc<ListenerState>,
}

/// Binds a port. On "::" it accepts IPv4 too.
pub fn listen(ip: IpAddr, port: u16, backlog: u32) -> io::Result<TcpListener> {
    let address = SocketAddr::new(ip, port);
    let socket = match RawSocket::new(
        Domain::for_address(address),
        Type::STREAM,
        Some(Protocol::TCP),
    ) {
        // On a machine without IPv6, listen on all IPv4 addresses instead.
        Err(_) if ip == IpAddr::V6(Ipv6Addr::UNSPECIFIED) => {
            return listen(IpAddr::from([0, 0, 0, 0]), port, backlog);
        }
        socket => socket?,
    };
    if address.is_ipv6() && ip.is_unspecified() {
        socket.set_only_v6(false)?;
    }
    socket.set_reuse_address(true)?;
    // Disable Nagle's algorithm: stanzas are small and latency-sensitive. Accepted sockets inherit
    // the option, which saves a system call for each.
    socket.set_tcp_nodelay(true)?;
    socket.set_nonblocking(true)?;
    socket.bind(&address.into())?;
    socket.listen(backlog.try_into().unwrap_or(i32::MAX))?;
    TcpListener::from_std(socket.into())
}

impl Listener {
    /// Binds `address`. `connections` limits the open connections, and `proxies` are the networks
    /// that send a PROXY header.
    pub fn bind(
        address: SocketAddr,
        backlog: u32,
        connections: Limit,
        proxies: &[Network],
        reserve: Arc<Reserve>,
    ) -> io::Result<Listener> {
        let socket = listen(address.ip(), address.port(), backlog)?;
        let accepting = Arc::new(ListenerState {
            port: ListenerLimit::new(connections),
            proxies: proxies.to_vec(),
        });
        Ok(Listener {
            address: socket.local_addr()?,
            socket,
            accepting,
            reserve,
            health_checks: None,
        })
    }

    /// Answers the telnet health check even while other connections are refused for lack of
    /// descriptors.
    pub fn with_health_checks(self) -> Listener {
        Listener {
            health_checks: Some(VecDeque::new()),
            ..self
        }
    }

    /// Accepts connections until the server stops, and serves each in its own task.
    pub async fn run<F>(
        mut self,
        mut pacing: AcceptPacing,
        mut stopping: watch::Receiver<bool>,
        serve: impl Fn(AcceptedConnection) -> F + Send + Sync + 'static,
    ) where
        F: Future<Output = ()> + Send + 'static,
    {
        let serve = Arc::new(serve);
        let port = self.address.port();
        let mut logged_errors = RateLimit::per(LOG_ERRORS_EVERY);
        loop {
            let accepted = tokio::select! {
                accepted = self.socket.accept() => accepted,
                _ = stopping.changed() => return,
            };
            let (stream, peer) = match accepted {
                Ok(accepted) => accepted,
                Err(error) => {
                    if logged_errors.take(0u8, 1) {
                        job::record_error(&error);
                        tracing::warn!(%error, port, "failed to accept a connection");
                    }
                    tokio::time::sleep(ACCEPT_PAUSE).await;
                    continue;
                }
            };
            // A dual-stack socket reports IPv4 peers as `::ffff:a.b.c.d`, but limits and proxy
            // lists use a.b.c.d.
            let peer = SocketAddr::new(peer.ip().to_canonical(), peer.port());
            let arrival = AcceptedConnection {
                stream,
                peer,
                accepting: self.accepting.clone(),
            };
            // A refused socket is closed in this loop, so that a burst cannot use up the reserve.
            if self.reserve.admits(&arrival.stream, port) {
                let slot = tokio::select! {
                    slot = pacing.next_turn() => slot,
                    _ = stopping.changed() => return,
                };
                match slot {
                    Some(slot) => Task::isolated("connection").spawn(slot.serve(serve(arrival))),
                    None => Task::isolated("connection").spawn(serve(arrival)),
                };
            } else if let Some(waiting) = &mut self.health_checks {
                make_room(waiting).await;
                let serve = serve.clone();
                waiting.push_back(Task::isolated("health check").spawn(async move {
                    let answer = async {
                        if arrival.is_health_check().await {
                            Box::pin(serve(arrival)).await;
                        }
                    };
                    let _ = tokio::time::timeout(HEALTH_CHECK_TIMEOUT, answer).await;
                }));
            }
        }
    }
}

/// Closes the oldest connection if necessary, so that silent ones cannot lock out a health check.
async fn make_room(waiting: &mut VecDeque<JoinHandle<()>>) {
    waiting.retain(|task| !task.is_finished());
    if waiting.len() >= HEALTH_CHECKS
        && let Some(oldest) = waiting.pop_front()
    {
        oldest.abort();
        let _ = oldest.await;
    }
}

impl AcceptedConnection {
    async fn is_health_check(&self) -> bool {
        let mut first = [0];
        self.stream.peek(&mut first).await.is_ok() && first == [HEALTH_CHECK]
    }

    /// Applies the admission limits, and returns the stream, the client's address and the permit,
    /// or `None` if the connection is refused. It is counted before the PROXY header is read, and
    /// per address afterwards.
    pub async fn admit(
        self,
        admission: &Admission,
        metrics: &Metrics,
    ) -> Option<(TcpStream, SocketAddr, Permit)> {
        self.admit_with_proxies(&[], admission, metrics).await
    }

    /// Like [`AcceptedConnection::admit`], but exempts `proxies` from the per-address limit: a
    /// reverse proxy carries many clients.
    pub async fn admit_with_proxies(
        self,
        proxies: &[Network],
        admission: &Admission,
        metrics: &Metrics,
    ) -> Option<(TcpStream, SocketAddr, Permit)> {
        let AcceptedConnection {
            stream,
            peer,
            accepting,
        } = self;
        let refuse = |peer: SocketAddr, limit| {
            metrics.limit_reached(limit);
            tracing::debug!(%peer, ?limit, "a connection was refused");
        };
        let admitted = admission
            .admit_without_address()
            .and_then(|permit| permit.with_listener(&accepting.port));
        let admitted = admitted.map_err(|limit| refuse(peer, limit)).ok()?;
        let received = proxy_protocol::receive(stream, peer, &accepting.proxies).await;
        let (stream, peer) = received
            .map_err(|error| tracing::debug!(%peer, %error, "failed to read the PROXY header"))
            .ok()?;
        if proxies.iter().any(|network| network.contains(peer.ip())) {
            return Some((stream, peer, admitted));
        }
        let permit = admission
            .count_address(admitted, peer.ip())
            .map_err(|limit| refuse(peer, limit))
            .ok()?;
        Some((stream, peer, permit))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn accepted_sockets_inherit_nodelay() {
        let listener = listen([127, 0, 0, 1].into(), 0, 1).expect("listens");
        let address = listener.local_addr().expect("an address");
        let _client = TcpStream::connect(address).await.expect("connects");
        let (accepted, _) = listener.accept().await.expect("accepts");
        assert!(accepted.nodelay().expect("a socket option"));
    }
}
