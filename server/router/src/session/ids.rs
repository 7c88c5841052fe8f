//! A sorted set of message IDs. They almost always arrive in ascending order, so it is stored as a
//! queue.

use std::collections::VecDeque;

use meerkat_storage::MessageId;

#[derive(Default)]
pub struct Ids(VecDeque<MessageId>);

impl Ids {
    /// Inserts an ID. Returns `true` if it was not present.
    pub fn insert(&mut self, id: MessageId) -> bool {
        if self.0.back().is_none_or(|last| *last < id) {
            self.0.push_back(id);
            return true;
        }
        match self.0.binary_search(&id) {
            Ok(_) => false,
            Err(at) => {
                self.0.insert(at, id);
                true
            }
        }
    }

    /// Builds the set from IDs in any order.
    pub fn of(mut ids: Vec<MessageId>) -> Ids {
        ids.sort_unstable();
        ids.dedup();
        Ids(ids.into())
    }

    pub fn contains(&self, id: MessageId) -> bool {
        self.0.back().is_some_and(|last| id <= *last) && self.0.binary_search(&id).is_ok()
    }

    /// Removes an ID. Returns `true` if it was present.
    pub fn remove(&mut self, id: MessageId) -> bool {
        if self.0.front() == Some(&id) {
            self.0.pop_front();
            return true;
        }
        match self.0.binary_search(&id) {
            Ok(at) => self.0.remove(at).is_some(),
            Err(_) => false,
        }
    }

    pub fn all(&self) -> Vec<MessageId> {
        self.0.iter().copied().collect()
    }

    pub fn above(&self, bound: MessageId) -> Vec<MessageId> {
        let first = self.0.partition_point(|id| *id <= bound);
        self.0.range(first..).copied().collect()
    }

    /// Returns whether `keep_last(limit)` may have evicted this ID: the set is full, and the ID is
    /// below all its entries.
    pub fn may_have_forgotten(&self, id: MessageId, limit: usize) -> bool {
        self.0.len() >= limit && self.0.front().is_some_and(|first| id < *first)
    }

    /// Evicts the smallest IDs until at most `limit` remain.
    pub fn keep_last(&mut self, limit: usize) {
        while self.0.len() > limit {
            self.0.pop_front();
        }
    }
}
