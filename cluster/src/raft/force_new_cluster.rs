//! A new cluster out of one node's log, when most disks are lost.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;

use openraft::EntryPayload;
use openraft::storage::{RaftLogReader, RaftLogStorage};

use super::machine::load;
use super::node::{StartError, narrow, open_log};
use super::snapshots::{SnapshotStore, write_snapshot};
use super::{Membership, NodeAddress, Proposal, Runtime, SnapshotMeta, StoredMembership, Types};
use crate::{Batch, Command, Disk, NodeId, SessionTable};

/// Makes of what this disk holds a cluster of its node alone, while the node is stopped. `false`: there is
/// nothing on it, and nothing was done.
///
/// Its snapshot and its log are kept, the log's end too that may never have been agreed upon: the
/// order of boots and of session numbers, and who was removed. Every other node is removed for ever, and with
/// it its sessions: it joins again under a new id, with an empty disk. What the lost majority
/// had agreed upon without this node is not known and not missed, for sessions end with their processes.
/// Two nodes that do this, or one beside a majority that lives, make two clusters: who calls it
/// must give the new one another identity first, so that the others are refused.
pub async fn force_new_cluster(
    disk: Disk,
    id: NodeId,
    peer: NodeAddress,
) -> Result<bool, StartError> {
    match disk {
        Disk::Memory(disk) => {
            let place = SnapshotStore::Memory(disk.snapshot.clone());
            begin_alone(disk.log.clone(), place, id, peer)
                .await
                .map_err(StartError::Snapshot)
        }
        Disk::Folder(folder) => {
            let place = SnapshotStore::Folder(folder.clone());
            // The log's runtime is asked for chance, which nothing here needs.
            let log = open_log(folder).await?;
            let begun = Runtime::scope(0, begin_alone(log, place, id, peer)).await;
            begun.map_err(StartError::Snapshot)
        }
    }
}

async fn begin_alone<L>(
    mut log: L,
    place: SnapshotStore,
    id: NodeId,
    peer: NodeAddress,
) -> io::Result<bool>
where
    L: RaftLogStorage<Types>,
{
    let table = Arc::new(SessionTable::default());
    let mut last = None;
    let mut members = BTreeSet::new();
    if let Some(body) = place.current()? {
        let meta = load(&table, &body)?;
        members.extend(
            meta.last_membership
                .membership()
                .nodes()
                .filter_map(|(id, _)| narrow(*id)),
        );
        last = meta.last_log_id;
    }
    let mut reader = log.get_log_reader().await;
    loop {
        let from = last.map_or(0, |last| last.index + 1);
        let entries = reader.limited_get_log_entries(from, u64::MAX).await?;
        if entries.is_empty() {
            break;
        }
        for entry in entries {
            match entry.payload {
                EntryPayload::Blank => {}
                EntryPayload::Normal(Proposal(bytes)) => {
                    drop(table.apply_batch(&Batch::decode(bytes)?))
                }
                EntryPayload::Membership(of) => {
                    members.extend(of.nodes().filter_map(|(id, _)| narrow(*id)))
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
    let mut growing = place.begin("snapshot.new")?;
    write_snapshot(&mut growing, &meta, &table.freeze())?;
    place.keep(&growing.finish()?)?;
    log.purge(last).await?;
    Ok(true)
}
