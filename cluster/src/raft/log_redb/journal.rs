//! The journal, which makes a small append durable with one block. A transaction of redb writes
//! about ten, so the entries move there only in bulk.
//!
//! ```text
//! record:  generation (8 bytes) | checksum (8) | length (4) | content | zeros up to a block's end
//! content: option (committed log id) | count x entry
//! ```
//!
//! Each transaction of redb takes over all entries, and stores the next *generation*. Records of
//! earlier generations are obsolete, so the file is reused from its start without being erased.
//! A record is synced before the next is written, and shares no block with it. Only the last can
//! therefore be incomplete after a power loss.
//!
//! The journal needs cluster version 6. A build that has this version but no journal ignores the
//! file, and would diverge: return to one only after an orderly stop, which removes the journal.

use std::fs::File;
use std::io::{self, ErrorKind};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use bytes::Bytes;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::{EncodedEntry, evict_from_page_cache};
use crate::raft::LogId;
use crate::raft::codec::{put_log_id, read_log_id};
use crate::raft::private_files::private_file;
use crate::raft::snapshots::path_error;
use crate::wire::{Malformed, Reader, put_bytes, put_number, put_option};

const BLOCK_BYTES: usize = 4096;
const FILE_BYTES: usize = 256 * BLOCK_BYTES;
/// A larger append goes straight to redb, because writing it twice would cost more than it saves.
const RECORD_MAX_BYTES: usize = 16 * BLOCK_BYTES;
const HEADER_BYTES: usize = 20;

pub struct Journal {
    path: PathBuf,
    file: File,
    generation: u64,
    /// The offset of the next record.
    end: usize,
}

/// The records of one generation.
#[derive(Default)]
pub struct Recovered {
    pub entries: Vec<Bytes>,
    pub committed: Option<LogId>,
}

/// Returns the path of a log's journal.
pub fn path_of(log: &Path) -> PathBuf {
    log.with_extension("journal")
}

impl Journal {
    /// Creates the file at its full size, so that later syncs write no metadata.
    pub fn create(path: PathBuf) -> io::Result<Journal> {
        let create = || {
            let file = private_file().truncate(true).open(&path)?;
            file.write_all_at(&vec![0; FILE_BYTES], 0)?;
            // The kernel would keep the zeros in large folios, and write back whole ones.
            evict_from_page_cache(&path)?;
            if let Some(folder) = path.parent() {
                File::open(folder)?.sync_all()?;
            }
            Ok(file)
        };
        // Stanzas could imitate the records of a generation that clients can predict.
        let mut random = [0; 8];
        aws_lc_rs::rand::fill(&mut random).map_err(|error| path_error(&path, error))?;
        Ok(Journal {
            file: create().map_err(|error: io::Error| path_error(&path, error))?,
            path,
            generation: u64::from_be_bytes(random) >> 1,
            end: FILE_BYTES,
        })
    }

    pub fn next_generation(&self) -> u64 {
        self.generation + 1
    }

    /// Starts the next generation, which redb must already have stored.
    pub fn restart(&mut self) {
        self.generation += 1;
        self.end = 0;
    }

    /// Writes and syncs a record. Returns `false`, and writes nothing, if it does not fit.
    pub fn append(
        &mut self,
        entries: &[&EncodedEntry],
        committed: Option<LogId>,
    ) -> io::Result<bool> {
        let room = RECORD_MAX_BYTES.min(FILE_BYTES - self.end);
        if entries.iter().map(|(_, bytes)| bytes.len()).sum::<usize>() > room {
            return Ok(false);
        }
        let record = self.encode(entries, committed);
        if record.len() > room {
            return Ok(false);
        }
        let written = self.file.write_all_at(&record, self.end as u64);
        written
            .and_then(|()| self.file.sync_data())
            .map_err(|error| path_error(&self.path, error))?;
        self.end += record.len();
        Ok(true)
    }

    fn encode(&self, entries: &[&EncodedEntry], committed: Option<LogId>) -> Vec<u8> {
        let mut record = Vec::with_capacity(BLOCK_BYTES);
        record.resize(HEADER_BYTES, 0);
        put_option(&mut record, committed, put_log_id);
        put_number(&mut record, entries.len() as u64);
        for (_, bytes) in entries {
            put_bytes(&mut record, bytes);
        }
        let (header, content) = record.split_at_mut(HEADER_BYTES);
        header[..8].copy_from_slice(&self.generation.to_be_bytes());
        header[8..16].copy_from_slice(&checksum(content, self.end).to_be_bytes());
        header[16..].copy_from_slice(&(content.len() as u32).to_be_bytes());
        record.resize(record.len().next_multiple_of(BLOCK_BYTES), 0);
        record
    }
}

/// Reads the records of a generation. Fails with `InvalidData` if acknowledged ones are lost.
pub fn recover(path: &Path, generation: u64) -> io::Result<Recovered> {
    let damaged =
        |reason: &str| io::Error::new(ErrorKind::InvalidData, path_error(path, reason).to_string());
    let file = match evict_from_page_cache(path).and_then(|()| std::fs::read(path)) {
        Ok(file) if file.len() == FILE_BYTES => Bytes::from(file),
        Ok(_) => return Err(damaged("the file is truncated")),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            return Err(damaged("the file is missing"));
        }
        Err(error) => return Err(path_error(path, error)),
    };
    // redb repairs damage in its last transaction by rolling that back.
    if content_at(&file, 0, generation.wrapping_add(1)).is_some() {
        return Err(damaged(
            "the log has lost entries that precede this journal",
        ));
    }
    let mut recovered = Recovered::default();
    let mut offset = 0;
    while let Some(content) = content_at(&file, offset, generation) {
        offset += (HEADER_BYTES + content.len()).next_multiple_of(BLOCK_BYTES);
        recovered
            .add(content)
            .map_err(|Malformed| damaged("a record is malformed"))?;
    }
    let mut rest = (offset..FILE_BYTES).step_by(BLOCK_BYTES);
    if rest.any(|later| content_at(&file, later, generation).is_some()) {
        return Err(damaged(&format!("the record at byte {offset} is corrupt")));
    }
    Ok(recovered)
}

impl Recovered {
    fn add(&mut self, content: Bytes) -> Result<(), Malformed> {
        let mut reader = Reader::new(content);
        self.committed = reader.option(read_log_id)?.or(self.committed);
        for _ in 0..reader.count()? {
            self.entries.push(reader.bytes()?);
        }
        reader.end()
    }
}

/// Returns the content of the intact record of this generation at `offset`, if there is one.
fn content_at(file: &Bytes, offset: usize, generation: u64) -> Option<Bytes> {
    let rest = file.get(offset..)?;
    let rest = rest.strip_prefix(&generation.to_be_bytes())?;
    let (stored, rest) = rest.split_first_chunk()?;
    let (length, rest) = rest.split_first_chunk()?;
    let content = rest.get(..u32::from_be_bytes(*length) as usize)?;
    (checksum(content, offset) == u64::from_be_bytes(*stored)).then(|| file.slice_ref(content))
}

fn checksum(content: &[u8], offset: usize) -> u64 {
    xxh3_64_with_seed(content, offset as u64)
}
