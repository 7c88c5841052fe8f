//! A node's copy of the API tokens, so that a request needs no read from the store.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwapOption;
use meerkat_services::admin_tokens::{StoredToken, TOKENS};
use meerkat_storage::{Store, StoreError};
use tokio::time::Instant;

/// How long a token that another node has revoked may still be accepted.
const MAX_AGE: Duration = Duration::from_secs(5);

/// The cache of all tokens.
#[derive(Default)]
pub struct TokenCache {
    current: ArcSwapOption<Snapshot>,
    /// Held during a read, so that concurrent requests share it. It has the last failed read.
    reading: tokio::sync::Mutex<Option<FailedRead>>,
}

struct FailedRead {
    ended: Instant,
    error: StoreError,
}

struct Snapshot {
    /// The time at which the read began.
    taken: Instant,
    by_hash: HashMap<String, NamedToken>,
}

/// A token's name and record.
pub(super) type NamedToken = Arc<(String, StoredToken)>;

impl TokenCache {
    /// Looks a token up in a recent copy.
    pub async fn find(
        &self,
        store: &dyn Store,
        hash: &str,
    ) -> Result<Option<NamedToken>, StoreError> {
        let now = Instant::now();
        self.find_since(store, hash, now.checked_sub(MAX_AGE).unwrap_or(now))
            .await
    }

    /// Looks a token up in the store, because another node may just have created it.
    pub async fn find_new(
        &self,
        store: &dyn Store,
        hash: &str,
    ) -> Result<Option<NamedToken>, StoreError> {
        self.find_since(store, hash, Instant::now()).await
    }

    /// Discards the copy, after this node has changed a token.
    pub async fn invalidate(&self) {
        let _reading = self.reading.lock().await;
        self.current.store(None);
    }

    async fn find_since(
        &self,
        store: &dyn Store,
        hash: &str,
        since: Instant,
    ) -> Result<Option<NamedToken>, StoreError> {
        let recent = || self.current.load_full().filter(|copy| copy.taken >= since);
        if let Some(snapshot) = recent() {
            return Ok(snapshot.by_hash.get(hash).cloned());
        }
        let arrived = Instant::now();
        let mut last_failure = self.reading.lock().await;
        let snapshot = match recent() {
            Some(snapshot) => snapshot,
            None => {
                // If each queued request repeated a read that times out, their delays would add up.
                if let Some(failure) = last_failure.as_ref().filter(|read| read.ended > arrived) {
                    return Err(failure.error.clone());
                }
                let taken = Instant::now();
                let tokens = TOKENS.read_all(store).await.inspect_err(|error| {
                    *last_failure = Some(FailedRead {
                        ended: Instant::now(),
                        error: error.clone(),
                    });
                })?;
                let by_hash = tokens
                    .into_iter()
                    .map(|token| (token.1.hash.clone(), Arc::new(token)))
                    .collect();
                let snapshot = Arc::new(Snapshot { taken, by_hash });
                self.current.store(Some(snapshot.clone()));
                snapshot
            }
        };
        Ok(snapshot.by_hash.get(hash).cloned())
    }
}
