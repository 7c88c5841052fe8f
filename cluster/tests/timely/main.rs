//! Timing guarantees of links. These tests run one at a time, because they would compete for the
//! CPU.

mod flood;
mod silence;

#[path = "../links/mesh.rs"]
#[allow(
    dead_code,
    reason = "shared with the links suite, which uses more of it"
)]
mod mesh;
#[path = "../../../tests/support/rust/speed.rs"]
mod speed;

use tokio::sync::Mutex;

/// Serializes the tests.
static TEST_LOCK: Mutex<()> = Mutex::const_new(());
