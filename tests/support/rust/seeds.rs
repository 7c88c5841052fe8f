//! The seeds of the randomized tests (docs/development/testing.md).
//!
//! Other crates' tests include this file by path, so it depends only on `std`.

use std::ops::Range;

/// Returns the seeds that a test runs: `usual`, unless one of these variables is set.
///
/// | Variable | Effect |
/// |---|---|
/// | `MEERKAT_SEED` | Runs only this seed |
/// | `MEERKAT_SEEDS` | Runs at least so many seeds |
/// | `MEERKAT_FIRST_SEED` | Starts with this seed |
pub fn seeds(usual: Range<u64>) -> Range<u64> {
    if let Some(seed) = number("MEERKAT_SEED") {
        return seed..seed + 1;
    }
    let first = number("MEERKAT_FIRST_SEED").unwrap_or(usual.start);
    let count = (usual.end - usual.start).max(number("MEERKAT_SEEDS").unwrap_or(0));
    first..first + count
}

fn number(name: &str) -> Option<u64> {
    let text = std::env::var(name).ok()?;
    Some(text.parse().expect("a seed or a count must be a number"))
}
