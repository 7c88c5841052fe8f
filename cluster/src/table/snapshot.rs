//! The whole table as bytes, written and read in a stream.
//!
//! ```text
//! "MKST" | the cluster's version
//! block*: length (4 bytes, big-endian) | CRC-32 of the bytes (4) | bytes      an empty block is the end
//! first block: applied | count x node: id | start | boot | batch | 1 if up, 2 if removed
//!              (count x node: id | version, of those that read a later one than the cluster's)?
//! others:      count x account: bare address | count x session
//! session:     resource | node | number | presence | willing since
//! ```
//! A server of version 1 passes over what stands in brackets, and its own snapshots do not have it.

use std::io::{self, Read, Write};
use std::sync::atomic::Ordering;

use bytes::Bytes;
use tokio::time::Instant;
use xmpp_core::Jid;

use super::{
    Accounts, NodeRecord, Nodes, SHARDS, SessionTable, Shard, account_of, first_willing, shard_of,
};
use crate::command::{presence_byte, read_presence};
use crate::wire::{FIRST, Malformed, Reader, TooNew, put_bytes, put_number, put_text};
use crate::{AccountSessions, Boot, Entry, NodeId, Presence, SessionId, Since};

const MAGIC: &[u8; 4] = b"MKST";
/// A block is closed when it has reached this size; one account more may be behind it.
const BLOCK_BYTES: usize = 64 * 1024;
const BLOCK_MAX_BYTES: usize = 16 * 1024 * 1024;

#[derive(Debug)]
pub enum SnapshotError {
    /// The disk or the link failed.
    Io(io::Error),
    /// These are not the bytes of a snapshot, or they were damaged.
    Damaged,
    /// A newer server wrote it.
    TooNew(TooNew),
}

/// The table as it was at one moment, shared with the live one.
pub struct Frozen {
    version: u8,
    applied: u64,
    nodes: Vec<(NodeId, NodeRecord)>,
    accounts: Vec<AccountSessions>,
}

impl SessionTable {
    /// Copies pointers, while commands wait: 1 000 000 sessions in about a tenth of a second.
    pub fn freeze(&self) -> Frozen {
        let order = self.order.lock();
        let mut accounts = Vec::with_capacity(self.len());
        for shard in &self.shards {
            accounts.extend(shard.accounts.read().iter().cloned());
        }
        let (version, nodes) = (self.version(), order.nodes.all().collect());
        Frozen {
            version,
            applied: order.applied,
            nodes,
            accounts,
        }
    }

    /// Replaces everything by what a snapshot holds, or leaves everything as it was. A reader sees an
    /// account before or after, never between.
    pub fn restore(&self, from: &mut dyn Read) -> Result<(), SnapshotError> {
        let (mut magic, mut version) = ([0; MAGIC.len()], [0; 1]);
        from.read_exact(&mut magic)?;
        from.read_exact(&mut version)?;
        let [version] = version;
        if &magic != MAGIC || version < FIRST {
            return Err(SnapshotError::Damaged);
        }
        if version > self.reads() {
            return Err(SnapshotError::TooNew(TooNew(version)));
        }
        let mut head = Reader::new(read_block(from)?.ok_or(SnapshotError::Damaged)?);
        let (applied, mut nodes) = read_head(&mut head)?;
        if self.hears_versions() && head.has_more() {
            read_versions(&mut head, &mut nodes)?;
        }
        let mut shards: Vec<Accounts> = (0..SHARDS).map(|_| Accounts::new()).collect();
        let mut sessions = 0;
        while let Some(block) = read_block(from)? {
            let mut reader = Reader::new(block);
            for _ in 0..reader.count()? {
                let entries = read_account(&mut reader)?;
                let hash = self.hash(entries.first().ok_or(Malformed)?.jid.bare_str());
                entries
                    .iter()
                    .for_each(|e| nodes.add(e.session.node, hash, crate::is_claim(&e.jid)));
                sessions += entries.len();
                shards[shard_of(hash)]
                    .insert_unique(hash, entries.into(), |s| self.hash(account_of(s)));
            }
            reader.end()?;
        }
        let mut order = self.order.lock();
        for (old, new) in self.shards.iter().zip(shards) {
            let mut accounts = old.accounts.write();
            *accounts = new;
            old.note_all_appeared(&accounts, |s| self.hash(account_of(s)), &mut order.appeared);
        }
        self.sessions.store(sessions, Ordering::Relaxed);
        order.applied = applied;
        order.nodes = nodes;
        self.note_up(&order);
        self.set_version(version);
        Ok(())
    }
}

impl Shard {
    /// Who became willing, and when, was not seen: whoever is willing now counts as having become so.
    fn note_all_appeared(
        &self,
        accounts: &Accounts,
        hash_of: impl Fn(&AccountSessions) -> u64,
        appeared: &mut Vec<Entry>,
    ) {
        let (mut watched, now) = (self.watched.lock(), Instant::now());
        if watched.expire(now).is_idle() {
            return;
        }
        let mut note = |sessions: &AccountSessions| {
            let willing = sessions.iter().filter(|e| e.presence == Presence::Willing);
            appeared.extend(willing.cloned());
        };
        match watched.is_all() {
            true => accounts.iter().for_each(note),
            // The map compares a few bits of a hash.
            false => watched.accounts().for_each(|hash| {
                accounts
                    .iter_hash(hash)
                    .filter(|sessions| hash_of(sessions) == hash)
                    .for_each(&mut note);
            }),
        }
    }
}

impl Frozen {
    /// The cluster's, in which it is written.
    pub fn version(&self) -> u8 {
        self.version
    }

    pub fn nodes(&self) -> &[(NodeId, NodeRecord)] {
        &self.nodes
    }

    /// Every session of the node, and whether what waits was for it. A walk over everything.
    pub fn sessions_of(&self, node: NodeId) -> Vec<(Entry, bool)> {
        let of_account = |sessions: &AccountSessions| -> Vec<(Entry, bool)> {
            let first = first_willing(sessions);
            let theirs = sessions.iter().filter(|e| e.session.node == node);
            theirs
                .map(|e| (e.clone(), first == Some(e.session)))
                .collect()
        };
        self.accounts.iter().flat_map(of_account).collect()
    }

    pub fn write(&self, to: &mut dyn Write) -> io::Result<()> {
        to.write_all(MAGIC)?;
        to.write_all(&[self.version])?;
        let mut head = Vec::new();
        put_number(&mut head, self.applied);
        put_number(&mut head, self.nodes.len() as u64);
        for (id, seen) in &self.nodes {
            put_number(&mut head, u64::from(id.0));
            put_number(&mut head, seen.start);
            put_number(&mut head, seen.boot.0);
            put_number(&mut head, seen.batch);
            head.push(u8::from(seen.is_up) | u8::from(seen.is_removed) << 1);
        }
        self.put_versions(&mut head);
        write_block(to, &head)?;
        let (mut block, mut count) = (Vec::with_capacity(BLOCK_BYTES * 2), 0);
        for sessions in &self.accounts {
            put_account(&mut block, sessions);
            count += 1;
            if block.len() >= BLOCK_BYTES {
                write_accounts(to, &mut block, &mut count)?;
            }
        }
        if count > 0 {
            write_accounts(to, &mut block, &mut count)?;
        }
        write_block(to, &[])
    }

    /// Nothing where all read the cluster's version and no later one.
    fn put_versions(&self, head: &mut Vec<u8>) {
        let ahead: Vec<(NodeId, u8)> = self
            .nodes
            .iter()
            .filter_map(|(id, seen)| Some((*id, seen.reads?)))
            .collect();
        if !ahead.is_empty() {
            put_number(head, ahead.len() as u64);
            for (id, reads) in ahead {
                put_number(head, u64::from(id.0));
                head.push(reads);
            }
        }
    }
}

fn write_accounts(to: &mut dyn Write, block: &mut Vec<u8>, count: &mut u64) -> io::Result<()> {
    let mut whole = Vec::with_capacity(block.len() + 10);
    put_number(&mut whole, *count);
    whole.append(block);
    *count = 0;
    write_block(to, &whole)
}

fn write_block(to: &mut dyn Write, bytes: &[u8]) -> io::Result<()> {
    to.write_all(&(bytes.len() as u32).to_be_bytes())?;
    to.write_all(&crc32fast::hash(bytes).to_be_bytes())?;
    to.write_all(bytes)
}

fn read_block(from: &mut dyn Read) -> Result<Option<Bytes>, SnapshotError> {
    let mut four = [0; 4];
    from.read_exact(&mut four)?;
    let length = u32::from_be_bytes(four) as usize;
    from.read_exact(&mut four)?;
    if length > BLOCK_MAX_BYTES {
        return Err(SnapshotError::Damaged);
    }
    let mut bytes = vec![0; length];
    from.read_exact(&mut bytes)?;
    if crc32fast::hash(&bytes) != u32::from_be_bytes(four) {
        return Err(SnapshotError::Damaged);
    }
    Ok((length > 0).then(|| bytes.into()))
}

fn read_head(reader: &mut Reader) -> Result<(u64, Nodes), Malformed> {
    let applied = reader.number()?;
    let mut nodes = Nodes::default();
    for _ in 0..reader.count()? {
        let id = NodeId(reader.small()?);
        let (start, boot, batch) = (reader.number()?, Boot(reader.number()?), reader.number()?);
        let (is_up, is_removed) = match reader.byte()? {
            state @ 0..=2 => (state == 1, state == 2),
            _ => return Err(Malformed),
        };
        nodes.learn(
            id,
            NodeRecord {
                start,
                boot,
                batch,
                is_up,
                is_removed,
                reads: None,
            },
        );
    }
    Ok((applied, nodes))
}

fn read_versions(reader: &mut Reader, nodes: &mut Nodes) -> Result<(), Malformed> {
    for _ in 0..reader.count()? {
        let (id, reads) = (NodeId(reader.small()?), reader.byte()?);
        nodes.set_reads(id, reads);
    }
    Ok(())
}

fn put_account(out: &mut Vec<u8>, sessions: &AccountSessions) {
    let account = account_of(sessions);
    put_text(out, account);
    put_number(out, sessions.len() as u64);
    for entry in sessions.iter() {
        put_bytes(out, entry.jid.resource().unwrap_or_default().as_bytes());
        put_number(out, u64::from(entry.session.node.0));
        put_number(out, entry.session.number);
        out.push(presence_byte(entry.presence));
        put_number(out, entry.willing_since.place());
    }
}

fn read_account(reader: &mut Reader) -> Result<Vec<Entry>, Malformed> {
    let account = reader.text()?;
    let mut text = String::with_capacity(account.len() + 64);
    let count = reader.count()?;
    let mut entries = Vec::with_capacity(count);
    for _ in 0..count {
        let resource = reader.bytes()?;
        text.clear();
        text.push_str(&account);
        if !resource.is_empty() {
            text.push('/');
            text.push_str(std::str::from_utf8(&resource).map_err(|_| Malformed)?);
        }
        let jid = Jid::parse_stored(&text).map_err(|_| Malformed)?;
        let session = SessionId {
            node: NodeId(reader.small()?),
            number: reader.number()?,
        };
        let presence = read_presence(reader)?;
        entries.push(Entry {
            jid,
            session,
            presence,
            willing_since: Since::new(reader.number()?),
        });
    }
    Ok(entries)
}

impl std::fmt::Display for SnapshotError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            SnapshotError::Io(error) => write!(f, "{error}"),
            SnapshotError::Damaged => f.write_str("not a snapshot of sessions, or a damaged one"),
            SnapshotError::TooNew(too_new) => write!(f, "{too_new}"),
        }
    }
}

impl std::error::Error for SnapshotError {}

impl From<io::Error> for SnapshotError {
    fn from(error: io::Error) -> SnapshotError {
        match error.kind() {
            io::ErrorKind::UnexpectedEof => SnapshotError::Damaged,
            _ => SnapshotError::Io(error),
        }
    }
}

impl From<Malformed> for SnapshotError {
    fn from(_: Malformed) -> SnapshotError {
        SnapshotError::Damaged
    }
}
