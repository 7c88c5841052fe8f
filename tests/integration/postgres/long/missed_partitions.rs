//! Monthly partitions that are created late. The rows saved in the meantime are scanned without
//! blocking other saves.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use meerkat_backends::postgres::Postgres;
use meerkat_storage::archive::RetentionPolicy;
use meerkat_storage::{AccountNumber, Archive, Job, Leases};
use meerkat_tests::services::postgres::PostgresServer;
use meerkat_tests::speed;

use crate::postgres::fixture::{create, open, open_with_short_timeouts, save, waiting};

/// Duration of the scan in seconds, longer than the maintainer's statement timeout.
const READING: u64 = 3;

/// Advances the clock by five months without creating partitions, and saves two messages.
async fn without_months(server: &PostgresServer, store: &Postgres) -> AccountNumber {
    let romeo = create(store, "romeo@example.com").await.expect("creates");
    let clock = "SELECT setval('message_id', (meerkat_month(meerkat_now(), 5)).first + 7)";
    server.execute("postgres", clock).await;
    for body in ["one", "two"] {
        save(store, &[romeo], body).await.expect("saves");
    }
    romeo
}

/// Installs a trigger that runs `sql` when the `rest` partition is validated, while the
/// validation's locks are held.
async fn when_it_is_read(server: &PostgresServer, sql: &str) {
    let trigger = format!(
        "CREATE OR REPLACE FUNCTION reads() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
             IF current_query() LIKE '%message_rest VALIDATE%' THEN {sql}; END IF;
         END $$;
         DROP EVENT TRIGGER IF EXISTS reads;
         CREATE EVENT TRIGGER reads ON ddl_command_end EXECUTE FUNCTION reads()"
    );
    server.execute("postgres", &trigger).await;
}

async fn make_months(store: &Postgres) -> Result<Vec<String>, meerkat_storage::StoreError> {
    let lease = store
        .lease(Job::Partitions, "test", Duration::from_mins(1))
        .await?
        .expect("it is free");
    store
        .maintain_archives(&lease, &RetentionPolicy::default())
        .await
        .map(|maintained| maintained.created)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn saves_during_the_creation_of_a_late_partition_end_in_time() {
    let server = PostgresServer::start("fsync = off\nlog_min_messages = debug1");
    let store = open(&server.url("postgres")).await;
    let maintainer = open_with_short_timeouts(&server.url("postgres")).await;
    let romeo = without_months(&server, &store).await;

    // A failed attempt must not leave its constraint behind, which would reject all saves from some
    // month on.
    when_it_is_read(&server, "RAISE EXCEPTION 'not now'").await;
    let refused = make_months(&maintainer)
        .await
        .expect_err("it cannot be read")
        .to_string();
    assert!(refused.contains("not now"), "{refused}");
    let left = "DO $$ BEGIN ASSERT NOT EXISTS (SELECT FROM pg_constraint WHERE conname = 'meerkat_ends'); END $$";
    server.execute("postgres", left).await;

    when_it_is_read(&server, &format!("PERFORM pg_sleep({READING})")).await;
    let over = Arc::new(AtomicBool::new(false));
    let sender = tokio::spawn({
        let store = store.clone();
        let over = over.clone();
        async move {
            let mut longest = Duration::ZERO;
            let mut bodies = 0_usize;
            while !over.load(Ordering::Relaxed) {
                let started = Instant::now();
                save(&store, &[romeo], &format!("meanwhile {bodies}"))
                    .await
                    .expect("saves");
                longest = longest.max(started.elapsed());
                bodies += 1;
            }
            (longest, bodies)
        }
    });
    let started = Instant::now();
    let created = make_months(&maintainer)
        .await
        .expect("the partitions are created");
    assert!(
        started.elapsed() > Duration::from_secs(READING),
        "the partition was not scanned"
    );
    over.store(true, Ordering::Relaxed);
    let (longest, bodies) = sender.await.expect("it saves");
    speed::assert_under("a save", longest, Duration::from_secs(1));
    let enough = if speed::is_checked() { 10 } else { 1 };
    assert!(bodies > enough, "{bodies} messages");
    assert_eq!(waiting(&store, romeo).await.len(), 2 + bodies);

    // The log shows that the partition is not scanned again under the lock.
    let log = server.log();
    for table in ["message", "archive", "message_text"] {
        let proven = format!(
            "partition constraint for table \"{table}_{}\" is implied by existing constraints",
            created[0]
        );
        assert!(log.contains(&proven), "{proven}");
    }
    server.execute("postgres", left).await;
    let empty = "DO $$ BEGIN ASSERT NOT EXISTS (SELECT FROM message_rest); END $$";
    server.execute("postgres", empty).await;
    assert_eq!(
        make_months(&maintainer).await,
        Ok(vec![]),
        "all partitions exist"
    );
}
