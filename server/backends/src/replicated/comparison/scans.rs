//! This node's scans: one for each recent marker.

use std::collections::VecDeque;

use cluster::NodeId;
use meerkat_base::task::Task;
use meerkat_storage::StoreError;
use meerkat_storage::comparison::ScanSpeed;
use parking_lot::Mutex;
use tokio::sync::{Notify, watch};
use tokio::task::JoinHandle;

use super::Marker;
use crate::replicated::ReplicatedStore;
use crate::sqlite::replica::digest::{ContentDigest, Demand, Snapshot};
use crate::sqlite::replica::entry::{LogEntry, ReplicatedChange};

/// The number of running or finished scans. A further marker cancels the oldest.
const MAX_SCANS: usize = 8;

/// Holds `None` while the scan runs.
pub type ScanResult = watch::Receiver<Option<Result<ContentDigest, StoreError>>>;

pub struct Scans {
    recent: Mutex<VecDeque<Scan>>,
    /// The last marker that this process has applied.
    pub(super) latest: watch::Sender<Marker>,
    /// Notifies the verification, because the next file may be unverified.
    pub(super) file_closed: Notify,
}

struct Scan {
    position: u64,
    demand: Demand,
    result: ScanResult,
    task: JoinHandle<()>,
}

impl ReplicatedStore {
    /// Starts a scan if the last of the entries is a marker. No later entry may be applied before
    /// this returns.
    pub(in crate::replicated) async fn scan_at_marker(&self, applied: &[LogEntry]) {
        let (Some(entry), Some(_)) = (applied.last(), self.cluster.get()) else {
            return;
        };
        if let Some(ReplicatedChange::Compare { leader }) = entry.marker() {
            let marker = Marker {
                position: entry.mark.index,
                leader: leader.map(NodeId),
            };
            let snapshot = Box::pin(Snapshot::take(&self.options)).await;
            self.scans.start(marker, snapshot);
        }
    }
}

impl Scans {
    /// Ends all scans, and drops their results, because the file is about to be closed.
    pub fn cancel(&self) {
        self.recent.lock().clear();
        self.file_closed.notify_one();
    }

    /// Keeps the scan at this position running. Returns `None` if there is none.
    pub(super) fn request(&self, position: u64, speed: ScanSpeed) -> Option<ScanResult> {
        let recent = self.recent.lock();
        let scan = recent.iter().find(|scan| scan.position == position)?;
        scan.demand.renew(speed);
        Some(scan.result.clone())
    }

    fn start(&self, marker: Marker, snapshot: Result<Snapshot, StoreError>) {
        let (sender, result) = watch::channel(None);
        let demand = Demand::default();
        let followed = demand.clone();
        let task = Task::isolated("database scan").spawn(async move {
            let digest = match snapshot {
                Ok(snapshot) => snapshot.digest(followed).await,
                Err(error) => Err(error),
            };
            // Fails only if the scan was cancelled.
            let _ = sender.send(Some(digest));
        });
        let mut recent = self.recent.lock();
        recent.push_front(Scan {
            position: marker.position,
            demand,
            result,
            task,
        });
        recent.truncate(MAX_SCANS);
        self.latest.send_replace(marker);
    }
}

impl Default for Scans {
    fn default() -> Scans {
        Scans {
            recent: Mutex::default(),
            latest: watch::Sender::new(Marker::default()),
            file_closed: Notify::new(),
        }
    }
}

impl Drop for Scan {
    fn drop(&mut self) {
        self.task.abort();
    }
}
