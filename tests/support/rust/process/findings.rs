//! Single findings of `meerkatctl doctor`.

use crate::process::server::ProcessServer;

/// Returns the first line that `doctor` prints for a check.
#[track_caller]
pub fn finding(server: &ProcessServer, check: &str) -> String {
    let output = server.ctl(&["doctor"]).out;
    let line = output
        .lines()
        .find(|line| line.contains(&format!(" {check} ")));
    line.unwrap_or_else(|| panic!("no {check} in {output}"))
        .to_owned()
}
