//! Turns shared roster groups into groups (docs/features/groups.md).
//!
//! A group shows presence in both directions. Where the source displayed a group in only one, or
//! where a group cannot hold its members, they become ordinary contacts instead.

use std::collections::{BTreeMap, BTreeSet};

use meerkat_services::groups::{DomainGroups, GROUPS, Group, is_group_name};
use meerkat_sources::record::SharedGroup;
use meerkat_storage::records::encode;
use xmpp_core::BareJid;

use crate::ImportError;
use crate::error::Rejection;
use crate::pass::Pass;

/// Stores the groups, and removes from `displays` those that the groups replace. Returns the
/// members of the groups.
pub fn convert(
    pass: &mut Pass<'_>,
    displays: &mut Vec<SharedGroup>,
) -> Result<BTreeSet<BareJid>, ImportError> {
    let mut members = BTreeSet::new();
    let mut sources: BTreeMap<&str, BTreeMap<&str, &SharedGroup>> = BTreeMap::new();
    for group in displays.iter().flat_map(|it| [it, viewers(it)]) {
        let is_local = group.members.iter().all(|it| it.domain() == group.domain);
        if is_local && is_group_name(&group.name) && pass.domains.is_served(&group.domain) {
            // Only the first of two groups with the same label can have it as its name.
            let of_domain = sources.entry(&group.domain).or_default();
            of_domain.entry(&group.name).or_insert(group);
        }
    }
    let is_converted = |group: &SharedGroup| {
        let found = sources
            .get(&*group.domain)
            .and_then(|it| it.get(&*group.name));
        found.is_some_and(|found| found.id == group.id)
    };
    let is_mutual = |display: &SharedGroup| {
        let others = viewers(display);
        let is_reverse = |it: &SharedGroup| is_same(it, others) && is_same(viewers(it), display);
        others.domain == display.domain
            && is_converted(display)
            && is_converted(others)
            && displays.iter().any(is_reverse)
    };
    let mut is_replaced = vec![false; displays.len()];
    for (&domain, of_domain) in &sources {
        let mut all = DomainGroups {
            revision: pass.now,
            ..DomainGroups::default()
        };
        for (&name, source) in of_domain {
            all.groups.insert(name.to_owned(), group(pass, source)?);
        }
        let own = displays.iter().enumerate();
        let own: Vec<_> = own
            .filter(|(_, it)| it.domain == domain && is_mutual(it))
            .collect();
        let mut linked = all.clone();
        for (_, display) in &own {
            if let Some(group) = linked.groups.get_mut(&display.name) {
                group.shown_to.insert(viewers(display).name.clone());
            }
        }
        let accounts = pass.owners.accounts().filter(|it| it.domain() == domain);
        let accounts: Vec<_> = accounts.cloned().collect();
        if accounts.is_empty() {
            continue;
        }
        let limit = pass.config.modules.groups.contacts;
        if linked.most_contacts(accounts.len() as u64) <= limit.into() {
            all = linked;
            own.iter().for_each(|(index, _)| is_replaced[*index] = true);
        }
        for jid in &accounts {
            if all.of_member(jid, pass.owners.number(jid)).next().is_some() {
                members.insert(jid.clone());
            }
        }
        let owner = pass.internal_account(GROUPS.owner())?;
        pass.target
            .set_item(owner, (GROUPS.name(), domain), encode(&all))?;
    }
    let mut is_replaced = is_replaced.into_iter();
    displays.retain(|_| is_replaced.next() != Some(true));
    Ok(members)
}

fn group(pass: &mut Pass<'_>, source: &SharedGroup) -> Result<Group, ImportError> {
    let mut group = Group {
        id: pass.now,
        everyone: source.all_of.is_some(),
        ..Group::default()
    };
    for member in source.members.iter().filter(|_| source.all_of.is_none()) {
        match pass.account(member) {
            Ok(number) => _ = group.members.insert(member.clone(), number),
            Err(Rejection::Fatal(error)) => return Err(error),
            // The source keeps the membership of a deleted account.
            Err(Rejection::Unselected | Rejection::Lost(_)) => {}
        }
    }
    Ok(group)
}

fn viewers(display: &SharedGroup) -> &SharedGroup {
    display.viewers.as_deref().unwrap_or(display)
}

fn is_same(one: &SharedGroup, other: &SharedGroup) -> bool {
    (&one.id, &one.domain) == (&other.id, &other.domain)
}
