//! Connections are cut repeatedly at arbitrary byte offsets. No message may be lost, duplicated or
//! reordered.

use std::collections::HashMap;
use std::sync::atomic::Ordering;
use std::time::Duration;

use cluster::links::{Bounds, LinksParts};
use cluster::{EncodedMessage, MessageSender, NodeId};

use crate::links::mesh::{FaultProxy, Node, node, parts, random_up_to, until};

const MESSAGES: u32 = 6000;

fn with_fast_reconnect(number: u32) -> LinksParts {
    let pause = (Duration::from_millis(1), Duration::from_millis(4));
    LinksParts {
        bounds: Bounds {
            pause,
            ..Bounds::default()
        },
        ..parts(number)
    }
}

/// Returns a message that consists of its number and up to 1,500 more bytes.
fn message(number: u32) -> EncodedMessage {
    let mut bytes = number.to_be_bytes().to_vec();
    bytes.resize(
        4 + random_up_to(u64::from(number), 1500) as usize,
        number as u8,
    );
    EncodedMessage(bytes.into())
}

fn number(bytes: &[u8]) -> u32 {
    u32::from_be_bytes(bytes[..4].try_into().unwrap())
}

fn arrived(node: &Node) -> Vec<u32> {
    let arrived = node.inbox.arrived.lock();
    for (_, bytes) in arrived.iter() {
        assert_eq!(*bytes, message(number(bytes)).0, "the message is intact");
    }
    arrived.iter().map(|(_, bytes)| number(bytes)).collect()
}

fn is_increasing(numbers: &[u32]) -> bool {
    numbers.windows(2).all(|two| two[0] < two[1])
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hundreds_of_disconnects_cause_no_loss_or_duplicates() {
    let one = node(with_fast_reconnect(1));
    let two = node(with_fast_reconnect(2));
    let between = FaultProxy::to(two.address()).await;
    between.cut_within.store(40_000, Ordering::Relaxed);
    one.connect_to(2, between.address);
    for number in 0..MESSAGES {
        one.links.send(NodeId(2), message(number)).unwrap();
        if number % 20 == 0 {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    }
    until("all arrived", || {
        two.inbox.arrived.lock().len() >= MESSAGES as usize
    })
    .await;
    until("all are confirmed", || {
        one.links.status()[0].queued_messages == 0
    })
    .await;
    assert_eq!(arrived(&two), (0..MESSAGES).collect::<Vec<_>>());
    let status = &one.links.status()[0];
    let connections = between.connections.load(Ordering::Relaxed);
    assert!(connections >= 200, "{connections} connections");
    assert!(status.resent > 0);
    assert_eq!(
        (status.sent, status.confirmed, status.came_back),
        (MESSAGES.into(), MESSAGES.into(), 0)
    );
}

/// Messages that a receiver did not acknowledge before it restarted are returned. They may also
/// have arrived, but none is lost.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_message_is_delivered_or_returned_across_receiver_restarts() {
    const STARTS: u32 = 6;
    let one = node(with_fast_reconnect(1));
    let mut two = node(with_fast_reconnect(2));
    let address = two.address();
    let between = FaultProxy::to(address).await;
    between.cut_within.store(60_000, Ordering::Relaxed);
    one.connect_to(2, between.address);
    let mut seen: HashMap<u32, u32> = HashMap::new();
    let mut restart = |two: &Node| {
        let arrived = arrived(two);
        assert!(
            is_increasing(&arrived),
            "in order, and no duplicates per incarnation"
        );
        arrived
            .into_iter()
            .for_each(|number| *seen.entry(number).or_default() += 1);
    };
    for start in 0..STARTS {
        let numbers = start * 1000..(start + 1) * 1000;
        for number in numbers {
            one.links.send(NodeId(2), message(number)).unwrap();
            if number % 20 == 0 {
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
        }
        if start + 1 < STARTS {
            two.links.stop();
            tokio::time::sleep(Duration::from_millis(20)).await;
            restart(&two);
            let mut next = with_fast_reconnect(2);
            next.listen = address;
            next.incarnation = 2000 + u64::from(start);
            two = restart_node(next).await;
        }
    }
    until("the queue is empty", || {
        one.links.status()[0].queued_messages == 0
    })
    .await;
    restart(&two);
    let back: Vec<u32> = one
        .inbox
        .returned
        .lock()
        .iter()
        .map(|bytes| number(bytes))
        .collect();
    assert!(
        is_increasing(&back) && !back.is_empty(),
        "in order, and no duplicates"
    );
    for number in 0..STARTS * 1000 {
        let times = seen.get(&number).copied().unwrap_or(0);
        assert!(times <= 1, "{number} arrived {times} times");
        assert!(
            times == 1 || back.binary_search(&number).is_ok(),
            "{number} is lost"
        );
    }
}

/// Restarts a node on the same port, which becomes free shortly after the previous one stops.
async fn restart_node(parts: LinksParts) -> Node {
    until("the port is free", || {
        std::net::TcpListener::bind(parts.listen).is_ok()
    })
    .await;
    node(parts)
}
