//! Rolling upgrade of a mixed-version cluster, on either store. The nodes are upgraded one by one,
//! rolled back one by one, and upgraded again. The upgrade is then finalized, after which a release
//! with an older schema or cluster version must refuse to start (docs/operate/upgrade.md). A
//! release with the current versions must still join.

use std::path::Path;
use std::time::{Duration, Instant};

use cluster::wire::READS;
use meerkat_tests::wait_until;
use tokio::time::sleep;

use crate::faults::Seen;
use crate::nodes::Nodes;

/// Timeout for steps that the cluster performs automatically.
const TIMEOUT: Duration = Duration::from_mins(1);
/// Well below the minute after which a node reads the domains without an announcement.
const ANNOUNCEMENT_TIMEOUT: Duration = Duration::from_secs(20);

pub async fn upgrade(nodes: &mut Nodes, lasts: Duration, seen: &mut Seen) {
    let today = nodes.today.clone();
    let released = nodes.released.clone().expect("--released is required");
    let is_compatible = has_current_versions(nodes);
    roll(nodes, lasts, seen).await;
    finish(nodes, seen).await;
    if is_compatible {
        println!("chaos: upgrade from a release with the current versions, which must rejoin");
        rejoins(nodes, &released, seen).await;
    } else {
        is_refused(nodes, &released, seen).await;
    }
    nodes.set_binary(0, &today);
    nodes.start(0);
}

/// Returns whether the cluster has the newest schema and cluster version. A new cluster starts with
/// the latest versions of its release.
fn has_current_versions(nodes: &Nodes) -> bool {
    if !has_current_cluster_version(nodes) {
        return false;
    }
    let status = nodes.database_command(0, &["status"]);
    let status = &status.expect("failed to read the database's status")["data"]["db"]["status"];
    let [schema, newest] = ["schema", "newestSchema"].map(|key| status[key].as_u64().expect(key));
    schema == newest
}

fn has_current_cluster_version(nodes: &Nodes) -> bool {
    let version = |node| {
        let status = nodes.query(node, &["cluster", "status"])?;
        status
            .pointer("/data/cluster/status/clusterVersion")?
            .as_u64()
    };
    (0..nodes.count).all(|node| version(node) == Some(READS.into()))
}

/// Upgrades the nodes one by one, rolls them back, and upgrades them again.
async fn roll(nodes: &mut Nodes, lasts: Duration, seen: &mut Seen) {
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
    // On SQLite, each node finishes its own copy.
    let databases = nodes.database().map_or(nodes.count, |_| 1);
    for node in 0..databases {
        while let Err(error) = nodes.finish_upgrade(node) {
            if started.elapsed() > TIMEOUT {
                return seen
                    .notes
                    .push(format!("failed to finalize the upgrade: {error}"));
            }
            sleep(Duration::from_secs(1)).await;
        }
    }
    // The leader raises the cluster version within a minute.
    let started = Instant::now();
    while !has_current_cluster_version(nodes) {
        if started.elapsed() > TIMEOUT * 2 {
            return seen
                .notes
                .push(format!("the cluster version did not reach {READS}"));
        }
        sleep(Duration::from_millis(200)).await;
    }
}

/// Checks that a node of the released version joins, and that each version serves a domain that the
/// other has added. Leaves that node stopped.
async fn rejoins(nodes: &mut Nodes, released: &Path, seen: &mut Seen) {
    nodes.stop(0).await;
    nodes.set_binary(0, released);
    nodes.start(0);
    match nodes.agree(TIMEOUT).await {
        Ok(_) => {
            announces_domain(nodes, 0, 1).await;
            announces_domain(nodes, 1, 0).await;
        }
        Err(error) => seen.notes.push(format!(
            "the released version did not rejoin after the upgrade was finalized: {error}"
        )),
    }
    nodes.stop(0).await;
}

/// The `reader` looks the domain up in its own copy of the list.
async fn announces_domain(nodes: &Nodes, writer: usize, reader: usize) {
    let domain = format!("added-on-{writer}.example");
    let added = nodes.control(writer, &["domain", "add", &domain]);
    added.expect("failed to add a domain");
    let register = [
        "account",
        "registerUser",
        "--domain",
        &domain,
        "--password",
        "secret",
    ];
    wait_until!(
        ANNOUNCEMENT_TIMEOUT,
        nodes.control(reader, &register),
        "node {} does not serve {domain}",
        reader + 1
    );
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
