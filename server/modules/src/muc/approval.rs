//! The filter's checks of requests to rooms (docs/integrate/message-filter.md).
//!
//! The node that received a stanza calls the service, so that a slow service never blocks a room.
//! That node knows only which effects the stanza may have. The room knows which it would have:
//!
//! ```text
//!  node                                            room
//!   |--- Unapproved(stanza, possible effects) ------>|  executes it if it has none of them
//!   |<-- NeedsApproval(actual effects) --------------|
//!   | calls the service                              |
//!   |--- the stanza, with the remaining effects ---->|  the room may have changed meanwhile
//! ```
//!
//! Occupants are not checked again when they change their nick, resume their session, or are
//! restored after a failover.

use std::collections::BTreeSet;
use std::sync::Arc;

use meerkat_config::FilterCheck;
use meerkat_router::Router;
use meerkat_router::hooks::RoutedStanza;
use meerkat_router::storable::LIGHT_AFFILIATIONS;
use meerkat_services::archive::MAM_1;
use xmpp_core::{BareJid, Element, Jid, Kind, Stanza, StanzaError, Type, ns};

use super::affiliation::Affiliation;
use super::light_service::{CREATE, item_jid};
use super::occupant::OccupantSession;
use super::reach::named_users;
use super::room::child_named;
use super::wire::{Action, Effects, Outcome, Reply};
use super::{Rooms, nick, temporary_error};
use crate::filter::{CheckedAction, MessageFilter, Requester, RoomJoin, RoomMembers};

/// Maximum number of requests to the room for one stanza. Two suffice unless the room changes.
const MAX_ROUNDS: usize = 4;

/// The checks of one stanza.
struct Approval<'a> {
    filter: &'a MessageFilter,
    requester: Requester,
    from: &'a Jid,
    room: &'a BareJid,
    /// Whether each new member needs `room_join`. In MUC Light, becoming a member is the only join.
    checks_new_members: bool,
    /// The occupant JID and the password, if the stanza is a join.
    address: Option<Jid>,
    password: Option<String>,
    /// All users whom the stanza invites or lists as members.
    listed: Vec<BareJid>,
    unapproved: Effects,
}

impl Rooms {
    /// Sends `stanza` to the room, unless the filter rejects it. `routed` identifies its sender.
    pub(super) async fn send_checked(
        &self,
        routed: &RoutedStanza,
        room: &BareJid,
        from: OccupantSession,
        stanza: Stanza,
        router: &Arc<Router>,
    ) -> Outcome {
        if let Some(filter) = &self.filter
            && let Some(requester) = Requester::of(routed)
        {
            let is_light = self.is_light(room);
            let approval = Approval::new(filter, requester, &from.jid, room, &stanza, is_light);
            if !approval.unapproved.is_empty() {
                return Box::pin(self.send_with_approval(approval, &from, stanza, router)).await;
            }
            if stanza.kind == Kind::Iq && filter.is_enabled(FilterCheck::RoomJoin) {
                return Box::pin(self.send_and_redact(approval, &from, stanza, router)).await;
            }
        }
        self.send_request(room, from, Action::Stanza(stanza), router)
            .await
    }

    /// Clients query a room before they join it, so a rejected user gets the reply too, but without
    /// the subject and the nicks.
    async fn send_and_redact(
        &self,
        mut approval: Approval<'_>,
        from: &OccupantSession,
        stanza: Stanza,
        router: &Arc<Router>,
    ) -> Outcome {
        let (room, action) = (approval.room, Action::Stanza(stanza));
        let reply = self
            .send_request(room, from.clone(), action, router)
            .await?;
        let entering = Effects {
            enters: true,
            ..Effects::default()
        };
        if let Reply::Element(element) = &reply
            && let Some(redacted) = without_content(element)
            && self.address_in(room, from).is_none()
            && approval.obtain(entering, router).await.is_err()
        {
            return Ok(Reply::Element(redacted));
        }
        Ok(reply)
    }

    async fn send_with_approval(
        &self,
        mut approval: Approval<'_>,
        from: &OccupantSession,
        stanza: Stanza,
        router: &Arc<Router>,
    ) -> Outcome {
        let room = approval.room;
        for _ in 0..MAX_ROUNDS {
            let action = if approval.unapproved.is_empty() {
                Action::Stanza(stanza.clone())
            } else {
                Action::Unapproved(Box::new((stanza.clone(), approval.unapproved.clone())))
            };
            match self.send_request(room, from.clone(), action, router).await {
                Ok(Reply::NeedsApproval(effects)) => approval.obtain(effects, router).await?,
                outcome => return outcome,
            }
        }
        Err(temporary_error(
            "the room changed while the request was checked; try again",
        ))
    }
}

impl<'a> Approval<'a> {
    /// Keeps those of the stanza's possible effects whose checks are enabled and have no cached approval.
    fn new(
        filter: &'a MessageFilter,
        requester: Requester,
        from: &'a Jid,
        room: &'a BareJid,
        stanza: &Stanza,
        is_light: bool,
    ) -> Approval<'a> {
        let effects = possible_effects(stanza, is_light);
        let nick = stanza.to.as_ref().and_then(Jid::resource);
        let join = stanza.payload.get("x", ns::MUC);
        let mut approval = Approval {
            filter,
            requester,
            from,
            room,
            checks_new_members: is_light && filter.is_enabled(FilterCheck::RoomJoin),
            address: nick.and_then(|nick| nick::address(room, nick).ok()),
            password: join.and_then(|x| Some(child_named(&x, "password")?.content())),
            listed: effects.invites.iter().cloned().collect(),
            unapproved: effects,
        };
        approval.unapproved.creates &= filter.is_enabled(FilterCheck::RoomCreate);
        approval.unapproved.enters = approval.unapproved.enters
            && filter.is_enabled(FilterCheck::RoomJoin)
            && !filter.has_allowed(&approval.requester, &approval.join());
        if !filter.is_enabled(FilterCheck::RoomInvite) && !approval.checks_new_members {
            approval.unapproved.invites.clear();
        }
        approval
    }

    /// Submits each of the effects to the service, and stops at the first rejection.
    async fn obtain(&mut self, effects: Effects, router: &Router) -> Result<(), StanzaError> {
        let (from, room) = (self.from, self.room);
        let invitees: Vec<BareJid> = effects.invites.iter().cloned().collect();
        let [listed, invited] = [&self.listed, &invitees].map(|members| RoomMembers {
            from,
            room,
            members,
        });
        let actions = [
            (effects.creates, CheckedAction::RoomCreate(listed)),
            (effects.enters, CheckedAction::RoomJoin(self.join())),
            (!invitees.is_empty(), CheckedAction::RoomInvite(invited)),
        ];
        for (applies, action) in actions {
            if applies {
                self.filter
                    .check_action(&self.requester, action, router)
                    .await?;
            }
        }
        if self.checks_new_members {
            for member in &invitees {
                self.filter.check_reader(room, member, router).await?;
            }
        }
        self.unapproved.creates &= !effects.creates;
        self.unapproved.enters &= !effects.enters;
        self.unapproved.invites = &self.unapproved.invites - &effects.invites;
        Ok(())
    }

    fn join(&self) -> RoomJoin<'_> {
        RoomJoin {
            from: self.from,
            room: self.room,
            nick: self.address.as_ref().and_then(Jid::resource),
            password: self.password.as_deref(),
        }
    }
}

/// Returns the effects that a stanza has in at least one state of the room. It must read stanzas as
/// leniently as the room does, which matches most children by their local name.
fn possible_effects(stanza: &Stanza, is_light: bool) -> Effects {
    let mut effects = Effects::default();
    let is_for_room = stanza.to.as_ref().is_some_and(Jid::is_bare);
    let query = stanza.payload.first().filter(|_| stanza.kind == Kind::Iq);
    let is_set = stanza.type_ == Type::Set;
    match (stanza.kind, query) {
        (_, Some(query)) if is_light && is_set && query.ns == CREATE => {
            effects.creates = true;
            let query = query.element();
            effects.invites.extend(
                query
                    .find("occupants", CREATE)
                    .into_iter()
                    .flat_map(light_members),
            );
        }
        (_, Some(query)) if is_light && is_set && query.ns == LIGHT_AFFILIATIONS => {
            effects.invites.extend(light_members(&query.element()));
        }
        (_, Some(query)) if is_light => {
            effects.enters = stanza.type_ == Type::Get || matches!(query.ns, ns::MAM | MAM_1);
        }
        _ if is_light || stanza.is_error() => {}
        (Kind::Presence, _) if stanza.type_ == Type::None && stanza.payload.has("x", ns::MUC) => {
            (effects.creates, effects.enters) = (true, true);
        }
        (Kind::Message, _) if is_for_room => {
            let x = stanza.payload.get("x", ns::MUC_USER);
            let children = x.iter().flat_map(Element::elements);
            effects.invites = jids_in(children.filter(|child| child.name() == "invite"), "to");
        }
        (_, Some(query)) if is_for_room => match query.ns {
            // The archive requires the right to enter (XEP-0313 section 5.1.2).
            ns::MAM | MAM_1 => effects.enters = true,
            // The lists of members and of hats.
            ns::MUC_ADMIN if !is_set => effects.enters = true,
            ns::COMMANDS => effects.enters = true,
            // A registered user gets mentions and push notifications without joining.
            ns::REGISTER if is_set => {
                effects.enters = query.element().find("remove", ns::REGISTER).is_none();
            }
            // A members-only room invites its new members (XEP-0045 section 9.5).
            ns::MUC_ADMIN | ns::MUC_OWNER if is_set => {
                effects.invites = named_users(stanza).iter().map(Jid::bare).collect();
            }
            _ => {}
        },
        _ => {}
    }
    effects
}

/// Returns a room's disco result without its subject or its occupants, if it has them.
fn without_content(result: &Element) -> Option<Element> {
    let mut redacted = result.clone();
    match result.ns() {
        ns::DISCO_ITEMS if result.attribute("node").is_none() => redacted.retain(|_| false),
        ns::DISCO_INFO => {
            let mut form = result.find("x", ns::DATA_FORMS)?.clone();
            form.retain(|field| field.attribute("var") != Some("muc#roominfo_subject"));
            redacted.remove("x", ns::DATA_FORMS);
            redacted.push(form);
        }
        _ => {}
    }
    (redacted != *result).then_some(redacted)
}

fn light_members(list: &Element) -> impl Iterator<Item = BareJid> {
    list.elements().filter(is_membership).filter_map(item_jid)
}

fn is_membership(item: &&Element) -> bool {
    item.attribute("affiliation").and_then(Affiliation::parse) >= Some(Affiliation::Member)
}

/// Skips invalid JIDs, for which the room rejects the whole stanza.
fn jids_in<'e>(items: impl Iterator<Item = &'e Element>, attribute: &str) -> BTreeSet<BareJid> {
    let jid = |item: &Element| Some(Jid::parse(item.attribute(attribute)?.trim()).ok()?.bare());
    items.filter_map(jid).collect()
}
