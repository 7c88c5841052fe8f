use std::process::Command;

use meerkat_tests::process::server::{ProcessServer, binaries, run, tool};
use serde_json::{Value, json};

#[test]
fn usage_errors_have_their_own_exit_code() {
    let server = ProcessServer::start();
    let wrong: &[&[&str]] = &[
        &[],
        &["account"],
        &["account", "nothing"],
        &["account", "rebindUsers"],
        &[
            "account",
            "registerUser",
            "--domain",
            "localhost",
            "--color",
            "red",
        ],
        &[
            "account",
            "registerUser",
            "--domain",
            "l",
            "--password",
            "x",
            "--password-stdin",
        ],
        &["account", "checkUser", "juliet@localhost"],
        &["session", "kickUser"],
        &["roster", "addContact", "--user", "a@localhost"],
        &[
            "roster",
            "addContact",
            "--user",
            "a@b",
            "--contact",
            "c@d",
            "--subscription",
            "friend",
        ],
        &["server", "setLoglevel", "--level", "loud"],
        &["stanza", "sendMessage", "--from", "a@b"],
        &["completions", "cobol"],
        &["started", "--timeout", "soon"],
    ];
    for arguments in wrong {
        let output = server.ctl(arguments).wrong_usage();
        assert!(
            output.contains("Usage:") || output.contains("--help"),
            "{arguments:?}: {output}"
        );
    }
}

#[test]
fn usage_errors_are_printed_as_json() {
    for arguments in [
        &["--json", "account", "checkUser"][..],
        &["nothing", "--json"],
    ] {
        let output = tool(arguments, "");
        assert_eq!(output.code, 2, "{arguments:?}");
        let value: Value = serde_json::from_str(&output.out).expect("JSON");
        assert_eq!(value["errors"][0]["extensions"], json!({ "code": "usage" }));
        assert!(!output.error.is_empty());
    }
}

#[test]
fn commands_report_that_no_server_is_running() {
    let server = ProcessServer::absent();
    let commands: &[&[&str]] = &[
        &["status"],
        &["stop"],
        &["started", "--timeout", "0"],
        &["account", "countUsers", "--domain", "localhost"],
        &[
            "account",
            "registerUser",
            "--domain",
            "localhost",
            "--password",
            "x",
        ],
        &["account", "importUsers"],
        &["session", "listSessions"],
        &["server", "reload"],
        &["version"],
    ];
    for arguments in commands {
        let output = server.ctl(arguments);
        assert_eq!(output.code, 3, "{arguments:?}: {}", output.error);
        let expected = format!(
            "no server is listening on {}: start one",
            server.socket().display()
        );
        assert!(
            output.error.starts_with(&expected),
            "{arguments:?}: {}",
            output.error
        );
    }
    let output = server.ctl(&["status", "--json"]);
    assert_eq!(output.code, 3);
    let value: Value = serde_json::from_str(&output.out).expect("JSON");
    assert_eq!(
        value["errors"][0]["extensions"],
        json!({ "code": "noServer" })
    );
    assert_eq!(value["errors"][0]["path"], json!(["server", "status"]));
}

#[test]
fn help_at_every_level() {
    let help = |arguments: &[&str]| tool(arguments, "").done();
    let top = help(&["--help"]);
    for word in [
        "account",
        "session",
        "roster",
        "server",
        "stanza",
        "started",
        "stop",
        "Exit codes: 0 success",
    ] {
        assert!(top.contains(word), "{word} is not in {top}");
    }
    assert!(help(&["account", "--help"]).contains("registerUser"));
    assert!(help(&["help", "roster"]).contains("addContact"));
    assert!(help(&["account", "registerUser", "--help"]).contains("--password-stdin"));
    assert!(help(&["--version"]).starts_with(concat!("meerkatctl ", env!("CARGO_PKG_VERSION"))));
}

#[test]
fn help_begins_with_the_everyday_commands() {
    let help = tool(&["--help"], "").done();
    let lines: Vec<&str> = help.lines().collect();
    assert_eq!(lines[4], "Everyday:", "{help}");
    assert!(lines[5].starts_with("  setup  "), "{help}");
    let compatible: Vec<&&str> = lines
        .iter()
        .filter(|line| line.contains("mnesia"))
        .collect();
    let line =
        "For MongooseIM's scripts: mnesia, cets, join_cluster, leave_cluster, remove_from_cluster";
    assert_eq!(compatible, [&line]);
    assert!(!help.contains('\u{1b}'), "a pipe gets no colors: {help:?}");
    assert_eq!(tool(&[], "").wrong_usage().trim_end(), help.trim_end());
    let category = tool(&["account", "--help"], "").done();
    assert!(
        category.contains("\nCommands:\n") && !category.contains("Everyday"),
        "{category}"
    );
}

#[test]
fn wrong_guesses_get_the_right_suggestion() {
    for (guess, suggestion) in [
        ("adduser juliet@localhost", "'account registerUser'"),
        ("backup /tmp/backup", "'db backup'"),
        ("--json registered_users localhost", "'account listUsers'"),
        ("count-users", "'account countUsers'"),
        ("account add", "'account registerUser'"),
        ("account --json listusers", "'account listUsers'"),
        ("deleteRoom", "'muc deleteRoom', 'muc_light deleteRoom'"),
        ("migrate", "'import', 'db migrate'"),
        ("help adduser", "'account registerUser'"),
        ("help account add", "'account registerUser'"),
        ("docter", "'doctor'"),
    ] {
        let output = tool(&guess.split(' ').collect::<Vec<_>>(), "");
        assert_eq!(output.code, 2, "{guess}");
        let tip = output.error.lines().find(|line| line.contains("tip: "));
        assert!(
            tip.is_some_and(|tip| tip.ends_with(suggestion)),
            "{guess}: {}",
            output.error
        );
    }
}

#[test]
fn completions_for_three_shells() {
    for shell in ["bash", "zsh", "fish"] {
        let script = tool(&["completions", shell], "").done();
        assert!(
            script.contains("registerUser") && script.contains("newPassword"),
            "{shell}: {script}"
        );
    }
    // bash accepts the script.
    let script = tool(&["completions", "bash"], "").done();
    let mut bash = Command::new("bash");
    bash.args(["-c", "source /dev/stdin && complete -p meerkatctl"]);
    let output = run(bash, &script);
    assert!(output.done().contains("meerkatctl"));
}

/// `meerkatctl` derives the socket path from the environment in the same way as the server.
#[test]
fn the_server_is_found_without_the_socket_option() {
    let server = ProcessServer::start();
    let run_with = |name: &str, value: &str| {
        let mut command = Command::new(&binaries().tool);
        command.arg("status").current_dir(server.folder());
        command
            .env_remove("MEERKAT_CTL")
            .env_remove("MEERKAT_DATA")
            .env(name, value);
        run(command, "").code
    };
    let data = server.data();
    let socket = server.socket();
    assert_eq!(run_with("MEERKAT_CTL", socket.to_str().expect("UTF-8")), 0);
    assert_eq!(run_with("MEERKAT_DATA", data.to_str().expect("UTF-8")), 0);
    assert_eq!(
        run_with("MEERKAT__GENERAL__DATA_DIR", data.to_str().expect("UTF-8")),
        0
    );
    assert_eq!(run_with("MEERKAT_CTL", "/nowhere/ctl.sock"), 3);
}
