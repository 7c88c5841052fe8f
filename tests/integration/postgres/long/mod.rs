//! The tests that only the long form runs.

mod locks;
mod missed_partitions;
mod moved_name;
mod pooler;
