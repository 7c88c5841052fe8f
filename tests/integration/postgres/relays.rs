//! Several nodes that publish one outbox.

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use meerkat_backends::postgres::Postgres;
use meerkat_base::future::Fut;
use meerkat_base::time::Clock;
use meerkat_base::topic::Topic;
use meerkat_router::StanzaIds;
use meerkat_services::events::{EventSettings, Events, RelayLeases, Sinks};
use meerkat_storage::events::{Event, EventBatch, EventStream, PublishError, StreamStatus};
use meerkat_storage::jobs::expiry_clock::ExpiryClock;
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::outbox::{OutboxGate, OutboxLimits, ShardSet, ShardedOutbox, WhenFull};
use meerkat_storage::*;
use meerkat_tests::services::postgres::PostgresServer;
use parking_lot::Mutex;
use serde_json::Value;
use sqlx::{Connection, Executor, PgConnection};
use tokio::sync::{Notify, watch};

use crate::postgres::fixture::{bare, create, eventually, options};
use crate::postgres::partitions::number;

const LIMITS: OutboxLimits = OutboxLimits {
    max_bytes: 1 << 30,
    when_full: WhenFull::Wait,
};
const LONG: Duration = Duration::from_mins(1);
const ACCOUNTS: u64 = 20;

/// The events of all nodes in the order of their arrival, each with the node that sent it.
type Log = Arc<Mutex<Vec<(usize, Event)>>>;

/// A stream that records its events while it is available.
struct Recorder {
    node: usize,
    log: Log,
    is_available: watch::Receiver<bool>,
    formatting: Arc<Notify>,
}

impl EventStream for Recorder {
    fn is_enabled(&self, _: Topic) -> bool {
        self.formatting.notify_one();
        true
    }

    fn max_event_bytes(&self) -> usize {
        1 << 20
    }

    fn publish<'a>(&'a self, batch: &'a mut EventBatch) -> Fut<'a, Result<(), PublishError>> {
        Box::pin(async {
            let mut is_available = self.is_available.clone();
            let _ = is_available.wait_for(|is_available| *is_available).await;
            for index in 0..batch.len() {
                self.log
                    .lock()
                    .push((self.node, batch.event(index).clone()));
                batch.confirm(index);
            }
            Ok(())
        })
    }

    fn offer(&self, _: Event) {}

    fn status(&self) -> StreamStatus {
        StreamStatus::default()
    }

    fn close<'a>(&'a self) -> Fut<'a, ()> {
        Box::pin(async {})
    }
}

/// The stream that all nodes of a test publish to.
#[derive(Default)]
struct Broker {
    log: Log,
    is_available: watch::Sender<bool>,
    /// Notified while a node formats an event.
    formatting: Arc<Notify>,
}

impl Broker {
    fn start(&self, node: usize, store: Arc<dyn Store>, leases: RelayLeases) -> Arc<Events> {
        let stream = Arc::new(Recorder {
            node,
            log: self.log.clone(),
            is_available: self.is_available.subscribe(),
            formatting: self.formatting.clone(),
        });
        let settings = EventSettings {
            limits: LIMITS,
            max_age: Duration::from_hours(24),
            buffer_events: 1,
            push_body: false,
            leases,
        };
        let ids = StanzaIds::new(&[7; 16]);
        let expiry = Arc::new(ExpiryClock::new(Clock::System));
        let sinks = Sinks {
            stream: Some(stream),
            webhooks: Vec::new(),
            start_position: OutboxPosition(0),
        };
        let events = Events::new(store, sinks, ids, expiry, Arc::default(), settings);
        events.start();
        events
    }
}

async fn open(url: &str) -> Arc<Postgres> {
    let mut options = options(url);
    options.outbox = Some(Arc::new(OutboxGate::new(LIMITS)));
    Arc::new(Postgres::open(options).await.expect("opens"))
}

/// Saves the messages with these numbers in one commit. Each causes three events.
async fn send(store: &dyn Store, numbers: std::ops::Range<u64>) {
    let draft = |number: u64| {
        let (from, to) = (1 + number % ACCOUNTS, 1 + (number + 3) % ACCOUNTS);
        let owner = |account, sent| Owner {
            role: Role {
                waits: false,
                archived: true,
                sent,
            },
            ..Owner::queued(AccountNumber(account))
        };
        let stanza = format!("<message from='u{from}@x/r' to='u{to}@x' id='{number}'/>");
        NewMessage {
            time: 1,
            owners: [owner(from, true), owner(to, false)].into_iter().collect(),
            stanza: stanza.into(),
        }
    };
    store
        .save(numbers.map(draft).collect())
        .await
        .expect("saves");
}

async fn until_drained(store: &dyn Store) {
    eventually(async || match store.outbox_size().await {
        Ok(size) if size.rows == 0 => Ok(()),
        other => Err(other),
    })
    .await;
}

#[tokio::test]
async fn row_is_deleted_with_its_last_shard_and_account_events_wait_for_that() {
    let store = open(&PostgresServer::prepared().await).await;
    send(&*store, 0..1).await;
    create(&store, "u1@x").await.expect("creates");
    let lease = async |job| store.lease(job, "test", LONG).await.expect("asks");
    let due = async |job| -> Vec<(u64, u8)> {
        let rows = store
            .unpublished(job, None, 1 << 20, 9)
            .await
            .expect("reads");
        let rows = rows.iter().map(|(row, shards)| (row.position.0, shards.0));
        rows.collect()
    };
    let confirm = async |lease: &Lease, shards| {
        let published = [(OutboxPosition(1), ShardSet(shards))];
        store.confirm_shards(lease, &published).await
    };
    let main = lease(Job::Outbox).await.expect("it is free");
    assert_eq!(due(Job::Outbox).await, [(1, 0b1111), (2, 0b1111)]);

    let helper = lease(Job::OutboxShard1).await.expect("it is free");
    let failing = lease(Job::OutboxShard3).await.expect("it is free");
    assert_eq!(due(Job::Outbox).await, [(1, 0b0101)]);
    assert_eq!(due(Job::OutboxShard1).await, [(1, 0b0010)]);
    assert_eq!(confirm(&main, 0b0101).await, Ok(()));
    assert_eq!(confirm(&helper, 0b0010).await, Ok(()));
    assert_eq!(due(Job::Outbox).await, []);
    assert_eq!(due(Job::OutboxShard1).await, []);

    store.release(&failing).await.expect("releases");
    let refused = confirm(&failing, 0b1000).await;
    assert_matches!(refused, Err(StoreError::Conflict(_)));
    assert_eq!(due(Job::Outbox).await, [(1, 0b1000), (2, 0b1111)]);
    assert_eq!(confirm(&main, 0b1000).await, Ok(()));
    assert_eq!(store.outbox_size().await.map(|size| size.rows), Ok(1));
}

#[tokio::test]
async fn position_is_settled_only_when_earlier_writers_have_ended() {
    let url = PostgresServer::prepared().await;
    let store = open(&url).await;
    let mut writer = PgConnection::connect(&url).await.expect("connects");
    let insert = "BEGIN; INSERT INTO outbox (first, events, content) VALUES (0, 0, '\\x01')";
    writer.execute(insert).await.expect("inserts");
    create(&store, "u1@x").await.expect("creates");
    let end = store.outbox_end().await.expect("reads");
    assert_eq!(store.outbox_positions(end, 9).await, Ok(vec![end]));

    let mut waiting = store.wait_for_writers();
    let early = tokio::time::timeout(Duration::from_millis(200), &mut waiting).await;
    assert!(early.is_err());
    writer.execute("COMMIT").await.expect("commits");
    assert_eq!(waiting.await, Ok(()));
    let settled = store.outbox_positions(end, 9).await;
    assert_eq!(settled, Ok(vec![OutboxPosition(1), end]));
}

/// Changes the stored cursors, as another node with a webhook would.
async fn change_cursors(store: &dyn Store, change: impl Fn(&mut Value)) {
    eventually(async || {
        let expected = store.shared_item("outbox", "cursors").await?;
        let mut cursors = records::decode(expected.as_deref().unwrap_or(b"{}"))?;
        change(&mut cursors);
        let swap = Write::SwapSharedItem {
            collection: "outbox".to_owned(),
            key: "cursors".to_owned(),
            expected,
            value: records::encode(&cursors),
        };
        store.write(swap).await.map(drop)
    })
    .await;
}

/// Two nodes compete for the lease, and every read outlasts it.
#[tokio::test(start_paused = true)]
async fn events_are_published_once_under_a_lease_of_one_second() {
    let gate = Arc::new(OutboxGate::new(LIMITS));
    let store = Arc::new(MemoryStore::with_outbox(Some(gate)));
    send(&*store, 0..10).await;
    store.delay(Duration::from_millis(300));
    store.delay_reads(Duration::from_secs(3));
    let broker = Broker::default();
    broker.is_available.send_replace(true);
    let leases = RelayLeases {
        duration: Duration::from_secs(1),
        ..RelayLeases::default()
    };
    let _nodes = [0, 1].map(|node| broker.start(node, store.clone(), leases));
    tokio::time::sleep(LONG).await;
    assert_eq!(store.outbox_size().await.map(|size| size.rows), Ok(0));
    assert_eq!(broker.log.lock().len(), 10 * 3);
}

/// The task that formats a batch also renews the lease, so it must yield in between.
#[tokio::test(start_paused = true)]
async fn relay_yields_between_the_rows_of_a_batch() {
    const ROWS: u64 = 40;
    let gate = Arc::new(OutboxGate::new(LIMITS));
    let store = Arc::new(MemoryStore::with_outbox(Some(gate)));
    for number in 0..ROWS {
        send(&*store, number..number + 1).await;
    }
    assert_eq!(store.outbox_size().await.map(|size| size.rows), Ok(ROWS));
    let broker = Broker::default();
    let _node = broker.start(0, store, RelayLeases::default());
    // The broker is unavailable, so the node formats only one batch.
    let mut turns = 0;
    let next_turn =
        || tokio::time::timeout(Duration::from_millis(100), broker.formatting.notified());
    while next_turn().await.is_ok() {
        turns += 1;
    }
    assert!(turns >= ROWS / 2, "{turns} turns");
}

mod long {
    use super::*;

    #[tokio::test]
    async fn four_nodes_share_a_backlog_in_order_and_replace_each_other() {
        let url = PostgresServer::prepared().await;
        let store = open(&url).await;
        for number in 1..=ACCOUNTS {
            create(&store, &format!("u{number}@x"))
                .await
                .expect("creates");
        }
        let broker = Broker::default();
        let leases = RelayLeases {
            duration: LONG,
            backlog_bytes: 0,
        };
        let mut nodes = Vec::new();
        for node in 0..4 {
            nodes.push(broker.start(node, open(&url).await, leases));
        }
        let held = "SELECT count(*) FROM lease WHERE until > now()";
        eventually(async || match number(&url, held).await {
            4 => Ok(()),
            count => Err(count),
        })
        .await;
        for first in (0..400).step_by(10) {
            send(&*store, first..first + 10).await;
        }
        let remove = Write::RemoveAccount { jid: bare("u1@x") };
        store.write(remove).await.expect("removes");
        broker.is_available.send_replace(true);
        until_drained(&*store).await;

        let log = std::mem::take(&mut *broker.log.lock());
        assert_eq!(log.len() as u64, ACCOUNTS + 400 * 3 + 1);
        assert_eq!(log.last().map(|last| last.1.topic), Some(Topic::Account));
        let senders: BTreeSet<usize> = log.iter().map(|entry| entry.0).collect();
        assert_eq!(senders.len(), 4);
        let mut latest = BTreeMap::new();
        for (_, event) in log.iter().filter(|entry| entry.1.topic != Topic::Account) {
            let json: Value = serde_json::from_slice(&event.payload).expect("JSON");
            let id = json["message_id"].as_str().expect("an id");
            let id: u64 = id.parse().expect("a number");
            assert!(latest.insert(&event.key, id) < Some(id), "{}", event.key);
        }

        // Only the main relay publishes account events, so a helper must take its place.
        let main = log.last().expect("events").0;
        nodes.remove(main).stop().await;
        send(&*store, 400..500).await;
        create(&store, "new@x").await.expect("creates");
        until_drained(&*store).await;
        let log = broker.log.lock();
        let events: BTreeSet<&[u8]> = log.iter().map(|entry| &*entry.1.payload).collect();
        assert_eq!(events.len(), 100 * 3 + 1);
    }

    #[tokio::test]
    async fn shards_are_published_once_while_a_webhook_keeps_their_rows() {
        let url = PostgresServer::prepared().await;
        let store = open(&url).await;
        change_cursors(&*store, |cursors| cursors["crm"]["position"] = 0.into()).await;
        for number in 1..=ACCOUNTS {
            let jid = format!("u{number}@x");
            create(&store, &jid).await.expect("creates");
        }
        let broker = Broker::default();
        let leases = RelayLeases {
            duration: LONG,
            backlog_bytes: 0,
        };
        let mut nodes = Vec::new();
        for node in 0..2 {
            nodes.push(broker.start(node, open(&url).await, leases));
        }
        let held = "SELECT count(*) FROM lease WHERE until > now()";
        eventually(async || match number(&url, held).await {
            2 => Ok(()),
            count => Err(count),
        })
        .await;
        for first in (0..100).step_by(10) {
            send(&*store, first..first + 10).await;
        }
        broker.is_available.send_replace(true);
        eventually(async || match nodes[0].status().await {
            Ok(status) if status.sinks[0].backlog.rows == 0 => Ok(()),
            other => Err(other),
        })
        .await;
        let rows = store.outbox_size().await.map(|size| size.rows);
        assert_eq!(rows, Ok(ACCOUNTS + 10));

        change_cursors(&*store, |cursors| {
            cursors.as_object_mut().expect("an object").remove("crm");
        })
        .await;
        send(&*store, 100..110).await;
        until_drained(&*store).await;
        let log = broker.log.lock();
        assert_eq!(log.len() as u64, ACCOUNTS + 110 * 3);
        let senders: BTreeSet<usize> = log.iter().map(|entry| entry.0).collect();
        assert_eq!(senders.len(), 2);
    }
}
