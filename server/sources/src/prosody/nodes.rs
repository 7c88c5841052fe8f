//! PEP and PubSub nodes. The store `pep` has a document for each account, and `pubsub_nodes` has one
//! for each node. A node's items are in a store of their own, `pep_NODE` or `pubsub_NODE`.

use std::collections::{BTreeMap, HashSet};

use xmpp_core::ns;

use super::field::Field;
use super::storage::{Document, Host, ListItem, Shape};
use crate::lua::Value;
use crate::record::{FormFields, Node, NodeItem, Record};
use crate::{Loss, RecordSink, RowError, SourceError, value};

/// For each setting: Prosody's name, the form's name, and the defaults of PEP and of a service.
const SETTINGS: [[&str; 4]; 15] = [
    ["title", "title", "", ""],
    ["description", "description", "", ""],
    ["payload_type", "type", "", ""],
    ["max_items", "max_items", "1", "20"],
    ["persist_items", "persist_items", "1", "1"],
    ["access_model", "access_model", "presence", "open"],
    ["roster_groups_allowed", "roster_groups_allowed", "", ""],
    ["publish_model", "publish_model", "publishers", "publishers"],
    [
        "send_last_published_item",
        "send_last_published_item",
        "on_sub_and_presence",
        "never",
    ],
    ["notify_items", "deliver_notifications", "1", "1"],
    ["include_payload", "deliver_payloads", "1", "1"],
    [
        "notification_type",
        "notification_type",
        "headline",
        "headline",
    ],
    ["notify_delete", "notify_delete", "1", "1"],
    ["notify_retract", "notify_retract", "1", "1"],
    ["itemreply", "itemreply", "none", "none"],
];
const ACCESS_MODEL: &str = "pubsub#access_model";

pub fn is_item_store(name: &str) -> bool {
    name.starts_with("pep_") || name.starts_with("pubsub_")
}

pub fn read(host: &Host, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let mut reader = NodeReader {
        host,
        read_lists: HashSet::new(),
    };
    host.read_documents("pep", "nodes", sink, |document| {
        let stored = document.convert_entries("nodes", document.root, |name, node| {
            Ok((name.text()?, node))
        })?;
        reader.read(document, "pep", document.user, &stored)
    })?;
    host.read_documents("pubsub_nodes", "nodes", sink, |document| {
        let stored = [(document.user, document.root)];
        reader.read(document, "pubsub", "", &stored)
    })?;
    reader.report_orphans(sink)
}

struct NodeReader<'a> {
    host: &'a Host<'a>,
    /// The store and the user of each list that belongs to a node.
    read_lists: HashSet<(&'a str, &'a str)>,
}

impl NodeReader<'_> {
    /// Emits each node with its items. The lists are read together, to save SQL queries.
    fn read(
        &mut self,
        document: &mut Document,
        prefix: &str,
        user: &str,
        stored: &[(&str, Field)],
    ) -> Result<(), SourceError> {
        let (mut nodes, mut stores) = (BTreeMap::new(), Vec::new());
        for (name, stored) in stored {
            if is_placeholder(name, *stored) {
                continue;
            }
            let Some(node) = node(document, name, *stored)? else {
                continue;
            };
            if node.name == ns::VCARD4_NODE && node.config[ACCESS_MODEL] != ["open"] {
                document.skip(
                    "vcard-temp copies",
                    "the profile is not public, so it is available only as vCard4",
                )?;
            }
            let name = format!("{prefix}_{name}");
            if let Some(store) = self.host.store(Shape::Lists, &name)
                && let Some((user, _)) = store.users.get_key_value(user)
                && self.read_lists.insert((&store.name, user))
            {
                stores.push(store);
            }
            nodes.insert(name, node);
        }
        self.host
            .read_lists(&stores, user, &mut |store, location, item| {
                if let Some(node) = nodes.remove(store) {
                    document.emit(Ok(Record::Node(node)))?;
                }
                document
                    .sink
                    .row("node items", location, item.and_then(node_item))
            })?;
        nodes
            .into_values()
            .try_for_each(|node| document.emit(Ok(Record::Node(node))))
    }

    fn report_orphans(&self, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        let stores = self.host.stores.values();
        for store in
            stores.filter(|store| store.shape == Shape::Lists && is_item_store(&store.name))
        {
            for user in store.users.keys() {
                if !self
                    .read_lists
                    .contains(&(store.name.as_str(), user.as_str()))
                {
                    let loss = Loss::new(
                        "node items",
                        "the node is missing or unreadable",
                        store.location_of(user),
                    );
                    sink.loss(loss.times(store.estimate(user)?))?;
                }
            }
        }
        Ok(())
    }
}

/// `mod_bookmarks` creates an empty legacy node for notifications. Its settings would conflict with
/// the publish options of clients, and Meerkat provides the same view of the bookmarks itself.
fn is_placeholder(name: &str, node: Field) -> bool {
    name == ns::BOOKMARKS_LEGACY
        && *node.get("config").get("persist_items").value == Value::Boolean(false)
}

/// Converts a node, or reports why it is unreadable.
fn node(document: &mut Document, name: &str, stored: Field) -> Result<Option<Node>, SourceError> {
    let config = match config(stored, document.owner.is_domain()) {
        Ok(config) => config,
        Err(error) => return document.lose("nodes", error).map(|()| None),
    };
    let affiliations = document.convert_entries(
        "node affiliations",
        stored.get("affiliations"),
        |jid, affiliation| Ok((jid.bare_jid()?, affiliation.string()?)),
    )?;
    let subscriptions =
        document.convert_entries("node subscriptions", stored.get("subscribers"), |jid, _| {
            Ok((jid.jid()?, "subscribed".to_owned()))
        })?;
    Ok(Some(Node {
        service: document.owner.clone(),
        name: name.to_owned(),
        config,
        affiliations,
        subscriptions,
    }))
}

fn config(node: Field, is_service: bool) -> Result<FormFields, RowError> {
    // The defaults would open a node whose settings are damaged. An old PEP node is just `true`.
    let stored = node.get("config");
    if !matches!(
        (node.value, stored.value),
        (Value::Boolean(true), _) | (_, Value::Table(_))
    ) {
        return Err(stored.unexpected("a table"));
    }
    let mut fields = FormFields::new();
    for [key, name, pep_default, service_default] in SETTINGS {
        let (setting, default) = (
            stored.get(key),
            if is_service {
                service_default
            } else {
                pep_default
            },
        );
        let values = match setting.value {
            Value::Nil if default.is_empty() => continue,
            Value::Nil => vec![default.to_owned()],
            Value::Boolean(is_on) => vec![u8::from(*is_on).to_string()],
            Value::Table(list) => list
                .array
                .iter()
                .map(|value| Field::new(key, value).string())
                .collect::<Result<_, _>>()?,
            _ => vec![setting.string()?],
        };
        fields.insert(format!("pubsub#{name}"), values);
    }
    // Prosody's service has no rosters, so only affiliated users can read such a node.
    if is_service && matches!(stored.get("access_model").text(), Ok("presence" | "roster")) {
        fields.insert(ACCESS_MODEL.to_owned(), vec!["whitelist".to_owned()]);
    }
    Ok(fields)
}

fn node_item(item: ListItem) -> Result<Record, RowError> {
    Ok(Record::NodeItem(NodeItem {
        id: item.key.ok_or_else(|| RowError::missing("key"))?,
        published: Some(item.time),
        publisher: item.with.and_then(|publisher| value::jid(&publisher).ok()),
        payload: Some(item.element),
    }))
}
