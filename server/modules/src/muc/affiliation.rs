//! Affiliations and roles, and all permission checks for changing them (XEP-0045 section 5).

use serde::{Deserialize, Serialize};
use xmpp_core::{Condition, StanzaError};

/// A user's long-lived relationship with a room, ordered by privilege (XEP-0045 section 5.2).
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, clap::ValueEnum,
)]
#[serde(rename_all = "lowercase")]
pub enum Affiliation {
    /// Banned from the room.
    Outcast,
    /// No affiliation.
    None,
    /// May join a members-only room, and has voice by default.
    Member,
    /// A moderator who also manages members and bans.
    Admin,
    /// An admin who also manages admins and owners, and configures or destroys the room.
    Owner,
}

/// An occupant's privileges while in a room, ordered by privilege (XEP-0045 section 5.1).
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, clap::ValueEnum,
)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    /// Not in the room.
    None,
    /// May not send messages to all occupants.
    Visitor,
    /// May send messages to all occupants.
    Participant,
    /// May also kick occupants, and grant or revoke voice.
    Moderator,
}

impl Affiliation {
    /// The affiliations for which a room keeps a list, highest first.
    pub const LISTED: [Affiliation; 4] = [
        Affiliation::Owner,
        Affiliation::Admin,
        Affiliation::Member,
        Affiliation::Outcast,
    ];

    /// Returns the value of the `affiliation` attribute.
    pub fn as_str(self) -> &'static str {
        ["outcast", "none", "member", "admin", "owner"][self as usize]
    }

    /// Parses the value of an `affiliation` attribute. Case-sensitive.
    pub fn parse(text: &str) -> Option<Affiliation> {
        clap::ValueEnum::from_str(text, false).ok()
    }

    /// Returns the role that a user with this affiliation gets on joining (section 5.1.2).
    pub fn default_role(self, is_moderated: bool) -> Role {
        match self {
            Affiliation::Owner | Affiliation::Admin => Role::Moderator,
            Affiliation::None if is_moderated => Role::Visitor,
            Affiliation::Member | Affiliation::None => Role::Participant,
            Affiliation::Outcast => Role::None,
        }
    }

    /// Returns whether this affiliation may read the affiliation lists, which reveal real JIDs
    /// (section 9.5).
    pub fn may_read_lists(self, is_non_anonymous: bool) -> bool {
        self >= if is_non_anonymous {
            Affiliation::Member
        } else {
            Affiliation::Admin
        }
    }
}

impl Role {
    /// The roles that an occupant can have, highest first.
    pub const PRESENT: [Role; 3] = [Role::Moderator, Role::Participant, Role::Visitor];

    /// Returns the value of the `role` attribute.
    pub fn as_str(self) -> &'static str {
        ["none", "visitor", "participant", "moderator"][self as usize]
    }

    /// Parses the value of a `role` attribute. Case-sensitive.
    pub fn parse(text: &str) -> Option<Role> {
        clap::ValueEnum::from_str(text, false).ok()
    }
}

/// Checks that `actor` may change an affiliation (sections 5.2.2, 9.1 and 10). `is_own` means that
/// the actor is also the target.
pub fn check_affiliation(
    actor: Affiliation,
    from: Affiliation,
    to: Affiliation,
    is_own: bool,
) -> Result<(), StanzaError> {
    use Affiliation::{Admin, Member, None, Outcast, Owner};
    let (condition, reason) = match (actor, from, to) {
        (Outcast | None | Member, ..) => (
            Condition::Forbidden,
            "only admins and owners may change affiliations",
        ),
        (_, _, Outcast) if is_own => (Condition::Conflict, "you cannot ban yourself"),
        (Admin, _, None | Member | Admin) if is_own => return Ok(()),
        (Admin, Admin | Owner, Outcast) => (
            Condition::NotAllowed,
            "only owners may ban admins and owners",
        ),
        (Admin, Admin | Owner, _) | (Admin, _, Admin | Owner) => (
            Condition::Forbidden,
            "only owners may change admins and owners",
        ),
        (Admin | Owner, ..) => return Ok(()),
    };
    Err(StanzaError::new(condition).with_text(reason))
}

/// Checks that the actor may change the target's role (sections 5.1.3, 8.2, 8.4, 9.6 and 9.7).
pub fn check_role(
    actor: Affiliation,
    actor_role: Role,
    target: Affiliation,
    from: Role,
    to: Role,
) -> Result<(), StanzaError> {
    use Role::{Moderator, None, Participant, Visitor};
    let is_admin = actor >= Affiliation::Admin;
    let (condition, reason) = match (from, to) {
        _ if !is_admin && actor_role != Moderator => {
            (Condition::Forbidden, "only moderators may change roles")
        }
        (_, None) if target > actor => (
            Condition::NotAllowed,
            "you cannot kick an occupant with a higher affiliation",
        ),
        (Moderator, None) if !is_admin => (
            Condition::NotAllowed,
            "only admins and owners may kick moderators",
        ),
        (_, Participant | Visitor) if target >= Affiliation::Admin => (
            Condition::NotAllowed,
            "admins and owners cannot lose the moderator role",
        ),
        (Moderator, _) | (_, Moderator) if !is_admin => (
            Condition::Forbidden,
            "only admins and owners may grant or revoke the moderator role",
        ),
        (_, Visitor) if target >= actor => (
            Condition::NotAllowed,
            "you may only revoke voice from occupants with a lower affiliation",
        ),
        _ => return Ok(()),
    };
    Err(StanzaError::new(condition).with_text(reason))
}

#[cfg(test)]
mod tests {
    use super::Affiliation::{Admin, Member, Outcast, Owner};
    use super::Role::{Moderator, Participant, Visitor};
    use super::*;

    /// Returns `.` if the change is allowed, otherwise the first letter of the error condition.
    fn letter(outcome: Result<(), StanzaError>) -> &'static str {
        outcome.map_or_else(|error| &error.condition.as_str()[..1], |()| ".")
    }

    /// The table has one row per actor, one group per current affiliation of the target, and one
    /// letter per new affiliation.
    #[test]
    fn affiliation_changes_follow_the_permission_table() {
        let all = [Outcast, Affiliation::None, Member, Admin, Owner];
        let group = |actor, from, is_own| {
            all.map(|to| letter(check_affiliation(actor, from, to, is_own)))
                .concat()
        };
        let expected = [
            "fffff fffff fffff fffff fffff",
            "fffff fffff fffff fffff fffff",
            "fffff fffff fffff fffff fffff",
            "...ff ...ff ...ff nffff nffff",
            "..... ..... ..... ..... .....",
        ];
        assert_eq!(
            all.map(|actor| all.map(|from| group(actor, from, false)).join(" ")),
            expected
        );
        assert_eq!(
            all.map(|own| group(own, own, true)).join(" "),
            "fffff fffff fffff c...f c...."
        );
    }

    #[test]
    fn role_changes_follow_the_permission_table() {
        let none = Affiliation::None;
        let all = [
            (none, Visitor),
            (Member, Participant),
            (none, Moderator),
            (Member, Moderator),
            (Admin, Moderator),
            (Owner, Moderator),
        ];
        let group = |(actor, actor_role), (target, from)| {
            [Role::None, Visitor, Participant, Moderator]
                .map(|to| letter(check_role(actor, actor_role, target, from, to)))
                .concat()
        };
        let expected = [
            "ffff ffff ffff ffff ffff ffff",
            "ffff ffff ffff ffff ffff ffff",
            ".n.f nn.f nfff nfff nnnf nnnf",
            "...f .n.f nfff nfff nnnf nnnf",
            ".... .... .... .... .nn. nnn.",
            ".... .... .... .... .nn. .nn.",
        ];
        assert_eq!(
            all.map(|actor| all.map(|target| group(actor, target)).join(" ")),
            expected
        );
    }
}
