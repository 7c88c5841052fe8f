//! Sends a command's message to a MUC or MUC Light room, with an ID and the idempotency key.

use meerkat_modules::muc::author::Author;
use meerkat_storage::Capability;
use serde::{Deserialize, Serialize};
use xmpp_core::{Element, Jid, Stanza, Type, ns};

use super::target::Target;
use crate::commands::shared::message_id;
use crate::commands::shared::outgoing::{self, SendAs};
use crate::commands::shared::text::display_fields;
use crate::commands::stanza;
use crate::{Code, Refusal};

/// The result of a command that sends a message to or through a room.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct RoomSendResult {
    /// The room.
    jid: String,
    /// The message's `id`.
    #[serde(default)]
    pub id: String,
    message: String,
}

display_fields!(RoomSendResult: message);

/// The sender of a message to a room.
pub enum Poster {
    /// A user, whose rights the room checks.
    User(Jid),
    /// The operator, with owner privileges.
    Operator(Jid),
}

/// Returns a message to all occupants.
pub fn groupchat(body: &str) -> Stanza {
    Stanza::message(Type::Groupchat).with_child(&Element::new("body", ns::CLIENT).text(body))
}

impl Target<'_> {
    /// Sends a message with a new ID. Without a `to`, it is addressed to the room.
    pub async fn post(
        &self,
        poster: Poster,
        message: Stanza,
        outcome: &str,
    ) -> Result<RoomSendResult, Refusal> {
        let result = self.send_result(outcome);
        self.post_with_result(poster, message.with_id(&result.id), &result)
            .await?;
        Ok(result)
    }

    /// Sends a message from the room's own JID.
    pub async fn post_system_message(&self, body: &str) -> Result<RoomSendResult, Refusal> {
        // In MUC Light, an empty body marks a change of the members or the configuration.
        if body.is_empty() {
            return Err(Refusal::new(Code::BadRequest, "body must not be empty"));
        }
        let message = self.signed(groupchat(body), Author::room(&self.jid))?;
        self.post(Poster::Operator(self.jid.jid()), message, "sent")
            .await
    }

    /// Makes the room publish an operator's message under the name of `author`.
    pub fn signed(&self, message: Stanza, author: Author) -> Result<Stanza, Refusal> {
        let router = &self.admin.node.router;
        if !router.capabilities().has(Capability::RoomAuthors) {
            return Err(Capability::RoomAuthors.unavailable().into());
        }
        Ok(message.with_child(&author.into_element()))
    }

    /// Returns the result of a send, with a new ID for its message.
    pub fn send_result(&self, outcome: &str) -> RoomSendResult {
        RoomSendResult {
            jid: self.jid.to_string(),
            id: message_id::generate(self.admin),
            message: self.change(outcome).message,
        }
    }

    /// Sends a message. A retry of the command with its idempotency key returns `result`.
    pub async fn post_with_result(
        &self,
        poster: Poster,
        mut message: Stanza,
        result: &(impl Serialize + Sync),
    ) -> Result<(), Refusal> {
        let admin = self.admin;
        message.to.get_or_insert_with(|| self.jid.jid());
        let message = stanza::validated(&message, admin)?;
        let key = admin.key_for(&message, result).await?;
        let from = match (poster, &admin.user) {
            (Poster::User(from), _) => from,
            (Poster::Operator(_), Some(user)) => {
                (self.session_of(user).await?).unwrap_or_else(|| user.jid())
            }
            (Poster::Operator(from), None) => {
                let sender = SendAs::RoomOwner(&self.jid, &from, key);
                return match outgoing::send(admin, message, sender).await {
                    Ok(()) => Ok(()),
                    Err(rejection) => Err(self.explain(rejection.into()).await),
                };
            }
        };
        match outgoing::send(admin, message.with_from(from), SendAs::Caller(key)).await {
            Ok(()) => Ok(()),
            Err(rejection) => Err(self.explain_to_user(rejection.into()).await),
        }
    }
}
