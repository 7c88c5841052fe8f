//! The cluster's identity and its nodes: rows that all nodes of one database share.

use meerkat_storage::nodes::{ClusterRow, NodeRow, NodeState, Nodes};
use meerkat_storage::{StoreError, StoreFut};

use super::Postgres;

type Cluster = (String, i32, i64);

impl Nodes for Postgres {
    fn cluster<'a>(&'a self) -> StoreFut<'a, Option<ClusterRow>> {
        Box::pin(async move {
            let sql = "SELECT identity, begun_by, (extract(epoch FROM begun) * 1000)::bigint FROM cluster";
            let row: Option<Cluster> = self.pool.one(&|| sqlx::query_as(sql)).await?;
            Ok(row.map(cluster))
        })
    }

    fn create_cluster<'a>(&'a self, identity: &'a str, by: u32) -> StoreFut<'a, ClusterRow> {
        Box::pin(async move {
            // The first row committed wins. A node that loses the race reads the winner's row
            // below.
            let sql = "INSERT INTO cluster (one, identity, begun_by, begun) VALUES (true, $1, $2, clock_timestamp())
                 ON CONFLICT (one) DO NOTHING RETURNING identity";
            let by = number(by)?;
            let query = || sqlx::query_as(sql).bind(identity).bind(by);
            self.pool.one::<(String,)>(&query).await?;
            let gone = || {
                StoreError::Corrupt(
                    "the cluster row disappeared right after it was created".to_owned(),
                )
            };
            self.cluster().await?.ok_or_else(gone)
        })
    }

    fn force_new_cluster<'a>(
        &'a self,
        was: &'a str,
        identity: &'a str,
        by: u32,
    ) -> StoreFut<'a, bool> {
        Box::pin(async move {
            // One statement, so that no other node remains a member under the new identity.
            let sql = "WITH anew AS (
                     UPDATE cluster SET identity = $2, begun_by = $3, begun = clock_timestamp()
                     WHERE identity IN ($1, $2) RETURNING identity),
                 gone AS (
                     UPDATE cluster_node SET state = 'removed', changed = clock_timestamp()
                     WHERE id <> $3 AND state = 'member' AND EXISTS (SELECT FROM anew))
                 SELECT identity FROM anew";
            let by = number(by)?;
            let query = || sqlx::query_as(sql).bind(was).bind(identity).bind(by);
            Ok(self.pool.one::<(String,)>(&query).await?.is_some())
        })
    }

    fn register_node<'a>(&'a self, name: &'a str, address: &'a str) -> StoreFut<'a, u32> {
        Box::pin(async move {
            let query = || {
                sqlx::query_as("SELECT meerkat_draw_node($1, $2)")
                    .bind(name)
                    .bind(address)
            };
            let row: Option<(i32,)> = self.pool.one(&query).await?;
            let id = row.and_then(|(id,)| u32::try_from(id).ok());
            id.ok_or_else(|| {
                StoreError::Corrupt("the database did not allocate a node id".to_owned())
            })
        })
    }

    fn update_node<'a>(
        &'a self,
        id: u32,
        address: &'a str,
        state: NodeState,
    ) -> StoreFut<'a, bool> {
        Box::pin(async move {
            let sql =
                "UPDATE cluster_node SET address = $2, state = $3, changed = clock_timestamp()
                 WHERE id = $1 RETURNING id";
            let id = number(id)?;
            let query = || {
                sqlx::query_as(sql)
                    .bind(id)
                    .bind(address)
                    .bind(state.name())
            };
            Ok(self.pool.one::<(i32,)>(&query).await?.is_some())
        })
    }

    fn nodes<'a>(&'a self) -> StoreFut<'a, Vec<NodeRow>> {
        Box::pin(async move {
            let sql =
                "SELECT id, name, address, state, (extract(epoch FROM changed) * 1000)::bigint
                 FROM cluster_node ORDER BY id";
            let rows: Vec<(i32, String, String, String, i64)> =
                self.pool.all(&|| sqlx::query_as(sql)).await?;
            rows.into_iter()
                .map(|(id, name, address, state, changed)| {
                    let state = NodeState::from_name(&state)?;
                    Ok(NodeRow {
                        id: id.max(0) as u32,
                        name,
                        address,
                        state,
                        changed: changed.max(0) as u64,
                    })
                })
                .collect()
        })
    }
}

fn cluster(row: Cluster) -> ClusterRow {
    let (identity, begun_by, begun) = row;
    ClusterRow {
        identity,
        begun_by: begun_by.max(0) as u32,
        begun: begun.max(0) as u64,
    }
}

fn number(id: u32) -> Result<i32, StoreError> {
    i32::try_from(id).map_err(|_| StoreError::Corrupt(format!("no node has the id {id}")))
}
