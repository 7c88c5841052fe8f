//! Retrieving items (section 6.5), with paging (XEP-0059).
//!
//! Page boundaries are sequence numbers, which stay valid after retractions. They are written as
//! `@17`, because an item ID is also accepted as a boundary and may be numeric.

use meerkat_services::archive::rsm::{self, Page};
use meerkat_storage::pubsub::{ItemFilter, NodeContents, PubsubItem};
use meerkat_storage::routing::SettingItem;
use xmpp_core::{Element, Jid, StanzaError, forms, ns};

use super::{Request, name_in, store_error};
use crate::pubsub::node::Node;
use crate::pubsub::unsupported;
use crate::pubsub::views::legacy_location;

/// Maximum number of items per page. More would not fit in a reply.
const PAGE_ITEMS: usize = 10_000;
/// Maximum size of a node whose items are read together with it. They fit in one page.
const CONTENTS_BYTES: u64 = 128 << 10;

impl Request {
    /// Reads a PEP node with its items and its legacy value, which is all that the usual request
    /// needs. Returns `None` if the request needs separate reads, or a conversion first.
    pub(super) async fn read_contents(
        &self,
        items: &Element,
        query: &Element,
    ) -> Result<Option<Box<NodeContents>>, StanzaError> {
        let name = name_in(items)?;
        let Some(owner) = &self.owner else {
            return Ok(None);
        };
        // The time of the read must not reveal a closed node (delivery: no-account-probing).
        let is_stranger = !owner.shows_presence_to(&self.from.bare()) || owner.blocks(&self.from);
        let is_partial = items.elements().next().is_some() || query.find("set", ns::RSM).is_some();
        if is_stranger || is_partial || name == ns::BOOKMARKS_LEGACY {
            return Ok(None);
        }
        let legacy = legacy_location(name);
        let setting =
            legacy.map(|(collection, key)| (owner.number, SettingItem { collection, key }));
        let max_bytes = self.answer_bytes().min(CONTENTS_BYTES);
        self.begin_position_fetch(name);
        let store = self.router.store().pubsub();
        let contents = store
            .node_contents(&self.service, name, max_bytes, setting)
            .await;
        let contents = contents.map_err(store_error)?;
        self.finish_position_fetch(name, &contents);
        let is_converted = legacy
            .zip(contents.setting.as_deref())
            .is_none_or(|(location, value)| self.is_converted(location, value));
        Ok(is_converted.then(|| Box::new(contents)))
    }

    pub(super) async fn items(
        &mut self,
        items: &Element,
        query: &Element,
        contents: Option<Box<NodeContents>>,
    ) -> Result<Element, StanzaError> {
        let (node, all) = match contents {
            Some(contents) => {
                let node = contents.node.map(Node::parse).transpose();
                (node.map_err(store_error)?, contents.items)
            }
            None => (self.find(name_in(items)?).await?, None),
        };
        let (node, rights) = self.with_rights(node).await?;
        rights.check_read()?;
        // A client that fetches its read positions goes on to publish some.
        let cache = &self.pubsub.cache;
        if node.at.name == ns::DISPLAYED && cache.node(&self.service, ns::DISPLAYED).is_none() {
            cache.put_node(&node);
        }
        if node.max_items() == 0 {
            return Err(unsupported("persistent-items"));
        }
        let ids: Vec<String> = items
            .elements()
            .filter_map(|item| item.attribute("id"))
            .map(str::to_owned)
            .collect();
        let mut filter = ItemFilter {
            ids: (!ids.is_empty()).then_some(&ids),
            ..node.items(self.time)
        };
        if let Some(max) = items.attribute("max_items") {
            filter.limit = max
                .trim()
                .parse()
                .map_err(|_| forms::unreadable("max_items"))?;
        }
        let (found, set) = match all {
            Some(mut all) => {
                all.retain(|item| item.published >= filter.since);
                let surplus = (all.len() as u64).saturating_sub(filter.limit);
                (all.split_off(surplus as usize), None)
            }
            None => self.page_of_items(&node, filter, query).await?,
        };
        let reader = if self.router.is_served(self.from.domain()) {
            let account = self.router.accounts().find(&self.from.bare()).get().await;
            account.map_err(store_error)?
        } else {
            None
        };
        let mut shown: Vec<Element> = found
            .iter()
            .map(|item| node.item_element(item, ns::PUBSUB))
            .collect();
        if let Some(reader) = reader {
            // Only a named publisher is hidden, so that a block identifies no other (XEP-0191).
            shown.retain(|item| {
                item.attribute("publisher")
                    .and_then(|publisher| Jid::parse(publisher).ok())
                    .is_none_or(|publisher| !reader.hides_author(self.from.resource(), &publisher))
            });
        }
        let items = Element::new("items", ns::PUBSUB)
            .attr("node", &node.at.name)
            .children(shown);
        Ok(Element::new("pubsub", ns::PUBSUB)
            .child(items)
            .children(set))
    }

    /// Reads a page of items. A request without paging gets the newest items that fit, and a
    /// `<set/>` if there are more (section 6.5.4).
    pub(super) async fn page_of_items(
        &self,
        node: &Node,
        mut filter: ItemFilter<'_>,
        query: &Element,
    ) -> Result<(Vec<PubsubItem>, Option<Element>), StanzaError> {
        let page = Page::parse(query, PAGE_ITEMS)?;
        let store = self.router.store();
        if let Some(after) = &page.after {
            filter.after = self.sequence_of(node, after).await?;
        } else if page.index > 0 {
            let skipped = store
                .pubsub()
                .find_items(ItemFilter {
                    limit: page.index as u64,
                    with_payloads: false,
                    ..filter
                })
                .await;
            filter.after = skipped
                .map_err(store_error)?
                .last()
                .map_or(0, |item| item.sequence);
        }
        if let Some(before) = page.before.as_ref().filter(|before| !before.is_empty()) {
            filter.before = self.sequence_of(node, before).await?;
        }
        filter.newest = page.before.is_some() || !page.is_requested;
        filter.limit = filter.limit.min(page.max as u64);
        let (items, is_cut) = node
            .read_items(filter, self.answer_bytes(), store)
            .await
            .map_err(store_error)?;
        if !page.is_requested && !is_cut && items.len() < PAGE_ITEMS {
            return Ok((items, None));
        }
        let count_before = |sequence| {
            store
                .pubsub()
                .count_items(node.at.number, filter.since, sequence)
        };
        let index = count_before(items.first().map_or(0, |first| first.sequence))
            .await
            .map_err(store_error)?;
        let count = if filter.since == 0 {
            node.counters.items
        } else {
            count_before(ItemFilter::END).await.map_err(store_error)?
        };
        let edge = |item: &PubsubItem| format!("@{}", item.sequence);
        let set = rsm::indexed_set(
            items.first().map(edge).zip(items.last().map(edge)),
            Some(index),
            Some(count),
        );
        Ok((items, Some(set)))
    }

    async fn sequence_of(&self, node: &Node, edge: &String) -> Result<u64, StanzaError> {
        if let Some(sequence) = edge
            .strip_prefix('@')
            .and_then(|digits| digits.parse().ok())
        {
            return Ok(sequence);
        }
        let item = self.stored(node, std::slice::from_ref(edge)).await?.pop();
        item.map(|item| item.sequence).ok_or_else(|| {
            StanzaError::item_not_found()
                .with_text("the item given as the page boundary does not exist")
        })
    }
}
