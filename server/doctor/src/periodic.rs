//! The checks that a server runs by itself for `admin.alerts`. They are cheap, query neither DNS nor
//! an external service, and concern what can break while the configuration stays the same.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use meerkat_net::tls;
use meerkat_node::Node;
use meerkat_node::alerts::{AlertChecks, CheckRound};
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::timeout;

use super::{acme, backup, cluster, copies, expiry, jobs, machine, upload_total};

const TIMEOUT: Duration = Duration::from_secs(10);

/// Starts the job that sends the findings of these checks to the administrators.
pub fn start_alerts(node: &Arc<Node>) {
    node.start_alerts(Box::new(PeriodicChecks::default()));
}

#[derive(Default)]
struct PeriodicChecks {
    /// The checks of files, while they hang. A network file system must not take another thread in
    /// each round.
    files: Option<JoinHandle<CheckRound>>,
}

impl AlertChecks for PeriodicChecks {
    fn run<'a>(&'a mut self, node: &'a Arc<Node>) -> Fut<'a, CheckRound> {
        Box::pin(async move {
            let mut round = self.check_files(node).await;
            round.local.extend(machine::memory_budget(node));
            let failures = node.health.failures();
            let outage = match failures.into_iter().find(|(name, _)| *name == "store") {
                // The remaining checks would only repeat it.
                Some((_, reason)) => reason,
                // Some of them read files too.
                None if round.is_partial => return round,
                None => match timeout(TIMEOUT, Box::pin(diagnose_store(node))).await {
                    Ok(findings) => {
                        round.shared.extend(findings);
                        return round;
                    }
                    Err(_) => format!("no response within {} s", TIMEOUT.as_secs()),
                },
            };
            let advice = "check the database and its disk, and run `meerkatctl doctor`: until then, messages may not be saved";
            round.shared.push(Finding::failed("store", outage, advice));
            round.is_partial = true;
            round
        })
    }
}

impl PeriodicChecks {
    async fn check_files(&mut self, node: &Arc<Node>) -> CheckRound {
        let (own, in_cluster) = (node.clone(), backup::last_in_cluster(Some(node)).await);
        let start = || spawn_blocking(move || diagnose_files(&own, in_cluster));
        if let Ok(ended) = timeout(TIMEOUT, self.files.get_or_insert_with(start)).await {
            self.files = None;
            if let Ok(round) = ended {
                return round;
            }
        }
        let seen = "the data directory, the uploads or the backups do not respond";
        CheckRound {
            shared: Vec::new(),
            local: vec![Finding::warning("disk", seen, "check their file systems")],
            is_partial: true,
        }
    }
}

/// Performs blocking I/O.
fn diagnose_files(node: &Node, last_backup_in_cluster: Option<Millis>) -> CheckRound {
    let (config, data_dir) = (node.configured(), &node.data_dir);
    let now = Duration::from_millis(node.router.now());
    let mut shared = tls::diagnose_certificates(&config.tls, &config.general.hosts, data_dir, now);
    let uptime = Some(node.started.elapsed());
    let backup = backup::diagnose_files(&config, data_dir, uptime, last_backup_in_cluster);
    shared.extend(backup);
    let mut local = machine::disks(&config, data_dir, None);
    local.extend(machine::backup_disk(&config, data_dir));
    local.extend(machine::deleted_database(&config, data_dir));
    CheckRound {
        shared,
        local,
        is_partial: false,
    }
}

async fn diagnose_store(node: &Node) -> Vec<Finding> {
    let now = (node.router.now() / 1_000) as i64;
    let mut findings = acme::diagnose(&node.config(), Some(node)).await;
    findings.extend(expiry::of_server(node, now).await);
    findings.extend(upload_total::diagnose(node).await);
    findings.extend(copies::diagnose(node).await);
    findings.extend(cluster::availability(node).await);
    findings.extend(node.unclustered_servers());
    findings.extend(jobs::diagnose());
    findings
}
