//! Generates the command tables of `docs/reference/meerkatctl.md`. The names, options and
//! descriptions come from the clap definitions, and the results from `priv/openapi.json`.

use std::collections::BTreeSet;

use clap::{Arg, Command, CommandFactory};
use meerkat_base::testing::{assert_generated_file, read, replace_region};
use meerkat_ctl::Arguments;
use serde_json::Value;

const PAGE: &str = "docs/reference/meerkatctl.md";

/// The most keys of a result that a table cell lists.
const MAX_KEYS: usize = 26;

/// The page has a region for each category, and `general` for the commands without one.
#[test]
fn tables_are_current() {
    let api = OpenApi(serde_json::from_str(&read("priv/openapi.json")).expect("JSON"));
    let mut page = read(PAGE);
    let mut general = Vec::new();
    for command in Arguments::command().get_subcommands() {
        let rows = rows(command, command.get_name(), &api);
        if command.has_subcommands() {
            page = replace_region(&page, command.get_name(), &table(&rows));
        } else {
            general.extend(rows);
        }
    }
    page = replace_region(&page, "general", &table(&general));
    assert_generated_file(PAGE, &page, "MEERKAT_WRITE_COMMANDS");
}

struct Row {
    name: String,
    options: String,
    description: String,
    /// `None` if the HTTP API lacks the command.
    result: Option<String>,
}

/// Returns the row of a command, or the rows of all commands of a category.
fn rows(command: &Command, name: &str, api: &OpenApi) -> Vec<Row> {
    if command.has_subcommands() {
        return command
            .get_subcommands()
            .flat_map(|child| rows(child, &format!("{name} {}", child.get_name()), api))
            .collect();
    }
    let options: Vec<String> = command.get_arguments().map(describe_argument).collect();
    vec![Row {
        name: name.to_owned(),
        options: options.join(", "),
        description: command.get_about().expect("a help text").to_string(),
        result: api.describe_result(name),
    }]
}

fn table(rows: &[Row]) -> String {
    let has_results = rows.iter().any(|row| row.result.is_some());
    let columns = if has_results { 4 } else { 3 };
    let line = |cells: [&str; 4]| {
        let cells = cells.map(|cell| cell.replace('|', "\\|"));
        format!("| {} |\n", cells[..columns].join(" | "))
    };
    let mut text = line(["Command", "Options", "Description", "JSON result"]);
    text += &"|---".repeat(columns);
    text += "|\n";
    for row in rows {
        let name = format!("`{}`", row.name);
        let result = row.result.as_deref().unwrap_or("see below");
        text += &line([&name, &row.options, &row.description, result]);
    }
    text
}

fn describe_argument(argument: &Arg) -> String {
    let long = argument.get_long().map(|long| format!("--{long}"));
    let words: Vec<String> = long.into_iter().chain(placeholder(argument)).collect();
    let usage = format!("`{}`", words.join(" "));
    match argument.get_default_values() {
        [default] if !default.is_empty() && !argument.is_hide_default_value_set() => {
            format!("{usage} ({})", default.to_string_lossy())
        }
        _ if argument.is_required_set() => format!("**{usage}**"),
        _ => usage,
    }
}

/// Returns the possible values of an argument, or else the name of its value.
fn placeholder(argument: &Arg) -> Option<String> {
    if !argument.get_action().takes_values() {
        return None;
    }
    let values = argument.get_possible_values();
    let names: Vec<&str> = values.iter().map(|value| value.get_name()).collect();
    if names.is_empty() {
        Some(argument.get_value_names()?.first()?.to_string())
    } else {
        Some(names.join("|"))
    }
}

struct OpenApi(Value);

impl OpenApi {
    fn describe_result(&self, command: &str) -> Option<String> {
        let path = self.0["paths"].get(format!("/v1/{}", command.replace(' ', "/")))?;
        let content = &path["post"]["responses"]["200"]["content"];
        // The HTTP API wraps the items of streams and lists, and `meerkatctl` does not.
        let result = match content.get("application/x-ndjson") {
            Some(stream) => &stream["schema"]["properties"]["item"],
            None => {
                let schema = &content["application/json"]["schema"];
                schema.pointer("/properties/items").unwrap_or(schema)
            }
        };
        Some(self.describe(result))
    }

    fn describe(&self, schema: &Value) -> String {
        if let Some(target) = self.target(schema) {
            return self.describe(target);
        }
        if let Some(item) = schema.get("items") {
            return format!("list of {}", self.describe(item));
        }
        let keys = Vec::from_iter(self.keys(schema));
        if (1..=MAX_KEYS).contains(&keys.len()) {
            format!("`{}`", keys.join("`, `"))
        } else {
            schema["type"].as_str().unwrap_or("object").to_owned()
        }
    }

    /// Returns the keys of an object, including those of all its variants.
    fn keys(&self, schema: &Value) -> BTreeSet<String> {
        let own = schema["properties"].as_object().into_iter();
        let variants = schema["oneOf"].as_array().into_iter().flatten();
        let parts = variants.chain(self.target(schema));
        own.flat_map(|properties| properties.keys().cloned())
            .chain(parts.flat_map(|part| self.keys(part)))
            .collect()
    }

    /// Returns the schema to which `schema` refers.
    fn target(&self, schema: &Value) -> Option<&Value> {
        self.0.pointer(schema["$ref"].as_str()?.strip_prefix('#')?)
    }
}
