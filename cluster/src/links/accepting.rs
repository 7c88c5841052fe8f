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

use super::handshake::{self, EstablishedLink, HandshakeFailure, IncomingHandshake};
use super::hello::ConnectionKind;
use super::peer::PeerLink;
use super::reason::{ConnectError, Reason};
use super::socket::move_to_current_runtime;
use super::{Inner, calls, receiving, request_server};

/// Connections that have not authenticated yet, oldest first. At the limit the oldest is dropped,
/// because a real node needs only a few milliseconds to authenticate.
#[derive(Default)]
pub struct UnauthenticatedConnections {
    tasks: Mutex<VecDeque<AbortHandle>>,
}

impl UnauthenticatedConnections {
    fn add(&self, task: AbortHandle, max: usize) {
        let mut waiting = self.tasks.lock();
        waiting.retain(|one| !one.is_finished());
        if waiting.len() >= max
            && let Some(oldest) = waiting.pop_front()
        {
            oldest.abort();
        }
        waiting.push_back(task);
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
                let handling = handle_connection(inner.clone(), stream, from);
                let task = inner.messages.spawn(handling).abort_handle();
                inner
                    .unauthenticated
                    .add(task, inner.bounds.unproven_connections);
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
    let is_allowed = inner.allows(from.ip());
    let limit = inner.bounds.handshake;
    let Ok(handshake_result) = timeout(limit, handshake::accept(&inner, stream, is_allowed)).await
    else {
        return;
    };
    match handshake_result {
        Ok(incoming) => {
            let admitting = timeout(limit, admit(&inner, incoming, from));
            if let Ok(Some((peer_link, link, kind, connection))) = admitting.await {
                spawn_link(&inner, peer_link, link, kind, connection);
            }
        }
        Err(HandshakeFailure {
            name,
            is_new,
            error,
        }) => {
            if let ConnectError::Refused(reason) = error
                && reason != Reason::Malformed
                && !is_new
            {
                *inner.refused_caller.lock() = Some((from.ip(), reason));
            }
            log_handshake_failure(&inner, from, name.as_deref(), &error)
        }
    }
}

/// Runs the admission checks on an authenticated peer, and replies with a welcome or a refusal.
async fn admit(
    inner: &Arc<Inner>,
    incoming: IncomingHandshake,
    from: SocketAddr,
) -> Option<(Arc<PeerLink>, EstablishedLink, ConnectionKind, u64)> {
    let kind = incoming.kind();
    let mut checked = inner.check_incoming(&incoming.hello, incoming.certificate.as_ref());
    if checked.is_ok() {
        let peer = &incoming.hello.node_info;
        checked = inner.check_policy(peer, from.ip()).await.and(checked);
    }
    let wire_version = match checked {
        Ok(version) => version,
        Err(reason) => {
            let name = incoming.hello.node_info.name.clone();
            incoming.refuse(inner, reason).await;
            log_handshake_failure(inner, from, Some(&name), &ConnectError::Refused(reason));
            return None;
        }
    };
    if kind == ConnectionKind::Call {
        let link = incoming.welcome(inner, wire_version, None).await.ok()?;
        inner.spawn(
            &inner.messages,
            calls::serve(inner.clone(), link, from.ip()),
        );
        return None;
    }
    let (Some(node), true) = (incoming.hello.node_info.id, kind != ConnectionKind::Probe) else {
        incoming.welcome(inner, wire_version, None).await.ok()?;
        return None;
    };
    let peer_link = inner.peer_or_insert(node);
    peer_link.record_handshake(&incoming.hello.node_info, wire_version);
    let (connection, last) = match kind {
        ConnectionKind::Messages => {
            let (connection, last) = peer_link
                .receive_window
                .lock()
                .begin(incoming.hello.node_info.incarnation);
            (connection, Some(last))
        }
        _ => (peer_link.receive_window.lock().begin_requests(), None),
    };
    let link = incoming.welcome(inner, wire_version, last).await.ok()?;
    Some((peer_link, link, kind, connection))
}

/// Serves the connection, and closes the peer's previous connection of the same kind.
fn spawn_link(
    inner: &Arc<Inner>,
    peer_link: Arc<PeerLink>,
    mut link: EstablishedLink,
    kind: ConnectionKind,
    connection: u64,
) {
    let (runtime, present) = match kind {
        ConnectionKind::Raft => (&inner.raft, peer_link.raft_in.clone()),
        _ => (&inner.messages, peer_link.messages_in.clone()),
    };
    present.send_modify(|present| *present = connection.max(*present));
    let own = inner.clone();
    inner.spawn(runtime, async move {
        if let Err(error) = move_to_current_runtime(&mut link.channel) {
            tracing::warn!(%error, "failed to move a cluster link to its runtime");
            return;
        }
        let outdated = own.until_version_exceeds(link.node_info.versions.reads);
        let conversation = async {
            match kind {
                ConnectionKind::Raft => request_server::serve_requests(&own, &peer_link, link).await,
                _ => receiving::run_receiver(&own, &peer_link, link, connection).await,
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

async fn until_replaced(mut present: watch::Receiver<u64>, own: u64) {
    let _ = present.wait_for(|present| *present != own).await;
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
        ConnectError::Unreachable(message) => {
            tracing::debug!(%from, reason = %message, "incoming cluster connection failed");
        }
    }
}
