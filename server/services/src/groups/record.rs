//! The stored form of a domain's groups, and the contacts that follow from them.

use std::collections::{BTreeMap, BTreeSet};

use meerkat_config::{Config, ReachLevel};
use meerkat_storage::{AccountNumber, Store, StoreError};
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

/// Accounts with their numbers. A later holder of a name has another number, and is no member.
pub type Members = BTreeMap<BareJid, AccountNumber>;

/// The number of a member that has the group's reach level, but neither its contacts nor its room.
/// No account has this number.
pub const RESERVED: AccountNumber = AccountNumber(0);

/// The number of renames that an invitation to a group survives.
const FORMER_NAMES: usize = 8;

/// All groups of a domain. They are one item, so that a change can check them together.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct DomainGroups {
    /// Increases with each change of the groups or of their members.
    pub revision: u64,
    /// The groups, by name.
    pub groups: BTreeMap<String, Group>,
    /// The display names that accounts have in the directory.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub names: BTreeMap<BareJid, (AccountNumber, String)>,
    /// The accounts that the directory no longer has. Groups give them no contacts and no rooms, and
    /// give them to nobody. Their reach levels still apply.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub departed: Members,
}

/// A set of accounts of one domain.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Group {
    /// The revision that created or renamed the group. A later group with the same name has another.
    pub id: u64,
    /// True if all accounts of the domain are members. `members` is then empty.
    pub everyone: bool,
    /// True if each account that an operator creates or invites is added to `members`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub invited: bool,
    /// The listed members.
    pub members: Members,
    /// The groups whose members get this group's members as contacts. Usually only itself.
    pub shown_to: BTreeSet<String>,
    /// The room that the members join.
    pub room: Option<GroupRoom>,
    /// The limit on whom the members can reach. Never [`ReachLevel::All`].
    #[serde(
        default,
        with = "stored_level",
        skip_serializing_if = "Option::is_none"
    )]
    pub reach: Option<ReachLevel>,
    /// The group's ID in the directory, if its name and members come from there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub directory_id: Option<String>,
    /// The earlier names, newest first, each with the ID that the group had then. Invitations and
    /// roster items may still have them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub formerly: Vec<(String, u64)>,
}

/// The MUC room of a group.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct GroupRoom {
    /// The room's JID.
    pub jid: BareJid,
    /// The room's number. Anyone may create a room with the JID of a destroyed one.
    pub number: AccountNumber,
    /// True once the room is known to be destroyed. Its bookmarks are then removed, because the
    /// next join would create a public room.
    #[serde(default)]
    pub destroyed: bool,
}

/// A group whose members an account gets as contacts.
pub struct ContactSource<'a> {
    /// The group.
    pub group: &'a Group,
    /// The roster group for these contacts. `None` if the account is only shown to them: presence
    /// needs a roster item on both sides.
    pub label: Option<&'a str>,
}

impl Group {
    /// Returns whether an account of the group's domain is a member.
    pub fn has_member(&self, jid: &BareJid, number: AccountNumber) -> bool {
        self.everyone || self.members.get(jid) == Some(&number)
    }

    /// Records the name that the group is losing.
    pub(super) fn leave_name(&mut self, name: &str) {
        self.formerly.insert(0, (name.to_owned(), self.id));
        self.formerly.truncate(FORMER_NAMES);
    }
}

impl GroupRoom {
    /// Returns whether the room is destroyed, even if it is not marked yet.
    pub async fn is_destroyed(&self, store: &dyn Store) -> Result<bool, StoreError> {
        if self.destroyed {
            return Ok(true);
        }
        let stored = store.account(&self.jid).await?;
        Ok(stored.is_none_or(|stored| stored.number != self.number))
    }
}

impl DomainGroups {
    /// Returns an account's name in the directory. It is empty if there is none.
    pub fn name_of(&self, jid: &BareJid, number: AccountNumber) -> &str {
        let found = self.names.get(jid).filter(|(own, _)| *own == number);
        found.map_or("", |(_, name)| name)
    }

    /// Returns whether the directory no longer has an account.
    pub fn has_departed(&self, jid: &BareJid, number: AccountNumber) -> bool {
        (self.departed.get(jid)).is_some_and(|own| *own == number || number == RESERVED)
    }

    /// Returns those of a group's listed members that have not departed.
    pub fn present<'a>(&'a self, group: &'a Group) -> impl Iterator<Item = &'a BareJid> {
        let members = group.members.iter();
        members.filter_map(|(jid, number)| (!self.has_departed(jid, *number)).then_some(jid))
    }

    /// Returns the number of a group's members that have not departed, in a domain with this many
    /// accounts.
    pub fn size_of(&self, group: &Group, accounts: u64) -> u64 {
        if group.everyone {
            accounts.saturating_sub(self.departed.len() as u64)
        } else {
            self.present(group).count() as u64
        }
    }

    /// Returns the group that has or had this name and ID, with its present name.
    pub fn find(&self, name: &str, id: u64) -> Option<(&String, &Group)> {
        self.groups.iter().find(|(present, group)| {
            let mut former = group.formerly.iter();
            (*present == name && group.id == id) || former.any(|it| it.0 == name && it.1 == id)
        })
    }

    /// Returns whether open registration would let a stranger into an isolated tenant, or a limited
    /// user out of its group. An empty group counts, because its last member can delete itself.
    pub fn needs_invitation(&self, config: &Config, domain: &str) -> bool {
        let strictest = |everyone: bool| {
            let groups = self.groups.values().filter(|it| it.everyone == everyone);
            let levels = groups.filter_map(|it| it.reach);
            levels.chain([config.reach_level(domain)]).max()
        };
        let mut others = config.general.hosts.iter().map(|host| host.as_str());
        let is_tenant = strictest(true) >= Some(ReachLevel::Domain)
            && others.any(|it| it != domain && !config.allows_anonymous(it));
        config.modules.register.networks.is_empty()
            && (is_tenant || strictest(false) > strictest(true))
    }

    /// Returns the rooms of the groups.
    pub fn rooms(&self) -> impl Iterator<Item = &GroupRoom> {
        self.groups.values().filter_map(|group| group.room.as_ref())
    }

    /// Returns the groups of an account of this domain, with their names.
    pub fn of_member(
        &self,
        jid: &BareJid,
        number: AccountNumber,
    ) -> impl Iterator<Item = (&str, &Group)> {
        let all = self.groups.iter();
        all.filter(move |(_, group)| group.has_member(jid, number))
            .map(|(name, group)| (name.as_str(), group))
    }

    /// Returns the groups from which a member of the groups `own` gets contacts.
    pub fn contact_sources(&self, own: &BTreeSet<&str>) -> Vec<ContactSource<'_>> {
        let mut sources = Vec::new();
        for (name, group) in &self.groups {
            if group.shown_to.iter().any(|to| own.contains(to.as_str())) {
                let label = Some(name.as_str());
                sources.push(ContactSource { group, label });
            }
            if own.contains(name.as_str()) {
                let others = group.shown_to.iter().filter(|viewer| *viewer != name);
                let viewers = others.filter_map(|viewer| self.groups.get(viewer));
                sources.extend(viewers.map(|group| ContactSource { group, label: None }));
            }
        }
        sources
    }

    /// Returns whether some account gets all accounts of the domain as contacts.
    pub fn links_everyone(&self) -> bool {
        let is_everyone = |name| self.groups.get(name).is_some_and(|group| group.everyone);
        self.groups.values().any(|group| {
            let mut viewers = group.shown_to.iter();
            viewers.any(|viewer| group.everyone || is_everyone(viewer))
        })
    }

    /// Returns the largest number of contacts that one account gets, in a domain with this many
    /// accounts.
    pub fn most_contacts(&self, accounts: u64) -> u64 {
        let everyone = self.groups.iter().filter(|(_, group)| group.everyone);
        let everyone: BTreeSet<&str> = everyone.map(|(name, _)| name.as_str()).collect();
        let mut memberships: BTreeMap<&BareJid, BTreeSet<&str>> = BTreeMap::new();
        for (name, group) in &self.groups {
            for member in group.members.keys() {
                let own = memberships.entry(member);
                own.or_insert_with(|| everyone.clone()).insert(name);
            }
        }
        // Accounts with the same groups get the same contacts, so one of each is enough.
        let distinct: BTreeMap<_, _> = memberships.iter().map(|(jid, own)| (own, *jid)).collect();
        let count = |own: &BTreeSet<&str>, account: Option<&BareJid>| {
            let sources = self.contact_sources(own);
            if sources.iter().any(|source| source.group.everyone) {
                return accounts.saturating_sub(self.departed.len() as u64 + 1);
            }
            let members = sources.iter().flat_map(|it| it.group.members.keys());
            let others = members.filter(|member| Some(*member) != account);
            others.collect::<BTreeSet<_>>().len() as u64
        };
        let listed = distinct.into_iter().map(|(own, jid)| count(own, Some(jid)));
        let unlisted = (accounts > memberships.len() as u64).then(|| count(&everyone, None));
        listed.chain(unlisted).max().unwrap_or_default()
    }
}

/// Stores a level as its word in the configuration.
mod stored_level {
    use meerkat_config::ReachLevel;
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    pub fn serialize<S: Serializer>(level: &Option<ReachLevel>, to: S) -> Result<S::Ok, S::Error> {
        level.map(ReachLevel::as_str).serialize(to)
    }

    pub fn deserialize<'a, D: Deserializer<'a>>(from: D) -> Result<Option<ReachLevel>, D::Error> {
        let word = String::deserialize(from)?;
        let unknown = |()| D::Error::custom(format!("unknown reach level {word}"));
        word.parse().map(Some).map_err(unknown)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each group is a name, its members (`*` for everyone) and the groups to which it is shown.
    fn groups(all: &[(&str, &'static str, &str)]) -> DomainGroups {
        let member = |name| {
            let jid = BareJid::new(Some(name), "example.com").unwrap();
            (jid, AccountNumber(1))
        };
        let group = |&(name, members, shown_to): &(&str, &'static str, &str)| {
            let listed = members.split_whitespace().filter(|name| *name != "*");
            let group = Group {
                everyone: members == "*",
                members: listed.map(member).collect(),
                shown_to: shown_to.split_whitespace().map(str::to_owned).collect(),
                ..Group::default()
            };
            (name.to_owned(), group)
        };
        DomainGroups {
            groups: all.iter().map(group).collect(),
            ..DomainGroups::default()
        }
    }

    #[test]
    fn contacts_are_counted_once_over_all_groups_of_an_account() {
        for (all, most) in [
            (&[("x", "a b c", "x")][..], 2),
            (&[("x", "a b c", "")], 0),
            (&[("x", "a b c", "x"), ("y", "c d e", "y")], 4),
            (&[("x", "a b c", "x"), ("y", "a b d", "y")], 3),
            (&[("x", "a", "y"), ("y", "b c d", "")], 3),
            (&[("x", "*", "x")], 99),
            (&[("x", "*", ""), ("y", "a b", "x")], 99),
            (&[("x", "*", ""), ("y", "a b", "y")], 1),
        ] {
            assert_eq!(groups(all).most_contacts(100), most, "{all:?}");
            assert_eq!(groups(all).links_everyone(), most == 99, "{all:?}");
        }
    }
}
