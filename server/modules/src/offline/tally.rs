//! Counts the two classes of messages in a long offline queue. Each class has its own quota, so that
//! receipts and markers cannot keep a message out, and none of them has to be dropped.

use std::num::NonZeroUsize;

use lru::LruCache;
use meerkat_storage::{AccountNumber, MessageId, Store, StoreError};
use parking_lot::Mutex;
use xmpp_core::{Stanza, ns};

use crate::push::is_shown_to_user;

/// The number of queues whose tally is kept, so that each message is read only once.
const QUEUES: NonZeroUsize = NonZeroUsize::new(4_096).unwrap();
/// Messages per page, and the maximum number of pages per pass. The next count reads on.
const PAGE: usize = 64;
const PAGES: usize = 160;

#[derive(Clone, Copy)]
pub enum MessageClass {
    /// Text, a file, a call, an invitation or an app's own payload.
    Content,
    /// A receipt, a marker, a reaction or an OMEMO key exchange.
    Signal,
}

pub struct QueueTallies(Mutex<LruCache<AccountNumber, Tally>>);

/// The messages of one queue, up to and including `through`.
#[derive(Clone, Copy, Default)]
struct Tally {
    through: MessageId,
    content: u64,
    signals: u64,
}

impl MessageClass {
    pub fn of(stanza: &Stanza) -> MessageClass {
        let mut children = stanza.payload.children();
        if !is_shown_to_user(stanza) && children.any(|child| is_signal(child.name, child.ns)) {
            MessageClass::Signal
        } else {
            MessageClass::Content
        }
    }
}

fn is_signal(name: &str, namespace: &str) -> bool {
    match namespace {
        ns::RECEIPTS => name == "received",
        ns::CHAT_MARKERS => name != "markable",
        ns::REACTIONS | ns::OMEMO | ns::OMEMO_LEGACY => true,
        _ => false,
    }
}

impl Default for QueueTallies {
    fn default() -> QueueTallies {
        QueueTallies(Mutex::new(LruCache::new(QUEUES)))
    }
}

impl QueueTallies {
    /// Returns the number of queued messages of a class. Those not read yet count for both classes.
    pub async fn count(
        &self,
        owner: AccountNumber,
        class: MessageClass,
        store: &dyn Store,
    ) -> Result<u64, StoreError> {
        let known = self.0.lock().get(&owner).copied().unwrap_or_default();
        let mut tally = known.read_on(owner, store).await?;
        let mut queued = store.count_queued(owner).await?;
        // Some of the counted messages have left the queue.
        if tally.content + tally.signals > queued {
            tally = Tally::default().read_on(owner, store).await?;
            queued = store.count_queued(owner).await?;
        }
        self.0.lock().put(owner, tally);
        Ok(queued.saturating_sub(match class {
            MessageClass::Content => tally.signals,
            MessageClass::Signal => tally.content,
        }))
    }
}

impl Tally {
    async fn read_on(
        mut self,
        owner: AccountNumber,
        store: &dyn Store,
    ) -> Result<Tally, StoreError> {
        for _ in 0..PAGES {
            let page = store.waiting(owner, self.through, PAGE).await?;
            for saved in &page {
                self.through = saved.id;
                match Stanza::read(&saved.stanza).map(|stanza| MessageClass::of(&stanza)) {
                    Ok(MessageClass::Content) => self.content += 1,
                    Ok(MessageClass::Signal) | Err(_) => self.signals += 1,
                }
            }
            if page.len() < PAGE {
                break;
            }
        }
        Ok(self)
    }
}
