//! Calls, which need the cluster's credentials but no node id.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use cluster::Fut;
use cluster::links::{CALL_MAX_BYTES, CallHandler, ConnectError, LinksParts, Proof, Reason};
use parking_lot::Mutex;

use crate::links::mesh::{Node, TIMEOUT, node, parts};

/// Echoes each request except `hang` and `overflow`, and records the callers' cluster identities.
#[derive(Default)]
struct Handler {
    callers: Mutex<Vec<Option<Bytes>>>,
}

impl CallHandler for Handler {
    fn answer(self: Arc<Self>, cluster: Option<Bytes>, request: Bytes) -> Fut<'static, Bytes> {
        self.callers.lock().push(cluster);
        Box::pin(async move {
            if request == "hang" {
                std::future::pending::<()>().await;
            }
            if request == "overflow" {
                return zeros(CALL_MAX_BYTES + 1);
            }
            request
        })
    }
}

fn serving_node() -> (Node, Arc<Handler>) {
    let server = node(parts(1));
    let handler = Arc::new(Handler::default());
    server.links.serve_calls(handler.clone());
    (server, handler)
}

async fn call(from: &Node, to: &Node, request: impl Into<Bytes>) -> Result<Bytes, ConnectError> {
    let address = to.address().to_string();
    from.links.call(&address, request.into(), TIMEOUT).await
}

fn zeros(length: usize) -> Bytes {
    Bytes::from(vec![0_u8; length])
}

#[tokio::test]
async fn node_without_an_id_can_call() {
    let (server, handler) = serving_node();
    let caller = node(LinksParts {
        id: None,
        identity: None,
        ..parts(2)
    });
    assert_eq!(call(&caller, &server, "first").await.unwrap(), "first");
    assert_eq!(call(&caller, &server, "").await.unwrap(), "");

    // The idle connection has presented no identity, so it must not be reused.
    let identity = Bytes::from_static(b"another cluster");
    caller.links.set_identity(identity.clone());
    assert_eq!(call(&caller, &server, "third").await.unwrap(), "third");
    assert_eq!(*handler.callers.lock(), [None, None, Some(identity)]);
}

#[tokio::test]
async fn call_with_another_cookie_is_refused() {
    let (server, handler) = serving_node();
    let caller = node(LinksParts {
        proof: Proof::Cookie("another cookie".into()),
        ..parts(2)
    });
    let refused = Err(ConnectError::Refused(Reason::OtherCookie));
    assert_eq!(call(&caller, &server, "request").await, refused);
    assert!(handler.callers.lock().is_empty());
}

#[tokio::test]
async fn call_is_refused_without_a_handler() {
    let (server, caller) = (node(parts(1)), node(parts(2)));
    let refused = Err(ConnectError::Refused(Reason::NotReady));
    assert_eq!(call(&caller, &server, "request").await, refused);
}

#[tokio::test]
async fn requests_and_responses_have_a_size_limit() {
    let (server, handler) = serving_node();
    let caller = node(parts(2));
    let too_large = zeros(CALL_MAX_BYTES + 1);
    assert!(call(&caller, &server, too_large).await.is_err());
    assert!(handler.callers.lock().is_empty());
    assert!(call(&caller, &server, "overflow").await.is_err());

    let largest = call(&caller, &server, zeros(CALL_MAX_BYTES)).await;
    assert_eq!(largest.unwrap().len(), CALL_MAX_BYTES);
}

#[tokio::test]
async fn timeout_does_not_affect_the_next_call() {
    let (server, _handler) = serving_node();
    let caller = node(parts(2));
    // The next call reuses this connection, so its timeout does not cover a handshake.
    call(&caller, &server, "first").await.unwrap();
    let address = server.address().to_string();
    let limit = Duration::from_millis(50);
    let hanging = caller.links.call(&address, Bytes::from("hang"), limit);
    let timed_out = Err(ConnectError::Unreachable("timed out".into()));
    assert_eq!(hanging.await, timed_out);
    assert_eq!(call(&caller, &server, "next").await.unwrap(), "next");
}
