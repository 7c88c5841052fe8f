//! Reads the oldest or the newest id of many archives in one statement.

use meerkat_storage::archive::{ArchiveEnds, PageEnd};
use meerkat_storage::{AccountNumber, MessageId, StoreError};
use rusqlite::params;

use super::Sqlite;

const OLDEST: &str = "SELECT asked.value,
    (SELECT id FROM archive WHERE owner = asked.value ORDER BY id) FROM json_each(?1) AS asked";
const NEWEST: &str = "SELECT asked.value,
    (SELECT id FROM archive WHERE owner = asked.value ORDER BY id DESC) FROM json_each(?1) AS asked";

impl Sqlite {
    pub(super) async fn read_archive_ends(
        &self,
        owners: &[AccountNumber],
        end: PageEnd,
    ) -> Result<ArchiveEnds, StoreError> {
        let (mut ends, mut asked) = (ArchiveEnds::new(), Vec::new());
        // The tail comes first: a message that has left it has an entry.
        for &owner in owners {
            let in_tail = self.write_state.lock().tail().archive_end(owner, end);
            ends.extend(in_tail.map(|id| (owner, id)));
            if in_tail.is_none() || end == PageEnd::Oldest {
                asked.push(owner);
            }
        }
        if asked.is_empty() {
            return Ok(ends);
        }
        let sql = match end {
            PageEnd::Oldest => OLDEST,
            PageEnd::Newest => NEWEST,
        };
        let asked = serde_json::json!(asked).to_string();
        let rows: Vec<(i64, Option<i64>)> = self
            .readers
            .read(move |connection| connection.all(sql, params![asked]))
            .await?;
        for (owner, id) in rows {
            ends.extend(id.map(|id| (AccountNumber(owner as u64), MessageId(id as u64))));
        }
        Ok(ends)
    }
}
