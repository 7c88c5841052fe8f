//! The Raft state machine, which applies log entries to the session table.
//!
//! It shares a thread with Raft's heartbeats and elections. Work that grows with the number of
//! sessions runs on the blocking pool instead, and the next entry waits for it.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::{Stream, StreamExt};
use openraft::storage::{EntryResponder, RaftSnapshotBuilder, RaftStateMachine};
use openraft::{EntryPayload, OptionalSend};

use super::history::sealing::unseal;
use super::history::{LogHistory, SharedHistory};
use super::node::to_node_id;
use super::records::is_record;
use super::snapshots::{SnapshotBody, SnapshotStore, write_snapshot};
use super::{LogId, NodeAddress, Proposal, Snapshot, SnapshotMeta, StoredMembership, Types};
use crate::wire::TooNew;
use crate::{BATCH_MAX_COMMANDS, Batch, BatchReply, Command, Frozen, NodeId, SessionTable};

/// An observer of the state machine, called in log order and one call at a time, but not always on
/// the same thread. It must not block.
pub(crate) trait ApplyObserver: Send + Sync {
    fn batch(&self, batch: &Batch, reply: &BatchReply, bytes: usize);
    /// Reports the complete membership as of the last applied entry.
    fn members(&self, members: BTreeMap<NodeId, NodeAddress>);
    /// Reports that a snapshot is about to replace the table. The entries that it covers are not
    /// reported.
    fn before_restore(&self);
    fn restored(&self);
    /// Reports the size of a record, which the table skips.
    fn record(&self, _bytes: usize) {}
    /// Reports that all entries up to this index are applied, or covered by a snapshot.
    fn applied_up_to(&self, _index: u64) {}
}

pub struct StateMachine {
    table: Arc<SessionTable>,
    snapshots: SnapshotStore,
    history: SharedHistory,
    observer: Arc<dyn ApplyObserver>,
    last: Option<LogId>,
    membership: StoredMembership,
    /// Number of commands applied since this task last let the others run.
    commands_since_yield: usize,
}

pub struct TableSnapshotBuilder {
    /// Taken when the snapshot is built.
    frozen: Option<Frozen>,
    meta: SnapshotMeta,
    history: LogHistory,
    snapshots: SnapshotStore,
}

impl StateMachine {
    /// Creates the state machine, and loads the current snapshot if there is one.
    pub fn open(
        table: Arc<SessionTable>,
        store: SnapshotStore,
        history: SharedHistory,
        applied: Arc<dyn ApplyObserver>,
    ) -> io::Result<StateMachine> {
        let membership = StoredMembership::default();
        let mut machine = StateMachine {
            table,
            snapshots: store,
            history,
            observer: applied,
            last: None,
            membership,
            commands_since_yield: 0,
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
        self.report_applied();
    }

    fn last_index(&self) -> u64 {
        self.last.map_or(0, |last| last.index)
    }

    fn report_applied(&self) {
        self.history.lock().trim(self.last_index());
        self.observer.applied_up_to(self.last_index());
    }

    fn report_members(&self) {
        let nodes = self.membership.membership().nodes();
        self.observer.members(
            nodes
                .filter_map(|(id, peer)| Some((to_node_id(*id)?, peer.clone())))
                .collect(),
        );
    }

    async fn apply_batch(&mut self, bytes: Bytes) -> io::Result<()> {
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
        // A node that catches up gets hundreds of full batches at once.
        self.commands_since_yield += batch.commands.len();
        if self.commands_since_yield > BATCH_MAX_COMMANDS {
            self.commands_since_yield = batch.commands.len();
            tokio::task::yield_now().await;
        }
        let is_long = batch.commands.iter().any(removes_sessions_of_a_node);
        let table = self.table.clone();
        let observer = self.observer.clone();
        let apply = move || {
            observer.batch(&batch, &table.apply_batch(&batch), length);
            Ok(())
        };
        if is_long {
            self.snapshots.offload(apply).await
        } else {
            apply()
        }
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
        let reported = self.last;
        while let Some(next) = entries.next().await {
            let (entry, responder) = next?;
            let entry = unseal(entry);
            match entry.payload {
                EntryPayload::Blank => {}
                EntryPayload::Normal(Proposal(bytes)) if is_record(&bytes) => {
                    self.observer.record(bytes.len());
                }
                EntryPayload::Normal(Proposal(bytes)) => {
                    // The batch's proposer takes it as a barrier for the records before it.
                    if self.last != reported {
                        self.observer.applied_up_to(self.last_index());
                    }
                    self.apply_batch(bytes).await?;
                }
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
        self.report_applied();
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> TableSnapshotBuilder {
        let meta = SnapshotMeta {
            last_log_id: self.last,
            last_membership: self.membership.clone(),
        };
        TableSnapshotBuilder {
            frozen: Some(self.table.freeze()),
            meta,
            history: self.history.lock().up_to(self.last_index()),
            snapshots: self.snapshots.clone(),
        }
    }

    async fn install_snapshot(
        &mut self,
        _meta: &SnapshotMeta,
        body: SnapshotBody,
    ) -> Result<(), io::Error> {
        let observer = self.observer.clone();
        let table = self.table.clone();
        let store = self.snapshots.clone();
        let history = self.history.clone();
        let install = move || -> io::Result<SnapshotMeta> {
            observer.before_restore();
            let meta = load(&table, &body)?;
            store.make_current(&body)?;
            // Raft appends nothing until the snapshot is installed.
            let (_, covered) = body.head()?;
            history.lock().install(covered);
            Ok(meta)
        };
        let meta = self.snapshots.offload(install).await?;
        self.loaded(meta);
        let observer = self.observer.clone();
        let report = move || {
            observer.restored();
            Ok(())
        };
        self.snapshots.offload(report).await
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
        // The view is also dropped on the other thread, since that frees all that has changed.
        let frozen = self.frozen.take();
        let frozen = frozen.ok_or_else(|| io::Error::other("the snapshot was already built"))?;
        let (meta, history) = (self.meta.clone(), self.history.clone());
        let store = self.snapshots.clone();
        let build = move || -> io::Result<SnapshotBody> {
            let mut writer = store.begin("snapshot.new")?;
            write_snapshot(&mut writer, &meta, &history, &frozen)?;
            let body = writer.finish()?;
            store.make_current(&body)?;
            Ok(body)
        };
        let body = self.snapshots.offload(build).await?;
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

fn removes_sessions_of_a_node(command: &Command) -> bool {
    matches!(
        command,
        Command::NodeUp { .. } | Command::NodeDown { .. } | Command::Remove { .. }
    )
}
