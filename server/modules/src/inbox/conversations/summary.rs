//! Summarizes the account's own archive in one item, which every read updates. The summary depends
//! only on the archive, so it does not matter which node writes it last.

use std::collections::{BTreeMap, BTreeSet};

use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::records::decode;
use meerkat_storage::{MessageId, StoreError};
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use super::Conversations;
use super::activity::Activity;

const SUMMARY: &str = "inbox";
/// Maximum number of one-to-one conversations in a summary. The oldest are evicted.
const CONVERSATIONS: usize = 5_000;
/// Messages per archive page, and the maximum number of pages per request.
const CHUNK: usize = 200;
const CHUNKS: usize = 500;

#[derive(Default, Serialize, Deserialize)]
pub struct Summary {
    /// The last message that the summary includes.
    pub through: MessageId,
    pub peers: BTreeMap<BareJid, Activity>,
}

impl Conversations<'_> {
    /// Updates and returns the summary. Returns `None` if there are more new messages than one
    /// request may read.
    pub(super) async fn summary(&self) -> Result<Option<Summary>, StoreError> {
        let store = self.router.store();
        let own = self.account.number;
        let mut summary: Summary = store
            .item(own, SUMMARY, "")
            .await?
            .and_then(|value| decode(&value).ok())
            .unwrap_or_default();
        let before = (summary.through, summary.peers.len());
        let mut is_intact = false;
        let mut with_references = BTreeSet::new();
        for _ in 0..CHUNKS {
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
        summary.peers.retain(|peer, activity| {
            activity.newest() >= min && !self.router.has_rooms_at(peer.domain())
        });
        for peer in with_references {
            let Some(activity) = summary.peers.get_mut(&peer) else {
                continue;
            };
            // If no message is unread, only the last one and its corrections matter.
            let read_to = if activity.unread == 0 {
                activity.last
            } else {
                MessageId(0)
            };
            let (replay, is_complete) = self
                .replay(self.chat_tail(&peer, summary.through, read_to))
                .await?;
            activity.correction = replay.correction;
            activity.pending = MessageId(0);
            if is_complete {
                activity.resolve(&replay, read_to, before.0);
            }
            if activity.newest() < oldest {
                summary.peers.remove(&peer);
            }
        }
        if before != (summary.through, summary.peers.len()) {
            self.write(SUMMARY, "", &summary).await?;
        }
        Ok(is_intact.then_some(summary))
    }
}
