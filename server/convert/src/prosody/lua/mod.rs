//! Reads `prosody.cfg.lua` without running it.
//!
//! The file is parsed, and its constant expressions are folded; environment variables count as
//! constants. Any other expression is unknown, which is an error only in an option that is
//! converted. A statement that cannot be folded is always an error, because it could set an access
//! rule. Every step is charged to a budget.

mod expressions;
mod library;
mod parser;
mod sections;
mod statements;
mod syntax;
mod value;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use self::value::{Field, Value};
use crate::note::Label;
use crate::tree::{Budget, Content, Node};
use crate::{ConvertError, Environment, Note, Position};

const GLOBAL_SECTION: usize = 0;

/// Fails only if the file exceeds the budget or is not Lua.
type Folded<T> = Result<T, ConvertError>;

pub struct Source {
    /// The first is the global section, and each other is named by its domain. As in Prosody, a
    /// component is a section with the option `component_module`.
    pub sections: Vec<Node>,
    /// The statements that could not be evaluated.
    pub problems: BTreeSet<Note>,
    /// The statements and values that are left out.
    pub notes: BTreeSet<Note>,
    /// The environment variables that were read, but have no value.
    pub unset_variables: BTreeSet<String>,
}

pub fn read(text: &str, file: &Path, environment: &Environment) -> Folded<Source> {
    let start = Position {
        file: file.into(),
        line: 1,
    };
    let mut reader = Reader {
        environment,
        budget: Budget::default(),
        depth: 0,
        at: start.clone(),
        tables: vec![Vec::new()],
        sections: vec![Field {
            key: None,
            position: start,
            value: Value::Table(GLOBAL_SECTION),
        }],
        current: GLOBAL_SECTION,
        scopes: Vec::new(),
        effects: 0,
        problems: BTreeSet::new(),
        notes: BTreeSet::new(),
        unset_variables: BTreeSet::new(),
    };
    reader.file(text, file)?;
    let mut sections = Vec::new();
    for field in std::mem::take(&mut reader.sections) {
        let mut section = reader.build_node(&field, 0)?;
        section.assign_keys(
            &field
                .key
                .as_ref()
                .map_or_else(String::new, |name| format!("{name:?}")),
        );
        sections.push(section);
    }
    Ok(Source {
        sections,
        problems: reader.problems,
        notes: reader.notes,
        unset_variables: reader.unset_variables,
    })
}

struct Reader<'a> {
    environment: &'a Environment,
    budget: Budget,
    depth: usize,
    /// The current statement.
    at: Position,
    tables: Vec<Vec<Field>>,
    sections: Vec<Field>,
    /// The table of the section that receives assignments.
    current: usize,
    /// The local variables, innermost last.
    scopes: Vec<BTreeMap<String, Value>>,
    /// The number of calls that have changed the configuration.
    effects: usize,
    problems: BTreeSet<Note>,
    notes: BTreeSet<Note>,
    unset_variables: BTreeSet<String>,
}

impl Reader<'_> {
    /// Reads a file, which starts in the global section and has its own local variables.
    fn file(&mut self, text: &str, file: &Path) -> Folded<()> {
        self.charge(text.len())?;
        let start = Position {
            file: file.into(),
            line: 1,
        };
        let block = parser::parse(text, &start, &mut self.budget)?;
        let outer = (
            std::mem::replace(&mut self.at, start),
            std::mem::replace(&mut self.current, GLOBAL_SECTION),
            std::mem::take(&mut self.scopes),
        );
        self.block(&block, &[], &[])?;
        (self.at, self.current, self.scopes) = outer;
        Ok(())
    }

    fn charge(&mut self, bytes: usize) -> Folded<()> {
        self.budget.charge(bytes, self.depth, &self.at)
    }

    fn nested<T>(&mut self, step: impl FnOnce(&mut Self) -> Folded<T>) -> Folded<T> {
        self.depth += 1;
        self.charge(0)?;
        let result = step(self);
        self.depth -= 1;
        result
    }

    fn report(&mut self, message: &str) {
        self.problems.insert(Note::about_line(&self.at, message));
    }

    fn report_code(&mut self, reason: &str) {
        self.report(&format!(
            "Lua code is not executed, and {reason}: replace this statement with plain assignments"
        ));
    }

    fn request_action(&mut self, at: &Position, key: &str, message: &str) {
        self.notes.insert(Note {
            position: Some(at.clone()),
            ..Note::about_setting(key, Label::ActionNeeded, message)
        });
    }

    fn build_node(&mut self, field: &Field, depth: usize) -> Folded<Node> {
        let name = field.key.as_deref().unwrap_or_default();
        let text = field.value.text();
        let bytes = name.len() + text.as_deref().map_or(0, str::len);
        self.budget.charge(bytes, depth, &field.position)?;
        let content = match (&field.value, text) {
            // Prosody does not parse this option, and any string is true in Lua.
            (_, Some(text)) if name == "restrict_room_creation" && &*text == "false" => {
                Content::Scalar(true.to_string())
            }
            (_, Some(text)) => Content::Scalar(text.to_string()),
            (Value::Boolean(value), _) => Content::Scalar(value.to_string()),
            (Value::Nil, _) => Content::Absent,
            (Value::Table(table), _) => {
                Content::Children(self.build_children(name, *table, depth + 1)?)
            }
            (other, _) => Content::Code(other.reason()),
        };
        Ok(Node::new(field.position.clone(), content).named(name))
    }

    fn build_children(&mut self, name: &str, table: usize, depth: usize) -> Folded<Vec<Node>> {
        let mut children = Vec::new();
        let mut has_list_ended = false;
        for field in self.tables[table].clone() {
            let mut child = self.build_node(&field, depth)?;
            if !child.is_set() {
                has_list_ended |= field.is_gap();
            } else if field.key.is_none() && has_list_ended {
                let message = "left out, because Prosody reads a list only up to its first nil";
                self.request_action(&field.position, name, message);
            } else {
                // A module is looked up and reported by its name, like a key.
                if name == "modules_enabled" {
                    child.name = child.scalar().unwrap_or_default().to_owned();
                }
                children.push(child);
            }
        }
        Ok(children)
    }
}
