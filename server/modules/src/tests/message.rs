use std::time::Duration;

use meerkat_router::retry_later_error;
use meerkat_storage::StoreError;
use xmpp_core::Stanza;

use crate::testing::{Client, TestServer};

/// The message types, in the order of the table's columns. Each cell is `O`ffline, `E`rror,
/// `S`ilently dropped, or the receiving resources.
const TYPES: [&str; 5] = ["normal", "chat", "groupchat", "headline", "error"];

struct Scene {
    server: TestServer,
    sender: Client,
    present: Vec<(String, Client)>,
}

impl Scene {
    /// `resources` lists each resource with its priority. `None` means connected but unavailable.
    async fn new(resources: &[(&str, Option<i8>)]) -> Scene {
        let server = TestServer::new().await;
        server.account("juliet@example.com").await;
        let sender = server.bind("romeo@example.net/orchard").await;
        let mut present = Vec::new();
        for (resource, priority) in resources {
            let client = server.bind(&format!("juliet@example.com/{resource}")).await;
            if let Some(priority) = priority {
                client
                    .send(&format!(
                        "<presence><priority>{priority}</priority></presence>"
                    ))
                    .await;
            }
            present.push((resource.to_string(), client));
        }
        Scene {
            server,
            sender,
            present,
        }
    }

    async fn outcome(&mut self, type_: &str, to: &str) -> String {
        for (_, client) in &mut self.present {
            client.received().await;
        }
        let saved = self.server.store.count_messages();
        self.sender
            .send(&format!(
                "<message type='{type_}' to='{to}'><body>x</body></message>"
            ))
            .await;
        if !self.sender.received().await.is_empty() {
            return "E".to_owned();
        }
        let is_queued = self.server.store.count_messages() > saved;
        let mut received = Vec::new();
        for (resource, client) in &mut self.present {
            for message in client.stanzas().await {
                assert_eq!(
                    message.to.as_ref().map(|to| to.as_str()),
                    Some(to),
                    "`to` is not rewritten"
                );
                received.push(resource.as_str());
            }
        }
        if !received.is_empty() {
            received.join(" ")
        } else if is_queued {
            "O".to_owned()
        } else {
            "S".to_owned()
        }
    }
}

/// RFC 6121 section 8.5.4, table 1.
#[tokio::test(start_paused = true)]
async fn delivery_follows_the_table_of_rfc_6121() {
    const BARE: &str = "juliet@example.com";
    const FULL: &str = "juliet@example.com/a";
    const UNAVAILABLE: &str = "juliet@example.com/gone";
    let negative = [("a", Some(-1))];
    let one = [("a", Some(0))];
    let more = [("a", Some(0)), ("b", Some(5)), ("c", Some(-1)), ("d", None)];
    type Row<'a> = (&'a [(&'a str, Option<i8>)], &'a str, [&'a str; 5]);
    let rows: &[Row] = &[
        (&[], "nobody@example.com", ["E", "E", "E", "S", "S"]),
        (&[], "nobody@example.com/x", ["E", "E", "E", "S", "S"]),
        (&[], BARE, ["O", "O", "E", "S", "S"]),
        (&[], UNAVAILABLE, ["E", "O", "E", "E", "S"]),
        (&negative, BARE, ["O", "O", "E", "S", "S"]),
        (&negative, FULL, ["a", "a", "a", "a", "a"]),
        (&negative, UNAVAILABLE, ["E", "O", "E", "E", "S"]),
        (&one, BARE, ["a", "a", "E", "a", "S"]),
        (&one, FULL, ["a", "a", "a", "a", "a"]),
        (&one, UNAVAILABLE, ["E", "a", "E", "E", "S"]),
        (&more, BARE, ["a b", "a b", "E", "a b", "S"]),
        (&more, UNAVAILABLE, ["E", "a b", "E", "E", "S"]),
        // A full JID is reached regardless of priority, and before initial presence.
        (&more, "juliet@example.com/c", ["c", "c", "c", "c", "c"]),
        (&more, "juliet@example.com/d", ["d", "d", "d", "d", "d"]),
        // The server itself handles no messages.
        (&[], "example.com", ["E", "E", "E", "S", "S"]),
    ];
    for (resources, to, outcomes) in rows {
        for (type_, outcome) in TYPES.iter().zip(outcomes) {
            let mut scene = Scene::new(resources).await;
            assert_eq!(
                scene.outcome(type_, to).await,
                *outcome,
                "{type_} to {to} of {resources:?}"
            );
        }
    }
}

/// RFC 6120 section 10.3: a stanza without `to` is for the sender's own account.
#[tokio::test(start_paused = true)]
async fn message_without_to_goes_to_the_senders_account() {
    let server = TestServer::new().await;
    let mut romeo = server.login("romeo@example.com/orchard").await;
    romeo
        .send("<message type='chat'><body>x</body></message>")
        .await;
    assert!(romeo.received().await.concat().contains("<body>x</body>"));
    romeo.send("<message type='error'/>").await;
    assert!(romeo.received().await.is_empty());
}

/// RFC 6120 section 10.4, with federation disabled.
#[tokio::test(start_paused = true)]
async fn remote_domains_are_unreachable_without_federation() {
    let server = TestServer::new().await;
    let mut romeo = server.login("romeo@example.com/orchard").await;
    for stanza in [
        "<message to='a@elsewhere.example'><body>x</body></message>",
        "<iq type='get' id='1' to='elsewhere.example'><ping xmlns='urn:xmpp:ping'/></iq>",
        "<presence to='a@elsewhere.example/x'/>",
    ] {
        romeo.send(stanza).await;
        let received = romeo.received().await;
        assert_eq!(received.len(), 1, "{stanza}");
        assert!(
            received[0].contains("<remote-server-not-found"),
            "{received:?}"
        );
    }
    romeo
        .send("<message type='error' to='a@elsewhere.example'/>")
        .await;
    romeo
        .send("<iq type='result' id='1' to='a@elsewhere.example'/>")
        .await;
    assert!(romeo.received().await.is_empty());
}

/// Like a client, the operator gets a result only after the save (delivery: saved-first).
#[tokio::test(start_paused = true)]
async fn the_operator_waits_for_the_save() {
    for from in ["example.com", "romeo@example.com"] {
        let server = TestServer::new().await;
        server.account("juliet@example.com").await;
        server.account("romeo@example.com").await;
        let xml =
            format!("<message from='{from}' to='juliet@example.com'><body>x</body></message>");
        let message = Stanza::read_trusted(xml.as_bytes()).unwrap();
        server.store.delay(Duration::from_secs(3));
        assert_eq!(
            server.router.submit_as_operator(message.clone()).await,
            Ok(())
        );
        assert_eq!(server.store.count_messages(), 1);
        server
            .store
            .fail_writes(StoreError::Unavailable("away".to_owned()));
        assert_eq!(
            server.router.submit_as_operator(message).await,
            Err(retry_later_error())
        );
    }
}
