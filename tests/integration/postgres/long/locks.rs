//! Ten years of monthly partitions and a small lock table. A reader must open only a few partitions
//! at a time.

use std::sync::Arc;
use std::time::Duration;

use meerkat_backends::postgres::{Postgres, diagnose, tools};
use meerkat_base::finding::Level;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{Archive, MessageId, OfflineQueue, Store, StoreError};
use meerkat_tests::services::postgres::PostgresServer;

use crate::postgres::fixture::{create, open, options};

const MONTHS: i64 = 120;
const READERS: usize = 20;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ten_years_of_archives_support_concurrent_readers() {
    let server =
        PostgresServer::start("fsync = off\nmax_connections = 50\nmax_locks_per_transaction = 10");
    let url = server.url("postgres");
    let store = open(&url).await;
    let romeo = create(&store, "romeo@example.com").await.expect("creates");
    store.close().await;
    // One transaction per partition: a single transaction would need too many locks.
    let begin = "DROP TABLE message_first, archive_first, message_text_first; DELETE FROM part WHERE name = 'first';
        CREATE PROCEDURE age() LANGUAGE plpgsql AS $$ DECLARE least bigint := 0; next bigint; BEGIN
            FOR age IN REVERSE 120 .. 0 LOOP
                next := (meerkat_month(meerkat_now(), 1 - age)).first;
                PERFORM meerkat_make_part((meerkat_month(meerkat_now(), -age)).name, least, next);
                INSERT INTO message SELECT least + n, to_timestamp((least >> 20) / 1000.0), ARRAY[1], '<message/>'
                    FROM generate_series(1, 2) AS n;
                INSERT INTO archive SELECT 1, least + n, 1, true FROM generate_series(1, 2) AS n;
                INSERT INTO waiting VALUES (1, least + 1, 2);
                COMMIT;
                least := next;
            END LOOP;
        END $$";
    server.execute("postgres", begin).await;
    server.execute("postgres", "CALL age()").await;

    let mut options = options(&url);
    options.connections = READERS;
    // Allow for a busy machine.
    options.connect_timeout = Duration::from_mins(1);
    options.statement_timeout = Duration::from_mins(1);
    options.acquire_timeout = Duration::from_mins(1);
    let store = Arc::new(Postgres::open(options.clone()).await.expect("opens"));
    let mut readers = tokio::task::JoinSet::new();
    for reader in 0..READERS {
        let store = store.clone();
        readers.spawn(async move {
            let end = if reader % 2 == 0 {
                PageEnd::Newest
            } else {
                PageEnd::Oldest
            };
            let all = ArchiveFilter::default();
            let archived = store.archived(romeo, &all, end, 1_000).await?;
            let count = store.count_archived(romeo, &all, 1_000).await?;
            let since = ArchiveFilter {
                start: Some(archived[100].time),
                ..all
            };
            let later = store
                .archived(romeo, &since, PageEnd::Oldest, 1_000)
                .await?;
            let waiting = store.waiting(romeo, MessageId(0), 1_000).await?;
            Ok::<_, StoreError>((archived, count, later.len(), waiting.len()))
        });
    }
    let all = 2 * (MONTHS + 1) as usize;
    for read in readers.join_all().await {
        let (archived, count, later, waiting) = read.expect("every page is returned");
        assert!(archived.is_sorted_by_key(|message| message.id));
        assert_eq!(
            (archived.len(), count, later, waiting),
            (all, all as u64, all - 100, all / 2)
        );
    }
    store.close().await;

    let setting = |error_text: &str| error_text.contains("max_locks_per_transaction is 10");
    let findings = diagnose::examine(&options).await;
    let finding = findings
        .iter()
        .find(|finding| setting(&finding.seen))
        .expect("doctor warns");
    assert_eq!(finding.level, Level::Warning);
    assert!(
        finding
            .advice
            .as_ref()
            .is_some_and(|advice| advice.contains("set max_locks_per_transaction = "))
    );
    let found = tools::check(&options).await.expect("checks");
    assert!(found.iter().any(|line| setting(line)), "{found:?}");
}
