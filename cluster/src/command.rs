//! What may happen to the session table, and how it is written into the log.

use bytes::Bytes;
use xmpp_core::Jid;

use crate::wire::{Malformed, Reader, put_number, put_text};
use crate::{Boot, Entry, NodeId, Opened, Presence, SessionId, WillingChange};

/// What may happen to the table. In a cluster these are what the log's entries are made of.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Command {
    Open {
        jid: Jid,
        session: SessionId,
    },
    Presence {
        jid: Jid,
        session: SessionId,
        presence: Presence,
    },
    Close {
        jid: Jid,
        session: SessionId,
    },
    /// A session goes on as this one, on another node, with its presence and its place among the account's
    /// sessions. Only if it is still there: whoever took the address meanwhile keeps it.
    Move {
        jid: Jid,
        session: SessionId,
        from: SessionId,
    },
    /// A claim, or a session of a node that was declared down while it lived. Unlike `Open` it replaces nobody:
    /// whoever took the address meanwhile keeps it.
    Reopen {
        jid: Jid,
        session: SessionId,
        presence: Presence,
    },
    /// A node starts, or comes back after it was declared down. `start` grows with each time, so that
    /// one that is repeated changes nothing, and one that comes late is refused.
    NodeUp {
        node: NodeId,
        start: u64,
    },
    /// Only if it is this boot that is up: what came back meanwhile stays.
    NodeDown {
        node: NodeId,
        boot: Boot,
    },
    /// The node was taken out of the cluster, for ever: its id never comes again. Answered as `NodeDown`.
    Remove {
        node: NodeId,
    },
    /// From here on everything is written in this version. Every member reads it.
    Upgrade {
        version: u8,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Reply {
    Opened(Opened),
    Presence(WillingChange),
    Closed {
        next_willing: Option<SessionId>,
    },
    Reopened(WillingChange),
    Moved,
    /// `Reopen` found another session under its address.
    Taken,
    /// Sessions of an earlier boot of the node went with its coming.
    NodeUp {
        boot: Boot,
        gone: Vec<LostSession>,
    },
    NodeDown {
        gone: Vec<LostSession>,
    },
    Upgraded,
    /// The command spoke of a session, a boot or a node that is not there.
    Unknown,
}

impl Reply {
    /// Whether a `Reopen` has got its address.
    pub(crate) fn claimed(self) -> Option<bool> {
        match self {
            Reply::Reopened(_) => Some(true),
            Reply::Taken => Some(false),
            _ => None,
        }
    }
}

/// A session that went with its node, and who is to be given what waits if it was the first willing one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LostSession {
    pub entry: Entry,
    pub next_willing: Option<SessionId>,
}

/// Commands of one node that are applied together or not at all.
///
/// ```text
/// version | node | boot | number | count | count x command
/// command: tag | number of the session (O P C R M) | presence (P R) | jid (O P C R M) | node, number (M)
///          tag | start (U)      tag | node | boot (D)     tag | node (X)     tag | version (V; from version 2 on)
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Batch {
    pub node: NodeId,
    pub boot: Boot,
    /// Grows with each batch of this boot: one that was sent twice is applied once, and one that
    /// its node gave up cannot come after the next. Zero is outside this order (a node's coming and going).
    pub number: u64,
    pub commands: Vec<Command>,
}

/// An entry of the log holds at most so many commands, and a batch of bytes at most so many of them.
pub const BATCH_MAX_COMMANDS: usize = 512;

impl Batch {
    /// By which a node says which version it reads: without commands, and with that version in the place of the boot. A
    /// server of version 1 puts it into its log and passes over it, since it looks at the boot of no batch of number 0.
    pub fn telling(node: NodeId, reads: u8) -> Batch {
        Batch {
            node,
            boot: Boot(u64::from(reads)),
            number: 0,
            commands: Vec::new(),
        }
    }

    /// What a batch of that kind says.
    pub fn told_version(&self) -> Option<u8> {
        let is_telling = self.number == 0 && self.commands.is_empty();
        u8::try_from(self.boot.0)
            .ok()
            .filter(|version| is_telling && *version > 0)
    }

    /// In the cluster's version; a batch that raises it in the one that it raises it to.
    pub fn encode(&self, version: u8) -> Bytes {
        let mut out = Vec::with_capacity(32 + 64 * self.commands.len());
        out.push(version);
        put_number(&mut out, u64::from(self.node.0));
        put_number(&mut out, self.boot.0);
        put_number(&mut out, self.number);
        put_number(&mut out, self.commands.len() as u64);
        for command in &self.commands {
            put_command(&mut out, command);
        }
        out.into()
    }

    pub fn decode(bytes: Bytes) -> Result<Batch, Malformed> {
        let mut reader = Reader::versioned(bytes)?;
        let node = NodeId(reader.small()?);
        let boot = Boot(reader.number()?);
        let number = reader.number()?;
        let count = reader.count()?;
        if count > BATCH_MAX_COMMANDS {
            return Err(Malformed);
        }
        let commands = (0..count)
            .map(|_| read_command(&mut reader, node))
            .collect::<Result<_, _>>()?;
        reader.end()?;
        Ok(Batch {
            node,
            boot,
            number,
            commands,
        })
    }
}

fn put_command(out: &mut Vec<u8>, command: &Command) {
    let mut put = |tag: u8, session: &SessionId, presence: Option<Presence>, jid: &Jid| {
        out.push(tag);
        put_number(out, session.number);
        out.extend(presence.map(presence_byte));
        put_text(out, jid.as_str());
    };
    match command {
        Command::Open { jid, session } => put(b'O', session, None, jid),
        Command::Presence {
            jid,
            session,
            presence,
        } => put(b'P', session, Some(*presence), jid),
        Command::Close { jid, session } => put(b'C', session, None, jid),
        Command::Reopen {
            jid,
            session,
            presence,
        } => put(b'R', session, Some(*presence), jid),
        Command::Move { jid, session, from } => {
            put(b'M', session, None, jid);
            put_number(out, u64::from(from.node.0));
            put_number(out, from.number);
        }
        Command::NodeUp { start, .. } => {
            out.push(b'U');
            put_number(out, *start);
        }
        Command::NodeDown { node, boot } => {
            out.push(b'D');
            put_number(out, u64::from(node.0));
            put_number(out, boot.0);
        }
        Command::Remove { node } => {
            out.push(b'X');
            put_number(out, u64::from(node.0));
        }
        Command::Upgrade { version } => out.extend([b'V', *version]),
    }
}

/// A session in a batch is one of the batch's node: nobody can speak for another's.
fn read_command(reader: &mut Reader, node: NodeId) -> Result<Command, Malformed> {
    let tag = reader.byte()?;
    match tag {
        b'U' => {
            return Ok(Command::NodeUp {
                node,
                start: reader.number()?,
            });
        }
        b'D' => {
            return Ok(Command::NodeDown {
                node: NodeId(reader.small()?),
                boot: Boot(reader.number()?),
            });
        }
        b'X' => {
            return Ok(Command::Remove {
                node: NodeId(reader.small()?),
            });
        }
        b'V' => {
            return Ok(Command::Upgrade {
                version: reader.byte()?,
            });
        }
        _ => {}
    }
    let session = SessionId {
        node,
        number: reader.number()?,
    };
    match tag {
        b'O' => Ok(Command::Open {
            session,
            jid: reader.jid()?,
        }),
        b'C' => Ok(Command::Close {
            session,
            jid: reader.jid()?,
        }),
        b'P' => Ok(Command::Presence {
            session,
            presence: read_presence(reader)?,
            jid: reader.jid()?,
        }),
        b'R' => Ok(Command::Reopen {
            session,
            presence: read_presence(reader)?,
            jid: reader.jid()?,
        }),
        b'M' => {
            let jid = reader.jid()?;
            let from = SessionId {
                node: NodeId(reader.small()?),
                number: reader.number()?,
            };
            Ok(Command::Move { jid, session, from })
        }
        _ => Err(Malformed),
    }
}

pub(crate) fn presence_byte(presence: Presence) -> u8 {
    match presence {
        Presence::None => 0,
        Presence::Present => 1,
        Presence::Willing => 2,
    }
}

pub(crate) fn read_presence(reader: &mut Reader) -> Result<Presence, Malformed> {
    match reader.byte()? {
        0 => Ok(Presence::None),
        1 => Ok(Presence::Present),
        2 => Ok(Presence::Willing),
        _ => Err(Malformed),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_batch_comes_back_and_no_prefix_of_it_is_one() {
        let (node, boot) = (NodeId(7), Boot(1_700_000_000_000_000));
        let session = |number| SessionId { node, number };
        let jid = Jid::parse("romeo@montague.example/orchard").unwrap();
        let commands = vec![
            Command::Open {
                jid: jid.clone(),
                session: session(1),
            },
            Command::Presence {
                jid: jid.clone(),
                session: session(1),
                presence: Presence::Willing,
            },
            Command::Close {
                jid: jid.clone(),
                session: session(1),
            },
            Command::Reopen {
                jid: jid.clone(),
                session: session(300),
                presence: Presence::Present,
            },
            Command::Move {
                jid,
                session: session(2),
                from: SessionId {
                    node: NodeId(3),
                    number: 70_000,
                },
            },
            Command::NodeUp { node, start: 12 },
            Command::NodeDown {
                node: NodeId(9),
                boot: Boot(5),
            },
            Command::Remove { node: NodeId(300) },
        ];
        let batch = Batch {
            node,
            boot,
            number: 3,
            commands,
        };
        let bytes = batch.encode(1);
        // These bytes stay as they are for ever: they are in the logs of version 1.
        let stored = b"\x01\x07\x80\x80\xf9\xc0\xc1\xc4\x82\x03\x03\x08\
            O\x01\x1eromeo@montague.example/orchard\
            P\x01\x02\x1eromeo@montague.example/orchard\
            C\x01\x1eromeo@montague.example/orchard\
            R\xac\x02\x01\x1eromeo@montague.example/orchard\
            M\x02\x1eromeo@montague.example/orchard\x03\xf0\xa2\x04\
            U\x0c\
            D\x09\x05\
            X\xac\x02";
        assert_eq!(bytes, &stored[..]);
        assert_eq!(Batch::decode(Bytes::from_static(stored)), Ok(batch));
        for cut in 0..bytes.len() {
            assert_eq!(Batch::decode(bytes.slice(..cut)), Err(Malformed));
        }
    }

    /// These bytes stay as they are for ever, too.
    #[test]
    fn the_stored_bytes_by_which_a_version_rises_are_read() {
        let telling = Batch::telling(NodeId(7), 2);
        assert_eq!(telling.encode(1), &b"\x01\x07\x02\x00\x00"[..]);
        assert_eq!(telling.told_version(), Some(2));
        let commands = vec![Command::Upgrade { version: 2 }];
        let raising = Batch {
            node: NodeId(7),
            boot: Boot(0),
            number: 0,
            commands,
        };
        assert_eq!(raising.encode(2), &b"\x02\x07\x00\x00\x01V\x02"[..]);
        assert_eq!(raising.told_version(), None);
        for batch in [telling, raising] {
            assert_eq!(Batch::decode(batch.encode(2)), Ok(batch));
        }
    }
}
