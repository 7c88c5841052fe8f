//! The checks that need only the stanza: messages, nicks, the texts that stanzas embed,
//! subscription requests and direct invitations.
//!
//! A request is awaited in the *sent* hook, on the reader of the sender's session, or in the
//! *incoming* hook, in the lane of a remote sender. That keeps a sender's stanzas in order
//! (delivery: sender-order), and delays no other session.

use std::sync::Arc;

use meerkat_config::{FilterCheck, FilterFormat, HostedService};
use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{MaybeReady, OnReceived, OnSent, RoutedStanza, Verdict};
use xmpp_core::{BareJid, Jid, Kind, Stanza, StanzaError, Type, ns};

use super::action::rejection;
use super::content::MessageText;
use super::embedded::EmbeddedTexts;
use super::{CheckedAction, MessageFilter, Requester, RoomMembers};

/// The enabled checks that apply to one stanza.
struct StanzaChecks {
    is_subscription: bool,
    /// The room of a direct invitation.
    invites_to: Option<BareJid>,
    /// The check for the remaining fields.
    text_check: FilterCheck,
    text: Option<MessageText>,
    nick: Option<String>,
    embedded: Option<Box<EmbeddedTexts>>,
}

impl Module for MessageFilter {
    fn name(&self) -> &'static str {
        "filter"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_sent(self.clone());
        registry.on_incoming(self);
    }
}

impl OnSent for MessageFilter {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        self.screen(FilterCheck::Message, routed, router)
    }
}

impl OnReceived for MessageFilter {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let is_for_users = routed
            .stanza
            .to
            .as_ref()
            .is_some_and(|to| match to.local() {
                Some(_) => router.is_served(to.domain()) || router.has_rooms_at(to.domain()),
                None => router.has_service_at(to.domain(), HostedService::Pubsub),
            });
        if is_for_users {
            self.screen(FilterCheck::RemoteMessage, routed, router)
        } else {
            MaybeReady::Now(Verdict::Pass)
        }
    }
}

impl MessageFilter {
    fn screen<'a>(
        &'a self,
        text_check: FilterCheck,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let checks = self.checks_for(text_check, routed, router);
        let Some((checks, requester)) = checks.and_then(|it| Some((it, Requester::of(routed)?)))
        else {
            return MaybeReady::Now(Verdict::Pass);
        };
        MaybeReady::later(async move {
            let outcome = self
                .run(checks, &requester, &mut routed.stanza, router)
                .await;
            // Archives are ordered by ID, and other messages have been saved in the meantime.
            routed.time = router.now();
            match outcome {
                Ok(()) => Verdict::Pass,
                Err(error) if routed.stanza.kind == Kind::Presence => {
                    router.refuse_as_room(routed, &error);
                    Verdict::Done
                }
                Err(error) => Verdict::Refuse(error),
            }
        })
    }

    fn checks_for(
        &self,
        text_check: FilterCheck,
        routed: &RoutedStanza,
        router: &Router,
    ) -> Option<StanzaChecks> {
        let (settings, stanza) = (&self.live.load().modules.filter, &routed.stanza);
        let applies = |check, kind| stanza.kind == kind && settings.checks.contains(&check);
        let is_subscription = applies(FilterCheck::Subscription, Kind::Presence)
            && stanza.type_ == Type::Subscribe
            && stanza.to.is_some();
        let invites_to = applies(FilterCheck::RoomInvite, Kind::Message)
            .then(|| room_of_direct_invitation(stanza, router))
            .flatten();
        let text = applies(text_check, Kind::Message)
            .then(|| MessageText::of(stanza))
            .filter(|text| match settings.format {
                FilterFormat::Meerkat => text.body.is_some() || text.subject.is_some(),
                FilterFormat::Mongooseim => text.body.is_some(),
            });
        let (mut nick, mut embedded) = (None, None);
        if applies(text_check, stanza.kind) && settings.format == FilterFormat::Meerkat {
            nick = new_nick(routed, router).map(str::to_owned);
            embedded = EmbeddedTexts::of(stanza, router).map(Box::new);
        }
        let has_text = text.is_some() || nick.is_some() || embedded.is_some();
        (is_subscription || invites_to.is_some() || has_text).then_some(StanzaChecks {
            is_subscription,
            invites_to,
            text_check,
            text,
            nick,
            embedded,
        })
    }

    async fn run(
        &self,
        checks: StanzaChecks,
        requester: &Requester,
        stanza: &mut Stanza,
        router: &Router,
    ) -> Result<(), StanzaError> {
        if checks.is_subscription {
            let action = CheckedAction::Subscription(stanza);
            self.check_action(requester, action, router).await?;
        }
        if let (Some(room), Some(from), Some(to)) = (&checks.invites_to, &stanza.from, &stanza.to) {
            let members = &[to.bare()];
            let action = CheckedAction::RoomInvite(RoomMembers {
                from,
                room,
                members,
            });
            self.check_action(requester, action, router).await?;
        }
        let check = checks.text_check;
        if let Some(nick) = &checks.nick {
            let checked = self.check_embedded(check, requester, stanza, nick, false, router);
            // The client would not recognize the room's reply for another nick.
            if Box::pin(checked).await? != *nick {
                return Err(rejection(check, None));
            }
        }
        if let Some(texts) = &checks.embedded {
            Box::pin(self.check_texts(check, requester, stanza, texts, router)).await?;
        }
        match &checks.text {
            Some(text) => {
                self.check_message(check, requester, stanza, text, None, router)
                    .await
            }
            None => Ok(()),
        }
    }
}

/// Returns the nick that a presence would give its sender in a room, unless it is the username. Any
/// JID of another server may be a room's (XEP-0045 section 7.6).
fn new_nick<'a>(routed: &'a RoutedStanza, router: &Router) -> Option<&'a str> {
    let stanza = &routed.stanza;
    if (stanza.kind, stanza.type_) != (Kind::Presence, Type::None) {
        return None;
    }
    let (from, to) = (stanza.from.as_ref()?, stanza.to.as_ref()?);
    let nick = to.resource().filter(|_| !router.is_served(to.domain()))?;
    let rooms = router.modules().rooms.as_ref();
    let is_known = (from.local()).is_some_and(|name| name.eq_ignore_ascii_case(nick))
        || routed.session().is_some_and(|it| it.has_directed(to))
        || rooms.is_some_and(|rooms| rooms.is_occupant(from, to, router));
    (!is_known).then_some(nick)
}

/// Returns the local room to which a message invites directly (XEP-0249). Many clients and the user
/// API send such an invitation instead of a mediated one. An error only quotes an invitation.
fn room_of_direct_invitation(message: &Stanza, router: &Router) -> Option<BareJid> {
    let children = message.payload.children();
    children
        .filter(|child| child.is("x", ns::CONFERENCE) && !message.is_error())
        .filter_map(|x| {
            Some(
                Jid::parse(x.element().attribute("jid")?.trim())
                    .ok()?
                    .bare(),
            )
        })
        .find(|room| router.has_rooms_at(room.domain()))
}
