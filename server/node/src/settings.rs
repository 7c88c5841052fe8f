//! The effective settings: the configuration, with the store's enabled domains added to
//! `general.hosts`.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::NextStep;
use meerkat_config::{Config, Domain};
use meerkat_net::tls::{CertificateError, StoredIdentity};
use meerkat_router::Router;
use meerkat_router::session::End;
use meerkat_router::shared::MirrorSource;
use meerkat_services::accounts::AccountError;
use meerkat_services::domains::{
    ADMIN_SECRETS, DOMAINS, DomainState, SealedPair, StoredDomain, StoredDomains,
};
use meerkat_storage::{AccountPager, StoreError};
use serde_json::Value;

use super::Node;
use super::broadcasts::BroadcastStore;
use super::wiring::domains;

/// Timeout for announcing a change of the domains, long enough for their sessions to end.
pub(super) const ANNOUNCE_TIMEOUT: Duration = Duration::from_secs(8);
/// The first and the longest delay after a failed removal.
const RETRY_DELAY: Duration = Duration::from_secs(5);
const RETRY_LIMIT: Duration = Duration::from_mins(1);
/// Time that the sessions of a removed or disabled domain get to send their final presence.
const FINAL_PRESENCE_TIMEOUT: Duration = Duration::from_millis(500);

/// The two inputs of the effective settings.
pub(super) struct Sources {
    pub(super) configured: Arc<Config>,
    pub(super) stored: StoredDomains,
}

/// The reason why a stored certificate cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum UnsealError {
    /// This node's `tls.seal_key` is missing, or does not decrypt the private key.
    #[error("the key of {domain} was encrypted with a different tls.seal_key than this node's")]
    WrongSealKey {
        /// The domain of the certificate.
        domain: String,
    },
    /// The certificate or its key is invalid.
    #[error("{} {}", .0.file.display(), .0.kind)]
    Certificate(CertificateError),
}

impl Node {
    /// Returns the effective configuration.
    pub fn config(&self) -> Arc<Config> {
        self.config.load_full()
    }

    /// Returns the configuration as loaded, without the domains from the store.
    pub fn configured(&self) -> Arc<Config> {
        self.sources.lock().configured.clone()
    }

    /// Applies the changes of a new configuration that need no restart. Returns all changes, each
    /// with when it takes effect, and why certificates or revocation lists are unusable. Reads
    /// files, so it must not run on the async runtime.
    pub fn reload(&self, mut new: Config) -> (Vec<meerkat_config::Change>, Vec<String>) {
        if new.general.data_dir.is_none() {
            meerkat_backends::resolve_paths(&mut new, self.data_dir.clone());
        }
        let mut sources = self.sources.lock();
        let changes = meerkat_config::diff(&sources.configured, &new);
        sources.configured = Arc::new(meerkat_config::reloaded(&sources.configured, &new));
        let mut refused = Vec::from_iter(self.apply(&sources).iter().map(ToString::to_string));
        self.groups.apply_reach();
        self.groups.changed.notify_one();
        self.spam.reconfigure();
        refused.extend(
            self.access
                .reload_certificates()
                .err()
                .map(|it| it.to_string()),
        );
        self.rooms.review_occupants();
        (changes, refused)
    }

    /// Has all nodes reload the domains. Returns the names of the nodes that did not confirm.
    pub async fn announce_domains(&self) -> Vec<String> {
        let late = self.domains.announce().await.into_iter();
        late.map(|node| self.name_of(node)).collect()
    }

    /// Reads the domains from the store, and applies any changes.
    async fn read_domains(self: Arc<Self>) -> Result<(), StoreError> {
        let stored = DOMAINS.read_all(self.router.store()).await?;
        let configured = self.configured();
        if stored == self.sources.lock().stored {
            return Ok(());
        }
        let stays = |domain: &str| {
            configured
                .general
                .hosts
                .iter()
                .any(|host| host.as_str() == domain)
                || stored
                    .get(domain)
                    .is_some_and(|domain| domain.state == DomainState::Enabled)
        };
        // Do this first, because a domain that is not served cannot send stanzas to other servers.
        self.close_rooms_except(stays).await;
        self.end_sessions_except(stays).await;
        let node = self.clone();
        let apply = move || {
            let mut sources = node.sources.lock();
            sources.stored = stored;
            node.apply(&sources);
        };
        let _ = tokio::task::spawn_blocking(apply).await;
        self.end_sessions_except(|domain| self.router.is_served(domain))
            .await;
        Ok(())
    }

    /// Closes the rooms of the domains that `stays` rejects. Occupants from other domains keep
    /// their sessions, and would otherwise appear to remain in the rooms.
    async fn close_rooms_except(&self, stays: impl Fn(&str) -> bool) {
        let mut closing: Vec<String> = self.router.domains().by_name.keys().cloned().collect();
        closing.retain(|domain| !stays(domain));
        if closing.is_empty() {
            return;
        }
        let had_rooms = self.rooms.close_hosts(&closing, &self.router).await;
        // Federation streams need time to send the presence. In a cluster they may also carry
        // presence from another node's rooms.
        if had_rooms || !self.router.peers().is_alone() {
            tokio::time::sleep(FINAL_PRESENCE_TIMEOUT).await;
        }
        self.rooms.evict_from_hosts(&closing);
    }

    async fn end_sessions_except(&self, stays: impl Fn(&str) -> bool) {
        let mut sessions = self.router.local_sessions().all();
        sessions.retain(|session| !stays(session.jid.domain()) && session.end(End::HostGone));
        let ended = async {
            for session in &sessions {
                session.control.until_finished().await;
            }
        };
        let _ = tokio::time::timeout(FINAL_PRESENCE_TIMEOUT, ended).await;
    }

    fn apply(&self, sources: &Sources) -> Vec<CertificateError> {
        let mut config = Config::clone(&sources.configured);
        let mut with_files = config.general.hosts.clone();
        let mut identities = Vec::new();
        let mut disabled = Vec::new();
        for (name, domain) in &sources.stored {
            let host = name
                .parse::<Domain>()
                .ok()
                .filter(|host| !sources.configured.general.hosts.contains(host));
            let Some(host) = host else { continue };
            if domain.state != DomainState::Enabled {
                disabled.push(name.clone());
                continue;
            }
            match domain
                .certificate
                .as_ref()
                .map(|pair| self.unseal(name, pair, &config))
            {
                Some(Ok(identity)) => identities.push(identity),
                Some(Err(why)) => tracing::error!("{why}"),
                None => with_files.push(host.clone()),
            }
            config.general.hosts.push(host);
        }
        let mut served = domains(&config);
        let config = Arc::new(config);
        served.disabled.extend(disabled);
        self.tls.set_stored(identities);
        let refused = self.tls.reload(&config.tls, &with_files);
        self.router.set_domains(served);
        self.router.federation().set_config(config.clone());
        self.router.tracer().reload(&config.tracing);
        // Store the configuration before the streams query the modules for their features.
        self.config.store(config.clone());
        self.acme.settings_changed();
        self.http.reload(&config);
        self.components.admission.reload(&config);
        self.socks5.admission.reload(&config);
        if let Some(relay) = self.relay.get() {
            relay.reload(&config);
        }
        self.s2s.reload();
        self.c2s.reload(config);
        refused
    }

    /// Decrypts and parses a stored certificate and key.
    pub fn unseal(
        &self,
        name: &str,
        pair: &SealedPair,
        config: &Config,
    ) -> Result<StoredIdentity, UnsealError> {
        let key = config
            .tls
            .seal_key
            .as_ref()
            .and_then(|secret| pair.key(secret));
        let key = key.ok_or_else(|| UnsealError::WrongSealKey {
            domain: name.to_owned(),
        })?;
        self.tls
            .parse_identity(name, &pair.chain, &key)
            .map_err(UnsealError::Certificate)
    }

    /// Starts the job that carries out the domain removals that this node owns. Each read of the
    /// domains wakes it.
    pub fn start_domain_removal(self: &Arc<Self>) {
        let job = self
            .router
            .jobs()
            .job("stored domains")
            .on(&self.domains_read);
        job.backoff(RETRY_DELAY, RETRY_LIMIT)
            .spawn(self, |node| async move {
                let removed = node.remove_domains().await;
                removed.inspect_err(
                    |error| tracing::debug!(%error, "failed to remove stored domains"),
                )?;
                Ok(NextStep::Regular)
            });
    }

    async fn remove_domains(self: &Arc<Self>) -> Result<(), AccountError> {
        let router = &self.router;
        let is_removing = |domain: &StoredDomain| domain.state == DomainState::Removing;
        if !self.sources.lock().stored.values().any(is_removing) {
            return Ok(());
        }
        // The copy may be outdated, and a removal cannot be undone.
        let all = DOMAINS.read_all(router.store()).await?;
        for (name, _) in all.iter().filter(|(_, domain)| is_removing(domain)) {
            // Require a leader: a partitioned node considers itself the owner indefinitely, and the
            // domain may have been added again.
            let owner = |domain: Domain| router.cluster().owner_node(&domain.jid().bare());
            let is_mine = || {
                name.parse().map(owner) == Ok(router.node())
                    && router.cluster().hears_leader()
                    && !router.is_served(name)
            };
            if is_mine() {
                self.groups.remove_domain(name).await?;
            }
            let mut accounts = AccountPager::new(router.store(), name);
            while is_mine() {
                let Some(account) = accounts.next().await? else {
                    self.rooms.remove_all_of(name, router).await?;
                    self.pubsub.remove_all_of(name, router).await?;
                    self.invites
                        .remove(|_, invite| invite.domain == *name)
                        .await?;
                    self.uploads.remove_domain_files(name).await?;
                    BroadcastStore(router).remove_all_of(name).await?;
                    ADMIN_SECRETS.remove(router.store(), name).await?;
                    self.directory.remove_bans_of(name).await?;
                    self.tokens.remove_domain(router, name).await?;
                    DOMAINS.remove(router.store(), name).await?;
                    tracing::info!(domain = name, "removed a domain and its accounts");
                    self.domains.announce().await;
                    break;
                };
                self.directory.remove(&account.jid).await?;
            }
        }
        Ok(())
    }
}

/// The copy is part of [`Sources`], because it must change together with the settings.
impl MirrorSource<()> for Node {
    async fn read_copy(self: Arc<Self>, _: &Arc<Router>, _: &Value) -> Result<(), StoreError> {
        self.read_domains().await
    }

    fn after_read(&self, _old: &()) {
        self.domains_read.notify_one();
    }
}
