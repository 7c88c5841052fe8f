//! Refuses an unsupported upgrade of a cluster on SQLite before this node's file is opened, because
//! opening migrates it irreversibly (docs/operate/upgrade.md).
//!
//! On PostgreSQL, the database itself shows the running nodes. An older node that starts later is
//! refused by the links.

use std::path::Path;
use std::time::Duration;

use cluster::links::{ConnectError, Links, Reason};
use cluster::{SessionTable, wire};
use futures_util::future::join_all;
use meerkat_base::future::Fut;
use meerkat_config::Config;
use meerkat_storage::schema;
use tokio::runtime::Handle;

use crate::joining::{display_name, join_candidates};
use crate::opening::links_parts;
use crate::{OpenError, read_plan};

const PROBE_TIMEOUT: Duration = Duration::from_secs(3);

/// Fails if this node's file is missing or outdated, and the other nodes run a release from which
/// there is no rolling upgrade, or have not finished their last one. Changes nothing on any node.
pub fn refuse_older_nodes<'a>(
    config: &'a Config,
    data_dir: &'a Path,
) -> Fut<'a, Result<(), OpenError>> {
    Box::pin(check(config, data_dir))
}

async fn check(config: &Config, data_dir: &Path) -> Result<(), OpenError> {
    let backend = meerkat_backends::backend(config, data_dir);
    if !backend.can_replicate() {
        return Ok(());
    }
    // An unreadable file counts as missing. Opening it reports the cause.
    let stored = backend.schema_status().await.ok();
    if stored.is_some_and(|stored| stored.version >= schema::OLDEST) {
        return Ok(());
    }
    let plan = read_plan(&config.cluster, data_dir)?;
    let Some(part) = &plan.cluster else {
        return Ok(());
    };
    let members = backend.replica_nodes().await.unwrap_or_default();
    let others = join_candidates(part, &members).await;
    let table = SessionTable::default();
    let parts = links_parts(config, &plan.name, part, &table, Handle::current())?;
    let listen = parts.listen;
    let links = Links::outgoing(parts).map_err(|source| OpenError::Links { listen, source })?;
    let probes = others
        .iter()
        .map(|it| links.probe(&it.address, PROBE_TIMEOUT));
    let replies = join_all(probes).await;
    // An older node beside an upgraded cluster is a leftover, and must not keep this one out.
    let is_raised = (replies.iter().flatten()).any(|peer| peer.versions.writes >= wire::OLDEST);
    let is_outdated = stored.is_some_and(|stored| stored.is_outdated());
    let refusals = others
        .iter()
        .zip(replies)
        .filter_map(|(other, reply)| match reply {
            Err(ConnectError::Refused(reason @ (Reason::TooOld | Reason::Unfinished)))
                if !is_raised =>
            {
                Some((other, reason))
            }
            // These refusals come before the versions are compared, so that node may be an old one.
            Err(ConnectError::Refused(
                reason @ (Reason::OtherCookie
                | Reason::NeedsSecret
                | Reason::OtherAuthority
                | Reason::OtherName),
            )) if is_outdated && !is_raised => Some((other, reason)),
            Ok(peer) if is_outdated && peer.versions.oldest < wire::OLDEST => {
                Some((other, Reason::Unfinished))
            }
            _ => None,
        });
    // The upgrade cannot be finished while a node that is too old runs.
    match refusals.min_by_key(|(_, reason)| *reason != Reason::TooOld) {
        Some((other, reason)) => Err(OpenError::Rejected {
            name: plan.name,
            with: display_name(other),
            reason,
        }),
        None => Ok(()),
    }
}
