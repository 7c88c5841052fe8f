//! Converts the source tree to a `Config`. Errors are collected and do not stop the conversion.

use std::borrow::Cow;

use crate::Config;
use crate::error::{ConfigError, ConfigErrorKind};
use crate::removed::RemovedKey;
use crate::schema::{Key, Section, Setting, SettingView};
use crate::source::{Content, Node, parse_value};
use crate::suggestions::{nearest_key, nearest_word};
use crate::values::Tables;

pub(crate) struct ConfigReader {
    pub problems: Vec<ConfigError>,
    pub removed_keys: Vec<(&'static str, bool)>,
    /// The full paths of all known keys.
    known: Vec<String>,
}

impl ConfigReader {
    pub fn new(problems: Vec<ConfigError>) -> ConfigReader {
        let mut known = Vec::new();
        collect_keys(&Config::default(), "", &mut known);
        ConfigReader {
            problems,
            removed_keys: Vec::new(),
            known,
        }
    }

    pub fn report(&mut self, node: &Node, path: &str, fault: ConfigErrorKind) {
        self.problems.push(ConfigError {
            origin: node.origin.clone(),
            key: path.to_owned(),
            kind: fault,
        });
    }

    pub fn wrong_type(&mut self, node: &Node, path: &str, wanted: impl Into<String>) {
        let wanted = wanted.into();
        self.report(
            node,
            path,
            ConfigErrorKind::WrongType {
                wanted,
                found: node.kind(),
            },
        );
    }

    pub fn boolean(&mut self, node: &Node, path: &str) -> Option<bool> {
        match &node.content {
            Content::Boolean(value) => return Some(*value),
            Content::Text(text) if text == "true" => return Some(true),
            Content::Text(text) if text == "false" => return Some(false),
            _ => self.wrong_type(node, path, "true or false"),
        }
        None
    }

    /// Reads a string that must be one of `words`.
    pub fn word(
        &mut self,
        node: &Node,
        path: &str,
        words: &[&'static str],
    ) -> Option<&'static str> {
        let (Content::String(text) | Content::Text(text)) = &node.content else {
            self.wrong_type(node, path, format!("one of \"{}\"", words.join("\", \"")));
            return None;
        };
        let found = words.iter().find(|word| *word == text).copied();
        if found.is_none() {
            let nearest = nearest_word(text, words.iter().copied()).unwrap_or_default();
            self.report(
                node,
                path,
                ConfigErrorKind::UnknownWord {
                    found: text.clone(),
                    words: words.to_vec(),
                    nearest,
                },
            );
        }
        found
    }

    /// Reads a table, and reports its unknown keys.
    pub fn section(&mut self, section: &mut dyn Section, node: &Node, path: &str) {
        let node = &expanded(node);
        let Content::Table(table) = &node.content else {
            self.wrong_type(node, path, "a table");
            return;
        };
        let keys = section.keys();
        for (name, value) in table {
            let path = join(path, name);
            match keys.iter().position(|key| key.name == name) {
                Some(index) => section.settings_mut()[index].read(value, &keys[index], &path, self),
                None => self.unknown(value, &path),
            }
        }
    }

    fn unknown(&mut self, node: &Node, path: &str) {
        if let Some(key) = RemovedKey::find(path) {
            if let Some(value) = self.boolean(node, path) {
                self.removed_keys.push((key.path, value));
                if let Err(error) = key.check(value) {
                    self.report(node, path, error);
                }
            }
            return;
        }
        let kind = match nearest_key(&without_indices(path), &self.known) {
            Some(nearest) => ConfigErrorKind::MisspelledKey {
                nearest: nearest.to_owned(),
            },
            None => ConfigErrorKind::UnknownKey,
        };
        self.report(node, path, kind);
    }

    /// Reads a new entry of a list of tables, and reports missing required keys.
    fn entry(&mut self, section: &mut dyn Section, node: &Node, path: &str) {
        let node = &expanded(node);
        self.section(section, node, path);
        let Content::Table(table) = &node.content else {
            return;
        };
        let missing: Vec<_> = section
            .keys()
            .iter()
            .filter(|key| key.required && !table.contains_key(key.name))
            .collect();
        for key in missing {
            self.report(node, &join(path, key.name), ConfigErrorKind::Missing);
        }
    }
}

impl<T: Section + Setting + Default + 'static> Setting for Tables<T> {
    fn read(&mut self, node: &Node, _: &Key, path: &str, reader: &mut ConfigReader) {
        let node = &expanded(node);
        match &node.content {
            Content::Array(entries) => {
                self.0.clear();
                for (index, node) in entries.iter().enumerate() {
                    self.0.push(T::default());
                    reader.entry(&mut self.0[index], node, &format!("{path}[{index}]"));
                }
            }
            Content::Entries(entries) => {
                for (index, node) in entries {
                    let path = format!("{path}[{index}]");
                    let count = self.0.len();
                    if let Some(entry) = self.0.get_mut(*index) {
                        reader.section(entry, node, &path);
                    } else if *index == count {
                        self.0.push(T::default());
                        reader.entry(&mut self.0[count], node, &path);
                    } else {
                        reader.report(node, &path, ConfigErrorKind::NoSuchEntry { entries: count });
                    }
                }
            }
            _ => reader.wrong_type(node, path, "a list of tables"),
        }
    }

    fn view(&self) -> SettingView<'_> {
        let entries = self.0.iter().map(|entry| entry as &dyn Section).collect();
        SettingView::Sections {
            entries,
            blank: Box::new(T::default()),
        }
    }
}

/// Parses a table or list that an environment variable contains as TOML. Returns any other node
/// unchanged.
pub(crate) fn expanded(node: &Node) -> Cow<'_, Node> {
    let parsed = match &node.content {
        Content::Text(text) => parse_value(text, &node.origin),
        _ => None,
    };
    parsed.map_or(Cow::Borrowed(node), Cow::Owned)
}

/// Whether the file or the environment sets the key at this path.
pub(crate) fn is_set(node: &Node, path: &[&str]) -> bool {
    let Some((name, rest)) = path.split_first() else {
        return true;
    };
    let node = expanded(node);
    let index = name.parse::<usize>().ok();
    let inner = match &node.content {
        Content::Table(table) => table.get(*name),
        Content::Array(entries) => index.and_then(|index| entries.get(index)),
        Content::Entries(entries) => index.and_then(|index| entries.get(&index)),
        _ => None,
    };
    inner.is_some_and(|node| is_set(node, rest))
}

/// Collects the paths of all keys and sections, without indices.
fn collect_keys(section: &dyn Section, path: &str, known: &mut Vec<String>) {
    for (key, setting) in section.keys().iter().zip(section.settings()) {
        let path = join(path, key.name);
        match setting.view() {
            SettingView::Value(_) => {}
            SettingView::Section(section) => collect_keys(section, &path, known),
            SettingView::Sections { blank, .. } => collect_keys(blank.as_ref(), &path, known),
        }
        known.push(path);
    }
}

pub(crate) fn join(path: &str, name: &str) -> String {
    if path.is_empty() {
        name.to_owned()
    } else {
        format!("{path}.{name}")
    }
}

fn without_indices(path: &str) -> String {
    let mut depth = 0;
    path.chars()
        .filter(|char| {
            match char {
                '[' => depth += 1,
                ']' => depth -= 1,
                _ => return depth == 0,
            }
            false
        })
        .collect()
}
