//! The tests that only the long form runs.

mod backup;
mod cookie;
mod directories;
mod joining;
mod refused;
mod restarts;
mod resumption;
mod strangers;
