//! Bulk reads of the offline queues, with which the nodes find what a crashed node left undelivered.
//! Each account costs one index probe, and each statement covers a bounded number of accounts.

use meerkat_base::time::Millis;
use meerkat_storage::archive::MAX_TIME_SKEW;
use meerkat_storage::push::{COLLECTION, KEY, PushCandidates, PushRecord, PushScan};
use meerkat_storage::records::decode;
use meerkat_storage::{AccountNumber, MessageId, StoreError, StoreFut};

use super::rows::contact;
use super::{Postgres, locks};

const ACCOUNTS_PER_STATEMENT: usize = 16_384;

/// Selects the first $2 ids of each non-empty queue of the owners $1.
const QUEUED_IDS: &str = "SELECT o.account, queue.ids FROM unnest($1::bigint[]) AS o (account)
    CROSS JOIN LATERAL (
        SELECT ARRAY(SELECT id FROM waiting WHERE owner = o.account ORDER BY id LIMIT $2) AS ids OFFSET 0
    ) AS queue
    WHERE cardinality(queue.ids) > 0";

/// Examines $2 accounts after $1. Selects those that have a message of the last $3 milliseconds in
/// their queue, and the item ($4, $5): JID, newest id and item. If more accounts may follow, one
/// more row has only the last account's number.
const PUSH_CANDIDATES: &str = "WITH page AS MATERIALIZED (
        SELECT number, jid FROM account WHERE number > $1 ORDER BY number LIMIT $2
    )
    SELECT page.jid, newest.id, record.value FROM page
    CROSS JOIN LATERAL (
        SELECT id FROM waiting WHERE owner = page.number
            AND id >= (SELECT ((extract(epoch FROM now()) * 1000)::bigint - $3) << 20)
        ORDER BY id DESC LIMIT 1
    ) AS newest
    CROSS JOIN LATERAL (
        SELECT value FROM item
        WHERE owner = page.number AND collection = $4 AND key = $5 AND newest.id IS NOT NULL OFFSET 0
    ) AS record
    UNION ALL SELECT NULL, max(number), NULL FROM page HAVING count(*) = $2";

impl PushScan for Postgres {
    fn candidates<'a>(
        &'a self,
        after: AccountNumber,
        max_age: Millis,
    ) -> StoreFut<'a, PushCandidates> {
        Box::pin(self.read_push_candidates(after, max_age))
    }
}

impl Postgres {
    pub(super) async fn read_queued_ids(
        &self,
        owners: &[AccountNumber],
        limit: usize,
    ) -> Result<Vec<(AccountNumber, Vec<MessageId>)>, StoreError> {
        let mut queues = Vec::new();
        if !owners.is_empty() {
            // The last commit of a crashed node may still be waiting for a lock or a standby.
            locks::await_saves(&self.pool).await?;
        }
        for owners in owners.chunks(ACCOUNTS_PER_STATEMENT) {
            let owners: Vec<i64> = owners.iter().map(|owner| owner.0 as i64).collect();
            let query = || sqlx::query_as(QUEUED_IDS).bind(&owners).bind(limit as i64);
            let rows: Vec<(i64, Vec<i64>)> = self.pool.all(&query).await?;
            for (owner, ids) in rows {
                let ids = ids.into_iter().map(|id| MessageId(id as u64));
                queues.push((AccountNumber(owner as u64), ids.collect()));
            }
        }
        Ok(queues)
    }

    async fn read_push_candidates(
        &self,
        after: AccountNumber,
        max_age: Millis,
    ) -> Result<PushCandidates, StoreError> {
        // As in `read_queued_ids`, once for the whole scan.
        if after == AccountNumber(0) {
            locks::await_saves(&self.pool).await?;
        }
        let query = || {
            sqlx::query_as(PUSH_CANDIDATES)
                .bind(after.0 as i64)
                .bind(ACCOUNTS_PER_STATEMENT as i64)
                .bind((max_age + MAX_TIME_SKEW) as i64)
                .bind(COLLECTION)
                .bind(KEY)
        };
        let rows: Vec<(Option<String>, i64, Option<Vec<u8>>)> = self.pool.all(&query).await?;
        let mut candidates = PushCandidates::default();
        for (jid, number, record) in rows {
            match jid.zip(record) {
                Some((jid, record)) if is_unnotified(&record, MessageId(number as u64)) => {
                    let jid = contact(&jid, self.pool.context())?;
                    candidates.accounts.push(jid);
                }
                Some(_) => {}
                None => candidates.next = Some(AccountNumber(number as u64)),
            }
        }
        Ok(candidates)
    }
}

/// Returns whether a registration has not been notified of the message. A damaged record has none
/// that could be notified, and must not stop the scan of the other accounts.
fn is_unnotified(record: &[u8], newest: MessageId) -> bool {
    let record: PushRecord = decode(record).unwrap_or_default();
    let mut registrations = record.registrations.iter();
    registrations.any(|registration| registration.woken < newest)
}
