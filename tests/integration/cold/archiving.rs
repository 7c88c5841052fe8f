//! Moves to the cold archive that are interrupted at any step, or run concurrently with reads and
//! writes.

use std::assert_matches;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll};

use meerkat_base::time::DAY;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::jobs::lease::JobLease;
use meerkat_storage::{Archive, Job, Store};
use sqlx::{Connection, PgConnection};

use crate::cold::fixture::*;

/// A future that is dropped after a number of polls, as in a crash. Requests that it has sent may
/// still take effect.
struct Steps<F> {
    future: Pin<Box<F>>,
    left: usize,
}

impl<F: Future> Future for Steps<F> {
    type Output = Option<F::Output>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        if self.left == 0 {
            return Poll::Ready(None);
        }
        self.left -= 1;
        self.future.as_mut().poll(context).map(Some)
    }
}

/// A node that lost its lease while it was suspended adds nothing to the catalogue.
#[tokio::test]
async fn node_without_the_lease_moves_nothing() {
    let fixture = Fixture::new(Kind::Postgres).await;
    let mut other = JobLease::new(fixture.store.clone(), Job::Cold, "another server".into());
    other.acquire().await.expect("asks").expect("it is free");
    let before = fixture.now - 60 * DAY;
    assert_eq!(
        fixture
            .cold
            .move_before(&mut fixture.job_lease(), before, fixture.now)
            .await,
        Ok(None)
    );
    assert_eq!(fixture.catalogue().await, []);
    let mut sleeper = other;
    execute(
        &fixture.url,
        "UPDATE lease SET until = now() - interval '1 second'",
    )
    .await;
    fixture
        .job_lease()
        .acquire()
        .await
        .expect("asks")
        .expect("it ran out");
    let slept = fixture
        .cold
        .move_before(&mut sleeper, before, fixture.now)
        .await;
    assert_matches!(slept, Err(meerkat_storage::StoreError::Conflict(_)));
    assert_eq!(fixture.catalogue().await, []);
}

/// Pages stay complete and ordered while messages are saved and moved into files.
#[tokio::test]
async fn move_is_invisible_to_concurrent_readers_and_writers() {
    for kind in BOTH {
        let fixture = Fixture::new(kind).await;
        let old = all(
            &*fixture.store,
            fixture.romeo,
            &ArchiveFilter::default(),
            PageEnd::Oldest,
            9_999,
        )
        .await;
        let moved = AtomicBool::new(false);
        let writing = async {
            let mut written = 0u64;
            while !moved.load(Ordering::Relaxed) {
                let draft = draft(fixture.romeo, fixture.juliet, MESSAGES + written, now());
                written += fixture.cold.save(vec![draft]).await.expect("saves").len() as u64;
                tokio::task::yield_now().await;
            }
            written
        };
        let reading = async {
            let mut rounds = 0;
            while !moved.load(Ordering::Relaxed) || rounds < 2 {
                let end = if rounds % 2 == 0 {
                    PageEnd::Oldest
                } else {
                    PageEnd::Newest
                };
                let mut seen = all(
                    &*fixture.cold,
                    fixture.romeo,
                    &ArchiveFilter::default(),
                    end,
                    40,
                )
                .await;
                if end == PageEnd::Newest {
                    seen.reverse();
                }
                assert_eq!(
                    seen.get(..old.len()),
                    Some(&old[..]),
                    "{kind:?}, round {rounds}"
                );
                rounds += 1;
            }
            rounds
        };
        let moving = async {
            let moved_now = fixture.move_older(60).await;
            moved.store(true, Ordering::Relaxed);
            moved_now
        };
        let (written, rounds, moved) = tokio::join!(writing, reading, moving);
        assert!(
            moved.files >= 3 && rounds >= 2 && written > 0,
            "{moved:?} {rounds} {written}"
        );
        let seen = all(
            &*fixture.cold,
            fixture.romeo,
            &ArchiveFilter::default(),
            PageEnd::Oldest,
            50,
        )
        .await;
        assert_eq!(seen.len() as u64, MESSAGES + written);
    }
}

mod long {
    use super::*;

    /// The database answers no read of messages for three lease periods.
    #[tokio::test]
    async fn move_ends_under_a_lease_of_one_second() {
        let fixture = Fixture::new(Kind::Postgres).await;
        let before = fixture.now - 60 * DAY;
        let movable = fixture.cold.movable(before).await.expect("counts");
        let second = std::time::Duration::from_secs(1);
        let mut job_lease = fixture.job_lease().with_duration(second);
        let first = job_lease.acquire().await.expect("asks");
        // The lock must precede the move. Otherwise it may block a transaction under the lease, which
        // in turn blocks the renewal (docs/development/design/postgres.md).
        let mut blocker = PgConnection::connect(&fixture.url).await.expect("connects");
        let lock = sqlx::raw_sql("BEGIN; LOCK TABLE message").execute(&mut blocker);
        lock.await.expect("locks");
        let (unlocked, moved) = tokio::join!(
            sqlx::raw_sql("SELECT pg_sleep(3); COMMIT").execute(&mut blocker),
            fixture
                .cold
                .move_before(&mut job_lease, before, fixture.now)
        );
        unlocked.expect("unlocks");
        let moved = moved.expect("moves").expect("it holds the lease");
        assert_eq!(
            (moved.files, moved.entries),
            (movable.files, movable.entries)
        );
        assert_eq!(job_lease.acquire().await, Ok(first));
    }

    /// No message is lost or duplicated, wherever the move is interrupted. The next move continues and
    /// leaves no orphaned file.
    #[tokio::test]
    async fn move_can_be_interrupted_at_any_step() {
        for kind in BOTH {
            let fixture = Fixture::new(kind).await;
            let mut expected = Vec::new();
            for owner in [fixture.romeo, fixture.juliet] {
                expected.push((
                    owner,
                    all(
                        &*fixture.store,
                        owner,
                        &ArchiveFilter::default(),
                        PageEnd::Oldest,
                        9_999,
                    )
                    .await,
                ));
            }
            let mut abandoned = 0;
            // A call that finishes before its first poll is no step, so a busy machine has fewer. Each
            // count is therefore tried three times.
            for steps in (3..).map(|attempt| attempt / 3) {
                // Use a new instance each time, with an empty cache like a new process.
                let cold = cold(&fixture.store, &fixture.bucket);
                let mut job_lease = fixture.job_lease();
                let moving = cold.move_before(&mut job_lease, fixture.now - 60 * DAY, fixture.now);
                let moved = Steps {
                    future: Box::pin(moving),
                    left: steps,
                }
                .await;
                for (owner, expected) in &expected {
                    for (end, page) in [(PageEnd::Oldest, 300), (PageEnd::Newest, 300)] {
                        let mut seen =
                            all(&*cold, *owner, &ArchiveFilter::default(), end, page).await;
                        if end == PageEnd::Newest {
                            seen.reverse();
                        }
                        assert_eq!(&seen, expected, "{kind:?}, after {steps} steps");
                    }
                    let count = cold
                        .count_archived(*owner, &ArchiveFilter::default(), u64::MAX >> 1)
                        .await;
                    assert_eq!(
                        count,
                        Ok(expected.len() as u64),
                        "{kind:?}, after {steps} steps"
                    );
                }
                match moved {
                    None => abandoned += 1,
                    Some(moved) => {
                        moved.expect("moves").expect("the lease is free");
                        break;
                    }
                }
            }
            assert!(abandoned > 10, "{abandoned}");
            let files = fixture.catalogue().await.len();
            assert!(files >= 3, "{files}");
            fixture.clean_up().await;
            let (objects, known) = fixture.objects().await;
            assert_eq!(
                objects, known,
                "{kind:?}: the bucket and the catalogue differ"
            );
            assert_eq!(
                fixture.cold.verify().await.expect("looks").findings,
                Vec::<String>::new()
            );
        }
    }
}
