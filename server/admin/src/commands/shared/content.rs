//! The arguments with which the send commands take a message's content.

use meerkat_services::conversation::content::ContentError;
use meerkat_services::conversation::{Attachment, Mention, MessageContent};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use xmpp_core::{Jid, Stanza};

use super::json_arg::Json;
use crate::commands::stored_message::Conversation;
use crate::{Admin, Code, Refusal};

/// The content of a new message.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub struct ContentArgs {
    /// The message body; optional with attachments or data
    #[arg(long, required_unless_present_any = ["attachments", "data"])]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    body: Option<String>,
    /// At most 16 files, such as [{"url":"https://example.com/a.png","mediaType":"image/png"}]
    #[arg(long, value_name = "JSON")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    attachments: Option<Json<Vec<NewAttachment>>>,
    /// The stanza ID or the `id` of the message in this conversation that this one answers
    #[arg(long, value_name = "ID")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    reply_to: Option<String>,
    /// At most 16 mentioned users, such as [{"jid":"juliet@example.com","begin":0,"end":6}]
    #[arg(long, value_name = "JSON")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    mentions: Option<Json<Vec<NewMention>>>,
    /// An object of at most 32 KiB for your own apps, such as {"orderId":42}
    #[arg(long, value_name = "JSON")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    data: Option<Json<Map<String, Value>>>,
}

// A misspelled field is an error in an argument, whereas a result may gain fields.

/// A file that a new message links to.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
struct NewAttachment {
    #[serde(flatten)]
    fields: Attachment,
}

/// A user whom a new message mentions.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
struct NewMention {
    #[serde(flatten)]
    fields: Mention,
}

impl ContentArgs {
    pub fn has_empty_body(&self) -> bool {
        self.body.as_deref() == Some("")
    }

    /// Checks the content, and adds it to a message that `from` is about to send to `to`.
    pub async fn add_to(
        self,
        message: Stanza,
        admin: &Admin,
        from: &Jid,
        to: &Jid,
    ) -> Result<Stanza, Refusal> {
        let attachments = self.attachments.into_iter().flat_map(|all| all.0);
        let mentions = self.mentions.into_iter().flat_map(|all| all.0);
        let mut content = MessageContent {
            body: self.body,
            attachments: attachments.map(|new| new.fields).collect(),
            mentions: mentions.map(|new| new.fields).collect(),
            data: self.data.map(|data| Value::Object(data.0)),
            ..MessageContent::default()
        };
        content.check()?;
        if let Some(id) = self.reply_to {
            let conversation = Conversation::new(admin, from, to);
            // The box keeps the search out of the future of a plain message.
            let target = Box::pin(conversation.find_target(admin, id)).await?;
            content.reply_to = Some(target.reference);
        }
        Ok(content.add_to(message))
    }
}

impl From<ContentError> for Refusal {
    fn from(error: ContentError) -> Refusal {
        let code = match error {
            ContentError::TooMany { .. }
            | ContentError::TooManyReactions
            | ContentError::Label(..)
            | ContentError::DataSize
            | ContentError::DataDepth => Code::Limit,
            _ => Code::BadRequest,
        };
        Refusal::new(code, error.to_string())
    }
}
