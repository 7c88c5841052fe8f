use std::assert_matches;
use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;
use std::sync::Weak;

use futures_util::stream;
use tempfile::TempDir;
use xmpp_core::BareJid;

use super::ownership::{MARKER, ORPHANED};
use super::reconcile::{PAGE, PassReport};
use super::wire::BLOCK_BYTES;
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
        limit: Duration,
    ) -> StoreFut<'_, Bytes> {
        let handler = self.network.lock().get(&node).and_then(Weak::upgrade);
        Box::pin(async move {
            let handler = handler.ok_or_else(StoreError::closed)?;
            let answer = tokio::time::timeout(limit, handler.answer(request)).await;
            answer.map_err(|_| StoreError::Unavailable("timed out".to_owned()))?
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
        TestNode::start_in(directory, network, id)
    }

    fn start_in(directory: TempDir, network: &Network, id: u32) -> TestNode {
        let calls = Arc::new(MemoryCalls {
            own: NodeId(id),
            network: network.clone(),
        });
        let blobs = ReplicatedBlobs::new(NodeId(id), Disk::new(directory.path()), calls);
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

/// A node that has lost its network, and still counts as up.
struct Unplugged;

impl PeerCallHandler for Unplugged {
    fn answer(self: Arc<Self>, _: Bytes) -> StoreFut<'static, Bytes> {
        Box::pin(std::future::pending())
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

#[tokio::test(start_paused = true)]
async fn put_returns_once_a_second_node_has_the_blob() {
    let network = Network::default();
    let [first, second, third] = [1, 2, 3].map(|id| TestNode::start(&network, id));
    for (name, data) in [(blob(1), large()), (blob(2), Vec::new())] {
        assert_eq!(first.put(&name, &data).await, Ok(()));
        assert!(second.local(&name) == Some(data));
        assert!(third.local(&name).is_none());
    }
}

#[tokio::test(start_paused = true)]
async fn put_fails_only_if_nodes_are_up_and_none_stores_a_copy() {
    let network = Network::default();
    let [first, second, third] = [1, 2, 3].map(|id| TestNode::start(&network, id));
    // A dropped node counts as up, but does not answer.
    drop(second);
    assert_eq!(first.put(&blob(1), b"one").await, Ok(()));
    assert!(third.local(&blob(1)).is_some());

    drop(third);
    let refused = first.put(&blob(2), b"two").await;
    assert_matches!(refused, Err(PutError::Store(_)));
    assert!(first.local(&blob(2)).is_none());

    network.lock().clear();
    assert_eq!(first.put(&blob(2), b"two").await, Ok(()));
}

#[tokio::test(start_paused = true)]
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

#[tokio::test(start_paused = true)]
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

#[tokio::test(start_paused = true)]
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

#[tokio::test(start_paused = true)]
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

#[tokio::test(start_paused = true)]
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

#[tokio::test(start_paused = true)]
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

#[tokio::test(start_paused = true)]
async fn handover_copies_every_upload_to_all_remaining_nodes() {
    // The departing node runs it for `leave`, and a remaining one for `remove`.
    for is_leave in [true, false] {
        let (network, rows) = (Network::default(), Rows::new().await);
        let first = TestNode::start(&network, 1);
        for number in 1..PAGE {
            rows.grant(&blob(number), 1).await;
        }
        let files = [(blob(PAGE), "one"), (blob(PAGE + 1), "")];
        for (name, text) in &files {
            assert_eq!(first.put(name, text.as_bytes()).await, Ok(()));
            rows.add(name, text.len() as u64).await;
        }
        let moved = ownership::set_aside(&first.blobs.disk, &blob(PAGE)).await;
        assert_eq!(moved, Ok(()));
        // No node has this one, so it is not lost by the departure.
        rows.add(&blob(PAGE + 2), 1).await;
        let [second, third] = [2, 3].map(|id| TestNode::start(&network, id));

        let blobs = if is_leave {
            &first.blobs
        } else {
            &second.blobs
        };
        let done = blobs
            .hand_over(&rows.store, NodeId(1), &[NodeId(2), NodeId(3)])
            .await;
        assert_eq!(done, Ok(()));
        for (name, text) in &files {
            assert_eq!(second.local(name).as_deref(), Some(text.as_bytes()));
            assert_eq!(
                blobs.has_one(NodeId(3), name, text.len() as u64).await,
                Ok(true)
            );
            assert_eq!(third.local(name).as_deref(), Some(text.as_bytes()));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn failed_handover_names_the_node_and_the_loss() {
    let (network, rows) = (Network::default(), Rows::new().await);
    let first = TestNode::start(&network, 1);
    assert_eq!(first.put(&blob(1), b"one").await, Ok(()));
    rows.add(&blob(1), 3).await;
    rows.add(&blob(2), 4).await;
    let second = TestNode::start(&network, 2);
    std::fs::write(second.directory.path().join("incoming"), b"").expect("a write");
    let remaining = [NodeId(2)];
    let failed = first
        .blobs
        .hand_over(&rows.store, NodeId(1), &remaining)
        .await;
    assert_matches!(failed, Err(UploadHandoverError::Node(NodeId(2), _)));

    // Once the first node is down, it cannot report that it lacks the second file.
    for expected in ["1 file of 3 bytes", "2 files of 7 bytes"] {
        let mut lost = FileList::default();
        let listing = second
            .blobs
            .list_loss(&rows.store, NodeId(1), &remaining, &mut lost);
        assert_eq!(listing.await, Ok(()));
        let text = lost.to_string();
        assert!(
            text.starts_with(expected) && text.contains(blob(1).file()),
            "{text}"
        );
        network.lock().remove(&NodeId(1));
    }
}

#[tokio::test(start_paused = true)]
async fn upload_is_copied_again_if_its_second_node_left_before_the_row() {
    let network = Network::default();
    let [first, _second, third] = [1, 2, 3].map(|id| TestNode::start(&network, id));
    assert_eq!(first.put(&blob(1), b"one").await, Ok(()));
    network.lock().remove(&NodeId(2));
    assert_eq!(first.blobs.confirm(&blob(1), 3).await, Ok(()));
    assert!(third.local(&blob(1)).is_some());
}

#[tokio::test(start_paused = true)]
async fn uploads_that_a_reverted_database_never_listed_are_kept() {
    let (network, rows) = (Network::default(), Rows::new().await);
    let node = TestNode::start(&network, 1);
    let (deleted, unlisted) = (blob(1), blob(2));
    let write_at = |name: &BlobName, time: std::time::SystemTime| {
        let file = std::fs::File::open(node.path(name)).expect("the blob");
        file.set_modified(time).expect("a new time");
    };
    rows.add(&deleted, 1).await;
    assert_eq!(node.put(&deleted, b"x").await, Ok(()));
    write_at(&deleted, std::time::UNIX_EPOCH);
    assert_eq!(node.reconcile(&rows, Duration::MAX).await, (0, 0, 0));
    let name = deleted.file().to_owned();
    rows.store
        .write(Write::RemoveFile { name })
        .await
        .expect("a deletion");
    assert_eq!(node.put(&unlisted, b"y").await, Ok(()));
    // The file system's clock is coarser than that of the checkpoint.
    write_at(&unlisted, std::time::SystemTime::now());

    let node = TestNode::start_in(node.directory, &network, 1);
    assert_eq!(node.reconcile(&rows, Duration::MAX).await, (0, 0, 0));
    assert_eq!(node.reconcile(&rows, Duration::ZERO).await, (0, 1, 0));
    assert!(node.orphaned(&deleted).is_none());
    assert!(node.orphaned(&unlisted).is_some());

    // The operator has found a newer database.
    rows.add(&unlisted, 1).await;
    assert_eq!(node.reconcile(&rows, Duration::ZERO).await, (1, 0, 0));
    assert_eq!(node.local(&unlisted), Some(b"y".to_vec()));
}

#[tokio::test(start_paused = true)]
async fn only_the_same_upload_is_recovered_from_a_discarded_directory() {
    let parent = TempDir::new().expect("a temporary directory");
    let directory = TempDir::new_in(parent.path()).expect("a temporary directory");
    let node = TestNode::start_in(directory, &Network::default(), 1);
    for number in 1..=3 {
        assert_eq!(node.put(&blob(number), b"old").await, Ok(()));
    }
    let kept = PathBuf::from(format!("{}.discarded-1", node.directory.path().display()));
    std::fs::rename(node.directory.path(), &kept).expect("renamed");

    let rows = Rows::new().await;
    rows.add(&blob(1), 3).await;
    rows.add(&blob(2).attempt(2), 3).await;
    rows.add(&blob(3), 2).await;
    assert_eq!(node.reconcile(&rows, Duration::ZERO).await, (1, 0, 2));
    assert_eq!(node.blobs.missing(), 2);
    assert_eq!(node.local(&blob(1)), Some(b"old".to_vec()));
    assert!(kept.join(path_of(&blob(1))).exists());
}

#[tokio::test(start_paused = true)]
async fn unplugged_node_delays_neither_uploads_nor_downloads() {
    let (network, unplugged) = (Network::default(), Arc::new(Unplugged));
    let [first, third, fourth] = [2, 3, 4].map(|id| TestNode::start(&network, id));
    // Every node asks this one first.
    let handler = Arc::<Unplugged>::downgrade(&unplugged);
    network.lock().insert(NodeId(1), handler);
    let (name, data) = (blob(1), large());
    let size = data.len() as u64;

    let begun = tokio::time::Instant::now();
    assert_eq!(first.put(&name, &data).await, Ok(()));
    assert_eq!(first.blobs.confirm(&name, size).await, Ok(()));
    assert!(third.local(&name) == Some(data.clone()));
    // The query, the copy's first block and the confirmation each wait once.
    let took = begun.elapsed();
    assert!(took < 4 * hedging::PATIENCE, "{took:?}");

    let begun = tokio::time::Instant::now();
    let content = fourth.open(&name, 0..size).await.expect("the blob");
    assert!(read_to_end(content).await == data);
    let took = begun.elapsed();
    assert!(took < 2 * hedging::PATIENCE, "{took:?}");
}
