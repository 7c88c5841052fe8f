//! Determines this node's identity by comparing its data directory with the database.

use meerkat_storage::{ClusterRow, NodeRow, NodeState};

use super::cluster_directory::{JoinState, NodeFile};

#[derive(Debug, PartialEq, Eq)]
pub enum NodeIdentity {
    /// The node needs a new id. `before` is its previous id, which had another name or lost its
    /// log, and must be removed.
    New { before: Option<u32> },
    /// The node keeps its identity.
    Known(NodeFile),
    /// The node was removed from the cluster while it was down.
    Removed(u32),
    /// The data directory and the database belong to different clusters.
    OtherCluster,
}

/// Decides the node's identity. `has_log` is whether the marker's node still has its complete Raft
/// log.
pub fn decide_identity(
    marker: Option<&NodeFile>,
    has_log: bool,
    cluster: Option<&ClusterRow>,
    nodes: &[NodeRow],
    name: &str,
) -> NodeIdentity {
    let Some(marker) = marker else {
        return NodeIdentity::New { before: None };
    };
    let has_same_identity = |row: &ClusterRow| row.identity == marker.identity;
    let is_row = |row: &&NodeRow| row.id == marker.id && row.name == marker.name;
    let known = |state| {
        nodes
            .iter()
            .find(is_row)
            .is_some_and(|row| row.state == state)
    };
    match (marker.state, cluster) {
        (JoinState::Bootstrapping, None) => return NodeIdentity::Known(marker.clone()),
        // Another node created the cluster first, so this one was never a member.
        (JoinState::Bootstrapping, Some(row)) if !has_same_identity(row) => {
            return NodeIdentity::New {
                before: Some(marker.id),
            };
        }
        (_, Some(row)) if has_same_identity(row) => {}
        // Another node re-created the cluster. Former members were removed, and nodes that were
        // joining start over.
        (JoinState::Member, Some(_)) if known(NodeState::Removed) => {
            return NodeIdentity::Removed(marker.id);
        }
        (JoinState::Joining, Some(_)) if known(NodeState::Joining) => {
            return NodeIdentity::New {
                before: Some(marker.id),
            };
        }
        _ => return NodeIdentity::OtherCluster,
    }
    let row = nodes.iter().find(|row| row.id == marker.id);
    if row.is_none_or(|row| row.state == NodeState::Removed) {
        return NodeIdentity::Removed(marker.id);
    }
    // A lost log must not be re-created under the same id, because the entries that it acknowledged
    // would be lost.
    let is_lost = marker.state == JoinState::Member && !has_log;
    if marker.name != name || is_lost {
        NodeIdentity::New {
            before: Some(marker.id),
        }
    } else {
        NodeIdentity::Known(marker.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn identity_follows_the_data_directory_and_the_database() {
        let marker = |state| NodeFile {
            id: 7,
            name: "a@b".into(),
            identity: "cafe".into(),
            state,
        };
        let row = |identity: &str| ClusterRow {
            identity: identity.into(),
            begun_by: 7,
            begun: 1,
        };
        let node = |state| NodeRow {
            id: 7,
            name: "a@b".into(),
            address: String::new(),
            state,
            changed: 1,
        };
        let ours = row("cafe");
        let other = row("beef");
        let member = marker(JoinState::Member);
        let new = |before| NodeIdentity::New { before };

        assert_eq!(
            decide_identity(None, false, Some(&ours), &[node(NodeState::Member)], "a@b"),
            new(None)
        );
        let known = NodeIdentity::Known(member.clone());
        let members = [node(NodeState::Member)];
        assert_eq!(
            decide_identity(Some(&member), true, Some(&ours), &members, "a@b"),
            known
        );
        assert_eq!(
            decide_identity(Some(&member), false, Some(&ours), &members, "a@b"),
            new(Some(7)),
            "its log is lost"
        );
        assert_eq!(
            decide_identity(Some(&member), true, Some(&ours), &members, "c@d"),
            new(Some(7)),
            "another name"
        );
        assert_eq!(
            decide_identity(Some(&member), true, Some(&other), &members, "a@b"),
            NodeIdentity::OtherCluster
        );
        assert_eq!(
            decide_identity(Some(&member), true, None, &members, "a@b"),
            NodeIdentity::OtherCluster
        );
        let removed = [node(NodeState::Removed)];
        assert_eq!(
            decide_identity(Some(&member), true, Some(&ours), &removed, "a@b"),
            NodeIdentity::Removed(7)
        );
        assert_eq!(
            decide_identity(Some(&member), true, Some(&ours), &[], "a@b"),
            NodeIdentity::Removed(7)
        );

        // Another node re-created the cluster.
        assert_eq!(
            decide_identity(Some(&member), true, Some(&other), &removed, "a@b"),
            NodeIdentity::Removed(7)
        );
        let bootstrapping = marker(JoinState::Bootstrapping);
        let joins = marker(JoinState::Joining);
        let joining = [node(NodeState::Joining)];
        assert_eq!(
            decide_identity(Some(&bootstrapping), false, None, &joining, "a@b"),
            NodeIdentity::Known(bootstrapping.clone())
        );
        assert_eq!(
            decide_identity(Some(&bootstrapping), false, Some(&ours), &joining, "a@b"),
            NodeIdentity::Known(bootstrapping.clone())
        );
        assert_eq!(
            decide_identity(Some(&bootstrapping), false, Some(&other), &joining, "a@b"),
            new(Some(7))
        );
        assert_eq!(
            decide_identity(Some(&joins), false, Some(&ours), &joining, "a@b"),
            NodeIdentity::Known(joins.clone())
        );
        assert_eq!(
            decide_identity(Some(&joins), false, Some(&other), &joining, "a@b"),
            new(Some(7))
        );
        assert_eq!(
            decide_identity(Some(&joins), false, Some(&other), &[], "a@b"),
            NodeIdentity::OtherCluster
        );
    }
}
