//! Rooms, occupants and affiliations for a person.

use serde_json::Value;

use crate::admin::commands::muc::Listed;

pub fn line(Listed { jid, fields }: Listed) -> String {
    let word = |(name, value): (String, Value)| match value {
        Value::Bool(true) => Some(name),
        // A title is anybody's text, and this is a terminal.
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
