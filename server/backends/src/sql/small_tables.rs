//! The declarations, reads and writes of the [small tables](meerkat_storage::small_tables).

use std::collections::BTreeSet;

use meerkat_storage::import::FormerIdHash;
use meerkat_storage::refusal::check_key;
use meerkat_storage::{
    AccountNumber, MessageId, SmallTableWrite, SmallTables, StoreError, StoreFut, WriteResult,
};
use xmpp_core::Jid;

use super::accounts::lock;
use super::executor::{Failure, SqlReads, SqlTransaction};
use super::tables::{Ownership, Table, Transfer, Type};
use super::value::SqlValue::Number;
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
];

const BLOCKED: &str = "SELECT jid FROM blocked WHERE owner = $1 ORDER BY jid";

impl SmallTables for SqlReads {
    fn blocked(&self, owner: AccountNumber) -> StoreFut<'_, Vec<Jid>> {
        self.all(BLOCKED, [Number(owner.0)], SqlRow::jid)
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
    }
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
