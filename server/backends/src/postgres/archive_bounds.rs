//! Reads the oldest and the newest id of many archives, in one statement per span.

use meerkat_storage::archive::{ArchiveBounds, PageEnd};
use meerkat_storage::{AccountNumber, MessageId, StoreError};
use sqlx::AssertSqlSafe;

use super::Postgres;

impl Postgres {
    pub(super) async fn read_archive_bounds(
        &self,
        owners: &[AccountNumber],
    ) -> Result<ArchiveBounds, StoreError> {
        let asked: Vec<i64> = owners.iter().map(|owner| owner.0 as i64).collect();
        let mut bounds = ArchiveBounds::default();
        if owners.is_empty() {
            return Ok(bounds);
        }
        let spans = self
            .spans
            .between(&self.pool, -1, i64::MAX, PageEnd::Oldest);
        for span in spans.await {
            let within = span.condition("id");
            let entries = format!("SELECT id FROM archive WHERE owner = asked.owner AND {within}");
            let sql = format!(
                "SELECT asked.owner, oldest.id, ({entries} ORDER BY id DESC LIMIT 1)
                 FROM unnest($1::bigint[]) AS asked (owner)
                 CROSS JOIN LATERAL ({entries} ORDER BY id LIMIT 1) AS oldest"
            );
            let query = || sqlx::query_as(AssertSqlSafe(sql.as_str())).bind(&asked);
            for (owner, oldest, newest) in self.pool.all::<(i64, i64, i64)>(&query).await? {
                let ids = [oldest, newest].map(|id| MessageId(id as u64));
                bounds.include(AccountNumber(owner as u64), ids);
            }
        }
        Ok(bounds)
    }
}
