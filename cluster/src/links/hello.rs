//! What two nodes say to each other first, and the proof that goes with it.
//!
//! ```text
//! message: length (4 bytes) | bytes body | bytes proof
//! called:  "MRKT" | writes | reads | kind R, P or K | name | incarnation | software
//!          | option id | option cluster | option id of who is called | ...
//! answer:  W | writes | reads | name | incarnation | software | option id | option cluster
//!          | option last seq | ...
//!          X | reason
//! ```
//! Versions to come append to a body: what follows is passed over. Numbers, text and options are those
//! of `wire.rs`.

use bytes::Bytes;

use super::reason::Reason;
use crate::NodeId;
use crate::wire::{Malformed, Reader, put_bytes, put_number, put_option, put_text};

/// Nothing that comes over an unproven connection may be longer.
pub const MESSAGE_MAX_BYTES: usize = 4096;

const MAGIC: &[u8; 4] = b"MRKT";
const NAME_MAX_BYTES: usize = 255;
const IDENTITY_MAX_BYTES: usize = 64;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// Requests and their answers.
    Raft,
    /// Peer messages and their confirmations.
    Messages,
    /// Only to learn who answers.
    Probe,
}

/// Who speaks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeInfo {
    /// What it writes, which is its cluster's version, and the newest that it reads (`wire.rs`).
    pub versions: (u8, u8),
    pub name: String,
    pub incarnation: u64,
    pub software: String,
    pub id: Option<NodeId>,
    pub cluster: Option<Bytes>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Hello {
    pub kind: Kind,
    pub speaker: NodeInfo,
    /// Who is meant, if the caller knows.
    pub to: Option<NodeId>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Answer {
    /// With the last peer message that came from this incarnation of the caller.
    Welcome {
        speaker: NodeInfo,
        last: Option<u64>,
    },
    Refused(Reason),
}

/// The newest version that both read, where each reads what the other one writes.
pub fn common_version(ours: (u8, u8), theirs: (u8, u8)) -> Option<u8> {
    let newest = ours.1.min(theirs.1);
    (newest >= ours.0.max(theirs.0)).then_some(newest)
}

/// Whether it can be shown to people and put into a log.
pub fn is_name(name: &str) -> bool {
    !name.is_empty()
        && name.len() <= NAME_MAX_BYTES
        && !name.chars().any(|c| c.is_control() || c.is_whitespace())
}

impl Hello {
    pub fn encode(&self) -> Vec<u8> {
        let mut out = MAGIC.to_vec();
        out.extend([self.speaker.versions.0, self.speaker.versions.1]);
        out.push(match self.kind {
            Kind::Raft => b'R',
            Kind::Messages => b'P',
            Kind::Probe => b'K',
        });
        put_speaker(&mut out, &self.speaker);
        put_option(&mut out, self.to, put_id);
        out
    }

    pub fn decode(body: Bytes) -> Result<Hello, Malformed> {
        let mut reader = Reader::new(body);
        for expected in MAGIC {
            if reader.byte()? != *expected {
                return Err(Malformed);
            }
        }
        let versions = (reader.byte()?, reader.byte()?);
        let kind = match reader.byte()? {
            b'R' => Kind::Raft,
            b'P' => Kind::Messages,
            b'K' => Kind::Probe,
            _ => return Err(Malformed),
        };
        let speaker = read_speaker(&mut reader, versions)?;
        Ok(Hello {
            kind,
            speaker,
            to: reader.option(read_id)?,
        })
    }
}

impl Answer {
    pub fn encode(&self) -> Vec<u8> {
        match self {
            Answer::Welcome { speaker, last } => {
                let mut out = vec![b'W', speaker.versions.0, speaker.versions.1];
                put_speaker(&mut out, speaker);
                put_option(&mut out, *last, put_number);
                out
            }
            Answer::Refused(reason) => vec![b'X', reason.byte()],
        }
    }

    pub fn decode(body: Bytes) -> Result<Answer, Malformed> {
        let mut reader = Reader::new(body);
        match reader.byte()? {
            b'W' => {
                let versions = (reader.byte()?, reader.byte()?);
                let speaker = read_speaker(&mut reader, versions)?;
                Ok(Answer::Welcome {
                    speaker,
                    last: reader.option(Reader::number)?,
                })
            }
            b'X' => Ok(Answer::Refused(Reason::of_byte(reader.byte()?))),
            _ => Err(Malformed),
        }
    }
}

/// A body and its proof, as they go over the link.
pub fn message(body: &[u8], proof: &[u8]) -> Vec<u8> {
    let mut out = vec![0; 4];
    put_bytes(&mut out, body);
    put_bytes(&mut out, proof);
    let length = (out.len() - 4) as u32;
    out[..4].copy_from_slice(&length.to_be_bytes());
    out
}

/// Reads what `message` made, without the length.
pub fn read_message(message: Bytes) -> Result<(Bytes, Bytes), Malformed> {
    let mut reader = Reader::new(message);
    Ok((reader.bytes()?, reader.bytes()?))
}

fn put_speaker(out: &mut Vec<u8>, speaker: &NodeInfo) {
    put_text(out, &speaker.name);
    put_number(out, speaker.incarnation);
    put_text(out, &speaker.software);
    put_option(out, speaker.id, put_id);
    put_option(out, speaker.cluster.as_ref(), |out, identity| {
        put_bytes(out, identity)
    });
}

fn read_speaker(reader: &mut Reader, versions: (u8, u8)) -> Result<NodeInfo, Malformed> {
    let (name, incarnation, software) = (reader.text()?, reader.number()?, reader.text()?);
    let id = reader.option(read_id)?;
    let cluster = reader.option(Reader::bytes)?;
    let is_short = cluster
        .as_ref()
        .is_none_or(|identity| identity.len() <= IDENTITY_MAX_BYTES);
    if !is_name(&name) || !(software.is_empty() || is_name(&software)) || !is_short {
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

    fn speaker() -> NodeInfo {
        NodeInfo {
            versions: (1, 1),
            name: "meerkat@meerkat-0".into(),
            incarnation: 1_800_000_000_000_000,
            software: "0.1.0".into(),
            id: Some(NodeId(7)),
            cluster: Some(Bytes::from_static(b"identity")),
        }
    }

    /// These bytes stay as they are for ever: nodes of version 1 send them.
    #[test]
    fn the_stored_bytes_of_version_1_are_read() {
        let stored_hello =
            b"MRKT\x01\x01P\x11meerkat@meerkat-0\x80\x80\xe2\xc4\xf2\xa2\x99\x03\x050.1.0\
            \x01\x07\x01\x08identity\x01\x03";
        let hello = Hello {
            kind: Kind::Messages,
            speaker: speaker(),
            to: Some(NodeId(3)),
        };
        assert_eq!(hello.encode(), stored_hello);
        assert_eq!(Hello::decode(Bytes::from_static(stored_hello)), Ok(hello));

        let stored_welcome =
            b"W\x01\x01\x11meerkat@meerkat-0\x80\x80\xe2\xc4\xf2\xa2\x99\x03\x050.1.0\
            \x01\x07\x01\x08identity\x01\xac\x02";
        let welcome = Answer::Welcome {
            speaker: speaker(),
            last: Some(300),
        };
        assert_eq!(welcome.encode(), stored_welcome);
        assert_eq!(
            Answer::decode(Bytes::from_static(stored_welcome)),
            Ok(welcome)
        );

        let refused = Answer::Refused(Reason::Removed);
        assert_eq!(refused.encode(), b"X\x05");
        assert_eq!(Answer::decode(Bytes::from_static(b"X\x05")), Ok(refused));
        assert_eq!(message(b"X\x05", b"proof"), b"\0\0\0\x09\x02X\x05\x05proof");
    }

    #[test]
    fn a_later_version_may_say_more_and_no_prefix_is_enough() {
        let hello = Hello {
            kind: Kind::Raft,
            speaker: speaker(),
            to: None,
        };
        let mut bytes = hello.encode();
        for cut in 0..bytes.len() {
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
    fn any_byte_may_be_wrong_and_nothing_panics() {
        let bytes = Hello {
            kind: Kind::Messages,
            speaker: speaker(),
            to: Some(NodeId(3)),
        }
        .encode();
        for place in 0..bytes.len() {
            for value in 0..=u8::MAX {
                let mut wrong = bytes.clone();
                wrong[place] = value;
                let _ = Hello::decode(wrong.clone().into());
                let _ = Answer::decode(wrong.clone().into());
                let _ = read_message(wrong.into());
            }
        }
    }

    #[test]
    fn names_for_logs_only() {
        assert!(is_name("meerkat@meerkat-0"));
        assert!(
            !is_name("")
                && !is_name("two words")
                && !is_name("line\nbreak")
                && !is_name(&"x".repeat(256))
        );
    }

    /// What nodes say while the servers of a cluster are upgraded, and when its version has risen.
    #[test]
    fn each_release_talks_to_the_one_before_it() {
        let stages = [(1, 1), (1, 2), (2, 2), (2, 3), (3, 3)];
        for pair in stages.windows(2) {
            assert!(common_version(pair[0], pair[1]).is_some(), "{pair:?}");
        }
        assert_eq!(
            common_version(stages[0], stages[2]),
            None,
            "what one writes the other cannot read"
        );
        assert!(
            common_version((2, 3), (1, 3)).is_some(),
            "one that joins has no version yet"
        );
    }

    #[test]
    fn the_newest_version_that_both_read() {
        assert_eq!(common_version((1, 1), (1, 1)), Some(1));
        assert_eq!(common_version((1, 2), (2, 3)), Some(2));
        assert_eq!(common_version((2, 3), (1, 2)), Some(2));
        assert_eq!(common_version((1, 1), (2, 3)), None);
        assert_eq!(common_version((3, 2), (1, 9)), None);
    }
}
