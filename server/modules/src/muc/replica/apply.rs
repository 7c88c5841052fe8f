//! Applies the room's entries on a replica. Each entry is delivered to the followers, and then
//! updates the view.

use std::sync::Arc;
use std::time::Duration;

use ahash::{HashMap, HashSet};
use meerkat_base::time::Millis;
use meerkat_router::hooks::{OwnCopies, RoomBatch};
use meerkat_router::removal::Removal;
use meerkat_router::session::Delivery;
use tokio::time::Instant;
use xmpp_core::{Element, Jid, Stanza, Type, ns};

use super::follower::{Follower, FollowerStatus};
use super::view::ReplicaView;
use super::{PING_INTERVAL, Replica};
use crate::muc::link::RETRY;
use crate::muc::log::{Log, Mark, Message};
use crate::muc::occupant::{
    Occupant, OccupantSession, PresenceDetails, PresenceRecipient, delivery,
};
use crate::muc::wire::{Action, Audience, Direct, Entry, Joiner, Position};

/// Number of private messages remembered, so that a retried request is not delivered twice.
const MAX_RECENT_PRIVATE_MESSAGES: usize = 64;
/// How long the replica of a nonexistent room is kept.
const MISSING_ROOM_TTL: Duration = Duration::from_secs(1);

impl Replica {
    pub(super) fn apply_all(&mut self, entries: Vec<Entry>) {
        let mut entries = entries.into_iter().peekable();
        while self.link.is_some()
            && let Some(entry) = entries.next()
        {
            match (entry, &mut self.snapshot) {
                (Entry::Decided(outcome), _) => self.complete_request(*outcome),
                (Entry::Detached, _) => return self.detach(RETRY),
                (Entry::Pong, _) => {}
                (Entry::Synced { floor, start }, _) => {
                    self.apply_snapshot(floor, start.map(|start| *start))
                }
                (entry, Some(snapshot)) => snapshot.push(entry),
                (Entry::Message(first), _) => {
                    // Consecutive messages enter a mailbox together, so that they are sent in one
                    // write.
                    let mut run = vec![first];
                    while let Some(Entry::Message(next)) =
                        entries.next_if(|next| matches!(next, Entry::Message(_)))
                    {
                        run.push(next);
                    }
                    self.apply_messages(run);
                }
                (Entry::State(state), _) => self.view.set_state(state),
                (Entry::Present { occupant, .. }, _) if self.view.is_light => {
                    let account = occupant.account();
                    self.rooms.set_member(&account, &self.view.room, true);
                    self.members.insert(account, occupant);
                }
                (
                    Entry::Present {
                        occupant,
                        note,
                        joiner,
                    },
                    _,
                ) => self.apply_presence(occupant, note.as_deref(), joiner),
                (Entry::Left { occupant, note }, _) => self.apply_leave(&occupant, &note),
                (Entry::Retracted(tombstone), _) => self.apply_tombstone(&tombstone),
                (Entry::Notice(audience, stanza), _) => self.apply_notice(audience, *stanza),
                (Entry::Direct(direct), _) => self.apply_direct(*direct),
                (Entry::Unconfirmed(_), None) => {}
            }
        }
    }

    fn apply_messages(&mut self, messages: Vec<Arc<Message>>) {
        self.add_member_followers(None);
        let deliveries: Vec<_> = messages
            .iter()
            .map(|message| Arc::new(self.view.delivery(message.stanza.clone(), message.time)))
            .collect();
        let mut copies = self.run_delivered_hooks(&messages, &deliveries);
        for follower in self.followers.values_mut() {
            let session = follower.session.as_ref().filter(|_| !copies.is_empty());
            let own =
                session
                    .and_then(|session| copies.remove(&session.id))
                    .map(|(index, copy)| {
                        let mut own = deliveries.clone();
                        own[index] = copy;
                        own
                    });
            let all = own.as_ref().unwrap_or(&deliveries);
            let shown: Option<Vec<_>> = follower.blocked_authors(&self.view).map(|blocked| {
                let shown = all
                    .iter()
                    .zip(&messages)
                    .filter(|(_, message)| !blocked.hides(message));
                shown.map(|(delivery, _)| delivery.clone()).collect()
            });
            self.catch_up.has_backlogs |=
                follower.deliver(shown.as_ref().unwrap_or(all), &self.view, &self.router);
        }
        messages
            .into_iter()
            .for_each(|message| self.view.log.push(message));
    }

    /// Records the removal before the room's announcement of it is delivered. The room's node command
    /// may arrive later.
    fn apply_tombstone(&mut self, tombstone: &Arc<Message>) {
        self.view.log.replace(tombstone);
        if let Some(removal) = Removal::of(tombstone.mark.id(), &tombstone.stanza, &self.router) {
            self.router.record_removal(&removal);
        }
        // A hibernating follower's queue may outlast the node's memory of the removal.
        let followers = self.followers.values_mut();
        for backlog in followers.filter_map(|follower| follower.backlog.as_mut()) {
            backlog.replace_removed(&self.router);
        }
    }

    fn run_delivered_hooks(
        &self,
        messages: &[Arc<Message>],
        deliveries: &[Arc<Delivery>],
    ) -> OwnCopies {
        let senders: Vec<&Jid> = messages.iter().map(|message| &message.sender).collect();
        let batch = RoomBatch {
            room: &self.view.room,
            deliveries,
            senders: &senders,
            is_non_anonymous: self.view.is_non_anonymous(),
        };
        let mut copies = OwnCopies::default();
        for (_, hook) in &self.router.modules().delivered {
            // MUC Light has no occupants, so the room itself notifies all devices that are not
            // connected.
            let watched = self.followers.values().filter(|follower| {
                !self.view.is_light
                    || (!follower.is_hibernating() && follower.is_within_reach(&self.router))
            });
            hook.on_room_delivery(
                &batch,
                &mut watched.filter_map(Follower::reader),
                &mut copies,
                &self.router,
            );
        }
        copies
    }

    fn apply_notice(&mut self, audience: Audience, stanza: Stanza) {
        self.add_member_followers(None);
        // The subject belongs to the room, whoever has set it.
        let author = stanza
            .from
            .as_ref()
            .filter(|_| !stanza.payload.has("subject", ns::CLIENT))
            .and_then(|from| self.view.occupants().get(from))
            .map(|occupant| occupant.account().jid());
        let notice = [Arc::new(self.view.delivery(stanza, self.router.now()))];
        for follower in self.followers.values_mut() {
            if let Some(author) = &author
                && let Some(blocked) = follower.blocked_authors(&self.view)
                && blocked.hides_stanza(&notice[0].stanza, author)
            {
                continue;
            }
            if audience == Audience::All
                || follower
                    .own
                    .affiliation
                    .may_read_lists(self.view.is_non_anonymous())
            {
                self.catch_up.has_backlogs |= follower.deliver(&notice, &self.view, &self.router);
            }
        }
    }

    fn apply_direct(&mut self, direct: Direct) {
        let is_retry = direct
            .request
            .is_some_and(|request| self.private.contains(&request));
        self.private.truncate(MAX_RECENT_PRIVATE_MESSAGES);
        direct
            .request
            .into_iter()
            .for_each(|request| self.private.push_front(request));
        let mut delivery = self.view.delivery(direct.stanza, self.router.now());
        delivery.saved = direct.saved;
        delivery.copy = direct.saved.is_none();
        let delivery = Arc::new(delivery);
        let addresses = match direct
            .to
            .first()
            .and_then(|member| self.members.get(&member.bare()))
            .cloned()
        {
            Some(member) => self
                .add_followers_for_member(&member, None)
                .into_iter()
                .map(|occupant_session| occupant_session.jid)
                .collect(),
            None => direct.to,
        };
        for address in addresses {
            let Some(follower) = self
                .followers
                .get_mut(&address)
                .filter(|follower| !follower.is_out())
            else {
                continue;
            };
            match (&follower.session, direct.saved) {
                (Some(session), Some(id)) if is_retry => {
                    self.router.store().acknowledged(session.account, id)
                }
                _ if is_retry => {}
                _ => follower.deliver_direct(&delivery, &self.router),
            }
            self.catch_up.has_backlogs |= follower.backlog.is_some();
            if follower.has_overflowed() {
                let occupant_session = follower.occupant_session.clone();
                self.drop_follower(occupant_session);
            }
        }
    }

    fn apply_presence(
        &mut self,
        occupant: Arc<Occupant>,
        note: Option<&PresenceDetails>,
        joiner: Option<Box<Joiner>>,
    ) {
        let was_visible = self.view.occupants().contains_key(&occupant.address);
        let plain = PresenceDetails::default();
        if occupant.is_visible || was_visible {
            self.broadcast_presence(
                &occupant,
                if occupant.is_visible {
                    Type::None
                } else {
                    Type::Unavailable
                },
                note,
            );
        }
        for occupant_session in occupant.occupant_sessions().filter(|occupant_session| {
            joiner
                .as_ref()
                .is_none_or(|joiner| joiner.occupant_session != **occupant_session)
        }) {
            if let Some(follower) = self
                .followers
                .get_mut(&occupant_session.jid)
                .filter(|follower| !follower.is_out())
            {
                let own = delivery(occupant.presence(
                    Type::None,
                    note.unwrap_or(&plain),
                    PresenceRecipient::Own,
                ));
                let stanzas = [
                    vec![own],
                    self.view.presences_with_real_jids(&follower.own, &occupant),
                ]
                .concat();
                self.catch_up.has_backlogs |= follower.deliver(&stanzas, &self.view, &self.router);
                follower.own = occupant.clone();
            }
        }
        if occupant.is_visible {
            self.view
                .occupants_mut()
                .insert(occupant.address.clone(), occupant.clone());
        } else if was_visible {
            self.view.occupants_mut().remove(&occupant.address);
        }
        joiner
            .into_iter()
            .for_each(|joiner| self.send_join_sequence(&occupant, *joiner));
    }

    /// Sends the join sequence of XEP-0045 section 7.1: presence of other occupants, self-presence,
    /// history and subject.
    fn send_join_sequence(&mut self, own: &Arc<Occupant>, joiner: Joiner) {
        let sees_real_jids = self.view.shows_real_jids_to(own);
        let others = self
            .view
            .occupants()
            .values()
            .filter(|other| other.address != own.address);
        let mut stanzas: Vec<_> = joiner.before.into_iter().map(delivery).collect();
        stanzas.extend(others.map(|other| self.view.presence_for_others(other, sees_real_jids)));
        stanzas.push(delivery(own.presence(
            Type::None,
            &joiner.own,
            PresenceRecipient::Own,
        )));
        stanzas.extend(joiner.history.into_iter().map(delivery));
        stanzas.extend(self.subject_for(&joiner.occupant_session).map(delivery));
        let router = self.router.clone();
        let Some(follower) = self.add_follower(&joiner.occupant_session, own) else {
            return self.request(joiner.occupant_session, Action::Drop);
        };
        follower.backlog().queue.extend(stanzas);
        follower.drain(&router);
        if follower.backlog.is_some() {
            self.schedule_catch_up();
        }
    }

    /// Returns the subject for a joining session. A client waits for it (XEP-0045 section 7.2.15), so
    /// a subject from a blocked nick is replaced with an empty one.
    fn subject_for(&self, joiner: &OccupantSession) -> Option<Stanza> {
        let subject = &self.view.state.as_ref()?.subject;
        let session = joiner
            .session()
            .and_then(|id| self.router.local_sessions().find(id));
        Some(if session.is_some_and(|session| session.denies(subject)) {
            Stanza::message(Type::Groupchat)
                .with_from(self.view.room.jid())
                .with_child(&Element::new("subject", ns::CLIENT))
        } else {
            subject.clone()
        })
    }

    fn apply_leave(&mut self, occupant: &Occupant, note: &PresenceDetails) {
        if self.members.remove(&occupant.account()).is_some() {
            self.rooms
                .set_member(&occupant.account(), &self.view.room, false);
            let own = self
                .followers
                .values_mut()
                .filter(|follower| follower.own.address == occupant.address);
            own.for_each(|follower| follower.dismiss(occupant, note, &self.view));
            return self.schedule_catch_up();
        }
        if occupant.is_visible {
            self.broadcast_presence(occupant, Type::Unavailable, Some(note));
        }
        for occupant_session in occupant.occupant_sessions() {
            let Some(follower) = self
                .followers
                .get_mut(&occupant_session.jid)
                .filter(|follower| !follower.is_out())
            else {
                continue;
            };
            if note.new_nick.is_some() {
                let own =
                    delivery(occupant.presence(Type::Unavailable, note, PresenceRecipient::Own));
                self.catch_up.has_backlogs |= follower.deliver(&[own], &self.view, &self.router);
            } else if follower.status() == FollowerStatus::Resuming {
                follower.backlog().removal = Some(Box::new((occupant.clone(), note.clone())));
            } else if follower.status() != FollowerStatus::Transferred {
                follower.dismiss(occupant, note, &self.view);
                follower.drain(&self.router);
                if follower.backlog().queue.is_empty() {
                    _ = self.remove_follower(&occupant_session.jid)
                } else {
                    self.schedule_catch_up()
                }
            }
        }
        if occupant.is_visible {
            self.view.occupants_mut().remove(&occupant.address);
        }
    }

    fn broadcast_presence(
        &mut self,
        occupant: &Occupant,
        type_: Type,
        note: Option<&PresenceDetails>,
    ) {
        let view = &self.view;
        let mut forms: [Option<[Arc<Delivery>; 1]>; 2] = [None, None];
        for follower in self.followers.values_mut().filter(|follower| {
            occupant
                .occupant_sessions()
                .all(|occupant_session| occupant_session.jid != follower.occupant_session.jid)
        }) {
            let sees_real_jids = view.shows_real_jids_to(&follower.own);
            let form =
                forms[usize::from(sees_real_jids)].get_or_insert_with(|| match (type_, note) {
                    (Type::None, None) => [view.presence_for_others(occupant, sees_real_jids)],
                    _ => [delivery(occupant.presence(
                        type_,
                        note.unwrap_or(&PresenceDetails::default()),
                        PresenceRecipient::Other { sees_real_jids },
                    ))],
                });
            self.catch_up.has_backlogs |= follower.deliver(form, view, &self.router);
        }
    }

    /// Replaces the view with a snapshot. Every follower opens a gap at the old view, and catches
    /// up to the new one.
    fn apply_snapshot(&mut self, floor: Mark, start: Option<Position>) {
        let before = self.view.position();
        let mut joined = HashMap::default();
        let mut unconfirmed = Vec::new();
        self.view = ReplicaView::new(self.view.room.clone(), self.view.is_light);
        self.view.log = Log::starting_after(floor);
        for entry in self.snapshot.take().unwrap_or_default() {
            match entry {
                Entry::State(state) => self.view.state = Some(state),
                Entry::Message(message) => self.view.log.push(message),
                Entry::Unconfirmed(positions) => unconfirmed = positions,
                Entry::Present { occupant, .. } => {
                    joined.extend(occupant.occupant_sessions().map(|occupant_session| {
                        (
                            occupant_session.jid.clone(),
                            (occupant_session.clone(), occupant.clone()),
                        )
                    }));
                    if occupant.is_visible {
                        self.view
                            .occupants_mut()
                            .insert(occupant.address.clone(), occupant);
                    }
                }
                _ => {}
            }
        }
        self.view.is_missing = self.view.state.is_none();
        self.link_due = Instant::now()
            + if self.view.is_missing {
                MISSING_ROOM_TTL
            } else {
                PING_INTERVAL
            };
        let serves_remote_occupants = self.serves_remote_occupants();
        let epoch = |position: &Option<Position>| {
            position.as_ref().map(|position| position.state.fence.epoch)
        };
        // A later epoch means that another node has served the remote occupants in the meantime.
        let keeps_remote_occupants = serves_remote_occupants && epoch(&start) <= epoch(&before);
        self.remove_followers(|follower| {
            follower.session.is_none() && !keeps_remote_occupants && !follower.is_out()
        });
        for follower in self
            .followers
            .values_mut()
            .filter(|follower| follower.status() == FollowerStatus::In)
        {
            follower.open_gap(before.clone(), true);
            let found = if self.view.is_light {
                joined.get(&follower.occupant_session.jid.to_bare())
            } else {
                joined
                    .get(&follower.occupant_session.jid)
                    .filter(|(occupant_session, _)| *occupant_session == follower.occupant_session)
            };
            match found {
                Some((_, own)) => follower.own = own.clone(),
                None => follower.dismiss(
                    &follower.own.clone(),
                    &PresenceDetails::with_code(333),
                    &self.view,
                ),
            }
        }
        if let Some(before) = before.as_ref().filter(|_| !self.view.is_light) {
            self.notify_since(before.mark, None);
        }
        if self.view.is_light {
            let members = joined
                .into_values()
                .map(|(occupant_session, member)| (occupant_session.jid.bare(), member));
            self.replace_members(members.collect());
            let known: HashSet<_> = self.followers.keys().cloned().collect();
            self.add_member_followers(before.as_ref().or(start.as_ref()));
            if before.is_none() {
                self.rewind_to_unconfirmed(&unconfirmed, &known);
            }
        } else if serves_remote_occupants {
            joined
                .values()
                .filter(|(occupant_session, _)| occupant_session.session().is_none())
                .for_each(|(occupant_session, own)| {
                    self.ensure_follower(occupant_session, own, start.as_ref())
                });
        }
        self.schedule_catch_up();
    }

    /// Moves each follower that is not in `known` back to the first unconfirmed message that was
    /// published after its session was opened.
    fn rewind_to_unconfirmed(&mut self, unconfirmed: &[(Millis, Mark)], known: &HashSet<Jid>) {
        let now = self.router.now();
        for (jid, follower) in &mut self.followers {
            let session = follower.session.as_ref().filter(|_| !known.contains(jid));
            let Some(&(_, mark)) = session.and_then(|session| {
                let mut positions = unconfirmed.iter();
                positions.find(|(age, _)| session.opened + age <= now)
            }) else {
                continue;
            };
            follower.open_gap(self.view.position(), true);
            if let Some(gap) = &mut follower.backlog().gap {
                gap.position.mark = gap.position.mark.min(mark);
            }
        }
    }

    pub(super) fn serves_remote_occupants(&self) -> bool {
        self.link
            .as_ref()
            .is_some_and(|link| link.node == self.router.node())
    }

    /// Adds a follower, replacing any earlier one with the same JID. Returns `None` if the session
    /// has ended.
    pub(super) fn add_follower(
        &mut self,
        occupant_session: &OccupantSession,
        own: &Arc<Occupant>,
    ) -> Option<&mut Follower> {
        self.remove_follower(&occupant_session.jid);
        let mut session = None;
        if let Some(id) = occupant_session.session() {
            // Register first, so that a concurrent session end either finds the room or is detected
            // below.
            self.rooms.set_followed(id, &self.view.room, true);
            session = self
                .router
                .local_sessions()
                .find(id)
                .filter(|session| session.ended().is_none());
            if session.is_none() {
                self.rooms.set_followed(id, &self.view.room, false);
                return None;
            }
        }
        Some(
            self.followers
                .entry(occupant_session.jid.clone())
                .or_insert(Follower {
                    occupant_session: occupant_session.clone(),
                    session,
                    own: own.clone(),
                    backlog: None,
                }),
        )
    }

    pub(super) fn remove_follower(&mut self, address: &Jid) -> Option<Follower> {
        let follower = self.followers.remove(address)?;
        follower
            .occupant_session
            .session()
            .into_iter()
            .for_each(|id| self.rooms.set_followed(id, &self.view.room, false));
        Some(follower)
    }

    pub(super) fn remove_followers(&mut self, predicate: impl Fn(&Follower) -> bool) {
        for (_, follower) in self.followers.extract_if(|_, follower| predicate(follower)) {
            follower
                .occupant_session
                .session()
                .into_iter()
                .for_each(|id| self.rooms.set_followed(id, &self.view.room, false));
        }
    }

    /// Notifies a follower that it was removed for a technical reason (XEP-0045 section 11.1).
    pub(super) fn evict_follower(&mut self, occupant_session: &OccupantSession) {
        if let Some(follower) = self
            .followers
            .get_mut(&occupant_session.jid)
            .filter(|follower| follower.occupant_session == *occupant_session && !follower.is_out())
        {
            follower.dismiss(
                &follower.own.clone(),
                &PresenceDetails::with_code(333),
                &self.view,
            );
            self.schedule_catch_up();
        }
    }

    /// Removes a follower like `evict_follower`, and also notifies the room.
    pub(super) fn drop_follower(&mut self, occupant_session: OccupantSession) {
        self.evict_follower(&occupant_session);
        self.request(occupant_session, Action::Drop);
    }
}
