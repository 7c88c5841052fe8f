//! Affiliations and roles, and the one place that says who may change them (XEP-0045 section 5).

use serde::{Deserialize, Serialize};
use xmpp_core::{Condition, StanzaError};

#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, clap::ValueEnum,
)]
#[serde(rename_all = "lowercase")]
pub enum Affiliation {
    Outcast,
    None,
    Member,
    Admin,
    Owner,
}

#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, clap::ValueEnum,
)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    None,
    Visitor,
    Participant,
    Moderator,
}

impl Affiliation {
    pub const LISTED: [Affiliation; 4] = [
        Affiliation::Owner,
        Affiliation::Admin,
        Affiliation::Member,
        Affiliation::Outcast,
    ];

    pub fn as_str(self) -> &'static str {
        ["outcast", "none", "member", "admin", "owner"][self as usize]
    }

    pub fn parse(text: &str) -> Option<Affiliation> {
        clap::ValueEnum::from_str(text, false).ok()
    }

    /// Section 5.1.2.
    pub fn default_role(self, is_moderated: bool) -> Role {
        match self {
            Affiliation::Owner | Affiliation::Admin => Role::Moderator,
            Affiliation::None if is_moderated => Role::Visitor,
            Affiliation::Member | Affiliation::None => Role::Participant,
            Affiliation::Outcast => Role::None,
        }
    }

    /// Section 9.5: the lists have real addresses.
    pub fn may_read_lists(self, is_non_anonymous: bool) -> bool {
        self >= if is_non_anonymous {
            Affiliation::Member
        } else {
            Affiliation::Admin
        }
    }
}

impl Role {
    pub const PRESENT: [Role; 3] = [Role::Moderator, Role::Participant, Role::Visitor];

    pub fn as_str(self) -> &'static str {
        ["none", "visitor", "participant", "moderator"][self as usize]
    }

    pub fn parse(text: &str) -> Option<Role> {
        clap::ValueEnum::from_str(text, false).ok()
    }
}

/// Sections 5.2.2, 9.1 and 10.
pub fn check_affiliation(
    actor: Affiliation,
    from: Affiliation,
    to: Affiliation,
    is_own: bool,
) -> Result<(), StanzaError> {
    use Affiliation::{Admin, Member, None, Outcast, Owner};
    let (condition, why) = match (actor, from, to) {
        (Outcast | None | Member, ..) => (
            Condition::Forbidden,
            "only admins and owners change affiliations",
        ),
        (_, _, Outcast) if is_own => (Condition::Conflict, "nobody bans themselves"),
        (Admin, _, None | Member | Admin) if is_own => return Ok(()),
        (Admin, Admin | Owner, Outcast) => {
            (Condition::NotAllowed, "only owners ban admins and owners")
        }
        (Admin, Admin | Owner, _) | (Admin, _, Admin | Owner) => {
            (Condition::Forbidden, "only owners change admins and owners")
        }
        (Admin | Owner, ..) => return Ok(()),
    };
    Err(StanzaError::new(condition).with_text(why))
}

/// Sections 5.1.3, 8.2, 8.4, 9.6 and 9.7.
pub fn check_role(
    (actor, actor_role): (Affiliation, Role),
    (target, from): (Affiliation, Role),
    to: Role,
) -> Result<(), StanzaError> {
    use Role::{Moderator, None, Participant, Visitor};
    let is_admin = actor >= Affiliation::Admin;
    let (condition, why) = match (from, to) {
        _ if !is_admin && actor_role != Moderator => {
            (Condition::Forbidden, "only moderators change roles")
        }
        (_, None) if target > actor => (
            Condition::NotAllowed,
            "nobody kicks an occupant of a higher affiliation",
        ),
        (Moderator, None) if !is_admin => (
            Condition::NotAllowed,
            "only admins and owners kick moderators",
        ),
        (_, Participant | Visitor) if target >= Affiliation::Admin => {
            (Condition::NotAllowed, "admins and owners stay moderators")
        }
        (Moderator, _) | (_, Moderator) if !is_admin => (
            Condition::Forbidden,
            "only admins and owners change moderators",
        ),
        (_, Visitor) if target >= actor => (
            Condition::NotAllowed,
            "voice is taken only from those of a lower affiliation",
        ),
        _ => return Ok(()),
    };
    Err(StanzaError::new(condition).with_text(why))
}

#[cfg(test)]
mod tests {
    use super::Affiliation::{Admin, Member, Outcast, Owner};
    use super::Role::{Moderator, Participant, Visitor};
    use super::*;

    /// `.` is allowed; else the first letter of the condition.
    fn letter(outcome: Result<(), StanzaError>) -> &'static str {
        outcome.map_or_else(|error| &error.condition.as_str()[..1], |()| ".")
    }

    /// A row for each actor, a group for what the target is, a letter for what it becomes.
    #[test]
    fn the_table_of_affiliations() {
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
    fn the_table_of_roles() {
        let none = Affiliation::None;
        let all = [
            (none, Visitor),
            (Member, Participant),
            (none, Moderator),
            (Member, Moderator),
            (Admin, Moderator),
            (Owner, Moderator),
        ];
        let group = |actor, target| {
            [Role::None, Visitor, Participant, Moderator]
                .map(|to| letter(check_role(actor, target, to)))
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
