//! Exposes PEP Native Bookmarks (XEP-0402) as a legacy list (XEP-0048), in private XML storage and
//! in the `storage:bookmarks` node.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use meerkat_router::hooks::IqResult;
use meerkat_storage::StoreError;
use meerkat_storage::pubsub::{ItemFilter, NodeRef, PubsubItem};
use xmpp_core::{BareJid, Condition, Element, Stanza, StanzaError, forms, ns};

use super::{LegacyLocation, SeenBySession};
use crate::pubsub::config::{Field, NodeConfig};
use crate::pubsub::events::{Audience, Event};
use crate::pubsub::node::{Node, payload_of};
use crate::pubsub::request::{NAME_BYTES, store_error};
use crate::pubsub::{Request, error};

pub const LEGACY_BOOKMARKS: LegacyLocation = ("private", "storage storage:bookmarks");
const ITEM_ID: &str = "current";
/// Maximum size of a list. It contains the newest bookmarks that fit.
const LIST_BYTES: u64 = 512 << 10;

impl Request {
    /// Returns the account's bookmarks as a XEP-0048 `<storage/>` list.
    pub async fn bookmarks(&mut self) -> Result<Element, StanzaError> {
        self.convert(ns::BOOKMARKS).await?;
        let list = self
            .compose(self.find(ns::BOOKMARKS).await?.as_ref())
            .await
            .map_err(store_error)?;
        self.with_seen(|seen| seen.note_bookmarks(&list));
        Ok(list)
    }

    /// Merges a XEP-0048 `<storage/>` list into the account's bookmarks. Counts against the publish
    /// rate limit.
    pub async fn set_bookmarks(&mut self, list: &Element) -> Result<(), StanzaError> {
        self.count_publish()?;
        self.convert(ns::BOOKMARKS).await?;
        self.write_bookmarks(list).await
    }

    /// Returns whether the account has a bookmark for a room.
    pub async fn has_bookmark(&mut self, room: &BareJid) -> Result<bool, StanzaError> {
        Ok(lists(&self.bookmarks().await?, room))
    }

    /// Adds a bookmark with `autojoin` (XEP-0402 section 3.3), unless the room has one.
    pub async fn add_bookmark(&mut self, room: &BareJid, name: &str) -> Result<(), StanzaError> {
        let list = self.bookmarks().await?;
        if lists(&list, room) {
            return Ok(());
        }
        let entry = Element::new("conference", ns::BOOKMARKS_LEGACY)
            .attr("jid", room.as_str())
            .attr("name", name)
            .attr("autojoin", "true");
        self.write_bookmarks(&list.child(entry)).await
    }

    /// Retracts the bookmark for a room, which makes clients leave it (XEP-0402 section 3.5).
    pub async fn remove_bookmark(&mut self, room: &BareJid) -> Result<(), StanzaError> {
        let retract = Element::new("retract", ns::PUBSUB)
            .attr("node", ns::BOOKMARKS)
            .attr("notify", "true")
            .child(Element::new("item", ns::PUBSUB).attr("id", room.as_str()));
        let query = Element::new("pubsub", ns::PUBSUB).child(retract);
        match self.answer(&query, true).await {
            Err(error) if error.condition != Condition::ItemNotFound => Err(error),
            _ => Ok(()),
        }
    }

    /// Handles a request to `storage:bookmarks`. The view has no configuration of its own, so
    /// publish options never fail.
    pub(super) async fn answer_for_bookmarks(
        &mut self,
        action: &Element,
        is_set: bool,
    ) -> IqResult {
        let item = Element::new("item", ns::PUBSUB).attr("id", ITEM_ID);
        let child = match (action.name(), is_set) {
            ("items", false) => item.child(self.bookmarks().await?),
            ("publish", true) => {
                let list = action
                    .find("item", ns::PUBSUB)
                    .and_then(|item| item.find("storage", ns::BOOKMARKS_LEGACY));
                self.set_bookmarks(
                    list.ok_or_else(|| error(Condition::BadRequest, "invalid-payload"))?,
                )
                .await?;
                item
            }
            ("configure", false) => {
                NodeConfig::default_for(ns::BOOKMARKS_LEGACY, true).form(Some(&[]), &self.limits)
            }
            ("create" | "configure", true) => return Ok(None),
            _ => {
                return Err(StanzaError::not_allowed()
                    .with_text("this node is only a view of urn:xmpp:bookmarks:1"));
            }
        };
        let answer = Element::new(action.name(), action.ns())
            .attr("node", ns::BOOKMARKS_LEGACY)
            .child(child);
        Ok(Some(Element::new("pubsub", action.ns()).child(answer)))
    }

    /// Returns the view as a node and its single item.
    pub(in crate::pubsub) async fn bookmarks_item(
        &self,
        node: &Node,
    ) -> Result<(Node, PubsubItem), StoreError> {
        let item = PubsubItem {
            sequence: node.counters.sequence,
            ..self.new_item(ITEM_ID.into(), Some(&self.compose(Some(node)).await?))
        };
        let at = NodeRef {
            name: ns::BOOKMARKS_LEGACY.into(),
            ..node.at.clone()
        };
        Ok((
            Node {
                config: Arc::new(NodeConfig::default_for(&at.name, true)),
                at,
                ..node.clone()
            },
            item,
        ))
    }

    pub(in crate::pubsub) async fn bookmarks_event(
        &self,
        node: &Node,
    ) -> Result<(Event, Audience), StoreError> {
        let (view, item) = self.bookmarks_item(node).await?;
        let mut event = Event::new(&view, self.time);
        event.add_item(&view, &item);
        Ok((
            event,
            Audience {
                contacts: vec![self.service.clone()],
                ..Audience::default()
            },
        ))
    }

    async fn compose(&self, node: Option<&Node>) -> Result<Element, StoreError> {
        let mut list = Element::new("storage", ns::BOOKMARKS_LEGACY);
        if let Some(node) = node {
            let (items, _) = node
                .read_items(
                    ItemFilter {
                        newest: true,
                        ..node.items(self.time)
                    },
                    LIST_BYTES,
                    self.router.store(),
                )
                .await?;
            list = list.children(items.iter().filter_map(to_legacy_entry));
        }
        let Some((old, is_converted)) = self.read_legacy(LEGACY_BOOKMARKS).await? else {
            return Ok(list);
        };
        // The node holds one entry per room. Further entries for a room, such as with another nick,
        // are kept as long as the first exists.
        let rooms: BTreeSet<_> = list.elements().filter_map(room_of).collect();
        let mut seen = BTreeSet::new();
        let is_legacy_only = |entry: &&Element| {
            !is_converted
                || room_of(entry).is_none_or(|room| rooms.contains(&room) && !seen.insert(room))
        };
        Ok(list.children(old.elements().filter(is_legacy_only).cloned()))
    }

    pub(super) async fn write_bookmarks(&mut self, list: &Element) -> Result<(), StanzaError> {
        loop {
            let result = self.merge_bookmarks(list).await;
            if !self.should_retry(&result) {
                break result?;
            }
        }
        self.with_seen(|seen| seen.note_bookmarks(list));
        let rest = list
            .elements()
            .filter(|entry| room_of(entry).is_none())
            .cloned();
        let mut visited = BTreeSet::new();
        let has_each_once = list
            .elements()
            .filter_map(room_of)
            .all(|room| visited.insert(room));
        self.write_legacy(
            LEGACY_BOOKMARKS,
            list,
            has_each_once.then(|| Element::new("storage", ns::BOOKMARKS_LEGACY).children(rest)),
        )
        .await
    }

    /// Applies only the differences from the last list that this session saw, so that later edits
    /// by other devices are preserved.
    async fn merge_bookmarks(&mut self, list: &Element) -> Result<(), StanzaError> {
        let mut node = self.own_node(ns::BOOKMARKS).await?;
        let mut known = self.with_seen(|seen| seen.bookmarks.clone());
        let items = self
            .router
            .store()
            .pubsub()
            .find_items(node.items(self.time))
            .await
            .map_err(store_error)?;
        let stored: BTreeMap<BareJid, &PubsubItem> = items
            .iter()
            .filter_map(|item| Some((BareJid::parse(&item.id).ok()?, item)))
            .collect();
        let mut publish = Vec::new();
        let mut listed = BTreeSet::new();
        for (room, entry) in list
            .elements()
            .filter_map(|entry| Some((room_of(entry)?, entry)))
        {
            let wanted = Some(digest(entry));
            let before = stored.get(&room);
            if listed.insert(room.clone())
                && known.remove(&key(&room)) != wanted
                && before
                    .and_then(|item| to_legacy_entry(item))
                    .map(|entry| digest(&entry))
                    != wanted
            {
                let id = before.map_or_else(|| room.to_string(), |item| item.id.clone());
                publish.push(self.new_item(
                    id,
                    Some(&to_native_entry(
                        entry,
                        before.and_then(|item| payload_of(item)),
                    )),
                ));
            }
        }
        let retract: Vec<_> = stored
            .iter()
            .filter(|(room, _)| known.contains_key(&key(room)))
            .map(|(_, item)| item.id.clone())
            .collect();
        if publish.is_empty() && retract.is_empty() {
            return Ok(());
        }
        let count = (items.len()
            + listed
                .iter()
                .filter(|room| !stored.contains_key(*room))
                .count()
            - retract.len()) as u64;
        let max = self.limits.items_per_node;
        let mut change = match count {
            _ if count > max.into() => {
                return Err(StanzaError::not_acceptable()
                    .with_text(format!("an account may have at most {max} bookmarks")));
            }
            // Raise the node's limit, so that no bookmark evicts another.
            _ if count > node.max_items() => node.configure(
                NodeConfig::clone(&node.config)
                    .with(Field::MaxItems, "max")
                    .with(Field::PersistItems, "1"),
                &self.limits,
            ),
            _ => node.change(&self.limits),
        };
        change.publish = publish;
        change.retract = retract;
        change.expected_sequence = Some(node.counters.sequence);
        self.commit_all(vec![(node, change)], true).await
    }
}

impl SeenBySession {
    fn note_bookmarks(&mut self, list: &Element) {
        self.bookmarks = list
            .elements()
            .filter_map(|entry| Some((key(&room_of(entry)?), digest(entry))))
            .collect();
    }

    pub fn note_bookmark_event(&mut self, message: &Stanza) {
        let event = message.payload.get("event", ns::PUBSUB_EVENT);
        std::iter::successors(event.as_ref(), |parent| parent.elements().next())
            .find(|child| child.name() == "storage")
            .inspect(|list| self.note_bookmarks(list));
    }
}

fn lists(list: &Element, room: &BareJid) -> bool {
    list.elements().filter_map(room_of).any(|it| it == *room)
}

pub fn has_rooms(list: &Element) -> bool {
    list.elements().any(|entry| room_of(entry).is_some())
}

/// Returns the room of an entry in a XEP-0048 list, or `None` for another kind of entry.
pub fn room_of(entry: &Element) -> Option<BareJid> {
    BareJid::parse(entry.attribute("jid")?).ok().filter(|room| {
        entry.is("conference", ns::BOOKMARKS_LEGACY) && room.as_str().len() <= NAME_BYTES
    })
}

fn key(room: &BareJid) -> u64 {
    cluster::rendezvous(room.as_str(), 0)
}

/// Returns a hash of an entry. It is the same on every cluster node, regardless of how a client
/// serializes the entry.
fn digest(entry: &Element) -> u64 {
    let autojoin = entry
        .attribute("autojoin")
        .and_then(forms::parse_boolean)
        .unwrap_or_default();
    let mut parts: Vec<String> = entry.elements().map(Element::to_xml).collect();
    parts.sort();
    cluster::rendezvous(
        &format!(
            "{}<{}",
            entry.attribute("name").unwrap_or_default(),
            parts.concat()
        ),
        autojoin.into(),
    )
}

/// Returns a `<conference/>` with the fields that both protocols share.
fn common(conference: &Element, namespace: &str) -> Element {
    let texts = ["nick", "password"].into_iter().filter_map(|name| {
        Some(Element::new(name, namespace).text(&conference.find(name, conference.ns())?.content()))
    });
    Element::new("conference", namespace)
        .attr_opt("name", conference.attribute("name"))
        .attr_opt("autojoin", conference.attribute("autojoin"))
        .children(texts)
}

fn extensions(native: &Element) -> impl Iterator<Item = &Element> {
    native
        .find("extensions", ns::BOOKMARKS)
        .into_iter()
        .flat_map(Element::elements)
}

fn to_legacy_entry(item: &PubsubItem) -> Option<Element> {
    let native = payload_of(item).filter(|native| native.is("conference", ns::BOOKMARKS))?;
    Some(
        common(&native, ns::BOOKMARKS_LEGACY)
            .attr("jid", &item.id)
            .children(extensions(&native).cloned()),
    )
    .filter(|entry| room_of(entry).is_some())
}

/// Converts a list entry to XEP-0402. Its other children become extensions. Existing extensions
/// that the entry lacks are kept, because its client may not support them.
fn to_native_entry(entry: &Element, before: Option<Element>) -> Element {
    let own = entry
        .elements()
        .filter(|child| !child.is("nick", entry.ns()) && !child.is("password", entry.ns()));
    let kept = before
        .iter()
        .flat_map(extensions)
        .filter(|old| entry.find(old.name(), old.ns()).is_none());
    let all = Element::new("extensions", ns::BOOKMARKS).children(kept.chain(own).cloned());
    common(entry, ns::BOOKMARKS).children(Some(all).filter(|all| !all.nodes().is_empty()))
}
