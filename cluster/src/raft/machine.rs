//! The Raft state machine, which applies log entries to the session table.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::{Stream, StreamExt};
use openraft::storage::{EntryResponder, RaftSnapshotBuilder, RaftStateMachine};
use openraft::{EntryPayload, OptionalSend};

use super::node::to_node_id;
use super::snapshots::{SnapshotBody, SnapshotStore, write_snapshot};
use super::{LogId, NodeAddress, Proposal, Snapshot, SnapshotMeta, StoredMembership, Types};
use crate::wire::TooNew;
use crate::{Batch, BatchReply, Frozen, NodeId, SessionTable};

/// An observer of the state machine, called synchronously and in log order. It must not block.
pub(crate) trait ApplyObserver: Send + Sync {
    fn batch(&self, batch: &Batch, reply: &BatchReply, bytes: usize);
    /// Reports the complete membership as of the last applied entry.
    fn members(&self, members: BTreeMap<NodeId, NodeAddress>);
    /// Reports that a snapshot is about to replace the table. The entries that it covers are not
    /// reported.
    fn before_restore(&self);
    fn restored(&self);
}

pub struct StateMachine {
    table: Arc<SessionTable>,
    snapshots: SnapshotStore,
    observer: Arc<dyn ApplyObserver>,
    last: Option<LogId>,
    membership: StoredMembership,
}

pub struct TableSnapshotBuilder {
    frozen: Arc<Frozen>,
    meta: SnapshotMeta,
    snapshots: SnapshotStore,
}

impl StateMachine {
    /// Creates the state machine, and loads the current snapshot if there is one.
    pub fn open(
        table: Arc<SessionTable>,
        store: SnapshotStore,
        applied: Arc<dyn ApplyObserver>,
    ) -> io::Result<StateMachine> {
        let membership = StoredMembership::default();
        let mut machine = StateMachine {
            table,
            snapshots: store,
            observer: applied,
            last: None,
            membership,
        };
        machine.snapshots.remove_incomplete()?;
        if let Some(body) = machine.snapshots.current()? {
            let meta = load(&machine.table, &body)?;
            machine.loaded(meta);
        }
        Ok(machine)
    }

    fn loaded(&mut self, meta: SnapshotMeta) {
        self.last = meta.last_log_id;
        self.membership = meta.last_membership;
        self.report_members();
    }

    fn report_members(&self) {
        let nodes = self.membership.membership().nodes();
        self.observer.members(
            nodes
                .filter_map(|(id, peer)| Some((to_node_id(*id)?, peer.clone())))
                .collect(),
        );
    }

    fn apply_batch(&self, bytes: Bytes) -> io::Result<()> {
        let length = bytes.len();
        // Every member supported this version when the entry was written, so this node has since
        // been downgraded.
        if let Some(version) = bytes
            .first()
            .filter(|version| **version > self.table.reads())
        {
            let error = TooNew(*version);
            tracing::error!(%error, "failed to read the Raft log");
            return Err(io::Error::other(error));
        }
        // The leader decoded the batch before proposing it, so a failure here means corruption.
        // Continuing would make this node's table diverge from its peers'.
        let batch = Batch::decode(bytes)?;
        let reply = self.table.apply_batch(&batch);
        self.observer.batch(&batch, &reply, length);
        Ok(())
    }
}

impl RaftStateMachine<Types> for StateMachine {
    type SnapshotData = SnapshotBody;
    type SnapshotBuilder = TableSnapshotBuilder;

    async fn applied_state(&mut self) -> Result<(Option<LogId>, StoredMembership), io::Error> {
        Ok((self.last, self.membership.clone()))
    }

    async fn apply<S>(&mut self, mut entries: S) -> Result<(), io::Error>
    where
        S: Stream<Item = Result<EntryResponder<Types>, io::Error>> + Unpin + OptionalSend,
    {
        while let Some(next) = entries.next().await {
            let (entry, responder) = next?;
            match entry.payload {
                EntryPayload::Blank => {}
                EntryPayload::Normal(Proposal(bytes)) => self.apply_batch(bytes)?,
                EntryPayload::Membership(membership) => {
                    self.membership = StoredMembership::new(Some(entry.log_id), membership);
                    self.report_members();
                }
            }
            self.last = Some(entry.log_id);
            if let Some(responder) = responder {
                responder.send(());
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> TableSnapshotBuilder {
        let meta = SnapshotMeta {
            last_log_id: self.last,
            last_membership: self.membership.clone(),
        };
        TableSnapshotBuilder {
            frozen: Arc::new(self.table.freeze()),
            meta,
            snapshots: self.snapshots.clone(),
        }
    }

    async fn install_snapshot(
        &mut self,
        _meta: &SnapshotMeta,
        body: SnapshotBody,
    ) -> Result<(), io::Error> {
        self.observer.before_restore();
        let table = self.table.clone();
        let store = self.snapshots.clone();
        let install = move || -> io::Result<SnapshotMeta> {
            let meta = load(&table, &body)?;
            store.make_current(&body)?;
            Ok(meta)
        };
        let meta = blocking(&self.snapshots, install).await?;
        self.loaded(meta);
        self.observer.restored();
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot>, io::Error> {
        self.snapshots
            .current()?
            .map(SnapshotBody::into_snapshot)
            .transpose()
    }
}

impl RaftSnapshotBuilder<Types> for TableSnapshotBuilder {
    type SnapshotData = SnapshotBody;

    async fn build_snapshot(&mut self) -> Result<Snapshot, io::Error> {
        let frozen = self.frozen.clone();
        let meta = self.meta.clone();
        let store = self.snapshots.clone();
        let build = move || -> io::Result<SnapshotBody> {
            let mut writer = store.begin("snapshot.new")?;
            write_snapshot(&mut writer, &meta, &frozen)?;
            let body = writer.finish()?;
            store.make_current(&body)?;
            Ok(body)
        };
        let body = blocking(&self.snapshots, build).await?;
        Ok(Snapshot {
            meta: self.meta.clone(),
            snapshot: body,
        })
    }
}

pub fn load(table: &SessionTable, body: &SnapshotBody) -> io::Result<SnapshotMeta> {
    let (meta, mut reader) = body.open()?;
    table
        .restore(&mut reader)
        .map_err(|error| match body.path() {
            Some(path) => super::snapshots::path_error(path, error),
            None => io::Error::other(error),
        })?;
    Ok(meta)
}

/// Runs file I/O on the blocking pool, so that it cannot delay heartbeats. In-memory work runs
/// inline.
async fn blocking<T: Send + 'static>(
    store: &SnapshotStore,
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> io::Result<T> {
    match store {
        SnapshotStore::Memory(_) => work(),
        SnapshotStore::Folder(_) => tokio::task::spawn_blocking(work)
            .await
            .map_err(io::Error::other)?,
    }
}
