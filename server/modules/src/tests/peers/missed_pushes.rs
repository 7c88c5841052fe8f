//! Changes of rosters and block lists of which clients on other nodes were not told at once: cut off, bound where
//! the changing node did not see it, behind a link that takes nothing. Each client is told in the end, once.

use std::time::Duration;

use cluster::NodeId;
use meerkat_storage::{RosterItem, Write};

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

/// Interested in the roster and the block list; what it was told so far is gone.
async fn login(cluster: &TestCluster, node: usize, jid: &str) -> Client {
    let mut client = cluster.login(node, jid).await;
    client
        .send("<iq type='get' id='l'><blocklist xmlns='urn:xmpp:blocking'/></iq>")
        .await;
    client.received().await;
    client
}

/// The pushes that came: of each item what is pushed, the version, and the address.
async fn pushes(client: &mut Client) -> Vec<String> {
    let got = client.received().await;
    let mut items = Vec::new();
    for push in got.iter().filter(|stanza| stanza.contains("id='push'")) {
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
async fn both_sides_of_a_cut_are_told_of_what_the_other_changed_although_each_has_changed_something_since()
 {
    let cluster = TestCluster::new(3).await;
    let mut romeo = login(&cluster, 0, "romeo@example.com/orchard").await;
    let mut phone = login(&cluster, 1, "romeo@example.com/phone").await;
    cluster.cut_off(&[0]);
    cluster.until_missed().await;
    // On the side of the majority first: the other one has the newer version then, and not what came before it.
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
        let told = early
            .iter()
            .chain(&late)
            .filter(|push| push.ends_with(&format!("{jid}@example.com")));
        assert!(
            (1..=1 + usize::from(jid == "tybalt")).contains(&told.count()),
            "{jid}: {early:?} {late:?}"
        );
    }
    let told = pushes(&mut phone).await;
    for jid in ["nurse", "tybalt", "paris", "rosaline"] {
        assert!(
            told.iter()
                .any(|push| push.ends_with(&format!("{jid}@example.com"))),
            "{jid}: {told:?}"
        );
    }
    // And from now on as always.
    set(&phone, "<item jid='nurse@example.com' name='Nurse'/>").await;
    cluster.settle().await;
    assert_eq!(pushes(&mut romeo).await, ["<query 4 nurse@example.com"]);
    assert_eq!(pushes(&mut phone).await, ["<query 4 nurse@example.com"]);
}

/// The node behind the cut does not know of the session.
#[tokio::test(start_paused = true)]
async fn who_bound_during_a_cut_is_told_of_what_was_changed_behind_it() {
    let cluster = TestCluster::new(3).await;
    let romeo = login(&cluster, 0, "romeo@example.com/orchard").await;
    cluster.cut_off(&[0]);
    cluster.until_missed().await;
    let mut tablet = login(&cluster, 1, "romeo@example.com/tablet").await;
    set(&romeo, "<item jid='nurse@example.com'/>").await;
    block(&romeo, "block", "paris@example.com").await;
    cluster.settle().await;
    healed(&cluster).await;
    let mut told = pushes(&mut tablet).await;
    told.sort();
    assert_eq!(
        told,
        ["<block  paris@example.com", "<query 1 nurse@example.com"]
    );
}

/// The link between two nodes alone is cut, and nobody is declared down.
#[tokio::test(start_paused = true)]
async fn a_cut_of_one_link_is_made_up_for_when_it_takes_messages_again() {
    let cluster = TestCluster::new(3).await;
    // It is done all the same.
    keep_busy(&cluster);
    let romeo = login(&cluster, 1, "romeo@example.com/orchard").await;
    let mut phone = login(&cluster, 2, "romeo@example.com/phone").await;
    for fails_by_queue in [true, false] {
        let (from, to) = (NodeId(2), NodeId(3));
        match fails_by_queue {
            true => cluster.network.fill(from, to, true),
            false => cluster.network.cut_one_way(from, to),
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
        let told = pushes(&mut phone).await;
        let last = |jid: &str| told.iter().rev().find(|push| push.ends_with(jid)).cloned();
        assert!(
            last("nurse@example.com").is_some_and(|push| push.starts_with("<query")),
            "{told:?}"
        );
        assert_eq!(
            last("tybalt@example.com").as_deref(),
            Some("<block  tybalt@example.com"),
            "{told:?}"
        );
        // That nothing of it came twice out of order is what its client sees.
        let versions: Vec<&str> = told
            .iter()
            .filter(|push| push.starts_with("<query"))
            .map(String::as_str)
            .collect();
        assert!(versions.is_sorted(), "{told:?}");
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

/// It commits a change and dies before it has told anybody.
#[tokio::test(start_paused = true)]
async fn what_a_client_changed_on_a_node_that_died_at_once_its_other_clients_are_told() {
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
        Write::Block {
            owner,
            jids,
            limit: 10,
        },
    )
    .await
    .expect("a store");
    cluster.kill(0).await;
    cluster.until_missed().await;
    let mut told = pushes(&mut phone).await;
    told.sort();
    assert_eq!(
        told,
        ["<block  paris@example.com", "<query 1 nurse@example.com"]
    );
}

/// A push is lost for whatever reason: the next one brings it along.
#[tokio::test(start_paused = true)]
async fn a_push_that_was_lost_comes_with_the_next_one_in_order() {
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

/// More was removed meanwhile than the store remembers: the client is told a version with which its next login
/// reads all of the roster.
#[tokio::test(start_paused = true)]
async fn who_missed_more_than_is_remembered_is_told_all_that_there_is() {
    let cluster = TestCluster::new(3).await;
    let mut romeo = login(&cluster, 0, "romeo@example.com/orchard").await;
    let phone = login(&cluster, 1, "romeo@example.com/phone").await;
    cluster.cut_off(&[0]);
    cluster.until_missed().await;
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
