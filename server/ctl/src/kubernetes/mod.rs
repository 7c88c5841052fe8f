//! `cluster drain --kubernetes`, a pod's `preStop` hook. A node that is being restarted stays in
//! the cluster. A node that is removed by scaling down its StatefulSet leaves it, unless the pod
//! is killed before the end of the handover (delivery: handover).

pub mod api;

use std::io::Write;
use std::path::Path;
use std::process::ExitCode;
use std::thread::sleep;
use std::time::{Duration, Instant};

use meerkat_admin::AdminCommand;
use meerkat_admin::commands::cluster::{ClusterCommand, DrainNode};

use super::failure::Failure;
use api::will_be_recreated;

/// Time for load balancers to stop sending clients. They learn of the termination only while
/// `preStop` is running.
const LOAD_BALANCER_DELAY: Duration = Duration::from_secs(5);

pub fn before_stop(socket: &Path, json: bool, out: &mut impl Write) -> Result<ExitCode, Failure> {
    let begun = Instant::now();
    let is_wanted = will_be_recreated().unwrap_or_else(|why| {
        eprintln!(
            "failed to determine whether this pod will be re-created ({why}): the node stays in the cluster"
        );
        true
    });
    sleep(LOAD_BALANCER_DELAY.saturating_sub(begun.elapsed()));
    let drain = DrainNode {
        stop: false,
        leave: !is_wanted,
        discard_data: false,
        kubernetes: false,
    };
    match super::run_command(
        AdminCommand::Cluster(ClusterCommand::Drain(drain)),
        socket,
        json,
        out,
    ) {
        // A single node cannot move its clients, which reconnect after the restart. This must not
        // fail the hook. A failure to leave must, because Kubernetes then reports it as an event.
        Err(Failure::Refused(refusal)) if is_wanted => {
            eprintln!("{}", refusal.message);
            Ok(ExitCode::SUCCESS)
        }
        other => other,
    }
}
