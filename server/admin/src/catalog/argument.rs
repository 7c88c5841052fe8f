//! Describes a command-line argument for callers that have no command line.

use std::any::TypeId;
use std::path::PathBuf;

use clap::{Arg, ArgAction};

use crate::commands::shared::args::ONLY_DOMAIN;
use crate::password::Password;

/// The arguments that `meerkatctl` evaluates itself, by ID. So it does with every path.
const LOCAL_ARGUMENTS: [&str; 3] = ["help", "password_stdin", "kubernetes"];

/// An argument that a remote caller can set.
pub struct Argument {
    /// The key in JSON, in camel case.
    pub name: String,
    /// The type of one value.
    pub type_: ArgumentType,
    /// Whether the argument takes a list of values.
    pub is_list: bool,
    /// Whether the argument must be present.
    pub is_required: bool,
    /// The help text.
    pub description: String,
    /// The command-line definition.
    pub definition: Arg,
}

/// The type of an argument's value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ArgumentType {
    /// An option without a value, or with the value `true` or `false`.
    Boolean,
    /// A whole number.
    Integer,
    /// Any string.
    Text,
    /// A string that must not be displayed.
    Password,
    /// One of these strings.
    Choice(Vec<String>),
    /// An array or an object. The command line has it as JSON text.
    Json,
}

impl Argument {
    /// Returns `None` for an argument that only `meerkatctl` can have.
    pub(super) fn new(definition: &Arg, command: &clap::Command) -> Option<Argument> {
        let id = definition.get_id().as_str();
        if LOCAL_ARGUMENTS.contains(&id) || has_type::<PathBuf>(definition) {
            return None;
        }
        let type_ = ArgumentType::of(definition);
        let has_alternative = command
            .get_arguments()
            .any(|other| other.get_id() == "external");
        Some(Argument {
            name: match (definition.get_long(), definition.get_value_names()) {
                (Some(long), _) => camel_case(long),
                (None, Some([name])) if id == "name" => name.to_ascii_lowercase(),
                (None, _) => camel_case(id),
            },
            is_list: matches!(definition.get_action(), ArgAction::Append),
            // A password is optional on the command line only because `meerkatctl` prompts for it,
            // unless an external backend can manage it.
            is_required: definition.is_required_set()
                || (type_ == ArgumentType::Password && !has_alternative),
            description: definition.get_help().map_or_default(ToString::to_string),
            definition: definition.clone(),
            type_,
        })
    }

    /// Returns whether the argument is a list of domains.
    pub(super) fn is_domain_list(&self) -> bool {
        self.is_list && self.name == "domain"
    }

    /// Returns whether the argument is a domain that a caller with one domain can omit.
    pub fn defaults_to_only_domain(&self) -> bool {
        matches!(self.definition.get_default_values(), [only] if only == ONLY_DOMAIN)
    }

    /// Returns whether the argument is a number of bytes, which can also be a string with a unit.
    pub fn is_size(&self) -> bool {
        has_value_name(&self.definition, "BYTES")
    }

    /// Returns the first sentence of the help text. Later sentences may apply only to the shell.
    pub fn summary(&self) -> &str {
        super::first_sentence(&self.description)
    }
}

impl ArgumentType {
    fn of(definition: &Arg) -> ArgumentType {
        let choices = definition.get_possible_values();
        let is_integer = [
            has_type::<u8>,
            has_type::<u16>,
            has_type::<u32>,
            has_type::<u64>,
            has_type::<usize>,
            has_type::<i8>,
            has_type::<i32>,
            has_type::<i64>,
        ];
        if has_type::<bool>(definition) {
            ArgumentType::Boolean
        } else if has_type::<Password>(definition) {
            ArgumentType::Password
        } else if is_integer.iter().any(|has_type| has_type(definition)) {
            ArgumentType::Integer
        } else if has_value_name(definition, "JSON") {
            ArgumentType::Json
        } else if choices.is_empty() {
            ArgumentType::Text
        } else {
            let names = choices.iter().map(|choice| choice.get_name().to_owned());
            ArgumentType::Choice(names.collect())
        }
    }
}

/// Makes an argument that reads a file take the file's contents instead, because a remote caller
/// must never name a file on the server.
pub(super) fn without_file_access(definition: Arg) -> Arg {
    if has_value_name(&definition, "FILE") && has_type::<String>(&definition) {
        definition.value_parser(clap::value_parser!(String))
    } else {
        definition
    }
}

fn has_type<T: 'static>(definition: &Arg) -> bool {
    definition.get_value_parser().type_id() == TypeId::of::<T>()
}

fn has_value_name(definition: &Arg, name: &str) -> bool {
    matches!(definition.get_value_names(), Some([only]) if only == name)
}

fn camel_case(name: &str) -> String {
    let mut words = name.split(['-', '_']);
    let mut joined = words.next().unwrap_or_default().to_owned();
    for word in words {
        let mut letters = word.chars();
        joined.extend(letters.next().map(|first| first.to_ascii_uppercase()));
        joined.extend(letters);
    }
    joined
}
