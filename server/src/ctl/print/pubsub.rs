//! Text output for PubSub nodes and items.

use serde_json::Value;

pub fn line(listed: &Value) -> String {
    // These values are untrusted, so keep control characters away from the terminal.
    let text = |value: &Value| {
        value
            .as_str()
            .unwrap_or_default()
            .replace(char::is_control, " ")
    };
    if listed.get("id").is_some() {
        return ["id", "published", "publisher", "payload"]
            .map(|key| text(&listed[key]))
            .join("  ");
    }
    let counts = ["items", "subscribers", "bytes"].map(|key| format!("{key} {}", listed[key]));
    format!(
        "{}  {}, {}",
        text(&listed["node"]),
        text(&listed["config"]["access_model"]),
        counts.join(", ")
    )
}
