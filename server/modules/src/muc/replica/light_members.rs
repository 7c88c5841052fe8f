//! The members of a MUC Light room on a replica, whose sessions follow the room without joining it.

use std::sync::Arc;

use ahash::HashMap;
use cluster::Presence;
use meerkat_router::observer::is_observer;
use meerkat_router::session::Session;
use tokio::time::Instant;
use xmpp_core::BareJid;

use super::Replica;
use super::follower::FollowerStatus;
use crate::muc::occupant::{Occupant, OccupantSession};
use crate::muc::wire::Position;

impl Replica {
    /// Replaces the members of a MUC Light room, here and in the node's index of memberships.
    pub(super) fn replace_members(&mut self, members: HashMap<BareJid, Arc<Occupant>>) {
        let previous = std::mem::replace(&mut self.members, members);
        for account in previous.keys().chain(self.members.keys()) {
            let is_member = self.members.contains_key(account);
            if is_member != previous.contains_key(account) {
                self.rooms.set_member(account, &self.view.room, is_member);
            }
        }
    }

    /// Adds an available session of a MUC Light member as a follower, at the current position.
    pub fn follow_as_member(&mut self, session: &Session) {
        if session.is_available()
            && let Some(member) = self.members.get(&session.jid.bare()).cloned()
        {
            self.ensure_follower(&OccupantSession::of(session), &member, None);
        }
    }

    /// Adds the available sessions of MUC Light members as followers. MUC Light has no join, so a
    /// session starts following when there is first something to deliver.
    pub(super) fn add_member_followers(&mut self, start: Option<&Position>) {
        let members = std::mem::take(&mut self.members);
        members
            .values()
            .for_each(|member| _ = self.add_followers_for_member(member, start));
        if !members.is_empty() {
            self.last_used = Instant::now();
        }
        self.members = members;
    }

    pub(super) fn add_followers_for_member(
        &mut self,
        member: &Arc<Occupant>,
        start: Option<&Position>,
    ) -> Vec<OccupantSession> {
        let account = member.account();
        let router = &self.router;
        let sessions = router.cluster().find(&account);
        let available = sessions.iter().filter(|entry| {
            entry.session.node == router.node()
                && (entry.presence != Presence::None || is_observer(entry))
        });
        let mut occupant_sessions: Vec<_> = available
            .map(|entry| OccupantSession::new(entry.jid.clone(), Some(entry.session)))
            .collect();
        if self.serves_remote_occupants() && !router.is_served(account.domain()) {
            occupant_sessions.push(OccupantSession::new(account.jid(), None));
        }
        occupant_sessions
            .iter()
            .for_each(|occupant_session| self.ensure_follower(occupant_session, member, start));
        occupant_sessions
    }

    /// Adds a follower for the occupant session unless one exists.
    pub(super) fn ensure_follower(
        &mut self,
        occupant_session: &OccupantSession,
        own: &Arc<Occupant>,
        start: Option<&Position>,
    ) {
        if self.address_of(occupant_session).is_some() {
            return;
        }
        // A member can leave and be added again while its session hibernates. The session still gets
        // what was queued for it, which ends with the notification of its removal.
        let is_light = self.view.is_light;
        let earlier = self
            .followers
            .get_mut(&occupant_session.jid)
            .filter(|it| is_light && it.occupant_session == *occupant_session)
            .filter(|it| it.session.is_some() && !it.has_overflowed())
            .and_then(|it| it.backlog.take());
        let Some(follower) = self.add_follower(occupant_session, own) else {
            return;
        };
        if let Some(mut backlog) = earlier {
            backlog.status = FollowerStatus::In;
            follower.backlog = Some(backlog);
        }
        if start.is_some() {
            follower.open_gap(start.cloned(), true);
        }
    }
}
