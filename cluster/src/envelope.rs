//! The envelope of requests and replies between nodes: Raft RPCs, and requests to the leader.
//!
//! ```text
//! version | kind | ...
//! request: R + Raft RPC   P + batch   J + node, name, address   L + node (leave)   T + node (lead)
//!          V + version (raise the cluster version; since version 2)
//!          S + record   I (read index; both since version 4)
//! reply:   R + Raft RPC   Y (done)    N + leader, if known   T (retry)   X (sender was removed)
//!          I + index
//! ```

use bytes::Bytes;

use crate::wire::{Malformed, Reader, put_bytes, put_number, put_option, put_text};
use crate::{NodeAddress, NodeId};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum LeaderRequest {
    /// Append this batch to the log.
    Propose(Bytes),
    /// Add the node as a learner.
    Join { node: NodeId, peer: NodeAddress },
    /// Remove the node from the cluster.
    Remove { node: NodeId },
    /// Transfer leadership to the node.
    Lead { node: NodeId },
    /// Raise the cluster version. Sent only to a leader that supports version 2.
    Upgrade { version: u8 },
    /// Append this record to the log.
    Append(Bytes),
    /// Return the index up to which a node must apply the log before a linearizable read.
    ReadIndex,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum LeaderReply {
    Done,
    /// This node is not the leader. Names the leader, if known.
    NotLeader(Option<NodeId>),
    /// The outcome is unknown; retry later.
    RetryLater,
    /// The sender was removed from the cluster. Any node that has applied the removal may send this
    /// reply.
    Removed,
    /// The reply to `ReadIndex`.
    Index(u64),
}

pub(crate) enum IncomingRequest {
    /// A Raft RPC. The reader is positioned at its start.
    Raft(Reader),
    Leader(LeaderRequest),
}

pub(crate) fn encode_raft(version: u8, put: impl FnOnce(&mut Vec<u8>)) -> Bytes {
    let mut out = vec![version, b'R'];
    put(&mut out);
    out.into()
}

pub(crate) fn read_raft<T>(
    bytes: Bytes,
    read: impl FnOnce(&mut Reader) -> Result<T, Malformed>,
) -> Result<T, Malformed> {
    let mut reader = Reader::versioned(bytes)?;
    if reader.byte()? != b'R' {
        return Err(Malformed);
    }
    let value = read(&mut reader)?;
    reader.end()?;
    Ok(value)
}

pub(crate) fn read_request(bytes: Bytes) -> Result<IncomingRequest, Malformed> {
    let mut reader = Reader::versioned(bytes)?;
    let request = match reader.byte()? {
        b'R' => return Ok(IncomingRequest::Raft(reader)),
        b'P' => LeaderRequest::Propose(reader.bytes()?),
        b'J' => {
            let node = NodeId(reader.small()?);
            LeaderRequest::Join {
                node,
                peer: NodeAddress {
                    name: reader.text()?,
                    address: reader.text()?,
                },
            }
        }
        b'L' => LeaderRequest::Remove {
            node: NodeId(reader.small()?),
        },
        b'T' => LeaderRequest::Lead {
            node: NodeId(reader.small()?),
        },
        b'V' => LeaderRequest::Upgrade {
            version: reader.byte()?,
        },
        b'S' => LeaderRequest::Append(reader.bytes()?),
        b'I' => LeaderRequest::ReadIndex,
        _ => return Err(Malformed),
    };
    reader.end()?;
    Ok(IncomingRequest::Leader(request))
}

impl LeaderRequest {
    /// Encodes the request in the cluster version, or in the version that introduced the request if
    /// that is newer.
    pub fn encode(&self, version: u8) -> Bytes {
        let since = match self {
            LeaderRequest::Upgrade { .. } => 2,
            LeaderRequest::Append(_) | LeaderRequest::ReadIndex => 4,
            _ => 1,
        };
        let mut out = vec![version.max(since)];
        match self {
            LeaderRequest::Propose(batch) => {
                out.push(b'P');
                put_bytes(&mut out, batch);
            }
            LeaderRequest::Join { node, peer } => {
                out.push(b'J');
                put_number(&mut out, u64::from(node.0));
                put_text(&mut out, &peer.name);
                put_text(&mut out, &peer.address);
            }
            LeaderRequest::Remove { node } => {
                out.push(b'L');
                put_number(&mut out, u64::from(node.0));
            }
            LeaderRequest::Lead { node } => {
                out.push(b'T');
                put_number(&mut out, u64::from(node.0));
            }
            LeaderRequest::Upgrade { version } => out.extend([b'V', *version]),
            LeaderRequest::Append(record) => {
                out.push(b'S');
                put_bytes(&mut out, record);
            }
            LeaderRequest::ReadIndex => out.push(b'I'),
        }
        out.into()
    }
}

impl LeaderReply {
    pub fn encode(self, version: u8) -> Bytes {
        let mut out = vec![version];
        match self {
            LeaderReply::Done => out.push(b'Y'),
            LeaderReply::NotLeader(leader) => {
                out.push(b'N');
                put_option(&mut out, leader, |out, leader| {
                    put_number(out, u64::from(leader.0))
                });
            }
            LeaderReply::RetryLater => out.push(b'T'),
            LeaderReply::Removed => out.push(b'X'),
            LeaderReply::Index(index) => {
                out.push(b'I');
                put_number(&mut out, index);
            }
        }
        out.into()
    }

    pub fn decode(bytes: Bytes) -> Result<LeaderReply, Malformed> {
        let mut reader = Reader::versioned(bytes)?;
        let reply = match reader.byte()? {
            b'Y' => LeaderReply::Done,
            b'N' => LeaderReply::NotLeader(reader.option(Reader::small)?.map(NodeId)),
            b'T' => LeaderReply::RetryLater,
            b'X' => LeaderReply::Removed,
            b'I' => LeaderReply::Index(reader.number()?),
            _ => return Err(Malformed),
        };
        reader.end()?;
        Ok(reply)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::READS;

    /// These bytes must never change: version 1 nodes send them.
    #[test]
    fn version_1_envelopes_keep_their_encoding() {
        let peer = NodeAddress {
            name: "meerkat@a".into(),
            address: "a:4369".into(),
        };
        let requests: [(LeaderRequest, &[u8]); 4] = [
            (
                LeaderRequest::Propose(Bytes::from_static(b"batch")),
                b"\x01P\x05batch",
            ),
            (
                LeaderRequest::Join {
                    node: NodeId(4),
                    peer,
                },
                b"\x01J\x04\x09meerkat@a\x06a:4369",
            ),
            (
                LeaderRequest::Remove { node: NodeId(300) },
                b"\x01L\xac\x02",
            ),
            (LeaderRequest::Lead { node: NodeId(2) }, b"\x01T\x02"),
        ];
        for (request, stored) in requests {
            assert_eq!(request.encode(1), stored);
            let Ok(IncomingRequest::Leader(read)) = read_request(Bytes::from_static(stored)) else {
                panic!("{request:?}")
            };
            assert_eq!(read, request);
        }
        let replies: [(LeaderReply, &[u8]); 5] = [
            (LeaderReply::Done, b"\x01Y"),
            (LeaderReply::NotLeader(None), b"\x01N\0"),
            (LeaderReply::NotLeader(Some(NodeId(3))), b"\x01N\x01\x03"),
            (LeaderReply::RetryLater, b"\x01T"),
            (LeaderReply::Removed, b"\x01X"),
        ];
        for (reply, stored) in replies {
            assert_eq!(reply.encode(1), stored);
            assert_eq!(LeaderReply::decode(Bytes::from_static(stored)), Ok(reply));
        }
        assert_eq!(encode_raft(1, |out| out.push(b'?')), &b"\x01R?"[..]);
        let future_version = [READS + 1, b'P', 0];
        assert!(
            read_request(Bytes::copy_from_slice(&future_version)).is_err(),
            "a future version is rejected"
        );
    }

    /// These bytes must never change: version 2 nodes send them.
    #[test]
    fn version_2_request_keeps_its_encoding() {
        let request = LeaderRequest::Upgrade { version: 3 };
        assert_eq!(
            request.encode(1),
            &b"\x02V\x03"[..],
            "encoded as version 2 even in a version 1 cluster"
        );
        let read = read_request(Bytes::from_static(b"\x02V\x03"));
        assert!(matches!(read, Ok(IncomingRequest::Leader(read)) if read == request));
    }

    /// These bytes must never change: version 4 nodes send them.
    #[test]
    fn version_4_envelopes_keep_their_encoding() {
        let requests: [(LeaderRequest, &[u8]); 2] = [
            (
                LeaderRequest::Append(Bytes::from_static(b"record")),
                b"\x04S\x06record",
            ),
            (LeaderRequest::ReadIndex, b"\x04I"),
        ];
        for (request, stored) in requests {
            assert_eq!(request.encode(1), stored);
            let read = read_request(Bytes::from_static(stored));
            assert!(matches!(read, Ok(IncomingRequest::Leader(read)) if read == request));
        }
        let stored = Bytes::from_static(b"\x04I\xac\x02");
        assert_eq!(LeaderReply::Index(300).encode(4), stored);
        assert_eq!(LeaderReply::decode(stored), Ok(LeaderReply::Index(300)));
    }
}
