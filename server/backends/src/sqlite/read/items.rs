//! Reads of per-account and shared key-value items.

use bytes::Bytes;
use meerkat_storage::{AccountNumber, Items, LoginItem, StoreFut};
use xmpp_core::BareJid;

use super::{Sqlite, contact};

impl Items for Sqlite {
    fn item<'a>(
        &'a self,
        owner: AccountNumber,
        collection: &'a str,
        key: &'a str,
    ) -> StoreFut<'a, Option<Bytes>> {
        Box::pin(async move {
            let sql = "SELECT value FROM item WHERE owner = ? AND collection = ? AND key = ?";
            let query = sqlx::query_as(sql)
                .bind(owner.0 as i64)
                .bind(collection)
                .bind(key);
            let row: Option<(Vec<u8>,)> = self.one(query).await?;
            Ok(row.map(|row| row.0.into()))
        })
    }

    fn items<'a>(
        &'a self,
        owner: AccountNumber,
        collection: &'a str,
    ) -> StoreFut<'a, Vec<(String, Bytes)>> {
        Box::pin(async move {
            let sql = "SELECT key, value FROM item WHERE owner = ? AND collection = ? ORDER BY key";
            let query = sqlx::query_as(sql).bind(owner.0 as i64).bind(collection);
            let rows: Vec<(String, Vec<u8>)> = self.all(query).await?;
            Ok(rows
                .into_iter()
                .map(|(key, value)| (key, value.into()))
                .collect())
        })
    }

    fn collections<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Vec<String>> {
        Box::pin(async move {
            let sql = "SELECT DISTINCT collection FROM item WHERE owner = ? ORDER BY collection";
            let rows: Vec<(String,)> = self.all(sqlx::query_as(sql).bind(owner.0 as i64)).await?;
            Ok(rows.into_iter().map(|row| row.0).collect())
        })
    }

    fn login_item<'a>(
        &'a self,
        jid: &'a BareJid,
        collection: &'a str,
        key: &'a str,
    ) -> StoreFut<'a, Option<LoginItem>> {
        Box::pin(async move {
            let sql = "SELECT number, banned IS NOT NULL, value, salt
                       FROM account JOIN item ON item.owner = number LEFT JOIN secret ON secret.owner = number
                       WHERE jid = $1 AND collection = $2 AND key = $3";
            self.all(
                sqlx::query_as(sql)
                    .bind(jid.as_str())
                    .bind(collection)
                    .bind(key),
            )
            .await
            .map(LoginItem::from_rows)
        })
    }

    fn owners<'a>(
        &'a self,
        collection: &'a str,
        after: AccountNumber,
        limit: usize,
    ) -> StoreFut<'a, Vec<(AccountNumber, BareJid)>> {
        Box::pin(async move {
            let sql = "SELECT number, jid FROM account WHERE number IN
                           (SELECT DISTINCT owner FROM item WHERE collection = $1 AND owner > $2 ORDER BY owner LIMIT $3)
                       ORDER BY number";
            let rows: Vec<(i64, String)> = self
                .all(
                    sqlx::query_as(sql)
                        .bind(collection)
                        .bind(after.0 as i64)
                        .bind(limit as i64),
                )
                .await?;
            rows.into_iter()
                .map(|(number, jid)| {
                    Ok((AccountNumber(number as u64), contact(&jid, &self.context)?))
                })
                .collect()
        })
    }

    fn shared_item<'a>(&'a self, collection: &'a str, key: &'a str) -> StoreFut<'a, Option<Bytes>> {
        Box::pin(async move {
            let sql = "SELECT value FROM shared_item WHERE collection = ? AND key = ?";
            let row: Option<(Vec<u8>,)> = self
                .one(sqlx::query_as(sql).bind(collection).bind(key))
                .await?;
            Ok(row.map(|row| row.0.into()))
        })
    }
}
