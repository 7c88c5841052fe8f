//! Requests for a node's digest at a marker, as JSON. A request is repeated until the scan has ended.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use cluster::{NodeId, NodeStatus};
use futures_util::future::join_all;
use meerkat_storage::comparison::ScanSpeed;
use meerkat_storage::replica::{PeerCallHandler, PeerService, ReplicaParts};
use meerkat_storage::{StoreError, StoreFut};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep, timeout};

use super::Marker;
use super::scans::ScanResult;
use super::tally::{MemberDigest, NoDigest, Tally};
use crate::replicated::ReplicatedStore;
use crate::sqlite::replica::digest::ContentDigest;

/// The time for which a request waits for the marker, and then for the scan.
const HOLD_TIME: Duration = Duration::from_secs(1);
const CALL_TIMEOUT: Duration = Duration::from_secs(5);
/// The number of consecutive failed calls after which a node that is up counts as unreachable.
const CALL_ATTEMPTS: u32 = 3;
const AFTER_ERROR: Duration = Duration::from_millis(200);
/// The times that a node gets to apply the marker, and to finish its scan.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(30);
const SCAN_TIMEOUT: Duration = Duration::from_hours(12);

#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
struct DigestRequest {
    position: u64,
    speed: ScanSpeed,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
enum DigestReply {
    /// The node has not applied the marker yet.
    Behind,
    Scanning,
    Done(ContentDigest),
    /// The node has no scan at that position, and will have none.
    Missed,
    Failed(String),
    Damaged(String),
}

/// Answers the requests of the other nodes.
pub(super) struct DigestService(pub(super) Arc<ReplicatedStore>);

impl PeerCallHandler for DigestService {
    fn answer(self: Arc<Self>, request: Bytes) -> StoreFut<'static, Bytes> {
        Box::pin(async move {
            let request: DigestRequest = decode(&request)?;
            let reply = local_reply(&self.0, request).await;
            Ok(encode(&reply))
        })
    }
}

/// Waits for the digests of all members. Those that are down are included, because an unverified
/// node comes up only after its comparison.
pub(super) async fn collect(
    store: &ReplicatedStore,
    cluster: &ReplicaParts,
    marker: Marker,
    speed: ScanSpeed,
) -> Tally {
    let position = marker.position;
    let request = DigestRequest { position, speed };
    let mut requests = Vec::new();
    for member in cluster.log.cluster_status().nodes {
        requests.push(async move {
            let digest = until_scanned(store, cluster, &member, request).await;
            MemberDigest {
                node: member.node,
                name: member.peer.name,
                digest,
            }
        });
    }
    let members = join_all(requests).await;
    Tally { marker, members }
}

async fn until_scanned(
    store: &ReplicatedStore,
    cluster: &ReplicaParts,
    member: &NodeStatus,
    request: DigestRequest,
) -> Result<ContentDigest, NoDigest> {
    let started = Instant::now();
    while started.elapsed() < SCAN_TIMEOUT {
        if cluster.calls.has_diverged(member.node) {
            return Err(NoDigest::Diverged);
        }
        let reply = if member.node == cluster.node {
            local_reply(store, request).await
        } else {
            remote_reply(cluster, member, request).await?
        };
        match reply {
            DigestReply::Behind if started.elapsed() > CATCH_UP_TIMEOUT => {
                return Err(NoDigest::Behind);
            }
            DigestReply::Behind | DigestReply::Scanning => {}
            DigestReply::Done(digest) if digest.is_comparable() => return Ok(digest),
            DigestReply::Done(_) => return Err(NoDigest::OtherRelease),
            DigestReply::Missed => return Err(NoDigest::Missed),
            DigestReply::Failed(reason) => return Err(NoDigest::Failed(reason)),
            DigestReply::Damaged(reason) => return Err(NoDigest::Damaged(reason)),
        }
    }
    Err(NoDigest::TimedOut)
}

async fn remote_reply(
    cluster: &ReplicaParts,
    member: &NodeStatus,
    request: DigestRequest,
) -> Result<DigestReply, NoDigest> {
    let mut attempt = 1;
    loop {
        match call(cluster, member.node, request).await {
            Ok(reply) => return decode(&reply).map_err(|_| NoDigest::OtherRelease),
            Err(_) if member.is_up && attempt < CALL_ATTEMPTS => sleep(AFTER_ERROR).await,
            Err(error) => return Err(NoDigest::Unreachable(error.reason())),
        }
        attempt += 1;
    }
}

fn call(cluster: &ReplicaParts, node: NodeId, request: DigestRequest) -> StoreFut<'_, Bytes> {
    let calls = &cluster.calls;
    calls.call(node, PeerService::Digests, encode(&request), CALL_TIMEOUT)
}

async fn local_reply(store: &ReplicatedStore, request: DigestRequest) -> DigestReply {
    let applied = until_applied(store, request.position);
    if timeout(HOLD_TIME, applied).await.is_err() {
        return DigestReply::Behind;
    }
    let Some(result) = store.scans.request(request.position, request.speed) else {
        return DigestReply::Missed;
    };
    let ended = timeout(HOLD_TIME, until_ended(result)).await;
    ended.unwrap_or(DigestReply::Scanning)
}

async fn until_applied(store: &ReplicatedStore, index: u64) {
    let mut position = store.position.subscribe();
    // Cannot fail: the store owns the sender.
    let _ = position.wait_for(|position| *position >= index).await;
}

async fn until_ended(mut result: ScanResult) -> DigestReply {
    // A cancelled scan leaves `None`.
    let _ = result.wait_for(|ended| ended.is_some()).await;
    let ended = (*result.borrow()).clone();
    match ended {
        Some(Ok(digest)) => DigestReply::Done(digest),
        Some(Err(StoreError::Corrupt(reason))) => DigestReply::Damaged(reason),
        Some(Err(error)) => DigestReply::Failed(error.reason()),
        None => DigestReply::Missed,
    }
}

fn encode(message: &impl Serialize) -> Bytes {
    serde_json::json!(message).to_string().into()
}

fn decode<T: DeserializeOwned>(message: &[u8]) -> Result<T, StoreError> {
    serde_json::from_slice(message).map_err(|error| {
        StoreError::Unavailable(format!("invalid message about a digest: {error}"))
    })
}

#[cfg(test)]
mod format_tests {
    use super::*;

    /// Nodes of other releases send these.
    #[test]
    fn messages_keep_their_encoding() {
        for request in [
            r#"{"position":7,"speed":"full"}"#,
            r#"{"position":7,"speed":"throttled"}"#,
        ] {
            let decoded: DigestRequest = decode(request.as_bytes()).expect(request);
            assert_eq!(encode(&decoded), request);
        }
        for reply in [
            r#""behind""#,
            r#""scanning""#,
            r#"{"done":{"format":[1,19],"origin":null,"tables":{"account":"0a"}}}"#,
            r#""missed""#,
            r#"{"failed":"a"}"#,
            r#"{"damaged":"a"}"#,
        ] {
            let decoded: DigestReply = decode(reply.as_bytes()).expect(reply);
            assert_eq!(encode(&decoded), reply);
        }
    }
}
