//! Peer messages are delivered once and in order through bounded queues, or returned to the sender.

use std::sync::atomic::Ordering;

use cluster::links::{Links, ResendBounds};
use cluster::transport::Transport;
use cluster::wire::READS;
use cluster::{EncodedMessage, MessageSender, NodeAddress, NodeId};

use crate::links::mesh::{FaultProxy, TIMEOUT, node, pair, parts, text, until};

/// Returns the number of queued or unacknowledged messages for the only peer.
fn queued(links: &Links) -> usize {
    links.status()[0].queued_messages
}

#[tokio::test]
async fn messages_arrive_in_order_and_are_confirmed() {
    let (one, two) = pair();
    let expected: Vec<String> = (0..2000).map(|number| format!("parcel {number}")).collect();
    for message in &expected {
        one.links.send(NodeId(2), text(message.as_str())).unwrap();
    }
    until("all arrived", || {
        two.inbox.arrived.lock().len() >= expected.len()
    })
    .await;
    assert_eq!(two.inbox.texts(), expected);
    assert!(
        two.inbox
            .arrived
            .lock()
            .iter()
            .all(|(from, _)| *from == NodeId(1))
    );
    until("all are confirmed", || queued(&one.links) == 0).await;
    let status = &one.links.status()[0];
    assert_eq!(
        (
            status.sent,
            status.confirmed,
            status.resent,
            status.came_back
        ),
        (2000, 2000, 0, 0)
    );
    assert_eq!(
        (status.queue_bytes, status.refused, status.wire_version),
        (0, None, READS)
    );
    assert_eq!(two.links.status()[0].received, 2000);
    assert!(status.last_contact.is_some_and(|ago| ago < TIMEOUT));
}

#[tokio::test]
async fn large_and_small_messages_stay_in_order() {
    let (one, two) = pair();
    let sizes = [
        0,
        1,
        70_000,
        13,
        65_536,
        65_535,
        3_000_000,
        2,
        16 * 1024 * 1024 - 13,
    ];
    for (number, bytes) in sizes.iter().enumerate() {
        one.links
            .send(NodeId(2), EncodedMessage(vec![number as u8; *bytes].into()))
            .unwrap();
    }
    until("all arrived", || {
        two.inbox.arrived.lock().len() >= sizes.len()
    })
    .await;
    let arrived = two.inbox.arrived.lock();
    for (number, bytes) in sizes.iter().enumerate() {
        let message = &arrived[number].1;
        assert!(
            message.len() == *bytes && message.iter().all(|byte| *byte == number as u8),
            "{number}"
        );
    }
    assert!(
        one.links
            .send(
                NodeId(2),
                EncodedMessage(vec![0; 16 * 1024 * 1024 - 12].into())
            )
            .is_err()
    );
}

#[tokio::test]
async fn send_fails_for_an_unknown_node_or_a_full_queue() {
    let mut small = parts(1);
    small.bounds.outbox = ResendBounds {
        messages: 3,
        bytes: 10,
    };
    let one = node(small);
    let two = node(parts(2));
    assert_eq!(one.links.send(NodeId(2), text("a")).unwrap_err().0, "a");
    let address = two.address();
    drop(two);
    one.connect_to(2, address);
    for message in ["a", "b", "c"] {
        one.links.send(NodeId(2), text(message)).unwrap();
    }
    assert_eq!(one.links.send(NodeId(2), text("d")).unwrap_err().0, "d");
    one.links.node_down(NodeId(2));
    until("the messages are returned", || {
        one.inbox.returned_texts() == ["a", "b", "c"]
    })
    .await;
    assert_eq!(
        one.links
            .send(NodeId(2), text("12345678901"))
            .unwrap_err()
            .0,
        "12345678901"
    );
    one.links.send(NodeId(2), text("1234567890")).unwrap();
}

#[tokio::test]
async fn receiver_restart_returns_messages_for_the_previous_incarnation() {
    let one = node(parts(1));
    let two = node(parts(2));
    one.connect_to(2, two.address());
    one.links.send(NodeId(2), text("before")).unwrap();
    until("it arrived", || two.inbox.texts() == ["before"]).await;
    until("it is confirmed", || queued(&one.links) == 0).await;
    let address = two.address();
    drop(two);
    until("the disconnect is detected", || {
        !one.links.status()[0].is_message_link_connected
    })
    .await;
    one.links.send(NodeId(2), text("between")).unwrap();
    let mut again = parts(2);
    again.listen = address;
    again.incarnation = 2000;
    let two = node(again);
    until("the queued message is returned", || {
        one.inbox.returned_texts() == ["between"]
    })
    .await;
    one.links.send(NodeId(2), text("after")).unwrap();
    until("a new message arrives", || two.inbox.texts() == ["after"]).await;
    assert_eq!(one.links.status()[0].came_back, 1);
}

#[tokio::test]
async fn first_message_of_a_restarted_sender_is_delivered() {
    let two = node(parts(2));
    for incarnation in [1000, 2000] {
        let mut sender = parts(1);
        sender.incarnation = incarnation;
        let one = node(sender);
        one.connect_to(2, two.address());
        one.links
            .send(NodeId(2), text(format!("from {incarnation}")))
            .unwrap();
        until("it is confirmed", || one.links.status()[0].confirmed == 1).await;
    }
    assert_eq!(two.inbox.texts(), ["from 1000", "from 2000"]);
}

#[tokio::test]
async fn node_down_immediately_returns_messages_for_a_stalled_peer() {
    let one = node(parts(1));
    let two = node(parts(2));
    let between = FaultProxy::to(two.address()).await;
    one.connect_to(2, between.address);
    until("the link is connected", || {
        one.links.status()[0].is_message_link_connected
    })
    .await;
    between.is_frozen.store(true, Ordering::Relaxed);
    let expected: Vec<String> = (0..100).map(|number| number.to_string()).collect();
    for message in &expected {
        one.links.send(NodeId(2), text(message.as_str())).unwrap();
    }
    one.links.node_down(NodeId(2));
    until("all are returned", || {
        one.inbox.returned.lock().len() == 100
    })
    .await;
    assert_eq!(one.inbox.returned_texts(), expected);
    assert_eq!(queued(&one.links), 0);
    // The peer was still alive. New messages arrive after those that were in flight.
    one.links.send(NodeId(2), text("later")).unwrap();
    between.is_frozen.store(false, Ordering::Relaxed);
    until("the later message arrives", || {
        two.inbox.texts().last().is_some_and(|last| last == "later")
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn slow_receiver_fills_only_its_own_queue() {
    let mut small = parts(1);
    small.bounds.outbox = ResendBounds {
        messages: 100_000,
        bytes: 1024 * 1024,
    };
    let one = node(small);
    let slow = node(parts(2));
    let quick = node(parts(3));
    one.connect_to(2, slow.address());
    one.connect_to(3, quick.address());
    slow.inbox.micros.store(100, Ordering::Relaxed);
    let mut taken = 0;
    let mut refused = 0;
    for number in 0..30_000_u32 {
        let mut message = vec![0; 500];
        message[..4].copy_from_slice(&number.to_be_bytes());
        match one.links.send(NodeId(2), EncodedMessage(message.into())) {
            Ok(()) => taken += 1,
            Err(_) => refused += 1,
        }
        if number % 1000 == 0 {
            one.links.send(NodeId(3), text(number.to_string())).unwrap();
        }
        let status = &one.links.status()[0];
        assert!(status.queue_bytes <= 1024 * 1024);
    }
    assert!(refused > 0, "the queue is bounded");
    until("the fast node has all its messages", || {
        quick.inbox.arrived.lock().len() == 30
    })
    .await;
    until("the slow node has all accepted messages", || {
        slow.inbox.arrived.lock().len() == taken
    })
    .await;
    let arrived = slow.inbox.arrived.lock();
    assert!(
        arrived.windows(2).all(|two| two[0].1[..4] < two[1].1[..4]),
        "in order, and no duplicates"
    );
}

#[tokio::test]
async fn forgotten_node_can_be_added_again() {
    let (one, two) = pair();
    one.links.send(NodeId(2), text("first")).unwrap();
    until("it arrived", || two.inbox.texts() == ["first"]).await;
    // The log observer makes this call when a node leaves.
    Transport::forget(&*one.links, NodeId(2));
    assert_eq!(
        one.links.status()[0].address,
        None,
        "the address is cleared"
    );
    assert!(one.links.send(NodeId(2), text("no")).is_err());
    one.connect_to(2, two.address());
    one.links.send(NodeId(2), text("second")).unwrap();
    until("it arrived", || two.inbox.texts() == ["first", "second"]).await;
}

/// The link switches to a new address as soon as it is set.
#[tokio::test]
async fn link_follows_an_address_change() {
    let one = node(parts(1));
    let two = node(parts(2));
    let first = FaultProxy::to(two.address()).await;
    let second = FaultProxy::to(two.address()).await;
    one.connect_to(2, first.address);
    one.links.send(NodeId(2), text("first")).unwrap();
    until("it arrived", || two.inbox.texts() == ["first"]).await;
    one.connect_to(2, second.address);
    until("both links use the new address", || {
        second.connections.load(Ordering::Relaxed) == 2
    })
    .await;
    one.links.send(NodeId(2), text("second")).unwrap();
    until("it arrived", || two.inbox.texts() == ["first", "second"]).await;
}

#[tokio::test]
async fn relocation_overrides_the_address_that_raft_repeats() {
    let one = node(parts(1));
    let two = node(parts(2));
    let outdated = FaultProxy::to(two.address()).await;
    let current = NodeAddress {
        name: "meerkat@node-2".to_owned(),
        address: two.address().to_string(),
    };
    one.links.relocate(NodeId(2), &current);
    one.connect_to(2, outdated.address);
    one.links.send(NodeId(2), text("first")).unwrap();
    until("it arrived", || two.inbox.texts() == ["first"]).await;
    assert_eq!(outdated.connections.load(Ordering::Relaxed), 0);
}
