//! The running hash of the log (delivery: one-history).
//!
//! Raft assumes that a term and an index identify an entry. A node that is reverted to a snapshot
//! of its disk uses both again, so each entry also carries a hash of itself and of all before it.
//!
//! The entries of one leader form an *epoch*, whose id is its first hash. That hash includes a
//! random number. Epochs are remembered long after their entries are purged, so two logs can be
//! compared at any index.
//!
//! ```text
//! history: known from | committed | last | count x (start | term | node | id)
//!          | count x (index | hash) | option (voters | membership index | epoch)
//! ```
//!
//! The leader hashes an entry when it appends it. Hashing only applied entries would be too late,
//! because a follower takes its own uncommitted entries for the leader's.

pub(super) mod guard;
pub(super) mod sealing;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;
use parking_lot::Mutex;

use super::Entry;
use crate::wire::{Malformed, Reader, put_number, put_option};

/// A node that has missed more elections than this cannot be compared.
const MAX_EPOCHS: usize = 1024;
/// The number of applied entries whose hashes are kept. Older ones are compared by their epoch.
const KEPT_HASHES: u64 = 16 * 1024;

pub(crate) type SharedHistory = Arc<Mutex<LogHistory>>;

/// Identifies an entry together with all entries before it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LogMark {
    /// The entry's index.
    pub index: u64,
    /// The id of the entry's epoch, or 0 if the log had no hash yet.
    pub epoch: u64,
    /// The running hash, or 0 if it is unknown.
    pub hash: u64,
}

/// Orders two quorums whose histories differ. The greater one continues: that with more voters, or
/// else that with the later membership.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct QuorumRank {
    voters: u64,
    membership_index: u64,
    epoch: u64,
}

/// A summary of a node's log, with which another node can compare its own.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LogHistory {
    /// The epochs of earlier entries are omitted.
    known_from: u64,
    committed: u64,
    last: u64,
    epochs: Vec<Epoch>,
    /// The running hash at some indexes, in ascending order.
    hashes: VecDeque<(u64, u64)>,
    quorum: Option<QuorumRank>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Epoch {
    start: u64,
    /// The leader's term and node.
    leader: (u64, u64),
    id: u64,
}

impl LogHistory {
    /// Returns the index of the last entry that is known to be committed.
    pub fn committed(&self) -> u64 {
        self.committed
    }

    /// Returns the index of the last entry.
    pub fn last(&self) -> u64 {
        self.last
    }

    /// Returns whether the log has reached the cluster version that has a running hash.
    pub fn is_hashed(&self) -> bool {
        !self.epochs.is_empty()
    }

    /// Returns the rank of the quorum to which the node belongs at the moment, if any.
    pub fn quorum(&self) -> Option<QuorumRank> {
        self.quorum
    }

    /// Returns the mark of an entry, or `None` if it does not exist or is too old.
    pub fn mark(&self, index: u64) -> Option<LogMark> {
        if index > self.last || (1..self.known_from).contains(&index) {
            return None;
        }
        let sample = self.hashes.binary_search_by_key(&index, |(at, _)| *at);
        Some(LogMark {
            index,
            epoch: self.epochs_up_to(index).last().map_or(0, |epoch| epoch.id),
            hash: sample.map_or(0, |at| self.hashes[at].1),
        })
    }

    /// Returns whether the log has this entry. One that is too old to be compared counts as present.
    pub fn contains(&self, mark: LogMark) -> bool {
        mark.index <= self.last && self.mark(mark.index).is_none_or(|own| own.matches(mark))
    }

    /// Returns whether the log has all entries that `other` has committed.
    pub fn continues(&self, other: &LogHistory) -> bool {
        let committed = other.mark(other.committed);
        committed.is_none_or(|mark| self.contains(mark))
    }

    /// Returns whether the logs differ in a way that Raft cannot repair: in a committed entry, or
    /// in entries that have the same term and index.
    pub fn conflicts_with(&self, other: &LogHistory) -> bool {
        let common = self.committed.min(other.committed);
        let is_reused = |theirs: &Epoch| {
            let own = self
                .epochs
                .binary_search_by_key(&theirs.leader, |own| own.leader);
            own.is_ok_and(|at| self.epochs[at] != *theirs)
        };
        let marks = self.mark(common).zip(other.mark(common));
        marks.is_some_and(|(own, theirs)| own.epoch != theirs.epoch)
            || other.epochs.iter().any(is_reused)
            || self.differs_within_epoch(other)
    }

    fn differs_within_epoch(&self, other: &LogHistory) -> bool {
        let marks = |(index, _): &(u64, u64)| self.mark(*index).zip(other.mark(*index));
        let mut samples = other.hashes.iter().filter_map(marks);
        samples.any(|(own, theirs)| own.epoch == theirs.epoch && !own.matches(theirs))
    }

    /// Encodes the history for another node.
    pub fn encode(&self) -> Bytes {
        let mut out = Vec::new();
        self.outline(0).put(&mut out);
        out.into()
    }

    /// Decodes the result of [`LogHistory::encode`].
    pub fn decode(bytes: Bytes) -> Result<LogHistory, Malformed> {
        LogHistory::read(&mut Reader::new(bytes))
    }

    /// Returns the history of a log without hashes, which is committed up to `last`.
    pub(super) fn unhashed(last: u64) -> LogHistory {
        LogHistory {
            committed: last,
            last,
            ..LogHistory::default()
        }
    }

    /// Records the next entry.
    pub(super) fn push(&mut self, entry: &Entry) {
        self.last = entry.log_id.index;
        let Some(hash) = sealing::hash_of(entry, self.last_hash()) else {
            return;
        };
        self.hashes.push_back((self.last, hash));
        let leader = (entry.log_id.leader_id.term, entry.log_id.leader_id.node_id);
        if self.epochs.last().is_none_or(|last| last.leader != leader) {
            self.epochs.push(Epoch {
                start: self.last,
                leader,
                id: hash,
            });
        }
    }

    pub(super) fn last_hash(&self) -> Option<u64> {
        self.hashes.back().map(|(_, hash)| *hash)
    }

    pub(super) fn truncate_after(&mut self, last: u64) {
        self.last = self.last.min(last);
        self.epochs.truncate(self.epochs_up_to(last).len());
        let kept = self.hashes.partition_point(|(index, _)| *index <= last);
        self.hashes.truncate(kept);
    }

    pub(super) fn commit(&mut self, index: u64) {
        self.committed = self.committed.max(index.min(self.last));
    }

    /// Forgets the hashes and epochs that are far behind the last applied entry.
    pub(super) fn trim(&mut self, applied: u64) {
        let is_old = |(index, _): &(u64, u64)| index + KEPT_HASHES < applied;
        self.hashes.drain(..self.hashes.partition_point(is_old));
        let surplus = self.epochs_up_to(applied).len().saturating_sub(MAX_EPOCHS);
        if surplus > 0 {
            self.epochs.drain(..surplus);
            self.known_from = self.epochs[0].start;
        }
    }

    /// Returns the history that a snapshot at this index stores.
    pub(super) fn up_to(&self, index: u64) -> LogHistory {
        LogHistory {
            known_from: self.known_from,
            epochs: self.epochs_up_to(index).to_vec(),
            hashes: self.sample(index).into_iter().collect(),
            ..LogHistory::unhashed(index)
        }
    }

    /// Continues from a snapshot. Like Raft, this keeps later entries if they follow it.
    pub(super) fn install(&mut self, snapshot: LogHistory) {
        if self.continues(&snapshot) {
            self.commit(snapshot.committed);
        } else {
            *self = snapshot;
        }
    }

    /// Returns a small copy, which reaches back to the epoch before that of the entry `from`.
    fn outline(&self, from: u64) -> LogHistory {
        let earlier = self.epochs_up_to(from.min(self.committed));
        let omitted = earlier.len().saturating_sub(2);
        let mut outline = LogHistory {
            known_from: match omitted {
                0 => self.known_from,
                _ => self.epochs[omitted].start,
            },
            epochs: self.epochs[omitted..].to_vec(),
            hashes: VecDeque::new(),
            ..*self
        };
        for index in [self.committed, self.last] {
            outline.add_sample(self.sample(index));
        }
        outline
    }

    fn sample(&self, index: u64) -> Option<(u64, u64)> {
        let hash = self.mark(index)?.hash;
        (hash != 0).then_some((index, hash))
    }

    fn add_sample(&mut self, sample: Option<(u64, u64)>) {
        if let Some(sample) = sample
            && let Err(at) = self.hashes.binary_search(&sample)
        {
            self.hashes.insert(at, sample);
        }
    }

    fn epochs_up_to(&self, index: u64) -> &[Epoch] {
        &self.epochs[..self.epochs.partition_point(|epoch| epoch.start <= index)]
    }

    pub(super) fn put(&self, out: &mut Vec<u8>) {
        let put = |out: &mut Vec<u8>, numbers: &[u64]| {
            numbers.iter().for_each(|number| put_number(out, *number));
        };
        put(out, &[self.known_from, self.committed, self.last]);
        put_number(out, self.epochs.len() as u64);
        for Epoch { start, leader, id } in &self.epochs {
            put(out, &[*start, leader.0, leader.1, *id]);
        }
        put_number(out, self.hashes.len() as u64);
        for (index, hash) in &self.hashes {
            put(out, &[*index, *hash]);
        }
        put_option(out, self.quorum, |out, rank| {
            put(out, &[rank.voters, rank.membership_index, rank.epoch]);
        });
    }

    pub(super) fn read(reader: &mut Reader) -> Result<LogHistory, Malformed> {
        let mut history = LogHistory {
            known_from: reader.number()?,
            committed: reader.number()?,
            last: reader.number()?,
            ..LogHistory::default()
        };
        for _ in 0..reader.count()? {
            history.epochs.push(Epoch {
                start: reader.number()?,
                leader: (reader.number()?, reader.number()?),
                id: reader.number()?,
            });
        }
        for _ in 0..reader.count()? {
            history
                .hashes
                .push_back((reader.number()?, reader.number()?));
        }
        history.quorum = reader.option(|reader| {
            Ok(QuorumRank {
                voters: reader.number()?,
                membership_index: reader.number()?,
                epoch: reader.number()?,
            })
        })?;
        Ok(history)
    }
}

impl LogMark {
    fn matches(self, other: LogMark) -> bool {
        self.epoch == other.epoch && (self.hash == other.hash || self.hash == 0 || other.hash == 0)
    }
}
