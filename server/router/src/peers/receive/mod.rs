//! Handling of messages from other nodes. It runs on the link's task, which must not block, so
//! longer work runs in a bounded number of separate tasks.

mod message;

use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use cluster::{MessageReceiver, NodeId};
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use tokio::sync::Semaphore;
use xmpp_core::{Jid, Kind, Stanza, Type};

use super::codec::Origin;
use super::undelivered::decode_undelivered;
use super::{Audience, PeerMessage, PeerReply, PeerRequest, SessionNumber};
use crate::message::unavailable;
use crate::session::{Delivery, PutResult, Session, Wants};
use crate::{Router, SessionLocation, is_answer_for_server};

/// Maximum concurrent tasks for requests and undelivered stanzas.
const TASKS: usize = 4_096;
/// How long this node may take to apply the log from another node's failure to its return.
const LOG_CATCH_UP: Duration = Duration::from_secs(1);

/// The receiving end of the links. Created before the router, which is attached later.
pub struct PeerReceiver {
    router: OnceLock<Weak<Router>>,
    tasks: Arc<Semaphore>,
}

impl Default for PeerReceiver {
    fn default() -> PeerReceiver {
        PeerReceiver {
            router: OnceLock::new(),
            tasks: Arc::new(Semaphore::new(TASKS)),
        }
    }
}

impl PeerReceiver {
    /// Attaches the router. Earlier messages are dropped, since the node had no sessions yet.
    pub fn attach(&self, router: &Arc<Router>) {
        let _ = self.router.set(Arc::downgrade(router));
    }

    pub(super) fn router(&self) -> Option<Arc<Router>> {
        self.router.get()?.upgrade()
    }

    /// Spawns a task. Returns `false`, and drops the work, if the task limit is reached.
    pub fn spawn_bounded(&self, work: impl Future<Output = ()> + Send + 'static) -> bool {
        let Ok(permit) = self.tasks.clone().try_acquire_owned() else {
            tracing::warn!("too many concurrent tasks for other nodes: dropping a request");
            return false;
        };
        Task::isolated("peer request").spawn(async move {
            work.await;
            drop(permit);
        });
        true
    }
}

impl MessageReceiver for PeerReceiver {
    fn received(&self, from: NodeId, peer_message: cluster::EncodedMessage) {
        let Some(router) = self.router() else { return };
        let (Origin { boot, position }, peer_message) = match PeerMessage::decode(peer_message.0) {
            Ok(opened) => opened,
            Err(malformed) => {
                tracing::error!(node = from.0, %malformed, "failed to decode a peer message");
                return;
            }
        };
        router.cluster.observe_position(position);
        match peer_message {
            PeerMessage::Message(passed) => self.deliver(&router, *passed),
            PeerMessage::Stanza {
                stanza,
                time,
                to,
                audience: only,
            } => {
                if stanza.kind != Kind::Presence
                    || router.peers().is_current_presence(from, boot, &stanza, &to)
                {
                    self.deliver_stanza(&router, from, stanza, time, &to, only);
                }
            }
            PeerMessage::Presence {
                stanza,
                time,
                to,
                is_end,
            } => {
                let mut is_told = false;
                router
                    .peers()
                    .apply_presence(from, boot, &stanza, is_end, || {
                        is_told = true;
                        let sender = stanza.from.as_ref().filter(|jid| jid.is_full());
                        if let (Some(sender), Type::None) = (sender, stanza.type_) {
                            router.peers().confirm_presence(sender, from, time, &to);
                        }
                        deliver_presence(&router, &stanza, time, &to);
                    });
                // Recipients that also had directed presence must not receive the unavailable
                // presence again.
                if is_told && stanza.type_ == Type::Unavailable {
                    let told = to
                        .iter()
                        .filter_map(|number| router.session_numbered(*number));
                    let presence = &router.peers.presence;
                    for session in told {
                        presence.record_directed(&session, &stanza, from);
                        // The sender stays available to others, and its end is no news to these.
                        if let Some(sender) = stanza.from.as_ref().filter(|_| !is_end) {
                            presence.record_end_known(sender, session.id.number);
                        }
                    }
                }
            }
            PeerMessage::Push {
                owner,
                step,
                payload,
            } => router.push_to_local(&owner, step, &payload),
            PeerMessage::SendBacklog { session } => {
                if let Some(session) = router.session_numbered(session) {
                    router.deliver_backlog(&session);
                }
            }
            PeerMessage::ForgetDirected { session, to } => {
                if let Some(session) = router.session_numbered(session) {
                    session.set_directed(&to, false, 0);
                }
            }
            PeerMessage::TransferPart { session, mut part } => {
                part.iter_mut()
                    .for_each(|delivery| resume_trace(&router, delivery));
                router.peers.transfers.receive_part(session, part)
            }
            PeerMessage::Forwarded {
                session,
                mut delivery,
            } => {
                resume_trace(&router, &mut delivery);
                self.receive_forwarded(&router, session, delivery)
            }
            PeerMessage::ForwardingDone { session } => {
                if let Some(session) = router.session_numbered(session) {
                    router.peers().finish_transfer_in(&session, false);
                }
            }
            PeerMessage::Routed {
                address,
                mut delivery,
            } => {
                resume_trace(&router, &mut delivery);
                if let Err(error) = router.federation().receive_routed(&address, &delivery) {
                    self.spawn_bounded(async move {
                        router.federation().bounce_unsaved(&delivery, &error).await
                    });
                }
            }
            PeerMessage::RouteSignal { address, signal } => {
                router.federation().receive_signal(&address, signal)
            }
            PeerMessage::RouteEvent { address, event } => {
                router.federation().receive_route_event(&address, event)
            }
            PeerMessage::Rooms(bytes) => router
                .modules()
                .rooms
                .iter()
                .for_each(|rooms| rooms.on_peer_message(from, &bytes, &router)),
            PeerMessage::Pubsub(bytes) => router
                .modules()
                .pubsub
                .iter()
                .for_each(|pubsub| pubsub.on_peer_message(&bytes, &router)),
            PeerMessage::IqAnswer { stanza } => router.server_iqs.answer(&stanza),
            PeerMessage::Request {
                number,
                request: ask,
            } => self.answer(&router, from, number, ask),
            PeerMessage::Reply {
                number,
                reply: told,
            } => router.peers.requests.answer(from, number, told),
        }
    }

    fn returned(&self, to: NodeId, peer_messages: Vec<cluster::EncodedMessage>) {
        let Some(router) = self.router() else { return };
        tracing::info!(
            node = to.0,
            peer_messages = peer_messages.len(),
            "recovering undelivered peer messages for a node that is down"
        );
        let work = async move {
            let (mut changes, mut senders) = (Vec::new(), Vec::new());
            let peer_messages = peer_messages
                .into_iter()
                .filter_map(|encoded| decode_undelivered(encoded.0))
                .inspect(|peer_message| {
                    changes.extend(peer_message.change());
                    if let PeerMessage::Presence { stanza, .. } = peer_message {
                        senders.extend(stanza.from.clone().filter(Jid::is_full));
                    }
                });
            router.peers().recover_batch(to, peer_messages, []).await;
            // A returning node resyncs by itself. But it may have returned before these changes
            // were made, if this node was partitioned and is only now applying its failure from the
            // log.
            tokio::time::sleep(LOG_CATCH_UP).await;
            if router.cluster.nodes().contains(&to) {
                let queue = &router.peers.retry_queue;
                changes.iter().for_each(|it| queue.resync_accounts(to, it));
                senders.iter().for_each(|it| queue.resend_presence(to, it));
            }
        };
        // None of these messages may be dropped, so this single task bypasses the task limit.
        Task::essential("returned peer messages").spawn(work);
    }
}

impl PeerReceiver {
    fn deliver_stanza(
        &self,
        router: &Arc<Router>,
        from: NodeId,
        stanza: Stanza,
        time: Millis,
        to: &[SessionNumber],
        only: Audience,
    ) {
        if stanza.kind == Kind::Iq
            && matches!(stanza.type_, Type::Result | Type::Error)
            && !router.peers.iqs.answered(&stanza)
        {
            return;
        }
        // Presence fans out to thousands of sessions, so its trace ends on the node where it
        // entered.
        let span = (stanza.kind != Kind::Presence)
            .then(|| router.tracer.context(&stanza, time).span("receive"));
        let span = span.unwrap_or_default();
        let delivery = Arc::new(Delivery::new(stanza, time).traced(span.context()));
        let mut is_given = false;
        for number in to {
            if let Some(session) = router
                .session_numbered(*number)
                .filter(|s| is_for(s, &delivery.stanza, only))
            {
                if delivery.stanza.kind == Kind::Presence {
                    router.record_presence(&session, &delivery.stanza, from);
                }
                is_given |= session.put(delivery.clone()) == PutResult::Accepted;
            }
        }
        let is_request = delivery.stanza.kind == Kind::Iq
            && matches!(delivery.stanza.type_, Type::Get | Type::Set);
        if is_request && !is_given {
            self.refuse_request(router, delivery);
        }
    }

    /// Answers an IQ that no session took (RFC 6121 section 8.5.3.2.3). As on one node, a client
    /// gets the error even if its privacy list denies IQs (delivery: one-server).
    fn refuse_request(&self, router: &Arc<Router>, request: Arc<Delivery>) {
        let error = unavailable();
        let _fence = router.peers().hold_fence();
        if let Some(reply) = request.stanza.error_reply(&error)
            && !is_answer_for_server(&reply)
            && let Some(to) = &reply.to
            && let SessionLocation::Remote(requester) = router.locate_jid(to)
        {
            router.metrics.stanza_error(error.condition);
            let message = PeerMessage::Stanza {
                stanza: reply,
                time: router.now(),
                to: vec![requester.number],
                audience: Audience::All,
            };
            router.peers().send_or_queue(requester.node, &message);
        } else {
            let router = router.clone();
            self.spawn_bounded(async move { router.bounce(&request.stanza, &error).await });
        }
    }

    /// Delivers a stanza that a session's previous node has forwarded.
    fn receive_forwarded(
        &self,
        router: &Arc<Router>,
        number: SessionNumber,
        delivery: Arc<Delivery>,
    ) {
        let session = router.session_numbered(number);
        if let Some(session) = &session
            && let Some(from) = router.peers().late_sender(session, &delivery.stanza)
        {
            let is_available = router.available_on(from).is_some();
            if is_available {
                let (router, contact, session) = (router.clone(), from.bare(), session.clone());
                let refresh =
                    async move { router.peers().refresh_presence_of(contact, session).await };
                self.spawn_bounded(refresh);
            }
            if is_available != (delivery.stanza.type_ == Type::None) {
                return;
            }
        }
        router
            .peers()
            .record_transferred_presence(number, &delivery.stanza);
        if session
            .as_ref()
            .is_some_and(|session| session.put_forwarded(delivery.clone()) == PutResult::Accepted)
        {
            return;
        }
        // The session has ended since. The stanza's `to` identifies its account.
        let Some(account) = delivery.stanza.to.as_ref().map(Jid::bare) else {
            return;
        };
        if !delivery.copy {
            self.save_missed(router, &account, delivery);
        }
    }

    fn answer(&self, router: &Arc<Router>, from: NodeId, number: u64, ask: PeerRequest) {
        let mut changed = Vec::new();
        match ask {
            // These requests are never repeated, so they must not be subject to the task limit.
            PeerRequest::RecheckBacklogs => return router.peers().recheck_messages_later(),
            PeerRequest::ResyncAccounts { accounts } => {
                return router.peers().resync_accounts_later(accounts);
            }
            PeerRequest::InvalidateAccounts { ref accounts } => changed.clone_from(accounts),
            _ => {}
        }
        // Invalidate immediately, so that later peer messages see no stale data.
        changed
            .iter()
            .for_each(|account| router.accounts.invalidate(account));
        let asked = router.clone();
        let work = async move {
            let told = asked.peers().answer_request(ask).await;
            asked.peers().send_or_queue(
                from,
                &PeerMessage::Reply {
                    number,
                    reply: told,
                },
            );
        };
        if !self.spawn_bounded(work) {
            if !changed.is_empty() {
                router.peers().resync_accounts_later(changed);
            }
            router.peers().send_or_queue(
                from,
                &PeerMessage::Reply {
                    number,
                    reply: PeerReply::Failed,
                },
            );
        }
    }
}

/// Continues the trace of a message forwarded by another node. The delivery was just decoded, so it
/// is not shared yet.
fn resume_trace(router: &Router, delivery: &mut Arc<Delivery>) {
    if let Some(message) =
        Arc::get_mut(delivery).filter(|d| d.stanza.kind == Kind::Message && !d.copy)
    {
        message.trace = router.tracer.context(&message.stanza, message.time);
    }
}

/// Delivers presence to each session, addressed to its bare JID, unless the session blocks the
/// sender.
fn deliver_presence(router: &Router, stanza: &Stanza, time: Millis, to: &[SessionNumber]) {
    // Sessions of one account are adjacent, and share one delivery.
    let mut last: Option<Arc<Delivery>> = None;
    for session in to
        .iter()
        .filter_map(|number| router.session_numbered(*number))
    {
        if !session.is_available() || session.info.load().is_none() || session.denies(stanza) {
            continue;
        }
        // This is late presence of the session that it has replaced.
        if stanza.from.as_ref() == Some(&session.jid) {
            continue;
        }
        let bare = session.jid.to_bare();
        let delivery = match last.take() {
            Some(last) if last.stanza.to.as_ref() == Some(&bare) => last,
            _ => Arc::new(Delivery::new(
                Stanza {
                    to: Some(bare),
                    ..stanza.clone()
                },
                time,
            )),
        };
        session.put(delivery.clone());
        last = Some(delivery);
    }
}

fn is_for(session: &Session, stanza: &Stanza, only: Audience) -> bool {
    match only {
        Audience::All => true,
        _ if is_blocked_subscription(session, stanza) => false,
        Audience::Interested => session.wants(Wants::Roster) && !session.denies(stanza),
        Audience::NotBlocking if needs_availability(stanza) => {
            (session.is_available() || session.changes_presence()) && !session.denies(stanza)
        }
        Audience::NotBlocking => !session.denies(stanza),
        Audience::Directed => stanza
            .from
            .as_ref()
            .is_some_and(|from| session.has_directed(from)),
    }
}

fn is_blocked_subscription(session: &Session, stanza: &Stanza) -> bool {
    let is_subscription = matches!(
        stanza.type_,
        Type::Subscribe | Type::Subscribed | Type::Unsubscribe | Type::Unsubscribed
    );
    let is_blocked = |from| session.blocks_subscription(from);
    is_subscription && stanza.from.as_ref().is_some_and(is_blocked)
}

/// Presence to a bare JID is only for available sessions (RFC 6121 section 8.5.2.1.2).
fn needs_availability(stanza: &Stanza) -> bool {
    stanza.kind == Kind::Presence
        && matches!(stanza.type_, Type::None | Type::Unavailable | Type::Error)
        && stanza.to.as_ref().is_some_and(|to| !to.is_full())
}
