//! Reads Prosody's `sql` storage. The table `prosody` has a row for each key of a document, and
//! `prosodyarchive` has a row for each item of a list.

use std::collections::BTreeMap;

use serde_json::Value as Json;

use super::{Backend, Field, ItemVisitor, ListItem, Shape, Store, Visitor};
use crate::lua::{Table, Value};
use crate::record::ArchivedMessage;
use crate::sql::{ArchiveQuery, Database, Parameter, Row};
use crate::{ArchivePosition, ArchiveRead, ArchiveSink, Location, Loss, RowError, SourceError};

pub const DOCUMENTS: &str = "prosody";
pub const LISTS: &str = "prosodyarchive";
const ITEM_COLUMNS: &str = r#"sort_id, "key", "when", "with", "type", "value""#;
const STORES_PER_QUERY: usize = 100;

/// Lists the stores. Rows that belong to none are added to `losses`.
pub fn stores(
    database: &Database,
    index: usize,
    losses: &mut Vec<Loss>,
) -> Result<Vec<Store>, SourceError> {
    for table in [DOCUMENTS, LISTS] {
        database.require(table, &["host", "user", "store", "key", "type", "value"])?;
    }
    database.require(LISTS, &["sort_id", "when", "with"])?;
    let mut stores = BTreeMap::new();
    for shape in [Shape::Documents, Shape::Lists] {
        let mut add = |row: &Row| -> Result<(), RowError> {
            let (host, user, name) = (row.text("host")?, row.text("user")?, row.text("store")?);
            let store = stores
                .entry((host.to_owned(), name.to_owned(), shape))
                .or_insert_with(|| Store::new(host, name, shape, Backend::Sql(index)));
            store.users.insert(user.to_owned(), row.unsigned("total")?);
            Ok(())
        };
        let (table, key) = (table_of(shape), r#""host", "user", "store""#);
        let sql = format!("SELECT {key}, COUNT(*) AS total FROM {table} GROUP BY {key}");
        database.for_each(table, &sql, &[], |row| {
            if let Err(error) = add(row) {
                let loss = Loss::new("rows", error, row.location(&["host", "store", "user"]));
                losses.push(loss.times(row.unsigned("total").unwrap_or(1)));
            }
            Ok(())
        })?;
    }
    Ok(stores.into_values().collect())
}

pub fn location(store: &Store, user: Option<&str>) -> Location {
    let user = user.map_or_default(|user| format!(" user={user}"));
    let key = format!("host={} store={}{user}", store.host, store.name);
    Location::row(table_of(store.shape), key.escape_debug())
}

/// Visits each unreadable row, and each document without those rows.
pub fn read_documents(
    database: &Database,
    store: &Store,
    visit: &mut Visitor,
) -> Result<(), SourceError> {
    let sql = r#"SELECT * FROM prosody WHERE "host" = ? AND "store" = ? ORDER BY "user""#;
    let parameters = [&store.host, &store.name].map(Parameter::from);
    database.for_each_group(DOCUMENTS, sql, &parameters, &["user"], |rows| {
        // `stores` has reported the rows of an unreadable user.
        let Ok(user) = rows[0].text("user") else {
            return Ok(());
        };
        let mut document = Table::default();
        for row in rows {
            if let Err(error) = add_row(&mut document, row) {
                visit(
                    user,
                    row.location(&["host", "store", "user", "key"]),
                    Err(error),
                )?;
            }
        }
        visit(
            user,
            location(store, Some(user)),
            Ok(Field::new("value", &Value::Table(document))),
        )
    })
}

pub fn read_lists(
    database: &Database,
    stores: &[&Store],
    user: &str,
    visit: &mut ItemVisitor,
) -> Result<(), SourceError> {
    for stores in stores.chunks(STORES_PER_QUERY) {
        let names = vec!["?"; stores.len()].join(", ");
        let sql = format!(
            r#"SELECT "store", {ITEM_COLUMNS} FROM {LISTS}
               WHERE "host" = ? AND "user" = ? AND "store" IN ({names}) ORDER BY "store", sort_id"#
        );
        let mut parameters = vec![Parameter::from(&stores[0].host), user.into()];
        parameters.extend(stores.iter().map(|store| Parameter::from(&store.name)));
        database.for_each(LISTS, &sql, &parameters, |row| {
            visit(
                row.text("store").unwrap_or_default(),
                row.location(&["sort_id"]),
                list_item(row),
            )
        })?;
    }
    Ok(())
}

pub fn read_archive(
    database: &Database,
    store: &Store,
    user: &str,
    after: Option<&ArchivePosition>,
    sink: &mut ArchiveSink<'_>,
    convert: impl Fn(ListItem) -> Result<ArchivedMessage, RowError>,
) -> Result<ArchiveRead, SourceError> {
    let query = ArchiveQuery {
        table: LISTS,
        columns: ITEM_COLUMNS,
        owner: r#""host" = ? AND "user" = ? AND "store" = ?"#,
        parameters: &[store.host.as_str(), user, &store.name].map(Parameter::from),
        order: "sort_id",
        tie_breaker: None,
    };
    database.read_archive(&query, after, sink, |row| convert(list_item(row)?))
}

fn table_of(shape: Shape) -> &'static str {
    match shape {
        Shape::Documents => DOCUMENTS,
        Shape::Lists => LISTS,
    }
}

/// The row with the empty key holds the document's array, and all keys that are not strings.
fn add_row<'a>(document: &mut Table<'a>, row: &'a Row) -> Result<(), RowError> {
    match (row.text("key")?, value_of(row)?) {
        ("", Value::Table(rest)) => {
            document.array = rest.array;
            document.pairs.extend(rest.pairs);
        }
        (key, value) => document.pairs.push((key.into(), value)),
    }
    Ok(())
}

fn list_item(row: &Row) -> Result<ListItem, RowError> {
    Ok(ListItem {
        key: Some(row.text("key")?.to_owned()),
        time: Field::new("when", &row.text("when")?.into()).time()?,
        with: row.optional("with", Row::text)?.map(str::to_owned),
        element: Field::new("value", &value_of(row)?).element()?,
    })
}

fn value_of(row: &Row) -> Result<Value<'_>, RowError> {
    let text = row.text("value")?;
    match row.text("type")? {
        "string" | "xml" => Ok(text.into()),
        "boolean" => row.boolean("value").map(Value::Boolean),
        "number" => text
            .parse()
            .map(Value::Float)
            .map_err(|_| RowError::unexpected("value", "a number")),
        "json" => row.json("value").map(from_json),
        _ => Err(RowError::unexpected("type", "one of Prosody's value types")),
    }
}

fn from_json(json: Json) -> Value<'static> {
    match json {
        Json::Null => Value::Nil,
        Json::Bool(value) => Value::Boolean(value),
        Json::Number(number) => number.as_f64().map_or(Value::Nil, Value::Float),
        Json::String(text) => Value::String(text.into_bytes().into()),
        Json::Array(values) => Value::Table(Table::new(
            values.into_iter().map(from_json).collect(),
            Vec::new(),
        )),
        Json::Object(members) => Value::Table(from_object(members)),
    }
}

/// `__array` is a table's array. `__hash` alternates the keys that are not strings with values.
fn from_object(members: serde_json::Map<String, Json>) -> Table<'static> {
    let mut table = Table::default();
    for (key, value) in members {
        match (key.as_str(), from_json(value)) {
            ("__array", Value::Table(values)) => table.array = values.array,
            ("__hash", Value::Table(values)) => {
                let mut values = values.array.into_iter();
                table
                    .pairs
                    .extend(std::iter::from_fn(|| values.next().zip(values.next())));
            }
            (_, value) => table.pairs.push((from_json(Json::String(key)), value)),
        }
    }
    table
}
