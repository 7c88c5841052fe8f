//! Writes a draft as TOML.

use std::collections::BTreeMap;
use std::path::Path;

use toml::Value;

use super::{Draft, Settings};
use crate::files::directory_of;
use crate::{Format, Note};

/// The order of the sections, as in the reference file.
const SECTIONS: &str = "general tls listen auth admin limits c2s s2s messages storage modules domain component webhook";
/// The keys that come first in their table.
const LEADING_KEYS: [&str; 6] = ["name", "hosts", "enabled", "ip", "port", "tls"];
const COMMENT_COLUMNS: usize = 110;

impl Draft {
    pub(super) fn render(&self, format: Format, file: &Path) -> String {
        let mut text = comment(
            "#",
            &format!("Converted from {format}'s {}.", file.display()),
        );
        let notes = Vec::from_iter(&self.notes);
        for section in notes.chunk_by(|one, other| one.consequence() == other.consequence()) {
            text += &format!("#\n# {}:\n", section[0].consequence().heading());
            text += &list(section, file);
        }
        text += &settings(&self.settings);
        if !self.commands.is_empty() {
            text += "\n# After the import, run these commands with: sed -n 's/^#[$] //p' meerkat.toml | sh\n";
            text.extend(
                self.commands
                    .iter()
                    .map(|command| format!("#$ {command}\n")),
            );
        }
        if !self.ignored.is_empty() {
            let keys: Vec<&str> = self.ignored.iter().map(String::as_str).collect();
            text += "\n";
            text += &comment(
                "#",
                &format!("These keys have no effect in Meerkat: {}", keys.join(", ")),
            );
        }
        text
    }
}

/// Writes one item for all keys with the same message. Paths are relative to the main `file`.
fn list(notes: &[&Note], file: &Path) -> String {
    let directory = directory_of(file);
    let mut items = BTreeMap::<_, (usize, Vec<String>)>::new();
    for (index, note) in notes.iter().enumerate() {
        let place = note.position.as_ref().map_or_else(String::new, |at| {
            let path = at.file.strip_prefix(&directory).unwrap_or(&at.file);
            format!("{}:{}: ", path.display(), at.line)
        });
        let (_, keys) = items
            .entry((note.label, &note.message))
            .or_insert((index, Vec::new()));
        keys.push(place + &note.key);
    }
    let mut items = Vec::from_iter(items);
    items.sort_by_key(|(_, (first, _))| *first);
    let lines = items.iter().map(|((label, message), (_, keys))| {
        comment(
            "# *",
            &format!("{}: {}{message}", keys.join(", "), label.prefix()),
        )
    });
    lines.collect()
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
