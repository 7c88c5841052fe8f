//! The cluster and its nodes, as rows of a replica.

use meerkat_base::time::Millis;
use meerkat_storage::replica::LOG_POSITIONS;
use meerkat_storage::{ClusterRow, NodeRow, NodeState, StoreError};
use sqlx::SqliteConnection;

use super::{Rewrite, origin, state};
use crate::sqlite::Sqlite;

/// The number of the most recent ids whose rows are kept after the removal of their nodes.
const REMOVED_KEPT: i64 = 1_024;

/// The node that creates a cluster, or re-creates it.
pub struct FirstNode {
    pub identity: String,
    pub name: String,
    pub address: String,
}

impl Sqlite {
    pub(crate) async fn replica_cluster(&self) -> Result<Option<ClusterRow>, StoreError> {
        if self.replica.lock().is_none() {
            return Ok(None);
        }
        let query = sqlx::query_as("SELECT identity, begun_by, begun FROM replica");
        let row: Option<(String, u32, i64)> = self.one(query).await?;
        Ok(row.map(|(identity, begun_by, begun)| ClusterRow {
            identity,
            begun_by,
            begun: begun as u64,
        }))
    }

    pub(crate) async fn replica_nodes(&self) -> Result<Vec<NodeRow>, StoreError> {
        if self.replica.lock().is_none() {
            return Ok(Vec::new());
        }
        let sql = "SELECT id, name, address, state, changed FROM replica_node ORDER BY id";
        let rows: Vec<(u32, String, String, String, i64)> = self.all(sqlx::query_as(sql)).await?;
        let node = |(id, name, address, state, changed): (_, _, _, String, i64)| {
            Ok(NodeRow {
                id,
                name,
                address,
                state: NodeState::from_name(&state)?,
                changed: changed as u64,
            })
        };
        rows.into_iter().map(node).collect()
    }
}

/// Allocates an id, and marks any earlier node with this name as removed.
pub async fn register(
    connection: &mut SqliteConnection,
    name: &str,
    address: &str,
    now: Millis,
) -> Result<u32, sqlx::Error> {
    let sql = "UPDATE replica SET last_node = last_node + 1;
        UPDATE replica_node SET state = 'removed', changed = ?3 WHERE name = ?1 AND state <> 'removed';
        DELETE FROM replica_node WHERE state = 'removed' AND id < (SELECT last_node FROM replica) - ?4;
        INSERT INTO replica_node SELECT last_node, ?1, ?2, 'joining', ?3 FROM replica";
    let insert = sqlx::query(sql).bind(name).bind(address).bind(now as i64);
    insert.bind(REMOVED_KEPT).execute(&mut *connection).await?;
    let id = sqlx::query_scalar("SELECT last_node FROM replica");
    id.fetch_one(connection).await
}

/// Returns false if the id is unknown. A removal is final.
pub async fn update(
    connection: &mut SqliteConnection,
    id: u32,
    address: &str,
    state: NodeState,
    now: Millis,
) -> Result<bool, sqlx::Error> {
    let sql = "UPDATE replica_node SET address = ?2, state = iif(state = 'removed', state, ?3), changed = ?4
        WHERE id = ?1";
    let update = sqlx::query(sql).bind(id).bind(address).bind(state.name());
    let updated = update.bind(now as i64).execute(connection).await?;
    Ok(updated.rows_affected() > 0)
}

/// Makes a node the creator of the cluster, and marks all others as removed.
async fn keep_only(
    connection: &mut SqliteConnection,
    id: u32,
    now: Millis,
) -> Result<(), sqlx::Error> {
    let sql = "UPDATE replica SET begun_by = ?1;
        UPDATE replica_node SET state = 'removed', changed = ?2 WHERE id <> ?1 AND state <> 'removed'";
    let remove = sqlx::query(sql).bind(id).bind(now as i64);
    remove.execute(connection).await.map(drop)
}

impl Rewrite {
    /// Must be called inside a transaction.
    pub(in crate::sqlite) async fn apply(
        &self,
        connection: &mut SqliteConnection,
        now: Millis,
    ) -> Result<bool, sqlx::Error> {
        match self {
            Rewrite::Advance(mark) => {
                let sql = "UPDATE replica SET position = ?1, log_epoch = ?2, log_hash = ?3 WHERE position < ?1;
                    UPDATE replica SET is_final = 0, syncs = syncs + 1";
                let advance = sqlx::query(sql).bind(mark.index as i64);
                let advance = advance.bind(mark.epoch as i64).bind(mark.hash as i64);
                advance.execute(connection).await?;
            }
            Rewrite::Recreate(first) => {
                let sql =
                    "UPDATE replica SET identity = ?, recreated = max(?, recreated + 1, written),
                    position = 0, log_epoch = 0, log_hash = 0";
                let restart = sqlx::query(sql).bind(&first.identity).bind(now as i64);
                restart.execute(&mut *connection).await?;
                let id = register(connection, &first.name, &first.address, now).await?;
                keep_only(connection, id, now).await?;
                origin::write(connection, origin::FIRST_COPY).await?;
            }
            Rewrite::Close => {
                let close = sqlx::query("UPDATE replica SET is_final = 1, syncs = syncs + 1");
                close.execute(connection).await?;
            }
            Rewrite::CreateCluster(first) => {
                state::create_tables(connection, &first.identity, now).await?;
                // These belong to an earlier cluster, whose node ids are used again.
                let forget = sqlx::query("DELETE FROM shared_item WHERE collection = ?");
                forget.bind(LOG_POSITIONS).execute(&mut *connection).await?;
                register(connection, &first.name, &first.address, now).await?;
                origin::write(connection, origin::FIRST_COPY).await?;
            }
            Rewrite::SetOrigin(digest) => origin::write(connection, digest).await?,
            // The cluster keeps its age, so that the old one's nodes never count as the older cluster.
            Rewrite::ForceNewCluster { was, identity, by } => {
                let sql = "UPDATE replica SET identity = ?2 WHERE identity IN (?1, ?2)";
                let rename = sqlx::query(sql).bind(was).bind(identity);
                if rename.execute(&mut *connection).await?.rows_affected() == 0 {
                    return Ok(false);
                }
                keep_only(connection, *by, now).await?;
            }
        }
        Ok(true)
    }
}
