//! Commands that change the session table, and their encoding in the Raft log.

use bytes::Bytes;
use xmpp_core::Jid;

use crate::wire::{Malformed, Reader, put_number, put_text};
use crate::{Boot, Entry, NodeId, Opened, Presence, SessionId, WillingChange};

/// A change to the session table. In a cluster, log entries consist of these commands.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Command {
    /// Binds a session to a full JID, replacing any other session that has this JID.
    Open {
        /// The full JID to bind.
        jid: Jid,
        /// The new session.
        session: SessionId,
    },
    /// Sets the presence state of a session.
    Presence {
        /// The session's full JID.
        jid: Jid,
        /// The session to update.
        session: SessionId,
        /// The new presence state.
        presence: Presence,
    },
    /// Removes a session from the table.
    Close {
        /// The session's full JID.
        jid: Jid,
        /// The session to remove.
        session: SessionId,
    },
    /// Transfers a session to another node, keeping its presence and its position among the
    /// account's sessions. Has no effect unless `from` still holds the JID, so a session that has
    /// bound the JID in the meantime keeps it.
    Move {
        /// The session's full JID.
        jid: Jid,
        /// The session's id on its new node.
        session: SessionId,
        /// The session's id on its previous node.
        from: SessionId,
    },
    /// Adds a claim, or restores a session of a node that was declared down while still running.
    /// Unlike `Open`, it never replaces a session: one that has bound the JID in the meantime keeps
    /// it.
    Reopen {
        /// The full JID of the session or claim.
        jid: Jid,
        /// The session or claim to add.
        session: SessionId,
        /// The presence state to give the entry.
        presence: Presence,
    },
    /// Marks a node as up, when it starts or rejoins after being declared down. `start` increases
    /// each time, so a duplicate has no effect and a stale command is rejected.
    NodeUp {
        /// The node that is up.
        node: NodeId,
        /// The node's start number, based on its start time in microseconds since the Unix epoch.
        start: u64,
    },
    /// Marks a node as down and removes its sessions. Has no effect unless `boot` is the node's
    /// current boot, so a node that has rejoined in the meantime stays up.
    NodeDown {
        /// The node to declare down.
        node: NodeId,
        /// The boot that stopped responding.
        boot: Boot,
    },
    /// Removes a node from the cluster permanently; its id is never reused. The reply is
    /// [`Reply::NodeDown`].
    Remove {
        /// The node to remove.
        node: NodeId,
    },
    /// Raises the cluster version, in which all later data is encoded. Every member must support
    /// it.
    Upgrade {
        /// The new cluster version.
        version: u8,
    },
}

/// The result of applying a [`Command`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Reply {
    /// `Open` bound the session.
    Opened(Opened),
    /// `Presence` updated the session.
    Presence(WillingChange),
    /// `Close` removed the session.
    Closed {
        /// The account's new first `Willing` session, if the closed session was the first.
        next_willing: Option<SessionId>,
    },
    /// `Reopen` added the session or claim, or found it already present.
    Reopened(WillingChange),
    /// `Move` transferred the session.
    Moved,
    /// `Reopen` found another session bound to the JID.
    Taken,
    /// `NodeUp` marked the node as up, and removed the sessions of its previous boot.
    NodeUp {
        /// The node's new boot.
        boot: Boot,
        /// The sessions of the previous boot.
        gone: Vec<LostSession>,
    },
    /// `NodeDown` or `Remove` marked the node as down.
    NodeDown {
        /// The sessions that were removed with the node.
        gone: Vec<LostSession>,
    },
    /// `Upgrade` was applied.
    Upgraded,
    /// The command referred to a session, boot or node that is not in the table.
    Unknown,
}

impl Reply {
    /// Returns whether a `Reopen` obtained its JID, or `None` for any other reply.
    pub(crate) fn claimed(self) -> Option<bool> {
        match self {
            Reply::Reopened(_) => Some(true),
            Reply::Taken => Some(false),
            _ => None,
        }
    }
}

/// A session that was removed together with its node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LostSession {
    /// The removed table entry.
    pub entry: Entry,
    /// The session that takes over the account's offline messages, if the removed session was the
    /// first `Willing` one.
    pub next_willing: Option<SessionId>,
}

/// Commands from one node that are applied atomically.
///
/// ```text
/// version | node | boot | number | count | count x command
/// command: tag | number of the session (O P C R M) | presence (P R) | jid (O P C R M) | node, number (M)
///          tag | start (U)      tag | node | boot (D)     tag | node (X)     tag | version (V)
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Batch {
    /// The node that proposed the batch.
    pub node: NodeId,
    /// The boot of `node` in which the batch was proposed.
    pub boot: Boot,
    /// Sequence number within this boot. It ensures that a batch sent twice is applied once, and
    /// that an abandoned batch cannot be applied after its successor. Zero exempts the batch from
    /// this ordering, as for `NodeUp` and `NodeDown`.
    pub number: u64,
    /// The commands, in the order in which they are applied.
    pub commands: Vec<Command>,
}

/// Maximum number of commands in a log entry. [`Batch::decode`] rejects a batch with more.
pub const BATCH_MAX_COMMANDS: usize = 512;

impl Batch {
    /// Creates a batch that announces the newest version a node supports.
    ///
    /// The batch has no commands and carries the version in its boot field.
    pub fn version_announcement(node: NodeId, reads: u8) -> Batch {
        Batch {
            node,
            boot: Boot(u64::from(reads)),
            number: 0,
            commands: Vec::new(),
        }
    }

    /// Returns the announced version if this batch was created by [`Batch::version_announcement`].
    pub fn announced_version(&self) -> Option<u8> {
        let is_announcement = self.number == 0 && self.commands.is_empty();
        u8::try_from(self.boot.0)
            .ok()
            .filter(|version| is_announcement && *version > 0)
    }

    /// Encodes the batch. `version` is the cluster version, or the new version if the batch raises
    /// it.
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

    /// Decodes a batch. Fails on an unsupported version, truncated or trailing bytes, or too many
    /// commands.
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

/// Decodes one command. Its session always belongs to the batch's node, so a node cannot act for
/// the sessions of another.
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
    fn batch_round_trips_and_truncated_batch_is_rejected() {
        let node = NodeId(7);
        let boot = Boot(1_700_000_000_000_000);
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
        // These bytes must never change: version 1 logs contain them.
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

    /// These bytes must never change either.
    #[test]
    fn version_upgrade_batches_keep_their_encoding() {
        let announcement = Batch::version_announcement(NodeId(7), 2);
        assert_eq!(announcement.encode(1), &b"\x01\x07\x02\x00\x00"[..]);
        assert_eq!(announcement.announced_version(), Some(2));
        let commands = vec![Command::Upgrade { version: 2 }];
        let raising = Batch {
            node: NodeId(7),
            boot: Boot(0),
            number: 0,
            commands,
        };
        assert_eq!(raising.encode(2), &b"\x02\x07\x00\x00\x01V\x02"[..]);
        assert_eq!(raising.announced_version(), None);
        for batch in [announcement, raising] {
            assert_eq!(Batch::decode(batch.encode(2)), Ok(batch));
        }
    }
}
