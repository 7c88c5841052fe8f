//! Tests specific to PostgreSQL: the schema, several servers on one database, and database
//! failures.

mod addresses;
mod autocommit;
mod error_messages;
mod faults;
mod fixture;
mod in_doubt_commit;
mod leases;
mod long;
mod owned;
mod partitions;
mod passwords;
mod relays;
mod rollback;
mod schema;
mod statement_counts;
mod upgrade;
mod verify;
