//! The declarations, reads and writes of the [small tables](meerkat_storage::small_tables).

use std::collections::BTreeSet;

use bytes::Bytes;
use meerkat_base::time::Millis;
use meerkat_storage::idempotency::KeyHash;
use meerkat_storage::import::FormerIdHash;
use meerkat_storage::refusal::check_key;
use meerkat_storage::{
    AccountNumber, MessageId, SmallTableWrite, SmallTables, StoreError, StoreFut, WriteResult,
};
use xmpp_core::Jid;

use super::accounts::lock;
use super::executor::{Failure, SqlReads, SqlTransaction};
use super::tables::{Ownership, Table, Transfer, Type};
use super::value::SqlValue::{Blob, Number};
use super::value::{SqlRow, list};

/// The small tables.
pub const TABLES: &[Table] = &[
    Table::new(
        "blocked",
        Ownership::Cascade("owner"),
        Transfer::WithAccounts,
        &[("owner", Type::Integer), ("jid", Type::Text)],
    )
    .with_long_key("jid"),
    Table::new(
        "former_id",
        Ownership::Cascade("owner"),
        Transfer::ByRowid,
        &[
            ("owner", Type::Integer),
            ("id", Type::Integer),
            ("hash", Type::Integer),
        ],
    ),
    Table::new(
        "idempotency_key",
        Ownership::Unowned,
        Transfer::ByRowid,
        &[
            ("hash", Type::Integer),
            ("expires", Type::Integer),
            ("value", Type::Blob),
        ],
    ),
];

/// Stores an idempotency key unless it exists.
pub const INSERT_KEY: &str =
    "INSERT INTO idempotency_key (hash, value, expires) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING";
/// Deletes an idempotency key if it has this value.
pub const DELETE_KEY: &str = "DELETE FROM idempotency_key WHERE hash = $1 AND value = $2";
const BLOCKED: &str = "SELECT jid FROM blocked WHERE owner = $1 ORDER BY jid";

impl SmallTables for SqlReads {
    fn blocked(&self, owner: AccountNumber) -> StoreFut<'_, Vec<Jid>> {
        self.all(BLOCKED, [Number(owner.0)], SqlRow::jid)
    }

    fn idempotency_key(&self, hash: KeyHash) -> StoreFut<'_, Option<Bytes>> {
        let sql = "SELECT value FROM idempotency_key WHERE hash = $1";
        self.optional(sql, [Number(hash.0)], SqlRow::blob)
    }

    fn former_ids(&self, owner: AccountNumber, hash: FormerIdHash) -> StoreFut<'_, Vec<MessageId>> {
        // `id + 0` keeps the planner from scanning the owner's rows in the order of the primary key.
        let sql =
            "SELECT id FROM former_id WHERE owner = $1 AND hash = $2 ORDER BY id + 0 LIMIT 16";
        self.all(sql, [owner.0, hash.0].map(Number), |row| {
            row.number().map(MessageId)
        })
    }
}

pub(super) async fn apply(
    sql: &mut dyn SqlTransaction,
    write: SmallTableWrite,
) -> Result<WriteResult, Failure> {
    match write {
        SmallTableWrite::Block { owner, jids, limit } => block(sql, owner, jids, limit).await,
        SmallTableWrite::Unblock { owner, jids } => unblock(sql, owner, jids).await,
        SmallTableWrite::SwapKey {
            hash,
            expected,
            value,
            expires,
        } => swap_key(sql, hash, expected, value, expires).await,
        SmallTableWrite::ExpireKeys { before, limit } => {
            let values = [before, limit.into()].map(Number);
            let dropped = sql.run(sql.dialect().expire_keys, &values).await?;
            Ok(WriteResult::Dropped(dropped))
        }
    }
}

async fn swap_key(
    sql: &mut dyn SqlTransaction,
    hash: KeyHash,
    expected: Option<Bytes>,
    value: Option<Bytes>,
    expires: Millis,
) -> Result<WriteResult, Failure> {
    let key = Number(hash.0);
    let changed = match (expected.map(Blob), value.map(Blob)) {
        (None, None) => return Ok(WriteResult::Done),
        (None, Some(value)) => sql.run(INSERT_KEY, &[key, value, Number(expires)]).await?,
        (Some(expected), None) => sql.run(DELETE_KEY, &[key, expected]).await?,
        (Some(expected), Some(value)) => {
            let update = "UPDATE idempotency_key SET value = $1 WHERE hash = $2 AND value = $3";
            sql.run(update, &[value, key, expected]).await?
        }
    };
    if changed == 0 {
        return Err(StoreError::KeysUsed(vec![hash]).into());
    }
    Ok(WriteResult::Done)
}

async fn block(
    sql: &mut dyn SqlTransaction,
    owner: AccountNumber,
    mut jids: Vec<Jid>,
    limit: u32,
) -> Result<WriteResult, Failure> {
    let mut blocked = lock_block_list(sql, owner).await?;
    jids.retain(|jid| blocked.insert(jid.clone()));
    if blocked.len() > limit as usize {
        return Err(StoreError::block_list_full(limit).into());
    }
    jids.iter().try_for_each(|jid| check_key(jid.as_str()))?;
    let added = (sql.dialect().table_of)("$2");
    let add = format!("INSERT INTO blocked (owner, jid) SELECT $1, value FROM {added}");
    sql.run(&add, &[Number(owner.0), list(&jids)]).await?;
    Ok(WriteResult::Jids(jids))
}

async fn unblock(
    sql: &mut dyn SqlTransaction,
    owner: AccountNumber,
    jids: Vec<Jid>,
) -> Result<WriteResult, Failure> {
    let mut blocked = lock_block_list(sql, owner).await?;
    if jids.is_empty() {
        sql.run("DELETE FROM blocked WHERE owner = $1", &[Number(owner.0)])
            .await?;
        return Ok(WriteResult::Jids(blocked.into_iter().collect()));
    }
    let removed: Vec<Jid> = jids.iter().filter_map(|jid| blocked.take(jid)).collect();
    let is_removed = (sql.dialect().one_of)("$2");
    let remove = format!("DELETE FROM blocked WHERE owner = $1 AND jid {is_removed}");
    sql.run(&remove, &[Number(owner.0), list(&removed)]).await?;
    Ok(WriteResult::Jids(removed))
}

/// Locks the account, and returns its block list.
async fn lock_block_list(
    sql: &mut dyn SqlTransaction,
    owner: AccountNumber,
) -> Result<BTreeSet<Jid>, Failure> {
    lock(sql, owner).await?;
    let mut rows = sql.rows(BLOCKED, &[Number(owner.0)]).await?;
    Ok(rows.iter_mut().map(SqlRow::jid).collect::<Result<_, _>>()?)
}
