//! The stores that need a cluster or PostgreSQL. `tests/quick` has the other two.

#[path = "../../stores/mod.rs"]
mod conformance;
mod copies;
mod equivalence;
mod fences;
mod import;
mod upgrades;

use conformance::fixture;

/// Runs each test of a module on each of these stores.
#[macro_export]
macro_rules! on_every_store {
    ($($test:ident),* $(,)?) => {
        $crate::on_store!(on_one_replica, Fixture::replicated(1).await, $($test),*);
        $crate::on_store!(on_postgres, Fixture::postgres().await, $($test),*);

        mod long {
            use super::*;

            $crate::on_store!(on_three_replicas, Fixture::replicated(3).await, $($test),*);
            $crate::on_store!(on_postgres_over_tls, Fixture::postgres_over_tls().await, $($test),*);
        }
    };
}
