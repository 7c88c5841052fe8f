//! A peer that says nothing any more.

use std::time::Duration;

use tokio::time::Instant;

use crate::mesh::{Between, node, parts, until};

#[tokio::test]
async fn a_peer_that_falls_silent_is_noticed_within_5_s() {
    let _turn = crate::TURN.lock().await;
    let (one, two) = (node(parts(1)), node(parts(2)));
    let between = Between::to(two.address()).await;
    one.knows(2, between.address);
    let up = || {
        let status = &one.links.status()[0];
        (status.is_raft_connected, status.is_message_link_connected)
    };
    until("both links are there", || up() == (true, true)).await;
    // Quiet for longer than the limit, and alive: signs are asked for and given.
    tokio::time::sleep(Duration::from_millis(5500)).await;
    assert_eq!(
        (
            up(),
            between.made.load(std::sync::atomic::Ordering::Relaxed)
        ),
        ((true, true), 2)
    );
    between
        .is_frozen
        .store(true, std::sync::atomic::Ordering::Relaxed);
    let begin = Instant::now();
    until("both links are given up", || up() == (false, false)).await;
    let noticed = begin.elapsed();
    assert!(noticed < Duration::from_millis(5500), "{noticed:?}");
    between
        .is_frozen
        .store(false, std::sync::atomic::Ordering::Relaxed);
    until("both links are there again", || up() == (true, true)).await;
}
