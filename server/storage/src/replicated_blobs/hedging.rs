//! Asks several nodes for something that any of them can provide, without waiting for a silent one.

use std::time::Duration;

use cluster::NodeId;
use futures_util::stream::FuturesUnordered;
use futures_util::{FutureExt, StreamExt};
use tokio::time::timeout;

use crate::StoreError;

/// The time that a node has for a short answer before the next is asked too.
pub(super) const PATIENCE: Duration = Duration::from_millis(500);

/// Returns the first value that a node provides, with that node. The next node is asked as soon as
/// a request ends without one, or after `patience`. Fails if there is no value and a request failed.
pub(super) async fn ask_any<T, F>(
    nodes: Vec<NodeId>,
    patience: Duration,
    ask: impl Fn(NodeId) -> F,
) -> Result<Option<(NodeId, T)>, StoreError>
where
    F: Future<Output = Result<Option<T>, StoreError>>,
{
    let (mut nodes, mut requests) = (nodes.into_iter(), FuturesUnordered::new());
    let mut failure = None;
    loop {
        if let Some(node) = nodes.next() {
            requests.push(ask(node).map(move |answer| (node, answer)));
        }
        match timeout(patience, requests.next()).await {
            Ok(Some((node, Ok(Some(value))))) => return Ok(Some((node, value))),
            Ok(Some((_, Err(error)))) => failure = Some(error),
            Ok(Some((_, Ok(None)))) | Err(_) => {}
            Ok(None) => return failure.map_or(Ok(None), Err),
        }
    }
}
