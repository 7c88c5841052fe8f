//! The server, with counters of its work. It answers each connection to the Unix socket
//! `MEERKAT_COUNTS` with their values as JSON.
//!
//! The counters sit below the server's code, in the allocator, SQLite and the C library, so that no
//! feature can bypass them.

#![expect(unsafe_code, reason = "none of these layers has a safe interface")]

use std::alloc::{GlobalAlloc, Layout};
use std::ffi::{c_char, c_int, c_uint, c_void};
use std::io::Write;
use std::os::unix::net::UnixListener;
use std::process::ExitCode;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use meerkat_node::allocator::Allocator;
use rusqlite::ffi;

/// Pages are counted by their headers in the WAL. A checkpoint would add those of earlier operations.
const FRAME_HEADER_BYTES: usize = 24;

static ALLOCATIONS: AtomicU64 = AtomicU64::new(0);
static STATEMENTS: AtomicU64 = AtomicU64::new(0);
static SYNCS: AtomicU64 = AtomicU64::new(0);
static PAGE_WRITES: AtomicU64 = AtomicU64::new(0);
static LINK_WRITES: AtomicU64 = AtomicU64::new(0);

#[global_allocator]
static ALLOCATOR: CountingAllocator = CountingAllocator;

fn main() -> ExitCode {
    // SAFETY: the function has the signature of an extension's entry point.
    unsafe { ffi::sqlite3_auto_extension(Some(trace_statements)) };
    let socket = std::env::var_os("MEERKAT_COUNTS").expect("MEERKAT_COUNTS is set");
    let listener = UnixListener::bind(socket).expect("the socket's path is free");
    std::thread::spawn(move || {
        for mut client in listener.incoming().flatten() {
            let counts = serde_json::json!({
                "allocations": ALLOCATIONS.load(Relaxed),
                "statements": STATEMENTS.load(Relaxed),
                "syncs": SYNCS.load(Relaxed),
                "page writes": PAGE_WRITES.load(Relaxed),
                "link writes": LINK_WRITES.load(Relaxed),
                "thread switches": voluntary_switches(),
            });
            let _ = client.write_all(counts.to_string().as_bytes());
        }
    });
    server::daemon::main()
}

/// Involuntary switches depend on the machine's other processes.
fn voluntary_switches() -> libc::c_long {
    // SAFETY: `rusage` consists of integers, and the call only writes to it.
    unsafe {
        let mut usage: libc::rusage = std::mem::zeroed();
        libc::getrusage(libc::RUSAGE_SELF, &mut usage);
        usage.ru_nvcsw
    }
}

struct CountingAllocator;

// SAFETY: every call is passed on unchanged. The default methods for zeroed and resized blocks use
// these two.
unsafe impl GlobalAlloc for CountingAllocator {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        ALLOCATIONS.fetch_add(1, Relaxed);
        unsafe { Allocator.alloc(layout) }
    }

    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        unsafe { Allocator.dealloc(block, layout) }
    }
}

unsafe extern "C" fn trace_statements(
    connection: *mut ffi::sqlite3,
    _: *mut *mut c_char,
    _: *const ffi::sqlite3_api_routines,
) -> c_int {
    extern "C" fn count(_: c_uint, _: *mut c_void, _: *mut c_void, _: *mut c_void) -> c_int {
        STATEMENTS.fetch_add(1, Relaxed);
        0
    }
    let no_context = std::ptr::null_mut();
    // SAFETY: SQLite passes a connection that it has just opened.
    unsafe { ffi::sqlite3_trace_v2(connection, ffi::SQLITE_TRACE_STMT, Some(count), no_context) }
}

// SAFETY: the linker prefers the next four functions to those of the C library. They have the same
// signatures, and make the same system calls.
#[unsafe(no_mangle)]
extern "C" fn fsync(file: c_int) -> c_int {
    SYNCS.fetch_add(1, Relaxed);
    unsafe { libc::syscall(libc::SYS_fsync, file) as c_int }
}

#[unsafe(no_mangle)]
extern "C" fn fdatasync(file: c_int) -> c_int {
    SYNCS.fetch_add(1, Relaxed);
    unsafe { libc::syscall(libc::SYS_fdatasync, file) as c_int }
}

#[unsafe(no_mangle)]
unsafe extern "C" fn pwrite64(file: c_int, data: *const u8, bytes: usize, offset: i64) -> isize {
    PAGE_WRITES.fetch_add(u64::from(bytes == FRAME_HEADER_BYTES), Relaxed);
    unsafe { libc::syscall(libc::SYS_pwrite64, file, data, bytes, offset) as isize }
}

/// Only TLS uses this call, and the workload's clients connect without it.
#[unsafe(no_mangle)]
unsafe extern "C" fn writev(file: c_int, parts: *const libc::iovec, count: c_int) -> isize {
    LINK_WRITES.fetch_add(1, Relaxed);
    unsafe { libc::syscall(libc::SYS_writev, file, parts, count) as isize }
}
