//! Checks that shared data is declared as a `Table` (docs/development/adding-a-table.md), and that
//! only a `Mirror` reloads it.

use std::fs;

use meerkat_tests::files::files_below;

use crate::repo::root;

/// The files outside `shared` that name an internal account or create one, and why.
const OTHER_INTERNAL_ACCOUNTS: &[(&str, &str)] = &[
    ("modules/src/muc/occupant_id.rs", "a marker without items"),
    (
        "modules/src/upload/mod.rs",
        "one for each component's files",
    ),
    ("node/src/failover.rs", "a claim, which is not stored"),
    ("router/src/account_changes.rs", "the implementation"),
    ("router/src/federation/outbound.rs", "one for each queue"),
    (
        "services/src/uploads/domain_files.rs",
        "one for each domain's files",
    ),
];

#[test]
fn only_tables_own_shared_items() {
    let names_one = |text: &str| {
        let mut names = text.split("BareJid::new(Some(\"").skip(1);
        let is_reserved = |rest: &str| rest.lines().next().unwrap().contains("RESERVED_DOMAIN");
        text.contains("reserved_account(") || names.any(is_reserved)
    };
    let expected = Vec::from_iter(OTHER_INTERNAL_ACCOUNTS.iter().map(|it| it.0));
    assert_eq!(files_with(names_one), expected, "declare a `Table`");
}

/// The three occasions are the start, a failover and the node's return. They need no list of the
/// features, and a feature needs no command of its own to announce a change.
#[test]
fn only_mirrors_reload_shared_data() {
    let reloads = |text: &str| text.contains(".reload_mirrors()");
    let expected = [
        "node/src/assembly.rs",
        "node/src/failover.rs",
        "router/src/peers/node_return.rs",
    ];
    assert_eq!(files_with(reloads), expected);
    let announces = |text: &str| {
        let mut commands = text.split("NodeCommand::new(\"").skip(1);
        commands.any(|it| {
            ["read", "reload"].iter().any(|verb| it.starts_with(verb)) && !it.starts_with("readLog")
        })
    };
    assert_eq!(files_with(announces), [""; 0], "use a `Mirror`");
}

/// Returns the matching source files of the server, except those of the mechanism itself.
fn files_with(matches: impl Fn(&str) -> bool) -> Vec<String> {
    let server = root().join("server");
    let mut files = files_below(&server, &|path| path.ends_with("router/src/shared"));
    files.retain(|file| {
        file.extension().is_some_and(|it| it == "rs") && matches(&fs::read_to_string(file).unwrap())
    });
    files.sort();
    let name =
        |file: &std::path::PathBuf| file.strip_prefix(&server).unwrap().display().to_string();
    files.iter().map(name).collect()
}
