//! The source tree: the file's TOML, merged with the environment variables.
//!
//! Each node records its origin, so that later errors can report their location.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use crate::error::{ConfigError, ConfigErrorKind, Origin};

#[derive(Debug, Clone)]
pub(crate) struct Node {
    pub origin: Origin,
    pub content: Content,
}

#[derive(Debug, Clone)]
pub(crate) enum Content {
    String(String),
    /// `None` if the number does not fit in 64 bits.
    Integer(Option<i64>),
    Boolean(bool),
    Float,
    Date,
    Array(Vec<Node>),
    Table(BTreeMap<String, Node>),
    /// The text of an environment variable, parsed according to the key's type.
    Text(String),
    /// Entries from environment variables, by index, of a list that the file does not set.
    Entries(BTreeMap<usize, Node>),
}

impl Node {
    /// Describes the type of the value, to complete "must be a number, not ...".
    pub fn kind(&self) -> &'static str {
        match &self.content {
            Content::String(_) => "a string",
            Content::Integer(_) => "a number",
            Content::Boolean(_) => "true or false",
            Content::Float => "a fraction",
            Content::Date => "a date",
            Content::Array(_) => "a list",
            Content::Table(_) => "a table",
            Content::Text(_) => "this text",
            Content::Entries(_) => "single entries",
        }
    }

    /// Returns the origin of a key, or else of the innermost enclosing table that was set.
    pub fn origin_of(&self, path: &str) -> Origin {
        let mut node = self;
        for step in path.split(['.', '[']) {
            let step = step.trim_end_matches(']');
            let next = match &node.content {
                Content::Table(table) => table.get(step),
                Content::Array(entries) => step
                    .parse()
                    .ok()
                    .and_then(|index: usize| entries.get(index)),
                Content::Entries(entries) => step
                    .parse()
                    .ok()
                    .and_then(|index: usize| entries.get(&index)),
                _ => None,
            };
            match next {
                Some(next) => node = next,
                None => break,
            }
        }
        node.origin.clone()
    }
}

/// Parses TOML with error recovery. Invalid parts are reported and skipped.
pub(crate) fn parse_toml(text: &str, name: &Path, problems: &mut Vec<ConfigError>) -> Node {
    let file = File {
        name: name.into(),
        text,
    };
    let (table, errors) = DeTable::parse_recoverable(text);
    for error in errors {
        let line = error.span().map_or(0, |span| file.line(span.start));
        problems.push(ConfigError {
            origin: Origin::File {
                name: file.name.clone(),
                line,
            },
            key: String::new(),
            kind: ConfigErrorKind::Syntax {
                reason: describe_syntax_error(&error, text),
            },
        });
    }
    Node {
        origin: file.origin(0),
        content: file.table(table.get_ref()),
    }
}

/// The parser does not name a duplicate key. A repeated table is the usual result of pasting an
/// example into an existing file.
fn describe_syntax_error(error: &toml::de::Error, text: &str) -> String {
    let message = error.message();
    let duplicate = error.span().filter(|_| message == "duplicate key");
    let Some((before, key)) = duplicate.and_then(|span| text.get(..span.start).zip(text.get(span)))
    else {
        return message.to_owned();
    };
    let line = before.rsplit('\n').next().unwrap_or_default().trim_start();
    match line.strip_prefix('[') {
        Some(parents) if !parents.starts_with('[') => format!(
            "{message}: [{parents}{key}] is already defined above; move these settings there"
        ),
        _ => format!("{message}: {key} is already defined above"),
    }
}

/// Reads one TOML value from an environment variable.
pub(crate) fn parse_value(text: &str, origin: &Origin) -> Option<Node> {
    let value = DeValue::parse(text).ok()?;
    let mut node = File {
        name: Path::new("").into(),
        text,
    }
    .node(value.get_ref(), 0);
    set_origin(&mut node, origin);
    Some(node)
}

fn set_origin(node: &mut Node, origin: &Origin) {
    node.origin = origin.clone();
    match &mut node.content {
        Content::Array(entries) => entries
            .iter_mut()
            .for_each(|entry| set_origin(entry, origin)),
        Content::Table(table) => table
            .values_mut()
            .for_each(|entry| set_origin(entry, origin)),
        _ => {}
    }
}

struct File<'a> {
    name: Arc<Path>,
    text: &'a str,
}

impl File<'_> {
    fn line(&self, position: usize) -> usize {
        let before = self
            .text
            .as_bytes()
            .get(..position)
            .unwrap_or(self.text.as_bytes());
        1 + before.iter().filter(|byte| **byte == b'\n').count()
    }

    fn origin(&self, position: usize) -> Origin {
        Origin::File {
            name: self.name.clone(),
            line: self.line(position),
        }
    }

    fn table(&self, table: &DeTable<'_>) -> Content {
        // Use the position of the key, since a value may start on a later line.
        let entries = table.iter().map(|(key, value)| {
            (
                key.get_ref().to_string(),
                self.node(value.get_ref(), key.span().start),
            )
        });
        Content::Table(entries.collect())
    }

    fn node(&self, value: &DeValue<'_>, position: usize) -> Node {
        let content = match value {
            DeValue::String(text) => Content::String(text.to_string()),
            DeValue::Integer(number) => {
                Content::Integer(i64::from_str_radix(number.as_str(), number.radix()).ok())
            }
            DeValue::Float(_) => Content::Float,
            DeValue::Boolean(value) => Content::Boolean(*value),
            DeValue::Datetime(_) => Content::Date,
            DeValue::Array(entries) => {
                let entry =
                    |entry: &Spanned<DeValue<'_>>| self.node(entry.get_ref(), entry.span().start);
                Content::Array(entries.iter().map(entry).collect())
            }
            DeValue::Table(table) => self.table(table),
        };
        Node {
            origin: self.origin(position),
            content,
        }
    }
}
