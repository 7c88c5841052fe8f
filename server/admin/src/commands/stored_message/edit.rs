//! `message edit`: sends a correction (XEP-0308) in the name of a message's author.

use meerkat_modules::muc::author::Author;
use meerkat_services::conversation::reference::{CORRECTION, is_retraction};
use meerkat_services::conversation::{Attachment, MessageContent};
use serde::{Deserialize, Serialize};
use xmpp_core::{ChildRef, Element, Stanza, ns};

use super::MessageAddress;
use super::archive::{Archive, MessageHistory, recipient_of};
use crate::commands::muc::posting::Poster;
use crate::commands::shared::message_id;
use crate::commands::shared::outgoing::SendAs;
use crate::commands::shared::text::display_fields;
use crate::commands::stanza;
use crate::commands::stanza::submission::{self, Submitted};
use crate::{Admin, Code, Refusal};

/// The result of `edit`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct EditedMessage {
    /// The stanza ID of the original.
    stanza_id: String,
    /// The `id` of the correction that was sent.
    id: String,
    message: String,
}

display_fields!(EditedMessage: message);

pub(super) async fn edit(
    admin: &Admin,
    address: MessageAddress,
    body: String,
) -> Result<EditedMessage, Refusal> {
    if body.is_empty() {
        let why = "body must not be empty; use `message remove` to remove a message";
        return Err(Refusal::new(Code::BadRequest, why));
    }
    let archive = Archive::open(admin, &address.archive).await?;
    let message = archive.find(&address).await?;
    let original = &message.original;
    admin.check_may_act_for(&original.sender.bare())?;
    let result = EditedMessage {
        stanza_id: archive.stanza_id(original),
        id: message_id::generate(admin),
        message: format!("The message {} was edited", address.id),
    };
    let mut correction = correction(&message, &body)?.with_id(&result.id);
    if let Some((room, author)) = archive.room().zip(Author::of(&original.stanza)) {
        let poster = Poster::Operator(original.sender.clone());
        let correction = correction.with_child(&author.into_element());
        room.post_with_result(poster, correction, &result).await?;
        return Ok(result);
    }
    if !admin.node.router.is_served(original.sender.domain()) {
        let why = format!(
            "the author {} is not an account of this server",
            original.sender
        );
        return Err(Refusal::new(Code::NotAllowed, why));
    }
    let to = recipient_of(admin, original);
    stanza::check_recipient(admin, &original.sender, &to).await?;
    correction.to = Some(to);
    let correction = stanza::validated(&correction, admin)?;
    let key = admin.key_for(&correction, &result).await?;
    match submission::submit_as(admin, &correction, SendAs::EditedAuthor(key)).await? {
        Submitted::Rejected(error) | Submitted::OutOfReach(error) => Err(error.into()),
        Submitted::Sent(_) => Ok(result),
    }
}

/// A correction replaces the whole payload (XEP-0308 section 4), so it repeats attachments and the
/// app's own elements.
fn correction(message: &MessageHistory, body: &str) -> Result<Stanza, Refusal> {
    let mut stanza = message.latest().stanza.clone();
    let old = MessageContent::of(&stanza);
    let is_empty = old.body.is_none() && old.attachments.is_empty() && old.data.is_none();
    let is_encrypted =
        |child: ChildRef| matches!(child.name, "encrypted" | "encryption" | "openpgp");
    let obstacle = match message.client_id() {
        _ if message.is_removed() => "was removed",
        _ if stanza.payload.children().any(is_encrypted) => "is encrypted",
        _ if is_empty || is_retraction(&stanza) => "has no text",
        _ if message.is_id_reused => {
            "has an `id` that its author has since given to another message"
        }
        None => "has no `id` to which a correction could refer",
        Some(id) => {
            stanza.payload.retain(is_repeated);
            // The form of attachments depends on the text, so they are written again.
            stanza
                .payload
                .retain(|child| Attachment::in_child(child).is_none());
            let new = MessageContent {
                body: Some(body.to_owned()),
                attachments: old.attachments,
                ..MessageContent::default()
            };
            let replace = Element::new("replace", CORRECTION).attr("id", id);
            return Ok(new.add_to(stanza).with_child(&replace));
        }
    };
    let why = format!("the message cannot be edited, because it {obstacle}");
    Err(Refusal::new(Code::BadRequest, why))
}

/// Returns false for an element that repeats the old text, points into it, or describes the old
/// stanza's delivery.
fn is_repeated(child: &ChildRef) -> bool {
    let depends_on_text = matches!(
        child.name,
        "body" | "html" | "markup" | "fallback" | "reference"
    ) && ["jabber:", "urn:xmpp:", "http://jabber.org/"]
        .iter()
        .any(|it| child.ns.starts_with(it));
    !depends_on_text
        && !matches!(
            child.ns,
            CORRECTION
                | ns::STANZA_ID
                | ns::DELAY
                | ns::RECEIPTS
                | ns::CHAT_STATES
                | ns::CHAT_MARKERS
        )
}
