//! The tests that only the long form runs.

mod conflicts;
mod disk;
mod late_start;
mod rooms;
mod standby;
