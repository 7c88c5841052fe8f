//! Responses that wait for their client (delivery: no-self-wait).
//!
//! Space in a mailbox is freed by the client's acknowledgements, which arrive through the session's
//! reader. A response therefore starts in its caller's task, and moves to another one as soon as it
//! has to wait. The pending responses of a session are completed in order.

use std::cell::Cell;
use std::collections::VecDeque;
use std::future::poll_fn;
use std::sync::Arc;
use std::task::Poll;

use meerkat_base::future::Fut;

use super::PutResult;
use crate::session::{Delivery, End, MailboxLimit, Session};

/// A session is ended as too slow when more responses are pending. Its own reader adds only one;
/// the others follow from changes of the account's block list or privacy lists.
const MAX_PENDING_RESPONSES: usize = 64;

tokio::task_local! {
    /// Set by the response that is being polled, if only input from a peer lets it continue.
    static WAITS_FOR_PEER: Cell<bool>;
}

/// The responses that follow the one in progress.
#[derive(Default)]
pub(in crate::session) struct PendingResponses(VecDeque<Fut<'static, ()>>);

/// The effect on responses of a stream whose client can no longer acknowledge anything.
#[derive(Default, PartialEq)]
pub(in crate::session) enum Closing {
    #[default]
    No,
    /// Responses are sent while they fit into the mailbox.
    Announced,
    /// One did not fit. The rest is dropped too, so that no IQ result confirms a page with a gap.
    Truncated,
}

/// Moves the calling response, if there is one, out of its reader's task.
pub(crate) fn report_wait_for_peer() {
    let _ = WAITS_FOR_PEER.try_with(|waits| waits.set(true));
}

impl Session {
    /// Runs `response` until it is complete, or has to wait for the client. In that case it
    /// continues in another task, and the result is `None`.
    pub async fn respond<T: 'static>(self: &Arc<Self>, mut response: Fut<'static, T>) -> Option<T> {
        let output = poll_fn(|context| {
            WAITS_FOR_PEER.sync_scope(Cell::new(false), || match response.as_mut().poll(context) {
                Poll::Pending if WAITS_FOR_PEER.with(Cell::get) => Poll::Ready(None),
                polled => polled.map(Some),
            })
        })
        .await;
        if output.is_none() {
            self.respond_later(Box::pin(async move { _ = response.await }));
        }
        output
    }

    /// Like [`Session::respond`], but starts only after the pending responses.
    pub(crate) async fn respond_in_order(self: &Arc<Self>, response: Fut<'static, ()>) {
        if self.is_responding() {
            self.respond_later(response);
        } else {
            self.respond(response).await;
        }
    }

    /// Returns whether a response is waiting for the client.
    pub fn is_responding(&self) -> bool {
        self.state.lock().responses.is_some()
    }

    /// Waits until no response is pending, or the session has ended.
    pub async fn until_responded(&self) {
        let is_done = || !self.is_responding() || self.ended().is_some();
        self.control.until(is_done).await;
    }

    /// Records that the end of the client's stream has been read, so no response may wait for an
    /// acknowledgement.
    pub fn announce_close(&self) {
        let mut state = self.state.lock();
        if state.closing == Closing::No {
            state.closing = Closing::Announced;
        }
        drop(state);
        self.control.changed.notify_waiters();
    }

    /// Returns whether [`Session::announce_close`] was called.
    pub fn is_closing(&self) -> bool {
        self.state.lock().closing != Closing::No
    }

    /// Puts a part of a response that was pending when the session moved to this node. The old node
    /// sends the rest at once, so each part that does not fit becomes a pending response here.
    pub(in crate::session) fn put_forwarded_response(
        self: &Arc<Self>,
        delivery: Arc<Delivery>,
    ) -> PutResult {
        if !self.is_responding()
            && let Some(put) = self.put_if_room(&delivery)
        {
            return put;
        }
        let session = self.clone();
        let put = Box::pin(async move { _ = session.put_waiting(delivery).await });
        self.queue_response(put, self.bounds.stanzas as usize);
        PutResult::Accepted
    }

    fn respond_later(self: &Arc<Self>, response: Fut<'static, ()>) {
        self.queue_response(response, MAX_PENDING_RESPONSES);
    }

    fn queue_response(self: &Arc<Self>, response: Fut<'static, ()>, limit: usize) {
        let mut state = self.state.lock();
        let Some(pending) = &mut state.responses else {
            state.responses = Some(Box::default());
            drop(state);
            self.spawn_part("responses", self.clone().complete_responses(response));
            return;
        };
        pending.0.push_back(response);
        if pending.0.len() >= limit {
            drop(state);
            self.end(End::Slow(MailboxLimit::Stanzas));
        }
    }

    async fn complete_responses(self: Arc<Self>, first: Fut<'static, ()>) {
        first.await;
        while let Some(next) = self.next_response() {
            next.await;
        }
        self.control.changed.notify_waiters();
    }

    fn next_response(&self) -> Option<Fut<'static, ()>> {
        let mut state = self.state.lock();
        let next = state.responses.as_mut()?.0.pop_front();
        if next.is_none() {
            state.responses = None;
        }
        next
    }
}
