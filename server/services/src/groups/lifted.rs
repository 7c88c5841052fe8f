//! The reach levels that a change of groups ends. Whoever makes the change reports them, so that no
//! limit ends unnoticed (docs/features/groups.md).

use std::collections::BTreeSet;

use meerkat_config::ReachLevel;
use xmpp_core::BareJid;

use super::DomainGroups;

/// A reach level that no longer applies to some accounts.
#[derive(Debug, Clone, PartialEq)]
pub struct LiftedLimit {
    /// The level.
    pub level: ReachLevel,
    /// The number of accounts that lose it.
    pub count: u64,
    /// These accounts. Empty if the level was that of a group of everyone.
    pub accounts: Vec<BareJid>,
}

impl LiftedLimit {
    /// Compares two revisions of the groups of a domain with this many accounts. An account that
    /// another group limits at least as much loses nothing.
    pub fn between(before: &DomainGroups, after: &DomainGroups, in_domain: u64) -> Vec<Self> {
        let lifted = |level| {
            let kept = holders(after, |other| implies(other, level))?;
            let Some(had) = holders(before, |other| other == level) else {
                return Some(LiftedLimit {
                    level,
                    count: in_domain.saturating_sub(kept.len() as u64),
                    accounts: Vec::new(),
                });
            };
            let accounts = Vec::from_iter(had.difference(&kept).copied().cloned());
            (!accounts.is_empty()).then_some(LiftedLimit {
                level,
                count: accounts.len() as u64,
                accounts,
            })
        };
        let levels = [ReachLevel::Server, ReachLevel::Domain, ReachLevel::Contacts];
        levels.into_iter().filter_map(lifted).collect()
    }
}

/// Returns whether `level` forbids all that `other` forbids. A contact can be on any server, so
/// `contacts` implies no other level.
pub fn implies(level: ReachLevel, other: ReachLevel) -> bool {
    level == other || (level, other) == (ReachLevel::Domain, ReachLevel::Server)
}

/// Returns the members of the groups with a selected level, or `None` if these are all accounts.
fn holders(
    all: &DomainGroups,
    is_selected: impl Fn(ReachLevel) -> bool,
) -> Option<BTreeSet<&BareJid>> {
    let mut members = BTreeSet::new();
    for group in all.groups.values() {
        if group.reach.is_some_and(&is_selected) {
            if group.everyone {
                return None;
            }
            members.extend(group.members.keys());
        }
    }
    Some(members)
}
