//! The server's memory allocator: mimalloc, called through its plain entry points, behind a cache
//! for each thread.
//!
//! The `mimalloc` crate always calls `mi_malloc_aligned`. Unless a free block is at hand or the
//! size is a power of two, that function takes a slow path and over-allocates into the next size
//! class, even for the alignment that every block has. This cost a tenth of a session's memory.

#![expect(unsafe_code, reason = "an allocator has no safe interface")]

mod thread_cache;

use std::alloc::{GlobalAlloc, Layout};
use std::ffi::c_void;

use meerkat_base::task::Task;
use mimalloc::MiMalloc;
use tokio::runtime::Handle;

use thread_cache::SizeClass;

/// `MI_MAX_ALIGN_SIZE`: the alignment of every block of at least this size.
const NATURAL_ALIGNMENT: usize = 16;

unsafe extern "C" {
    safe fn mi_malloc(size: usize) -> *mut c_void;
    safe fn mi_zalloc(size: usize) -> *mut c_void;
    fn mi_free(block: *mut c_void);
    fn mi_realloc(block: *mut c_void, size: usize) -> *mut c_void;
    /// Frees the calling thread's empty pages and, with `force`, purges all free pages at once.
    safe fn mi_collect(force: bool);
}

/// The global allocator of the program `meerkat`.
pub struct Allocator;

// SAFETY: all blocks come from mimalloc, which frees and resizes them whichever of its functions
// allocated them. Each method ensures the alignment. A block whose layout has a size class has at
// least the size of that class, so the thread cache can reuse it for any layout of the class.
unsafe impl GlobalAlloc for Allocator {
    #[inline]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        if let Some(class) = SizeClass::of(layout) {
            return thread_cache::take(class).unwrap_or_else(|| mi_malloc(class.bytes).cast());
        }
        // This also succeeds for Tokio's tasks, whose size is a multiple of their large alignment.
        let block = mi_malloc(layout.size()).cast::<u8>();
        if block.addr() & (layout.align() - 1) == 0 {
            return block;
        }
        // SAFETY: the block was just allocated, and the caller vouches for the layout.
        unsafe {
            MiMalloc.dealloc(block, layout);
            MiMalloc.alloc(layout)
        }
    }

    #[inline]
    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        match SizeClass::of(layout) {
            Some(class) => mi_zalloc(class.bytes).cast(),
            // SAFETY: the contract is the caller's.
            None => unsafe { MiMalloc.alloc_zeroed(layout) },
        }
    }

    #[inline]
    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        // SAFETY: the caller gives up the block, which it got for this layout.
        unsafe {
            if !SizeClass::of(layout).is_some_and(|class| thread_cache::put(block, class)) {
                mi_free(block.cast());
            }
        }
    }

    #[inline]
    unsafe fn realloc(&self, block: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        // SAFETY: the caller vouches for the block and for both layouts. A block smaller than the
        // natural alignment is aligned to at least its own size, rounded down to a power of two.
        unsafe {
            let resized = Layout::from_size_align_unchecked(size, layout.align());
            match SizeClass::of(resized) {
                Some(class) if SizeClass::of(layout) == Some(class) => block,
                Some(_) => {
                    let moved = self.alloc(resized);
                    if !moved.is_null() {
                        moved.copy_from_nonoverlapping(block, size.min(layout.size()));
                        self.dealloc(block, layout);
                    }
                    moved
                }
                None if layout.align() <= NATURAL_ALIGNMENT.min(size) => {
                    mi_realloc(block.cast(), size).cast()
                }
                None => MiMalloc.realloc(block, layout, size),
            }
        }
    }
}

/// Returns freed memory to the operating system. The allocators keep it for reuse, and the kernel
/// counts it like memory in use. The runtime's workers free their own empty pages for the next call.
pub(crate) fn release_free_memory() {
    thread_cache::clear();
    mi_collect(true);
    trim_system_allocator();
    let runtime = Handle::current();
    // A task cannot be bound to a worker, but repeated calls reach all that are active.
    for _ in 0..runtime.metrics().num_workers() {
        Task::isolated("memory release").spawn_on(&runtime, async {
            thread_cache::clear();
            mi_collect(false)
        });
    }
}

/// SQLite and the other C libraries use the system's allocator.
fn trim_system_allocator() {
    // SAFETY: `malloc_trim` is thread-safe, and accepts any argument.
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    unsafe {
        libc::malloc_trim(0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn blocks_keep_their_alignment_and_content() {
        for alignment in (0..13).map(|bits| 1 << bits) {
            // Holding the blocks makes the allocator use every position of its pages.
            let blocks: Vec<_> = (1..1500).map(|size| resized(size, alignment)).collect();
            for (block, layout) in blocks {
                // SAFETY: `resized` returned this block with this layout.
                unsafe { Allocator.dealloc(block, layout) };
            }
        }
    }

    fn resized(size: usize, alignment: usize) -> (*mut u8, Layout) {
        let old = Layout::from_size_align(size, alignment).unwrap();
        let new = Layout::from_size_align(size * 7 % 1499 + 1, alignment).unwrap();
        // SAFETY: neither size is zero, and only the first byte is accessed.
        unsafe {
            let block = Allocator.alloc(old);
            assert!(!block.is_null() && block.addr().is_multiple_of(alignment));
            block.write(size as u8);
            let block = Allocator.realloc(block, old, new.size());
            assert!(!block.is_null() && block.addr().is_multiple_of(alignment));
            assert_eq!(block.read(), size as u8);
            (block, new)
        }
    }
}
