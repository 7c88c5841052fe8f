//! IQ gets and sets that went to another node, remembered until they are answered (delivery: iq-always-answered): when
//! that node goes, this one answers.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use ahash::HashMap;
use cluster::NodeId;
use parking_lot::Mutex;
use tokio::time::Instant;
use xmpp_core::{Jid, Stanza};

use crate::Router;
use crate::message::unavailable;

/// Requests that may be remembered at one time. One more is not sent: it could be left without an answer.
const LIMIT: usize = 65_536;
/// A client that waits longer has its own idea of how long.
const REMEMBERED: Duration = Duration::from_secs(60);

/// An open request: its sender, recipient and id.
type Key = (Jid, Jid, Box<str>);

#[derive(Default)]
pub struct RemoteIqs(Mutex<Remembered>);

#[derive(Default)]
struct Remembered {
    notes: HashMap<Key, Note>,
    /// In the order in which they were made, to be forgotten in it.
    order: VecDeque<(Instant, Key)>,
}

struct Note {
    node: NodeId,
    at: Instant,
    /// This node has answered: an answer that comes all the same is one too many.
    is_answered: bool,
}

impl RemoteIqs {
    /// False when there are too many.
    pub fn sent(&self, node: NodeId, request: &Stanza) -> bool {
        let Some(key) = key(request.from.as_ref(), request.to.as_ref(), request) else {
            return true;
        };
        let now = Instant::now();
        let mut inner = self.0.lock();
        inner.forget_old(now);
        if inner.order.len() >= LIMIT {
            return false;
        }
        inner.notes.insert(
            key.clone(),
            Note {
                node,
                at: now,
                is_answered: false,
            },
        );
        inner.order.push_back((now, key));
        true
    }

    /// An answer has come from the other node. False: its asker has had one from here.
    pub fn answered(&self, answer: &Stanza) -> bool {
        let Some(key) = key(answer.to.as_ref(), answer.from.as_ref(), answer) else {
            return true;
        };
        let mut inner = self.0.lock();
        match inner.notes.get(&key) {
            Some(note) if note.is_answered => false,
            Some(_) => {
                inner.notes.remove(&key);
                true
            }
            None => true,
        }
    }

    /// Is it this node that answers now? Not where it did so before, or an answer has passed.
    pub fn give_up(&self, request: &Stanza) -> bool {
        let Some(key) = key(request.from.as_ref(), request.to.as_ref(), request) else {
            return true;
        };
        match self.0.lock().notes.get_mut(&key) {
            Some(note) => !std::mem::replace(&mut note.is_answered, true),
            None => false,
        }
    }

    /// The session of this address goes on on another node, and has with it what it was asked.
    pub fn moved(&self, asked: &Jid, to: NodeId) {
        let mut inner = self.0.lock();
        let notes = inner.notes.iter_mut().filter(|((_, to, _), _)| to == asked);
        notes.for_each(|(_, note)| note.node = to);
    }

    /// The requests that a node took with it, each an IQ to be answered.
    fn take_open_at(&self, node: NodeId) -> Vec<Key> {
        let mut inner = self.0.lock();
        let open = inner
            .notes
            .iter_mut()
            .filter(|(_, note)| note.node == node && !note.is_answered);
        let mut keys: Vec<(Instant, Key)> = open
            .map(|(key, note)| {
                note.is_answered = true;
                (note.at, key.clone())
            })
            .collect();
        keys.sort_by_key(|(at, _)| *at);
        keys.into_iter().map(|(_, key)| key).collect()
    }
}

impl Remembered {
    fn forget_old(&mut self, now: Instant) {
        while let Some((at, _)) = self.order.front()
            && now.duration_since(*at) >= REMEMBERED
            && let Some((at, key)) = self.order.pop_front()
        {
            // The id may have been used again since.
            if self.notes.get(&key).is_some_and(|note| note.at == at) {
                self.notes.remove(&key);
            }
        }
    }
}

impl Router {
    /// RFC 6120 section 8.2.3: every get and set has an answer.
    pub(super) async fn bounce_iqs_to(self: Arc<Self>, node: NodeId) {
        for (from, to, id) in self.peers.iqs.take_open_at(node) {
            let request = Stanza::iq(xmpp_core::Type::Get, &id)
                .with_from(from)
                .with_to(to);
            self.bounce(&request, &unavailable()).await;
        }
    }
}

fn key(asker: Option<&Jid>, asked: Option<&Jid>, iq: &Stanza) -> Option<Key> {
    Some((asker?.clone(), asked?.clone(), iq.id.as_deref()?.into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(id: &str) -> Stanza {
        let jid = |text| Jid::parse(text).expect("an address");
        Stanza::iq(xmpp_core::Type::Get, id)
            .with_from(jid("a@b/c"))
            .with_to(jid("d@e/f"))
    }

    #[tokio::test(start_paused = true)]
    async fn each_is_answered_once_by_whoever_comes_first() {
        let iqs = RemoteIqs::default();
        assert!(iqs.sent(NodeId(2), &request("1")) && iqs.sent(NodeId(2), &request("2")));
        assert!(iqs.sent(NodeId(3), &request("3")));
        assert!(iqs.answered(&request("1").result()));
        assert_eq!(iqs.take_open_at(NodeId(2)).len(), 1, "the second");
        assert!(
            !iqs.give_up(&request("1")) && !iqs.give_up(&request("2")),
            "both have an answer"
        );
        assert!(!iqs.answered(&request("2").result()), "one too many");
        assert!(iqs.give_up(&request("3")) && iqs.take_open_at(NodeId(3)).is_empty());
        // An id that is used again is another question.
        assert!(iqs.sent(NodeId(2), &request("2")) && iqs.answered(&request("2").result()));
        tokio::time::advance(REMEMBERED).await;
        assert!(iqs.sent(NodeId(2), &request("4")));
        assert_eq!(iqs.0.lock().order.len(), 1, "the old ones are forgotten");
        assert!((5..LIMIT + 4).all(|id| iqs.sent(NodeId(2), &request(&id.to_string()))));
        assert!(!iqs.sent(NodeId(2), &request("more")));
    }
}
