//! The schema of a command's result, from the signature of its handler.

use schemars::SchemaGenerator;
use serde_json::{Value, json};

use crate::admin::catalog::{CatalogEntry, samples};
use crate::admin::{Admin, Dispatcher, ItemSender, Refusal, ResultType};

pub fn schema(entry: &CatalogEntry, generator: &mut SchemaGenerator) -> Value {
    let command = samples::commands(entry).next();
    let command = command.unwrap_or_else(|| panic!("{} accepts no sample", entry.rule.command));
    command.dispatch(SchemaReader(generator))
}

/// The dispatcher that returns the schema of the handler's result type.
struct SchemaReader<'g>(&'g mut SchemaGenerator);

impl<'a> Dispatcher<'a> for SchemaReader<'_> {
    type Return = Value;

    fn single<R, F>(self, _: impl FnOnce(&'a Admin) -> F) -> Value
    where
        R: ResultType,
        F: Future<Output = Result<R, Refusal>> + Send + 'a,
    {
        self.0.subschema_for::<R>().to_value()
    }

    fn list<R, F>(self, _: impl FnOnce(&'a Admin, ItemSender<'a, R>) -> F) -> Value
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
