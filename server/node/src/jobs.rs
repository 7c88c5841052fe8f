//! A node's background jobs, including those that only one node of a cluster runs.

use std::sync::Arc;
use std::time::Duration;

use cluster::{CANDIDATES, Presence};
use meerkat_base::task::{JobBuilder, NextStep, StepResult, Task};
use meerkat_base::time;
use meerkat_config::{AuthBackend, Config};
use meerkat_router::session::End;
use meerkat_storage::cold_archive::TieredStore;
use meerkat_storage::jobs::lease::JobLease;
use meerkat_storage::{Finish, Job};
use tokio::task::JoinHandle;
use xmpp_core::Jid;

use super::Node;

/// Interval at which the expiry clock checks whether to record its time.
const EXPIRY_CLOCK_INTERVAL: Duration = Duration::from_secs(5);
/// Interval at which the node checks whether the database upgrade can be finished.
const UPGRADE_CHECK_INTERVAL: Duration = Duration::from_mins(5);
const CLAIM_RETRY_DELAY: Duration = Duration::from_millis(250);

impl Node {
    /// Spawns the background jobs.
    pub(super) fn spawn_jobs(self: &Arc<Self>, config: &Config) {
        let node = || self.clone();
        // These jobs continue while the node drains. Those of `self.job` end earlier.
        let draining = |name| self.router.jobs().job(name);
        let claim = self.route_job().every(CLAIM_RETRY_DELAY).at_start();
        claim.spawn(self, Node::own_routes);
        self.start_domain_removal();
        let reach = draining("reach changes").on(self.router.reach_changed());
        reach.spawn(self, Node::apply_reach_change);
        self.spam
            .subscribe(draining("block list subscriptions"), &self.router);
        if config.modules.push.enabled {
            self.push.recover(draining("push recovery"), &self.router);
            self.push
                .spawn_wake_ups(draining("push after lost sessions"), &self.router);
            self.load_lost_sessions();
        }
        self.uploads
            .spawn_cleanup(self.job("upload cleanup"), self.job_lease(Job::Expiry));
        if let Some(blobs) = self.uploads.backends.replicated() {
            blobs.spawn_job(draining("upload replication"), self.router.shared_store());
        }
        if let Some(cold) = &self.cold {
            self.spawn_cold_archive_job(cold);
        }
        if self.router.store().replica().is_some() {
            self.watch_copies(self.job("copy comparison"));
        }
        if let Some(events) = &self.events {
            events.start();
        }
        if self.devices.token_key().is_generated() && !self.membership.is_standalone() {
            Task::job("token key").spawn(node().share_token_key());
        }
        self.tls.watch(draining("certificate reload"));
        if config.auth.certificates.ca.is_some() {
            self.access
                .watch_certificates(draining("client certificates"));
        }
        self.watch_renewals(draining("renewal check"));
        Task::job("ACME").spawn(node().order_certificates());
        if !self.config().shared_names().is_empty() {
            let job = self.job("home domains").at_start();
            job.spawn(&self.directory, |accounts| async move {
                accounts.choose_home_domains().await?;
                Ok(NextStep::Never)
            });
        }
        self.directory.recheck_sessions(draining("account recheck"));
        if config.uses_auth_backend(AuthBackend::Ldap) {
            let (accounts, live) = (self.directory.clone(), self.config.clone());
            let job = draining("directory synchronization");
            self.group_sync
                .follow_directories(job, accounts, live, &self.router);
        }
        if config.uses_auth_backend(AuthBackend::Oidc) {
            self.access
                .close_expired_sessions(draining("app password expiry"));
            self.access
                .recheck_at_provider(self.job("provider recheck"));
        }
        self.directory.start_ban_expiry(&self.router);
        draining("node removal")
            .at_start()
            .spawn(self, Node::close_sessions_on_removal);
        self.run_broadcasts(self.job("broadcasts"));
        self.watch_store();
        if !self.membership.is_standalone() {
            self.watch_service();
        }
        let clock = self.job("expiry clock").every(EXPIRY_CLOCK_INTERVAL);
        clock.at_start().spawn(self, Node::save_expiry_clock);
        self.daily(self.job("partitions"), Job::Partitions);
        self.daily(self.job("retention"), Job::Retention);
        self.spawn_schema_upgrade();
        self.watch_shared_directories(self.job("shared directories"));
        self.watch_unclustered_servers(!self.membership.is_standalone());
    }

    /// Declares a job that starts no more steps once a stop has been requested.
    pub(super) fn job(&self, name: &'static str) -> JobBuilder {
        self.router
            .jobs()
            .job(name)
            .until(self.until_stop_requested())
    }

    /// Declares a part of the maintenance of routes, which is cancelled when the node drains.
    fn route_job(&self) -> JobBuilder {
        let mut closing = self.closing.subscribe();
        let job = self.router.jobs().job("route maintenance");
        job.cancel_on(async move { _ = closing.wait_for(|closing| *closing).await })
    }

    /// Returns a handle to this node's lease on a job. The lease is not acquired yet.
    pub fn job_lease(&self, job: Job) -> JobLease {
        JobLease::new(self.router.shared_store(), job, self.holder.clone())
    }

    /// Starts the job that moves old messages to the cold archive.
    fn spawn_cold_archive_job(&self, cold: &Arc<TieredStore>) {
        let expiry = self.expiry.clone();
        let config = self.config.clone();
        let before = move |now: u64| {
            let days = config.load().modules.mam.cold.after_days.at_most()?;
            Some(now.saturating_sub(days.saturating_mul(time::DAY)))
        };
        let job = self
            .job("cold archive")
            .cancel_on(self.until_stop_requested());
        cold.spawn_job(job, self.job_lease(Job::Cold), move || expiry.now(), before);
    }

    async fn order_certificates(self: Arc<Self>) {
        tokio::select! {
            () = self.until_stop_requested() => {}
            () = self.acme.clone().run(self.job_lease(Job::Certificates)) => {}
        }
    }

    async fn apply_reach_change(self: Arc<Self>) -> StepResult {
        self.router.apply_reach_change().await;
        self.rooms.review_occupants();
        Ok(NextStep::Regular)
    }

    fn spawn_schema_upgrade(self: &Arc<Self>) -> JoinHandle<()> {
        let job = self.job("schema upgrade").every(UPGRADE_CHECK_INTERVAL);
        job.spawn(self, Node::finish_upgrade)
    }

    /// Finishes the database upgrade once no server of an earlier release has been seen for long
    /// enough (docs/operate/upgrade.md). In a cluster, the first node to check does it.
    async fn finish_upgrade(self: Arc<Self>) -> StepResult {
        let store = self.router.store();
        let schema = match self.config().storage.finish_after() {
            Some(_) if store.replica().is_some() && self.membership.has_older_member() => {
                store.finish_schema(Finish::Later).await
            }
            Some(time) => store.finish_schema(Finish::After(time)).await,
            #[expect(clippy::disallowed_methods, reason = "drives the upgrade")]
            None => store.schema().await,
        };
        let schema = schema
            .inspect_err(|error| tracing::warn!(%error, "failed to finish the schema upgrade"))?;
        if schema.is_finished() {
            return Ok(NextStep::Never);
        }
        tracing::debug!(%schema, "older servers may still use the database");
        Ok(NextStep::Regular)
    }

    /// Closes all streams when this node is removed from its cluster, and refuses new ones, so that
    /// its clients move to another node. Removed nodes can still have a quorum among themselves.
    async fn close_sessions_on_removal(self: Arc<Self>) -> StepResult {
        self.membership.until_out().await;
        self.router.set_out_of_service(true);
        self.router
            .local_sessions()
            .all()
            .iter()
            .for_each(|session| _ = session.end(End::Shutdown));
        self.drain_routes().await;
        Ok(NextStep::Never)
    }

    /// Registers as a candidate for owner node, and then starts to maintain the routes assigned to
    /// this node.
    async fn own_routes(self: Arc<Self>) -> StepResult {
        let (cluster, candidate) = (self.router.cluster(), self.candidate());
        if !cluster.hears_leader()
            || cluster
                .claim(&candidate, self.candidacy, Presence::Willing)
                .await
                != Ok(true)
        {
            return Ok(NextStep::Regular);
        }
        self.router.federation().sweep_routes(self.route_job());
        self.components.expire(self.route_job());
        Ok(NextStep::Never)
    }

    pub(super) fn candidate(&self) -> Jid {
        CANDIDATES
            .with_resource(&self.router.node().0.to_string())
            .expect("a number is a valid resource")
    }

    async fn save_expiry_clock(self: Arc<Self>) -> StepResult {
        let saved = self.expiry.save(self.router.store()).await;
        saved.inspect_err(|error| tracing::debug!(%error, "failed to record the expiry clock"))?;
        Ok(NextStep::Regular)
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use meerkat_base::time::Clock;
    use meerkat_storage::memory::MemoryStore;
    use tempfile::TempDir;
    use tokio::time::Instant;

    use super::*;
    use crate::ClusterParts;

    /// Returns the hours for which the database stays usable by older servers with this
    /// configuration, or `None` after 26 hours.
    async fn hours_until_finished(text: &str) -> Option<u64> {
        let config = meerkat_config::parse(text, Path::new("test"), &[]).expect("a configuration");
        let store = Arc::new(MemoryStore::new());
        let folder = TempDir::new().expect("a folder");
        store.begin_upgrade();
        let node = Node::build(
            config,
            folder.path(),
            store,
            Clock::runtime(),
            Arc::default(),
            ClusterParts::single_node(),
        );
        let node = node.await.expect("a node");
        let begun = Instant::now();
        tokio::time::timeout(Duration::from_hours(26), node.spawn_schema_upgrade())
            .await
            .ok()?
            .expect("the job ends without a panic");
        Some(begun.elapsed().as_secs() / 3_600)
    }

    #[tokio::test(start_paused = true)]
    async fn upgrade_is_finished_after_the_configured_time() {
        assert_eq!(hours_until_finished("").await, Some(24));
        assert_eq!(
            hours_until_finished("storage.finish_upgrade_hours = 3").await,
            Some(3)
        );
        assert_eq!(
            hours_until_finished("storage.finish_upgrade_hours = 'none'").await,
            None
        );
    }
}
