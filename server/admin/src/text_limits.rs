//! Limits the length of every text in a command's arguments, whichever front end it came through.
//! A handler may have a lower limit.

use meerkat_services::accounts::MAX_PASSWORD_BYTES;
use serde_json::Value;

use super::commands::stanza;
use super::{Admin, Code, Invocation, Refusal};

/// A text of this size fits into a stanza under the lowest `limits.stanza_bytes`.
const MAX_TEXT_BYTES: usize = 8 << 10;
/// The maximum size of a certificate chain or a private key.
pub const MAX_PEM_BYTES: usize = 128 << 10;

#[derive(Clone, Copy, PartialEq)]
enum TextLimit {
    Bytes(usize),
    /// The text is the content of a stanza, so `limits.stanza_bytes` applies.
    Stanza,
}

impl Admin {
    /// Fails if a text in the arguments is too long.
    pub(super) fn check_texts(&self, call: &Invocation) -> Result<(), Refusal> {
        // Only the control socket runs a command without a rule, such as the import of a file.
        if call.rule.is_none_or(|rule| !rule.limits_texts) {
            return Ok(());
        }
        self.check_value(
            &call.name,
            &call.arguments,
            TextLimit::Bytes(MAX_TEXT_BYTES),
        )
    }

    fn check_value(&self, name: &str, value: &Value, limit: TextLimit) -> Result<(), Refusal> {
        match value {
            Value::String(text) => self.check_text(name, text, limit),
            Value::Array(items) => items
                .iter()
                .try_for_each(|item| self.check_value(name, item, limit)),
            Value::Object(fields) => fields.iter().try_for_each(|(key, value)| {
                self.check_text(name, key, limit)?;
                self.check_value(key, value, limit.of_field(key))
            }),
            _ => Ok(()),
        }
    }

    fn check_text(&self, name: &str, text: &str, limit: TextLimit) -> Result<(), Refusal> {
        match limit {
            TextLimit::Stanza => stanza::check_size(text.as_bytes(), self),
            TextLimit::Bytes(max) if text.len() <= max => Ok(()),
            // For `Code::Limit`, some front ends report a full domain or a temporary error.
            TextLimit::Bytes(max) => {
                let why = format!("the argument {name:.64} is too long: the limit is {max} bytes");
                Err(Refusal::new(Code::BadRequest, why))
            }
        }
    }
}

impl TextLimit {
    /// Returns the limit for a field of an object that has this limit.
    fn of_field(self, key: &str) -> TextLimit {
        match key {
            _ if self == TextLimit::Stanza => self,
            "body" | "data" | "elementString" | "messageBody" | "stanza" | "status" | "subject"
            | "text" | "vcard" => TextLimit::Stanza,
            "certificate" | "key" => TextLimit::Bytes(MAX_PEM_BYTES),
            "password" | "newPassword" => TextLimit::Bytes(MAX_PASSWORD_BYTES),
            _ => self,
        }
    }
}
