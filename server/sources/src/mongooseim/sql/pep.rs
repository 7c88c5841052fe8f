//! The PEP module that MongooseIM 6.8 added beside the older PubSub module.

use std::collections::HashSet;

use xmpp_core::{BareJid, Jid};

use super::{KEY_COLUMNS, SqlSource, bare_jid, element, full_jid, locate};
use crate::erlang::RowFailure;
use crate::jabberd::node::{ITEMS, NODES, STATES};
use crate::record::{Node, NodeItem, Record};
use crate::sql::Row;
use crate::{Loss, RecordSink, RowError, SourceError};

const KEY: [&str; 3] = ["service_domain", "service_user", "node_id"];
const PUBLISHER: [&str; 3] = ["publisher_user", "publisher_domain", "publisher_resource"];
const SUBSCRIBER: [&str; 3] = [
    "subscriber_user",
    "subscriber_domain",
    "subscriber_resource",
];

/// The services and names of nodes.
pub type NodeNames = HashSet<(BareJid, String)>;

impl SqlSource {
    pub(super) fn read_pep(&self, sink: &mut dyn RecordSink) -> Result<NodeNames, SourceError> {
        let key = KEY.join(", ");
        let sql = format!(
            "SELECT * FROM pubsub_node LEFT JOIN pubsub_item USING ({key}) LEFT JOIN \
             (SELECT {key}, COUNT(*) AS subscribers FROM pubsub_subscription GROUP BY {key}) s \
             USING ({key}) ORDER BY {key}, published_at"
        );
        let mut names = NodeNames::new();
        self.database
            .for_each_group("pubsub_node", &sql, &[], &KEY, |rows| {
                let result = self.read_pep_node(rows, &mut names, sink);
                RowFailure::settle(result, NODES, || rows[0].location(&KEY), sink)
            })?;
        Ok(names)
    }

    fn read_pep_node(
        &self,
        rows: &[Row],
        names: &mut NodeNames,
        sink: &mut dyn RecordSink,
    ) -> Result<(), RowFailure> {
        let mut node = node(&rows[0])?;
        if rows[0].integer("subscribers").is_ok() {
            node.subscriptions = self.read_pep_subscriptions(&rows[0], sink)?;
        }
        names.insert((node.service.clone(), node.name.clone()));
        sink.record(Record::Node(node), rows[0].location(&KEY))?;
        for row in rows.iter().filter(|row| row.bytes("item_id").is_ok()) {
            let location = row.location_in("pubsub_item", KEY_COLUMNS);
            sink.row(ITEMS, location, item(row))?;
        }
        Ok(())
    }

    fn read_pep_subscriptions(
        &self,
        node: &Row,
        sink: &mut dyn RecordSink,
    ) -> Result<Vec<(Jid, String)>, RowFailure> {
        let sql = "SELECT * FROM pubsub_subscription \
                   WHERE service_domain = ? AND service_user = ? AND node_id = ?";
        let [domain, user, name] = KEY.map(|column| node.text(column));
        let key = [domain?.into(), user?.into(), name?.into()];
        let mut subscriptions = Vec::new();
        for row in self.database.rows("pubsub_subscription", sql, &key)? {
            match full_jid(&row, SUBSCRIBER) {
                Ok(jid) => subscriptions.push((jid, "subscribed".to_owned())),
                Err(error) => sink.loss(Loss::new(STATES, error, locate(&row)))?,
            }
        }
        Ok(subscriptions)
    }
}

fn node(row: &Row) -> Result<Node, RowError> {
    let (max_items, persist_items) = match row.optional("max_items", Row::text)? {
        Some("0") => ("1", "0"),
        limit => (limit.unwrap_or("max"), "1"),
    };
    let config = [
        ("access_model", row.text("access_model")?),
        ("max_items", max_items),
        ("persist_items", persist_items),
        // The module always behaves like this.
        ("publish_model", "publishers"),
        ("send_last_published_item", "on_sub_and_presence"),
    ];
    let config = config.map(|(name, value)| (format!("pubsub#{name}"), vec![value.to_owned()]));
    Ok(Node {
        service: bare_jid(row, "service_user", "service_domain")?,
        name: row.text("node_id")?.to_owned(),
        config: config.into(),
        affiliations: Vec::new(),
        subscriptions: Vec::new(),
    })
}

fn item(row: &Row) -> Result<Record, RowError> {
    Ok(Record::NodeItem(NodeItem {
        id: row.text("item_id")?.to_owned(),
        published: Some(row.unsigned("published_at")? / 1000),
        publisher: full_jid(row, PUBLISHER).ok(),
        payload: Some(element(row, "payload")?),
    }))
}
