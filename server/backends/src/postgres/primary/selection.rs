//! Selects the target host from the monitors' observations (delivery: one-database).

use meerkat_base::task::job;
use meerkat_storage::schema::OLDEST;
use meerkat_storage::{Lineage, Mismatch, StoreError};
use tokio::time::Instant;

use super::history::{self, Inspection, LastCommits};
use super::{Primary, Target, TargetState};
use crate::postgres::connect::{self, OpenError, Server, Session};
use crate::postgres::failure::{ErrorClass, classify, is_interruption};
use crate::postgres::pooler::TransactionPooling;

/// The result of one poll.
pub enum Observation {
    Standby,
    /// Includes the time at which the poll was sent.
    Primary(Server, Inspection, Instant),
}

/// The reason why a host is not the target. Later variants are more informative for the operator.
#[derive(Clone, PartialEq)]
pub enum Rejection {
    Unreachable(StoreError),
    Standby,
    Refused(Mismatch),
}

impl Primary {
    /// Inspects the session's server. If it is a newer primary, the epoch ends before this returns.
    pub(super) async fn observe(&self, session: &mut Session) -> Result<Observation, sqlx::Error> {
        // A standby keeps its connections through a promotion; a primary cannot become a standby
        // without a restart.
        if session.server.is_none() {
            session.server = Server::identify(&mut session.connection).await?;
        }
        let Some(server) = session.server else {
            return Ok(Observation::Standby);
        };
        if self
            .current_target()
            .is_some_and(|target| (target.host, target.server) == (session.host, server))
        {
            match self.stalls.resolve(&mut session.connection).await {
                Err(error) if classify(&error) == ErrorClass::Permanent => {
                    job::record_error(&error);
                    tracing::warn!(%error, "failed to check for stalled database backends");
                }
                resolved => resolved?,
            }
        }
        let commits = *self.commits.lock();
        let sent = Instant::now();
        let found = history::inspect(&mut session.connection, server, commits).await?;
        if found.backend != session.pid {
            return Err(TransactionPooling.into());
        }
        self.leave_for_successor(session.host, &found);
        Ok(Observation::Primary(server, found, sent))
    }

    /// Leaves the target for good if `found` replaces it.
    fn leave_for_successor(&self, host: usize, found: &Inspection) {
        // The borrow keeps `switch_to` from setting a target meanwhile.
        let known = self.lineage.borrow();
        if !found.is_newer_than(&known) || self.check_history(host, found, &known).is_err() {
            return;
        }
        *self.successor.lock() = Some(found.lineage);
        if self.current_target().is_some() {
            self.end_epoch(TargetState::Switching);
        }
    }

    /// Returns the reason why the observed server cannot be the target, if there is one.
    pub(super) fn rejection_of(&self, host: usize, observed: &Observation) -> Option<Rejection> {
        let Observation::Primary(_, found, _) = observed else {
            return Some(Rejection::Standby);
        };
        let known = *self.lineage.borrow();
        let checked = self.check_history(host, found, &known);
        checked.err().map(Rejection::Refused)
    }

    fn check_history(
        &self,
        host: usize,
        found: &Inspection,
        known: &Lineage,
    ) -> Result<(), Mismatch> {
        found.continues(known, self.was_last_target(host))?;
        // A failover or a restore can undo the migration with which this node started.
        if found.schema < OLDEST as i32 {
            return Err(Mismatch::OldSchema);
        }
        self.check_successor(&found.lineage, known)
    }

    /// Checks that `found` continues the successor, unless `known` has overtaken that.
    fn check_successor(&self, found: &Lineage, known: &Lineage) -> Result<(), Mismatch> {
        let successor = *self.successor.lock();
        match successor {
            Some(successor) if successor.continues(known).is_ok() => found.continues(&successor),
            _ => Ok(()),
        }
    }

    /// Makes the store's first connection its target.
    pub(super) async fn select_first(&self, session: &mut Session) -> Result<(), OpenError> {
        let failed = |error| OpenError::of(error, &self.options.context);
        let observed =
            connect::with_timeout(self.options.statement_timeout, self.observe(session)).await;
        self.select(session, observed.map_err(failed)?)
            .await
            .map_err(failed)?;
        let rejection = self.selecting.lock().await[session.host].clone();
        rejection.map_or(Ok(()), |rejection| {
            Err(OpenError::Unavailable(
                self.error_of(session.host, &rejection),
            ))
        })
    }

    /// Keeps, selects or rejects the observed host as the target. After an error, the session's
    /// connection is unusable. An interrupted switch stays open, for the caller to repeat.
    pub(super) async fn select(
        &self,
        session: &mut Session,
        observed: Observation,
    ) -> Result<(), sqlx::Error> {
        let host = session.host;
        let mut rejections = self.selecting.lock().await;
        let Observation::Primary(server, found, sent) = observed else {
            self.record_rejection(&mut rejections, host, Rejection::Standby);
            return Ok(());
        };
        let known = *self.lineage.borrow();
        if let Err(mismatch) = self.check_history(host, &found, &known) {
            self.record_rejection(&mut rejections, host, Rejection::Refused(mismatch));
            return Ok(());
        }
        rejections[host] = None;
        let stays = match self.current_target() {
            Some(target) if target.host == host => {
                *self.clock.lock() = (found.time, sent);
                let needs_adoption =
                    !found.is_read_only && (!found.is_adopted || found.has_lost_commits);
                (target.server, target.is_read_only) == (server, found.is_read_only)
                    && !needs_adoption
            }
            Some(target) => !target.is_read_only || found.is_read_only,
            None => false,
        };
        if stays && !found.is_newer_than(&known) {
            return Ok(());
        }
        self.end_epoch(TargetState::Switching);
        match connect::with_timeout(
            self.options.connect_timeout,
            self.switch_to(session, server),
        )
        .await
        {
            Ok(Ok(())) => Ok(()),
            Ok(Err(mismatch)) => {
                self.record_rejection(&mut rejections, host, Rejection::Refused(mismatch));
                Ok(())
            }
            Err(error) if is_interruption(&error) => Err(error),
            Err(error) => {
                let rejection = Rejection::Unreachable(self.options.context.error(&error));
                self.record_rejection(&mut rejections, host, rejection);
                Err(error)
            }
        }
    }

    /// Makes the session's host the target. The epoch must have ended, so that the list of
    /// acknowledged commits is complete.
    async fn switch_to(
        &self,
        session: &mut Session,
        server: Server,
    ) -> Result<Result<(), Mismatch>, sqlx::Error> {
        let known = *self.lineage.borrow();
        let commits = *self.commits.lock();
        let sent = Instant::now();
        let found = history::inspect(&mut session.connection, server, commits).await?;
        if let Err(mismatch) = self.check_history(session.host, &found, &known) {
            return Ok(Err(mismatch));
        }
        let address = self.options.address(session.host);
        let mut generation = found.lineage.generation;
        if found.is_read_only {
            // Nothing can be written, so no identifier can be reused before the database is
            // adopted.
            generation = generation.max(known.generation);
        } else if !found.is_adopted || found.has_lost_commits {
            let connection = &mut session.connection;
            generation =
                history::adopt(connection, server, known.generation, found.has_lost_commits)
                    .await?;
            if found.has_lost_commits {
                *self.commits.lock() = LastCommits::default();
                self.options.context.watch.rolled_back();
                tracing::error!(
                    host = address,
                    timeline = server.timeline,
                    "the database went back in time: acknowledged commits were lost in a failover or a restore"
                );
            }
        }
        let lineage = Lineage {
            generation,
            ..found.lineage
        };
        let mut outcome = Ok(());
        self.lineage.send_if_modified(|newest| {
            // Another node may have announced a newer lineage meanwhile.
            outcome = if *newest == known {
                Ok(())
            } else {
                lineage.continues(newest)
            };
            // Another connection may have found one, too.
            outcome = outcome.and(self.check_successor(&lineage, newest));
            if outcome.is_err() {
                return false;
            }
            *self.clock.lock() = (found.time, sent);
            *self.last_host.lock() = Some(session.host);
            let target = Target {
                host: session.host,
                server,
                is_read_only: found.is_read_only,
                epoch: self.epoch(),
            };
            self.update(|status| status.target = TargetState::Up(target));
            std::mem::replace(newest, lineage) != lineage
        });
        if outcome.is_ok() {
            self.generation
                .send_if_modified(|used| std::mem::replace(used, generation) != generation);
            let timeline = server.timeline;
            let read_only = found.is_read_only;
            tracing::info!(
                host = address,
                timeline,
                generation,
                read_only,
                "connected to the database primary"
            );
        }
        Ok(outcome)
    }

    pub(super) async fn reject(&self, host: usize, rejection: Rejection) {
        self.record_rejection(&mut self.selecting.lock().await, host, rejection);
    }

    fn record_rejection(
        &self,
        rejections: &mut [Option<Rejection>],
        host: usize,
        rejection: Rejection,
    ) {
        let error = self.error_of(host, &rejection);
        if self.is_target(host) {
            job::record_error(&error);
            tracing::warn!(host = self.options.address(host), %error, "lost the database primary");
        } else if matches!(rejection, Rejection::Refused(_))
            && rejections[host].as_ref() != Some(&rejection)
        {
            job::record_error(&error);
            tracing::warn!(%error, "refused a database host");
        }
        rejections[host] = Some(rejection);
        if self
            .current_target()
            .is_some_and(|target| target.host != host)
        {
            return;
        }
        let rejected = rejections
            .iter()
            .enumerate()
            .filter_map(|(host, why)| Some((host, why.as_ref()?)));
        let most_telling = rejected.max_by_key(|(_, why)| match why {
            Rejection::Unreachable(_) => 0,
            Rejection::Standby => 1,
            Rejection::Refused(_) => 2,
        });
        let error = most_telling.map_or(error, |(host, why)| self.error_of(host, why));
        // While switching to a new lineage, a host without a rejection may be about to become the
        // target.
        if !self.is_switching() || rejections.iter().all(Option::is_some) {
            self.end_epoch(TargetState::Down(error));
        }
    }

    /// Drops all connections to the host if it is the target. One network path to it was dead, so
    /// the other connections are probably dead too.
    pub(super) fn drop_connections_to(&self, host: usize) {
        if self.is_target(host) {
            tracing::warn!(
                host = self.options.address(host),
                "database connections went silent: reconnecting"
            );
            self.end_epoch(TargetState::Switching);
        }
    }

    pub(super) fn set_silent(&self, host: usize, is_silent: bool) {
        if self.is_target(host) {
            self.update(|status| status.is_silent = is_silent);
        }
    }

    pub(super) fn is_target(&self, host: usize) -> bool {
        self.current_target()
            .is_some_and(|target| target.host == host)
    }

    pub(super) fn is_switching(&self) -> bool {
        self.status.borrow().target == TargetState::Switching
    }

    fn was_last_target(&self, host: usize) -> bool {
        self.options.hosts.len() == 1 || *self.last_host.lock() == Some(host)
    }

    pub(super) fn error_of(&self, host: usize, rejection: &Rejection) -> StoreError {
        match rejection {
            Rejection::Unreachable(error) => error.clone(),
            Rejection::Standby => connect::read_only(&self.options.context),
            Rejection::Refused(mismatch) => history::refusal(&self.options, host, *mismatch),
        }
    }
}
