//! Which node this is: what its data folder says, against what the database says.

use meerkat_storage::{ClusterRow, NodeRow, NodeState};

use super::cluster_directory::{JoinState, NodeFile};

#[derive(Debug, PartialEq, Eq)]
pub enum NodeIdentity {
    /// It has to draw an id. What it was before, under another name or with a log that is lost, is to be removed.
    New { before: Option<u32> },
    /// It is the node that it was.
    Known(NodeFile),
    /// It was taken out of the cluster while it was away.
    Removed(u32),
    /// Its data folder is of another cluster than the database.
    OtherCluster,
}

/// `has_log`: whether the log of the marker's node is there, with all that it ever had.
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
    let is_of = |row: &ClusterRow| row.identity == marker.identity;
    let is_row = |row: &&NodeRow| row.id == marker.id && row.name == marker.name;
    let known = |state| {
        nodes
            .iter()
            .find(is_row)
            .is_some_and(|row| row.state == state)
    };
    match (marker.state, cluster) {
        (JoinState::Begins, None) => return NodeIdentity::Known(marker.clone()),
        // Another node was quicker; this one has never been in any.
        (JoinState::Begins, Some(row)) if !is_of(row) => {
            return NodeIdentity::New {
                before: Some(marker.id),
            };
        }
        (_, Some(row)) if is_of(row) => {}
        // The cluster was begun anew by another of its nodes: who was in it was removed, who was not asks again.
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
    // A log that was lost must not be begun anew under the same id: what it had confirmed would be lost with it.
    let is_lost = marker.state == JoinState::Member && !has_log;
    match marker.name != name || is_lost {
        true => NodeIdentity::New {
            before: Some(marker.id),
        },
        false => NodeIdentity::Known(marker.clone()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_data_folder_says_who_it_is_and_the_database_whether_it_still_is() {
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
        let (ours, other) = (row("cafe"), row("beef"));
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

        // It was begun anew by another node.
        assert_eq!(
            decide_identity(Some(&member), true, Some(&other), &removed, "a@b"),
            NodeIdentity::Removed(7)
        );
        let (begins, joins) = (marker(JoinState::Begins), marker(JoinState::Joining));
        let joining = [node(NodeState::Joining)];
        assert_eq!(
            decide_identity(Some(&begins), false, None, &joining, "a@b"),
            NodeIdentity::Known(begins.clone())
        );
        assert_eq!(
            decide_identity(Some(&begins), false, Some(&ours), &joining, "a@b"),
            NodeIdentity::Known(begins.clone())
        );
        assert_eq!(
            decide_identity(Some(&begins), false, Some(&other), &joining, "a@b"),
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
