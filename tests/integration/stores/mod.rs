//! Conformance suite that every implementation of the storage traits must pass.

mod accounts;
mod archives;
mod copies;
mod equivalence;
mod expiry;
mod files;
mod fixture;
mod import;
mod items;
mod leases;
mod messages;
mod nodes;
mod outbox;
mod pubsub;
mod rooms;
mod rosters;
mod routing;
mod small_tables;
mod subscriptions;
mod texts;
mod upgrades;

/// Runs each test of a module on each kind of store.
#[macro_export]
macro_rules! on_every_store {
    ($($test:ident),* $(,)?) => {
        mod on_memory {
            $(#[tokio::test] async fn $test() { super::$test($crate::stores::fixture::Fixture::memory()).await; })*
        }
        mod on_sqlite {
            $(#[tokio::test] async fn $test() { super::$test($crate::stores::fixture::Fixture::sqlite().await).await; })*
        }
        mod on_one_replica {
            $(#[tokio::test] async fn $test() { super::$test($crate::stores::fixture::Fixture::replicated(1).await).await; })*
        }
        mod on_three_replicas {
            $(#[tokio::test] async fn $test() { super::$test($crate::stores::fixture::Fixture::replicated(3).await).await; })*
        }
        mod on_postgres {
            $(#[tokio::test] async fn $test() { super::$test($crate::stores::fixture::Fixture::postgres().await).await; })*
        }
        mod on_postgres_over_tls {
            $(#[tokio::test] async fn $test() { super::$test($crate::stores::fixture::Fixture::postgres_over_tls().await).await; })*
        }
    };
}
