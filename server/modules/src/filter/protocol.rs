//! The bodies of requests to the filter service and of its responses, in both formats.

use meerkat_config::FilterFormat;
use serde_json::{Value, json};
use xmpp_core::{Jid, Stanza, ns};

use super::content::{MessageText, Replacement};

/// The maximum length of the reason that a sender gets for a rejection.
const REASON_CHARACTERS: usize = 1_024;

/// The operation that MongooseIM's `mod_external_filter` calls.
const VERIFY_MESSAGE: &str = "mutation verifyMessage($body: String!, $rawData: String!, \
    $externalId: ID!, $recipient: String!, $sender: String!) { verifyMessage(body: $body, \
    rawData: $rawData, externalId: $externalId, recipient: $recipient, sender: $sender) \
    { action } }";

pub enum Decision {
    Allow,
    /// With the reason for the sender, if the service gave one.
    Reject(Option<String>),
    Replace(Replacement),
}

#[derive(Debug, thiserror::Error)]
pub enum ResponseError {
    #[error("the response is not JSON (line {line}, column {column})")]
    Syntax { line: usize, column: usize },
    #[error("`action` in the response is not \"allow\", \"reject\" or \"replace\"")]
    Action,
    #[error("`data.verifyMessage.action` in the response is not \"ALLOW\" or \"BLOCK\"")]
    GraphqlAction,
}

pub fn content_type(format: FilterFormat) -> &'static str {
    match format {
        FilterFormat::Meerkat => "application/json",
        // This is the media type of a response, but MongooseIM's requests have it.
        FilterFormat::Mongooseim => "application/graphql-response+json",
    }
}

pub fn request(format: FilterFormat, message: &Stanza, text: &MessageText) -> String {
    let from = message.from.as_ref().map_or("", Jid::as_str);
    let to = match &message.to {
        Some(to) => to.as_str(),
        // RFC 6120 section 10.3.1: the message is for the sender's own account.
        None => message.from.as_ref().map_or("", Jid::bare_str),
    };
    let body = text.body.as_deref().unwrap_or_default();
    let mut xml = Vec::new();
    message.write_in(ns::CLIENT, &mut xml);
    let xml = String::from_utf8_lossy(&xml);
    let request = match format {
        FilterFormat::Meerkat => json!({
            "from": from,
            "to": to,
            "type": message.type_.as_str().unwrap_or("normal"),
            "message_id": message.id.as_deref(),
            "body": body,
            "subject": text.subject,
            "stanza": xml,
        }),
        FilterFormat::Mongooseim => json!({
            "query": VERIFY_MESSAGE,
            "variables": {
                "body": body,
                "rawData": xml,
                // MongooseIM sends the archive ID, a positive 64-bit integer. Here a message has
                // none until it is saved.
                "externalId": rand::random_range(1..=i64::MAX).to_string(),
                "recipient": to,
                "sender": from,
            },
        }),
    };
    request.to_string()
}

/// Parses a response. Only the action must be well-formed: an error in another field would make
/// `on_failure` apply, which may deliver a message that the service objects to.
pub fn decision(format: FilterFormat, response: &[u8]) -> Result<Decision, ResponseError> {
    let response: Value =
        serde_json::from_slice(response).map_err(|error| ResponseError::Syntax {
            line: error.line(),
            column: error.column(),
        })?;
    let text = |field: &str| response[field].as_str();
    match format {
        FilterFormat::Meerkat => match text("action") {
            Some("allow") => Ok(Decision::Allow),
            Some("reject") => Ok(Decision::Reject(
                text("text")
                    .filter(|reason| !reason.is_empty())
                    .map(|reason| reason.chars().take(REASON_CHARACTERS).collect()),
            )),
            Some("replace") => Ok(Decision::Replace(Replacement {
                body: text("body").map(str::to_owned),
                subject: text("subject").map(str::to_owned),
            })),
            _ => Err(ResponseError::Action),
        },
        FilterFormat::Mongooseim => match response["data"]["verifyMessage"]["action"].as_str() {
            Some("ALLOW") => Ok(Decision::Allow),
            Some("BLOCK") => Ok(Decision::Reject(None)),
            _ => Err(ResponseError::GraphqlAction),
        },
    }
}
