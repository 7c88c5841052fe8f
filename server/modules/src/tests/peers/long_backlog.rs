//! A backlog has more messages than a session remembers, as after a partition. Its oldest messages
//! then arrive by a second path (delivery: never-twice).

use std::sync::Arc;
use std::time::Duration;

use cluster::NodeId;
use meerkat_router::session::{Delivery, PutResult};
use meerkat_storage::{MessageId, NewMessage, Owner, Store};
use xmpp_core::{Stanza, Type};

use crate::testing::{Client, TestCluster, settle};

const BALCONY: &str = "juliet@example.com/balcony";
const BACKLOG: usize = 1_100;

#[tokio::test(start_paused = true)]
async fn acknowledgement_during_a_second_pass_repeats_nothing() {
    let cluster = TestCluster::new(2).await;
    let mut juliet = cluster.login(1, BALCONY).await;
    deliver_long_backlog(&cluster, &juliet).await;
    // The store answers with a page that it read before the acknowledgements.
    let (node, delay) = (&cluster.nodes[1], Duration::from_secs(1));
    node.store.delay_reads(delay);
    node.router.deliver_backlog(&juliet.session);
    settle().await;
    assert_eq!(count(&mut juliet, "<body>queued").await, BACKLOG);
    node.store.heal();
    tokio::time::sleep(delay * 2).await;
    assert_eq!(count(&mut juliet, "<body>queued").await, 0);
}

#[tokio::test(start_paused = true)]
async fn acknowledgement_between_the_check_and_the_put_repeats_nothing() {
    let cluster = TestCluster::new(2).await;
    let mut juliet = cluster.login(1, BALCONY).await;
    let oldest = deliver_long_backlog(&cluster, &juliet).await;
    // These are the steps of a peer message's receiver, which runs beside the session's task.
    assert!(!juliet.session.may_have_forgotten(oldest));
    assert_eq!(count(&mut juliet, "<body>queued").await, BACKLOG);
    let late = Arc::new(Delivery::saved(
        Stanza::message(Type::Chat),
        1,
        Some(oldest),
    ));
    assert_eq!(juliet.session.put(late.clone()), PutResult::Accepted);
    // A previous node and a room have their own ways into the mailbox.
    assert_eq!(
        juliet.session.put_forwarded(late.clone()),
        PutResult::Accepted
    );
    assert_eq!(juliet.session.offer(&[late]), 1);
    assert_eq!(count(&mut juliet, "<message").await, 0);
}

#[tokio::test(start_paused = true)]
async fn late_carbon_of_a_message_from_the_backlog_is_dropped() {
    let cluster = TestCluster::new(2).await;
    let romeo = cluster.login(0, "romeo@example.com/orchard").await;
    let mut juliet = cluster.login(1, BALCONY).await;
    let mut phone = cluster.login(1, "juliet@example.com/phone").await;
    juliet
        .send("<iq type='set' id='e'><enable xmlns='urn:xmpp:carbons:2'/></iq>")
        .await;
    cluster.settle().await;
    cluster.network.cut_one_way(NodeId(1), NodeId(2));
    romeo
        .send("<message to='juliet@example.com/phone' type='chat'><body>late</body></message>")
        .await;
    cluster.settle().await;
    deliver_long_backlog(&cluster, &juliet).await;
    assert_eq!(count(&mut juliet, "<body>late").await, 1);
    cluster.network.heal();
    cluster.until_failure_detected().await;
    assert_eq!(count(&mut phone, "<body>late").await, 1);
    assert_eq!(count(&mut juliet, "<body>late").await, 0);
}

/// Fills the mailbox of a session on the second node from the store, and returns the oldest ID.
async fn deliver_long_backlog(cluster: &TestCluster, client: &Client) -> MessageId {
    let queued = |_| NewMessage {
        time: 1,
        owners: [Owner::queued(client.session.account)]
            .into_iter()
            .collect(),
        stanza: "<message type='chat'><body>queued</body></message>".into(),
    };
    let ids = cluster.store.save((0..BACKLOG).map(queued).collect()).await;
    cluster.nodes[1].router.deliver_backlog(&client.session);
    cluster.settle().await;
    ids.expect("saves")[0]
}

/// Acknowledges the stanzas in the mailbox, and counts those that contain `text`.
async fn count(client: &mut Client, text: &str) -> usize {
    let received = client.received().await;
    received.iter().filter(|xml| xml.contains(text)).count()
}
