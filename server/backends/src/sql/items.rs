//! Key-value items, per account and shared.

use bytes::Bytes;
use meerkat_storage::refusal::check_key;
use meerkat_storage::{AccountNumber, Items, LoginItem, StoreError, StoreFut};
use xmpp_core::BareJid;

use super::accounts;
use super::executor::{Failure, SqlReads, SqlTransaction};
use super::tables::{Ownership, Table, Transfer, Type};
use super::value::SqlValue::{self, Blob, Number};
use super::value::{InvalidRow, SqlRow, list, text};

/// The tables of key-value data.
pub const TABLES: &[Table] = &[
    Table::new(
        "item",
        Ownership::Cascade("owner"),
        Transfer::WithAccounts,
        &[
            ("owner", Type::Integer),
            ("collection", Type::Text),
            ("key", Type::Text),
            ("value", Type::Blob),
        ],
    )
    .with_long_key("key"),
    Table::new(
        "shared_item",
        Ownership::Unowned,
        Transfer::Whole,
        &[
            ("place", Type::Serial),
            ("collection", Type::Text),
            ("key", Type::Text),
            ("value", Type::Blob),
        ],
    )
    .with_long_key("key"),
    Table::new(
        "shared_secret",
        Ownership::Unowned,
        Transfer::Whole,
        &[("name", Type::Text), ("value", Type::Blob)],
    ),
];

/// Stores a shared secret. The first committed value wins, whichever node proposed it.
pub const SHARE_SECRET: &str =
    "INSERT INTO shared_secret (name, value) VALUES ($1, $2) ON CONFLICT DO NOTHING";
/// The items of the collection `$2` of the account with the JID `$1`.
pub const ITEMS_BY_JID: &str = "SELECT key, value FROM item
    WHERE owner = (SELECT number FROM account WHERE jid = $1) AND collection = $2";
const ITEM: &str = "SELECT value FROM item WHERE owner = $1 AND collection = $2 AND key = $3";

impl Items for SqlReads {
    fn item<'a>(
        &'a self,
        owner: AccountNumber,
        collection: &'a str,
        key: &'a str,
    ) -> StoreFut<'a, Option<Bytes>> {
        let values = [Number(owner.0), text(collection), text(key)];
        self.optional(ITEM, values, SqlRow::blob)
    }

    fn items<'a>(
        &'a self,
        owner: AccountNumber,
        collection: &'a str,
    ) -> StoreFut<'a, Vec<(String, Bytes)>> {
        let sql = "SELECT key, value FROM item
            WHERE owner = $1 AND collection = $2 ORDER BY key";
        let values = [Number(owner.0), text(collection)];
        self.all(sql, values, |row| Ok((row.text()?, row.blob()?)))
    }

    fn items_with_keys<'a>(
        &'a self,
        owner: AccountNumber,
        collection: &'a str,
        keys: &'a [String],
    ) -> StoreFut<'a, Vec<(String, Bytes)>> {
        let sql = format!(
            "SELECT key, value FROM item WHERE owner = $1 AND collection = $2 AND key {} ORDER BY key",
            (self.dialect().one_of)("$3")
        );
        let values = [Number(owner.0), text(collection), list(keys)];
        self.all(sql, values, |row| Ok((row.text()?, row.blob()?)))
    }

    fn values_of<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        collection: &'a str,
    ) -> StoreFut<'a, Vec<(AccountNumber, Bytes)>> {
        let sql = format!(
            "SELECT owner, value FROM item WHERE owner {} AND collection = $2",
            (self.dialect().one_of_numbers)("$1")
        );
        self.all(sql, [list(owners), text(collection)], |row| {
            Ok((AccountNumber(row.number()?), row.blob()?))
        })
    }

    fn item_of_each<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        collection: &'a str,
        key: &'a str,
    ) -> StoreFut<'a, Vec<(AccountNumber, Bytes)>> {
        let sql = format!(
            "SELECT owner, value FROM item WHERE owner {} AND collection = $2 AND key = $3",
            (self.dialect().one_of_numbers)("$1")
        );
        let values = [list(owners), text(collection), text(key)];
        self.all(sql, values, |row| {
            Ok((AccountNumber(row.number()?), row.blob()?))
        })
    }

    fn collection_lengths<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        collection: &'a str,
    ) -> StoreFut<'a, Vec<(AccountNumber, u64)>> {
        let sql = format!(
            "SELECT owner, count(*) FROM item
            WHERE owner {} AND collection = $2 GROUP BY owner",
            (self.dialect().one_of_numbers)("$1")
        );
        self.all(sql, [list(owners), text(collection)], |row| {
            Ok((AccountNumber(row.number()?), row.number()?))
        })
    }

    fn collections<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Vec<String>> {
        let sql = "SELECT DISTINCT collection FROM item
            WHERE owner = $1 ORDER BY collection";
        self.all(sql, [Number(owner.0)], SqlRow::text)
    }

    fn login_item<'a>(
        &'a self,
        jid: &'a BareJid,
        collection: &'a str,
        key: &'a str,
    ) -> StoreFut<'a, Option<LoginItem>> {
        let sql = "SELECT number, banned IS NOT NULL, value, salt FROM account
            JOIN item ON item.owner = number LEFT JOIN secret ON secret.owner = number
            WHERE jid = $1 AND collection = $2 AND key = $3";
        let values = [text(jid), text(collection), text(key)];
        let rows = self.all(sql, values, login_item);
        Box::pin(async { Ok(rows.await?.into_iter().reduce(merge_salts)) })
    }

    fn owners<'a>(
        &'a self,
        collection: &'a str,
        after: AccountNumber,
        limit: usize,
    ) -> StoreFut<'a, Vec<(AccountNumber, BareJid)>> {
        let sql = "SELECT number, jid FROM account WHERE number IN (
                SELECT DISTINCT owner FROM item
                WHERE collection = $1 AND owner > $2 ORDER BY owner LIMIT $3
            ) ORDER BY number";
        let values = [text(collection), Number(after.0), Number(limit as u64)];
        self.all(sql, values, |row| {
            Ok((AccountNumber(row.number()?), row.bare_jid()?))
        })
    }

    fn shared_item<'a>(&'a self, collection: &'a str, key: &'a str) -> StoreFut<'a, Option<Bytes>> {
        let sql = "SELECT value FROM shared_item WHERE collection = $1 AND key = $2";
        self.optional(sql, [text(collection), text(key)], SqlRow::blob)
    }
}

impl SqlReads {
    /// Returns a secret that all nodes share, if it exists.
    pub fn stored_secret(&self, name: &str) -> StoreFut<'_, Option<Vec<u8>>> {
        let sql = "SELECT value FROM shared_secret WHERE name = $1";
        self.optional(sql, [text(name)], |row| row.blob().map(Vec::from))
    }
}

/// Reads one row of a login item. There is one row for each salt, or one without a salt.
fn login_item(row: &mut SqlRow) -> Result<LoginItem, InvalidRow> {
    Ok(LoginItem {
        owner: AccountNumber(row.number()?),
        banned: row.boolean()?,
        value: row.blob()?,
        salts: Vec::from_iter(row.optional(SqlRow::blob)?.map(Vec::from)),
    })
}

fn merge_salts(mut item: LoginItem, other: LoginItem) -> LoginItem {
    item.salts.extend(other.salts);
    item
}

/// Identifies an item of an account that the transaction has locked.
pub(super) struct ItemKey {
    owner: AccountNumber,
    collection: String,
    key: String,
}

impl ItemKey {
    /// Locks the account. Fails if it does not exist.
    pub async fn lock(
        sql: &mut dyn SqlTransaction,
        owner: AccountNumber,
        collection: String,
        key: String,
    ) -> Result<ItemKey, Failure> {
        accounts::lock(sql, owner).await?;
        Ok(ItemKey {
            owner,
            collection,
            key,
        })
    }

    /// Sets the value, unless the collection would exceed `limit_bytes`.
    pub async fn set(
        &self,
        sql: &mut dyn SqlTransaction,
        value: Bytes,
        limit_bytes: u64,
    ) -> Result<(), Failure> {
        const USAGE: &str = "SELECT
                sum(octet_length(key) + octet_length(value)) FILTER (WHERE key <> $3),
                count(*) FILTER (WHERE key = $3) = 0
            FROM item WHERE owner = $1 AND collection = $2";
        const PUT: &str = "INSERT INTO item (owner, collection, key, value) VALUES ($1, $2, $3, $4)
            ON CONFLICT (owner, collection, key) DO UPDATE SET value = $4";
        let mut values = self.values();
        let usage = sql.rows(USAGE, &values).await?.pop();
        let mut usage = usage.ok_or(InvalidRow::Missing)?;
        let other_bytes = usage.number()?;
        let is_new = usage.boolean()?;
        if other_bytes + (self.key.len() + value.len()) as u64 > limit_bytes {
            return Err(StoreError::collection_full(limit_bytes).into());
        }
        if is_new {
            check_key(&self.key)?;
        }
        values.push(Blob(value));
        sql.run(PUT, &values).await.map(drop)
    }

    /// Removes the item, if it exists.
    pub async fn remove(&self, sql: &mut dyn SqlTransaction) -> Result<(), Failure> {
        let remove = "DELETE FROM item WHERE owner = $1 AND collection = $2 AND key = $3";
        sql.run(remove, &self.values()).await.map(drop)
    }

    /// Fails unless the item has the expected value.
    pub async fn expect(
        &self,
        sql: &mut dyn SqlTransaction,
        expected: Option<Bytes>,
    ) -> Result<(), Failure> {
        let mut rows = sql.rows(ITEM, &self.values()).await?;
        if rows.first_mut().map(SqlRow::blob).transpose()? != expected {
            return Err(StoreError::value_changed(&self.collection, &self.key).into());
        }
        Ok(())
    }

    fn values(&self) -> Vec<SqlValue> {
        vec![
            Number(self.owner.0),
            text(&self.collection),
            text(&self.key),
        ]
    }
}

pub(super) async fn swap_shared(
    sql: &mut dyn SqlTransaction,
    collection: &str,
    key: &str,
    expected: Option<Bytes>,
    value: Bytes,
) -> Result<(), Failure> {
    check_key(key)?;
    let swap = if expected.is_some() {
        "UPDATE shared_item SET value = $3 WHERE collection = $1 AND key = $2 AND value = $4"
    } else {
        "INSERT INTO shared_item (collection, key, value) VALUES ($1, $2, $3)
         ON CONFLICT (collection, key) DO NOTHING"
    };
    let mut values = vec![text(collection), text(key), Blob(value)];
    values.extend(expected.map(Blob));
    if sql.run(swap, &values).await? == 0 {
        return Err(StoreError::value_changed(collection, key).into());
    }
    Ok(())
}

/// Sets a shared item, and evicts the oldest of its collection beyond `limit`.
pub(super) async fn set_shared(
    sql: &mut dyn SqlTransaction,
    collection: &str,
    key: &str,
    value: Bytes,
    limit: u32,
) -> Result<(), Failure> {
    check_key(key)?;
    if let Some(lock) = sql.dialect().lock_collection {
        sql.run(lock, &[text(collection)]).await?;
    }
    let values = [text(collection), text(key), Blob(value)];
    sql.run(sql.dialect().replace_shared_item, &values).await?;
    let evict = "DELETE FROM shared_item WHERE collection = $1 AND place <= (
        SELECT place FROM shared_item WHERE collection = $1 ORDER BY place DESC LIMIT 1 OFFSET $2)";
    let values = [text(collection), Number(limit.into())];
    sql.run(evict, &values).await.map(drop)
}
