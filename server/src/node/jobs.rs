//! What a node does beside its clients' work, and which of several nodes does what is one's alone.

use std::sync::Arc;
use std::time::Duration;

use cluster::{CANDIDATES, Presence};
use meerkat_base::time;
use meerkat_router::federation::WIRE_VERSION;
use meerkat_router::session::End;
use meerkat_storage::cold_archive::Cold;
use meerkat_storage::jobs::lease::JobLease;
use meerkat_storage::{Finish, Job};
use xmpp_core::Jid;

use super::Node;

/// How often the expiry clock checks whether to record its time.
const LOOK_EVERY: Duration = Duration::from_secs(5);
/// How often it is asked whether an upgrade is over.
const UPGRADE_LOOK_EVERY: Duration = Duration::from_secs(5 * 60);
const CLAIM_AGAIN: Duration = Duration::from_millis(250);

impl Node {
    pub fn turn(&self, job: Job) -> JobLease {
        JobLease::new(self.router.store.clone(), job, self.holder.clone())
    }

    /// Starts what moves old messages.
    pub(super) fn tend(&self, cold: &Arc<Cold>) {
        let (expiry, config) = (self.expiry.clone(), self.config.clone());
        let before = move |now: u64| {
            let days = config.load().modules.mam.cold.after_days.at_most()?;
            Some(now.saturating_sub(days.saturating_mul(time::DAY)))
        };
        let work = cold.clone().work(
            self.turn(Job::Cold),
            move || expiry.now(),
            before,
            self.stopping.subscribe(),
        );
        tokio::spawn(work);
    }

    pub(super) async fn order_certificates(self: Arc<Self>) {
        tokio::select! {
            () = self.until_asked_to_stop() => {}
            () = self.acme.clone().run(self.turn(Job::Certificates)) => {}
        }
    }

    /// Ends the time in which servers of an earlier release may come back, once none was there for long enough
    /// (docs/operate/upgrade.md). Of several nodes whoever looks first does it.
    pub(super) async fn finish_upgrade(self: Arc<Self>) {
        let store = self.router.store.clone();
        while tokio::time::timeout(UPGRADE_LOOK_EVERY, self.until_asked_to_stop())
            .await
            .is_err()
        {
            let finished = match self.config().storage.finish_after() {
                Some(time) => store.finish_schema(Finish::After(time)).await,
                None => store.schema().await,
            };
            match finished {
                Ok(schema) if schema.is_finished() => return,
                Ok(schema) => tracing::debug!(%schema, "older servers may still use the database"),
                Err(error) => tracing::warn!(%error, "the schema is not finished yet"),
            }
        }
    }

    /// A node that was taken out of its cluster ends its streams: its clients come to another.
    pub(super) async fn end_when_out(self: Arc<Self>) {
        self.membership.until_out().await;
        self.router
            .sessions
            .all()
            .iter()
            .for_each(|session| _ = session.end(End::Shutdown));
        self.drain_routes().await;
    }

    /// Stands as a candidate for owner node, and looks after the routes that fall to it, until it drains.
    pub(super) async fn own_routes(self: Arc<Self>) {
        let (cluster, candidate, mut closing) = (
            &self.router.cluster,
            self.candidate(),
            self.closing.subscribe(),
        );
        let work = async {
            cluster.until_version(WIRE_VERSION).await;
            while !cluster.hears_leader()
                || cluster
                    .claim(&candidate, self.candidacy, Presence::Willing)
                    .await
                    != Ok(true)
            {
                tokio::time::sleep(CLAIM_AGAIN).await;
            }
            tokio::join!(
                self.router.clone().sweep_routes(),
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
            .expect("a number is a resource")
    }

    pub(super) async fn keep_expiry_clock(self: Arc<Self>) {
        while !self.is_stopping() {
            if let Err(error) = self.expiry.keep(&*self.router.store).await {
                tracing::debug!(%error, "the time by which things are deleted is not kept yet");
            }
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use meerkat_base::time::Clock;
    use meerkat_storage::memory::Memory;
    use tempfile::TempDir;
    use tokio::time::Instant;

    use super::*;
    use crate::node::ClusterParts;

    /// How long a database stays open to older servers, with this configuration; a hundred hours are waited for.
    async fn hours_until_finished(text: &str) -> Option<u64> {
        let config = meerkat_config::parse(text, Path::new("test"), &[]).expect("a configuration");
        let (store, folder) = (Arc::new(Memory::new()), TempDir::new().expect("a folder"));
        store.begin_upgrade();
        let node = Node::build(
            config,
            folder.path(),
            store,
            Clock::runtime(),
            Arc::default(),
            ClusterParts::nobody(),
        );
        let (node, begun) = (node.await.expect("a node"), Instant::now());
        tokio::time::timeout(Duration::from_secs(100 * 3_600), node.finish_upgrade())
            .await
            .ok()?;
        Some(begun.elapsed().as_secs() / 3_600)
    }

    #[tokio::test(start_paused = true)]
    async fn an_upgrade_is_finished_when_the_configuration_says_so() {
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
