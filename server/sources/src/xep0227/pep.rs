//! PEP nodes and their items (section 4.10).

use std::collections::BTreeMap;

use xmpp_core::{Element, ns};

use super::document::{Document, Tag};
use super::index::{SectionKind, User};
use super::{ARCHIVE_NAMESPACE, child, required, unknown_element};
use crate::record::{FormFields, Node, NodeItem, Record};
use crate::{Loss, RecordSink, RowError, SourceError, value};

const ACCESS_MODEL: &str = "pubsub#access_model";
/// Nodes with private data, which only their owner may read unless the export says otherwise.
const PRIVATE_NODES: [&str; 6] = [
    ns::BOOKMARKS,
    ns::BOOKMARKS_LEGACY,
    ns::DISPLAYED,
    "storage:rosternotes",
    "urn:xmpp:contacts",
    "urn:xmpp:openpgp:0:secret-key",
];

#[derive(Debug, thiserror::Error)]
enum SettingError {
    #[error("pubsub#domains is not supported; the node gets \"whitelist\"")]
    Domains,
}

pub fn read(user: &User, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let mut nodes = settings(user, sink)?;
    for section in user.sections(SectionKind::NodeItems) {
        let (mut document, pubsub) = Document::open(&section.bookmark)?;
        while let Some(items) = document.next_child(&pubsub)? {
            let ("items", Some(name)) = (items.head.name(), items.head.attribute("node")) else {
                skip(&mut document, &items, sink)?;
                continue;
            };
            let node = nodes.remove(name).unwrap_or_else(|| new_node(user, name));
            read_node(node, &mut document, &items, sink)?;
        }
    }
    for node in nodes.into_values() {
        sink.record(Record::Node(node), user.location.clone())?;
    }
    Ok(())
}

/// Reports an element beside the items. Tigase writes an archive for each node, even an empty one.
fn skip(document: &mut Document, tag: &Tag, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    match (tag.head.is("archive", ARCHIVE_NAMESPACE), document.skip()?) {
        (false, _) => sink.loss(unknown_element(tag)),
        (true, 0) => Ok(()),
        (true, events) => {
            let reason = "nodes keep their items, but have no archive";
            sink.loss(
                Loss::new("archived PubSub events", reason, tag.bookmark.location()).times(events),
            )
        }
    }
}

fn read_node(
    node: Node,
    document: &mut Document,
    items: &Tag,
    sink: &mut dyn RecordSink,
) -> Result<(), SourceError> {
    sink.record(Record::Node(node), items.bookmark.location())?;
    while let Some(tag) = document.next_child(items)? {
        let item = document.element(&tag)?.and_then(|element| item(&element));
        sink.row(
            "PubSub items",
            tag.bookmark.location(),
            item.map(Record::NodeItem),
        )?;
    }
    Ok(())
}

fn settings(user: &User, sink: &mut dyn RecordSink) -> Result<BTreeMap<String, Node>, SourceError> {
    let mut nodes = BTreeMap::new();
    for section in user.sections(SectionKind::NodeSettings) {
        let (mut document, pubsub) = Document::open(&section.bookmark)?;
        while let Some(tag) = document.next_child(&pubsub)? {
            let applied = document.element(&tag)?.and_then(|setting| {
                let name = required(&setting, "node")?;
                let node = nodes.entry(name.to_owned());
                apply(&setting, node.or_insert_with(|| new_node(user, name)))
            });
            for error in applied.unwrap_or_else(|error| vec![error]) {
                sink.loss(Loss::new("PubSub settings", error, tag.bookmark.location()))?;
            }
        }
    }
    Ok(nodes)
}

fn new_node(user: &User, name: &str) -> Node {
    Node {
        service: user.jid.clone(),
        name: name.to_owned(),
        config: default_access(name),
        affiliations: Vec::new(),
        subscriptions: Vec::new(),
    }
}

/// Returns the defaults of PEP (XEP-0163 section 5), which Prosody leaves out of its export.
/// Meerkat's own defaults would open some nodes to everyone.
fn default_access(name: &str) -> FormFields {
    let access = if PRIVATE_NODES.contains(&name) {
        "whitelist"
    } else {
        "presence"
    };
    let fields = [
        (ACCESS_MODEL, access),
        ("pubsub#publish_model", "publishers"),
    ];
    fields
        .map(|(name, value)| (name.to_owned(), vec![value.to_owned()]))
        .into()
}

/// Applies a child of the owner's `<pubsub/>`, and returns the errors of its unusable entries.
fn apply(setting: &Element, node: &mut Node) -> Result<Vec<RowError>, RowError> {
    if setting.name() == "configure" {
        node.config.extend(form_fields(child(setting, "x")?));
        return Ok(Vec::from_iter(close_if_restricted(&mut node.config)));
    }
    let entries = setting.elements();
    Ok(entries
        .filter_map(|entry| add_entry(entry, node).err())
        .collect())
}

/// Makes a node private if Tigase opened it only to certain domains.
fn close_if_restricted(config: &mut FormFields) -> Option<RowError> {
    let domains = config.get("pubsub#domains")?;
    if domains.iter().all(String::is_empty) || *config.get(ACCESS_MODEL)? != ["open"] {
        return None;
    }
    config.insert(ACCESS_MODEL.to_owned(), vec!["whitelist".to_owned()]);
    Some(RowError::format(SettingError::Domains))
}

fn add_entry(entry: &Element, node: &mut Node) -> Result<(), RowError> {
    let jid = value::jid(required(entry, "jid")?)?;
    if entry.name() == "affiliation" {
        // Tigase writes `publish_only`.
        let affiliation = required(entry, "affiliation")?.replace('_', "-");
        node.affiliations.push((jid.bare(), affiliation));
    } else {
        // Prosody names the attribute `subscribed`.
        let state = required(entry, "subscribed").or_else(|_| required(entry, "subscription"))?;
        node.subscriptions.push((jid, state.to_owned()));
    }
    Ok(())
}

/// Returns the fields that have a value. Prosody also writes the unset ones.
fn form_fields(form: &Element) -> FormFields {
    let fields = form.elements().filter_map(|field| {
        let name = field.attribute("var").filter(|name| *name != "FORM_TYPE")?;
        let values = field
            .elements()
            .filter(|child| child.is("value", ns::DATA_FORMS));
        let values: Vec<String> = values.map(Element::content).collect();
        (!values.is_empty()).then(|| (name.to_owned(), values))
    });
    fields.collect()
}

fn item(element: &Element) -> Result<NodeItem, RowError> {
    Ok(NodeItem {
        id: required(element, "id")?.to_owned(),
        published: None,
        publisher: element.attribute("publisher").map(value::jid).transpose()?,
        payload: element.elements().next().cloned(),
    })
}
