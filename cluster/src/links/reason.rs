//! Why a link is not made, in a byte for the peer and in words for people.

use std::fmt;

/// Why a node was refused, here or there. Its byte is for ever.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Reason {
    /// The two do not have the same cookie.
    OtherCookie,
    /// It belongs to another cluster.
    OtherCluster,
    /// Its node id is that of a node of another name.
    TakenId,
    /// One of the two writes in its cluster's version, and the other one does not read that.
    NoCommonVersion,
    /// It was removed from the cluster.
    Removed,
    /// Its address is public, and the cookie is one that everybody knows.
    NotPrivate,
    /// What it said cannot be read.
    Malformed,
    /// It is only starting, or stopping: to be tried again.
    NotReady,
    /// The node that answers at the address is not the one that was called.
    OtherNode,
    /// Its certificate is not from our certificate authority, or ours not from its.
    OtherAuthority,
    /// Its certificate is for another node.
    OtherName,
}

const BYTES: [(Reason, u8); 11] = [
    (Reason::OtherCookie, 1),
    (Reason::OtherCluster, 2),
    (Reason::TakenId, 3),
    (Reason::NoCommonVersion, 4),
    (Reason::Removed, 5),
    (Reason::NotPrivate, 6),
    (Reason::Malformed, 7),
    (Reason::NotReady, 8),
    (Reason::OtherNode, 9),
    (Reason::OtherAuthority, 10),
    (Reason::OtherName, 11),
];

impl Reason {
    pub(super) fn byte(self) -> u8 {
        BYTES
            .iter()
            .find(|(reason, _)| *reason == self)
            .map_or(0, |(_, byte)| *byte)
    }

    /// A reason that a later version has is read as the vaguest of ours.
    pub(super) fn of_byte(byte: u8) -> Reason {
        BYTES
            .iter()
            .find(|(_, of)| *of == byte)
            .map_or(Reason::NotReady, |(reason, _)| *reason)
    }

    /// Said before the peer could know who speaks: it is believed as far as it goes.
    pub(super) fn needs_no_proof(self) -> bool {
        matches!(
            self,
            Reason::OtherCookie | Reason::NotPrivate | Reason::Malformed
        )
    }

    /// What the operator is to look at.
    pub fn check(self) -> &'static str {
        match self {
            Reason::OtherCookie => "cluster.cookie must be the same on all nodes",
            Reason::OtherCluster => {
                "the two have different databases or data folders; look at storage.postgres.url"
            }
            Reason::TakenId => "two data folders claim the same node id; was one copied?",
            Reason::NoCommonVersion => {
                "start the newer release on the node that is refused; `meerkatctl cluster status` on the others shows \
                 the cluster's version"
            }
            Reason::Removed => "to let it in again, empty its DATA/cluster folder",
            Reason::NotPrivate => "set a cluster.cookie of your own",
            Reason::Malformed => "cluster.seeds must name cluster ports",
            Reason::NotReady => "nothing: it is tried again",
            Reason::OtherNode => "cluster.node and the addresses of nodes",
            Reason::OtherAuthority => "cluster.ca, cluster.certificate and clocks",
            Reason::OtherName => "the names in cluster.certificate, against cluster.node",
        }
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Reason::OtherCookie => "the cookies differ",
            Reason::OtherCluster => "it belongs to another cluster",
            Reason::TakenId => "the node id belongs to a node of another name",
            Reason::NoCommonVersion => {
                "the cluster's version has risen, and the older of the two servers does not read it"
            }
            Reason::Removed => "it was removed from the cluster",
            Reason::NotPrivate => "a public address, while the cookie is the well-known one",
            Reason::Malformed => "what it says cannot be read",
            Reason::NotReady => "it is not ready yet",
            Reason::OtherNode => "another node answers at this address",
            Reason::OtherAuthority => "the certificate is not from the cluster's authority",
            Reason::OtherName => "the certificate is for another node",
        })
    }
}

/// Why the links cannot start.
#[derive(Debug)]
pub enum LinksError {
    /// The port is taken, or the address is not this machine's.
    Listen(std::io::Error),
    /// The cookie is empty.
    NoCookie,
    /// The authority, the certificate or the key cannot be used.
    Certificate(String),
    /// The node's name is empty, too long, or has characters that no name has.
    Name,
}

impl fmt::Display for LinksError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LinksError::Listen(error) => write!(f, "the cluster port cannot be opened: {error}"),
            LinksError::NoCookie => f.write_str("the cluster's cookie is empty"),
            LinksError::Certificate(why) => {
                write!(f, "the cluster's certificate cannot be used: {why}")
            }
            LinksError::Name => {
                f.write_str("the node's name must have 1 to 255 printable characters")
            }
        }
    }
}

impl std::error::Error for LinksError {}

/// Why there is no link.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConnectError {
    /// One of the two does not want the other. It will not change by itself, but for `NotReady`.
    Refused(Reason),
    /// Nobody answers, or not in time, or not as a node does.
    Unreachable(String),
}

impl fmt::Display for ConnectError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ConnectError::Refused(reason) => write!(f, "refused: {reason}"),
            ConnectError::Unreachable(why) => write!(f, "unreachable: {why}"),
        }
    }
}

impl std::error::Error for ConnectError {}

impl From<std::io::Error> for ConnectError {
    fn from(error: std::io::Error) -> ConnectError {
        match super::tls::refusal(&error) {
            Some(reason) => ConnectError::Refused(reason),
            None => ConnectError::Unreachable(error.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_reason_comes_back_from_its_byte() {
        for (reason, byte) in BYTES {
            assert_eq!((reason.byte(), Reason::of_byte(byte)), (byte, reason));
        }
        assert_eq!(Reason::of_byte(200), Reason::NotReady);
    }
}
