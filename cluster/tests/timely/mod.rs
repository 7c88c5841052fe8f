//! Timing guarantees of links. These tests run one at a time, because they would compete for the
//! CPU.

mod flood;
mod silence;

use tokio::sync::Mutex;

/// Serializes the tests.
static TEST_LOCK: Mutex<()> = Mutex::const_new(());
