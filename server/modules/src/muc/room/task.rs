//! The lifecycle of a room's task.
//!
//! ```text
//!  a replica attaches -> call the other nodes -> claim -> send snapshots -> process requests
//!                                                                                 |
//!  exit <- no replica is left, the owner node has changed, or the task is fenced -'
//! ```

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::rate_limit::window::RateLimit;
use meerkat_base::task::{Task, panic_on_request};
use meerkat_router::{Router, in_doubt};
use meerkat_services::archive::ArchiveVersion;
use tokio::time::{Instant, sleep, sleep_until};
use xmpp_core::BareJid;

use super::{Room, Tenure, events, message};
use crate::muc::link::{Inbox, RETRY, boot_of};
use crate::muc::wire::{Entry, Request, RoomPeerMessage};
use crate::muc::{IDLE_TIMEOUT, RoomInbox, Rooms, store_unavailable};

const MAINTENANCE_INTERVAL: Duration = Duration::from_secs(30);
/// Delay after a failed claim or a failed write of remote occupants, and between two postponed
/// presences.
const SHORT_DELAY: Duration = Duration::from_secs(1);
/// Delay after a failed claim while requests are queued.
const CLAIM_RETRY_DELAY: Duration = Duration::from_millis(200);
const PRESENCE_WINDOW: Duration = Duration::from_secs(10);

pub fn spawn(rooms: Arc<Rooms>, router: Arc<Router>, jid: BareJid) -> Arc<RoomInbox> {
    let inbox = Arc::new(Inbox::new());
    let room = Room {
        boot: boot_of(router.node(), &router),
        reloads: rooms.reloads(),
        // Stored occupants may have joined before a reach level was set.
        reviews: if router.is_reach_limited() {
            0
        } else {
            rooms.reviews()
        },
        is_light: rooms.is_light(&jid),
        is_archive_enforced: (router.service_domains().find(jid.domain()))
            .is_some_and(|(_, host)| rooms.config.load().enforces_archive(host)),
        archive_version: ArchiveVersion::new(&router),
        history_checked: rooms.pages.read_start(),
        rooms,
        router,
        jid,
        inbox: inbox.clone(),
        tenure: Tenure::Unclaimed,
        fence: None,
        record: Default::default(),
        members: Default::default(),
        next_ban_end: None,
        added_after: Default::default(),
        reserved: Default::default(),
        occupants: Default::default(),
        occupant_sessions: Default::default(),
        log: Default::default(),
        history: None,
        recent: Default::default(),
        replicas: Default::default(),
        awaited_nodes: Default::default(),
        unsent_attach_requests: Vec::new(),
        unconfirmed: None,
        requests: Default::default(),
        requester: None,
        deciding: Default::default(),
        changed_remote_occupants: Default::default(),
        postponed: Default::default(),
        voices: Default::default(),
        sessions_with_password: Default::default(),
        unannounced_changes: 0,
        sole_authors: Default::default(),
        applicants: Default::default(),
        invitations: Default::default(),
        cleared_avatars: Default::default(),
        presence_rate: RateLimit::per(PRESENCE_WINDOW),
        invitation_rate: RateLimit::per(Duration::from_mins(1)),
        empty_since: Instant::now(),
    };
    Task::isolated("room").spawn(Box::new(room).run());
    inbox
}

impl Room {
    /// Runs the room. Every loaded room holds this future in memory, so everything except the wait
    /// is boxed.
    async fn run(mut self: Box<Self>) {
        self.router.metrics().rooms.rooms.add(1);
        // After a panic, the replicas attach again, which reloads the room as after a node failure
        // (delivery: room-survives).
        if Task::isolated("room requests")
            .catch(self.serve())
            .await
            .is_err()
        {
            // They would otherwise repeat the requests that caused it.
            for origin in std::mem::take(&mut self.deciding) {
                self.answer(origin, Err(in_doubt()));
            }
        }
        self.end();
    }

    async fn serve(&mut self) {
        let mut maintenance_due = Instant::now() + MAINTENANCE_INTERVAL;
        let mut timer = std::pin::pin!(sleep_until(maintenance_due));
        loop {
            self.receive();
            if self.tenure == Tenure::Unclaimed {
                Box::pin(self.claim_or_refuse()).await;
            }
            let were_remote_occupants_stored = self.changed_remote_occupants.is_empty();
            while self.tenure == Tenure::Held {
                if self.reviews != self.rooms.reviews() {
                    self.review_occupants();
                    Box::pin(self.remove_outsiders()).await;
                }
                if self
                    .next_ban_end
                    .is_some_and(|end| end <= self.router.now())
                {
                    Box::pin(self.lift_expired_bans()).await;
                    continue;
                }
                if self.has_only_markers() {
                    Box::pin(self.gather_markers()).await;
                }
                if self.requests.is_empty() || self.tenure != Tenure::Held {
                    break;
                }
                self.decide_next().await;
            }
            if self.tenure == Tenure::Held && self.unconfirmed.is_some() {
                Box::pin(self.confirm_messages()).await;
                // Attaching a node also receives requests, whose wake-up is then consumed.
                if !self.requests.is_empty() {
                    continue;
                }
            }
            if self.tenure == Tenure::Held && maintenance_due <= Instant::now() {
                Box::pin(self.run_maintenance()).await;
                maintenance_due = Instant::now() + MAINTENANCE_INTERVAL;
            } else if were_remote_occupants_stored && !self.changed_remote_occupants.is_empty() {
                Box::pin(self.store_remote_occupants()).await;
            }
            let is_sent = self.flush();
            if self.tenure == Tenure::Ended || (self.replicas.is_empty() && !self.is_abandoned()) {
                return;
            }
            if !self.postponed.is_empty() || !self.changed_remote_occupants.is_empty() {
                maintenance_due = maintenance_due.min(Instant::now() + SHORT_DELAY);
            }
            let due = match self.tenure {
                _ if !is_sent => Instant::now() + RETRY,
                Tenure::Unclaimed => {
                    Instant::now()
                        + if self.requests.is_empty() {
                            SHORT_DELAY
                        } else {
                            RETRY
                        }
                }
                _ => maintenance_due,
            };
            if timer.is_elapsed() || due < timer.deadline() {
                timer.as_mut().reset(due);
            }
            tokio::select! {
                biased;
                () = self.inbox.wake.notified() => tokio::task::coop::consume_budget().await,
                () = &mut timer => {}
            }
        }
    }

    /// Claims the room, and rejects the queued requests if the claim fails. A node without contact
    /// with a leader may be wrong about the room's owner, so it leaves the requests queued.
    async fn claim_or_refuse(&mut self) {
        if !self.router.cluster().hears_leader() {
            return;
        }
        self.awaited_nodes.clear();
        self.request_attach(&self.nodes_to_report(), self.is_light)
            .await;
        if self.check_tenure()
            && let Err(error) = self.claim().await
        {
            tracing::debug!(room = %self.jid, %error, "failed to claim a room");
            // A request that may have taken effect must wait for the database, and so must later
            // requests from the same node.
            let mut waiting = Vec::new();
            for (origin, request) in std::mem::take(&mut self.requests) {
                if request.may_have_taken_effect() && !waiting.contains(&origin) {
                    waiting.push(origin);
                }
                if waiting.contains(&origin) {
                    self.requests.push_back((origin, request))
                } else {
                    self.answer(origin, Err(store_unavailable(())))
                }
            }
            if !self.requests.is_empty() {
                self.flush();
                sleep(CLAIM_RETRY_DELAY).await;
            }
        }
    }

    async fn decide_next(&mut self) {
        if self.is_light {
            // A busy room may never run out of requests.
            Box::pin(self.confirm_messages()).await;
            let needed = Box::pin(self.attach_member_nodes(&[])).await;
            self.detach_other_nodes(&needed);
        }
        let plain = self
            .requests
            .iter()
            .take(message::BATCH)
            .enumerate()
            .take_while(|(index, (_, request))| {
                message::is_plain(request, self.is_light)
                    && !self.may_repeat_earlier(*index, request)
            })
            .count();
        let next = self.requests.iter().take(plain.max(1));
        self.deciding = next.map(|(origin, _)| *origin).collect();
        panic_on_request("room decision");
        if plain > 0 {
            let batch = self.requests.drain(..plain).collect();
            Box::pin(self.post_batch(batch)).await;
        } else if let Some((origin, mut request)) = self.requests.pop_front() {
            self.narrow_unapproved(&mut request);
            self.requester = events::requester(&request, &self.jid);
            let outcome = Box::pin(self.decide(&request)).await;
            self.requester = None;
            self.answer(origin, outcome);
        }
        // Flush first, because the next request may block on the store.
        if self.changed_remote_occupants.is_empty() {
            self.flush();
        }
    }

    /// Returns whether the request may be a client's retry of an earlier one in the batch. The two
    /// must not share a commit, because the original would not be found in the archive.
    fn may_repeat_earlier(&self, index: usize, request: &Request) -> bool {
        let is_of_other_session = |earlier: &Request| {
            earlier.from != request.from
                && earlier.from.jid.bare_str() == request.from.jid.bare_str()
        };
        request.is_retry
            && self
                .requests
                .iter()
                .take(index)
                .any(|(_, earlier)| is_of_other_session(earlier))
    }

    async fn run_maintenance(&mut self) {
        let now = self.router.now();
        self.log.trim(
            if self.is_archived() {
                0
            } else {
                self.record.config.history
            },
            now,
        );
        self.recent.expire(now);
        self.requests.shrink_to_fit();
        for (session, presence) in std::mem::take(&mut self.postponed) {
            self.apply_presence(&session, &presence);
        }
        self.store_remote_occupants().await;
        // If either write fails, the next round retries it.
        if self.is_abandoned()
            && self.empty_since.elapsed() >= IDLE_TIMEOUT
            && !self.rooms.is_partitioned()
        {
            let _ = self.remove().await;
        } else if (1..now).contains(&self.record.locked_until) {
            self.unlock().await;
        }
    }

    /// Returns whether the room should be deleted unless an occupant returns soon.
    pub(super) fn is_abandoned(&self) -> bool {
        match &self.record.destroyed {
            Some(destroyed) => destroyed.until < self.router.now(),
            None => {
                self.fence.is_some()
                    && self.occupants.is_empty()
                    && !self.record.frozen
                    && (!self.record.config.persistent || self.record.locked_until > 0)
            }
        }
    }

    fn end(&mut self) {
        if !self.replicas.is_empty() {
            self.rooms.note_detached_replicas();
        }
        self.rooms.owned.lock().remove(&self.jid);
        self.router.metrics().rooms.rooms.add(-1);
        self.router
            .metrics()
            .rooms
            .occupants
            .add(-(self.occupants.len() as i64));
        self.replicas
            .iter_mut()
            .for_each(|replica| replica.link.push(Entry::Detached));
        self.flush();
        for (from, message) in self.inbox.take() {
            self.rooms.receive(
                from,
                &self.jid,
                RoomPeerMessage::ToOwner(message),
                &self.router,
            );
        }
    }
}
