//! Reads the oldest or the newest id of many archives, in at most one statement per span.

use meerkat_storage::archive::{ArchiveEnds, PageEnd};
use meerkat_storage::{AccountNumber, MessageId, StoreError};
use sqlx::AssertSqlSafe;

use super::Postgres;

impl Postgres {
    pub(super) async fn read_archive_ends(
        &self,
        owners: &[AccountNumber],
        end: PageEnd,
    ) -> Result<ArchiveEnds, StoreError> {
        let direction = match end {
            PageEnd::Oldest => "ASC",
            PageEnd::Newest => "DESC",
        };
        let mut ends = ArchiveEnds::new();
        for span in self.spans.between(&self.pool, -1, i64::MAX, end).await {
            let missing = owners.iter().filter(|owner| !ends.contains_key(owner));
            let asked: Vec<i64> = missing.map(|owner| owner.0 as i64).collect();
            if asked.is_empty() {
                break;
            }
            let within = span.condition("id");
            let sql = format!(
                "SELECT asked.owner, entry.id FROM unnest($1::bigint[]) AS asked (owner)
                 CROSS JOIN LATERAL (SELECT id FROM archive WHERE owner = asked.owner AND {within}
                     ORDER BY id {direction} LIMIT 1) AS entry"
            );
            let query = || sqlx::query_as(AssertSqlSafe(sql.as_str())).bind(&asked);
            for (owner, id) in self.pool.all::<(i64, i64)>(&query).await? {
                ends.insert(AccountNumber(owner as u64), MessageId(id as u64));
            }
        }
        Ok(ends)
    }
}
