//! PubSub events, MUC Light messages and account changes involve only the nodes concerned. The
//! tests count the peer messages that each node receives.

use std::cell::RefCell;
use std::sync::Arc;
use std::time::Duration;

use cluster::NodeId;
use meerkat_storage::StoreError;
use meerkat_storage::memory::MemoryStore;
use tokio::time::Instant;
use xmpp_core::{BareJid, Kind, Type, ns};

use super::{Client, SETTLED, Servers, bare, pause};

const LIGHT: &str = "urn:xmpp:muclight:0";
const NOTHING: [&str; 0] = [];

/// A client that is interested in the PEP node `mood`.
struct User {
    client: Client,
    resume_id: String,
}

impl User {
    async fn log_in(servers: &Servers, node: usize, name: &str) -> User {
        let (client, resume_id) = servers.log_in(node, name, &format!("on{node}")).await;
        let caps = format!("<c xmlns='{}' hash='none' node='user' ver='1'/>", ns::CAPS);
        client.send(&format!("<presence>{caps}</presence>")).await;
        let mut user = User { client, resume_id };
        while let Some(stanza) = user.client.stanza().await {
            if stanza.type_ == Type::Get {
                let id = stanza.id.expect("an id");
                let feature = "<feature var='mood+notify'/>";
                let query = format!("<query xmlns='{}'>{feature}</query>", ns::DISCO_INFO);
                let answer = format!("<iq type='result' id='{id}' to='localhost'>{query}</iq>");
                user.client.send(&answer).await;
                break;
            }
        }
        pause(10).await;
        user
    }

    async fn move_to(&mut self, servers: &Servers, node: usize, name: &str) {
        self.client.disconnect();
        let resumed = servers.resume(node, name, &self.resume_id, self.client.h);
        self.client = resumed.await.expect("the session is resumed");
    }

    async fn log_out(self) {
        self.client.send("</stream:stream>").await;
        pause(100).await;
    }

    /// Sends an IQ set, and waits for its result. Stanzas before the result are discarded.
    async fn set(&mut self, to: &str, child: &str) {
        let iq = format!("<iq type='set' id='set' to='{to}'>{child}</iq>");
        self.client.send(&iq).await;
        for _ in 0..50 {
            if let Some(answer) = self.client.stanza().await
                && answer.kind == Kind::Iq
                && answer.id.as_deref() == Some("set")
            {
                return assert_eq!(answer.type_, Type::Result, "{answer:?}");
            }
        }
        panic!("no reply to {child}");
    }

    async fn pubsub(&mut self, service: &str, action: &str) {
        let query = format!("<pubsub xmlns='{}'>{action}</pubsub>", ns::PUBSUB);
        self.set(service, &query).await;
    }

    async fn publish(&mut self, service: &str, node: &str, id: &str) {
        let item = format!("<item id='{id}'><text xmlns='test'/></item>");
        self.pubsub(service, &format!("<publish node='{node}'>{item}</publish>"))
            .await;
    }

    async fn publish_mood(&mut self, id: &str) {
        self.publish("romeo@localhost", "mood", id).await;
    }

    /// Creates a MUC Light room with Juliet as its other member.
    async fn create_room(&mut self, room: &str) {
        let members = "<occupants><user affiliation='member'>juliet@localhost</user></occupants>";
        self.set(
            room,
            &format!("<query xmlns='{LIGHT}#create'>{members}</query>"),
        )
        .await;
    }

    async fn say_in(&self, room: &str, body: &str) {
        let message =
            format!("<message to='{room}' type='groupchat'><body>{body}</body></message>");
        self.client.send(&message).await;
        pause(20).await;
    }

    /// Returns the IDs of the items and the bodies of the messages that have arrived.
    async fn received(&mut self) -> Vec<String> {
        let mut all = Vec::new();
        while let Some(stanza) = self.client.stanza().await {
            let event = stanza.payload.get("event", ns::PUBSUB_EVENT);
            let items = event.iter().flat_map(|event| event.elements());
            let items = items.flat_map(|items| items.elements());
            all.extend(items.filter_map(|item| item.attribute("id").map(str::to_owned)));
            let body = stanza.payload.text_of("body", ns::CLIENT);
            all.extend(body.filter(|body| !body.is_empty()));
        }
        all
    }
}

/// Returns the JID of a room at this service whose owner is `node`.
fn room_on(servers: &Servers, node: usize, service: &str) -> String {
    let cluster = servers.nodes[0].router.cluster();
    let is_owned = |room: &String| {
        cluster.owner_node(&BareJid::parse(room).expect("an address")) == node_id(node)
    };
    let mut rooms = (0..10_000).map(|number| format!("room{number}@{service}.localhost"));
    rooms.find(is_owned).expect("the node owns rooms")
}

fn node_id(node: usize) -> NodeId {
    NodeId(node as u32 + 1)
}

/// Returns the peer messages that each node receives because of `action`.
async fn count(servers: &Servers, action: impl Future<Output = ()>) -> Vec<(usize, usize)> {
    pause(3_000).await;
    servers.cluster.take_peer_messages();
    action.await;
    pause(3_000).await;
    servers.cluster.take_peer_messages()
}

/// Like [`count`], for a stanza from node 1. That node first renews its lease, which an active node
/// does at an interval, however many stanzas it routes.
async fn count_stanza(servers: &Servers, action: impl Future<Output = ()>) -> Vec<(usize, usize)> {
    let after_renewal = async {
        servers.nodes[1].router.is_exact_since(Instant::now());
        pause(100).await;
        servers.cluster.take_peer_messages();
        action.await;
    };
    count(servers, Box::pin(after_renewal)).await
}

/// Counts the peer messages for a PEP event, an event of the service, a MUC Light message, and a
/// MUC Light message that loads its room. Romeo is on node 1, which owns the room, and Juliet on
/// nodes 2 and 3.
async fn measure(servers: &Servers) -> [Vec<(usize, usize)>; 4] {
    servers.befriend().await;
    // The nodes have just joined, which must not cause a catch-up during the counts.
    let mut romeo = User::log_in(servers, 1, "romeo").await;
    let mut balcony = User::log_in(servers, 2, "juliet").await;
    let mut garden = User::log_in(servers, 3, "juliet").await;
    romeo
        .pubsub("pubsub.localhost", "<create node='news'/>")
        .await;
    let subscribe = "<subscribe node='news' jid='juliet@localhost/on2'/>";
    balcony.pubsub("pubsub.localhost", subscribe).await;
    // A last item would also be invalidated on every node that may have cached it.
    let never = "<field var='pubsub#send_last_published_item'><value>never</value></field>";
    let form = format!("<x xmlns='{}' type='submit'>{never}</x>", ns::DATA_FORMS);
    let create = format!("<create node='mood'/><configure>{form}</configure>");
    romeo.pubsub("romeo@localhost", &create).await;
    let personal = count_stanza(servers, romeo.publish_mood("glad")).await;
    let service = count_stanza(servers, romeo.publish("pubsub.localhost", "news", "feast")).await;
    let room = room_on(servers, 1, "muclight");
    romeo.create_room(&room).await;
    let message = count_stanza(servers, romeo.say_in(&room, "hush")).await;
    assert_eq!(balcony.received().await, ["glad", "feast", "hush"]);
    assert_eq!(garden.received().await, ["glad", "hush"]);
    romeo.received().await;
    for _ in 0..25 {
        // Reading answers the acknowledgement requests, which keeps the sessions connected.
        pause(4_000).await;
        for user in [&mut romeo, &mut balcony, &mut garden] {
            assert_eq!(user.received().await, NOTHING);
        }
    }
    let loading = count_stanza(servers, romeo.say_in(&room, "wake")).await;
    for user in [&mut romeo, &mut balcony, &mut garden] {
        assert_eq!(user.received().await, ["wake"]);
    }
    let counts = [personal, service, message, loading];
    let totals = counts.each_ref().map(|counts| total(counts));
    println!(
        "peer messages among {} nodes: {totals:?}",
        servers.nodes.len()
    );
    counts
}

fn total(counts: &[(usize, usize)]) -> usize {
    counts.iter().map(|(_, count)| count).sum()
}

async fn assert_targeted(nodes: u32) {
    let [personal, service, message, loading] = measure(&Servers::new(nodes).await).await;
    assert_eq!(personal, [(2, 1), (3, 1)]);
    assert_eq!(service, [(2, 1)]);
    assert_eq!(message, [(2, 1), (3, 1)]);
    // Each of Juliet's nodes gets a request, sends its report, and gets a snapshot and the message.
    assert!(
        loading.iter().map(|(node, _)| *node).eq(1..=3),
        "{loading:?}"
    );
    assert!(total(&loading) <= 8, "{loading:?}");
}

#[tokio::test(start_paused = true)]
async fn only_nodes_with_recipients_get_messages_among_5() {
    assert_targeted(5).await;
}

/// Logs Juliet in on node 2 while node 1 receives no Raft log entries.
async fn log_in_unknown_to_node_1(servers: &Servers) -> User {
    servers.cluster.network.cut(node_id(0), node_id(1));
    let juliet = User::log_in(servers, 2, "juliet").await;
    let known = servers.nodes[1].router.cluster().find(&bare("juliet"));
    assert!(known.is_empty(), "{known:?}");
    juliet
}

#[tokio::test(start_paused = true)]
async fn session_missing_from_the_senders_table_gets_events_and_messages_once() {
    let servers = Servers::new(3).await;
    servers.befriend().await;
    let mut romeo = User::log_in(&servers, 1, "romeo").await;
    // The node gets the event in time, but only for Romeo.
    let mut phone = User::log_in(&servers, 2, "romeo").await;
    let room = room_on(&servers, 1, "muclight");
    romeo.create_room(&room).await;
    let mut juliet = log_in_unknown_to_node_1(&servers).await;
    romeo.publish_mood("glad").await;
    romeo.say_in(&room, "hush").await;
    servers.cluster.network.heal();
    pause(SETTLED).await;
    assert_eq!(phone.received().await, ["glad", "hush"]);
    assert_eq!(juliet.received().await, ["hush", "glad"]);
}

#[tokio::test(start_paused = true)]
async fn member_on_a_new_node_gets_a_message_after_its_link_was_full() {
    let servers = Servers::new(3).await;
    let mut romeo = User::log_in(&servers, 1, "romeo").await;
    let room = room_on(&servers, 1, "muclight");
    romeo.create_room(&room).await;
    let mut juliet = User::log_in(&servers, 2, "juliet").await;
    servers.cluster.network.fill(node_id(1), node_id(2), true);
    romeo.say_in(&room, "hush").await;
    pause(2_000).await;
    servers.cluster.network.fill(node_id(1), node_id(2), false);
    pause(SETTLED).await;
    assert_eq!(juliet.received().await, ["hush"]);
}

#[tokio::test(start_paused = true)]
async fn node_missing_from_the_senders_table_gets_only_what_followed_the_login() {
    let servers = Servers::new(3).await;
    let mut romeo = User::log_in(&servers, 1, "romeo").await;
    romeo
        .pubsub("pubsub.localhost", "<create node='news'/>")
        .await;
    let mut juliet = User::log_in(&servers, 2, "juliet").await;
    let subscribe = "<subscribe node='news' jid='juliet@localhost'/>";
    juliet.pubsub("pubsub.localhost", subscribe).await;
    juliet.log_out().await;
    let room = room_on(&servers, 1, "muclight");
    romeo.create_room(&room).await;
    romeo.publish("pubsub.localhost", "news", "before").await;
    romeo.say_in(&room, "early").await;
    let mut juliet = log_in_unknown_to_node_1(&servers).await;
    romeo.publish("pubsub.localhost", "news", "after").await;
    romeo.say_in(&room, "late").await;
    servers.cluster.network.heal();
    pause(SETTLED).await;
    let mut received = juliet.received().await;
    received.sort();
    assert_eq!(received, ["after", "late"]);
}

#[tokio::test(start_paused = true)]
async fn new_member_on_a_late_node_gets_no_message_from_before_it_was_added() {
    let servers = Servers::new(3).await;
    let mut romeo = User::log_in(&servers, 1, "romeo").await;
    let room = room_on(&servers, 1, "muclight");
    romeo
        .set(&room, &format!("<query xmlns='{LIGHT}#create'/>"))
        .await;
    let mut juliet = log_in_unknown_to_node_1(&servers).await;
    romeo.say_in(&room, "secret").await;
    let member = "<user affiliation='member'>juliet@localhost</user>";
    let add = format!("<query xmlns='{LIGHT}#affiliations'>{member}</query>");
    romeo.set(&room, &add).await;
    romeo.say_in(&room, "welcome").await;
    servers.cluster.network.heal();
    pause(SETTLED).await;
    assert_eq!(juliet.received().await, ["welcome"]);
}

/// The old node gets the message after it has handed the session over, but before its table shows
/// the move. The session has received nothing from the room until then.
#[tokio::test(start_paused = true)]
async fn first_message_during_a_transfer_is_delivered_once() {
    let servers = Servers::new(3).await;
    let mut romeo = User::log_in(&servers, 1, "romeo").await;
    let room = room_on(&servers, 1, "muclight");
    romeo.create_room(&room).await;
    pause(SETTLED).await;
    let mut juliet = User::log_in(&servers, 1, "juliet").await;
    servers.cluster.network.cut(node_id(0), node_id(1));
    juliet.move_to(&servers, 2, "juliet").await;
    romeo.say_in(&room, "hush").await;
    servers.cluster.network.heal();
    pause(SETTLED).await;
    assert_eq!(juliet.received().await, ["hush"]);
}

#[tokio::test(start_paused = true)]
async fn node_is_skipped_while_it_has_no_recipient_and_serves_nothing_stale_afterwards() {
    let servers = Servers::new(3).await;
    servers.befriend().await;
    let mut romeo = User::log_in(&servers, 1, "romeo").await;
    let room = room_on(&servers, 1, "muclight");
    romeo.create_room(&room).await;
    romeo.publish_mood("glad").await;
    let mut juliet = User::log_in(&servers, 2, "juliet").await;
    romeo.say_in(&room, "first").await;
    assert_eq!(juliet.received().await, ["glad", "first"]);
    juliet.log_out().await;
    let detaching = count_stanza(&servers, romeo.say_in(&room, "second")).await;
    assert_eq!(detaching, [(2, 1)]);
    assert_eq!(
        count_stanza(&servers, romeo.say_in(&room, "third")).await,
        []
    );
    // No event is sent. The nodes with a lease get an invalidation, and confirm it.
    let invalidating = count_stanza(&servers, romeo.publish_mood("sad")).await;
    assert_eq!(invalidating, [(0, 2), (1, 2), (2, 2)]);
    let mut juliet = User::log_in(&servers, 2, "juliet").await;
    romeo.say_in(&room, "fourth").await;
    assert_eq!(juliet.received().await, ["sad", "fourth"]);
}

/// The session's new node has not seen the newer item (delivery: item-order).
#[tokio::test(start_paused = true)]
async fn delayed_event_does_not_follow_a_newer_one_after_a_transfer() {
    let servers = Servers::new(5).await;
    servers.befriend().await;
    let mut slow = User::log_in(&servers, 1, "romeo").await;
    let mut fast = User::log_in(&servers, 2, "romeo").await;
    let mut juliet = User::log_in(&servers, 3, "juliet").await;
    let other = User::log_in(&servers, 4, "juliet").await;
    servers.cluster.network.cut(node_id(1), node_id(4));
    slow.publish_mood("old").await;
    other.log_out().await;
    fast.publish_mood("new").await;
    // A longer cut would take a node out of service.
    pause(2_000).await;
    assert_eq!(juliet.received().await, ["old", "new"]);
    juliet.move_to(&servers, 4, "juliet").await;
    pause(500).await;
    servers.cluster.network.heal();
    pause(2_000).await;
    let received = juliet.received().await;
    assert!(received.iter().all(|id| id == "new"), "{received:?}");
}

/// Juliet moves to nodes without a replica, one of which is partitioned, and the owner node fails
/// (delivery: room-order, room-survives).
#[tokio::test(start_paused = true)]
async fn member_gets_each_message_once_across_transfers_and_failures() {
    let servers = Servers::new(5).await;
    let mut romeo = User::log_in(&servers, 0, "romeo").await;
    let mut juliet = User::log_in(&servers, 2, "juliet").await;
    let room = room_on(&servers, 1, "muclight");
    romeo.create_room(&room).await;
    let bodies: Vec<String> = (0..60).map(|number| number.to_string()).collect();
    let mut received = Vec::new();
    for (step, body) in bodies.iter().enumerate() {
        romeo.say_in(&room, body).await;
        match step {
            3 => juliet.move_to(&servers, 3, "juliet").await,
            4 => juliet.move_to(&servers, 2, "juliet").await,
            8 => juliet.move_to(&servers, 4, "juliet").await,
            12 => servers
                .cluster
                .network
                .partition(&[node_id(4)], &[0, 1, 2, 3].map(node_id)),
            30 => servers.cluster.network.heal(),
            45 => servers.kill(1).await,
            _ => {}
        }
        romeo.received().await;
        received.extend(juliet.received().await);
    }
    pause(SETTLED).await;
    received.extend(juliet.received().await);
    assert_eq!(received, bodies);
}

#[tokio::test(start_paused = true)]
async fn one_node_reads_the_items_of_a_failed_node_for_all() {
    let stores = RefCell::new(Vec::new());
    let connect = |store: &Arc<MemoryStore>| -> Arc<dyn meerkat_storage::Store> {
        let connection = Arc::new(store.shared());
        stores.borrow_mut().push(connection.clone());
        connection
    };
    let servers = Servers::on(5, |_| {}, connect).await;
    servers.befriend().await;
    let mut romeo = User::log_in(&servers, 1, "romeo").await;
    let mut reached = User::log_in(&servers, 2, "juliet").await;
    let mut missed = User::log_in(&servers, 3, "juliet").await;
    servers.cluster.network.fill(node_id(1), node_id(3), true);
    romeo.publish_mood("glad").await;
    assert_eq!(reached.received().await, ["glad"]);
    assert_eq!(missed.received().await, NOTHING);
    servers.kill(1).await;
    for store in &stores.take()[1..] {
        store.fail_reads(StoreError::Unavailable("only node 0 may read".into()));
    }
    pause(2 * SETTLED).await;
    assert_eq!(reached.received().await, NOTHING);
    assert_eq!(missed.received().await, ["glad"]);
}

#[tokio::test(start_paused = true)]
async fn room_is_loaded_without_other_nodes_unless_the_cluster_has_just_changed() {
    let servers = Servers::new(5).await;
    let room = room_on(&servers, 1, "conference");
    let query = format!("<query xmlns='{}'/>", ns::DISCO_INFO);
    let query = format!("<iq type='get' id='info' to='{room}'>{query}</iq>");
    let mut romeo = User::log_in(&servers, 1, "romeo").await;
    assert_eq!(
        count(&servers, async {
            romeo.client.send(&query).await;
        })
        .await
        .len(),
        5
    );
    for _ in 0..16 {
        pause(4_000).await;
        romeo.received().await;
    }
    assert_eq!(
        count(&servers, async {
            romeo.client.send(&query).await;
        })
        .await,
        []
    );
    assert_eq!(romeo.client.all().await.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn slow_node_without_sessions_delays_only_changes_that_restrict() {
    let servers = Servers::new(3).await;
    let mut romeo = User::log_in(&servers, 1, "romeo").await;
    let accounts = servers.nodes[2].router.accounts();
    let has_juliet = async || {
        let romeo = accounts.find(&bare("romeo")).get().await.expect("a store");
        romeo
            .expect("an account")
            .contact(&bare("juliet"))
            .is_some()
    };
    assert!(!has_juliet().await);
    let roster = |more| {
        let item = format!("<item jid='juliet@localhost' {more}/>");
        format!("<query xmlns='{}'>{item}</query>", ns::ROSTER)
    };
    let block = "<block xmlns='urn:xmpp:blocking'><item jid='paris@localhost'/></block>";
    for (change, is_delayed, is_contact) in [
        (roster(""), false, true),
        (block.to_owned(), true, true),
        (roster("subscription='remove'"), true, false),
    ] {
        servers.cluster.network.cut(node_id(1), node_id(2));
        let started = Instant::now();
        romeo.set("romeo@localhost", &change).await;
        let delay = started.elapsed();
        assert_eq!(delay >= Duration::from_secs(1), is_delayed, "{change}");
        servers.cluster.network.heal();
        pause(200).await;
        assert_eq!(has_juliet().await, is_contact, "{change}");
    }
}

mod long {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn only_nodes_with_recipients_get_messages_among_50() {
        assert_targeted(50).await;
    }

    #[tokio::test(start_paused = true)]
    async fn new_recipient_does_not_prevent_the_catch_up_after_a_full_link() {
        // The offset decides whether the second lookup precedes the catch-up.
        for offset in [0, 300, 600] {
            let servers = Servers::new(3).await;
            servers.befriend().await;
            let mut romeo = User::log_in(&servers, 1, "romeo").await;
            let mut juliet = User::log_in(&servers, 2, "juliet").await;
            pause(30_000 + offset).await;
            servers.cluster.network.fill(node_id(1), node_id(2), true);
            romeo.publish_mood("glad").await;
            let _phone = User::log_in(&servers, 2, "romeo").await;
            servers.cluster.network.fill(node_id(1), node_id(2), false);
            pause(SETTLED).await;
            let mut received = juliet.received().await;
            // A catch-up may repeat an item (delivery: item-catch-up).
            received.dedup();
            assert_eq!(received, ["glad"], "{offset} ms");
        }
    }
}
