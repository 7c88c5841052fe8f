//! The transfer of a session to another node (delivery: resume-whole): its snapshot, and the stanzas that come for it
//! meanwhile.
//!
//! ```text
//! former node   packed ----------> the table says that it moved ------> all nodes know -> forgotten
//!               what comes waits    what comes is passed on, in order
//! new node      arriving: what comes here stands behind what is passed on ------------> as any session
//! ```

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use cluster::SessionId;
use meerkat_base::time::Millis;
use meerkat_storage::{AccountNumber, MessageId};
use xmpp_core::{Jid, Kind, Stanza};

use super::delivery::Delivery;
use super::ids::Ids;
use super::mailbox::Put;
use super::{Backlog, End, LiveBuffer, OwnPresence, Session, State, TRANSFERRED_IN};

/// Everything that a session is, but for the stanzas in its queues.
#[derive(Debug)]
pub struct SessionSnapshot {
    pub from: SessionId,
    pub jid: Jid,
    pub account: AccountNumber,
    pub opened: Millis,
    /// Stanzas that its client has sent and may forget.
    pub handled: u32,
    /// Stanzas that its client has acknowledged, as stream management counts them.
    pub acknowledged: (u32, u64),
    /// So many of its stanzas are written and not acknowledged, and so many more are held.
    pub unacknowledged: u32,
    pub held_back: u32,
    pub resume_seconds: u32,
    /// Since when nobody is connected.
    pub hibernated_from: Millis,
    /// `Wants`, as bits.
    pub wants: u8,
    /// Up to which version of the roster its client has been told of each change.
    pub pushed_roster: u64,
    pub presence: Option<(Stanza, i8)>,
    pub directed: Vec<Jid>,
    /// Sessions that directed presence to it.
    pub directed_from: Vec<Jid>,
    pub delivered_ids: Vec<MessageId>,
    pub unacknowledged_ids: Vec<MessageId>,
    /// Acknowledgements of its account's sessions that the store does not tell its next node yet.
    pub acknowledged_ids: Vec<MessageId>,
    /// It was being given what waits.
    pub flushing: bool,
    /// The modules' state of it, by the module's name.
    pub known: Vec<(String, String)>,
}

impl SessionSnapshot {
    /// How many stanzas there are before those of its mailbox.
    pub fn queued(&self) -> usize {
        self.unacknowledged as usize + self.held_back as usize
    }
}

pub(super) enum Transfer {
    /// Packed, to go on as this session.
    Out { to: SessionId, flushing: bool },
    /// Stanzas that came for it here since it is in the table; those that its former node forwards go first.
    In { live: LiveBuffer },
}

/// The stanzas of a session when its snapshot was taken.
pub struct Contents {
    pub mailbox: VecDeque<Arc<Delivery>>,
    pub delivered_ids: Vec<MessageId>,
    pub unacknowledged_ids: Vec<MessageId>,
    pub flushing: bool,
}

impl State {
    pub(super) fn is_transferring_out(&self) -> bool {
        matches!(self.transfer.as_deref(), Some(Transfer::Out { .. }))
    }
}

impl Session {
    /// Takes the snapshot. A stanza that is put into the session from now on is for the one that it becomes; all in one
    /// step, so that nothing of the snapshot is forwarded as well.
    pub fn begin_transfer_out(&self, to: SessionId) -> Contents {
        let mut state = self.state.lock();
        let mut backlog = std::mem::take(&mut state.backlog);
        let flushing = !matches!(backlog, Backlog::Live);
        if let Some(live) = backlog.live_buffer().map(std::mem::take) {
            // A saved message still waits in the store, and is delivered from there. The rest goes along, also where
            // the mailbox has no room for it.
            for delivery in live.into_iter().filter(|delivery| delivery.saved.is_none()) {
                self.count_queued(delivery.bytes as usize);
                state.queue.push_back(delivery);
            }
        }
        state.transfer = Some(Box::new(Transfer::Out { to, flushing }));
        Contents {
            mailbox: std::mem::take(&mut state.queue),
            delivered_ids: state.delivered_ids.all(),
            unacknowledged_ids: state.unacknowledged_ids.all(),
            flushing,
        }
    }

    /// The session that it becomes, once the snapshot is taken.
    pub fn transfers_to(&self) -> Option<SessionId> {
        match self.state.lock().transfer.as_deref() {
            Some(Transfer::Out { to, .. }) => Some(*to),
            _ => None,
        }
    }

    /// Has its former node more for it?
    pub fn is_transferring_in(&self) -> bool {
        matches!(
            self.state.lock().transfer.as_deref(),
            Some(Transfer::In { .. })
        )
    }

    /// Makes a new session what another one was. What comes for it stands back until `settle`.
    pub fn restore(
        &self,
        snapshot: &SessionSnapshot,
        mailbox: Vec<Arc<Delivery>>,
        held_back: &[Arc<Delivery>],
    ) {
        self.inbound.count_on_from(snapshot.handled);
        self.flags
            .store(u16::from(snapshot.wants), Ordering::SeqCst);
        let bytes: usize = mailbox
            .iter()
            .chain(held_back)
            .map(|delivery| delivery.bytes as usize)
            .sum();
        self.count_queued(bytes);
        let mut state = self.state.lock();
        state.pushed_roster = snapshot.pushed_roster;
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
        state.queue = mailbox.into();
        state.transfer = Some(Box::new(Transfer::In {
            live: LiveBuffer::default(),
        }));
    }

    /// The table says that it has come here from another node.
    pub fn mark_transferred_in(&self) {
        self.flags.fetch_or(TRANSFERRED_IN, Ordering::SeqCst);
    }

    /// Has it come here from another node, and did the table say so?
    pub fn was_transferred_in(&self) -> bool {
        self.flags.load(Ordering::SeqCst) & TRANSFERRED_IN != 0
    }

    /// Puts what its former node passes on, before all that has come here.
    pub fn put_forwarded(&self, delivery: Arc<Delivery>) -> Put {
        let mut state = self.state.lock();
        if state.end.is_some() {
            return Put::Gone;
        }
        match delivery.saved.is_some_and(|id| state.was_given(id)) && !delivery.asked_for {
            true => Put::Put,
            false => self.queue(&mut state, delivery),
        }
    }

    /// Its former node passes nothing on any more: what came here meanwhile takes its place, with `flush` behind
    /// what waits, which the caller then has to give. False: that was so before.
    pub fn finish_transfer_in(&self, flush: bool) -> bool {
        let mut state = self.state.lock();
        if state.end.is_some() {
            // Its task disposes of what stands behind.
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

    /// It has ended meanwhile: what stands behind what was to be passed on, or to be read from the store.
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

    /// Gives the delivery back where it is put as at other times.
    pub(super) fn put_during_transfer(
        &self,
        state: &mut State,
        delivery: Arc<Delivery>,
    ) -> Result<Put, Arc<Delivery>> {
        match state.transfer.as_deref_mut() {
            None => Err(delivery),
            // It waits in the store, behind what else does.
            Some(Transfer::Out { flushing: true, .. })
                if delivery.saved.is_some() && delivery.stanza.kind == Kind::Message =>
            {
                Ok(Put::Put)
            }
            Some(Transfer::Out { .. }) => Err(delivery),
            Some(Transfer::In { live: behind }) => {
                let Err(full) = behind.push(&delivery, self.bounds.stanzas, self.bounds.bytes)
                else {
                    return Ok(Put::Put);
                };
                state.end = Some(End::Slow(full));
                self.wake_for_end();
                Ok(Put::Full)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use meerkat_storage::MessageId;
    use xmpp_core::Type;

    use super::*;
    use crate::session::Full;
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
    async fn what_stands_behind_and_finds_no_room_is_left_with_the_rest() {
        let session = arriving();
        (0..4_090).for_each(|_| assert_eq!(session.put_forwarded(message()), Put::Put));
        (0..20).for_each(|_| assert_eq!(session.put(message()), Put::Put));
        assert!(session.finish_transfer_in(false));
        assert!(matches!(session.ended(), Some(End::Slow(_))));
        let in_mailbox = std::iter::from_fn(|| session.take()).count();
        assert_eq!(in_mailbox + session.take_live_buffer().len(), 4_110);
    }

    #[tokio::test]
    async fn what_stands_behind_is_not_forgotten_by_a_settling_that_comes_after_the_end() {
        let session = arriving();
        assert_eq!(session.put(message()), Put::Put);
        session.end(End::Kicked);
        assert!(!session.finish_transfer_in(true));
        assert_eq!(session.take_live_buffer().len(), 1);
    }

    #[tokio::test]
    async fn what_stands_behind_a_backlog_is_left_with_the_rest() {
        for is_read in [false, true] {
            let session = bare_session("romeo@example.com/orchard");
            assert!(session.begin_backlog());
            assert_eq!(session.put(message()), Put::Put);
            session.end(End::Lost);
            assert!(!is_read || session.end_backlog());
            let in_mailbox = std::iter::from_fn(|| session.take()).count();
            assert_eq!(
                (in_mailbox, session.take_live_buffer().len()),
                (usize::from(is_read), usize::from(!is_read))
            );
        }
    }

    /// Large messages come for it while something else is to come first.
    fn flood(session: &Session, saved: bool) -> usize {
        let mut message = Stanza::message(Type::Chat);
        message
            .payload
            .push_raw(format!("<body>{}</body>", "x".repeat(100_000)).as_bytes());
        let put = (1..100).take_while(|id| {
            let id = saved.then_some(MessageId(*id));
            session.put(Arc::new(Delivery::saved(message.clone(), 0, id))) == Put::Put
        });
        put.count()
    }

    #[tokio::test]
    async fn what_stands_behind_is_bounded_in_bytes() {
        let session = arriving();
        assert_eq!(flood(&session, true), 10);
        assert_eq!(session.ended(), Some(End::Slow(Full::Bytes)));

        let session = bare_session("romeo@example.com/orchard");
        assert!(session.begin_backlog());
        assert_eq!(flood(&session, false), 5);
        assert_eq!(session.ended(), Some(End::Slow(Full::Bytes)));

        // Saved messages wait in the store, which is looked through once more.
        let session = bare_session("romeo@example.com/orchard");
        assert!(session.begin_backlog());
        assert_eq!(flood(&session, true), 99);
        assert!(!session.end_backlog());
        assert!(session.end_backlog());
        assert_eq!((session.queued_stanzas(), session.ended()), (5, None));
    }

    #[tokio::test]
    async fn what_is_saved_nowhere_goes_along_from_behind_a_backlog_and_a_full_mailbox() {
        let session = bare_session("romeo@example.com/orchard");
        (0..4_096).for_each(|_| assert_eq!(session.put(message()), Put::Put));
        assert!(session.begin_backlog());
        let saved = Delivery::saved(Stanza::message(Type::Chat), 0, Some(MessageId(7)));
        assert_eq!(session.put(Arc::new(saved)), Put::Put);
        (0..5).for_each(|_| assert_eq!(session.put(message()), Put::Put));
        let contents = session.begin_transfer_out(SessionId {
            node: cluster::NodeId(2),
            number: 1,
        });
        assert_eq!(contents.mailbox.len(), 4_101);
        assert!(contents.flushing && session.ended().is_none());
    }
}
