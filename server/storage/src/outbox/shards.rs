//! Shards of the outbox, which let several nodes publish it.
//!
//! A row holds the events of one commit, with many keys, and all nodes write events of the same
//! key. Rows therefore cannot be divided among nodes without reordering the events of a key.
//! Instead, each key belongs to one of four shards. Every relay reads all rows and publishes the
//! events of its shards, and a row is deleted when all shards are published.
//!
//! The holder of [`Job::Outbox`] publishes the first shard, and every shard whose lease is free.
//! Two nodes may thus publish one shard for a moment. That repeats events but keeps the order of
//! their first deliveries, because both start at the oldest unpublished row.

use super::{OutboxPosition, OutboxRow};
use crate::{Job, Lease, StoreFut};

/// A set of shards, with one bit for each job of [`Job::OUTBOX_SHARDS`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ShardSet(pub u8);

impl ShardSet {
    /// All shards.
    pub const ALL: ShardSet = ShardSet(0b1111);

    /// Returns true if the set has the events of the archive of this bare JID.
    pub fn has_archive(self, owner: &str) -> bool {
        self == ShardSet::ALL || self.has(hash(owner))
    }

    /// Returns true if the set has the events of the conversation of two bare JIDs, in any order.
    pub fn has_conversation(self, one: &str, other: &str) -> bool {
        self == ShardSet::ALL || self.has(hash(one).wrapping_add(hash(other)))
    }

    /// Returns true if the set has the account and room events, which are all in the first shard.
    pub fn has_account_events(self) -> bool {
        self.has(0)
    }

    fn has(self, hash: u32) -> bool {
        self.0 & (1 << (hash >> 30)) != 0
    }
}

/// 32-bit FNV-1a. All nodes must agree on the shard of a key, so this function must never change.
fn hash(jid: &str) -> u32 {
    jid.bytes().fold(0x811c_9dc5, |hash: u32, byte| {
        (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193)
    })
}

/// The outbox of a store that several nodes share.
pub trait ShardedOutbox: Send + Sync {
    /// Returns the oldest rows that the holder of `job` must publish, each with the shards to
    /// publish. The limits are those of [`Outbox::outbox`](super::Outbox::outbox).
    ///
    /// An account event is withheld until the other nodes have published all earlier rows, so that
    /// the messages of an account are published before its removal.
    ///
    /// `cursor` is set while published rows are kept for other sinks, and only later rows are
    /// examined. Without it, the main relay also gets the rows that were kept, without any shard,
    /// so that confirming them deletes them.
    fn unpublished<'a>(
        &'a self,
        job: Job,
        cursor: Option<OutboxPosition>,
        bytes: u64,
        rows: u32,
    ) -> StoreFut<'a, Vec<(OutboxRow, ShardSet)>>;
    /// Records that shards of rows are published, and deletes the rows that are then complete.
    /// Fails with `Conflict` if the lease is lost.
    fn confirm_shards<'a>(
        &'a self,
        lease: &'a Lease,
        published: &'a [(OutboxPosition, ShardSet)],
    ) -> StoreFut<'a, ()>;
    /// Records that shards of rows are published, but keeps complete rows for other sinks.
    fn mark_published<'a>(
        &'a self,
        published: &'a [(OutboxPosition, ShardSet)],
    ) -> StoreFut<'a, ()>;
    /// Returns the position of the first row after `after` that has an unpublished shard.
    fn first_unpublished<'a>(
        &'a self,
        after: OutboxPosition,
    ) -> StoreFut<'a, Option<OutboxPosition>>;
    /// Waits until all transactions that may already have allocated a position have ended.
    fn wait_for_writers<'a>(&'a self) -> StoreFut<'a, ()>;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hash_matches_the_published_test_vectors() {
        assert_eq!((hash("a"), hash("foobar")), (0xe40c_292c, 0xbf9c_f968));
    }

    #[test]
    fn similar_jids_are_spread_over_all_shards() {
        let jids: Vec<String> = (0..1_000).map(|n| format!("user{n}@example.com")).collect();
        for shard in [1, 2, 4, 8].map(ShardSet) {
            let archives = jids.iter().filter(|jid| shard.has_archive(jid));
            let conversations = jids
                .windows(2)
                .filter(|pair| shard.has_conversation(&pair[0], &pair[1]));
            for count in [archives.count(), conversations.count()] {
                assert!((200..300).contains(&count), "{shard:?}: {count}");
            }
        }
    }
}
