//! Marks a conversation as read on behalf of its account.

use meerkat_base::future::Fut;
use meerkat_router::stanza_error;
use meerkat_services::conversation::reference::sender_ids;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::inbox::{CONVERSATION_SETTINGS, ConversationSettings, ReadMark};
use meerkat_storage::records::Collection;
use meerkat_storage::{MessageId, RemoteJidHash, StoreError, StoredMessage};
use xmpp_core::{Element, Stanza, StanzaError, ns};

use super::tail::CHAT_PAGES;
use super::{Conversation, Conversations};
use crate::inbox::mongooseim;

impl Conversations<'_> {
    /// Finds a message of a conversation by its stanza ID, or among the latest 1,000 by its `id`.
    /// Without `id`, returns the last message.
    pub fn find_message<'a>(
        &'a self,
        conversation: &'a Conversation,
        id: Option<&'a str>,
    ) -> Fut<'a, Result<Option<StoredMessage>, StoreError>> {
        Box::pin(async move {
            let (store, archive) = (self.router.store(), conversation.archive);
            let is_chat = archive == self.account.number;
            let mut filter = ArchiveFilter {
                with: is_chat.then(|| RemoteJidHash::of(&conversation.peer)),
                ..ArchiveFilter::default()
            };
            let lookup = self.lookup(self.archive_jid(conversation), archive);
            filter.ids = match id {
                Some(id) => lookup.find(id).await?.map(|found| vec![found]),
                // A correction outlives its original.
                None => Some(vec![conversation.last, conversation.shown]),
            };
            if filter.ids.is_some() {
                return Ok(store
                    .archived(archive, &filter, PageEnd::Oldest, 1)
                    .await?
                    .pop());
            }
            let is_named = |saved: &StoredMessage| {
                Stanza::read(&saved.stanza)
                    .is_ok_and(|stanza| sender_ids(&stanza).iter().any(|own| Some(&**own) == id))
            };
            for limit in CHAT_PAGES {
                let page = store
                    .archived(archive, &filter, PageEnd::Newest, limit)
                    .await?;
                let is_last = page.len() < limit;
                filter.before = page.first().map(|oldest| oldest.id);
                let found = page.into_iter().rfind(is_named);
                if found.is_some() || is_last {
                    return Ok(found);
                }
            }
            Ok(None)
        })
    }

    /// Marks the messages up to `last` as read, and notifies clients of MongooseIM's protocol. Returns
    /// the changed conversation. A read mark never moves back.
    pub fn mark_read<'a>(
        &'a self,
        conversation: &'a Conversation,
        last: MessageId,
    ) -> Fut<'a, Result<Option<Conversation>, StanzaError>> {
        Box::pin(async move {
            let all = Collection {
                store: self.router.store(),
                owner: self.account.number,
                name: CONVERSATION_SETTINGS,
            };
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
