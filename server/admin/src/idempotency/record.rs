//! The stored value of a key, as JSON.

use meerkat_base::time::Millis;
use meerkat_storage::records::encode;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The size of the largest result that is stored.
pub const MAX_RESULT_BYTES: usize = 1 << 20;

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

impl<R: Serialize> Progress<R> {
    pub fn is_too_large(&self) -> bool {
        encode(self).len() > MAX_RESULT_BYTES
    }
}
