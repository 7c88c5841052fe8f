//! Rolling upgrade of a mixed-version cluster on one database. The nodes are upgraded one by one,
//! rolled back one by one, and upgraded again. The upgrade is then finalized, after which the
//! released version must refuse to start (docs/operate/upgrade.md).

use std::path::Path;
use std::time::{Duration, Instant};

use cluster::wire::READS;
use tokio::time::sleep;

use crate::faults::Seen;
use crate::nodes::Nodes;

/// Timeout for steps that the cluster performs automatically.
const TIMEOUT: Duration = Duration::from_secs(60);

pub async fn upgrade(nodes: &mut Nodes, lasts: Duration, seen: &mut Seen) {
    let today = nodes.today.clone();
    let released = nodes.released.clone().expect("--released is required");
    roll(nodes, lasts, seen).await;
    finish(nodes, seen).await;
    is_refused(nodes, &released, seen).await;
    nodes.set_binary(0, &today);
    nodes.start(0);
}

/// Upgrades the nodes one by one, rolls them back, and upgrades them again.
pub async fn roll(nodes: &mut Nodes, lasts: Duration, seen: &mut Seen) {
    let today = nodes.today.clone();
    let released = nodes.released.clone().expect("--released is required");
    println!("chaos: upgrade from {}", released.display());
    let rounds = [
        ("the current", &today),
        ("the released", &released),
        ("the current", &today),
    ];
    // Run each mix of versions under load for an equal time.
    let each = lasts / (rounds.len() * nodes.count) as u32;
    for (name, binary) in rounds {
        for node in 0..nodes.count {
            nodes.stop(node).await;
            nodes.set_binary(node, binary);
            nodes.start(node);
            if let Err(error) = nodes.agree(TIMEOUT).await {
                seen.notes.push(format!(
                    "node {} did not rejoin with {name} version: {error}",
                    node + 1
                ));
            }
            sleep(each).await;
        }
    }
}

/// Finalizes the upgrade once no node runs the released version. This applies the
/// backward-incompatible migrations, and the cluster version rises to the current one, unless the
/// release already had that version.
async fn finish(nodes: &Nodes, seen: &mut Seen) {
    let started = Instant::now();
    while let Err(error) = nodes.finish_upgrade(0) {
        if started.elapsed() > TIMEOUT {
            return seen
                .notes
                .push(format!("failed to finalize the upgrade: {error}"));
        }
        sleep(Duration::from_secs(1)).await;
    }
    // The leader raises the cluster version within a minute.
    let started = Instant::now();
    let version = |node| {
        let status = nodes.query(node, &["cluster", "status"])?;
        status
            .pointer("/data/cluster/status/clusterVersion")?
            .as_u64()
    };
    while !(0..nodes.count).all(|node| version(node) == Some(READS.into())) {
        if started.elapsed() > TIMEOUT * 2 {
            return seen
                .notes
                .push(format!("the cluster version did not reach {READS}"));
        }
        sleep(Duration::from_millis(200)).await;
    }
}

/// Checks that the released version exits with an error, rather than write data that current
/// servers would misread.
async fn is_refused(nodes: &mut Nodes, released: &Path, seen: &mut Seen) {
    nodes.stop(0).await;
    nodes.set_binary(0, released);
    nodes.start(0);
    match nodes.end(0, TIMEOUT).await {
        Some(status) if !status.success() => {}
        Some(_) => seen
            .notes
            .push("the released version exited with status 0 instead of an error".into()),
        None => {
            seen.notes
                .push("the released version kept running after the upgrade was finalized".into());
            nodes.stop(0).await;
        }
    }
}
