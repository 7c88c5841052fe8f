//! Reads the end of an archive, its size and the state of the offline queue in one statement.

use meerkat_storage::archive::{NewestPage, PageEnd};
use meerkat_storage::{AccountNumber, MessageId, StoreError};
use sqlx::AssertSqlSafe;

use super::Postgres;
use super::archive::message_of;
use super::read::bounded;
use super::rows::saved;
use super::spans::Span;

/// id, time, stanza, the number of entries, whether the offline queue has any.
type PageRow = (i64, i64, Vec<u8>, i64, bool);

impl Postgres {
    pub(super) async fn read_newest_page(
        &self,
        owner: AccountNumber,
        limit: usize,
        count_limit: u64,
    ) -> Result<NewestPage, StoreError> {
        let spans = self
            .spans
            .between(&self.pool, -1, i64::MAX, PageEnd::Newest)
            .await;
        let span = spans.first().copied().unwrap_or(Span::ALL);
        let sql = select_page(span);
        let acknowledged = self.write_state.begin(owner).acknowledged().clone();
        let acknowledged: Vec<i64> = acknowledged.iter().map(|id| id.0 as i64).collect();
        let query = || {
            sqlx::query_as(AssertSqlSafe(sql.as_str()))
                .bind(owner.0 as i64)
                .bind(bounded(limit))
                .bind(bounded(limit).saturating_add_unsigned(count_limit))
                .bind(&acknowledged)
        };
        let rows = self.pool.all::<PageRow>(&query).await?;
        let length = rows.len() as u64;
        let mut page = NewestPage::default();
        for (id, time, stanza, entries, has_queued) in rows.into_iter().rev() {
            page.messages.push(saved((id, time, true, stanza)));
            page.earlier = (entries as u64).saturating_sub(length);
            page.has_queued = Some(has_queued);
        }
        if span == Span::ALL {
            return Ok(page);
        }
        let before = Some(MessageId(span.first as u64));
        page.complete(self, owner, before, limit, count_limit).await
    }
}

/// The subqueries refer to no row of the page, so each runs once. Their order makes the planner use
/// the primary keys, where it might otherwise expect an early match in a sequential scan.
fn select_page(span: Span) -> String {
    let within = span.condition("archive.id");
    let message = message_of("archive", span);
    format!(
        "SELECT archive.id, (extract(epoch FROM time) * 1000)::bigint, stanza,
            (SELECT count(*) FROM (SELECT FROM archive WHERE owner = $1 AND {within}
                ORDER BY id DESC LIMIT $3) AS counted),
            (SELECT id FROM waiting WHERE owner = $1 AND NOT id = ANY ($4) ORDER BY id LIMIT 1) IS NOT NULL
        FROM archive {message}
        WHERE archive.owner = $1 AND {within} AND EXISTS (SELECT FROM account WHERE number = $1)
        ORDER BY archive.id DESC LIMIT $2"
    )
}
