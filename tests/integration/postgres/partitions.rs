//! Partitions of messages and archives are created in advance, dropped when no domain retains them,
//! and never block a save.

use std::assert_matches;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use meerkat_backends::postgres::Postgres;
use meerkat_base::time::Millis;
use meerkat_storage::archive::{ArchiveFilter, MaintenanceReport, PageEnd, RetentionPolicy};
use meerkat_storage::{
    AccountNumber, Archive, ArchiveCheckReport, Job, Lease, Leases, MessageId, NewMessage,
    OfflineQueue, Owner, RemoteJidHash, Role, Store, StoreError,
};
use meerkat_tests::services::postgres::PostgresServer;
use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection};

use crate::postgres::fixture::{create, open, save};

pub const ARCHIVED: Role = Role {
    waits: false,
    archived: true,
    sent: false,
};
pub const QUEUED: Role = Role {
    waits: true,
    archived: true,
    sent: false,
};

pub async fn execute(url: &str, sql: &str) {
    let mut connection = PgConnection::connect(url).await.expect("connects");
    sqlx::raw_sql(AssertSqlSafe(sql))
        .execute(&mut connection)
        .await
        .expect("valid SQL");
}

pub async fn number(url: &str, sql: &'static str) -> i64 {
    let mut connection = PgConnection::connect(url).await.expect("connects");
    sqlx::query_scalar(sql)
        .fetch_one(&mut connection)
        .await
        .expect("valid SQL")
}

pub async fn names(url: &str) -> Vec<String> {
    let mut connection = PgConnection::connect(url).await.expect("connects");
    sqlx::query_scalar("SELECT name FROM part ORDER BY first")
        .fetch_all(&mut connection)
        .await
        .expect("valid SQL")
}

pub async fn lease(store: &Postgres) -> Lease {
    let time = Duration::from_mins(1);
    store
        .lease(Job::Partitions, "test", time)
        .await
        .expect("asks")
        .expect("it is free")
}

pub fn draft(time: Millis, owners: &[(AccountNumber, Role)]) -> NewMessage {
    let own = |(account, role): &(AccountNumber, Role)| Owner {
        account: *account,
        role: *role,
        peer: RemoteJidHash(1),
    };
    NewMessage {
        time,
        owners: owners.iter().map(own).collect(),
        stanza: "<message/>".into(),
    }
}

pub async fn archive(store: &Postgres, owner: AccountNumber) -> Vec<MessageId> {
    let messages = store
        .archived(owner, &ArchiveFilter::default(), PageEnd::Oldest, 9_999)
        .await
        .expect("reads");
    messages.iter().map(|message| message.id).collect()
}

/// Creates `months` past partitions, each with one message per day for the first 20 days. All are
/// in the archive of `owner`, and every second one is also queued and archived for `other`. Each
/// day also has an unarchived message queued for `other`.
pub async fn aged(url: &str, months: i64, owner: AccountNumber, other: AccountNumber) {
    let owner = owner.0;
    let other = other.0;
    let sql = format!(
        "DO $$ DECLARE least bigint := 0; BEGIN
             DROP TABLE message_first, archive_first, message_text_first;
             DELETE FROM part WHERE name = 'first';
             FOR age IN REVERSE {months} .. 0 LOOP
                 PERFORM meerkat_make_part((meerkat_month(meerkat_now(), -age)).name, least,
                     (meerkat_month(meerkat_now(), 1 - age)).first);
                 least := (meerkat_month(meerkat_now(), 1 - age)).first;
             END LOOP;
         END $$;
         CREATE TEMP TABLE old AS
         SELECT (meerkat_month(meerkat_now(), -age)).first + ((day * 86400000::bigint) << 20) AS id, day % 2 = 1 AS waits
         FROM generate_series(1, {months}) AS age, generate_series(0, 19) AS day;
         INSERT INTO message SELECT id, to_timestamp((id >> 20) / 1000.0), ARRAY[{owner}, {other}], '<message/>'
         FROM old;
         INSERT INTO archive SELECT {owner}, id, 1, true FROM old;
         INSERT INTO archive SELECT {other}, id, 1, false FROM old WHERE waits;
         INSERT INTO waiting SELECT {other}, id, 2 FROM old WHERE waits;
         -- Nobody else has these.
         INSERT INTO message SELECT id + 1, to_timestamp((id >> 20) / 1000.0), NULL, '<message/>' FROM old;
         INSERT INTO waiting SELECT {other}, id + 1, 0 FROM old;
         SELECT setval('message_id', meerkat_now())"
    );
    execute(url, &sql).await;
}

/// Returns the start of the month that is `age` months before the current one.
pub async fn month(url: &str, age: i32) -> Millis {
    let mut connection = PgConnection::connect(url).await.expect("connects");
    let first =
        sqlx::query_scalar("SELECT first >> 20 FROM meerkat_month(meerkat_now(), $1)").bind(-age);
    let first: i64 = first.fetch_one(&mut connection).await.expect("valid SQL");
    first as Millis
}

pub fn keep(before: Millis) -> RetentionPolicy {
    RetentionPolicy {
        domains: vec!["example.com".to_owned()],
        before: Some(before),
    }
}

pub async fn pair(store: &Postgres) -> (AccountNumber, AccountNumber) {
    let romeo = create(store, "romeo@example.com").await.expect("creates");
    (
        romeo,
        create(store, "juliet@example.com").await.expect("creates"),
    )
}

#[tokio::test]
async fn new_database_has_partitions_for_three_months() {
    let url = PostgresServer::shared().database().await;
    let store = open(&url).await;
    let names = names(&url).await;
    assert_eq!(
        (names.len(), names[0].as_str(), names[3].as_str()),
        (4, "first", "rest"),
        "{names:?}"
    );
    let nothing = store
        .maintain_archives(&lease(&store).await, &RetentionPolicy::default())
        .await;
    assert_eq!(nothing, Ok(MaintenanceReport::default()));
    assert_eq!(number(&url, "SELECT count(*) FROM message_rest").await, 0);
}

/// Happens after a server was down for months, or when it lacks the right to create tables.
#[tokio::test]
async fn messages_without_a_partition_are_saved_and_get_one_later() {
    let url = PostgresServer::shared().database().await;
    let store = open(&url).await;
    let (romeo, juliet) = pair(&store).await;
    let mut ids = Vec::new();
    for ahead in [0, 2, 5] {
        // Advance the clock, and with it the IDs.
        let clock = format!(
            "SELECT setval('message_id', (meerkat_month(meerkat_now(), {ahead})).first + 7)"
        );
        execute(&url, &clock).await;
        let drafts = (0..20)
            .map(|n| draft(n, &[(romeo, ARCHIVED), (juliet, QUEUED)]))
            .collect();
        ids.extend(store.save(drafts).await.expect("saves"));
    }
    assert_eq!(number(&url, "SELECT count(*) FROM message_rest").await, 20);
    let found = meerkat_backends::postgres::tools::check(&crate::postgres::fixture::options(&url))
        .await
        .expect("checks");
    assert!(
        found
            .iter()
            .any(|finding| finding.contains("monthly partition was not created")),
        "{found:?}"
    );
    assert_eq!(archive(&store, romeo).await, ids);

    let maintained = store
        .maintain_archives(&lease(&store).await, &RetentionPolicy::default())
        .await
        .expect("tends");
    // The first partition holds the saved rows and the following month.
    assert_eq!(maintained.created.len(), 2, "{maintained:?}");
    assert_eq!(number(&url, "SELECT count(*) FROM message_rest").await, 0);
    assert_eq!(names(&url).await.len(), 6);
    ids.push(save(&store, &[romeo], "<message/>").await.expect("saves"));
    let archived = &ids[..60];
    assert_eq!(archive(&store, romeo).await, archived);
    assert_eq!(
        store
            .waiting(juliet, MessageId(0), 99)
            .await
            .expect("reads")
            .len(),
        60
    );
    let verified = store.verify_archives().await.expect("reads");
    assert_eq!(
        (verified.messages, verified.faults()),
        (61, 0),
        "{verified:?}"
    );
}

#[tokio::test]
async fn expired_partition_is_dropped_but_its_offline_messages_are_kept() {
    let url = PostgresServer::shared().database().await;
    let store = open(&url).await;
    let (romeo, juliet) = pair(&store).await;
    aged(&url, 5, romeo, juliet).await;
    let before = store
        .waiting(juliet, MessageId(0), 999)
        .await
        .expect("reads");
    assert_eq!(
        (before.len(), archive(&store, romeo).await.len()),
        (150, 100)
    );

    // The cutoff is one day into the fourth month, so three months can be dropped.
    let three = keep(month(&url, 2).await + 86_400_000);
    let maintained = store
        .maintain_archives(&lease(&store).await, &three)
        .await
        .expect("tends");
    assert_eq!(
        (maintained.dropped.len(), maintained.still_queued),
        (3, 90),
        "{maintained:?}"
    );
    let names = names(&url).await;
    assert_eq!((names.len(), names[0].as_str()), (7, "kept"), "{names:?}");
    assert_eq!(
        (
            archive(&store, romeo).await.len(),
            archive(&store, juliet).await.len()
        ),
        (40, 20)
    );
    let after = store
        .waiting(juliet, MessageId(0), 999)
        .await
        .expect("reads");
    let ids = |messages: &[meerkat_storage::StoredMessage]| {
        messages.iter().map(|one| one.id).collect::<Vec<_>>()
    };
    assert_eq!(ids(&after), ids(&before));
    assert_eq!(after.iter().filter(|message| message.archived).count(), 20);
    let seen = store.verify_archives().await.expect("reads");
    let all = ArchiveCheckReport {
        messages: 90 + 80,
        archived: 60,
        waiting: 150,
        ..ArchiveCheckReport::default()
    };
    assert_eq!(seen, all);
    assert_eq!(
        store.maintain_archives(&lease(&store).await, &three).await,
        Ok(MaintenanceReport::default())
    );

    // Drop one more month: the messages kept earlier must stay.
    let maintained = store
        .maintain_archives(&lease(&store).await, &keep(month(&url, 1).await))
        .await
        .expect("tends");
    assert_eq!(
        (maintained.dropped.len(), maintained.still_queued),
        (1, 30),
        "{maintained:?}"
    );
    for message in store
        .waiting(juliet, MessageId(0), 999)
        .await
        .expect("reads")
    {
        store.acknowledged(juliet, message.id);
    }
    store.close().await;
    assert_eq!(number(&url, "SELECT count(*) FROM message_kept").await, 0);
    assert_eq!(
        number(&url, "SELECT count(*) FROM message").await,
        20,
        "of the last month, in archives"
    );
}

/// A month is dropped as a whole, so none of its messages may still be retained.
#[tokio::test]
async fn partition_is_kept_while_any_of_its_messages_is_retained() {
    let url = PostgresServer::shared().database().await;
    let store = open(&url).await;
    let (romeo, juliet) = pair(&store).await;
    aged(&url, 3, romeo, juliet).await;
    let held = lease(&store).await;
    let all = month(&url, 0).await;
    // Nothing is dropped if a domain retains everything, if the month is not over, or if another
    // domain has accounts.
    let keeps = RetentionPolicy {
        before: None,
        ..keep(all)
    };
    assert_eq!(
        store.maintain_archives(&held, &keeps).await,
        Ok(MaintenanceReport::default())
    );
    assert_eq!(
        store
            .maintain_archives(&held, &keep(month(&url, 2).await - 1))
            .await,
        Ok(MaintenanceReport::default())
    );
    create(&store, "nurse@example.org").await.expect("creates");
    assert_eq!(
        store.maintain_archives(&held, &keep(all)).await,
        Ok(MaintenanceReport::default())
    );
    let both = RetentionPolicy {
        domains: vec!["example.org".to_owned(), "example.com".to_owned()],
        ..keep(all)
    };
    // A message whose ID is old but whose timestamp is recent.
    execute(
        &url,
        "UPDATE message SET time = now() WHERE id = (SELECT max(id) FROM message WHERE id < (
        SELECT behind FROM part ORDER BY first OFFSET 1 LIMIT 1))",
    )
    .await;
    let maintained = store.maintain_archives(&held, &both).await.expect("tends");
    assert_eq!(maintained.dropped.len(), 1, "{maintained:?}");
    assert_eq!(archive(&store, romeo).await.len(), 40);

    // A node that has lost the lease drops nothing, even if it was about to.
    execute(
        &url,
        "UPDATE message SET time = to_timestamp((id >> 20) / 1000.0)",
    )
    .await;
    store.release(&held).await.expect("releases");
    let refused = store.maintain_archives(&held, &both).await;
    assert_matches!(refused, Err(StoreError::Conflict(_)));
    assert_eq!(archive(&store, romeo).await.len(), 40);
    // The current month is kept, even if a wrong clock puts it far in the past.
    let maintained = store
        .maintain_archives(
            &lease(&store).await,
            &RetentionPolicy {
                before: Some(u64::MAX),
                ..both
            },
        )
        .await;
    assert_eq!(maintained.map(|maintained| maintained.dropped.len()), Ok(2));
    save(&store, &[juliet], "<message/>").await.expect("saves");
}

/// A server without archives must not accumulate partitions.
#[tokio::test]
async fn partition_without_archived_messages_is_dropped() {
    let url = PostgresServer::shared().database().await;
    let store = open(&url).await;
    let (romeo, juliet) = pair(&store).await;
    aged(&url, 3, romeo, juliet).await;
    let waiting = store
        .waiting(juliet, MessageId(0), 999)
        .await
        .expect("reads")
        .len();
    execute(
        &url,
        "DELETE FROM archive WHERE id < (SELECT behind FROM part ORDER BY first OFFSET 1 LIMIT 1);
        SELECT meerkat_sweep(array_agg(id)) FROM message",
    )
    .await;
    let maintained = store
        .maintain_archives(&lease(&store).await, &RetentionPolicy::default())
        .await
        .expect("tends");
    assert_eq!(
        (maintained.dropped.len(), maintained.still_queued),
        (2, 60),
        "{maintained:?}"
    );
    assert_eq!(
        store
            .waiting(juliet, MessageId(0), 999)
            .await
            .expect("reads")
            .len(),
        waiting
    );
    assert_eq!(archive(&store, romeo).await.len(), 20);
    assert_eq!(store.verify_archives().await.expect("reads").faults(), 0);
}

mod long {
    use super::*;

    /// Drops months while messages are saved, read and acknowledged. Those operations may be delayed,
    /// but must not fail.
    #[tokio::test(flavor = "multi_thread", worker_threads = 4)]
    async fn saves_and_reads_continue_while_partitions_are_created_and_dropped() {
        let url = PostgresServer::shared().database().await;
        let store = open(&url).await;
        let (romeo, juliet) = pair(&store).await;
        aged(&url, 6, romeo, juliet).await;
        let stop = Arc::new(std::sync::atomic::AtomicBool::new(false));
        let mut busy = tokio::task::JoinSet::new();
        for reads in [false, true] {
            let store = store.clone();
            let stop = stop.clone();
            busy.spawn(async move {
                let mut rounds = 0;
                while !stop.load(std::sync::atomic::Ordering::Relaxed) {
                    if reads {
                        for message in store.waiting(juliet, MessageId(0), 3).await.expect("reads")
                        {
                            store.acknowledged(juliet, message.id);
                        }
                        store
                            .archived(romeo, &ArchiveFilter::default(), PageEnd::Newest, 50)
                            .await
                            .expect("reads");
                    } else {
                        let drafts = vec![draft(1, &[(romeo, ARCHIVED), (juliet, QUEUED)])];
                        store.save(drafts).await.expect("saves");
                    }
                    rounds += 1;
                }
                rounds
            });
        }
        let held = lease(&store).await;
        let mut months = Vec::new();
        for age in (0..6).rev() {
            months.push(month(&url, age).await);
        }
        for before in months {
            let maintained = store
                .maintain_archives(&held, &keep(before))
                .await
                .expect("tends");
            assert_eq!(maintained.dropped.len(), 1);
            // Take the lock that saves use, because a save in progress would set the clock back.
            let clock = "SELECT pg_advisory_xact_lock(19819, 1);
            SELECT setval('message_id', (meerkat_month(meerkat_now(), 1)).first)";
            execute(&url, clock).await;
            let maintained = store
                .maintain_archives(&held, &RetentionPolicy::default())
                .await
                .expect("tends");
            assert_eq!(maintained.created.len(), 1, "{maintained:?}");
        }
        stop.store(true, std::sync::atomic::Ordering::Relaxed);
        let rounds: Vec<u64> = busy.join_all().await;
        assert!(rounds.iter().all(|rounds| *rounds > 5), "{rounds:?}");
        store.close().await;
        let store = open(&url).await;
        let seen = store.verify_archives().await.expect("reads");
        assert_eq!(seen.faults(), 0, "{seen:?}");
    }

    /// The existing tables become the first partition and keep their IDs.
    #[tokio::test]
    async fn unpartitioned_database_is_migrated() {
        let url = PostgresServer::shared().database().await;
        let folder = Path::new(env!("CARGO_MANIFEST_DIR"))
            .join("../server/backends/src/postgres/migrations");
        let mut sql =
            "CREATE TABLE meerkat_schema (one boolean PRIMARY KEY CHECK (one), version integer NOT NULL,
        changed timestamptz NOT NULL); INSERT INTO meerkat_schema VALUES (true, 2, now());"
                .to_owned();
        for file in ["0001.sql", "0002.sql"] {
            sql += &std::fs::read_to_string(folder.join(file)).expect("a migration");
        }
        sql += "INSERT INTO account (jid, domain, created, roster_epoch)
            SELECT jid || '@example.com', 'example.com', now(), 1 FROM unnest(ARRAY['romeo', 'juliet']) AS j (jid);
        SELECT meerkat_save(1, 'old', n, ARRAY[1, 2], ARRAY['<message/>', '<message/>']::bytea[], ARRAY['{1,2}', NULL],
            ARRAY[1, 1, 2], ARRAY[1, 2, 2], ARRAY[6, 3, 9]::smallint[], ARRAY[1, 1, 1])
        FROM generate_series(1, 300) AS n;
        -- As from a copy, whose ids are no times.
        INSERT INTO message SELECT id, 'epoch', ARRAY[1], '<message/>' FROM generate_series(1, 10) AS id;
        INSERT INTO archive SELECT 1, id, 1, false FROM generate_series(1, 10) AS id;";
        execute(&url, &sql).await;
        let store = open(&url).await;
        let romeo = AccountNumber(1);
        let juliet = AccountNumber(2);
        let seen = store.verify_archives().await.expect("reads");
        let all = ArchiveCheckReport {
            messages: 610,
            archived: 610,
            waiting: 600,
            ..ArchiveCheckReport::default()
        };
        assert_eq!(seen, all);
        let newest = *archive(&store, romeo).await.last().expect("messages");
        assert!(save(&store, &[juliet], "<message/>").await.expect("saves") > newest);
        assert_eq!(
            store
                .waiting(juliet, MessageId(0), 9_999)
                .await
                .expect("reads")
                .len(),
            601
        );
        assert_eq!(
            number(&url, "SELECT count(*) FROM message_first").await,
            611
        );
    }
}
