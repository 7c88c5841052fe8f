//! Helpers for the tests of all server crates.

use std::path::{Path, PathBuf};
use std::time::Duration;

/// Lets all tasks run until they are idle. Paused time advances only when no task can make
/// progress.
pub async fn settle() {
    tokio::time::sleep(Duration::from_millis(1)).await;
}

/// Returns the root of the workspace under test.
pub fn workspace() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."))
}

/// Returns the path at which a test regenerates a file of the repository. `tests/run` works on a
/// copy, and passes the path of the checkout in `MEERKAT_CHECKOUT`.
pub fn in_checkout(file: &str) -> PathBuf {
    let checkout = std::env::var_os("MEERKAT_CHECKOUT").map(PathBuf::from);
    checkout
        .unwrap_or_else(|| workspace().to_owned())
        .join(file)
}
