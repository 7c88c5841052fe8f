use std::assert_matches;
use std::time::Duration;

use bytes::Bytes;
use futures_util::stream;
use meerkat_base::time::{DAY, Millis};
use meerkat_storage::disk::Disk;
use meerkat_storage::jobs::lease::JobLease;
use meerkat_storage::memory::MemoryStore;
use xmpp_core::BareJid;

use super::*;

struct Fixture {
    uploads: Arc<Uploads>,
    store: Arc<MemoryStore>,
    owner: AccountNumber,
    live: Arc<ArcSwap<Config>>,
    folder: tempfile::TempDir,
}

impl Fixture {
    async fn new() -> Fixture {
        let folder = tempfile::tempdir().expect("a temporary directory");
        let store = Arc::new(MemoryStore::new());
        let jid = BareJid::parse("juliet@example.com").expect("valid JID");
        let write = Write::CreateAccount {
            jid,
            secrets: vec![],
            time: 0,
            roster_epoch: 0,
        };
        let Ok(WriteResult::Account(owner)) = store.write(write).await else {
            panic!("no account")
        };
        let live = Arc::new(ArcSwap::from_pointee(Config::default()));
        let disk = Arc::new(Disk::new(folder.path()));
        let blob_stores = BlobStores::new(disk, vec![], &Arc::default());
        let uploads = Uploads::new(
            store.clone(),
            blob_stores,
            live.clone(),
            Arc::new(ExpiryClock::new(Clock::runtime())),
            &[1; 32],
            Arc::default(),
        );
        Fixture {
            uploads: Arc::new(uploads),
            store,
            owner,
            live,
            folder,
        }
    }

    async fn slot(&self, size: u64, until: Option<Millis>) -> (String, u64, String) {
        let media_type = Some("text/plain".to_owned());
        let request = SlotRequest {
            file_name: "a.txt".to_owned(),
            size,
            media_type,
            until,
        };
        let slot = self.request_slot(request).await.expect("a slot");
        let path = slot.put.split_once("/upload/").expect("a path").1;
        let (path, query) = path.split_once("?until=").expect("a query");
        let (until, signature) = query.split_once("&signature=").expect("a signature");
        let name = path.split_once('/').expect("a name").0;
        (
            name.to_owned(),
            until.parse().expect("seconds"),
            signature.to_owned(),
        )
    }

    async fn put(
        &self,
        (name, until, signature): &(String, u64, String),
        content: &'static str,
    ) -> Result<(), UploadError> {
        let length = content.len() as u64;
        let media_type = Some("text/plain");
        let put = PutRequest {
            name,
            file_name: "a.txt",
            until: *until,
            signature,
            length,
            media_type,
        };
        let upload = self.uploads.begin(&put).await?;
        upload
            .receive(Box::pin(stream::iter([Ok(Bytes::from_static(
                content.as_bytes(),
            ))])))
            .await
    }

    async fn remove_due(&self) -> Result<u64, StoreError> {
        let mut job_lease = JobLease::new(self.store.clone(), Job::Expiry, "this server".into());
        self.uploads.remove_due(&mut job_lease).await
    }

    async fn is_served(&self, name: &str) -> bool {
        self.uploads
            .find(name, "a.txt")
            .await
            .expect("a store")
            .is_some()
    }

    fn blobs(&self) -> usize {
        let shards = std::fs::read_dir(self.folder.path())
            .expect("a readable directory")
            .flatten();
        let count = |path| std::fs::read_dir(path).map_or(0, |entries| entries.count());
        shards.map(|shard| count(shard.path())).sum()
    }

    async fn request_slot(&self, request: SlotRequest) -> Result<Slot, SlotError> {
        let terms = SlotLimits::of(&self.live.load().modules.upload);
        let slot = self
            .uploads
            .grant(self.owner, "example.com", request, terms);
        slot.await
    }
}

#[tokio::test(start_paused = true)]
async fn file_is_served_until_it_expires() {
    let fixture = Fixture::new().await;
    let slot = fixture.slot(2, None).await;
    assert!(
        !fixture.is_served(&slot.0).await,
        "nothing has been uploaded yet"
    );
    fixture.put(&slot, "hi").await.expect("upload accepted");
    assert!(fixture.is_served(&slot.0).await);
    assert_eq!(fixture.remove_due().await, Ok(0));
    tokio::time::advance(Duration::from_hours(30 * 24)).await;
    assert!(
        !fixture.is_served(&slot.0).await,
        "the file is not served, even before cleanup"
    );
    assert_eq!(fixture.blobs(), 1);
    assert_eq!(fixture.remove_due().await, Ok(1));
    assert_eq!(
        (fixture.blobs(), fixture.store.file(&slot.0).await),
        (0, Ok(None))
    );
}

/// A temporary forward jump of the system clock deletes nothing.
#[tokio::test(start_paused = true)]
async fn clock_forty_days_ahead_does_not_expire_current_files() {
    let fixture = Fixture::new().await;
    let slot = fixture.slot(2, None).await;
    fixture.put(&slot, "hi").await.expect("upload accepted");
    fixture
        .uploads
        .expiry
        .save(&*fixture.store)
        .await
        .expect("keeps");
    let Clock::Runtime { start, at } = fixture.uploads.clock else {
        panic!("unexpected clock type")
    };
    let ahead = Clock::Runtime {
        start,
        at: at + 40 * DAY,
    };
    let expiry = ExpiryClock::open(ahead, &*fixture.store)
        .await
        .expect("reads");
    let blob_stores = BlobStores::new(
        Arc::new(Disk::new(fixture.folder.path())),
        vec![],
        &Arc::default(),
    );
    let store = fixture.store.clone();
    let live = fixture.live.clone();
    let uploads = Uploads::new(
        store,
        blob_stores,
        live,
        Arc::new(expiry),
        &[1; 32],
        Arc::default(),
    );
    let fixture = Fixture {
        uploads: Arc::new(uploads),
        ..fixture
    };
    assert_eq!(fixture.remove_due().await, Ok(0));
    assert!(fixture.is_served(&slot.0).await);
    tokio::time::advance(Duration::from_hours(30 * 24)).await;
    assert_eq!(fixture.remove_due().await, Ok(1));
}

/// XEP-0363 section "Ephemeral": the file is not available after the requested time.
#[tokio::test(start_paused = true)]
async fn ephemeral_file_expires_at_the_requested_time() {
    let fixture = Fixture::new().await;
    let hour = Duration::from_hours(1);
    let slot = fixture
        .slot(2, Some(fixture.uploads.now() + 3_600_000))
        .await;
    fixture.put(&slot, "hi").await.expect("upload accepted");
    tokio::time::advance(hour - Duration::from_secs(1)).await;
    assert!(fixture.is_served(&slot.0).await);
    tokio::time::advance(Duration::from_secs(1)).await;
    assert!(!fixture.is_served(&slot.0).await);
}

#[tokio::test(start_paused = true)]
async fn slot_is_single_use_signed_and_expires() {
    let fixture = Fixture::new().await;
    let slot = fixture.slot(2, None).await;
    let mut forged = slot.clone();
    forged.1 += 1;
    assert_eq!(
        fixture.put(&forged, "hi").await,
        Err(UploadError::InvalidSignature)
    );
    let other = fixture.slot(2, None).await;
    assert_eq!(
        fixture
            .put(&(other.0.clone(), slot.1, slot.2.clone()), "hi")
            .await,
        Err(UploadError::InvalidSignature)
    );
    assert_eq!(
        fixture.put(&slot, "hey").await,
        Err(UploadError::Length { slot: 2, upload: 3 })
    );
    fixture.put(&slot, "hi").await.expect("upload accepted");
    assert_eq!(fixture.put(&slot, "ho").await, Err(UploadError::Used));
    tokio::time::advance(Duration::from_secs(301)).await;
    assert_eq!(fixture.put(&other, "hi").await, Err(UploadError::Expired));
    // An unused slot is deleted after a grace period for uploads that started in time.
    assert_eq!(fixture.remove_due().await, Ok(0));
    tokio::time::advance(UPLOAD_TIMEOUT).await;
    assert_eq!(fixture.remove_due().await, Ok(1));
    assert!(fixture.is_served(&slot.0).await);
}

#[tokio::test(start_paused = true)]
async fn two_uploads_into_one_slot_do_not_mix() {
    let fixture = Fixture::new().await;
    let (name, until, signature) = fixture.slot(2, None).await;
    let put = PutRequest {
        name: &name,
        file_name: "a.txt",
        until,
        signature: &signature,
        length: 2,
        media_type: Some("text/plain"),
    };
    let first = fixture.uploads.begin(&put).await.expect("upload accepted");
    assert_eq!(
        fixture.uploads.begin(&put).await.err(),
        Some(UploadError::Used)
    );
    let broken = stream::iter([Err(std::io::ErrorKind::ConnectionReset.into())]);
    assert_matches!(
        first.receive(Box::pin(broken)).await,
        Err(UploadError::Incomplete(_))
    );
    assert_eq!(fixture.blobs(), 0);
    // An interrupted upload can be retried.
    fixture
        .put(&(name.clone(), until, signature.clone()), "hi")
        .await
        .expect("upload accepted");
    assert!(fixture.is_served(&name).await);
}

/// Deleting an account deletes its files, including uploads in progress.
#[tokio::test(start_paused = true)]
async fn deleting_an_account_deletes_its_files() {
    let fixture = Fixture::new().await;
    let done = fixture.slot(2, None).await;
    let late = fixture.slot(2, None).await;
    fixture.put(&done, "hi").await.expect("upload accepted");
    let (name, until, signature) = &late;
    let put = PutRequest {
        name,
        file_name: "a.txt",
        until: *until,
        signature,
        length: 2,
        media_type: Some("text/plain"),
    };
    let upload = fixture.uploads.begin(&put).await.expect("upload accepted");
    let jid = BareJid::parse("juliet@example.com").expect("valid JID");
    fixture
        .store
        .write(Write::RemoveAccount { jid })
        .await
        .expect("removed");
    assert!(
        !fixture.is_served(&done.0).await,
        "the file is not served, even before cleanup"
    );
    let content = stream::iter([Ok(Bytes::from_static(b"hi"))]);
    assert_eq!(
        upload.receive(Box::pin(content)).await,
        Err(UploadError::Expired)
    );
    assert_eq!(fixture.remove_due().await, Ok(2));
    assert_eq!(fixture.blobs(), 0);
    assert_eq!(fixture.store.file_usage(None).await, Ok(Usage::default()));
}

#[tokio::test(start_paused = true)]
async fn file_is_not_served_after_a_store_failure() {
    let fixture = Fixture::new().await;
    let slot = fixture.slot(2, None).await;
    fixture
        .store
        .fail_writes(StoreError::Unavailable("away".to_owned()));
    assert_matches!(fixture.put(&slot, "hi").await, Err(UploadError::Store(_)));
    fixture.store.heal();
    assert!(!fixture.is_served(&slot.0).await);
    fixture.put(&slot, "hi").await.expect("the retry succeeds");
    assert!(fixture.is_served(&slot.0).await);
}

#[tokio::test(start_paused = true)]
async fn configuration_changes_apply_immediately() {
    let fixture = Fixture::new().await;
    let mut config = Config::default();
    config.modules.upload.base_url = "https://files.example.com".parse().ok();
    config.modules.upload.max_file_bytes = 10;
    fixture.live.store(Arc::new(config));
    let request = |size| SlotRequest {
        file_name: "a b".to_owned(),
        size,
        media_type: None,
        until: None,
    };
    let refused = fixture.request_slot(request(11)).await;
    assert_eq!(refused, Err(SlotError::TooLarge { max_bytes: 10 }));
    let slot = fixture.request_slot(request(10)).await.expect("a slot");
    assert!(
        slot.get.starts_with("https://files.example.com/upload/") && slot.get.ends_with("/a%20b")
    );
}
