//! Handles a stanza for a room on the node that received it: converts the stanza into a request,
//! and the outcome into a reply.

use std::sync::Arc;

use cluster::NodeId;
use meerkat_base::future::Fut;
use meerkat_config::FilterCheck;
use meerkat_router::hooks::{
    IqResult, MaybeReady, OnAccountRemoval, OnRooms, OnSent, RoutedStanza, Sender, Verdict,
};
use meerkat_router::session::{Delivery, Session};
use meerkat_router::{Handled, Router, StanzaIdSlot, Undecided};
use meerkat_services::archive::{self, ArchiveSource, RoomView};
use meerkat_storage::StoreFut;
use meerkat_storage::idempotency::NewKey;
use meerkat_telemetry::limit::LimitKind;
use tokio::sync::oneshot;
use xmpp_core::{BareJid, Element, Jid, Kind, Stanza, StanzaError, Type, ns};

use super::authorship::account_number;
use super::blocked::BlockedAuthors;
use super::light_service::join_refusal;
use super::link::EstimateSize;
use super::occupant::{OccupantSession, delivery, unavailable_presence};
use super::outage::Outage;
use super::related::{RelatedStanzas, may_be_removal, may_correct_removed};
use super::replica::Waiter;
use super::wire::{Action, Outcome, Reply, Request};
use super::{Rooms, discovery, log, reach, store_unavailable, temporary_error};

/// Maximum size of an occupant's presence, which every replica keeps in memory.
pub(super) const PRESENCE_BYTES: usize = 8 << 10;

impl OnRooms for Rooms {
    fn on_stanza<'a>(&'a self, routed: RoutedStanza, router: &'a Arc<Router>) -> Fut<'a, Handled> {
        Box::pin(self.handle_stanza(routed, router))
    }

    fn hurry(&self, room: &BareJid, session: &Session, router: &Arc<Router>) {
        // A marker for a room on another server waits in the commit queue.
        if !session.inbound.is_in_lane(0) {
            // This request has no effect, but follows the markers on their way to the room.
            let request = Request::new(OccupantSession::of(session), Action::Load, router);
            self.submit(room, request, Waiter::Discard, router);
        }
    }

    fn on_peer_message(&self, from: NodeId, message: &[u8], router: &Arc<Router>) {
        match postcard::from_bytes::<(BareJid, _)>(message) {
            Ok((room, message)) => self.receive(from, &room, message, router),
            Err(error) => {
                tracing::error!(node = from.0, %error, "failed to decode a MUC peer message")
            }
        }
    }

    fn is_occupant(&self, session: &Jid, address: &Jid, router: &Router) -> bool {
        let session = occupant_session_for_jid(session, router);
        self.address_in(&address.bare(), &session).as_ref() == Some(address)
    }

    fn check_reader<'a>(
        &'a self,
        room: &'a BareJid,
        reader: &'a BareJid,
        router: &'a Router,
    ) -> MaybeReady<'a, Result<(), StanzaError>> {
        match &self.filter {
            Some(filter) if filter.is_enabled(FilterCheck::RoomJoin) => {
                MaybeReady::later(filter.check_reader(room, reader, router))
            }
            _ => MaybeReady::Now(Ok(())),
        }
    }
}

/// Notifies the room of a direct invitation (XEP-0249). The invitation does not pass through the
/// room, which may still be locked.
impl OnSent for Rooms {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let invitation = routed.stanza.payload.get("x", ns::CONFERENCE);
        let room =
            invitation.and_then(|x| Some(Jid::parse(x.attribute("jid")?.trim()).ok()?.bare()));
        let room =
            room.filter(|room| self.replicas.lock().contains_key(room) && !self.is_light(room));
        let (Some(room), Some(inviter)) = (room, routed.stanza.from.clone()) else {
            return MaybeReady::Now(Verdict::Pass);
        };
        let notice = Stanza::message(Type::None).with_child(&Element::new("x", ns::CONFERENCE));
        MaybeReady::later(async move {
            // The invitation is delivered even if the room is unavailable.
            let _ = self.command(&room, inviter, notice, router).await;
            Verdict::Pass
        })
    }
}

impl OnAccountRemoval for Rooms {
    fn on_account_removal<'a>(
        &'a self,
        account: &'a BareJid,
        router: &'a Arc<Router>,
    ) -> StoreFut<'a, ()> {
        Box::pin(self.remove_account(account, router))
    }
}

impl Rooms {
    async fn handle_stanza(&self, routed: RoutedStanza, router: &Arc<Router>) -> Handled {
        if router.is_reach_limited()
            && let Err(error) = Box::pin(reach::screen(&routed, router)).await
        {
            return router.finish(routed, Some(error)).await;
        }
        let stanza = &routed.stanza;
        let (Some(from), Some(to)) = (&stanza.from, &stanza.to) else {
            return Handled::Now;
        };
        let room = to.bare();
        let is_for_service = to.local().is_none();
        let occupant_session = routed.session().map_or_else(
            || occupant_session_for_jid(from, router),
            |session| OccupantSession::of(session),
        );
        match (stanza.kind, stanza.type_) {
            (Kind::Iq, Type::Get | Type::Set) => {
                Box::pin(self.iq(routed, room, occupant_session, router)).await
            }
            (Kind::Message, _) if is_for_service => {
                let text = format!("the room's name is missing: send messages to NAME@{room}");
                return router
                    .finish(
                        routed,
                        Some(StanzaError::service_unavailable().with_text(text)),
                    )
                    .await;
            }
            (Kind::Message, _) => {
                return self.message(routed, room, occupant_session, router).await;
            }
            (Kind::Presence, Type::None | Type::Unavailable | Type::Error)
                if (!is_for_service && !self.is_light(&room)) || is_join(stanza) =>
            {
                Box::pin(self.presence(routed, room, occupant_session, router)).await
            }
            _ => {}
        }
        Handled::Now
    }

    async fn message(
        &self,
        routed: RoutedStanza,
        room: BareJid,
        occupant_session: OccupantSession,
        router: &Arc<Router>,
    ) -> Handled {
        let (max, rate) = {
            let settings = &self.config.load().modules.muc;
            (
                settings.message_bytes,
                settings.messages_per_second.at_most(),
            )
        };
        if routed.stanza.bytes() > max as usize {
            router.metrics().limit_reached(LimitKind::MessageBytes);
            let error = StanzaError::policy_violation()
                .with_text(format!("a message to a room must not exceed {max} bytes"));
            return router.finish(routed, Some(error)).await;
        }
        while let Some(rate) = rate
            && !self
                .messages
                .lock()
                .take((&room, &occupant_session.jid), rate as u32)
        {
            router.metrics().limit_reached(LimitKind::MessagesPerSecond);
            let next = self.messages.lock().window_end;
            tokio::time::sleep_until(next).await;
        }
        // Many of these may be in flight at once, and share a commit. The server's own stanzas come
        // from tasks that must not block.
        if routed.stanza.type_ == Type::Groupchat || matches!(routed.sender, Sender::Server) {
            let mut stanza = routed.stanza.clone();
            let needs_search =
                may_be_removal(&stanza) || may_correct_removed(&stanza, &room, router);
            if needs_search && !matches!(routed.sender, Sender::Server) {
                let sender = occupant_session.jid.bare();
                let adding = self.add_related(&mut stanza, &room, &sender, router);
                if let Err(error) = Box::pin(adding).await {
                    return router.finish(routed, Some(error)).await;
                }
            }
            let request = Request::new(occupant_session, Action::Stanza(stanza), router);
            let request = Request {
                is_retry: routed.may_be_retry(),
                key: routed.key.clone(),
                ..request
            };
            let lane = cluster::rendezvous(room.as_str(), 0) as u32 | 1;
            if let Some(undecided) = Undecided::begin(routed, lane).await {
                self.submit(&room, request, Waiter::Stanza(undecided), router);
            }
            return Handled::AfterCommit;
        }
        let stanza = routed.stanza.clone();
        let outcome =
            Box::pin(self.send_checked(&routed, &room, occupant_session, stanza, router)).await;
        router.finish(routed, outcome.err()).await
    }

    async fn presence(
        &self,
        routed: RoutedStanza,
        room: BareJid,
        occupant_session: OccupantSession,
        router: &Arc<Router>,
    ) {
        let stanza = &routed.stanza;
        let max = self.config.load().modules.muc.rooms_per_session;
        let mut annotated = stanza.clone();
        if is_join(stanza) {
            let account = match &routed.sender_account {
                Some(account) => Some(account.number),
                None => account_number(&occupant_session.jid.bare(), router)
                    .await
                    .unwrap_or_default(),
            };
            self.occupant_ids
                .annotate_join(&mut annotated, account, router)
                .await;
        }
        let outcome = if self.is_light(&room) {
            Err(join_refusal(&room, &self.config.load(), router))
        } else if room.is_domain() {
            Err(StanzaError::jid_malformed()
                .with_text(format!("the room's name is missing: join NAME@{room}/NICK")))
        } else if stanza.type_ == Type::None && stanza.bytes() > PRESENCE_BYTES {
            Err(StanzaError::policy_violation().with_text(format!(
                "presence in a room must not exceed {PRESENCE_BYTES} bytes"
            )))
        } else if is_join(stanza) && self.other_rooms_of(&occupant_session, &room) >= max as usize {
            router.metrics().limit_reached(LimitKind::RoomsPerSession);
            Err(temporary_error(&format!(
                "a session may join at most {max} rooms"
            )))
        } else if matches!(routed.sender, Sender::Server) {
            return self.submit(
                &room,
                Request::new(occupant_session, Action::Stanza(annotated), router),
                Waiter::Discard,
                router,
            );
        } else {
            self.send_checked(&routed, &room, occupant_session.clone(), annotated, router)
                .await
        };
        let answer = match (outcome, &stanza.to) {
            (Ok(Reply::NotJoined), Some(to)) => Some(Stanza {
                id: stanza.id.clone(),
                ..unavailable_presence(to.clone(), &[110, 307, 333])
            }),
            (Err(error), _) if matches!(routed.sender, Sender::Operator(_)) => {
                router.finish(routed, Some(error)).await;
                return;
            }
            // Clients recognize the reply to a join by its `<x/>` (XEP-0045 section 7.2.5).
            (Err(error), _) if stanza.type_ == Type::None => {
                router.metrics().stanza_error(error.condition);
                if Outage::has_caused(&error) {
                    router.report_outage_for(&routed);
                }
                stanza
                    .error_reply(&error.with_by(room.jid()))
                    .map(|reply| reply.with_child(&Element::new("x", ns::MUC)))
            }
            _ => None,
        };
        match (answer, routed.session()) {
            (Some(answer), Some(session)) => match answer.error() {
                Some(error) => _ = session.put_rejection(delivery(answer), &error),
                None => _ = session.put(delivery(answer)),
            },
            (Some(answer), None) => router
                .federation()
                .answer(routed.instance(), answer.with_to(occupant_session.jid)),
            (None, _) => {}
        }
    }

    async fn iq(
        &self,
        routed: RoutedStanza,
        room: BareJid,
        occupant_session: OccupantSession,
        router: &Arc<Router>,
    ) {
        let stanza = &routed.stanza;
        let Some(query) = stanza.payload.first().map(|child| child.element()) else {
            return router.reply(&routed, Err(StanzaError::bad_request())).await;
        };
        let requester = occupant_session.jid.clone();
        let is_set = stanza.type_ == Type::Set;
        let outcome = match room.local() {
            None if query.ns() == ns::PING => Ok(Reply::Done),
            None if self.is_light(&room) => {
                self.answer_light(&routed, &room, &query, occupant_session, router)
                    .await
            }
            None if is_set => Err(StanzaError::service_unavailable()),
            None => discovery::answer(room.domain(), &requester, &query, router)
                .await
                .map(Reply::Element),
            Some(_) if query.ns() == ns::PING => {
                self.ping(stanza, &room, occupant_session, router).await
            }
            Some(_) => {
                let (mut stanza, sender) = (stanza.clone(), requester.bare());
                match self.add_related(&mut stanza, &room, &sender, router).await {
                    Ok(()) => {
                        self.send_checked(&routed, &room, occupant_session, stanza, router)
                            .await
                    }
                    Err(error) => Err(error),
                }
            }
        };
        match outcome {
            Ok(Reply::Relay { from, to }) => self.relay(routed, from, to, router).await,
            Ok(Reply::VersionedArchive {
                room: number,
                sees_real_jids,
                version,
            }) => {
                let mut reader = requester.bare();
                if !sees_real_jids && has_with_field(&query) {
                    // The filter for the reader's own messages would identify those of a deleted
                    // account with the same name, so such a reader may filter only by nick.
                    match self.has_predecessor(&reader, number, router).await {
                        Ok(true) => reader = room.clone(),
                        Ok(false) => {}
                        Err(error) => {
                            return router.reply(&routed, Err(store_unavailable(error))).await;
                        }
                    }
                }
                let account = routed.sender_account.clone();
                let blocked = BlockedAuthors::of(account, &requester, sees_real_jids);
                let view = RoomView {
                    pages: self.pages.clone(),
                    version,
                    reader,
                    sees_real_jids,
                    strip: log::strip,
                    is_hidden: Box::new(move |stanza| {
                        blocked
                            .as_ref()
                            .is_some_and(|blocked| blocked.hides_stored(stanza))
                    }),
                };
                let source = ArchiveSource {
                    number,
                    jid: room,
                    room: Some(view),
                };
                let config = self.config.load_full();
                match self
                    .archive_queries
                    .answer(
                        &source,
                        &query,
                        is_set,
                        &requester,
                        &config.modules.mam,
                        router,
                    )
                    .await
                {
                    Ok((results, fin)) => send_page(routed, results, fin, router).await,
                    Err(error) => router.reply(&routed, Err(error)).await,
                }
            }
            outcome => {
                router
                    .reply(
                        &routed,
                        result(outcome).map_err(|error| error.with_by(room.jid())),
                    )
                    .await
            }
        }
    }

    /// Returns the occupant JID of a session of this node or of another server.
    pub(super) fn address_in(&self, room: &BareJid, session: &OccupantSession) -> Option<Jid> {
        let replica = self.replicas.lock().get(room).cloned()?;
        replica.state.lock().address_of(session).cloned()
    }

    /// Answers a self-ping (XEP-0410). A client rejoins on any error except those that leave its
    /// state unknown, so temporary errors are mapped to `remote-server-timeout`.
    async fn ping(
        &self,
        stanza: &Stanza,
        room: &BareJid,
        occupant_session: OccupantSession,
        router: &Arc<Router>,
    ) -> Outcome {
        let is_own = self.address_in(room, &occupant_session) == stanza.to;
        let outcome = match (is_own, self.is_partitioned()) {
            (true, false) => Ok(Reply::Done),
            (true, true) => Err(Outage::Quorum.error()),
            (false, _) => {
                self.send_request(
                    room,
                    occupant_session,
                    Action::Stanza(stanza.clone()),
                    router,
                )
                .await
            }
        };
        outcome.map_err(|error| match error.type_ {
            xmpp_core::ErrorType::Wait => StanzaError {
                text: error.text,
                ..StanzaError::remote_server_timeout()
            },
            _ => error,
        })
    }

    /// Sends a stanza to the room on behalf of the operator, with owner privileges. `from` appears
    /// wherever the room reports a sender.
    pub async fn command(
        &self,
        room: &BareJid,
        from: Jid,
        mut stanza: Stanza,
        router: &Arc<Router>,
    ) -> IqResult {
        if may_be_removal(&stanza) && RelatedStanzas::of(&stanza).is_none() {
            Box::pin(self.add_related(&mut stanza, room, &from.bare(), router)).await?;
        }
        result(
            self.send_request(
                room,
                occupant_session_for_jid(&from, router),
                Action::Command(stanza.with_to(room.jid())),
                router,
            )
            .await,
        )
    }

    /// Like [`Rooms::command`], for a message. An ordinary groupchat message may have a `key`.
    /// Returns the message's stanza ID, if it has one.
    pub async fn post(
        &self,
        room: &BareJid,
        from: &Jid,
        message: Stanza,
        key: Option<Box<NewKey>>,
        router: &Arc<Router>,
    ) -> Result<Option<String>, StanzaError> {
        let action = Action::Command(message.with_to(room.jid()));
        let mut request = Request::new(occupant_session_for_jid(from, router), action, router);
        request.key = key;
        let ((waiter, outcome), stanza_id) = (oneshot::channel(), StanzaIdSlot::default());
        self.submit(
            room,
            request,
            Waiter::Post(waiter, stanza_id.clone()),
            router,
        );
        let stopped = |_| temporary_error("the server is shutting down");
        outcome.await.map_err(stopped)??;
        Ok(stanza_id.get().cloned())
    }

    /// Creates a persistent room. It has no owner if `owner` is the room itself.
    pub async fn create(&self, room: &BareJid, owner: &BareJid, router: &Arc<Router>) -> IqResult {
        result(
            self.send_request(
                room,
                OccupantSession::new(owner.jid(), None),
                Action::Create,
                router,
            )
            .await,
        )
    }
}

fn is_join(presence: &Stanza) -> bool {
    presence.type_ == Type::None && presence.payload.has("x", ns::MUC)
}

fn has_with_field(mam_query: &Element) -> bool {
    let mut fields = mam_query.elements().flat_map(Element::elements);
    fields.any(|field| field.attribute("var") == Some("with"))
}

/// Returns the occupant session for a JID. A stanza sent on behalf of a session is attributed to
/// that session.
fn occupant_session_for_jid(jid: &Jid, router: &Router) -> OccupantSession {
    OccupantSession::new(
        jid.clone(),
        router
            .cluster()
            .find(&jid.bare())
            .iter()
            .find(|entry| entry.jid == *jid)
            .map(|entry| entry.session),
    )
}

fn result(outcome: Outcome) -> IqResult {
    outcome.map(|reply| {
        if let Reply::Element(element) = reply {
            Some(element)
        } else {
            None
        }
    })
}

async fn send_page(
    routed: RoutedStanza,
    results: Vec<Arc<Delivery>>,
    fin: Element,
    router: &Arc<Router>,
) {
    let Some(session) = routed.session() else {
        results.iter().for_each(|result| {
            router
                .federation()
                .answer(routed.instance(), result.stanza.clone())
        });
        return router.reply(&routed, Ok(Some(fin))).await;
    };
    archive::send_results(session, results).await;
    router.reply(&routed, Ok(Some(fin))).await
}
