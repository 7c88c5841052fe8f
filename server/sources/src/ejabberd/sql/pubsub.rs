//! PEP and PubSub. A node's `host` is the account or the service.

use meerkat_base::time::Millis;
use xmpp_core::Jid;

use super::schema::{locate, optional_element};
use crate::erlang::{RowFailure, Term, parse_text};
use crate::jabberd::node::{self, ITEMS, NODES, STATES};
use crate::record::{Node, NodeItem, Record};
use crate::sql::{ChildRows, Database, Row};
use crate::{Loss, RecordSink, RowError, SourceError, value};

pub fn read(database: &Database, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let mut reader = NodeReader {
        options: database.children("pubsub_node_option", "nodeid")?,
        states: database.children("pubsub_state", "nodeid")?,
        items: database.children("pubsub_item", "nodeid, modification")?,
    };
    let sql = "SELECT * FROM pubsub_node ORDER BY nodeid";
    database.for_each("pubsub_node", sql, &[], |row| {
        RowFailure::settle(reader.read_node(row, sink), NODES, || locate(row), sink)
    })?;
    reader.states.finish(STATES, sink)?;
    reader.items.finish(ITEMS, sink)
}

struct NodeReader<'a> {
    options: ChildRows<'a>,
    states: ChildRows<'a>,
    items: ChildRows<'a>,
}

impl NodeReader<'_> {
    fn read_node(&mut self, row: &Row, sink: &mut dyn RecordSink) -> Result<(), RowFailure> {
        let id = row.integer("nodeid")?;
        let service = value::bare_jid(row.text("host")?)?;
        let options = self.read_options(id)?;
        let mut node = node::from_options(service, row.text("node")?.to_owned(), &options);
        while let Some(state) = self.states.next_of(id)? {
            if let Err(error) = read_state(&mut node, &state) {
                sink.loss(Loss::new(STATES, error, locate(&state)))?;
            }
        }
        node::emit(node, locate(row), sink)?;
        while let Some(row) = self.items.next_of(id)? {
            sink.row(ITEMS, locate(&row), item(&row).map(Record::NodeItem))?;
        }
        Ok(())
    }

    fn read_options(&mut self, id: i64) -> Result<Term, RowFailure> {
        let mut options = Vec::new();
        while let Some(row) = self.options.next_of(id)? {
            let name = Term::Atom(row.text("name")?.to_owned());
            options.push((name, parse_text(row.bytes("val")?).map_err(RowError::from)?));
        }
        Ok(Term::Map(options))
    }
}

fn read_state(node: &mut Node, row: &Row) -> Result<(), RowError> {
    let affiliation = match row.optional("affiliation", Row::text)?.unwrap_or("n") {
        "o" => "owner",
        "p" => "publisher",
        "u" => "publish-only",
        "m" => "member",
        "c" => "outcast",
        "n" => "none",
        _ => return Err(RowError::unexpected("affiliation", "an affiliation")),
    };
    // The column is a list of `STATE:ID`.
    let state = |subscription: &str| match subscription.split(':').next() {
        Some("s") => "subscribed",
        Some("p") => "pending",
        Some("u") => "unconfigured",
        _ => "none",
    };
    let subscriptions = row.optional("subscriptions", Row::text)?.unwrap_or("");
    let states: Vec<_> = subscriptions.split(',').map(state).collect();
    node::add_state(node, value::jid(row.text("jid")?)?, affiliation, &states);
    Ok(())
}

fn item(row: &Row) -> Result<NodeItem, RowError> {
    Ok(NodeItem {
        id: row.text("itemid")?.to_owned(),
        published: parse_time(row.text("modification")?),
        publisher: Jid::parse(row.text("publisher")?).ok(),
        payload: optional_element(row, "payload")?,
    })
}

/// Parses `MEGASECONDS:SECONDS:MICROSECONDS`.
fn parse_time(text: &str) -> Option<Millis> {
    let parts = text
        .split(':')
        .map(|part| part.parse().ok().map(Term::Integer));
    Term::Tuple(parts.collect::<Option<_>>()?).time()
}
