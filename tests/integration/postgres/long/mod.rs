//! The tests that only the long form runs.

mod copy;
mod idle_connections;
mod large_partitions;
mod locks;
mod missed_partitions;
mod moved_name;
mod multi_node;
mod owner_locks;
mod plans;
mod pooler;
mod reconnects;
mod stalls;
