//! Checks that the nodes of a cluster share their directories for uploads and the cold archive.
//!
//! Each node creates a marker in its directory (`server/storage/src/disk/marker.rs`) and then
//! publishes the marker's nonce in the database. A node that cannot see the published marker of
//! another running node does not share that node's directory.

use std::hash::{BuildHasher, RandomState};
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use cluster::NodeId;
use meerkat_base::finding::{Finding, Level};
use meerkat_base::task::{JobBuilder, NextStep, StepError, StepResult, Worker};
use meerkat_config::{ColdStore, Config, UploadStore};
use meerkat_storage::disk::marker;
use meerkat_storage::{NodeState, StoreError, Write};
use tokio::time::{Instant, timeout};

use super::Node;

/// The collection of shared items. The item `NODE-ID DIRECTORY-KIND` holds the nonce in
/// hexadecimal, and is empty if the node has no such directory.
const COLLECTION: &str = "directory markers";
/// The oldest items are deleted beyond this number. A running node republishes its own.
const MAX_ITEMS: u32 = 4_096;
/// Interval at which the number of running nodes is polled. A change triggers a check.
const POLL: Duration = Duration::from_secs(1);
const CHECK_EVERY: Duration = Duration::from_secs(30);
/// Delay of the second check after a change, because a new node may not have published its marker
/// yet.
const RECHECK_AFTER: Duration = Duration::from_secs(3);
/// Timeout for a check, because a network file system can hang.
const CHECK_TIMEOUT: Duration = Duration::from_secs(10);

/// A directory that all nodes of a cluster must share.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SharedDirectory {
    /// The uploaded files.
    Uploads,
    /// The files of the cold archive.
    ColdArchive,
}

/// The other running nodes, by name.
#[derive(Default)]
struct Peers {
    sharing: Vec<String>,
    separate: Vec<String>,
    /// Nodes that have published no marker: they are starting, or use S3.
    unknown: Vec<String>,
}

struct DirectoryWatch {
    logged: Vec<Finding>,
    /// The number of running nodes at the last check.
    nodes_up: Option<u64>,
    due: Instant,
}

impl Worker<Node> for DirectoryWatch {
    async fn is_due(&mut self, node: &Arc<Node>) -> Result<bool, StepError> {
        let has_changed = self.nodes_up != Some(node.membership.local_report().nodes_up);
        Ok(has_changed || self.due <= Instant::now())
    }

    async fn step(&mut self, node: &Arc<Node>) -> StepResult {
        let report = node.membership.local_report();
        if report.id.is_none() {
            return Ok(NextStep::Never);
        }
        let has_changed = self.nodes_up.replace(report.nodes_up) != Some(report.nodes_up);
        let mut findings = node.examine_shared_directories().await;
        findings.retain(|finding| finding.level == Level::Failed);
        for finding in findings.iter().filter(|it| !self.logged.contains(*it)) {
            let advice = finding.advice.as_deref().unwrap_or_default();
            tracing::warn!("{}; {}", finding.seen, advice);
        }
        self.logged = findings;
        let pause = if has_changed {
            RECHECK_AFTER
        } else {
            CHECK_EVERY
        };
        self.due = Instant::now() + pause;
        Ok(NextStep::Regular)
    }
}

impl Node {
    /// Returns the findings for all directories that the nodes must share.
    pub async fn examine_shared_directories(&self) -> Vec<Finding> {
        let mut findings = Vec::new();
        for kind in [SharedDirectory::Uploads, SharedDirectory::ColdArchive] {
            findings.extend(self.examine_shared_directory(kind).await);
        }
        findings
    }

    /// Checks one directory. Returns `None` outside a cluster, if new files are not stored on disk,
    /// or if the nodes replicate the files.
    pub async fn examine_shared_directory(&self, kind: SharedDirectory) -> Option<Finding> {
        if kind == SharedDirectory::Uploads && self.router.store().replica().is_some() {
            return None;
        }
        let id = self.membership.local_report().id?;
        let directory = kind.path(&self.config());
        let compared = timeout(
            CHECK_TIMEOUT,
            Box::pin(self.compare(id, kind, directory.as_deref())),
        )
        .await;
        let shown = directory?.display().to_string();
        let unknown = |why: &str| {
            let seen = format!("failed to check whether the nodes share {shown}: {why}");
            Finding::warning(
                kind.check(),
                seen,
                format!("check the database and {}", kind.path_key()),
            )
        };
        Some(match compared {
            Ok(Ok(peers)) => peers.finding(kind, &shown),
            Ok(Err(error)) => unknown(&error.reason()),
            Err(_) => unknown(&format!("no result within {} s", CHECK_TIMEOUT.as_secs())),
        })
    }

    /// Publishes this node's markers, and logs a warning whenever the set of nodes with a separate
    /// directory changes.
    pub(super) fn watch_shared_directories(self: &Arc<Self>, job: JobBuilder) {
        let watch = DirectoryWatch {
            logged: Vec::new(),
            nodes_up: None,
            due: Instant::now(),
        };
        job.every(POLL).at_start().spawn_worker(self, watch);
    }

    /// Returns this node's directory, if the markers show that `departing` has one of its own.
    /// Another node can be compared only with this one.
    pub(super) async fn directory_if_unshared(
        &self,
        kind: SharedDirectory,
        departing: NodeId,
    ) -> Result<Option<PathBuf>, StoreError> {
        let Some(directory) = kind.path(&self.config()) else {
            return Ok(None);
        };
        let own = self.router.node();
        let mut others = self.membership.names();
        others.retain(|(id, _)| *id != own && (departing == own || departing == *id));
        let mut is_separate = false;
        for (NodeId(id), _) in others {
            let Some(nonce) = self.published(id, kind).await? else {
                continue;
            };
            let exists = on_disk(&directory, move |directory| {
                marker::exists(directory, id, nonce)
            });
            let exists = timeout(CHECK_TIMEOUT, exists).await.map_err(|_| {
                StoreError::Unavailable(format!("{} is not responding", directory.display()))
            })?;
            if exists? {
                return Ok(None);
            }
            is_separate = true;
        }
        Ok(is_separate.then_some(directory))
    }

    async fn compare(
        &self,
        id: u32,
        kind: SharedDirectory,
        directory: Option<&Path>,
    ) -> Result<Peers, StoreError> {
        let mut peers = Peers::default();
        let Some(directory) = directory else {
            return self.publish(id, kind, None).await.map(|_| peers);
        };
        // The nonce differs for each start of a node.
        static SEED: LazyLock<RandomState> = LazyLock::new(RandomState::new);
        let nonce = SEED.hash_one(&*self.holder);
        if let Err(error) = on_disk(directory, move |directory| {
            marker::create(directory, id, nonce)
        })
        .await
        {
            self.publish(id, kind, None).await?;
            return Err(error);
        }
        if self.publish(id, kind, Some(nonce)).await? {
            self.prune_markers(directory, id, nonce).await?;
        }
        for peer in self
            .membership
            .list(0)
            .await
            .into_iter()
            .filter(|peer| !peer.own && peer.state == "up")
        {
            let Some(nonce) = self.published(peer.id, kind).await? else {
                peers.unknown.push(peer.node);
                continue;
            };
            let peer_id = peer.id;
            if on_disk(directory, move |directory| {
                marker::exists(directory, peer_id, nonce)
            })
            .await?
            {
                peers.sharing.push(peer.node);
            } else if self.published(peer_id, kind).await? == Some(nonce)
                && !self.removed_nodes().await?.contains(&peer_id)
            {
                peers.separate.push(peer.node);
            } else {
                // The peer has just been restarted or replaced, and its old marker was pruned.
                peers.unknown.push(peer.node);
            }
        }
        Ok(peers)
    }

    async fn published(&self, id: u32, kind: SharedDirectory) -> Result<Option<u64>, StoreError> {
        let item = self
            .router
            .store()
            .shared_item(COLLECTION, &kind.item(id))
            .await?;
        Ok(item.and_then(|item| u64::from_str_radix(str::from_utf8(&item).ok()?, 16).ok()))
    }

    /// Publishes a node's nonce. Returns whether the database changed.
    async fn publish(
        &self,
        id: u32,
        kind: SharedDirectory,
        nonce: Option<u64>,
    ) -> Result<bool, StoreError> {
        if self.published(id, kind).await? == nonce {
            return Ok(false);
        }
        let value = nonce
            .map(|nonce| format!("{nonce:016x}"))
            .unwrap_or_default()
            .into();
        let collection = COLLECTION.to_owned();
        let key = kind.item(id);
        self.router
            .store()
            .write(Write::SetSharedItem {
                collection,
                key,
                value,
                limit: MAX_ITEMS,
            })
            .await?;
        Ok(true)
    }

    async fn removed_nodes(&self) -> Result<Vec<u32>, StoreError> {
        let nodes = self.router.store().nodes().await?.into_iter();
        Ok(nodes
            .filter(|row| row.state == NodeState::Removed)
            .map(|row| row.id)
            .collect())
    }

    /// Removes this node's earlier markers and those of removed nodes.
    async fn prune_markers(&self, directory: &Path, id: u32, nonce: u64) -> Result<(), StoreError> {
        let removed = self.removed_nodes().await?;
        let is_stale = move |node: u32, found: u64| {
            if node == id {
                found != nonce
            } else {
                removed.contains(&node)
            }
        };
        on_disk(directory, move |directory| {
            marker::prune(directory, is_stale)
        })
        .await
    }
}

impl Peers {
    fn finding(&self, kind: SharedDirectory, directory: &str) -> Finding {
        if !self.separate.is_empty() {
            let seen = format!(
                "{directory} is not shared with {}: a file stored by one node cannot be read on the others",
                self.separate.join(", ")
            );
            let advice = format!(
                "set {} = \"s3\", or mount one shared file system at {} on all nodes",
                kind.store_key(),
                kind.path_key()
            );
            return Finding::failed(kind.check(), seen, advice);
        }
        let mut seen = if self.sharing.is_empty() {
            format!("{directory} is not used by any other known node")
        } else {
            format!("{directory} is shared with {}", self.sharing.join(", "))
        };
        if !self.unknown.is_empty() {
            let unknown = self.unknown.join(", ");
            seen.push_str(&format!(
                "; not compared with {unknown} (starting, or using another store)"
            ));
        }
        Finding::ok(kind.check(), seen)
    }
}

impl SharedDirectory {
    /// Returns the directory, or `None` unless new files are stored on disk.
    fn path(self, config: &Config) -> Option<PathBuf> {
        let upload = &config.modules.upload;
        let cold = &config.modules.mam.cold;
        match self {
            SharedDirectory::Uploads => {
                let is_used = upload.enabled && !config.listen.http.is_empty();
                config
                    .storage
                    .disk
                    .path
                    .clone()
                    .filter(|_| is_used && upload.store == UploadStore::Disk)
            }
            SharedDirectory::ColdArchive => cold
                .path
                .clone()
                .filter(|_| cold.store == Some(ColdStore::Disk)),
        }
    }

    fn item(self, node: u32) -> String {
        match self {
            SharedDirectory::Uploads => format!("{node} uploads"),
            SharedDirectory::ColdArchive => format!("{node} cold"),
        }
    }

    fn check(self) -> &'static str {
        match self {
            SharedDirectory::Uploads => "shared uploads",
            SharedDirectory::ColdArchive => "shared archive",
        }
    }

    fn path_key(self) -> &'static str {
        match self {
            SharedDirectory::Uploads => "storage.disk.path",
            SharedDirectory::ColdArchive => "modules.mam.cold.path",
        }
    }

    fn store_key(self) -> &'static str {
        match self {
            SharedDirectory::Uploads => "modules.upload.store",
            SharedDirectory::ColdArchive => "modules.mam.cold.store",
        }
    }
}

async fn on_disk<T: Send + 'static>(
    directory: &Path,
    work: impl FnOnce(&Path) -> std::io::Result<T> + Send + 'static,
) -> Result<T, StoreError> {
    let directory = directory.to_owned();
    let done = tokio::task::spawn_blocking(move || work(&directory))
        .await
        .map_err(|_| StoreError::closed())?;
    done.map_err(|error| StoreError::Unavailable(error.to_string()))
}
