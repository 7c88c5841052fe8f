//! Accepts connections from other nodes, and limits the number and lifetime of unauthenticated
//! ones.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::AbortHandle;
use tokio::time::{sleep, timeout};

use super::handshake::{self, Called, Failed, Made};
use super::hello::Kind;
use super::log_limiter::is_private;
use super::peer::PeerLink;
use super::reason::{ConnectError, Reason};
use super::socket::move_here;
use super::{Inner, receiving, request_server};

/// Connections that have not authenticated yet, oldest first. At the limit the oldest is dropped,
/// because a real node needs only a few milliseconds to authenticate.
#[derive(Default)]
pub struct UnprovenConnections {
    tasks: Mutex<VecDeque<AbortHandle>>,
}

impl UnprovenConnections {
    fn add(&self, unproven: AbortHandle, most: usize) {
        let mut waiting = self.tasks.lock();
        waiting.retain(|one| !one.is_finished());
        if waiting.len() >= most
            && let Some(oldest) = waiting.pop_front()
        {
            oldest.abort();
        }
        waiting.push_back(unproven);
    }

    pub fn count(&self) -> usize {
        self.tasks
            .lock()
            .iter()
            .filter(|one| !one.is_finished())
            .count()
    }
}

pub async fn accept(inner: Arc<Inner>, listener: TcpListener) {
    loop {
        match listener.accept().await {
            Ok((stream, from)) => {
                let meeting = handle_connection(inner.clone(), stream, from);
                let unproven = inner.messages.spawn(meeting).abort_handle();
                inner
                    .unauthenticated
                    .add(unproven, inner.bounds.unproven_connections);
            }
            Err(error) => {
                if inner.log_limiter.allows("accept") {
                    tracing::warn!(%error, "failed to accept a connection on the cluster port");
                }
                sleep(Duration::from_millis(100)).await;
            }
        }
    }
}

async fn handle_connection(inner: Arc<Inner>, stream: TcpStream, from: SocketAddr) {
    let is_welcome = !inner.only_private_peers || is_private(from.ip());
    let limit = inner.bounds.handshake;
    let Ok(heard) = timeout(limit, handshake::hear(&inner, stream, is_welcome)).await else {
        return;
    };
    match heard {
        Ok(called) => {
            let introducing = timeout(limit, admit(&inner, called, from));
            if let Ok(Some((peer_link, made, kind, connection))) = introducing.await {
                spawn_link(&inner, peer_link, made, kind, connection);
            }
        }
        Err(Failed { name, error }) => log_handshake_failure(&inner, from, name.as_deref(), &error),
    }
}

/// Runs the admission checks on an authenticated peer, and replies with a welcome or a refusal.
async fn admit(
    inner: &Inner,
    called: Called,
    from: SocketAddr,
) -> Option<(Arc<PeerLink>, Made, Kind, u64)> {
    let kind = called.kind();
    let wire_version = match inner.check_incoming(&called.hello, called.certificate.as_ref()) {
        Ok(version) => version,
        Err(reason) => {
            let name = called.hello.speaker.name.clone();
            called.refuse(inner, reason).await;
            log_handshake_failure(inner, from, Some(&name), &ConnectError::Refused(reason));
            return None;
        }
    };
    let (Some(node), true) = (called.hello.speaker.id, kind != Kind::Probe) else {
        called.welcome(inner, wire_version, None).await.ok()?;
        return None;
    };
    let peer_link = inner.peer_or_insert(node);
    peer_link.met(&called.hello.speaker, wire_version);
    let (connection, last) = match kind {
        Kind::Messages => {
            let (connection, last) = peer_link
                .arrivals
                .lock()
                .begin(called.hello.speaker.incarnation);
            (connection, Some(last))
        }
        _ => (peer_link.arrivals.lock().begin_requests(), None),
    };
    let made = called.welcome(inner, wire_version, last).await.ok()?;
    Some((peer_link, made, kind, connection))
}

/// Serves the connection, and closes the peer's previous connection of the same kind.
fn spawn_link(
    inner: &Arc<Inner>,
    peer_link: Arc<PeerLink>,
    mut made: Made,
    kind: Kind,
    connection: u64,
) {
    let (runtime, present) = match kind {
        Kind::Raft => (&inner.raft, peer_link.raft_in.clone()),
        _ => (&inner.messages, peer_link.messages_in.clone()),
    };
    present.send_modify(|present| *present = connection.max(*present));
    let own = inner.clone();
    inner.spawn(runtime, async move {
        if let Err(error) = move_here(&mut made.channel) {
            tracing::warn!(%error, "failed to move a cluster link to its runtime");
            return;
        }
        let outdated = own.until_version_exceeds(made.speaker.versions.1);
        let conversation = async {
            match kind {
                Kind::Raft => request_server::run_answers(&own, &peer_link, made).await,
                _ => receiving::run_receiver(&own, &peer_link, made, connection).await,
            }
        };
        let error = tokio::select! {
            error = conversation => error,
            error = outdated => error,
            () = until_replaced(present.subscribe(), connection) => std::io::Error::other("the peer reconnected"),
        };
        tracing::debug!(node = peer_link.node.0, ?kind, %error, "incoming cluster link closed");
    });
}

async fn until_replaced(mut present: watch::Receiver<u64>, mine: u64) {
    let _ = present.wait_for(|present| *present != mine).await;
}

fn log_handshake_failure(
    inner: &Inner,
    from: SocketAddr,
    name: Option<&str>,
    error: &ConnectError,
) {
    let name = name.unwrap_or("(unknown)");
    match error {
        ConnectError::Refused(Reason::NotReady) => {}
        ConnectError::Refused(reason) => {
            if inner.log_limiter.allows(&format!("called {}", from.ip())) {
                let check = reason.check();
                tracing::warn!(node = name, %from, %reason, %check, "incoming cluster connection refused");
            }
        }
        ConnectError::Unreachable(why) => {
            tracing::debug!(%from, %why, "incoming cluster connection failed");
        }
    }
}
