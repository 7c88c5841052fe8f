//! Brings one account's roster in line with its groups.
//!
//! Leaving a group removes only what the group has added. A contact that the user has named or
//! filed stays in the roster without the group's subscription, and so is out of reach at the level
//! `contacts`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use meerkat_router::Router;
use meerkat_services::groups::Members;
use meerkat_services::groups::grants::{ContactGrant, Grants};
use meerkat_storage::roster_batch::{RosterBatch, RosterEdits};
use meerkat_storage::subscription::Effect;
use meerkat_storage::{AccountNumber, RosterItem, StoreError, Subscription};
use xmpp_core::BareJid;

use super::plan::{Plan, WantedContacts};

/// The changes after which the account is unlocked, reloaded on all nodes, and sent its pushes.
const BATCH: usize = 128;

/// The difference between a roster and its owner's groups.
#[derive(Default)]
pub struct RosterChanges<'a> {
    wanted: WantedContacts<'a>,
    /// The items to store, each with its present subscription.
    items: Vec<(RosterItem, Subscription)>,
    /// The contacts to remove once `items` has ended their subscription.
    removals: Vec<BareJid>,
    /// The items that keep an earlier subscription, each with the account that it was with.
    restored: Vec<(RosterItem, AccountNumber)>,
}

/// Computes the changes, and adds to `grants` what they will add.
pub async fn compare<'a>(
    plan: &'a Plan,
    owner: &BareJid,
    number: AccountNumber,
    own: &BTreeSet<&str>,
    grants: &mut Grants,
    router: &Router,
) -> Result<RosterChanges<'a>, StoreError> {
    if grants.contacts.is_empty() && plan.groups.contact_sources(own).is_empty() {
        return Ok(RosterChanges::default());
    }
    let roster = router.store().roster(number).await?.items;
    let listed = roster.iter().filter(|item| item.listed);
    let roster: BTreeMap<&BareJid, &RosterItem> = listed.map(|it| (&it.contact, it)).collect();
    // The deletion of an account ends its subscriptions.
    let is_present = |jid: &BareJid| {
        let item = roster.get(jid);
        item.is_some_and(|item| item.subscription == Subscription::Both)
    };
    let present = grants.contacts.iter().filter(|(jid, _)| is_present(jid));
    let present: Members = present.map(|(jid, it)| (jid.clone(), it.account)).collect();
    let wanted = plan.contacts_of(owner, own, &present);

    for (contact, (account, labels)) in &wanted {
        let item = roster.get(contact);
        let grant = grants.contacts.entry(contact.clone());
        let grant = grant.or_insert_with(|| ContactGrant {
            account: *account,
            labels: Vec::new(),
            unwritten: Vec::new(),
            own_labels: Vec::new(),
            names: Default::default(),
            before: item.map(|item| item.subscription),
        });
        if grant.account != *account {
            // The earlier subscription was with a former holder of the name.
            grant.account = *account;
            grant.before = grant.before.map(|_| Subscription::None);
        }
        announce_labels(grant, item.map(|item| &*item.groups), labels, plan);
    }

    let (mut items, mut removals, mut restored) = (Vec::new(), Vec::new(), Vec::new());
    for (contact, grant) in &mut grants.contacts {
        let (stored, labels) = (roster.get(contact).copied(), wanted.get(contact));
        if stored.is_none() && labels.is_none() {
            continue;
        }
        let mut item = stored.map_or_else(|| RosterItem::new(contact.clone()), RosterItem::clone);
        let current = item.subscription;
        let name = labels.map_or("", |(account, _)| plan.groups.name_of(contact, *account));
        if grant.names.announce(&item.name, name) {
            name.clone_into(&mut item.name);
        }
        item.groups.retain(|name| {
            !grant.labels.contains(name) || labels.is_some_and(|(_, it)| it.contains(name.as_str()))
        });
        if let Some((_, labels)) = labels {
            for label in &grant.unwritten {
                if labels.contains(label.as_str()) && !item.groups.contains(label) {
                    item.groups.push(label.clone());
                }
            }
            (item.subscription, item.ask, item.approved) = (Subscription::Both, false, false);
        } else {
            let before = grant.before.unwrap_or_default();
            let (to, from) = (before.to() && current.to(), before.from() && current.from());
            item.subscription = Subscription::new(to, from);
            // A name or a roster group that is left is the user's own. Such an item stays, but
            // without the subscription, which would keep it within the reach level `contacts`.
            let is_edited = !item.name.is_empty() || !item.groups.is_empty();
            removals.extend((grant.before.is_none() && !is_edited).then(|| contact.clone()));
            restored.extend((to || from).then(|| (item.clone(), grant.account)));
        }
        if stored != Some(&item) {
            items.push((item, current));
        }
    }
    Ok(RosterChanges {
        wanted,
        items,
        removals,
        restored,
    })
}

/// Records the roster groups that are new for a contact. `present` has those of its item, if any.
fn announce_labels(
    grant: &mut ContactGrant,
    present: Option<&[String]>,
    wanted: &BTreeSet<&str>,
    plan: &Plan,
) {
    let Some(present) = present else {
        grant.labels = wanted.iter().map(|&label| label.to_owned()).collect();
        grant.unwritten.clone_from(&grant.labels);
        grant.own_labels.clear();
        return;
    };
    for &label in wanted {
        let is_known =
            |name: &str| (grant.labels.iter().chain(&grant.own_labels)).any(|it| it == name);
        if is_known(label) {
            continue;
        }
        // A rename must not bring a contact back that the user has moved out of the group.
        let formerly = plan
            .groups
            .groups
            .get(label)
            .map_or(&[][..], |it| &it.formerly);
        let mut former_names = formerly.iter().map(|(name, _)| name);
        let was_moved = former_names
            .find(|name| is_known(name) && !wanted.contains(name.as_str()))
            .is_some_and(|name| !present.contains(name) && !grant.unwritten.contains(name));
        let label = label.to_owned();
        if present.contains(&label) {
            grant.own_labels.push(label);
            continue;
        }
        grant.unwritten.extend((!was_moved).then(|| label.clone()));
        grant.labels.push(label);
    }
}

impl RosterChanges<'_> {
    /// Writes the changes, and removes from `grants` what they have removed.
    pub async fn write(
        self,
        jid: &BareJid,
        owner: AccountNumber,
        grants: &mut Grants,
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        let rows = &router.metrics().groups.roster_changes;
        let write = |edits| {
            let jid = jid.clone();
            Box::pin(router.change_one_roster(RosterBatch { owner, jid, edits }))
        };
        for batch in self.items.chunks(BATCH) {
            let items = batch.iter().map(|(item, _)| item.clone());
            write(RosterEdits::Put(items.collect())).await?;
            rows.add(batch.len() as u64);
            for (item, before) in batch {
                exchange_presence(jid, item, *before, router).await?;
            }
        }
        // The writes above may have undone the cancellation by a concurrent deletion, and the next
        // holder of the name would inherit the subscription. A later deletion cancels it itself.
        for (mut item, account) in self.restored {
            if !super::exists(&item.contact, account, router).await? {
                let before = std::mem::replace(&mut item.subscription, Subscription::None);
                write(RosterEdits::Put(vec![item.clone()])).await?;
                exchange_presence(jid, &item, before, router).await?;
            }
        }
        for batch in self.removals.chunks(BATCH) {
            // The pass changes the contact's side on its own.
            write(RosterEdits::Remove(batch.to_vec())).await?;
            rows.add(batch.len() as u64);
        }
        grants.contacts.retain(|contact, grant| {
            self.wanted.get(contact).is_some_and(|(_, labels)| {
                grant.labels.retain(|name| labels.contains(name.as_str()));
                (grant.own_labels).retain(|name| labels.contains(name.as_str()));
                grant.unwritten.clear();
                true
            })
        });
        Ok(())
    }
}

/// Shows or hides presence after an item was stored (RFC 6121 sections 3.1.5 and 3.2.2). A new pair
/// gets it with its second item, because clients ignore presence from outside their roster.
async fn exchange_presence(
    owner: &BareJid,
    item: &RosterItem,
    before: Subscription,
    router: &Arc<Router>,
) -> Result<(), StoreError> {
    let contact = &item.contact;
    let is_online = |account| !router.cluster().find(account).is_empty();
    if item.subscription == before || !(is_online(owner) || is_online(contact)) {
        return Ok(());
    }
    let mut effects = Vec::new();
    if item.subscription == Subscription::Both {
        let other = router.accounts().find(contact).get().await?;
        if other.is_some_and(|other| other.shows_presence_to(owner)) {
            for (from, to) in [(owner, contact), (contact, owner)] {
                if is_online(to) {
                    let (from, to) = (from.clone(), to.clone());
                    effects.push(Effect::SendPresence { from, to });
                }
            }
        }
    } else if before.from() && !item.subscription.from() {
        let (from, to) = (owner.clone(), contact.clone());
        effects.push(Effect::SendUnavailable { from, to });
    }
    router.apply_effects(effects).await;
    Ok(())
}
