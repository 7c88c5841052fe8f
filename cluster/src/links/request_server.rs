//! Serves a peer's requests.

use std::io;
use std::sync::Arc;

use tokio::io::AsyncRead;
use tokio::sync::Semaphore;

use super::Inner;
use super::frame::{Frame, FrameDecoder, FrameKind, NO_RESPONSE};
use super::handshake::EstablishedLink;
use super::peer::{Liveness, PeerLink};
use super::write_queue::WriteQueue;
use crate::NodeId;
use crate::transport::Answers;

/// Budget for one peer's in-flight requests: 64 MiB. Each request counts as at least
/// `REQUEST_KIB_MIN`, which allows 1,024 of them.
const IN_FLIGHT_MAX_KIB: usize = 64 * 1024;
const REQUEST_KIB_MIN: usize = 64;

/// Serves requests until the connection fails.
pub async fn serve_requests(
    inner: &Inner,
    peer_link: &PeerLink,
    link: EstablishedLink,
) -> io::Error {
    let Some(handlers) = inner.handlers() else {
        return io::ErrorKind::NotConnected.into();
    };
    let (mut reader, mut writer) = tokio::io::split(link.channel);
    let liveness = Liveness::new(peer_link);
    let write_queue = Arc::new(WriteQueue::default());
    let context = RequestContext {
        node: peer_link.node,
        handler: handlers.request_handler,
        write_queue: write_queue.clone(),
    };
    // Only the connecting side sends pings, so allow twice its timeout.
    let limit = inner.bounds.silence * 2;
    tokio::select! {
        error = receive_loop(context, &liveness, &mut reader) => error,
        Err(error) = write_queue.drain_to(&mut writer) => error,
        error = liveness.until_silent_for(limit) => error,
    }
}

struct RequestContext {
    node: NodeId,
    handler: Arc<dyn Answers>,
    write_queue: Arc<WriteQueue>,
}

async fn receive_loop(
    context: RequestContext,
    liveness: &Liveness<'_>,
    reader: &mut (impl AsyncRead + Unpin),
) -> io::Error {
    let mut frames = FrameDecoder::new();
    let room = Arc::new(Semaphore::new(IN_FLIGHT_MAX_KIB));
    loop {
        if let Err(error) = frames.fill(reader).await {
            return error;
        }
        if liveness.record_activity_and_check_pong() {
            context.write_queue.put(FrameKind::Pong, 0, &[]);
        }
        loop {
            match frames.next() {
                Ok(Some(frame)) if frame.kind == FrameKind::Request => {
                    spawn_request(&context, &room, frame).await
                }
                Ok(Some(frame)) if frame.kind == FrameKind::Ping => {
                    context.write_queue.put(FrameKind::Pong, frame.number, &[]);
                }
                Ok(Some(_)) => {}
                Ok(None) => break,
                Err(bad) => return bad.into(),
            }
        }
    }
}

/// Waits until the request fits in the budget, then spawns a task to handle it.
async fn spawn_request(context: &RequestContext, room: &Arc<Semaphore>, frame: Frame) {
    let cost = (frame.body.len() / 1024).max(REQUEST_KIB_MIN) as u32;
    let Ok(permit) = room.clone().acquire_many_owned(cost).await else {
        return;
    };
    let answers = context.handler.clone();
    let write_queue = context.write_queue.clone();
    let node = context.node;
    tokio::spawn(async move {
        let answer = answers.answer(node, frame.body).await;
        if frame.number != NO_RESPONSE
            && !write_queue.put(FrameKind::Response, frame.number, &answer)
        {
            write_queue.put(FrameKind::Failed, frame.number, &[]);
        }
        drop(permit);
    });
}
