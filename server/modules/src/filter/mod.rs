//! The message filter: an HTTP service decides on users' messages and other actions before any
//! module stores or copies them (docs/integrate/message-filter.md).
//!
//! `hooks.rs` checks the stanzas that it can recognize by itself. Rooms, registration and
//! invitations call `MessageFilter::check_action`.

mod action;
mod breaker;
mod client;
mod content;
mod embedded;
mod hooks;
mod join_cache;
mod protocol;
mod quota;
mod requester;

use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_config::{Config, FilterCheck, FilterFallback};
use meerkat_net::http_client::HttpError;
use meerkat_router::{Router, retry_later_error};
use meerkat_telemetry::filter::FilterAction;
use xmpp_core::{BareJid, Element, Kind, Stanza, StanzaError, Type, ns};

use action::rejection;
pub(crate) use action::{CheckedAction, RoomJoin, RoomMembers};
use client::{FilterClient, NoDecision};
use content::{MessageText, Replacement};
use embedded::EmbeddedTexts;
use join_cache::JoinCache;
use protocol::Decision;
pub(crate) use requester::Requester;

const UNAVAILABLE: &str = "the server's message filter is unavailable; try again later";

/// The module that submits messages and other actions to the filter service.
pub struct MessageFilter {
    live: Arc<ArcSwap<Config>>,
    client: FilterClient,
    joins: JoinCache,
}

impl MessageFilter {
    /// Creates the module, or returns `None` if no filter is configured. Fails if the CA file
    /// cannot be used.
    pub fn new(live: &Arc<ArcSwap<Config>>) -> Result<Option<Arc<MessageFilter>>, HttpError> {
        let config = live.load();
        let settings = &config.modules.filter;
        let Some(url) = &settings.url else {
            return Ok(None);
        };
        Ok(Some(Arc::new(MessageFilter {
            live: live.clone(),
            client: FilterClient::new(url.clone(), settings)?,
            joins: JoinCache::default(),
        })))
    }

    pub(crate) fn is_enabled(&self, check: FilterCheck) -> bool {
        self.live.load().modules.filter.checks.contains(&check)
    }

    /// Returns whether a cached decision allows the join.
    pub(crate) fn has_allowed(&self, requester: &Requester, join: &RoomJoin) -> bool {
        self.joins.get(requester, join) == Some(Ok(()))
    }

    /// Returns the error for the user if the action must not proceed. A disabled check allows it.
    pub(crate) async fn check_action(
        &self,
        requester: &Requester,
        action: CheckedAction<'_>,
        router: &Router,
    ) -> Result<(), StanzaError> {
        let config = self.live.load_full();
        let (settings, check) = (&config.modules.filter, action.check());
        if !settings.checks.contains(&check) {
            return Ok(());
        }
        if let CheckedAction::RoomJoin(join) = &action
            && let Some(outcome) = self.joins.get(requester, join)
        {
            return outcome;
        }
        let request = protocol::action_request(&action);
        let response =
            match Box::pin(self.client.decide(requester, request, settings, router)).await {
                Ok(response) => response,
                Err(cause) => return fallback(cause, settings.on_failure),
            };
        let (counted, outcome) = match response.decision {
            Decision::Allow => (FilterAction::Allow, Ok(())),
            Decision::Reject(reason) => (FilterAction::Reject, Err(rejection(check, reason))),
            // The service has objected to the original, so `on_failure` does not apply.
            Decision::Replace(_) => {
                tracing::warn!(%check, "rejected an action: the filter can replace only messages");
                (FilterAction::Reject, Err(rejection(check, None)))
            }
        };
        router.metrics().filter.decisions.of(counted).add(1);
        if let (CheckedAction::RoomJoin(join), Some(lifetime)) = (&action, response.cache_for) {
            self.joins.put(requester, join, outcome.clone(), lifetime);
        }
        outcome
    }

    /// Checks `room_join` for a user who gets a room's content without having asked for it.
    pub(crate) async fn check_reader(
        &self,
        room: &BareJid,
        reader: &BareJid,
        router: &Router,
    ) -> Result<(), StanzaError> {
        let requester = if router.is_served(reader.domain()) {
            let account = router.accounts().find(reader).get().await;
            let account = account.map_err(|_| retry_later_error().with_text(UNAVAILABLE))?;
            Requester::Account(reader.clone(), account.map(|account| account.number))
        } else {
            Requester::Domain(reader.domain().to_owned())
        };
        let from = reader.jid();
        let action = CheckedAction::RoomJoin(RoomJoin {
            from: &from,
            room,
            nick: None,
            password: None,
        });
        self.check_action(&requester, action, router).await
    }

    /// Checks a subscription request that the server sends because a user redeems an invitation.
    pub(crate) async fn allows_subscription(
        &self,
        requester: &Requester,
        from: &BareJid,
        to: &BareJid,
        router: &Router,
    ) -> bool {
        let request = Stanza::presence(Type::Subscribe)
            .with_from(from.jid())
            .with_to(to.jid());
        let action = CheckedAction::Subscription(&request);
        self.check_action(requester, action, router).await.is_ok()
    }

    /// Checks a text of the stanza as if it were a message to the same recipient: the new subject of a
    /// room, or else a body. Returns the text that may pass.
    async fn check_embedded(
        &self,
        check: FilterCheck,
        requester: &Requester,
        stanza: &Stanza,
        text: &str,
        is_subject: bool,
        router: &Router,
    ) -> Result<String, StanzaError> {
        let mut message = Stanza {
            from: stanza.from.clone(),
            to: stanza.to.clone(),
            id: stanza.id.clone(),
            ..Stanza::message(Type::None)
        };
        if stanza.kind == Kind::Message && !stanza.is_error() {
            message.type_ = stanza.type_;
        } else if let Some(to) = &stanza.to {
            message.to = Some(to.to_bare());
            if router.has_rooms_at(to.domain()) {
                message.type_ = Type::Groupchat;
            }
        }
        let name = if is_subject { "subject" } else { "body" };
        message
            .payload
            .push(&Element::new(name, ns::CLIENT).text(text));
        let (text, carrier) = (
            MessageText::of(&message),
            (!is_subject).then_some(stanza.kind),
        );
        self.check_message(check, requester, &mut message, &text, carrier, router)
            .await?;
        Ok(message
            .payload
            .text_of(name, ns::CLIENT)
            .unwrap_or_default())
    }

    async fn check_texts(
        &self,
        check: FilterCheck,
        requester: &Requester,
        stanza: &mut Stanza,
        texts: &EmbeddedTexts,
        router: &Router,
    ) -> Result<(), StanzaError> {
        let original = texts.joined();
        let checked = self.check_embedded(
            check,
            requester,
            stanza,
            &original,
            texts.are_of_room,
            router,
        );
        let payload = match checked.await {
            Ok(text) if text == original => return Ok(()),
            Ok(text) => texts.replaced(stanza, &text).ok_or_else(|| {
                tracing::warn!(
                    "rejected a text: the filter's replacement has another number of lines"
                );
                rejection(check, None)
            }),
            Err(error) => Err(error),
        };
        // Nobody sends these again, and without them a user would appear online or offline for ever.
        let must_arrive =
            stanza.is_error() || (stanza.kind == Kind::Presence && stanza.type_ != Type::Subscribe);
        stanza.payload = match payload {
            Err(_) if must_arrive => texts.removed(stanza),
            payload => payload?,
        };
        Ok(())
    }

    async fn check_message(
        &self,
        check: FilterCheck,
        requester: &Requester,
        message: &mut Stanza,
        text: &MessageText,
        carrier: Option<Kind>,
        router: &Router,
    ) -> Result<(), StanzaError> {
        let config = self.live.load_full();
        let settings = &config.modules.filter;
        let request = protocol::message_request(check, settings.format, message, text, carrier);
        let response = self
            .client
            .decide(requester, request, settings, router)
            .await;
        let (counted, outcome) = match response.map(|response| response.decision) {
            Ok(Decision::Allow) => (FilterAction::Allow, Ok(())),
            Ok(Decision::Reject(reason)) => (FilterAction::Reject, Err(rejection(check, reason))),
            Ok(Decision::Replace(replacement)) => {
                replace(message, &replacement, config.limits.stanza_bytes)
            }
            Err(cause) => return fallback(cause, settings.on_failure),
        };
        router.metrics().filter.decisions.of(counted).add(1);
        outcome
    }
}

/// Applies a replacement. An unusable one rejects the message regardless of `on_failure`, because
/// the service has objected to the original.
fn replace(
    message: &mut Stanza,
    replacement: &Replacement,
    max_bytes: u32,
) -> (FilterAction, Result<(), StanzaError>) {
    match replacement.apply(&message.payload, max_bytes as usize) {
        Ok(payload) => {
            message.payload = payload;
            (FilterAction::Replace, Ok(()))
        }
        Err(error) => {
            tracing::warn!(%error, "rejected a message: failed to apply the filter's replacement");
            (
                FilterAction::Reject,
                Err(rejection(FilterCheck::Message, None)),
            )
        }
    }
}

/// The error has a text, because a federation stream would defer and retry the stanza otherwise.
fn fallback(cause: NoDecision, on_failure: FilterFallback) -> Result<(), StanzaError> {
    match (cause, on_failure) {
        (NoDecision::Failure, FilterFallback::Allow) => Ok(()),
        _ => Err(retry_later_error().with_text(UNAVAILABLE)),
    }
}
