//! `message remove`: replaces a message with a tombstone, and then notifies the clients. A repeated
//! command completes whatever an interrupted one has left.

use std::collections::BTreeMap;

use meerkat_modules::muc::operator::ONLY_SENDER;
use meerkat_modules::muc::related::RelatedStanzas;
use meerkat_router::removal::Removal;
use meerkat_router::storable::FALLBACK;
use meerkat_services::conversation::{erase, tombstone_payload};
use serde::{Deserialize, Serialize};
use xmpp_core::date::{format_utc, parse_utc};
use xmpp_core::{BareJid, Element, ErrorType, Stanza, StanzaError, Type, ns};

use super::MessageAddress;
use super::archive::{Archive, MessageHistory, StoredEntry, recipient_of};
use crate::commands::muc::target::Target;
use crate::commands::shared::message_id;
use crate::commands::shared::outgoing::{self, SendAs};
use crate::commands::shared::text::display_fields;
use crate::commands::stanza;
use crate::{Admin, Code, Refusal};

/// The number of a room message's latest corrections whose removal is announced too.
const ANNOUNCED_CORRECTIONS: usize = 16;
pub(super) const FALLBACK_TEXT: &str = "An administrator has removed a previous message";

/// The result of `remove`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct RemovedMessage {
    /// The stanza ID of the message.
    stanza_id: String,
    /// False if a chat message's recipient has rejected this call's notice; `message` has the reason.
    notified: bool,
    message: String,
}

display_fields!(RemovedMessage: message);

pub(super) async fn remove(
    admin: &Admin,
    address: MessageAddress,
    reason: Option<String>,
) -> Result<RemovedMessage, Refusal> {
    let archive = Archive::open(admin, &address.archive).await?;
    let reason = reason.as_deref().filter(|reason| !reason.is_empty());
    let mut result = RemovedMessage {
        stanza_id: address.id.clone(),
        notified: true,
        message: format!("The message {} was removed", address.id),
    };
    let message = match (archive.find(&address).await, archive.room()) {
        // A room without an archive still has its recent messages.
        (Err(refusal), Some(room)) if matches!(refusal.code, Code::NotFound | Code::Disabled) => {
            let (with, sender) = address.parties()?;
            let is_possible = with.is_none() || sender.is_none() || with == sender;
            // The room does not repeat the checks of `find`, such as that of the account's age.
            let is_archived = match archive.source().position_of(&address.id).await? {
                Some(position) => archive.source().at(position).await?.is_some(),
                None => false,
            };
            if !is_possible || (is_archived && refusal.code == Code::NotFound) {
                return Err(refusal);
            }
            let request = moderation(&address.id, reason)
                .attr_opt(ONLY_SENDER, sender.or(with).as_ref().map(BareJid::as_str));
            return match moderate(&room, request).await {
                Err(missing) if missing.code == Code::NotFound => Err(refusal),
                moderated => moderated.map(|()| result),
            };
        }
        (found, _) => found?,
    };
    result.stanza_id = archive.stanza_id(&message.original);
    if is_removed(&archive, &message).await? {
        result.message = format!("The message {} was already removed", address.id);
        return Ok(result);
    }
    if let Some(room) = archive.room() {
        // Converse knows an edited message only by the ID of its latest correction, and other clients
        // show a correction as a message. The original comes last, and marks the removal as complete.
        for correction in message.corrections.iter().rev().take(ANNOUNCED_CORRECTIONS) {
            let related = RelatedStanzas::only(correction.entry.id).to_element();
            moderate(
                &room,
                moderation(&archive.stanza_id(correction), reason).child(related),
            )
            .await?;
        }
        moderate(&room, moderation(&result.stanza_id, reason)).await?;
    } else if let Some(error) = Box::pin(retract(&archive, &message, reason)).await? {
        result.notified = false;
        let cause = error.text.as_deref().unwrap_or(error.condition.as_str());
        result.message += &format!(", but its recipient was not notified: {cause}");
    }
    Ok(result)
}

/// Returns whether the message has only tombstones, and its removal was announced.
async fn is_removed(archive: &Archive<'_>, message: &MessageHistory) -> Result<bool, Refusal> {
    if !message.is_erased() {
        return Ok(false);
    }
    let stamp =
        (message.latest().stanza.payload).attribute_of("retracted", ns::RETRACTION, "stamp");
    let time = stamp.and_then(|stamp| parse_utc(&stamp));
    archive
        .has_retraction_of(message, time.unwrap_or_default())
        .await
}

/// Returns the request that removes a room's message (XEP-0425 section 3).
pub(super) fn moderation(stanza_id: &str, reason: Option<&str>) -> Element {
    Element::new("moderate", ns::MODERATION)
        .attr("id", stanza_id)
        .child(Element::new("retract", ns::RETRACTION))
        .children(reason.map(|reason| Element::new("reason", ns::MODERATION).text(reason)))
}

pub(super) async fn moderate(room: &Target<'_>, request: Element) -> Result<(), Refusal> {
    let iq = Stanza::iq(Type::Set, "operator").with_child(&request);
    room.request(None, iq).await.map(drop)
}

/// Removes a chat message (XEP-0424). Returns the error if the recipient rejects the retraction.
async fn retract(
    archive: &Archive<'_>,
    message: &MessageHistory,
    reason: Option<&str>,
) -> Result<Option<StanzaError>, Refusal> {
    let (admin, original) = (archive.admin, &message.original);
    let router = &admin.node.router;
    // A local author's archive has the same stored copy.
    if router.is_served(original.sender.domain()) {
        admin.check_may_act_for(&original.sender.bare())?;
    }
    let retraction = retraction(archive, message, reason)?;
    let mut copies = vec![];
    if let Some(other) = archive
        .other_party(archive.source().peer_of(original))
        .await?
        && let Some(copy) = other.copy_of(original).await?
    {
        copies.push(other.history_of(copy, &other.source()).await?);
    }
    let versions = copies
        .iter()
        .chain([message])
        .flat_map(MessageHistory::versions);
    write_tombstones(admin, versions.cloned().collect(), &retraction).await?;
    notify(admin, original, retraction, !copies.is_empty()).await
}

/// Sends a retraction in the name of a message's author. Returns the error if the recipient rejects it.
pub(super) async fn notify(
    admin: &Admin,
    original: &StoredEntry,
    retraction: Stanza,
    has_arrived: bool,
) -> Result<Option<StanzaError>, Refusal> {
    let author = current_author(admin, original).await?;
    let sender = SendAs::RemovedAuthor {
        account: author.as_ref(),
        has_arrived,
    };
    let sent = outgoing::send(admin, retraction, sender).await;
    match sent.map_err(StanzaError::from) {
        Err(error) if error.type_ == ErrorType::Wait => Err(error.into()),
        sent => Ok(sent.err()),
    }
}

pub(super) fn retraction(
    archive: &Archive<'_>,
    message: &MessageHistory,
    reason: Option<&str>,
) -> Result<Stanza, Refusal> {
    let (admin, original) = (archive.admin, &message.original);
    // With a reused ID, clients would remove the later message.
    let target = message
        .client_id()
        .filter(|_| !message.is_id_reused)
        .unwrap_or_else(|| archive.stanza_id(original));
    let text = match reason {
        Some(reason) => format!("{FALLBACK_TEXT}: {reason}"),
        None => format!("{FALLBACK_TEXT}."),
    };
    let mut retraction = Stanza::message(Type::Chat)
        .with_id(&message_id::generate(admin))
        .with_from(original.sender.clone())
        .with_to(recipient_of(admin, original));
    retraction.payload = tombstone_payload(&original.stanza, false);
    (retraction.payload).retain(|child| matches!(child.ns, ns::MUC_USER | ns::OCCUPANT_ID));
    let retraction = retraction
        .with_child(&Element::new("retract", ns::RETRACTION).attr("id", target))
        .with_child(&Element::new("fallback", FALLBACK).attr("for", ns::RETRACTION))
        .with_child(&Element::new("body", ns::CLIENT).text(&text))
        .with_child(&Element::new("store", ns::HINTS));
    stanza::validated(&retraction, admin)
}

/// Replaces the versions that either party stores. Unlike a client's retraction, this needs neither a
/// unique `id`, nor an author that exists and is not blocked.
pub(super) async fn write_tombstones(
    admin: &Admin,
    copies: Vec<StoredEntry>,
    retraction: &Stanza,
) -> Result<(), Refusal> {
    let router = &admin.node.router;
    let mut versions = BTreeMap::<_, StoredEntry>::new();
    for copy in copies {
        let owners = copy.owners.clone();
        let known = &mut versions.entry(copy.entry.id).or_insert(copy).owners;
        known.extend(owners);
        known.sort_unstable();
        known.dedup();
    }
    let retracted = Element::new("retracted", ns::RETRACTION)
        .attr_opt("id", retraction.id.as_deref())
        .attr("stamp", format_utc(router.now()));
    let author = retraction.from.as_ref().map(xmpp_core::Jid::bare);
    if let Some(author) = author {
        let removal = Removal::new(author, &retracted, router);
        erase(&versions, &retracted, removal, router).await?;
    }
    Ok(())
}

/// Returns the local account that sent a message, unless it was deleted. A new account with its name
/// must not learn of the conversation.
async fn current_author(admin: &Admin, message: &StoredEntry) -> Result<Option<BareJid>, Refusal> {
    let (router, jid) = (&admin.node.router, message.sender.bare());
    let is_imported = router.stanza_ids().is_imported(message.saved.id);
    let account = router.store().account(&jid).await?;
    let is_author = account.is_some_and(|it| is_imported || it.created <= message.saved.time);
    Ok((is_author && router.is_served(jid.domain())).then_some(jid))
}
