use meerkat_admin::catalog::{self, ArgumentType, command_line, entries, find};
use meerkat_admin::rule::{Effect, KeyUse, Target, UserRule};
use meerkat_admin::{AdminCommand, Invocation, Refusal, commands};
use meerkat_config::AdminRole;
use serde_json::{Value, json};

use meerkat_tests::samples;

fn parse(command: &str, arguments: Value) -> Result<Value, String> {
    match catalog::parse(command, arguments) {
        Ok(command) => Ok(json!(command)),
        Err(refusal) => Err(refusal.message),
    }
}

fn paths(target: &Target) -> Vec<&'static str> {
    match *target {
        Target::Scope(path)
        | Target::Account(path)
        | Target::StanzaSender(path)
        | Target::Recorded(path)
        | Target::Peer(path) => vec![path],
        Target::AccountParts { username, domain } | Target::Invitee { username, domain } => {
            vec![username, domain]
        }
    }
}

#[test]
fn only_the_listed_commands_lack_a_rule() {
    fn collect(name: String, command: &clap::Command, without_rule: &mut Vec<String>) {
        for inner in command.get_subcommands() {
            collect(format!("{name}/{}", inner.get_name()), inner, without_rule);
        }
        if !command.has_subcommands() && find(&name).is_none() {
            without_rule.push(name);
        }
    }
    let mut without_rule = Vec::new();
    for category in command_line().get_subcommands() {
        collect(category.get_name().to_owned(), category, &mut without_rule);
    }
    let socket_only = [
        "account/importUsers",
        "cluster/bootstrap",
        "cluster/certificate",
    ];
    assert_eq!(without_rule, socket_only);
    assert_eq!(commands::rules().count(), entries().count());
}

#[test]
fn every_command_is_recognized_with_all_its_targets() {
    for entry in entries() {
        let name = entry.rule.command;
        let calls: Vec<_> = samples::commands(entry)
            .map(|command| Invocation::new(&command))
            .collect();
        assert!(!calls.is_empty(), "{name} accepts no sample");
        assert!(calls.iter().all(|call| call.name == name), "{name}");
        for path in entry.rule.targets.iter().flat_map(paths) {
            let is_found = calls.iter().any(|call| call.texts(path).next().is_some());
            assert!(is_found, "{name} has no argument {path}");
        }
    }
}

#[test]
fn every_address_is_a_target_and_no_password_is() {
    for entry in entries() {
        let targets: Vec<_> = entry.rule.targets.iter().flat_map(paths).collect();
        for argument in &entry.arguments {
            let name = format!("{} {}", entry.rule.command, argument.name);
            let is_target = targets.contains(&&*argument.name);
            let value_name = argument.definition.get_value_names().unwrap_or_default();
            if matches!(value_name, [only] if only == "JID" || only == "DOMAIN") {
                assert!(is_target, "{name} is missing in the rule");
            }
            if argument.type_ == ArgumentType::Password || argument.name == "body" {
                assert!(!is_target, "{name} would reach the audit log");
            }
        }
    }
}

#[test]
fn users_get_no_command_of_the_role_admin_or_without_an_account() {
    for rule in commands::rules().filter(|rule| rule.user_rule.is_some()) {
        assert!(rule.role != AdminRole::Admin, "{}", rule.command);
        let is_account = |target: &Target| {
            !matches!(
                target,
                Target::Scope(_) | Target::Recorded(_) | Target::Peer(_)
            )
        };
        assert!(
            rule.user_rule == Some(UserRule::AsClient) || rule.targets.iter().any(is_account),
            "{} has no account to compare with the user's",
            rule.command
        );
    }
}

/// The first two categories must work without the store. The results of the others are private.
#[test]
fn reads_and_some_categories_ignore_idempotency_keys() {
    for rule in commands::rules() {
        let (category, _) = rule.command.split_once('/').unwrap();
        if matches!(rule.effect, Effect::Read | Effect::ReadPrivate)
            || ["cluster", "server", "private", "vcard"].contains(&category)
        {
            assert_eq!(rule.key_use, KeyUse::Ignored, "{}", rule.command);
        }
    }
}

#[test]
fn json_arguments_get_the_defaults_of_the_command_line() {
    assert_eq!(
        parse("report/list", json!({ "jid": null })).unwrap()["report"]["list"]["limit"],
        1000
    );
}

#[test]
fn values_are_never_taken_for_options() {
    let sent = json!({ "from": "--help", "to": "-x", "body": "--to=a b\n" });
    assert_eq!(
        parse("stanza/sendMessage", sent.clone()).unwrap()["stanza"]["sendMessage"],
        sent
    );
    assert_eq!(
        parse("pubsub/items", json!({ "service": "--", "node": "--help" })).unwrap()["pubsub"]["items"],
        json!({ "service": "--", "node": "--help" })
    );
}

#[test]
fn arguments_cannot_name_files() {
    let pair = json!({ "domain": "a.test", "certificate": "/etc/hosts", "key": "/etc/hosts" });
    assert_eq!(
        parse("domain/add", pair).unwrap()["domain"]["add"]["key"],
        "/etc/hosts"
    );
    assert_eq!(
        parse(
            "account/exportData",
            json!({ "user": "a@b", "filename": "x" })
        ),
        Err("unknown argument \"filename\": account/exportData takes user".to_owned())
    );
}

#[test]
fn errors_name_the_argument() {
    let cases = [
        (
            "account/banUser",
            json!({}),
            "missing argument: user, reason",
        ),
        ("upload/remove", json!({}), "missing argument: name or user"),
        ("domain/details", json!({}), "missing argument: domain"),
        (
            "account/checkUser",
            json!([]),
            "the arguments must be a JSON object",
        ),
        (
            "account/checkUser",
            json!({ "user": 1 }),
            "the argument user must be a string",
        ),
        (
            "report/list",
            json!({ "limit": "1" }),
            "the argument limit must be a whole number",
        ),
        (
            "report/list",
            json!({ "limit": 0 }),
            "invalid value for limit: 0 is not in 1..=10000",
        ),
        (
            "mam/count",
            json!({ "domain": "b", "user": "a@b" }),
            "the argument domain cannot be used with user",
        ),
        (
            "roster/addContact",
            json!({ "groups": "Friends" }),
            "the argument groups must be an array",
        ),
    ];
    for (command, arguments, expected) in cases {
        assert_eq!(parse(command, arguments), Err(expected.to_owned()));
    }
}

#[test]
fn the_shortcut_for_sending_agrees_with_the_command_line_parser() {
    let cases = [
        (
            "stanza/sendMessage",
            json!({ "from": "a@b", "to": "c@d", "body": "hello" }),
        ),
        ("stanza/sendStanza", json!({ "stanza": "<message/>" })),
    ];
    let values = json!([null, true, false, 1, "", "--x", "CHAT", "chat", [], { "CHAT": null }]);
    let describe = |outcome: Result<AdminCommand, Refusal>| {
        outcome
            .map(|command| json!(command))
            .map_err(|refusal| refusal.message)
    };
    for (name, valid) in cases {
        let entry = find(name).unwrap();
        assert!(entry.deserialize_send(&valid).is_some(), "{name}");
        let keys = entry.arguments.iter().map(|argument| &*argument.name);
        for key in keys.chain(["unknown", "options"]) {
            for value in values.as_array().unwrap() {
                let mut arguments = valid.clone();
                arguments[key] = value.clone();
                assert_eq!(
                    describe(entry.parse_json(arguments.clone())),
                    describe(entry.parse_as_command_line(arguments)),
                    "{name}: {key} = {value}"
                );
            }
        }
    }
}
