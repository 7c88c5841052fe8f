//! The tests that only the long form runs.

mod kill;
mod logins;
mod removal;
mod secure;
