//! The checks that need only the stanza: messages, the texts of requests to rooms, subscription
//! requests and direct invitations.
//!
//! A request is awaited in the *sent* hook, on the reader of the sender's session, or in the
//! *incoming* hook, in the lane of a remote sender. That keeps a sender's stanzas in order
//! (delivery: sender-order), and delays no other session.

use std::sync::Arc;

use meerkat_config::{FilterCheck, FilterFormat};
use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{MaybeReady, OnReceived, OnSent, RoutedStanza, Verdict};
use xmpp_core::{BareJid, Jid, Kind, Stanza, StanzaError, Type, ns};

use super::content::MessageText;
use super::room_texts::RoomTexts;
use super::{CheckedAction, MessageFilter, Requester, RoomMembers};

/// The enabled checks that apply to one stanza.
struct StanzaChecks {
    is_subscription: bool,
    /// The room of a direct invitation.
    invites_to: Option<BareJid>,
    text: Option<(FilterCheck, MessageText)>,
    room_texts: Option<(FilterCheck, Box<RoomTexts>)>,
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
        let is_for_account_or_room = routed.stanza.to.as_ref().is_some_and(|to| {
            to.local().is_some()
                && (router.is_served(to.domain()) || router.has_rooms_at(to.domain()))
        });
        if is_for_account_or_room {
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
        router: &'a Router,
    ) -> MaybeReady<'a, Verdict> {
        let checks = self.checks_for(text_check, &routed.stanza, router);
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
            outcome.map_or_else(Verdict::Refuse, |()| Verdict::Pass)
        })
    }

    fn checks_for(
        &self,
        text_check: FilterCheck,
        stanza: &Stanza,
        router: &Router,
    ) -> Option<StanzaChecks> {
        let settings = &self.live.load().modules.filter;
        let applies = |check, kind| stanza.kind == kind && settings.checks.contains(&check);
        let is_subscription = applies(FilterCheck::Subscription, Kind::Presence)
            && stanza.type_ == Type::Subscribe
            && stanza.to.is_some();
        let invites_to = applies(FilterCheck::RoomInvite, Kind::Message)
            .then(|| room_of_direct_invitation(stanza, router))
            .flatten();
        let text = applies(text_check, Kind::Message)
            .then(|| (text_check, MessageText::of(stanza)))
            .filter(|(_, text)| match settings.format {
                FilterFormat::Meerkat => text.body.is_some() || text.subject.is_some(),
                FilterFormat::Mongooseim => text.body.is_some(),
            });
        let room_texts = (applies(text_check, Kind::Iq)
            && settings.format == FilterFormat::Meerkat)
            .then(|| Some((text_check, Box::new(RoomTexts::of(stanza, router)?))))
            .flatten();
        let has_text = text.is_some() || room_texts.is_some();
        (is_subscription || invites_to.is_some() || has_text).then_some(StanzaChecks {
            is_subscription,
            invites_to,
            text,
            room_texts,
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
        if let Some((check, texts)) = &checks.room_texts {
            Box::pin(self.check_room_texts(*check, requester, stanza, texts, router)).await?;
        }
        match &checks.text {
            Some((check, text)) => {
                self.check_message(*check, requester, stanza, text, router)
                    .await
            }
            None => Ok(()),
        }
    }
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
