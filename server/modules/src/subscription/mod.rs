//! Presence subscriptions (RFC 6121 section 3), with the complete state tables of appendix A and
//! pre-approval (section 3.4). If both accounts are local, both rosters change in one transaction.

use std::sync::Arc;

use arc_swap::ArcSwap;
use bytes::Bytes;
use meerkat_config::Config;
use meerkat_router::account_cache::privacy::Traffic;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{MaybeReady, OnReceived, OnSent, OnSession, RoutedStanza, Verdict};
use meerkat_router::session::{Delivery, PutResult, Session};
use meerkat_router::{LoginRequest, Router, retry_later_error, stanza_error};
use meerkat_services::groups::Groups;
use meerkat_services::invites::Invites;
use meerkat_services::spam::SpamLists;
use meerkat_storage::subscription::SubscriptionType;
use meerkat_storage::{RosterLimits, StoreError, Write};
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::{BareJid, Element, Kind, Stanza, StanzaError, Type, ns};

use crate::filter::{MessageFilter, Requester};

/// Size limit for a subscription request, which is stored until it is answered (section 3.1.3,
/// security warning).
const REQUEST_MAX_BYTES: usize = 16 * 1024;

pub struct SubscriptionModule {
    pub live: Arc<ArcSwap<Config>>,
    pub invites: Option<Arc<Invites>>,
    pub filter: Option<Arc<MessageFilter>>,
    pub groups: Arc<Groups>,
    pub spam: Arc<SpamLists>,
}

impl Module for SubscriptionModule {
    fn name(&self) -> &'static str {
        "subscription"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.stream_feature(Element::new("sub", ns::SUBSCRIPTION_PRE_APPROVAL));
        registry.on_sent(self.clone());
        registry.on_received(self.clone());
        registry.on_session(self);
    }
}

impl OnSent for SubscriptionModule {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        match verb(&routed.stanza) {
            Some(verb) => MaybeReady::later(self.send(verb, routed, router)),
            None => MaybeReady::Now(Verdict::Pass),
        }
    }

    fn ignores_messages(&self) -> bool {
        true
    }
}

/// Handles stanzas that bypass the sent hooks: those from remote servers, and those that the server
/// sends on behalf of an account.
impl OnReceived for SubscriptionModule {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        match verb(&routed.stanza) {
            Some(verb) => MaybeReady::later(self.send(verb, routed, router)),
            None => MaybeReady::Now(Verdict::Pass),
        }
    }

    fn ignores_messages(&self) -> bool {
        true
    }
}

/// Redelivers pending requests at each login, until they are answered (section 3.1.3).
impl OnSession for SubscriptionModule {
    fn on_available<'a>(
        &'a self,
        session: &'a Arc<Session>,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        let info = session.info.load();
        if info.as_deref().is_some_and(|info| info.requests > 0) {
            MaybeReady::later(deliver_pending_requests(session, &self.spam, router))
        } else {
            MaybeReady::Now(())
        }
    }
}

impl SubscriptionModule {
    fn limits(&self) -> RosterLimits {
        let limits = &self.live.load().limits;
        RosterLimits {
            items: limits.roster_items,
            requests: limits.subscription_requests,
        }
    }

    async fn send(
        &self,
        verb: SubscriptionType,
        routed: &RoutedStanza,
        router: &Arc<Router>,
    ) -> Verdict {
        let stanza = &routed.stanza;
        let (Some(from), Some(to)) = (&stanza.from, &stanza.to) else {
            return Verdict::Refuse(StanzaError::bad_request());
        };
        let to_is_served = router.is_served(to.domain());
        if verb == SubscriptionType::Subscribe && !to_is_served {
            // Section 3.1.2: if there is no route to the remote server, the roster is not changed.
            let route = router.federation().find_route(from.domain(), to.domain());
            if let Err(error) =
                route.and_then(|route| router.federation().count_new_domain(routed, &route))
            {
                return Verdict::Refuse(error);
            }
        }
        // Section 8.5.3.2.2: of the four types, only `subscribe` is processed if the resource is
        // not connected.
        if verb != SubscriptionType::Subscribe
            && to.is_full()
            && to_is_served
            && (routed.is_recipient_hidden || !router.is_bound(to))
        {
            return Verdict::Done;
        }
        let sender = from.bare();
        let recipient = to.bare();
        let without_payload = Stanza::presence(stanza.type_);
        let shown = if routed.is_recipient_hidden && verb != SubscriptionType::Subscribe {
            &without_payload
        } else {
            stanza
        };
        let whole = match encode(verb, shown, &sender, &recipient) {
            Ok(whole) => whole,
            Err(error) => return Verdict::Refuse(error),
        };
        // XEP-0191: a blocked sender can change the recipient's roster only by a cancellation, which
        // is not delivered. A sender that is out of reach can also only cancel.
        let is_cancellation = matches!(
            verb,
            SubscriptionType::Unsubscribe | SubscriptionType::Unsubscribed
        );
        if is_cancellation && to_is_served {
            match Box::pin(self.groups.reassert(&sender, &recipient)).await {
                Ok(false) => {}
                Ok(true) => return Verdict::Done,
                Err(error) => return Verdict::Refuse(stanza_error(&error)),
            }
        }
        let to_is_local = to_is_served
            && match router.accounts().find(&recipient).get().await {
                Ok(account) => {
                    let is_blocked = account.is_some_and(|account| account.blocks(&sender.jid()));
                    is_cancellation || !(is_blocked || routed.is_recipient_hidden)
                }
                Err(_) => return Verdict::Refuse(retry_later_error()),
            };
        if let Some(invites) = self
            .invites
            .as_ref()
            .filter(|_| verb == SubscriptionType::Subscribe && to_is_local)
        {
            let may_ask_back = async {
                let Some((filter, requester)) = self.filter.as_ref().zip(Requester::of(routed))
                else {
                    return true;
                };
                filter
                    .allows_subscription(&requester, &recipient, &sender, router)
                    .await
            };
            Box::pin(invites.approve(stanza, may_ask_back, router)).await;
        }
        let write = Write::Subscribe {
            from_is_local: router.is_served(sender.domain()),
            to_is_local,
            from: sender.clone(),
            to: recipient.clone(),
            verb,
            stanza: whole,
            limits: self.limits(),
        };
        match router.change_rosters(&[sender, recipient], write).await {
            Ok(_) => Verdict::Done,
            Err(StoreError::Full(reached)) => {
                router.metrics().limit_reached(LimitKind::RosterItems);
                Verdict::Refuse(
                    StanzaError::resource_constraint_wait().with_text(reached.to_string()),
                )
            }
            Err(error) => Verdict::Refuse(stanza_error(&error)),
        }
    }
}

async fn deliver_pending_requests(session: &Arc<Session>, spam: &SpamLists, router: &Router) {
    let requests = match router.store().subscription_requests(session.account).await {
        Ok(requests) => requests,
        Err(error) => {
            tracing::warn!(jid = %session.jid, %error, "failed to load subscription requests");
            return router.close_after_outage(session, LoginRequest::SubscriptionRequests);
        }
    };
    let info = session.info.load_full();
    for (from, request) in requests {
        if info
            .as_deref()
            .is_some_and(|info| info.denies(session.jid.resource(), Traffic::Other, &from.jid()))
            || !router.reaches(&session.jid, &from.jid(), info.as_deref())
        {
            continue;
        }
        // A spammer is usually listed only after its requests were stored.
        let is_contact = info
            .as_deref()
            .is_some_and(|info| info.contact(&from).is_some());
        let standing = spam.standing(&from.jid(), router);
        if standing.is_hard() || (standing.is_listed() && !is_contact) {
            continue;
        }
        match Stanza::read_trusted(&request) {
            Ok(stanza) => {
                let delivery = Arc::new(Delivery::new(stanza, router.now()));
                if session.put_waiting(delivery).await == PutResult::Gone {
                    return;
                }
            }
            Err(error) => {
                tracing::error!(jid = %session.jid, %from, ?error, "failed to parse a stored subscription request")
            }
        }
    }
}

fn verb(stanza: &Stanza) -> Option<SubscriptionType> {
    match (stanza.kind, stanza.type_) {
        (Kind::Presence, Type::Subscribe) => Some(SubscriptionType::Subscribe),
        (Kind::Presence, Type::Subscribed) => Some(SubscriptionType::Subscribed),
        (Kind::Presence, Type::Unsubscribe) => Some(SubscriptionType::Unsubscribe),
        (Kind::Presence, Type::Unsubscribed) => Some(SubscriptionType::Unsubscribed),
        _ => None,
    }
}

/// Serializes the presence for delivery and, if it is a request, for storage. It keeps its full
/// payload (RFC 6120 section 8.4), and is addressed from bare JID to bare JID (section 3.1.2).
fn encode(
    verb: SubscriptionType,
    stanza: &Stanza,
    from: &BareJid,
    to: &BareJid,
) -> Result<Bytes, StanzaError> {
    let presence = Stanza {
        from: Some(from.jid()),
        to: Some(to.jid()),
        ..stanza.clone()
    };
    let mut bytes = Vec::with_capacity(presence.payload.len_bytes() + 200);
    presence.write(&mut bytes);
    if verb == SubscriptionType::Subscribe && bytes.len() > REQUEST_MAX_BYTES {
        let text = format!("a subscription request is limited to {REQUEST_MAX_BYTES} bytes");
        return Err(StanzaError::policy_violation().with_text(text));
    }
    Ok(Bytes::from(bytes))
}

#[cfg(test)]
mod tests;
