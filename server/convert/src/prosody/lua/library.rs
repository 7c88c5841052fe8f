//! The functions of Lua's standard library whose results follow from their arguments.

use super::statements::CONFIGURING;
use super::value::Value;
use super::{Folded, Reader};
use crate::unread::is_listed;

impl Reader<'_> {
    pub(super) fn call(&mut self, function: &Value, arguments: &[Value]) -> Folded<Value> {
        match function {
            Value::Global(name) => match self.call_prosody(name, arguments)? {
                Some(result) => Ok(result),
                None => self.call_library(name, arguments),
            },
            Value::Function(function) => self.call_own(function, arguments),
            Value::Section(section) => self.configure_section(*section, arguments),
            other => Ok(other.unusable()),
        }
    }

    pub(super) fn call_library(&mut self, name: &str, arguments: &[Value]) -> Folded<Value> {
        let result = match (name, arguments) {
            ("os.getenv", [Value::Text(name)]) => Some(self.environment_variable(name)),
            ("assert", [value, ..]) if value.truth() == Some(false) => {
                self.report("this assertion fails: supply the environment variable that it needs");
                Some(Value::unknown(format!(
                    "the assertion in line {} fails",
                    self.at.line
                )))
            }
            ("assert", [value, ..]) => Some(value.clone()),
            ("table.insert", [Value::Table(table), value]) => {
                self.effects += 1;
                self.set(*table, self.field(None, value.clone()))?;
                Some(Value::Nil)
            }
            ("table.unpack" | "unpack", [Value::Table(table)]) => {
                Some(Value::Several(self.list(*table)?.into()))
            }
            ("ipairs", [Value::Table(table)]) => {
                let entries = (1_u32..).zip(self.list(*table)?);
                let rounds = entries.map(|(index, value)| vec![Value::Number(index.into()), value]);
                Some(Value::Iterator(rounds.collect()))
            }
            ("string.gmatch", [Value::Text(text), Value::Text(pattern)]) => {
                self.charge(
                    text.len()
                        .saturating_mul(pattern.len() + size_of::<Value>()),
                )?;
                split(text, pattern)
            }
            ("string.format", [Value::Text(pattern), values @ ..]) => {
                let texts = values.iter().filter_map(Value::text);
                self.charge(texts.map(|text| text.len()).sum())?;
                format(pattern, values)
            }
            (_, [value]) if value.truth().is_some() => convert(name, value),
            _ => None,
        };
        Ok(result.unwrap_or_else(|| {
            let unknown = arguments.iter().find(|value| value.truth().is_none());
            let reason = unknown.map_or_else(
                || {
                    format!(
                        "the call of `{name}` in line {} is not supported",
                        self.at.line
                    )
                },
                Value::reason,
            );
            // A function that is passed on, as to `pcall`, may be called.
            let may_configure = |value: &Value| match value {
                Value::Global(name) => is_listed(CONFIGURING, name),
                other => matches!(other, Value::Function(_)),
            };
            if is_listed(CONFIGURING, name) || arguments.iter().any(may_configure) {
                self.report_code(&reason);
            }
            Value::unknown(reason)
        }))
    }
}

fn convert(function: &str, value: &Value) -> Option<Value> {
    Some(match (function, value) {
        ("tonumber", _) => value.number().map_or(Value::Nil, Value::Number),
        ("tostring", Value::Nil) => "nil".into(),
        ("tostring", Value::Boolean(value)) => value.to_string().as_str().into(),
        ("tostring", _) => Value::Text(value.text()?),
        ("math.floor", _) => Value::Number(value.number()?.floor()),
        ("string.lower", _) => value.text()?.to_ascii_lowercase().as_str().into(),
        ("string.upper", _) => value.text()?.to_ascii_uppercase().as_str().into(),
        _ => return None,
    })
}

/// `string.format` with `%s` and `%d`.
fn format(pattern: &str, values: &[Value]) -> Option<Value> {
    let mut parts = pattern.split('%');
    let mut text = parts.next()?.to_owned();
    for (index, part) in parts.enumerate() {
        text.extend([&values.get(index)?.text()?, part.strip_prefix(['s', 'd'])?]);
    }
    Some(text.as_str().into())
}

/// `string.gmatch` with a pattern that excludes separators, such as `[^%s,]+`.
fn split(text: &str, pattern: &str) -> Option<Value> {
    let separators = match pattern.trim_matches(['(', ')']) {
        "%S+" => "%s",
        class => class.strip_circumfix("[^", "]+")?,
    };
    let separators = separators.replace("%s", " \t\r\n");
    if separators.contains(['%', '-', ']']) {
        return None;
    }
    let parts = text
        .split(|char| separators.contains(char))
        .filter(|part| !part.is_empty());
    Some(Value::Iterator(
        parts.map(|part| vec![part.into()]).collect(),
    ))
}
