//! Frees a large table gradually, so that no thread has to return all of its memory to the kernel
//! at once.
//!
//! An allocator may defer that work, and then do all that has accumulated on whichever thread
//! allocates next. That can be Raft's thread, so it is not enough to drop the table on another one.

use std::hint::black_box;
use std::thread;
use std::time::Duration;

/// Each batch frees one in this many of the *remaining* items.
///
/// Equal batches would not help. The table is in hash order, so a page of memory holds hundreds of
/// unrelated accounts, and nearly all pages would become empty in the last batch. With shrinking
/// batches, none empties more than about `1 / (e * BATCH_DIVISOR)` of the pages, whatever their
/// size.
const BATCH_DIVISOR: usize = 50;
const BATCH_INTERVAL: Duration = Duration::from_millis(100);
/// Too large for an allocator to serve from a per-thread cache.
const UNCACHED_BYTES: usize = 4 * 1024 * 1024;

/// Drops the items on a new thread, which takes about 40 seconds for the segments of ten million
/// accounts. It is not a thread of the blocking pool, because a shutdown would wait for that.
pub(super) fn spawn<T: Send + 'static>(items: Vec<T>) {
    let pause = || {
        thread::sleep(BATCH_INTERVAL);
        // Let the allocator do its deferred work on this thread. On an idle node, the work would
        // otherwise accumulate over many batches. The memory is never touched.
        drop(black_box(Vec::<u8>::with_capacity(UNCACHED_BYTES)));
    };
    let builder = thread::Builder::new().name("table-drop".to_owned());
    if let Err(error) = builder.spawn(move || drop_in_batches(items, pause)) {
        // The items were dropped with the closure.
        tracing::warn!(%error, "failed to start a thread to free the old session table");
    }
}

fn drop_in_batches<T>(mut items: Vec<T>, mut pause: impl FnMut()) {
    while !items.is_empty() {
        items.truncate(items.len() - items.len().div_ceil(BATCH_DIVISOR));
        pause();
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use super::*;

    #[test]
    fn no_batch_empties_many_pages() {
        const PAGES: usize = 2000;
        const ITEMS_PER_PAGE: usize = 200;
        let hasher = ahash::RandomState::with_seeds(1, 2, 3, 4);
        let pages: Vec<Rc<()>> = (0..PAGES).map(|_| Rc::new(())).collect();
        let items: Vec<Rc<()>> = (0..PAGES * ITEMS_PER_PAGE)
            .map(|item| Rc::clone(&pages[hasher.hash_one(item) as usize % PAGES]))
            .collect();
        let mut empty = 0;
        drop_in_batches(items, || {
            let now = pages.iter().filter(|p| Rc::strong_count(p) == 1).count();
            assert!(now - empty < PAGES / 20, "from {empty} to {now} pages");
            empty = now;
        });
        assert_eq!(empty, PAGES);
    }
}
