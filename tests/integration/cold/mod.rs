//! The cold archive, which keeps old messages in files on a real S3 server. Tested with SQLite and
//! a real PostgreSQL.

mod archiving;
mod faults;
mod fixture;
mod long;
mod paging;
