//! JSON output in the format of MongooseIM's `mongooseimctl`:
//! `{"data":{CATEGORY:{COMMAND:RESULT}}}`, or
//! `{"errors":[{"message":...,"path":[CATEGORY,COMMAND],"extensions":{"code":...}}]}`.

use std::io::{self, Write};

use meerkat_admin::{AdminCommand, commands};
use serde_json::{Value, json};

use super::failure::Failure;
use super::terminal::escape;

/// A command's category and name.
pub struct ResultPath {
    category: String,
    name: String,
}

impl ResultPath {
    /// Names a command.
    pub fn new(category: &str, name: &str) -> ResultPath {
        ResultPath {
            category: category.to_owned(),
            name: name.to_owned(),
        }
    }

    /// Returns whether the command is a list that never ends.
    pub fn is_stream(&self) -> bool {
        let name = format!("{}/{}", self.category, self.name);
        commands::rules().any(|rule| rule.is_stream && rule.command == name)
    }

    /// Returns the start of the document, up to the result.
    pub fn open(&self) -> String {
        format!(r#"{{"data":{{"{}":{{"{}":"#, self.category, self.name)
    }
}

/// Returns a command's category and name, which are the keys of its serialized request.
pub fn path(command: &AdminCommand) -> ResultPath {
    fn key(value: &Value) -> Option<(&String, &Value)> {
        value.as_object()?.iter().next()
    }
    let value = serde_json::to_value(command).expect("every argument is a JSON value");
    let names = key(&value).and_then(|(category, inside)| Some((category, key(inside)?.0)));
    names.map_or_else(
        || ResultPath::new("", ""),
        |(category, name)| ResultPath::new(category, name),
    )
}

/// Prints a single result.
pub fn done(out: &mut impl Write, path: &ResultPath, result: &Value) -> io::Result<()> {
    let result = escape(&result.to_string());
    writeln!(out, "{}{result}}}}}}}", path.open())
}

/// Prints the next item of a list. `before` is the number of items already printed.
pub fn item(out: &mut impl Write, path: &ResultPath, before: u64, item: &Value) -> io::Result<()> {
    let item = escape(&item.to_string());
    match before {
        0 => write!(out, "{}[{item}", path.open()),
        _ => write!(out, ",{item}"),
    }
}

/// Ends a list of `items` items.
pub fn end(out: &mut impl Write, path: &ResultPath, items: u64) -> io::Result<()> {
    match items {
        0 => done(out, path, &json!([])),
        _ => writeln!(out, "]}}}}}}"),
    }
}

/// Prints the error of a command.
pub fn failure(out: &mut impl Write, path: &ResultPath, failure: &Failure) -> io::Result<()> {
    match failure {
        // Part of a list has been printed, so an error object would not be valid JSON.
        Failure::Interrupted(_) | Failure::Output(_) => writeln!(out),
        _ => {
            let mut error = json!({
                "message": failure.to_string(),
                "path": [path.category, path.name],
                "extensions": { "code": failure.error_code() },
            });
            if let Failure::Refused(refusal) = failure
                && let Some(reason) = refusal.reason
            {
                error["extensions"]["reason"] = json!(reason);
            }
            writeln!(out, "{}", json!({ "errors": [error] }))
        }
    }
}

/// Prints the error for an invalid command line.
pub fn usage(out: &mut impl Write, message: &str) -> io::Result<()> {
    let error =
        json!({ "message": message.trim_end(), "path": [], "extensions": { "code": "usage" } });
    writeln!(out, "{}", json!({ "errors": [error] }))
}
