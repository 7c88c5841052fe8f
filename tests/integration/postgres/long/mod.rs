//! The tests that only the long form runs.

mod idle_connections;
mod locks;
mod missed_partitions;
mod moved_name;
mod plans;
mod pooler;
mod reconnects;
