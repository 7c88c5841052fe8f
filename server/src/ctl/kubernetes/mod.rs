//! `cluster drain --kubernetes`, the `preStop` of a pod: a node that is restarted stays in its cluster, and one that its
//! StatefulSet does not want any more leaves it.

pub mod api;

use std::io::Write;
use std::path::Path;
use std::process::ExitCode;
use std::thread::sleep;
use std::time::{Duration, Instant};

use super::failure::Failure;
use crate::admin::Command;
use crate::admin::commands::cluster::{ClusterCommand, DrainNode};
use api::is_wanted;

/// Balancers learn that a pod ends while its `preStop` runs, and send clients until then.
const BALANCERS: Duration = Duration::from_secs(5);

pub fn before_stop(socket: &Path, json: bool, out: &mut impl Write) -> Result<ExitCode, Failure> {
    let begun = Instant::now();
    let is_wanted = is_wanted().unwrap_or_else(|why| {
        eprintln!(
            "whether this pod is wanted again is not known ({why}): the node stays in its cluster"
        );
        true
    });
    sleep(BALANCERS.saturating_sub(begun.elapsed()));
    let drain = DrainNode {
        stop: false,
        leave: !is_wanted,
        kubernetes: false,
    };
    match super::ask(
        Command::Cluster(ClusterCommand::Drain(drain)),
        socket,
        json,
        out,
    ) {
        // A node alone has nobody to send its clients to: they wait for it. That is no failure of the pod's.
        Err(Failure::Refused(refusal)) => {
            eprintln!("{}", refusal.message);
            Ok(ExitCode::SUCCESS)
        }
        other => other,
    }
}
