//! A database whose disk is full.

use std::time::Duration;

use meerkat_tests::services::postgres::PostgresServer;
use sqlx::Connection;
use sqlx::postgres::PgConnection;
use tempfile::TempDir;
use tokio::time::{Instant, sleep};

use crate::outages::live::Live;
use crate::outages::load::Load;

/// The disk of the tables is full, but that of the write-ahead log is not. PostgreSQL rejects
/// writes that need more space.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_tablespace_is_overcome_in_time() {
    let folder = TempDir::new().expect("a temporary directory");
    let Some(postgres) = PostgresServer::with_small_disk(folder.path(), 32) else {
        meerkat_tests::skip("no permission to mount a disk");
        return;
    };
    let tablespace = format!(
        "CREATE TABLESPACE small LOCATION '{}'",
        folder.path().display()
    );
    postgres.execute("postgres", &tablespace).await;
    postgres
        .execute("postgres", "CREATE DATABASE meerkat TABLESPACE small")
        .await;
    let live = Live::start(&postgres.url("meerkat")).await;
    let load = Load::start(&live).await;
    postgres
        .execute("meerkat", "CREATE TABLE ballast (filler text)")
        .await;
    fill(&postgres).await;
    sleep(Duration::from_secs(3)).await;
    postgres.execute("meerkat", "DROP TABLE ballast").await;
    load.until_flowing().await;
    let account = load.settle(&live).await;
    assert!(account.refused > 10, "{account}");
}

/// Inserts rows until the disk is full.
async fn fill(postgres: &PostgresServer) {
    let url = postgres.url("meerkat");
    let mut connection = PgConnection::connect(&url).await.expect("connects");
    for rows in [3000, 300, 30, 3] {
        let sql = format!(
            "INSERT INTO ballast SELECT repeat(md5(n::text), 30) FROM generate_series(1, {rows}) AS n"
        );
        while sqlx::raw_sql(sqlx::AssertSqlSafe(sql.clone()))
            .execute(&mut connection)
            .await
            .is_ok()
        {}
    }
}

/// The only disk is full. PostgreSQL cannot write its write-ahead log and stops, until space is
/// freed and it is restarted.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_wal_disk_is_overcome_in_time() {
    let folder = TempDir::new().expect("a temporary directory");
    let settings = "min_wal_size = 32MB\nmax_wal_size = 32MB\nwal_recycle = off";
    let Some(postgres) = PostgresServer::on_small_disk(folder.path(), 120, settings) else {
        meerkat_tests::skip("no permission to mount a disk");
        return;
    };
    let live = Live::start(&postgres.url("postgres")).await;
    let load = Load::start(&live).await;
    postgres.control("fill");
    // PostgreSQL can still write to its existing WAL segments, so force it to allocate a new one.
    let started = Instant::now();
    while live.store().health().await.is_ok() {
        assert!(
            started.elapsed() < Duration::from_secs(30),
            "the store is still healthy with a full disk"
        );
        let switched = PgConnection::connect(&postgres.url("postgres")).await;
        if let Ok(mut connection) = switched {
            // This fails when PostgreSQL crashes.
            let _ = sqlx::raw_sql("SELECT pg_switch_wal(); CHECKPOINT")
                .execute(&mut connection)
                .await;
        }
        sleep(Duration::from_millis(200)).await;
    }
    sleep(Duration::from_secs(3)).await;
    postgres.control("free");
    // Restart PostgreSQL if it has stopped, as its supervisor would.
    let stopped = postgres.try_control("start");
    load.until_flowing().await;
    let account = load.settle(&live).await;
    println!(
        "PostgreSQL itself {}",
        if stopped {
            "had stopped"
        } else {
            "kept running"
        }
    );
    assert!(account.refused > 10, "{account}");
}
