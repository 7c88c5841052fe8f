//! A cluster begins anew when most of its disks are lost: one node forms it alone, and the others join again.
//!
//! The folder notes first what is to be done, so that it is done to its end after a crash too. The database decides: it
//! takes the new identity only where the old one stands, so that of several nodes that begin anew one does, and in the
//! same moment it notes every other node as removed. One of those that lives after all finds that there, and is out.
//!
//! Where every disk is lost, a node without one does the same, with an empty log: by itself once all that were in the
//! cluster have been removed (each one's name has come back on an empty disk), for the database refuses whoever turns up
//! with an old disk after that; and else when an operator says so.

use std::time::Duration;

use cluster::links::ConnectError;
use cluster::{Disk, NodeAddress, NodeId};
use meerkat_storage::{ClusterRow, NodeRow, NodeState, Store, StoreError};

use super::cluster_directory::{ClusterFolder, JoinState, NodeFile};
use super::opening::{is_answered, random_identity};
use super::plan::Role;
use super::{ActError, ClusterMode, ClusterNode, JoinProgress, Membership, OpenError, Plan};

/// How long a node that was removed may take to learn it, for which it looks at the database every few seconds.
const LEARNED: Duration = Duration::from_secs(10);
/// How long a node that may have its disk has to answer.
const PROBE: Duration = Duration::from_secs(3);

type Done = Result<String, ActError>;

impl Membership {
    /// Notes that this node is to begin the cluster anew, for the process to do it when it starts once more.
    /// `led`: a node that hears a leader.
    pub async fn force_new_cluster(&self, force: bool, led: Option<&str>) -> Done {
        let inner = match &self.kind {
            ClusterMode::In(inner) => inner,
            ClusterMode::Alone => {
                return Err(ActError::Refused(format!(
                    "{} is a single node, in no cluster",
                    self.name
                )));
            }
            ClusterMode::Out(out) => return Err(ActError::Refused(out.why.clone())),
        };
        if let JoinProgress::Out(why) | JoinProgress::Refused(why) | JoinProgress::Dead(why) =
            &*inner.standing.borrow()
        {
            return Err(ActError::Refused(why.clone()));
        }
        let status = inner.member.status();
        let leads = status
            .leader
            .map(|leader| super::status_report::name_of(&status, leader));
        if status.has_quorum {
            let leader = leads.unwrap_or_default();
            return Err(ActError::Refused(format!(
                "a majority of the nodes is there, and {leader} leads: nothing is to be begun anew; `meerkatctl cluster \
                 remove` takes out nodes that will not come back"
            )));
        }
        if let Some(led) = led {
            return Err(ActError::Refused(format!(
                "{led} hears a leader: the cluster lives, and this node is cut off from it"
            )));
        }
        if inner.has_log().await {
            record_forced_cluster(&inner.place, self.name.as_str(), &*inner.store, force).await?;
        } else {
            inner.replace_cluster_by_order(force).await?;
        }
        Ok(format!(
            "{} begins the cluster anew, alone: it starts once more for that",
            self.name
        ))
    }
}

impl ClusterNode {
    async fn has_log(&self) -> bool {
        let member = self.member.clone();
        self.thread
            .run(async move { member.is_in_cluster().await })
            .await
            != Some(false)
    }

    /// Whether the cluster is still the one of this identity.
    pub(super) async fn is_current_cluster(&self, identity: &str) -> Result<bool, StoreError> {
        Ok(self
            .store
            .cluster()
            .await?
            .is_some_and(|row| row.identity == identity))
    }

    /// Whether this node was taken in, and the cluster begun anew before that was noted.
    pub(super) async fn has_log_of_another(&self, identity: &str) -> Result<bool, StoreError> {
        let marker = self
            .place
            .read()
            .map_err(|error| StoreError::Unavailable(error.to_string()))?;
        Ok(marker.is_some_and(|marker| marker.identity != identity) && self.has_log().await)
    }

    /// Begins the cluster anew where nobody is left who was in it.
    pub(super) async fn replace_abandoned_cluster(
        &self,
        cluster: &ClusterRow,
    ) -> Result<(), StoreError> {
        // As at the first time, one that is to join another does not begin.
        if matches!(self.part.role, Role::Joins(_)) || !self.is_deserted(cluster).await? {
            return Ok(());
        }
        tracing::warn!(
            "every node that was in the cluster has lost its disk: this one is about to begin it anew"
        );
        tokio::time::sleep(LEARNED).await;
        if self.is_deserted(cluster).await? {
            self.replace_cluster_identity(&cluster.identity).await?;
        }
        Ok(())
    }

    async fn is_deserted(&self, cluster: &ClusterRow) -> Result<bool, StoreError> {
        // The node that begins a cluster is recorded as a member a moment later.
        let is_gone = |row: &NodeRow| match row.state {
            NodeState::Member => false,
            NodeState::Joining => row.id != cluster.begun_by,
            NodeState::Removed => true,
        };
        Ok(self.store.nodes().await?.iter().all(is_gone))
    }

    /// The same by an operator's word, where members are noted that will not come back.
    async fn replace_cluster_by_order(&self, force: bool) -> Result<(), ActError> {
        let unavailable = |error: StoreError| ActError::Unavailable(error.to_string());
        let Some(cluster) = self.store.cluster().await.map_err(unavailable)? else {
            return Err(ActError::Refused(
                "there is no cluster yet: its primary node begins it".to_owned(),
            ));
        };
        let rows = self.store.nodes().await.map_err(unavailable)?;
        let is_other = |row: &&NodeRow| row.id != self.id.0 && row.state == NodeState::Member;
        let others: Vec<&NodeRow> = rows.iter().filter(is_other).collect();
        for other in &others {
            let is_there = match self.links.probe(&other.address, PROBE).await {
                Ok(met) => met.id == Some(NodeId(other.id)),
                Err(error) => matches!(error, ConnectError::Refused(_)),
            };
            if is_there {
                return Err(ActError::Refused(format!(
                    "{} answers, and has its disk: it is there that the cluster could be begun anew",
                    other.name
                )));
            }
        }
        if !force {
            return Err(would_remove(self.name.as_str(), &self.place, &others));
        }
        match self
            .replace_cluster_identity(&cluster.identity)
            .await
            .map_err(unavailable)?
        {
            true => Ok(()),
            false => Err(ActError::Refused(
                "another node has begun the cluster anew: this one joins it".to_owned(),
            )),
        }
    }

    /// `false`: another one was quicker.
    async fn replace_cluster_identity(&self, was: &str) -> Result<bool, StoreError> {
        let identity = random_identity();
        // Before the row: whose it is must be known to who comes back after a crash.
        self.note(JoinState::Begins, &identity)?;
        self.store
            .force_new_cluster(was, &identity, self.id.0)
            .await
    }
}

/// The same, of a node whose server is stopped, and at once.
pub async fn force_new_cluster(
    plan: &Plan,
    data_dir: &std::path::Path,
    store: &dyn Store,
    force: bool,
) -> Done {
    let name = &plan.name;
    let Some(part) = &plan.part else {
        return Err(ActError::Refused(format!(
            "{name} is a single node, in no cluster"
        )));
    };
    let place = ClusterFolder::of(data_dir);
    let others = store
        .nodes()
        .await
        .map_err(|error| ActError::Unavailable(error.to_string()))?;
    for other in others
        .iter()
        .filter(|row| row.state == NodeState::Member && row.name != name.as_str())
    {
        if is_answered(&other.address).await {
            return Err(ActError::Refused(format!(
                "{} answers at {}, and a stopped server cannot ask it whether it has a leader: start this one and say it \
                 again, or stop that one",
                other.name, other.address
            )));
        }
    }
    record_forced_cluster(&place, name.as_str(), store, force).await?;
    finish_forced_cluster(&place, &part.address, store)
        .await
        .map_err(|error| ActError::Unavailable(error.to_string()))?;
    Ok(format!(
        "{name} has begun the cluster anew, alone: start it, and let the others join"
    ))
}

/// Whether it may be, and that it is to be.
async fn record_forced_cluster(
    place: &ClusterFolder,
    name: &str,
    store: &dyn Store,
    force: bool,
) -> Result<(), ActError> {
    let unavailable = |error: String| ActError::Unavailable(error);
    let failed =
        |error: std::io::Error| unavailable(format!("{}: {error}", place.folder().display()));
    let marker = place.read().map_err(failed)?;
    let marker = marker.filter(|marker| marker.state == JoinState::Member && marker.name == name);
    let Some(marker) = marker.filter(|marker| place.log(marker.id).join("raft.redb").exists())
    else {
        return Err(ActError::Refused(format!(
            "{} holds no log of {name}: it is begun anew on a node whose disk is not lost; where there is none, start this \
             server and say it again",
            place.folder().display()
        )));
    };
    let cluster = store
        .cluster()
        .await
        .map_err(|error| unavailable(error.to_string()))?;
    if cluster.is_none_or(|row| row.identity != marker.identity) {
        return Err(ActError::Refused(format!(
            "the database has another cluster than {}, perhaps one that another node has begun anew: `meerkatctl cluster \
             join` on a server that runs, or a start without that folder, makes this one a node of it",
            place.folder().display()
        )));
    }
    let rows = store
        .nodes()
        .await
        .map_err(|error| unavailable(error.to_string()))?;
    if rows
        .iter()
        .any(|row| row.id == marker.id && row.state == NodeState::Removed)
    {
        return Err(ActError::Refused(format!(
            "{name} was removed from the cluster"
        )));
    }
    if !force {
        let is_other = |row: &&NodeRow| row.id != marker.id && row.state == NodeState::Member;
        return Err(would_remove(
            name,
            place,
            &rows.iter().filter(is_other).collect::<Vec<_>>(),
        ));
    }
    place.set_anew(Some(&random_identity())).map_err(failed)
}

/// The warning that an operator reads before it is done.
fn would_remove(name: &str, place: &ClusterFolder, others: &[&NodeRow]) -> ActError {
    let names: Vec<&str> = others.iter().map(|row| row.name.as_str()).collect();
    ActError::Refused(format!(
        "{name} would be the only node of the cluster, and these would be removed for good, to join again with empty \
         disks ({}): {}; accounts and messages are in the database and stay, sessions end; only where their disks are \
         lost, and with --force",
        place.folder().display(),
        if names.is_empty() {
            "nobody".to_owned()
        } else {
            names.join(", ")
        }
    ))
}

/// Does what was noted, if anything was, as far as it is not done: before the log is opened.
pub(super) async fn finish_forced_cluster(
    place: &ClusterFolder,
    address: &str,
    store: &dyn Store,
) -> Result<(), OpenError> {
    let failed = |error: std::io::Error| OpenError::place(place, &error);
    let Some(identity) = place.anew().map_err(failed)? else {
        return Ok(());
    };
    if let Some(marker) = place.read().map_err(failed)?
        && marker.identity != identity
    {
        if !store
            .force_new_cluster(&marker.identity, &identity, marker.id)
            .await?
        {
            tracing::error!("another node has begun the cluster anew: this one does not");
            return place.set_anew(None).map_err(failed);
        }
        let (disk, id) = (Disk::Folder(place.log(marker.id)), NodeId(marker.id));
        let peer = NodeAddress {
            name: marker.name.clone(),
            address: address.to_owned(),
        };
        let begun = cluster::force_new_cluster(disk, id, peer).await;
        if !begun.map_err(|error| OpenError::Cluster(error.to_string()))? {
            let log = place.log(marker.id);
            return Err(OpenError::Cluster(format!(
                "{} holds nothing that the cluster could be begun anew of: remove {}, and join as a new node",
                log.display(),
                place.folder().display()
            )));
        }
        place
            .write(&NodeFile {
                identity,
                ..marker.clone()
            })
            .map_err(failed)?;
        tracing::warn!(
            node = marker.name,
            id = marker.id,
            "this node has begun the cluster anew, alone: all others were removed, and join again as new nodes"
        );
    }
    place.set_anew(None).map_err(failed)
}
