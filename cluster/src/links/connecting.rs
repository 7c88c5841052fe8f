//! Connects to other nodes, and reconnects for as long as they are known.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::net::TcpStream;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};
use xmpp_core::backoff::Backoff;

use super::handshake::{self, EstablishedLink};
use super::hello::{ConnectionKind, Hello};
use super::log_limiter::is_private;
use super::peer::PeerLink;
use super::reason::{ConnectError, Reason};
use super::{Bounds, Inner, request_client, sending};
use crate::wire::FIRST;
use crate::{NodeAddress, NodeId};

/// Connects to `HOST:PORT`, trying each resolved address until a handshake succeeds.
pub async fn connect(
    inner: &Inner,
    address: &str,
    kind: ConnectionKind,
    to: Option<NodeId>,
    limit: Duration,
) -> Result<EstablishedLink, ConnectError> {
    let late = || Err(ConnectError::Unreachable("timed out".into()));
    timeout(limit, connect_any(inner, address, kind, to, limit))
        .await
        .unwrap_or_else(|_| late())
}

async fn connect_any(
    inner: &Inner,
    address: &str,
    kind: ConnectionKind,
    to: Option<NodeId>,
    limit: Duration,
) -> Result<EstablishedLink, ConnectError> {
    const MIN_SHARE: Duration = Duration::from_millis(250);
    let mut error = ConnectError::Unreachable("the host name has no address".into());
    let addresses = lookup(address, inner.known_addresses).await?;
    // An address that drops packets must leave time for the others.
    let share = (limit / addresses.len().max(1) as u32).max(MIN_SHARE);
    let tcp_timeout = share.min(inner.bounds.connect);
    for address in addresses {
        match connect_to_address(inner, address, kind, to, tcp_timeout).await {
            Ok(link) => return Ok(link),
            // A refusal is more informative than a failure to reach another address.
            Err(ConnectError::Unreachable(_)) if matches!(error, ConnectError::Refused(_)) => {}
            Err(other) => error = other,
        }
    }
    Err(error)
}

/// Resolves `HOST:PORT` with `known_addresses`, falling back to the system resolver.
pub async fn lookup(
    address: &str,
    known_addresses: fn(&str) -> Vec<IpAddr>,
) -> io::Result<Vec<SocketAddr>> {
    if let Some((host, port)) = address.rsplit_once(':')
        && let Ok(port) = port.parse()
    {
        let known = known_addresses(host);
        if !known.is_empty() {
            return Ok(known
                .into_iter()
                .map(|known| SocketAddr::new(known, port))
                .collect());
        }
    }
    Ok(tokio::net::lookup_host(address).await?.collect())
}

async fn connect_to_address(
    inner: &Inner,
    address: SocketAddr,
    kind: ConnectionKind,
    to: Option<NodeId>,
    tcp_timeout: Duration,
) -> Result<EstablishedLink, ConnectError> {
    // Never send a proof of the well-known default cookie to a public address.
    if inner.only_private_peers && !is_private(address.ip()) {
        return Err(ConnectError::Refused(Reason::NeedsSecret));
    }
    let connecting = timeout(tcp_timeout, TcpStream::connect(address)).await;
    let connected =
        connecting.map_err(|_| ConnectError::Unreachable("connection timed out".into()))?;
    let watched = to.filter(|_| kind == ConnectionKind::Raft);
    let set_closed = |is_closed| {
        if let Some(peer_link) = watched.and_then(|node| inner.find_peer(node)) {
            peer_link.set_closed(is_closed);
        }
    };
    let stream = connected.inspect_err(|error| {
        if is_closed_by_peer(error) {
            set_closed(true);
        }
    })?;
    set_closed(false);
    let mut hello = Hello {
        kind,
        node_info: inner.node_info(),
        to,
    };
    // An older node then answers a probe, so that this one can tell which of the two is outdated.
    if kind == ConnectionKind::Probe {
        hello.node_info.versions.writes = FIRST;
    }
    let link = handshake::initiate(inner, stream, &hello).await;
    // A proxy in front of a dead process accepts the connection, and then closes it.
    set_closed(matches!(link, Err(ConnectError::Unreachable(_))));
    link
}

fn is_closed_by_peer(error: &io::Error) -> bool {
    use io::ErrorKind::{BrokenPipe, ConnectionRefused, ConnectionReset, UnexpectedEof};
    matches!(
        error.kind(),
        BrokenPipe | ConnectionRefused | ConnectionReset | UnexpectedEof
    )
}

/// Maintains a connection to the peer until the peer is forgotten.
pub async fn maintain_connection(
    inner: Arc<Inner>,
    peer_link: Arc<PeerLink>,
    kind: ConnectionKind,
    generation: u64,
) {
    let mut watched_address = peer_link.address.subscribe();
    let mut backoff = Jittered::new(
        &inner.bounds,
        inner.incarnation ^ u64::from(peer_link.node.0),
    );
    inner.until_attached().await;
    loop {
        let Some(peer) = watched_address.borrow_and_update().clone() else {
            return;
        };
        if peer_link.generation.load(Ordering::Acquire) != generation {
            return;
        }
        peer_link.dials.fetch_add(1, Ordering::Relaxed);
        match connect(
            &inner,
            &peer.address,
            kind,
            Some(peer_link.node),
            inner.bounds.handshake,
        )
        .await
        {
            Ok(link) => {
                peer_link.set_refused(None);
                peer_link.record_handshake(&link.node_info, link.wire_version);
                let begin = Instant::now();
                let error = run_link(&inner, &peer_link, link, kind, &mut watched_address).await;
                tracing::debug!(node = %peer.name, ?kind, %error, "outgoing cluster link closed");
                // Keep backing off if the link failed soon after it was established.
                if begin.elapsed() >= backoff.delays.limit() {
                    backoff.delays.reset();
                }
            }
            Err(error) => {
                handle_connect_error(&inner, &peer_link, &peer, &error, &mut backoff, kind)
            }
        }
        tokio::select! {
            () = sleep(backoff.next()) => {}
            _ = watched_address.changed() => {}
        }
    }
}

async fn run_link(
    inner: &Inner,
    peer_link: &PeerLink,
    link: EstablishedLink,
    kind: ConnectionKind,
    watched_address: &mut watch::Receiver<Option<NodeAddress>>,
) -> std::io::Error {
    if kind == ConnectionKind::Raft {
        let connected = &peer_link.connected_incarnation;
        connected.store(link.node_info.incarnation, Ordering::Relaxed);
    }
    let up = peer_link.is_up(kind);
    up.store(true, Ordering::Relaxed);
    let outdated = inner.until_version_exceeds(link.node_info.versions.reads);
    let conversation = async {
        match kind {
            ConnectionKind::Raft => request_client::run_requests(inner, peer_link, link).await,
            _ => sending::run_sender(inner, peer_link, link).await,
        }
    };
    let error = tokio::select! {
        error = conversation => error,
        error = outdated => error,
        _ = watched_address.changed() => std::io::Error::other("the peer's address changed"),
    };
    up.store(false, Ordering::Relaxed);
    if kind == ConnectionKind::Raft {
        peer_link.set_closed(is_closed_by_peer(&error));
        peer_link.requests.handle_disconnect();
    }
    error
}

fn handle_connect_error(
    inner: &Inner,
    peer_link: &PeerLink,
    peer: &NodeAddress,
    error: &ConnectError,
    backoff: &mut Jittered,
    kind: ConnectionKind,
) {
    if kind == ConnectionKind::Raft {
        peer_link.requests.handle_connect_failure();
    }
    match error {
        ConnectError::Refused(reason) => {
            peer_link.set_refused(Some(*reason));
            if *reason == Reason::NotReady {
                return;
            }
            // The refusal will persist until an operator fixes its cause.
            backoff.set_to_max();
            if inner.log_limiter.allows(&format!("call {}", peer.address)) {
                let node = &peer.name;
                let address = &peer.address;
                let check = reason.check();
                tracing::warn!(%node, %address, %reason, %check, "outgoing cluster connection refused");
            }
        }
        ConnectError::Unreachable(message) => {
            peer_link.set_refused(None);
            tracing::debug!(node = %peer.name, address = %peer.address, reason = %message, "failed to connect to another node");
        }
    }
}

/// Exponential reconnect backoff, with jitter so that nodes do not reconnect in lockstep.
struct Jittered {
    delays: Backoff,
    rng_state: u64,
}

impl Jittered {
    fn new(bounds: &Bounds, seed: u64) -> Jittered {
        let (min, max) = bounds.pause;
        Jittered {
            delays: Backoff::new(min, max),
            rng_state: seed,
        }
    }

    fn set_to_max(&mut self) {
        self.delays.raise_to(self.delays.limit());
    }

    /// Returns a delay between 50% and 100% of the current backoff, and doubles the backoff.
    fn next(&mut self) -> Duration {
        // Knuth's MMIX generator. Only its high bits are sufficiently random.
        self.rng_state = self
            .rng_state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        let part = (self.rng_state >> 40) as u32 % 1000;
        let half = self.delays.next_delay() / 2;
        half + half * part / 1000
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backoff_grows_from_50_ms_to_a_second() {
        let mut backoff = Jittered::new(&Bounds::default(), 7);
        for max in [50, 100, 200, 400, 800, 1000, 1000] {
            let next = backoff.next();
            let max = Duration::from_millis(max);
            assert!((max / 2..=max).contains(&next), "{next:?} of {max:?}");
        }
        backoff.delays.reset();
        assert!(backoff.next() <= Duration::from_millis(50));
    }
}
