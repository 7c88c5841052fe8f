//! Converts the source tree to a `Config`. Errors are collected and do not stop the conversion.

use std::borrow::Cow;

use crate::Config;
use crate::error::{Fault, Problem};
use crate::schema::{Key, Section, Setting, Shown};
use crate::source::{Content, Node, parse_value};
use crate::suggestions::{nearest_key, nearest_word};
use crate::values::Tables;

pub(crate) struct Reader {
    pub problems: Vec<Problem>,
    /// The full paths of all known keys.
    known: Vec<String>,
}

impl Reader {
    pub fn new(problems: Vec<Problem>) -> Reader {
        let mut known = Vec::new();
        collect_keys(&Config::default(), "", &mut known);
        Reader { problems, known }
    }

    pub fn fault(&mut self, node: &Node, path: &str, fault: Fault) {
        self.problems.push(Problem {
            origin: node.origin.clone(),
            key: path.to_owned(),
            fault,
        });
    }

    pub fn wrong_type(&mut self, node: &Node, path: &str, wanted: impl Into<String>) {
        let wanted = wanted.into();
        self.fault(
            node,
            path,
            Fault::WrongType {
                wanted,
                found: node.kind(),
            },
        );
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
            self.fault(
                node,
                path,
                Fault::UnknownWord {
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
        let nearest = nearest_key(&without_indices(path), &self.known).to_owned();
        self.fault(node, path, Fault::UnknownKey { nearest });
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
            self.fault(node, &join(path, key.name), Fault::Missing);
        }
    }
}

impl<T: Section + Setting + Default + 'static> Setting for Tables<T> {
    fn read(&mut self, node: &Node, _: &Key, path: &str, reader: &mut Reader) {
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
                        reader.fault(node, &path, Fault::NoSuchEntry { entries: count });
                    }
                }
            }
            _ => reader.wrong_type(node, path, "a list of tables"),
        }
    }

    fn shown(&self) -> Shown<'_> {
        let entries = self.0.iter().map(|entry| entry as &dyn Section).collect();
        Shown::Sections {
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
pub(crate) fn is_written(node: &Node, path: &[&str]) -> bool {
    let Some((name, rest)) = path.split_first() else {
        return true;
    };
    let (node, index) = (expanded(node), name.parse::<usize>().ok());
    let inner = match &node.content {
        Content::Table(table) => table.get(*name),
        Content::Array(entries) => index.and_then(|index| entries.get(index)),
        Content::Entries(entries) => index.and_then(|index| entries.get(&index)),
        _ => None,
    };
    inner.is_some_and(|node| is_written(node, rest))
}

/// Collects the paths of all keys and sections, without indices.
fn collect_keys(section: &dyn Section, path: &str, known: &mut Vec<String>) {
    for (key, setting) in section.keys().iter().zip(section.settings()) {
        let path = join(path, key.name);
        match setting.shown() {
            Shown::Value(_) => {}
            Shown::Section(section) => collect_keys(section, &path, known),
            Shown::Sections { blank, .. } => collect_keys(blank.as_ref(), &path, known),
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
