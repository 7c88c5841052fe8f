//! Builds a command from the arguments of a remote caller, by way of the command-line parser.

use std::error::Error;

use clap::FromArgMatches;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use serde::Deserialize;
use serde_json::Value;

use super::{Argument, ArgumentType, CatalogEntry, PROGRAM};
use crate::commands::stanza::StanzaCommand;
use crate::{AdminCommand, Code, Refusal};

/// The number of characters of an unknown name that an error quotes.
const MAX_QUOTED_CHARS: usize = 64;

impl CatalogEntry {
    /// Builds the command from a JSON object. A null value is the same as a missing key.
    pub fn parse_json(&self, arguments: Value) -> Result<AdminCommand, Refusal> {
        match self.deserialize_send(&arguments) {
            Some(command) => Ok(AdminCommand::Stanza(command)),
            None => self.parse_as_command_line(arguments),
        }
    }

    /// A shortcut for the commands that backends call thousands of times per second, for which the
    /// command-line parser is a fifth of the work. That parser still describes every error.
    pub fn deserialize_send(&self, arguments: &Value) -> Option<StanzaCommand> {
        // Serde also takes an array for a struct, and an object for an enum.
        if arguments.as_object()?.values().any(Value::is_object) {
            return None;
        }
        let command = match self.rule.command {
            // Only the parser knows which other arguments can replace the body.
            "stanza/sendMessage" if arguments["body"].is_string() => {
                Deserialize::deserialize(arguments).map(StanzaCommand::SendMessage)
            }
            "stanza/sendStanza" => {
                Deserialize::deserialize(arguments).map(StanzaCommand::SendStanza)
            }
            _ => return None,
        };
        command.ok()
    }

    /// Like [`Self::parse_json`], but never takes the shortcut.
    pub fn parse_as_command_line(&self, arguments: Value) -> Result<AdminCommand, Refusal> {
        let mut object = match arguments {
            Value::Object(object) => object,
            Value::Null => serde_json::Map::new(),
            _ => return Err(bad("the arguments must be a JSON object".to_owned())),
        };
        let mut values = Vec::new();
        for argument in &self.arguments {
            match object.remove(&argument.name).unwrap_or_default() {
                Value::Null => {}
                // The parser would take it for a missing argument, which means all domains.
                Value::Array(items) if items.is_empty() && argument.is_domain_list() => {
                    let name = &argument.name;
                    let why = format!("the argument {name} is empty; omit it for all domains");
                    return Err(bad(why));
                }
                // The parser would report a missing argument.
                Value::Array(items)
                    if items.is_empty() && argument.is_list && argument.is_required =>
                {
                    let why = format!("the argument {} must not be empty", argument.name);
                    return Err(bad(why));
                }
                Value::Array(items) if argument.is_list => {
                    for item in items {
                        values.push((argument, text(argument, item)?));
                    }
                }
                _ if argument.is_list => return Err(wrong_type(argument, "an array")),
                value => values.push((argument, text(argument, value)?)),
            }
        }
        match object.keys().next() {
            Some(unknown) => Err(self.unknown_argument(unknown)),
            None => self.parse(values),
        }
    }

    /// Builds the command from the values of its arguments, as text. Positional arguments must be
    /// in order.
    pub fn parse(&self, values: Vec<(&Argument, String)>) -> Result<AdminCommand, Refusal> {
        let name = [PROGRAM].into_iter().chain(self.rule.command.split('/'));
        let mut words: Vec<String> = name.map(str::to_owned).collect();
        // Each value is attached with `=` or follows `--`, so none is taken for an option.
        let mut positional = vec!["--".to_owned()];
        for (argument, value) in values {
            let definition = &argument.definition;
            match definition.get_long() {
                Some(long) if definition.get_action().takes_values() => {
                    words.push(format!("--{long}={value}"));
                }
                Some(long) => words.extend((value == "true").then(|| format!("--{long}"))),
                None => positional.push(value),
            }
        }
        words.append(&mut positional);
        let idle = self.idle_parsers.lock().pop();
        let mut parser = idle.unwrap_or_else(|| self.parser.clone());
        let matches = parser.try_get_matches_from_mut(words);
        self.idle_parsers.lock().push(parser);
        matches
            .and_then(|mut matches| AdminCommand::from_arg_matches_mut(&mut matches))
            .map_err(|error| bad(self.describe(&error)))
    }

    fn unknown_argument(&self, name: &str) -> Refusal {
        let name: String = name.chars().take(MAX_QUOTED_CHARS).collect();
        let known: Vec<&str> = self.arguments.iter().map(|known| &*known.name).collect();
        let command = self.rule.command;
        bad(match known[..] {
            [] => format!("unknown argument {name:?}: {command} takes no arguments"),
            _ => format!(
                "unknown argument {name:?}: {command} takes {}",
                known.join(", ")
            ),
        })
    }

    /// Describes a parser error with the arguments' names in JSON.
    fn describe(&self, error: &clap::Error) -> String {
        let names = self.names(error.get(ContextKind::InvalidArg));
        match (error.kind(), error.get(ContextKind::ValidValue)) {
            (ErrorKind::MissingRequiredArgument, _) => format!("missing argument: {names}"),
            (ErrorKind::ArgumentConflict, _) => {
                let others = self.names(error.get(ContextKind::PriorArg));
                format!("the argument {names} cannot be used with {others}")
            }
            (ErrorKind::InvalidValue, Some(ContextValue::Strings(valid))) if !valid.is_empty() => {
                format!("the argument {names} must be one of {}", valid.join(", "))
            }
            _ => match error.source() {
                Some(cause) => format!("invalid value for {names}: {cause}"),
                None => format!("invalid value for {names}"),
            },
        }
    }

    /// Translates clap's notation, such as `--user <JID>`, or `<--name <NAME>|--user <JID>>` for a
    /// group of alternatives.
    fn names(&self, context: Option<&ContextValue>) -> String {
        let notations = match context {
            Some(ContextValue::String(notation)) => std::slice::from_ref(notation),
            Some(ContextValue::Strings(notations)) => notations,
            _ => &[],
        };
        let translate = |notation: &String| {
            let is_named = |argument: &&Argument| {
                let own = argument.definition.to_string();
                *notation == own || (notation.contains('|') && notation.contains(&own))
            };
            let named = self.arguments.iter().filter(is_named);
            let names: Vec<&str> = named.map(|argument| &*argument.name).collect();
            names.join(" or ")
        };
        let names: Vec<String> = notations.iter().map(translate).collect();
        names.join(", ")
    }
}

fn text(argument: &Argument, value: Value) -> Result<String, Refusal> {
    match (&argument.type_, value) {
        (ArgumentType::Json, value) => Ok(value.to_string()),
        (ArgumentType::Boolean, Value::Bool(value)) => Ok(value.to_string()),
        (ArgumentType::Boolean, _) => Err(wrong_type(argument, "true or false")),
        (ArgumentType::Integer, Value::Number(number)) if !number.is_f64() => {
            Ok(number.to_string())
        }
        (ArgumentType::Integer, Value::String(text)) if argument.is_size() => Ok(text),
        (ArgumentType::Integer, _) => Err(wrong_type(argument, "a whole number")),
        (_, Value::String(text)) => Ok(text),
        _ if argument.is_list => Err(wrong_type(argument, "an array of strings")),
        _ => Err(wrong_type(argument, "a string")),
    }
}

fn wrong_type(argument: &Argument, expected: &str) -> Refusal {
    bad(format!("the argument {} must be {expected}", argument.name))
}

fn bad(why: String) -> Refusal {
    Refusal::new(Code::BadRequest, why)
}
