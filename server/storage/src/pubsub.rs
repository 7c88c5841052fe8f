//! Storage of PubSub nodes (XEP-0060). The store counts, orders and compares versions. It does not
//! enforce access models.

use bytes::Bytes;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Jid};

use crate::routing::SettingItem;
use crate::wrapper::store_trait;
use crate::{AccountNumber, Store, StoreError, StoreFut, StoreLimit};

/// The fixed cost of a row in the quota, in addition to the length of its strings.
const ROW_BYTES: usize = 64;
/// The largest item whose payload [`PubsubStore::last_items`] includes.
pub const SMALL_ITEM_BYTES: u64 = 4_096;

/// A reference to a node at one version of its configuration and affiliations.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct NodeRef {
    /// The JID of the account (for PEP) or of the PubSub service.
    pub service: BareJid,
    /// The node's name within the service.
    pub name: String,
    /// The node's internal id, which is never reused. 0 if the node has not been created yet.
    pub number: u64,
    /// The version of the configuration and affiliations.
    pub version: u64,
    /// The account whose quota the node counts towards. The node is deleted with this account.
    pub account: Option<AccountNumber>,
}

/// The sequence numbers and sizes of a node.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct NodeCounters {
    /// Increases by one for each change, and by one more for each item that the change publishes.
    pub sequence: u64,
    /// The `sequence` of the last change to the subscriptions.
    pub audience: u64,
    /// The number of items.
    pub items: u64,
    /// The number of subscriptions.
    pub subscribers: u64,
    /// The size of the items, affiliations and subscriptions, as counted in the quota.
    pub bytes: u64,
}

/// A node as read from the store, without its items and subscriptions.
#[derive(Debug, Clone, PartialEq)]
pub struct StoredNode {
    /// The node's identity and version.
    pub at: NodeRef,
    /// The node's sequence numbers and sizes.
    pub counters: NodeCounters,
    /// The configuration as JSON.
    pub config: String,
    /// Each affiliated JID with its affiliation.
    pub affiliations: Vec<(BareJid, String)>,
}

/// A node's configuration, with the flags that the store needs for queries.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct StoredConfig {
    /// The configuration as JSON, opaque to the store.
    pub json: String,
    /// True if [`PubsubStore::last_items`] should include the node.
    pub sends_last: bool,
    /// True if [`NodeFilter::Expiring`] should match the node.
    pub expires: bool,
}

/// A published item.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct PubsubItem {
    /// The item id, unique within its node.
    pub id: String,
    /// The position in the node's history, assigned by the store.
    pub sequence: u64,
    /// The time of publication.
    pub published: Millis,
    /// The JID of the publisher.
    pub publisher: String,
    /// The size that counts towards the quota.
    pub bytes: u64,
    /// One serialized element, or empty.
    pub payload: Bytes,
}

/// The type of an [`Entity`] record.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Relation {
    /// An affiliation, such as owner or publisher.
    Affiliation,
    /// A subscription to notifications.
    Subscription,
}

/// An affiliation or a subscription of one JID.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Entity {
    /// The type of the record.
    pub relation: Relation,
    /// The affiliated or subscribed JID.
    pub jid: Jid,
    /// The affiliation or subscription state. In a change, `None` removes the record.
    pub state: Option<String>,
}

/// The extent of the deletion in a [`NodeChange`]. Each variant includes the previous ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Serialize, Deserialize)]
pub enum Removal {
    /// No bulk deletion.
    Nothing,
    /// All items.
    Items,
    /// All items, affiliations and subscriptions.
    Contents,
    /// The node itself.
    Node,
}

/// A change to one node. It must not list an item id or entity twice, or list any together with a
/// `removal`.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct NodeChange {
    /// The node, at the version from which the change was computed.
    pub at: NodeRef,
    /// The sequence that the node must still have, if the change was computed from its items.
    pub expected_sequence: Option<u64>,
    /// The new configuration, if it changes.
    pub config: Option<StoredConfig>,
    /// Detaches the node from its account, so that it survives the account's deletion.
    pub leaves_account: bool,
    /// The bulk deletion to perform.
    pub removal: Removal,
    /// The affiliations and subscriptions to set or remove.
    pub entities: Vec<Entity>,
    /// The ids of the items to delete.
    pub retract: Vec<String>,
    /// The items to publish. Each replaces any item with the same id.
    pub publish: Vec<PubsubItem>,
    /// The number of items to keep; older ones are evicted. Must be at least the length of
    /// `publish`.
    pub max_items: u64,
}

/// An atomic change to distinct nodes of one account.
///
/// Fails with `Conflict` if a node is not in the state that its change expects, and with `Full` if
/// the account would exceed its quota.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct PubsubWrite {
    /// One change per node.
    pub changes: Vec<NodeChange>,
    /// The account's quota.
    pub quota: PubsubUsage,
}

/// The PubSub usage of an account, or its quota.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub struct PubsubUsage {
    /// The number of nodes.
    pub nodes: u64,
    /// The total size of the nodes in bytes.
    pub bytes: u64,
}

/// The state of a node after a change.
#[derive(Debug, Clone, PartialEq)]
pub struct ChangedNode {
    /// The node's identity and new version.
    pub at: NodeRef,
    /// The new sequence numbers and sizes.
    pub counters: NodeCounters,
    /// The ids of the items evicted because of `max_items`.
    pub evicted: Vec<String>,
}

/// The condition of a node query.
#[derive(Clone, Copy)]
pub enum NodeFilter<'a> {
    /// The node with this service and name.
    Named(&'a BareJid, &'a str),
    /// The nodes of a service, ordered by name. All other filters order by node number.
    OfService(&'a BareJid),
    /// The nodes that count towards this account's quota.
    OfAccount(AccountNumber),
    /// Nodes with an affiliation or subscription of this JID or one of its resources.
    RelatedTo(&'a BareJid),
    /// Nodes with an affiliation or subscription of this domain or one of its JIDs. No index covers
    /// this condition.
    RelatedToDomain(&'a str),
    /// Nodes that have [`StoredConfig::expires`] set.
    Expiring,
    /// Nodes with an item published at or after this time.
    PublishedSince(Millis),
    /// Like `PublishedSince`, but only nodes that belong to one of these services or are related to
    /// this JID.
    PublishedFor(Millis, &'a [BareJid], &'a BareJid),
}

/// The conditions of an item query. An item must meet all of them.
#[derive(Clone, Copy)]
pub struct ItemFilter<'a> {
    /// The number of the node.
    pub node: u64,
    /// If set, matches only these item ids.
    pub ids: Option<&'a [String]>,
    /// Matches items with a greater sequence.
    pub after: u64,
    /// Matches items with a smaller sequence.
    pub before: u64,
    /// Matches items published at or after this time.
    pub since: Millis,
    /// If true, `limit` selects the newest matches instead of the oldest.
    pub newest: bool,
    /// The maximum number of items.
    pub limit: u64,
    /// If false, the items are returned with empty payloads.
    pub with_payloads: bool,
}

/// The result of [`PubsubStore::node_contents`].
#[derive(Debug, Clone, Default, PartialEq)]
pub struct NodeContents {
    /// The node, if it exists.
    pub node: Option<StoredNode>,
    /// All of its items, oldest first. `None` if the node is missing or too large.
    pub items: Option<Vec<PubsubItem>>,
    /// The value of the account's setting, if it was requested and exists.
    pub setting: Option<Bytes>,
}

store_trait! {
    /// Read access to PubSub nodes, items and subscriptions.
    #[wrapper(WrapPubsubStore, Store, pubsub)]
    pub trait PubsubStore {
        /// Returns up to `limit` matching nodes. `after` is the last node of the previous page.
        #[forward(Tables)]
        fn find_nodes<'a>(
            &'a self,
            filter: NodeFilter<'a>,
            after: Option<&'a NodeRef>,
            limit: usize,
        ) -> StoreFut<'a, Vec<StoredNode>>;
        /// Returns the matching items, oldest first.
        #[forward(Tables)]
        fn find_items<'a>(&'a self, filter: ItemFilter<'a>) -> StoreFut<'a, Vec<PubsubItem>>;
        /// Reads a node, its items if it has at most `max_bytes`, and a setting of an account, all in
        /// one statement.
        #[forward(Tables)]
        fn node_contents<'a>(
            &'a self,
            service: &'a BareJid,
            name: &'a str,
            max_bytes: u64,
            setting: Option<(AccountNumber, SettingItem)>,
        ) -> StoreFut<'a, NodeContents>;
        /// Counts the items published at or after `since` whose sequence is less than `before`.
        #[forward(Tables)]
        fn count_items(&self, node: u64, since: Millis, before: u64) -> StoreFut<'_, u64>;
        /// Returns the newest item of each node of these services that has [`StoredConfig::sends_last`]
        /// set. With a `viewer`, omits the other accounts that are [`PubsubStore::hidden_from`] it.
        #[forward(Tables)]
        fn last_items<'a>(
            &'a self,
            services: &'a [BareJid],
            viewer: Option<&'a Jid>,
            limit: usize,
        ) -> StoreFut<'a, Vec<(StoredNode, PubsubItem)>>;
        /// Returns a node's subscriptions with their states, ordered by JID. If `of` is set, returns
        /// only those of that JID and its resources.
        #[forward(Tables)]
        fn subscriptions<'a>(
            &'a self,
            node: u64,
            of: Option<&'a BareJid>,
        ) -> StoreFut<'a, Vec<(Jid, String)>>;
        /// Returns those of `accounts` that block `viewer` or do not share their presence with it.
        #[forward(Tables)]
        fn hidden_from<'a>(
            &'a self,
            accounts: &'a [BareJid],
            viewer: &'a Jid,
        ) -> StoreFut<'a, Vec<BareJid>>;
    }
}

impl NodeRef {
    /// Creates a reference to a node that has not been created yet.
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
    /// Creates an item and computes its size. The store assigns the sequence.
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
    /// Returns the size that counts towards the quota.
    pub fn bytes(&self) -> u64 {
        (ROW_BYTES + self.jid.as_str().len()) as u64
    }
}

impl NodeChange {
    /// Creates an empty change for a node.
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

    /// Returns the item if the change does nothing but publish it to an existing node.
    pub fn only_item(&self) -> Option<&PubsubItem> {
        let NodeChange {
            at,
            expected_sequence: None,
            config: None,
            leaves_account: false,
            removal: Removal::Nothing,
            entities,
            retract,
            publish,
            max_items: _,
        } = self
        else {
            return None;
        };
        match (at.number, &entities[..], &retract[..], &publish[..]) {
            (1.., [], [], [item]) => Some(item),
            _ => None,
        }
    }

    /// Returns true if the change affects any record of this type.
    pub fn changes(&self, relation: Relation) -> bool {
        self.removal >= Removal::Contents
            || self
                .entities
                .iter()
                .any(|entity| entity.relation == relation)
    }

    /// Returns the `Conflict` error for a node that was modified concurrently.
    pub fn stale(&self) -> StoreError {
        StoreError::Conflict(format!(
            "the node {} of {} has changed",
            self.at.name, self.at.service
        ))
    }

    /// Computes the node's state after this change, except for its row counts. The sequence and
    /// version continue above the database's generation (delivery: unique-identifiers).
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

    /// Returns the items to publish, with their sequences assigned.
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
    /// Checks a change in usage against this quota. An account that is over a lowered quota may
    /// still replace and delete data.
    pub fn check(self, before: PubsubUsage, after: PubsubUsage) -> Result<(), StoreError> {
        if after.nodes > before.nodes.max(self.nodes) {
            return Err(StoreError::Full(StoreLimit::PubsubNodes(self.nodes)));
        }
        if after.bytes > before.bytes.max(self.bytes) {
            return Err(StoreError::Full(StoreLimit::PubsubBytes(self.bytes)));
        }
        Ok(())
    }
}

impl ItemFilter<'_> {
    /// The value of `before` or `limit` that means "unlimited". It fits in a signed SQL integer.
    pub const END: u64 = i64::MAX as u64;

    /// Returns a filter that matches all items of a node, with payloads.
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
