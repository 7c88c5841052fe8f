//! The cached health of S3. A request for an upload slot must neither wait long nor succeed while
//! S3 is unavailable.

use std::time::Duration;

use meerkat_storage::StoreError;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::failure::RequestFailure;

/// The timeout of a health probe.
pub const PROBE_TIMEOUT: Duration = Duration::from_secs(3);
/// The time for which a success is cached.
const SUCCESS_LIFETIME: Duration = Duration::from_secs(10);
/// The time for which a failure is cached.
const FAILURE_LIFETIME: Duration = Duration::from_secs(2);

#[derive(Default)]
pub struct HealthCache {
    last: Mutex<Option<(Instant, Result<(), StoreError>)>>,
    /// Held during a probe, so that concurrent callers share its result.
    probing: tokio::sync::Mutex<()>,
}

impl HealthCache {
    /// Records the outcome of a request.
    pub fn record(&self, failure: Option<&RequestFailure>) {
        let state = match failure {
            Some(failure) if failure.is_unavailable() => Err(failure.error.clone()),
            // A rejection shows that S3 responds, but not whether the bucket is writable.
            Some(_) => return,
            None => Ok(()),
        };
        *self.last.lock() = Some((Instant::now(), state));
    }

    /// Returns the cached health, or runs `probe` if it has expired.
    pub async fn or_probe<F: Future<Output = Result<(), StoreError>>>(
        &self,
        probe: impl FnOnce() -> F,
    ) -> Result<(), StoreError> {
        if let Some(known) = self.fresh() {
            return known;
        }
        let _turn = self.probing.lock().await;
        if let Some(known) = self.fresh() {
            return known;
        }
        let found = probe().await;
        *self.last.lock() = Some((Instant::now(), found.clone()));
        found
    }

    fn fresh(&self) -> Option<Result<(), StoreError>> {
        let last = self.last.lock();
        let (time, state) = last.as_ref()?;
        let holds = if state.is_ok() {
            SUCCESS_LIFETIME
        } else {
            FAILURE_LIFETIME
        };
        (time.elapsed() < holds).then(|| state.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn cached_health_is_not_probed() {
        let known = HealthCache::default();
        let away = || Err(StoreError::Unavailable("away".to_owned()));
        assert_eq!(known.or_probe(|| async { away() }).await, away());
        assert_eq!(
            known.or_probe(|| async { Ok(()) }).await,
            away(),
            "the failure is still cached"
        );
        tokio::time::advance(FAILURE_LIFETIME).await;
        assert_eq!(known.or_probe(|| async { Ok(()) }).await, Ok(()));
        assert_eq!(known.or_probe(|| async { away() }).await, Ok(()));
        tokio::time::advance(SUCCESS_LIFETIME).await;
        assert_eq!(known.or_probe(|| async { away() }).await, away());
    }

    #[tokio::test(start_paused = true)]
    async fn concurrent_callers_share_one_probe() {
        let known = HealthCache::default();
        let asked = std::sync::atomic::AtomicU32::new(0);
        let ask = || async {
            asked.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
            tokio::time::sleep(PROBE_TIMEOUT).await;
            Err(StoreError::Unavailable("away".to_owned()))
        };
        let begun = Instant::now();
        let (one, two, three) = tokio::join!(
            known.or_probe(ask),
            known.or_probe(ask),
            known.or_probe(ask)
        );
        assert!(one.is_err() && two.is_err() && three.is_err());
        assert_eq!((begun.elapsed(), asked.into_inner()), (PROBE_TIMEOUT, 1));
    }
}
