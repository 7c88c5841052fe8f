//! Tests of read positions and attached notes.

use std::assert_matches;

use meerkat_storage::pubsub::*;
use xmpp_core::ns;

use super::*;

const ROMEO: &str = "romeo@example.com";
const POSITIONS: &str = "SELECT count(*) FROM read_position";

async fn contents(store: &Sqlite) -> NodeContents {
    let romeo = BareJid::parse(ROMEO).expect("a JID");
    let read = store
        .sql
        .node_contents(&romeo, ns::DISPLAYED, u64::MAX, None);
    read.await.expect("reads")
}

/// The first call creates the node.
async fn publish(store: &Sqlite, owner: AccountNumber, id: u64) {
    let romeo = BareJid::parse(ROMEO).expect("a JID");
    let new = NodeRef::new(&romeo, ns::DISPLAYED, Some(owner));
    let at = contents(store).await.node.map_or(new, |node| node.at);
    let change = NodeChange {
        publish: vec![PubsubItem::new(id.to_string(), ROMEO, "<x/>".into(), id)],
        ..NodeChange::of(at, 1_000)
    };
    let write = PubsubWrite {
        changes: vec![change],
        quota: PubsubUsage {
            nodes: 1,
            bytes: 1 << 20,
        },
    };
    store.write(Write::Pubsub(write)).await.expect("publishes");
}

#[tokio::test]
async fn a_read_position_writes_one_page() {
    let place = TestDir::new();
    let store = place.open().await;
    let romeo = account(&store, ROMEO).await;
    publish(&store, romeo, 0).await;
    let frame_bytes = place.sql("PRAGMA page_size").await as u64 + 24;
    let wal = suffixed(&place.path(), "-wal");
    let wal_bytes = || wal.metadata().expect("a WAL").len();
    for id in [1, 2, 1] {
        let before = wal_bytes();
        publish(&store, romeo, id).await;
        assert_eq!(wal_bytes() - before, frame_bytes);
    }
}

#[tokio::test]
async fn read_positions_are_limited_and_survive_a_restore() {
    let place = TestDir::new();
    let store = place.open().await;
    let romeo = account(&store, ROMEO).await;
    for id in 0..110 {
        publish(&store, romeo, id).await;
    }
    assert_eq!(place.sql(POSITIONS).await, 8);
    let before = contents(&store).await;
    assert_eq!(before.node.expect("a node").counters.items, 110);
    store.close().await;

    backup::prepare_restored(&place.path())
        .await
        .expect("restores");
    assert_eq!(place.sql("SELECT items FROM pubsub_node").await, 110);
    let uncounted = "SELECT sum(bytes) - (SELECT bytes FROM pubsub_usage) FROM pubsub_item";
    assert_eq!(place.sql(uncounted).await, 0);
    assert_eq!(contents(&place.open().await).await.items, before.items);
}

#[tokio::test]
async fn acknowledgements_and_read_positions_are_written_as_compact_rows() {
    let place = TestDir::new();
    let store = place.open().await;
    let romeo = account(&store, ROMEO).await;
    publish(&store, romeo, 0).await;
    let saved = save(&store, romeo, 0..1).await;
    store.acknowledged(romeo, saved[0]);
    save(&store, romeo, 1..2).await;
    publish(&store, romeo, 0).await;
    let attached = "SELECT count(*) FROM message WHERE length(owners) > 1";
    assert_eq!(place.sql(attached).await, 1);
    assert_eq!(place.sql(POSITIONS).await, 1);
    store.close().await;
    assert_eq!(bodies(&place.open().await, romeo).await, [1]);
}

/// The reads select from a union of two tables, which SQLite must not materialize.
#[tokio::test]
async fn reads_visit_only_the_items_that_they_need() {
    const OTHER_ITEMS: &str = "INSERT INTO pubsub_node (service, name) VALUES ('a@b', 'c');
        WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 2000)
        INSERT INTO pubsub_item SELECT 2, i, i, 0, '', 0, x'' FROM n;
        INSERT INTO pubsub_node (service, name) VALUES ('b@b', 'c');
        INSERT INTO read_position SELECT 3, id, sequence, 0, '', 0, x'' FROM pubsub_item";
    let place = TestDir::new();
    let options = Options {
        readers: 1,
        ..Options::new(place.path())
    };
    let store = Sqlite::open(options).await.expect("opens");
    let romeo = account(&store, ROMEO).await;
    publish(&store, romeo, 0).await;
    publish(&store, romeo, 1).await;
    place.sql(OTHER_ITEMS).await;
    let assert_cheap = async |read: &str| {
        let steps = store
            .readers
            .read(|_| Ok(connection::VM_STEPS.take()))
            .await;
        assert_matches!(steps, Ok(1..2_000), "{read}: {steps:?}");
    };

    contents(&store).await;
    assert_cheap("contents").await;
    assert_eq!(store.sql.count_items(1, 0, 99).await, Ok(2));
    assert_cheap("count").await;
    let ids = ["7".to_owned()];
    for ids in [None, Some(&ids[..])] {
        let filter = ItemFilter {
            ids,
            newest: true,
            limit: 1,
            ..ItemFilter::all(2)
        };
        store.sql.find_items(filter).await.expect("reads");
        assert_cheap("items").await;
    }
    let service = [BareJid::parse("a@b").expect("a JID")];
    let filter = NodeFilter::PublishedFor(0, &service, &service[0]);
    store.sql.find_nodes(filter, None, 9).await.expect("reads");
    assert_cheap("nodes").await;
}
