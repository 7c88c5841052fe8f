//! The decision on a stanza from another server. The store is read only for a sender who would be
//! refused as a stranger.

use std::sync::Arc;

use meerkat_config::{Limit, Strangers};
use meerkat_router::hooks::{MaybeReady, OnReceived, RoutedStanza, Verdict};
use meerkat_router::{Router, retry_later_error};
use meerkat_services::spam::Standing;
use meerkat_storage::StoreError;
use meerkat_telemetry::limit::LimitKind;
use meerkat_telemetry::spam::SpamReason;
use xmpp_core::{BareJid, Element, Jid, Kind, Stanza, StanzaError, Type, ns};

use super::SpamFilter;
use crate::muc::affiliation::Affiliation;
use crate::muc::operator::StoredRoom;

/// The ways in which a sender can reach a user.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Approach {
    /// A message or an invitation, which may be stored and cause a push notification.
    Message,
    /// A subscription request.
    Request,
    /// A stanza that only a block list stops, such as an IQ for encryption keys.
    Other,
}

/// A sender's attempt to reach a user.
struct Attempt<'a> {
    sender: &'a Jid,
    standing: &'a Standing,
    recipient: BareJid,
    approach: Approach,
    /// The user on whose behalf a room sends an invitation (XEP-0045 section 7.8.2).
    inviter: Option<Jid>,
}

enum Decision {
    Pass,
    /// Pass a subscription request, but not its text.
    Strip,
    Refuse(SpamReason),
}

impl OnReceived for SpamFilter {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let stanza = &routed.stanza;
        if let Some((list, event)) = self.list_event(stanza, router) {
            return MaybeReady::later(self.apply_event(list, event, router));
        }
        let (Some(from), Some(approach)) = (&stanza.from, approach(stanza)) else {
            return MaybeReady::Now(Verdict::Pass);
        };
        let standing = self.lists.standing(from, router);
        let is_suspect = match standing {
            Standing::Allowed => false,
            Standing::Listed { .. } => true,
            Standing::Unlisted => {
                approach != Approach::Other
                    && (self.guards_strangers() || stanza.payload.has("x", ns::MUC_USER))
            }
        };
        if !is_suspect {
            return MaybeReady::Now(Verdict::Pass);
        }
        MaybeReady::later(async move {
            let verdict = self.screen(routed, approach, &standing, router).await;
            verdict.unwrap_or_else(|_| Verdict::Refuse(retry_later_error()))
        })
    }
}

impl SpamFilter {
    pub(super) fn guards_strangers(&self) -> bool {
        let settings = &self.live.load().modules.spam;
        settings.strangers == Strangers::Refuse || settings.first_contacts_per_hour != Limit::None
    }

    async fn screen(
        &self,
        routed: &mut RoutedStanza,
        approach: Approach,
        standing: &Standing,
        router: &Arc<Router>,
    ) -> Result<Verdict, StoreError> {
        let stanza = &routed.stanza;
        let (Some(from), Some(to)) = (&stanza.from, &stanza.to) else {
            return Ok(Verdict::Pass);
        };
        // An answer would make this server connect to the spammer's.
        let is_silent = matches!(
            standing,
            Standing::Listed {
                is_domain: true,
                ..
            }
        ) && !router
            .federation()
            .is_route_open(to.domain(), from.domain());
        let is_room = to.local().is_some() && router.has_rooms_at(to.domain());
        let decision = if is_room {
            self.decide_for_room(stanza, from, standing, is_silent, router)
                .await?
        } else if to.local().is_some() && router.is_served(to.domain()) {
            // A headline is neither stored nor bounced.
            if stanza.type_ == Type::Headline && is_plain_event(stanza) {
                return Ok(Verdict::Pass);
            }
            let invitations = invitations(stanza);
            let is_from_room = from.is_bare() && stanza.type_ != Type::Chat;
            let invitation = invitations.first().filter(|_| is_from_room);
            let inviter = invitation.and_then(|it| it.attribute("from"));
            let attempt = Attempt {
                sender: from,
                standing,
                recipient: to.bare(),
                approach,
                inviter: inviter.and_then(|jid| Jid::parse(jid).ok()),
            };
            self.decide(attempt, router).await?
        } else if is_silent && !router.is_component(to.domain()) {
            Decision::Refuse(SpamReason::Listed)
        } else {
            Decision::Pass
        };
        let reason = match decision {
            Decision::Pass => return Ok(Verdict::Pass),
            Decision::Strip => {
                let payload = &mut routed.stanza.payload;
                payload.retain(|child| !matches!(child.name, "status" | "body" | "nick"));
                return Ok(Verdict::Pass);
            }
            Decision::Refuse(reason) => reason,
        };
        router.metrics().spam.refused.of(reason).add(1);
        tracing::debug!(%from, %to, %reason, "refused a stanza as spam");
        Ok(match reason {
            _ if is_silent => Verdict::Drop,
            SpamReason::FirstContacts => {
                router
                    .metrics()
                    .limit_reached(LimitKind::FirstContactsPerHour);
                let text = "you have written to too many strangers here; try again later";
                Verdict::Refuse(StanzaError::policy_violation().with_text(text))
            }
            SpamReason::Listed if is_room => refuse_in_room(stanza, router),
            _ => as_missing_account(stanza),
        })
    }

    async fn decide(
        &self,
        attempt: Attempt<'_>,
        router: &Arc<Router>,
    ) -> Result<Decision, StoreError> {
        let (sender, recipient) = (attempt.sender.bare(), &attempt.recipient);
        let inviter = attempt.inviter.as_ref();
        if let Some(inviter) = inviter
            && self.lists.standing(inviter, router).is_listed()
            && !self.knows(recipient, &inviter.bare(), router).await?
        {
            return Ok(Decision::Refuse(SpamReason::Listed));
        }
        let is_listed = attempt.standing.is_listed();
        if !(is_listed || self.guards_strangers()) || self.knows(recipient, &sender, router).await?
        {
            return Ok(Decision::Pass);
        }
        // A room can name any inviter, so that excuses no listed room, and a local inviter must
        // be in it.
        if is_listed {
            return Ok(Decision::Refuse(SpamReason::Listed));
        }
        if let Some(inviter) = inviter.map(Jid::bare) {
            let is_vouched_for = if router.is_served(inviter.domain()) {
                self.has_approached(&inviter, &sender, router).await
            } else {
                self.knows(recipient, &inviter, router).await?
            };
            if is_vouched_for {
                return Ok(Decision::Pass);
            }
        }
        let config = self.live.load();
        let settings = &config.modules.spam;
        let refuses = settings.strangers == Strangers::Refuse;
        if refuses && attempt.approach == Approach::Message {
            return Ok(Decision::Refuse(SpamReason::Stranger));
        }
        if let Limit::AtMost(limit) = settings.first_contacts_per_hour
            && !self
                .first_contacts
                .take(sender, recipient, limit, router.now())
        {
            return Ok(Decision::Refuse(SpamReason::FirstContacts));
        }
        Ok(if refuses {
            Decision::Strip
        } else {
            Decision::Pass
        })
    }

    async fn decide_for_room(
        &self,
        stanza: &Stanza,
        from: &Jid,
        standing: &Standing,
        is_silent: bool,
        router: &Arc<Router>,
    ) -> Result<Decision, StoreError> {
        // Clients query a room before they join, and must get the refusal of the join.
        let is_harmless = stanza.type_ == Type::Get && !is_silent;
        if standing.is_listed() && !is_harmless && !is_affiliated(stanza, from, router).await? {
            return Ok(Decision::Refuse(SpamReason::Listed));
        }
        // A local room would relay the invitation as its own message.
        for invitation in invitations(stanza) {
            let invitee = invitation
                .attribute("to")
                .and_then(|to| Jid::parse(to.trim()).ok());
            let Some(invitee) = invitee.filter(|to| router.is_served(to.domain())) else {
                continue;
            };
            let attempt = Attempt {
                sender: from,
                standing,
                recipient: invitee.bare(),
                approach: Approach::Message,
                inviter: None,
            };
            match self.decide(attempt, router).await? {
                Decision::Pass | Decision::Strip => {}
                refusal => return Ok(refusal),
            }
        }
        Ok(Decision::Pass)
    }
}

/// Returns `None` for a stanza that always passes: an answer, or the end of a relationship.
fn approach(stanza: &Stanza) -> Option<Approach> {
    match (stanza.kind, stanza.type_) {
        (_, Type::Error | Type::Result) => None,
        (_, Type::Unavailable | Type::Unsubscribe | Type::Unsubscribed) => None,
        (_, Type::Subscribe) => Some(Approach::Request),
        (Kind::Message, _) if !is_plain_event(stanza) => Some(Approach::Message),
        _ => Some(Approach::Other),
    }
}

/// Returns whether a message has a PubSub event, and nothing else that an app would show.
fn is_plain_event(stanza: &Stanza) -> bool {
    let is_metadata = |name| matches!(name, "headers" | "delay" | "addresses" | "no-store");
    stanza.payload.has("event", ns::PUBSUB_EVENT)
        && (stanza.payload.children()).all(|it| it.ns == ns::PUBSUB_EVENT || is_metadata(it.name))
}

/// Returns the `<invite/>` elements of a message to or from a room.
fn invitations(stanza: &Stanza) -> Vec<Element> {
    let x = (stanza.kind == Kind::Message).then(|| stanza.payload.get("x", ns::MUC_USER));
    let children = x.iter().flatten().flat_map(Element::elements);
    children
        .filter(|it| it.name() == "invite")
        .cloned()
        .collect()
}

/// Returns whether the sender or its domain is at least a member of the addressed room.
async fn is_affiliated(stanza: &Stanza, from: &Jid, router: &Router) -> Result<bool, StoreError> {
    let (store, Some(room)) = (router.store(), &stanza.to) else {
        return Ok(false);
    };
    let Some(room) = StoredRoom::read(store, &room.bare()).await? else {
        return Ok(false);
    };
    for jid in [from.bare()]
        .into_iter()
        .chain(BareJid::new(None, from.domain()))
    {
        match room.affiliation_of(store, &jid).await? {
            Affiliation::None => {}
            affiliation => return Ok(affiliation >= Affiliation::Member),
        }
    }
    Ok(false)
}

fn refuse_in_room(stanza: &Stanza, router: &Arc<Router>) -> Verdict {
    let error = StanzaError::forbidden().with_text("your address is on a block list");
    if stanza.kind != Kind::Presence {
        return Verdict::Refuse(error);
    }
    // Clients recognize the reply to a join by its `<x/>` (XEP-0045 section 7.2.5).
    if let Some(reply) = stanza.error_reply(&error) {
        let reply = reply.with_child(&Element::new("x", ns::MUC));
        router.federation().answer(None, reply);
    }
    Verdict::Done
}

/// Answers as for an account that does not exist (RFC 6121 section 8.5.1; delivery:
/// no-account-probing).
fn as_missing_account(stanza: &Stanza) -> Verdict {
    if stanza.kind == Kind::Presence || stanza.type_ == Type::Headline {
        Verdict::Drop
    } else {
        Verdict::Refuse(StanzaError::service_unavailable())
    }
}
