//! A database that is dead or unresponsive.

use meerkat_tests::services::postgres::PostgresServer;
use tokio::time::sleep;

use crate::outages::live::{Live, outage};
use crate::outages::load::Load;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_database_crash_is_overcome_in_time() {
    let postgres = PostgresServer::start("");
    let live = Live::start(&postgres.url("postgres")).await;
    let load = Load::start(&live).await;
    postgres.control("kill");
    sleep(outage()).await;
    postgres.control("start");
    let resumed = load.until_flowing().await;
    let account = load.settle(&live).await;
    println!(
        "dead for {:?}, served again {resumed:?} after it came back",
        outage()
    );
    assert!(
        (account.refused > 50 || account.resumptions > 0) && account.acknowledged > 100,
        "{account}"
    );
}

mod long {
    use super::*;

    /// The database's processes are suspended: connections are accepted but get no response.
    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn a_database_hang_is_overcome_in_time() {
        let postgres = PostgresServer::start("");
        let live = Live::start(&postgres.url("postgres")).await;
        let load = Load::start(&live).await;
        postgres.signal("STOP");
        sleep(outage()).await;
        postgres.signal("CONT");
        let resumed = load.until_flowing().await;
        let account = load.settle(&live).await;
        println!(
            "silent for {:?}, served again {resumed:?} after it resumed",
            outage()
        );
        assert!(
            (account.refused > 50 || account.resumptions > 0) && account.acknowledged > 100,
            "{account}"
        );
    }
}
