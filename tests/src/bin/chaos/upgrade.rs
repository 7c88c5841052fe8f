//! Servers of the released version and of today's are one cluster on one database: they are upgraded one by one, go back one
//! by one, and are upgraded for good. Then the upgrade is finished, and the released version is refused (docs/operate/upgrade.md).

use std::path::Path;
use std::time::{Duration, Instant};

use cluster::wire::READS;
use tokio::time::sleep;

use crate::faults::Seen;
use crate::nodes::Nodes;

/// How long what happens by itself may take.
const PATIENCE: Duration = Duration::from_secs(60);

pub async fn upgrade(nodes: &mut Nodes, lasts: Duration, seen: &mut Seen) {
    let (today, released) = (
        nodes.today.clone(),
        nodes.released.clone().expect("the released version"),
    );
    println!("chaos: upgrade from {}", released.display());
    let rounds = [
        ("today's", &today),
        ("the released", &released),
        ("today's", &today),
    ];
    // Each mixture has its time under load.
    let each = lasts / (rounds.len() * nodes.count) as u32;
    for (name, binary) in rounds {
        for node in 0..nodes.count {
            nodes.stop(node).await;
            nodes.set_binary(node, binary);
            nodes.start(node);
            if let Err(said) = nodes.agree(PATIENCE).await {
                seen.notes.push(format!(
                    "node {} did not come back with {name} version: {said}",
                    node + 1
                ));
            }
            sleep(each).await;
        }
    }
    finish(nodes, seen).await;
    is_refused(nodes, &released, seen).await;
    nodes.set_binary(0, &today);
    nodes.start(0);
}

/// No node of the released version is left. The database gets the migrations that those nodes could not work with, and the
/// cluster version reaches today's. A release that already has that version keeps it.
async fn finish(nodes: &Nodes, seen: &mut Seen) {
    let began = Instant::now();
    while let Err(said) = nodes.finish_upgrade(0) {
        if began.elapsed() > PATIENCE {
            return seen
                .notes
                .push(format!("the upgrade cannot be finished: {said}"));
        }
        sleep(Duration::from_secs(1)).await;
    }
    // The leader raises it within a minute.
    let began = Instant::now();
    let version = |node| {
        let status = nodes.ask(node, &["cluster", "status"])?;
        status
            .pointer("/data/cluster/status/clusterVersion")?
            .as_u64()
    };
    while !(0..nodes.count).all(|node| version(node) == Some(READS.into())) {
        if began.elapsed() > PATIENCE * 2 {
            return seen
                .notes
                .push(format!("the cluster version does not reach {READS}"));
        }
        sleep(Duration::from_millis(200)).await;
    }
}

/// It says so and ends, rather than write what today's servers misunderstand.
async fn is_refused(nodes: &mut Nodes, released: &Path, seen: &mut Seen) {
    nodes.stop(0).await;
    nodes.set_binary(0, released);
    nodes.start(0);
    match nodes.end(0, PATIENCE).await {
        Some(status) if !status.success() => {}
        Some(_) => seen
            .notes
            .push("the released version ended as if all were well".into()),
        None => {
            seen.notes
                .push("the released version serves a database whose upgrade is finished".into());
            nodes.stop(0).await;
        }
    }
}
