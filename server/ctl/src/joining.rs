//! Waits for a server that `cluster join` or `cluster bootstrap` restarts, until it is a ready
//! member of its cluster.

use std::io::{self, IsTerminal};
use std::path::Path;
use std::thread::sleep;
use std::time::{Duration, Instant};

use meerkat_admin::commands::cluster::ClusterCommand;
use meerkat_admin::commands::server::{ServerCommand, Status};
use meerkat_admin::socket::protocol::COPY_IN_PROGRESS;
use meerkat_admin::{AdminCommand, Code, Refusal};
use meerkat_installation::restart_failure::RestartFailure;

use super::connection::Connection;
use super::failure::Failure;
use super::launch::{STATUS_TIMEOUT, data_dir_of, is_alive};
use super::lifecycle::{self, POLL_INTERVAL};
use super::terminal::escape;

/// The limit of the stop, and then of the start. Attempts to copy the database do not count, because
/// the server limits them. The pauses between them do, so a copy that keeps failing ends the wait.
const TIMEOUT: Duration = Duration::from_mins(2);

/// The state of a server before a command that may restart it.
pub struct JoinWatch<'a> {
    socket: &'a Path,
    /// `None` if the process is not visible, as in another container. A restart keeps the ID.
    pid: Option<u32>,
    earlier_failure: Option<RestartFailure>,
}

/// The reason why a restarted server is not a ready member.
#[derive(Debug, thiserror::Error)]
pub enum JoinError {
    #[error("the server has exited: {0}")]
    Failed(String),
    #[error("the server has exited; see its log")]
    Exited,
    #[error("the server has restarted outside a cluster; see its log")]
    Standalone,
    #[error("the server has restarted, but is not a member: {0}")]
    NotMember(String),
    #[error(
        "timed out: {0}\nthe server keeps trying: run `meerkatctl doctor` for the cause, or `meerkatctl started` to wait longer"
    )]
    TimedOut(String),
}

impl From<JoinError> for Failure {
    fn from(error: JoinError) -> Failure {
        Failure::Refused(Refusal::new(Code::Unavailable, error.to_string()))
    }
}

enum Progress {
    /// The node with this name is a ready member.
    Ready(String),
    /// The node is not ready yet, for this reason.
    Waiting(String),
}

impl<'a> JoinWatch<'a> {
    /// Returns `None` for the commands that need no wait.
    pub fn before(command: &AdminCommand, socket: &'a Path) -> Option<JoinWatch<'a>> {
        let may_restart = matches!(
            command,
            AdminCommand::Cluster(ClusterCommand::Join(_) | ClusterCommand::Bootstrap(_))
                | AdminCommand::Server(ServerCommand::JoinCluster(_))
        );
        may_restart.then(|| JoinWatch::new(socket))
    }

    pub fn new(socket: &'a Path) -> JoinWatch<'a> {
        let status = lifecycle::status(socket, STATUS_TIMEOUT).ok();
        let pid = status.map(|(status, _)| status.pid);
        JoinWatch {
            socket,
            pid: pid.filter(|pid| is_alive(*pid)),
            earlier_failure: RestartFailure::read(data_dir_of(socket)),
        }
    }

    /// Waits after the command has succeeded on `connection`. Returns the node's name, or `None` if
    /// the command needed no restart.
    pub fn after(&self, connection: &mut Connection) -> Result<Option<String>, JoinError> {
        // A restarting server answers no further request, and closes the connection when it stops.
        connection.set_timeout(TIMEOUT);
        let probe = AdminCommand::Server(ServerCommand::Version {});
        if connection.request(&probe).is_ok() {
            return Ok(None);
        }
        self.until_ready(TIMEOUT).map(Some)
    }

    /// Polls the server until it is a ready member, and returns its name.
    pub fn until_ready(&self, limit: Duration) -> Result<String, JoinError> {
        let mut waited = Duration::ZERO;
        let mut shown = String::new();
        loop {
            let polled_at = Instant::now();
            let reason = match self.poll()? {
                Progress::Ready(node) => return Ok(node),
                Progress::Waiting(reason) => reason,
            };
            if reason != shown && io::stderr().is_terminal() {
                eprintln!("{}", escape(&reason));
                shown.clone_from(&reason);
            }
            sleep(POLL_INTERVAL);
            if !reason.contains(COPY_IN_PROGRESS) {
                waited += polled_at.elapsed();
            }
            if waited > limit {
                return Err(JoinError::TimedOut(reason));
            }
        }
    }

    fn poll(&self) -> Result<Progress, JoinError> {
        let status = lifecycle::status(self.socket, STATUS_TIMEOUT);
        let has_exited = self.pid.is_some_and(|pid| !is_alive(pid));
        // Read this last: it is written before the exit, and before any later process responds.
        if let Some(failure) = RestartFailure::read(data_dir_of(self.socket))
            && self.earlier_failure.as_ref() != Some(&failure)
        {
            return Err(JoinError::Failed(failure.reason));
        }
        match status {
            _ if has_exited => Err(JoinError::Exited),
            Ok((status, _)) => progress_of(status),
            Err(Failure::Refused(refusal)) => Ok(Progress::Waiting(refusal.message)),
            Err(_) => Ok(Progress::Waiting(
                "the server is not responding yet".to_owned(),
            )),
        }
    }
}

fn progress_of(mut status: Status) -> Result<Progress, JoinError> {
    if status.status_code == "STOPPING" {
        return Ok(Progress::Waiting("the server is stopping".to_owned()));
    }
    status.conditions.retain(|line| !line.ends_with(": good"));
    let unmet = status.conditions.join(", ");
    match status.cluster.state.as_str() {
        "alone" => Err(JoinError::Standalone),
        "out" | "refused" => Err(JoinError::NotMember(unmet)),
        _ if status.ready => Ok(Progress::Ready(status.node)),
        _ => Ok(Progress::Waiting(format!(
            "the server is not ready: {unmet}"
        ))),
    }
}
