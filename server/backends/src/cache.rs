//! Opens the cache that the nodes of a cluster share.

use std::sync::Arc;

use meerkat_config::Config;
use meerkat_storage::{Cache, CacheObserver, StoreError};

/// Opens the cache configured in `storage.redis`, if any. `name` distinguishes this deployment's
/// keys from those of others.
#[cfg(feature = "redis")]
pub fn open_cache(
    config: &Config,
    name: &str,
    observer: Arc<dyn CacheObserver>,
) -> Result<Option<Arc<dyn Cache>>, StoreError> {
    use crate::redis::{Options, Redis};

    let options = Options::configured(&config.storage.redis, name, observer)?;
    Ok(options.map(|options| -> Arc<dyn Cache> { Redis::open(options) }))
}

/// Fails if a cache is configured, because this build lacks Redis support. Configuration validation
/// reports the key and the missing feature.
#[cfg(not(feature = "redis"))]
pub fn open_cache(
    config: &Config,
    _: &str,
    _: Arc<dyn CacheObserver>,
) -> Result<Option<Arc<dyn Cache>>, StoreError> {
    match config.storage.redis.url {
        None => Ok(None),
        Some(_) => Err(StoreError::Unavailable(
            "this binary was built without storage.redis".to_owned(),
        )),
    }
}

/// Fails if [`open_cache`] would, but does not connect.
pub fn check_cache_settings(
    config: &Config,
    observer: Arc<dyn CacheObserver>,
) -> Result<(), StoreError> {
    #[cfg(feature = "redis")]
    crate::redis::Options::configured(&config.storage.redis, "", observer)?;
    #[cfg(not(feature = "redis"))]
    open_cache(config, "", observer)?;
    Ok(())
}
