//! Streaming serialization of the whole session table.
//!
//! ```text
//! "MKST" | cluster version
//! block*: length (4 bytes, big-endian) | CRC-32 (4 bytes) | bytes      the last block is empty
//! first block: applied | count x node: id | start | boot | batch | 1 if up, 2 if removed
//!              (count x node: id | version, for nodes that support a later version)?
//! others:      count x account: bare JID | count x session
//! session:     resource | node | number | presence | willing since
//! ```

use std::io::{self, Read, Write};
use std::sync::atomic::Ordering;

use ahash::RandomState;
use bytes::Bytes;
use tokio::time::Instant;
use xmpp_core::Jid;

use super::gradual_drop;
use super::nodes::accounts_with_hash;
use super::{Accounts, NodeRecord, Nodes, SHARDS, SessionTable, Shard, account_of, first_willing};
use crate::command::{presence_byte, read_presence};
use crate::wire::{FIRST, Malformed, Reader, TooNew, put_bytes, put_number, put_text};
use crate::{AccountSessions, Boot, Entry, NodeId, Presence, SessionId, Since};

const MAGIC: &[u8; 4] = b"MKST";
/// A block is written once it reaches this size, so it can be larger by up to one account.
const BLOCK_BYTES: usize = 64 * 1024;
const BLOCK_MAX_BYTES: usize = 16 * 1024 * 1024;
/// A smaller table has too little memory to cause a pause when it is freed at once.
const GRADUAL_DROP_MIN_ACCOUNTS: usize = 100_000;

/// The reason why a snapshot of the session table could not be restored.
#[derive(Debug, thiserror::Error)]
pub enum SnapshotError {
    /// Reading the snapshot failed.
    #[error("{0}")]
    Io(io::Error),
    /// The data is not a snapshot, or is corrupt.
    #[error("the session snapshot is invalid or corrupt")]
    Damaged,
    /// The snapshot was written in a version that this release does not support.
    #[error("{0}")]
    TooNew(TooNew),
}

/// A point-in-time view of the session table. It shares its memory with the live table, except for
/// the parts that have changed since. Dropping it frees those, which can take long.
pub struct Frozen {
    version: u8,
    applied: u64,
    records: Vec<(NodeId, NodeRecord)>,
    nodes: Nodes,
    shards: Vec<Accounts>,
    hasher: RandomState,
}

impl SessionTable {
    /// Takes a point-in-time view, by copying about one pointer for every 100 sessions. Commands
    /// are blocked meanwhile.
    pub fn freeze(&self) -> Frozen {
        let order = self.order.lock();
        let nodes = self.nodes.lock().clone();
        Frozen {
            version: self.version(),
            applied: order.applied,
            records: nodes.all().collect(),
            nodes,
            shards: self.shards.iter().map(Shard::copy_accounts).collect(),
            hasher: self.hasher.clone(),
        }
    }

    /// Replaces the table's contents with a snapshot. On an error the table is unchanged. Each
    /// account changes atomically for readers.
    pub fn restore(&self, from: &mut dyn Read) -> Result<(), SnapshotError> {
        let mut magic = [0; MAGIC.len()];
        let mut version = [0; 1];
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
        if head.has_more() {
            read_versions(&mut head, &mut nodes)?;
        }
        let mut shards: Vec<Accounts> = (0..SHARDS).map(|_| Accounts::default()).collect();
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
                shards[hash.shard()].insert(hash, entries.into(), |s| self.hash(account_of(s)));
            }
            reader.end()?;
        }
        let mut order = self.order.lock();
        // Swap, so that the old contents are freed only after the locks are released.
        for (shard, accounts) in self.shards.iter().zip(&mut shards) {
            std::mem::swap(&mut *shard.accounts.write(), accounts);
        }
        self.sessions.store(sessions, Ordering::Relaxed);
        order.applied = applied;
        {
            let mut current = self.nodes.lock();
            std::mem::swap(&mut *current, &mut nodes);
            self.refresh_nodes_up(&current);
            self.set_version(version);
        }
        for shard in &self.shards {
            self.report_all_willing(shard, &mut order.appeared);
        }
        Ok(())
    }

    /// Reports every `Willing` session of a watched account, because a snapshot does not show which
    /// of them are new.
    ///
    /// Scans copies, so that lookups are not blocked. A lookup that saw the shard's old accounts
    /// started its watch before they were replaced, so that watch is in the copy.
    fn report_all_willing(&self, shard: &Shard, appeared: &mut Vec<Entry>) {
        let watched = shard.watched.lock().expire(Instant::now()).clone();
        if watched.is_idle() {
            return;
        }
        for sessions in shard.copy_accounts().iter() {
            if watched.is_watched(self.hash(account_of(sessions))) {
                let willing = sessions.iter().filter(|e| e.presence == Presence::Willing);
                appeared.extend(willing.cloned());
            }
        }
    }
}

impl Shard {
    fn copy_accounts(&self) -> Accounts {
        self.accounts.read().clone()
    }
}

impl Frozen {
    /// Returns the cluster version, in which the snapshot is encoded.
    pub fn version(&self) -> u8 {
        self.version
    }

    /// Returns the node records, ordered by id.
    pub fn nodes(&self) -> &[(NodeId, NodeRecord)] {
        &self.records
    }

    /// Returns every session of the node, and whether it is its account's first `Willing` session.
    pub fn sessions_of(&self, node: NodeId) -> Vec<(Entry, bool)> {
        let entries_of = |sessions: &AccountSessions| -> Vec<(Entry, bool)> {
            let first = first_willing(sessions);
            let theirs = sessions.iter().filter(|e| e.session.node == node);
            theirs
                .map(|e| (e.clone(), first == Some(e.session)))
                .collect()
        };
        let hashes = self.nodes.index(node).distinct().into_iter();
        hashes
            .flat_map(|hash| accounts_with_hash(&self.shards[hash.shard()], hash, &self.hasher))
            .flat_map(entries_of)
            .collect()
    }

    /// Serializes the table in the format that [`SessionTable::restore`] reads.
    pub fn write(&self, to: &mut dyn Write) -> io::Result<()> {
        to.write_all(MAGIC)?;
        to.write_all(&[self.version])?;
        let mut head = Vec::new();
        put_number(&mut head, self.applied);
        put_number(&mut head, self.records.len() as u64);
        for (id, record) in &self.records {
            put_number(&mut head, u64::from(id.0));
            put_number(&mut head, record.start);
            put_number(&mut head, record.boot.0);
            put_number(&mut head, record.batch);
            head.push(u8::from(record.is_up) | u8::from(record.is_removed) << 1);
        }
        self.put_versions(&mut head);
        write_block(to, &head)?;
        let mut block = Vec::with_capacity(BLOCK_BYTES * 2);
        let mut count = 0;
        for sessions in self.shards.iter().flat_map(Accounts::iter) {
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

    /// Drops a view of a table that has been replaced. A large one is freed in the background.
    pub(crate) fn drop_gradually(self) {
        let accounts: usize = self.shards.iter().map(Accounts::len).sum();
        if accounts >= GRADUAL_DROP_MIN_ACCOUNTS {
            let segments = self.shards.into_iter().flat_map(Accounts::into_segments);
            gradual_drop::spawn(segments.collect::<Vec<_>>());
        }
    }

    /// Appends the announced versions. Writes nothing if no node supports a version beyond the
    /// cluster's.
    fn put_versions(&self, head: &mut Vec<u8>) {
        let ahead: Vec<(NodeId, u8)> = self
            .records
            .iter()
            .filter_map(|(id, record)| Some((*id, record.reads?)))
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
        let start = reader.number()?;
        let boot = Boot(reader.number()?);
        let batch = reader.number()?;
        let (is_up, is_removed) = match reader.byte()? {
            state @ 0..=2 => (state == 1, state == 2),
            _ => return Err(Malformed),
        };
        nodes.insert(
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
        let id = NodeId(reader.small()?);
        let reads = reader.byte()?;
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
        put_number(out, entry.willing_since.position());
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
        let jid = Jid::parse(&text).map_err(|_| Malformed)?;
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
