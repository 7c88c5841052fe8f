//! The changes that are reserved for the operator: those of `modules.muc.users_manage_rooms`, and
//! the end of a frozen room, whose archive may be evidence.

use xmpp_core::{BareJid, StanzaError};

use super::stored::MemberChanges;
use super::{Actor, Room};
use crate::muc::affiliation::Affiliation;
use crate::muc::config::RoomConfig;
use crate::muc::store_unavailable;

impl Room {
    /// Returns whether the room remains after its last member has left or was deleted.
    pub(super) fn outlives_members(&self) -> bool {
        self.record.frozen || !self.config().modules.muc.users_manage_rooms
    }

    pub(super) fn check_may_destroy(&self, actor: &Actor) -> Result<(), StanzaError> {
        if self.record.frozen && !actor.is_operator {
            let why = "the room is frozen, so only the operator may destroy it";
            return Err(StanzaError::not_allowed().with_text(why));
        }
        self.check_may_manage(actor, "destroy rooms")
    }

    /// Checks a new configuration for changes of who may enter, and of when the room ends.
    pub(super) fn check_may_reconfigure(
        &self,
        actor: &Actor,
        new: &RoomConfig,
    ) -> Result<(), StanzaError> {
        let old = &self.record.config;
        if old.persistent && !new.persistent {
            self.check_may_destroy(actor)?;
        }
        if (old.members_only, old.public, &old.password)
            != (new.members_only, new.public, &new.password)
        {
            self.check_may_manage(actor, "change who may find or enter a room")?;
        }
        self.check_stays_closed(actor, new)
    }

    /// Checks the affiliations that an actor grants in a MUC room with this configuration.
    pub(super) async fn check_may_grant(
        &self,
        actor: &Actor,
        changes: &MemberChanges,
        config: &RoomConfig,
    ) -> Result<(), StanzaError> {
        for (jid, member) in changes {
            if member.affiliation >= Affiliation::Member {
                self.check_may_add(actor, jid).await?;
            }
        }
        self.check_limited_grants(actor, changes, config)
    }

    /// Checks that the actor may make a user a member. The node that has received the request has
    /// checked the actor's own reach.
    pub(super) async fn check_may_add(
        &self,
        actor: &Actor,
        user: &BareJid,
    ) -> Result<(), StanzaError> {
        if actor.is_operator || self.own_affiliation(user) >= Affiliation::Member {
            return Ok(());
        }
        self.check_may_manage(actor, "add members")?;
        if actor.affiliation != Affiliation::Owner
            && (self.is_beyond_owners(user).await).map_err(store_unavailable)?
        {
            let why = format!("{user} is beyond the reach of the room's owners");
            return Err(StanzaError::not_allowed().with_text(why));
        }
        Ok(())
    }

    fn check_may_manage(&self, actor: &Actor, action: &str) -> Result<(), StanzaError> {
        if actor.is_operator || self.config().modules.muc.users_manage_rooms {
            return Ok(());
        }
        let why = format!("on this server, only the operator may {action}");
        Err(StanzaError::not_allowed().with_text(why))
    }
}
