//! The upgrade of a cluster on SQLite in which one copy already differs. Only that node stops,
//! although the others have applied the same writes with two releases (delivery: one-history).

use std::time::Duration;

use meerkat_tests::wait_until;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions, Connection};

use crate::clients::World;
use crate::faults::Seen;
use crate::net::address;
use crate::nodes::Nodes;
use crate::upgrade::roll;

/// Includes the minute that the leader may take to raise the cluster version.
const TIMEOUT: Duration = Duration::from_mins(3);
/// A scan has a low priority, and gives up before the WAL that it holds back fills the node's small
/// disk. At this rate, the senders neither starve it nor fill the disk within `TIMEOUT`.
const SEND_INTERVAL: Duration = Duration::from_millis(250);
/// The node whose copy differs.
const ODD: usize = 0;

pub async fn upgrade_differing(nodes: &mut Nodes, world: &World, lasts: Duration, seen: &mut Seen) {
    assert!(nodes.database().is_none(), "--store sqlite is required");
    let file = nodes.data(ODD).join("meerkat.db");
    let options = SqliteConnectOptions::new().filename(&file);
    let mut connection = options.connect().await.expect("failed to open the copy");
    let edit = sqlx::query("INSERT INTO blocked SELECT max(number), 'stray.example' FROM account");
    let edited = edit.execute(&mut connection).await;
    edited.expect("failed to edit the copy");
    connection.close().await.expect("failed to close the copy");

    roll(nodes, lasts, seen).await;
    world.slow_down(SEND_INTERVAL);
    for node in 0..nodes.count {
        wait_until!(TIMEOUT, nodes.finish_upgrade(node), "failed to finish");
    }
    for node in 0..nodes.count {
        let line = match node {
            ODD => "its table blocked differs",
            _ => "verified this node's copy of the database",
        };
        wait_until!(TIMEOUT, nodes.log(node).contains(line), "no {line:?}");
    }
    wait_until!(TIMEOUT, is_only_odd_down(nodes), "{:?}", nodes.list(1));

    nodes.stop(ODD).await;
    std::fs::rename(&file, file.with_extension("kept")).expect("the node did not keep its file");
    nodes.start(ODD);
    nodes.agree(TIMEOUT).await.expect("the node did not rejoin");
    wait_until!(
        TIMEOUT,
        tokio::task::block_in_place(|| nodes.control_within(
            TIMEOUT,
            ODD,
            &["server", "compareCopies"]
        )),
        "the copies are not equal"
    );
}

fn is_only_odd_down(nodes: &Nodes) -> bool {
    let odd = format!("meerkat@{}", address(ODD));
    let mut up = nodes.list(1).unwrap_or_default();
    up.retain(|member| member.state == "up");
    up.len() == nodes.count - 1 && up.iter().all(|member| member.node != odd)
}
