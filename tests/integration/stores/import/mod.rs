//! The stores' side of an import from another server.

/// Runs each test on an empty SQLite file and on an empty PostgreSQL database.
macro_rules! on_both_databases {
    ($($test:ident),* $(,)?) => {
        mod on_sqlite {
            $(#[tokio::test] async fn $test() { super::$test(super::Database::sqlite()).await; })*
        }
        mod on_postgres {
            $(#[tokio::test] async fn $test() { super::$test(super::Database::postgres().await).await; })*
        }
    };
}

mod database;
mod passes;
mod refusals;
mod serving;
