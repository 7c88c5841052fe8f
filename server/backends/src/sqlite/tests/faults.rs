//! Fault tests: errors are reported, nothing acknowledged is lost, and the store recovers once the
//! cause is removed.

use std::assert_matches;
use std::time::Duration;

use super::*;
use crate::sqlite::open::suffixed;

#[tokio::test]
async fn writes_fail_while_another_process_locks_the_file() {
    let place = TestDir::new();
    let options = Options {
        busy_timeout: Duration::from_millis(50),
        ..Options::new(place.path())
    };
    let store = Sqlite::open(options.clone()).await.expect("opens");
    let romeo = account(&store, "romeo@example.com").await;
    save(&store, romeo, 0..3).await;

    let mut other = options.connect().expect("connects");
    let holding = other.begin().expect("locks");
    for refused in [
        store.save(drafts(romeo, 3..4, 0)).await.err(),
        store.health().await.err(),
    ] {
        let Some(StoreError::Unavailable(sentence)) = refused else {
            panic!("{refused:?}")
        };
        assert!(
            sentence.contains("another process") && sentence.contains("meerkat.db"),
            "{sentence}"
        );
    }
    // Reads are unaffected.
    assert_eq!(bodies(&store, romeo).await, [0, 1, 2]);
    holding.rollback().expect("unlocks");

    save(&store, romeo, 4..5).await;
    assert_eq!(store.health().await, Ok(()));
    assert_eq!(bodies(&store, romeo).await, [0, 1, 2, 4]);
}

#[tokio::test]
async fn full_file_rejects_saves_until_space_is_freed() {
    let place = TestDir::new();
    let store = Sqlite::open(Options {
        max_bytes: Some(1 << 20),
        ..Options::new(place.path())
    })
    .await;
    let store = store.expect("opens");
    let romeo = account(&store, "romeo@example.com").await;
    let mut ids = Vec::new();
    let sentence = loop {
        match store
            .save(drafts(romeo, ids.len()..ids.len() + 1, 10_000))
            .await
        {
            Ok(saved) => ids.extend(saved),
            Err(StoreError::OutOfSpace(space)) => break space.to_string(),
            Err(other) => panic!("{other:?}"),
        }
    };
    assert!(
        sentence.contains("no disk space is left") && sentence.contains("meerkat.db"),
        "{sentence}"
    );
    assert!(ids.len() > 50, "{} messages fit", ids.len());
    assert_eq!(bodies(&store, romeo).await.len(), ids.len());

    // Acknowledgements free space without a restart.
    for id in &ids {
        store.acknowledged(romeo, *id);
    }
    let mut attempts = 0;
    while store.save(drafts(romeo, 0..1, 10_000)).await.is_err() {
        attempts += 1;
        assert!(attempts < 10_000, "no space was freed");
    }
    assert_eq!(bodies(&store, romeo).await, [0]);
    store.close().await;
    assert_eq!(bodies(&place.open().await, romeo).await, [0]);
}

/// Simulates a disk that the system has remounted read-only.
#[tokio::test]
async fn store_recovers_after_the_file_was_read_only() {
    let place = TestDir::new();
    let store = place.open().await;
    let romeo = account(&store, "romeo@example.com").await;
    save(&store, romeo, 0..3).await;
    {
        let Some(_immutable) = Immutable::make(&place) else {
            eprintln!(
                "skipped: files cannot be made immutable here; other fault tests cover this path"
            );
            return;
        };
        let mut kinds = Vec::new();
        for _ in 0..2 {
            kinds.push(store.save(drafts(romeo, 3..4, 0)).await.err());
        }
        assert!(
            kinds
                .iter()
                .all(|kind| matches!(kind, Some(StoreError::Unavailable(_)))),
            "{kinds:?}"
        );
        assert_eq!(bodies(&store, romeo).await, [0, 1, 2]);
    }
    save(&store, romeo, 4..5).await;
    assert_eq!(bodies(&store, romeo).await, [0, 1, 2, 4]);
}

/// Makes the files immutable until dropped, so that the directory can be removed whatever the test
/// does.
struct Immutable([std::path::PathBuf; 2]);

impl Immutable {
    fn make(place: &TestDir) -> Option<Immutable> {
        let files = Immutable(["", "-wal"].map(|suffix| suffixed(&place.path(), suffix)));
        files.change("+i").then_some(files)
    }

    fn change(&self, attribute: &str) -> bool {
        let mut change = std::process::Command::new("chattr");
        change
            .arg(attribute)
            .args(&self.0)
            .stderr(std::process::Stdio::null());
        change.status().is_ok_and(|status| status.success())
    }
}

impl Drop for Immutable {
    fn drop(&mut self) {
        self.change("-i");
    }
}

#[tokio::test]
async fn corruption_is_detected_on_open() {
    let place = TestDir::new();
    let store = place.open().await;
    let romeo = account(&store, "romeo@example.com").await;
    store
        .save(drafts(romeo, 0..2000, 300))
        .await
        .expect("saves");
    store.close().await;
    damage(&place);
    let StoreError::Corrupt(sentence) = place.open_error().await else {
        panic!("unexpected error kind")
    };
    assert!(
        sentence.contains("meerkat.db") && sentence.contains(".recover"),
        "{sentence}"
    );
}

#[tokio::test]
async fn corruption_is_detected_on_read() {
    let place = TestDir::new();
    let store = place.open().await;
    let romeo = account(&store, "romeo@example.com").await;
    store
        .save(drafts(romeo, 0..2000, 300))
        .await
        .expect("saves");
    store.close().await;
    let store = place.open().await;
    damage(&place);
    let read = store.waiting(romeo, MessageId(0), 10_000).await;
    let Err(StoreError::Corrupt(sentence)) = read else {
        panic!("{:?}", read.map(|read| read.len()))
    };
    assert!(sentence.contains("meerkat.db"), "{sentence}");
    // Data in other parts of the file is still readable.
    assert_eq!(store.count_accounts("example.com").await, Ok(1));
}

/// Overwrites most of the messages' pages.
fn damage(place: &TestDir) {
    use std::os::unix::fs::FileExt;
    let file = std::fs::OpenOptions::new()
        .write(true)
        .open(place.path())
        .expect("opens");
    let length = file.metadata().expect("the file exists").len();
    let garbage = vec![0x5a; length as usize / 2];
    file.write_all_at(&garbage, length / 2).expect("writes");
}

/// A rejected write does not roll back the other writes of its commit.
#[tokio::test]
async fn rejected_write_does_not_affect_its_batch() {
    let place = TestDir::new();
    let store = Arc::new(place.open().await);
    let romeo = account(&store, "romeo@example.com").await;
    let mut tasks = tokio::task::JoinSet::new();
    for number in 0..200 {
        let store = store.clone();
        Task::isolated("test").spawn_in(&mut tasks, async move {
            // Every second account already exists.
            let name = if number % 2 == 0 {
                "romeo".to_owned()
            } else {
                format!("user{number}")
            };
            let jid = BareJid::parse(&format!("{name}@example.com")).expect("a JID");
            let created = store
                .write(Write::CreateAccount {
                    jid,
                    secrets: vec![],
                    time: 1,
                    roster_epoch: 7,
                })
                .await;
            assert_eq!(created.is_ok(), number % 2 == 1, "{created:?}");
            save(&store, romeo, number..number + 1).await;
        });
    }
    tasks.join_all().await;
    assert_eq!(store.count_accounts("example.com").await, Ok(101));
    let mut saved = bodies(&store, romeo).await;
    saved.sort_unstable();
    assert_eq!(saved, (0..200).collect::<Vec<_>>());
}

#[tokio::test]
async fn write_queue_is_bounded() {
    let place = TestDir::new();
    let seen = Arc::new(RecordingObserver::default());
    let bounds = Options {
        max_queued_writes: 4,
        max_queued_bytes: 10_000,
        ..Options::new(place.path())
    };
    let options = Options {
        watch: seen.clone(),
        ..bounds
    };
    let store = Arc::new(Sqlite::open(options).await.expect("opens"));
    let romeo = account(&store, "romeo@example.com").await;
    // All requests are queued before any is awaited.
    let saving = |padding| store.save(drafts(romeo, 0..1, padding));
    let (outcomes, health) = tokio::join!(
        async { tokio::join!(saving(4000), saving(4000), saving(4000), saving(10)) },
        async { tokio::join!(store.health(), store.health(), store.health()) },
    );
    let (first, second, third, fourth) = outcomes;
    assert!(first.is_ok() && second.is_ok() && fourth.is_ok());
    for refused in [third.err(), health.1.err(), health.2.err()] {
        assert_matches!(refused, Some(StoreError::Unavailable(_)));
    }
    assert_eq!(bodies(&store, romeo).await.len(), 3);
    // A message larger than the byte limit is accepted on its own.
    store
        .save(drafts(romeo, 0..1, 20_000))
        .await
        .expect("saves");
    assert_eq!(
        seen.crowded.lock().as_slice(),
        [QueueFull::Bytes, QueueFull::Writes, QueueFull::Writes]
    );
    assert!(
        seen.failed
            .lock()
            .iter()
            .all(|error| matches!(error, StoreError::Unavailable(_)))
    );
    assert_eq!(seen.failed.lock().len(), 3);
    // The account, three messages together, and the last message. A health probe does not count as
    // a write.
    assert_eq!(seen.committed.lock().as_slice(), [1, 3, 1]);
}

/// Records what the store reports to its observer.
#[derive(Debug, Default)]
struct RecordingObserver {
    committed: Mutex<Vec<usize>>,
    failed: Mutex<Vec<StoreError>>,
    crowded: Mutex<Vec<QueueFull>>,
}

impl StoreObserver for RecordingObserver {
    fn committed(&self, writes: usize, _: Duration) {
        self.committed.lock().push(writes);
    }

    fn failed(&self, error: &StoreError) {
        self.failed.lock().push(error.clone());
    }

    fn queue_full(&self, queue: QueueFull) {
        self.crowded.lock().push(queue);
    }
}
