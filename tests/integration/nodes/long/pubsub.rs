//! PubSub notifications while nodes fail, are partitioned or stall, and while sessions move or stop
//! reading (delivery: item-order, item-catch-up). `MEERKAT_SEEDS` sets the number of seeds per
//! fault.

use std::collections::BTreeMap;
use std::time::Duration;

use cluster::NodeId;
use meerkat_config::Limit;
use meerkat_modules::pubsub::node::Node;
use meerkat_tests::seeds::seeds;
use rand::prelude::*;
use xmpp_core::xml::Frame;
use xmpp_core::{BareJid, Type, ns};

use crate::nodes::servers::LONG_FAULT_MILLIS;
use crate::nodes::{Client, Servers, pause};

const NODES: [&str; 3] = ["mood", "nick", "tune"];

struct Viewer {
    client: Client,
    resume_id: String,
    server: usize,
    /// The last item of each PubSub node. Items are published in the order of their ids.
    screen: BTreeMap<String, u32>,
}

impl Viewer {
    async fn connect(servers: &Servers, number: usize) -> Viewer {
        let server = number % servers.nodes.len();
        let (client, resume_id) = servers.log_in(server, "romeo", &number.to_string()).await;
        client
            .send(&format!(
                "<presence><c xmlns='{}' hash='none' node='viewer' ver='1'/></presence>",
                ns::CAPS
            ))
            .await;
        let mut viewer = Viewer {
            client,
            resume_id,
            server,
            screen: BTreeMap::new(),
        };
        viewer.read(100).await;
        viewer
    }

    async fn publish(&self, node: &str, id: u32, text: &str) {
        let publish = format!(
            "<publish node='{node}'><item id='{id}'><text xmlns='test'>{text}</text></item></publish>"
        );
        self.client
            .send(&format!(
                "<iq type='set' id='{id}'><pubsub xmlns='{}'>{publish}</pubsub></iq>",
                ns::PUBSUB
            ))
            .await;
    }

    /// Reads until nothing has arrived for `quiet` milliseconds.
    async fn read(&mut self, quiet: u64) {
        while let Some(frame) = self.client.frame(Duration::from_millis(quiet)).await {
            let stanza = match frame {
                Frame::Stanza(stanza) => stanza,
                Frame::Element(element) if element.ns() == ns::SM => {
                    self.client
                        .send(&format!("<a xmlns='{}' h='{}'/>", ns::SM, self.client.h))
                        .await;
                    continue;
                }
                _ => panic!("a stream was closed"),
            };
            self.client.h += 1;
            if stanza.type_ == Type::Get {
                let features = NODES
                    .map(|node| format!("<feature var='{node}+notify'/>"))
                    .concat();
                let id = stanza.id.expect("an id");
                let query = format!("<query xmlns='{}'>{features}</query>", ns::DISCO_INFO);
                self.client
                    .send(&format!(
                        "<iq type='result' id='{id}' to='localhost'>{query}</iq>"
                    ))
                    .await;
            } else if let Some(event) = stanza.payload.get("event", ns::PUBSUB_EVENT) {
                let items = event.elements().next().expect("items");
                let id = items
                    .elements()
                    .find_map(|item| item.attribute("id")?.parse().ok())
                    .expect("an id");
                let before = self
                    .screen
                    .insert(items.attribute("node").expect("a node").into(), id);
                assert!(before <= Some(id), "{id} arrived after {before:?}");
            }
        }
    }
}

async fn stored(servers: &Servers) -> BTreeMap<String, u32> {
    let romeo = BareJid::parse("romeo@localhost").expect("an address");
    let mut last = BTreeMap::new();
    for name in NODES {
        let node = Node::find(&*servers.store, &romeo, name)
            .await
            .expect("a store")
            .expect("a node");
        let (items, _) = node
            .read_items(node.items(0), u64::MAX, &*servers.store)
            .await
            .expect("a store");
        last.insert(name.to_owned(), items[0].id.parse().expect("a number"));
    }
    last
}

/// Runs one simulation. The last items are published during the fault, so only catch-up can deliver
/// them.
async fn storm(seed: u64) {
    let mut chance = StdRng::seed_from_u64(seed);
    let servers = Servers::new(3).await;
    let mut all = Vec::new();
    for number in 0..6 {
        all.push(Viewer::connect(&servers, number).await);
    }
    let victim = chance.random_range(0..3);
    let steps = chance.random_range(45..300);
    let id = NodeId(victim as u32 + 1);
    let mut was_down = false;
    for step in 0..steps {
        was_down |= step > 30 && servers.is_down(victim);
        if step == 30 && seed % 3 == 2 {
            servers
                .cluster
                .network
                .stall(id, Duration::from_millis(50) * (steps - step));
        } else if step == 30 {
            (1..=3)
                .map(NodeId)
                .filter(|other| *other != id)
                .for_each(|other| servers.cluster.network.cut(id, other));
        } else if step == steps - 1 && seed % 3 == 1 {
            servers.kill(victim).await;
            all.retain(|viewer| viewer.server != victim);
        }
        let one = all.choose_mut(&mut chance).expect("a viewer");
        if chance.random_bool(0.1) && one.server != victim {
            one.client.disconnect();
            one.server = 3 - victim - one.server;
            one.client = servers
                .resume(one.server, "romeo", &one.resume_id, one.client.h)
                .await
                .expect("the session is resumed");
        } else {
            one.publish(NODES[step as usize % 3], step, "").await;
        }
        pause(50).await;
        for viewer in &mut all {
            viewer.read(0).await;
        }
    }
    assert!(
        was_down || 50 * (steps - 30) < LONG_FAULT_MILLIS,
        "seed {seed}: the fault has had no effect"
    );
    servers.cluster.network.heal();
    for _ in 0..5 {
        for viewer in &mut all {
            viewer.read(1_000).await;
        }
    }
    let last = stored(&servers).await;
    all.iter().for_each(|viewer| {
        assert_eq!(
            viewer.screen, last,
            "seed {seed}, server {}, failed server {victim}",
            viewer.server
        )
    });
}

/// With this seed, the first node is cut off within seconds of no longer being alone.
#[tokio::test(start_paused = true)]
async fn first_node_catches_up_after_an_early_partition() {
    storm(18).await;
}

#[tokio::test(start_paused = true)]
async fn slow_client_keeps_its_session_and_gets_the_newest_items() {
    let servers = Servers::with(2, |config| config.limits.bytes_per_second = Limit::None).await;
    let mut busy = Viewer::connect(&servers, 0).await;
    let mut asleep = Viewer::connect(&servers, 1).await;
    for id in 0..90 {
        busy.publish(NODES[id as usize % 3], id, &"x".repeat(50_000))
            .await;
        busy.read(10).await;
    }
    asleep.read(3_000).await;
    assert_eq!(
        (asleep.screen["tune"], asleep.screen),
        (89, stored(&servers).await)
    );
}

#[test]
fn notifications_survive_partitions_node_failures_and_stalls() {
    // The remainder of a storm's seed selects one of the three faults.
    for seed in seeds(0..2).flat_map(|round| 3 * round..3 * round + 3) {
        println!("seed {seed}, MEERKAT_SEED={}", seed / 3);
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .start_paused(true)
            .build();
        runtime.expect("a runtime").block_on(storm(seed));
    }
}
