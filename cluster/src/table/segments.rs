//! A hash table made of small copy-on-write segments, so that no operation takes time in proportion
//! to the number of sessions.
//!
//! A clone copies one pointer per segment, and a later change copies only the segment it touches.
//! The table grows by linear hashing: it splits one segment at a time, in a fixed order. A small
//! table has a single segment, and so needs no more memory than an ordinary one.
//!
//! A fixed number of copy-on-write shards would not do: with few, one batch would copy most of the
//! table, and with many, a small server would pay for them in memory.

use std::sync::Arc;

use hashbrown::HashTable;

use super::SHARDS;

/// The hash of an account's bare JID. It has only 32 bits, to keep the per-node index small.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct AccountHash(pub u32);

impl AccountHash {
    /// Selects a shard by the lowest bits.
    pub fn shard(self) -> usize {
        self.0 as usize % SHARDS
    }

    /// Returns the remaining bits, which select a segment.
    fn above_shard(self) -> usize {
        self.0 as usize / SHARDS
    }

    /// Spreads the hash over 64 bits, because the items of a segment agree in their lowest bits.
    pub fn mixed(self) -> u64 {
        let product = u64::from(self.0).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        product ^ (product >> 32)
    }
}

/// A collection of items that are found by the hash of an account. It stores no hashes, so methods
/// that move items take a function `hash_of` that computes them.
///
/// `SEGMENT_ITEMS` is the average size of a segment. Every command of a batch may have to copy one,
/// so smaller segments shorten that batch, but lengthen a clone of the table.
#[derive(Clone)]
pub(super) struct SegmentedTable<T, const SEGMENT_ITEMS: usize> {
    /// Never empty.
    segments: Vec<Arc<HashTable<T>>>,
    len: usize,
}

impl<T, const SEGMENT_ITEMS: usize> Default for SegmentedTable<T, SEGMENT_ITEMS> {
    fn default() -> Self {
        SegmentedTable {
            segments: vec![Arc::default()],
            len: 0,
        }
    }
}

impl<T: Clone, const SEGMENT_ITEMS: usize> SegmentedTable<T, SEGMENT_ITEMS> {
    pub fn len(&self) -> usize {
        self.len
    }

    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.segments.iter().flat_map(|segment| segment.iter())
    }

    pub fn into_segments(self) -> Vec<Arc<HashTable<T>>> {
        self.segments
    }

    /// Returns all items with this hash, and possibly some others.
    pub fn candidates(&self, hash: AccountHash) -> impl Iterator<Item = &T> {
        self.segments[self.position(hash)].iter_hash(hash.mixed())
    }

    pub fn find(&self, hash: AccountHash, is_match: impl Fn(&T) -> bool) -> Option<&T> {
        self.segments[self.position(hash)].find(hash.mixed(), is_match)
    }

    pub fn find_mut(&mut self, hash: AccountHash, is_match: impl Fn(&T) -> bool) -> Option<&mut T> {
        self.segment_mut(hash).find_mut(hash.mixed(), is_match)
    }

    /// Adds an item, even if an equal one is present.
    pub fn insert(&mut self, hash: AccountHash, item: T, hash_of: impl Fn(&T) -> AccountHash) {
        self.segment_mut(hash)
            .insert_unique(hash.mixed(), item, |item| hash_of(item).mixed());
        self.len += 1;
        if self.len > self.segments.len() * SEGMENT_ITEMS {
            self.split(hash_of);
        }
    }

    /// Removes one matching item, and returns whether there was one.
    pub fn remove(&mut self, hash: AccountHash, is_match: impl Fn(&T) -> bool) -> bool {
        let Ok(found) = self.segment_mut(hash).find_entry(hash.mixed(), is_match) else {
            return false;
        };
        found.remove();
        self.len -= 1;
        true
    }

    fn position(&self, hash: AccountHash) -> usize {
        let count = self.segments.len();
        let mask = count.next_power_of_two() - 1;
        match hash.above_shard() & mask {
            position if position < count => position,
            // The segment has not been split on the highest bit yet.
            position => position & (mask >> 1),
        }
    }

    fn segment_mut(&mut self, hash: AccountHash) -> &mut HashTable<T> {
        let position = self.position(hash);
        Arc::make_mut(&mut self.segments[position])
    }

    /// Adds a segment, and moves the items that belong there out of the one that held them.
    fn split(&mut self, hash_of: impl Fn(&T) -> AccountHash) {
        let count = self.segments.len();
        let source = count - (1 << count.ilog2());
        let items = Arc::unwrap_or_clone(std::mem::take(&mut self.segments[source]));
        let half = || Arc::new(HashTable::with_capacity(items.len() / 2));
        self.segments[source] = half();
        self.segments.push(half());
        for item in items {
            let hash = hash_of(&item);
            self.segment_mut(hash)
                .insert_unique(hash.mixed(), item, |item| hash_of(item).mixed());
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    const ITEMS: u32 = 50_000;
    const SEGMENT_ITEMS: usize = 128;

    type Table = SegmentedTable<Item, SEGMENT_ITEMS>;

    thread_local! {
        /// Number of items that this thread has hashed or cloned.
        static TOUCHED: Cell<usize> = const { Cell::new(0) };
    }

    #[derive(PartialEq)]
    struct Item(u32);

    impl Clone for Item {
        fn clone(&self) -> Item {
            TOUCHED.set(TOUCHED.get() + 1);
            Item(self.0)
        }
    }

    fn hash_of(item: &Item) -> AccountHash {
        TOUCHED.set(TOUCHED.get() + 1);
        AccountHash(ahash::RandomState::with_seeds(1, 2, 3, 4).hash_one(item.0) as u32)
    }

    fn insert(table: &mut Table, number: u32) {
        table.insert(hash_of(&Item(number)), Item(number), hash_of);
    }

    fn remove(table: &mut Table, number: u32) -> bool {
        table.remove(hash_of(&Item(number)), |item| item.0 == number)
    }

    fn contains(table: &Table, number: u32) -> bool {
        let found = table.find(hash_of(&Item(number)), |item| item.0 == number);
        found.is_some()
    }

    #[test]
    fn no_operation_touches_more_than_a_few_segments() {
        let mut table = Table::default();
        let mut clones = Vec::new();
        for number in 0..ITEMS {
            TOUCHED.set(0);
            if number % 5000 == 0 {
                clones.push(table.clone());
                assert_eq!(TOUCHED.get(), 0, "a clone copies no items");
            }
            insert(&mut table, number);
            assert!(TOUCHED.get() < 16 * SEGMENT_ITEMS, "item {number}");
        }
    }

    #[test]
    fn clone_is_unaffected_by_later_changes_and_splits() {
        let mut table = Table::default();
        let half = ITEMS / 2;
        (0..half).for_each(|number| insert(&mut table, number));
        let clone = table.clone();
        (half..ITEMS).for_each(|number| insert(&mut table, number));
        assert!((0..ITEMS).step_by(5).all(|n| remove(&mut table, n)));
        assert!(!remove(&mut table, 0));
        for number in 0..ITEMS {
            assert_eq!(contains(&table, number), number % 5 != 0);
            assert_eq!(contains(&clone, number), number < half);
        }
        assert_eq!((table.len(), table.iter().count()), (40_000, 40_000));
        assert_eq!((clone.len(), clone.iter().count()), (25_000, 25_000));
    }
}
