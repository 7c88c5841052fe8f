//! The tests of the crate `meerkat-admin` that need no server. As unit tests, they would compile that
//! large crate a second time.

mod audit;
mod catalog;
mod idempotency;
mod openapi;
mod results;
mod secrets;
mod socket;
mod text;
