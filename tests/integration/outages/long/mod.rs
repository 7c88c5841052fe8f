//! The tests that only the long form runs.

mod components;
mod conflicts;
mod disk;
mod late_start;
mod rollback;
mod rooms;
mod standby;
mod subscription;
