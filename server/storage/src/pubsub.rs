//! PubSub nodes in a store (XEP-0060). A store counts, orders and compares versions; it knows no access model.

use bytes::Bytes;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Jid};

use crate::{AccountNumber, StoreError, StoreFut};

/// The weight of a row in the quota, besides its texts.
const ROW_BYTES: usize = 64;
/// [`PubsubStore::last_items`] leaves out the payload of a larger item.
pub const SMALL_ITEM_BYTES: u64 = 4_096;

/// One state of a node's configuration and affiliations.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct NodeRef {
    /// An account's address, or a service's.
    pub service: BareJid,
    pub name: String,
    /// Never given twice. 0: the node is still to be made.
    pub number: u64,
    pub version: u64,
    /// The account in whose quota it counts, and with which it is removed.
    pub account: Option<AccountNumber>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct NodeCounters {
    /// Rises by one with each change, and then by one with each item of that.
    pub sequence: u64,
    /// The `sequence` of the last change of subscriptions.
    pub audience: u64,
    pub items: u64,
    pub subscribers: u64,
    pub bytes: u64,
}

#[derive(Debug, Clone, PartialEq)]
pub struct StoredNode {
    pub at: NodeRef,
    pub counters: NodeCounters,
    pub config: String,
    pub affiliations: Vec<(BareJid, String)>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct StoredConfig {
    pub json: String,
    /// [`PubsubStore::last_items`] is to find the node.
    pub sends_last: bool,
    /// [`NodeFilter::Expiring`] is to find it.
    pub expires: bool,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct PubsubItem {
    pub id: String,
    /// The store gives it.
    pub sequence: u64,
    pub published: Millis,
    pub publisher: String,
    /// Its weight in the quota.
    pub bytes: u64,
    /// One element, or nothing.
    pub payload: Bytes,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Relation {
    Affiliation,
    Subscription,
}

/// An affiliation or a subscription. A change without a state removes it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Entity {
    pub relation: Relation,
    pub jid: Jid,
    pub state: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Serialize, Deserialize)]
pub enum Removal {
    Nothing,
    Items,
    /// Affiliations and subscriptions too.
    Contents,
    Node,
}

/// No id and no entity is named twice, and none beside a removal.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct NodeChange {
    pub at: NodeRef,
    /// For a change that was computed from the items as they were then.
    pub expected_sequence: Option<u64>,
    pub config: Option<StoredConfig>,
    /// The node is to outlive its account, which is about to be removed.
    pub leaves_account: bool,
    pub removal: Removal,
    pub entities: Vec<Entity>,
    pub retract: Vec<String>,
    pub publish: Vec<PubsubItem>,
    /// The oldest beyond so many are evicted. It is not less than are published.
    pub max_items: u64,
}

/// Changes of different nodes of one account, all or none. `Conflict`: a node is not as the change names it. `Full`: the
/// account would grow beyond its quota.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct PubsubWrite {
    pub changes: Vec<NodeChange>,
    pub quota: PubsubUsage,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub struct PubsubUsage {
    pub nodes: u64,
    pub bytes: u64,
}

#[derive(Debug, Clone, PartialEq)]
pub struct ChangedNode {
    pub at: NodeRef,
    pub counters: NodeCounters,
    pub evicted: Vec<String>,
}

#[derive(Clone, Copy)]
pub enum NodeFilter<'a> {
    Named(&'a BareJid, &'a str),
    /// In the order of names. All others come in the order of numbers.
    OfService(&'a BareJid),
    OfAccount(AccountNumber),
    /// With an affiliation or a subscription of this address or one of its resources.
    RelatedTo(&'a BareJid),
    Expiring,
    /// With an item of this time or later.
    PublishedSince(Millis),
    /// The same among those of these services, and those that are related to the address.
    PublishedFor(Millis, &'a [BareJid], &'a BareJid),
}

#[derive(Clone, Copy)]
pub struct ItemFilter<'a> {
    pub node: u64,
    pub ids: Option<&'a [String]>,
    /// Sequences.
    pub after: u64,
    pub before: u64,
    pub since: Millis,
    /// The limit takes the newest.
    pub newest: bool,
    pub limit: u64,
    pub with_payloads: bool,
}

pub trait PubsubStore: Send + Sync {
    /// `after` is the last one of the page before.
    fn find_nodes<'a>(
        &'a self,
        filter: NodeFilter<'a>,
        after: Option<&'a NodeRef>,
        limit: usize,
    ) -> StoreFut<'a, Vec<StoredNode>>;
    /// Oldest first.
    fn find_items<'a>(&'a self, filter: ItemFilter<'a>) -> StoreFut<'a, Vec<PubsubItem>>;
    /// Of this time or later, and before this sequence.
    fn count_items(&self, node: u64, since: Millis, before: u64) -> StoreFut<'_, u64>;
    /// The newest item of each node of these services that sends it.
    fn last_items<'a>(
        &'a self,
        services: &'a [BareJid],
        limit: usize,
    ) -> StoreFut<'a, Vec<(StoredNode, PubsubItem)>>;
    /// All, or those of an address and its resources, each with its state. In the order of addresses.
    fn subscriptions<'a>(
        &'a self,
        node: u64,
        of: Option<&'a BareJid>,
    ) -> StoreFut<'a, Vec<(Jid, String)>>;
    /// Those of these accounts that do not show the viewer their presence, or block it.
    fn hidden_from<'a>(
        &'a self,
        accounts: &'a [BareJid],
        viewer: &'a Jid,
    ) -> StoreFut<'a, Vec<BareJid>>;
}

impl NodeRef {
    pub fn new(service: &BareJid, name: &str, account: Option<AccountNumber>) -> NodeRef {
        NodeRef {
            service: service.clone(),
            name: name.to_owned(),
            number: 0,
            version: 0,
            account,
        }
    }
}

impl PubsubItem {
    pub fn new(id: String, publisher: &str, payload: Bytes, published: Millis) -> PubsubItem {
        let bytes = (ROW_BYTES + id.len() + publisher.len() + payload.len()) as u64;
        PubsubItem {
            id,
            sequence: 0,
            published,
            publisher: publisher.to_owned(),
            bytes,
            payload,
        }
    }
}

impl Entity {
    pub fn bytes(&self) -> u64 {
        (ROW_BYTES + self.jid.as_str().len()) as u64
    }
}

impl NodeChange {
    /// It changes nothing yet.
    pub fn of(at: NodeRef, max_items: u64) -> NodeChange {
        let (expected_sequence, config, leaves_account, entities, retract, publish) =
            Default::default();
        NodeChange {
            at,
            expected_sequence,
            config,
            leaves_account,
            removal: Removal::Nothing,
            entities,
            retract,
            publish,
            max_items,
        }
    }

    pub fn changes(&self, relation: Relation) -> bool {
        self.removal >= Removal::Contents
            || self
                .entities
                .iter()
                .any(|entity| entity.relation == relation)
    }

    pub fn stale(&self) -> StoreError {
        StoreError::Conflict(format!(
            "the node {} of {} has changed",
            self.at.name, self.at.service
        ))
    }

    /// The node behind this change, but for the counts of its rows. Sequence and version continue above the database's
    /// generation (delivery: unique-identifiers).
    pub fn advance(
        &self,
        before: NodeCounters,
        generation: u64,
    ) -> Result<ChangedNode, StoreError> {
        if self
            .expected_sequence
            .is_some_and(|expected| expected != before.sequence)
        {
            return Err(self.stale());
        }
        let is_new_version =
            self.config.is_some() || self.leaves_account || self.changes(Relation::Affiliation);
        let sequence = before.sequence.max(generation) + 1 + self.publish.len() as u64;
        let audience = if self.changes(Relation::Subscription) {
            sequence
        } else {
            before.audience
        };
        let at = NodeRef {
            version: if is_new_version {
                self.at.version.max(generation) + 1
            } else {
                self.at.version
            },
            account: self.at.account.filter(|_| !self.leaves_account),
            ..self.at.clone()
        };
        Ok(ChangedNode {
            at,
            counters: NodeCounters {
                sequence,
                audience,
                ..before
            },
            evicted: Vec::new(),
        })
    }

    /// The published items with their sequences.
    pub fn numbered(&self, after: NodeCounters) -> impl Iterator<Item = PubsubItem> {
        let first = after.sequence + 1 - self.publish.len() as u64;
        self.publish
            .iter()
            .zip(first..)
            .map(|(item, sequence)| PubsubItem {
                sequence,
                ..item.clone()
            })
    }
}

impl PubsubUsage {
    /// An account above a quota that was lowered may still replace and remove.
    pub fn check(self, before: PubsubUsage, after: PubsubUsage) -> Result<(), StoreError> {
        match (
            after.nodes > before.nodes.max(self.nodes),
            after.bytes > before.bytes.max(self.bytes),
        ) {
            (true, _) => Err(self.too_many_nodes()),
            (_, true) => Err(self.too_many_bytes()),
            _ => Ok(()),
        }
    }

    pub fn too_many_nodes(self) -> StoreError {
        StoreError::Full(format!("an account has at most {} nodes", self.nodes))
    }

    pub fn too_many_bytes(self) -> StoreError {
        StoreError::Full(format!(
            "the nodes of an account hold at most {} bytes",
            self.bytes
        ))
    }
}

impl ItemFilter<'_> {
    pub const END: u64 = i64::MAX as u64;

    pub fn all(node: u64) -> Self {
        ItemFilter {
            node,
            ids: None,
            after: 0,
            before: Self::END,
            since: 0,
            newest: false,
            limit: Self::END,
            with_payloads: true,
        }
    }
}
