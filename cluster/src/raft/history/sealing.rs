//! The leader *seals* each entry as it appends it: it puts the running hash before the payload.
//!
//! ```text
//! 255 | hash (8 bytes, big-endian) | batch, record, or nothing for a leader's first entry
//! ```
//!
//! Other nodes take the hash from there. A damaged payload is thus repaired as damage, and is not
//! mistaken for another history. A membership has no room for a hash, so each node computes that.

use bytes::Bytes;
use openraft::EntryPayload;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::raft::codec::put_entry;
use crate::raft::{Entry, Proposal};
use crate::wire::HASHED;

/// A batch starts with its version, and a record with 0.
const MARKER: u8 = 255;
const HEADER_BYTES: usize = 9;

/// Seals an entry that this node has created. The hash starts with the entry that raises the cluster
/// version to [`HASHED`]. `salt` is unique to this process.
pub fn seal(entry: &mut Entry, previous: Option<u64>, salt: u64) {
    let content: &[u8] = match &entry.payload {
        EntryPayload::Blank => &[],
        EntryPayload::Normal(Proposal(bytes)) if bytes.first() != Some(&MARKER) => bytes,
        _ => return,
    };
    if previous.is_none() && content.first() < Some(&HASHED) {
        return;
    }
    let seed = previous.unwrap_or_default() ^ salt ^ entry.log_id.leader_id.term;
    let hash = chain(content, seed).to_be_bytes();
    let sealed = [&[MARKER][..], &hash, content].concat();
    entry.payload = EntryPayload::Normal(Proposal(sealed.into()));
}

pub fn is_sealed(entry: &Entry) -> bool {
    matches!(&entry.payload, EntryPayload::Normal(Proposal(bytes)) if stored_hash(bytes).is_some())
}

/// Returns the entry as it was proposed.
pub fn unseal(mut entry: Entry) -> Entry {
    if let EntryPayload::Normal(Proposal(bytes)) = &entry.payload
        && stored_hash(bytes).is_some()
    {
        entry.payload = match bytes.slice(HEADER_BYTES..) {
            content if content.is_empty() => EntryPayload::Blank,
            content => EntryPayload::Normal(Proposal(content)),
        };
    }
    entry
}

/// Returns the running hash at an entry, if the log has one. `previous` is that of the entry before.
pub fn hash_of(entry: &Entry, previous: Option<u64>) -> Option<u64> {
    if let EntryPayload::Normal(Proposal(bytes)) = &entry.payload {
        return stored_hash(bytes);
    }
    let seed = previous?;
    let mut encoded = Vec::new();
    put_entry(&mut encoded, entry);
    Some(chain(&encoded, seed))
}

fn stored_hash(payload: &Bytes) -> Option<u64> {
    let hash = payload.strip_prefix(&[MARKER])?.first_chunk()?;
    Some(u64::from_be_bytes(*hash))
}

/// Never returns 0, which stands for an unknown hash.
fn chain(content: &[u8], seed: u64) -> u64 {
    xxh3_64_with_seed(content, seed).max(1)
}
