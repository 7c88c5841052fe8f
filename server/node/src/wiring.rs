//! Builds a node's components from the configuration.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use meerkat_base::random::random_bytes;
use meerkat_config::Config;
use meerkat_config::permissions::TOKEN_KEY_FILE;
use meerkat_modules::push::Push;
use meerkat_modules::push::gateway::{Gateway, webpush};
use meerkat_router::account_cache::shared::SharedAccounts;
use meerkat_router::{Domain, Domains, Router, Save, StanzaIds};
use meerkat_services::accounts::hashing::HashingPool;
use meerkat_services::accounts::{AccountManager, external};
use meerkat_services::devices::{Devices, TokenKey};
use meerkat_services::events::{self, Events, Sinks, Webhook};
use meerkat_services::uploads::{BlobStores, Uploads};
use meerkat_storage::cold_archive::{ColdFileLimits, TieredStore};
use meerkat_storage::jobs::expiry_clock::ExpiryClock;
use meerkat_storage::replicated_blobs::ReplicatedBlobs;
use meerkat_storage::{BlobKind, Cache, Store, StoreError};
use meerkat_telemetry::metrics::Metrics;
use sha2::{Digest, Sha256};

use super::StartError;

/// The optional cache that nodes share in addition to the store.
pub(super) struct SharedCache {
    pub(super) cache: Arc<dyn Cache>,
    pub(super) secret: [u8; 32],
}

impl SharedCache {
    pub(super) async fn open(
        config: &Config,
        store: &Arc<dyn Store>,
        metrics: &Arc<Metrics>,
    ) -> Result<Option<SharedCache>, StartError> {
        if config.storage.redis.url.is_none() {
            return Ok(None);
        }
        let secret = shared_key::<32>(&**store, "cache.keys").await?;
        // Derive a key prefix, because servers with other databases may use the same Redis.
        let name = hex::encode(&Sha256::digest(secret)[..8]);
        let cache = meerkat_backends::open_cache(config, &name, metrics.clone())?;
        Ok(cache.map(|cache| SharedCache { cache, secret }))
    }

    /// Returns the shared account cache, if the store is shared. With a store that no other node
    /// uses, or of which each has a copy, the local cache is correct and faster.
    pub(super) fn accounts(
        &self,
        config: &Config,
        store: &Arc<dyn Store>,
    ) -> Option<Arc<SharedAccounts>> {
        if !store.is_shared() || store.replica().is_some() {
            return None;
        }
        let lifetime = Duration::from_secs(config.storage.redis.account_seconds.into());
        let statement = Duration::from_secs(config.storage.postgres.statement_seconds.into());
        let largest = config.storage.redis.account_bytes as usize;
        let store = store.clone();
        let cache = self.cache.clone();
        Some(SharedAccounts::new(
            store,
            cache,
            &self.secret,
            lifetime,
            statement,
            largest,
        ))
    }
}

/// Determines this node's name and cluster settings from the configuration and the environment.
pub(super) fn plan(
    config: &Config,
    data_dir: &Path,
) -> Result<meerkat_membership::Plan, StartError> {
    meerkat_membership::read_plan(&config.cluster, data_dir).map_err(StartError::Cluster)
}

pub(super) fn domains(config: &Config) -> Domains {
    let hosts = &config.general.hosts;
    let domain = |name: &str| Domain {
        save: match config.save(name) {
            meerkat_config::Save::Always => Save::Always,
            meerkat_config::Save::UnlessDelivered => Save::UnlessDelivered,
        },
        strict_iq: config.domain(name).strict_iq,
    };
    Domains {
        default: hosts
            .first()
            .map(|host| host.as_str().to_owned())
            .unwrap_or_default(),
        disabled: Default::default(),
        by_name: hosts
            .iter()
            .map(|host| (host.as_str().to_owned(), domain(host.as_str())))
            .collect(),
    }
}

pub(super) async fn events(
    config: &Config,
    router: &Arc<Router>,
    stanza_id_key: &[u8; 16],
    expiry: &Arc<ExpiryClock>,
    metrics: &Arc<Metrics>,
) -> Result<Option<Arc<Events>>, StartError> {
    let stream =
        meerkat_backends::open_events(config, metrics.clone()).map_err(StartError::Events)?;
    if stream.is_none() && config.webhook.is_empty() {
        return Ok(None);
    }
    let ids = || StanzaIds::new(stanza_id_key);
    let buffer_events = config.storage.kafka.buffer_events as usize;
    let mut webhooks = Vec::new();
    for settings in &config.webhook {
        let name = settings.name.clone();
        let metrics = metrics.events.webhooks.register(&name);
        let webhook = Webhook::new(settings, router.clone(), ids(), metrics, buffer_events);
        webhooks.push(webhook.map_err(|source| StartError::Webhook { name, source })?);
    }
    let sinks = Sinks {
        stream,
        webhooks,
        start_position: router.store().outbox_end().await?,
    };
    let settings = events::EventSettings {
        limits: meerkat_backends::outbox_bounds(config),
        max_age: Duration::from_secs(u64::from(config.outbox.max_days) * 86_400),
        buffer_events,
        push_body: config.storage.kafka.push_body,
        leases: events::RelayLeases::default(),
    };
    Ok(Some(Events::new(
        router.shared_store(),
        sinks,
        ids(),
        expiry.clone(),
        metrics.events.clone(),
        settings,
    )))
}

pub(super) async fn cold(
    config: &Config,
    data_dir: &Path,
    store: &Arc<dyn Store>,
    metrics: &Arc<Metrics>,
) -> Result<Option<Arc<TieredStore>>, StartError> {
    let places = meerkat_backends::open_cold(config, data_dir, metrics.clone())?;
    let Some(cold) = TieredStore::new(
        store.clone(),
        places,
        metrics.clone(),
        ColdFileLimits::default(),
    ) else {
        return Ok(None);
    };
    let is_used = config.modules.mam.cold.store.is_some() || cold.usage().await?.files > 0;
    Ok(is_used.then_some(cold))
}

pub(super) async fn uploads(
    node: cluster::NodeId,
    live: &Arc<ArcSwap<Config>>,
    data_dir: &Path,
    store: &Arc<dyn Store>,
    expiry: &Arc<ExpiryClock>,
    directory: &AccountManager,
    metrics: &Arc<Metrics>,
) -> Result<Arc<Uploads>, StartError> {
    let key = shared_key::<32>(&**store, "uploads.slots").await?;
    let mut blobs = meerkat_backends::open_blobs(&live.load(), data_dir, metrics.clone())?;
    let replicated = match store.replica().and_then(|replica| replica.calls()) {
        Some(calls) => {
            let observer = metrics.clone();
            let disk = meerkat_backends::open_replicated_uploads(&live.load(), data_dir, observer)?;
            Some(ReplicatedBlobs::new(node, disk, calls))
        }
        None => None,
    };
    if let Some(replicated) = &replicated
        && let Some(disk) = blobs
            .iter_mut()
            .find(|blobs| blobs.kind() == BlobKind::Disk)
    {
        *disk = replicated.clone();
    }
    let main = blobs.remove(0);
    let places = BlobStores::new(main, blobs, metrics).with_replicated(replicated);
    let removals = directory.removals.clone();
    Ok(Arc::new(Uploads::new(
        store.clone(),
        places,
        live.clone(),
        expiry.clone(),
        &key,
        removals,
    )))
}

pub(super) fn directory(
    router: &Arc<Router>,
    live: &Arc<ArcSwap<Config>>,
) -> Result<Arc<AccountManager>, StartError> {
    let config = live.load();
    if config.uses_auth_backend(meerkat_config::AuthBackend::Anonymous) {
        let _ = router.accounts().guests.set(live.clone());
    }
    let passwords = HashingPool::new(
        config.auth.hashing_threads as usize,
        config.auth.hashing_queue as usize,
    );
    let authenticators = meerkat_backends::open_authenticators(&config, external::REQUEST_TIMEOUT)
        .map_err(StartError::Authenticator)?;
    Ok(Arc::new(
        AccountManager::new(router, Arc::new(passwords), live.clone())
            .with_authenticators(authenticators),
    ))
}

pub(super) async fn devices(
    router: &Arc<Router>,
    directory: &Arc<AccountManager>,
    live: &Arc<ArcSwap<Config>>,
    data_dir: &Path,
) -> Result<Arc<Devices>, StartError> {
    let key = token_key(&live.load_full(), router, data_dir).await?;
    let devices = Devices::new(router, directory.clone(), live.clone(), key);
    Ok(Arc::new(devices))
}

/// Chooses the secret of tokens. With a well-known cookie as that secret, a copy of the database
/// is enough to derive tokens, so it is not used.
async fn token_key(
    config: &Config,
    router: &Router,
    data_dir: &Path,
) -> Result<TokenKey, StartError> {
    let stored = shared_key::<32>(router.store(), "auth.devices").await?;
    let cluster = plan(config, data_dir).ok().and_then(|plan| plan.cluster);
    let is_well_known = cluster
        .as_ref()
        .is_some_and(|plan| plan.is_cookie_well_known);
    let cookie = cluster.and_then(|cluster| match cluster.proof {
        meerkat_membership::Credentials::Cookie(cookie) => Some(cookie),
        meerkat_membership::Credentials::Certificates { .. } => None,
    });
    let own_cookie = cookie.as_ref().filter(|_| !is_well_known);
    if let Some(secret) = config.auth.fast.key.as_ref().or(own_cookie) {
        return Ok(TokenKey::configured(&stored, secret.reveal()));
    }
    let file = data_dir.join(TOKEN_KEY_FILE);
    TokenKey::generated(&stored, &file).map_err(|source| StartError::FastKey { file, source })
}

pub(super) async fn push(
    router: &Router,
    live: &Arc<ArcSwap<Config>>,
) -> Result<Arc<Push>, StartError> {
    let key = router
        .store()
        .shared_secret("push.vapid", webpush::new_key())
        .await?;
    let gateway = Gateway::new(&live.load().modules.push, &key, router.clock())
        .map_err(StartError::PushGateway)?;
    Ok(Arc::new(Push::new(live.clone(), gateway)))
}

/// Returns a random key that is generated at the first start and then kept in the store.
pub(super) async fn shared_key<const N: usize>(
    store: &dyn Store,
    name: &str,
) -> Result<[u8; N], StartError> {
    let mut proposed = vec![0; N];
    random_bytes(&mut proposed);
    let kept = store.shared_secret(name, proposed).await?;
    kept.try_into().map_err(|_| {
        StartError::Store(StoreError::Corrupt(format!(
            "the secret {name} has the wrong length"
        )))
    })
}
