use std::thread::sleep;
use std::time::Duration;

use meerkat_tests::process::server::ProcessServer;
use serde_json::json;

const RELOAD: [&str; 2] = ["server", "reload"];

fn start(text: &str) -> ProcessServer {
    let mut server = ProcessServer::absent();
    let file = server.file("meerkat.toml", text);
    server.run(&[("MEERKAT_CONFIG", file.to_str().expect("UTF-8"))]);
    server.started();
    server
}

#[test]
fn reload_reports_applied_changes_and_required_restarts() {
    let server = start("general.log_level = \"info\"\n");
    let nothing = "The configuration was reloaded; nothing has changed\n";
    assert_eq!(server.ctl(&RELOAD).done(), nothing);

    server.file(
        "meerkat.toml",
        "[general]\nlog_level = \"debug\"\nhosts = [\"localhost\", \"capulet.example\"]\n\
         [limits]\nroster_items = 7\nstanza_depth = 8\n",
    );
    let output = server.ctl(&RELOAD).done();
    let expected = "Applied:\n  general.log_level: \"info\" -> \"debug\"\n  limits.roster_items: 5000 -> 7\n\
                    Applied to new connections:\n  limits.stanza_depth: 100 -> 8\nNeeds a restart:\n  general.hosts: [\"localhost\"] -> [\"localhost\", \"capulet.example\"]\n";
    assert_eq!(output, expected);
    assert_eq!(server.ctl(&["server", "getLoglevel"]).done(), "debug\n");
    // A second reload still reports the change that needs a restart.
    let host = json!({
        "key": "general.hosts", "old": "[\"localhost\"]", "new": "[\"localhost\", \"capulet.example\"]"
    });
    let again =
        json!({ "applied": [], "newConnections": [], "needRestart": [host], "refused": [] });
    assert_eq!(
        server.json(&RELOAD),
        json!({ "server": { "reload": again } })
    );
}

#[test]
fn all_errors_are_reported_and_nothing_is_applied() {
    let server = start("general.log_level = \"warn\"\n");
    server.file(
        "meerkat.toml",
        "[general]\nlog_level = \"loud\"\nhots = []\n",
    );
    let output = server.ctl(&RELOAD).refused();
    let lines: Vec<&str> = output.lines().collect();
    assert_eq!(lines.len(), 2, "{output}");
    assert!(
        lines[0].contains("meerkat.toml:2: general.log_level: "),
        "{output}"
    );
    assert!(
        lines[1].contains("meerkat.toml:3: general.hots: unknown key"),
        "{output}"
    );
    assert_eq!(server.ctl(&["server", "getLoglevel"]).done(), "warn\n");
    let output = server.ctl(&[&RELOAD[..], &["--json"]].concat());
    assert_eq!(output.code, 1);
    assert!(
        output.out.contains("\"badConfiguration\""),
        "{}",
        output.out
    );
}

#[test]
fn certificates_that_cannot_be_used_are_refused() {
    let server = start("");
    server.file(
        "meerkat.toml",
        "[[tls.certificates]]\ncertificate = \"/nowhere/tls.crt\"\nkey = \"/nowhere/tls.key\"\n",
    );
    let output = server.ctl(&RELOAD);
    assert_eq!(output.code, 1);
    assert!(
        output.out.contains("tls.certificates[0]: (unset) -> "),
        "{}",
        output.out
    );
    assert!(output.error.contains("/nowhere/tls."), "{}", output.error);
}

/// `--data` overrides `general.data_dir`, so a change to that key has no effect. Only changes that
/// a restart would apply are reported.
#[test]
fn the_database_needs_a_restart() {
    let server = start("");
    server.file(
        "meerkat.toml",
        "general.data_dir = \"/elsewhere\"\nstorage.sqlite.readers = 2\n",
    );
    assert_eq!(
        server.ctl(&RELOAD).done(),
        "Needs a restart:\n  storage.sqlite.readers: 4 -> 2\n"
    );
}

#[test]
fn sighup_reloads_and_logs_like_the_reload_command() {
    let server = start("");
    server.file("meerkat.toml", "limits.roster_items = 7\n");
    server.ctl(&RELOAD).done();
    server.file("meerkat.toml", "limits.roster_items = 8\n");
    server.signal("-HUP");
    let changes = || {
        let log = server.log();
        log.lines()
            .filter(|line| line.contains("configuration changed: applied"))
            .count()
    };
    for _ in 0..300 {
        if changes() == 2 {
            break;
        }
        sleep(Duration::from_millis(100));
    }
    let log = server.log();
    assert!(
        log.contains("key=\"limits.roster_items\" old=\"5000\" new=\"7\""),
        "{log}"
    );
    assert!(
        log.contains("key=\"limits.roster_items\" old=\"7\" new=\"8\""),
        "{log}"
    );

    // An invalid configuration is logged and not applied.
    server.file("meerkat.toml", "nonsense\n");
    server.signal("-HUP");
    for _ in 0..300 {
        if server
            .log()
            .contains("failed to reload the configuration: ")
        {
            return;
        }
        sleep(Duration::from_millis(100));
    }
    panic!("the error is not in the log: {}", server.log());
}

#[test]
fn log_level_is_read_set_and_reset_by_reload() {
    let server = start("");
    let level = || server.ctl(&["server", "getLoglevel"]).done();
    assert_eq!(level(), "info\n");
    assert_eq!(
        server.json(&["server", "getLoglevel"]),
        json!({ "server": { "getLoglevel": "INFO" } })
    );
    let set = |level| {
        server
            .ctl(&["server", "setLoglevel", "--level", level])
            .done()
    };
    assert_eq!(set("DEBUG"), "The log level is debug\n");
    assert_eq!(level(), "debug\n");
    for (word, expected) in [
        ("warning", "warn\n"),
        ("ALL", "trace\n"),
        ("none", "none\n"),
        ("error", "error\n"),
    ] {
        set(word);
        assert_eq!(level(), expected);
    }
    assert_eq!(
        server.json(&["server", "setLoglevel", "--level", "warn"])["server"]["setLoglevel"],
        "The log level is warn"
    );
    // A reload restores the configured level.
    assert_eq!(
        server.ctl(&RELOAD).done(),
        "Applied:\n  general.log_level: \"warn\" -> \"info\"\n"
    );
    assert_eq!(level(), "info\n");
}
