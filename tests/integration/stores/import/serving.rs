//! An imported store in use. Its ids are sparse, and exceed 2^53.

use std::sync::Arc;

use meerkat_backends::maintenance::copy::copy;
use meerkat_backends::sqlite::Sqlite;
use meerkat_storage::archive::{ArchiveFilter, RetentionPolicy};
use meerkat_storage::cold_archive::{ColdFileLimits, TieredStore};
use meerkat_storage::disk::Disk;
use meerkat_storage::import::{self, ImportTarget};
use meerkat_storage::jobs::lease::JobLease;
use meerkat_storage::*;
use meerkat_tests::replicas::Replicas;
use meerkat_tests::services::postgres::PostgresServer;
use tempfile::TempDir;

use super::database::*;

on_both_databases!(
    new_messages_follow_the_imported_ones,
    former_ids_survive_the_cold_archive_until_their_messages_expire,
);

/// The ages of the imported messages in days, which are also their bodies and former ids.
const AGES: [u64; 5] = [160, 120, 100, 80, 1];

struct History {
    owner: AccountNumber,
    ids: Vec<MessageId>,
}

impl History {
    async fn import(target: &ImportTarget) -> History {
        let owner = create(&*target.store, ROMEO).await;
        let messages = AGES.map(|age| archived(owner, days_ago(age), &age.to_string()));
        let ids = append(target, messages).await.ids;
        History { owner, ids }
    }

    /// Asserts that all but the oldest `expired` messages exist, and only they have former ids.
    async fn assert_kept(&self, store: &dyn Store, expired: usize) {
        assert_eq!(archive_of(store, self.owner).await, self.ids[expired..]);
        let mut found = Vec::new();
        for age in AGES {
            found.extend(former(store, self.owner, &age.to_string()).await);
        }
        assert_eq!(found, self.ids[expired..]);
    }

    async fn assert_continues(&self, store: &dyn Store) {
        self.assert_kept(store, 0).await;
        let message = archived(self.owner, days_ago(0), "1");
        let draft = NewMessage {
            time: message.time,
            owners: [message.owner].into_iter().collect(),
            stanza: message.stanza,
        };
        let new = store.save(vec![draft]).await.expect("saves")[0];
        let border = import::border(store).await.expect("reads").expect("exists");
        assert!((self.ids[4]..new).contains(&border));
        let by_time = ArchiveFilter {
            start: Some(days_ago(2)),
            end: Some(days_ago(0)),
            ..ArchiveFilter::default()
        };
        let by_text = ArchiveFilter {
            text: Some("1".into()),
            ..ArchiveFilter::default()
        };
        for filter in [by_time, by_text] {
            assert_eq!(
                matching(store, self.owner, filter).await,
                [self.ids[4], new]
            );
        }
    }
}

async fn new_messages_follow_the_imported_ones(database: Database) {
    let target = database.import().await.expect("begins");
    let history = History::import(&target).await;
    history
        .assert_continues(&*database.finish(target).await)
        .await;
}

async fn former_ids_survive_the_cold_archive_until_their_messages_expire(database: Database) {
    let target = database.import().await.expect("begins");
    let history = History::import(&target).await;
    let folder = TempDir::new().expect("a temporary directory");
    let blobs: Arc<dyn BlobStore> = Arc::new(Disk::new(folder.path().join("cold")));
    let limits = ColdFileLimits {
        messages: 2,
        ..ColdFileLimits::default()
    };
    let hot = database.finish(target).await;
    let cold = TieredStore::new(hot.clone(), vec![blobs], Arc::new(NoopObserver), limits)
        .expect("has a catalogue");
    let mut lease = JobLease::new(hot.clone(), Job::Cold, "test".into());
    cold.move_before(&mut lease, days_ago(40), days_ago(0))
        .await
        .expect("moves");
    assert_eq!(archive_of(&*hot, history.owner).await, history.ids[4..]);
    history.assert_kept(&*cold, 0).await;

    expire(cold.clone(), 110).await;
    history.assert_kept(&*cold, 2).await;
    for (days, expired) in [(90, 3), (70, 4), (0, 5)] {
        let purge = Write::PurgeArchive {
            owner: history.owner,
            before: days_ago(days),
            limit: 9,
        };
        cold.write(purge).await.expect("purges");
        history.assert_kept(&*cold, expired).await;
    }
}

/// Drops the partitions and cold files that are older than this many days.
async fn expire(store: Arc<dyn Store>, days: u64) {
    let keep = RetentionPolicy {
        domains: vec!["example.com".into()],
        before: Some(days_ago(days)),
    };
    let mut job = JobLease::new(store.clone(), Job::Retention, "test".into());
    let lease = job.acquire().await.expect("reads").expect("is free");
    store.maintain_archives(&lease, &keep).await.expect("drops");
}

#[tokio::test]
async fn postgres_drops_imported_months() {
    let database = Database::postgres().await;
    let target = database.import().await.expect("begins");
    let history = History::import(&target).await;
    let store = database.finish(target).await;
    expire(store.clone(), 125).await;
    history.assert_kept(&*store, 1).await;
}

#[tokio::test]
async fn imported_file_is_copied_to_postgres_once_it_is_finished() {
    let folder = TempDir::new().expect("a temporary directory");
    let url = PostgresServer::prepared().await;
    let (from, to) = (sqlite_options(folder.path()), postgres_options(&url));
    let file = Database::Sqlite(folder);
    let target = file.import().await.expect("begins");
    let history = History::import(&target).await;
    target.importer.close().await;
    let error = copy(&from, &to, &mut |_| {}).await.expect_err("is refused");
    assert!(error.reason().contains("unfinished import"), "{error}");

    finish(file.import().await.expect("resumes")).await;
    copy(&from, &to, &mut |_| {}).await.expect("copies");
    let store = Database::Postgres(url).serve().await.expect("opens");
    history.assert_continues(&*store).await;
}

#[tokio::test]
async fn imported_file_starts_a_replicated_cluster() {
    let mut replicas = Replicas::new(3);
    let target = Sqlite::open_for_import(sqlite_options(replicas.folder()))
        .await
        .expect("begins");
    let history = History::import(&target).await;
    finish(target).await;
    Box::pin(replicas.start(sqlite_options)).await;
    history.assert_continues(&*replicas.store()).await;
}
