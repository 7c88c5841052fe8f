//! The settings in force: the configuration, with the enabled domains of the store among its `general.hosts`.

use std::sync::Arc;
use std::time::Duration;

use meerkat_config::{Config, Domain};
use meerkat_net::tls::{CertificateError, StoredIdentity};
use meerkat_router::session::End;
use meerkat_services::accounts::DirectoryError;
use meerkat_services::domains::{self as stored, DomainState, SealedPair, StoredDomains};
use meerkat_storage::{AccountPager, StoreError};

use super::Node;
use super::wiring::domains;

/// A node that missed the news of a domain finds it after so long.
const READ_EVERY: Duration = Duration::from_secs(60);
/// The sessions of a domain that goes may take so long to tell their contacts.
const LAST_PRESENCE: Duration = Duration::from_millis(500);

/// The two things that the settings are made of.
pub(super) struct Sources {
    pub(super) configured: Arc<Config>,
    pub(super) stored: StoredDomains,
}

impl Node {
    /// As in force.
    pub fn config(&self) -> Arc<Config> {
        self.config.load_full()
    }

    /// As it was read, without the domains of the store.
    pub fn configured(&self) -> Arc<Config> {
        self.sources.lock().configured.clone()
    }

    /// Takes up what a new configuration changes without a restart. Gives every change, with whether
    /// it applies now, and the certificates that cannot be used. Reads files: not for the reactor.
    pub fn reload(&self, mut new: Config) -> (Vec<meerkat_config::Change>, Vec<CertificateError>) {
        if new.general.data_dir.is_none() {
            new.storage.choose_main(
                &self.data_dir,
                meerkat_backends::maintenance::status::sqlite_has_data,
            );
            new.settle(self.data_dir.clone());
        }
        let mut sources = self.sources.lock();
        let changes = meerkat_config::diff(&sources.configured, &new);
        sources.configured = Arc::new(meerkat_config::reloaded(&sources.configured, &new));
        (changes, self.apply(&sources))
    }

    /// Reads the domains of the store, and takes up what has changed.
    pub async fn read_domains(self: &Arc<Self>) -> Result<(), StoreError> {
        let _turn = self.reading_domains.lock().await;
        let stored = stored::read(&*self.router.store).await?;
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
        // First, since nothing leaves for other servers from a domain that is not served.
        self.close_rooms_but(stays).await;
        self.end_sessions_but(stays).await;
        let node = self.clone();
        let apply = move || {
            let mut sources = node.sources.lock();
            sources.stored = stored;
            node.apply(&sources);
        };
        let _ = tokio::task::spawn_blocking(apply).await;
        self.end_sessions_but(|domain| self.router.is_served(domain))
            .await;
        self.domains_changed.notify_one();
        Ok(())
    }

    /// Occupants from other domains keep their sessions, and would otherwise believe that they are still in the rooms.
    async fn close_rooms_but(&self, stays: impl Fn(&str) -> bool) {
        let mut closing: Vec<String> = self.router.domains.load().by_name.keys().cloned().collect();
        closing.retain(|domain| !stays(domain));
        if closing.is_empty() {
            return;
        }
        let had_rooms = self.rooms.close_hosts(&closing, &self.router).await;
        // Streams to other servers need time to send the presence. In a cluster they may carry that of another node's rooms.
        if had_rooms || !self.router.is_alone() {
            tokio::time::sleep(LAST_PRESENCE).await;
        }
    }

    async fn end_sessions_but(&self, stays: impl Fn(&str) -> bool) {
        let mut sessions = self.router.sessions.all();
        sessions.retain(|session| !stays(session.jid.domain()) && session.end(End::HostGone));
        let ended = async {
            for session in &sessions {
                session.control.until_finished().await;
            }
        };
        let _ = tokio::time::timeout(LAST_PRESENCE, ended).await;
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
        let (mut served, config) = (domains(&config), Arc::new(config));
        served.disabled.extend(disabled);
        self.tls.set_stored(identities);
        let refused = self.tls.reload(&config.tls, &with_files);
        self.router.domains.store(Arc::new(served));
        self.router.routes.config.store(config.clone());
        self.router.tracer.reload(&config.tracing);
        // Before the streams ask the modules for their features.
        self.config.store(config.clone());
        self.acme.settings_changed();
        self.http.reload(&config);
        self.components.admission.reload(&config);
        self.socks5.admission.reload(&config);
        self.s2s.reload();
        self.c2s.reload(config);
        refused
    }

    /// The error is a sentence for the operator.
    pub fn unseal(
        &self,
        name: &str,
        pair: &SealedPair,
        config: &Config,
    ) -> Result<StoredIdentity, String> {
        let key = config
            .tls
            .seal_key
            .as_ref()
            .and_then(|secret| pair.key(secret));
        let key = key.ok_or_else(|| {
            format!("the key of {name} was sealed with another tls.seal_key than this node has")
        })?;
        self.tls
            .parse_identity(name, &pair.chain, &key)
            .map_err(|error| format!("{} {}", error.file.display(), error.fault))
    }

    /// Reads the domains now and then, and carries out the removals that are this node's.
    pub(super) async fn follow_domains(self: Arc<Self>) {
        loop {
            let _ = tokio::time::timeout(READ_EVERY, self.domains_changed.notified()).await;
            // The news of an invitation may have been missed too.
            let _ = self.c2s.invites.list().await;
            if let Err(error) = self.remove_domains().await {
                tracing::debug!(%error, "the domains of the store have to wait");
            }
        }
    }

    async fn remove_domains(self: &Arc<Self>) -> Result<(), DirectoryError> {
        let (router, failed) = (&self.router, DirectoryError::Store);
        self.read_domains().await.map_err(failed)?;
        let all = self.sources.lock().stored.clone();
        for (name, _) in all.iter().filter(|(name, domain)| {
            domain.state == DomainState::Removing && !router.is_served(name)
        }) {
            // A node that is cut off takes itself for the owner for ever, and the domain may have been added anew.
            let owner = |domain: Domain| router.cluster.owner_node(&domain.jid().bare());
            let is_mine = || {
                name.parse().map(owner) == Ok(router.node())
                    && router.cluster.hears_leader()
                    && !router.is_served(name)
            };
            let mut accounts = AccountPager::of(&*router.store, name);
            while is_mine() {
                let Some(account) = accounts.next().await.map_err(failed)? else {
                    self.rooms
                        .remove_all_of(name, router)
                        .await
                        .map_err(failed)?;
                    self.pubsub
                        .remove_all_of(name, router)
                        .await
                        .map_err(failed)?;
                    self.c2s
                        .invites
                        .remove(|_, invite| invite.domain == *name)
                        .await
                        .map_err(failed)?;
                    stored::write(router, name, None).await.map_err(failed)?;
                    tracing::info!(domain = name, "a domain was removed with its accounts");
                    self.announce_domains().await;
                    break;
                };
                self.directory.remove(&account.jid).await?;
            }
        }
        Ok(())
    }
}
