use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;
use std::sync::Weak;

use cluster::NodeId;
use futures_util::stream;
use parking_lot::Mutex;
use tempfile::TempDir;
use xmpp_core::BareJid;

use super::ownership::{MARKER, ORPHANED};
use super::reconcile::{PAGE, PassReport};
use super::*;
use crate::disk::path_of;
use crate::memory::MemoryStore;
use crate::{AccountNumber, FileQuota, Nodes, Store, UploadedFile, Write, WriteResult};

/// The handlers of the nodes that are up.
type Network = Arc<Mutex<BTreeMap<NodeId, Weak<dyn PeerCallHandler>>>>;

struct MemoryCalls {
    own: NodeId,
    network: Network,
}

impl PeerCalls for MemoryCalls {
    fn peers(&self) -> Vec<NodeId> {
        let network = self.network.lock();
        let nodes = network.keys().copied();
        nodes.filter(|node| *node != self.own).collect()
    }

    fn call(
        &self,
        node: NodeId,
        _: PeerService,
        request: Bytes,
        _: Duration,
    ) -> StoreFut<'_, Bytes> {
        let handler = self.network.lock().get(&node).and_then(Weak::upgrade);
        Box::pin(async move {
            let handler = handler.ok_or_else(StoreError::closed)?;
            handler.answer(request).await
        })
    }

    fn serve(&self, _: PeerService, handler: Weak<dyn PeerCallHandler>) {
        self.network.lock().insert(self.own, handler);
    }
}

struct TestNode {
    blobs: Arc<ReplicatedBlobs>,
    directory: TempDir,
}

impl TestNode {
    fn start(network: &Network, id: u32) -> TestNode {
        let directory = TempDir::new().expect("a temporary directory");
        let calls = Arc::new(MemoryCalls {
            own: NodeId(id),
            network: network.clone(),
        });
        let blobs = ReplicatedBlobs::new(Disk::new(directory.path()), calls);
        TestNode { blobs, directory }
    }

    fn path(&self, name: &BlobName) -> PathBuf {
        self.directory.path().join(path_of(name))
    }

    fn local(&self, name: &BlobName) -> Option<Vec<u8>> {
        std::fs::read(self.path(name)).ok()
    }

    fn orphaned(&self, name: &BlobName) -> Option<Vec<u8>> {
        std::fs::read(self.directory.path().join(ORPHANED).join(path_of(name))).ok()
    }

    async fn put(&self, name: &BlobName, data: &[u8]) -> Result<(), PutError> {
        let headers = BlobHeaders {
            media_type: None,
            disposition: String::new(),
        };
        let part: io::Result<Bytes> = Ok(Bytes::copy_from_slice(data));
        let content: Content = Box::pin(stream::iter([part]));
        let size = data.len() as u64;
        self.blobs.put(name, size, &headers, content).await
    }

    async fn open(&self, name: &BlobName, range: Range<u64>) -> Option<Content> {
        self.blobs.read(name, range).await.expect("a read")
    }

    /// Runs a pass, and returns the numbers of fetched, removed and missing blobs.
    async fn reconcile(&self, rows: &Rows, min_age: Duration) -> (u64, u64, u64) {
        let report = self.blobs.reconcile(&rows.store, min_age).await;
        let report: PassReport = report.expect("a pass");
        (report.fetched, report.removed, report.missing)
    }
}

struct Rows {
    store: MemoryStore,
    owner: AccountNumber,
}

impl Rows {
    async fn new() -> Rows {
        let store = MemoryStore::new();
        store.create_cluster("one", 1).await.expect("a cluster");
        let write = Write::CreateAccount {
            jid: BareJid::parse("juliet@example.com").expect("a valid JID"),
            secrets: vec![],
            time: 0,
            roster_epoch: 0,
        };
        let Ok(WriteResult::Account(owner)) = store.write(write).await else {
            panic!("no account")
        };
        Rows { store, owner }
    }

    async fn grant(&self, name: &BlobName, size: u64) {
        let file = UploadedFile {
            name: name.file().to_owned(),
            owner: Some(self.owner),
            title: "a.txt".to_owned(),
            media_type: None,
            size,
            created: 1,
            awaited_until: 2,
            expires: None,
            stored: false,
            blob: None,
        };
        let quota = FileQuota {
            since: 0,
            files: 1 << 20,
            bytes: 1 << 40,
        };
        let granted = self.store.write(Write::GrantFile { file, quota }).await;
        granted.expect("a slot");
    }

    async fn add(&self, name: &BlobName, size: u64) {
        self.grant(name, size).await;
        let write = Write::StoreFile {
            name: name.file().to_owned(),
            blob: format!("disk:{name}"),
            media_type: None,
        };
        self.store.write(write).await.expect("a stored file");
    }
}

/// Returns names that are ordered like their numbers.
fn blob(number: usize) -> BlobName {
    let text = format!("{number:03x}{}", "0".repeat(37));
    BlobName::parse(&text).expect("a name").attempt(1)
}

/// Returns content that needs three blocks.
fn large() -> Vec<u8> {
    let offsets = 0..2 * BLOCK_BYTES + 17;
    offsets.map(|offset| (offset % 251) as u8).collect()
}

async fn read_to_end(mut content: Content) -> Vec<u8> {
    let mut bytes = Vec::new();
    while let Some(part) = content.next().await {
        bytes.extend_from_slice(&part.expect("a block"));
    }
    bytes
}

#[tokio::test]
async fn put_returns_once_a_second_node_has_the_blob() {
    let network = Network::default();
    let [first, second, third] = [1, 2, 3].map(|id| TestNode::start(&network, id));
    for (name, data) in [(blob(1), large()), (blob(2), Vec::new())] {
        assert_eq!(first.put(&name, &data).await, Ok(()));
        assert!(second.local(&name) == Some(data));
        assert!(third.local(&name).is_none());
    }
}

#[tokio::test]
async fn put_fails_only_if_nodes_are_up_and_none_stores_a_copy() {
    let network = Network::default();
    let [first, second, third] = [1, 2, 3].map(|id| TestNode::start(&network, id));
    // A dropped node counts as up, but does not answer.
    drop(second);
    assert_eq!(first.put(&blob(1), b"one").await, Ok(()));
    assert!(third.local(&blob(1)).is_some());

    drop(third);
    let refused = first.put(&blob(2), b"two").await;
    assert!(matches!(refused, Err(PutError::Store(_))));
    assert!(first.local(&blob(2)).is_none());

    network.lock().clear();
    assert_eq!(first.put(&blob(2), b"two").await, Ok(()));
}

#[tokio::test]
async fn read_uses_other_nodes_and_survives_the_loss_of_its_source() {
    let network = Network::default();
    let [first, _second, third] = [1, 2, 3].map(|id| TestNode::start(&network, id));
    let data = large();
    assert_eq!(first.put(&blob(1), &data).await, Ok(()));
    assert!(third.open(&blob(2), 0..1).await.is_none());

    let content = third.open(&blob(1), 5..data.len() as u64).await;
    drop(first);
    let read = read_to_end(content.expect("the blob")).await;
    assert!(read == data[5..]);
}

#[tokio::test]
async fn pass_fetches_missing_and_truncated_blobs() {
    let network = Network::default();
    let rows = Rows::new().await;
    let first = TestNode::start(&network, 1);
    for name in [blob(1), blob(2)] {
        assert_eq!(first.put(&name, b"whole").await, Ok(()));
        rows.add(&name, 5).await;
    }
    // The only copy of the second blob is too short, and no node has the third.
    std::fs::write(first.path(&blob(2)), b"who").expect("a write");
    rows.add(&blob(3), 5).await;
    let second = TestNode::start(&network, 2);
    assert_eq!(second.reconcile(&rows, Duration::ZERO).await, (1, 0, 2));
    assert!(second.local(&blob(2)).is_none());

    std::fs::write(first.path(&blob(1)), b"who").expect("a write");
    assert_eq!(first.reconcile(&rows, Duration::ZERO).await, (1, 0, 2));
    assert_eq!(first.local(&blob(1)), Some(b"whole".to_vec()));
}

#[tokio::test]
async fn pass_removes_only_old_blobs_that_no_row_needs() {
    let node = TestNode::start(&Network::default(), 1);
    let rows = Rows::new().await;
    // The first pass marks the empty directory as this cluster's.
    assert_eq!(node.reconcile(&rows, Duration::MAX).await, (0, 0, 0));
    // Slots fill the first page. The stored files are the last row of it and the first of the next.
    for number in 1..PAGE {
        rows.grant(&blob(number), 1).await;
    }
    rows.add(&blob(PAGE), 1).await;
    rows.add(&blob(PAGE + 1), 1).await;
    let needed = [blob(1), blob(PAGE), blob(PAGE + 1)];
    let orphans = [blob(0), blob(PAGE).attempt(2), blob(0xfff)];
    for name in needed.iter().chain(&orphans) {
        assert_eq!(node.put(name, b"x").await, Ok(()));
    }
    assert_eq!(node.reconcile(&rows, Duration::MAX).await, (0, 0, 0));

    rows.store.fail_reads(StoreError::closed());
    let failed = node.blobs.reconcile(&rows.store, Duration::ZERO).await;
    assert!(failed.is_err());
    rows.store.heal();

    assert_eq!(node.reconcile(&rows, Duration::ZERO).await, (0, 3, 0));
    assert!(needed.iter().all(|name| node.local(name).is_some()));
    assert!(orphans.iter().all(|name| node.local(name).is_none()));
}

#[tokio::test]
async fn uploads_of_a_previous_database_are_set_aside() {
    for marker in [None, Some("1\n"), Some("")] {
        let node = TestNode::start(&Network::default(), 1);
        if let Some(marker) = marker {
            std::fs::write(node.directory.path().join(MARKER), marker).expect("a write");
        }
        let rows = Rows::new().await;
        let (listed, previous, deleted) = (blob(1), blob(2), blob(3));
        rows.add(&listed, 1).await;
        assert_eq!(node.put(&listed, b"x").await, Ok(()));
        assert_eq!(node.put(&previous, b"previous").await, Ok(()));

        // A pass that skips a young blob must not let the next one delete it.
        assert_eq!(node.reconcile(&rows, Duration::MAX).await, (0, 0, 0));
        assert!(node.local(&previous).is_some());
        assert_eq!(node.reconcile(&rows, Duration::ZERO).await, (0, 0, 0));
        assert!(node.local(&previous).is_none());

        // The directory now belongs to this cluster.
        assert_eq!(node.put(&deleted, b"x").await, Ok(()));
        assert_eq!(node.reconcile(&rows, Duration::ZERO).await, (0, 1, 0));
        assert!(node.orphaned(&deleted).is_none());

        assert_eq!(node.blobs.remove_partial(Duration::ZERO).await, Ok(0));
        assert_eq!(node.blobs.clear(&previous).await, Ok(()));
        assert_eq!(node.orphaned(&previous), Some(b"previous".to_vec()));
        assert!(node.local(&listed).is_some());
    }
}

#[tokio::test]
async fn failed_move_does_not_mark_the_directory() {
    let node = TestNode::start(&Network::default(), 1);
    let rows = Rows::new().await;
    assert_eq!(node.put(&blob(1), b"x").await, Ok(()));
    std::fs::write(node.directory.path().join(ORPHANED), b"not a directory").expect("a write");
    let failed = node.blobs.reconcile(&rows.store, Duration::ZERO).await;
    assert!(failed.is_err());
    assert!(!node.directory.path().join(MARKER).exists());
    assert!(node.local(&blob(1)).is_some());
}

#[tokio::test]
async fn invalid_requests_are_rejected() {
    let node = TestNode::start(&Network::default(), 1);
    let read = |start: u64, end: u64| Request::Read(blob(1), start..end).encode();
    assert!(node.blobs.clone().answer(read(0, 1)).await.is_ok());
    let mut bad_name = read(0, 1).slice(..17).to_vec();
    bad_name.extend_from_slice(b"../name");
    for request in [
        Bytes::new(),
        Bytes::from_static(b"X"),
        Bytes::from(bad_name),
        read(0, 1).slice(..12),
        read(2, 1),
        read(0, BLOCK_BYTES + 1),
    ] {
        assert!(node.blobs.clone().answer(request).await.is_err());
    }
}
