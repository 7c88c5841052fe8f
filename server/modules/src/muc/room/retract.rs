//! Message retraction by the author (XEP-0424). A tombstone with the same ID replaces the message.

use std::sync::Arc;

use meerkat_router::StanzaIds;
use meerkat_router::removal::Removal;
use meerkat_services::archive::former_ids::IdLookup;
use meerkat_services::conversation::reference::Reference;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{MessageId, RoomWrite};
use xmpp_core::{BareJid, Element, Stanza, StanzaError, date, ns};

use super::{Actor, Room};
use crate::muc::authorship::Authorship;
use crate::muc::log::Message;
use crate::muc::related::RelatedStanzas;
use crate::muc::store_unavailable;
use crate::muc::wire::{Entry, Request};

impl Room {
    pub(super) async fn retract(
        &mut self,
        actor: &Actor,
        stanza: &Stanza,
        request: &Request,
    ) -> Result<(), StanzaError> {
        if self.is_duplicate(request).await? {
            return Ok(());
        }
        let message = self.accept(actor, request)?;
        let retracted =
            Element::new("retracted", ns::RETRACTION).attr_opt("id", stanza.id.as_deref());
        if let Some(id) = retracted_id(stanza)?
            && let related = self
                .related_to(stanza, &id, Some(&actor.jid.bare()))
                .await?
            && let Some(original) = self.find_retracted(actor, &id, &related).await?
        {
            self.check_author(actor, &original, "retract").await?;
            self.replace_with_tombstone(original, &related, retracted)
                .await?;
        } else if let Some(id) = retracted_id(stanza)? {
            // An unsaved message leaves the log before it leaves a hibernating session's queue.
            let mut removal = Removal::new(self.jid.clone(), &retracted, &self.router);
            removal.add_unsaved(&message.stanza, &id);
            self.router.recall_without_waiting(removal).await;
        }
        self.post_message(message).await
    }

    /// Returns the result of the search that a request brings along. The server's own messages have
    /// none.
    pub(super) async fn related_to(
        &self,
        request: &Stanza,
        id: &str,
        author: Option<&BareJid>,
    ) -> Result<RelatedStanzas, StanzaError> {
        match RelatedStanzas::of(request) {
            Some(related) => Ok(related),
            None => self.search_recent(id, author).await,
        }
    }

    async fn find_retracted(
        &self,
        actor: &Actor,
        id: &str,
        related: &RelatedStanzas,
    ) -> Result<Option<Message>, StanzaError> {
        match self.find_message(id).await? {
            // Some clients refer to the ID that they assigned, as in a one-to-one chat.
            None => Ok((self.find_own(&actor.jid.bare(), id, related).await?).map(|it| it.emptied)),
            found => Ok(found),
        }
    }

    pub(super) async fn check_author(
        &self,
        actor: &Actor,
        message: &Message,
        verb: &str,
    ) -> Result<(), StanzaError> {
        let account = actor.jid.bare();
        if message.sender.bare() == account && self.authorship(&account).await?.covers(message) {
            return Ok(());
        }
        Err(StanzaError::forbidden().with_text(format!("only the author may {verb} a message")))
    }

    pub(super) async fn authorship(&self, author: &BareJid) -> Result<Authorship, StanzaError> {
        let authorship = self.rooms.authorship(author, &self.router).await;
        authorship.map_err(store_unavailable)
    }

    /// Returns the message with this stanza ID.
    pub(super) async fn find_message(&self, text: &str) -> Result<Option<Message>, StanzaError> {
        let lookup = IdLookup {
            owner: &self.jid,
            number: self.number(),
            router: &self.router,
        };
        match lookup.find(text).await.map_err(store_unavailable)? {
            Some(id) => self.message_with_id(id).await,
            None => Ok(None),
        }
    }

    async fn message_with_id(&self, id: MessageId) -> Result<Option<Message>, StanzaError> {
        let known = self
            .history
            .iter()
            .chain([&self.log])
            .flat_map(|log| &log.messages)
            .find(|message| message.mark.id() == id)
            .cloned();
        if known.is_some() || id > self.log.newest().saved {
            return Ok(known.map(Arc::unwrap_or_clone));
        }
        let filter = ArchiveFilter {
            ids: Some(vec![id]),
            ..ArchiveFilter::default()
        };
        let saved = self
            .router
            .store()
            .archived(self.number(), &filter, PageEnd::Oldest, 1)
            .await
            .map_err(store_unavailable)?;
        Ok(saved
            .first()
            .and_then(|saved| Message::read(saved, self.number(), &self.router)))
    }

    /// Replaces a message with a tombstone, together with its original and all corrections.
    pub(super) async fn replace_with_tombstone(
        &mut self,
        message: Message,
        related: &RelatedStanzas,
        retracted: Element,
    ) -> Result<(), StanzaError> {
        let retracted = retracted.attr("stamp", date::format_utc(self.router.now()));
        for version in self.versions_of(message, related).await? {
            // Never overwrite a retraction or a tombstone: an author must not replace a moderator's
            // tombstone.
            if version.is_retraction {
                continue;
            }
            if self.record.config.forwards_mentions
                && let Some(whole) = self.message_with_id(version.emptied.mark.id()).await?
            {
                self.withdraw_mentions(&whole)
                    .await
                    .map_err(store_unavailable)?;
            }
            self.write_tombstone(version.emptied, &retracted).await?;
        }
        Ok(())
    }

    async fn write_tombstone(
        &mut self,
        mut message: Message,
        retracted: &Element,
    ) -> Result<(), StanzaError> {
        message.stanza.payload.push(retracted);
        let id = message.mark.id();
        if self.router.stanza_ids().is_imported(id)
            && let Some(whole) = self.message_with_id(id).await?
        {
            let former_id = StanzaIds::find(&whole.stanza, &self.jid);
            StanzaIds::replace(&mut message.stanza, &self.jid, former_id.as_deref());
        }
        let tombstone = self.draft(&message).stanza;
        if message.mark.unsaved == 0 {
            self.write(|fence| RoomWrite::Retract {
                fence,
                id,
                tombstone,
            })
            .await?;
        }
        message.stanza = self
            .router
            .with_stanza_id(&message.stanza, &self.jid, self.number(), id);
        if let Some(removal) = Removal::of(id, &message.stanza, &self.router) {
            // The room does not wait for other nodes. Its replicas learn of the removal in order.
            self.router.recall_without_waiting(removal).await;
        }
        let message = Arc::new(message);
        self.history
            .iter_mut()
            .chain([&mut self.log])
            .for_each(|log| log.replace(&message));
        self.publish(Entry::Retracted(message));
        Ok(())
    }
}

/// Returns the ID of the message that a retraction names, if it has one.
fn retracted_id(stanza: &Stanza) -> Result<Option<String>, StanzaError> {
    // Siskin and MongooseIM's apps send the form of XEP-0424 version 0.3.
    if !stanza.payload.has_ns(ns::RETRACTION)
        && let Some(Reference::Retraction(id)) = Reference::of(stanza)
    {
        return Ok(Some(id));
    }
    let requested: Vec<Element> = stanza
        .payload
        .children()
        .filter(|child| child.ns == ns::RETRACTION)
        .map(|child| child.element())
        .collect();
    match &requested[..] {
        [one]
            if one.name() == "retract"
                && one.elements().all(|inner| inner.ns() != ns::MODERATION) =>
        {
            Ok(one.attribute("id").map(str::to_owned))
        }
        _ => Err(StanzaError::bad_request().with_text(
            "a retraction must name exactly one message and must not contain <moderated/>",
        )),
    }
}
