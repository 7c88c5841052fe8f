//! Applies the server's policies, which can change at any time, to those who are in the room.

use xmpp_core::BareJid;

use super::Room;
use crate::muc::affiliation::Affiliation;
use crate::muc::occupant::{Occupant, PresenceDetails};

impl Room {
    /// Returns whether a block list keeps a user out. An affiliation overrides all but a hard block.
    pub(super) fn is_listed(&self, account: &BareJid) -> bool {
        let standing = self.rooms.spam.standing(&account.jid(), &self.router);
        standing.is_hard()
            || (standing.is_listed() && self.affiliation_of(account) == Affiliation::None)
    }

    /// Removes the occupants that are out of reach or on a block list, and updates the server's
    /// administrators.
    pub(super) fn review_occupants(&mut self) {
        self.reviews = self.rooms.reviews();
        for occupant in self.occupants.values().cloned().collect::<Vec<_>>() {
            let is_owner = self.occupant_affiliation(&occupant) == Affiliation::Owner;
            let was_owner = occupant.affiliation == Affiliation::Owner;
            if !self
                .router
                .reaches(&occupant.address, &occupant.account().jid(), None)
            {
                let note = PresenceDetails {
                    reason: Some("the room is no longer reachable".to_owned()),
                    ..PresenceDetails::with_code(307)
                };
                self.remove_sessions(Occupant::clone(&occupant), note);
            } else if was_owner && !is_owner && !self.record.config.password.is_empty() {
                // An administrator has joined without a check of the password.
                let demoted = Occupant {
                    affiliation: self.affiliation_of(&occupant.account()),
                    ..Occupant::clone(&occupant)
                };
                self.remove_sessions(demoted, PresenceDetails::with_code(321));
            } else if is_owner != was_owner {
                self.apply_affiliation(Occupant::clone(&occupant), PresenceDetails::default());
            } else if self.is_listed(&occupant.account()) {
                let note = PresenceDetails {
                    reason: Some("on a block list".to_owned()),
                    ..PresenceDetails::with_code(301)
                };
                self.remove_sessions(Occupant::clone(&occupant), note);
            }
        }
    }
}
