//! Reads the oldest and the newest id of many archives in one statement.

use meerkat_storage::archive::ArchiveBounds;
use meerkat_storage::{AccountNumber, MessageId, StoreError};
use rusqlite::params;

use super::Sqlite;

/// Each aggregate is an index seek only in a subquery of its own.
const BOUNDS: &str = "SELECT asked.value,
    (SELECT min(id) FROM archive WHERE owner = asked.value),
    (SELECT max(id) FROM archive WHERE owner = asked.value) FROM json_each(?1) AS asked";

impl Sqlite {
    pub(super) async fn read_archive_bounds(
        &self,
        owners: &[AccountNumber],
    ) -> Result<ArchiveBounds, StoreError> {
        let mut bounds = ArchiveBounds::default();
        // The tail comes first: a message that has left it has an entry.
        for &owner in owners {
            bounds.include(owner, self.write_state.lock().tail().archive_bounds(owner));
        }
        let owners = serde_json::json!(owners).to_string();
        let rows: Vec<(i64, Option<i64>, Option<i64>)> = self
            .readers
            .read(move |connection| connection.all(BOUNDS, params![owners]))
            .await?;
        for (owner, oldest, newest) in rows {
            let ids = oldest.into_iter().chain(newest);
            bounds.include(
                AccountNumber(owner as u64),
                ids.map(|id| MessageId(id as u64)),
            );
        }
        Ok(bounds)
    }
}
