//! Text output for rooms, occupants and affiliations.

use serde_json::Value;

use crate::admin::commands::muc::MucEntry;

pub fn line(MucEntry { jid, fields }: MucEntry) -> String {
    let word = |(name, value): (String, Value)| match value {
        Value::Bool(true) => Some(name),
        // Titles are untrusted, so keep control characters away from the terminal.
        Value::String(text) if !text.is_empty() => {
            Some(format!("{name} {}", text.replace(char::is_control, " ")))
        }
        _ => None,
    };
    format!(
        "{jid}  {}",
        fields
            .into_iter()
            .filter_map(word)
            .collect::<Vec<_>>()
            .join(", ")
    )
}
