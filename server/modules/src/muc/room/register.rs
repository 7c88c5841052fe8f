//! Registration with a room, which reserves a nick (section 7.10), and its approval by an admin
//! (section 9.9). Only the approval grants membership, because a member keeps its access when the
//! room is closed, moderated, or bans the member's domain.
//!
//! The form also has Siskin's switch for push notifications. It notifies of every message while the
//! user is not in the room. Where registering needs an approval, the switch is offered only to
//! registered users, because Siskin submits the form unasked.

use xmpp_core::forms::{self, Submitted, boolean_field, field, required, text_field, value};
use xmpp_core::{BareJid, Element, StanzaError, Type, ns};

use super::{Actor, Room, parse_jid};
use crate::muc::affiliation::Affiliation;
use crate::muc::nick;
use crate::muc::record::Member;

pub const FORM_TYPE: &str = "http://jabber.org/protocol/muc#register";
const NICK: &str = "muc#register_roomnick";
/// Siskin's switch for push notifications from a room that the user is not in.
const OFFLINE: &str = "{http://tigase.org/protocol/muc}offline";
/// Number of registration requests remembered, for clients whose approval contains only the nick.
const APPLICANTS: usize = 64;
/// Maximum number of admins and owners that receive a registration request while none of them is in
/// the room.
const MAX_NOTIFIED_ADMINS: usize = 8;

impl Room {
    pub(super) fn registration(&self, actor: &Actor) -> Result<Element, StanzaError> {
        check_not_banned(actor)?;
        let element = |name| Element::new(name, ns::REGISTER);
        let member = self.members.get(&actor.jid.bare());
        let nick = member.and_then(|member| member.nick.as_ref());
        // Siskin turns the switch off with `<remove/>`, so it is shown as on only where that keeps
        // the membership.
        let is_on = member.is_some_and(|member| member.offline == Some(true));
        // Siskin submits a form with the switch on every join, which must not send a registration
        // request to the admins. It unregisters only if it finds the switch.
        let switch = (self.is_registered(actor) || self.registers_without_approval(actor))
            .then(|| boolean_field(OFFLINE, "Notify me of messages while I am offline", is_on));
        let form = forms::form("form", FORM_TYPE)
            .child(
                field("text-single", NICK, "Nick")
                    .child(required())
                    .children(nick.map(value)),
            )
            .children(switch);
        let registered = nick
            .into_iter()
            .flat_map(|nick| [element("registered"), element("username").text(nick)]);
        Ok(element("query").children(registered).child(form))
    }

    fn is_registered(&self, actor: &Actor) -> bool {
        let member = self.members.get(&actor.jid.bare());
        member.is_some_and(Member::is_registered)
    }

    /// Returns whether registration needs no approval. For a user who lacks entry or voice, it is a
    /// request for membership.
    fn registers_without_approval(&self, actor: &Actor) -> bool {
        let account = actor.jid.bare();
        let lacks_voice = self.record.config.moderated || self.is_silenced(&account);
        actor.affiliation >= Affiliation::Member
            || (self.may_view_contents(actor) && !lacks_voice && !account.is_domain())
    }

    pub(super) async fn register(
        &mut self,
        actor: &Actor,
        query: &Element,
    ) -> Result<(), StanzaError> {
        check_not_banned(actor)?;
        let account = actor.jid.bare();
        if query.find("remove", ns::REGISTER).is_some() {
            let member = self.unregistered(&account);
            return self
                .change_members(vec![(account, member)], actor.note(None))
                .await;
        }
        let form = Submitted::within(query)
            .ok_or_else(|| StanzaError::bad_request().with_text("the form is missing"))?;
        let nick = form.require(NICK, |nick| Some(nick.to_owned()))?;
        let offline = form.boolean(OFFLINE)?;
        self.check_nick(&account, &nick::address(&self.jid, &nick)?)?;
        self.count_invitation(actor)?;
        if self.registers_without_approval(actor) {
            // A stored affiliation would outlast an administrator's right to manage the room.
            let affiliation = self.own_affiliation(&account);
            return self
                .reserve(actor, account, affiliation, nick, offline)
                .await;
        }
        // A form with the switch updates a registration, and is no request for membership.
        if offline.is_some() && self.is_registered(actor) {
            return self
                .reserve(actor, account, Affiliation::None, nick, offline)
                .await;
        }
        let application = forms::form("form", FORM_TYPE)
            .child(field("jid-single", "muc#jid", "Address").child(value(&account)))
            .child(text_field(NICK, "Nick", &nick))
            .child(boolean_field(
                "muc#register_allow",
                "Make this person a member",
                false,
            ));
        let message = self.own_message(Type::None).with_child(&application);
        // The request carries the applicant's text, so no admin who blocks it, or does not reach
        // it, gets the request.
        let mut blocking = self
            .occupants_blocking(|it| it.affiliation >= Affiliation::Admin, &actor.jid)
            .await?;
        blocking.extend(self.admins_excluding(&actor.jid).await?);
        self.applicants.truncate(APPLICANTS);
        self.applicants.push_front((nick, account));
        if !self.send_to_matching(
            |occupant| {
                occupant.affiliation >= Affiliation::Admin
                    && !blocking.contains(&occupant.account())
            },
            message.clone(),
        ) {
            let admins = self
                .with_affiliation(Affiliation::Owner)
                .chain(self.with_affiliation(Affiliation::Admin));
            let admins: Vec<_> = admins
                .take(MAX_NOTIFIED_ADMINS)
                .map(|(jid, _)| jid.jid())
                .collect();
            for admin in admins {
                if !blocking.contains(&admin.bare()) && !self.blocks(&admin, &actor.jid).await? {
                    Box::pin(self.router.send(message.clone().with_to(admin))).await;
                }
            }
        }
        Ok(())
    }

    pub(super) async fn approve(
        &mut self,
        actor: &Actor,
        form: Submitted<'_>,
    ) -> Result<(), StanzaError> {
        actor.require(Affiliation::Admin)?;
        if form.is_cancelled() || form.boolean("muc#register_allow")? != Some(true) {
            return Ok(());
        }
        let nick = form.require(NICK, |nick| Some(nick.to_owned()))?;
        // The first user who requested the nick.
        let remembered = self
            .applicants
            .iter()
            .rfind(|(wanted, _)| *wanted == nick)
            .map(|(_, account)| account.clone());
        let account = form
            .read("muc#jid", |jid| Some(parse_jid(jid).ok()?.bare()))?
            .or(remembered);
        let account = account.ok_or_else(|| {
            StanzaError::item_not_found()
                .with_text("no registration request is pending for that nick")
        })?;
        let affiliation = self.affiliation_of(&account).max(Affiliation::Member);
        if self.own_affiliation(&account) < Affiliation::Member {
            // The form can name any JID, whether or not it has applied.
            for party in [&actor.jid, &self.jid.jid()] {
                self.router
                    .check_reach_of_name(party, &account.jid())
                    .await?;
            }
            let granted = vec![(account.clone(), self.member_as(&account, affiliation))];
            self.check_may_grant(actor, &granted, &self.record.config)
                .await?;
        }
        self.reserve(actor, account, affiliation, nick.clone(), None)
            .await?;
        self.applicants.retain(|(wanted, _)| *wanted != nick);
        Ok(())
    }

    /// Returns the account's entry after it unregisters. Siskin unregisters to turn its switch off,
    /// which must not remove the user from a private group or revoke a higher affiliation.
    fn unregistered(&self, account: &BareJid) -> Member {
        match self
            .members
            .get(account)
            .filter(|member| member.offline == Some(true))
        {
            Some(member)
                if self.record.config.members_only || member.affiliation > Affiliation::Member =>
            {
                Member {
                    offline: Some(false),
                    nick: None,
                    ..member.clone()
                }
            }
            _ => self.member_as(account, Affiliation::None),
        }
    }

    async fn reserve(
        &mut self,
        actor: &Actor,
        account: BareJid,
        affiliation: Affiliation,
        nick: String,
        offline: Option<bool>,
    ) -> Result<(), StanzaError> {
        let previous = self.members.get(&account).and_then(|known| known.offline);
        // Submitting the switch with the value that the form displayed changes nothing.
        let offline = offline
            .filter(|is_on| *is_on || previous.is_some())
            .or(previous);
        let member = Member {
            nick: Some(nick),
            offline,
            ..self.member_as(&account, affiliation)
        };
        self.change_members(vec![(account, member)], actor.note(None))
            .await
    }
}

fn check_not_banned(actor: &Actor) -> Result<(), StanzaError> {
    actor
        .require(Affiliation::None)
        .map_err(|_| StanzaError::not_allowed().with_text("you are banned from the room"))
}
