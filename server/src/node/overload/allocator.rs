//! Returns freed memory to the operating system. The allocators keep it for reuse, and the kernel
//! counts it like memory in use.

use tokio::runtime::Handle;

#[allow(unsafe_code, reason = "the mimalloc crate does not wrap this function")]
unsafe extern "C" {
    /// Frees the calling thread's empty pages and, with `force`, purges all free pages at once. It
    /// has no preconditions.
    safe fn mi_collect(force: bool);
}

/// Releases what the allocators can release now, and has the runtime's workers free their own empty
/// pages for the next call.
pub fn release_free_memory() {
    mi_collect(true);
    trim_system_allocator();
    let runtime = Handle::current();
    // A task cannot be bound to a worker, but repeated calls reach all that are active.
    for _ in 0..runtime.metrics().num_workers() {
        runtime.spawn(async { mi_collect(false) });
    }
}

/// SQLite and the other C libraries use the system's allocator.
#[allow(unsafe_code, reason = "the function has no safe wrapper")]
fn trim_system_allocator() {
    // SAFETY: `malloc_trim` is thread-safe, and accepts any argument.
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    unsafe {
        libc::malloc_trim(0);
    }
}
