//! Tracks the nodes that have a replica of the room: receives their reports, and sends them
//! snapshots and entries.
//!
//! A replica with occupants attaches again by itself, so a room that is not loaded has none, unless
//! it has just moved or been released. A loading room therefore asks the other nodes for reports
//! only within a minute of a change in the cluster or of the release of any room.

use std::sync::Arc;
use std::time::Duration;

use ahash::HashSet;
use cluster::NodeId;
use tokio::time::{Instant, timeout_at};
use xmpp_core::{Element, Jid, Stanza, Type, ns};

use super::{Origin, Room, Tenure};
use crate::muc::link::{Link, Slice, boot_of};
use crate::muc::log::{Log, Mark, Message};
use crate::muc::occupant::{Occupant, OccupantSession, PresenceDetails};
use crate::muc::wire::{
    Direct, Entry, Item, Outcome, Position, RoomPeerMessage, RoomState, ToOwner, ToReplica,
};

/// How long the room waits for the reports of the nodes that it called. The occupants of a node
/// that reports later appear to leave and rejoin. A node reports only once its session table has
/// the new owner, and may lag this much while it is in service.
const REPORT_TIMEOUT: Duration = Duration::from_secs(2);
/// A node whose link is stalled is detached when this many bytes are queued for it in addition to
/// its snapshot.
const UNSENT_BYTES: usize = 8 << 20;
/// Keeps an entry smaller than a slice, even with the longest JIDs.
const RECIPIENTS_PER_ENTRY: usize = 64;

pub struct AttachedReplica {
    pub link: Link<Entry>,
    stage: Stage,
    report: Report,
    /// Whether the room has tracked this node's sessions without interruption. If so, a reported
    /// session that the room lacks was removed, and is not restored.
    is_known: bool,
    snapshot_bytes: usize,
    /// Until this time, a MUC Light replica stays attached even if its node has no members.
    pub kept_until: Option<Instant>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    Reporting,
    /// The report is complete, and the replica is waiting for the room to be claimed.
    Reported,
    Synced,
    /// The replica was instructed to reattach. Its occupants stay in the room.
    Detached,
}

#[derive(Default)]
struct Report {
    occupant_sessions: Vec<(OccupantSession, Arc<Occupant>)>,
    messages: Vec<Arc<Message>>,
    floor: Mark,
    position: Option<Position>,
}

impl AttachedReplica {
    fn detach(&mut self) {
        self.stage = Stage::Detached;
        self.link.clear();
        self.link.push(Entry::Detached);
    }
}

impl Room {
    pub(super) fn receive(&mut self) {
        if self.inbox.take_cluster_change() && self.check_tenure() {
            self.handle_cluster_change();
        }
        for (node, message) in self.inbox.take() {
            match message {
                ToOwner::Slice(slice) => self.receive_slice(node, slice),
                ToOwner::NoReplica(None) => {
                    self.awaited_nodes.retain(|(awaited, _)| *awaited != node)
                }
                ToOwner::NoReplica(Some(token)) => self.remove_replicas(|replica| {
                    (replica.link.node, replica.link.token) == (node, token)
                }),
            }
        }
        if self.tenure == Tenure::Held
            && self
                .replicas
                .iter()
                .any(|replica| replica.stage == Stage::Reported)
            && self.check_tenure()
        {
            self.apply_reports();
        }
    }

    /// Returns false if this task no longer owns the room. Checks the cluster directly, because the
    /// change signal may arrive after other nodes' reports.
    pub(super) fn check_tenure(&mut self) -> bool {
        let router = &self.router;
        let own = self.router.node();
        if self.rooms.is_stopped()
            || self.rooms.reloads() != self.reloads
            || boot_of(own, router) != self.boot
            || router.cluster().owner_node(&self.jid) != own
        {
            self.tenure = Tenure::Ended;
        }
        self.tenure != Tenure::Ended
    }

    fn handle_cluster_change(&mut self) {
        let router = self.router.clone();
        self.remove_replicas(|replica| !replica.link.is_intact(&router));
        let awaited: Vec<NodeId> = self.awaited_nodes.iter().map(|(node, _)| *node).collect();
        for node in awaited {
            self.send_attach_request(node, self.is_light);
        }
    }

    fn receive_slice(&mut self, node: NodeId, slice: Slice<Item>) {
        let origin = (node, slice.token);
        let router = self.router.clone();
        if slice.number == 0 {
            let is_known = self
                .replica_on(node)
                .is_some_and(|replica| replica.is_known && replica.link.is_intact(&router));
            self.replicas.retain(|replica| replica.link.node != node);
            self.requests.retain(|((from, _), _)| *from != node);
            self.replicas.reserve_exact(1);
            self.replicas.push(AttachedReplica {
                link: Link::new(node, slice.token, &router),
                stage: Stage::Reporting,
                report: Report::default(),
                is_known,
                snapshot_bytes: 0,
                kept_until: Some(Room::keep_new_replica_until()),
            });
        }
        let Some(replica) = self
            .replicas
            .iter_mut()
            .find(|replica| (replica.link.node, replica.link.token) == origin)
        else {
            self.rooms.send(
                node,
                &self.jid,
                RoomPeerMessage::ToReplica(ToReplica::Detached(slice.token)),
                &router,
            );
            return;
        };
        if !replica.link.accept(slice.number) || replica.stage == Stage::Detached {
            return replica.detach();
        }
        for item in slice.content {
            match item {
                Item::Joined(occupant_session, occupant) => replica
                    .report
                    .occupant_sessions
                    .push((occupant_session, occupant)),
                Item::Message(message) => replica.report.messages.push(message),
                Item::Reported(position, floor) => {
                    (replica.report.position, replica.report.floor, replica.stage) =
                        (position, floor, Stage::Reported)
                }
                Item::Request(request) => self.requests.push_back((origin, request)),
                Item::KeyedRequest(mut request, key) => {
                    request.key = Some(key);
                    self.requests.push_back((origin, request));
                }
                Item::Ping => replica.link.push(Entry::Pong),
                // A remote occupant may have joined in the meantime. The replica receives it when
                // it reattaches.
                Item::Idle => return self.remove_replicas(|replica| replica.link.node == node),
            }
        }
    }

    /// Detaches the matching replicas, and removes their occupants.
    pub(super) fn remove_replicas(&mut self, predicate: impl Fn(&AttachedReplica) -> bool) {
        let removed: Vec<AttachedReplica> = self
            .replicas
            .extract_if(.., |replica| predicate(replica))
            .collect();
        for AttachedReplica { link, .. } in removed {
            self.rooms.send(
                link.node,
                &self.jid,
                RoomPeerMessage::ToReplica(ToReplica::Detached(link.token)),
                &self.router,
            );
            self.requests.retain(|((from, _), _)| *from != link.node);
            self.remove_matching_sessions(|occupant_session| {
                occupant_session.node() == Some(link.node)
            });
        }
    }

    fn remove_matching_sessions(&mut self, predicate: impl Fn(&OccupantSession) -> bool) {
        let occupant_sessions = self
            .occupants
            .values()
            .flat_map(|occupant| occupant.occupant_sessions());
        let sessions: Vec<Jid> = occupant_sessions
            .filter(|occupant_session| predicate(occupant_session))
            .map(|occupant_session| occupant_session.jid.clone())
            .collect();
        sessions.iter().for_each(|session| {
            self.remove_session(session, None, PresenceDetails::with_code(333))
        });
    }

    /// Requests those of `nodes` that are not attached to attach, and waits for their reports. With
    /// `is_needed`, nodes without a replica create one.
    pub(super) async fn request_attach(&mut self, nodes: &[NodeId], is_needed: bool) {
        self.receive();
        let is_awaited = |room: &Room, node: &NodeId| {
            room.awaited_nodes
                .iter()
                .any(|(awaited, _)| awaited == node)
        };
        let missing: Vec<NodeId> = nodes
            .iter()
            .copied()
            .filter(|node| {
                self.replicas
                    .iter()
                    .all(|replica| replica.link.node != *node)
                    && !is_awaited(self, node)
            })
            .collect();
        for node in &missing {
            self.awaited_nodes.push((*node, self.start()));
            self.send_attach_request(*node, is_needed);
        }
        let has_reported = |room: &Room, node: &NodeId| {
            room.replicas
                .iter()
                .any(|replica| replica.link.node == *node && replica.stage != Stage::Reporting)
        };
        // A node that stops has just given this room up, and may not be declared down yet.
        let can_report = |room: &Room, node: &NodeId| room.router.peers().is_running(*node);
        let deadline = Instant::now() + REPORT_TIMEOUT;
        while (missing.iter().any(|node| {
            is_awaited(self, node) && !has_reported(self, node) && can_report(self, node)
        }) || self
            .replicas
            .iter()
            .any(|replica| replica.stage == Stage::Reporting))
            && timeout_at(deadline, self.inbox.wake.notified())
                .await
                .is_ok()
        {
            self.receive();
        }
    }

    fn send_attach_request(&mut self, node: NodeId, is_needed: bool) {
        let unsent = self.rooms.send(
            node,
            &self.jid,
            RoomPeerMessage::ToReplica(ToReplica::AttachRequest { is_needed }),
            &self.router,
        );
        self.unsent_attach_requests.retain(|(to, _)| *to != node);
        if unsent.is_some() {
            self.unsent_attach_requests.push((node, is_needed));
        }
    }

    /// Repeats the attach requests that a full link refused. A node that is down is asked again
    /// when the cluster changes.
    fn resend_attach_requests(&mut self) {
        for (node, is_needed) in std::mem::take(&mut self.unsent_attach_requests) {
            let is_awaited = self
                .awaited_nodes
                .iter()
                .any(|(awaited, _)| *awaited == node);
            if is_awaited && self.router.cluster().nodes().contains(&node) {
                self.send_attach_request(node, is_needed);
            }
        }
    }

    /// Returns the position of a follower that has received all messages but no presence.
    fn start(&self) -> Option<Position> {
        Some(Position {
            mark: self.log.newest(),
            occupants: Arc::default(),
            state: self.state()?,
        })
    }

    /// Takes over the room after a successful claim. The log continues from the most advanced
    /// replica, and remote occupants catch up from the least advanced one.
    pub(super) fn take_over(&mut self) {
        let router = self.router.clone();
        let number = self.number();
        let reports = self
            .replicas
            .iter()
            .filter_map(|replica| Some((&replica.report, replica.report.position.as_ref()?)));
        let reports = reports.filter(|(_, position)| position.state.fence.room == number);
        if let Some((furthest, _)) = reports
            .clone()
            .max_by_key(|(_, position)| position.mark)
            .filter(|(_, position)| {
                !self.is_archived() && position.mark.saved == self.log.floor.saved
            })
        {
            self.log = Log::starting_after(furthest.floor.max(self.log.floor));
            let floor = self.log.floor;
            furthest
                .messages
                .iter()
                .filter(|message| message.mark > floor)
                .for_each(|message| self.log.push(message.clone()));
        }
        let start = reports
            .map(|(_, position)| position)
            // A replica with an earlier epoch was detached while another node served the remote
            // occupants.
            .min_by_key(|position| (std::cmp::Reverse(position.state.fence.epoch), position.mark))
            .cloned()
            .or_else(|| self.start());
        let has_remote_occupants = !self.occupant_sessions.is_empty();
        if has_remote_occupants && self.replica_on(router.node()).is_none() {
            self.send_attach_request(router.node(), true);
        }
        self.awaited_nodes
            .extend((has_remote_occupants || self.is_light).then_some((router.node(), None)));
        self.awaited_nodes
            .iter_mut()
            .for_each(|(_, begins_at)| begins_at.clone_from(&start));
        self.apply_reports();
    }

    /// Applies all complete reports, and only then sends the snapshots.
    fn apply_reports(&mut self) {
        let reported = self
            .replicas
            .iter_mut()
            .filter(|replica| replica.stage == Stage::Reported);
        let reports: Vec<_> = reported
            .map(|replica| {
                (
                    replica.link.node,
                    replica.is_known,
                    std::mem::take(&mut replica.report),
                )
            })
            .collect();
        for (node, is_known, report) in &reports {
            let fences = report
                .position
                .as_ref()
                .map(|position| position.state.fence)
                .zip(self.fence)
                .filter(|(theirs, own)| theirs.room == own.room);
            if fences.is_some_and(|(theirs, own)| theirs.epoch > own.epoch) {
                self.tenure = Tenure::Ended;
                return;
            }
            let sessions: HashSet<_> = report
                .occupant_sessions
                .iter()
                .map(|(occupant_session, _)| occupant_session.session())
                .collect();
            self.remove_matching_sessions(|occupant_session| {
                occupant_session.node() == Some(*node)
                    && !sessions.contains(&occupant_session.session())
            });
            // The occupants of an unreachable node cannot be kicked, so they must not return to a
            // room whose password has changed in the meantime.
            let needs_password = !self.record.config.password.is_empty()
                && report.position.as_ref().is_some_and(|position| {
                    position.state.config_version < self.record.password_version
                });
            for (occupant_session, occupant) in report
                .occupant_sessions
                .iter()
                .filter(|_| !is_known && fences.is_some() && !needs_password)
            {
                let (_, presence) = occupant
                    .sessions
                    .iter()
                    .find(|(own, _)| own.jid == occupant_session.jid)
                    .unwrap_or(occupant.newest());
                self.restore(
                    occupant_session,
                    presence,
                    &occupant.address,
                    Some(occupant),
                    occupant.role,
                );
            }
        }
        reports
            .iter()
            .for_each(|(node, ..)| self.send_snapshot(*node));
    }

    fn send_snapshot(&mut self, node: NodeId) {
        let start = self
            .awaited_nodes
            .extract_if(.., |(awaited, _)| *awaited == node)
            .last()
            .and_then(|(_, start)| start);
        let present = |occupant| Entry::Present {
            occupant,
            note: None,
            joiner: None,
        };
        let mut entries: Vec<Entry> = self.state().map(Entry::State).into_iter().collect();
        entries.extend(
            self.occupants
                .values()
                .cloned()
                .chain(self.light_members())
                .map(present),
        );
        entries.extend(self.log.messages.iter().cloned().map(Entry::Message));
        entries.extend(self.unconfirmed_entry());
        entries.push(Entry::Synced {
            floor: self.log.floor,
            start: start.map(Box::new),
        });
        let Some(replica) = self.replica_on(node) else {
            return;
        };
        entries
            .into_iter()
            .for_each(|entry| replica.link.push(entry));
        replica.stage = Stage::Synced;
        replica.is_known = true;
        replica.snapshot_bytes = replica.link.unsent_bytes;
    }

    pub(super) fn state(&self) -> Option<Arc<RoomState>> {
        let no_subject = || {
            self.own_message(Type::Groupchat)
                .with_child(&Element::new("subject", ns::CLIENT))
        };
        Some(Arc::new(RoomState {
            fence: self.fence.filter(|_| self.exists())?,
            is_non_anonymous: self.record.config.non_anonymous,
            is_archived: self.is_archived(),
            history: self.record.config.history,
            config_version: self.record.config_version,
            subject: self.record.subject.clone().unwrap_or_else(no_subject),
        }))
    }

    pub(super) fn replica_on(&mut self, node: NodeId) -> Option<&mut AttachedReplica> {
        self.replicas
            .iter_mut()
            .find(|replica| replica.link.node == node)
    }

    /// Returns the node that serves an occupant session. The owner node serves remote occupants.
    pub(super) fn serving_node(&self, occupant_session: &OccupantSession) -> NodeId {
        occupant_session.node().unwrap_or(self.router.node())
    }

    pub(super) fn publish(&mut self, entry: Entry) {
        self.publish_each(|_| Some(entry.clone()));
    }

    pub(super) fn publish_state(&mut self) {
        self.state()
            .into_iter()
            .for_each(|state| self.publish(Entry::State(state)));
    }

    pub(super) fn publish_each(&mut self, mut entry_for: impl FnMut(NodeId) -> Option<Entry>) {
        for replica in self
            .replicas
            .iter_mut()
            .filter(|replica| replica.stage == Stage::Synced)
        {
            entry_for(replica.link.node)
                .into_iter()
                .for_each(|entry| replica.link.push(entry));
        }
    }

    /// Sends a stanza to all sessions of an occupant.
    pub(super) fn send_direct(&mut self, occupant: &Occupant, direct: &Direct) {
        let occupant_sessions: Vec<_> = occupant
            .occupant_sessions()
            .map(|occupant_session| (self.serving_node(occupant_session), &occupant_session.jid))
            .collect();
        self.publish_each(|node| {
            let to: Vec<Jid> = occupant_sessions
                .iter()
                .filter(|(replica, _)| *replica == node)
                .map(|(_, jid)| (*jid).clone())
                .collect();
            (!to.is_empty()).then(|| {
                Entry::Direct(Box::new(Direct {
                    to,
                    ..direct.clone()
                }))
            })
        });
    }

    /// Sends a stanza to every session in the room. Unlike a notice, it also reaches a follower
    /// that is catching up, such as a phone that has been hibernating for a long time.
    pub(super) fn send_to_all(&mut self, stanza: &Stanza) {
        let occupant_sessions = self
            .occupants
            .values()
            .flat_map(|occupant| occupant.occupant_sessions());
        let occupant_sessions: Vec<_> = occupant_sessions
            .map(|occupant_session| {
                (
                    self.serving_node(occupant_session),
                    occupant_session.jid.clone(),
                )
            })
            .collect();
        for occupant_sessions in occupant_sessions.chunks(RECIPIENTS_PER_ENTRY) {
            self.publish_each(|node| {
                let to: Vec<Jid> = occupant_sessions
                    .iter()
                    .filter(|(replica, _)| *replica == node)
                    .map(|(_, jid)| jid.clone())
                    .collect();
                let direct = Direct {
                    to,
                    stanza: stanza.clone(),
                    saved: None,
                    request: None,
                };
                (!direct.to.is_empty()).then(|| Entry::Direct(Box::new(direct)))
            });
        }
    }

    /// Sends a stanza to the matching occupants. Returns false if there are none.
    pub(super) fn send_to_matching(
        &mut self,
        predicate: impl Fn(&Occupant) -> bool,
        stanza: Stanza,
    ) -> bool {
        let chosen: Vec<_> = self
            .occupants
            .values()
            .filter(|occupant| predicate(occupant))
            .cloned()
            .collect();
        let direct = Direct {
            to: Vec::new(),
            stanza,
            saved: None,
            request: None,
        };
        chosen
            .iter()
            .for_each(|occupant| self.send_direct(occupant, &direct));
        !chosen.is_empty()
    }

    /// Sends the outcome of a request to its replica. A request that is unanswered when the tenure
    /// ends is retried on the next owner node.
    pub(super) fn answer(&mut self, (node, token): Origin, outcome: Outcome) {
        // The requests of a batch are answered together.
        self.deciding = Default::default();
        if self.tenure != Tenure::Ended
            && let Some(replica) = self
                .replica_on(node)
                .filter(|replica| replica.link.token == token && replica.stage != Stage::Detached)
        {
            replica.link.push(Entry::Decided(Box::new(outcome)));
        }
    }

    /// Flushes all links. Returns false if a link did not accept everything.
    pub(super) fn flush(&mut self) -> bool {
        self.resend_attach_requests();
        for replica in &mut self.replicas {
            replica.link.flush(|node, slice| {
                match self.rooms.send(
                    node,
                    &self.jid,
                    RoomPeerMessage::ToReplica(ToReplica::Slice(slice)),
                    &self.router,
                )? {
                    RoomPeerMessage::ToReplica(ToReplica::Slice(slice)) => Some(slice),
                    _ => None,
                }
            });
            if replica.link.unsent_bytes > replica.snapshot_bytes + UNSENT_BYTES {
                replica.detach();
            }
        }
        let mut replicas = self.replicas.iter();
        self.unsent_attach_requests.is_empty()
            && replicas.all(|replica| replica.link.unsent_bytes == 0)
    }
}
