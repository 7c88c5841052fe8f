//! Decides when a follower's request for a read index makes a round of heartbeats unnecessary.
//!
//! A later leader commits nothing before a quorum has an entry of its own. If this leader and the
//! follower form a quorum, and neither had such an entry after the read began, no later leader had
//! committed anything by then. This depends on no clock.

use std::collections::BTreeSet;

use crate::NodeId;

/// A leader's term and node. openraft allows several leaders in a term, and orders them by node.
pub(crate) type Leadership = (u64, u64);

/// Returns whether a follower whose last entry is from `last_leader` confirms the leader `own`.
/// `voters` has two sets during a joint consensus.
pub(super) fn confirms(
    follower: NodeId,
    last_leader: Leadership,
    own: Leadership,
    voters: &[BTreeSet<u64>],
) -> bool {
    let pair = BTreeSet::from([own.1, u64::from(follower.0)]);
    last_leader <= own
        && matches!(voters, [voters] if 2 * voters.intersection(&pair).count() > voters.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_voter_that_completes_a_quorum_and_knows_no_later_leader_confirms() {
        let second_confirms = |last_leader, voters: &[&[u64]]| {
            let sets = voters.iter().map(|set| set.iter().copied().collect());
            confirms(NodeId(2), last_leader, (7, 1), &Vec::from_iter(sets))
        };
        assert!(second_confirms((7, 1), &[&[1, 2, 3]]));
        assert!(second_confirms((6, 3), &[&[1, 2, 3]]));
        assert!(second_confirms((7, 1), &[&[1]]));

        assert!(!second_confirms((8, 3), &[&[1, 2, 3]]));
        assert!(!second_confirms((7, 3), &[&[1, 2, 3]]));
        assert!(!second_confirms((7, 1), &[&[1, 3, 4]]));
        assert!(!second_confirms((7, 1), &[&[2, 3, 4]]));
        assert!(!second_confirms((7, 1), &[&[1, 2, 3, 4]]));
        assert!(!second_confirms((7, 1), &[&[1, 2, 3], &[3, 4, 5]]));
    }
}
