//! Detection of a peer that stops responding.

use std::time::Duration;

use tokio::time::Instant;

use crate::links::mesh::{FaultProxy, node, parts, until};
use crate::speed;

#[tokio::test]
async fn unresponsive_peer_is_detected_in_time() {
    let _permit = crate::timely::TEST_LOCK.lock().await;
    let one = node(parts(1));
    let two = node(parts(2));
    let between = FaultProxy::to(two.address()).await;
    one.connect_to(2, between.address);
    let up = || {
        let status = &one.links.status()[0];
        (status.is_raft_connected, status.is_message_link_connected)
    };
    until("both links are connected", || up() == (true, true)).await;
    // Stay idle for longer than the timeout. Pings and pongs keep the links alive.
    tokio::time::sleep(Duration::from_millis(5500)).await;
    assert_eq!(
        (
            up(),
            between
                .connections
                .load(std::sync::atomic::Ordering::Relaxed)
        ),
        ((true, true), 2)
    );
    between
        .is_frozen
        .store(true, std::sync::atomic::Ordering::Relaxed);
    let begin = Instant::now();
    until("both links time out", || up() == (false, false)).await;
    speed::assert_under("detection", begin.elapsed(), Duration::from_millis(5500));
    between
        .is_frozen
        .store(false, std::sync::atomic::Ordering::Relaxed);
    until("both links are reconnected", || up() == (true, true)).await;
}
