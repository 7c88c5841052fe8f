//! Accounts that are deleted while a file with their messages is being written.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::time::DAY;
use meerkat_storage::cold_archive::{ColdFileLimits, TieredStore};
use meerkat_storage::{Operation, QueueFull, StoreError, StoreObserver};
use tokio::sync::Notify;

use crate::cold::fixture::*;

#[tokio::test]
async fn deletion_during_a_rewrite_leaves_no_file() {
    for kind in BOTH {
        let fixture = Fixture::new(kind).await;
        fixture.move_older(60).await;
        fixture.remove_account(ROMEO).await;
        let (cold, uploads) = observed(&fixture);
        let mut lease = fixture.job_lease();
        let compaction = cold.compact(&mut lease, fixture.now);
        let report = uploads
            .interrupt(compaction, fixture.remove_account(JULIET))
            .await;
        assert_eq!(report.expect("compacts").rewritten, 0, "{kind:?}");
        cold.compact(&mut lease, fixture.now)
            .await
            .expect("compacts");
        assert_eq!(fixture.objects().await, Default::default(), "{kind:?}");
    }
}

#[tokio::test]
async fn deletion_during_a_move_leaves_no_file() {
    for kind in BOTH {
        let fixture = Fixture::new(kind).await;
        let (cold, uploads) = observed(&fixture);
        let mut lease = fixture.job_lease();
        let moving = cold.move_before(&mut lease, fixture.now - 60 * DAY, fixture.now);
        let moved = uploads
            .interrupt(moving, fixture.remove_account(ROMEO))
            .await;
        assert_matches!(moved, Err(StoreError::Conflict(_)));
        cold.compact(&mut lease, fixture.now)
            .await
            .expect("compacts");
        assert_eq!(fixture.objects().await, Default::default(), "{kind:?}");
    }
}

/// Opens the fixture's cold archive again, with an observer of its uploads.
fn observed(fixture: &Fixture) -> (Arc<TieredStore>, Arc<Uploads>) {
    let uploads = Arc::new(Uploads::default());
    let cold = TieredStore::new(
        fixture.store.clone(),
        vec![blobs(&fixture.bucket)],
        uploads.clone(),
        ColdFileLimits::default(),
    );
    (cold.expect("it has a catalogue"), uploads)
}

#[derive(Debug, Default)]
struct Uploads(Notify);

impl Uploads {
    /// Suspends `work` after its first upload, runs `interruption`, and then completes `work`.
    async fn interrupt<T>(
        &self,
        work: impl Future<Output = T>,
        interruption: impl Future<Output = ()>,
    ) -> T {
        let mut work = std::pin::pin!(work);
        tokio::select! {
            biased;
            () = self.0.notified() => interruption.await,
            _ = &mut work => panic!("no file was uploaded"),
        }
        work.await
    }
}

impl StoreObserver for Uploads {
    fn committed(&self, _: usize, _: Duration) {}
    fn failed(&self, _: &StoreError) {}
    fn queue_full(&self, _: QueueFull) {}

    fn operation_finished(&self, operation: Operation, _: Duration, _: bool) {
        if operation == Operation::ColdWrite {
            self.0.notify_one();
        }
    }
}
