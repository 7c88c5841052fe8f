//! Reads the ends of several chats in one pass. SQLite finds a chat's stanzas by ranges of IDs, so
//! interleaved chats would each pass over the entries of all the others.

use std::collections::HashMap;

use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{MessageId, RemoteJidHash, StoreError, StoredMessage};
use tokio::sync::Mutex;
use xmpp_core::BareJid;

use super::Conversations;
use super::tail::PAGE;

/// Beyond either limit, each chat reads its earlier stanzas by itself.
const MAX_STANZAS: usize = 10_000;
const MAX_BYTES: usize = 8 << 20;

/// The lock is held during a read, which the other chats would otherwise repeat.
pub struct SharedScan(Mutex<Progress>);

#[derive(Default)]
struct Progress {
    /// All stanzas from its `before` on have been read.
    filter: ArchiveFilter,
    is_at_start: bool,
    stanzas: usize,
    bytes: usize,
    /// The relevant stanzas of each chat, newest first.
    chats: HashMap<RemoteJidHash, Vec<StoredMessage>>,
}

impl SharedScan {
    pub fn of<'a>(peers: impl Iterator<Item = &'a BareJid>) -> SharedScan {
        let mut progress = Progress::default();
        progress.filter.with_any = Some(peers.map(RemoteJidHash::of).collect());
        SharedScan(Mutex::new(progress))
    }

    /// Returns a chat's last relevant stanzas before an ID, oldest first, or `None` at the limits.
    pub async fn page(
        &self,
        inbox: &Conversations<'_>,
        peer: RemoteJidHash,
        before: MessageId,
        limit: usize,
    ) -> Result<Option<Vec<StoredMessage>>, StoreError> {
        let mut progress = self.0.lock().await;
        loop {
            let chat = progress.chats.get(&peer).map_or(&[][..], Vec::as_slice);
            let earlier = &chat[chat.partition_point(|saved| saved.id >= before)..];
            if earlier.len() >= limit || progress.is_at_start {
                return Ok(Some(earlier.iter().take(limit).rev().cloned().collect()));
            }
            if progress.stanzas >= MAX_STANZAS || progress.bytes >= MAX_BYTES {
                return Ok(None);
            }
            progress.advance(inbox).await?;
        }
    }
}

impl Progress {
    async fn advance(&mut self, inbox: &Conversations<'_>) -> Result<(), StoreError> {
        let (store, own) = (inbox.router.store(), inbox.account.number);
        let page = (store.archived(own, &self.filter, PageEnd::Newest, PAGE)).await?;
        self.is_at_start = page.len() < PAGE;
        for saved in page.into_iter().rev() {
            self.filter.before = Some(saved.id);
            self.stanzas += 1;
            self.bytes += saved.stanza.len();
            if let Some((peer, _)) = inbox.chat_event(&saved) {
                let chat = self.chats.entry(RemoteJidHash::of(&peer));
                chat.or_default().push(saved);
            }
        }
        Ok(())
    }
}
