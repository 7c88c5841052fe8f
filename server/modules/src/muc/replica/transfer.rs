//! Transfers a follower, with its queue and position, when its session is resumed on another node
//! (delivery: resume-whole).

use std::sync::Arc;

use meerkat_base::time::Millis;
use meerkat_router::session::{Delivery, Session};
use meerkat_storage::MessageId;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;
use xmpp_core::Stanza;

use super::Replica;
use super::follower::{FollowerStatus, Gap};
use crate::muc::log::Mark;
use crate::muc::occupant::{Occupant, OccupantSession};
use crate::muc::wire::{Action, Outcome, Reply, shared};

/// Approximate size of one occupant in a position.
const OCCUPANT_BYTES: usize = 64;

type Queued = (Stanza, Millis, Option<MessageId>);

#[derive(Serialize, Deserialize)]
pub struct TransferredFollower {
    #[serde(with = "shared")]
    pub own: Arc<Occupant>,
    queue: Vec<Queued>,
    /// `None` if the follower has left the room, or its backlog exceeded the size limit.
    gap: Option<Gap>,
    after_gap: Vec<Queued>,
    is_out: bool,
    /// In a handover, the last message that can have caused a push notification.
    #[serde(skip)]
    pub notified: Option<Mark>,
}

impl Replica {
    pub fn transfer_out(
        &mut self,
        session: &Session,
        room_left: &mut usize,
    ) -> Option<TransferredFollower> {
        let follower = self
            .followers
            .get_mut(&session.jid)
            .filter(|follower| follower.occupant_session == OccupantSession::of(session))?;
        follower.open_gap(self.view.position(), false);
        let own = follower.own.clone();
        let is_out = follower.is_out();
        let backlog = follower.backlog();
        // A MUC Light room notifies the devices without a connection itself.
        let newest = self.view.state.as_ref().map(|_| self.view.log.newest());
        let notified = (backlog.notified.or(newest))
            .filter(|_| session.is_in_handover() && !self.view.is_light);
        // An idle replica would detach, and the room would remove the occupant before the new node
        // has reported it.
        self.last_used = Instant::now();
        backlog.replace_removed(&self.router);
        let queue = Vec::from(std::mem::take(&mut backlog.queue));
        let after_gap = std::mem::take(&mut backlog.after_gap);
        backlog.status = if is_out {
            FollowerStatus::Out
        } else {
            FollowerStatus::Transferred
        };
        let bytes = queue
            .iter()
            .chain(&after_gap)
            .map(|delivery| delivery.bytes as usize)
            .sum::<usize>()
            + backlog
                .gap
                .as_ref()
                .map_or(0, |gap| gap.position.occupants.len() * OCCUPANT_BYTES);
        let Some(left) = room_left.checked_sub(bytes) else {
            return Some(TransferredFollower {
                own,
                queue: Vec::new(),
                gap: None,
                after_gap: Vec::new(),
                is_out: false,
                notified: None,
            });
        };
        *room_left = left;
        let pack = |all: Vec<Arc<Delivery>>| {
            all.iter()
                .map(|one| (one.stanza.clone(), one.time, one.saved))
                .collect()
        };
        Some(TransferredFollower {
            own,
            queue: pack(queue),
            gap: backlog.gap.clone(),
            after_gap: pack(after_gap),
            is_out,
            notified,
        })
    }

    pub(super) fn resume(&mut self, session: Arc<Session>, carried: TransferredFollower) {
        let unpack = |(stanza, time, saved): Queued| {
            let mut delivery = self.view.delivery(stanza, time);
            delivery.saved = saved;
            delivery.copy = saved.is_none();
            Arc::new(delivery)
        };
        let queues = (
            carried.queue.into_iter().map(unpack).collect(),
            carried.after_gap.into_iter().map(unpack).collect(),
        );
        let occupant_session = OccupantSession::of(&session);
        // A transfer that was applied late can arrive after the client has joined on a new session.
        let known = self.followers.get(&session.jid).filter(|it| !it.is_out());
        let known = known.and_then(|it| it.occupant_session.session());
        if known.is_some_and(|it| self.router.peers().is_at(&session.jid, it)) {
            return;
        }
        // Otherwise inform the room of the new session, because only that can leave the room.
        self.request(occupant_session.clone(), Action::Resume);
        let Some(follower) = self.add_follower(&occupant_session, &carried.own) else {
            return self.request(occupant_session, Action::Drop);
        };
        let backlog = follower.backlog();
        (backlog.queue, backlog.after_gap) = queues;
        backlog.gap = carried.gap;
        backlog.notified = carried.notified;
        backlog.status = if carried.is_out {
            FollowerStatus::Out
        } else {
            FollowerStatus::Resuming
        };
        if backlog.gap.is_none() {
            self.drop_follower(occupant_session);
        }
        self.schedule_catch_up();
    }

    /// Completes a resumption. The room's reply is ordered after everything that was sent to the
    /// session's previous node.
    pub(super) fn finish_resume(&mut self, occupant_session: &OccupantSession, outcome: &Outcome) {
        let follower = self
            .followers
            .get_mut(&occupant_session.jid)
            .filter(|follower| {
                follower.occupant_session == *occupant_session
                    && follower.status() == FollowerStatus::Resuming
            });
        match (follower, outcome) {
            (Some(follower), Ok(Reply::Resumed(own))) => {
                (follower.own, follower.backlog().status) = (own.clone(), FollowerStatus::In);
                follower.backlog().removal = None;
                if let Some(notified) = follower.backlog().notified.take() {
                    self.notify_since(notified, Some(&occupant_session.jid));
                }
            }
            (Some(follower), _) => match follower.backlog().removal.take() {
                Some(removal) => follower.dismiss(&removal.0, &removal.1, &self.view),
                None => self.evict_follower(occupant_session),
            },
            (None, _) => {}
        }
        self.schedule_catch_up();
    }

    /// Removes the follower of a session that has ended or moved to another node. Stanzas addressed
    /// only to it since the transfer are forwarded.
    pub fn remove_session(&mut self, session: &Session) {
        if self
            .followers
            .get(&session.jid)
            .is_some_and(|follower| follower.occupant_session == OccupantSession::of(session))
            && let Some(mut backlog) = self
                .remove_follower(&session.jid)
                .and_then(|follower| follower.backlog)
        {
            backlog.close_gap();
            backlog
                .queue
                .into_iter()
                .for_each(|delivery| _ = session.put_if_room(&delivery));
        }
    }
}
