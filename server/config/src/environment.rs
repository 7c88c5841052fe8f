//! Overrides from environment variables: `MEERKAT__STORAGE__SQLITE__PATH` sets
//! `storage.sqlite.path`, and `MEERKAT__STORAGE__SQLITE__PATH_FILE` names a file that contains the
//! value.
//!
//! A list is comma-separated or written as TOML. The entries of a list of tables are numbered from
//! 0, as in `MEERKAT__LISTEN__C2S__0__PORT`.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::Path;

use meerkat_base::text_encoding;

use crate::error::{ConfigError, ConfigErrorKind, Origin};
use crate::source::{Content, Node};

const PREFIX: &str = "MEERKAT__";
const FILE_SUFFIX: &str = "_FILE";

/// Merges the environment variables into the tree. They override the file.
pub(crate) fn overlay(
    root: &mut Node,
    environment: &[(OsString, OsString)],
    problems: &mut Vec<ConfigError>,
) {
    let mut variables: Vec<(&str, &OsString)> = environment
        .iter()
        .filter_map(|(name, value)| Some((name.to_str()?, value)))
        .filter(|(name, _)| name.starts_with(PREFIX))
        .collect();
    let names: BTreeSet<&str> = variables.iter().map(|(name, _)| *name).collect();
    variables.sort_by_cached_key(|(name, _)| sort_key(name));

    for (name, value) in variables {
        let bare_name = name
            .strip_suffix(FILE_SUFFIX)
            .filter(|bare| bare.len() > PREFIX.len())
            .unwrap_or(name);
        let key = bare_name[PREFIX.len()..]
            .to_ascii_lowercase()
            .replace("__", ".");
        let origin = Origin::Variable(name.to_owned());
        let text = if bare_name != name && names.contains(bare_name) {
            Err(ConfigErrorKind::BothForms {
                other: bare_name.to_owned(),
            })
        } else {
            text(value, bare_name != name)
        };
        let outcome = text.and_then(|text| insert(root, &key, text, &origin));
        if let Err(fault) = outcome {
            problems.push(ConfigError {
                origin,
                key: bracketed(&key),
                kind: fault,
            });
        }
    }
}

/// Returns the variable that sets a key, or a list that contains the key.
pub(crate) fn variable_of<'a>(
    key: &str,
    environment: &'a [(OsString, OsString)],
) -> Option<&'a (OsString, OsString)> {
    let wanted = key.replace(']', "").replace(['.', '['], "__") + "__";
    environment.iter().find(|(name, _)| {
        let name = name.to_str().and_then(|name| name.strip_prefix(PREFIX));
        name.is_some_and(|name| {
            let bare = name.trim_suffix(FILE_SUFFIX);
            wanted.starts_with(&(bare.to_ascii_lowercase() + "__"))
        })
    })
}

/// Returns the file that has the value of a variable, if it names one.
pub(crate) fn file_of((name, value): &(OsString, OsString)) -> Option<&Path> {
    name.to_str()?
        .ends_with(FILE_SUFFIX)
        .then_some(Path::new(value))
}

/// Orders names by their parts, and indexes by value, because entry 10 can only be appended to a
/// list after entry 9.
fn sort_key(name: &str) -> Vec<(Option<usize>, &str)> {
    name.split("__")
        .map(|part| (part.parse().ok(), part))
        .collect()
}

fn text(value: &OsString, is_file: bool) -> Result<String, ConfigErrorKind> {
    let value = value.to_str().ok_or(ConfigErrorKind::NotUnicode)?;
    if !is_file {
        return Ok(value.to_owned());
    }
    text_encoding::read_value(Path::new(value)).map_err(|error| ConfigErrorKind::Unreadable {
        file: value.to_owned(),
        reason: error.to_string(),
    })
}

fn insert(
    root: &mut Node,
    key: &str,
    text: String,
    origin: &Origin,
) -> Result<(), ConfigErrorKind> {
    let mut node = root;
    for step in key.split('.') {
        node = match step.parse::<usize>() {
            Ok(index) => entry(node, index, origin)?,
            Err(_) => table(node, origin)
                .entry(step.to_owned())
                .or_insert_with(|| empty_table(origin)),
        };
    }
    *node = Node {
        origin: origin.clone(),
        content: Content::Text(text),
    };
    Ok(())
}

/// Returns the node's table, replacing any other content with an empty table.
fn table<'a>(node: &'a mut Node, origin: &Origin) -> &'a mut BTreeMap<String, Node> {
    if !matches!(node.content, Content::Table(_)) {
        *node = empty_table(origin);
    }
    match &mut node.content {
        Content::Table(table) => table,
        _ => unreachable!("the node was converted to a table above"),
    }
}

/// Returns a list entry: an entry from the file, a new one after the last, or an override of the
/// default list.
fn entry<'a>(
    node: &'a mut Node,
    index: usize,
    origin: &Origin,
) -> Result<&'a mut Node, ConfigErrorKind> {
    if !matches!(node.content, Content::Array(_) | Content::Entries(_)) {
        *node = Node {
            origin: origin.clone(),
            content: Content::Entries(BTreeMap::new()),
        };
    }
    match &mut node.content {
        Content::Array(entries) => {
            if index == entries.len() {
                entries.push(empty_table(origin));
            }
            let count = entries.len();
            entries
                .get_mut(index)
                .ok_or(ConfigErrorKind::NoSuchEntry { entries: count })
        }
        Content::Entries(entries) => {
            Ok(entries.entry(index).or_insert_with(|| empty_table(origin)))
        }
        _ => Err(ConfigErrorKind::NoSuchEntry { entries: 0 }),
    }
}

fn empty_table(origin: &Origin) -> Node {
    Node {
        origin: origin.clone(),
        content: Content::Table(BTreeMap::new()),
    }
}

/// Converts `listen.c2s.0.port` to the form used in error messages, `listen.c2s[0].port`.
fn bracketed(key: &str) -> String {
    let mut text = String::new();
    for step in key.split('.') {
        if step.parse::<usize>().is_ok() {
            text.push_str(&format!("[{step}]"));
        } else {
            if !text.is_empty() {
                text.push('.');
            }
            text.push_str(step);
        }
    }
    text
}
