//! Connects to other nodes, and reconnects for as long as they are known.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::net::TcpStream;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};

use super::handshake::{self, Made};
use super::hello::{Hello, Kind};
use super::log_limiter::is_private;
use super::peer::PeerLink;
use super::reason::{ConnectError, Reason};
use super::{Inner, request_client, sending};
use crate::{NodeAddress, NodeId};

/// Connects to `HOST:PORT`, trying each resolved address until a handshake succeeds.
pub async fn call(
    inner: &Inner,
    address: &str,
    kind: Kind,
    to: Option<NodeId>,
    limit: Duration,
) -> Result<Made, ConnectError> {
    let late = || Err(ConnectError::Unreachable("timed out".into()));
    timeout(limit, connect_any(inner, address, kind, to))
        .await
        .unwrap_or_else(|_| late())
}

async fn connect_any(
    inner: &Inner,
    address: &str,
    kind: Kind,
    to: Option<NodeId>,
) -> Result<Made, ConnectError> {
    let mut error = ConnectError::Unreachable("the host name has no address".into());
    for address in lookup(address, inner.known_addresses).await? {
        match connect_to_address(inner, address, kind, to).await {
            Ok(made) => return Ok(made),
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
    kind: Kind,
    to: Option<NodeId>,
) -> Result<Made, ConnectError> {
    // Never send a proof of the well-known default cookie to a public address.
    if inner.only_private_peers && !is_private(address.ip()) {
        return Err(ConnectError::Refused(Reason::NotPrivate));
    }
    let connecting = timeout(inner.bounds.connect, TcpStream::connect(address)).await;
    let stream =
        connecting.map_err(|_| ConnectError::Unreachable("connection timed out".into()))??;
    handshake::call(
        inner,
        stream,
        &Hello {
            kind,
            speaker: inner.node_info(),
            to,
        },
    )
    .await
}

/// Maintains a connection to the peer until the peer is forgotten.
pub async fn keep(inner: Arc<Inner>, peer_link: Arc<PeerLink>, kind: Kind, round: u64) {
    let mut place = peer_link.place.subscribe();
    let mut pause = Backoff::new(
        inner.bounds.pause,
        inner.incarnation ^ u64::from(peer_link.node.0),
    );
    inner.until_attached().await;
    loop {
        let Some(peer) = place.borrow_and_update().clone() else {
            return;
        };
        if peer_link.round.load(Ordering::Acquire) != round {
            return;
        }
        peer_link.dials.fetch_add(1, Ordering::Relaxed);
        match call(
            &inner,
            &peer.address,
            kind,
            Some(peer_link.node),
            inner.bounds.handshake,
        )
        .await
        {
            Ok(made) => {
                peer_link.set_refused(None);
                peer_link.met(&made.speaker, made.wire_version);
                let begin = Instant::now();
                let error = run_link(&inner, &peer_link, made, kind, &mut place).await;
                tracing::debug!(node = %peer.name, ?kind, %error, "outgoing cluster link closed");
                // Keep backing off if the link failed soon after it was established.
                if begin.elapsed() >= inner.bounds.pause.1 {
                    pause.reset();
                }
            }
            Err(error) => handle_connect_error(&inner, &peer_link, &peer, &error, &mut pause, kind),
        }
        tokio::select! {
            () = sleep(pause.next()) => {}
            _ = place.changed() => {}
        }
    }
}

async fn run_link(
    inner: &Inner,
    peer_link: &PeerLink,
    made: Made,
    kind: Kind,
    place: &mut watch::Receiver<Option<NodeAddress>>,
) -> std::io::Error {
    let up = peer_link.is_up(kind);
    up.store(true, Ordering::Relaxed);
    let outdated = inner.until_version_exceeds(made.speaker.versions.1);
    let conversation = async {
        match kind {
            Kind::Raft => request_client::run_requests(inner, peer_link, made).await,
            _ => sending::run_sender(inner, peer_link, made).await,
        }
    };
    let error = tokio::select! {
        error = conversation => error,
        error = outdated => error,
        _ = place.changed() => std::io::Error::other("the peer's address changed"),
    };
    up.store(false, Ordering::Relaxed);
    if kind == Kind::Raft {
        peer_link.asking.broke();
    }
    error
}

fn handle_connect_error(
    inner: &Inner,
    peer_link: &PeerLink,
    peer: &NodeAddress,
    error: &ConnectError,
    pause: &mut Backoff,
    kind: Kind,
) {
    if kind == Kind::Raft {
        peer_link.asking.unreachable();
    }
    match error {
        ConnectError::Refused(reason) => {
            peer_link.set_refused(Some(*reason));
            if *reason == Reason::NotReady {
                return;
            }
            // The refusal will persist until an operator fixes its cause.
            pause.set_to_max();
            if inner.log_limiter.allows(&format!("call {}", peer.address)) {
                let node = &peer.name;
                let address = &peer.address;
                let check = reason.check();
                tracing::warn!(%node, %address, %reason, %check, "outgoing cluster connection refused");
            }
        }
        ConnectError::Unreachable(why) => {
            peer_link.set_refused(None);
            tracing::debug!(node = %peer.name, address = %peer.address, %why, "failed to connect to another node");
        }
    }
}

/// Exponential reconnect backoff, with jitter so that nodes do not reconnect in lockstep.
struct Backoff {
    bounds: (Duration, Duration),
    next: Duration,
    rng_state: u64,
}

impl Backoff {
    fn new(bounds: (Duration, Duration), seed: u64) -> Backoff {
        Backoff {
            bounds,
            next: bounds.0,
            rng_state: seed,
        }
    }

    fn reset(&mut self) {
        self.next = self.bounds.0;
    }

    fn set_to_max(&mut self) {
        self.next = self.bounds.1;
    }

    /// Returns a delay between 50% and 100% of the current backoff, and doubles the backoff.
    fn next(&mut self) -> Duration {
        // Knuth's MMIX generator. Only its high bits are sufficiently random.
        self.rng_state = self
            .rng_state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        let part = (self.rng_state >> 40) as u32 % 1000;
        let pause = self.next / 2 + self.next / 2 * part / 1000;
        self.next = (self.next * 2).min(self.bounds.1);
        pause
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::links::Bounds;

    #[test]
    fn backoff_grows_from_50_ms_to_a_second() {
        let bounds = Bounds::default().pause;
        let mut pause = Backoff::new(bounds, 7);
        for most in [50, 100, 200, 400, 800, 1000, 1000] {
            let next = pause.next();
            let most = Duration::from_millis(most);
            assert!((most / 2..=most).contains(&next), "{next:?} of {most:?}");
        }
        pause.reset();
        assert!(pause.next() <= bounds.0);
    }
}
