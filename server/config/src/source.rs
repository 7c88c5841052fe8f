//! The source tree: the file's TOML, merged with the environment variables.
//!
//! Each node records its origin, so that later errors can report their location.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use crate::error::{ConfigError, ConfigErrorKind, Origin};

/// The parser's message for a key or table that is defined twice.
const DUPLICATE_KEY: &str = "duplicate key";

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
    // After another error, the parser may take a secret value for a key.
    let are_keys_reliable = errors.iter().all(|error| error.message() == DUPLICATE_KEY);
    for error in errors {
        let span = error.span().filter(|_| are_keys_reliable);
        let duplicate = span.and_then(|span| describe_duplicate(text, span));
        let line = error.span().map_or(0, |span| file.line(span.start));
        problems.push(ConfigError {
            origin: Origin::File {
                name: file.name.clone(),
                line,
            },
            key: String::new(),
            kind: ConfigErrorKind::Syntax {
                reason: duplicate.unwrap_or_else(|| error.message().to_owned()),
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
fn describe_duplicate(text: &str, span: Range<usize>) -> Option<String> {
    let (before, key) = (text.get(..span.start)?, text.get(span)?);
    let (earlier, line) = before.rsplit_once('\n').unwrap_or(("", before));
    let header = format!("{}{key}]", line.trim_start());
    // A comment may follow the earlier header.
    let has_header = |header: &str| {
        header.starts_with('[') && earlier.lines().any(|it| it.trim().starts_with(header))
    };
    Some(if has_header(&header) {
        format!("{DUPLICATE_KEY}: {header} is already defined above; move these settings there")
    } else if has_header(&format!("[{header}]")) {
        format!("{DUPLICATE_KEY}: {header} is a list; write [{header}] to add an entry")
    } else {
        format!("{DUPLICATE_KEY}: {key} is already defined above")
    })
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
