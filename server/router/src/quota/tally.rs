//! Counts the classes of messages in a long offline queue. Each class has its own quota, so that
//! receipts, markers and errors cannot keep a message out, and none of them has to be dropped.

use std::num::NonZeroUsize;

use lru::LruCache;
use meerkat_storage::{AccountNumber, MessageId, Store, StoreError};
use parking_lot::Mutex;
use xmpp_core::Stanza;

/// The number of queues whose tally is kept, so that each message is read only once.
const QUEUES: NonZeroUsize = NonZeroUsize::new(4_096).unwrap();
/// Messages per page, and the maximum number of pages per pass. The next count reads on.
const PAGE: usize = 64;
const PAGES: usize = 160;

/// The messages that share a quota.
#[derive(Clone, Copy)]
pub enum MessageClass {
    /// Text, a file, a call, an invitation or an app's own payload.
    Content,
    /// A receipt, a marker, a reaction or an OMEMO key exchange.
    Signal,
    /// The error for one of the account's own messages.
    Error,
}

/// The tallies of the queues that were counted last.
pub struct QueueTallies {
    /// Tells content from signals.
    classify: fn(&Stanza) -> MessageClass,
    tallies: Mutex<LruCache<AccountNumber, Tally>>,
}

/// The messages of one queue, up to and including `through`.
#[derive(Clone, Copy, Default)]
struct Tally {
    through: MessageId,
    by_class: [u64; 3],
}

impl QueueTallies {
    /// Creates empty tallies. `classify` is called for each message that is not an error.
    pub fn new(classify: fn(&Stanza) -> MessageClass) -> QueueTallies {
        QueueTallies {
            classify,
            tallies: Mutex::new(LruCache::new(QUEUES)),
        }
    }

    /// Returns the number of queued messages of a class. Those not read yet count for all classes.
    pub async fn count(
        &self,
        owner: AccountNumber,
        class: MessageClass,
        store: &dyn Store,
    ) -> Result<u64, StoreError> {
        let known = self.tallies.lock().get(&owner).copied().unwrap_or_default();
        let mut tally = self.read_on(known, owner, store).await?;
        let mut queued = store.count_queued(owner).await?;
        // Some of the counted messages have left the queue.
        if tally.total() > queued {
            tally = self.read_on(Tally::default(), owner, store).await?;
            queued = store.count_queued(owner).await?;
        }
        self.tallies.lock().put(owner, tally);
        Ok(queued.saturating_sub(tally.total() - tally.by_class[class as usize]))
    }

    async fn read_on(
        &self,
        mut tally: Tally,
        owner: AccountNumber,
        store: &dyn Store,
    ) -> Result<Tally, StoreError> {
        for _ in 0..PAGES {
            let page = store.waiting(owner, tally.through, PAGE).await?;
            for saved in &page {
                let class = match Stanza::read_trusted(&saved.stanza) {
                    Ok(stanza) if stanza.is_error() => MessageClass::Error,
                    Ok(stanza) => (self.classify)(&stanza),
                    Err(_) => MessageClass::Signal,
                };
                tally.through = saved.id;
                tally.by_class[class as usize] += 1;
            }
            if page.len() < PAGE {
                break;
            }
        }
        Ok(tally)
    }
}

impl Tally {
    fn total(&self) -> u64 {
        self.by_class.iter().sum()
    }
}
