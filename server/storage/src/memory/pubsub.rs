//! PubSub in the memory store.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use xmpp_core::{BareJid, Jid};

use super::MemoryStore;
use super::state::State;
use crate::pubsub::*;
use crate::routing::SettingItem;
use crate::{AccountNumber, Items, Rosters, SmallTables, StoreError, StoreFut, Users, WriteResult};

#[derive(Default)]
pub struct PubsubNodes {
    by_name: BTreeMap<(BareJid, String), Node>,
    last_number: u64,
}

#[derive(Clone)]
struct Node {
    at: NodeRef,
    counters: NodeCounters,
    config: StoredConfig,
    items: Vec<PubsubItem>,
    entities: BTreeMap<(Relation, Jid), Entity>,
}

impl PubsubStore for MemoryStore {
    fn find_nodes<'a>(
        &'a self,
        filter: NodeFilter<'a>,
        after: Option<&'a NodeRef>,
        limit: usize,
    ) -> StoreFut<'a, Vec<StoredNode>> {
        let order = |at: &NodeRef| {
            (
                if matches!(filter, NodeFilter::OfService(_)) {
                    0
                } else {
                    at.number
                },
                at.name.clone(),
            )
        };
        self.read(|state| {
            let all = state.pubsub.by_name.values();
            let mut found: Vec<_> = all
                .filter(|node| node.matches(filter) && Some(order(&node.at)) > after.map(order))
                .collect();
            found.sort_by_key(|node| order(&node.at));
            Ok(found.into_iter().take(limit).map(Node::stored).collect())
        })
    }

    fn find_items<'a>(&'a self, filter: ItemFilter<'a>) -> StoreFut<'a, Vec<PubsubItem>> {
        self.read(|state| {
            let mut items = state
                .pubsub
                .numbered(filter.node)
                .map_or_default(|node| node.items.clone());
            items.retain(|item| {
                item.sequence > filter.after
                    && item.sequence < filter.before
                    && item.published >= filter.since
                    && filter.ids.is_none_or(|ids| ids.contains(&item.id))
            });
            items.drain(
                ..if filter.newest {
                    items.len().saturating_sub(filter.limit as usize)
                } else {
                    0
                },
            );
            items.truncate(filter.limit as usize);
            items
                .iter_mut()
                .filter(|_| !filter.with_payloads)
                .for_each(|item| item.payload.clear());
            Ok(items)
        })
    }

    fn node_contents<'a>(
        &'a self,
        service: &'a BareJid,
        name: &'a str,
        max_bytes: u64,
        setting: Option<(AccountNumber, SettingItem)>,
    ) -> StoreFut<'a, NodeContents> {
        let read = self.read(|state| {
            let node = state
                .pubsub
                .by_name
                .get(&(service.clone(), name.to_owned()));
            let small = node.filter(|node| node.counters.bytes <= max_bytes);
            Ok(NodeContents {
                node: node.map(Node::stored),
                items: small.map(|node| node.items.clone()),
                setting: None,
            })
        });
        Box::pin(async move {
            let mut contents = read.await?;
            if let Some((owner, SettingItem { collection, key })) = setting {
                contents.setting = self.item(owner, collection, key).await?;
            }
            Ok(contents)
        })
    }

    fn count_items(&self, node: u64, since: Millis, before: u64) -> StoreFut<'_, u64> {
        Box::pin(async move {
            Ok(self
                .find_items(ItemFilter {
                    since,
                    before,
                    ..ItemFilter::all(node)
                })
                .await?
                .len() as u64)
        })
    }

    fn last_items<'a>(
        &'a self,
        services: &'a [BareJid],
        viewer: Option<&'a Jid>,
        limit: usize,
    ) -> StoreFut<'a, Vec<(StoredNode, PubsubItem)>> {
        if let Some(viewer) = viewer {
            return Box::pin(async move {
                let hidden = self.hidden_from(services, viewer).await?;
                let mut visible = services.to_vec();
                visible.retain(|jid| *jid == viewer.bare() || !hidden.contains(jid));
                self.last_items(&visible, None, limit).await
            });
        }
        self.read(|state| {
            let nodes = state
                .pubsub
                .by_name
                .values()
                .filter(|node| node.config.sends_last && services.contains(&node.at.service));
            let mut last: Vec<_> = nodes
                .filter_map(|node| Some((node.stored(), node.items.last()?.clone())))
                .take(limit)
                .collect();
            last.iter_mut()
                .filter(|(_, item)| item.bytes > SMALL_ITEM_BYTES)
                .for_each(|(_, item)| item.payload.clear());
            Ok(last)
        })
    }

    fn subscriptions<'a>(
        &'a self,
        node: u64,
        of: Option<&'a BareJid>,
    ) -> StoreFut<'a, Vec<(Jid, String)>> {
        self.read(|state| {
            let all = state
                .pubsub
                .numbered(node)
                .into_iter()
                .flat_map(|node| node.related(Relation::Subscription));
            Ok(all
                .filter(|(jid, _)| of.is_none_or(|of| *of == jid.bare()))
                .collect())
        })
    }

    fn hidden_from<'a>(
        &'a self,
        accounts: &'a [BareJid],
        viewer: &'a Jid,
    ) -> StoreFut<'a, Vec<BareJid>> {
        Box::pin(async move {
            let mut hidden = Vec::new();
            let forms = [viewer.as_str(), viewer.bare_str(), viewer.domain()];
            for jid in accounts {
                let owner = self
                    .account(jid)
                    .await?
                    .map_or(AccountNumber(0), |account| account.number);
                let roster = self.roster(owner).await?;
                let blocked = self.blocked(owner).await?;
                if !roster
                    .items
                    .iter()
                    .any(|item| item.contact == viewer.bare() && item.subscription.from())
                    || blocked.iter().any(|entry| forms.contains(&entry.as_str()))
                {
                    hidden.push(jid.clone());
                }
            }
            Ok(hidden)
        })
    }
}

impl State {
    pub(super) fn write_pubsub(&mut self, write: PubsubWrite) -> Result<WriteResult, StoreError> {
        let key = |at: &NodeRef| (at.service.clone(), at.name.clone());
        let before = write
            .changes
            .first()
            .map_or_default(|change| self.pubsub.usage(&change.at));
        let mut after = before;
        let mut nodes = Vec::new();
        let mut changed = Vec::new();
        for change in &write.changes {
            let mut node = match self.pubsub.by_name.get(&key(&change.at)) {
                Some(node) if node.at == change.at => node.clone(),
                None if change.at.number == 0
                    && change
                        .at
                        .account
                        .is_some_and(|account| self.owned(account).is_some()) =>
                {
                    after.nodes += 1;
                    self.pubsub.last_number += 1;
                    let (counters, config, items, entities) = Default::default();
                    Node {
                        at: NodeRef {
                            number: self.pubsub.last_number,
                            ..change.at.clone()
                        },
                        counters,
                        config,
                        items,
                        entities,
                    }
                }
                _ => return Err(change.stale()),
            };
            after.bytes -= node.counters.bytes;
            changed.push(node.apply(change)?);
            after.bytes += node.counters.bytes;
            nodes.push(node);
        }
        write.quota.check(before, after)?;
        for (change, node) in write.changes.iter().zip(nodes) {
            match change.removal {
                Removal::Node => self.pubsub.by_name.remove(&key(&node.at)),
                _ => self.pubsub.by_name.insert(key(&node.at), node),
            };
        }
        Ok(WriteResult::Nodes(changed))
    }
}

impl PubsubNodes {
    pub fn remove_all_of(&mut self, account: AccountNumber) {
        self.by_name
            .retain(|_, node| node.at.account != Some(account));
    }

    fn numbered(&self, number: u64) -> Option<&Node> {
        self.by_name.values().find(|node| node.at.number == number)
    }

    fn usage(&self, at: &NodeRef) -> PubsubUsage {
        let own = self.by_name.values().filter(|node| {
            node.at.number == at.number || at.account.is_some() && node.at.account == at.account
        });
        PubsubUsage {
            nodes: own.clone().count() as u64,
            bytes: own.map(|node| node.counters.bytes).sum(),
        }
    }
}

impl Node {
    fn apply(&mut self, change: &NodeChange) -> Result<ChangedNode, StoreError> {
        let ChangedNode { at, counters, .. } = change.advance(self.counters, 0)?;
        self.at = NodeRef {
            number: self.at.number,
            ..at
        };
        change
            .config
            .iter()
            .for_each(|config| self.config.clone_from(config));
        self.entities.extend(
            change
                .entities
                .iter()
                .map(|entity| ((entity.relation, entity.jid.clone()), entity.clone())),
        );
        self.entities
            .retain(|_, entity| entity.state.is_some() && change.removal < Removal::Contents);
        self.items.retain(|old| {
            change.removal == Removal::Nothing
                && !change.retract.contains(&old.id)
                && change.publish.iter().all(|new| new.id != old.id)
        });
        self.items.extend(change.numbered(counters));
        let evicted = self
            .items
            .drain(..self.items.len().saturating_sub(change.max_items as usize))
            .map(|item| item.id)
            .collect();
        self.counters = NodeCounters {
            items: self.items.len() as u64,
            subscribers: self.related(Relation::Subscription).count() as u64,
            bytes: self
                .items
                .iter()
                .map(|item| item.bytes)
                .chain(self.entities.values().map(Entity::bytes))
                .sum(),
            ..counters
        };
        Ok(ChangedNode {
            at: self.at.clone(),
            counters: self.counters,
            evicted,
        })
    }

    fn matches(&self, filter: NodeFilter) -> bool {
        match filter {
            NodeFilter::Named(service, name) => self.at.service == *service && self.at.name == name,
            NodeFilter::OfService(service) => self.at.service == *service,
            NodeFilter::OfAccount(account) => self.at.account == Some(account),
            NodeFilter::RelatedTo(bare) => self.entities.keys().any(|(_, jid)| jid.bare() == *bare),
            NodeFilter::RelatedToDomain(domain) => {
                self.entities.keys().any(|(_, jid)| jid.domain() == domain)
            }
            NodeFilter::Expiring => self.config.expires,
            NodeFilter::PublishedSince(time) => {
                self.items.iter().any(|item| item.published >= time)
            }
            NodeFilter::PublishedFor(time, services, jid) => {
                self.matches(NodeFilter::PublishedSince(time))
                    && (services.contains(&self.at.service)
                        || self.matches(NodeFilter::RelatedTo(jid)))
            }
        }
    }

    fn related(&self, relation: Relation) -> impl Iterator<Item = (Jid, String)> {
        self.entities
            .values()
            .filter(move |entity| entity.relation == relation)
            .filter_map(|entity| Some((entity.jid.clone(), entity.state.clone()?)))
    }

    fn stored(&self) -> StoredNode {
        let affiliations = self
            .related(Relation::Affiliation)
            .map(|(jid, state)| (jid.bare(), state))
            .collect();
        StoredNode {
            at: self.at.clone(),
            counters: self.counters,
            config: self.config.json.clone(),
            affiliations,
        }
    }
}
