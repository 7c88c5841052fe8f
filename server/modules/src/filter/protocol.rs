//! The bodies of requests to the filter service and of its responses, in both formats.

use std::time::Duration;

use meerkat_config::{FilterCheck, FilterFormat};
use serde_json::{Value, json};
use xmpp_core::{BareJid, Jid, Kind, Stanza, ns};

use super::CheckedAction;
use super::content::{MessageText, Replacement};

/// The maximum length of the reason that a sender gets for a rejection.
const REASON_CHARACTERS: usize = 1_024;
/// A larger `cache_seconds` is reduced to this.
const MAX_CACHE_SECONDS: f64 = 3_600.0;

/// The operation that MongooseIM's `mod_external_filter` calls.
const VERIFY_MESSAGE: &str = "mutation verifyMessage($body: String!, $rawData: String!, \
    $externalId: ID!, $recipient: String!, $sender: String!) { verifyMessage(body: $body, \
    rawData: $rawData, externalId: $externalId, recipient: $recipient, sender: $sender) \
    { action } }";

pub struct Response {
    pub decision: Decision,
    /// The time for which the decision on a join may be reused.
    pub cache_for: Option<Duration>,
}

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

/// `carrier` is the kind of the actual stanza, if `message` only stands for its embedded texts.
pub fn message_request(
    check: FilterCheck,
    format: FilterFormat,
    message: &Stanza,
    text: &MessageText,
    carrier: Option<Kind>,
) -> String {
    let from = message.from.as_ref().map_or("", Jid::as_str);
    let to = match &message.to {
        Some(to) => to.as_str(),
        // RFC 6120 section 10.3.1: the message is for the sender's own account.
        None => message.from.as_ref().map_or("", Jid::bare_str),
    };
    let body = text.body.as_deref().unwrap_or_default();
    let xml = xml_of(message);
    let mut request = match format {
        FilterFormat::Meerkat => json!({
            "check": check.as_str(),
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
    if let Some(kind) = carrier {
        request["carrier"] = kind.as_str().into();
    }
    request.to_string()
}

pub fn action_request(action: &CheckedAction) -> String {
    let mut request = match action {
        // RFC 6121 section 3.1.2: subscriptions are between bare JIDs, whatever the stanza names.
        CheckedAction::Subscription(presence) => json!({
            "from": presence.from.as_ref().map(Jid::bare_str),
            "to": presence.to.as_ref().map(Jid::bare_str),
            "stanza": xml_of(presence),
        }),
        CheckedAction::RoomCreate(added) | CheckedAction::RoomInvite(added) => json!({
            "from": added.from.as_str(),
            "room": added.room.as_str(),
            "members": added.members.iter().map(BareJid::as_str).collect::<Vec<_>>(),
        }),
        CheckedAction::RoomJoin(join) => json!({
            "from": join.from.as_str(),
            "room": join.room.as_str(),
            "nick": join.nick,
            "password": join.password,
        }),
        CheckedAction::Register {
            account,
            address,
            inviter,
        } => json!({
            "account": account.as_str(),
            "address": address.to_canonical(),
            "inviter": inviter.map(BareJid::as_str),
        }),
    };
    request["check"] = action.check().as_str().into();
    request.to_string()
}

fn xml_of(stanza: &Stanza) -> String {
    let mut xml = Vec::new();
    stanza.write_in(ns::CLIENT, &mut xml);
    String::from_utf8_lossy(&xml).into_owned()
}

/// Parses a response. Only the action must be well-formed: an error in another field would make
/// `on_failure` apply, which may deliver a message that the service objects to.
pub fn response(format: FilterFormat, response: &[u8]) -> Result<Response, ResponseError> {
    let response: Value =
        serde_json::from_slice(response).map_err(|error| ResponseError::Syntax {
            line: error.line(),
            column: error.column(),
        })?;
    let seconds = response["cache_seconds"].as_f64().filter(|it| *it > 0.0);
    Ok(Response {
        decision: decision(format, &response)?,
        cache_for: seconds.map(|it| Duration::from_secs_f64(it.min(MAX_CACHE_SECONDS))),
    })
}

fn decision(format: FilterFormat, response: &Value) -> Result<Decision, ResponseError> {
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
