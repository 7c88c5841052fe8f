//! Job leases have one holder at a time, and writes under a lost lease are rejected.

use std::assert_matches;
use std::time::Duration;

use meerkat_storage::{Job, Lease, StoreError, Write, WriteResult};

use super::fixture::{Fixture, bare};

crate::on_every_store![
    lease_is_exclusive_until_released,
    expired_lease_is_granted_with_a_higher_epoch,
    writes_under_a_lost_lease_are_rejected,
    each_job_has_a_lease_of_its_own,
];

const LONG: Duration = Duration::from_hours(1);
/// The shortest lease, which has expired by the time it is returned.
const NO_TIME: Duration = Duration::ZERO;

/// Requests the lease. Each of the two holders uses its own node.
async fn lease(fixture: &Fixture, holder: &str, time: Duration) -> Option<Lease> {
    let store = match holder {
        "one" => fixture.store.clone(),
        _ => fixture.other_node(),
    };
    store
        .lease(Job::Retention, holder, time)
        .await
        .expect("the store answers")
}

fn write(jid: &str) -> Box<Write> {
    Box::new(Write::CreateAccount {
        jid: bare(jid),
        secrets: vec![],
        time: 1,
        roster_epoch: 7,
    })
}

async fn lease_is_exclusive_until_released(fixture: Fixture) {
    let first = lease(&fixture, "one", LONG)
        .await
        .expect("the lease is free");
    assert_eq!(lease(&fixture, "another", LONG).await, None);
    assert_eq!(
        lease(&fixture, "one", LONG).await,
        Some(first.clone()),
        "renewed, with the same epoch"
    );
    fixture.store.release(&first).await.expect("releases");
    let second = lease(&fixture, "another", LONG)
        .await
        .expect("it was released");
    assert!(second.epoch > first.epoch);
    // The lease has another holder, so the stale release has no effect.
    fixture.store.release(&first).await.expect("it is ignored");
    assert_eq!(lease(&fixture, "one", LONG).await, None);
}

async fn expired_lease_is_granted_with_a_higher_epoch(fixture: Fixture) {
    let mut newest = 0;
    for holder in ["one", "another", "another", "one"] {
        let lease = lease(&fixture, holder, NO_TIME).await.expect("it ran out");
        assert!(
            lease.epoch > newest,
            "{} is not above {newest}",
            lease.epoch
        );
        newest = lease.epoch;
    }
}

async fn writes_under_a_lost_lease_are_rejected(fixture: Fixture) {
    let first = lease(&fixture, "one", LONG)
        .await
        .expect("the lease is free");
    let done = fixture
        .done(Write::WithLease {
            lease: first.clone(),
            write: write("romeo@example.com"),
        })
        .await;
    assert_matches!(done, WriteResult::Account(_));
    fixture.store.release(&first).await.expect("releases");
    for taken in [false, true] {
        if taken {
            lease(&fixture, "another", LONG).await.expect("it is free");
        }
        let late = Write::WithLease {
            lease: first.clone(),
            write: write("juliet@example.com"),
        };
        let refused = fixture.write(late).await;
        assert_matches!(&refused, Err(StoreError::Conflict(why)) if why.contains("retention"),
            "{refused:?}"
        );
        assert_eq!(
            fixture.store.account(&bare("juliet@example.com")).await,
            Ok(None)
        );
    }
    let never = Lease {
        job: Job::Cold,
        epoch: 1,
    };
    let refused = fixture
        .write(Write::WithLease {
            lease: never,
            write: write("juliet@example.com"),
        })
        .await;
    assert_matches!(refused, Err(StoreError::Conflict(_)));
}

async fn each_job_has_a_lease_of_its_own(fixture: Fixture) {
    for (number, job) in Job::ALL.into_iter().enumerate() {
        let holder = number.to_string();
        let lease = fixture
            .store
            .lease(job, &holder, LONG)
            .await
            .expect("the store answers");
        assert_eq!(lease.map(|lease| lease.job), Some(job));
        assert_eq!(fixture.store.lease(job, "another", LONG).await, Ok(None));
    }
}
