//! The schema of a command's result, from the signature of its handler.

use meerkat_admin::catalog::CatalogEntry;
use meerkat_admin::{Admin, Dispatcher, ItemSender, Refusal, ResultType};
use schemars::SchemaGenerator;
use serde_json::{Value, json};

use meerkat_tests::samples;

pub fn schema(entry: &CatalogEntry, generator: &mut SchemaGenerator) -> Value {
    let command = samples::commands(entry).next();
    let command = command.unwrap_or_else(|| panic!("{} accepts no sample", entry.rule.command));
    command.dispatch(SchemaReader(generator))
}

/// Returns the paths of the parts of a schema that accept any value, or any object.
pub fn untyped_parts(path: &str, schema: &Value) -> Vec<String> {
    const COMBINATORS: [&str; 3] = ["oneOf", "anyOf", "allOf"];
    let has_any = |keys: &[&str]| keys.iter().any(|key| schema.get(*key).is_some());
    let is_object = schema["type"] == "object" || schema["type"][0] == "object";
    let content: &[&str] = if is_object {
        &["properties", "additionalProperties", "$ref"]
    } else {
        &["type", "const", "enum", "$ref"]
    };
    if schema.as_bool() != Some(false) && !has_any(content) && !has_any(&COMBINATORS) {
        return vec![path.to_owned()];
    }
    let mut untyped = Vec::new();
    for (name, property) in schema["properties"].as_object().into_iter().flatten() {
        untyped.extend(untyped_parts(&format!("{path}.{name}"), property));
    }
    let alternatives = COMBINATORS.iter().filter_map(|key| schema[*key].as_array());
    let elements = ["items", "additionalProperties"]
        .into_iter()
        .filter_map(|key| schema.get(key));
    for part in alternatives.flatten().chain(elements) {
        untyped.extend(untyped_parts(path, part));
    }
    untyped
}

/// The dispatcher that returns the schema of the handler's result type.
struct SchemaReader<'g>(&'g mut SchemaGenerator);

impl Dispatcher for SchemaReader<'_> {
    type Return<'a> = Value;

    fn single<'a, R, F>(self, _: impl FnOnce(&'a Admin) -> F + 'a) -> Self::Return<'a>
    where
        R: ResultType,
        F: Future<Output = Result<R, Refusal>> + Send + 'a,
    {
        self.0.subschema_for::<R>().to_value()
    }

    fn list<'a, R, F>(
        self,
        _: impl FnOnce(&'a Admin, ItemSender<'a, R>) -> F + 'a,
    ) -> Self::Return<'a>
    where
        R: ResultType,
        F: Future<Output = Result<(), Refusal>> + Send + 'a,
    {
        json!({
            "type": "object",
            "required": ["items", "next"],
            "properties": {
                "items": { "type": "array", "items": self.0.subschema_for::<R>() },
                "next": { "type": ["string", "null"], "description": "The value of `after` for the next page, or null." },
            },
        })
    }
}
