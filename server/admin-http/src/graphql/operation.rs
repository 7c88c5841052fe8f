//! The row of an operation: its command, and the translation of arguments, result and errors.

use meerkat_admin::{Code, Refusal, Subject};
use serde_json::{Value, json};

use super::api::Category;
use super::error::field_error;

/// The arguments that select a page of a list.
const PAGING_ARGUMENTS: [&str; 3] = ["limit", "pageSize", "index"];

/// Builds a JSON value from the arguments of an operation.
type FromArguments = fn(&Value) -> Value;

/// A query, mutation or subscription. `super::admin` has examples.
#[derive(Clone, Copy)]
pub struct Operation {
    name: Option<&'static str>,
    pub(super) action: Action,
    pub(super) user_argument: Option<&'static str>,
    bare: &'static [&'static str],
    arguments: Option<FromArguments>,
    pub(super) around: Option<(&'static str, FromArguments)>,
    pub(super) extra_field: Option<(&'static str, &'static str, FromArguments)>,
    result: Option<fn(Value, &Value) -> Value>,
    recover: Option<fn(&Refusal, &Value) -> Option<Value>>,
    errors: &'static [ErrorCode],
    extensions: Option<FromArguments>,
}

/// The way in which an operation is executed.
#[derive(Clone, Copy)]
pub(super) enum Action {
    /// It runs this command.
    Command(&'static str),
    /// It fails, for this reason.
    NotSupported(&'static str),
}

/// MongooseIM's code for some refusals.
#[derive(Clone, Copy)]
pub struct ErrorCode {
    code: Code,
    subject: Option<Subject>,
    name: &'static str,
}

/// Translates each refusal with this code.
pub const fn on(code: Code, name: &'static str) -> ErrorCode {
    ErrorCode {
        code,
        subject: None,
        name,
    }
}

/// Translates each refusal with this code and subject.
pub const fn about(code: Code, subject: Subject, name: &'static str) -> ErrorCode {
    ErrorCode {
        code,
        subject: Some(subject),
        name,
    }
}

impl Operation {
    /// Returns an operation that has the name, arguments and result of a command such as
    /// `account/checkUser`.
    pub const fn command(command: &'static str) -> Operation {
        Operation::new(Action::Command(command))
    }

    /// Returns an operation that fails with `not_supported`. `why` names the alternative.
    pub const fn not_supported(name: &'static str, why: &'static str) -> Operation {
        Operation::new(Action::NotSupported(why)).named(name)
    }

    const fn new(action: Action) -> Operation {
        Operation {
            name: None,
            action,
            user_argument: None,
            bare: &[],
            arguments: None,
            around: None,
            extra_field: None,
            result: None,
            recover: None,
            errors: &[],
            extensions: None,
        }
    }

    /// Sets the name in the schema, if it is not that of the command.
    pub const fn named(mut self, name: &'static str) -> Operation {
        self.name = Some(name);
        self
    }

    /// Gives this argument the JID of the calling user, unless the request has a value for it.
    pub const fn user_as(mut self, argument: &'static str) -> Operation {
        self.user_argument = Some(argument);
        self
    }

    /// Removes the resource from these JID arguments, where MongooseIM ignores it.
    pub const fn bare(mut self, arguments: &'static [&'static str]) -> Operation {
        self.bare = arguments;
        self
    }

    /// Builds the command's arguments from those of the operation, after `bare`.
    pub const fn arguments(mut self, build: FromArguments) -> Operation {
        self.arguments = Some(build);
        self
    }

    /// Runs a second command before and after the first, and discards its results. It may find
    /// nothing to act on, and an error of the first takes precedence. `build` gets the arguments
    /// after `bare`.
    pub const fn around(mut self, command: &'static str, build: FromArguments) -> Operation {
        self.around = Some((command, build));
        self
    }

    /// Adds a field to the converted result, whose value is the result of another command. That
    /// command runs only if the request selects the field, and must need no further rights.
    pub const fn extra_field(
        mut self,
        name: &'static str,
        command: &'static str,
        build: FromArguments,
    ) -> Operation {
        self.extra_field = Some((name, command, build));
        self
    }

    /// Converts the command's result, or each event of a subscription. A list is an array. The
    /// second parameter has the arguments of the operation.
    pub const fn result(mut self, convert: fn(Value, &Value) -> Value) -> Operation {
        self.result = Some(convert);
        self
    }

    /// Turns some refusals into the operation's value.
    pub const fn recover(mut self, convert: fn(&Refusal, &Value) -> Option<Value>) -> Operation {
        self.recover = Some(convert);
        self
    }

    /// Sets error codes. The first that matches applies.
    pub const fn errors(mut self, errors: &'static [ErrorCode]) -> Operation {
        self.errors = errors;
        self
    }

    /// Builds the entries of an error's `extensions`, other than `code`, from the arguments of the
    /// operation.
    pub const fn extensions(mut self, build: FromArguments) -> Operation {
        self.extensions = Some(build);
        self
    }

    pub(super) fn name(&self) -> &'static str {
        let (Action::Command(text) | Action::NotSupported(text)) = self.action;
        let last_word = || text.rsplit('/').next().unwrap_or_default();
        self.name.unwrap_or_else(last_word)
    }

    /// Returns the arguments for the operation's command.
    pub(super) fn command_arguments(&self, arguments: &Value) -> Value {
        let mut adjusted = self.without_resources(arguments);
        // MongooseIM's integers are unbounded, so a backend may pass its largest one for "all".
        for name in PAGING_ARGUMENTS {
            clamp(&mut adjusted, name, u32::MAX);
        }
        match self.arguments {
            Some(build) => build(&adjusted),
            None => adjusted,
        }
    }

    /// Returns the second command with its arguments.
    pub(super) fn second_command(&self, arguments: &Value) -> Option<(&'static str, Value)> {
        let (command, build) = self.around?;
        Some((command, build(&self.without_resources(arguments))))
    }

    fn without_resources(&self, arguments: &Value) -> Value {
        let mut adjusted = arguments.clone();
        for name in self.bare {
            if let Some(argument) = adjusted.get_mut(*name) {
                remove_resources(argument);
            }
        }
        adjusted
    }

    /// Converts the outcome of the command to the operation's value, which may be an error.
    pub(super) fn translate(
        &self,
        category: &Category,
        outcome: Result<Value, Refusal>,
        arguments: &Value,
    ) -> Value {
        let refusal = match (outcome, self.result) {
            (Ok(result), Some(convert)) => return convert(result, arguments),
            (Ok(result), None) => return result,
            (Err(refusal), _) => refusal,
        };
        if let Some(value) = self
            .recover
            .and_then(|convert| convert(&refusal, arguments))
        {
            return value;
        }
        let matches = |error: &&ErrorCode| {
            error.code == refusal.code
                && (error.subject.is_none() || error.subject == refusal.subject)
        };
        let known = self.errors.iter().chain(category.errors).find(matches);
        let code = match (known, refusal.code) {
            (Some(known), _) => known.name.to_owned(),
            (None, code) if code == Code::Disabled || refusal.subject == Some(Subject::Module) => {
                let modules = json!({ "not_loaded_modules": category.module.as_slice() });
                return field_error("deps_not_loaded", &refusal.message, modules);
            }
            (None, Code::Forbidden) => "no_permissions".to_owned(),
            (None, code) => snake_case(&code.name()),
        };
        let extensions = self.extensions.map(|build| build(arguments));
        field_error(&code, &refusal.message, extensions.unwrap_or_default())
    }
}

/// Lowers an integer argument to `max`, if it is larger.
pub fn clamp(arguments: &mut Value, name: &str, max: u32) {
    if arguments[name].as_u64() > Some(max.into()) {
        arguments[name] = max.into();
    }
}

/// Removes the resource from a JID, from an object's `jid`, or from each item of a list.
fn remove_resources(argument: &mut Value) {
    match argument {
        Value::String(jid) => jid.truncate(jid.find('/').unwrap_or(jid.len())),
        Value::Array(items) => items.iter_mut().for_each(remove_resources),
        other => {
            if let Some(jid) = other.get_mut("jid") {
                remove_resources(jid);
            }
        }
    }
}

/// Converts the name of a `Code` to the style of MongooseIM's codes.
pub fn snake_case(camel_case: &str) -> String {
    let mut text = String::new();
    for letter in camel_case.chars() {
        if letter.is_ascii_uppercase() {
            text.push('_');
        }
        text.push(letter.to_ascii_lowercase());
    }
    text
}
