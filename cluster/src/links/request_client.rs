//! Requests to a peer, many at a time on one connection, and their answers in any order.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use ahash::AHashMap;
use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::oneshot;

use super::Inner;
use super::frame::{Frame, FrameKind};
use super::handshake::Made;
use super::peer::{Liveness, PeerLink};
use super::write_queue::WriteQueue;
use crate::transport::TransportError;

/// Requests that wait for their answers.
const WAITING_MAX: usize = 4096;

type Reply = oneshot::Sender<Result<Bytes, TransportError>>;

pub struct RequestClient {
    waiting: Mutex<Waiting>,
    write_queue: WriteQueue,
}

#[derive(Default)]
struct Waiting {
    replies: AHashMap<u64, Reply>,
    numbers: u64,
    /// The last call came to nothing, and the next one is not due.
    is_unreachable: bool,
}

impl RequestClient {
    pub fn new() -> RequestClient {
        RequestClient {
            waiting: Mutex::default(),
            write_queue: WriteQueue::default(),
        }
    }

    /// The link broke: what was asked may have been carried out or not.
    pub fn broke(&self) {
        self.end_all(false, TransportError::TimedOut);
    }

    /// Nobody answers the call: nothing that waits has left.
    pub fn unreachable(&self) {
        self.end_all(true, TransportError::Unreachable);
    }

    fn end_all(&self, is_unreachable: bool, error: TransportError) {
        let mut waiting = self.waiting.lock();
        waiting.is_unreachable = is_unreachable;
        let replies = std::mem::take(&mut waiting.replies);
        self.write_queue.clear();
        drop(waiting);
        replies.into_values().for_each(|reply| {
            let _ = reply.send(Err(error));
        });
    }

    fn begin(
        &self,
        request: &[u8],
    ) -> Result<(u64, oneshot::Receiver<Result<Bytes, TransportError>>), TransportError> {
        let mut waiting = self.waiting.lock();
        if waiting.is_unreachable || waiting.replies.len() >= WAITING_MAX {
            return Err(TransportError::Unreachable);
        }
        waiting.numbers += 1;
        let number = waiting.numbers;
        // Under the lock, so that a link that breaks now ends this one too.
        if !self.write_queue.put(FrameKind::Request, number, request) {
            return Err(TransportError::Unreachable);
        }
        let (reply, receiver) = oneshot::channel();
        waiting.replies.insert(number, reply);
        Ok((number, receiver))
    }

    fn heard(&self, frame: Frame) {
        match frame.what {
            FrameKind::Answer => self.end(frame.number, Ok(frame.body)),
            FrameKind::Failed => self.end(frame.number, Err(TransportError::TimedOut)),
            _ => {}
        }
    }

    fn end(&self, number: u64, answer: Result<Bytes, TransportError>) {
        // A late answer is for nobody.
        if let Some(reply) = self.waiting.lock().replies.remove(&number) {
            let _ = reply.send(answer);
        }
    }
}

/// Takes the reply's place back when nobody waits for it any more.
struct Place {
    peer_link: Arc<PeerLink>,
    number: u64,
}

impl Drop for Place {
    fn drop(&mut self) {
        self.peer_link
            .asking
            .waiting
            .lock()
            .replies
            .remove(&self.number);
    }
}

pub async fn ask(
    peer_link: Arc<PeerLink>,
    request: Bytes,
    limit: Duration,
) -> Result<Bytes, TransportError> {
    let (number, reply) = peer_link.asking.begin(&request)?;
    drop(request);
    let _place = Place { peer_link, number };
    match tokio::time::timeout(limit, reply).await {
        Ok(Ok(answer)) => answer,
        Ok(Err(_)) | Err(_) => Err(TransportError::TimedOut),
    }
}

/// Until the connection breaks.
pub async fn run_requests(inner: &Inner, peer_link: &PeerLink, made: Made) -> io::Error {
    let asking = &peer_link.asking;
    asking.waiting.lock().is_unreachable = false;
    let (mut reader, mut writer) = tokio::io::split(made.channel);
    let pulse = Liveness::new(peer_link);
    let ask = || {
        asking.write_queue.put(FrameKind::Ping, 0, &[]);
    };
    tokio::select! {
        error = pulse.hear(&mut reader, |frame| asking.heard(frame)) => error,
        Err(error) = asking.write_queue.drain_to(&mut writer) => error,
        error = pulse.silence(inner.bounds.silence, ask) => error,
    }
}
