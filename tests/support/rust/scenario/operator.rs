//! The operator's steps: admin commands and their replies.

use serde_json::Value;

use super::placeholders::{Known, Wanted, wanted};
use super::run::{Done, Run};
use super::step::{Block, ByOperator};

impl Run {
    pub(super) async fn by_operator(&mut self, action: &ByOperator) -> Done {
        match action {
            ByOperator::Run {
                command,
                arguments,
                succeeds,
            } => {
                let arguments = arguments.as_ref().map(json).transpose()?;
                let arguments = fill_strings(arguments.unwrap_or_default(), &self.known);
                self.note("operator", ">", &format!("{command} {arguments}"));
                let outcome = self.server.command(0, command, arguments).await;
                let has_succeeded = outcome.is_ok();
                if command == "domain/remove" {
                    // A scenario's server runs no background jobs, and this one removes domains.
                    for node in &self.server.nodes {
                        node.start_domain_removal();
                    }
                }
                let (Ok(reply) | Err(reply)) = outcome;
                self.note("operator", "<", &reply.to_string());
                self.reply = reply;
                if has_succeeded != *succeeds {
                    return Err(format!("unexpected reply: {}", self.reply));
                }
            }
            ByOperator::Get(pattern) => {
                let pattern = json(pattern)?;
                if !contains(&self.reply, &pattern, &mut self.known)? {
                    return Err(format!("expected: {pattern}\ngot:      {}", self.reply));
                }
            }
        }
        Ok(())
    }
}

fn json(block: &Block) -> Result<Value, String> {
    serde_json::from_str(&block.text).map_err(|error| format!("invalid JSON: {error}"))
}

/// Replaces each string that is the name of a remembered value, in braces.
fn fill_strings(value: Value, known: &Known) -> Value {
    match value {
        Value::String(text) => {
            let name = text
                .strip_prefix('{')
                .and_then(|rest| rest.strip_suffix('}'));
            let remembered = name.and_then(|name| known.get(name)).cloned();
            Value::String(remembered.unwrap_or(text))
        }
        Value::Object(fields) => fields
            .into_iter()
            .map(|(key, value)| (key, fill_strings(value, known)))
            .collect(),
        other => other,
    }
}

/// Returns whether a value has all fields of the pattern. Arrays must have the same length.
fn contains(value: &Value, pattern: &Value, known: &mut Known) -> Result<bool, String> {
    let pairs: Vec<(&Value, &Value)> = match (value, pattern) {
        (Value::Object(_), Value::Object(fields)) => {
            let pair = |(key, field)| (&value[key], field);
            fields.iter().map(pair).collect()
        }
        (Value::Array(items), Value::Array(patterns)) if items.len() == patterns.len() => {
            items.iter().zip(patterns).collect()
        }
        (_, Value::String(pattern)) => {
            return Ok(match (wanted(pattern, known)?, value.as_str()) {
                (Wanted::Any | Wanted::Date, _) => !value.is_null(),
                (Wanted::Absent, _) => value.is_null(),
                (_, None) => false,
                (Wanted::New(name), Some(text)) => {
                    known.insert(name, text.to_owned());
                    true
                }
                (Wanted::Other(other), Some(text)) => text != other,
                (Wanted::Exactly(expected), Some(text)) => text == expected,
            });
        }
        _ => return Ok(value == pattern),
    };
    for (value, pattern) in pairs {
        if !contains(value, pattern, known)? {
            return Ok(false);
        }
    }
    Ok(true)
}
