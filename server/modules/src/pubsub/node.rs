//! Snapshots of PubSub nodes, and reading nodes and items from the store.

use std::collections::BTreeMap;
use std::sync::Arc;

use ahash::HashSet;
use meerkat_base::time::Millis;
use meerkat_config::Pubsub as Limits;
use meerkat_router::account_cache::AccountInfo;
use meerkat_storage::pubsub::*;
use meerkat_storage::{Store, StoreError};
use xmpp_core::{BareJid, Element, Jid, ns};

use super::access::{AccessModel, Affiliation, PublishModel, Rights};
use super::config::{Field, NEVER, NodeConfig, ON_PRESENCE};

const NODE_PAGE_SIZE: usize = 256;

/// Subscription states. A paused subscription has the `pubsub#deliver` option turned off.
pub(super) const SUBSCRIBED: &str = "subscribed";
pub(super) const PENDING: &str = "pending";
pub(super) const PAUSED: &str = "paused";

/// A snapshot of a PubSub node, without its items and subscriptions.
#[derive(Clone)]
pub struct Node {
    /// The node's service, name and number. The number is 0 until the node is stored.
    pub at: NodeRef,
    /// The node's counters when it was read.
    pub counters: NodeCounters,
    pub(super) config: Arc<NodeConfig>,
    /// Explicit affiliations. An account owns its PEP nodes without an entry here.
    pub(super) affiliations: Arc<BTreeMap<BareJid, Affiliation>>,
}

/// The data needed to evaluate a node's access model for any entity.
pub(super) struct AccessChecker<'a> {
    node: &'a Node,
    owner: Option<&'a AccountInfo>,
    default_rights: Rights,
    in_groups: HashSet<BareJid>,
}

/// A cursor over the nodes that match a filter, which reads them in pages.
pub struct NodeCursor<'a> {
    store: &'a dyn Store,
    filter: NodeFilter<'a>,
    /// The next page starts after this node. `None` starts at the beginning.
    pub after: Option<NodeRef>,
    page: std::vec::IntoIter<StoredNode>,
    is_last_page: bool,
}

impl Node {
    /// Reads a node by service and name. The result may be a redirect; see [`Node::exists`].
    pub async fn find(
        store: &dyn Store,
        service: &BareJid,
        name: &str,
    ) -> Result<Option<Node>, StoreError> {
        NodeCursor::of(store, NodeFilter::Named(service, name))
            .next()
            .await
    }

    pub(super) fn parse(
        StoredNode {
            at,
            counters,
            config,
            affiliations,
        }: StoredNode,
    ) -> Result<Node, StoreError> {
        let damaged = |reason| {
            StoreError::Corrupt(format!(
                "the configuration of the node {} of {}: {reason}",
                at.name, at.service
            ))
        };
        let config = Arc::new(serde_json::from_str(&config).map_err(damaged)?);
        let affiliations = affiliations
            .into_iter()
            .map(|(jid, word)| (jid, word.parse().unwrap_or(Affiliation::Outcast)));
        Ok(Node {
            at,
            counters,
            config,
            affiliations: Arc::new(affiliations.collect()),
        })
    }

    /// Returns whether this is a PEP node, which belongs to an account.
    pub fn is_personal(&self) -> bool {
        !self.at.service.is_domain()
    }

    /// Returns whether the node is stored and has not been deleted with a redirect.
    pub fn exists(&self) -> bool {
        self.at.number > 0 && self.config.redirect_uri.is_none()
    }

    /// Returns a JID's affiliation. An account is the owner of its PEP nodes.
    pub fn affiliation_of(&self, jid: &BareJid) -> Affiliation {
        if *jid == self.at.service {
            Affiliation::Owner
        } else {
            match self.affiliations.get(jid) {
                Some(affiliation) => *affiliation,
                None if self.bans_other_spelling_of(jid) => Affiliation::Outcast,
                None => Affiliation::None,
            }
        }
    }

    /// Returns whether another spelling of the JID is banned. A localpart that PRECIS rejects is
    /// not normalised, so a ban also covers its other spellings. Such a localpart is never ASCII.
    fn bans_other_spelling_of(&self, jid: &BareJid) -> bool {
        !jid.as_str().is_ascii()
            && self.affiliations.iter().any(|(other, affiliation)| {
                *affiliation == Affiliation::Outcast && other.is_alike(jid)
            })
    }

    /// Returns all affiliations, including the implicit owner of a PEP node.
    pub fn all_affiliations(&self) -> impl Iterator<Item = (&BareJid, Affiliation)> {
        let own = self
            .is_personal()
            .then_some((&self.at.service, Affiliation::Owner));
        own.into_iter().chain(
            self.affiliations
                .iter()
                .map(|(jid, affiliation)| (jid, *affiliation)),
        )
    }

    /// Returns the JIDs of all owners.
    pub fn owners(&self) -> impl Iterator<Item = &BareJid> {
        self.all_affiliations()
            .filter(|(_, affiliation)| *affiliation == Affiliation::Owner)
            .map(|(jid, _)| jid)
    }

    /// Returns each configuration field's name, without the `pubsub#` prefix, and value.
    pub fn options(&self) -> impl Iterator<Item = (&'static str, &str)> {
        Field::ALL
            .iter()
            .map(|field| (field.as_str(), self.config.text(*field)))
    }

    /// Returns the rights of an entity with no affiliation, roster entry or subscription.
    pub(super) fn default_rights(&self) -> Rights {
        Rights {
            access: self
                .config
                .text(Field::AccessModel)
                .parse()
                .unwrap_or(AccessModel::Whitelist),
            publish: self
                .config
                .text(Field::PublishModel)
                .parse()
                .unwrap_or(PublishModel::Publishers),
            affiliation: Affiliation::None,
            sees_presence: false,
            is_in_groups: false,
            is_subscribed: false,
        }
    }

    pub(super) async fn access_checker<'a>(
        &'a self,
        owner: Option<&'a AccountInfo>,
        store: &dyn Store,
    ) -> Result<AccessChecker<'a>, StoreError> {
        let default_rights = self.default_rights();
        let mut in_groups = HashSet::default();
        if let Some(owner) = owner.filter(|_| default_rights.access == AccessModel::Roster) {
            let is_allowed = |group: &String| {
                self.config
                    .text(Field::RosterGroups)
                    .lines()
                    .any(|allowed| allowed == group)
            };
            let contacts = store.roster(owner.number).await?.items.into_iter();
            in_groups.extend(
                contacts
                    .filter(|item| item.groups.iter().any(is_allowed))
                    .map(|item| item.contact),
            );
        }
        Ok(AccessChecker {
            node: self,
            owner,
            default_rights,
            in_groups,
        })
    }

    /// Returns an entity's rights. Queries the store only if the result depends on it.
    pub(super) async fn rights_of(
        &self,
        jid: &Jid,
        owner: Option<&AccountInfo>,
        store: &dyn Store,
    ) -> Result<Rights, StoreError> {
        let mut rights = self
            .access_checker(owner.filter(|owner| owner.jid != jid.bare()), store)
            .await?
            .rights_of(jid, false);
        if !rights.may_moderate()
            && (rights.access == AccessModel::Authorize
                || rights.publish == PublishModel::Subscribers)
        {
            let own = store
                .pubsub()
                .subscriptions(self.at.number, Some(&jid.bare()))
                .await?;
            rights.is_subscribed = own.iter().any(|(_, state)| state != PENDING);
        }
        Ok(rights)
    }

    /// Returns how many items the node stores. A non-persistent node still stores the last item if
    /// it must send it (XEP-0060 section 6.5.5).
    pub(super) fn max_items(&self) -> u64 {
        if self.config.is_set(Field::PersistItems) {
            self.config.number(Field::MaxItems)
        } else {
            (self.config.text(Field::SendLast) != NEVER).into()
        }
    }

    /// Returns an empty change, which only creates the node if it is new.
    pub(super) fn change(&self, limits: &Limits) -> NodeChange {
        let mut change = NodeChange::of(
            self.at.clone(),
            self.max_items().min(limits.items_per_node.into()),
        );
        if self.at.number == 0 {
            change.config = Some(self.stored_config());
            change.entities = self
                .affiliations
                .iter()
                .map(|(jid, affiliation)| affiliate(jid, *affiliation))
                .collect();
        }
        change
    }

    pub(super) fn configure(&mut self, config: NodeConfig, limits: &Limits) -> NodeChange {
        self.config = Arc::new(config);
        NodeChange {
            config: Some(self.stored_config()),
            ..self.change(limits)
        }
    }

    /// Returns whether the account's last items include this node. The avatar hash in presence is
    /// also taken from them.
    pub(super) fn is_in_last_items(&self) -> bool {
        self.config.text(Field::SendLast) == ON_PRESENCE || self.at.name == ns::AVATAR_METADATA
    }

    fn stored_config(&self) -> StoredConfig {
        StoredConfig {
            json: serde_json::to_string(&*self.config).expect("its keys are strings"),
            sends_last: self.is_in_last_items(),
            expires: self.config.number(Field::ItemExpire) < u64::MAX,
        }
    }

    /// Returns a filter for the items that have not expired.
    pub fn items(&self, now: Millis) -> ItemFilter<'static> {
        let since = now.saturating_sub(self.config.number(Field::ItemExpire).saturating_mul(1_000));
        ItemFilter {
            since,
            ..ItemFilter::all(self.at.number)
        }
    }

    pub(super) async fn last_item(
        &self,
        now: Millis,
        store: &dyn Store,
    ) -> Result<Option<PubsubItem>, StoreError> {
        Ok(store
            .pubsub()
            .find_items(ItemFilter {
                newest: true,
                limit: 1,
                ..self.items(now)
            })
            .await?
            .pop())
    }

    /// Reads as many items as fit in `bytes`, and at least one. Also returns whether the size limit
    /// cut the result short.
    pub async fn read_items(
        &self,
        mut filter: ItemFilter<'_>,
        bytes: u64,
        store: &dyn Store,
    ) -> Result<(Vec<PubsubItem>, bool), StoreError> {
        let mut is_cut = false;
        if self.counters.bytes > bytes && filter.limit > 1 {
            let mut heads = store
                .pubsub()
                .find_items(ItemFilter {
                    with_payloads: false,
                    ..filter
                })
                .await?;
            if filter.newest {
                heads.reverse();
            }
            let fitting = heads
                .iter()
                .scan(bytes, |left, item| {
                    left.checked_sub(item.bytes).map(|rest| *left = rest)
                })
                .count()
                .max(1);
            filter.limit = fitting as u64;
            is_cut = fitting < heads.len();
        }
        Ok((store.pubsub().find_items(filter).await?, is_cut))
    }

    pub(super) fn item_element(&self, item: &PubsubItem, namespace: &str) -> Element {
        let shows_publisher = match self.config.text(Field::ItemReply) {
            "owner" => self.is_personal() && item.publisher != self.at.service.as_str(),
            model => model == "publisher",
        };
        let has_payload = namespace == ns::PUBSUB || self.config.is_set(Field::DeliverPayloads);
        Element::new("item", namespace)
            .attr("id", &item.id)
            .attr_opt("publisher", shows_publisher.then_some(&item.publisher))
            .children(has_payload.then(|| payload_of(item)).flatten())
    }

    /// Returns the approximate memory use in bytes.
    pub(super) fn estimated_size(&self) -> usize {
        let texts = self
            .options()
            .map(|(_, value)| value.len())
            .chain(self.affiliations.keys().map(|jid| jid.as_str().len() + 64));
        1_024 + self.at.name.len() + texts.sum::<usize>()
    }
}

impl AccessChecker<'_> {
    pub fn rights_of(&self, jid: &Jid, is_subscribed: bool) -> Rights {
        self.rights(
            jid,
            self.owner
                .is_some_and(|owner| owner.shows_presence_to(&jid.bare())),
            is_subscribed,
        )
    }

    pub fn rights(&self, jid: &Jid, sees_presence: bool, is_subscribed: bool) -> Rights {
        let bare = jid.bare();
        let is_blocked = self.owner.is_some_and(|owner| owner.blocks(jid));
        let affiliation = if is_blocked {
            Affiliation::Outcast
        } else {
            self.node.affiliation_of(&bare)
        };
        Rights {
            affiliation,
            sees_presence,
            is_in_groups: self.in_groups.contains(&bare),
            is_subscribed,
            ..self.default_rights
        }
    }
}

impl<'a> NodeCursor<'a> {
    /// Creates a cursor before the first node that matches `filter`.
    pub fn of(store: &'a dyn Store, filter: NodeFilter<'a>) -> NodeCursor<'a> {
        NodeCursor {
            store,
            filter,
            after: None,
            page: Default::default(),
            is_last_page: false,
        }
    }

    /// Returns the next node, or `None` after the last.
    pub async fn next(&mut self) -> Result<Option<Node>, StoreError> {
        if self.page.len() == 0 && !self.is_last_page {
            let page = self
                .store
                .pubsub()
                .find_nodes(self.filter, self.after.as_ref(), NODE_PAGE_SIZE)
                .await?;
            self.after = page.last().map(|node| node.at.clone());
            self.is_last_page = page.len() < NODE_PAGE_SIZE;
            self.page = page.into_iter();
        }
        self.page.next().map(Node::parse).transpose()
    }
}

pub(super) fn payload_of(item: &PubsubItem) -> Option<Element> {
    Element::parse_trusted(&item.payload).ok()
}

pub(super) fn affiliate(jid: &BareJid, affiliation: Affiliation) -> Entity {
    Entity {
        relation: Relation::Affiliation,
        jid: jid.jid(),
        state: (affiliation != Affiliation::None).then(|| affiliation.to_string()),
    }
}

pub(super) fn subscriber(jid: &Jid, state: Option<&str>) -> Entity {
    Entity {
        relation: Relation::Subscription,
        jid: jid.clone(),
        state: state.map(str::to_owned),
    }
}
