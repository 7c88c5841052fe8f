//! Requests and responses.

use std::sync::{Arc, mpsc};
use std::time::Duration;

use bytes::Bytes;
use cluster::links::Links;
use cluster::transport::{Answers, Transport, TransportError};
use cluster::{Fut, NodeId};
use tokio::time::Instant;

use crate::links::mesh::{FaultProxy, Inbox, TIMEOUT, node, pair, parts, until};

#[tokio::test]
async fn responses_match_their_requests_in_any_order() {
    let (one, two) = pair();
    let request = |text: &'static str| {
        one.links
            .request(NodeId(2), Bytes::from_static(text.as_bytes()), TIMEOUT)
    };
    let (slow, fast) = tokio::join!(request("300:slow"), request("0:fast"));
    assert_eq!(
        (slow.unwrap(), fast.unwrap()),
        ("300:slow".into(), "0:fast".into())
    );
    tokio::select! {
        biased;
        answer = request("90000:") => panic!("the later request did not overtake: {answer:?}"),
        answer = request("0:later") => assert_eq!(answer.unwrap(), "0:later"),
    }
    assert_eq!(
        two.links
            .request(NodeId(1), Bytes::from_static(b"back"), TIMEOUT)
            .await
            .unwrap(),
        "back"
    );
}

#[tokio::test]
async fn request_timeout_does_not_close_the_link() {
    let (one, _two) = pair();
    let request = |text: &'static str, limit| {
        one.links
            .request(NodeId(2), Bytes::from_static(text.as_bytes()), limit)
    };
    request("0:", TIMEOUT).await.unwrap();
    assert_eq!(
        request("90000:", Duration::from_millis(50)).await,
        Err(TransportError::TimedOut)
    );
    assert_eq!(request("0:still", TIMEOUT).await.unwrap(), "0:still");
}

#[tokio::test]
async fn request_size_is_limited_to_a_16_mib_frame() {
    let (one, _two) = pair();
    let request = |bytes: usize| {
        one.links
            .request(NodeId(2), Bytes::from(vec![b'x'; bytes]), TIMEOUT)
    };
    assert_eq!(
        request(16 * 1024 * 1024).await,
        Err(TransportError::Unreachable)
    );
    assert_eq!(
        request(16 * 1024 * 1024 - 13).await.unwrap().len(),
        16 * 1024 * 1024 - 13
    );
}

#[tokio::test]
async fn unreachable_peer_fails_fast_and_is_reconnected() {
    let one = node(parts(1));
    let limit = Duration::from_secs(20);
    assert_eq!(
        one.links.request(NodeId(2), Bytes::new(), limit).await,
        Err(TransportError::Unreachable)
    );
    let two = node(parts(2));
    let address = two.address();
    drop(two);
    one.connect_to(2, address);
    let begin = Instant::now();
    assert_eq!(
        one.links.request(NodeId(2), Bytes::new(), limit).await,
        Err(TransportError::Unreachable)
    );
    assert!(begin.elapsed() < limit);
    let mut again = parts(2);
    again.listen = address;
    let _two = node(again);
    until("the link is connected", || {
        one.links.status()[0].is_raft_connected
    })
    .await;
    one.links
        .request(NodeId(2), Bytes::new(), TIMEOUT)
        .await
        .unwrap();
}

#[tokio::test]
async fn link_failure_fails_pending_requests() {
    let one = node(parts(1));
    let two = node(parts(2));
    let between = FaultProxy::to(two.address()).await;
    one.connect_to(2, between.address);
    one.links
        .request(NodeId(2), Bytes::from_static(b"0:"), TIMEOUT)
        .await
        .unwrap();
    let requesting = one.links.request(
        NodeId(2),
        Bytes::from_static(b"90000:"),
        Duration::from_secs(90),
    );
    let cutting = async {
        tokio::time::sleep(Duration::from_millis(100)).await;
        between.cut();
    };
    let begin = Instant::now();
    assert_eq!(
        tokio::join!(requesting, cutting).0,
        Err(TransportError::TimedOut)
    );
    assert!(begin.elapsed() < TIMEOUT);
    until("the link is reconnected", || {
        one.links.status()[0].is_raft_connected
    })
    .await;
    one.links
        .request(NodeId(2), Bytes::from_static(b"0:"), TIMEOUT)
        .await
        .unwrap();
}

/// A request handler that, like a real member, holds a reference to its links.
struct Member(#[allow(dead_code, reason = "held only to be dropped")] Arc<Links>);

impl Answers for Member {
    fn answer(self: Arc<Self>, _from: NodeId, request: Bytes) -> Fut<'static, Bytes> {
        Box::pin(async move { request })
    }
}

/// Regression test: shutdown deadlocked when a connection task held the last reference to the
/// links.
#[test]
fn connection_holding_the_last_links_reference_does_not_deadlock() {
    let (ended, end) = mpsc::channel();
    // Use one thread, so that no task runs between `stop` and `drop`.
    let run = move || {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .unwrap();
        runtime.block_on(async {
            let one = node(parts(1));
            let two = Links::start(parts(2)).unwrap();
            two.attach(Arc::new(Member(two.clone())), Arc::new(Inbox::default()));
            one.connect_to(2, two.address());
            one.links
                .request(NodeId(2), Bytes::new(), TIMEOUT)
                .await
                .unwrap();
            let left = Arc::downgrade(&two);
            two.stop();
            drop(two);
            until("the links are dropped", || left.strong_count() == 0).await;
        });
        ended.send(()).unwrap();
    };
    std::thread::spawn(run);
    end.recv_timeout(TIMEOUT)
        .expect("the thread does not deadlock");
}
