//! Privacy lists (XEP-0016): their stored form, and the evaluation of their rules.
//!
//! All lists of an account are one JSON item. The block list (XEP-0191) stays in its own table, and
//! decides which JIDs the default list blocks outright: [`PrivacyLists::merge_block_list`] applies
//! it whenever the item is read.

use std::collections::{BTreeMap, BTreeSet};

use meerkat_storage::records::decode;
use meerkat_storage::routing::PRIVACY_LISTS;
use meerkat_storage::{AccountNumber, Store, StoreError, Subscription};
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Jid, Kind, Stanza, Type};

use super::{AccountInfo, covers};

/// The collection that stores an account's privacy lists.
pub const COLLECTION: &str = PRIVACY_LISTS.collection;
/// The key of the [`PrivacyLists`] item in [`COLLECTION`].
pub const KEY: &str = PRIVACY_LISTS.key;
/// The block list appears under this name if the account has no default list. Psi+ keeps its
/// blocked contacts there.
const BLOCK_LIST_NAME: &str = "blocked";

/// The stored item.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct PrivacyLists {
    /// The rules of each list are sorted by `order`.
    pub lists: BTreeMap<String, Vec<Rule>>,
    /// The name of the default list, if one is set.
    pub default: Option<String>,
    /// The active list of each resource. It is stored because the node that accepts a stanza must
    /// know the lists of sessions on other nodes. An entry outlives its session, and is removed
    /// when the resource is bound again.
    pub active: BTreeMap<String, String>,
}

/// An `<item/>` of a list (section 2.1).
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Rule {
    /// The rule's position. Rules are evaluated in ascending order.
    pub order: u32,
    /// Whether matching stanzas are allowed (`true`) or denied.
    pub allow: bool,
    /// The entities that the rule matches.
    pub subject: Subject,
    /// Empty: the rule applies to all stanzas in both directions (section 2.13).
    pub traffic: Vec<Traffic>,
}

/// The entities that a rule matches.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Subject {
    /// All entities: the fall-through item, which has no `type`.
    Everybody,
    /// The JIDs that this entry matches, as in a block list.
    Jid(Jid),
    /// The members of this roster group.
    Group(String),
    /// The entities with this subscription state. `None` includes those not in the roster.
    Subscription(Subscription),
}

/// The classes of stanzas that rules distinguish.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Traffic {
    /// Incoming messages.
    Message,
    /// Incoming IQs.
    Iq,
    /// Incoming available and unavailable presence.
    PresenceIn,
    /// Outgoing available and unavailable presence.
    PresenceOut,
    /// Subscriptions, probes, and outgoing messages and IQs. Only a rule for all stanzas matches
    /// these.
    Other,
}

/// The lists of an account, ready for evaluation.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Privacy {
    /// Merged with the block list.
    pub lists: PrivacyLists,
    /// The members of the roster groups that rules name.
    groups: BTreeMap<String, BTreeSet<BareJid>>,
}

impl Privacy {
    /// Parses the stored item. Reads the roster only if a rule names a group.
    pub(super) async fn read(
        item: &[u8],
        store: &dyn Store,
        owner: AccountNumber,
        blocked: &[Jid],
    ) -> Result<Privacy, StoreError> {
        let mut lists: PrivacyLists = decode(item)?;
        lists.merge_block_list(blocked);
        let mut groups: BTreeMap<String, BTreeSet<BareJid>> = BTreeMap::new();
        for rule in lists.lists.values().flatten() {
            if let Subject::Group(name) = &rule.subject {
                groups.entry(name.clone()).or_default();
            }
        }
        if !groups.is_empty() {
            for item in store.roster(owner).await?.items {
                for name in &item.groups {
                    if let Some(members) = groups.get_mut(name) {
                        members.insert(item.contact.clone());
                    }
                }
            }
        }
        Ok(Privacy { lists, groups })
    }

    pub(super) fn uses_groups(&self) -> bool {
        !self.groups.is_empty()
    }

    pub(super) fn denies(
        &self,
        account: &AccountInfo,
        resource: Option<&str>,
        traffic: Traffic,
        peer: &Jid,
    ) -> bool {
        self.deciding_rule(account, resource, traffic, peer)
            .is_some_and(|rule| !rule.allow)
    }

    /// Like `denies`, but only if the deciding rule names a JID.
    pub(super) fn denies_by_jid(
        &self,
        account: &AccountInfo,
        resource: Option<&str>,
        traffic: Traffic,
        peer: &Jid,
    ) -> bool {
        self.deciding_rule(account, resource, traffic, peer)
            .is_some_and(|rule| !rule.allow && matches!(rule.subject, Subject::Jid(_)))
    }

    /// Section 2.2: the first matching rule decides, and a stanza that matches none is allowed.
    fn deciding_rule(
        &self,
        account: &AccountInfo,
        resource: Option<&str>,
        traffic: Traffic,
        peer: &Jid,
    ) -> Option<&Rule> {
        let is_own_server = peer.local().is_none() && peer.domain() == account.jid.domain();
        if is_own_server || peer.bare_str() == account.jid.as_str() {
            return None;
        }
        let rules = self.lists.lists.get(self.lists.name_in_use(resource)?)?;
        let bare = peer.bare();
        let subscription = account
            .contact(&bare)
            .map_or(Subscription::None, |contact| contact.subscription);
        let matches = |rule: &&Rule| match &rule.subject {
            Subject::Everybody => true,
            Subject::Jid(entry) => covers(entry, peer),
            Subject::Group(name) => self
                .groups
                .get(name)
                .is_some_and(|members| members.contains(&bare)),
            Subject::Subscription(wanted) => *wanted == subscription,
        };
        let applies = |rule: &&Rule| rule.traffic.is_empty() || rule.traffic.contains(&traffic);
        rules.iter().filter(applies).find(matches)
    }
}

impl PrivacyLists {
    /// The list that applies to a session, or with `None` to the account. An active list replaces
    /// the default list.
    pub fn name_in_use(&self, resource: Option<&str>) -> Option<&String> {
        resource
            .and_then(|resource| self.active.get(resource))
            .or(self.default.as_ref())
    }

    /// The block list that corresponds to the default list (XEP-0191 section 5).
    pub fn block_list(&self) -> BTreeSet<Jid> {
        let rules = self.default.as_ref().and_then(|name| self.lists.get(name));
        rules
            .into_iter()
            .flat_map(|rules| outright_blocks(rules))
            .flatten()
            .cloned()
            .collect()
    }

    /// Makes the default list block exactly these JIDs outright. New entries come first (XEP-0191
    /// section 5).
    pub fn merge_block_list(&mut self, blocked: &[Jid]) {
        if self.default.is_none() && !blocked.is_empty() {
            self.default = Some(self.unused_name());
        }
        let Some(name) = &self.default else { return };
        let rules = self.lists.entry(name.clone()).or_default();
        let blocked: BTreeSet<&Jid> = blocked.iter().collect();
        let mut missing = blocked.clone();
        let mut kept = Vec::new();
        for (rule, jid) in rules.iter().zip(outright_blocks(rules)) {
            if let Some(jid) = jid {
                missing.remove(jid);
            }
            if jid.is_none_or(|jid| blocked.contains(jid)) {
                kept.push(rule.clone());
            }
        }
        // Existing rules keep their numbers if there are enough free ones below them.
        let first = kept
            .first()
            .and_then(|rule| rule.order.checked_sub(missing.len() as u32));
        let renumbered = if first.is_some() {
            missing.len()
        } else {
            missing.len() + kept.len()
        };
        let deny = |jid: &Jid| Rule {
            order: 0,
            allow: false,
            subject: Subject::Jid(jid.clone()),
            traffic: Vec::new(),
        };
        *rules = missing.into_iter().map(deny).chain(kept).collect();
        for (offset, rule) in rules.iter_mut().take(renumbered).enumerate() {
            rule.order = first.unwrap_or(1) + offset as u32;
        }
    }

    fn unused_name(&self) -> String {
        let mut name = BLOCK_LIST_NAME.to_owned();
        let mut number = 1;
        while self.lists.contains_key(&name) {
            number += 1;
            name = format!("{BLOCK_LIST_NAME}-{number}");
        }
        name
    }
}

/// For each rule, the JID that it blocks outright: for all stanzas, and with no earlier rule that
/// could allow one of them. A block list cannot express exceptions, so the other rules are not part
/// of it.
fn outright_blocks(rules: &[Rule]) -> impl Iterator<Item = Option<&Jid>> {
    let mut allowed: Vec<&Subject> = Vec::new();
    rules.iter().map(move |rule| {
        if rule.allow {
            allowed.push(&rule.subject);
            return None;
        }
        let Subject::Jid(jid) = &rule.subject else {
            return None;
        };
        let may_overlap = |subject: &&Subject| match subject {
            // Without case folding, since this runs for each pair of rules.
            Subject::Jid(other) => {
                let overlap = |one: Option<&str>, two: Option<&str>| {
                    one.is_none() || two.is_none() || one == two
                };
                other.domain() == jid.domain()
                    && overlap(other.local(), jid.local())
                    && overlap(other.resource(), jid.resource())
            }
            Subject::Everybody | Subject::Group(_) | Subject::Subscription(_) => true,
        };
        (rule.traffic.is_empty() && !allowed.iter().any(may_overlap)).then_some(jid)
    })
}

impl Traffic {
    /// Classifies a stanza that the account receives.
    pub fn inbound(stanza: &Stanza) -> Traffic {
        match (stanza.kind, stanza.type_) {
            (Kind::Message, _) => Traffic::Message,
            (Kind::Iq, _) => Traffic::Iq,
            (Kind::Presence, Type::None | Type::Unavailable) => Traffic::PresenceIn,
            (Kind::Presence, _) => Traffic::Other,
        }
    }

    /// Classifies a stanza that the account sends.
    pub fn outbound(stanza: &Stanza) -> Traffic {
        match (stanza.kind, stanza.type_) {
            (Kind::Presence, Type::None | Type::Unavailable) => Traffic::PresenceOut,
            _ => Traffic::Other,
        }
    }
}
