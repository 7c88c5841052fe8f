use crate::testing::{Client, TestServer};

const ROMEO: &str = "romeo@example.com";
const JULIET: &str = "juliet@example.com";
const BALCONY: &str = "juliet@example.com/balcony";

async fn with_carbons(server: &TestServer, jid: &str) -> Client {
    let mut client = server.login(jid).await;
    client
        .send("<iq type='set' id='e'><enable xmlns='urn:xmpp:carbons:2'/></iq>")
        .await;
    client.received().await;
    client
}

/// Returns the kind of each received message: `original`, `sent` or `received`.
async fn messages(client: &mut Client) -> Vec<&'static str> {
    let stanzas = client.stanzas().await;
    let messages = stanzas
        .iter()
        .filter(|stanza| stanza.kind == xmpp_core::Kind::Message);
    let kind = |stanza: &xmpp_core::Stanza| match stanza
        .payload
        .first()
        .filter(|c| c.ns == xmpp_core::ns::CARBONS)
    {
        Some(child) if child.name == "sent" => "sent",
        Some(child) if child.name == "received" => "received",
        _ => "original",
    };
    messages.map(kind).collect()
}

const NONE: [&str; 0] = [];

/// Sections 4 and 5.
#[tokio::test(start_paused = true)]
async fn carbons_can_be_enabled_and_disabled() {
    let server = TestServer::new().await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    server.account(JULIET).await;
    for name in ["enable", "enable", "disable", "disable"] {
        romeo
            .send(&format!(
                "<iq type='set' id='e'><{name} xmlns='urn:xmpp:carbons:2'/></iq>"
            ))
            .await;
        assert_eq!(
            romeo.received().await,
            ["<iq to='romeo@example.com/orchard' id='e' type='result'/>"]
        );
        assert_eq!(
            romeo.session.wants(meerkat_router::session::Wants::Carbons),
            name == "enable"
        );
    }
    for to in [JULIET, "nobody@example.com"] {
        romeo
            .send(&format!(
                "<iq type='set' id='e' to='{to}'><enable xmlns='urn:xmpp:carbons:2'/></iq>"
            ))
            .await;
        assert!(romeo.received().await.concat().contains("<not-allowed"));
    }
}

/// Sections 7 and 8: every other client of both accounts gets one copy.
#[tokio::test(start_paused = true)]
async fn a_message_is_copied_on_both_sides() {
    let server = TestServer::new().await;
    let mut orchard = with_carbons(&server, "romeo@example.com/orchard").await;
    let mut garden = with_carbons(&server, "romeo@example.com/garden").await;
    let mut plain = server.login("romeo@example.com/plain").await;
    let mut balcony = with_carbons(&server, BALCONY).await;
    let mut chamber = with_carbons(&server, "juliet@example.com/chamber").await;
    for client in [&mut orchard, &mut garden, &mut balcony] {
        client.received().await;
    }
    orchard
        .send(&format!(
            "<message type='chat' id='m' to='{BALCONY}'><body>x</body></message>"
        ))
        .await;
    let original = balcony.received().await.remove(0);
    assert!(original.starts_with(
        "<message from='romeo@example.com/orchard' to='juliet@example.com/balcony' id='m' type='chat'>\
         <body>x</body><stanza-id "
    ));
    let forwarded = original.replace("<message ", "<message xmlns='jabber:client' ");
    assert_eq!(
        chamber.received().await,
        [format!(
            "<message from='juliet@example.com' to='juliet@example.com/chamber' type='chat'>\
             <received xmlns='urn:xmpp:carbons:2'><forwarded xmlns='urn:xmpp:forward:0'>{forwarded}\
             </forwarded></received></message>"
        )],
        "with the same id"
    );
    assert_eq!(
        garden.received().await,
        [
            "<message from='romeo@example.com' to='romeo@example.com/garden' type='chat'>\
          <sent xmlns='urn:xmpp:carbons:2'><forwarded xmlns='urn:xmpp:forward:0'>\
          <message xmlns='jabber:client' from='romeo@example.com/orchard' to='juliet@example.com/balcony' \
          id='m' type='chat'><body>x</body></message></forwarded></sent></message>"
        ]
    );
    assert_eq!(orchard.received().await, NONE);
    assert_eq!(plain.received().await, NONE);
    // A message to the bare JID reaches all clients as an original.
    orchard
        .send(&format!(
            "<message type='chat' to='{JULIET}'><body>x</body></message>"
        ))
        .await;
    assert_eq!(messages(&mut balcony).await, ["original"]);
    assert_eq!(messages(&mut chamber).await, ["original"]);
    assert_eq!(messages(&mut garden).await, ["sent"]);
}

/// Section 9.
#[tokio::test(start_paused = true)]
async fn private_messages_are_not_copied() {
    let server = TestServer::new().await;
    let orchard = with_carbons(&server, "romeo@example.com/orchard").await;
    let mut garden = with_carbons(&server, "romeo@example.com/garden").await;
    let mut balcony = with_carbons(&server, BALCONY).await;
    let mut chamber = with_carbons(&server, "juliet@example.com/chamber").await;
    for hint in [
        "<private xmlns='urn:xmpp:carbons:2'/>",
        "<no-copy xmlns='urn:xmpp:hints'/>",
    ] {
        orchard
            .send(&format!(
                "<message type='chat' to='{BALCONY}'><body>x</body>{hint}</message>"
            ))
            .await;
        assert_eq!(messages(&mut balcony).await, ["original"]);
        assert_eq!(messages(&mut chamber).await, NONE);
        assert_eq!(messages(&mut garden).await, NONE);
    }
    // The server copies a private MUC message only on the sender's side; the room does the rest.
    let x = "<x xmlns='http://jabber.org/protocol/muc#user'/>";
    orchard
        .send(&format!(
            "<message type='chat' to='{BALCONY}'><body>x</body>{x}</message>"
        ))
        .await;
    assert_eq!(messages(&mut chamber).await, NONE);
    assert_eq!(messages(&mut garden).await, ["sent"]);
}

/// delivery: message-to-self.
#[tokio::test(start_paused = true)]
async fn message_to_self_reaches_each_client_once() {
    let server = TestServer::new().await;
    let mut orchard = with_carbons(&server, "romeo@example.com/orchard").await;
    let mut garden = with_carbons(&server, "romeo@example.com/garden").await;
    let mut negative = with_carbons(&server, "romeo@example.com/shy").await;
    negative
        .send("<presence><priority>-1</priority></presence>")
        .await;
    for client in [&mut orchard, &mut garden, &mut negative] {
        client.received().await;
    }
    orchard
        .send(&format!(
            "<message type='chat' to='{ROMEO}'><body>x</body></message>"
        ))
        .await;
    assert_eq!(messages(&mut orchard).await, ["original"]);
    assert_eq!(messages(&mut garden).await, ["original"]);
    assert_eq!(messages(&mut negative).await, ["received"]);
    orchard
        .send("<message type='chat' to='romeo@example.com/garden'><body>x</body></message>")
        .await;
    assert_eq!(messages(&mut orchard).await, NONE);
    assert_eq!(messages(&mut garden).await, ["original"]);
    assert_eq!(messages(&mut negative).await, ["received"]);
    negative
        .send(&format!(
            "<message type='chat' to='{ROMEO}'><body>x</body></message>"
        ))
        .await;
    assert_eq!(messages(&mut negative).await, NONE);
    assert_eq!(messages(&mut orchard).await, ["original"]);
    assert_eq!(messages(&mut garden).await, ["original"]);
    assert_eq!(server.store.count_messages(), 0);
}

/// An offline message is not copied to a session that will receive it after initial presence.
#[tokio::test(start_paused = true)]
async fn offline_message_is_delivered_once() {
    let server = TestServer::new().await;
    let romeo = server.login("romeo@example.com/orchard").await;
    let mut new = server.bind("juliet@example.com/new").await;
    new.send("<iq type='set' id='e'><enable xmlns='urn:xmpp:carbons:2'/></iq>")
        .await;
    let mut negative = with_carbons(&server, "juliet@example.com/shy").await;
    negative
        .send("<presence><priority>-1</priority></presence>")
        .await;
    negative.received().await;
    romeo
        .send(&format!(
            "<message type='chat' to='{JULIET}'><body>1</body></message>"
        ))
        .await;
    assert_eq!(messages(&mut new).await, NONE);
    // Acknowledging the carbon acknowledges the message (delivery: session-end).
    assert_eq!(messages(&mut negative).await, ["received"]);
    assert_eq!(server.store.count_messages(), 0);
    negative.end().await;
    romeo
        .send(&format!(
            "<message type='chat' to='{JULIET}'><body>2</body></message>"
        ))
        .await;
    assert_eq!(messages(&mut new).await, NONE);
    new.send("<presence/>").await;
    assert_eq!(messages(&mut new).await, ["original"]);
    // A session never receives both the carbon and the original.
    let mut balcony = server.login(BALCONY).await;
    new.send("<presence><priority>-1</priority></presence>")
        .await;
    romeo
        .send(&format!(
            "<message type='chat' to='{JULIET}'><body>3</body></message>"
        ))
        .await;
    assert_eq!(messages(&mut new).await, ["received"]);
    balcony.session.end(meerkat_router::session::End::Lost);
    balcony.stanzas().await;
    balcony.end().await;
    new.send("<presence/>").await;
    assert_eq!(messages(&mut new).await, NONE);
}

/// Sections 6.1 and 10.3: an error is copied if the original was, whether or not it quotes it.
#[tokio::test(start_paused = true)]
async fn errors_are_copied_like_their_originals() {
    let server = TestServer::new().await;
    let mut orchard = with_carbons(&server, "romeo@example.com/orchard").await;
    let mut garden = with_carbons(&server, "romeo@example.com/garden").await;
    let mut juliet = server.login(BALCONY).await;
    let error = "<error type='cancel'><gone xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></error>";
    for (message, copies) in [
        (
            "<message type='chat' id='1' to='juliet@example.com'><body>x</body></message>",
            vec!["sent", "received"],
        ),
        (
            "<message type='headline' id='2' to='juliet@example.com'><body>x</body></message>",
            vec![],
        ),
    ] {
        orchard.send(message).await;
        let id = juliet.stanzas().await.remove(0).id.expect("an id");
        juliet
            .send(&format!(
                "<message type='error' id='{id}' to='romeo@example.com/orchard'>{error}</message>"
            ))
            .await;
        assert_eq!(messages(&mut orchard).await, ["original"]);
        assert_eq!(messages(&mut garden).await, copies, "{message}");
    }
    // The same applies to errors from the server itself.
    orchard
        .send("<message type='chat' id='3' to='nobody@example.com'><body>x</body></message>")
        .await;
    assert_eq!(messages(&mut orchard).await, ["original"]);
    assert_eq!(messages(&mut garden).await, ["sent", "received"]);
    server.account("nurse@example.com").await;
    orchard
        .send(
            "<message type='chat' id='4' to='nurse@example.com'><body>x</body>\
             <no-store xmlns='urn:xmpp:hints'/></message>",
        )
        .await;
    assert_eq!(messages(&mut orchard).await, ["original"]);
    assert_eq!(messages(&mut garden).await, ["sent", "received"]);
    // No carbon for a message that the sender's own filters reject, or that fails temporarily.
    orchard
        .send("<iq type='set' id='b'><block xmlns='urn:xmpp:blocking'><item jid='juliet@example.com'/></block></iq>")
        .await;
    orchard
        .send(&format!(
            "<message type='chat' id='4' to='{JULIET}'><body>x</body></message>"
        ))
        .await;
    assert_eq!(messages(&mut garden).await, NONE);
    server
        .store
        .fail_writes(meerkat_storage::StoreError::Unavailable(
            "a test".to_owned(),
        ));
    orchard
        .send("<message type='chat' id='5' to='nurse@example.com'><body>x</body></message>")
        .await;
    assert_eq!(messages(&mut garden).await, NONE);
    // The server discards an error in reply to a carbon.
    garden
        .send(&format!(
            "<message type='error' id='1' to='{ROMEO}'>{error}</message>"
        ))
        .await;
    assert_eq!(messages(&mut garden).await, NONE);
    assert_eq!(juliet.received().await, NONE);
}

/// Section 11: a carbon forged by another account is treated as an ordinary message.
#[tokio::test(start_paused = true)]
async fn a_forged_copy_is_a_plain_message() {
    let server = TestServer::new().await;
    let romeo = server.login("romeo@example.com/orchard").await;
    let mut juliet = server.login(BALCONY).await;
    let forged = "<received xmlns='urn:xmpp:carbons:2'><forwarded xmlns='urn:xmpp:forward:0'>\
                  <message xmlns='jabber:client' from='nurse@example.com' to='juliet@example.com'>\
                  <body>x</body></message></forwarded></received>";
    romeo
        .send(&format!(
            "<message type='chat' to='{JULIET}'>{forged}</message>"
        ))
        .await;
    let received = juliet.received().await.remove(0);
    let start = format!(
        "<message from='romeo@example.com/orchard' to='juliet@example.com' type='chat'>{forged}"
    );
    assert!(received.starts_with(&start), "{received}");
}
