//! Speed thresholds. Only the part `speed` of `tests/run` checks them, because it runs alone
//! (tests/README.md). `tests/support/python/speed.py` is the same for Python.
//!
//! The tests of the `cluster` crate include this file by path, so it depends only on `std`.

use std::time::Duration;

/// The part `speed` selects tests by this end of their names.
const SUFFIX: &str = "_in_time";

/// Asserts that `what` took less than `limit`, if thresholds are [checked](is_checked).
#[track_caller]
pub fn assert_under(what: &str, took: Duration, limit: Duration) {
    assert!(
        !is_checked() || took < limit,
        "{what} took {took:?}; the threshold is {limit:?}"
    );
}

/// Returns whether this run checks thresholds. Call it on the test's own thread.
///
/// # Panics
///
/// Panics in a test that the part `speed` would not select.
#[track_caller]
pub fn is_checked() -> bool {
    // Rust's test runner names each thread after its test. `main` is a program such as `chaos`.
    let thread = std::thread::current();
    let test = thread.name().unwrap_or_default();
    assert!(
        test.ends_with(SUFFIX) || test == "main",
        "`{test}` has a speed threshold, so its name must end in {SUFFIX}"
    );
    std::env::var_os("MEERKAT_SPEED").is_some()
}
