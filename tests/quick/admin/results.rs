//! Parses results. Their types are private, so a test names the command.

use meerkat_admin::{Admin, Dispatcher, ItemSender, Refusal, ResultType, catalog, without_secrets};
use serde_json::Value;

use meerkat_tests::samples;

/// A result, or an item of a list, after its command's result type has parsed it.
pub struct ParsedResult {
    pub stored: Value,
    pub text: String,
}

pub fn parse(command: &str, result: &Value) -> ParsedResult {
    let entry = catalog::find(command).unwrap_or_else(|| panic!("{command} does not exist"));
    let sample = samples::commands(entry).next().expect("a sample");
    let parsed = sample.dispatch(ResultParser)(result);
    parsed.unwrap_or_else(|error| panic!("{command} cannot return {result}: {error}"))
}

struct ResultParser;

impl Dispatcher for ResultParser {
    type Return<'a> = fn(&Value) -> serde_json::Result<ParsedResult>;

    fn single<'a, R, F>(self, _: impl FnOnce(&'a Admin) -> F + 'a) -> Self::Return<'a>
    where
        R: ResultType,
        F: Future<Output = Result<R, Refusal>> + Send + 'a,
    {
        parse_as::<R>
    }

    fn list<'a, R, F>(
        self,
        _: impl FnOnce(&'a Admin, ItemSender<'a, R>) -> F + 'a,
    ) -> Self::Return<'a>
    where
        R: ResultType,
        F: Future<Output = Result<(), Refusal>> + Send + 'a,
    {
        parse_as::<R>
    }
}

fn parse_as<R: ResultType>(result: &Value) -> serde_json::Result<ParsedResult> {
    let result: R = serde_json::from_value(result.clone())?;
    Ok(ParsedResult {
        stored: without_secrets(&result),
        text: result.to_string(),
    })
}
