//! Sends requests to a peer. Requests are multiplexed on one connection, and responses may arrive
//! in any order.

use std::io;
use std::mem::DropGuard;
use std::sync::Arc;
use std::time::Duration;

use ahash::AHashMap;
use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::oneshot;

use super::Inner;
use super::frame::{Frame, FrameKind, NO_RESPONSE};
use super::handshake::EstablishedLink;
use super::peer::{Liveness, PINGS_PER_TIMEOUT, PeerLink};
use super::write_queue::WriteQueue;
use crate::transport::TransportError;

/// Maximum number of requests awaiting a response.
const PENDING_MAX: usize = 4096;

type ResponseSender = oneshot::Sender<Result<Bytes, TransportError>>;

pub struct RequestClient {
    pending: Mutex<PendingRequests>,
    write_queue: WriteQueue,
}

#[derive(Default)]
struct PendingRequests {
    replies: AHashMap<u64, ResponseSender>,
    last_number: u64,
    /// Whether the last connection attempt failed. If so, new requests fail immediately.
    is_unreachable: bool,
}

impl RequestClient {
    pub fn new() -> RequestClient {
        RequestClient {
            pending: Mutex::default(),
            write_queue: WriteQueue::default(),
        }
    }

    /// Fails all pending requests after the link broke. The peer may or may not have executed them.
    pub fn handle_disconnect(&self) {
        self.fail_all(false, TransportError::TimedOut);
    }

    /// Fails all pending requests after a failed connection attempt. None of them was sent.
    pub fn handle_connect_failure(&self) {
        self.fail_all(true, TransportError::Unreachable);
    }

    fn fail_all(&self, is_unreachable: bool, error: TransportError) {
        let mut waiting = self.pending.lock();
        waiting.is_unreachable = is_unreachable;
        let replies = std::mem::take(&mut waiting.replies);
        self.write_queue.clear();
        drop(waiting);
        replies.into_values().for_each(|reply| {
            let _ = reply.send(Err(error));
        });
    }

    pub fn notify(&self, request: &[u8]) {
        if !self.pending.lock().is_unreachable {
            self.write_queue
                .put(FrameKind::Request, NO_RESPONSE, request);
        }
    }

    fn enqueue(
        &self,
        request: &[u8],
    ) -> Result<(u64, oneshot::Receiver<Result<Bytes, TransportError>>), TransportError> {
        let mut waiting = self.pending.lock();
        if waiting.is_unreachable || waiting.replies.len() >= PENDING_MAX {
            return Err(TransportError::Unreachable);
        }
        waiting.last_number += 1;
        let number = waiting.last_number;
        // Enqueue under the lock, so that a concurrent link failure also fails this request.
        if !self.write_queue.put(FrameKind::Request, number, request) {
            return Err(TransportError::Unreachable);
        }
        let (reply, receiver) = oneshot::channel();
        waiting.replies.insert(number, reply);
        Ok((number, receiver))
    }

    fn handle_frame(&self, frame: Frame) {
        match frame.kind {
            FrameKind::Response => self.complete(frame.number, Ok(frame.body)),
            FrameKind::Failed => self.complete(frame.number, Err(TransportError::TimedOut)),
            _ => {}
        }
    }

    fn complete(&self, number: u64, answer: Result<Bytes, TransportError>) {
        // A late response is discarded.
        if let Some(reply) = self.pending.lock().replies.remove(&number) {
            let _ = reply.send(answer);
        }
    }
}

pub async fn send_request(
    peer_link: Arc<PeerLink>,
    request: Bytes,
    limit: Duration,
) -> Result<Bytes, TransportError> {
    let (number, reply) = peer_link.requests.enqueue(&request)?;
    drop(request);
    // The caller may stop waiting.
    let _slot = DropGuard::new(peer_link, |link| {
        link.requests.pending.lock().replies.remove(&number);
    });
    match tokio::time::timeout(limit, reply).await {
        Ok(Ok(answer)) => answer,
        Ok(Err(_)) | Err(_) => Err(TransportError::TimedOut),
    }
}

/// Sends requests and receives responses until the connection fails.
pub async fn run_requests(inner: &Inner, peer_link: &PeerLink, link: EstablishedLink) -> io::Error {
    let requests = &peer_link.requests;
    requests.pending.lock().is_unreachable = false;
    let (mut reader, mut writer) = tokio::io::split(link.channel);
    let liveness = Liveness::new(peer_link);
    // The responses to heartbeats and reports make most pings unnecessary.
    let send_ping = || {
        if liveness.silent_for() >= inner.bounds.silence / PINGS_PER_TIMEOUT / 2 {
            requests.write_queue.put(FrameKind::Ping, 0, &[]);
        }
    };
    tokio::select! {
        error = liveness.read_frames(&mut reader, |frame| requests.handle_frame(frame)) => error,
        Err(error) = requests.write_queue.drain_to(&mut writer) => error,
        error = liveness.keep_alive(inner.started, inner.bounds.silence, send_ping) => error,
    }
}
