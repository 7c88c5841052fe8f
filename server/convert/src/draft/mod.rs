//! The configuration under construction, with its notes and errors.

mod auth;
mod common;
mod hosts;
mod metrics;
mod names;
mod reach;
mod render;
mod rooms;
mod shared;
mod validate;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use toml::{Table, Value};

pub use self::auth::mechanisms;
pub use self::common::{MIN_BURST_BYTES, split_url};
pub use self::hosts::Scope;
pub use self::rooms::{DEFAULT_HISTORY, DEFAULT_OCCUPANTS, has_smaller_rooms};
use crate::note::Label;
use crate::tree::Node;
use crate::unread::is_listed;
use crate::{Check, Conversion, ConvertError, Format, Note, defaults};

/// Values by their full, dotted keys.
type Settings = BTreeMap<String, Value>;

#[derive(Default)]
pub struct Draft {
    settings: Settings,
    commands: Vec<String>,
    notes: BTreeSet<Note>,
    ignored: BTreeSet<String>,
    /// These share one note.
    missing_certificates: BTreeSet<String>,
    errors: BTreeSet<Note>,
    /// A possible cause of errors, which follows them.
    hint: Option<Note>,
    /// The source key of each service's domain and each URL path, for errors that validation finds.
    origins: BTreeMap<String, Note>,
}

/// An entry of a list of tables, such as a listener.
#[derive(Clone, Default, PartialEq)]
pub struct Entry(Table);

impl Entry {
    pub fn with(mut self, key: &str, value: impl Into<Value>) -> Entry {
        self.0.insert(key.to_owned(), value.into());
        self
    }

    pub fn with_some(self, key: &str, value: Option<impl Into<Value>>) -> Entry {
        match value {
            Some(value) => self.with(key, value),
            None => self,
        }
    }
}

impl From<Entry> for Value {
    fn from(entry: Entry) -> Value {
        Value::Table(entry.0)
    }
}

impl Draft {
    /// Starts without listeners, because a port that was closed must stay closed.
    pub fn new(hosts: &[&str], file: &Path) -> Result<Draft, ConvertError> {
        if hosts.is_empty() {
            return Err(ConvertError::NoDomain(file.to_owned()));
        }
        let mut draft = Draft::default();
        draft.set("general.hosts", hosts.to_vec());
        for kind in ["c2s", "s2s", "component", "http"] {
            draft.set(&format!("listen.{kind}"), Value::Array(Vec::new()));
        }
        Ok(draft)
    }

    pub fn set(&mut self, key: &str, value: impl Into<Value>) {
        self.settings.insert(key.to_owned(), value.into());
    }

    pub fn set_some(&mut self, key: &str, value: Option<impl Into<Value>>) {
        if let Some(value) = value {
            self.set(key, value);
        }
    }

    /// Sets a limit that the source has for each listener to the highest of its values.
    pub fn raise(&mut self, key: &str, value: Option<i64>) {
        let current = self.settings.get(key).and_then(Value::as_integer);
        self.set_some(key, current.max(value));
    }

    /// Adds a value to a list, unless the list has it.
    pub fn push(&mut self, key: &str, value: impl Into<Value>) {
        let value = value.into();
        if let Value::Array(list) = self
            .settings
            .entry(key.to_owned())
            .or_insert(Value::Array(Vec::new()))
            && !list.contains(&value)
        {
            list.push(value);
        }
    }

    /// Replaces a placeholder in the values of the keys that match `patterns`.
    pub fn replace_in(&mut self, patterns: &str, placeholder: &str, replacement: &str) {
        let matching = self
            .settings
            .iter_mut()
            .filter(|(key, _)| is_listed(patterns, key));
        let mut pending = Vec::from_iter(matching.map(|(_, value)| value));
        while let Some(value) = pending.pop() {
            match value {
                Value::String(text) => *text = text.replace(placeholder, replacement),
                Value::Array(list) => pending.extend(list),
                Value::Table(table) => pending.extend(table.iter_mut().map(|(_, value)| value)),
                _ => {}
            }
        }
    }

    pub fn list(&self, key: &str) -> &[Value] {
        self.settings
            .get(key)
            .and_then(Value::as_array)
            .map_or(&[], Vec::as_slice)
    }

    pub fn get(&self, key: &str) -> Option<&Value> {
        self.settings.get(key)
    }

    pub fn texts(&self, key: &str) -> Vec<String> {
        let texts = self.list(key).iter().filter_map(Value::as_str);
        texts.map(str::to_owned).collect()
    }

    pub fn is_enabled(&self, module: &str) -> bool {
        self.get(&format!("modules.{module}.enabled")) == Some(&true.into())
    }

    /// Enables or disables a module, and returns `is_enabled`.
    pub fn enable(&mut self, module: &str, is_enabled: bool) -> bool {
        self.set(&format!("modules.{module}.enabled"), is_enabled);
        is_enabled
    }

    /// Reports a difference in a source key, if it is set. This covers its descendants.
    pub fn note(&mut self, node: &Node, label: Label, message: &str) {
        node.consume();
        self.notes
            .extend(node.is_set().then(|| node.note(label, message)));
    }

    /// Adds a note about one of Meerkat's keys.
    pub fn note_setting(&mut self, key: &str, label: Label, message: &str) {
        self.notes.insert(Note::about_setting(key, label, message));
    }

    /// Lists a source key, if it is set, as having no effect.
    pub fn ignore(&mut self, node: &Node) {
        node.consume();
        self.ignored
            .extend(node.is_set().then(|| node.note(Label::NotUsed, "").key));
    }

    /// Adds a `meerkatctl` command that the operator runs after the import.
    pub fn command(&mut self, words: &str, options: &[(&str, &str)]) {
        let options = options.iter().map(|(name, value)| {
            let value = value.replace(char::is_control, " ").replace('\'', "'\\''");
            format!(" --{name}='{value}'")
        });
        self.commands
            .push(format!("meerkatctl {words}{}", String::from_iter(options)));
    }

    /// Fails the conversion. It still continues, so that all errors are reported at once.
    pub fn refuse(&mut self, node: &Node, message: &str) {
        node.consume();
        self.errors.insert(node.note(Label::Error, message));
    }

    /// Fails the conversion for an access rule that needs a `feature` that Meerkat lacks.
    /// `consequence` completes "remove it to".
    pub fn refuse_rule(&mut self, node: &Node, feature: &str, consequence: &str) {
        self.refuse(
            node,
            &format!("Meerkat cannot enforce this restriction, because it has no {feature}: remove it to {consequence}"),
        );
    }

    pub fn add_notes(&mut self, notes: impl IntoIterator<Item = Note>) {
        self.notes.extend(notes);
    }

    pub fn add_errors(&mut self, errors: impl IntoIterator<Item = Note>) {
        self.errors.extend(errors);
    }

    /// Adds a line after the errors, if there are any.
    pub fn hint(&mut self, message: &str) {
        self.hint = Some(Note::about_setting("hint", Label::Error, message));
    }

    /// Records the source keys of the served domains, which are their names or their values.
    pub fn record_domains<'a>(&mut self, sources: impl IntoIterator<Item = &'a Node>) {
        for source in sources {
            self.record_origin(source.scalar().unwrap_or(&source.name), source);
        }
    }

    /// Records the source key of a domain or a URL path.
    fn record_origin(&mut self, name: &str, source: &Node) {
        if source.is_set() {
            self.origins
                .insert(name.to_lowercase(), source.note(Label::Error, ""));
        }
    }

    pub fn has_errors(&self) -> bool {
        !self.errors.is_empty()
    }

    pub fn finish(
        mut self,
        format: Format,
        file: &Path,
        check: Option<Check>,
    ) -> Result<Conversion, ConvertError> {
        self.note_missing_certificates();
        defaults::write_old_behavior(format, &mut self);
        let Some(result) = self.validate() else {
            // An error without a line is often a consequence of one that has a line.
            let mut errors = Vec::from_iter(self.errors);
            // Several domains can refuse one key, some of them with a further explanation.
            errors.dedup_by(|longer, kept| {
                let is_same = (&longer.position, &longer.key) == (&kept.position, &kept.key)
                    && longer.message.starts_with(&kept.message);
                if is_same {
                    std::mem::swap(longer, kept);
                }
                is_same
            });
            errors.sort_by_key(|error| error.position.is_none());
            errors.extend(self.hint);
            return Err(ConvertError::Refused(errors));
        };
        defaults::note_differences(format, &result, &mut self);
        for warning in check.map_or_default(|check| check(&result)) {
            let (key, problem) = warning.split_once(": ").unwrap_or(("", &warning));
            self.note_setting(key, Label::ActionNeeded, problem);
        }
        Ok(Conversion {
            toml: self.render(format, file),
            notes: self.notes.into_iter().collect(),
            commands: self.commands,
        })
    }
}
