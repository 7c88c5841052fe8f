//! The tests that only the long form runs.

mod concurrent_resumption;
mod lagging_table;
mod links;
mod missed_changes;
mod pubsub;
mod quorum;
mod repeated_resumption;
mod room_access;
mod rooms;
mod shared_data;
mod slow_database;
mod snapshot;
mod stalled_login;
