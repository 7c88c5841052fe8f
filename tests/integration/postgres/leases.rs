//! Leases between two servers that share a database.

use std::assert_matches;
use std::time::Duration;

use meerkat_storage::{Job, Lease, Leases, Store, StoreError, Users, Write};
use meerkat_tests::services::postgres::PostgresServer;
use sqlx::Connection;
use sqlx::postgres::PgConnection;

use crate::postgres::fixture::{bare, open};

const LONG: Duration = Duration::from_hours(1);

fn write(lease: &Lease, jid: &str) -> Write {
    let write = Write::CreateAccount {
        jid: bare(jid),
        secrets: vec![],
        time: 1,
        roster_epoch: 7,
    };
    Write::WithLease {
        lease: lease.clone(),
        write: Box::new(write),
    }
}

/// Simulates a server that is suspended during a job and resumes after another has taken over.
#[tokio::test]
async fn holder_of_an_expired_lease_cannot_commit() {
    let url = PostgresServer::prepared().await;
    let sleeper = open(&url).await;
    let other = open(&url).await;
    let lease = sleeper
        .lease(Job::Outbox, "sleeper", LONG)
        .await
        .expect("asks")
        .expect("it is free");
    sleeper
        .write(write(&lease, "romeo@example.com"))
        .await
        .expect("it is held");
    // Expiry uses the database's clock.
    let mut connection = PgConnection::connect(&url).await.expect("connects");
    let run_out = sqlx::query("UPDATE lease SET until = clock_timestamp()");
    run_out.execute(&mut connection).await.expect("valid SQL");
    let taken = other
        .lease(Job::Outbox, "other", LONG)
        .await
        .expect("asks")
        .expect("it ran out");
    assert_eq!(taken.epoch, lease.epoch + 1);
    let refused = sleeper.write(write(&lease, "juliet@example.com")).await;
    assert_matches!(&refused, Err(StoreError::Conflict(why)) if why.contains("outbox"),
        "{refused:?}"
    );
    assert_eq!(other.account(&bare("juliet@example.com")).await, Ok(None));
    other
        .write(write(&taken, "juliet@example.com"))
        .await
        .expect("its turn");
}

/// A transaction under a lease ends before another holder gets the lease, so the two never overlap.
#[tokio::test]
async fn lease_handover_waits_for_the_transaction_that_uses_it() {
    let url = PostgresServer::prepared().await;
    let one = open(&url).await;
    let other = open(&url).await;
    let lease = one
        .lease(Job::Cold, "one", LONG)
        .await
        .expect("asks")
        .expect("it is free");
    let mut connection = PgConnection::connect(&url).await.expect("connects");
    let mut transaction = connection.begin().await.expect("begins");
    sqlx::query("SELECT meerkat_check_lease('cold', $1)")
        .bind(lease.epoch as i64)
        .execute(&mut *transaction)
        .await
        .expect("it is held");
    let released = lease.clone();
    let releasing = tokio::spawn(async move { one.release(&released).await });
    tokio::time::sleep(Duration::from_millis(200)).await;
    assert!(
        !releasing.is_finished(),
        "the lease was released in the middle of a transaction"
    );
    transaction
        .commit()
        .await
        .expect("it was held when it began");
    releasing.await.expect("no panic").expect("releases");
    let taken = other
        .lease(Job::Cold, "other", LONG)
        .await
        .expect("asks")
        .expect("it was given back");
    assert_eq!(taken.epoch, lease.epoch + 1);
}

/// Exactly one of several concurrent requests gets the lease.
#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn free_lease_is_granted_to_one_requester() {
    let url = PostgresServer::prepared().await;
    let stores = [open(&url).await, open(&url).await];
    let mut epoch = 0;
    for _ in 0..20 {
        let mut attempts = tokio::task::JoinSet::new();
        for requester in 0..8 {
            let store = stores[requester % 2].clone();
            attempts.spawn(async move {
                store
                    .lease(
                        Job::Retention,
                        &requester.to_string(),
                        Duration::from_mins(1),
                    )
                    .await
                    .expect("asks")
            });
        }
        let granted: Vec<Lease> = attempts.join_all().await.into_iter().flatten().collect();
        assert_eq!(granted.len(), 1, "{granted:?}");
        assert!(granted[0].epoch > epoch);
        epoch = granted[0].epoch;
        stores[0].release(&granted[0]).await.expect("releases");
    }
}
