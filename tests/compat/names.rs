//! The commands, options, configuration keys and event fields of the previous release.

use std::collections::BTreeSet;
use std::process::Command;

use meerkat_tests::process::server::{ProcessServer, binaries, run};
use meerkat_tests::released;
use serde_json::Value;

use crate::compat::recorded::{Kept, lacks, text};

fn help_of(command: &str) -> String {
    let mut words = command.split(' ');
    let program = words.next().expect("a program");
    let mut process = Command::new(binaries().server.with_file_name(program));
    process.args(words).arg("--help");
    run(process, "").done()
}

/// Extracts from clap's help text each option and whether it takes a value, plus possible values,
/// environment variables and aliases.
fn options(help: &str) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    for line in help
        .lines()
        // A wrapped description is indented further than an option, and may start with `--` too.
        .filter(|line| !line.starts_with("       ") || line.trim_start().starts_with("- "))
        .map(str::trim_start)
        .filter(|line| line.starts_with('-'))
    {
        // Possible values that have descriptions are printed as a list.
        if let Some((value, _)) = line
            .strip_prefix("- ")
            .and_then(|line| line.split_once(':'))
        {
            found.insert(format!("possible values: {value}"));
            continue;
        }
        let names = line.split("  ").next().unwrap_or_default();
        let value = if names.contains('<') { " VALUE" } else { "" };
        let names = names.split([',', ' ']).filter(|name| name.starts_with('-'));
        found.extend(names.map(|name| format!("{name}{value}")));
    }
    let words: Vec<&str> = help.split_whitespace().collect();
    for note in words
        .join(" ")
        .split('[')
        .skip(1)
        .filter_map(|note| note.split(']').next())
    {
        let Some((kind @ ("possible values" | "env" | "alias" | "aliases"), names)) =
            note.split_once(": ")
        else {
            continue;
        };
        found.extend(names.split(", ").map(|name| format!("{kind}: {name}")));
    }
    found
}

/// Returns the required arguments. Value names are ignored, because they are only documentation.
fn demanded(help: &str) -> BTreeSet<String> {
    let usage = help
        .lines()
        .find(|line| line.starts_with("Usage: "))
        .expect("a usage");
    let words = usage.split(' ').filter(|word| word.starts_with(['-', '<']));
    words
        .map(|word| {
            if word.starts_with('<') {
                "<VALUE>".to_owned()
            } else {
                word.to_owned()
            }
        })
        .collect()
}

/// Checks the sample configuration with all example settings uncommented.
#[test]
fn configuration_keys_are_still_accepted() {
    let file = text(&released::previous(), "meerkat.toml");
    let lines = file.lines().map(|line| match line.strip_prefix('#') {
        Some(setting) if !setting.is_empty() && !setting.starts_with(' ') => setting,
        _ => line,
    });
    // Nodes authenticate with either certificates or a cookie, and a block list has either a
    // service or a file.
    let alternatives = ["cookie = \"...\"", "file = \"/etc/meerkat/spam.txt\""];
    let all: Vec<&str> = lines.filter(|line| !alternatives.contains(line)).collect();
    let server = ProcessServer::absent();
    let config = server.file("meerkat.toml", &all.join("\n"));
    let mut check = Command::new(&binaries().server);
    check.arg("--check").arg("--config").arg(config);
    let output = run(check, "");
    assert_eq!((output.code, &*output.error), (0, ""));
}

#[test]
fn events_keep_their_fields() {
    let now: Value =
        serde_json::from_str(include_str!("../../priv/events.schema.json")).expect("JSON");
    let then: Value =
        serde_json::from_str(&text(&released::previous(), "events.schema.json")).expect("JSON");
    // Only the definitions are compared; the schema's top-level description may change.
    for part in ["$defs", "oneOf"] {
        assert_eq!(
            lacks(&then[part], &now[part], Kept::Members),
            None,
            "{part}"
        );
    }
}

mod long {
    use super::*;

    #[test]
    fn commands_and_their_options_still_exist() {
        let help = text(&released::previous(), "help.txt");
        let commands = Vec::from_iter(help.trim_start_matches("$ ").split("\n$ "));
        assert!(commands.len() > 50, "{} commands", commands.len());
        for part in commands {
            let (command, then) = part.split_once('\n').expect("a text");
            let now = help_of(command);
            let missing: Vec<String> = options(then).difference(&options(&now)).cloned().collect();
            assert_eq!(missing, [""; 0], "{command}");
            let added: Vec<String> = demanded(&now)
                .difference(&demanded(then))
                .cloned()
                .collect();
            assert_eq!(added, [""; 0], "{command} did not require these arguments");
        }
    }
}
