//! Records that an earlier release would misread are refused until the upgrade is finished
//! (docs/operate/upgrade.md).

use std::path::Path;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::ports::free_port;
use meerkat_tests::process::server::{ProcessServer, tool};
use meerkat_tests::released;
use serde_json::Value;

use crate::compat::app_data::send_iq;
use crate::compat::stored_data::{node_variables, open};

const PRIVACY_LIST: &str = "<query xmlns='jabber:iq:privacy'><list name='quiet'>\
                            <item action='deny' order='1'><message/></item></list></query>";
const BLOCK: &str = "<block xmlns='urn:xmpp:blocking'><item jid='tybalt@localhost'/></block>";
const CONTACT: &str =
    "<query xmlns='jabber:iq:roster'><item jid='\u{1f98a}@montague.example'/></query>";

#[test]
fn privacy_lists_and_new_jids_wait_for_the_finished_upgrade() {
    let version = released::recorded("0.2");
    let mut server = open(&version, "sqlite", &[]);
    let mut romeo = BlockingClient::login(server.client_port(), "romeo", "orchard");
    let refusal = send_iq(&mut romeo, "type='set'", PRIVACY_LIST);
    assert!(
        refusal.contains("type='wait'") && refusal.contains("upgrade"),
        "{refusal}"
    );
    let refusal = send_iq(&mut romeo, "type='set'", CONTACT);
    assert!(refusal.contains("<jid-malformed "), "{refusal}");
    succeeds(&mut romeo, BLOCK);
    let export = server
        .json(&["account", "exportData", "--user", "romeo@localhost"])
        .to_string();
    assert!(!export.contains("privacy"), "{export}");

    let config = version.join("sqlite.toml");
    let data = server.data();
    let config = config.to_str().expect("UTF-8");
    tool(
        &[
            "db",
            "migrate",
            "--finish",
            "--config",
            config,
            "--data",
            &data.to_string_lossy(),
        ],
        "",
    )
    .done();
    succeeds(&mut romeo, PRIVACY_LIST);

    // A running server notices the new JID rules only at its next poll.
    drop(romeo);
    server.ctl(&["stop"]).done();
    server.wait();
    server.run(&[("MEERKAT_CONFIG", config)]);
    server.started();
    succeeds(
        &mut BlockingClient::login(server.client_port(), "romeo", "orchard"),
        CONTACT,
    );
}

#[test]
fn directory_groups_wait_for_the_finished_upgrade() {
    let version = released::recorded("0.3");
    let url = format!("ldap://127.0.0.1:{}", free_port());
    let variables = [
        ("MEERKAT__AUTH__DIRECTORY", "ldap"),
        ("MEERKAT__AUTH__LDAP__URL", &url),
        ("MEERKAT__AUTH__LDAP__BASE", "dc=example"),
    ];
    let server = open(&version, "sqlite", &variables);
    let refusal = server
        .ctl(&["group", "sync", "--domain", "localhost"])
        .refused();
    assert!(
        refusal.contains("until the upgrade is finished"),
        "{refusal}"
    );
    // A dry run stores nothing, so it goes on to the directory.
    let refusal = server
        .ctl(&["group", "sync", "--domain", "localhost", "--dry-run"])
        .refused();
    assert!(
        refusal.contains("failed to read the directory"),
        "{refusal}"
    );
}

#[test]
fn features_of_the_earlier_release_stay_available_during_the_upgrade() {
    let version = released::recorded("0.3");
    let server = open(&version, "sqlite", &[]);
    let status = database_status(&server, &version);
    assert_eq!(status["schema"], 18, "{status}");
    assert!(status["preparedSchema"].as_u64() > Some(18), "{status}");

    let mut romeo = BlockingClient::login(server.client_port(), "romeo", "orchard");
    succeeds(&mut romeo, PRIVACY_LIST);
    succeeds(&mut romeo, CONTACT);
}

/// A finished copy would end the way back, and could not be sent to a node of the earlier release.
#[test]
fn new_node_does_not_finish_the_upgrade_from_a_release_with_replication() {
    let version = released::recorded("0.4");
    let port = free_port();
    let [first_address, second_address] = [1, 2].map(|host| format!("127.9.193.{host}:{port}"));
    let mut variables = node_variables(&first_address);
    variables.push(("JOIN_CLUSTER", "false"));
    let first = open(&version, "sqlite", &variables);

    let config = version.join("sqlite.toml");
    let mut variables = node_variables(&second_address);
    variables.extend([
        ("MEERKAT_CONFIG", config.to_str().expect("UTF-8")),
        ("NODE_HOST", "second"),
        ("CLUSTER_WITH", "meerkat@127.9.193.1"),
    ]);
    let mut second = ProcessServer::absent();
    second.run(&variables);
    second.started();
    for server in [&first, &second] {
        let status = database_status(server, &version);
        assert_eq!(status["schema"], 21, "{status}");
        assert!(status["preparedSchema"].as_u64() > Some(21), "{status}");
    }
}

fn database_status(server: &ProcessServer, version: &Path) -> Value {
    let (config, data) = (version.join("sqlite.toml"), server.data());
    let [config, data] = [&config, &data].map(|path| path.to_str().expect("UTF-8"));
    let command = ["db", "status", "--json", "--config", config, "--data", data];
    let mut reply: Value = serde_json::from_str(&tool(&command, "").done()).expect("JSON");
    reply["data"]["db"]["status"].take()
}

fn succeeds(client: &mut BlockingClient, payload: &str) {
    let answer = send_iq(client, "type='set'", payload);
    assert!(!answer.contains("<error"), "{payload}: {answer}");
}
