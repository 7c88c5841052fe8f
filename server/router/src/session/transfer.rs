//! The transfer of a session to another node (delivery: resume-whole): its snapshot, and the
//! stanzas that arrive during the transfer.
//!
//! ```text
//! old node   snapshot taken -----> table applies the move -----> all nodes know it -----> removed
//!            new stanzas queue     new stanzas are forwarded, in order
//! new node   new stanzas are buffered until forwarding is done -------------------------> normal
//! ```

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use cluster::SessionId;
use meerkat_base::time::Millis;
use meerkat_storage::{AccountNumber, MessageId};
use serde::{Deserialize, Serialize};
use xmpp_core::{Jid, Kind, Stanza, Type};

use super::delivery::Delivery;
use super::ids::Ids;
use super::mailbox::PutResult;
use super::{Backlog, End, LiveBuffer, OwnPresence, Session, State, TRANSFERRED_IN};
use crate::access::Credentials;

/// The complete state of a session, except the stanzas in its queues.
#[derive(Debug)]
pub struct SessionSnapshot {
    /// The session's ID on its old node.
    pub from: SessionId,
    /// The bound full JID.
    pub jid: Jid,
    /// The number of the session's account.
    pub account: AccountNumber,
    /// When the session was bound.
    pub opened: Millis,
    /// The server's `h`: the number of stanzas from the client that have been handled.
    pub handled: u32,
    /// Number of stanzas that the client has acknowledged: as its `h`, which wraps, and in total.
    pub acknowledged: (u32, u64),
    /// Number of stanzas written to the client but not acknowledged.
    pub unacknowledged: u32,
    /// Number of stanzas taken from the mailbox but held back, as for an inactive client.
    pub held_back: u32,
    /// Seconds for which the session can be resumed.
    pub resume_seconds: u32,
    /// When the session lost its connection.
    pub hibernated_from: Millis,
    /// `Wants`, as bits.
    pub wants: u8,
    /// The roster version counter up to which the client has received every change.
    pub pushed_roster: u64,
    /// The presence last broadcast and its priority, if the session is available.
    pub presence: Option<(Stanza, i8)>,
    /// The recipients of the session's directed presence.
    pub directed: Vec<Jid>,
    /// The sessions that sent directed presence to this one.
    pub directed_from: Vec<Jid>,
    /// The most recently delivered saved messages (delivery: never-twice).
    pub delivered_ids: Vec<MessageId>,
    /// The saved messages that were delivered but not acknowledged.
    pub unacknowledged_ids: Vec<MessageId>,
    /// The account's acknowledgements that the new node cannot read from the store yet.
    pub acknowledged_ids: Vec<MessageId>,
    /// Whether the backlog was being delivered, or the old node may have missed messages.
    pub flushing: bool,
    /// Each module's state for the session, by module name.
    pub module_state: Vec<(String, String)>,
    /// The fields that are encoded as JSON.
    pub additions: SnapshotAdditions,
}

/// The part of a snapshot that is encoded as JSON. A new field needs a default, but no new cluster
/// version.
#[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct SnapshotAdditions {
    /// The newest message that was delivered from the backlog (delivery: never-twice).
    pub backlog_through: MessageId,
    /// Whether the client retrieves offline messages itself (XEP-0013).
    pub retrieves_offline: bool,
    /// Whether the session and its contacts may have missed each other's presence.
    pub is_presence_outdated: bool,
    /// When the session last became willing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub willing_at: Option<Millis>,
    /// Set in a handover.
    pub hibernation: Option<Hibernation>,
}

/// The state that a client's new connection replaces, and that only a handover needs
/// (delivery: invisible-restart).
#[derive(Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Hibernation {
    /// Milliseconds until the session expires, unless a module extends that time.
    pub expires_in: Millis,
    /// Milliseconds since the client last sent anything.
    pub silent_for: Millis,
    /// The client's address on its last connection.
    pub address: SocketAddr,
    /// Whether that connection was encrypted.
    pub encrypted: bool,
    /// The SASL mechanism of the last login.
    pub mechanism: String,
    /// The credentials of that login, whose end must still close the session.
    pub credentials: Credentials,
}

impl SessionSnapshot {
    /// Returns the number of transferred stanzas that precede those of the mailbox.
    pub fn queued(&self) -> usize {
        self.unacknowledged as usize + self.held_back as usize
    }
}

pub(super) enum Transfer {
    /// The snapshot has been taken, and the session will continue as `to`.
    Out {
        to: SessionId,
        flushing: bool,
        is_handover: bool,
    },
    /// Buffers the stanzas that arrive directly, because those forwarded by the old node go first.
    In { live: LiveBuffer },
}

/// The stanzas of a session when its snapshot was taken.
pub struct SessionContents {
    /// The stanzas in the mailbox, in order.
    pub mailbox: VecDeque<Arc<Delivery>>,
    /// The most recently delivered saved messages.
    pub delivered_ids: Vec<MessageId>,
    /// The saved messages that were delivered but not acknowledged.
    pub unacknowledged_ids: Vec<MessageId>,
    /// Whether the backlog was being delivered.
    pub flushing: bool,
    /// The newest message that was delivered from the backlog.
    pub backlog_through: MessageId,
}

impl State {
    pub(super) fn is_transferring_out(&self) -> bool {
        matches!(self.transfer.as_deref(), Some(Transfer::Out { .. }))
    }
}

impl Session {
    /// Takes the session's stanzas for a snapshot. Stanzas put later are forwarded to `to`. This is
    /// atomic, so that nothing in the snapshot is also forwarded.
    pub fn begin_transfer_out(&self, to: SessionId, is_handover: bool) -> SessionContents {
        let mut state = self.state.lock();
        let mut backlog = std::mem::take(&mut state.backlog);
        let flushing = !matches!(backlog, Backlog::Live);
        if let Some(live) = backlog.live_buffer().map(std::mem::take) {
            // Saved messages are still in the store, and are delivered from there. The rest are
            // transferred, even if they exceed the mailbox's limits.
            for delivery in live.into_iter().filter(|delivery| delivery.saved.is_none()) {
                self.count_queued(delivery.bytes as usize);
                state.queue.push_back(delivery);
            }
        }
        state.transfer = Some(Box::new(Transfer::Out {
            to,
            flushing,
            is_handover,
        }));
        // A pending response may wait for this space.
        self.control.changed.notify_waiters();
        // Every field is named, so that a new one cannot be left out of a transfer by accident.
        let State {
            queue,
            delivered_ids,
            unacknowledged_ids,
            backlog_through,
            // The session's task or a module reads these for the snapshot.
            presence: _,
            willing_at: _,
            pushed_roster: _,
            pushed_blocks: _,
            directed: _,
            directed_from: _,
            salt: _,
            access: _,
            // These belong to work in progress on this node, whose output is forwarded.
            reserved_slots: _,
            responses: _,
            closing: _,
            before_privacy_change: _,
            backlog: _,
            missed_since: _,
            transfer: _,
            end: _,
        } = &mut *state;
        SessionContents {
            mailbox: std::mem::take(queue),
            delivered_ids: delivered_ids.all(),
            unacknowledged_ids: unacknowledged_ids.all(),
            flushing,
            backlog_through: *backlog_through,
        }
    }

    /// Returns whether the session's snapshot has been taken without a client's request.
    pub fn is_in_handover(&self) -> bool {
        let state = self.state.lock();
        matches!(
            state.transfer.as_deref(),
            Some(Transfer::Out {
                is_handover: true,
                ..
            })
        )
    }

    /// Returns the session's new ID, once its snapshot has been taken.
    pub fn transfers_to(&self) -> Option<SessionId> {
        match self.state.lock().transfer.as_deref() {
            Some(Transfer::Out { to, .. }) => Some(*to),
            _ => None,
        }
    }

    /// Returns whether the old node may still forward stanzas.
    pub fn is_transferring_in(&self) -> bool {
        matches!(
            self.state.lock().transfer.as_deref(),
            Some(Transfer::In { .. })
        )
    }

    /// Restores a new session from a snapshot. New stanzas are buffered until `finish_transfer_in`.
    pub fn restore(
        &self,
        snapshot: &SessionSnapshot,
        mailbox: Vec<Arc<Delivery>>,
        held_back: &[Arc<Delivery>],
    ) {
        self.inbound.resume_counting(snapshot.handled);
        self.flags
            .store(u16::from(snapshot.wants), Ordering::SeqCst);
        if snapshot.additions.retrieves_offline {
            self.set_retrieves_offline();
        }
        if snapshot.additions.is_presence_outdated {
            self.mark_presence_outdated();
        }
        let bytes: usize = mailbox
            .iter()
            .chain(held_back)
            .map(|delivery| delivery.bytes as usize)
            .sum();
        self.count_queued(bytes);
        let mut state = self.state.lock();
        state.pushed_roster = snapshot.pushed_roster;
        state.willing_at = snapshot.additions.willing_at.unwrap_or_default();
        state.presence = snapshot
            .presence
            .clone()
            .map(|(stanza, priority)| OwnPresence {
                stanza: Arc::new(stanza),
                priority,
            });
        if !snapshot.directed.is_empty() {
            state.directed = Some(Box::new(snapshot.directed.iter().cloned().collect()));
        }
        state.delivered_ids = Ids::of(snapshot.delivered_ids.clone());
        state.unacknowledged_ids = Ids::of(snapshot.unacknowledged_ids.clone());
        state.backlog_through = snapshot.additions.backlog_through;
        state.queue = mailbox.into();
        state.transfer = Some(Box::new(Transfer::In {
            live: LiveBuffer::default(),
        }));
    }

    /// Records that the session table has applied the session's transfer to this node.
    pub fn mark_transferred_in(&self) {
        self.flags.fetch_or(TRANSFERRED_IN, Ordering::SeqCst);
    }

    /// Returns whether the session table has applied the session's transfer to this node.
    pub fn was_transferred_in(&self) -> bool {
        self.flags.load(Ordering::SeqCst) & TRANSFERRED_IN != 0
    }

    /// Puts a stanza forwarded by the old node, ahead of all that arrived directly.
    pub fn put_forwarded(self: &Arc<Self>, delivery: Arc<Delivery>) -> PutResult {
        let stanza = &delivery.stanza;
        let is_reply =
            stanza.kind == Kind::Iq && matches!(stanza.type_, Type::Result | Type::Error);
        if delivery.is_requested || is_reply {
            return self.put_forwarded_response(delivery);
        }
        let mut state = self.state.lock();
        if state.end.is_some() {
            return PutResult::Gone;
        }
        if delivery.saved.is_some_and(|id| state.was_given(id))
            || state.is_behind_backlog(&delivery)
        {
            PutResult::Accepted
        } else {
            self.queue(&mut state, delivery)
        }
    }

    /// Ends an incoming transfer, and releases the buffered stanzas. With `flush` they follow the
    /// backlog, which the caller must then deliver. Returns `false` if the transfer or the session
    /// has already ended.
    pub fn finish_transfer_in(&self, flush: bool) -> bool {
        let mut state = self.state.lock();
        if state.end.is_some() {
            // The session's task processes the buffered stanzas.
            return false;
        }
        let arriving = state
            .transfer
            .take_if(|moving| matches!(**moving, Transfer::In { .. }));
        let Some(Transfer::In { live: behind }) = arriving.map(|moving| *moving) else {
            return false;
        };
        if flush {
            state.backlog = Backlog::reading();
        }
        self.put_live(&mut state, behind);
        true
    }

    /// Takes the stanzas buffered during a transfer or a backlog, after the session has ended.
    pub fn take_live_buffer(&self) -> Vec<Arc<Delivery>> {
        let mut state = self.state.lock();
        let State {
            transfer, backlog, ..
        } = &mut *state;
        let live = match transfer.as_deref_mut() {
            Some(Transfer::In { live }) => Some(live),
            _ => backlog.live_buffer(),
        };
        live.map(std::mem::take).into_iter().flatten().collect()
    }

    /// Handles a stanza that arrives during a transfer. Returns it as `Err` if it must be put as
    /// usual.
    pub(super) fn put_during_transfer(
        &self,
        state: &mut State,
        delivery: Arc<Delivery>,
    ) -> Result<PutResult, Arc<Delivery>> {
        match state.transfer.as_deref_mut() {
            None => Err(delivery),
            // The message stays in the store, after the rest of the backlog.
            Some(Transfer::Out { flushing: true, .. })
                if delivery.saved.is_some() && delivery.stanza.kind == Kind::Message =>
            {
                Ok(PutResult::Accepted)
            }
            Some(Transfer::Out { .. }) => Err(delivery),
            Some(Transfer::In { live: behind }) => {
                let Err(full) = behind.push(
                    &delivery,
                    self.bounds.stanzas as usize,
                    self.bounds.bytes as usize,
                ) else {
                    return Ok(PutResult::Accepted);
                };
                state.end = Some(End::Slow(full));
                self.wake_for_end();
                Ok(PutResult::Full)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use meerkat_base::task::Task;
    use meerkat_base::testing::settle;
    use meerkat_storage::MessageId;

    use super::*;
    use crate::session::MailboxLimit;
    use crate::session::testing::bare_session;

    fn message() -> Arc<Delivery> {
        Arc::new(Delivery::new(Stanza::message(Type::Chat), 0))
    }

    fn arriving() -> Arc<Session> {
        let session = bare_session("romeo@example.com/orchard");
        session.state.lock().transfer = Some(Box::new(Transfer::In {
            live: LiveBuffer::default(),
        }));
        session
    }

    #[tokio::test]
    async fn buffered_stanzas_that_overflow_the_mailbox_are_not_lost() {
        let session = arriving();
        (0..4_090).for_each(|_| assert_eq!(session.put_forwarded(message()), PutResult::Accepted));
        (0..20).for_each(|_| assert_eq!(session.put(message()), PutResult::Accepted));
        assert!(session.finish_transfer_in(false));
        assert_matches!(session.ended(), Some(End::Slow(_)));
        let in_mailbox = std::iter::from_fn(|| session.take()).count();
        assert_eq!(in_mailbox + session.take_live_buffer().len(), 4_110);
    }

    #[tokio::test]
    async fn finishing_a_transfer_after_the_session_ended_keeps_buffered_stanzas() {
        let session = arriving();
        assert_eq!(session.put(message()), PutResult::Accepted);
        session.end(End::Kicked);
        assert!(!session.finish_transfer_in(true));
        assert_eq!(session.take_live_buffer().len(), 1);
    }

    #[tokio::test]
    async fn stanzas_buffered_during_a_backlog_survive_the_session_end() {
        for is_read in [false, true] {
            let session = bare_session("romeo@example.com/orchard");
            assert!(session.begin_backlog());
            assert_eq!(session.put(message()), PutResult::Accepted);
            session.end(End::Lost);
            assert!(!is_read || session.end_backlog());
            let in_mailbox = std::iter::from_fn(|| session.take()).count();
            assert_eq!(
                (in_mailbox, session.take_live_buffer().len()),
                (usize::from(is_read), usize::from(!is_read))
            );
        }
    }

    /// Puts large messages until one is rejected, and returns the number accepted.
    fn flood(session: &Session, saved: bool) -> usize {
        let mut message = Stanza::message(Type::Chat);
        message
            .payload
            .push_raw(format!("<body>{}</body>", "x".repeat(100_000)).as_bytes());
        let put = (1..100).take_while(|id| {
            let id = saved.then_some(MessageId(*id));
            session.put(Arc::new(Delivery::saved(message.clone(), 0, id))) == PutResult::Accepted
        });
        put.count()
    }

    #[tokio::test]
    async fn live_buffer_is_limited_in_bytes() {
        let session = arriving();
        assert_eq!(flood(&session, true), 10);
        assert_eq!(session.ended(), Some(End::Slow(MailboxLimit::Bytes)));

        let session = bare_session("romeo@example.com/orchard");
        assert!(session.begin_backlog());
        assert_eq!(flood(&session, false), 5);
        assert_eq!(session.ended(), Some(End::Slow(MailboxLimit::Bytes)));

        // Saved messages stay in the store, which is read again.
        let session = bare_session("romeo@example.com/orchard");
        assert!(session.begin_backlog());
        assert_eq!(flood(&session, true), 99);
        assert!(!session.end_backlog());
        assert!(session.end_backlog());
        assert_eq!((session.queued_stanzas(), session.ended()), (5, None));
    }

    #[tokio::test(start_paused = true)]
    async fn reply_that_waits_for_space_is_put_after_the_snapshot() {
        let session = bare_session("romeo@example.com/orchard");
        (0..2_049).for_each(|_| assert_eq!(session.put(message()), PutResult::Accepted));
        Task::isolated("test").spawn({
            let session = session.clone();
            async move { session.put_waiting(message()).await }
        });
        settle().await;
        let contents = session.begin_transfer_out(
            SessionId {
                node: cluster::NodeId(2),
                number: 1,
            },
            false,
        );
        settle().await;
        assert_eq!(
            (contents.mailbox.len(), session.queued_stanzas()),
            (2_049, 1)
        );
    }

    #[tokio::test]
    async fn unsaved_buffered_stanzas_are_transferred_despite_a_full_mailbox() {
        let session = bare_session("romeo@example.com/orchard");
        (0..4_096).for_each(|_| assert_eq!(session.put(message()), PutResult::Accepted));
        assert!(session.begin_backlog());
        let saved = Delivery::saved(Stanza::message(Type::Chat), 0, Some(MessageId(7)));
        assert_eq!(session.put(Arc::new(saved)), PutResult::Accepted);
        (0..5).for_each(|_| assert_eq!(session.put(message()), PutResult::Accepted));
        let contents = session.begin_transfer_out(
            SessionId {
                node: cluster::NodeId(2),
                number: 1,
            },
            false,
        );
        assert_eq!(contents.mailbox.len(), 4_101);
        assert!(contents.flushing && session.ended().is_none());
    }
}
