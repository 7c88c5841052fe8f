mod command_tables;
mod help;
mod kubernetes;
mod manual;
mod restarts;
mod terminal;

use std::collections::BTreeSet;

use clap::{CommandFactory, Parser};
use meerkat_base::testing::read;
use meerkat_ctl::Arguments;
use meerkat_ctl::failure::{self, Failure};
use meerkat_ctl::json::{self, ResultPath};
use meerkat_tests::released;
use serde_json::Value;

/// Returns the full names of all commands.
fn commands() -> Vec<String> {
    fn below(command: &clap::Command, before: &str, all: &mut Vec<String>) {
        for command in command.get_subcommands() {
            let name = format!("{before}{}", command.get_name());
            if command.has_subcommands() {
                below(command, &format!("{name} "), all)
            } else {
                all.push(name)
            }
        }
    }
    let mut all = Vec::new();
    below(&Arguments::command(), "", &mut all);
    all
}

#[test]
fn command_line_definition_is_consistent() {
    Arguments::command().debug_assert();
}

#[test]
fn command_names_are_stable() {
    let mut current = BTreeSet::new();
    for command in commands() {
        let categories = command.match_indices(' ').map(|(at, _)| &command[..at]);
        current.extend(categories.chain([command.as_str()]).map(str::to_owned));
    }
    let help = std::fs::read_to_string(released::previous().join("help.txt")).expect("a file");
    let names = help.lines();
    let names = names.filter_map(|line| line.strip_prefix("$ meerkatctl "));
    let (kept, missing): (Vec<_>, Vec<_>) = names.partition(|name| current.contains(*name));
    assert!(kept.len() > 50, "the release has only {kept:?}");
    assert!(missing.is_empty(), "the release had {missing:?}");
}

/// `docs/reference/meerkatctl.md` lists every command and all its options.
#[test]
fn reference_lists_all_commands_and_options() {
    let file = "docs/reference/meerkatctl.md";
    let document = read(file);
    for command in commands() {
        let row = document
            .lines()
            .find(|line| line.starts_with(&format!("| `{command}` |")));
        let row = row.unwrap_or_else(|| panic!("{command} is not in {file}"));
        let steps: Vec<&str> = command.split(' ').collect();
        let root = Arguments::command();
        let found = steps
            .iter()
            .try_fold(&root, |at, step| at.find_subcommand(step))
            .expect("a command");
        for option in found
            .get_arguments()
            .filter_map(|argument| argument.get_long())
        {
            assert!(
                row.contains(&format!("`--{option}")),
                "--{option} is missing from the row of {command} in {file}"
            );
        }
    }
}

#[test]
fn command_lines_serialize_to_requests() {
    let parse = |line: &str| {
        let arguments = Arguments::try_parse_from(line.split(' ')).expect("right usage");
        let command = arguments.admin_command().expect("a server command");
        serde_json::to_string(command).expect("JSON")
    };
    assert_eq!(
        parse("meerkatctl account registerUser --domain localhost --username a --password b"),
        r#"{"account":{"registerUser":{"domain":"localhost","username":"a","password":"b"}}}"#
    );
    assert_eq!(
        parse("meerkatctl account changeUserPassword --user a@localhost --newPassword b --json"),
        r#"{"account":{"changeUserPassword":{"user":"a@localhost","newPassword":"b"}}}"#
    );
    assert_eq!(
        parse("meerkatctl server setLoglevel --level DEBUG"),
        r#"{"server":{"setLoglevel":{"level":"DEBUG"}}}"#
    );
    assert_eq!(
        parse("meerkatctl --json server reload"),
        r#"{"server":{"reload":{}}}"#
    );
}

#[test]
fn requests_round_trip() {
    let lines = [
        r#"{"version":1,"command":{"account":{"countUsers":{"domain":"localhost"}}}}"#,
        r#"{"version":1,"command":{"server":{"status":{}}}}"#,
        r#"{"version":1,"command":{"session":{"listSessions":{"domain":null}}}}"#,
    ];
    for line in lines {
        let request: meerkat_admin::socket::protocol::ControlRequest =
            serde_json::from_str(line).expect(line);
        let again = serde_json::to_string(&request).expect("JSON");
        assert_eq!(again, line);
    }
}

#[test]
fn json_output_nests_results_under_the_command_path() {
    let path = ResultPath::new("account", "listUsers");
    let printed = |print: &dyn Fn(&mut Vec<u8>)| {
        let mut out = Vec::new();
        print(&mut out);
        String::from_utf8(out).expect("UTF-8")
    };
    let list = |items: &[&str]| {
        printed(&|out| {
            for (before, item) in items.iter().enumerate() {
                json::item(out, &path, before as u64, &Value::from(*item)).expect("written");
            }
            json::end(out, &path, items.len() as u64).expect("written");
        })
    };
    assert_eq!(list(&[]), "{\"data\":{\"account\":{\"listUsers\":[]}}}\n");
    assert_eq!(
        list(&["a", "b"]),
        "{\"data\":{\"account\":{\"listUsers\":[\"a\",\"b\"]}}}\n"
    );
    let one = printed(&|out| json::done(out, &path, &Value::from(2)).expect("written"));
    assert_eq!(one, "{\"data\":{\"account\":{\"listUsers\":2}}}\n");
    let failure = Failure::Usage(failure::UsageError::PasswordMismatch);
    let error = printed(&|out| json::failure(out, &path, &failure).expect("written"));
    assert_eq!(
        error,
        "{\"errors\":[{\"extensions\":{\"code\":\"usage\"},\"message\":\"the passwords do not match\",\
         \"path\":[\"account\",\"listUsers\"]}]}\n"
    );
}

#[test]
fn certificate_validity_is_range_checked() {
    let days = |days| {
        Arguments::try_parse_from([
            "meerkatctl",
            "cluster",
            "certificate",
            "a@b",
            "--days",
            days,
        ])
    };
    assert!(days("1").is_ok() && days("36500").is_ok());
    assert!(days("0").is_err() && days("4000000").is_err());
}
