//! The names that users may choose for accounts and rooms.

use super::Draft;
use crate::access::{Pattern, Unit};
use crate::note::Label;
use crate::tree::Node;

const ASCII_NAMES: &str = "^[[:ascii:]]*$";
/// The limit of RFC 7622 section 3.3.1.
const MAX_LOCALPART_BYTES: i64 = 1023;

impl Draft {
    /// Reserves usernames or JIDs. An invalid one cannot be registered anyway.
    pub fn reserve_names(&mut self, names: &[&str]) {
        const KEY: &str = "modules.register.reserved_names";
        let mut names = names.to_vec();
        if !self.accepts(KEY, names.clone()) {
            names.retain(|name| self.accepts(KEY, vec![*name]));
        }
        self.set_some(KEY, (!names.is_empty()).then_some(names));
    }

    /// Requires the new names of a module to match one of the patterns.
    pub fn require_names(&mut self, module: &str, patterns: &[Pattern], source: &Node) {
        let regexes = Vec::from_iter(patterns.iter().map(|pattern| pattern.regex.as_str()));
        let regex = match regexes[..] {
            [only] => only.to_owned(),
            _ => format!("(?:{})", regexes.join(")|(?:")),
        };
        let is_ascii_only = patterns.iter().any(|pattern| pattern.is_ascii_only);
        self.name_pattern(module, regex, is_ascii_only, source);
    }

    /// Refuses the new names of a module that match a pattern.
    pub fn deny_names(&mut self, module: &str, pattern: &Pattern, source: &Node) {
        let regex = format!("!{}", pattern.regex);
        self.name_pattern(module, regex, pattern.is_ascii_only, source);
    }

    fn name_pattern(&mut self, module: &str, regex: String, is_ascii_only: bool, source: &Node) {
        let key = format!("modules.{module}.name_patterns");
        self.push(&key, regex);
        if is_ascii_only {
            self.push(&key, ASCII_NAMES);
            let message = format!(
                "`{key}` allows only ASCII names, because the pattern would treat others differently"
            );
            self.note(source, Label::Stricter, &message);
        }
    }

    /// Fails the conversion for a pattern that cannot be translated.
    pub fn refuse_pattern(&mut self, module: &str, source: &Node) {
        let message = format!(
            "this restriction of names cannot be translated exactly: remove it, and write it as \
             `modules.{module}.name_patterns` in the result"
        );
        self.refuse(source, &message);
    }

    /// Converts ejabberd's `regexp_room_id`.
    pub fn room_name_pattern(&mut self, option: &Node) {
        if let Some(source) = option.text().filter(|source| !source.is_empty()) {
            match Pattern::of_pcre(source, Unit::Character) {
                Some(pattern) => self.require_names("muc", &[pattern], option),
                None => self.refuse_pattern("muc", option),
            }
        }
    }

    /// Converts `max_room_id`, which counts bytes.
    pub fn room_name_length(&mut self, option: &Node) {
        if let Some(bytes @ 0..MAX_LOCALPART_BYTES) = option.integer() {
            self.require_names("muc", &[Pattern::of_max_length(bytes)], option);
            let message = "a name that is not ASCII can have a quarter as many characters";
            self.note(option, Label::Stricter, message);
        }
    }
}
