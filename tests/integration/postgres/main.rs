//! Tests specific to PostgreSQL: the schema, several servers on one database, and database
//! failures.

mod addresses;
mod copy;
mod doubt;
mod faults;
mod fixture;
mod late;
mod leases;
mod locks;
mod owned;
mod parts;
mod passwords;
mod plans;
mod pooler;
mod rollback;
mod schema;
mod sentences;
mod silence;
mod stalls;
mod together;
mod upgrade;
mod verify;
