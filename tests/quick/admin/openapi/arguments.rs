//! The schema of a command's request body.

use std::error::Error;

use meerkat_admin::catalog::{Argument, ArgumentType, CatalogEntry};
use meerkat_admin::commands::shared::json_arg::InvalidJson;
use meerkat_admin::rule::{Rule, Target};
use schemars::generate::SchemaSettings;
use serde_json::{Map, Value, json};

use super::examples::Examples;
use meerkat_tests::samples;

/// Sentences of the help texts that start with one of these apply only to the shell.
const SHELL_ADVICE: [&str; 2] = ["Exit code", "Other users of this machine"];

/// Returns the schema and an example.
pub fn media_type(entry: &CatalogEntry, examples: &Examples) -> Value {
    let mut schema = schema(entry);
    let example = examples.request(entry, &schema);
    let with = |request: &Value, argument: &Argument, value: Value| {
        let mut request = request.clone();
        request[&argument.name] = value;
        request
    };
    let is_valid = |request: &Value| entry.parse_json(request.clone()).is_ok();
    let extend = |argument| with(&example, argument, examples.argument(argument, &schema));
    let requests: Vec<_> = entry
        .arguments
        .iter()
        .map(extend)
        .filter(is_valid)
        .collect();
    // Generated clients always send a default, so one that conflicts with another argument is only
    // described.
    for argument in entry
        .arguments
        .iter()
        .filter(|a| a.type_ != ArgumentType::Boolean)
    {
        let property = &mut schema["properties"][&argument.name];
        let default = property["default"].clone();
        let conflicts = |request| !is_valid(&with(request, argument, default.clone()));
        if !default.is_null() && requests.iter().any(conflicts) {
            let description = property["description"].as_str().unwrap();
            property["description"] = format!("{description}. Default: {default}").into();
            property.as_object_mut().unwrap().remove("default");
        }
    }
    json!({ "schema": schema, "example": example })
}

pub fn schema(entry: &CatalogEntry) -> Value {
    let arguments = entry.arguments.iter();
    let properties = arguments
        .clone()
        .map(|argument| (argument.name.clone(), property(argument, entry.rule)));
    let required = arguments.filter(|argument| argument.is_required);
    json!({
        "type": "object",
        "properties": properties.collect::<Map<_, _>>(),
        "required": required.map(|argument| &argument.name).collect::<Vec<_>>(),
        "additionalProperties": false,
        // The keys of `properties` are sorted, but a form should follow the command line.
        "x-meerkat-order": entry.arguments.iter().map(|argument| &argument.name).collect::<Vec<_>>(),
    })
}

pub fn without_shell_advice(help: &str) -> String {
    let applies = |sentence: &&str| {
        !SHELL_ADVICE
            .iter()
            .any(|advice| sentence.starts_with(advice))
    };
    help.split(". ")
        .filter(applies)
        .collect::<Vec<_>>()
        .join(". ")
}

fn property(argument: &Argument, rule: &Rule) -> Value {
    let mut schema = match &argument.type_ {
        ArgumentType::Boolean => json!({ "type": "boolean" }),
        // The schema has only the number, so that generated clients keep their type.
        ArgumentType::Integer => json!({ "type": "integer" }),
        ArgumentType::Text => json!({ "type": "string" }),
        ArgumentType::Password => json!({ "type": "string", "format": "password" }),
        ArgumentType::Choice(choices) => json!({ "type": "string", "enum": choices }),
        ArgumentType::Json => structure(argument),
    };
    if argument.is_list {
        schema = json!({ "type": "array", "items": schema });
    } else if let [default] = argument.definition.get_default_values()
        && !argument.defaults_to_only_domain()
    {
        let text = default.to_string_lossy();
        schema["default"] = match argument.type_ {
            ArgumentType::Text | ArgumentType::Choice(_) => json!(text),
            _ => serde_json::from_str(&text).expect("the default is a JSON value"),
        };
    }
    schema["description"] = match argument.definition.get_value_names() {
        Some([name]) if name == "FILE" => {
            format!("{} (the contents, not a path)", argument.summary())
        }
        _ => without_shell_advice(&argument.description),
    }
    .into();
    if let Some(scope) = rule
        .targets
        .iter()
        .find_map(|target| scope(target, &argument.name))
    {
        schema["x-meerkat-scope"] = scope.into();
    }
    schema
}

/// Returns the schema of an array or an object. It is inlined, because a type that is also a result
/// has more required fields there.
fn structure(argument: &Argument) -> Value {
    let error = samples::parse_error(argument, "?").expect("the text is not JSON");
    let cause = error.source().and_then(|e| e.downcast_ref::<InvalidJson>());
    let cause = cause.unwrap_or_else(|| panic!("{} must have the type Json", argument.name));
    let settings = SchemaSettings::draft2020_12().with(|s| s.inline_subschemas = true);
    (cause.expected)(&mut settings.into_generator()).to_value()
}

/// Returns how the rights check treats an argument, if `target` names it.
fn scope(target: &Target, name: &str) -> Option<&'static str> {
    let (path, scope) = match *target {
        Target::Recorded(_) | Target::Peer(_) => return None,
        Target::Account(path) | Target::StanzaSender(path) => (path, "account"),
        Target::Scope(path)
        | Target::AccountParts { domain: path, .. }
        | Target::Invitee { domain: path, .. } => (path, "domain"),
    };
    (path.split('.').next() == Some(name)).then_some(scope)
}
