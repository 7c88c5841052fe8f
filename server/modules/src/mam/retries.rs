//! Deduplicates messages that a client resends after losing its connection
//! (delivery: client-retry).
//!
//! For one minute after resource binding, a message that equals one of the account's recent
//! messages is acknowledged and dropped. Phones bind often, so a session reads only the messages that
//! are newer than those which the account's previous session has read.

use std::cell::LazyCell;
use std::sync::Arc;
use std::time::Duration;

use cluster::SessionId;
use meerkat_base::size_limited_lru::SizeLimitedLru;
use meerkat_base::time::Millis;
use meerkat_router::hooks::{MaybeReady, RoutedStanza, Verdict};
use meerkat_router::removal::tombstone::without_content;
use meerkat_router::session::Session;
use meerkat_router::{RETRY_MAX_AGE, Router, retry_fingerprint};
use meerkat_services::conversation::reference::is_tombstone;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, MessageId, StoreError, StoredMessage, request_time};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};
use xmpp_core::Stanza;

/// Number of the sender's recent messages that are searched for the original.
const LATEST: usize = 1024;
/// Number of an account's sessions that are remembered. Any other reads the archive again.
const SESSIONS: usize = 10;
const CACHE_BYTES: usize = 32 << 20;
/// How long the check waits for a database that is unavailable, as during a switchover, before the
/// stream is ended.
const READ_TIMEOUT: Duration = Duration::from_secs(5);
const RETRY_INTERVAL: Duration = Duration::from_millis(250);

#[derive(Default)]
pub struct Retries(Mutex<SizeLimitedLru<AccountNumber, Recent, CACHE_BYTES>>);

/// The latest messages that an account has sent.
#[derive(Clone, Default)]
struct Recent {
    /// Oldest first.
    messages: Vec<Sent>,
    /// Each session that has read them, with the newest ID at that time.
    sessions: Vec<(SessionId, MessageId)>,
}

#[derive(Clone, Copy)]
struct Sent {
    id: MessageId,
    time: Millis,
    /// For a tombstone, the fingerprint of the message without its content.
    fingerprint: Option<u64>,
    is_removed: bool,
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
        let mut recent = match self.0.lock().get_mut(&session.account) {
            None => Recent::default(),
            Some(recent) => match recent.precedes(session.id, &routed.stanza, fingerprint) {
                Some(is_retry) => return MaybeReady::Now(verdict(is_retry)),
                None => recent.clone(),
            },
        };
        MaybeReady::later(async move {
            if recent.read_with_retries(session, router).await.is_err() {
                return Verdict::Refuse(routed.refusal_if_unchecked());
            }
            let is_retry = recent.precedes(session.id, &routed.stanza, fingerprint) == Some(true);
            let bytes = size_of_val(&*recent.messages) + size_of_val(&*recent.sessions);
            self.0.lock().put(session.account, recent, bytes);
            verdict(is_retry)
        })
    }
}

impl Recent {
    /// Returns whether such a message was sent before the session's read, or `None` if the session
    /// has yet to read.
    fn precedes(&self, session: SessionId, stanza: &Stanza, fingerprint: u64) -> Option<bool> {
        let (_, newest) = self.sessions.iter().find(|(id, _)| *id == session)?;
        let if_removed = LazyCell::new(|| retry_fingerprint(&without_content(stanza)));
        let is_original = |sent: &Sent| {
            let own = if sent.is_removed {
                *if_removed
            } else {
                Some(fingerprint)
            };
            sent.fingerprint == own && sent.id <= *newest
        };
        Some(self.messages.iter().any(is_original))
    }

    /// Reads the messages, retrying while the database is unavailable. A client without stream
    /// management gets an immediate temporary error instead.
    async fn read_with_retries(
        &mut self,
        session: &Session,
        router: &Router,
    ) -> Result<(), StoreError> {
        let deadline = Instant::now() + READ_TIMEOUT;
        // The reads need no barrier besides the one for the saves in flight.
        let now = || Some(Instant::now());
        while let Err(error) = request_time::scope(now(), self.read(session.account, router)).await
        {
            if !session.inbound.is_managed() || Instant::now() >= deadline {
                return Err(error);
            }
            sleep(RETRY_INTERVAL).await;
        }
        let newest = self.messages.last().map_or(MessageId(0), |sent| sent.id);
        self.sessions.truncate(SESSIONS - 1);
        self.sessions.insert(0, (session.id, newest));
        Ok(())
    }

    async fn read(&mut self, owner: AccountNumber, router: &Router) -> Result<(), StoreError> {
        router.until_saves_settle(owner).await?;
        let start = router.now().saturating_sub(RETRY_MAX_AGE);
        self.messages.retain(|sent| sent.time >= start);
        if let Some(known) = self.messages.last().map(|sent| sent.id) {
            let newer = read_sent(owner, Some(MessageId(known.0 - 1)), None, router).await?;
            // If the last known message is missing, a failover may have lost earlier ones too.
            if newer.first().is_some_and(|first| first.id == known) {
                self.messages.extend(newer[1..].iter().map(Sent::of));
                self.messages
                    .drain(..self.messages.len().saturating_sub(LATEST));
                self.messages.shrink_to_fit();
                return Ok(());
            }
        }
        let all = read_sent(owner, None, Some(start), router).await?;
        self.messages = all.iter().map(Sent::of).collect();
        Ok(())
    }
}

impl Sent {
    fn of(message: &StoredMessage) -> Sent {
        let stanza = Stanza::read_trusted(&message.stanza).ok();
        let is_removed = stanza.as_ref().is_some_and(is_tombstone);
        let stanza = stanza.map(|it| if is_removed { without_content(&it) } else { it });
        Sent {
            is_removed,
            id: message.id,
            time: message.time,
            fingerprint: stanza.as_ref().and_then(retry_fingerprint),
        }
    }
}

async fn read_sent(
    owner: AccountNumber,
    after: Option<MessageId>,
    start: Option<Millis>,
    router: &Router,
) -> Result<Vec<StoredMessage>, StoreError> {
    let filter = ArchiveFilter {
        sent: true,
        after,
        start,
        ..ArchiveFilter::default()
    };
    router
        .store()
        .archived(owner, &filter, PageEnd::Newest, LATEST)
        .await
}
