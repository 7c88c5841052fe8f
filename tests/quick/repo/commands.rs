//! The rules for admin commands (docs/development/adding-a-command.md).

use std::fs;

use meerkat_admin::commands::rules;

use crate::repo::layers::{code, source_files};
use crate::repo::root;

/// The implementations of `Display` whose released text `display_fields!` cannot reproduce.
const HAND_WRITTEN_LAYOUTS: usize = 75;

#[test]
fn only_one_function_sends_stanzas() {
    let calls = [
        "router.send(",
        "router.submit(",
        "router.bounce(",
        "rooms.command(",
        "rooms.post(",
        ".send_and_wait(",
        ".send_as_operator(",
        ".send_removal_notice(",
        ".send_until_handled(",
        ".submit_as_operator(",
        ".submit_from_api(",
    ];
    let mut senders = [
        sources("server/admin/src"),
        sources("server/admin-http/src"),
    ]
    .concat();
    senders.retain(|(_, text)| calls.iter().any(|call| text.contains(call)));
    let mut names: Vec<&str> = senders.iter().map(|(name, _)| name.as_str()).collect();
    names.sort_unstable();
    assert_eq!(
        names,
        [
            "server/admin/src/commands/shared/outgoing.rs",
            // It returns an error to the sender of a stanza that `outgoing::send` has rejected.
            "server/admin/src/commands/stanza/mod.rs",
        ],
        "call `outgoing::send`, which checks the caller's reach"
    );
}

/// A list of names would be a property of commands outside their rules.
#[test]
fn only_its_rule_names_a_command() {
    // The first calls commands, and the second selects a faster parser.
    let exceptions = ["ad_hoc/service_administration.rs", "catalog/parse.rs"];
    let mut files = sources("server/admin/src");
    files.retain(|(name, _)| !exceptions.iter().any(|path| name.ends_with(path)));
    let literals = files.iter().flat_map(|(_, text)| text.split('"'));
    let literals: Vec<&str> = literals.filter(|text| text.contains('/')).collect();
    for rule in rules() {
        let (category, _) = rule.command.split_once('/').expect("a category");
        let is_name =
            |text: &&&str| **text == rule.command || text.strip_suffix('/') == Some(category);
        assert_eq!(
            literals.iter().filter(is_name).count(),
            1,
            "{} or its category is named outside its rule: add a field to `Rule`",
            rule.command
        );
    }
}

#[test]
fn new_results_use_the_formatter() {
    let files = sources("server/admin/src/commands");
    let count = |(_, text): &(String, String)| text.matches("Displayfor").count();
    // One is in `display_fields!` itself.
    let found = files.iter().map(count).sum::<usize>() - 1;
    assert_eq!(
        found, HAND_WRITTEN_LAYOUTS,
        "use `display_fields!`, or change the constant if the layout does not fit"
    );
}

/// Returns the path and the code of each file, without white space, so that line breaks hide nothing.
fn sources(directory: &str) -> Vec<(String, String)> {
    let mut sources = Vec::new();
    for file in source_files(&root().join(directory)) {
        let name = file.strip_prefix(root()).expect("a file of the workspace");
        let text = fs::read_to_string(&file).expect("a source file");
        let words = code(&text)
            .into_iter()
            .flat_map(|(_, line)| line.split_whitespace());
        sources.push((name.display().to_string(), words.collect()));
    }
    sources
}
