//! Cold archive files that are unreachable, missing or corrupt.

use std::assert_matches;

use bytes::Bytes;
use meerkat_backends::s3::{self, S3};
use meerkat_base::time::DAY;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{Archive, BlobHeaders, BlobStore, NoopObserver, StoreError};
use meerkat_tests::services::s3::S3Server;

use crate::cold::fixture::*;

/// A query that needs a file gets a temporary error, never an incomplete page. Other queries
/// succeed.
#[tokio::test]
async fn s3_outage_never_yields_an_incomplete_page() {
    let server = S3Server::start();
    let bucket = server.bucket();
    let blobs = || std::sync::Arc::new(S3::open(settings_of(&server, &bucket)).expect("opens"));
    for kind in BOTH {
        let fixture = Fixture::new(kind).await;
        let expected = all(
            &*fixture.store,
            fixture.juliet,
            &ArchiveFilter::default(),
            PageEnd::Oldest,
            50,
        )
        .await;
        let bounds = meerkat_storage::cold_archive::ColdFileLimits {
            messages: 200,
            bytes: 1 << 20,
        };
        let cold = || {
            meerkat_storage::cold_archive::TieredStore::new(
                fixture.store.clone(),
                vec![blobs()],
                std::sync::Arc::new(NoopObserver),
                bounds,
            )
            .expect("it has a catalogue")
        };
        let before = fixture.now - 60 * DAY;
        let moved = cold()
            .move_before(&mut fixture.job_lease(), before, fixture.now)
            .await
            .expect("moves");
        assert!(moved.is_some_and(|moved| moved.files >= 3));
        server.control("kill");
        let unavailable = cold();
        for end in [PageEnd::Oldest, PageEnd::Newest] {
            let all = try_all(
                &*unavailable,
                fixture.juliet,
                &ArchiveFilter::default(),
                end,
                50,
            )
            .await;
            assert_matches!(
                all,
                Err(StoreError::Unavailable(_)),
                "{kind:?} {end:?}: {all:?}"
            );
        }
        let young = ArchiveFilter {
            start: Some(fixture.now - 20 * DAY),
            ..ArchiveFilter::default()
        };
        assert!(
            all(&*unavailable, fixture.juliet, &young, PageEnd::Oldest, 50)
                .await
                .len()
                > 50
        );
        let newest = unavailable
            .archived(
                fixture.juliet,
                &ArchiveFilter::default(),
                PageEnd::Newest,
                50,
            )
            .await;
        assert_eq!(newest.map(|page| page.len()), Ok(50));
        // A file that could not be uploaded is not added to the catalogue.
        let files = fixture.catalogue().await;
        let moving = unavailable
            .move_before(
                &mut fixture.job_lease(),
                fixture.now - 10 * DAY,
                fixture.now,
            )
            .await;
        if kind == Kind::Sqlite {
            assert_matches!(moving, Err(StoreError::Unavailable(_)));
        }
        assert_eq!(fixture.catalogue().await, files);
        server.control("start");
        assert_eq!(
            all(
                &*unavailable,
                fixture.juliet,
                &ArchiveFilter::default(),
                PageEnd::Oldest,
                50
            )
            .await,
            expected
        );
    }
}

fn settings_of(server: &S3Server, bucket: &str) -> s3::Options {
    s3::Options {
        prefix: "cold/".to_owned(),
        ..s3::Options::configured(&server.settings(bucket)).expect("all files exist")
    }
}

#[tokio::test]
async fn a_flipped_byte_and_a_missing_file_are_found() {
    let fixture = Fixture::new(Kind::Sqlite).await;
    let moved = fixture.move_older(60).await;
    let verified = fixture.cold.verify().await.expect("looks");
    assert_eq!(
        (verified.files, verified.entries, verified.bytes),
        (moved.files, moved.entries, moved.bytes)
    );
    assert_eq!(
        (verified.messages, verified.findings),
        (moved.messages, vec![])
    );

    let files = fixture.catalogue().await;
    let flipped = &files[0];
    let missing = &files[1];
    let mut bytes = object(&fixture.bucket, flipped).await;
    bytes[flipped.bytes as usize / 3] ^= 4;
    put(&*blobs(&fixture.bucket), flipped, bytes).await;
    blobs(&fixture.bucket)
        .remove(&name(missing))
        .await
        .expect("removes");
    let verified = fixture.cold.verify().await.expect("looks");
    let [first, second] = &verified.findings[..] else {
        panic!("{:?}", verified.findings)
    };
    assert!(
        first.contains(&flipped.place) && first.ends_with("checksum mismatch"),
        "{first}"
    );
    assert!(
        second.contains(&missing.place) && second.ends_with("not found"),
        "{second}"
    );

    // An instance with an empty cache also fails to read these files.
    let other = cold(&fixture.store, &fixture.bucket);
    for (file, damaged) in [(flipped, true), (missing, false)] {
        let within = ArchiveFilter {
            after: Some(meerkat_storage::MessageId(file.first.0.saturating_sub(1))),
            before: Some(meerkat_storage::MessageId(file.last.0 + 1)),
            ..ArchiveFilter::default()
        };
        let read = try_all(&*other, fixture.romeo, &within, PageEnd::Oldest, 50).await;
        if damaged {
            assert_matches!(read, Err(StoreError::Corrupt(_)), "{read:?}")
        } else {
            assert_matches!(read, Err(StoreError::Unavailable(_)), "{read:?}")
        }
    }
}

async fn put(blobs: &dyn BlobStore, file: &meerkat_storage::ColdFile, bytes: Vec<u8>) {
    let headers = BlobHeaders {
        media_type: None,
        disposition: "attachment".to_owned(),
    };
    let content = Box::pin(futures_util::stream::iter([Ok(Bytes::from(bytes))]));
    blobs
        .put(&name(file), file.bytes, &headers, content)
        .await
        .expect("puts");
}
