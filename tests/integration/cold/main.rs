//! The cold archive, which keeps old messages in files on a real S3 server. Tested with SQLite and
//! a real PostgreSQL.

mod faults;
mod fixture;
mod moving;
mod owned;
mod paging;
