//! Mutes, bans with a duration, and frozen rooms, which the operator sets.
//!
//! A mute is in the room's record, so that it outlasts the user's membership. So is a ban in MUC
//! Light, which has no outcasts.

use meerkat_base::time::Millis;
use xmpp_core::date::format_utc;
use xmpp_core::{BareJid, Stanza, StanzaError, ns};

use super::stored::MemberChanges;
use super::{Actor, Room};
use crate::muc::affiliation::Affiliation;
use crate::muc::management::{Restriction, Restrictions};
use crate::muc::occupant::PresenceDetails;
use crate::muc::record::Member;
use crate::muc::wire::Request;

/// Maximum number of mutes, and of MUC Light bans, in a room's record.
const MAX_RESTRICTIONS: usize = 1_000;
/// The delay after a failure to lift expired bans.
const RETRY_DELAY: Millis = 1_000;

impl Room {
    /// Checks that neither a mute nor a frozen room forbids a stanza that all members would see.
    pub(super) fn check_may_post(&self, actor: &Actor, stanza: &Stanza) -> Result<(), StanzaError> {
        if self.record.frozen && actor.affiliation < Affiliation::Admin && has_content(stanza) {
            return Err(StanzaError::forbidden().with_text("the room is frozen"));
        }
        self.check_not_muted(actor, stanza)
    }

    pub(super) fn check_not_muted(
        &self,
        actor: &Actor,
        stanza: &Stanza,
    ) -> Result<(), StanzaError> {
        if self.record.muted.is_empty() || actor.is_operator {
            return Ok(());
        }
        match self.find_active(&self.record.muted, &actor.jid.bare()) {
            Some(mute) if has_content(stanza) => {
                Err(forbidden("you are muted in this room", mute.until))
            }
            _ => Ok(()),
        }
    }

    pub(super) fn is_banned(&self, user: &BareJid) -> bool {
        self.affiliation_of(user) == Affiliation::Outcast
            || self.find_active(&self.record.banned, user).is_some()
    }

    /// Returns the error for an outcast's join (section 7.2.7).
    pub(super) fn ban_error(&self, user: &BareJid) -> StanzaError {
        let until = self.members.get(user).and_then(|entry| entry.until);
        forbidden("you are banned from the room", until)
    }

    pub(super) async fn set_mute(
        &mut self,
        user: BareJid,
        mute: Option<Restriction>,
    ) -> Result<(), StanzaError> {
        if mute.is_some() && self.find_active(&self.record.muted, &user).is_none() {
            self.check_member(&user)?;
        }
        let muted = self.with_entry(&self.record.muted, user, mute, "muted")?;
        self.change_record(|record| record.muted = muted).await
    }

    pub(super) async fn set_ban(
        &mut self,
        user: BareJid,
        ban: Option<Restriction>,
        request: &Request,
    ) -> Result<(), StanzaError> {
        let wanted = if ban.is_some() {
            Affiliation::Outcast
        } else {
            Affiliation::None
        };
        let user = self.listed_spelling(user, wanted);
        let current = self.own_affiliation(&user);
        if ban.is_some() && current == Affiliation::Owner {
            let why = format!("{user} owns the room; transfer the ownership first");
            return Err(StanzaError::not_allowed().with_text(why));
        }
        if self.is_light {
            let banned = self.with_entry(&self.record.banned, user.clone(), ban, "banned")?;
            self.change_record(|record| record.banned = banned).await?;
            let must_leave = wanted == Affiliation::Outcast && current == Affiliation::Member;
            let removal = must_leave.then_some((user, Affiliation::None));
            return self
                .change_light_members(removal.into_iter().collect(), request)
                .await;
        }
        let entry = self.member_as(&user, wanted);
        let entry = match ban {
            Some(Restriction { until, reason }) => Member {
                until,
                reason,
                ..entry
            },
            None if current == Affiliation::Outcast => entry,
            None => return Ok(()),
        };
        self.change_members(vec![(user, entry)], PresenceDetails::default())
            .await
    }

    /// Removes the outcasts whose ban has ended. The room does so before it decides a request.
    pub(super) async fn lift_expired_bans(&mut self) {
        let now = self.router.now();
        let expired: MemberChanges = self
            .members
            .iter()
            .filter(|(_, entry)| entry.until.is_some_and(|until| until <= now))
            .map(|(user, _)| (user.clone(), self.member_as(user, Affiliation::None)))
            .collect();
        let lifted = self
            .change_members(expired, PresenceDetails::default())
            .await;
        self.next_ban_end = match lifted {
            Ok(()) => self.members.values().filter_map(|entry| entry.until).min(),
            Err(_) => Some(self.router.now() + RETRY_DELAY),
        };
    }

    /// An entry covers the other spellings of a localpart that PRECIS rejects, as an outcast's does.
    fn find_active<'a>(&self, all: &'a Restrictions, user: &BareJid) -> Option<&'a Restriction> {
        let found = match all.get(user) {
            None if !user.as_str().is_ascii() => all.iter().find(|(it, _)| it.is_alike(user))?.1,
            exact => exact?,
        };
        found.is_active(self.router.now()).then_some(found)
    }

    /// Returns a copy with the user's new entry, and without expired ones.
    fn with_entry(
        &self,
        all: &Restrictions,
        user: BareJid,
        entry: Option<Restriction>,
        adjective: &str,
    ) -> Result<Restrictions, StanzaError> {
        let (mut all, now) = (all.clone(), self.router.now());
        all.retain(|other, it| it.is_active(now) && *other != user && !other.is_alike(&user));
        all.extend(entry.map(|entry| (user, entry)));
        if all.len() > MAX_RESTRICTIONS {
            let why = format!("a room may have at most {MAX_RESTRICTIONS} {adjective} users");
            return Err(StanzaError::not_acceptable().with_text(why));
        }
        Ok(all)
    }
}

/// Returns false for markers, receipts and chat states, which clients send without the user's doing.
fn has_content(stanza: &Stanza) -> bool {
    stanza.payload.children().any(|child| match child.ns {
        ns::CHAT_MARKERS | ns::RECEIPTS | ns::CHAT_STATES | ns::HINTS => false,
        ns::STANZA_ID | ns::OCCUPANT_ID | ns::MUC_USER | ns::DELAY => false,
        ns::CLIENT => child.name != "thread",
        _ => true,
    })
}

fn forbidden(why: &str, until: Option<Millis>) -> StanzaError {
    StanzaError::forbidden().with_text(match until {
        Some(until) => format!("{why} until {}", format_utc(until)),
        None => why.to_owned(),
    })
}
