//! The part of `max_requests` that external requesters can use: half of it together, and a quarter
//! of that half each.

use std::sync::{Arc, Weak};

use ahash::HashMap;
use parking_lot::Mutex;
use tokio::sync::{AcquireError, OwnedSemaphorePermit, Semaphore, SemaphorePermit};

use super::Requester;

pub struct ExternalQuota {
    all: Semaphore,
    per_requester: usize,
    /// A requester's semaphore lives while it has a request that is queued or in flight.
    requesters: Mutex<HashMap<Requester, Weak<Semaphore>>>,
}

/// The right to one request in flight.
pub type QuotaPermit<'a> = (OwnedSemaphorePermit, SemaphorePermit<'a>);

impl ExternalQuota {
    pub fn new(max_requests: usize) -> ExternalQuota {
        let half = (max_requests / 2).max(1);
        ExternalQuota {
            all: Semaphore::new(half),
            per_requester: (half / 4).max(1),
            requesters: Mutex::default(),
        }
    }

    /// Takes the requester's own permit first, so that its backlog does not queue before others.
    pub async fn acquire(&self, requester: &Requester) -> Result<QuotaPermit<'_>, AcquireError> {
        let own = self.semaphore_of(requester).acquire_owned().await?;
        Ok((own, self.all.acquire().await?))
    }

    fn semaphore_of(&self, requester: &Requester) -> Arc<Semaphore> {
        let mut requesters = self.requesters.lock();
        if let Some(semaphore) = requesters.get(requester).and_then(Weak::upgrade) {
            return semaphore;
        }
        // The map grows only if its entries are in use.
        if requesters.len() == requesters.capacity() {
            requesters.retain(|_, semaphore| semaphore.strong_count() > 0);
        }
        let semaphore = Arc::new(Semaphore::new(self.per_requester));
        requesters.insert(requester.clone(), Arc::downgrade(&semaphore));
        semaphore
    }
}
