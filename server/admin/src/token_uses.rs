//! Records when each API token was last used. The times are stored in the background, so that a
//! request causes no write.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::NextStep;
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_services::admin_tokens::{self, NamedToken};
use meerkat_storage::StoreError;
use parking_lot::Mutex;

const WRITE_INTERVAL: Duration = Duration::from_mins(1);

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

    /// Stores the pending times.
    pub async fn flush(&self, router: &Router) -> Result<(), StoreError> {
        let uses = self.0.lock().clone();
        for (hash, (name, time)) in uses {
            admin_tokens::record_use(router, &name, &hash, time).await?;
            let mut pending = self.0.lock();
            if pending.get(&hash).is_some_and(|(_, last)| *last == time) {
                pending.remove(&hash);
            }
        }
        Ok(())
    }

    /// Spawns the job that stores the times.
    pub fn spawn_job(self: &Arc<Self>, router: &Arc<Router>) {
        let (uses, job) = (self.clone(), router.jobs().job("token uses"));
        job.every(WRITE_INTERVAL).spawn(router, move |router| {
            let uses = uses.clone();
            async move { NextStep::Regular.despite(uses.flush(&router).await.err()) }
        });
    }
}
