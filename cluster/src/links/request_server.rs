//! Serves a peer's requests.

use std::io;
use std::sync::Arc;

use tokio::io::AsyncRead;
use tokio::sync::Semaphore;

use super::Inner;
use super::frame::{Frame, FrameKind, Frames};
use super::handshake::Made;
use super::peer::{Liveness, PeerLink};
use super::write_queue::WriteQueue;
use crate::NodeId;
use crate::transport::Answers;

/// Budget for one peer's in-flight requests: 64 MiB. Each request counts as at least
/// `REQUEST_KIB_MIN`, which allows 1,024 of them.
const IN_FLIGHT_MAX_KIB: usize = 64 * 1024;
const REQUEST_KIB_MIN: usize = 64;

/// Serves requests until the connection fails.
pub async fn run_answers(inner: &Inner, peer_link: &PeerLink, made: Made) -> io::Error {
    let Some(ears) = inner.handlers() else {
        return io::ErrorKind::NotConnected.into();
    };
    let (mut reader, mut writer) = tokio::io::split(made.channel);
    let pulse = Liveness::new(peer_link);
    let write_queue = Arc::new(WriteQueue::default());
    let office = RequestContext {
        node: peer_link.node,
        handler: ears.request_handler,
        write_queue: write_queue.clone(),
    };
    // Only the connecting side sends pings, so allow twice its timeout.
    let limit = inner.bounds.silence * 2;
    tokio::select! {
        error = receive_loop(office, &pulse, &mut reader) => error,
        Err(error) = write_queue.drain_to(&mut writer) => error,
        error = pulse.silence(limit, || {}) => error,
    }
}

struct RequestContext {
    node: NodeId,
    handler: Arc<dyn Answers>,
    write_queue: Arc<WriteQueue>,
}

async fn receive_loop(
    office: RequestContext,
    pulse: &Liveness<'_>,
    reader: &mut (impl AsyncRead + Unpin),
) -> io::Error {
    let mut frames = Frames::new();
    let room = Arc::new(Semaphore::new(IN_FLIGHT_MAX_KIB));
    loop {
        if let Err(error) = frames.fill(reader).await {
            return error;
        }
        if pulse.beat_and_sign() {
            office.write_queue.put(FrameKind::Pong, 0, &[]);
        }
        loop {
            match frames.next() {
                Ok(Some(frame)) if frame.what == FrameKind::Request => {
                    spawn_request(&office, &room, frame).await
                }
                Ok(Some(frame)) if frame.what == FrameKind::Ping => {
                    office.write_queue.put(FrameKind::Pong, frame.number, &[]);
                }
                Ok(Some(_)) => {}
                Ok(None) => break,
                Err(bad) => return bad.into(),
            }
        }
    }
}

/// Waits until the request fits in the budget, then spawns a task to handle it.
async fn spawn_request(office: &RequestContext, room: &Arc<Semaphore>, frame: Frame) {
    let cost = (frame.body.len() / 1024).max(REQUEST_KIB_MIN) as u32;
    let Ok(permit) = room.clone().acquire_many_owned(cost).await else {
        return;
    };
    let answers = office.handler.clone();
    let write_queue = office.write_queue.clone();
    let node = office.node;
    tokio::spawn(async move {
        let answer = answers.answer(node, frame.body).await;
        if !write_queue.put(FrameKind::Answer, frame.number, &answer) {
            write_queue.put(FrameKind::Failed, frame.number, &[]);
        }
        drop(permit);
    });
}
