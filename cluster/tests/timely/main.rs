//! Timing guarantees of links. These tests run one at a time and separately from other tests, which
//! would compete for the CPU.

mod flood;
mod silence;

#[path = "../links/mesh.rs"]
#[allow(
    dead_code,
    reason = "shared with the links suite, which uses more of it"
)]
mod mesh;

use tokio::sync::Mutex;

/// Serializes the tests.
static TEST_LOCK: Mutex<()> = Mutex::const_new(());
