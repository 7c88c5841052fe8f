//! The tests that only the long form runs.

mod backup;
mod cookie;
mod directories;
mod restarts;
mod resumption;
