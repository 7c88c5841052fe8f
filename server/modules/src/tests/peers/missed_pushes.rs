//! Roster and block list pushes that clients on other nodes miss: because of a partition, a full
//! link, or a session that the changing node did not know. Each client eventually receives each
//! change, once.

use std::time::Duration;

use cluster::NodeId;
use meerkat_storage::{RosterItem, SmallTableWrite, Write};

use super::stale_table::keep_busy;
use crate::testing::{Client, TestCluster, bare};

const ROMEO: &str = "romeo@example.com";

async fn set(client: &Client, item: &str) {
    client
        .send(&format!(
            "<iq type='set' id='r'><query xmlns='jabber:iq:roster'>{item}</query></iq>"
        ))
        .await;
}

async fn block(client: &Client, name: &str, jid: &str) {
    let item = format!("<item jid='{jid}'/>");
    client
        .send(&format!(
            "<iq type='set' id='b'><{name} xmlns='urn:xmpp:blocking'>{item}</{name}></iq>"
        ))
        .await;
}

/// Logs in a client that is interested in the roster and the block list, and discards what it has
/// received so far.
async fn login(cluster: &TestCluster, node: usize, jid: &str) -> Client {
    let mut client = cluster.login(node, jid).await;
    client
        .send("<iq type='get' id='l'><blocklist xmlns='urn:xmpp:blocking'/></iq>")
        .await;
    client.received().await;
    client
}

/// Returns the pushes received: for each item, the kind of push, the version and the JID.
async fn pushes(client: &mut Client) -> Vec<String> {
    let received = client.received().await;
    let mut items = Vec::new();
    for push in received
        .iter()
        .filter(|stanza| stanza.contains("id='push'"))
    {
        let kind = ["<block ", "<unblock ", "<query "]
            .into_iter()
            .find(|name| push.contains(name));
        let version = push
            .split_once(" ver='")
            .and_then(|(_, rest)| rest.split(['-', '\'']).nth(1));
        for item in push.split("<item jid='").skip(1) {
            let jid = item.split('\'').next().unwrap_or_default();
            items.push(format!(
                "{}{} {jid}",
                kind.unwrap_or_default(),
                version.unwrap_or_default()
            ));
        }
    }
    items
}

async fn healed(cluster: &TestCluster) {
    cluster.network.heal();
    tokio::time::sleep(Duration::from_secs(15)).await;
}

#[tokio::test(start_paused = true)]
async fn both_sides_of_a_partition_receive_each_others_changes() {
    let cluster = TestCluster::new(3).await;
    let mut romeo = login(&cluster, 0, "romeo@example.com/orchard").await;
    let mut phone = login(&cluster, 1, "romeo@example.com/phone").await;
    cluster.partition(&[0]);
    cluster.until_failure_detected().await;
    // Change the quorum's side first, so that the other side has a newer version but lacks the
    // earlier changes.
    set(&phone, "<item jid='nurse@example.com'/>").await;
    block(&phone, "block", "paris@example.com").await;
    set(&romeo, "<item jid='tybalt@example.com'/>").await;
    block(&romeo, "block", "rosaline@example.com").await;
    set(&romeo, "<item jid='tybalt@example.com' name='Tybalt'/>").await;
    tokio::time::sleep(Duration::from_secs(5)).await;
    let early = pushes(&mut romeo).await;
    healed(&cluster).await;
    let late = pushes(&mut romeo).await;
    for jid in ["nurse", "tybalt", "paris", "rosaline"] {
        let pushed = early
            .iter()
            .chain(&late)
            .filter(|push| push.ends_with(&format!("{jid}@example.com")));
        assert!(
            (1..=1 + usize::from(jid == "tybalt")).contains(&pushed.count()),
            "{jid}: {early:?} {late:?}"
        );
    }
    let pushed = pushes(&mut phone).await;
    for jid in ["nurse", "tybalt", "paris", "rosaline"] {
        assert!(
            pushed
                .iter()
                .any(|push| push.ends_with(&format!("{jid}@example.com"))),
            "{jid}: {pushed:?}"
        );
    }
    // Later pushes work as usual.
    set(&phone, "<item jid='nurse@example.com' name='Nurse'/>").await;
    cluster.settle().await;
    assert_eq!(pushes(&mut romeo).await, ["<query 4 nurse@example.com"]);
    assert_eq!(pushes(&mut phone).await, ["<query 4 nurse@example.com"]);
}

/// The partitioned node does not know the session.
#[tokio::test(start_paused = true)]
async fn session_bound_during_a_partition_receives_the_other_sides_changes() {
    let cluster = TestCluster::new(3).await;
    let romeo = login(&cluster, 0, "romeo@example.com/orchard").await;
    cluster.partition(&[0]);
    cluster.until_failure_detected().await;
    let mut tablet = login(&cluster, 1, "romeo@example.com/tablet").await;
    set(&romeo, "<item jid='nurse@example.com'/>").await;
    block(&romeo, "block", "paris@example.com").await;
    cluster.settle().await;
    healed(&cluster).await;
    let mut pushed = pushes(&mut tablet).await;
    pushed.sort();
    assert_eq!(
        pushed,
        ["<block  paris@example.com", "<query 1 nurse@example.com"]
    );
}

/// Only the link between two nodes fails, and no node is declared down.
#[tokio::test(start_paused = true)]
async fn missed_pushes_are_sent_when_a_link_recovers() {
    let cluster = TestCluster::new(3).await;
    // The resync must happen even at the task limit.
    keep_busy(&cluster);
    let romeo = login(&cluster, 1, "romeo@example.com/orchard").await;
    let mut phone = login(&cluster, 2, "romeo@example.com/phone").await;
    for fails_by_queue in [true, false] {
        let from = NodeId(2);
        let to = NodeId(3);
        if fails_by_queue {
            cluster.network.fill(from, to, true)
        } else {
            cluster.network.cut_one_way(from, to)
        }
        set(&romeo, "<item jid='nurse@example.com'/>").await;
        block(&romeo, "block", "paris@example.com").await;
        set(
            &romeo,
            "<item jid='nurse@example.com' subscription='remove'/>",
        )
        .await;
        block(&romeo, "unblock", "paris@example.com").await;
        set(&romeo, "<item jid='nurse@example.com' name='Angelica'/>").await;
        block(&romeo, "block", "tybalt@example.com").await;
        tokio::time::sleep(Duration::from_secs(20)).await;
        assert_eq!(pushes(&mut phone).await, [""; 0]);
        cluster.network.fill(from, to, false);
        healed(&cluster).await;
        let pushed = pushes(&mut phone).await;
        let last = |jid: &str| {
            pushed
                .iter()
                .rev()
                .find(|push| push.ends_with(jid))
                .cloned()
        };
        assert!(
            last("nurse@example.com").is_some_and(|push| push.starts_with("<query")),
            "{pushed:?}"
        );
        assert_eq!(
            last("tybalt@example.com").as_deref(),
            Some("<block  tybalt@example.com"),
            "{pushed:?}"
        );
        // The client must see the roster versions in order.
        let versions: Vec<&str> = pushed
            .iter()
            .filter(|push| push.starts_with("<query"))
            .map(String::as_str)
            .collect();
        assert!(versions.is_sorted(), "{pushed:?}");
        block(&romeo, "unblock", "tybalt@example.com").await;
        set(
            &romeo,
            "<item jid='nurse@example.com' subscription='remove'/>",
        )
        .await;
        cluster.settle().await;
        pushes(&mut phone).await;
    }
}

/// The node commits a change, and fails before sending any push.
#[tokio::test(start_paused = true)]
async fn change_committed_by_a_failed_node_reaches_the_accounts_other_clients() {
    let cluster = TestCluster::new(3).await;
    let _romeo = login(&cluster, 0, "romeo@example.com/orchard").await;
    let mut phone = login(&cluster, 1, "romeo@example.com/phone").await;
    let owner = cluster.nodes[0].account(ROMEO).await;
    let write = Write::PutRosterItem {
        owner,
        item: RosterItem::new(bare("nurse@example.com")),
        limit: 10,
    };
    meerkat_storage::Store::write(&*cluster.store, write)
        .await
        .expect("a store");
    let jids = vec![crate::testing::bare("paris@example.com").jid()];
    meerkat_storage::Store::write(
        &*cluster.store,
        Write::SmallTable(SmallTableWrite::Block {
            owner,
            jids,
            limit: 10,
        }),
    )
    .await
    .expect("a store");
    cluster.kill(0).await;
    cluster.until_failure_detected().await;
    let mut pushed = pushes(&mut phone).await;
    pushed.sort();
    assert_eq!(
        pushed,
        ["<block  paris@example.com", "<query 1 nurse@example.com"]
    );
}

/// Whatever the cause of a lost push, the next push triggers its recovery.
#[tokio::test(start_paused = true)]
async fn lost_push_is_delivered_in_order_before_the_next() {
    let cluster = TestCluster::new(2).await;
    let romeo = login(&cluster, 0, "romeo@example.com/orchard").await;
    let mut phone = login(&cluster, 1, "romeo@example.com/phone").await;
    let owner = cluster.nodes[0].account(ROMEO).await;
    let write = Write::PutRosterItem {
        owner,
        item: RosterItem::new(bare("nurse@example.com")),
        limit: 10,
    };
    meerkat_storage::Store::write(&*cluster.store, write)
        .await
        .expect("a store");
    set(&romeo, "<item jid='tybalt@example.com'/>").await;
    tokio::time::sleep(Duration::from_secs(5)).await;
    assert_eq!(
        pushes(&mut phone).await,
        ["<query 1 nurse@example.com", "<query 2 tybalt@example.com"]
    );
}

/// More items were removed than the store's history keeps. The client gets a version that makes its
/// next login fetch the whole roster.
#[tokio::test(start_paused = true)]
async fn client_that_missed_more_than_the_history_receives_all_items() {
    let cluster = TestCluster::new(3).await;
    let mut romeo = login(&cluster, 0, "romeo@example.com/orchard").await;
    let phone = login(&cluster, 1, "romeo@example.com/phone").await;
    cluster.partition(&[0]);
    cluster.until_failure_detected().await;
    for number in 0..300 {
        set(&phone, &format!("<item jid='c{number}@example.com'/>")).await;
        set(
            &phone,
            &format!("<item jid='c{number}@example.com' subscription='remove'/>"),
        )
        .await;
    }
    set(&phone, "<item jid='nurse@example.com'/>").await;
    healed(&cluster).await;
    assert_eq!(pushes(&mut romeo).await, ["<query 0 nurse@example.com"]);
    set(&phone, "<item jid='tybalt@example.com'/>").await;
    cluster.settle().await;
    assert_eq!(pushes(&mut romeo).await, ["<query 602 tybalt@example.com"]);
}
