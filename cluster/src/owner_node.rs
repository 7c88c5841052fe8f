//! Assigns each account's single-node tasks to an owner node. Rendezvous hashing ensures that
//! adding or removing a node moves only the accounts that this node gains or loses.

use std::sync::LazyLock;

use xmpp_core::{BareJid, Jid};

use crate::NodeId;

/// The domain of claims: session table entries that assign a task to exactly one node. It never
/// resolves in DNS (RFC 6761 section 6.4).
pub const RESERVED_DOMAIN: &str = "meerkat.invalid";

/// The bare JID of owner node candidates. A node is a candidate while it claims a resource of this
/// JID, from its start until it is drained.
pub static CANDIDATES: LazyLock<BareJid> = LazyLock::new(|| {
    BareJid::new(Some("candidates"), RESERVED_DOMAIN).expect("a constant address")
});

/// Returns whether `jid` belongs to a claim, that is, whether its domain is [`RESERVED_DOMAIN`].
pub fn is_claim(jid: &Jid) -> bool {
    jid.domain() == RESERVED_DOMAIN
}

pub fn owner_node(nodes: &[NodeId], account: &BareJid) -> Option<NodeId> {
    nodes
        .iter()
        .copied()
        .max_by_key(|node| (rendezvous(account.as_str(), node.0.into()), *node))
}

/// Returns the rendezvous hash weight of a candidate for a key. The candidate with the highest
/// weight owns the key.
pub fn rendezvous(key: &str, candidate: u64) -> u64 {
    mix(hash(key.as_bytes()) ^ mix(candidate))
}

/// FNV-1a. The result must be identical on every node and in every future release.
fn hash(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0xcbf2_9ce4_8422_2325, |hash, byte| {
        (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3)
    })
}

/// The SplitMix64 finalizer.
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
    fn accounts_are_balanced_and_removing_a_node_moves_only_its_accounts() {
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
