//! Mediated invitations (section 7.8.2). A direct one (XEP-0249) is a plain message between two accounts.

use futures_util::future::join_all;
use xmpp_core::{BareJid, Condition, Element, Jid, Stanza, StanzaError, Type, ns};

use super::{Actor, Room, parse_jid, reason_in};
use crate::muc::affiliation::Affiliation;

impl Room {
    pub(super) async fn mediate(
        &mut self,
        actor: &Actor,
        stanza: &Stanza,
        x: &Element,
    ) -> Result<(), StanzaError> {
        let asked = || x.elements().filter(|asked| matches!(asked.name(), "invite" | "decline"));
        asked()
            .next()
            .ok_or_else(|| StanzaError::bad_request().with_text("<invite/> or <decline/> is missing"))?;
        for asked in asked() {
            self.count_invitation(actor)?;
            let to = parse_jid(asked.attribute("to").unwrap_or_default())?;
            let reason = reason_in(asked)?.map(|reason| Element::new("reason", ns::MUC_USER).text(&reason));
            let passed = Element::new(asked.name(), ns::MUC_USER)
                .children(reason)
                .children(asked.find("continue", ns::MUC_USER).cloned());
            let message = Stanza { id: stanza.id.clone(), ..self.own_message(Type::None) };
            match asked.name() {
                "invite" => self.invite(actor, to, message, passed).await?,
                _ => self.decline(actor, &to, message, passed).await?,
            }
        }
        Ok(())
    }

    async fn invite(
        &mut self,
        actor: &Actor,
        to: Jid,
        message: Stanza,
        invite: Element,
    ) -> Result<(), StanzaError> {
        let (config, invitee) = (&self.record.config, to.bare());
        if actor.affiliation < Affiliation::Admin {
            actor.inside()?;
            if config.members_only && !config.members_invite {
                return Err(StanzaError::forbidden().with_text("only admins and owners invite to this room"));
            }
        }
        // A domain's membership would be that of all its accounts.
        if to.local().is_none() || self.router.has_rooms_at(to.domain()) {
            return Err(StanzaError::bad_request().with_text("only accounts are invited"));
        }
        if config.members_only && self.affiliation_of(&invitee) == Affiliation::None {
            self.change_members(
                vec![(invitee.clone(), self.member_as(&invitee, Affiliation::Member))],
                actor.note(None),
            )
            .await?;
        }
        self.send_invitation(actor, &to, message, invite).await.map_err(|error| match error.condition {
            Condition::ServiceUnavailable => {
                StanzaError::item_not_found().with_text(format!("{to} cannot be invited"))
            }
            _ => StanzaError {
                text: error.text.clone().or(Some(format!("{to} cannot be invited now"))),
                ..error
            },
        })
    }

    /// Section 9.5.
    pub(super) async fn invite_new_members(&mut self, actor: &Actor, mut newcomers: Vec<BareJid>) {
        newcomers.retain(|jid| {
            self.record.config.members_only
                && !actor.is_operator
                && !self.router.has_rooms_at(jid.domain())
                && self.count_invitation(actor).is_ok()
        });
        let newcomers: Vec<Jid> = newcomers.into_iter().map(Jid::from).collect();
        join_all(newcomers.iter().map(|to| {
            self.send_invitation(
                actor,
                to,
                self.own_message(Type::None),
                Element::new("invite", ns::MUC_USER),
            )
        }))
        .await;
    }

    /// It is saved like any message, and waits for an account that is away.
    async fn send_invitation(
        &self,
        actor: &Actor,
        to: &Jid,
        message: Stanza,
        invite: Element,
    ) -> Result<(), StanzaError> {
        if self
            .router
            .accounts
            .find(&to.bare())
            .get()
            .await
            .is_ok_and(|invitee| invitee.is_some_and(|invitee| invitee.blocks(&actor.jid)))
        {
            return Err(StanzaError::service_unavailable());
        }
        let password = Some(&self.record.config.password).filter(|password| !password.is_empty());
        let x = Element::new("x", ns::MUC_USER)
            .child(invite.attr("from", actor.jid.as_str()))
            .children(password.map(|password| Element::new("password", ns::MUC_USER).text(password)));
        self.router
            .send_until_handled(
                message.with_to(to.clone()).with_child(&x).with_child(&Element::new("store", ns::HINTS)),
            )
            .await
    }

    /// Only to those who could have invited: else the room would pass on anybody's words to anybody. The sender is not told,
    /// who would learn by that who is in the room.
    async fn decline(
        &mut self,
        actor: &Actor,
        to: &Jid,
        message: Stanza,
        decline: Element,
    ) -> Result<(), StanzaError> {
        actor.require(Affiliation::None)?;
        let message = message
            .with_child(&Element::new("x", ns::MUC_USER).child(decline.attr("from", actor.jid.bare_str())));
        let is_inside = self.send_to_those(|occupant| occupant.account() == to.bare(), message.clone());
        if !is_inside
            && self.members.get(&to.bare()).is_some_and(|member| member.affiliation >= Affiliation::Member)
        {
            Box::pin(self.router.send(message.with_to(to.to_bare()))).await;
        }
        Ok(())
    }
}
