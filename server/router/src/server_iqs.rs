//! IQs that the server itself sends, and their replies, which may arrive on any node.

use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::{Context, Poll};
use std::time::Duration;

use ahash::HashMap;
use cluster::NodeId;
use parking_lot::Mutex;
use tokio::sync::oneshot;
use xmpp_core::{Element, Jid, Kind, Stanza, Type};

use crate::Router;
use crate::peers::PeerMessage;
use crate::session::{Delivery, PutResult, Session, report_wait_for_peer};

/// Maximum requests that await a reply.
const LIMIT: usize = 65_536;
const REPLY_TIMEOUT: Duration = Duration::from_secs(30);
/// An ID of the form `PREFIX NODE-NUMBER` identifies the node that awaits the reply.
const PREFIX: &str = "meerkat-iq-";

/// The recipient's JID, and the IQ's ID.
type Key = (Jid, Arc<str>);

#[derive(Default)]
pub(crate) struct ServerIqs {
    next: AtomicU64,
    waiting: Mutex<HashMap<Key, oneshot::Sender<Stanza>>>,
}

/// A future for the reply to an IQ. Dropping it cancels the wait.
pub struct ExpectedAnswer {
    iqs: Arc<ServerIqs>,
    key: Key,
    answer: oneshot::Receiver<Stanza>,
}

impl ServerIqs {
    fn expect(self: &Arc<Self>, whom: &Jid, id: String) -> Option<ExpectedAnswer> {
        let mut waiting = self.waiting.lock();
        if waiting.len() >= LIMIT {
            return None;
        }
        let key: Key = (whom.clone(), id.into());
        let (sender, answer) = oneshot::channel();
        waiting.insert(key.clone(), sender);
        Some(ExpectedAnswer {
            iqs: self.clone(),
            key,
            answer,
        })
    }

    /// Completes the request on this node that awaits this reply, if any.
    pub(crate) fn answer(&self, stanza: &Stanza) {
        let key = stanza.from.clone().zip(stanza.id.clone());
        if let Some(waiting) = key.and_then(|key| self.waiting.lock().remove(&key)) {
            let _ = waiting.send(stanza.clone());
        }
    }
}

impl ExpectedAnswer {
    /// Returns the ID that the request must have.
    pub fn id(&self) -> &str {
        &self.key.1
    }

    /// Waits for the reply, which may be an error stanza. Returns `None` after 30 seconds.
    pub async fn with_timeout(self) -> Option<Stanza> {
        tokio::time::timeout(REPLY_TIMEOUT, self)
            .await
            .ok()
            .flatten()
    }
}

impl Future for ExpectedAnswer {
    type Output = Option<Stanza>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Stanza>> {
        let answer = Pin::new(&mut self.answer).poll(context).map(Result::ok);
        if answer.is_pending() {
            // An ad-hoc command can send an IQ to the session that runs it.
            report_wait_for_peer();
        }
        answer
    }
}

impl Drop for ExpectedAnswer {
    fn drop(&mut self) {
        self.iqs.waiting.lock().remove(&self.key);
    }
}

impl Router {
    /// Sends an IQ to a local client, and waits for the reply. Returns `None` on timeout, or if the
    /// session has ended.
    pub async fn query_client(
        self: &Arc<Self>,
        session: &Arc<Session>,
        from: Jid,
        type_: Type,
        query: &Element,
    ) -> Option<Stanza> {
        let id = format!("q{}", self.server_iqs.next.fetch_add(1, Ordering::Relaxed));
        let answer = self.server_iqs.expect(&session.jid, id)?;
        let iq = Stanza::iq(type_, answer.id())
            .with_from(from)
            .with_to(session.jid.clone())
            .with_child(query);
        match session.put(Arc::new(Delivery::new(iq, self.now()))) {
            PutResult::Accepted => answer.with_timeout().await,
            PutResult::Gone | PutResult::Full => None,
        }
    }

    /// Routes an IQ get or set on behalf of its `from`, like any other stanza, and waits for the
    /// reply.
    pub async fn send_and_wait(self: &Arc<Self>, iq: Stanza) -> Option<Stanza> {
        let answer = self.expect_answer(iq.to.as_ref()?)?;
        Box::pin(self.send(iq.with_id(answer.id()))).await;
        answer.with_timeout().await
    }

    /// Allocates an ID for a request to `whom`, and starts waiting for the reply. Returns `None` if
    /// too many requests are pending.
    ///
    /// IDs are unique across restarts, because a reply to an earlier process may arrive late.
    pub fn expect_answer(&self, whom: &Jid) -> Option<ExpectedAnswer> {
        self.server_iqs.expect(
            whom,
            format!(
                "{PREFIX}{}-{}",
                self.node.0,
                self.cluster.next_session().number
            ),
        )
    }

    /// Passes on a queued reply to an `expect_answer` request, because the response that holds up
    /// the session's queue may be waiting for it (delivery: no-self-wait). The stanza must still be
    /// submitted in its turn, when nothing awaits it any more.
    pub fn take_answer_early(self: &Arc<Self>, session: &Session, stanza: &Stanza) {
        if is_answer_for_server(stanza) && !self.is_unverified(session, self.now()) {
            self.take_answer(&stanza.clone().with_from(session.jid.clone()));
        }
    }

    /// Passes the reply to an `expect_answer` request to the node that awaits it. Returns `false`
    /// for any other stanza.
    pub(crate) fn take_answer(self: &Arc<Self>, stanza: &Stanza) -> bool {
        match awaiting_node(stanza) {
            None => return false,
            Some(node) if node == self.node => self.server_iqs.answer(stanza),
            Some(node) => {
                _ = self.peers().send_or_queue(
                    node,
                    &PeerMessage::IqAnswer {
                        stanza: stanza.clone(),
                    },
                )
            }
        }
        true
    }
}

/// Returns whether the stanza is a reply that the server consumes, so that no client receives it.
pub fn is_answer_for_server(stanza: &Stanza) -> bool {
    awaiting_node(stanza).is_some()
}

#[inline]
fn awaiting_node(stanza: &Stanza) -> Option<NodeId> {
    if stanza.kind != Kind::Iq || !matches!(stanza.type_, Type::Result | Type::Error) {
        return None;
    }
    let (node, _) = stanza
        .id
        .as_deref()?
        .strip_prefix(PREFIX)?
        .split_once('-')?;
    node.parse().ok().map(NodeId)
}
