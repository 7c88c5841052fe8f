//! The part of `db check` that has the running server compare the copies of a cluster on SQLite.

use std::path::Path;

use meerkat_admin::AdminCommand;
use meerkat_admin::commands::server::{Comparison, ServerCommand};

use crate::connection::{Connection, decode};
use crate::failure::Failure;

/// Returns `None` if there is nothing to compare. `nodes` are the members according to the file.
pub fn compare(nodes: Vec<String>, socket: Option<&Path>) -> Option<Comparison> {
    if nodes.is_empty() {
        return None;
    }
    let comparison = match socket.map(request) {
        None => Comparison::impossible(nodes, "the running server uses another database"),
        Some(Ok(comparison)) => comparison,
        Some(Err(failure)) => Comparison::impossible(nodes, &failure.to_string()),
    };
    (comparison.members() > 1 || !comparison.faults().is_empty()).then_some(comparison)
}

/// The server limits the duration, which depends on the size of the database.
fn request(socket: &Path) -> Result<Comparison, Failure> {
    let command = AdminCommand::Server(ServerCommand::CompareCopies {});
    decode(&Connection::open(socket)?.request(&command)?, "comparison")
}
