//! Reasons why a link cannot be established, as a wire code for the peer and as text for operators.

/// The reason why either side refused a connection. The wire codes must never change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, thiserror::Error)]
pub enum Reason {
    /// The nodes have different cookies.
    #[error("the cookies differ")]
    OtherCookie,
    /// The node belongs to another cluster.
    #[error("the node belongs to another cluster")]
    OtherCluster,
    /// The node's id belongs to a node with a different name.
    #[error("the node id belongs to a node with a different name")]
    TakenId,
    /// One node writes a cluster version that the other does not support.
    #[error("the cluster version was raised, and the older node does not support it")]
    NoCommonVersion,
    /// The peer does not support the oldest version in which this node serves.
    #[error("the other node's release is too old for a rolling upgrade")]
    TooOld,
    /// The peer supports that version, but still serves in an earlier one.
    #[error("the other node runs the previous release, and the upgrade to that is not finished")]
    Unfinished,
    /// The node was removed from the cluster.
    #[error("the node was removed from the cluster")]
    Removed,
    /// The cookie is well-known, and nothing else shows that the node belongs to the cluster.
    #[error(
        "with a default cookie, peers need a secret unless they have a private address and are \
         members, share the PostgreSQL database, resolve as NAME-N, or join before the first account"
    )]
    NeedsSecret,
    /// The node sent a malformed handshake message.
    #[error("malformed handshake message")]
    Malformed,
    /// The node is starting or stopping; retry later.
    #[error("the node is not ready yet")]
    NotReady,
    /// A different node than the intended one listens at the address.
    #[error("a different node listens at this address")]
    OtherNode,
    /// One node's certificate is not trusted by the other node's CA.
    #[error("the certificate is not from the cluster's CA")]
    OtherAuthority,
    /// The node's certificate was issued for another node.
    #[error("the certificate is for another node")]
    OtherName,
}

const WIRE_CODES: [(Reason, u8); 13] = [
    (Reason::OtherCookie, 1),
    (Reason::OtherCluster, 2),
    (Reason::TakenId, 3),
    (Reason::NoCommonVersion, 4),
    (Reason::Removed, 5),
    (Reason::NeedsSecret, 6),
    (Reason::Malformed, 7),
    (Reason::NotReady, 8),
    (Reason::OtherNode, 9),
    (Reason::OtherAuthority, 10),
    (Reason::OtherName, 11),
    (Reason::Unfinished, 12),
    // The peer learns that it must be upgraded.
    (Reason::TooOld, 4),
];

impl Reason {
    pub(super) fn byte(self) -> u8 {
        WIRE_CODES
            .iter()
            .find(|(reason, _)| *reason == self)
            .map_or(0, |(_, byte)| *byte)
    }

    /// Decodes a wire code. An unknown code, from a later version, maps to the least specific
    /// reason.
    pub(super) fn from_byte(byte: u8) -> Reason {
        WIRE_CODES
            .iter()
            .find(|(_, of)| *of == byte)
            .map_or(Reason::NotReady, |(reason, _)| *reason)
    }

    /// Returns whether this refusal is sent before authentication, and must therefore be accepted
    /// without a proof.
    pub(super) fn needs_no_proof(self) -> bool {
        matches!(
            self,
            Reason::OtherCookie | Reason::NeedsSecret | Reason::Malformed
        )
    }

    /// Returns a hint about what the operator should check.
    pub fn check(self) -> &'static str {
        match self {
            Reason::OtherCookie => "cluster.cookie must be the same on all nodes",
            Reason::OtherCluster => {
                "the nodes use different databases or data directories; with PostgreSQL, check storage.postgres.url, \
                 and on SQLite, empty the data directory of the outdated node"
            }
            Reason::TakenId => "two data directories claim the same node id; was one copied?",
            Reason::NoCommonVersion => {
                "start the newer release on the refused node; `meerkatctl cluster status` on the other nodes shows \
                 the cluster version"
            }
            Reason::TooOld => {
                "back up the data, stop all nodes of that release, install the new one on each, and start them"
            }
            Reason::Unfinished => {
                "run `meerkatctl db migrate --finish` on every node, and wait until `meerkatctl cluster status` shows \
                 the raised version; or back up the data, stop all nodes, install the new release, and start them"
            }
            Reason::Removed => "to let the node rejoin, run `meerkatctl cluster join` on it",
            Reason::NeedsSecret => {
                "set CLUSTER_COOKIE (or cluster.cookie) to the same secret on all nodes"
            }
            Reason::Malformed => "cluster.seeds must name cluster ports",
            Reason::NotReady => "nothing: the connection is retried",
            Reason::OtherNode => "cluster.node and the addresses of nodes",
            Reason::OtherAuthority => "cluster.ca, cluster.certificate and clocks",
            Reason::OtherName => "cluster.certificate must name the host in cluster.node",
        }
    }
}

/// The reason why [`Links::start`](super::Links::start) failed.
#[derive(Debug, thiserror::Error)]
pub enum LinksError {
    /// The port is in use, or the address is not local to this machine.
    #[error("failed to open the cluster port: {0}")]
    Listen(std::io::Error),
    /// The cookie is empty.
    #[error("the cluster's cookie is empty")]
    NoCookie,
    /// The CA certificate, the node certificate or the key is invalid.
    #[error("the cluster's certificate cannot be used: {0}")]
    Certificate(String),
    /// The node name is empty or too long, or contains whitespace or control characters.
    #[error("the node's name must have 1 to 255 printable characters")]
    Name,
}

/// The reason why a connection attempt failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ConnectError {
    /// One node rejected the other. Except for [`Reason::NotReady`], retrying will not help until
    /// the cause is fixed.
    #[error("refused: {0}")]
    Refused(Reason),
    /// The connection failed or timed out, or the peer is not a cluster node.
    #[error("unreachable: {0}")]
    Unreachable(String),
}

impl From<std::io::Error> for ConnectError {
    fn from(error: std::io::Error) -> ConnectError {
        match super::tls::refusal_reason(&error) {
            Some(reason) => ConnectError::Refused(reason),
            None => ConnectError::Unreachable(error.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_reason_round_trips_through_its_wire_code() {
        for (reason, byte) in WIRE_CODES.into_iter().filter(|it| it.0 != Reason::TooOld) {
            assert_eq!((reason.byte(), Reason::from_byte(byte)), (byte, reason));
        }
        assert_eq!(Reason::from_byte(200), Reason::NotReady);
    }
}
