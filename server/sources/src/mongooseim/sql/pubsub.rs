//! PubSub and PEP in the module that MongooseIM 6.8 renamed to `mod_pubsub_old`.

use super::pep::NodeNames;
use super::{SqlSource, bare_jid, element, full_jid, locate, options, read_children};
use crate::erlang::RowFailure;
use crate::jabberd::node::{self, ITEMS, NODES, PUSH_NODES, STATES};
use crate::mongooseim::tables::SUBSCRIPTION_OPTIONS;
use crate::record::{Node, NodeItem, Record};
use crate::sql::{ChildRows, Row, TableUse};
use crate::{RecordSink, RowError, SourceError, value};

const REPLACED_NODES: TableUse = TableUse::Transient(
    "nodes of mod_pubsub_old",
    "mod_pubsub has a newer node with the same name",
);
/// The affiliations by their codes.
const AFFILIATIONS: [&str; 6] = [
    "none",
    "owner",
    "publisher",
    "publish-only",
    "member",
    "outcast",
];
const PUBLISHER: [&str; 3] = ["modified_luser", "modified_lserver", "modified_lresource"];

impl SqlSource {
    pub(super) fn read_pubsub(
        &self,
        replaced: &NodeNames,
        sink: &mut dyn RecordSink,
    ) -> Result<(), SourceError> {
        let database = &self.database;
        let mut reader = NodeReader {
            replaced,
            affiliations: database.children("pubsub_affiliations", "nidx")?,
            subscriptions: database.children(
                "pubsub_subscriptions",
                "nidx, luser, lserver, lresource, type DESC",
            )?,
            items: database.children("pubsub_items", "nidx, modified_at")?,
        };
        self.read_ordered(("pubsub_nodes", "nidx"), NODES, sink, |row, sink| {
            reader.read(row, sink)
        })?;
        reader.affiliations.finish(STATES, sink)?;
        reader.subscriptions.finish(STATES, sink)?;
        reader.items.finish(ITEMS, sink)
    }
}

struct NodeReader<'a> {
    replaced: &'a NodeNames,
    affiliations: ChildRows<'a>,
    subscriptions: ChildRows<'a>,
    items: ChildRows<'a>,
}

impl NodeReader<'_> {
    fn read(&mut self, row: &Row, sink: &mut dyn RecordSink) -> Result<(), RowFailure> {
        let id = row.integer("nidx")?;
        let key = (
            value::bare_jid(row.text("p_key")?)?,
            row.text("name")?.to_owned(),
        );
        if row.text("type")? == "push" {
            return self.skip(row, PUSH_NODES, sink);
        }
        if self.replaced.contains(&key) {
            return self.skip(row, REPLACED_NODES, sink);
        }
        let (service, name) = key;
        let mut node = node::from_options(service, name, &options(row)?);
        read_children(&mut self.affiliations, id, STATES, sink, |row| {
            add_affiliation(&mut node, row)
        })?;
        let mut with_options = 0;
        read_children(&mut self.subscriptions, id, STATES, sink, |row| {
            with_options += u64::from(options(row).is_ok_and(|set| set.pairs().next().is_some()));
            add_subscription(&mut node, row)
        })?;
        SUBSCRIPTION_OPTIONS.report(locate(row), with_options, sink)?;
        // A JID can have several subscriptions. An active one is sorted first.
        node.subscriptions.dedup_by_key(|(jid, _)| jid.clone());
        node::emit(node, locate(row), sink)?;
        while let Some(row) = self.items.next_of(id)? {
            sink.row(ITEMS, locate(&row), item(&row))?;
        }
        Ok(())
    }

    fn skip(
        &mut self,
        row: &Row,
        reason: TableUse,
        sink: &mut dyn RecordSink,
    ) -> Result<(), RowFailure> {
        let id = row.integer("nidx")?;
        self.affiliations.skip(id)?;
        self.subscriptions.skip(id)?;
        self.items.skip(id)?;
        Ok(reason.report(locate(row), 1, sink)?)
    }
}

fn add_affiliation(node: &mut Node, row: &Row) -> Result<(), RowError> {
    match AFFILIATIONS.get(row.unsigned("aff")? as usize).copied() {
        Some("none") => {}
        Some(name) => node
            .affiliations
            .push((bare_jid(row, "luser", "lserver")?, name.to_owned())),
        None => return Err(RowError::unexpected("aff", "an affiliation")),
    }
    Ok(())
}

fn add_subscription(node: &mut Node, row: &Row) -> Result<(), RowError> {
    let state = match row.integer("type")? {
        0 => return Ok(()),
        1 => "pending",
        3 => "subscribed",
        _ => return Err(RowError::unexpected("type", "a subscription state")),
    };
    let jid = full_jid(row, ["luser", "lserver", "lresource"])?;
    // Affiliations are in a table of their own.
    node::add_state(node, jid, "none", &[state]);
    Ok(())
}

fn item(row: &Row) -> Result<Record, RowError> {
    let wrapper = element(row, "payload")?;
    let mut payloads = wrapper.elements().cloned();
    let (payload, None) = (payloads.next(), payloads.next()) else {
        return Err(RowError::unexpected("payload", "a single element"));
    };
    Ok(Record::NodeItem(NodeItem {
        id: row.text("itemid")?.to_owned(),
        published: Some(row.unsigned("modified_at")? / 1000),
        publisher: full_jid(row, PUBLISHER).ok(),
        payload,
    }))
}
