//! PubSub reads. Each is one statement.

use meerkat_base::time::Millis;
use meerkat_storage::pubsub::*;
use meerkat_storage::routing::SettingItem;
use meerkat_storage::{AccountNumber, StoreFut};
use xmpp_core::{BareJid, Jid};

use crate::sql::executor::SqlReads;
use crate::sql::value::SqlValue::Number;
use crate::sql::value::{InvalidRow, SqlRow, SqlValue, bare_jid, list, text};

/// The stored counters of the PubSub node `n`.
pub const COUNTERS: &str = "n.sequence, audience, items, subscribers, n.bytes";
/// The columns of a PubSub node. Affiliations are separated by spaces, which a bare JID cannot
/// contain.
const NODE: &str = "service, name, number, version, account, config,
    (SELECT string_agg(jid || ' ' || state, ' ') FROM pubsub_entity WHERE node = number AND relation = 0)";
const ITEM: &str = "id, i.sequence, published, publisher, i.bytes";

/// The kinds of rows in the contents of a node.
const NODE_ROW: u64 = 0;
const ITEM_ROW: u64 = 1;
const SETTING_ROW: u64 = 2;
/// The fillers for an item without its payload, and for a node with its counters.
const NO_ITEM: &str = "NULL, NULL, NULL, NULL, NULL";
const NO_NODE: &str = "NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL";

impl PubsubStore for SqlReads {
    fn find_nodes<'a>(
        &'a self,
        filter: NodeFilter<'a>,
        after: Option<&'a NodeRef>,
        limit: usize,
    ) -> StoreFut<'a, Vec<StoredNode>> {
        let (items, counters) = (self.dialect().pubsub_items, self.dialect().pubsub_counters);
        let by_number = |condition: &str| format!("{condition} AND number > $2 ORDER BY number");
        let (condition, more) = match filter {
            NodeFilter::Named(service, name) => (
                "service = $3 AND name = $4".into(),
                vec![text(service), text(name)],
            ),
            NodeFilter::OfService(service) => (
                "service = $3 AND name > $4 ORDER BY name".into(),
                vec![text(service), text(after.map_or("", |after| &after.name))],
            ),
            NodeFilter::OfAccount(account) => (by_number("account = $3"), vec![Number(account.0)]),
            NodeFilter::RelatedTo(jid) => (
                by_number(
                    "number IN (SELECT node FROM pubsub_entity WHERE bare = $3 AND node > $2)",
                ),
                vec![text(jid)],
            ),
            NodeFilter::RelatedToDomain(domain) => (
                by_number(
                    "number IN (SELECT node FROM pubsub_entity WHERE node > $2
                    AND (bare = $3 OR substr(bare, length(bare) - length($3)) = '@' || $3))",
                ),
                vec![text(domain)],
            ),
            NodeFilter::Expiring => (by_number("expires = 1"), vec![]),
            NodeFilter::PublishedSince(time) => (
                by_number(&format!(
                    "number IN (SELECT node FROM {items} i WHERE published >= $3)"
                )),
                vec![Number(time)],
            ),
            NodeFilter::PublishedFor(time, services, jid) => {
                let condition = format!(
                    "number IN (SELECT number FROM pubsub_node WHERE service {} UNION SELECT node FROM pubsub_entity WHERE bare = $5)
                    AND (SELECT published FROM (SELECT published, i.sequence FROM {items} i
                        WHERE node = number ORDER BY i.sequence DESC LIMIT 1) newest) >= $3",
                    (self.dialect().one_of)("$4")
                );
                (
                    by_number(&condition),
                    vec![Number(time), list(services), text(jid)],
                )
            }
        };
        let values = [limit as u64, after.map_or(0, |after| after.number)]
            .map(Number)
            .into_iter()
            .chain(more);
        self.all(
            format!("SELECT {counters}, {NODE} FROM pubsub_node n WHERE {condition} LIMIT $1"),
            values.collect::<Vec<_>>(),
            node,
        )
    }

    fn find_items<'a>(&'a self, filter: ItemFilter<'a>) -> StoreFut<'a, Vec<PubsubItem>> {
        let payload = if filter.with_payloads {
            ", payload"
        } else {
            ", NULL"
        };
        let direction = if filter.newest { "DESC" } else { "" };
        // `+ 0` prevents the planner from using a column's index.
        let (ids, sequence) = match filter.ids {
            Some(_) => (
                format!("AND id {}", (self.dialect().one_of)("$6")),
                "sequence + 0",
            ),
            None => (String::new(), "sequence"),
        };
        let items = self.dialect().pubsub_items;
        let sql = format!(
            "SELECT {ITEM}{payload} FROM {items} i WHERE node = $1 {ids} AND {sequence} > $2 AND {sequence} < $3
            AND published + 0 >= $4 ORDER BY {sequence} {direction} LIMIT $5"
        );
        let values = [
            filter.node,
            filter.after,
            filter.before,
            filter.since,
            filter.limit,
        ]
        .map(Number);
        let values: Vec<_> = values.into_iter().chain(filter.ids.map(list)).collect();
        Box::pin(async move {
            let mut items = self.all(sql, values, item).await?;
            items.sort_by_key(|item| item.sequence);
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
        let (items, counters) = (self.dialect().pubsub_items, self.dialect().pubsub_counters);
        let mut sql = format!(
            "SELECT {NODE_ROW}, {NO_ITEM}, NULL, {counters}, {NODE} FROM pubsub_node n WHERE service = $1 AND name = $2
            UNION ALL SELECT {ITEM_ROW}, {ITEM}, payload, {NO_NODE} FROM {items} i
            WHERE node = (SELECT number FROM pubsub_node n WHERE service = $1 AND name = $2 AND n.bytes <= $3)"
        );
        let mut values = vec![text(service), text(name), Number(max_bytes)];
        if let Some((owner, SettingItem { collection, key })) = setting {
            sql += &format!(
                " UNION ALL SELECT {SETTING_ROW}, {NO_ITEM}, value, {NO_NODE} FROM item
                WHERE owner = $4 AND collection = $5 AND key = $6"
            );
            values.extend([Number(owner.0), text(collection), text(key)]);
        }
        self.parsed(self.0.rows(sql.into(), values), max_bytes, contents)
    }

    fn count_items(&self, node: u64, since: Millis, before: u64) -> StoreFut<'_, u64> {
        let items = self.dialect().pubsub_items;
        let sql = format!(
            "SELECT count(*) FROM {items} i WHERE node = $1 AND published + 0 >= $2 AND sequence < $3"
        );
        self.one(sql, [node, since, before].map(Number), SqlRow::number)
    }

    fn last_items<'a>(
        &'a self,
        services: &'a [BareJid],
        viewer: Option<&'a Jid>,
        limit: usize,
    ) -> StoreFut<'a, Vec<(StoredNode, PubsubItem)>> {
        let mut values = vec![list(services)];
        let mut is_visible = String::new();
        if let Some(viewer) = viewer {
            values.extend(viewer_values(viewer));
            is_visible = format!("AND (service = $2 OR {} IS NOT NULL)", shown_by("service"));
        }
        values.push(Number(limit as u64));
        let sql = format!(
            "SELECT {COUNTERS}, {NODE}, {ITEM}, CASE WHEN i.bytes <= {SMALL_ITEM_BYTES} THEN payload END
            FROM pubsub_node n CROSS JOIN pubsub_item i WHERE service {} AND sends_last = 1 AND i.node = number
            AND i.sequence = (SELECT max(sequence) FROM pubsub_item WHERE node = number) {is_visible} LIMIT ${}",
            (self.dialect().one_of)("$1"),
            values.len()
        );
        self.all(sql, values, |row| Ok((node(row)?, item(row)?)))
    }

    fn subscriptions<'a>(
        &'a self,
        node: u64,
        of: Option<&'a BareJid>,
    ) -> StoreFut<'a, Vec<(Jid, String)>> {
        let condition = if of.is_some() {
            "bare = $2 AND relation + 0 = 1"
        } else {
            "relation = 1"
        };
        let sql = format!(
            "SELECT jid, state FROM pubsub_entity WHERE node = $1 AND {condition} ORDER BY jid"
        );
        let values: Vec<_> = [Number(node)].into_iter().chain(of.map(text)).collect();
        self.all(sql, values, |row| Ok((row.jid()?, row.text()?)))
    }

    fn hidden_from<'a>(
        &'a self,
        accounts: &'a [BareJid],
        viewer: &'a Jid,
    ) -> StoreFut<'a, Vec<BareJid>> {
        let sql = format!(
            "SELECT value FROM {} WHERE {} IS NULL",
            (self.dialect().table_of)("$1"),
            shown_by("value")
        );
        let mut values = vec![list(accounts)];
        values.extend(viewer_values(viewer));
        self.all(sql, values, SqlRow::bare_jid)
    }
}

/// Builds an expression that is NULL if the account with the JID in this column hides from the
/// viewer, whose [`viewer_values`] are `$2` to `$4`.
fn shown_by(column: &str) -> String {
    format!(
        "(SELECT (
            SELECT 1 FROM roster WHERE owner = a.number AND contact = $2 AND subscription IN ('from', 'both')
            AND (SELECT count(*) FROM blocked b WHERE b.owner = a.number AND b.jid IN ($2, $3, $4)) = 0
        ) FROM account a WHERE jid = {column})"
    )
}

fn viewer_values(viewer: &Jid) -> [SqlValue; 3] {
    [text(viewer.bare_str()), text(viewer), text(viewer.domain())]
}

fn contents(rows: Vec<SqlRow>, max_bytes: u64) -> Result<NodeContents, InvalidRow> {
    let mut contents = NodeContents::default();
    let mut items = Vec::new();
    for mut row in rows {
        match (row.number()?, item(&mut row)?) {
            (NODE_ROW, _) => contents.node = Some(node(&mut row)?),
            (ITEM_ROW, item) => items.push(item),
            (_, item) => contents.setting = Some(item.payload),
        }
    }
    items.sort_by_key(|item| item.sequence);
    let is_small = |node: &StoredNode| node.counters.bytes <= max_bytes;
    contents.items = contents
        .node
        .as_ref()
        .is_some_and(is_small)
        .then_some(items);
    Ok(contents)
}

/// Reads the columns of [`COUNTERS`].
pub fn counters(row: &mut SqlRow) -> Result<NodeCounters, InvalidRow> {
    Ok(NodeCounters {
        sequence: row.number()?,
        audience: row.number()?,
        items: row.number()?,
        subscribers: row.number()?,
        bytes: row.number()?,
    })
}

fn node(row: &mut SqlRow) -> Result<StoredNode, InvalidRow> {
    let counters = counters(row)?;
    let at = NodeRef {
        service: row.bare_jid()?,
        name: row.text()?,
        number: row.number()?,
        version: row.number()?,
        account: Some(AccountNumber(row.number()?)).filter(|account| account.0 > 0),
    };
    let config = row.text()?;
    let pairs = row.text()?;
    let mut affiliations = Vec::new();
    let mut words = pairs.split(' ');
    while let Some((jid, state)) = words.next().zip(words.next()) {
        affiliations.push((bare_jid(jid)?, state.to_owned()));
    }
    Ok(StoredNode {
        at,
        counters,
        config,
        affiliations,
    })
}

fn item(row: &mut SqlRow) -> Result<PubsubItem, InvalidRow> {
    Ok(PubsubItem {
        id: row.text()?,
        sequence: row.number()?,
        published: row.number()?,
        publisher: row.text()?,
        bytes: row.number()?,
        payload: row.blob()?,
    })
}
