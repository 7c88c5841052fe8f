//! Hibernating sessions move to other nodes.

use std::sync::Arc;
use std::time::Duration;

use cluster::NodeId;
use meerkat_router::peers::Drain;
use meerkat_router::session::Delivery;
use meerkat_storage::MessageId;
use meerkat_tests::client::Client;
use tokio::time::Instant;
use xmpp_core::{BareJid, Stanza, ns};

use super::{
    HALL, Servers, bare, join, notified, pause, put_to_sleep, say, session_of, start, start_again,
};

/// Moves a connected client to another node.
async fn follow(servers: &Servers, node: usize, name: &str, client: &mut Client, id: &str) {
    client.disconnect();
    let resumed = servers.resume(node, name, id, client.h).await;
    *client = resumed.expect("resumed");
}

fn assert_nobody_left(seen: &[String]) {
    let has_left = |line: &String| line.starts_with("Unavailable");
    assert!(!seen.iter().any(has_left), "{seen:?}");
}

#[tokio::test(start_paused = true)]
async fn sleeping_phones_stay_in_their_rooms_through_a_rolling_restart() {
    let mut servers = start(|_| {}).await;
    servers.befriend().await;
    let (mut service, service_id) = servers.log_in(1, "service", "push").await;
    let (mut romeo, romeo_id) = servers.log_in(1, "romeo", "orchard").await;
    join(&mut romeo, "romeo").await;
    servers.create_account("nurse").await;
    servers.create_account("tybalt").await;
    let mut phones = Vec::new();
    for (node, name) in ["juliet", "nurse", "tybalt"].into_iter().enumerate() {
        phones.push(put_to_sleep(&servers, node, name).await);
    }
    for node in 0..3 {
        follow(
            &servers,
            (node + 1) % 3,
            "service",
            &mut service,
            &service_id,
        )
        .await;
        follow(&servers, (node + 1) % 3, "romeo", &mut romeo, &romeo_id).await;
        let began = Instant::now();
        if node == 0 {
            let drained = servers.nodes[node].drain_clients().await;
            assert_eq!((drained.transferred, drained.left), (drained.sessions, 0));
        }
        servers.nodes[node].stop().await;
        let time = began.elapsed();
        assert!(time < Duration::from_secs(6), "node {node} took {time:?}");
        servers.cluster.kill(node).await;
        say(&romeo, &format!("body {node}")).await;
        pause(100).await;
        let woken = notified(&mut service).await;
        assert_eq!(woken, ["juliet", "nurse", "tybalt"], "node {node}");
        start_again(&mut servers, node).await;
        pause(1_000).await;
        assert_nobody_left(&romeo.all().await);
    }
    romeo.message("juliet@localhost", "body 3").await;
    assert_eq!(notified(&mut service).await, ["juliet"]);
    for (node, phone) in phones.iter().enumerate() {
        let resumed = servers.resume(node, phone.name, &phone.id, phone.h).await;
        let mut seen = resumed.expect("resumed").all().await;
        assert_nobody_left(&seen);
        seen.retain(|line| line.starts_with("body"));
        seen.sort();
        let count = if phone.name == "juliet" { 4 } else { 3 };
        assert_eq!(seen, ["body 0", "body 1", "body 2", "body 3"][..count]);
    }
    assert_nobody_left(&romeo.all().await);
}

#[tokio::test(start_paused = true)]
async fn client_that_a_drain_disconnects_can_resume_after_the_node_has_stopped() {
    let servers = start(|_| {}).await;
    let (mut juliet, id) = servers.log_in(2, "juliet", "balcony").await;
    let began = Instant::now();
    servers.nodes[2].stop().await;
    assert!(
        began.elapsed() < Duration::from_secs(4),
        "{:?}",
        began.elapsed()
    );
    servers.cluster.kill(2).await;
    assert!(juliet.ends_with("system-shutdown").await);
    let resumed = servers.resume(0, "juliet", &id, 0).await;
    assert!(resumed.is_ok());
}

#[tokio::test(start_paused = true)]
async fn handover_keeps_the_login_and_the_remaining_time() {
    let servers = start(|config| config.c2s.resume_seconds = 6).await;
    let (juliet, _) = servers.log_in(2, "juliet", "balcony").await;
    juliet.disconnect();
    pause(3_000).await;
    let (_, old) = session_of(&servers, "juliet").expect("a session");
    old.set_retrieves_offline();
    servers.nodes[2].drain_clients().await;
    let (node, new) = session_of(&servers, "juliet").expect("a session");
    assert!(node != 2 && new.control.is_hibernating() && new.retrieves_offline());
    assert!(new.credentials().salt.is_some() && new.credentials() == old.credentials());
    let (before, after) = (old.client.lock().clone(), new.client.lock().clone());
    assert_eq!((after.address, after.mechanism), (before.address, "PLAIN"));
    assert!(new.last_activity().abs_diff(old.last_activity()) < 100);
    pause(3_000).await;
    assert!(session_of(&servers, "juliet").is_none());
}

#[tokio::test(start_paused = true)]
async fn sleeping_subscriber_gets_the_items_from_before_and_after_a_handover() {
    let servers = start(|_| {}).await;
    servers.befriend().await;
    let (romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let request = |to: &str, payload: String| {
        let pubsub = format!("<pubsub xmlns='{}'>{payload}</pubsub>", ns::PUBSUB);
        format!("<iq type='set' id='p' to='{to}'>{pubsub}</iq>")
    };
    let publish = async |id: &str| {
        let item = format!("<item id='{id}'><entry xmlns='urn:example'/></item>");
        let publish = format!("<publish node='diary'>{item}</publish>");
        romeo.send(&request("romeo@localhost", publish)).await;
        pause(100).await;
    };
    publish("first").await;
    let (mut juliet, id) = servers.log_in(2, "juliet", "phone").await;
    let subscribe = "<subscribe node='diary' jid='juliet@localhost'/>".to_owned();
    juliet.send(&request("romeo@localhost", subscribe)).await;
    juliet.all().await;
    juliet.disconnect();
    publish("before").await;
    servers.nodes[2].stop().await;
    servers.cluster.kill(2).await;
    publish("after").await;
    let resumed = servers.resume(1, "juliet", &id, juliet.h).await;
    let (mut juliet, mut received) = (resumed.expect("resumed"), Vec::new());
    while let Some(stanza) = juliet.stanza().await {
        stanza.write(&mut received);
    }
    let received = String::from_utf8_lossy(&received);
    let has = |id| received.contains(&format!("id='{id}'"));
    assert!(has("before") && has("after"), "{received}");
}

/// Hands Juliet's session over, and meanwhile runs `event` after a delay.
async fn during_handover<T>(servers: &Servers, delay: u64, event: impl Future<Output = T>) -> T {
    let (node, _) = session_of(servers, "juliet").expect("a session");
    let handover = servers.nodes[node].hand_over_clients(Instant::now() + Duration::from_secs(15));
    let delayed = async {
        pause(delay).await;
        event.await
    };
    tokio::join!(handover, delayed).1
}

#[tokio::test(start_paused = true)]
async fn message_at_any_moment_of_a_handover_causes_a_notification() {
    let servers = start(|_| {}).await;
    let (mut service, _) = servers.log_in(0, "service", "push").await;
    let (mut romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    join(&mut romeo, "romeo").await;
    // The session moves between the other two nodes.
    servers.nodes[0].router.peers().set_drain(Drain::Draining);
    put_to_sleep(&servers, 1, "juliet").await;
    for delay in 0..30 {
        let (before, _) = session_of(&servers, "juliet").expect("a session");
        if delay % 2 == 0 {
            during_handover(&servers, delay, say(&romeo, "hello")).await;
        } else {
            during_handover(&servers, delay, romeo.message("juliet@localhost", "hello")).await;
        }
        assert_eq!(notified(&mut service).await, ["juliet"], "after {delay} ms");
        assert!(session_of(&servers, "juliet").is_some_and(|(node, _)| node != before));
    }
    assert_nobody_left(&romeo.all().await);
}

/// The phone's node misses the message, and finds it in the room's snapshot.
#[tokio::test(start_paused = true)]
async fn message_causes_a_notification_while_the_room_moves() {
    let servers = start(|_| {}).await;
    let hall = BareJid::parse(HALL).expect("a JID");
    let owner = servers.nodes[0].router.cluster().owner_node(&hall);
    let [near, far] = [0, 1].map(|next| (owner.0 as usize + next) % 3);
    let (mut service, _) = servers.log_in(near, "service", "push").await;
    let (mut romeo, _) = servers.log_in(near, "romeo", "orchard").await;
    join(&mut romeo, "romeo").await;
    put_to_sleep(&servers, far, "juliet").await;
    let network = &servers.cluster.network;
    network.fill(owner, NodeId(far as u32 + 1), true);
    say(&romeo, "hello").await;
    assert_eq!(notified(&mut service).await, [""; 0]);
    servers.nodes[owner.0 as usize - 1].drain_clients().await;
    // The new owner may wait for a report that the full link holds back.
    pause(2_500).await;
    assert_eq!(notified(&mut service).await, ["juliet"]);
}

#[tokio::test(start_paused = true)]
async fn client_can_resume_at_any_moment_of_a_handover() {
    let servers = start(|_| {}).await;
    let (juliet, id) = servers.log_in(1, "juliet", "balcony").await;
    juliet.disconnect();
    for delay in 0..24 {
        for offset in 1..3 {
            pause(50).await;
            let (node, _) = session_of(&servers, "juliet").expect("a session");
            let client = servers.authenticate((node + offset) % 3, "juliet").await;
            let resumed = during_handover(&servers, delay, servers.resume_as(client, &id, 0)).await;
            let juliet = resumed.unwrap_or_else(|error| panic!("after {delay} ms: {error:?}"));
            juliet.disconnect();
        }
    }
}

/// There are more messages than a session remembers (delivery: never-twice).
#[tokio::test(start_paused = true)]
async fn late_copy_of_a_backlog_message_is_dropped_after_a_transfer() {
    const MESSAGES: usize = 1_100;
    let servers = Servers::with(2, |config| config.limits.offline_messages = 2_000).await;
    let (romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    for _ in 0..MESSAGES {
        romeo.message("juliet@localhost", "hello").await;
    }
    pause(500).await;
    let store = servers.nodes[0].router.store();
    let account = store.account(&bare("juliet")).await;
    let account = account.expect("a store").expect("an account").number;
    let pending = store.waiting(account, MessageId(0), 1).await;
    let first = pending.expect("a store").remove(0);
    let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    assert!(juliet.all().await.len() >= MESSAGES);
    follow(&servers, 1, "juliet", &mut juliet, &id).await;
    juliet.all().await;

    let stanza = Stanza::read_trusted(&first.stanza).expect("a stanza");
    let original = Arc::new(Delivery::saved(stanza.clone(), first.time, Some(first.id)));
    let (_, session) = session_of(&servers, "juliet").expect("a session");
    session.put(Arc::new(Delivery::copy(
        stanza,
        first.time,
        Some(&original),
    )));
    assert_eq!(juliet.all().await, [""; 0]);
}
