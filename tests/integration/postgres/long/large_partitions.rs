//! Partitions and retention of a large database: months are split into days, and no job reads or
//! writes in proportion to the data that it keeps.

use std::assert_matches;
use std::path::Path;
use std::time::Duration;

use meerkat_backends::postgres::{Postgres, tools};
use meerkat_base::time::{DAY, Millis};
use meerkat_services::archive::retention::{expire_archives, maintain_partitions};
use meerkat_storage::archive::RetentionPolicy;
use meerkat_storage::jobs::lease::JobLease;
use meerkat_storage::*;
use meerkat_tests::services::postgres::PostgresServer;
use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection};

use crate::postgres::fixture::{eventually, open, open_with_short_timeouts, options};
use crate::postgres::partitions::{
    ARCHIVED, QUEUED, aged, archive, draft, execute, keep, lease, month, names, number, pair,
};

/// The rows of the table `waiting` that were read since the statistics were reset.
const QUEUE_READS: &str = "SELECT seq_tup_read + (SELECT sum(idx_tup_read)::bigint
    FROM pg_stat_user_indexes WHERE relname = 'waiting') FROM pg_stat_user_tables WHERE relname = 'waiting'";
const MESSAGE_READS: &str = "SELECT sum(seq_tup_read + idx_tup_fetch)::bigint
    FROM pg_stat_user_tables WHERE relname LIKE 'message%'";

/// Advances the ids, and with them the database's time.
async fn set_clock(url: &str, time: Millis) {
    execute(url, &format!("SELECT setval('message_id', {})", time << 20)).await;
}

async fn until_true(url: &str, condition: &'static str) {
    eventually(async || match number(url, condition).await {
        0 => Err(condition),
        _ => Ok(()),
    })
    .await;
}

/// Closes the store, and waits for its backends, which report their statistics when they exit.
async fn close(store: &Postgres, url: &str) {
    store.close().await;
    let alone = "SELECT (count(*) = 1)::int::bigint FROM pg_stat_activity
        WHERE datname = current_database() AND backend_type = 'client backend'";
    until_true(url, alone).await;
}

async fn queued(store: &Postgres, owner: AccountNumber) -> Vec<MessageId> {
    let waiting = store.waiting(owner, MessageId(0), 9_999).await;
    let waiting = waiting.expect("reads");
    waiting.iter().map(|message| message.id).collect()
}

#[tokio::test]
async fn small_month_is_not_split() {
    let url = PostgresServer::prepared().await;
    let store = open(&url).await;
    set_clock(&url, month(&url, -1).await - DAY / 2).await;
    let held = lease(&store).await;
    let report = store.maintain_archives(&held, &keep(0)).await;
    assert_eq!(report.expect("maintains").created, [""; 0]);
}

#[tokio::test]
async fn message_that_is_committed_during_a_drop_stays_queued() {
    let url = PostgresServer::prepared().await;
    let store = open(&url).await;
    let (romeo, juliet) = pair(&store).await;
    aged(&url, 1, romeo, juliet).await;
    let held = lease(&store).await;
    store
        .maintain_archives(&held, &keep(0))
        .await
        .expect("indexes");
    let mut saving = PgConnection::connect(&url).await.expect("connects");
    let save = format!(
        "BEGIN; INSERT INTO message VALUES (7, 'epoch', NULL, '<message/>');
         INSERT INTO waiting VALUES ({}, 7, 0)",
        romeo.0
    );
    let save = sqlx::raw_sql(AssertSqlSafe(save)).execute(&mut saving);
    save.await.expect("valid SQL");
    let commit = async {
        let is_blocked = "SELECT count(*) FROM pg_stat_activity
            WHERE datname = current_database() AND wait_event = 'relation'";
        until_true(&url, is_blocked).await;
        let commit = sqlx::raw_sql("COMMIT").execute(&mut saving);
        commit.await.expect("commits");
    };
    let all = keep(month(&url, 0).await);
    let (report, ()) = tokio::join!(store.maintain_archives(&held, &all), commit);
    assert_eq!(report.expect("maintains").dropped.len(), 1);
    assert_eq!(queued(&store, romeo).await, [MessageId(7)]);
}

#[tokio::test]
async fn partitions_stay_for_the_retention_of_rooms() {
    let url = PostgresServer::prepared().await;
    let store = open(&url).await;
    let (romeo, juliet) = pair(&store).await;
    aged(&url, 2, romeo, juliet).await;
    let now = month(&url, 0).await + 30 * DAY;
    let mut job_lease = JobLease::new(store.clone(), Job::Partitions, "test".into());
    for (rooms, dropped) in [("'none'", 0), ("365", 0), ("10", 2)] {
        let text = format!(
            "general.hosts = ['example.com']
            modules.mam.retention_days = 30
            modules.muc.retention_days = {rooms}"
        );
        let config = meerkat_config::parse(&text, Path::new("test"), &[]).expect("a configuration");
        let report = maintain_partitions(&mut job_lease, &config, now).await;
        assert_eq!(report.expect("maintains").dropped.len(), dropped, "{rooms}");
    }
}

#[tokio::test]
async fn retention_writes_only_for_accounts_with_expired_messages() {
    let url = PostgresServer::prepared().await;
    let store = open(&url).await;
    let (romeo, juliet) = pair(&store).await;
    // More partitions than one statement opens. Juliet has no entries in the oldest.
    aged(&url, 14, romeo, juliet).await;
    let others = "DELETE FROM archive WHERE owner = 2 AND id < (meerkat_month(meerkat_now(), -7)).first;
        INSERT INTO account (jid, domain, created, roster_epoch)
        SELECT n || '@example.com', 'example.com', now(), 1 FROM generate_series(1, 2500) AS n;
        INSERT INTO message SELECT last_value - number, now(), ARRAY[number], '' FROM account, message_id;
        INSERT INTO archive SELECT number, last_value - number, 1, true FROM account, message_id";
    execute(&url, others).await;
    store.close().await;
    let store = open(&url).await;
    let text = "general.hosts = ['example.com']\nmodules.mam.retention_days = 100";
    let config = meerkat_config::parse(text, Path::new("test"), &[]).expect("a configuration");
    let now = month(&url, 5).await + 100 * DAY;
    let commits = "SELECT sum(number)::bigint FROM committed WHERE slot > 0";
    let before = number(&url, commits).await;
    let mut job_lease = JobLease::new(store.clone(), Job::Retention, "test".into());
    let expired = expire_archives(&mut job_lease, &config, now).await;
    assert_eq!(expired, Ok(9 * 20 + 2 * 10));
    assert_eq!(expire_archives(&mut job_lease, &config, now).await, Ok(0));
    // On a slow machine the job also stores its cursor.
    let writes = number(&url, commits).await - before;
    assert!((2..5).contains(&writes), "{writes}");
}

/// An interrupted build has left an invalid index, and the new build outlasts the lease.
#[tokio::test]
async fn partition_job_ends_under_a_lease_of_one_second() {
    let url = PostgresServer::prepared().await;
    let store = open_with_short_timeouts(&url).await;
    let (romeo, juliet) = pair(&store).await;
    aged(&url, 2, romeo, juliet).await;
    let slow = "CREATE INDEX waiting_by_id ON waiting ((id + 0));
        UPDATE pg_index SET indisvalid = false WHERE indexrelid = 'waiting_by_id'::regclass;
        CREATE FUNCTION slow() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_sleep(3); END $$;
        CREATE EVENT TRIGGER slow ON ddl_command_end WHEN TAG IN ('CREATE INDEX') EXECUTE FUNCTION slow()";
    execute(&url, slow).await;
    let all = keep(month(&url, 0).await);
    let mut job_lease = JobLease::new(store.clone(), Job::Partitions, "test".into())
        .with_duration(Duration::from_secs(1));
    let held = job_lease
        .acquire()
        .await
        .expect("asks")
        .expect("it is free");
    let _renewal = job_lease.renew_in_background();
    let report = store.maintain_archives(&held, &all).await;
    assert_eq!(report.expect("maintains").dropped.len(), 2);
    let invalid = "SELECT count(*) FROM pg_index WHERE NOT indisvalid";
    assert_eq!(number(&url, invalid).await, 0);
}

#[tokio::test]
async fn large_month_is_split_into_days() {
    let server = PostgresServer::shared();
    let url = server.database().await;
    let mut options = options(&url);
    options.partition_bytes = 1;
    let store = Postgres::open(options.clone()).await.expect("opens");
    let (romeo, juliet) = pair(&store).await;
    let held = lease(&store).await;
    let keep_all = RetentionPolicy::default();
    let next_month = month(&url, -2).await;
    set_clock(&url, next_month - DAY / 2).await;
    let save = async |time| {
        let drafts = vec![draft(time, &[(romeo, ARCHIVED), (juliet, QUEUED)])];
        store.save(drafts).await.expect("saves")[0]
    };
    let mut ids = vec![save(next_month - DAY / 2).await];
    for day in 0..3 {
        let report = store.maintain_archives(&held, &keep_all).await;
        let created = report.expect("maintains").created;
        // Three days exist in advance, and one partition has the remainder of the month.
        let remainder = format!("_{:02}", day + 4);
        assert!(created.last().expect("days").ends_with(&remainder));
        let noon = next_month + day * DAY + DAY / 2;
        set_clock(&url, noon).await;
        ids.push(save(noon).await);
    }
    assert_eq!(archive(&store, romeo).await, ids);

    // The current day is kept, whatever the cutoff is.
    let report = store.maintain_archives(&held, &keep(u64::MAX)).await;
    let report = report.expect("maintains");
    assert_eq!((report.dropped.len(), report.still_queued), (3, 3));
    assert!(names(&url).await[1].ends_with("_03"));
    assert_eq!(store.oldest_partition_days().await, Ok(Some(1)));
    assert_eq!(archive(&store, romeo).await, ids[3..]);
    let findings = tools::check(&options).await.expect("checks");
    assert!(
        findings.iter().all(|line| line.contains(" is off: ")),
        "{findings:?}"
    );
    store.close().await;

    let restored = server.database().await;
    let copy = format!("pg_dump \"$URL\" | psql -qX -v ON_ERROR_STOP=1 '{restored}'");
    PostgresServer::shell(&copy, Path::new("/"), &url);
    let store = open(&restored).await;
    assert_eq!(queued(&store, juliet).await, ids);
    assert_eq!(archive(&store, romeo).await, ids[3..]);
    assert_eq!(store.verify_archives().await.expect("reads").faults(), 0);
}

#[tokio::test]
async fn drop_reads_neither_its_whole_partition_nor_all_queues() {
    let server = PostgresServer::start("fsync = off\nautovacuum = off\nlog_min_messages = debug1");
    let url = server.url("postgres");
    let store = open(&url).await;
    let (romeo, juliet) = pair(&store).await;
    aged(&url, 2, romeo, juliet).await;
    let ballast = "INSERT INTO message SELECT n, 'epoch', '{1}', '' FROM generate_series(1, 10000) AS n;
        INSERT INTO message SELECT last_value - n, now(), NULL, '' FROM message_id, generate_series(1, 10000) AS n;
        INSERT INTO waiting SELECT 1, last_value - n, 0 FROM message_id, generate_series(1, 10000) AS n";
    execute(&url, ballast).await;
    let all = keep(month(&url, 0).await);
    let before = queued(&store, juliet).await;

    // Without the lease the job stops before the drop, which would discard the statistics.
    let lost = lease(&store).await;
    store.release(&lost).await.expect("releases");
    let refused = store.maintain_archives(&lost, &all).await;
    assert_matches!(refused, Err(StoreError::Conflict(_)));
    close(&store, &url).await;
    let read = number(&url, MESSAGE_READS).await;
    assert!((1_000..1_500).contains(&read), "{read} messages");

    execute(&url, "SELECT pg_stat_reset()").await;
    let store = open(&url).await;
    let report = store.maintain_archives(&lease(&store).await, &all).await;
    assert_eq!(report.expect("maintains").still_queued, 60);
    assert_eq!(queued(&store, juliet).await, before);
    close(&store, &url).await;
    let read = number(&url, QUEUE_READS).await;
    assert!((60..500).contains(&read), "{read} queue entries");
    let proven = "partition constraint for table \"message_kept\" is implied by existing";
    assert_eq!(server.log().matches(proven).count(), 2);
}
