//! Tracking of IQ requests sent to other nodes (delivery: iq-always-answered). If that node fails,
//! this node answers them with an error.

use std::collections::VecDeque;
use std::time::Duration;

use ahash::HashMap;
use cluster::{NodeId, SessionId};
use parking_lot::Mutex;
use tokio::time::Instant;
use xmpp_core::{Jid, Stanza};

use super::{Audience, PeerMessage, Peers};
use crate::hooks::RoutedStanza;
use crate::message::unavailable;

/// Maximum requests tracked. Further ones are not sent, because they could be left unanswered.
const LIMIT: usize = 65_536;
/// How long a request is tracked. A client that waits longer is expected to have its own timeout.
const TRACKING_TIME: Duration = Duration::from_mins(1);

/// Identifies a pending request: sender, recipient and ID.
type Key = (Jid, Jid, Box<str>);

#[derive(Default)]
pub struct RemoteIqs(Mutex<TrackedIqs>);

#[derive(Default)]
struct TrackedIqs {
    notes: HashMap<Key, TrackedIq>,
    /// The requests in insertion order, for expiry.
    order: VecDeque<(Instant, Key)>,
}

struct TrackedIq {
    node: NodeId,
    at: Instant,
    /// This node has sent an error, so a late reply would be a duplicate.
    is_answered: bool,
}

impl RemoteIqs {
    /// Starts tracking a request. Returns `false` if the limit is reached.
    pub fn sent(&self, node: NodeId, request: &Stanza) -> bool {
        let Some(key) = key(request.from.as_ref(), request.to.as_ref(), request) else {
            return true;
        };
        let now = Instant::now();
        let mut inner = self.0.lock();
        inner.expire(now);
        if inner.order.len() >= LIMIT {
            return false;
        }
        inner.notes.insert(
            key.clone(),
            TrackedIq {
                node,
                at: now,
                is_answered: false,
            },
        );
        inner.order.push_back((now, key));
        true
    }

    /// Records a reply from the other node. Returns `false` if this node has already answered the
    /// request.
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

    /// Claims the right to answer a request. Returns `false` if this node or the recipient has
    /// already answered it.
    pub fn give_up(&self, request: &Stanza) -> bool {
        let Some(key) = key(request.from.as_ref(), request.to.as_ref(), request) else {
            return true;
        };
        match self.0.lock().notes.get_mut(&key) {
            Some(note) => !std::mem::replace(&mut note.is_answered, true),
            None => false,
        }
    }

    /// Reassigns the pending requests of a session that has been transferred to another node.
    pub fn moved(&self, asked: &Jid, to: NodeId) {
        let mut inner = self.0.lock();
        let notes = inner.notes.iter_mut().filter(|((_, to, _), _)| to == asked);
        notes.for_each(|(_, note)| note.node = to);
    }

    /// Marks the pending requests of a failed node as answered, and returns them for the caller to
    /// bounce.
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

impl TrackedIqs {
    fn expire(&mut self, now: Instant) {
        while let Some((at, _)) = self.order.front()
            && now.duration_since(*at) >= TRACKING_TIME
            && let Some((at, key)) = self.order.pop_front()
        {
            // The ID may have been reused since.
            if self.notes.get(&key).is_some_and(|note| note.at == at) {
                self.notes.remove(&key);
            }
        }
    }
}

impl Peers<'_> {
    /// Bounces the pending requests of a failed node: every get and set must have a reply (RFC 6120
    /// section 8.2.3).
    pub(super) async fn bounce_iqs_to(self, node: NodeId) {
        for (from, to, id) in self.state().iqs.take_open_at(node) {
            let request = Stanza::iq(xmpp_core::Type::Get, &id)
                .with_from(from)
                .with_to(to);
            self.router.bounce(&request, &unavailable()).await;
        }
    }

    /// Sends an IQ to a session on another node. Returns `false` if the caller must answer it with
    /// an error.
    pub(crate) fn send_iq(
        self,
        routed: &RoutedStanza,
        to: SessionId,
        audience: Audience,
        is_request: bool,
    ) -> bool {
        let stanza = &routed.stanza;
        let time = routed.time;
        let numbers = vec![to.number];
        let message = PeerMessage::Stanza {
            stanza: stanza.clone(),
            time,
            to: numbers,
            audience,
        };
        // The reply to a remote requester does not pass through this node, so a missing reply
        // cannot be detected here.
        if !is_request || self.router.is_from_remote(stanza) {
            return self.send_or_queue(to.node, &message);
        }
        // Too many IQs are already being tracked.
        if !self.state().iqs.sent(to.node, stanza) {
            return false;
        }
        // If the node has failed in the meantime, the IQ may already have been answered with an
        // error.
        self.send_or_queue(to.node, &message) || !self.state().iqs.give_up(stanza)
    }
}

fn key(asker: Option<&Jid>, asked: Option<&Jid>, iq: &Stanza) -> Option<Key> {
    Some((asker?.clone(), asked?.clone(), iq.id.as_deref()?.into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(id: &str) -> Stanza {
        let jid = |text| Jid::parse(text).expect("valid JID");
        Stanza::iq(xmpp_core::Type::Get, id)
            .with_from(jid("a@b/c"))
            .with_to(jid("d@e/f"))
    }

    #[tokio::test(start_paused = true)]
    async fn each_request_is_answered_exactly_once() {
        let iqs = RemoteIqs::default();
        assert!(iqs.sent(NodeId(2), &request("1")) && iqs.sent(NodeId(2), &request("2")));
        assert!(iqs.sent(NodeId(3), &request("3")));
        assert!(iqs.answered(&request("1").result()));
        assert_eq!(
            iqs.take_open_at(NodeId(2)).len(),
            1,
            "only request 2 is pending"
        );
        assert!(
            !iqs.give_up(&request("1")) && !iqs.give_up(&request("2")),
            "both are already answered"
        );
        assert!(
            !iqs.answered(&request("2").result()),
            "a late reply is a duplicate"
        );
        assert!(iqs.give_up(&request("3")) && iqs.take_open_at(NodeId(3)).is_empty());
        // A reused ID is a new request.
        assert!(iqs.sent(NodeId(2), &request("2")) && iqs.answered(&request("2").result()));
        tokio::time::advance(TRACKING_TIME).await;
        assert!(iqs.sent(NodeId(2), &request("4")));
        assert_eq!(iqs.0.lock().order.len(), 1, "old requests expire");
        assert!((5..LIMIT + 4).all(|id| iqs.sent(NodeId(2), &request(&id.to_string()))));
        assert!(!iqs.sent(NodeId(2), &request("more")));
    }
}
