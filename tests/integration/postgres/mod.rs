//! Tests specific to PostgreSQL: the schema, several servers on one database, and database
//! failures.

mod addresses;
mod autocommit;
mod copy;
mod error_messages;
mod faults;
mod fixture;
mod in_doubt_commit;
mod large_partitions;
mod leases;
mod long;
mod multi_node;
mod owned;
mod owner_locks;
mod partitions;
mod passwords;
mod relays;
mod rollback;
mod schema;
mod stalls;
mod statement_counts;
mod upgrade;
mod verify;
