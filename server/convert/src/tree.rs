//! A source configuration as a tree that records which of its nodes were read.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use crate::note::Label;
use crate::{ConvertError, Note, Position};

const MAX_DEPTH: usize = 32;
const MAX_TREE_BYTES: usize = 32 << 20;
const MAX_KEY_CHARS: usize = 200;
const MONTH_SECONDS: i64 = 31 * 86_400;

/// The result of looking up a key that is not set, so that lookups can be chained.
pub static ABSENT: Node = Node {
    name: String::new(),
    content: Content::Absent,
    position: None,
    key: String::new(),
    read: Flag::new(),
    invalid: Flag::new(),
    overridden: Flag::new(),
};

#[derive(Debug, Clone)]
pub struct Node {
    /// The key within the parent. Empty for an entry of a list.
    pub name: String,
    pub content: Content,
    pub position: Option<Position>,
    /// The full key, for notes.
    key: String,
    read: Flag,
    /// An accessor could not interpret the value.
    invalid: Flag,
    /// A domain has its own value in place of this one.
    overridden: Flag,
}

#[derive(Debug, Clone)]
pub enum Content {
    Absent,
    /// A string, number or Boolean. The accessors parse it, as ejabberd and Prosody do.
    Scalar(String),
    /// A table or a list. Lua mixes the two, and ejabberd accepts either for most options.
    Children(Vec<Node>),
    /// A Lua expression that cannot be evaluated, with the reason.
    Code(String),
}

impl Node {
    pub fn new(position: Position, content: Content) -> Node {
        Node {
            position: Some(position),
            content,
            ..ABSENT.clone()
        }
    }

    pub fn named(self, name: &str) -> Node {
        Node {
            name: name.to_owned(),
            ..self
        }
    }

    /// Gives the nodes of a finished tree their full keys.
    pub fn assign_keys(&mut self, key: &str) {
        self.key = key.chars().take(MAX_KEY_CHARS).collect();
        if let Content::Children(children) = &mut self.content {
            for (index, child) in children.iter_mut().enumerate() {
                child.assign_keys(&match (self.key.as_str(), child.name.as_str()) {
                    (parent, "") => format!("{parent}[{index}]"),
                    ("", name) => name.to_owned(),
                    (parent, name) => format!("{parent}.{name}"),
                });
            }
        }
    }

    pub fn note(&self, label: Label, message: &str) -> Note {
        Note {
            label,
            position: self.position.clone(),
            key: self.key.clone(),
            message: message.to_owned(),
        }
    }

    pub fn is_set(&self) -> bool {
        !matches!(self.content, Content::Absent)
    }

    pub fn was_read(&self) -> bool {
        self.read.is_raised()
    }

    pub fn is_invalid(&self) -> bool {
        self.invalid.is_raised() && !self.was_read()
    }

    /// Returns the children, without marking anything as read.
    pub fn children(&self) -> &[Node] {
        match &self.content {
            Content::Children(children) => children,
            _ => &[],
        }
    }

    /// Returns the text, without marking it as read.
    pub fn scalar(&self) -> Option<&str> {
        match &self.content {
            Content::Scalar(text) => Some(text),
            _ => None,
        }
    }

    /// Returns the last child of this name. Unlike in `get`, a dot is part of the name.
    pub fn child(&self, name: &str) -> &Node {
        if matches!(self.content, Content::Scalar(_) | Content::Code(_)) {
            self.invalid.raise();
        }
        // ejabberd accepts a list of single mappings in place of a mapping.
        let mut children = self.children().iter().map(|child| match child.children() {
            [only] if child.name.is_empty() => only,
            _ => child,
        });
        children
            .rfind(|child| child.name == name)
            .unwrap_or(&ABSENT)
    }

    /// Returns the descendant at a dotted path.
    pub fn get(&self, path: &str) -> &Node {
        path.split('.').fold(self, Node::child)
    }

    pub fn or<'a>(&'a self, other: &'a Node) -> &'a Node {
        if self.is_set() { self } else { other }
    }

    /// Like `or`, for a domain's own value and the global one.
    pub fn or_inherited<'a>(&'a self, global: &'a Node) -> &'a Node {
        if self.is_set() {
            global.overridden.raise();
        }
        self.or(global)
    }

    pub fn is_overridden(&self) -> bool {
        self.overridden.is_raised()
    }

    /// Marks a section as read, but not its keys. Returns whether it is set.
    pub fn visit(&self) -> bool {
        self.read.raise();
        self.is_set()
    }

    /// Marks this node and all of its descendants as read.
    pub fn consume(&self) {
        self.read.raise();
        self.children().iter().for_each(Node::consume);
    }

    /// Reads a scalar. If no accessor can interpret a value, the conversion fails.
    pub fn parse<'a, T>(&'a self, parse: impl FnOnce(&'a str) -> Option<T>) -> Option<T> {
        let value = self.scalar().and_then(parse);
        match value {
            Some(_) => self.read.raise(),
            None => self.invalid.raise(),
        }
        value
    }

    pub fn text(&self) -> Option<&str> {
        self.parse(Some)
    }

    /// Reads one of `words`, for a key where a misspelling must not select a weaker default.
    pub fn word(&self, words: &[&str]) -> Option<&str> {
        self.parse(|text| words.contains(&text).then_some(text))
    }

    /// Reads a number. `i64::MAX` stands for "unlimited".
    pub fn integer(&self) -> Option<i64> {
        self.parse(parse_integer)
    }

    pub fn boolean(&self) -> Option<bool> {
        self.parse(|text| match text.to_ascii_lowercase().as_str() {
            "true" | "yes" | "on" | "1" => Some(true),
            "false" | "no" | "off" | "0" => Some(false),
            _ => None,
        })
    }

    /// Reads a Boolean whose default is false.
    pub fn flag(&self) -> bool {
        self.boolean().unwrap_or(false)
    }

    /// Reads one of ejabberd's durations in seconds. A bare "m" is a minute.
    pub fn seconds(&self) -> Option<i64> {
        self.duration(60)
    }

    /// Reads one of Prosody's periods in seconds. A bare "m" is a month.
    pub fn period(&self) -> Option<i64> {
        self.duration(MONTH_SECONDS)
    }

    /// Reads a number of seconds, or a number with a unit: "10 min", "1w".
    fn duration(&self, bare_m_seconds: i64) -> Option<i64> {
        let units = [
            ("s", 1),
            ("mi", 60),
            ("h", 3600),
            ("d", 86_400),
            ("w", 604_800),
            ("mo", MONTH_SECONDS),
            ("m", bare_m_seconds),
            ("y", 365 * 86_400),
        ];
        self.integer().or_else(|| {
            self.parse(|text| {
                let (count, unit) = text.split_at(text.find(|char: char| !char.is_ascii_digit())?);
                let count: i64 = count.parse().ok()?;
                let unit = unit.trim().to_ascii_lowercase();
                if unit.starts_with("ms") || unit.starts_with("mil") {
                    return Some(count / 1000);
                }
                let (_, seconds) = units.iter().find(|(start, _)| unit.starts_with(start))?;
                Some(count.saturating_mul(*seconds))
            })
        })
    }

    /// Reads the entries of a list or table. A single value counts as a list of one.
    pub fn items(&self) -> &[Node] {
        match &self.content {
            Content::Absent => &[],
            Content::Children(children) => {
                self.read.raise();
                children
            }
            Content::Scalar(_) | Content::Code(_) => std::slice::from_ref(self),
        }
    }

    pub fn texts(&self) -> Vec<&str> {
        self.items().iter().filter_map(Node::text).collect()
    }

    pub fn texts_or<'a>(&'a self, default: &[&'a str]) -> Vec<&'a str> {
        if self.is_set() {
            self.texts()
        } else {
            default.to_vec()
        }
    }
}

pub fn parse_integer(text: &str) -> Option<i64> {
    match text {
        "infinity" | "infinite" | "unlimited" | "never" | "inf" => Some(i64::MAX),
        _ => text
            .parse()
            .ok()
            .or_else(|| Some(text.parse::<f64>().ok()? as i64)),
    }
}

/// Limits the size and depth of a tree, which aliases, macros, variables and includes multiply.
#[derive(Default)]
pub struct Budget {
    bytes: usize,
}

impl Budget {
    /// Accounts for one node with `bytes` of text.
    pub fn charge(
        &mut self,
        bytes: usize,
        depth: usize,
        at: &Position,
    ) -> Result<(), ConvertError> {
        self.bytes = self
            .bytes
            .saturating_add(bytes)
            .saturating_add(size_of::<Node>());
        if depth > MAX_DEPTH {
            Err(ConvertError::TooDeep(at.clone()))
        } else if self.bytes > MAX_TREE_BYTES {
            Err(ConvertError::TooLarge(at.clone()))
        } else {
            Ok(())
        }
    }

    /// Copies the content of a node, for insertion at `depth`.
    pub fn copy(
        &mut self,
        node: &Node,
        depth: usize,
        at: &Position,
    ) -> Result<Content, ConvertError> {
        let mut pending = vec![(node, depth)];
        while let Some((node, depth)) = pending.pop() {
            self.charge(
                node.name.len() + node.scalar().map_or(0, str::len),
                depth,
                at,
            )?;
            pending.extend(node.children().iter().map(|child| (child, depth + 1)));
        }
        Ok(node.content.clone())
    }
}

/// A mark on a node. It is atomic only because `ABSENT` is a static. A copy starts unmarked.
#[derive(Debug)]
struct Flag(AtomicBool);

impl Flag {
    const fn new() -> Flag {
        Flag(AtomicBool::new(false))
    }

    fn raise(&self) {
        self.0.store(true, Relaxed);
    }

    fn is_raised(&self) -> bool {
        self.0.load(Relaxed)
    }
}

impl Clone for Flag {
    fn clone(&self) -> Flag {
        Flag::new()
    }
}
