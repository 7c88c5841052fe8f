//! A follower: a local session or a remote occupant that receives a room's stanzas. A slow follower
//! never blocks the room (delivery: room-followers).
//!
//! ```text
//!        recipient is full          queue has grown by QUEUE_BYTES
//! Live -------------------> queue --------------------------------> queue, then a gap
//!      <-------------------       <--------------------------------
//!         queue is empty            queue is empty: refilled with
//!                                   the missed stanzas (catch_up.rs)
//! ```

use std::collections::VecDeque;
use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::hooks::RoomReader;
use meerkat_router::session::{Delivery, Session};
use serde::{Deserialize, Serialize};
use tokio::time::Instant;
use xmpp_core::{Kind, Stanza, Type};

use super::view::ReplicaView;
use crate::muc::affiliation::Role;
use crate::muc::blocked::BlockedAuthors;
use crate::muc::log::Mark;
use crate::muc::occupant::{
    Occupant, OccupantSession, PresenceDetails, PresenceRecipient, delivery,
};
use crate::muc::wire::{Position, shared};

const QUEUE_BYTES: usize = 64 << 10;
/// Limit on queued stanzas addressed to one follower, which catch-up cannot reconstruct. A follower
/// that exceeds it is removed from the room.
const DIRECT_BYTES: usize = 1 << 20;
/// Maximum number of stanzas for one remote occupant that are handed to a route at a time.
const REMOTE_OCCUPANT_BURST: usize = 256;

pub struct Follower {
    pub occupant_session: OccupantSession,
    /// `None` for a remote occupant.
    pub session: Option<Arc<Session>>,
    pub own: Arc<Occupant>,
    pub backlog: Option<Box<Backlog>>,
}

pub struct Backlog {
    pub queue: VecDeque<Arc<Delivery>>,
    /// Bytes enqueued minus bytes dequeued.
    growth: usize,
    pub gap: Option<Gap>,
    /// Stanzas addressed only to this follower that arrived during the gap.
    pub after_gap: Vec<Arc<Delivery>>,
    pub status: FollowerStatus,
    /// When the follower last accepted a stanza.
    pub last_progress: Instant,
    /// Set until the room has confirmed a handover: the last message for which the previous node
    /// called the *delivered* hooks.
    pub notified: Option<Mark>,
    /// A removal that arrived while the follower was resuming. It may be from before the session
    /// joined, so it counts only if the room does not confirm the resumption.
    pub removal: Option<Box<(Occupant, PresenceDetails)>>,
}

/// The point from which a follower has missed stanzas.
#[derive(Clone, Serialize, Deserialize)]
pub struct Gap {
    pub position: Position,
    #[serde(with = "shared")]
    pub own: Arc<Occupant>,
    /// Whether the gap began with a link failure between nodes. Occupants that are gone afterwards
    /// did not leave voluntarily.
    pub is_link_failure: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum FollowerStatus {
    In,
    /// The session was transferred from another node, whose replica may have been ahead of this
    /// one.
    Resuming,
    /// The backlog was handed over to the session's new node.
    Transferred,
    /// The follower has left the room. Its queue ends with its final presence.
    Out,
}

impl Follower {
    pub fn backlog(&mut self) -> &mut Backlog {
        self.backlog.get_or_insert_with(|| {
            Box::new(Backlog {
                queue: Default::default(),
                growth: 0,
                gap: None,
                after_gap: Default::default(),
                status: FollowerStatus::In,
                last_progress: Instant::now(),
                notified: None,
                removal: None,
            })
        })
    }

    pub fn status(&self) -> FollowerStatus {
        self.backlog
            .as_ref()
            .map_or(FollowerStatus::In, |backlog| backlog.status)
    }

    pub fn gap(&self) -> Option<&Gap> {
        self.backlog.as_ref()?.gap.as_ref()
    }

    pub fn is_out(&self) -> bool {
        self.status() == FollowerStatus::Out
    }

    pub fn has_ended(&self) -> bool {
        self.session
            .as_ref()
            .is_some_and(|session| session.ended().is_some())
    }

    /// Returns whether the replica's report includes this follower. Remote occupants are omitted,
    /// because the room loads them from the store.
    pub fn is_reported(&self) -> bool {
        self.session.is_some() && !self.is_out() && !self.has_ended()
    }

    pub fn is_hibernating(&self) -> bool {
        self.session
            .as_ref()
            .is_some_and(|session| session.control.is_hibernating())
    }

    /// Delivers stanzas that catch-up could reconstruct. `view` is the state of the room before
    /// them. Returns whether the follower has a backlog.
    pub fn deliver(
        &mut self,
        deliveries: &[Arc<Delivery>],
        view: &ReplicaView,
        router: &Arc<Router>,
    ) -> bool {
        match &self.backlog {
            Some(backlog) if backlog.gap.is_some() || backlog.status == FollowerStatus::Out => {}
            Some(backlog) if backlog.growth > QUEUE_BYTES => self.open_gap(view.position(), false),
            _ => self.enqueue(deliveries, router),
        }
        self.backlog.is_some()
    }

    pub fn deliver_direct(&mut self, delivery: &Arc<Delivery>, router: &Arc<Router>) {
        let is_private =
            delivery.stanza.kind == Kind::Message && delivery.stanza.type_ != Type::Groupchat;
        let own = self.reader().filter(|_| is_private).and_then(|reader| {
            let mut hooks = router.modules().delivered.iter();
            hooks.find_map(|(_, hook)| hook.on_private_delivery(reader.session, delivery, router))
        });
        self.enqueue(
            std::slice::from_ref(own.as_ref().unwrap_or(delivery)),
            router,
        );
    }

    /// Returns the follower as passed to the *delivered* hooks. After a session transfer, the new
    /// node is responsible for the session.
    pub fn reader(&self) -> Option<RoomReader<'_>> {
        let session = self.session.as_ref()?;
        let is_responsible = self.backlog.as_ref().is_none_or(|backlog| {
            backlog.notified.is_none()
                && !matches!(
                    backlog.status,
                    FollowerStatus::Out | FollowerStatus::Transferred
                )
        });
        is_responsible.then(|| RoomReader {
            session,
            address: &self.own.address,
            occupant_id: &self.own.id,
            is_moderator: self.own.role == Role::Moderator,
        })
    }

    /// Returns the follower's blocks, if they can hide more than `offer` does. That method knows only
    /// a stanza's `from`, which in MUC Light names the real JID.
    pub fn blocked_authors(&self, view: &ReplicaView) -> Option<BlockedAuthors> {
        let has_effect = !view.is_light && view.shows_real_jids_to(&self.own);
        BlockedAuthors::of_session(self.session.as_ref().filter(|_| has_effect)?, true)
    }

    fn enqueue(&mut self, deliveries: &[Arc<Delivery>], router: &Arc<Router>) {
        let rest = if self.backlog.is_none() {
            &deliveries[self.offer(deliveries, router)..]
        } else {
            deliveries
        };
        if !rest.is_empty() {
            let backlog = self.backlog();
            backlog.growth += bytes(rest);
            match backlog.gap {
                Some(_) => backlog.after_gap.extend_from_slice(rest),
                None => backlog.queue.extend(rest.iter().cloned()),
            }
        }
    }

    pub fn has_overflowed(&self) -> bool {
        self.backlog.as_ref().is_some_and(|backlog| {
            backlog.growth > 2 * DIRECT_BYTES || bytes(&backlog.after_gap) > DIRECT_BYTES
        })
    }

    /// Opens a gap. Until it is closed, stanzas that catch-up can reconstruct are not queued.
    pub fn open_gap(&mut self, position: Option<Position>, is_link_failure: bool) {
        if self.gap().is_none() && !self.is_out() {
            self.backlog().gap = position.map(|position| Gap {
                position,
                own: self.own.clone(),
                is_link_failure,
            });
        }
    }

    /// Queues the follower's final unavailable presence, under the nick that its client last saw.
    /// MUC Light has no presence, so none is queued there.
    pub fn dismiss(&mut self, occupant: &Occupant, note: &PresenceDetails, view: &ReplicaView) {
        let address = self
            .gap()
            .map_or(&self.own.address, |gap| &gap.own.address)
            .clone();
        let unavailable = occupant
            .presence(Type::Unavailable, note, PresenceRecipient::Own)
            .with_from(address);
        let backlog = self.backlog();
        backlog.close_gap();
        backlog
            .queue
            .extend((!view.is_light).then(|| delivery(unavailable)));
        backlog.status = FollowerStatus::Out;
    }

    /// Delivers as much of the queue as the follower accepts. Returns whether it accepted anything.
    pub fn drain(&mut self, router: &Arc<Router>) -> bool {
        let Some(mut backlog) = self.backlog.take() else {
            return false;
        };
        let taken = self.offer(backlog.queue.make_contiguous(), router);
        if taken > 0 {
            let left: usize = backlog
                .queue
                .drain(..taken)
                .map(|delivery| delivery.bytes as usize)
                .sum();
            backlog.growth = backlog.growth.saturating_sub(left);
            backlog.last_progress = Instant::now();
        }
        let is_live = backlog.queue.is_empty()
            && backlog.gap.is_none()
            && backlog.status == FollowerStatus::In;
        self.backlog = (!is_live).then_some(backlog);
        taken > 0
    }

    /// Returns whether the room may reach the follower. A MUC Light member stays a member if not.
    #[inline]
    pub fn is_within_reach(&self, router: &Router) -> bool {
        router.reaches(&self.own.address, &self.occupant_session.jid, None)
    }

    /// Offers stanzas in order, and returns how many were accepted.
    fn offer(&self, deliveries: &[Arc<Delivery>], router: &Arc<Router>) -> usize {
        if self.is_within_reach(router) {
            return self.offer_within_reach(deliveries, router);
        }
        let is_removal = |stanza: &Stanza| {
            stanza.type_ == Type::Unavailable && stanza.from.as_ref() == Some(&self.own.address)
        };
        deliveries
            .chunks(1)
            .take_while(|one| {
                !is_removal(&one[0].stanza) || self.offer_within_reach(one, router) == 1
            })
            .count()
    }

    fn offer_within_reach(&self, deliveries: &[Arc<Delivery>], router: &Arc<Router>) -> usize {
        let Some(session) = &self.session else {
            return self.offer_to_remote_occupant(deliveries, router);
        };
        if session.control.is_hibernating() {
            return 0;
        }
        if session
            .info
            .load()
            .as_deref()
            .is_none_or(|account| account.blocked.is_empty())
        {
            return session.offer(deliveries);
        }
        // The occupant's own presence confirms that it has joined or left, even in a blocked room.
        let is_hidden = |stanza: &Stanza| {
            stanza.from.as_ref() != Some(&self.own.address) && session.denies(stanza)
        };
        deliveries
            .chunks(1)
            .take_while(|one| is_hidden(&one[0].stanza) || session.offer(one) == 1)
            .count()
    }

    fn offer_to_remote_occupant(
        &self,
        deliveries: &[Arc<Delivery>],
        router: &Arc<Router>,
    ) -> usize {
        if router.federation().is_route_stalled(
            self.own.address.domain(),
            self.occupant_session.jid.domain(),
        ) {
            return 0;
        }
        let is_taken = |shared: &&Arc<Delivery>| {
            let mut own = Delivery::new(
                shared
                    .stanza
                    .clone()
                    .with_to(self.occupant_session.jid.clone()),
                router.now(),
            );
            own.addressing = shared.addressing;
            router.federation().send(&Arc::new(own)).is_ok()
        };
        deliveries
            .iter()
            .take(REMOTE_OCCUPANT_BURST)
            .take_while(is_taken)
            .count()
    }
}

impl Backlog {
    pub fn replace_removed(&mut self, router: &Router) {
        let deliveries = self.queue.iter_mut().chain(&mut self.after_gap);
        deliveries.for_each(|delivery| router.replace_if_removed(delivery));
    }

    pub fn close_gap(&mut self) {
        self.gap = None;
        self.queue.extend(std::mem::take(&mut self.after_gap));
    }
}

fn bytes(deliveries: &[Arc<Delivery>]) -> usize {
    deliveries
        .iter()
        .map(|delivery| delivery.bytes as usize)
        .sum()
}
