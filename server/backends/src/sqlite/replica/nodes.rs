//! The cluster and its nodes, as rows of a replica.

use meerkat_base::time::Millis;
use meerkat_storage::replica::LOG_POSITIONS;
use meerkat_storage::{ClusterRow, NodeRow, NodeState, StoreError};
use rusqlite::params;

use super::{Rewrite, origin, state};
use crate::sqlite::Sqlite;
use crate::sqlite::connection::Connection;
use crate::sqlite::failure::SqliteError;

/// The number of the most recent ids whose rows are kept after the removal of their nodes.
const REMOVED_KEPT: i64 = 1_024;
pub const NODES: &str = "SELECT id, name, address, state, changed FROM replica_node ORDER BY id";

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
        let row: Option<(String, u32, i64)> = self
            .readers
            .read(|connection| {
                connection.optional("SELECT identity, begun_by, begun FROM replica", &[])
            })
            .await?;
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
        let rows = self.readers.read(|connection| connection.all(NODES, &[]));
        node_rows(rows.await?)
    }
}

/// Converts the result of [`NODES`].
pub fn node_rows(
    rows: Vec<(u32, String, String, String, i64)>,
) -> Result<Vec<NodeRow>, StoreError> {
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

/// Allocates an id, and marks any earlier node with this name as removed.
pub fn register(
    connection: &Connection,
    name: &str,
    address: &str,
    now: Millis,
) -> Result<u32, SqliteError> {
    let sql = "UPDATE replica SET last_node = last_node + 1;
        UPDATE replica_node SET state = 'removed', changed = ?3 WHERE name = ?1 AND state <> 'removed';
        DELETE FROM replica_node WHERE state = 'removed' AND id < (SELECT last_node FROM replica) - ?4;
        INSERT INTO replica_node SELECT last_node, ?1, ?2, 'joining', ?3 FROM replica";
    connection.execute(sql, params![name, address, now as i64, REMOVED_KEPT])?;
    connection.one("SELECT last_node FROM replica", &[])
}

/// Returns false if the id is unknown. A removal is final.
pub fn update(
    connection: &Connection,
    id: u32,
    address: &str,
    state: NodeState,
    now: Millis,
) -> Result<bool, SqliteError> {
    let sql = "UPDATE replica_node SET address = ?2, state = iif(state = 'removed', state, ?3), changed = ?4
        WHERE id = ?1";
    let updated = connection.execute(sql, params![id, address, state.name(), now as i64])?;
    Ok(updated > 0)
}

/// Makes a node the creator of the cluster, and marks all others as removed.
fn keep_only(connection: &Connection, id: u32, now: Millis) -> Result<(), SqliteError> {
    let sql = "UPDATE replica SET begun_by = ?1;
        UPDATE replica_node SET state = 'removed', changed = ?2 WHERE id <> ?1 AND state <> 'removed'";
    connection.execute(sql, params![id, now as i64]).map(drop)
}

impl Rewrite {
    /// Must be called inside a transaction.
    pub(in crate::sqlite) fn apply(
        &self,
        connection: &Connection,
        now: Millis,
    ) -> Result<bool, SqliteError> {
        match self {
            Rewrite::Advance(mark) => {
                let sql = "UPDATE replica SET position = ?1, log_epoch = ?2, log_hash = ?3 WHERE position < ?1;
                    UPDATE replica SET is_final = 0, syncs = syncs + 1";
                connection.execute(
                    sql,
                    params![mark.index as i64, mark.epoch as i64, mark.hash as i64],
                )?;
            }
            Rewrite::Recreate(first) => {
                let sql =
                    "UPDATE replica SET identity = ?, recreated = max(?, recreated + 1, written),
                    position = 0, log_epoch = 0, log_hash = 0";
                connection.execute(sql, params![first.identity, now as i64])?;
                let id = register(connection, &first.name, &first.address, now)?;
                keep_only(connection, id, now)?;
                origin::write(connection, origin::FIRST_COPY)?;
            }
            Rewrite::Close => {
                connection.execute("UPDATE replica SET is_final = 1, syncs = syncs + 1", &[])?;
            }
            Rewrite::CreateCluster(first) => {
                state::create_tables(connection, &first.identity, now)?;
                // These belong to an earlier cluster, whose node ids are used again.
                connection.execute(
                    "DELETE FROM shared_item WHERE collection = ?",
                    params![LOG_POSITIONS],
                )?;
                register(connection, &first.name, &first.address, now)?;
                origin::write(connection, origin::FIRST_COPY)?;
            }
            Rewrite::SetOrigin(digest) => origin::write(connection, digest)?,
            // The cluster keeps its age, so that the old one's nodes never count as the older cluster.
            Rewrite::ForceNewCluster { was, identity, by } => {
                let sql = "UPDATE replica SET identity = ?2 WHERE identity IN (?1, ?2)";
                if connection.execute(sql, params![was, identity])? == 0 {
                    return Ok(false);
                }
                keep_only(connection, *by, now)?;
            }
        }
        Ok(true)
    }
}
