//! Compares a file from before cluster version 6 with the other copies, once, and records its origin
//! (`sqlite/replica/origin.rs`). A node that starts with such a file comes up only after an attempt.

use std::time::Duration;

use cluster::wire::HASHED;
use meerkat_base::task::job;
use meerkat_storage::StoreError;
use meerkat_storage::comparison::ScanSpeed;
use meerkat_storage::replica::{Replica, ReplicaParts};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};
use xmpp_core::backoff::Backoff;

use super::{Marker, exchange};
use crate::replicated::ReplicatedStore;
use crate::sqlite::replica::Rewrite;

const VERSION_POLL: Duration = Duration::from_millis(500);
/// The time for which a follower waits for the leader's marker, so that one scan serves all nodes.
const FOLLOWER_DELAY: Duration = Duration::from_secs(1);
const AFTER_ERROR: Duration = Duration::from_secs(1);
/// The pauses between inconclusive attempts. The marker of a returning node ends one early.
const RETRY: Backoff = Backoff::new(Duration::from_secs(2), Duration::from_hours(1));

enum Verdict {
    Verified,
    /// With a description of the difference.
    Differs(String),
    /// This node's digest is missing, or too many others are.
    Inconclusive,
}

/// Verifies the file, and each one that replaces it. Returns only if one differs from the reference.
pub(super) async fn until_divergence(store: &ReplicatedStore, cluster: &ReplicaParts) -> String {
    let log = &cluster.log;
    store.until_ready().await;
    // The markers that were replayed until now are too old.
    let mut markers = store.scans.latest.subscribe();
    let status = log.cluster_status();
    // Markers need a cluster version that the members raise only once they have started.
    if status.version < HASHED || status.nodes.len() == 1 {
        log.mark_ready();
    }
    while log.cluster_status().version < HASHED {
        let mut next = store.scans.latest.subscribe();
        let _ = timeout(VERSION_POLL, next.changed()).await;
    }
    let mut backoff = RETRY;
    let mut delay = Duration::ZERO;
    loop {
        match attempt(store, cluster, &mut markers, delay).await {
            Ok(Verdict::Differs(description)) => return description,
            Ok(Verdict::Verified) => {
                log.mark_ready();
                store.scans.file_closed.notified().await;
                markers = store.scans.latest.subscribe();
                (backoff, delay) = (RETRY, Duration::ZERO);
            }
            // Members that are down must not keep a quorum from serving (delivery: healthy-quorum).
            Ok(Verdict::Inconclusive) => {
                log.mark_ready();
                tracing::warn!(
                    "failed to verify this node's copy of the database, retrying: `meerkatctl db check` shows why"
                );
                delay = backoff.next_delay();
            }
            Err(error) => {
                job::record_error(&error);
                sleep(AFTER_ERROR).await;
            }
        }
    }
}

/// Uses the next marker, and commits one if none arrives within `delay`.
async fn attempt(
    store: &ReplicatedStore,
    cluster: &ReplicaParts,
    markers: &mut watch::Receiver<Marker>,
    mut delay: Duration,
) -> Result<Verdict, StoreError> {
    if store.local()?.is_verified().await? {
        return Ok(Verdict::Verified);
    }
    if cluster.log.cluster_status().leader != Some(cluster.node) {
        delay += FOLLOWER_DELAY;
    }
    if timeout(delay, markers.changed()).await.is_err() {
        store.commit_marker(cluster).await?;
    }
    let marker = *markers.borrow_and_update();
    let file = store.local()?;
    let tally = exchange::collect(store, cluster, marker, ScanSpeed::Full).await;
    let comparison = store.publish(cluster, tally.comparison()).await;
    // This fails if the file was replaced since the scan, whose result then does not apply.
    if file.is_verified().await? {
        return Ok(Verdict::Verified);
    }
    let own = tally.member(cluster.node).filter(|own| own.digest.is_ok());
    let (Some(own), Some(reference)) = (own, tally.reference()) else {
        return Ok(Verdict::Inconclusive);
    };
    let differing = &comparison.differing;
    if let Some(copy) = differing.iter().find(|copy| copy.node == own.name) {
        let mut description = comparison.describe(copy);
        if !comparison.has_majority() {
            description += "; no majority has the same data, so this copy may be the right one";
        }
        return Ok(Verdict::Differs(description));
    }
    let origin = reference.origin.clone();
    let origin = origin.unwrap_or_else(|| reference.total());
    file.rewrite(Rewrite::SetOrigin(origin)).await?;
    let position = marker.position;
    tracing::info!(position, "verified this node's copy of the database");
    Ok(Verdict::Verified)
}
