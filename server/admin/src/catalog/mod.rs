//! The table of commands that remote front ends offer. It joins each rule with the command-line
//! definition of its command, so all front ends have the same arguments, defaults and validation.

mod argument;
mod parse;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use clap::Subcommand;
use serde_json::Value;

pub use self::argument::{Argument, ArgumentType};
use super::rule::Rule;
use super::{AdminCommand, Code, Refusal, commands};

const PROGRAM: &str = "meerkatctl";

/// A command that has a rule.
pub struct CatalogEntry {
    /// The command's name and access rule.
    pub rule: &'static Rule,
    /// The help text.
    pub description: String,
    /// The further paragraphs of the long help text, if it has any.
    pub details: Option<String>,
    /// The arguments that a remote caller can set.
    pub arguments: Vec<Argument>,
    /// The command line of `meerkatctl` with only this command.
    parser: clap::Command,
    /// Copies of `parser` for reuse, because parsing needs exclusive access and a copy is expensive.
    /// There is at most one for each thread.
    idle_parsers: parking_lot::Mutex<Vec<clap::Command>>,
}

#[derive(Default)]
struct Catalog {
    entries: BTreeMap<&'static str, CatalogEntry>,
    /// The names that have subcommands, such as `account` and `mam/cold`.
    categories: BTreeSet<String>,
}

static CATALOG: LazyLock<Catalog> = LazyLock::new(|| {
    let mut catalog = Catalog::default();
    for category in command_line().get_subcommands() {
        catalog.add(category.get_name().to_owned(), category);
    }
    catalog
});

/// Returns the command with a name such as `account/registerUser`.
pub fn find(name: &str) -> Option<&'static CatalogEntry> {
    CATALOG.entries.get(name)
}

/// Builds the command with this name from its arguments in JSON.
pub fn parse(name: &str, arguments: Value) -> Result<AdminCommand, Refusal> {
    let unknown = || Refusal::new(Code::NotFound, format!("there is no command {name}"));
    find(name).ok_or_else(unknown)?.parse_json(arguments)
}

/// Returns all commands, sorted by name.
pub fn entries() -> impl Iterator<Item = &'static CatalogEntry> {
    CATALOG.entries.values()
}

pub(super) fn is_category(name: &str) -> bool {
    CATALOG.categories.contains(name)
}

/// Returns the definition of all commands, including those without a rule.
pub fn command_line() -> clap::Command {
    AdminCommand::augment_subcommands(clap::Command::new(PROGRAM))
}

impl Catalog {
    fn add(&mut self, name: String, definition: &clap::Command) {
        for command in definition.get_subcommands() {
            self.add(format!("{name}/{}", command.get_name()), command);
        }
        if definition.has_subcommands() {
            self.categories.insert(name);
        } else if let Some(rule) = commands::rules().find(|rule| rule.command == name) {
            let entry = CatalogEntry::new(rule, definition);
            self.entries.insert(rule.command, entry);
        }
    }
}

impl CatalogEntry {
    fn new(rule: &'static Rule, definition: &clap::Command) -> CatalogEntry {
        let mut command = definition.clone().mut_args(argument::without_file_access);
        command.build();
        let arguments = command
            .get_arguments()
            .filter_map(|argument| Argument::new(argument, &command))
            .collect();
        let description = command.get_about().map(ToString::to_string);
        let long_help = command.get_long_about().map(ToString::to_string);
        let details = long_help.and_then(|text| Some(text.split_once("\n\n")?.1.to_owned()));
        let mut parser = definition.clone().mut_args(argument::without_file_access);
        for parent in rule.command.rsplit('/').skip(1).chain([PROGRAM]) {
            parser = clap::Command::new(parent).subcommand(parser);
        }
        let mut parser = parser.disable_help_flag(true).disable_help_subcommand(true);
        parser.build();
        CatalogEntry {
            rule,
            description: description.unwrap_or_default(),
            details,
            arguments,
            parser,
            idle_parsers: parking_lot::Mutex::default(),
        }
    }

    /// Returns the first sentence of the help text. Later sentences may apply only to the shell.
    pub fn summary(&self) -> &str {
        first_sentence(&self.description)
    }
}

fn first_sentence(text: &str) -> &str {
    text.split(". ").next().unwrap_or_default()
}
