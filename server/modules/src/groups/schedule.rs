//! Synchronizes the directories of the domains that this node owns, every `auth.ldap.sync_minutes`.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use meerkat_base::task::{JobBuilder, NextStep, StepError, StepResult, Worker};
use meerkat_config::{AuthBackend, Config};
use meerkat_router::Router;
use meerkat_services::accounts::AccountManager;
use meerkat_services::groups::SyncMode;
use tokio::time::Instant;

use super::{GroupSync, is_owner};

const CHECK_EVERY: Duration = Duration::from_secs(2);
/// The time after a failure, unless the interval is shorter.
const RETRY_AFTER: Duration = Duration::from_mins(5);

impl GroupSync {
    /// Spawns the job. A node that becomes a domain's owner synchronizes it at once.
    pub fn follow_directories(
        self: &Arc<Self>,
        job: JobBuilder,
        accounts: Arc<AccountManager>,
        live: Arc<ArcSwap<Config>>,
        router: &Arc<Router>,
    ) {
        let schedule = Schedule {
            sync: self.clone(),
            accounts,
            live,
            last_runs: HashMap::new(),
        };
        job.every(CHECK_EVERY).spawn_worker(router, schedule);
    }
}

struct Schedule {
    sync: Arc<GroupSync>,
    accounts: Arc<AccountManager>,
    live: Arc<ArcSwap<Config>>,
    /// The end of each domain's last run, and the longest pause after it.
    last_runs: HashMap<String, (Instant, Duration)>,
}

impl Schedule {
    fn due_domains(&mut self, router: &Arc<Router>) -> Vec<String> {
        let config = self.live.load();
        let Some(minutes) = config.auth.ldap.sync_minutes.at_most() else {
            return Vec::new();
        };
        self.last_runs.retain(|domain, (time, longest_pause)| {
            router.is_served(domain)
                && time.elapsed() < Duration::from_mins(minutes).min(*longest_pause)
        });
        let domains = config.general.hosts.iter().map(|host| host.as_str());
        let due = domains.filter(|domain| {
            config.auth_backend(domain) == AuthBackend::Ldap
                && !self.last_runs.contains_key(*domain)
                && is_owner(domain, router)
        });
        due.map(str::to_owned).collect()
    }
}

impl Worker<Router> for Schedule {
    async fn is_due(&mut self, router: &Arc<Router>) -> Result<bool, StepError> {
        Ok(!self.due_domains(router).is_empty())
    }

    async fn step(&mut self, router: &Arc<Router>) -> StepResult {
        let mut failure = None;
        for domain in self.due_domains(router) {
            // An earlier domain may have taken long.
            if !is_owner(&domain, router) {
                continue;
            }
            let run = self
                .sync
                .groups
                .synchronize(&self.accounts, &domain, SyncMode::Guarded);
            let mut longest_pause = Duration::MAX;
            if let Err(error) = run.await {
                tracing::warn!(domain, %error, "failed to synchronize the directory");
                (longest_pause, failure) = (RETRY_AFTER, Some(error));
            }
            self.last_runs
                .insert(domain, (Instant::now(), longest_pause));
        }
        NextStep::Regular.despite(failure)
    }
}
