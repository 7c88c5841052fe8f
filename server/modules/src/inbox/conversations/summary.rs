//! Summarizes the account's own archive in one item, which reads update. The summary depends only
//! on the archive, so it does not matter which node writes it last.

use std::collections::{BTreeMap, BTreeSet};

use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::records::decode;
use meerkat_storage::{MessageId, StoreError};
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use super::activity::Activity;
use super::tail::Tail;
use super::{Conversations, ReadError};

pub const SUMMARY: &str = "inbox";
/// Maximum number of one-to-one conversations in a summary. The oldest are evicted.
const CONVERSATIONS: usize = 5_000;
/// Messages per archive page, and the maximum number of pages per request.
const CHUNK: usize = 200;
const CHUNKS: usize = 500;
/// The same for a request that can do without the summary: its first, and each later one.
const FIRST_OPTIONAL_CHUNKS: usize = 2;
const OPTIONAL_CHUNKS: usize = 25;

#[derive(Default, Serialize, Deserialize)]
pub struct Summary {
    /// The last message that the summary includes.
    pub through: MessageId,
    pub peers: BTreeMap<BareJid, Activity>,
    /// The current start of the archive.
    #[serde(skip)]
    pub oldest: MessageId,
    #[serde(skip)]
    pub unsaved: UnsavedWork,
}

/// The work that the next request repeats unless a summary is written. Its unit is the cost of
/// writing one conversation, so that a few new messages do not rewrite a large summary.
#[derive(Default)]
pub struct UnsavedWork(usize);

impl UnsavedWork {
    const MESSAGE: usize = 10;
    const QUERY: usize = 100;
    const REPLAY: usize = 250;

    pub fn add(&mut self, other: UnsavedWork) {
        self.0 = self.0.saturating_add(other.0);
    }

    fn add_messages(&mut self, count: usize) {
        self.0 = self.0.saturating_add(count * Self::MESSAGE);
    }

    pub fn add_query(&mut self) {
        self.0 = self.0.saturating_add(Self::QUERY);
    }

    pub fn add_replay(&mut self) {
        self.0 = self.0.saturating_add(Self::REPLAY);
    }

    /// Forces the write, so that no trace of a deleted conversation stays in the store.
    pub fn add_deletion(&mut self) {
        self.0 = usize::MAX;
    }

    fn has_deletion(&self) -> bool {
        self.0 == usize::MAX
    }

    pub fn justifies_writing(&self, conversations: usize) -> bool {
        self.0 > conversations
    }
}

impl Conversations<'_> {
    /// Returns the updated summary, for the caller to store. If there are more new messages than one
    /// request may read, it stores its progress and fails with `Unfinished`.
    pub(super) async fn summary(&self) -> Result<Summary, ReadError> {
        self.update_summary(CHUNKS, CHUNKS).await
    }

    /// Like [`Conversations::summary`], but reads little.
    pub(super) async fn optional_summary(&self) -> Result<Summary, ReadError> {
        self.update_summary(FIRST_OPTIONAL_CHUNKS, OPTIONAL_CHUNKS)
            .await
    }

    async fn update_summary(
        &self,
        first_chunks: usize,
        chunks: usize,
    ) -> Result<Summary, ReadError> {
        let store = self.router.store();
        let own = self.account.number;
        let mut summary: Summary = store
            .item(own, SUMMARY, "")
            .await?
            .and_then(|value| decode(&value).ok())
            .unwrap_or_default();
        let before = summary.through;
        let mut is_intact = false;
        let mut with_references = BTreeSet::new();
        let is_new = before == MessageId(0);
        for _ in 0..if is_new { first_chunks } else { chunks } {
            let page = store
                .archived(
                    own,
                    &ArchiveFilter {
                        after: Some(summary.through),
                        ..ArchiveFilter::default()
                    },
                    PageEnd::Oldest,
                    CHUNK,
                )
                .await?;
            for saved in &page {
                summary.through = saved.id;
                let Some((peer, event)) = self.chat_event(saved) else {
                    continue;
                };
                if summary.peers.entry(peer.clone()).or_default().add(&event) {
                    with_references.insert(peer);
                }
            }
            summary.unsaved.add_messages(page.len());
            is_intact = page.len() < CHUNK;
            if is_intact {
                break;
            }
        }
        // A conversation expires with its last message.
        let oldest = store
            .archived(own, &ArchiveFilter::default(), PageEnd::Oldest, 1)
            .await?
            .first()
            .map_or(MessageId(u64::MAX), |saved| saved.id);
        let mut lasts: Vec<MessageId> = summary.peers.values().map(Activity::newest).collect();
        lasts.sort_unstable();
        let min = lasts
            .iter()
            .rev()
            .nth(CONVERSATIONS - 1)
            .map_or(oldest, |last| oldest.max(*last));
        summary.oldest = oldest;
        summary.peers.retain(|peer, activity| {
            let is_outdated = activity.may_have_new_orphans(oldest);
            if is_outdated {
                with_references.insert(peer.clone());
            }
            let is_kept = activity.newest() >= min || (is_outdated && min == oldest);
            is_kept && !self.router.has_rooms_at(peer.domain())
        });
        for peer in with_references {
            let Some(activity) = summary.peers.get_mut(&peer) else {
                continue;
            };
            let is_outdated = activity.may_have_new_orphans(oldest);
            // If no message is unread, only the last one and its corrections matter.
            let read_to = if activity.unread == 0 && !is_outdated {
                activity.last
            } else {
                MessageId(0)
            };
            let (replay, is_complete) = self
                .replay(Tail::of_chat(&peer, Some(summary.through)), read_to)
                .await?;
            summary.unsaved.add_replay();
            activity.correction = replay.correction;
            if is_outdated || activity.pending > MessageId(0) {
                activity.resolved_from = Some(oldest);
            }
            activity.pending = MessageId(0);
            if is_complete {
                if is_outdated {
                    activity.unread = replay.unread_after(read_to);
                    activity.counted = None;
                }
                activity.resolve(&replay, read_to, before);
            }
            if activity.newest() < oldest {
                summary.peers.remove(&peer);
            }
        }
        if summary.peers.len() < lasts.len() {
            summary.unsaved.add_deletion();
        }
        if !is_intact {
            self.store_summary(&summary).await?;
            return Err(ReadError::Unfinished);
        }
        Ok(summary)
    }

    pub(super) async fn store_summary(&self, summary: &Summary) -> Result<(), StoreError> {
        if summary.unsaved.justifies_writing(summary.peers.len()) {
            self.write_summary("", summary, &summary.unsaved).await?;
        }
        Ok(())
    }

    pub(super) async fn write_summary(
        &self,
        key: &str,
        summary: &(impl Serialize + Sync),
        work: &UnsavedWork,
    ) -> Result<(), StoreError> {
        if work.has_deletion() {
            self.delete_tail_indexes().await?;
        }
        self.write(SUMMARY, key, summary).await
    }
}
