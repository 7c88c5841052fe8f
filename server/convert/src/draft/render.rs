//! Writes a draft as TOML.

use std::path::Path;

use toml::Value;

use super::{Draft, Settings};
use crate::Format;

/// The order of the sections, as in the reference file.
const SECTIONS: &str =
    "general tls listen auth admin limits c2s s2s storage modules domain component webhook";
/// The keys that come first in their table.
const LEADING_KEYS: [&str; 6] = ["name", "hosts", "enabled", "ip", "port", "tls"];
const COMMENT_COLUMNS: usize = 110;

impl Draft {
    pub(super) fn render(&self, format: Format, file: &Path) -> String {
        let mut text = comment(
            "#",
            &format!("Converted from {format}'s {}.", file.display()),
        );
        if !self.notes.is_empty() {
            text += "#\n# Review these differences:\n";
            text.extend(
                self.notes
                    .iter()
                    .map(|note| comment("# *", &note.to_string())),
            );
        }
        text += &settings(&self.settings);
        if !self.ignored.is_empty() {
            let keys: Vec<&str> = self.ignored.iter().map(String::as_str).collect();
            text += "\n";
            text += &comment(
                "#",
                &format!("These keys have no meaning in Meerkat: {}", keys.join(", ")),
            );
        }
        text
    }
}

pub(super) fn settings(settings: &Settings) -> String {
    let mut sorted: Vec<_> = settings.iter().collect();
    sorted.sort_by_key(|&(key, value)| {
        let (section, name) = split(key);
        let top = SECTIONS
            .split(' ')
            .position(|top| key.split('.').next() == Some(top));
        (top, section, tables(value).is_some(), rank(name))
    });
    let mut text = String::new();
    let mut open_section = "";
    for (key, value) in sorted {
        if let Some(entries) = tables(value) {
            for entry in entries.iter().filter_map(Value::as_table) {
                let mut fields: Vec<_> = entry.iter().collect();
                fields.sort_by_key(|(name, _)| rank(name));
                text += &format!("\n[[{key}]]\n");
                text.extend(
                    fields
                        .iter()
                        .map(|(name, value)| format!("{name} = {value}\n")),
                );
            }
            continue;
        }
        let (section, name) = split(key);
        if section != open_section {
            text += &format!("\n[{section}]\n");
            open_section = section;
        }
        text += &format!("{name} = {value}\n");
    }
    text
}

fn split(key: &str) -> (&str, &str) {
    key.rsplit_once('.').unwrap_or(("", key))
}

fn rank(name: &str) -> usize {
    LEADING_KEYS
        .iter()
        .position(|key| *key == name)
        .unwrap_or(usize::MAX)
}

fn tables(value: &Value) -> Option<&Vec<Value>> {
    value
        .as_array()
        .filter(|list| list.first().is_some_and(Value::is_table))
}

/// Wraps a comment. Control characters are removed, so that a source key cannot end it.
fn comment(marker: &str, text: &str) -> String {
    let mut lines = marker.to_owned();
    let mut column = marker.len();
    for word in text.replace(char::is_control, " ").split_whitespace() {
        if column > marker.len() && column + word.len() >= COMMENT_COLUMNS {
            lines += &format!("\n{:1$}", "#", marker.len());
            column = marker.len();
        }
        lines.extend([" ", word]);
        column += 1 + word.len();
    }
    lines + "\n"
}
