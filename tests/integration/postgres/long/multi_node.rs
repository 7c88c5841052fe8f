//! Several servers on one database.

use std::assert_matches;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use meerkat_backends::postgres::Postgres;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::subscription::SubscriptionType;
use meerkat_storage::{
    Archive, MessageId, NewMessage, OfflineQueue, Owner, RemoteJidHash, Role, RosterLimits,
    Rosters, Store, StoreError, Subscription, Write,
};
use meerkat_tests::services::postgres::PostgresServer;
use sqlx::Connection;
use sqlx::postgres::PgConnection;

use crate::postgres::fixture::{bare, create, open, read_on, save, waiting};

const SENDERS: usize = 8;
const EACH: usize = 200;

#[tokio::test]
async fn repeated_query_by_time_finds_the_saves_of_another_server() {
    const HOUR: u64 = 3_600_000;
    let url = PostgresServer::prepared().await;
    let (reader, writer) = (open(&url).await, open(&url).await);
    let romeo = create(&writer, "romeo@example.com").await.expect("creates");
    let filter = ArchiveFilter {
        start: Some(5 * HOUR),
        ..ArchiveFilter::default()
    };
    for (hour, expected) in [(1, 0), (2, 0), (5, 1), (9, 2)] {
        let mut owner = Owner::queued(romeo);
        owner.role.archived = true;
        let draft = NewMessage {
            time: hour * HOUR,
            owners: [owner].into_iter().collect(),
            stanza: "<message/>".into(),
        };
        writer.save(vec![draft]).await.expect("saves");
        let page = reader.archived(romeo, &filter, PageEnd::Newest, 9).await;
        assert_eq!(page.expect("reads").len(), expected);
    }
}

/// A reader that continues after the last ID it saw misses no message (delivery: commit-order).
#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn ids_increase_in_commit_order_over_two_servers() {
    let url = PostgresServer::prepared().await;
    let stores = [open(&url).await, open(&url).await];
    let romeo = create(&stores[0], "romeo@example.com")
        .await
        .expect("creates");
    let written = Arc::new(AtomicBool::new(false));
    let reader = tokio::spawn(read_on(open(&url).await, romeo, written.clone()));
    let mut senders = tokio::task::JoinSet::new();
    for sender in 0..SENDERS {
        let store = stores[sender % 2].clone();
        senders.spawn(async move {
            let mut newest = MessageId(0);
            for number in 0..EACH {
                let id = save(&store, &[romeo], &format!("{sender}.{number}"))
                    .await
                    .expect("saves");
                assert!(id > newest, "{id:?} is not greater than {newest:?}");
                newest = id;
            }
        });
    }
    senders.join_all().await;
    written.store(true, Ordering::SeqCst);
    let read = reader.await.expect("reads");
    assert_eq!(read, SENDERS * EACH, "the reader missed some");
    assert_eq!(waiting(&stores[1], romeo).await.len(), SENDERS * EACH);
}

/// Two sessions on two servers acknowledge the last two entries of each message concurrently.
#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn message_is_deleted_when_both_owners_acknowledge_it_concurrently() {
    let url = PostgresServer::prepared().await;
    let stores = [open(&url).await, open(&url).await];
    let romeo = create(&stores[0], "romeo@example.com")
        .await
        .expect("creates");
    let juliet = create(&stores[1], "juliet@example.com")
        .await
        .expect("creates");
    for round in 0..10 {
        let mut ids = Vec::new();
        for number in 0..50 {
            let body = format!("{round}.{number}");
            ids.push(
                save(&stores[0], &[romeo, juliet], &body)
                    .await
                    .expect("saves"),
            );
        }
        for id in ids {
            stores[0].acknowledged(romeo, id);
            stores[1].acknowledged(juliet, id);
        }
    }
    stores[0].close().await;
    stores[1].close().await;
    let mut connection = PgConnection::connect(&url).await.expect("connects");
    let left: (i64, i64) =
        sqlx::query_as("SELECT (SELECT count(*) FROM waiting), (SELECT count(*) FROM message)")
            .fetch_one(&mut connection)
            .await
            .expect("reads");
    assert_eq!(left, (0, 0));
}

#[tokio::test]
async fn saves_and_acknowledgements_are_visible_to_the_other_server() {
    let url = PostgresServer::prepared().await;
    let one = open(&url).await;
    let other = open(&url).await;
    let romeo = create(&one, "romeo@example.com").await.expect("creates");
    assert_eq!(other.count_queued(romeo).await, Ok(0));
    let first = save(&one, &[romeo], "first").await.expect("saves");
    save(&one, &[romeo], "second").await.expect("saves");
    assert_eq!(waiting(&other, romeo).await.len(), 2);
    other.acknowledged(romeo, first);
    assert_eq!(waiting(&other, romeo).await.len(), 1);
    // Acknowledgements are written with a short delay (delivery: waits-until-acknowledged), and a
    // count may be stale by as much.
    for _ in 0..100 {
        if waiting(&one, romeo).await.len() == 1 && one.count_queued(romeo).await == Ok(1) {
            assert_eq!(other.count_queued(romeo).await, Ok(1));
            return;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    panic!("the other server never saw the acknowledgement");
}

/// A session that is resumed on another server carries the acknowledgements that are not written
/// yet (delivery: never-twice).
#[tokio::test]
async fn unwritten_acknowledgements_can_be_passed_to_another_server() {
    let url = PostgresServer::prepared().await;
    let one = open(&url).await;
    let other = open(&url).await;
    let romeo = create(&one, "romeo@example.com").await.expect("creates");
    let mut ids = Vec::new();
    for body in ["first", "second", "third"] {
        ids.push(save(&one, &[romeo], body).await.expect("saves"));
    }
    ids[..2].iter().for_each(|id| one.acknowledged(romeo, *id));
    let reported = one.unwritten_acks(romeo);
    assert_eq!(reported, ids[..2]);
    reported
        .iter()
        .for_each(|id| other.acknowledged(romeo, *id));
    assert_eq!(
        waiting(&other, romeo).await.into_keys().collect::<Vec<_>>(),
        ["third"]
    );
    one.close().await;
    assert_eq!(one.unwritten_acks(romeo), []);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn concurrent_account_creation_succeeds_once() {
    let url = PostgresServer::prepared().await;
    let stores = [open(&url).await, open(&url).await];
    for round in 0..20 {
        let jid = format!("user{round}@example.com");
        let (one, other) = tokio::join!(create(&stores[0], &jid), create(&stores[1], &jid));
        let refused = match (one, other) {
            (Ok(_), Err(refused)) | (Err(refused), Ok(_)) => refused,
            both => panic!("{both:?}"),
        };
        assert_matches!(refused, StoreError::Conflict(_));
    }
}

/// Two accounts subscribe to each other concurrently on two servers. Then one is deleted while the
/// other subscribes to it.
#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn concurrent_subscriptions_become_mutual() {
    let url = PostgresServer::prepared().await;
    let stores = [open(&url).await, open(&url).await];
    let names = ["romeo@example.com", "juliet@example.com"];
    let romeo = create(&stores[0], names[0]).await.expect("creates");
    let juliet = create(&stores[0], names[1]).await.expect("creates");
    for _ in 0..20 {
        for verb in [SubscriptionType::Subscribe, SubscriptionType::Subscribed] {
            let (one, other) = tokio::join!(
                send(&stores[0], verb, names),
                send(&stores[1], verb, [names[1], names[0]])
            );
            one.and(other).expect("both are taken");
        }
        for owner in [romeo, juliet] {
            let roster = stores[1].roster(owner).await.expect("reads");
            assert_eq!(
                roster.items[0].subscription,
                Subscription::Both,
                "{roster:?}"
            );
        }
        let part = Write::RemoveRosterItem {
            owner: bare(names[0]),
            contact: bare(names[1]),
            contact_is_local: true,
        };
        stores[0].write(part).await.expect("removes");
    }
    for _ in 0..20 {
        let (removed, subscribed) = tokio::join!(
            stores[0].write(Write::RemoveAccount {
                jid: bare(names[0])
            }),
            send(
                &stores[1],
                SubscriptionType::Subscribe,
                [names[1], names[0]]
            )
        );
        removed.expect("removes");
        subscribed.expect("asks");
        create(&stores[0], names[0]).await.expect("creates");
    }
}

async fn send(
    store: &Postgres,
    verb: SubscriptionType,
    [from, to]: [&str; 2],
) -> Result<(), StoreError> {
    let write = Write::Subscribe {
        from: bare(from),
        to: bare(to),
        verb,
        from_is_local: true,
        to_is_local: true,
        stanza: "<presence/>".into(),
        limits: RosterLimits {
            items: 10,
            requests: 10,
        },
    };
    store.write(write).await.map(|_| ())
}

/// Runs the maintenance that would follow a minute later, in small batches.
#[tokio::test]
async fn sweep_of_a_deleted_account_keeps_shared_messages() {
    let url = PostgresServer::prepared().await;
    let store = open(&url).await;
    let romeo = create(&store, "romeo@example.com").await.expect("creates");
    let juliet = create(&store, "juliet@example.com").await.expect("creates");
    let archived = Role {
        waits: true,
        archived: true,
        sent: false,
    };
    let own = |account, role| Owner {
        account,
        role,
        peer: RemoteJidHash(1),
    };
    for owners in [
        vec![Owner::queued(romeo)],
        vec![Owner::queued(romeo), Owner::queued(juliet)],
        vec![own(romeo, archived)],
        vec![own(romeo, archived), own(juliet, archived)],
    ] {
        let draft = |n: u32| NewMessage {
            time: 1,
            owners: owners.clone().into(),
            stanza: n.to_string().into(),
        };
        store
            .save((0..5).map(draft).collect())
            .await
            .expect("saves");
    }
    store
        .write(Write::RemoveAccount {
            jid: bare("romeo@example.com"),
        })
        .await
        .expect("removes");
    let mut connection = PgConnection::connect(&url).await.expect("connects");
    let mut slices = 0;
    loop {
        let forget = sqlx::query_scalar("SELECT meerkat_forget(number, 3) FROM account_removed");
        let done: bool = forget.fetch_one(&mut connection).await.expect("forgets");
        slices += 1;
        if done {
            break;
        }
    }
    assert!(slices > 5, "{slices}");
    let left: Vec<i64> = sqlx::query_scalar(
        "SELECT ARRAY[(SELECT count(*) FROM waiting), (SELECT count(*) FROM archive),
             (SELECT count(*) FROM message), (SELECT count(*) FROM account_removed)]",
    )
    .fetch_one(&mut connection)
    .await
    .expect("reads");
    assert_eq!(left, [10, 5, 10, 0]);
    assert_eq!(
        store
            .waiting(juliet, MessageId(0), 100)
            .await
            .expect("reads")
            .len(),
        10
    );
}
