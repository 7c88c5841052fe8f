//! Reads the last message of a conversation. Summaries hold no text, so a retracted message cannot
//! reappear.

use meerkat_base::future::Fut;
use meerkat_router::stanza_error;
use meerkat_router::storable::LIGHT_AFFILIATIONS;
use meerkat_services::conversation::reference::CORRECTION;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{MessageId, StoreError, StoredMessage};
use xmpp_core::{Jid, Stanza, StanzaError};

use super::light_notifications::keep_own_affiliation;
use super::{Conversation, Conversations};
use crate::muc::log::Message;

/// The message that the inbox shows for a conversation.
pub struct LastMessage {
    /// The message, its latest correction or its tombstone.
    pub stanza: Stanza,
    /// The stanza ID of `stanza`.
    pub stanza_id: String,
    /// The `id` of the message before any correction.
    pub original_id: Option<String>,
    /// The stanza ID of the message before any correction.
    pub original_stanza_id: String,
    /// The author's bare JID, or the occupant JID if the room hides it from the account.
    pub sender: Jid,
}

impl Conversations<'_> {
    /// Returns the last message, or `None` if it has just expired.
    pub fn last_message<'a>(
        &'a self,
        conversation: &'a Conversation,
    ) -> Fut<'a, Result<Option<LastMessage>, StanzaError>> {
        Box::pin(async move {
            let read = self.read_last(conversation).await;
            read.map_err(|error| stanza_error(&error))
        })
    }

    async fn read_last(
        &self,
        conversation: &Conversation,
    ) -> Result<Option<LastMessage>, StoreError> {
        let (store, archive) = (self.router.store(), conversation.archive);
        let (last, shown) = (conversation.last, conversation.shown);
        let limit = if last == shown { 1 } else { 2 };
        let filter = ArchiveFilter {
            // Bounds are cheaper than a list, and spare SQLite a scan of its unindexed tail.
            after: Some(MessageId(last.0 - 1)),
            before: Some(MessageId(last.max(shown).0 + 1)),
            ids: (last != shown).then(|| vec![last, shown]),
            ..ArchiveFilter::default()
        };
        let versions = store
            .archived(archive, &filter, PageEnd::Oldest, limit)
            .await?;
        let Some((original, shown)) = versions.first().zip(versions.last()) else {
            return Ok(None);
        };
        let Some((mut stanza, sender)) = self.as_received(conversation, shown) else {
            return Ok(None);
        };
        if archive != self.account.number && stanza.payload.has("x", LIGHT_AFFILIATIONS) {
            let filter = ArchiveFilter {
                after: Some(conversation.since),
                ..ArchiveFilter::default()
            };
            let first = store.archived(archive, &filter, PageEnd::Oldest, 1).await?;
            if first.first().is_some_and(|first| first.id == shown.id) {
                keep_own_affiliation(&mut stanza, &self.account.jid);
            }
        }
        let (stanza_ids, by) = (self.router.stanza_ids(), self.archive_jid(conversation));
        let original_id = if original.id == shown.id {
            id_before_corrections(&stanza)
        } else {
            let read = Stanza::read_trusted(&original.stanza).ok();
            read.as_ref().and_then(id_before_corrections)
        };
        Ok(Some(LastMessage {
            stanza,
            stanza_id: stanza_ids.of(by, archive, shown),
            original_id,
            original_stanza_id: stanza_ids.of(by, archive, original),
            sender,
        }))
    }

    /// Returns an archived message and its sender as the account's clients see them.
    fn as_received(
        &self,
        conversation: &Conversation,
        saved: &StoredMessage,
    ) -> Option<(Stanza, Jid)> {
        let own = &self.account.jid;
        if conversation.archive == self.account.number {
            let stanza = Stanza::read_trusted(&saved.stanza).ok()?;
            let sender = stanza.from.as_ref().map_or_else(|| own.jid(), Jid::to_bare);
            return Some((stanza, sender));
        }
        let Message { stanza, sender, .. } =
            Message::read(saved, conversation.archive, self.router)?;
        let from = stanza.from.clone()?;
        let is_visible = conversation.shows_real_jids || sender.bare() == *own;
        // The author of a notification is the room, and an imported message may lack the real JID.
        let sender = if is_visible && from.is_full() && from != sender {
            sender.to_bare()
        } else {
            from
        };
        Some((stanza.with_to(own.jid()), sender))
    }
}

/// Returns the `id` of a message's oldest version, which is a correction if the original has expired.
fn id_before_corrections(oldest: &Stanza) -> Option<String> {
    let corrected = oldest.payload.attribute_of("replace", CORRECTION, "id");
    let id = corrected.as_deref().or(oldest.id.as_deref());
    id.map(str::to_owned)
}
