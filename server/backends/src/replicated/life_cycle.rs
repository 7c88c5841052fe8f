//! Creating a cluster from the file, and starting and stopping replication.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use cluster::{LogMark, NodeId, StoredLog};
use meerkat_base::future::Fut;
use meerkat_base::task::Task;
use meerkat_storage::comparison::{Comparison, ScanSpeed};
use meerkat_storage::replica::{
    FileProgress, PeerCalls, PeerService, Replica, ReplicaContent, ReplicaParts, ReplicaStatus,
};
use meerkat_storage::{Items, StoreError, StoreFut};

use super::{Awaited, ReplicatedStore, applier, comparison, proposer};
use crate::sqlite::replica::{FirstNode, Rewrite};
use crate::sqlite::tools;

impl Replica for ReplicatedStore {
    fn status(&self) -> ReplicaStatus {
        let status = self.status.lock().clone();
        ReplicaStatus {
            position: *self.position.borrow(),
            committed: self.cluster.get().map_or(0, |parts| parts.log.committed()),
            ..status
        }
    }

    fn calls(&self) -> Option<Arc<dyn PeerCalls>> {
        self.cluster.get().map(|parts| parts.calls.clone())
    }

    fn has_applied(&self, node: NodeId, position: u64) -> StoreFut<'_, bool> {
        Box::pin(self.ask_has_applied(node, position))
    }

    fn content(&self) -> StoreFut<'_, ReplicaContent> {
        Box::pin(async {
            let Some(file) = self.file.load_full() else {
                let reason = self.status.lock().error.clone();
                return Ok(ReplicaContent::Damaged(reason.unwrap_or_default()));
            };
            if let Some(state) = file.replica_state() {
                return Ok(ReplicaContent::Cluster(state.identity));
            }
            // An unreadable file counts as having data, so that it is never replaced.
            Ok(
                match tools::on_thread(&self.options, |options, named| {
                    tools::has_data(options).map_err(|error| named.error(&error))
                })
                .await
                {
                    Ok(false) => ReplicaContent::Empty,
                    Ok(true) | Err(_) => ReplicaContent::Standalone,
                },
            )
        })
    }

    fn has_user_data(&self) -> StoreFut<'_, bool> {
        let in_file = || {
            tools::on_thread(&self.options, |options, named| {
                tools::has_data(options).map_err(|error| named.error(&error))
            })
        };
        Box::pin(async move {
            if in_file().await? {
                return Ok(true);
            }
            self.wait_for_commits(Awaited::AllWrites).await?;
            in_file().await
        })
    }

    fn local_shared_item<'a>(
        &'a self,
        collection: &'a str,
        key: &'a str,
    ) -> StoreFut<'a, Option<Bytes>> {
        Box::pin(async move { self.local()?.shared_item(collection, key).await })
    }

    fn create_cluster<'a>(
        &'a self,
        identity: &'a str,
        name: &'a str,
        address: &'a str,
    ) -> StoreFut<'a, NodeId> {
        Box::pin(async move {
            let first = first_node(identity, name, address);
            self.local()?.rewrite(Rewrite::CreateCluster(first)).await?;
            Ok(NodeId(1))
        })
    }

    fn set_aside(&self) -> StoreFut<'_, PathBuf> {
        Box::pin(async {
            let kept = self.move_file_aside("discarded").await?;
            self.reopen_file().await?;
            Ok(kept)
        })
    }

    fn progress(&self) -> Option<FileProgress> {
        let state = self.file.load_full()?.replica_state()?;
        Some(FileProgress {
            identity: state.identity,
            recreated: state.recreated,
            applied: state.applied,
            written: state.written,
        })
    }

    fn apply_stored_log<'a>(&'a self, log: &'a StoredLog) -> StoreFut<'a, bool> {
        Box::pin(async move {
            let (file, history) = (self.local()?, log.history());
            let Some(state) = file
                .replica_state()
                .filter(|state| history.contains(state.applied))
            else {
                return Ok(false);
            };
            let mut position = state.applied.index;
            while position < history.last() {
                let Ok(page) = log.read(position).await else {
                    return Ok(false);
                };
                match self
                    .apply_page(&file, &page, &|index| history.mark(index))
                    .await
                {
                    Ok(_) => position = page.end,
                    Err(error) if error.needs_copy() => return Ok(false),
                    Err(error) => return Err(StoreError::Unavailable(error.to_string())),
                }
            }
            Ok(true)
        })
    }

    fn recreate_cluster<'a>(
        &'a self,
        identity: &'a str,
        name: &'a str,
        address: &'a str,
    ) -> StoreFut<'a, NodeId> {
        Box::pin(async move {
            let file = self.local()?;
            file.rewrite(Rewrite::Recreate(first_node(identity, name, address)))
                .await?;
            let cluster = file.replica_cluster().await?;
            Ok(NodeId(cluster.ok_or_else(|| self.unavailable())?.begun_by))
        })
    }

    fn start(&self, parts: ReplicaParts) {
        let Some(store) = self.this.upgrade() else {
            return;
        };
        parts
            .calls
            .serve(PeerService::DatabaseCopy, self.this.clone());
        if self.cluster.set(parts).is_err() {
            return;
        }
        let verification = Task::job("copy verification").spawn(comparison::run(store.clone()));
        self.tasks.lock().push(verification);
        self.tasks
            .lock()
            .push(Task::job("replication").spawn(async move {
                if let Some(cluster) = store.cluster.get() {
                    tokio::join!(
                        applier::run(&store, cluster),
                        proposer::run(&store, cluster),
                        store.barriers.run(&cluster.log),
                    );
                }
            }));
    }

    fn until_ready(&self) -> Fut<'_, ()> {
        Box::pin(async {
            // Cannot fail: `self` owns the sender.
            let _ = self.is_ready.subscribe().wait_for(|ready| *ready).await;
        })
    }

    fn end_startup(&self) {
        self.is_starting.store(false, Ordering::Relaxed);
    }

    fn compare_copies(&self, speed: ScanSpeed) -> StoreFut<'_, Comparison> {
        Box::pin(self.compare(speed))
    }

    fn last_comparison(&self) -> StoreFut<'_, Option<Comparison>> {
        Box::pin(self.stored_comparison())
    }
}

impl ReplicatedStore {
    /// Durably records that the log may have writes that the file lacks.
    pub(super) async fn mark_in_use(&self) -> Result<(), StoreError> {
        self.local()?
            .rewrite(Rewrite::Advance(LogMark::default()))
            .await
            .map(drop)
    }

    /// Stops replication, and closes the file. Acknowledgements that were not flushed while Raft
    /// was running are lost, so their messages are delivered again.
    pub(super) async fn stop(&self) {
        self.is_closed.send_replace(true);
        let tasks = std::mem::take(&mut *self.tasks.lock());
        for task in tasks {
            task.abort();
            let _ = task.await;
        }
        if let (true, Ok(file)) = (self.has_caught_up(), self.local())
            && let Err(error) = file.rewrite(Rewrite::Close).await
        {
            tracing::warn!(%error, "failed to sync the database file");
        }
        self.close_file().await;
    }

    /// Returns whether the file has the committed writes. The log may end with entries of the
    /// session table, so an applied last batch of this process is proof too.
    fn has_caught_up(&self) -> bool {
        let status = self.status();
        let is_applied = status.position >= status.committed || !self.proposals.is_awaiting();
        *self.is_ready.borrow() && status.error.is_none() && !status.is_copying && is_applied
    }
}

fn first_node(identity: &str, name: &str, address: &str) -> FirstNode {
    FirstNode {
        identity: identity.to_owned(),
        name: name.to_owned(),
        address: address.to_owned(),
    }
}
