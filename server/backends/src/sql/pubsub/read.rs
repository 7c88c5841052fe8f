//! PubSub reads. Each is one statement.

use meerkat_base::time::Millis;
use meerkat_storage::pubsub::*;
use meerkat_storage::{AccountNumber, StoreFut};
use xmpp_core::{BareJid, Jid};

use crate::sql::executor::SqlReads;
use crate::sql::value::SqlValue::Number;
use crate::sql::value::{InvalidRow, SqlRow, bare_jid, list, text};

pub(super) const COUNTERS: &str = "n.sequence, audience, items, subscribers, n.bytes";
/// The columns of a PubSub node. Affiliations are separated by spaces, which a bare JID cannot
/// contain.
const NODE: &str = "service, name, number, version, account, config,
    (SELECT string_agg(jid || ' ' || state, ' ') FROM pubsub_entity WHERE node = number AND relation = 0)";
const ITEM: &str = "id, i.sequence, published, publisher, i.bytes";

impl PubsubStore for SqlReads {
    fn find_nodes<'a>(
        &'a self,
        filter: NodeFilter<'a>,
        after: Option<&'a NodeRef>,
        limit: usize,
    ) -> StoreFut<'a, Vec<StoredNode>> {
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
                by_number("number IN (SELECT node FROM pubsub_item WHERE published >= $3)"),
                vec![Number(time)],
            ),
            NodeFilter::PublishedFor(time, services, jid) => {
                let condition = format!(
                    "number IN (SELECT number FROM pubsub_node WHERE service {} UNION SELECT node FROM pubsub_entity WHERE bare = $5)
                    AND (SELECT published FROM pubsub_item WHERE node = number ORDER BY sequence DESC LIMIT 1) >= $3",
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
            format!("SELECT {COUNTERS}, {NODE} FROM pubsub_node n WHERE {condition} LIMIT $1"),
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
        let sql = format!(
            "SELECT {ITEM}{payload} FROM pubsub_item i WHERE node = $1 {ids} AND {sequence} > $2 AND {sequence} < $3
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

    fn count_items(&self, node: u64, since: Millis, before: u64) -> StoreFut<'_, u64> {
        let sql = "SELECT count(*) FROM pubsub_item WHERE node = $1 AND published + 0 >= $2 AND sequence < $3";
        self.one(sql, [node, since, before].map(Number), SqlRow::number)
    }

    fn last_items<'a>(
        &'a self,
        services: &'a [BareJid],
        limit: usize,
    ) -> StoreFut<'a, Vec<(StoredNode, PubsubItem)>> {
        let sql = format!(
            "SELECT {COUNTERS}, {NODE}, {ITEM}, CASE WHEN i.bytes <= {SMALL_ITEM_BYTES} THEN payload END
            FROM pubsub_node n CROSS JOIN pubsub_item i WHERE service {} AND sends_last = 1 AND i.node = number
            AND i.sequence = (SELECT max(sequence) FROM pubsub_item WHERE node = number) LIMIT $2",
            (self.dialect().one_of)("$1")
        );
        self.all(sql, vec![list(services), Number(limit as u64)], |row| {
            Ok((node(row)?, item(row)?))
        })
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
            "SELECT value FROM {} WHERE (SELECT (
                SELECT 1 FROM roster WHERE owner = number AND contact = $2 AND subscription IN ('from', 'both')
                AND (SELECT count(*) FROM blocked b WHERE b.owner = number AND b.jid IN ($2, $3, $4)) = 0
            ) FROM account WHERE jid = value) IS NULL",
            (self.dialect().table_of)("$1")
        );
        let values = vec![
            list(accounts),
            text(viewer.bare_str()),
            text(viewer),
            text(viewer.domain()),
        ];
        self.all(sql, values, SqlRow::bare_jid)
    }
}

pub(super) fn counters(row: &mut SqlRow) -> Result<NodeCounters, InvalidRow> {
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
