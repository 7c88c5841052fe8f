//! A room as a user's command sees it (`Admin::user`). The room itself decides what the user may do.
//! For an operator's command, the checks here pass.

use std::collections::HashSet;

use meerkat_base::future::Fut;
use meerkat_config::HostedService;
use meerkat_modules::muc::affiliation::Role;
use xmpp_core::{BareJid, Element, Jid, Kind, Stanza, ns};

use super::RoomUserEntry;
use super::target::Target;
use crate::commands::shared::{args, as_user};
use crate::{Admin, Code, Refusal};

impl Target<'_> {
    /// Sends a user's stanza, and returns the payload of the reply. A role belongs to a session, so
    /// the sender is the user's session in the room, if there is one.
    ///
    /// The future is boxed, because finding that session is a request too.
    pub(super) fn request_as<'a>(
        &'a self,
        user: &'a BareJid,
        stanza: Stanza,
    ) -> Fut<'a, Result<Option<Element>, Refusal>> {
        Box::pin(async move {
            let from = self.session_of(user).await?.unwrap_or_else(|| user.jid());
            if stanza.kind != Kind::Iq {
                self.send_as(from, self.jid.jid(), stanza).await?;
                return Ok(None);
            }
            let iq = stanza.with_from(from).with_to(self.jid.jid());
            match as_user::request(self.admin, iq).await? {
                Ok(payload) => Ok(payload),
                Err(error) => Err(self.explain_to_user(error).await),
            }
        })
    }

    /// Returns a session of the account that is in the room.
    pub async fn session_of(&self, user: &BareJid) -> Result<Option<Jid>, Refusal> {
        let router = &self.admin.node.router;
        let has_occupants = router.has_service_at(self.jid.domain(), HostedService::Muc);
        if !has_occupants || router.cluster().find(user).is_empty() {
            return Ok(None);
        }
        let occupants = match self.all_occupants().await {
            Err(refusal) if refusal.code == Code::NotFound => return Ok(None),
            other => other?,
        };
        let own = occupants.iter().find(|occupant| is_of(occupant, user));
        own.map(|own| args::address(&own.jid)).transpose()
    }

    /// Checks that the caller is a member of a MUC Light room, which responds only to its members.
    pub async fn check_member(&self) -> Result<(), Refusal> {
        if self.admin.user.is_some() {
            self.get(Element::new("query", ns::DISCO_INFO)).await?;
        }
        Ok(())
    }

    /// Checks that the caller may read the archive. Returns whether it sees real JIDs in it.
    pub async fn check_archive_access(&self) -> Result<bool, Refusal> {
        if self.admin.user.is_none() {
            return Ok(true);
        }
        // A request for the query form needs the same rights as a query (XEP-0313 section 4.1.5).
        self.get(Element::new("query", ns::MAM)).await?;
        self.shows_real_jids().await
    }

    /// Returns the occupants that the caller may see. A JID that it may not see is empty.
    pub(super) async fn visible_occupants(&self) -> Result<Vec<RoomUserEntry>, Refusal> {
        let user = match (self.occupants().await, &self.admin.user) {
            (Err(refusal), Some(user)) if refusal.code == Code::NotAllowed => user,
            (outcome, _) => return outcome,
        };
        // Users other than admins learn the roles only from presence, which requires joining.
        let mut occupants = self.all_occupants().await?;
        if !occupants.iter().any(|occupant| is_of(occupant, user)) {
            let why = format!(
                "only the occupants and admins of {} may list its occupants",
                self.jid
            );
            return Err(Refusal::new(Code::NotAllowed, why));
        }
        // The room omits those whose presence it does not broadcast (XEP-0045 section 6.5).
        let listed = self.get(Element::new("query", ns::DISCO_ITEMS)).await?;
        let shows_real_jids = self.shows_real_jids().await?;
        let nicks = listed.elements().filter_map(|item| item.attribute("name"));
        let nicks: HashSet<&str> = nicks.collect();
        occupants.retain(|one| one.nick.as_deref().is_some_and(|nick| nicks.contains(nick)));
        for occupant in occupants.iter_mut().filter(|_| !shows_real_jids) {
            occupant.jid.clear();
        }
        Ok(occupants)
    }

    async fn shows_real_jids(&self) -> Result<bool, Refusal> {
        if self.stored().await?.record.config.non_anonymous {
            return Ok(true);
        }
        // Only moderators see real JIDs, and only they may list a role (XEP-0045 section 8.5).
        match self.list("role", Role::Visitor.as_str()).await {
            Ok(_) => Ok(true),
            Err(refusal) if refusal.code == Code::NotAllowed => Ok(false),
            Err(refusal) => Err(refusal),
        }
    }

    /// Lists the occupants with the operator's rights. A user must not get the result unfiltered.
    async fn all_occupants(&self) -> Result<Vec<RoomUserEntry>, Refusal> {
        if !self.admin.may_see(&self.jid.jid()) {
            return Err(self.not_found());
        }
        let operator = Admin {
            user: None,
            caller_domains: None,
            ..self.admin.clone()
        };
        let room = Target {
            admin: &operator,
            jid: self.jid.clone(),
        };
        room.occupants().await
    }
}

fn is_of(occupant: &RoomUserEntry, user: &BareJid) -> bool {
    occupant.jid.split('/').next() == Some(user.as_str())
}
