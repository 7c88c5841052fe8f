//! Follows a host name or proxy that moves to another server while the connections to the previous
//! one stay open (delivery: one-database). Only a new connection can reveal such a move.
//!
//! A newer primary ends the epoch at once, and results that arrive later count as lost replies. Any
//! other unexpected server only loses that connection.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::{JobBuilder, NextStep, StepResult, Worker};
use meerkat_storage::StoreError;
use tokio::time::sleep;

use super::Primary;
use crate::postgres::connect::{self, OpenError, Server, Session};

/// The interval between checks while there is a target.
const CHECK_EVERY: Duration = Duration::from_secs(3);
/// The interval while there is none.
const SEARCH_EVERY: Duration = Duration::from_secs(1);
/// The further pause after a pooler had no backend for a check.
const POOLER_FULL_PAUSE: Duration = Duration::from_secs(30);

struct NameCheck {
    host: usize,
    reported: Option<Server>,
}

impl Worker<Primary> for NameCheck {
    async fn step(&mut self, primary: &Arc<Primary>) -> StepResult {
        if primary.current_target().is_some() {
            sleep(CHECK_EVERY - SEARCH_EVERY).await;
        }
        let known = primary.current_target().map(|target| target.server);
        let opening = Box::pin(connect::open_other_primary(
            &primary.options,
            self.host,
            known,
        ));
        // A failure says nothing about the open connections. The monitor detects outages.
        let session = match opening.await {
            Ok(Some(session)) => session,
            // With a silent target, it is the database that hangs, and the name may move.
            Err(OpenError::NoBackend(_)) if primary.is_responsive() => {
                return Ok(NextStep::After(POOLER_FULL_PAUSE + SEARCH_EVERY));
            }
            _ => return Ok(NextStep::Regular),
        };
        let found = session.server;
        // The monitors report the hosts that are not the target.
        if let Err(error) = Box::pin(primary.consider(session)).await
            && primary.is_target(self.host)
        {
            if std::mem::replace(&mut self.reported, found) != found {
                tracing::warn!(%error, "new database connections do not reach the primary in use");
            }
            return Err(error.into());
        }
        Ok(NextStep::Regular)
    }
}

impl Primary {
    /// Opens a short-lived connection to the host at intervals, since a node with a warm pool opens
    /// no other. The monitor keeps its own, which a full database or pooler might not give back.
    pub(super) fn check_name(self: &Arc<Self>, job: JobBuilder, host: usize) {
        let reported = None;
        job.every(SEARCH_EVERY)
            .spawn_worker(self, NameCheck { host, reported });
    }

    /// Inspects a session that did not reach the target. Fails unless its server may become the
    /// target, or has just become it.
    ///
    /// The monitor makes the switch, because the caller may be cancelled. It gets this very session,
    /// because the next one may lead to the old primary again.
    pub(super) async fn consider(&self, mut session: Session) -> Result<(), StoreError> {
        let options = &self.options;
        let host = session.host;
        let observed =
            connect::with_timeout(options.connect_timeout, self.observe(&mut session)).await;
        let observed = observed.map_err(|error| options.context.error(&error))?;
        let outcome = match (self.rejection_of(host, &observed), self.current_target()) {
            (Some(rejection), _) => Err(self.error_of(host, &rejection)),
            (None, None) => {
                // If the channel is full, the monitor already has an offer.
                let _ = self.offers[host].try_send(Box::new(session));
                return Ok(());
            }
            (None, Some(target)) if session.server == Some(target.server) => Ok(()),
            (None, Some(_)) => Err(StoreError::Unavailable(format!(
                "{} has restarted, or {} leads to a copy of it. To move to a copy, stop the original",
                options.context.place,
                options.address(host)
            ))),
        };
        connect::close(session.connection).await;
        outcome
    }
}
