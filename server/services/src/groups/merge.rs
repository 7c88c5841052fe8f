//! Computes a domain's groups from its present ones and the listing of its directory.

use std::collections::{BTreeMap, HashMap, HashSet};

use meerkat_storage::AccountNumber;
use meerkat_storage::authenticator::{ListedGroup, Listing, SkipReason};
use xmpp_core::BareJid;

use super::departed::Census;
use super::{
    DomainGroups, Group, MAX_MEMBERS, Members, NAME_BYTES, RESERVED, is_forbidden, is_group_name,
};

/// A domain's groups after a synchronization.
#[derive(Default)]
pub struct Merged {
    /// All groups, including those that commands have created.
    pub groups: DomainGroups,
    /// Set if more than half of the memberships in the directory's groups end, or of those in the
    /// others together with most accounts: their number, and that of all of them.
    pub mass_removal: Option<(u64, u64)>,
    /// The memberships that begin.
    pub added: u64,
    /// The memberships that end.
    pub removed: u64,
    /// The entries that are ignored, each with the reason.
    pub skipped: Vec<(String, SkipReason)>,
}

impl Merged {
    /// Returns whether more than half of all memberships end.
    pub fn needs_force(&self) -> bool {
        self.mass_removal.is_some()
    }
}

/// Returns whether a listing has at most `limit` groups. If necessary, it drops the empty ones, which
/// otherwise stay so that they can get a reach level before their first member.
pub(super) fn fit_groups(listing: &mut Listing, limit: usize) -> bool {
    if listing.groups.len() > limit {
        let empty = listing.groups.extract_if(.., |it| it.members.is_empty());
        let skipped = empty.map(|group| (group.entry, SkipReason::EmptyGroup { limit }));
        listing.skipped.extend(skipped);
    }
    listing.groups.len() <= limit
}

/// Replaces the groups, names and departed accounts that come from the directory. Only `accounts`
/// become members, and each gets at most `limit` contacts.
pub(super) fn merge(
    before: &DomainGroups,
    listing: &Listing,
    accounts: &HashMap<BareJid, AccountNumber>,
    census: &Census,
    limit: usize,
) -> Merged {
    let mut merged = Merged {
        groups: before.clone(),
        skipped: listing.skipped.clone(),
        ..Merged::default()
    };
    let all = &mut merged.groups.groups;
    let mut earlier = BTreeMap::from_iter(all.extract_if(.., |_, it| it.directory_id.is_some()));
    let is_full = |number: &&AccountNumber| **number != RESERVED;
    let numbers = earlier.values().flat_map(|it| it.members.values());
    let memberships = numbers.filter(is_full).count() as u64;
    let mut new_names = HashMap::new();
    let (mut kept, mut reserved) = (0, HashMap::new());
    for (listed, old_name) in match_groups(before, listing) {
        let name = match usable_name(listed, old_name, all) {
            Ok(name) => name,
            Err(reason) => {
                merged.skipped.push((listed.entry.clone(), reason));
                continue;
            }
        };
        // The room and the reach level stay with a group that is renamed or created again.
        let old = old_name.and_then(|name| earlier.remove(name));
        let mut group = old.unwrap_or_else(|| Group {
            id: before.revision,
            ..Group::default()
        });
        let with_number = |jid: &BareJid| Some((jid.clone(), *accounts.get(jid)?));
        let members: Members = listed.members.iter().filter_map(with_number).collect();
        let stay = members.keys().filter_map(|it| group.members.get(it));
        let stay = stay.filter(is_full).count() as u64;
        kept += stay;
        merged.added += members.len() as u64 - stay;
        if group.reach.is_some() {
            // A user who has departed, or is newer than the listing, can log in before the next run.
            let unlisted = group.members.iter().filter(|(jid, number)| {
                let is_listed = listing.users.contains_key(*jid) || listing.aliases.contains(*jid);
                let is_new = **number == RESERVED && !before.departed.contains_key(*jid);
                census.departed.contains_key(*jid) || (is_new && !is_listed)
            });
            let limited = unlisted
                .map(|(jid, _)| jid)
                .chain(other_names(listed, listing));
            reserved.insert(name, Vec::from_iter(limited.cloned()));
        }
        (group.members, group.directory_id) = (members, Some(listed.id.clone()));
        if let Some(old_name) = old_name.filter(|old_name| *old_name != name) {
            group.leave_name(old_name);
        }
        new_names.extend(old_name.zip(Some(name)));
        all.insert(name.clone(), group);
    }
    merged.removed = memberships - kept;
    // In one sum, a large group of everyone would hide the loss of all other groups.
    let own = census.turnover(before);
    let own_share = census
        .is_exodus(before)
        .then_some((own.removed, own.before));
    let mut shares = [(merged.removed, memberships)].into_iter().chain(own_share);
    merged.mass_removal = shares.find(|(removed, all)| removed * 2 > *all);
    merged.added += own.added;
    merged.removed += own.removed;
    merged.groups.departed.clone_from(&census.departed);
    // A group can be missing for a single run, which must not cost it its room or its reach level.
    for (name, group) in earlier
        .iter()
        .filter(|(_, it)| it.room.is_some() || it.reach.is_some())
    {
        all.entry(name.clone()).or_insert_with(|| Group {
            members: Members::default(),
            ..group.clone()
        });
    }
    for group in all.values_mut().filter(|it| it.directory_id.is_none()) {
        let viewers = group.shown_to.iter();
        let viewers = viewers.filter(|name| !earlier.contains_key(*name));
        let renamed = |name| String::clone(new_names.get(name).unwrap_or(&name));
        group.shown_to = viewers.map(renamed).collect();
    }
    let with_contacts = within_limit(all, limit);
    for (name, group) in all.iter_mut().filter(|(_, it)| it.directory_id.is_some()) {
        group.shown_to = with_contacts.get(name).cloned().into_iter().collect();
        for jid in reserved.remove(name).unwrap_or_default() {
            group.members.entry(jid).or_insert(RESERVED);
        }
    }
    // A user who has left the directory keeps the last name, for the conversations of others.
    for (jid, number) in accounts {
        match listing.users.get(jid).and_then(|name| display_name(name)) {
            Some(name) => merged.groups.names.insert(jid.clone(), (*number, name)),
            None => merged.groups.names.remove(jid),
        };
    }
    merged
}

/// Returns the further names with which the members of a group can log in.
pub(super) fn other_names<'a>(group: &ListedGroup, listing: &'a Listing) -> Vec<&'a BareJid> {
    let id_of = |jid: &BareJid| listing.subjects.get(jid).map(|subject| &subject.sub);
    let ids = HashSet::<_>::from_iter(group.members.iter().filter_map(id_of));
    let is_member = |alias: &&BareJid| id_of(alias).is_some_and(|id| ids.contains(id));
    listing.aliases.iter().filter(is_member).collect()
}

/// Pairs each listed group with its present name. Known groups come first, and so keep their names.
pub(super) fn match_groups<'a>(
    before: &'a DomainGroups,
    listing: &'a Listing,
) -> Vec<(&'a ListedGroup, Option<&'a String>)> {
    let known = before.groups.iter();
    let known = known.filter_map(|(name, it)| Some((it.directory_id.as_ref()?, name)));
    let mut unmatched = HashMap::<_, _>::from_iter(known);
    let listed = listing.groups.iter();
    let mut pairs = Vec::from_iter(listed.map(|it| (it, unmatched.remove(&it.id))));
    pairs.sort_by_key(|&(it, old)| (old != Some(&it.name), old.is_none(), &it.entry));
    for (listed, old) in pairs.iter_mut().filter(|(_, old)| old.is_none()) {
        let namesake = before.groups.get(&listed.name);
        *old = namesake.and_then(|it| unmatched.remove(it.directory_id.as_ref()?));
    }
    pairs
}

/// A group whose new name is unusable keeps its old one, because its reach level must not end.
fn usable_name<'a>(
    listed: &'a ListedGroup,
    old_name: Option<&'a String>,
    all: &BTreeMap<String, Group>,
) -> Result<&'a String, SkipReason> {
    let reason = if listed.members.len() > MAX_MEMBERS {
        return Err(SkipReason::TooManyMembers { limit: MAX_MEMBERS });
    } else if !is_group_name(&listed.name) {
        SkipReason::BadGroupName
    } else if all.contains_key(&listed.name) {
        SkipReason::GroupNameTaken
    } else {
        return Ok(&listed.name);
    };
    old_name.filter(|it| !all.contains_key(*it)).ok_or(reason)
}

/// Selects the directory's groups whose members can get each other as contacts: first those that
/// already do, and among equals the smallest. A group of all staff thus costs no team its contacts.
fn within_limit(all: &BTreeMap<String, Group>, limit: usize) -> HashSet<String> {
    let mut sources: HashMap<&BareJid, Vec<&Members>> = HashMap::new();
    let (mut candidates, own): (Vec<_>, Vec<_>) =
        all.iter().partition(|(_, it)| it.directory_id.is_some());
    for (_, group) in own {
        for viewer in group.shown_to.iter().filter_map(|name| all.get(name)) {
            for (one, other) in [(group, viewer), (viewer, group)] {
                for member in one.members.keys() {
                    sources.entry(member).or_default().push(&other.members);
                }
            }
        }
    }
    candidates.sort_by_key(|(_, group)| (group.shown_to.is_empty(), group.members.len()));
    let mut selected = HashSet::new();
    for (name, Group { members, .. }) in candidates {
        // Each count includes the account itself.
        let fits = |member| {
            let known = sources.get(member).into_iter().flatten().copied();
            let lists = known.chain([members]);
            lists.clone().map(Members::len).sum::<usize>() <= limit + 1
                || HashSet::<_>::from_iter(lists.flat_map(Members::keys)).len() <= limit + 1
        };
        if members.keys().all(fits) {
            for member in members.keys() {
                sources.entry(member).or_default().push(members);
            }
            selected.insert(name.clone());
        }
    }
    selected
}

/// Returns a name as one line that XML can carry, or `None` if it is empty.
fn display_name(name: &str) -> Option<String> {
    let name = name.replace(is_forbidden, " ");
    let name = name[..name.floor_char_boundary(NAME_BYTES)].trim();
    (!name.is_empty()).then(|| name.to_owned())
}

#[cfg(test)]
mod tests {
    use meerkat_config::ReachLevel;
    use meerkat_storage::openid::Subject;

    use super::*;

    /// Merges groups, each with its ID, its name and its members, under a limit of three contacts.
    fn merged(before: &DomainGroups, groups: &[(&str, &str, &str)]) -> Merged {
        let jid = |name: &str| BareJid::new(Some(name), "example.com").unwrap();
        let listed = |&(id, name, members): &(&str, &str, &str)| ListedGroup {
            entry: id.to_owned(),
            id: id.to_owned(),
            name: name.to_owned(),
            members: members.split_whitespace().map(jid).collect(),
        };
        let listing = Listing {
            groups: groups.iter().map(listed).collect(),
            ..Listing::default()
        };
        let members = listing.groups.iter().flat_map(|it| &it.members);
        let accounts = members.map(|it| (it.clone(), AccountNumber(1))).collect();
        merge(before, &listing, &accounts, &Census::default(), 3)
    }

    fn with_contacts(merged: &Merged) -> Vec<&String> {
        let all = merged.groups.groups.values();
        all.flat_map(|group| &group.shown_to).collect()
    }

    #[test]
    fn large_and_new_groups_yield_their_contacts() {
        let mut groups = vec![("1", "all", "a b c d e"), ("2", "team", "a b c d")];
        let first = merged(&DomainGroups::default(), &groups);
        assert_eq!(with_contacts(&first), ["team"]);
        groups.extend([("3", "pair", "a e"), ("4", "part", "a b")]);
        let second = merged(&first.groups, &groups);
        assert_eq!(with_contacts(&second), ["part", "team"]);
        assert_eq!(merged(&second.groups, &groups).groups, second.groups);
    }

    #[test]
    fn renamed_or_recreated_group_keeps_its_reach() {
        let mut before = merged(&DomainGroups::default(), &[("1", "guests", "a b")]).groups;
        before.groups.get_mut("guests").unwrap().reach = Some(ReachLevel::Contacts);
        for (id, name, result) in [
            ("1", "visitors", "visitors"),
            ("2", "guests", "guests"),
            ("1", "", "guests"),
        ] {
            let after = merged(&before, &[(id, name, "a b")]);
            assert_eq!((after.added, after.removed), (0, 0));
            let reach = after.groups.groups[result].reach;
            assert_eq!(reach, Some(ReachLevel::Contacts));
        }
        let missing = merged(&before, &[]).groups;
        assert!(missing.groups["guests"].members.is_empty());
        assert_eq!(merged(&missing, &[("1", "guests", "a b")]).groups, before);
    }

    #[test]
    fn limit_holds_for_other_names_and_for_departed_members() {
        let jid = |name: &str| BareJid::new(Some(name), "example.com").unwrap();
        let mut before = merged(&DomainGroups::default(), &[("1", "guests", "a b")]).groups;
        before.groups.get_mut("guests").unwrap().reach = Some(ReachLevel::Contacts);
        let with_id = |name| (jid(name), Subject::of_entry("7".to_owned()));
        let listing = Listing {
            groups: vec![ListedGroup {
                entry: "1".to_owned(),
                id: "1".to_owned(),
                name: "guests".to_owned(),
                members: [jid("a")].into(),
            }],
            subjects: ["a", "alias"].map(with_id).into(),
            aliases: [jid("alias"), jid("other")].into(),
            ..Listing::default()
        };
        let census = Census {
            accounts: 2,
            departed: [(jid("b"), AccountNumber(1))].into(),
        };
        let accounts = [(jid("a"), AccountNumber(1))].into();
        let after = merge(&before, &listing, &accounts, &census, 3);
        let members = [
            ("a", AccountNumber(1)),
            ("alias", RESERVED),
            ("b", RESERVED),
        ];
        let members = Members::from(members.map(|(name, number)| (jid(name), number)));
        assert_eq!(after.groups.groups["guests"].members, members);
        assert_eq!((after.added, after.removed), (0, 1));
        let again = merge(&after.groups, &listing, &accounts, &census, 3);
        assert_eq!((again.groups, again.removed), (after.groups, 0));
    }

    #[test]
    fn namesake_does_not_replace_a_group() {
        let before = merged(&DomainGroups::default(), &[("2", "team", "a b")]).groups;
        let after = merged(&before, &[("1", "team", "x"), ("2", "team", "a b")]);
        assert_eq!(after.groups, before);
        assert_eq!(after.skipped, [("1".into(), SkipReason::GroupNameTaken)]);
    }

    #[test]
    fn only_removing_more_than_half_needs_force() {
        let before = merged(&DomainGroups::default(), &[("1", "team", "a b c d")]).groups;
        assert!(!merged(&before, &[("1", "team", "a b")]).needs_force());
        assert!(merged(&before, &[("1", "team", "a x y z")]).needs_force());
    }
}
