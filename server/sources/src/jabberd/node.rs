//! The options of PEP and PubSub nodes, and the Mnesia tables of PubSub.

use xmpp_core::{BareJid, Jid};

use super::form_values;
use crate::erlang::{Dump, DumpRow, Field, Term};
use crate::record::{FormFields, Node, NodeItem, Record};
use crate::sql::TableUse;
use crate::{Location, Loss, RecordSink, RowError, SourceError};

pub const NODES: &str = "PubSub nodes";
pub const STATES: &str = "PubSub affiliations and subscriptions";
pub const ITEMS: &str = "PubSub items";
/// MongooseIM's nodes of type `push`, which only forward notifications to MongoosePush.
pub const PUSH_NODES: TableUse =
    TableUse::Transient("push nodes", "Meerkat's push gateway needs no nodes");

const INEFFECTIVE_MEMBERS: TableUse = TableUse::Transient(
    "members of PubSub nodes with the access model `presence` or `roster`",
    "the affiliation granted nothing, and would grant read access here",
);
const READING_PUBLISHERS: TableUse = TableUse::Lost(
    "publishers of PubSub nodes with the access model `presence` or `roster`",
    "they become `publish-only`, because a publisher here can read without being a contact",
);

/// The options that describe the storage backend, and are no part of a node's form.
const INTERNAL_OPTIONS: [&str; 4] = ["sql", "odbc", "rdbms", "rsm"];
/// The defaults for PEP and for a service. Meerkat's own depend on the node's name.
const DEFAULTS: [(&str, &str, &str); 7] = [
    ("pubsub#access_model", "presence", "open"),
    ("pubsub#publish_model", "publishers", "publishers"),
    ("pubsub#itemreply", "none", "none"),
    ("pubsub#max_items", "1", "max"),
    ("pubsub#notify_delete", "0", "0"),
    ("pubsub#notify_retract", "0", "1"),
    (
        "pubsub#send_last_published_item",
        "on_sub_and_presence",
        "on_sub_and_presence",
    ),
];

/// Creates a node without affiliations, and fills in the options that it does not store.
pub fn from_options(service: BareJid, name: String, options: &Term) -> Node {
    let mut config = config(options);
    for (field, personal, shared) in DEFAULTS {
        let default = if service.is_domain() {
            shared
        } else {
            personal
        };
        config
            .entry(field.to_owned())
            .or_insert_with(|| vec![default.to_owned()]);
    }
    Node {
        service,
        name,
        config,
        affiliations: Vec::new(),
        subscriptions: Vec::new(),
    }
}

/// Converts a property list or map, whose keys are the names of the form's fields.
pub fn config(options: &Term) -> FormFields {
    let mut fields = FormFields::new();
    for (name, value) in options.pairs() {
        let Some(name) = name
            .text()
            .filter(|name| !INTERNAL_OPTIONS.contains(&&**name))
        else {
            continue;
        };
        let values = match value.atom() {
            Some("undefined") => continue,
            Some("infinity" | "unlimited") => vec!["max".to_owned()],
            _ => form_values(value),
        };
        fields.entry(format!("pubsub#{name}")).or_insert(values);
    }
    // Meerkat has no limit of 0, which means that the node stores nothing.
    if options.property("max_items") == Some(&Term::Integer(0)) {
        fields.remove("pubsub#max_items");
        fields.insert("pubsub#persist_items".to_owned(), vec!["0".to_owned()]);
    }
    fields
}

/// Adds the affiliation of a JID, and the most advanced of its subscriptions.
pub fn add_state(node: &mut Node, jid: Jid, affiliation: &str, subscriptions: &[impl AsRef<str>]) {
    if affiliation != "none" {
        node.affiliations
            .push((jid.bare(), affiliation.replace('_', "-")));
    }
    let mut states = ["subscribed", "unconfigured", "pending"].into_iter();
    let state = states.find(|state| subscriptions.iter().any(|held| held.as_ref() == *state));
    let has_whitelist = access_model(node) == Some("whitelist");
    // Both servers treat subscribers as whitelisted, where XEP-0060 section 4.5 needs an affiliation.
    // The entry comes first, so that a stored affiliation of the bare JID overrides it.
    if has_whitelist && affiliation == "none" && state == Some("subscribed") {
        node.affiliations
            .insert(0, (jid.bare(), "member".to_owned()));
    }
    node.subscriptions
        .extend(state.map(|state| (jid, state.to_owned())));
}

/// Passes a complete node to the sink, without the affiliations that would widen access to it.
///
/// Both servers apply the models `presence` and `roster` to members and publishers too, whom
/// XEP-0060 section 4.1 always lets read. Owners are kept, because they could change the model.
pub fn emit(
    mut node: Node,
    location: Location,
    sink: &mut dyn RecordSink,
) -> Result<(), SourceError> {
    if matches!(access_model(&node), Some("presence" | "roster")) {
        let affiliations = &mut node.affiliations;
        let members = affiliations.extract_if(.., |(_, name)| name == "member");
        INEFFECTIVE_MEMBERS.report(location.clone(), members.count() as u64, sink)?;
        let mut publishers = 0;
        for (_, name) in affiliations
            .iter_mut()
            .filter(|(_, name)| name == "publisher")
        {
            *name = "publish-only".to_owned();
            publishers += 1;
        }
        READING_PUBLISHERS.report(location.clone(), publishers, sink)?;
    }
    sink.record(Record::Node(node), location)
}

fn access_model(node: &Node) -> Option<&str> {
    let values = node.config.get("pubsub#access_model")?;
    values.first().map(String::as_str)
}

/// Reads the tables `pubsub_node`, `pubsub_state` and `pubsub_item`.
pub fn read_dump(dump: &Dump, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let states = dump.index("pubsub_state", STATES, sink, |row| {
        Ok((node_number(row, "stateid")?, 0))
    })?;
    let items = dump.index_by(
        "pubsub_item",
        &["itemid", "modification"],
        ITEMS,
        sink,
        |row| Ok((node_number(row, "itemid")?, modified(row)?.unwrap_or(0))),
    )?;
    let mut orphans: u64 = items.groups().map(|(_, size)| size).sum();
    dump.read("pubsub_node", NODES, sink, |row, sink| {
        if row.field("type")?.text()? == "push" {
            return Ok(PUSH_NODES.report(row.location(), 1, sink)?);
        }
        let number = row.field("id")?.integer()?.to_string();
        let mut node = node(row)?;
        dump.read_group(&states, &number, STATES, sink, |row, _| {
            Ok(read_state(&mut node, row)?)
        })?;
        emit(node, row.location(), sink)?;
        orphans = orphans.saturating_sub(items.size_of(&number));
        Ok(dump.read_group(&items, &number, ITEMS, sink, |row, sink| {
            Ok(sink.record(Record::NodeItem(item(row)?), row.location())?)
        })?)
    })?;
    report_orphans(orphans, dump, sink)
}

/// Reports items without a node. An unreadable node is a loss of its own.
fn report_orphans(count: u64, dump: &Dump, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    if count == 0 {
        return Ok(());
    }
    let location = Location::file(dump.path());
    if !dump.has_rows_after("pubsub_node") {
        let reason = "their node is missing, and the dump may be truncated";
        return sink.loss(Loss::new(ITEMS, reason, location).times(count));
    }
    sink.transient(Loss::new(ITEMS, "their node is deleted or unreadable", location).times(count))
}

fn node(row: &DumpRow<'_>) -> Result<Node, RowError> {
    let [service, name] = row.field("nodeid")?.tuple()?;
    let options = row.field("options")?;
    // With the defaults in place of damaged options, a private node would become readable.
    if options.list()?.len() != options.term.pairs().count() {
        return Err(options.unexpected("a list of options"));
    }
    Ok(from_options(
        service.bare_jid()?,
        name.string()?,
        options.term,
    ))
}

fn read_state(node: &mut Node, row: &DumpRow<'_>) -> Result<(), RowError> {
    let [jid, _] = row.field("stateid")?.tuple()?;
    let mut states = Vec::new();
    for subscription in row.field("subscriptions")?.list()? {
        // The state is followed by an ID and, in MongooseIM, by options.
        let state = match subscription.term {
            Term::Tuple(parts) => parts.first().and_then(Term::atom),
            _ => None,
        };
        states.push(state.ok_or_else(|| subscription.unexpected("a list of subscriptions"))?);
    }
    add_state(
        node,
        jid.jid()?,
        &row.field("affiliation")?.text()?,
        &states,
    );
    Ok(())
}

fn item(row: &DumpRow<'_>) -> Result<NodeItem, RowError> {
    let [id, _] = row.field("itemid")?.tuple()?;
    let [_, publisher] = row.field("modification")?.tuple()?;
    let mut payloads = row.field("payload")?.list()?;
    payloads.retain(|child| child.term.record("xmlcdata").is_none());
    if payloads.len() > 1 {
        return Err(RowError::unexpected("payload", "a single element"));
    }
    Ok(NodeItem {
        id: id.string()?,
        published: modified(row)?.map(|microseconds| microseconds / 1000),
        publisher: publisher.jid().ok(),
        payload: payloads.pop().map(Field::element).transpose()?,
    })
}

fn node_number(row: &DumpRow<'_>, key: &str) -> Result<String, RowError> {
    let [_, number] = row.field(key)?.tuple()?;
    Ok(number.integer()?.to_string())
}

/// Returns an item's time in microseconds. MongooseIM stores it as an integer.
fn modified(row: &DumpRow<'_>) -> Result<Option<u64>, RowError> {
    let [time, _] = row.field("modification")?.tuple()?;
    Ok(time.term.microseconds().or_else(|| time.unsigned().ok()))
}
