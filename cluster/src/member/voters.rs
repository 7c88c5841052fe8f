//! Selects which members are voters.

use std::collections::{BTreeMap, BTreeSet};

use crate::NodeId;

/// A node's health, as seen by the leader.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Health {
    Up,
    /// Unresponsive, but not for long enough to be replaced as a voter.
    Suspect,
    Lost,
}

/// Chooses the voters: one for up to two nodes, three for three or four nodes, and five for more.
/// `pinned` caps that number.
///
/// Current voters are kept unless they are lost. Remaining seats go to nodes that are up, in id
/// order. A lost voter is replaced only if such a node is available.
pub fn choose_voters(
    nodes: &BTreeMap<NodeId, Health>,
    voters: &BTreeSet<NodeId>,
    leader: NodeId,
    pinned: Option<usize>,
) -> BTreeSet<NodeId> {
    let max = pinned.unwrap_or(5);
    let wanted = match nodes.len() {
        0..=2 => 1,
        3..=4 => 3,
        _ => 5,
    };
    let wanted = wanted.min(max);
    let rank = |node: &NodeId, health: Health| match (voters.contains(node), health) {
        // Demoting the leader would force an election.
        _ if *node == leader => 0,
        (true, Health::Up) => 1,
        (true, Health::Suspect) => 2,
        (false, Health::Up) => 3,
        (true, Health::Lost) => 4,
        (false, Health::Suspect | Health::Lost) => 5,
    };
    let mut ranked: Vec<(u8, NodeId)> = nodes
        .iter()
        .map(|(node, health)| (rank(node, *health), *node))
        .collect();
    ranked.sort_unstable();
    let chosen: BTreeSet<NodeId> = ranked.iter().take(wanted).map(|(_, node)| *node).collect();
    // Promoting an unresponsive node would make a quorum harder to reach.
    let is_healthy = |node: &NodeId| voters.contains(node) || nodes.get(node) == Some(&Health::Up);
    if chosen.iter().all(is_healthy) {
        chosen
    } else {
        voters.clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids(ids: &[u32]) -> BTreeSet<NodeId> {
        ids.iter().map(|id| NodeId(*id)).collect()
    }

    fn all_up(count: u32) -> BTreeMap<NodeId, Health> {
        (1..=count).map(|id| (NodeId(id), Health::Up)).collect()
    }

    #[test]
    fn voter_count_grows_from_one_to_three_to_five() {
        let mut voters = ids(&[1]);
        for (count, wanted) in [(1, 1), (2, 1), (3, 3), (4, 3), (5, 5), (6, 5), (9, 5)] {
            voters = choose_voters(&all_up(count), &voters, NodeId(1), None);
            assert_eq!(voters.len(), wanted, "with {count} nodes");
        }
        assert_eq!(choose_voters(&all_up(4), &voters, NodeId(4), None).len(), 3);
        assert_eq!(
            choose_voters(&all_up(2), &ids(&[1, 2]), NodeId(2), None),
            ids(&[2]),
            "the leader stays"
        );
        assert_eq!(
            choose_voters(&all_up(9), &ids(&[1]), NodeId(1), Some(3)).len(),
            3,
            "pinned"
        );
    }

    #[test]
    fn lost_voter_is_replaced_by_a_node_that_is_up() {
        let mut nodes = all_up(7);
        let voters = ids(&[1, 2, 3, 4, 5]);
        nodes.insert(NodeId(3), Health::Suspect);
        assert_eq!(
            choose_voters(&nodes, &voters, NodeId(1), None),
            voters,
            "the voter may still recover"
        );
        nodes.insert(NodeId(3), Health::Lost);
        assert_eq!(
            choose_voters(&nodes, &voters, NodeId(1), None),
            ids(&[1, 2, 4, 5, 6])
        );
        let mut three = all_up(3);
        three.insert(NodeId(2), Health::Lost);
        assert_eq!(
            choose_voters(&three, &ids(&[1, 2, 3]), NodeId(1), None),
            ids(&[1, 2, 3]),
            "no replacement is available"
        );
        assert_eq!(
            choose_voters(&three, &ids(&[1]), NodeId(1), None),
            ids(&[1]),
            "a lost node is not promoted"
        );
    }
}
