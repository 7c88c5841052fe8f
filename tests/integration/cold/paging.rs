//! Queries return the same results before and after a move to the cold archive.

use meerkat_base::time::DAY;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, MessageId, OfflineQueue, RemoteJidHash, Store};

use crate::cold::fixture::*;

/// Returns filters of all kinds, some of which span both the files and the database.
fn filters(ids: &[MessageId], now: u64) -> Vec<ArchiveFilter> {
    let none = ArchiveFilter::default;
    let some: Vec<MessageId> = ids.iter().copied().step_by(37).collect();
    vec![
        none(),
        ArchiveFilter {
            with: Some(NURSE),
            ..none()
        },
        ArchiveFilter {
            with: Some(RemoteJidHash(2)),
            ..none()
        },
        ArchiveFilter {
            with: Some(RemoteJidHash(77)),
            ..none()
        },
        ArchiveFilter {
            with_any: Some(vec![RemoteJidHash(2), RemoteJidHash(77)]),
            ..none()
        },
        ArchiveFilter {
            sent: true,
            ..none()
        },
        ArchiveFilter {
            start: Some(now - 120 * DAY),
            end: Some(now - 30 * DAY),
            ..none()
        },
        ArchiveFilter {
            start: Some(now - 150 * DAY),
            with: Some(NURSE),
            ..none()
        },
        ArchiveFilter {
            end: Some(now - 190 * DAY),
            ..none()
        },
        ArchiveFilter {
            after: Some(ids[100]),
            before: Some(ids[ids.len() - 100]),
            ..none()
        },
        ArchiveFilter {
            before: Some(ids[50]),
            ..none()
        },
        ArchiveFilter {
            after: Some(ids[ids.len() - 3]),
            ..none()
        },
        ArchiveFilter {
            ids: Some(some.clone()),
            ..none()
        },
        ArchiveFilter {
            ids: Some(some),
            with: Some(NURSE),
            ..none()
        },
        ArchiveFilter {
            ids: Some(vec![MessageId(u64::MAX >> 1)]),
            ..none()
        },
        ArchiveFilter {
            ids: Some(vec![]),
            ..none()
        },
    ]
}

/// Reads and counts the matches of each filter, in two page sizes and from both ends.
async fn read(
    store: &dyn Store,
    owner: AccountNumber,
    filters: &[ArchiveFilter],
) -> Vec<(Vec<Seen>, u64, u64)> {
    let mut read = Vec::new();
    for filter in filters {
        for (end, page) in [
            (PageEnd::Oldest, 50),
            (PageEnd::Newest, 50),
            (PageEnd::Oldest, 7),
            (PageEnd::Newest, 7),
        ] {
            let seen = all(store, owner, filter, end, page).await;
            let count = store
                .count_archived(owner, filter, u64::MAX >> 1)
                .await
                .expect("counts");
            let capped = store
                .count_archived(owner, filter, 10)
                .await
                .expect("counts");
            read.push((seen, count, capped));
        }
    }
    read
}

/// Offline messages stay queued, and an entry that is in a file is not archived a second time.
#[tokio::test]
async fn offline_messages_stay_queued_after_a_move() {
    for kind in BOTH {
        let fixture = Fixture::new(kind).await;
        let waiting = async || {
            let waiting = fixture
                .cold
                .waiting(fixture.juliet, MessageId(0), 9_999)
                .await
                .expect("reads");
            waiting
                .into_iter()
                .map(|saved| saved.id)
                .collect::<Vec<_>>()
        };
        let before = waiting().await;
        assert!(before.len() > 100);
        fixture.move_older(60).await;
        assert_eq!(waiting().await, before);
        for id in before {
            fixture.cold.acknowledged(fixture.juliet, id);
        }
        assert_eq!(waiting().await, []);
    }
}

/// Another server on the same database gets the same results, even after files are rewritten.
#[tokio::test]
async fn second_server_reads_the_same_cold_pages() {
    let fixture = Fixture::new(Kind::Postgres).await;
    let expected = all(
        &*fixture.store,
        fixture.juliet,
        &ArchiveFilter::default(),
        PageEnd::Oldest,
        50,
    )
    .await;
    fixture.move_older(60).await;
    let other = cold(&open(Kind::Postgres, &fixture.url).await, &fixture.bucket);
    assert_eq!(
        all(
            &*other,
            fixture.juliet,
            &ArchiveFilter::default(),
            PageEnd::Oldest,
            50
        )
        .await,
        expected
    );
    fixture.remove_account(ROMEO).await;
    assert!(fixture.clean_up().await.rewritten >= 3);
    // The second server has cached blocks of deleted files, and must read the new files.
    assert_eq!(
        all(
            &*other,
            fixture.juliet,
            &ArchiveFilter::default(),
            PageEnd::Oldest,
            50
        )
        .await,
        expected
    );
    assert_eq!(
        all(
            &*other,
            fixture.romeo,
            &ArchiveFilter::default(),
            PageEnd::Oldest,
            50
        )
        .await,
        []
    );
}

/// A copy of the database includes the catalogue. The files stay where they are.
#[tokio::test]
async fn database_copy_includes_the_catalogue() {
    let fixture = Fixture::new(Kind::Sqlite).await;
    fixture.move_older(60).await;
    let expected = all(
        &*fixture.cold,
        fixture.romeo,
        &ArchiveFilter::default(),
        PageEnd::Oldest,
        50,
    )
    .await;
    let files = fixture.catalogue().await;
    fixture.store.close().await;
    let url = meerkat_tests::services::postgres::PostgresServer::shared()
        .database()
        .await;
    let from = meerkat_backends::sqlite::Options::new(&fixture.url);
    let to = meerkat_backends::postgres::Options::new(&url).expect("a URL");
    meerkat_backends::maintenance::copy::copy(&from, &to, &mut |_| {})
        .await
        .expect("copies");
    let store = open(Kind::Postgres, &url).await;
    let copied = store
        .catalogue()
        .expect("it has one")
        .cold_files(0, false, 99)
        .await
        .expect("reads");
    assert_eq!(copied, files);
    let copied = cold(&store, &fixture.bucket);
    assert_eq!(
        all(
            &*copied,
            fixture.romeo,
            &ArchiveFilter::default(),
            PageEnd::Oldest,
            50
        )
        .await,
        expected
    );
    assert_eq!(
        copied.verify().await.expect("looks").findings,
        Vec::<String>::new()
    );
}

mod long {
    use super::*;

    #[tokio::test]
    async fn paging_across_files_and_database_gives_the_same_results() {
        for kind in BOTH {
            let fixture = Fixture::new(kind).await;
            let ids = |seen: Vec<Seen>| seen.into_iter().map(|seen| seen.0).collect::<Vec<_>>();
            let mut expected = Vec::new();
            for owner in [fixture.romeo, fixture.juliet] {
                let ids = ids(all(
                    &*fixture.store,
                    owner,
                    &ArchiveFilter::default(),
                    PageEnd::Oldest,
                    9_999,
                )
                .await);
                let mut filters = filters(&ids, fixture.now);
                // Include full-text search, which the fixture enables for SQLite only.
                if kind == Kind::Sqlite {
                    for text in ["ONLY", "both 123", "nobody"] {
                        filters.push(ArchiveFilter {
                            text: Some(text.to_owned()),
                            ..ArchiveFilter::default()
                        });
                    }
                }
                expected.push((owner, read(&*fixture.store, owner, &filters).await, filters));
            }
            let own = fixture
                .store
                .count_archived(fixture.romeo, &ArchiveFilter::default(), 9_999)
                .await
                .expect("counts");
            assert_eq!(own, MESSAGES);

            let moved = fixture.move_older(60).await;
            assert!(moved.files >= 3, "{moved:?}");
            assert!(
                moved.messages >= 480 && moved.messages < MESSAGES,
                "{moved:?}"
            );
            // The moved messages have left the database.
            let own = fixture
                .store
                .count_archived(fixture.romeo, &ArchiveFilter::default(), 9_999)
                .await
                .expect("counts");
            assert_eq!(own + moved.messages, MESSAGES, "{kind:?}");
            for (owner, expected, filters) in &expected {
                assert_eq!(
                    &read(&*fixture.cold, *owner, filters).await,
                    expected,
                    "{kind:?}"
                );
            }
            // A second run moves nothing.
            assert_eq!(fixture.move_older(60).await.files, 0);
            assert_eq!(
                fixture.cold.verify().await.expect("looks").findings,
                Vec::<String>::new()
            );
            assert_eq!(
                fixture
                    .store
                    .verify_archives()
                    .await
                    .expect("looks")
                    .faults(),
                0
            );
        }
    }
}
