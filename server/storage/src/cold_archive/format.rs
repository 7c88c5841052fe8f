//! The cold file format: archive entries ordered by owner and id, in independently readable blocks.
//!
//! ```text
//! file     "MKCOLD01", blocks, index, offset of the index (8 bytes)
//! block    zstd with checksum; for each entry: owner, id, time, sent (0 or 1), peer (8 bytes),
//!          length, stanza
//! index    zstd with checksum: messages, entries, number of blocks; for each block: length,
//!          uncompressed length, owner and id of the first entry, entries, oldest time,
//!          newest time minus oldest time, number of peers, the low 16 bits of each peer
//! ```
//!
//! Numbers without a size are LEB128. A message with two owners is stored twice. Each owner's page
//! then lies in one or two blocks, and one owner's entries can be deleted independently of the
//! other's.

use std::collections::BTreeSet;

use bytes::Bytes;
use cluster::wire::{put_number, take_number};
use meerkat_base::time::Millis;
use sha2::{Digest, Sha256};

use crate::refusal::MESSAGE_BYTES;
use crate::{AccountNumber, ColdPart, MessageId, RemoteJidHash};

const MAGIC: &[u8] = b"MKCOLD01";
/// The uncompressed size at which a block is closed. A page of 50 messages spans one or two blocks.
const BLOCK_BYTES: usize = 64 << 10;
/// The maximum uncompressed block size: an almost full block plus the largest message.
const MAX_BLOCK_BYTES: usize = BLOCK_BYTES + MESSAGE_BYTES + 64;
/// The maximum uncompressed index size, which also limits the number of blocks. It far exceeds that
/// of any file that is written.
const MAX_INDEX_BYTES: usize = 64 << 20;
const LEVEL: i32 = 6;
const TAIL: usize = 8;

/// A message in its owner's archive.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    /// The account whose archive contains the message.
    pub owner: AccountNumber,
    /// The message id.
    pub id: MessageId,
    /// The time at which the message was received.
    pub time: Millis,
    /// True if the owner sent the message.
    pub sent: bool,
    /// The other party of the conversation.
    pub peer: RemoteJidHash,
    /// The serialized stanza.
    pub stanza: Bytes,
}

impl Entry {
    /// Returns the key by which entries are sorted in a file.
    pub fn key(&self) -> (AccountNumber, MessageId) {
        (self.owner, self.id)
    }
}

/// An encoded file and its metadata for the catalogue.
#[derive(Debug, Clone)]
pub struct EncodedFile {
    /// The contents of the file.
    pub bytes: Bytes,
    /// The byte offset of the index.
    pub index_offset: u64,
    /// SHA-256 of the file, in hexadecimal.
    pub checksum: String,
    /// The entries of each owner.
    pub parts: Vec<ColdPart>,
    /// The earliest message timestamp.
    pub oldest: Millis,
    /// The latest message timestamp.
    pub newest: Millis,
    /// The number of distinct messages.
    pub messages: u64,
    /// The number of entries: one per message and owner.
    pub entries: u64,
}

/// The decoded index of a cold file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Index {
    /// The number of distinct messages in the file.
    pub messages: u64,
    /// The number of entries in the file.
    pub entries: u64,
    /// The blocks, in file order.
    pub blocks: Vec<Block>,
}

/// The position of a block and a summary of its contents.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Block {
    /// The byte offset in the file.
    pub offset: u64,
    /// The compressed size in bytes.
    pub length: u64,
    uncompressed_len: usize,
    /// The key of the first entry.
    pub first: (AccountNumber, MessageId),
    /// The number of entries.
    pub entries: u64,
    /// The earliest message timestamp.
    pub oldest: Millis,
    /// The latest message timestamp.
    pub newest: Millis,
    peers: Vec<u16>,
}

/// The reason why a file is corrupt or does not match its catalogue entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CorruptFile(pub &'static str);

impl Index {
    /// Returns the blocks that may contain entries of `owner` with ids in `first..=last`, with
    /// their numbers.
    pub fn blocks_of(
        &self,
        owner: AccountNumber,
        first: MessageId,
        last: MessageId,
    ) -> impl DoubleEndedIterator<Item = (usize, &Block)> {
        // The block before the first one that starts after the key may end with matching entries.
        let from = self
            .blocks
            .partition_point(|block| block.first <= (owner, first))
            .saturating_sub(1);
        let to = self
            .blocks
            .partition_point(|block| block.first <= (owner, last));
        self.blocks.iter().enumerate().take(to).skip(from)
    }

    /// Decodes the index from the bytes between `index_at` and the end of the file.
    pub fn read(bytes: &[u8], index_at: u64) -> Result<Index, CorruptFile> {
        let packed = bytes
            .len()
            .checked_sub(TAIL)
            .and_then(|end| bytes.split_at_checked(end));
        let (packed, tail) = packed.ok_or(CorruptFile("truncated index"))?;
        if tail != index_at.to_be_bytes() {
            return Err(CorruptFile("index offset mismatch"));
        }
        let index = zstd::bulk::decompress(packed, MAX_INDEX_BYTES)
            .map_err(|_| CorruptFile("corrupt index"))?;
        read_index(&index)
            .filter(|index| index.end() == index_at)
            .ok_or(CorruptFile("invalid index"))
    }

    fn end(&self) -> u64 {
        self.blocks
            .last()
            .map_or(MAGIC.len() as u64, |block| block.offset + block.length)
    }
}

impl Block {
    /// Returns true if the block may contain a message with `peer`. False positives are possible.
    pub fn has_peer(&self, peer: RemoteJidHash) -> bool {
        self.peers.binary_search(&peer_tag(peer)).is_ok()
    }

    /// Decompresses and decodes the entries of this block.
    pub fn read(&self, bytes: &[u8]) -> Result<Vec<Entry>, CorruptFile> {
        let garbled = CorruptFile("corrupt block");
        if self.uncompressed_len > MAX_BLOCK_BYTES {
            return Err(garbled);
        }
        let unpacked =
            zstd::bulk::decompress(bytes, self.uncompressed_len).map_err(|_| garbled.clone())?;
        let unpacked = Bytes::from(unpacked);
        let entries = read_entries(&unpacked).ok_or(garbled.clone())?;
        if entries.len() as u64 == self.entries
            && entries.first().map(Entry::key) == Some(self.first)
        {
            Ok(entries)
        } else {
            Err(garbled)
        }
    }
}

/// Encodes one or more entries as a file. This takes about a second, so do not call it on a runtime
/// worker thread.
pub fn write(mut entries: Vec<Entry>) -> Result<EncodedFile, std::io::Error> {
    entries.sort_unstable_by_key(Entry::key);
    let mut packer = zstd::bulk::Compressor::new(LEVEL)?;
    packer.include_checksum(true)?;
    let mut bytes = MAGIC.to_vec();
    let mut blocks = Vec::new();
    let mut open = BlockBuilder::default();
    for entry in &entries {
        open.push(entry);
        if open.bytes.len() >= BLOCK_BYTES {
            open.close(&mut packer, &mut bytes, &mut blocks)?;
        }
    }
    open.close(&mut packer, &mut bytes, &mut blocks)?;
    let messages = entries
        .iter()
        .map(|entry| entry.id)
        .collect::<BTreeSet<_>>()
        .len() as u64;
    let index = Index {
        messages,
        entries: entries.len() as u64,
        blocks,
    };
    let index_at = bytes.len() as u64;
    bytes.extend_from_slice(&packer.compress(&write_index(&index))?);
    bytes.extend_from_slice(&index_at.to_be_bytes());
    let times = || entries.iter().map(|entry| entry.time);
    Ok(EncodedFile {
        index_offset: index_at,
        checksum: checksum(&bytes),
        parts: parts(&entries),
        oldest: times().min().unwrap_or_default(),
        newest: times().max().unwrap_or_default(),
        messages,
        entries: index.entries,
        bytes: bytes.into(),
    })
}

/// Decodes a whole file, after verifying it against the `expected` checksum from the catalogue.
pub fn read(
    bytes: &[u8],
    expected: &str,
    index_at: u64,
) -> Result<(Index, Vec<Entry>), CorruptFile> {
    if checksum(bytes) != expected {
        return Err(CorruptFile("checksum mismatch"));
    }
    if !bytes.starts_with(MAGIC) {
        return Err(CorruptFile(
            "not a cold file, or written by a newer Meerkat",
        ));
    }
    let at = usize::try_from(index_at).unwrap_or(usize::MAX);
    let index = Index::read(bytes.get(at..).unwrap_or_default(), index_at)?;
    let mut entries = Vec::new();
    for block in &index.blocks {
        let from = block.offset as usize;
        let to = (block.offset + block.length) as usize;
        entries.extend(block.read(bytes.get(from..to).unwrap_or_default())?);
    }
    let messages = entries
        .iter()
        .map(|entry| entry.id)
        .collect::<BTreeSet<_>>()
        .len() as u64;
    let is_ordered = entries.is_sorted_by(|one, next| one.key() < next.key());
    if is_ordered && index.entries == entries.len() as u64 && index.messages == messages {
        Ok((index, entries))
    } else {
        Err(CorruptFile("the index does not match the entries"))
    }
}

/// Returns one part per owner. `entries` must be sorted by key.
pub fn parts(entries: &[Entry]) -> Vec<ColdPart> {
    let of_owner = entries.chunk_by(|one, next| one.owner == next.owner);
    let parts = of_owner.filter_map(|entries| {
        let first = entries.first()?;
        let last = entries.last()?;
        Some(ColdPart {
            owner: first.owner,
            first: first.id,
            last: last.id,
            entries: entries.len() as u64,
        })
    });
    parts.collect()
}

/// Returns the checksum of a file: its SHA-256 digest in hexadecimal.
pub fn checksum(bytes: &[u8]) -> String {
    hex::encode(Sha256::digest(bytes))
}

/// A block under construction.
#[derive(Default)]
struct BlockBuilder {
    bytes: Vec<u8>,
    first: Option<(AccountNumber, MessageId)>,
    entries: u64,
    times: Option<(Millis, Millis)>,
    peers: BTreeSet<u16>,
}

impl BlockBuilder {
    fn push(&mut self, entry: &Entry) {
        for number in [entry.owner.0, entry.id.0, entry.time, u64::from(entry.sent)] {
            put_number(&mut self.bytes, number);
        }
        self.bytes.extend_from_slice(&entry.peer.0.to_be_bytes());
        put_number(&mut self.bytes, entry.stanza.len() as u64);
        self.bytes.extend_from_slice(&entry.stanza);
        self.first.get_or_insert(entry.key());
        self.entries += 1;
        let (oldest, newest) = self.times.unwrap_or((entry.time, entry.time));
        self.times = Some((oldest.min(entry.time), newest.max(entry.time)));
        self.peers.insert(peer_tag(entry.peer));
    }

    fn close(
        &mut self,
        packer: &mut zstd::bulk::Compressor<'_>,
        file: &mut Vec<u8>,
        blocks: &mut Vec<Block>,
    ) -> Result<(), std::io::Error> {
        let open = std::mem::take(self);
        let (Some(first), Some((oldest, newest))) = (open.first, open.times) else {
            return Ok(());
        };
        let packed = packer.compress(&open.bytes)?;
        blocks.push(Block {
            offset: file.len() as u64,
            length: packed.len() as u64,
            uncompressed_len: open.bytes.len(),
            first,
            entries: open.entries,
            oldest,
            newest,
            peers: open.peers.into_iter().collect(),
        });
        file.extend_from_slice(&packed);
        Ok(())
    }
}

/// Truncates a peer hash to 16 bits, which is enough to skip most blocks that lack the peer.
fn peer_tag(peer: RemoteJidHash) -> u16 {
    peer.0 as u16
}

fn write_index(index: &Index) -> Vec<u8> {
    let mut bytes = Vec::new();
    for number in [index.messages, index.entries, index.blocks.len() as u64] {
        put_number(&mut bytes, number);
    }
    for block in &index.blocks {
        let (owner, id) = block.first;
        let times = [block.oldest, block.newest - block.oldest];
        for number in [
            block.length,
            block.uncompressed_len as u64,
            owner.0,
            id.0,
            block.entries,
        ]
        .into_iter()
        .chain(times)
        {
            put_number(&mut bytes, number);
        }
        put_number(&mut bytes, block.peers.len() as u64);
        block
            .peers
            .iter()
            .for_each(|peer| bytes.extend_from_slice(&peer.to_be_bytes()));
    }
    bytes
}

fn read_index(mut bytes: &[u8]) -> Option<Index> {
    let bytes = &mut bytes;
    let messages = take_number(bytes)?;
    let entries = take_number(bytes)?;
    let count = take_number(bytes)?;
    let mut blocks = Vec::new();
    let mut at = MAGIC.len() as u64;
    for _ in 0..count {
        let length = take_number(bytes)?;
        let unpacked = usize::try_from(take_number(bytes)?).ok()?;
        let first = (
            AccountNumber(take_number(bytes)?),
            MessageId(take_number(bytes)?),
        );
        let entries = take_number(bytes)?;
        let oldest = take_number(bytes)?;
        let newest = oldest.checked_add(take_number(bytes)?)?;
        let mut peers = Vec::new();
        for _ in 0..take_number(bytes)? {
            let (peer, rest) = bytes.split_first_chunk()?;
            peers.push(u16::from_be_bytes(*peer));
            *bytes = rest;
        }
        blocks.push(Block {
            offset: at,
            length,
            uncompressed_len: unpacked,
            first,
            entries,
            oldest,
            newest,
            peers,
        });
        at = at.checked_add(length)?;
    }
    bytes.is_empty().then_some(Index {
        messages,
        entries,
        blocks,
    })
}

fn read_entries(block: &Bytes) -> Option<Vec<Entry>> {
    let mut entries = Vec::new();
    let mut bytes: &[u8] = block;
    while !bytes.is_empty() {
        let owner = take_number(&mut bytes)?;
        let id = take_number(&mut bytes)?;
        let time = take_number(&mut bytes)?;
        let sent = take_number(&mut bytes)?;
        let (peer, rest) = bytes.split_first_chunk()?;
        bytes = rest;
        let length = usize::try_from(take_number(&mut bytes)?).ok()?;
        let (stanza, rest) = bytes.split_at_checked(length)?;
        bytes = rest;
        entries.push(Entry {
            owner: AccountNumber(owner),
            id: MessageId(id),
            time,
            sent: sent != 0,
            peer: RemoteJidHash(u64::from_be_bytes(*peer)),
            stanza: block.slice_ref(stanza),
        });
    }
    Some(entries)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entries(count: u64) -> Vec<Entry> {
        let entry = |n: u64| Entry {
            owner: AccountNumber(1 + n % 3),
            id: MessageId(100 + n / 2),
            time: 1_700_000_000_000 + n * 1_000,
            sent: n.is_multiple_of(2),
            peer: RemoteJidHash(n % 7 * 0x0123_4567_89ab_cdef),
            stanza: format!(
                "<message><body>{n} {}</body></message>",
                "x".repeat(n as usize % 500)
            )
            .into(),
        };
        let mut entries: Vec<Entry> = (0..count).map(entry).collect();
        entries.sort_by_key(Entry::key);
        entries.dedup_by_key(|entry| entry.key());
        entries
    }

    #[test]
    fn file_round_trips() {
        for count in [1, 2, 3_000] {
            let entries = entries(count);
            let written = write(entries.clone()).expect("writes");
            let (index, read) =
                read(&written.bytes, &written.checksum, written.index_offset).expect("reads");
            assert_eq!(read, entries);
            assert_eq!(
                (index.entries, written.entries),
                (entries.len() as u64, entries.len() as u64)
            );
            assert_eq!(index.messages, written.messages);
            assert_eq!(written.parts, parts(&entries));
            assert_eq!(
                written.parts.iter().map(|part| part.entries).sum::<u64>(),
                written.entries
            );
        }
    }

    #[test]
    fn blocks_are_found_by_owner_id_and_peer() {
        let entries = entries(3_000);
        let written = write(entries.clone()).expect("writes");
        let at = written.index_offset as usize;
        let index = Index::read(&written.bytes[at..], written.index_offset).expect("reads");
        assert!(index.blocks.len() > 5, "{} blocks", index.blocks.len());
        for entry in &entries {
            let found: Vec<Entry> = index
                .blocks_of(entry.owner, entry.id, entry.id)
                .filter(|(_, block)| block.has_peer(entry.peer))
                .flat_map(|(_, block)| {
                    let bytes = &written.bytes
                        [block.offset as usize..(block.offset + block.length) as usize];
                    block.read(bytes).expect("reads")
                })
                .filter(|found| found.key() == entry.key())
                .collect();
            assert_eq!(found, std::slice::from_ref(entry));
        }
        let hers = index
            .blocks_of(AccountNumber(2), MessageId(0), MessageId(u64::MAX))
            .count();
        assert!(
            hers <= index.blocks.len() / 2,
            "{hers} of {} blocks",
            index.blocks.len()
        );
        assert_eq!(
            index
                .blocks_of(AccountNumber(0), MessageId(0), MessageId(u64::MAX))
                .count(),
            0
        );
    }

    /// A file with a wrong checksum is rejected as a whole, and so is any block with a modified
    /// byte.
    #[test]
    fn flipped_byte_is_detected() {
        let written = write(entries(300)).expect("writes");
        let at = written.index_offset as usize;
        let index = Index::read(&written.bytes[at..], written.index_offset).expect("reads");
        for place in (0..written.bytes.len()).step_by(7) {
            let mut bytes = written.bytes.to_vec();
            bytes[place] ^= 1;
            assert!(read(&bytes, &written.checksum, written.index_offset).is_err());
            if place >= at {
                assert!(
                    Index::read(&bytes[at..], written.index_offset).is_err(),
                    "byte {place}"
                );
            }
            for block in &index.blocks {
                let range = block.offset as usize..(block.offset + block.length) as usize;
                assert_eq!(
                    block.read(&bytes[range.clone()]).is_err(),
                    range.contains(&place),
                    "byte {place}"
                );
            }
        }
        assert!(
            read(
                &written.bytes[..at],
                &written.checksum,
                written.index_offset
            )
            .is_err()
        );
        assert!(Index::read(&[], 0).is_err());
    }
}
