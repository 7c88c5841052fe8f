//! The right to a room's content: its archive, its subject, mentions and push notifications. It
//! requires the right to enter at that moment (XEP-0313 section 5.1.2).
//!
//! These requests carry no password, so a user's entry records which password the user is known to
//! have.

use xmpp_core::{BareJid, StanzaError};

use super::stored::MemberChanges;
use super::{Actor, Room, Tenure};
use crate::muc::affiliation::Affiliation;
use crate::muc::record::Member;

impl Room {
    pub(super) fn may_view_contents(&self, actor: &Actor) -> bool {
        let entry = self.members.get(&actor.jid.bare());
        actor.occupant.is_some() || self.record.admits(actor.affiliation, entry)
    }

    /// Returns whether an account that is not in the room is notified of mentions.
    pub(super) fn is_subscriber(&self, account: &BareJid) -> bool {
        let affiliation = self.affiliation_of(account);
        let entry = self.members.get(account);
        (affiliation >= Affiliation::Member || entry.is_some_and(Member::is_registered))
            && self.record.admits(affiliation, entry)
            && !self.lacks_affiliation(account)
    }

    /// Returns the version of the password that an account is known to have.
    pub(super) fn password_version_of(&self, account: &BareJid) -> Option<u64> {
        let mut sessions = self.sessions_with_password.iter();
        if sessions.any(|session| session.bare_str() == account.as_str()) {
            return Some(self.record.password_version);
        }
        self.members.get(account)?.password_version
    }

    /// Records that these accounts have presented or were sent the current password. A failed write
    /// does not fail the join or the invitation, because the next join repeats it.
    pub(super) async fn record_password_holders(
        &mut self,
        accounts: Vec<BareJid>,
    ) -> Result<(), StanzaError> {
        if self.record.config.password.is_empty() {
            return Ok(());
        }
        let current = Some(self.record.password_version);
        let updated = |account: BareJid| {
            let known = self.members.get(&account)?;
            let member = Member {
                password_version: current,
                ..known.clone()
            };
            (member != *known).then_some((account, member))
        };
        let changes = accounts.into_iter().filter_map(updated).collect();
        match self.commit_unannounced(changes).await {
            Err(error) if self.tenure == Tenure::Ended => Err(error),
            _ => Ok(()),
        }
    }

    /// Deletes the registrations of users who are locked out, which releases their nicks. A failed
    /// write leaves only the nicks reserved, because a registration grants no access.
    pub(super) async fn remove_excluded_registrations(&mut self) {
        let excluded = self.members.iter().filter(|(jid, member)| {
            member.is_registered() && self.affiliation_of(jid) < self.record.min_affiliation()
        });
        let changes = excluded
            .map(|(jid, _)| (jid.clone(), self.member_as(jid, Affiliation::None)))
            .collect();
        if self.commit_unannounced(changes).await.is_err() {
            tracing::warn!(room = %self.jid, "failed to release the nicks of excluded users");
        }
    }

    /// Stores changes that do not affect the affiliation lists.
    pub(super) async fn commit_unannounced(
        &mut self,
        changes: MemberChanges,
    ) -> Result<(), StanzaError> {
        if !changes.is_empty() {
            self.commit(self.record.clone(), &changes, None).await?;
            self.unannounced_changes += 1;
        }
        Ok(())
    }
}
