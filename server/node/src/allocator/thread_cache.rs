//! The blocks that a thread has freed last, for its next allocations.
//!
//! mimalloc reuses a freed block only after all other free blocks of its page. A server that is not
//! saturated has by then lost the block from the CPU's caches, so most allocations would miss them.
//! In the mixed workload, this cache lowers the allocator's share of the CPU time from 7 % to 3 %.

use std::alloc::Layout;
use std::cell::Cell;
use std::ptr;

use super::{NATURAL_ALIGNMENT, mi_free};

const MAX_BLOCK_BYTES: usize = 16 << 10;
/// A size class takes no further block from this size on. A thread thus caches about 200 KB at most.
const CLASS_BYTES: usize = 4 << 10;
const CLASS_BLOCKS: usize = 63;
const CLASSES: usize = 37;

thread_local! {
    static CACHE: Cache = const { Cache([const { Stack::new() }; CLASSES]) };
}

/// A block size. These are mimalloc's own, so rounding up to them costs no memory.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct SizeClass {
    index: usize,
    pub bytes: usize,
}

struct Cache([Stack; CLASSES]);

/// Free blocks of one class. A linked list would have to read each block, and wait for that miss.
struct Stack {
    length: Cell<usize>,
    blocks: [Cell<*mut u8>; CLASS_BLOCKS],
}

impl SizeClass {
    /// Returns `None` if such blocks are not cached.
    #[inline]
    pub fn of(layout: Layout) -> Option<SizeClass> {
        let size = layout.size();
        if size > MAX_BLOCK_BYTES || layout.align() > NATURAL_ALIGNMENT.min(size) {
            return None;
        }
        if size <= 8 {
            return Some(SizeClass { index: 0, bytes: 8 });
        }
        // Steps of 16 bytes up to 128, and then four steps to each power of two.
        let shift = ((size - 1) | 64).ilog2() as usize - 2;
        let steps = ((size - 1) >> shift) + 1;
        Some(SizeClass {
            index: 4 * (shift - 4) + steps,
            bytes: steps << shift,
        })
    }
}

/// Returns the block of this class that was cached last.
#[inline]
pub fn take(class: SizeClass) -> Option<*mut u8> {
    CACHE.try_with(|cache| cache.0[class.index].pop()).ok()?
}

/// Caches a block. Returns `false` if the cache is full, or the thread is exiting.
///
/// # Safety
/// The block must be an unused one of mimalloc, with at least the size of the class.
#[inline]
pub unsafe fn put(block: *mut u8, class: SizeClass) -> bool {
    let push = |cache: &Cache| cache.0[class.index].push(block, class.bytes);
    CACHE.try_with(push).unwrap_or(false)
}

/// Frees the calling thread's blocks.
pub fn clear() {
    let _ = CACHE.try_with(Cache::clear);
}

impl Cache {
    fn clear(&self) {
        for stack in &self.0 {
            while let Some(block) = stack.pop() {
                // SAFETY: only the cache had this block of mimalloc.
                unsafe { mi_free(block.cast()) };
            }
        }
    }
}

impl Drop for Cache {
    fn drop(&mut self) {
        self.clear();
    }
}

impl Stack {
    const fn new() -> Stack {
        Stack {
            length: Cell::new(0),
            blocks: [const { Cell::new(ptr::null_mut()) }; CLASS_BLOCKS],
        }
    }

    #[inline]
    fn push(&self, block: *mut u8, bytes: usize) -> bool {
        let length = self.length.get();
        let has_room = length < CLASS_BLOCKS && length * bytes < CLASS_BYTES;
        if has_room {
            self.blocks[length].set(block);
            self.length.set(length + 1);
        }
        has_room
    }

    #[inline]
    fn pop(&self) -> Option<*mut u8> {
        let last = self.length.get().checked_sub(1)?;
        self.length.set(last);
        self.blocks.get(last).map(Cell::get)
    }
}

#[cfg(test)]
mod tests {
    use std::alloc::GlobalAlloc;

    use super::*;
    use crate::allocator::Allocator;

    unsafe extern "C" {
        safe fn mi_good_size(size: usize) -> usize;
    }

    #[test]
    fn classes_are_those_of_mimalloc() {
        let mut sizes = [None; CLASSES];
        for size in 1..=MAX_BLOCK_BYTES {
            let class = SizeClass::of(Layout::array::<u8>(size).unwrap()).unwrap();
            assert!(class.bytes >= size);
            assert_eq!(class.bytes, mi_good_size(size), "{size}");
            assert_eq!(*sizes[class.index].get_or_insert(class.bytes), class.bytes);
        }
        assert!(sizes.iter().all(Option::is_some));
    }

    #[test]
    fn latest_blocks_are_reused_first_up_to_the_limit() {
        let layout = Layout::array::<u8>(CLASS_BYTES / 4).unwrap();
        let class = SizeClass::of(layout).unwrap();
        clear();
        // SAFETY: the size is not zero, and each block is freed once, with its layout.
        unsafe {
            let blocks = [(); 6].map(|()| Allocator.alloc(layout));
            blocks.iter().for_each(|it| Allocator.dealloc(*it, layout));
            let reused = [(); 4].map(|()| Allocator.alloc(layout));
            assert!(reused.iter().eq(blocks[..4].iter().rev()));
            assert!(take(class).is_none());
            reused.iter().for_each(|it| Allocator.dealloc(*it, layout));
        }
        clear();
        assert!(take(class).is_none());
    }
}
