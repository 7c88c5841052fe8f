//! The conformance suite that every implementation of the storage traits must pass.
//!
//! The programs `quick` and `integration` both include it. Each defines `on_every_store!`, which
//! runs the tests of a module on that program's stores.

mod accounts;
mod archives;
mod expiry;
mod files;
pub mod fixture;
mod items;
mod leases;
mod messages;
mod nodes;
mod outbox;
mod pubsub;
pub mod rooms;
mod rosters;
mod routing;
mod small_tables;
mod subscriptions;
mod texts;

/// Defines a module that runs each test on the store that `$open` returns.
#[macro_export]
macro_rules! on_store {
    ($module:ident, $open:expr, $($test:ident),*) => {
        mod $module {
            use super::Fixture;

            $(#[tokio::test] async fn $test() { super::$test($open).await; })*
        }
    };
}
