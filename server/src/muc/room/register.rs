//! Registering with a room, which reserves a nick (section 7.10), and an admin's approval (section 9.9).

use xmpp_core::forms::{self, Submitted, boolean_field, field, required, text_field, value};
use xmpp_core::{BareJid, Element, StanzaError, Type, ns};

use super::{Actor, Room};
use crate::muc::affiliation::{Affiliation, Role};
use crate::muc::nick;
use crate::muc::record::Member;

pub const FORM_TYPE: &str = "http://jabber.org/protocol/muc#register";
const NICK: &str = "muc#register_roomnick";
/// Applications that are remembered for clients whose approval names only the nick.
const APPLICANTS: usize = 64;
/// Admins and owners who are sent an application while none is in the room.
const ASKED_ADMINS: usize = 8;

impl Room {
    pub(super) fn registration(&self, actor: &Actor) -> Result<Element, StanzaError> {
        check_not_banned(actor)?;
        let element = |name| Element::new(name, ns::REGISTER);
        Ok(match self.members.get(&actor.jid.bare()).and_then(|member| member.nick.as_ref()) {
            Some(nick) => element("query").child(element("registered")).child(element("username").text(nick)),
            None => element("query").child(
                forms::form("form", FORM_TYPE).child(field("text-single", NICK, "Nick").child(required())),
            ),
        })
    }

    pub(super) async fn register(&mut self, actor: &Actor, query: &Element) -> Result<(), StanzaError> {
        check_not_banned(actor)?;
        let account = actor.jid.bare();
        if query.find("remove", ns::REGISTER).is_some() {
            return self
                .change_members(
                    vec![(account.clone(), self.member_as(&account, Affiliation::None))],
                    actor.note(None),
                )
                .await;
        }
        let form = Submitted::within(query)
            .ok_or_else(|| StanzaError::bad_request().with_text("the form is missing"))?;
        let nick = form.require(NICK, |nick| Some(nick.to_owned()))?;
        self.check_nick(&account, &nick::address(&self.jid, &nick)?)?;
        self.count_invitation(actor)?;
        // Membership brings entry, voice and the lists; a domain's brings them to all its accounts.
        let is_silenced = self.record.config.moderated || self.voices.get(&account) == Some(&Role::Visitor);
        if actor.affiliation >= Affiliation::Member
            || (self.may_look_inside(actor) && !is_silenced && !account.is_domain())
        {
            return self.reserve(actor, account, nick).await;
        }
        let application = forms::form("form", FORM_TYPE)
            .child(field("jid-single", "muc#jid", "Address").child(value(&account)))
            .child(text_field(NICK, "Nick", &nick))
            .child(boolean_field("muc#register_allow", "Make this person a member", false));
        let message = self.own_message(Type::None).with_child(&application);
        self.applicants.truncate(APPLICANTS);
        self.applicants.push_front((nick, account));
        if !self.send_to_those(|occupant| occupant.affiliation >= Affiliation::Admin, message.clone()) {
            let admins =
                self.with_affiliation(Affiliation::Owner).chain(self.with_affiliation(Affiliation::Admin));
            let admins: Vec<_> = admins.take(ASKED_ADMINS).map(|(jid, _)| jid.jid()).collect();
            for admin in admins {
                Box::pin(self.router.send(message.clone().with_to(admin))).await;
            }
        }
        Ok(())
    }

    pub(super) async fn approve(&mut self, actor: &Actor, form: Submitted<'_>) -> Result<(), StanzaError> {
        actor.require(Affiliation::Admin)?;
        if form.is_cancelled() || form.boolean("muc#register_allow")? != Some(true) {
            return Ok(());
        }
        let nick = form.require(NICK, |nick| Some(nick.to_owned()))?;
        // The first who asked for the nick.
        let remembered =
            self.applicants.iter().rfind(|(wanted, _)| *wanted == nick).map(|(_, account)| account.clone());
        let account = form.read("muc#jid", |jid| BareJid::parse(jid).ok())?.or(remembered);
        self.applicants.retain(|(wanted, _)| *wanted != nick);
        self.reserve(
            actor,
            account
                .ok_or_else(|| StanzaError::item_not_found().with_text("nobody has asked for that nick"))?,
            nick,
        )
        .await
    }

    async fn reserve(&mut self, actor: &Actor, account: BareJid, nick: String) -> Result<(), StanzaError> {
        let member = Member {
            nick: Some(nick),
            ..self.member_as(&account, self.affiliation_of(&account).max(Affiliation::Member))
        };
        self.change_members(vec![(account, member)], actor.note(None)).await
    }
}

fn check_not_banned(actor: &Actor) -> Result<(), StanzaError> {
    actor
        .require(Affiliation::None)
        .map_err(|_| StanzaError::not_allowed().with_text("you are banned from the room"))
}
