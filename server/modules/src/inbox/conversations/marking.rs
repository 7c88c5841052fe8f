//! Marks a conversation as read on behalf of its account.

use meerkat_base::future::Fut;
use meerkat_router::stanza_error;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::inbox::{CONVERSATION_SETTINGS, ConversationSettings, ReadMark};
use meerkat_storage::records::Collection;
use meerkat_storage::{MessageId, RemoteJidHash, StoredMessage};
use xmpp_core::{Element, StanzaError, ns};

use super::rows::Row;
use super::tail::{CHAT_REFERENCES, PAGE};
use super::tail_reader::TailReader;
use super::{Conversation, Conversations, OPERATOR_ROUNDS, ReadError, within};
use crate::inbox::mongooseim;

/// The number of stanzas in the first read of a search, which most often ends there.
const FIRST_PAGE: usize = 20;

impl Conversations<'_> {
    /// Finds a message of a conversation by its stanza ID, or among the latest 1,000 by its `id`.
    /// Without `id`, returns the last message.
    pub fn find_message<'a>(
        &'a self,
        conversation: &'a Conversation,
        id: Option<&'a str>,
    ) -> Fut<'a, Result<Option<StoredMessage>, StanzaError>> {
        Box::pin(within(OPERATOR_ROUNDS, move |_| {
            Box::pin(self.read_message(conversation, id))
        }))
    }

    async fn read_message(
        &self,
        conversation: &Conversation,
        id: Option<&str>,
    ) -> Result<Option<StoredMessage>, ReadError> {
        let (store, archive) = (self.router.store(), conversation.archive);
        let lookup = self.lookup(self.archive_jid(conversation), archive);
        let ids = match id {
            Some(id) => match lookup.find(id).await? {
                Some(found) => vec![found],
                None => Vec::from_iter(self.find_by_sender_id(conversation, id).await?),
            },
            // A correction outlives its original.
            None => vec![conversation.last, conversation.shown],
        };
        if ids.is_empty() {
            return Ok(None);
        }
        let is_chat = archive == self.account.number;
        let filter = ArchiveFilter {
            with: is_chat.then(|| RemoteJidHash::of(&conversation.peer)),
            ids: Some(ids),
            ..ArchiveFilter::default()
        };
        let mut found = store.archived(archive, &filter, PageEnd::Oldest, 1).await?;
        Ok(found.pop())
    }

    async fn find_by_sender_id(
        &self,
        conversation: &Conversation,
        id: &str,
    ) -> Result<Option<MessageId>, ReadError> {
        let mut reader = TailReader::new(self, &conversation.peer, conversation.archive, None);
        let (mut limit, mut found) = (FIRST_PAGE, None);
        while found.is_none() && reader.has_more() && reader.messages < CHAT_REFERENCES {
            let rows = reader.next(limit).await?;
            found = rows.iter().rev().find_map(|row| match row {
                Row::Shown(event) | Row::FromBlocked(event) => {
                    event.entry.has_id(id).then_some(event.id)
                }
                Row::Irrelevant | Row::Denied => None,
            });
            limit = PAGE;
        }
        reader.finish().await?;
        Ok(found)
    }

    /// Marks the messages up to `last` as read, and notifies clients of MongooseIM's protocol. Returns
    /// the changed conversation. A read mark never moves back.
    pub fn mark_read<'a>(
        &'a self,
        conversation: &'a Conversation,
        last: MessageId,
    ) -> Fut<'a, Result<Option<Conversation>, StanzaError>> {
        Box::pin(async move {
            let all = Collection::new(
                self.router.store(),
                self.account.number,
                CONVERSATION_SETTINGS,
            );
            let change = |stored: &mut Option<ConversationSettings>| {
                let settings = stored.get_or_insert_with(|| conversation.settings.clone());
                if settings
                    .read
                    .is_some_and(|mark| mark.unread == 0 && mark.last >= last)
                {
                    return;
                }
                let received = if last >= conversation.last {
                    conversation.received
                } else {
                    settings.read.map_or(0, |mark| mark.received)
                };
                settings.read = Some(ReadMark {
                    time: self.router.now(),
                    last,
                    received,
                    unread: 0,
                });
            };
            let updated = all.update(conversation.peer.as_str(), change).await;
            updated.map_err(|error| stanza_error(&error))?;
            let changed = self.find(&conversation.peer).await?;
            if let Some(changed) = &changed
                && changed.unread != conversation.unread
            {
                mongooseim::notify(self, changed, None);
            }
            Ok(changed)
        })
    }

    /// Returns the request with which a client publishes that it has displayed `message` (XEP-0490
    /// section 4.2), or `None` if the published position would not advance.
    pub fn displayed_request(
        &self,
        conversation: &Conversation,
        message: &StoredMessage,
    ) -> Option<Element> {
        if message.id <= conversation.position.displayed {
            return None;
        }
        let by = self.archive_jid(conversation);
        let id = self
            .router
            .stanza_ids()
            .of(by, conversation.archive, message);
        let stanza_id = Element::new("stanza-id", ns::STANZA_ID)
            .attr("id", id)
            .attr("by", by.as_str());
        let item = Element::new("item", ns::PUBSUB)
            .attr("id", conversation.peer.as_str())
            .child(Element::new("displayed", ns::DISPLAYED).child(stanza_id));
        let publish = Element::new("publish", ns::PUBSUB).attr("node", ns::DISPLAYED);
        Some(Element::new("pubsub", ns::PUBSUB).child(publish.child(item)))
    }
}
