//! Synchronizes the directories of the domains that this node owns, every `auth.ldap.sync_minutes`.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use meerkat_base::task::{Task, job};
use meerkat_config::{AuthBackend, Config};
use meerkat_router::Router;
use meerkat_services::accounts::AccountManager;
use meerkat_services::groups::{SyncError, SyncMode};
use tokio::time::{Instant, sleep};

use super::{GroupSync, is_owner};

const CHECK_EVERY: Duration = Duration::from_secs(2);
/// The time after a failure, unless the interval is shorter.
const RETRY_AFTER: Duration = Duration::from_secs(300);

impl GroupSync {
    /// Runs until the server stops. A node that becomes a domain's owner synchronizes it at once.
    pub async fn follow_directories(
        self: Arc<Self>,
        accounts: Arc<AccountManager>,
        live: Arc<ArcSwap<Config>>,
        router: Arc<Router>,
    ) {
        let mut last_runs = HashMap::<String, (Instant, Duration)>::new();
        loop {
            sleep(CHECK_EVERY).await;
            let config = live.load_full();
            let Some(minutes) = config.auth.ldap.sync_minutes.at_most() else {
                continue;
            };
            last_runs.retain(|domain, (time, longest_pause)| {
                router.is_served(domain)
                    && time.elapsed() < Duration::from_secs(minutes * 60).min(*longest_pause)
            });
            for host in &config.general.hosts {
                let domain = host.as_str();
                if config.auth_backend(domain) != AuthBackend::Ldap
                    || last_runs.contains_key(domain)
                    || !is_owner(domain, &router)
                {
                    continue;
                }
                job::record_run();
                let run = self
                    .groups
                    .synchronize(&accounts, domain, SyncMode::Guarded);
                // `ldap3` panics on a malformed response, which must not stop the server.
                let malformed = |_| Err(SyncError::Directory("malformed response".to_owned()));
                let outcome = Task::isolated("directory read").catch(run).await;
                let mut longest_pause = Duration::MAX;
                if let Err(error) = outcome.unwrap_or_else(malformed) {
                    job::record_error(&error);
                    tracing::warn!(domain, %error, "failed to synchronize the directory");
                    longest_pause = RETRY_AFTER;
                }
                last_runs.insert(domain.to_owned(), (Instant::now(), longest_pause));
            }
        }
    }
}
