//! Which node does what one node is to do for an account: rendezvous hashing, so that a node's coming
//! or going moves only what it takes or leaves.

use std::sync::LazyLock;

use xmpp_core::{BareJid, Jid};

use crate::NodeId;

/// The domain of claims: entries of the session table by which one node, and no other, has a task. No DNS has it
/// (RFC 6761 section 6.4).
pub const RESERVED_DOMAIN: &str = "meerkat.invalid";

/// A node is a candidate for owner node while it claims a resource of this address: from its start until it drains.
pub static CANDIDATES: LazyLock<BareJid> = LazyLock::new(|| {
    BareJid::new(Some("candidates"), RESERVED_DOMAIN).expect("a constant address")
});

pub fn is_claim(jid: &Jid) -> bool {
    jid.domain() == RESERVED_DOMAIN
}

pub fn owner_node(nodes: &[NodeId], account: &BareJid) -> Option<NodeId> {
    nodes
        .iter()
        .copied()
        .max_by_key(|node| (rendezvous(account.as_str(), node.0.into()), *node))
}

/// The weight of a candidate for a key. The heaviest has the key.
pub fn rendezvous(key: &str, candidate: u64) -> u64 {
    mix(hash(key.as_bytes()) ^ mix(candidate))
}

/// FNV-1a: every node must come to the same number, now and with later versions.
fn hash(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0xcbf2_9ce4_8422_2325, |hash, byte| {
        (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3)
    })
}

/// The finish of SplitMix64.
fn mix(mut z: u64) -> u64 {
    z = z.wrapping_add(0x9e37_79b9_7f4a_7c15);
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_that_goes_moves_only_what_it_owned_and_all_have_their_share() {
        let nodes: Vec<NodeId> = (1..=5).map(NodeId).collect();
        let mut shares = [0; 6];
        for number in 0..5_000 {
            let account = BareJid::parse(&format!("user{number}@example.com")).expect("an address");
            let of_five = owner_node(&nodes, &account).expect("five nodes");
            let of_four = owner_node(&nodes[..4], &account).expect("four nodes");
            assert!(of_five == of_four || of_five == NodeId(5), "{account}");
            shares[of_five.0 as usize] += 1;
        }
        assert!(
            shares[1..].iter().all(|share| (850..1150).contains(share)),
            "{shares:?}"
        );
        assert_eq!(
            owner_node(&[], &BareJid::parse("a@b").expect("an address")),
            None
        );
    }
}
