//! The handshake messages that open a link, and the framing that carries their proofs.
//!
//! ```text
//! message: length (4 bytes) | bytes body | bytes proof
//! hello:   "MRKT" | writes | reads | kind R, P, K or C | name | incarnation | software
//!          | option id | option cluster | option id of the target node | oldest | ...
//! answer:  W | writes | reads | name | incarnation | software | option id | option cluster
//!          | option last seq | oldest | ...
//!          X | reason
//! ```
//! Releases up to 0.5 omit `oldest`. Future versions may append to a body; trailing bytes are
//! ignored. Numbers, text and options are encoded as in `wire.rs`.

use bytes::Bytes;

use super::reason::Reason;
use crate::NodeId;
use crate::wire::{FIRST, Malformed, Reader, put_bytes, put_number, put_option, put_text};

/// Maximum size of a message on an unauthenticated connection.
pub const MESSAGE_MAX_BYTES: usize = 4096;

const MAGIC: &[u8; 4] = b"MRKT";
const NAME_MAX_BYTES: usize = 255;
const IDENTITY_MAX_BYTES: usize = 64;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ConnectionKind {
    /// Carries requests and their responses.
    Raft,
    /// Carries peer messages and their acknowledgements.
    Messages,
    /// Only identifies the node that listens at an address.
    Probe,
    /// Carries calls, one at a time.
    Call,
}

/// The wire versions of a node (`wire.rs`).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Versions {
    /// The version that the node writes: its cluster version.
    pub writes: u8,
    /// The newest version that the node reads.
    pub reads: u8,
    /// The oldest version in which the node serves.
    pub oldest: u8,
}

/// The identity and versions that a node presents in the handshake.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeInfo {
    pub versions: Versions,
    pub name: String,
    pub incarnation: u64,
    pub software: String,
    pub id: Option<NodeId>,
    pub cluster: Option<Bytes>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Hello {
    pub kind: ConnectionKind,
    pub node_info: NodeInfo,
    /// The node that the client intends to reach, if known.
    pub to: Option<NodeId>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum HelloResponse {
    /// Accepts the connection. `last_received` is the number of the last peer message received from this
    /// incarnation of the client.
    Welcome {
        node_info: NodeInfo,
        last_received: Option<u64>,
    },
    Refused(Reason),
}

/// Returns the newest version that both nodes read, or the reason why they must not work together.
pub fn common_version(ours: Versions, theirs: Versions) -> Result<u8, Reason> {
    let (newest, current) = (ours.reads.min(theirs.reads), ours.writes.max(theirs.writes));
    if theirs.reads < ours.oldest {
        Err(Reason::TooOld)
    } else if newest < current {
        Err(Reason::NoCommonVersion)
    } else if current.max(theirs.oldest) < ours.oldest {
        // The peer would serve in a version in which this node does not.
        Err(Reason::Unfinished)
    } else {
        Ok(newest)
    }
}

/// Returns whether `name` is safe to display and to log.
pub fn is_valid_name(name: &str) -> bool {
    !name.is_empty()
        && name.len() <= NAME_MAX_BYTES
        && !name.chars().any(|c| c.is_control() || c.is_whitespace())
}

impl Hello {
    pub fn encode(&self) -> Vec<u8> {
        let mut out = MAGIC.to_vec();
        out.extend([
            self.node_info.versions.writes,
            self.node_info.versions.reads,
        ]);
        out.push(match self.kind {
            ConnectionKind::Raft => b'R',
            ConnectionKind::Messages => b'P',
            ConnectionKind::Probe => b'K',
            ConnectionKind::Call => b'C',
        });
        put_node_info(&mut out, &self.node_info);
        put_option(&mut out, self.to, put_id);
        out.push(self.node_info.versions.oldest);
        out
    }

    pub fn decode(body: Bytes) -> Result<Hello, Malformed> {
        let mut reader = Reader::new(body);
        for expected in MAGIC {
            if reader.byte()? != *expected {
                return Err(Malformed);
            }
        }
        let versions = read_versions(&mut reader)?;
        let kind = match reader.byte()? {
            b'R' => ConnectionKind::Raft,
            b'P' => ConnectionKind::Messages,
            b'K' => ConnectionKind::Probe,
            b'C' => ConnectionKind::Call,
            _ => return Err(Malformed),
        };
        let mut node_info = read_node_info(&mut reader, versions)?;
        let to = reader.option(read_id)?;
        node_info.versions.oldest = reader.byte().unwrap_or(FIRST);
        Ok(Hello {
            kind,
            node_info,
            to,
        })
    }
}

impl HelloResponse {
    pub fn encode(&self) -> Vec<u8> {
        match self {
            HelloResponse::Welcome {
                node_info,
                last_received,
            } => {
                let mut out = vec![b'W', node_info.versions.writes, node_info.versions.reads];
                put_node_info(&mut out, node_info);
                put_option(&mut out, *last_received, put_number);
                out.push(node_info.versions.oldest);
                out
            }
            HelloResponse::Refused(reason) => vec![b'X', reason.byte()],
        }
    }

    pub fn decode(body: Bytes) -> Result<HelloResponse, Malformed> {
        let mut reader = Reader::new(body);
        match reader.byte()? {
            b'W' => {
                let versions = read_versions(&mut reader)?;
                let mut node_info = read_node_info(&mut reader, versions)?;
                let last_received = reader.option(Reader::number)?;
                node_info.versions.oldest = reader.byte().unwrap_or(FIRST);
                Ok(HelloResponse::Welcome {
                    node_info,
                    last_received,
                })
            }
            b'X' => Ok(HelloResponse::Refused(Reason::from_byte(reader.byte()?))),
            _ => Err(Malformed),
        }
    }
}

/// Encodes a body and its proof as a length-prefixed handshake message.
pub fn encode_message(body: &[u8], proof: &[u8]) -> Vec<u8> {
    let mut out = vec![0; 4];
    put_bytes(&mut out, body);
    put_bytes(&mut out, proof);
    let length = (out.len() - 4) as u32;
    out[..4].copy_from_slice(&length.to_be_bytes());
    out
}

/// Splits the output of `encode_message`, without its length prefix, into body and proof.
pub fn read_message(message: Bytes) -> Result<(Bytes, Bytes), Malformed> {
    let mut reader = Reader::new(message);
    Ok((reader.bytes()?, reader.bytes()?))
}

fn put_node_info(out: &mut Vec<u8>, node_info: &NodeInfo) {
    put_text(out, &node_info.name);
    put_number(out, node_info.incarnation);
    put_text(out, &node_info.software);
    put_option(out, node_info.id, put_id);
    put_option(out, node_info.cluster.as_ref(), |out, identity| {
        put_bytes(out, identity)
    });
}

fn read_versions(reader: &mut Reader) -> Result<Versions, Malformed> {
    Ok(Versions {
        writes: reader.byte()?,
        reads: reader.byte()?,
        oldest: FIRST,
    })
}

fn read_node_info(reader: &mut Reader, versions: Versions) -> Result<NodeInfo, Malformed> {
    let name = reader.text()?;
    let incarnation = reader.number()?;
    let software = reader.text()?;
    let id = reader.option(read_id)?;
    let cluster = reader.option(Reader::bytes)?;
    let is_short = cluster
        .as_ref()
        .is_none_or(|identity| identity.len() <= IDENTITY_MAX_BYTES);
    if !is_valid_name(&name) || !(software.is_empty() || is_valid_name(&software)) || !is_short {
        return Err(Malformed);
    }
    Ok(NodeInfo {
        versions,
        name,
        incarnation,
        software,
        id,
        cluster,
    })
}

fn put_id(out: &mut Vec<u8>, id: NodeId) {
    put_number(out, u64::from(id.0));
}

fn read_id(reader: &mut Reader) -> Result<NodeId, Malformed> {
    reader.small().map(NodeId)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn versions(writes: u8, oldest: u8, reads: u8) -> Versions {
        Versions {
            writes,
            reads,
            oldest,
        }
    }

    fn sample_node_info() -> NodeInfo {
        NodeInfo {
            versions: versions(1, 1, 1),
            name: "meerkat@meerkat-0".into(),
            incarnation: 1_800_000_000_000_000,
            software: "0.1.0".into(),
            id: Some(NodeId(7)),
            cluster: Some(Bytes::from_static(b"identity")),
        }
    }

    /// These bytes must never change: a node recognizes every release by them.
    #[test]
    fn handshake_keeps_its_encoding() {
        let stored_hello =
            b"MRKT\x01\x01P\x11meerkat@meerkat-0\x80\x80\xe2\xc4\xf2\xa2\x99\x03\x050.1.0\
            \x01\x07\x01\x08identity\x01\x03";
        let hello = Hello {
            kind: ConnectionKind::Messages,
            node_info: sample_node_info(),
            to: Some(NodeId(3)),
        };
        assert_eq!(hello.encode(), [&stored_hello[..], b"\x01"].concat());
        assert_eq!(Hello::decode(Bytes::from_static(stored_hello)), Ok(hello));

        let stored_welcome =
            b"W\x01\x01\x11meerkat@meerkat-0\x80\x80\xe2\xc4\xf2\xa2\x99\x03\x050.1.0\
            \x01\x07\x01\x08identity\x01\xac\x02";
        let welcome = HelloResponse::Welcome {
            node_info: sample_node_info(),
            last_received: Some(300),
        };
        assert_eq!(welcome.encode(), [&stored_welcome[..], b"\x01"].concat());
        assert_eq!(
            HelloResponse::decode(Bytes::from_static(stored_welcome)),
            Ok(welcome)
        );

        let refused = HelloResponse::Refused(Reason::Removed);
        assert_eq!(refused.encode(), b"X\x05");
        assert_eq!(
            HelloResponse::decode(Bytes::from_static(b"X\x05")),
            Ok(refused)
        );
        assert_eq!(
            encode_message(b"X\x05", b"proof"),
            b"\0\0\0\x09\x02X\x05\x05proof"
        );
    }

    #[test]
    fn hello_ignores_trailing_bytes_and_rejects_truncation() {
        let hello = Hello {
            kind: ConnectionKind::Raft,
            node_info: NodeInfo {
                versions: versions(6, 7, 8),
                ..sample_node_info()
            },
            to: None,
        };
        let mut bytes = hello.encode();
        for cut in 0..bytes.len() - 1 {
            assert_eq!(
                Hello::decode(Bytes::copy_from_slice(&bytes[..cut])),
                Err(Malformed),
                "{cut}"
            );
        }
        bytes.extend(b"more");
        assert_eq!(Hello::decode(bytes.into()), Ok(hello));
    }

    #[test]
    fn corrupting_any_byte_does_not_panic() {
        let bytes = Hello {
            kind: ConnectionKind::Messages,
            node_info: sample_node_info(),
            to: Some(NodeId(3)),
        }
        .encode();
        for index in 0..bytes.len() {
            for value in 0..=u8::MAX {
                let mut wrong = bytes.clone();
                wrong[index] = value;
                let _ = Hello::decode(wrong.clone().into());
                let _ = HelloResponse::decode(wrong.clone().into());
                let _ = read_message(wrong.into());
            }
        }
    }

    #[test]
    fn only_names_that_are_safe_to_log_are_valid() {
        assert!(is_valid_name("meerkat@meerkat-0"));
        assert!(
            !is_valid_name("")
                && !is_valid_name("two words")
                && !is_valid_name("line\nbreak")
                && !is_valid_name(&"x".repeat(256))
        );
    }

    #[test]
    fn nodes_work_together_only_in_a_version_in_which_both_serve() {
        let (stopped_long_ago, current) = (versions(3, 7, 7), versions(7, 7, 7));
        for (ours, theirs, expected) in [
            (stopped_long_ago, versions(6, 1, 6), Err(Reason::TooOld)),
            (current, versions(6, 1, 6), Err(Reason::TooOld)),
            (stopped_long_ago, versions(6, 1, 7), Err(Reason::Unfinished)),
            (stopped_long_ago, versions(7, 1, 7), Ok(7)),
            (stopped_long_ago, versions(1, 7, 7), Ok(7)),
            // A joining node of the previous release does not have the cluster version yet.
            (current, versions(1, 1, 7), Ok(7)),
            (current, versions(7, 7, 8), Ok(7)),
            (current, versions(8, 7, 8), Err(Reason::NoCommonVersion)),
        ] {
            assert_eq!(
                common_version(ours, theirs),
                expected,
                "{ours:?} {theirs:?}"
            );
        }
    }
}
