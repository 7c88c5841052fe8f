//! The stored value of a key, as JSON.

use meerkat_base::time::Millis;
use meerkat_storage::records::encode;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The size of the largest result that is stored.
pub const MAX_RESULT_BYTES: usize = 1 << 20;
/// The fields of results that may grant access. `answer` is the response to any IQ.
const SECRET_FIELDS: [&str; 9] = [
    "answer", "headers", "page", "password", "putUrl", "qr", "token", "uri", "url",
];
const WITHOUT_SECRETS: &str = "Already done with this idempotency key; secrets are shown only once";

#[derive(Serialize, Deserialize)]
pub struct KeyRecord<R = Value> {
    /// The fingerprint of the command and its arguments.
    pub request: u64,
    /// A random number that identifies the attempt which wrote the record.
    pub attempt: u64,
    pub progress: Progress<R>,
}

/// The state of the command that has a key.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Progress<R = Value> {
    Claimed(Claim),
    Result(R),
    Items(Vec<Value>),
    /// The command has succeeded, with a result above [`MAX_RESULT_BYTES`].
    TooLarge,
}

/// The right to run a command.
#[derive(Clone, Serialize, Deserialize)]
pub struct Claim {
    /// The start of the first attempt.
    pub since: Millis,
    /// The time at which the claim lapses unless it is renewed.
    pub until: Millis,
    /// See `Admin::generated_name`.
    pub name: String,
}

impl Progress {
    /// Returns the part of a result that may be stored.
    pub fn into_stored(mut self) -> Progress {
        if encode(&self).len() > MAX_RESULT_BYTES {
            return Progress::TooLarge;
        }
        match &mut self {
            Progress::Result(result) => remove_secrets(result),
            Progress::Items(items) => items.iter_mut().for_each(remove_secrets),
            Progress::Claimed(_) | Progress::TooLarge => {}
        }
        self
    }
}

/// Empties the secret fields, which keeps the result valid for its schema.
fn remove_secrets(result: &mut Value) {
    let mut had_secret = false;
    for (name, value) in result.as_object_mut().into_iter().flatten() {
        if SECRET_FIELDS.contains(&name.as_str()) {
            had_secret |= clear(value);
        } else {
            remove_secrets(value);
        }
    }
    // The text for an operator repeats links.
    if had_secret && let Some(message) = result.get_mut("message") {
        *message = WITHOUT_SECRETS.into();
    }
}

/// Returns whether the value had any text.
fn clear(value: &mut Value) -> bool {
    match value {
        Value::String(text) => !std::mem::take(text).is_empty(),
        Value::Array(items) => !std::mem::take(items).is_empty(),
        Value::Object(fields) => !std::mem::take(fields).is_empty(),
        Value::Null | Value::Bool(_) | Value::Number(_) => false,
    }
}
