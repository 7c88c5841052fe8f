//! Devices and invitations for a person.

use serde_json::Value;

use super::text;

/// Its id, and then what is set of the rest.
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
    // Clients choose the names of their devices, which must not pass for further lines.
    format!(
        "{}  {}",
        text(&listed["id"]),
        facts.collect::<Vec<_>>().join(", ")
    )
    .replace('\n', " ")
}
