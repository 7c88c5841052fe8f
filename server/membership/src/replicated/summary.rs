//! The summary of its data that a node sends to the others, and the relation of two summaries.

use cluster::{LogHistory, LogMark};
use meerkat_base::time::Millis;
use meerkat_storage::replica::FileProgress;
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct DataSummary {
    pub name: String,
    /// The node's id, or 0 if it has none that it may use.
    pub id: u32,
    pub is_diverged: bool,
    identity: String,
    recreated: Millis,
    written: Millis,
    /// The index, epoch and hash of the last entry that the file reflects.
    applied: (u64, u64, u64),
    /// The encoded history of the node's Raft log, in hexadecimal.
    history: Option<String>,
}

/// How another node's data relates to this node's.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Relation {
    /// One history continues the other.
    Same,
    Conflicting,
    /// An operator has re-created the cluster, and only the other node belongs to the new one.
    Successor,
    /// Like `Successor`, but this node has accepted writes since then.
    ConflictingSuccessor,
    Predecessor,
    /// The other node has no copy, or the copies do not record which is the later one.
    Unknown,
}

impl DataSummary {
    pub fn new(name: &str, id: u32, file: FileProgress, log: Option<&LogHistory>) -> DataSummary {
        let LogMark { index, epoch, hash } = file.applied;
        DataSummary {
            name: name.to_owned(),
            id,
            is_diverged: false,
            identity: file.identity,
            recreated: file.recreated,
            written: file.written,
            applied: (index, epoch, hash),
            history: log.map(|history| hex::encode(history.encode())),
        }
    }

    pub fn history(&self) -> Option<LogHistory> {
        LogHistory::decode(hex::decode(self.history.as_ref()?).ok()?.into()).ok()
    }

    /// Returns the history, if the log is that of the same cluster as `own`'s.
    pub fn history_beside(&self, own: &DataSummary) -> Option<LogHistory> {
        self.history().filter(|_| self.identity == own.identity)
    }

    /// Returns the index of the last entry that the node knows to be committed.
    pub fn committed(&self) -> u64 {
        let in_log = self.history().map_or(0, |history| history.committed());
        in_log.max(self.applied().index)
    }

    pub fn relation_to(&self, other: Option<&DataSummary>) -> Relation {
        use std::cmp::Ordering::{Equal, Greater, Less};
        let Some(other) = other else {
            return Relation::Unknown;
        };
        match (other.recreated, &other.identity).cmp(&(self.recreated, &self.identity)) {
            // An earlier release does not record when it re-creates a cluster.
            Greater | Less if self.recreated.max(other.recreated) == 0 => Relation::Unknown,
            Greater if self.written > other.recreated => Relation::ConflictingSuccessor,
            Greater => Relation::Successor,
            Less => Relation::Predecessor,
            Equal if other.is_diverged || self.contradicts(other) || other.contradicts(self) => {
                Relation::Conflicting
            }
            Equal => Relation::Same,
        }
    }

    fn contradicts(&self, other: &DataSummary) -> bool {
        let (own, theirs) = (self.applied(), other.applied());
        let Some(log) = self.history() else {
            // Along one history, the time of the last write never decreases. An earlier release
            // does not record it, but has no epochs either.
            return own.epoch != 0 && own.index >= theirs.index && self.written < other.written;
        };
        (theirs.index <= log.committed() && !log.contains(theirs))
            || other
                .history()
                .is_some_and(|other| log.conflicts_with(&other))
    }

    /// Returns whether this node's log has the last entry of the other's file.
    pub fn continues_file_of(&self, other: &DataSummary) -> bool {
        self.history()
            .is_some_and(|log| log.contains(other.applied()))
    }

    /// Returns whether re-creating the cluster here would keep later writes than on `other`.
    pub fn is_newer_than(&self, other: &DataSummary) -> bool {
        let covers = |one: &DataSummary, other: &DataSummary| {
            let log = one.history_beside(other);
            one.end().index >= other.end().index && log.is_some_and(|log| log.contains(other.end()))
        };
        // Indexes are exact within an epoch, and are all that an earlier release records.
        let (own, theirs) = (self.end(), other.end());
        if self.identity == other.identity
            && (own.epoch == theirs.epoch || own.epoch.min(theirs.epoch) == 0)
        {
            return own.index > theirs.index;
        }
        let age = |of: &DataSummary| (of.written, of.recreated, of.end().index);
        !covers(other, self) && (covers(self, other) || age(self) > age(other))
    }

    pub fn describe(&self) -> String {
        let position = format!("{}: log position {}", self.name, self.end().index);
        match self.written {
            0 => position,
            written => format!("{position}, last write at {}", format_utc(written)),
        }
    }

    fn applied(&self) -> LogMark {
        let (index, epoch, hash) = self.applied;
        LogMark { index, epoch, hash }
    }

    /// Returns the last entry that the node has, in its file or in a log that continues the file.
    fn end(&self) -> LogMark {
        let log = self.history().filter(|log| log.contains(self.applied()));
        log.and_then(|log| log.mark(log.last()))
            .unwrap_or(self.applied())
    }
}
