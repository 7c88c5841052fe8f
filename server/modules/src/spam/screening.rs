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
use xmpp_core::{BareJid, Element, Jid, Kind, Payload, Stanza, StanzaError, Type, ns};

use super::answers::Awaited;
use super::approach::{self, Approach};
use super::requested::Changes;
use super::{SpamFilter, StoreFailed, invitees};
use crate::muc::affiliation::Affiliation;
use crate::muc::operator::StoredRoom;

/// A stanza from another server, and what is known about it without the store.
#[derive(Clone, Copy)]
struct Attempt<'a> {
    stanza: &'a Stanza,
    from: &'a Jid,
    /// The addressee, or a user whom the stanza invites to a local room.
    to: &'a Jid,
    standing: &'a Standing,
    approach: Approach,
}

enum Decision {
    Pass,
    /// Pass the stanza, but not its text.
    Strip,
    /// Pass an error in place of the answer that a client awaits.
    Fail,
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
        let Some(from) = &stanza.from else {
            return MaybeReady::Now(Verdict::Pass);
        };
        let standing = self.lists.standing(from, router);
        let is_suspect = match standing {
            Standing::Allowed => false,
            Standing::Listed { .. } => true,
            Standing::Unlisted => self.guards_strangers(),
        };
        // Any room may relay the invitation of a listed user.
        let may_invite = || stanza.kind == Kind::Message && stanza.payload.has("x", ns::MUC_USER);
        // A failed registration would make all users of the domain known.
        let may_fail_registration = || stanza.is_error() && from.is_domain();
        if !is_suspect && !may_invite() && !may_fail_registration() {
            return MaybeReady::Now(Verdict::Pass);
        }
        MaybeReady::later(async move {
            let verdict = self.screen(routed, &standing, router).await;
            verdict.unwrap_or_else(|StoreFailed| Verdict::Refuse(retry_later_error()))
        })
    }
}

impl SpamFilter {
    pub(super) fn guards_strangers(&self) -> bool {
        let settings = &self.live.load().modules.spam;
        settings.strangers == Strangers::Refuse || settings.first_contacts_per_hour != Limit::None
    }

    fn refuses_strangers(&self) -> bool {
        self.live.load().modules.spam.strangers == Strangers::Refuse
    }

    async fn screen(
        &self,
        routed: &mut RoutedStanza,
        standing: &Standing,
        router: &Arc<Router>,
    ) -> Result<Verdict, StoreFailed> {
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
        let attempt = Attempt {
            stanza,
            from,
            to,
            standing,
            approach: Approach::of(stanza),
        };
        let is_room = to.local().is_some() && router.has_rooms_at(to.domain());
        let is_service = !router.is_served(to.domain());
        let decision = if to.local().is_some() && !is_service {
            self.decide_for_account(attempt, router).await?
        } else if is_room {
            self.decide_for_room(attempt, is_silent, router).await?
        } else if router.has_rooms_at(to.domain()) && !standing.is_listed() {
            // MUC Light creates a room with its members at the service's JID.
            self.decide_for_invitees(attempt, router).await?
        } else {
            decide_for_service(attempt, is_silent, router)
        };
        let reason = match decision {
            Decision::Pass => return Ok(Verdict::Pass),
            Decision::Strip => {
                approach::strip(&mut routed.stanza);
                return Ok(Verdict::Pass);
            }
            Decision::Fail => {
                routed.stanza.type_ = Type::Error;
                routed.stanza.payload = Payload::from_element(&listed_peer_error().to_element());
                return Ok(Verdict::Pass);
            }
            Decision::Refuse(reason) => reason,
        };
        router.metrics().spam.refused.of(reason).add(1);
        tracing::debug!(%from, %to, %reason, "refused a stanza as spam");
        Ok(match reason {
            _ if is_silent || attempt.approach == Approach::Answer => Verdict::Drop,
            SpamReason::FirstContacts => {
                router
                    .metrics()
                    .limit_reached(LimitKind::FirstContactsPerHour);
                let text = "you have written to too many strangers here; try again later";
                Verdict::Refuse(StanzaError::policy_violation().with_text(text))
            }
            SpamReason::Listed if is_service || to.is_domain() => refuse_openly(stanza, router),
            _ => as_missing_account(stanza),
        })
    }

    async fn decide_for_account(
        &self,
        attempt: Attempt<'_>,
        router: &Arc<Router>,
    ) -> Result<Decision, StoreFailed> {
        let Attempt {
            stanza,
            from,
            to,
            standing,
            ..
        } = attempt;
        let is_restricted =
            standing.is_listed() || (*standing == Standing::Unlisted && self.refuses_strangers());
        if let Some(changes) = Changes::of_presence(stanza, from)
            && !standing.is_hard()
            && self.has_approached(&to.bare(), &from.bare(), router).await
        {
            remember(&changes, to, router).await;
        }
        if let Some(changes) = Changes::of_error(stanza, from) {
            remember(&changes, to, router).await;
        }
        match attempt.approach {
            Approach::Message | Approach::Request => self.decide(attempt, router).await,
            Approach::Lookup if !standing.is_listed() => Ok(Decision::Pass),
            _ if !is_restricted => Ok(Decision::Pass),
            Approach::Answer => self.decide_on_answer(attempt, router).await,
            Approach::End => {
                let is_trusted = !standing.is_hard() && self.is_wanted(attempt, router).await?;
                Ok(if is_trusted {
                    Decision::Pass
                } else {
                    Decision::Strip
                })
            }
            Approach::Signal | Approach::Lookup => self.decide(attempt, router).await,
        }
    }

    /// Decides on the answer of a listed sender, or of a stranger who may not write.
    async fn decide_on_answer(
        &self,
        attempt: Attempt<'_>,
        router: &Arc<Router>,
    ) -> Result<Decision, StoreFailed> {
        let Attempt {
            stanza,
            from,
            to,
            standing,
            ..
        } = attempt;
        let is_awaited = stanza.kind != Kind::Presence
            && (self.take_awaited(&Awaited::new(to, from, stanza), router)).await;
        Ok(match (is_awaited, standing.is_hard()) {
            (true, true) => Decision::Fail,
            (true, false) => Decision::Pass,
            (false, false) if self.is_wanted(attempt, router).await? => Decision::Pass,
            // No client gets this error, but it ends a subscription to the account's PEP node.
            _ if stanza.kind == Kind::Message && to.is_bare() => Decision::Strip,
            _ if standing.is_listed() => Decision::Refuse(SpamReason::Listed),
            _ => Decision::Refuse(SpamReason::Stranger),
        })
    }

    /// Decides on a stanza that the user has not provoked.
    async fn decide(
        &self,
        attempt: Attempt<'_>,
        router: &Arc<Router>,
    ) -> Result<Decision, StoreFailed> {
        let Attempt {
            stanza,
            from,
            standing,
            approach,
            ..
        } = attempt;
        let (sender, recipient) = (from.bare(), attempt.to.bare());
        if standing.is_hard() {
            return Ok(Decision::Refuse(SpamReason::Listed));
        }
        let inviter = approach::inviter(stanza);
        if let Some(inviter) = &inviter {
            let standing = self.lists.standing(inviter, router);
            if standing.is_hard()
                || (standing.is_listed()
                    && !self.knows(&recipient, &inviter.bare(), router).await?)
            {
                return Ok(Decision::Refuse(SpamReason::Listed));
            }
        }
        let is_guarded = *standing == Standing::Unlisted && self.guards_strangers();
        if !(standing.is_listed() || is_guarded) || self.is_wanted(attempt, router).await? {
            return Ok(Decision::Pass);
        }
        // A room can name any inviter, so that excuses no listed room, and a local inviter must
        // be in it.
        if standing.is_listed() {
            return Ok(Decision::Refuse(SpamReason::Listed));
        }
        let is_from_room =
            from.is_bare() && stanza.type_ != Type::Chat && stanza.to.as_ref() == Some(attempt.to);
        if let Some(inviter) = inviter.filter(|_| is_from_room).as_ref().map(Jid::bare) {
            let is_vouched_for = if router.is_served(inviter.domain()) {
                self.has_approached(&inviter, &sender, router).await
            } else {
                self.knows(&recipient, &inviter, router).await?
            };
            if is_vouched_for {
                return Ok(Decision::Pass);
            }
        }
        if let Some(room) = approach::room_of_group_call(stanza)
            && self.has_approached(&recipient, &room, router).await
        {
            return Ok(Decision::Pass);
        }
        let refuses = self.refuses_strangers();
        if refuses && approach != Approach::Request {
            return Ok(Decision::Refuse(SpamReason::Stranger));
        }
        if let Limit::AtMost(limit) = self.live.load().modules.spam.first_contacts_per_hour
            && !(self.first_contacts).take(sender, &recipient, limit, router.now())
        {
            return Ok(Decision::Refuse(SpamReason::FirstContacts));
        }
        Ok(if refuses {
            Decision::Strip
        } else {
            Decision::Pass
        })
    }

    async fn is_wanted(&self, it: Attempt<'_>, router: &Arc<Router>) -> Result<bool, StoreFailed> {
        self.wants(&it.to.bare(), it.stanza, it.from, router).await
    }

    async fn decide_for_room(
        &self,
        attempt: Attempt<'_>,
        is_silent: bool,
        router: &Arc<Router>,
    ) -> Result<Decision, StoreFailed> {
        let Attempt {
            stanza,
            from,
            to,
            standing,
            ..
        } = attempt;
        // Clients query a room before they join, and must get the refusal of the join.
        let is_query = stanza.type_ == Type::Get
            && (stanza.payload.first()).is_some_and(|it| it.ns == ns::DISCO_INFO);
        if is_query && to.is_bare() && !is_silent {
            return Ok(Decision::Pass);
        }
        if standing.is_hard() || (standing.is_listed() && !is_affiliated(to, from, router).await?) {
            return Ok(match attempt.approach {
                Approach::End => Decision::Strip,
                _ => Decision::Refuse(SpamReason::Listed),
            });
        }
        self.decide_for_invitees(attempt, router).await
    }

    /// Decides on the users whom a local room would notify in its own name.
    async fn decide_for_invitees(
        &self,
        attempt: Attempt<'_>,
        router: &Arc<Router>,
    ) -> Result<Decision, StoreFailed> {
        let room = attempt.to.bare();
        for invitee in invitees(attempt.stanza, &room, router).await? {
            // An occupant has chosen the room, whose admins may change its affiliation.
            let is_change = attempt.stanza.kind == Kind::Iq;
            if !router.is_served(invitee.domain())
                || (is_change && self.has_approached(&invitee.bare(), &room, router).await)
            {
                continue;
            }
            let invitation = Attempt {
                to: &invitee,
                approach: Approach::Message,
                ..attempt
            };
            if let refusal @ Decision::Refuse(_) = self.decide(invitation, router).await? {
                return Ok(refusal);
            }
        }
        Ok(Decision::Pass)
    }
}

/// Decides on a stanza for a served domain, a service without rooms, or a component.
fn decide_for_service(attempt: Attempt<'_>, is_silent: bool, router: &Router) -> Decision {
    let Attempt {
        stanza,
        to,
        standing,
        ..
    } = attempt;
    let is_component = router.is_component(to.domain());
    // Only a component can tell whether its users know the sender.
    if !standing.is_listed() || (is_component && !standing.is_hard()) {
        return Decision::Pass;
    }
    // Servers confirm their streams with pings.
    let is_ping =
        stanza.type_ == Type::Get && (stanza.payload.first()).is_some_and(|it| it.ns == ns::PING);
    let is_unsubscription =
        approach::pubsub_action(stanza).is_some_and(|it| it.name() == "unsubscribe");
    match attempt.approach {
        Approach::End => Decision::Strip,
        Approach::Answer if is_component => Decision::Fail,
        Approach::Answer => Decision::Pass,
        _ if (is_ping || is_unsubscription) && !is_component && !is_silent => Decision::Pass,
        _ => Decision::Refuse(SpamReason::Listed),
    }
}

/// Stores the answer of a room or a service. A failure must not delay its stanza.
async fn remember(changes: &Changes, account: &Jid, router: &Router) {
    let stored = async {
        match router.accounts().find(&account.bare()).get().await? {
            Some(info) if !info.is_guest() => changes.store(info.number, router).await,
            _ => Ok(()),
        }
    };
    if let Err(error) = stored.await {
        tracing::warn!(jid = %account, %error, "failed to store a remote feed or registration");
    }
}

/// Returns whether the sender or its domain is at least a member of a room.
async fn is_affiliated(room: &Jid, from: &Jid, router: &Router) -> Result<bool, StoreError> {
    let store = router.store();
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

fn listed_peer_error() -> StanzaError {
    StanzaError::service_unavailable().with_text("this server's operator has blocked the address")
}

/// Names the block list as the cause, where that reveals no account.
fn refuse_openly(stanza: &Stanza, router: &Arc<Router>) -> Verdict {
    let error = StanzaError::forbidden().with_text("your address is on a block list");
    if stanza.kind != Kind::Presence || !stanza.payload.has("x", ns::MUC) {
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
