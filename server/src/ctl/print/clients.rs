//! Text output for devices and invitations.

use serde_json::Value;

use super::text;

/// Formats an entry as its id, followed by the other fields that are set.
pub fn line(listed: &Value) -> String {
    let facts = listed
        .as_object()
        .into_iter()
        .flatten()
        .filter_map(|(key, value)| match value {
            Value::Bool(is_set) => is_set.then(|| key.clone()),
            _ => (key != "id" && !value.is_null() && value != "")
                .then(|| format!("{key} {}", text(value))),
        });
    // Clients choose their device names, which must not be able to forge further lines.
    format!(
        "{}  {}",
        text(&listed["id"]),
        facts.collect::<Vec<_>>().join(", ")
    )
    .replace('\n', " ")
}
