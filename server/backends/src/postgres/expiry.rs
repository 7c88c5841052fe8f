//! Finds the owners that have expired messages.

use std::collections::BTreeSet;

use meerkat_base::time::Millis;
use meerkat_storage::archive::{MAX_TIME_SKEW, PageEnd};
use meerkat_storage::{AccountNumber, EntryKind, StoreError};
use sqlx::AssertSqlSafe;

use super::Postgres;
use super::archive::{instant, message_of, millis};
use crate::sql::tables::entry_table;

impl Postgres {
    /// Looks up the oldest entry of each owner, in one statement per span. An owner is done with
    /// the first span in which it has an entry, and spans after the cutoff are not opened.
    pub(super) async fn find_expired_owners(
        &self,
        kind: EntryKind,
        owners: &[AccountNumber],
        before: Millis,
    ) -> Result<Vec<AccountNumber>, StoreError> {
        let mut unknown: BTreeSet<i64> = owners.iter().map(|owner| owner.0 as i64).collect();
        let mut expired = Vec::new();
        let (_, bound) = self
            .ids_around(before.saturating_add(MAX_TIME_SKEW))
            .await?;
        for span in self
            .spans
            .between(&self.pool, -1, bound, PageEnd::Oldest)
            .await
        {
            if unknown.is_empty() {
                break;
            }
            let sql = format!(
                "SELECT asked.owner, time < {} FROM unnest($1::bigint[]) AS asked (owner)
                 CROSS JOIN LATERAL (
                     SELECT id FROM {} WHERE owner = asked.owner AND {} ORDER BY id LIMIT 1) AS entry {}",
                instant("$2"),
                entry_table(kind),
                span.condition("id"),
                message_of("entry", span)
            );
            let asked: Vec<i64> = unknown.iter().copied().collect();
            let query = || {
                sqlx::query_as(AssertSqlSafe(sql.as_str()))
                    .bind(&asked)
                    .bind(millis(before))
            };
            for (owner, is_expired) in self.pool.all::<(i64, bool)>(&query).await? {
                unknown.remove(&owner);
                expired.extend(is_expired.then_some(AccountNumber(owner as u64)));
            }
        }
        Ok(expired)
    }
}
