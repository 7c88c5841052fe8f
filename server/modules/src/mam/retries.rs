//! Deduplicates messages that a client resends after losing its connection
//! (delivery: client-retry).
//!
//! For one minute after resource binding, a message that equals one of the account's recent
//! messages is acknowledged and dropped.

use std::collections::HashSet;
use std::num::NonZeroUsize;
use std::sync::Arc;
use std::time::Duration;

use cluster::SessionId;
use lru::LruCache;
use meerkat_router::hooks::{MaybeReady, RoutedStanza, Verdict};
use meerkat_router::session::Session;
use meerkat_router::{RETRY_MAX_AGE, Router, retry_fingerprint};
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, StoreError};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};
use xmpp_core::Stanza;

/// Number of the sender's recent messages that are searched for the original.
const LATEST: usize = 1024;
/// Number of sessions whose recent messages are cached. After an eviction they are read again.
const SESSIONS: NonZeroUsize = NonZeroUsize::new(1024).unwrap();
/// How long the check waits for a database that is unavailable, as during a switchover, before the
/// stream is ended.
const READ_TIMEOUT: Duration = Duration::from_secs(5);
const RETRY_INTERVAL: Duration = Duration::from_millis(250);

/// The fingerprints of the messages that each session's account had sent before.
pub struct Retries(Mutex<LruCache<SessionId, HashSet<u64>>>);

impl Default for Retries {
    fn default() -> Retries {
        Retries(Mutex::new(LruCache::new(SESSIONS)))
    }
}

impl Retries {
    /// Drops a message that was sent before. A dropped message is still acknowledged.
    pub fn check<'a>(
        &'a self,
        routed: &'a RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let session = routed.session().filter(|_| routed.may_be_retry());
        let Some((session, fingerprint)) =
            session.and_then(|session| Some((session, retry_fingerprint(&routed.stanza)?)))
        else {
            return MaybeReady::Now(Verdict::Pass);
        };
        let verdict = move |is_retry: bool| {
            if !is_retry {
                return Verdict::Pass;
            }
            router.deliver_original(&routed.stanza.to.as_ref().unwrap_or(&session.jid).bare());
            Verdict::Drop
        };
        let cached = self
            .0
            .lock()
            .get(&session.id)
            .map(|latest| latest.contains(&fingerprint));
        if let Some(is_retry) = cached {
            return MaybeReady::Now(verdict(is_retry));
        }
        MaybeReady::later(async move {
            let Ok(latest) = read_with_retries(session, router).await else {
                return Verdict::Refuse(routed.refusal_if_unchecked());
            };
            let is_retry = latest.contains(&fingerprint);
            self.0.lock().put(session.id, latest);
            verdict(is_retry)
        })
    }
}

/// Reads the fingerprints, retrying while the database is unavailable. A client without stream
/// management gets an immediate temporary error instead.
async fn read_with_retries(session: &Session, router: &Router) -> Result<HashSet<u64>, StoreError> {
    let deadline = Instant::now() + READ_TIMEOUT;
    loop {
        match read(session.account, router).await {
            Err(_) if session.inbound.is_managed() && Instant::now() < deadline => {
                sleep(RETRY_INTERVAL).await
            }
            latest => return latest,
        }
    }
}

async fn read(owner: AccountNumber, router: &Router) -> Result<HashSet<u64>, StoreError> {
    router.until_saves_settle(owner).await?;
    let start = Some(router.now().saturating_sub(RETRY_MAX_AGE));
    let filter = ArchiveFilter {
        sent: true,
        start,
        ..ArchiveFilter::default()
    };
    let latest = router
        .store()
        .archived(owner, &filter, PageEnd::Newest, LATEST)
        .await?;
    let stanzas = latest
        .iter()
        .filter_map(|message| Stanza::read(&message.stanza).ok());
    Ok(stanzas
        .filter_map(|stanza| retry_fingerprint(&stanza))
        .collect())
}
