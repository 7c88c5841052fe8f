//! Text output for spam reports.

use serde_json::Value;

/// Formats a report. The reporter's text is quoted, so that it cannot forge further fields or
/// reports.
pub fn line(report: &Value) -> String {
    let field = |key: &str| report[key].as_str().unwrap_or_default();
    let mut line = format!(
        "{}  {} reported {}",
        field("time"),
        field("reporter"),
        field("jid")
    );
    for (key, label) in [
        ("reason", "reason"),
        ("text", "text"),
        ("stanzaIds", "stanza IDs"),
    ] {
        let value = &report[key];
        if value.as_str().is_some_and(|text| !text.is_empty()) || value.get(0).is_some() {
            line += &format!(", {label} {value}");
        }
    }
    line
}
