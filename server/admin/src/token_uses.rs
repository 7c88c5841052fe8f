//! Records when each API token was last used. The times are stored in the background, so that a
//! request causes no write.

use std::collections::HashMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use meerkat_base::task::job;
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_services::admin_tokens;
use meerkat_storage::{Capability, StoreError};
use parking_lot::Mutex;

use crate::tokens::NamedToken;

const WRITE_INTERVAL: Duration = Duration::from_secs(60);

/// The uses on this node that are not stored yet: the name and the time, by the token's hash.
#[derive(Default)]
pub(crate) struct TokenUses(Mutex<HashMap<String, (String, Millis)>>);

impl TokenUses {
    pub fn record(&self, token: &NamedToken, now: Millis) {
        let (name, token) = &**token;
        let mut pending = self.0.lock();
        match pending.get_mut(&token.hash) {
            Some((_, time)) => *time = now,
            None => _ = pending.insert(token.hash.clone(), (name.clone(), now)),
        }
    }

    /// Returns the time of a token's last use, if it is not stored yet.
    pub fn pending(&self, hash: &str) -> Option<Millis> {
        self.0.lock().get(hash).map(|(_, time)| *time)
    }

    /// Stores the pending times, or discards them while an upgrade is unfinished.
    pub async fn flush(&self, router: &Router) -> Result<(), StoreError> {
        let uses = self.0.lock().clone();
        if uses.is_empty() {
            return Ok(());
        }
        let (store, capabilities) = (router.store(), router.capabilities());
        let is_upgraded = capabilities.check(Capability::TokenLastUse).await?;
        for (hash, (name, time)) in uses {
            if is_upgraded {
                admin_tokens::record_use(store, &name, &hash, time).await?;
            }
            let mut pending = self.0.lock();
            if pending.get(&hash).is_some_and(|(_, last)| *last == time) {
                pending.remove(&hash);
            }
        }
        Ok(())
    }

    /// Stores the times at intervals, until the router is dropped.
    pub async fn write_continuously(self: Arc<Self>, router: Weak<Router>) {
        loop {
            tokio::time::sleep(WRITE_INTERVAL).await;
            let Some(router) = router.upgrade() else {
                return;
            };
            if let Err(error) = self.flush(&router).await {
                job::record_error(&error);
            }
        }
    }
}
