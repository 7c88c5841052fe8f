//! Moderated message retraction (XEP-0425). Many deployed clients support only version 0.2, which
//! wraps everything in `<apply-to/>`. Requests of either version are accepted, and the announcement
//! contains both forms.

use meerkat_base::random::random_id;
use meerkat_router::storable::{FASTENING, RETRACTION_0};
use meerkat_storage::StoreError;
use xmpp_core::{Element, Stanza, StanzaError, Type, ns};

use super::message::new_message;
use super::{Actor, Room, reason_in};
use crate::muc::author::Author;
use crate::muc::authorship::account_number;
use crate::muc::log::Message;
use crate::muc::operator::ONLY_SENDER;
use crate::muc::store_unavailable;
use crate::muc::wire::Request;

pub const MODERATION_0: &str = "urn:xmpp:message-moderate:0";

impl Room {
    pub(super) async fn moderate(
        &mut self,
        actor: &Actor,
        stanza: &Stanza,
        query: &Element,
        request: &Request,
    ) -> Result<(), StanzaError> {
        if !actor.is_moderator() {
            return Err(StanzaError::forbidden()
                .with_text("only moderators may retract other users' messages"));
        }
        let requested = query.find("moderate", MODERATION_0).unwrap_or(query);
        if requested
            .find("retract", ns::RETRACTION)
            .or(requested.find("retract", RETRACTION_0))
            .is_none()
        {
            return Err(StanzaError::bad_request().with_text("<retract/> is missing"));
        }
        if self.is_duplicate(request).await? {
            return Ok(());
        }
        let missing =
            || StanzaError::item_not_found().with_text("the room has no message with that id");
        let id = query.attribute("id").ok_or_else(missing)?;
        let is_selected = |message: &Message| {
            let sender = query.attribute(ONLY_SENDER).filter(|_| actor.is_operator);
            // The author of a notification is the room, not the user who caused it.
            let room = message.stanza.from.as_ref().filter(|from| from.is_bare());
            sender.is_none_or(|sender| room.unwrap_or(&message.sender).bare_str() == sender)
        };
        let original = self.find_message(id).await?.filter(is_selected);
        let original = original.ok_or_else(missing)?;
        let related = self.related_to(stanza, id, None).await?;
        let text = reason_in(requested)?;
        let by = actor.occupant.as_ref().map(|own| own.address.as_str());
        let own_id = self.moderator_id(actor).await.map_err(store_unavailable)?;
        let occupant_id = Element::new("occupant-id", ns::OCCUPANT_ID).attr("id", own_id);
        let moderated = |of| {
            Element::new("moderated", of)
                .attr_opt("by", by)
                .child(occupant_id.clone())
        };
        let reason = |of| {
            text.as_ref()
                .map(|text| Element::new("reason", of).text(text))
        };
        let element_named = |name| {
            Element::new(name, ns::RETRACTION)
                .child(moderated(ns::MODERATION))
                .children(reason(ns::RETRACTION))
        };
        let former = moderated(MODERATION_0)
            .child(Element::new("retract", RETRACTION_0))
            .children(reason(MODERATION_0));
        let id = random_id();
        // MongooseIM has no moderation, so apps for MUC Light know only an author's retraction.
        let author = Author::of(&original.stanza).filter(|_| self.is_light && actor.is_operator);
        let sender = original.sender.clone();
        self.replace_with_tombstone(
            original,
            &related,
            element_named("retracted").attr("id", &id),
        )
        .await?;
        if let Some(author) = author {
            let retract =
                Element::new("retract", ns::RETRACTION).attr_opt("id", query.attribute("id"));
            let retraction = Stanza::message(Type::Groupchat)
                .with_id(&id)
                .with_child(&retract);
            let mut message = new_message(author.sign(retraction), request);
            message.sender = sender;
            return self.post_message(message).await;
        }
        let announcement = self
            .own_message(Type::Groupchat)
            .with_id(&id)
            .with_child(&element_named("retract").attr_opt("id", query.attribute("id")))
            .with_child(
                &Element::new("apply-to", FASTENING)
                    .attr_opt("id", query.attribute("id"))
                    .child(former),
            );
        self.post_message(new_message(announcement, request)).await
    }

    /// Returns the occupant ID of a moderator, who need not be in the room.
    async fn moderator_id(&self, actor: &Actor) -> Result<String, StoreError> {
        if let Some(own) = &actor.occupant {
            return Ok(own.id.clone());
        }
        let (account, ids) = (actor.jid.bare(), &self.rooms.occupant_ids);
        let number = match account_number(&account, &self.router).await? {
            Some(number) if ids.is_numbered(number, &self.router).await? => Some(number),
            _ => None,
        };
        Ok(self.occupant_id(&account, number))
    }
}
