//! Finds the owners that have expired messages.

use meerkat_base::time::Millis;
use meerkat_storage::{AccountNumber, EntryKind, StoreError};
use rusqlite::params;
use xmpp_core::date::format_utc;

use super::Sqlite;
use super::apply::Change;
use crate::sql::tables::entry_table;

impl Sqlite {
    /// Looks up the oldest entry of each owner. An entry whose message is missing counts as
    /// expired, as it does for a purge.
    pub(super) async fn find_expired_owners(
        &self,
        kind: EntryKind,
        owners: &[AccountNumber],
        before: Millis,
    ) -> Result<Vec<AccountNumber>, StoreError> {
        // On a quiet server, old messages may still be in the tail, where they have no entries.
        self.change(Change::IndexOld(before)).await?;
        let sql = format!(
            "SELECT asked.value FROM json_each(?1) AS asked WHERE (
                 SELECT coalesce(time, '') FROM {} AS entry LEFT JOIN message ON message.id = entry.id
                 WHERE entry.owner = asked.value ORDER BY entry.id LIMIT 1) < ?2",
            entry_table(kind)
        );
        let owners = serde_json::json!(owners).to_string();
        let expired: Vec<(i64,)> = self
            .readers
            .read(move |connection| connection.all(&sql, params![owners, format_utc(before)]))
            .await?;
        let expired = expired.into_iter().map(|row| AccountNumber(row.0 as u64));
        Ok(expired.collect())
    }
}
