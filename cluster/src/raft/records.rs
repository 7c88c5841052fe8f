//! Records in the Raft log: entries that the session table skips, and that the application reads
//! back at its own pace.
//!
//! ```text
//! 0 | record
//! ```
//!
//! A batch of commands starts with its version, which is never 0.

use std::io;
use std::path::PathBuf;

use bytes::Bytes;
use openraft::EntryPayload;
use openraft::storage::RaftLogReader;

use super::history::sealing::unseal;
use super::log::Log;
use super::node::open_log;
use super::{Entry, Proposal};

const MARKER: u8 = 0;

/// The records of consecutive log entries.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RecordPage {
    /// The records, each with the index of its entry.
    pub records: Vec<(u64, Bytes)>,
    /// The index of the last entry read, which need not be a record.
    pub end: u64,
}

/// The reason why records could not be read.
#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    /// The next entry was purged, or a snapshot has replaced it.
    #[error("the Raft log no longer has the next entry")]
    Purged,
    /// The log could not be read.
    #[error("failed to read the Raft log: {0}")]
    Disk(#[from] io::Error),
    /// The node has stopped.
    #[error("Raft has stopped")]
    Stopped,
}

/// Returns the payload of the log entry for a record.
pub(crate) fn to_entry(record: &[u8]) -> Bytes {
    [&[MARKER], record].concat().into()
}

pub(crate) fn is_record(payload: &[u8]) -> bool {
    payload.first() == Some(&MARKER)
}

impl Log {
    /// Reads a limited number of the entries after `after`, up to `last`, which must exist.
    pub async fn page(mut self, after: u64, last: u64) -> Result<RecordPage, ReadError> {
        let entries = self.limited_get_log_entries(after + 1, last + 1).await?;
        if entries.is_empty() {
            return Err(ReadError::Purged);
        }
        page_of(entries, after)
    }
}

/// Reads the next records after `after` from a stopped node's log, including those that may never
/// have been committed. At the end of the log, the page ends at `after`.
pub async fn read_stored_records(folder: PathBuf, after: u64) -> Result<RecordPage, ReadError> {
    let mut log = open_log(folder).await.map_err(io::Error::other)?;
    page_of(
        log.limited_get_log_entries(after + 1, u64::MAX).await?,
        after,
    )
}

fn page_of(entries: Vec<Entry>, after: u64) -> Result<RecordPage, ReadError> {
    let mut page = RecordPage {
        records: Vec::new(),
        end: after,
    };
    for entry in entries {
        if entry.log_id.index != page.end + 1 {
            return Err(ReadError::Purged);
        }
        page.end += 1;
        if let EntryPayload::Normal(Proposal(payload)) = unseal(entry).payload
            && is_record(&payload)
        {
            page.records.push((page.end, payload.slice(1..)));
        }
    }
    Ok(page)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// These bytes must never change: they are in the logs of version 4 nodes.
    #[test]
    fn record_entry_keeps_its_encoding() {
        assert_eq!(to_entry(b"record"), &b"\0record"[..]);
        assert!(is_record(b"\0"));
        assert!(!is_record(b"\x01"));
        assert!(!is_record(b""));
    }
}
