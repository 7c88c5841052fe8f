//! `docs/doap.xml` agrees with service discovery, and `docs/reference/xeps.md` with that file.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use meerkat_base::testing::assert_generated;
use meerkat_config::TlsMode;
use meerkat_tests::client::{Client, PASSWORD};
use meerkat_tests::in_process::server::InProcessServer;
use meerkat_tests::xml::{Node, elements};
use xmpp_core::{BareJid, ns};

use crate::repo::root;

/// Enables every module that is off by default.
const CONFIG: &str = r#"
modules.register.enabled = true
modules.proxy.enabled = true
modules.external_services.services = [{ kind = "stun", host = "stun.localhost" }]
"#;

/// Features that belong to no XEP, and the flags of a room's configuration.
const OTHER_FEATURES: &[&str] = &[
    "urn:xmpp:muclight:0",
    "erlang-solutions.com:xmpp:inbox:0",
    "urn:esl:message-retract-by-stanza-id:0",
    "tigase:push:*",
    "muc_*",
];

#[tokio::test(start_paused = true)]
async fn the_doap_file_and_service_discovery_have_the_same_features() {
    let discovered = discover_features().await;
    let mut listed: Vec<String> = OTHER_FEATURES
        .iter()
        .map(|name| (*name).to_owned())
        .collect();
    for xep in xeps() {
        listed.extend(
            xep.elements()
                .filter(|child| child.name == "feature")
                .map(Node::text),
        );
    }

    let unlisted: Vec<_> = discovered
        .iter()
        .filter(|feature| !listed.iter().any(|pattern| matches(pattern, feature)))
        .collect();
    assert!(
        unlisted.is_empty(),
        "missing in docs/doap.xml: {unlisted:?}"
    );
    let unannounced: Vec<_> = listed
        .iter()
        .filter(|pattern| !discovered.iter().any(|feature| matches(pattern, feature)))
        .collect();
    assert!(
        unannounced.is_empty(),
        "the server does not announce {unannounced:?}"
    );
}

#[test]
fn the_manual_lists_the_xeps_of_the_doap_file() {
    let mut table = "| XEP | Name | Version | Notes |\n|---|---|---|---|\n".to_owned();
    for xep in xeps() {
        let child = |name: &str| xep.elements().find(|child| child.name == name);
        let text = |name: &str| child(name).map(Node::text).unwrap_or_default();
        let url = &child("xep").expect("a link to the XEP").attributes[0].value;
        let number: String = url.chars().filter(char::is_ascii_digit).collect();
        let status = if text("status") == "partial" {
            "Partial. "
        } else {
            ""
        };
        table += &format!(
            "| [XEP-{number}]({url}) | {} | {} | {status}{} |\n",
            text("title"),
            text("version"),
            text("note")
        );
    }
    assert_generated(
        "docs/reference/xeps.md",
        "xeps",
        &table,
        "MEERKAT_WRITE_XEPS",
    );
}

/// A pattern is a feature, or a prefix followed by `*`.
fn matches(pattern: &str, feature: &str) -> bool {
    match pattern.strip_suffix('*') {
        Some(prefix) => feature.starts_with(prefix),
        None => feature == pattern,
    }
}

/// Returns the `SupportedXep` elements of the DOAP file.
fn xeps() -> Vec<Node> {
    let text = fs::read_to_string(root().join("docs/doap.xml")).expect("docs/doap.xml");
    let (_declaration, text) = text.split_once("?>").expect("an XML declaration");
    let document = elements(text).expect("well-formed XML");
    let project = document[0].elements().next().expect("a project");
    let xeps: Vec<Node> = project
        .elements()
        .flat_map(Node::elements)
        .cloned()
        .collect();
    assert!(xeps.len() > 50, "{xeps:?}");
    xeps
}

/// Returns the features of the domain, its services, an account and a room.
async fn discover_features() -> BTreeSet<String> {
    let config =
        meerkat_config::parse(CONFIG, Path::new("test.toml"), &[]).expect("a valid configuration");
    let server = InProcessServer::new(config, 1).await.expect("a server");
    let mut client = log_in(&server).await;
    let join = format!(
        "<presence to='hall@conference.localhost/juliet'><x xmlns='{}'/></presence>",
        ns::MUC
    );
    exchange(&mut client, &join, "presence").await;

    let mut entities = discover(&mut client, "localhost", ns::DISCO_ITEMS, "jid").await;
    entities
        .extend(["localhost", "juliet@localhost", "hall@conference.localhost"].map(str::to_owned));
    let mut features = BTreeSet::new();
    for entity in entities {
        features.extend(discover(&mut client, &entity, ns::DISCO_INFO, "var").await);
    }
    features
}

async fn log_in(server: &InProcessServer) -> Client {
    let juliet = BareJid::parse("juliet@localhost").expect("a JID");
    server.create_account(&juliet).await.expect("an account");
    let mut client = server.connect(([127, 0, 0, 1], 40_000).into(), TlsMode::None);
    client
        .authenticate("juliet", PASSWORD)
        .await
        .expect("a login");
    client.bind("balcony").await.expect("a session");
    client
}

/// Sends a discovery query, and returns one attribute of the result's entries.
async fn discover(client: &mut Client, to: &str, namespace: &str, attribute: &str) -> Vec<String> {
    let query = format!("<iq type='get' id='disco' to='{to}'><query xmlns='{namespace}'/></iq>");
    let result = exchange(client, &query, "iq").await;
    assert_eq!(result.attribute("type"), Some("result"), "{result:?}");
    let entries = result.elements().flat_map(Node::elements);
    entries
        .filter_map(|entry| entry.attribute(attribute))
        .map(str::to_owned)
        .collect()
}

/// Sends XML, and returns the next element with this name.
async fn exchange(client: &mut Client, xml: &str, name: &str) -> Node {
    client.ask(xml, &|node| node.name == name).await.expect(xml)
}
