//! A node's background jobs, including those that only one node of a cluster runs.

use std::sync::Arc;
use std::time::Duration;

use cluster::{CANDIDATES, Presence};
use meerkat_base::task::{Task, job};
use meerkat_base::time;
use meerkat_config::{AuthBackend, Config};
use meerkat_router::session::End;
use meerkat_storage::cold_archive::TieredStore;
use meerkat_storage::jobs::lease::JobLease;
use meerkat_storage::{Capability, Finish, Job};
use xmpp_core::Jid;

use super::Node;

/// Interval at which the expiry clock checks whether to record its time.
const EXPIRY_CLOCK_INTERVAL: Duration = Duration::from_secs(5);
/// Interval at which the node checks whether the database upgrade can be finished.
const UPGRADE_CHECK_INTERVAL: Duration = Duration::from_secs(5 * 60);
const CLAIM_RETRY_DELAY: Duration = Duration::from_millis(250);

impl Node {
    /// Spawns the background jobs.
    pub(super) fn spawn_jobs(self: &Arc<Self>, config: &Config) {
        let node = || self.clone();
        Task::job("route maintenance").spawn(node().own_routes());
        Task::job("stored domains").spawn(node().follow_domains());
        Task::job("reach changes").spawn(node().follow_reach());
        Task::job("block lists").spawn(self.spam.clone().follow(self.router.clone()));
        let subscriptions = self.spam.clone().subscribe(self.router.clone());
        Task::scheduled_job("block list subscriptions").spawn(subscriptions);
        if config.modules.push.enabled {
            let recovery = self.push.clone().recover(self.router.clone());
            Task::job("push recovery").spawn(recovery);
        }
        let cleanup = self
            .uploads
            .clone()
            .run_cleanup(self.job_lease(Job::Expiry));
        Task::scheduled_job("upload cleanup").spawn(cleanup);
        if let Some(blobs) = self.uploads.backends.replicated() {
            let replication = blobs.clone().run(self.router.shared_store());
            Task::job("upload replication").spawn(replication);
        }
        if let Some(cold) = &self.cold {
            self.spawn_cold_archive_job(cold);
        }
        if self.router.store().replica().is_some() {
            Task::scheduled_job("copy comparison").spawn(node().watch_copies());
        }
        if let Some(events) = &self.events {
            events.start();
        }
        if self.devices.token_key().is_generated() && !self.membership.is_standalone() {
            Task::job("token key").spawn(node().share_token_key());
        }
        Task::job("certificate reload").spawn(self.tls.clone().watch());
        if config.auth.certificates.ca.is_some() {
            Task::job("client certificates").spawn(self.access.clone().watch_certificates());
        }
        Task::job("ACME").spawn(node().order_certificates());
        Task::job("account recheck").spawn(self.directory.clone().recheck_sessions());
        if config.uses_auth_backend(AuthBackend::Ldap) {
            let (accounts, live) = (self.directory.clone(), self.config.clone());
            let sync = self.group_sync.clone();
            let work = sync.follow_directories(accounts, live, self.router.clone());
            Task::scheduled_job("directory synchronization").spawn(work);
        }
        if config.uses_auth_backend(AuthBackend::Oidc) {
            Task::job("app password expiry").spawn(self.access.clone().close_expired_sessions());
        }
        Task::job("ban expiry").spawn(self.directory.clone().expire_bans());
        Task::job("node removal").spawn(node().close_sessions_on_removal());
        Task::job("broadcasts").spawn(node().run_broadcasts());
        Task::job("store health").spawn(node().watch_store());
        Task::job("expiry clock").spawn(node().keep_expiry_clock());
        Task::scheduled_job("partitions").spawn(node().daily(Job::Partitions));
        Task::scheduled_job("retention").spawn(node().daily(Job::Retention));
        Task::job("schema upgrade").spawn(node().finish_upgrade());
        Task::job("shared directories").spawn(node().watch_shared_directories());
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
        let work = cold.clone().run(
            self.job_lease(Job::Cold),
            move || expiry.now(),
            before,
            self.stopping.subscribe(),
        );
        Task::scheduled_job("cold archive").spawn(work);
    }

    async fn order_certificates(self: Arc<Self>) {
        tokio::select! {
            () = self.until_stop_requested() => {}
            () = self.acme.clone().run(self.job_lease(Job::Certificates)) => {}
        }
    }

    /// Finishes the database upgrade once no server of an earlier release has been seen for long
    /// enough (docs/operate/upgrade.md). In a cluster, the first node to check does it.
    async fn finish_upgrade(self: Arc<Self>) {
        let store = self.router.shared_store();
        while tokio::time::timeout(UPGRADE_CHECK_INTERVAL, self.until_stop_requested())
            .await
            .is_err()
        {
            let finished = match self.config().storage.finish_after() {
                Some(time) => store.finish_schema(Finish::After(time)).await,
                #[expect(clippy::disallowed_methods, reason = "drives the upgrade")]
                None => store.schema().await,
            };
            match finished {
                Ok(schema) if schema.is_finished() => return,
                Ok(schema) => tracing::debug!(%schema, "older servers may still use the database"),
                Err(error) => {
                    job::record_error(&error);
                    tracing::warn!(%error, "failed to finish the schema upgrade");
                }
            }
        }
    }

    /// Closes all streams when this node is removed from its cluster, so that its clients move to
    /// another node.
    async fn close_sessions_on_removal(self: Arc<Self>) {
        self.membership.until_out().await;
        self.router
            .sessions()
            .all()
            .iter()
            .for_each(|session| _ = session.end(End::Shutdown));
        self.drain_routes().await;
    }

    /// Registers as a candidate for owner node, and maintains the routes assigned to this node,
    /// until it drains.
    async fn own_routes(self: Arc<Self>) {
        let cluster = self.router.cluster();
        let candidate = self.candidate();
        let mut closing = self.closing.subscribe();
        let work = async {
            self.router.capabilities().until(Capability::Claims).await;
            while !cluster.hears_leader()
                || cluster
                    .claim(&candidate, self.candidacy, Presence::Willing)
                    .await
                    != Ok(true)
            {
                tokio::time::sleep(CLAIM_RETRY_DELAY).await;
            }
            tokio::join!(
                self.router.federation().sweep_routes(),
                self.components.clone().expire()
            );
        };
        tokio::select! {
            biased;
            _ = closing.wait_for(|closing| *closing) => {}
            () = Box::pin(work) => {}
        }
    }

    pub(super) fn candidate(&self) -> Jid {
        CANDIDATES
            .with_resource(&self.router.node().0.to_string())
            .expect("a number is a valid resource")
    }

    async fn keep_expiry_clock(self: Arc<Self>) {
        while !self.is_stopping() {
            if let Err(error) = self.expiry.save(self.router.store()).await {
                job::record_error(&error);
                tracing::debug!(%error, "failed to record the expiry clock");
            }
            tokio::time::sleep(EXPIRY_CLOCK_INTERVAL).await;
        }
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
    /// configuration, or `None` after 100 hours.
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
        tokio::time::timeout(Duration::from_secs(100 * 3_600), node.finish_upgrade())
            .await
            .ok()?;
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
