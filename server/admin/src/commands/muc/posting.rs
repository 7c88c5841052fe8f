//! Sends a command's message to a MUC or MUC Light room, with an ID and the idempotency key.

use meerkat_modules::muc::author::Author;
use serde::{Deserialize, Serialize};
use xmpp_core::{Jid, Stanza, Type};

use super::target::Target;
use crate::commands::shared::content::ContentArgs;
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
    pub id: String,
    /// The message's ID in the room (XEP-0359), or in its sender's archive if it is private.
    #[serde(rename = "stanzaId", default, skip_serializing_if = "Option::is_none")]
    stanza_id: Option<String>,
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

impl Target<'_> {
    /// Sends a message with a new ID. Without a `to`, it is addressed to the room.
    pub async fn post(
        &self,
        poster: Poster,
        message: Stanza,
        outcome: &str,
    ) -> Result<RoomSendResult, Refusal> {
        let result = self.send_result(outcome);
        let sent = self.post_with_result(poster, message.with_id(&result.id), &result);
        let stanza_id = sent.await?;
        Ok(RoomSendResult {
            stanza_id,
            ..result
        })
    }

    /// Sends a message with this content to all occupants.
    pub async fn post_content(
        &self,
        poster: Poster,
        content: ContentArgs,
    ) -> Result<RoomSendResult, Refusal> {
        let (Poster::User(from) | Poster::Operator(from)) = &poster;
        let message = self.groupchat(from, content).await?;
        self.post(poster, message, "sent").await
    }

    /// Calls `Admin::expect_message` for a message to all occupants.
    pub fn expect_message(&self) {
        self.admin.expect_message(&self.jid.jid(), &self.jid.jid());
    }

    async fn groupchat(&self, from: &Jid, content: ContentArgs) -> Result<Stanza, Refusal> {
        let (message, room) = (Stanza::message(Type::Groupchat), self.jid.jid());
        content.add_to(message, self.admin, from, &room).await
    }

    /// Sends a message from the room's own JID.
    pub async fn post_system_message(
        &self,
        content: ContentArgs,
    ) -> Result<RoomSendResult, Refusal> {
        self.expect_message();
        // In MUC Light, an empty body marks a change of the members or the configuration.
        if content.has_empty_body() {
            return Err(Refusal::new(Code::BadRequest, "body must not be empty"));
        }
        let message = self.groupchat(&self.jid.jid(), content).await?;
        let message = message.with_child(&Author::room(&self.jid).into_element());
        self.post(Poster::Operator(self.jid.jid()), message, "sent")
            .await
    }

    /// Returns the result of a send, with a new ID for its message.
    pub fn send_result(&self, outcome: &str) -> RoomSendResult {
        RoomSendResult {
            jid: self.jid.to_string(),
            id: message_id::generate(self.admin),
            stanza_id: None,
            message: self.change(outcome).message,
        }
    }

    /// Sends a message, and returns its stanza ID. A retry of the command with its idempotency key
    /// returns `result`.
    pub async fn post_with_result(
        &self,
        poster: Poster,
        mut message: Stanza,
        result: &(impl Serialize + Sync),
    ) -> Result<Option<String>, Refusal> {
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
                return match outgoing::send_message(admin, message, sender).await {
                    Ok(stanza_id) => Ok(stanza_id),
                    Err(rejection) => Err(self.explain_request(rejection).await),
                };
            }
        };
        let message = message.with_from(from);
        match outgoing::send_message(admin, message.clone(), SendAs::Caller(key)).await {
            Ok(stanza_id) => Ok(stanza_id),
            Err(rejection) => Err(self.explain_rejection(&message, rejection).await),
        }
    }
}
