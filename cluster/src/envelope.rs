//! The envelope of requests and replies between nodes: Raft RPCs, and requests to the leader.
//!
//! ```text
//! version | kind | ...
//! request: R + Raft RPC   P + batch   J + node, name, address   L + node (leave)   T + node (lead)
//!          V + version (raise the cluster version)   S + record   I (read index)   E (end of the log)
//!          C + has store, is draining, lag, exclusion, silent nodes, closed nodes
//! reply:   R + Raft RPC   Y (done)    N + leader, if known   T (retry)   X (sender was removed)
//!          I + index       C + exclusion, committed index
//! ```

use bytes::Bytes;

use crate::wire::{Malformed, Reader, put_bytes, put_number, put_option, put_text};
use crate::{Exclusion, NodeAddress, NodeId};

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
    /// Raise the cluster version.
    Upgrade { version: u8 },
    /// Append this record to the log.
    Append(Bytes),
    /// Return the index up to which a node must apply the log before a linearizable read.
    ReadIndex,
    /// Take note of the sender's condition, and decide whether it may serve clients.
    Report(Report),
    /// Like `ReadIndex`, but includes the entries that are not committed yet.
    EndIndex,
}

/// A node's condition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Report {
    pub has_store: bool,
    pub is_draining: bool,
    pub lag: LagLevel,
    /// The last decision that the node has received.
    pub exclusion: Option<Exclusion>,
    /// The members whose links for peer messages are silent.
    pub silent: Vec<NodeId>,
    /// The members that have closed or refused the node's connection.
    pub closed: Vec<NodeId>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum LagLevel {
    Current,
    /// The node still serves its own clients, but should take no further ones.
    Strained,
    Lagging,
    /// The node was lagging a moment ago. That prolongs an exclusion, but does not start one.
    Recovering,
}

/// A value is encoded as its position in one of these lists.
const LAG_LEVELS: [LagLevel; 4] = [
    LagLevel::Current,
    LagLevel::Strained,
    LagLevel::Lagging,
    LagLevel::Recovering,
];
const EXCLUSIONS: [Option<Exclusion>; 4] = [
    None,
    Some(Exclusion::Links),
    Some(Exclusion::Lag),
    Some(Exclusion::Store),
];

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
    /// The reply to `Report`.
    Decision {
        exclusion: Option<Exclusion>,
        committed: u64,
    },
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
        b'E' => LeaderRequest::EndIndex,
        b'C' => LeaderRequest::Report(Report {
            has_store: reader.flag()?,
            is_draining: reader.flag()?,
            lag: read_listed(&mut reader, &LAG_LEVELS)?,
            exclusion: read_listed(&mut reader, &EXCLUSIONS)?,
            silent: read_nodes(&mut reader)?,
            closed: read_nodes(&mut reader)?,
        }),
        _ => return Err(Malformed),
    };
    reader.end()?;
    Ok(IncomingRequest::Leader(request))
}

impl LeaderRequest {
    /// Encodes the request in the cluster version.
    pub fn encode(&self, version: u8) -> Bytes {
        let mut out = vec![version];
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
            LeaderRequest::EndIndex => out.push(b'E'),
            LeaderRequest::Report(report) => {
                out.extend([b'C', report.has_store.into(), report.is_draining.into()]);
                put_listed(&mut out, report.lag, &LAG_LEVELS);
                put_listed(&mut out, report.exclusion, &EXCLUSIONS);
                put_nodes(&mut out, &report.silent);
                put_nodes(&mut out, &report.closed);
            }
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
            LeaderReply::Decision {
                exclusion,
                committed,
            } => {
                out.push(b'C');
                put_listed(&mut out, exclusion, &EXCLUSIONS);
                put_number(&mut out, committed);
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
            b'C' => LeaderReply::Decision {
                exclusion: read_listed(&mut reader, &EXCLUSIONS)?,
                committed: reader.number()?,
            },
            _ => return Err(Malformed),
        };
        reader.end()?;
        Ok(reply)
    }
}

fn put_listed<T: PartialEq>(out: &mut Vec<u8>, value: T, list: &[T]) {
    let position = list.iter().position(|listed| *listed == value);
    out.push(position.expect("the list has every value") as u8);
}

fn read_listed<T: Copy>(reader: &mut Reader, list: &[T]) -> Result<T, Malformed> {
    let position = usize::from(reader.byte()?);
    list.get(position).copied().ok_or(Malformed)
}

fn put_nodes(out: &mut Vec<u8>, nodes: &[NodeId]) {
    put_number(out, nodes.len() as u64);
    for node in nodes {
        put_number(out, u64::from(node.0));
    }
}

fn read_nodes(reader: &mut Reader) -> Result<Vec<NodeId>, Malformed> {
    let nodes = 0..reader.count()?;
    nodes.map(|_| reader.small().map(NodeId)).collect()
}

#[cfg(test)]
mod tests {

    use super::*;
    use crate::wire::READS;

    /// These bytes must never change: the previous release sends them.
    #[test]
    fn envelopes_keep_their_encoding() {
        let peer = NodeAddress {
            name: "meerkat@a".into(),
            address: "a:4369".into(),
        };
        let requests: [(LeaderRequest, &[u8]); 7] = [
            (
                LeaderRequest::Propose(Bytes::from_static(b"batch")),
                b"\x07P\x05batch",
            ),
            (
                LeaderRequest::Join {
                    node: NodeId(4),
                    peer,
                },
                b"\x07J\x04\x09meerkat@a\x06a:4369",
            ),
            (
                LeaderRequest::Remove { node: NodeId(300) },
                b"\x07L\xac\x02",
            ),
            (LeaderRequest::Lead { node: NodeId(2) }, b"\x07T\x02"),
            (LeaderRequest::Upgrade { version: 8 }, b"\x07V\x08"),
            (
                LeaderRequest::Append(Bytes::from_static(b"record")),
                b"\x07S\x06record",
            ),
            (LeaderRequest::ReadIndex, b"\x07I"),
        ];
        for (request, stored) in requests {
            assert_eq!(request.encode(7), stored);
            let Ok(IncomingRequest::Leader(read)) = read_request(Bytes::from_static(stored)) else {
                panic!("{request:?}")
            };
            assert_eq!(read, request);
        }
        let replies: [(LeaderReply, &[u8]); 6] = [
            (LeaderReply::Done, b"\x07Y"),
            (LeaderReply::NotLeader(None), b"\x07N\0"),
            (LeaderReply::NotLeader(Some(NodeId(3))), b"\x07N\x01\x03"),
            (LeaderReply::RetryLater, b"\x07T"),
            (LeaderReply::Removed, b"\x07X"),
            (LeaderReply::Index(300), b"\x07I\xac\x02"),
        ];
        for (reply, stored) in replies {
            assert_eq!(reply.encode(7), stored);
            assert_eq!(LeaderReply::decode(Bytes::from_static(stored)), Ok(reply));
        }
        assert_eq!(encode_raft(7, |out| out.push(b'?')), &b"\x07R?"[..]);
        let future_version = [READS + 1, b'P', 0];
        assert!(
            read_request(Bytes::copy_from_slice(&future_version)).is_err(),
            "a future version is rejected"
        );
    }

    /// These bytes must never change: the previous release sends them.
    #[test]
    fn reports_keep_their_encoding() {
        let request = LeaderRequest::Report(Report {
            has_store: true,
            is_draining: false,
            lag: LagLevel::Lagging,
            exclusion: Some(Exclusion::Links),
            silent: vec![NodeId(2), NodeId(300)],
            closed: vec![NodeId(4)],
        });
        let stored = Bytes::from_static(b"\x07C\x01\0\x02\x01\x02\x02\xac\x02\x01\x04");
        assert_eq!(request.encode(7), stored);
        let read = read_request(stored);
        assert!(matches!(read, Ok(IncomingRequest::Leader(read)) if read == request));
        let reply = LeaderReply::Decision {
            exclusion: Some(Exclusion::Store),
            committed: 300,
        };
        let stored = Bytes::from_static(b"\x07C\x03\xac\x02");
        assert_eq!(reply.encode(7), stored);
        assert_eq!(LeaderReply::decode(stored), Ok(reply));
    }
}
