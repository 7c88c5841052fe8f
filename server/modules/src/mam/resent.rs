//! Deduplicates messages that a remote server resends.
//!
//! After a broken stream, a server resends its unconfirmed messages, possibly to another node or
//! after this one has restarted. A message with that server's `<delay/>` is therefore looked up in
//! its recipient's archive (delivery: sent-again).

use std::num::NonZeroUsize;

use ahash::HashMap;
use lru::LruCache;
use meerkat_base::time::Millis;
use meerkat_router::federation::fingerprint;
use meerkat_router::hooks::{MaybeReady, RoutedStanza, Sender, Verdict};
use meerkat_router::removal::tombstone::without_content;
use meerkat_router::{Router, retry_later_error};
use meerkat_services::conversation::reference::is_tombstone;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{Owner, StoreError};
use parking_lot::Mutex;
use xmpp_core::{Stanza, date, ns};

/// Number of recent messages that are searched per conversation, and the page size.
const LATEST: usize = 4_096;
const PAGE: usize = 128;
/// Number of conversations whose recent messages are cached.
const CONVERSATIONS: NonZeroUsize = NonZeroUsize::new(1_024).unwrap();
/// Tolerated clock skew of the remote server. An identical message that was archived earlier than
/// this is a different message with the same id.
const SKEW: Millis = 5_000;

/// The time at which each fingerprint was archived. A removed message has that of its identity.
type Latest = HashMap<u64, Millis>;

/// Snapshots of the archive before a stream's first delayed message, keyed by stream, recipient and
/// sender.
pub struct Resent(Mutex<LruCache<[u64; 3], Latest>>);

impl Default for Resent {
    fn default() -> Resent {
        Resent(Mutex::new(LruCache::new(CONVERSATIONS)))
    }
}

impl Resent {
    pub fn check<'a>(
        &'a self,
        routed: &RoutedStanza,
        owner: Owner,
        router: &'a Router,
    ) -> MaybeReady<'a, Verdict> {
        let Sender::Remote(receipt) = &routed.sender else {
            return MaybeReady::Now(Verdict::Pass);
        };
        let delayed = sent_at(&routed.stanza)
            .and_then(|sent| Some((sent.saturating_sub(SKEW), fingerprint(&routed.stanza)?)));
        let Some((since, fingerprint)) = delayed else {
            return MaybeReady::Now(Verdict::Pass);
        };
        let if_removed = self::fingerprint(&without_content(&routed.stanza));
        let verdict = move |latest: &mut Latest| match (latest.remove(&fingerprint))
            .or_else(|| latest.remove(&if_removed?))
        {
            Some(time) if time >= since => {
                router.metrics().remote.duplicates.add(1);
                Verdict::Drop
            }
            _ => Verdict::Pass,
        };
        let key = [receipt.inbound.id, owner.account.0, owner.peer.0];
        if let Some(latest) = self.0.lock().get_mut(&key) {
            return MaybeReady::Now(verdict(latest));
        }
        MaybeReady::later(async move {
            match read(owner, since, router).await {
                Ok(latest) => verdict(self.0.lock().get_or_insert_mut(key, || latest)),
                Err(_) => Verdict::Refuse(retry_later_error()),
            }
        })
    }
}

async fn read(owner: Owner, since: Millis, router: &Router) -> Result<Latest, StoreError> {
    router.until_saves_settle(owner.account).await?;
    let mut filter = ArchiveFilter {
        with: Some(owner.peer),
        start: Some(since),
        ..ArchiveFilter::default()
    };
    let mut latest = Latest::default();
    for _ in 0..LATEST / PAGE {
        let page = router
            .store()
            .archived(owner.account, &filter, PageEnd::Newest, PAGE)
            .await?;
        for saved in page.iter().rev() {
            if let Some(fingerprint) = Stanza::read_trusted(&saved.stanza)
                .ok()
                .map(|it| {
                    if is_tombstone(&it) {
                        without_content(&it)
                    } else {
                        it
                    }
                })
                .as_ref()
                .and_then(fingerprint)
            {
                latest.entry(fingerprint).or_insert(saved.time);
            }
        }
        if page.len() < PAGE {
            break;
        }
        filter.before = page.first().map(|oldest| oldest.id);
    }
    Ok(latest)
}

fn sent_at(stanza: &Stanza) -> Option<Millis> {
    date::parse_utc(&stanza.payload.attribute_of("delay", ns::DELAY, "stamp")?)
}
