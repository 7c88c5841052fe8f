//! Contacts, subscription requests and shared groups.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use bytes::Bytes;
use meerkat_sources::record::{Contact, SharedGroup};
use meerkat_storage::subscription::SubscriptionType;
use meerkat_storage::{RosterItem, RosterLimits, Subscription, Write};
use xmpp_core::{BareJid, Element, Jid, Type};

use crate::advice::ConfiguredLimit;
use crate::error::{LossReason, Rejection};
use crate::owners::Owners;
use crate::pass::Pass;
use crate::report::DataKind;
use crate::values::SeenKeys;
use crate::{ImportError, values};

#[derive(Default)]
pub struct Rosters {
    /// The pairs of owner and contact.
    contacts: SeenKeys,
    /// The stanzas of the requests, by recipient and sender.
    requests: BTreeMap<(BareJid, BareJid), Bytes>,
    groups: Vec<SharedGroup>,
}

impl Rosters {
    pub fn add_contact(
        &mut self,
        pass: &mut Pass<'_>,
        owner: &BareJid,
        contact: Contact,
    ) -> Result<(), Rejection> {
        if !self.contacts.insert((owner, &contact.jid)) {
            return Err(LossReason::Duplicate(owner.clone()).into());
        }
        // RFC 6121 section 2.3.3 forbids empty and repeated groups.
        let mut seen = BTreeSet::new();
        let groups = contact
            .groups
            .iter()
            .filter(|name| !name.is_empty() && seen.insert(*name));
        let item = RosterItem {
            name: values::text(&contact.name),
            groups: groups.map(|name| values::text(name)).collect(),
            subscription: Subscription::new(contact.to, contact.from),
            ask: contact.ask,
            approved: contact.approved,
            ..RosterItem::new(contact.jid)
        };
        Ok(add_item(pass, owner, item)?)
    }

    pub fn add_request(
        &mut self,
        pass: &mut Pass<'_>,
        owner: &BareJid,
        request: &Element,
    ) -> Result<(), LossReason> {
        let mut stanza = values::stanza(request)?;
        let (Type::Subscribe, Some(sender)) = (stanza.type_, stanza.from.as_ref().map(Jid::bare))
        else {
            return Err(LossReason::Expected("a subscription request with a sender"));
        };
        (stanza.from, stanza.to) = (Some(sender.jid()), Some(owner.jid()));
        let mut xml = Vec::new();
        stanza.write(&mut xml);
        self.requests
            .entry((owner.clone(), sender))
            .or_insert(xml.into());
        pass.advisor
            .accumulate(ConfiguredLimit::SubscriptionRequests, owner, 1);
        Ok(())
    }

    pub fn add_group(&mut self, group: SharedGroup) {
        self.groups.push(group);
    }

    /// Applies the shared groups and then the requests, each on top of the stored contacts.
    pub fn finish(mut self, pass: &mut Pass<'_>) -> Result<(), ImportError> {
        pass.target.drain()?;
        self.expand_groups(pass)?;
        pass.target.drain()?;
        for ((to, from), stanza) in self.requests {
            let bytes = stanza.len();
            let write = Write::Subscribe {
                from,
                to,
                verb: SubscriptionType::Subscribe,
                // The sender's side stays as the source has it.
                from_is_local: false,
                to_is_local: true,
                stanza,
                limits: RosterLimits::NONE,
            };
            pass.target.write(bytes, write)?;
        }
        Ok(())
    }

    fn expand_groups(&mut self, pass: &mut Pass<'_>) -> Result<(), ImportError> {
        let mut groups = std::mem::take(&mut self.groups);
        let mut members = super::groups::convert(pass, &mut groups)?;
        for group in &mut groups {
            list_members(group, &pass.owners);
        }
        let mut memberships: BTreeMap<&BareJid, Vec<&SharedGroup>> = BTreeMap::new();
        for group in &groups {
            for member in &group.viewers.as_deref().unwrap_or(group).members {
                memberships.entry(member).or_default().push(group);
            }
        }
        pass.progress
            .begin("group members", memberships.len() as u64);
        for (member, groups) in memberships {
            pass.progress.advance(1);
            // A remote or deleted member is a contact of the others, but has no roster here.
            if pass.domains.is_served(member.domain()) {
                match pass.account(member) {
                    Ok(_) => {
                        self.add_group_contacts(pass, member, &groups)?;
                        members.insert(member.clone());
                    }
                    Err(Rejection::Fatal(error)) => return Err(error),
                    Err(Rejection::Unselected | Rejection::Lost(_)) => {}
                }
            }
        }
        for member in &members {
            pass.report.count(member, DataKind::SharedGroupMembers, 1);
        }
        Ok(())
    }

    fn add_group_contacts(
        &self,
        pass: &mut Pass<'_>,
        owner: &BareJid,
        groups: &[&SharedGroup],
    ) -> Result<(), ImportError> {
        let number = pass.owners.number(owner);
        let roster = pass
            .target
            .call(async |store, _| store.roster(number).await)?;
        let stored: HashMap<_, _> = roster
            .items
            .iter()
            .map(|item| (&item.contact, item))
            .collect();
        let mut items = BTreeMap::new();
        for group in groups {
            let name = values::text(&group.name);
            for member in group.members.iter().filter(|member| *member != owner) {
                let item = items
                    .entry(member)
                    .or_insert_with(|| match stored.get(member) {
                        Some(item) => RosterItem::clone(item),
                        None => RosterItem::new(member.clone()),
                    });
                item.subscription = Subscription::Both;
                if !name.is_empty() && !item.groups.contains(&name) {
                    item.groups.push(name.clone());
                }
            }
        }
        for (contact, item) in items {
            if self.contacts.contains((owner, contact)) {
                let (owner, limit) = (number, u32::MAX);
                pass.target
                    .write(0, Write::PutRosterItem { owner, item, limit })?;
            } else {
                pass.report.count(owner, DataKind::Contacts, 1);
                add_item(pass, owner, item)?;
            }
        }
        Ok(())
    }
}

/// Adds the accounts of `all_of` to the members of a group and of its viewers.
fn list_members(group: &mut SharedGroup, owners: &Owners) {
    if let Some(domain) = &group.all_of {
        let accounts = owners.accounts().filter(|jid| jid.domain() == domain);
        group.members.extend(accounts.cloned());
    }
    if let Some(viewers) = &mut group.viewers {
        list_members(viewers, owners);
    }
}

fn add_item(pass: &mut Pass<'_>, owner: &BareJid, item: RosterItem) -> Result<(), ImportError> {
    pass.advisor
        .accumulate(ConfiguredLimit::RosterItems, owner, 1);
    pass.target
        .add_contact(pass.owners.number(owner), item.normalized(None));
    pass.target.append_if_full()
}
