//! Disaster recovery: forms a new cluster from one node's log after a majority of disks is lost.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;

use openraft::EntryPayload;
use openraft::storage::{RaftLogReader, RaftLogStorage};

use super::history::LogHistory;
use super::history::sealing::unseal;
use super::machine::load;
use super::node::{StartError, open_log, to_node_id};
use super::records::is_record;
use super::snapshots::{SnapshotStore, write_snapshot};
use super::{Membership, NodeAddress, Proposal, Runtime, SnapshotMeta, StoredMembership, Types};
use crate::{Batch, Command, Disk, NodeId, SessionTable};

/// Turns the state on `disk` into a cluster whose only member is this node. The node must be
/// stopped. Returns `false`, and changes nothing, if the disk is empty.
///
/// The snapshot and the whole log are applied, including entries that may never have been
/// committed. This preserves the order of boots and session numbers, and the ids of removed nodes.
/// Every other node is permanently removed with its sessions, and must rejoin with a new id and an
/// empty disk. Entries that the lost quorum committed without this node are lost, which is harmless
/// because sessions end with their processes.
///
/// Running this on two nodes, or while a quorum is still alive, creates two clusters. The caller
/// must first give the new cluster a new identity, so that nodes of the other one are refused.
pub async fn force_new_cluster(
    disk: Disk,
    id: NodeId,
    peer: NodeAddress,
) -> Result<bool, StartError> {
    match disk {
        Disk::Memory(disk) => {
            let store = SnapshotStore::Memory(disk.snapshot.clone());
            rewrite_as_single_node(disk.log.clone(), store, id, peer)
                .await
                .map_err(StartError::Snapshot)
        }
        Disk::Folder(folder) => {
            let store = SnapshotStore::Folder(folder.clone());
            // The log's runtime requires a random seed, although nothing here depends on it.
            let log = open_log(folder).await?;
            let result = Runtime::scope(0, rewrite_as_single_node(log, store, id, peer)).await;
            result.map_err(StartError::Snapshot)
        }
    }
}

async fn rewrite_as_single_node<L>(
    mut log: L,
    store: SnapshotStore,
    id: NodeId,
    peer: NodeAddress,
) -> io::Result<bool>
where
    L: RaftLogStorage<Types>,
{
    let table = Arc::new(SessionTable::default());
    let mut last = None;
    let mut history = LogHistory::default();
    let mut members = BTreeSet::new();
    if let Some(body) = store.current()? {
        let meta = load(&table, &body)?;
        members.extend(
            meta.last_membership
                .membership()
                .nodes()
                .filter_map(|(id, _)| to_node_id(*id)),
        );
        last = meta.last_log_id;
        (_, history) = body.head()?;
    }
    let mut reader = log.get_log_reader().await;
    loop {
        let from = last.map_or(0, |last| last.index + 1);
        let entries = reader.limited_get_log_entries(from, u64::MAX).await?;
        if entries.is_empty() {
            break;
        }
        for entry in entries {
            history.push(&entry);
            let entry = unseal(entry);
            match entry.payload {
                EntryPayload::Blank => {}
                EntryPayload::Normal(Proposal(bytes)) if is_record(&bytes) => {}
                EntryPayload::Normal(Proposal(bytes)) => {
                    drop(table.apply_batch(&Batch::decode(bytes)?))
                }
                EntryPayload::Membership(of) => {
                    members.extend(of.nodes().filter_map(|(id, _)| to_node_id(*id)))
                }
            }
            last = Some(entry.log_id);
        }
    }
    let Some(last) = last else { return Ok(false) };
    members.extend(table.nodes().into_iter().map(|(node, _)| node));
    for node in members.into_iter().filter(|node| *node != id) {
        table.apply(Command::Remove { node });
    }
    let alone = u64::from(id.0);
    let membership = Membership::new(
        vec![BTreeSet::from([alone])],
        BTreeMap::from([(alone, peer)]),
    )
    .map_err(io::Error::other)?;
    let last_membership = StoredMembership::new(Some(last), membership);
    let meta = SnapshotMeta {
        last_log_id: Some(last),
        last_membership,
    };
    let mut writer = store.begin("snapshot.new")?;
    write_snapshot(
        &mut writer,
        &meta,
        &history.up_to(last.index),
        &table.freeze(),
    )?;
    store.make_current(&writer.finish()?)?;
    log.purge(last).await?;
    Ok(true)
}
