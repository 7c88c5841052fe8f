//! `/messages` and `/stanzas`.

use axum::http::StatusCode;
use meerkat_admin::{Code, Refusal};
use serde_json::{Value, json};
use xmpp_core::date::{format_utc, parse_utc};

use super::call::{Answer, Call, Reply, number};
use super::error::ApiError;
use crate::foreign::string;

const DEFAULT_LIMIT: u64 = 100;

pub async fn list(call: &Call) -> Answer {
    let owner = call
        .optional_segment("owner")
        .ok_or(ApiError::UnknownPath)?;
    let parameter = |name: &str| {
        let text = call.arguments.get(name).map(string);
        text.map(|text| number(name, text)).transpose()
    };
    let arguments = json!({
        "caller": owner,
        "with": call.optional_segment("with"),
        "limit": parameter("limit")?.unwrap_or(DEFAULT_LIMIT).min(u32::MAX.into()),
        "before": parameter("before")?.map(|seconds| format_utc(seconds.saturating_mul(1000))),
    });
    let found = call.commands.run("stanza/getLastMessages", arguments).await;
    let found = found.map_err(error)?;
    let messages = found["stanzas"].as_array().into_iter().flatten();
    Ok(Reply::Json(messages.map(entry).collect()))
}

pub async fn send(call: &Call) -> Answer {
    let arguments = json!({
        "from": call.text("caller")?,
        "to": call.text("to")?,
        "body": call.text("body")?,
        "bounce": true,
    });
    let sent = call.perform("stanza/sendMessage", arguments).await;
    sent.map_err(error)
}

pub async fn send_stanza(call: &Call) -> Answer {
    let arguments = json!({ "stanza": call.text("stanza")?, "bounce": true });
    let sent = call.perform("stanza/sendStanza", arguments).await;
    sent.map_err(error)
}

fn entry(message: &Value) -> Value {
    let millis = parse_utc(string(&message["timestamp"])).unwrap_or_default();
    json!({
        "sender": message["sender"],
        "timestamp": (millis + 500) / 1000,
        "message_id": message["id"],
        // MongooseIM returns Erlang's word for a missing value.
        "body": message["body"].as_str().unwrap_or("undefined"),
    })
}

fn error(refusal: Refusal) -> ApiError {
    let invalid = [Code::NotFound, Code::NotServed, Code::Limit];
    ApiError::with_status(refusal, &invalid, StatusCode::BAD_REQUEST)
}
