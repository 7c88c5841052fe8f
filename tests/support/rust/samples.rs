//! Generates valid commands from the catalog, for tests that cover every command.

use meerkat_admin::AdminCommand;
use meerkat_admin::catalog::{Argument, ArgumentType, CatalogEntry};

const VALUES: [&str; 5] = [
    "juliet@example.com",
    "1",
    "info",
    "key=value",
    "2026-01-31T12:00:00Z",
];
const JSON_VALUES: [&str; 6] = [
    r#"[{"url":"https://example.com/a.png"}]"#,
    r#"["juliet@example.com"]"#,
    r#"[{"jid":"juliet@example.com"}]"#,
    r#"[{"key":"key","value":"value"}]"#,
    "{}",
    "[]",
];

/// Returns the command with each combination of arguments that it accepts.
pub fn commands(entry: &CatalogEntry) -> impl Iterator<Item = AdminCommand> {
    let values: Vec<_> = entry.arguments.iter().map(|a| (a, value(a))).collect();
    let optional = values.iter().filter(|(a, _)| !a.is_required).count();
    (0..1u32 << optional.min(8)).filter_map(move |combination| {
        let mut bits = (0..).map(|bit: u32| combination >> (bit % 8) & 1 == 1);
        let chosen = values
            .iter()
            .filter(|(argument, _)| argument.is_required || bits.next() == Some(true));
        entry.parse(chosen.cloned().collect()).ok()
    })
}

/// Returns a valid value, as on the command line.
pub fn value(argument: &Argument) -> String {
    let candidates: &[&str] = match &argument.type_ {
        ArgumentType::Boolean => return "true".to_owned(),
        ArgumentType::Choice(choices) => return choices[0].clone(),
        ArgumentType::Json => &JSON_VALUES,
        _ => &VALUES,
    };
    let valid = candidates
        .iter()
        .copied()
        .find(|value| is_valid(argument, value));
    valid
        .unwrap_or_else(|| panic!("no sample value is valid for {}", argument.name))
        .to_owned()
}

/// Returns whether the argument's parser accepts `value`.
pub fn is_valid(argument: &Argument, value: &str) -> bool {
    parse_error(argument, value).is_none()
}

/// Returns the error of the argument's parser for `value`.
pub fn parse_error(argument: &Argument, value: &str) -> Option<clap::Error> {
    let parser = argument.definition.get_value_parser().clone();
    let command = clap::Command::new("sample").arg(clap::Arg::new("value").value_parser(parser));
    command.try_get_matches_from(["sample", value]).err()
}
