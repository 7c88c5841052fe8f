//! Session resumption on another node, with real servers: changes in the Raft log reach every
//! node's router.

use std::assert_matches;
use std::time::Duration;

use meerkat_tests::client::Client;
use meerkat_tests::process::cluster::ProcessCluster;
use tokio::time::timeout;
use xmpp_core::Type;
use xmpp_core::xml::Frame;

const TIMEOUT: Duration = Duration::from_secs(20);

/// Waits until `client` receives presence of the given type from one of Romeo's resources.
async fn until_listed(client: &mut Client, resource: &str, type_: Type) {
    let is_match = |frame: &Frame| {
        let Frame::Stanza(stanza) = frame else {
            return false;
        };
        stanza.type_ == type_
            && stanza.from.as_ref().and_then(|from| from.resource()) == Some(resource)
    };
    let seen = timeout(TIMEOUT, client.until(is_match)).await;
    assert_matches!(
        seen,
        Ok(Some(())),
        "{resource} sent no presence of type {type_:?}"
    );
}

#[test]
fn closing_a_session_resumed_on_another_node_sends_presence_on_both() {
    let nodes = ProcessCluster::new(41);
    let servers = nodes.joined(2);
    servers[0].account("romeo");
    let ports = [servers[0].client_port(), servers[1].client_port()];
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .expect("a runtime");
    runtime.block_on(async {
        let mut watching = Vec::new();
        for (port, resource) in ports.iter().zip(["phone", "tablet"]) {
            let mut client = Client::authenticated(*port, "romeo")
                .await
                .expect("a stream");
            client.bind(resource).await.expect("a session");
            client.send("<presence/>").await;
            watching.push(client);
        }
        let mut orchard = Client::authenticated(ports[0], "romeo")
            .await
            .expect("a stream");
        orchard.bind("orchard").await.expect("a session");
        let id = orchard.enable("resume='true'").await.expect("an id");
        orchard.send("<presence/>").await;
        for client in &mut watching {
            until_listed(client, "orchard", Type::None).await;
        }
        let mut orchard = Client::authenticated(ports[1], "romeo")
            .await
            .expect("a stream");
        assert!(
            orchard.resume(&id, 0).await.expect("an answer").is_some(),
            "the session is resumed on the other node"
        );
        orchard.send("</stream:stream>").await;
        for client in &mut watching {
            until_listed(client, "orchard", Type::Unavailable).await;
        }
    });
}
