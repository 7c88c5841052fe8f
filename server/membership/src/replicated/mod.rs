//! Membership in a cluster whose nodes each have a copy of the database.
//!
//! No shared database decides who creates the cluster or assigns ids, so the nodes ask each other.
//! A node starts in this order: data directory, links, id, Raft, copy of the database.
//!
//! * `decision.rs` decides whether this node returns, creates the cluster, enrolls in it or waits.
//!   `local_state.rs` and `survey.rs` supply the facts, and `starting.rs` acts on them.
//! * `standby.rs` runs a node that waits, and `recreating.rs` makes a new cluster from its file.
//! * `summary.rs` compares the data of two nodes.
//! * `enrolling.rs` gets an id from a member.
//! * `greeting.rs` contacts the members that have no link to this node.
//! * `answering.rs` answers both kinds of request, and `calls.rs` carries them.
//! * `stepping_down.rs` transfers leadership away from a node that cannot apply writes.
//!
//! The member that assigns an id may have diverged. A node that has an id, but neither a copy nor a
//! quorum, therefore asks the others whether they know it. If a quorum exists and none does, it
//! restarts and gets another id.
//!
//! Greetings and their responses carry a summary of the file and the log's history, because a node
//! with another history reports wrong removals and positions.

mod answering;
mod calls;
mod decision;
mod enrolling;
mod greeting;
mod local_state;
mod protocol;
pub(crate) mod recreating;
mod standby;
mod starting;
mod stepping_down;
mod summary;
mod survey;

use std::sync::Arc;

use meerkat_backends::Backend;
use meerkat_storage::replica::ReplicaContent;
use meerkat_storage::{Store, StoreError, StoreObserver};

use super::Plan;
pub(super) use starting::open;
pub(super) use survey::Surveyor;

/// Opens the main store: as a replica if the plan has a cluster and the backend is not shared.
///
/// A joining node gets the whole database. With the well-known cookie, a server whose data was
/// created outside a cluster therefore stays standalone.
pub async fn open_store(
    backend: &dyn Backend,
    plan: &Plan,
    observer: Arc<dyn StoreObserver>,
) -> Result<Arc<dyn Store>, StoreError> {
    let Some(part) = plan.cluster.as_ref().filter(|_| backend.can_replicate()) else {
        return backend.open(observer).await;
    };
    let store = backend.open_replica(observer.clone()).await?;
    if let Some(replica) = store.replica()
        && part.is_cookie_well_known
        && starting::may_create_cluster(part)
        && replica.content().await? == ReplicaContent::Standalone
    {
        store.close().await;
        return backend.open(observer).await;
    }
    Ok(store)
}
