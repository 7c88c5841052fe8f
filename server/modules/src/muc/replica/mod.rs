//! The replica of a room on a node that uses the room. This file keeps the replica attached and
//! forwards requests to the room. `apply.rs` delivers entries to the followers, and `catch_up.rs`
//! serves lagging followers.

mod apply;
mod catch_up;
mod follower;
mod light_members;
mod missed_messages;
mod transfer;
mod view;

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use ahash::HashMap;
use cluster::NodeId;
use meerkat_base::task::{Task, panic_on_request};
use meerkat_router::session::{End, Session};
use meerkat_router::{Router, StanzaIdSlot, StanzaIds, Undecided, in_doubt};
use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep_until};
use xmpp_core::{BareJid, Jid, Stanza, Type};

use super::link::{EstimateSize, Inbox, Link, RETRY};
use super::log::RequestId;
use super::occupant::{Occupant, OccupantSession, avatar_update};
use super::outage::Outage;
use super::wire::{Action, Entry, Item, Outcome, Request, RoomPeerMessage, ToOwner, ToReplica};
use super::{IDLE_TIMEOUT, Rooms};
use catch_up::CatchUp;
use follower::Follower;
pub use transfer::TransferredFollower;
use view::ReplicaView;

/// A request that is not decided within this time is rejected.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
/// Additional time for a request that may have taken effect, which covers a commit's timeout and
/// the lookup of its result. After that the outcome is unknown (delivery: unanswered-commit).
const IN_DOUBT_TIMEOUT: Duration = Duration::from_secs(10);
/// Maximum number of requests in flight to the room. Further requests are queued here, which
/// applies backpressure to their senders.
const WINDOW: usize = 1_024;
const WINDOW_BYTES: usize = 1 << 20;
/// Interval of the pings that check whether the replica is still attached.
const PING_INTERVAL: Duration = Duration::from_secs(30);

pub struct ReplicaHandle {
    pub inbox: Inbox<Event>,
    /// Locked by the replica's task while it works, and briefly by session hooks.
    pub state: Mutex<Replica>,
}

#[allow(clippy::large_enum_variant, reason = "most events are requests")]
pub enum Event {
    Request(Request, Waiter),
    Owner(NodeId, ToReplica),
    Resume(Arc<Session>, Box<TransferredFollower>),
    Page(catch_up::Page),
}

/// The receiver of a request's outcome.
pub enum Waiter {
    Stanza(Undecided),
    Task(oneshot::Sender<Outcome>),
    /// Like `Task`, for a message whose stanza ID is wanted.
    Post(oneshot::Sender<Outcome>, StanzaIdSlot),
    Discard,
}

pub struct Replica {
    rooms: Arc<Rooms>,
    router: Arc<Router>,
    view: ReplicaView,
    followers: HashMap<Jid, Follower>,
    /// The members of a MUC Light room. Their available sessions become followers when there is
    /// something to deliver.
    members: HashMap<BareJid, Arc<Occupant>>,
    /// The request IDs of the most recent private messages.
    private: VecDeque<RequestId>,
    catch_up: CatchUp,
    link: Option<Link<Item>>,
    /// The part of the snapshot received so far. `None` once it is applied.
    snapshot: Option<Vec<Entry>>,
    /// Whether the room has removed this replica, and does not expect it to attach again.
    is_released: bool,
    /// When to attach, abandon the current attempt, or ping.
    link_due: Instant,
    /// Undecided requests in order, each with its deadline. The first `sent` are in flight to the
    /// room.
    pending: VecDeque<(Request, Waiter, Instant)>,
    sent: usize,
    sent_bytes: usize,
    last_used: Instant,
}

pub fn spawn(rooms: Arc<Rooms>, router: Arc<Router>, room: BareJid) -> Arc<ReplicaHandle> {
    let is_light = rooms.is_light(&room);
    let view = ReplicaView::new(room, is_light);
    let now = Instant::now();
    let replica = Replica {
        rooms,
        router,
        view,
        followers: Default::default(),
        members: Default::default(),
        private: Default::default(),
        catch_up: Default::default(),
        link: None,
        snapshot: None,
        is_released: false,
        link_due: now,
        pending: Default::default(),
        sent: 0,
        sent_bytes: 0,
        last_used: now,
    };
    let handle = Arc::new(ReplicaHandle {
        inbox: Inbox::new(),
        state: Mutex::new(replica),
    });
    Task::isolated("room replica").spawn(run(handle.clone()));
    handle
}

async fn run(handle: Arc<ReplicaHandle>) {
    while Task::isolated("room delivery")
        .catch(serve(&handle))
        .await
        .is_err()
    {
        handle.state.lock().recover();
        tokio::time::sleep(RETRY).await;
        handle.inbox.wake.notify_one();
    }
}

async fn serve(handle: &Arc<ReplicaHandle>) {
    let mut timer = std::pin::pin!(sleep_until(Instant::now() + REQUEST_TIMEOUT));
    loop {
        tokio::select! {
            biased;
            () = handle.inbox.wake.notified() => tokio::task::coop::consume_budget().await,
            () = &mut timer => {}
        }
        let Some(due) = handle.state.lock().work(handle) else {
            return;
        };
        if timer.is_elapsed() || due < timer.deadline() {
            timer.as_mut().reset(due);
        }
    }
}

impl Waiter {
    fn session(&self) -> Option<&Arc<Session>> {
        if let Waiter::Stanza(stanza) = self {
            stanza.session()
        } else {
            None
        }
    }

    fn stanza_id_slot(&self) -> Option<&StanzaIdSlot> {
        match self {
            Waiter::Stanza(stanza) => stanza.stanza_id_slot(),
            Waiter::Post(_, slot) => Some(slot),
            Waiter::Task(_) | Waiter::Discard => None,
        }
    }

    pub fn finish(self, outcome: Outcome, router: &Arc<Router>) {
        match self {
            Waiter::Stanza(stanza) => stanza.decide(outcome.err(), router),
            Waiter::Task(task) | Waiter::Post(task, _) => _ = task.send(outcome),
            Waiter::Discard => {}
        }
    }
}

impl Replica {
    /// Does all work that is currently possible. Returns when more work is due, or `None` if the
    /// replica has shut down.
    fn work(&mut self, handle: &Arc<ReplicaHandle>) -> Option<Instant> {
        self.read(&handle.inbox);
        let now = Instant::now();
        let router = &self.router;
        let is_stale = |link: &Link<Item>| {
            link.node != router.cluster().owner_node(&self.view.room) || !link.is_intact(router)
        };
        if handle.inbox.take_cluster_change() && self.link.as_ref().is_none_or(is_stale) {
            self.detach(Duration::ZERO);
        }
        self.fail_expired_requests(now);
        let catch_up_due = self.serve_backlogs(handle, now);
        if self.rooms.is_stopped()
            || (self.link.is_none() && (self.is_idle() || self.is_unneeded()))
        {
            return (!self.end(handle)).then_some(now);
        }
        if self.link_due <= now {
            self.maintain_link();
        }
        let link_due = if self.send() {
            self.link_due
        } else {
            now + RETRY
        };
        [Some(link_due), catch_up_due, self.next_deadline()]
            .into_iter()
            .flatten()
            .min()
    }

    pub fn read(&mut self, inbox: &Inbox<Event>) {
        for event in inbox.take() {
            match event {
                Event::Request(request, waiter) => self.queue(request, waiter),
                Event::Owner(node, message) => self.receive(node, message),
                Event::Resume(session, carried) => self.resume(session, *carried),
                Event::Page(page) => self.receive_page(page),
            }
        }
    }

    fn queue(&mut self, request: Request, waiter: Waiter) {
        panic_on_request("room queue");
        self.last_used = Instant::now();
        self.pending
            .push_back((request, waiter, self.last_used + REQUEST_TIMEOUT));
    }

    fn request(&mut self, from: OccupantSession, action: Action) {
        self.queue(Request::new(from, action, &self.router), Waiter::Discard);
    }

    fn receive(&mut self, node: NodeId, message: ToReplica) {
        let link = self.link.as_mut().filter(|link| link.node == node);
        match (message, link) {
            (ToReplica::AttachRequest { .. }, Some(_)) if self.snapshot.is_some() => {}
            (ToReplica::AttachRequest { .. }, _) => {
                self.last_used = Instant::now();
                self.detach(Duration::ZERO);
            }
            (ToReplica::Detached(token), Some(link)) if link.token == token => {
                let was_synced = self.snapshot.is_none();
                self.detach(RETRY);
                self.is_released = was_synced;
            }
            (ToReplica::Slice(slice), Some(link)) if link.token == slice.token => {
                if link.accept(slice.number) {
                    self.apply_all(slice.content)
                } else {
                    self.detach(RETRY)
                }
            }
            (ToReplica::Detached(_) | ToReplica::Slice(_), _) => {}
        }
    }

    /// After a panic, fails the requests that may have caused it, and asks for a new snapshot.
    fn recover(&mut self) {
        self.detach(RETRY);
        while !self.pending.is_empty() {
            self.complete_request(Err(in_doubt()));
        }
    }

    fn detach(&mut self, pause: Duration) {
        self.link = None;
        self.is_released = false;
        self.snapshot = None;
        self.link_due = Instant::now() + pause;
        self.sent = 0;
        self.sent_bytes = 0;
    }

    fn maintain_link(&mut self) {
        let is_idle = self.is_idle();
        match (&mut self.link, &self.snapshot) {
            (None, _) => self.attach(),
            (Some(_), Some(_)) => self.detach(Duration::ZERO),
            (Some(link), None) => {
                link.push(if is_idle { Item::Idle } else { Item::Ping });
                self.link_due = Instant::now() + PING_INTERVAL;
                // Without an archive, a follower can catch up only from the log.
                if !self.catch_up.has_backlogs
                    || self
                        .view
                        .state
                        .as_ref()
                        .is_some_and(|state| state.is_archived)
                {
                    self.view.trim(self.router.now());
                }
            }
        }
    }

    /// Attaches to the owner node. The report contains all the state that the room would lack if it
    /// had just moved to that node (delivery: room-survives).
    fn attach(&mut self) {
        let router = &self.router;
        let mut link = Link::new(
            router.cluster().owner_node(&self.view.room),
            router.cluster().next_session().number,
            router,
        );
        let mut position = self.view.position();
        for follower in self
            .followers
            .values()
            .filter(|follower| follower.is_reported())
        {
            position = position.or_else(|| follower.gap().map(|gap| gap.position.clone()));
            if !self.view.is_light {
                link.push(Item::Joined(
                    follower.occupant_session.clone(),
                    follower.own.clone(),
                ));
            }
        }
        if self
            .view
            .state
            .as_ref()
            .is_some_and(|state| !state.is_archived)
        {
            self.view
                .log
                .messages
                .iter()
                .for_each(|message| link.push(Item::Message(message.clone())));
        }
        link.push(Item::Reported(position, self.view.log.floor));
        self.link = Some(link);
        self.snapshot = Some(Vec::new());
        self.link_due = Instant::now() + REQUEST_TIMEOUT;
    }

    /// Sends pending requests. Returns false if the link did not accept everything.
    fn send(&mut self) -> bool {
        let Some(link) = &mut self.link else {
            return true;
        };
        // Hold back new requests while the room recovers, so that they can still be rejected if
        // recovery fails.
        let is_recovering = self.snapshot.is_some()
            && self
                .pending
                .front()
                .is_some_and(|(first, ..)| first.is_retry);
        while self.sent < WINDOW
            && self.sent_bytes < WINDOW_BYTES
            && let Some((request, waiter, _)) = self.pending.get_mut(self.sent)
            && (request.is_retry || !is_recovering)
        {
            // The client's retry may have overtaken this request.
            request.is_retry |= waiter
                .session()
                .is_some_and(|session| self.router.is_superseded(session));
            link.push(request.to_item());
            request.is_retry = true;
            self.sent += 1;
            self.sent_bytes += request.bytes();
        }
        link.flush(|node, slice| {
            match self.rooms.send(
                node,
                &self.view.room,
                RoomPeerMessage::ToOwner(ToOwner::Slice(slice)),
                &self.router,
            )? {
                RoomPeerMessage::ToOwner(ToOwner::Slice(slice)) => Some(slice),
                _ => None,
            }
        });
        link.unsent_bytes == 0
    }

    /// Completes the oldest pending request.
    fn complete_request(&mut self, outcome: Outcome) {
        let Some((request, waiter, _)) = self.pending.pop_front() else {
            return;
        };
        if self.sent > 0 {
            self.sent -= 1;
            self.sent_bytes -= request.bytes();
        }
        if self.pending.is_empty() {
            self.pending = VecDeque::new();
        }
        match (&request.action, &outcome) {
            (Action::Resume, _) => self.finish_resume(&request.from, &outcome),
            // Leaving always succeeds: the report of the next attachment omits the session.
            (
                Action::Stanza(Stanza {
                    type_: Type::Unavailable,
                    ..
                })
                | Action::Drop,
                Err(_),
            ) => {
                self.evict_follower(&request.from);
                self.detach(RETRY);
            }
            _ => {}
        }
        if let Some(slot) = waiter.stanza_id_slot()
            && outcome.is_ok()
            && let Some(id) = self.stanza_id_of(request.id)
        {
            let _ = slot.set(id);
        }
        waiter.finish(outcome, &self.router);
    }

    /// Returns the stanza ID of a request's message, which the room publishes before the outcome.
    fn stanza_id_of(&self, request: RequestId) -> Option<String> {
        let mut newest_first = self.view.log.messages.iter().rev();
        let message = newest_first.find(|message| message.request == request)?;
        StanzaIds::find(&message.stanza, &self.view.room)
    }

    /// Fails the requests whose deadline has passed. Reattaching makes the room discard the
    /// requests of the old attachment.
    fn fail_expired_requests(&mut self, now: Instant) {
        // A partitioned node fails requests immediately if the replica is not in sync with its
        // room.
        let cannot_succeed = self.rooms.is_stopped()
            || (self.rooms.is_partitioned() && (self.link.is_none() || self.snapshot.is_some()));
        while let Some(((request, ..), deadline)) = self.pending.front().zip(self.next_deadline()) {
            let is_overdue = deadline <= now;
            let error = if request.may_have_taken_effect() {
                (is_overdue || self.rooms.is_stopped()).then(in_doubt)
            } else {
                (is_overdue || cannot_succeed).then(|| Outage::Room.error())
            };
            let Some(error) = error else { return };
            if self.sent > 0 {
                self.detach(RETRY);
            }
            self.router.metrics().rooms.timeouts.add(1);
            self.complete_request(Err(error));
        }
    }

    fn next_deadline(&self) -> Option<Instant> {
        let (request, _, deadline) = self.pending.front()?;
        Some(
            *deadline
                + if request.may_have_taken_effect() {
                    IN_DOUBT_TIMEOUT
                } else {
                    Duration::ZERO
                },
        )
    }

    fn is_idle(&self) -> bool {
        let has_followers = if self.view.is_light {
            self.catch_up.has_backlogs || self.rooms.is_partitioned()
        } else {
            !self.followers.is_empty()
        };
        self.pending.is_empty()
            && !has_followers
            && (self.view.is_missing || self.last_used.elapsed() >= IDLE_TIMEOUT)
    }

    /// Returns whether a released MUC Light replica has nothing left to do on this node.
    /// The room attaches a new one when a member has a session here.
    fn is_unneeded(&self) -> bool {
        self.view.is_light
            && self.is_released
            && self.pending.is_empty()
            && self.followers.is_empty()
            && self
                .members
                .keys()
                .all(|member| self.router.local_sessions_of(member).is_empty())
    }

    /// Unregisters the replica. Returns false if new events have arrived in the meantime.
    fn end(&mut self, handle: &ReplicaHandle) -> bool {
        self.remove_followers(|_| true);
        let rooms = self.rooms.clone();
        let mut replicas = rooms.replicas.lock();
        if !handle.inbox.is_empty() {
            return false;
        }
        // The lock is still held, so these cannot be the memberships of the room's next replica.
        self.replace_members(HashMap::default());
        replicas.remove(&self.view.room).is_some()
    }

    /// Returns the session's occupant JID, if it is in the room.
    pub fn address_of(&self, occupant_session: &OccupantSession) -> Option<&Jid> {
        self.followers
            .get(&occupant_session.jid)
            .filter(|follower| follower.occupant_session == *occupant_session && !follower.is_out())
            .map(|follower| &follower.own.address)
    }

    pub fn is_non_anonymous(&self) -> bool {
        self.view
            .state
            .as_ref()
            .is_some_and(|state| state.is_non_anonymous)
    }

    /// Requests that the room set a new avatar hash in the session's presence.
    pub fn change_avatar(&mut self, session: &Session, hash: &str) {
        let occupant_session = OccupantSession::of(session);
        if !self.view.is_light && self.address_of(&occupant_session).is_some() {
            let update = Stanza::presence(Type::None)
                .with_to(self.view.room.jid())
                .with_child(&avatar_update(hash));
            self.request(occupant_session, Action::Command(update));
        }
    }

    /// Removes this node's sessions from a MUC room. The report of the next attachment omits them.
    pub fn evict_occupants(&mut self) {
        let present = self.followers.values().filter(|it| !it.is_out());
        let present: Vec<_> = present.map(|it| it.occupant_session.clone()).collect();
        if !self.view.is_light && !present.is_empty() {
            present.iter().for_each(|it| self.evict_follower(it));
            self.detach(Duration::ZERO);
        }
    }

    /// Leaves the room because the session has become unavailable or is ending.
    pub fn leave(&mut self, session: &Session, presence: &Stanza) {
        let occupant_session = OccupantSession::of(session);
        let Some(address) = self.address_of(&occupant_session).cloned() else {
            return;
        };
        match session.ended() {
            _ if self.view.is_light => self.remove_session(session),
            // The client will reconnect, and should find a temporary room unchanged.
            Some(End::Shutdown) => self.request(occupant_session, Action::Drop),
            _ => self.request(
                occupant_session,
                Action::Stanza(presence.clone().with_to(address)),
            ),
        }
    }
}
