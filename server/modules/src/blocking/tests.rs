use meerkat_storage::{OfflineQueue, Rosters, Store, StoreError};

use crate::testing::{Client, TestServer};

const ROMEO: &str = "romeo@example.com";
const JULIET: &str = "juliet@example.com";
const ORCHARD: &str = "romeo@example.com/orchard";
const BALCONY: &str = "juliet@example.com/balcony";

const LIST: &str = "<iq type='get' id='l'><blocklist xmlns='urn:xmpp:blocking'/></iq>";

async fn change(client: &mut Client, name: &str, jids: &[&str]) -> Vec<String> {
    let items: String = jids
        .iter()
        .map(|jid| format!("<item jid='{jid}'/>"))
        .collect();
    client
        .send(&format!(
            "<iq type='set' id='c'><{name} xmlns='urn:xmpp:blocking'>{items}</{name}></iq>"
        ))
        .await;
    client.received().await
}

/// Sections 3.2 to 3.5.
#[tokio::test(start_paused = true)]
async fn block_list_is_read_changed_and_pushed() {
    let server = TestServer::new().await;
    let mut orchard = server.bind(ORCHARD).await;
    let mut garden = server.bind("romeo@example.com/garden").await;
    orchard.send(LIST).await;
    assert_eq!(
        orchard.received().await,
        [
            "<iq to='romeo@example.com/orchard' id='l' type='result'><blocklist xmlns='urn:xmpp:blocking'/></iq>"
        ]
    );
    let done = "<iq to='romeo@example.com/garden' id='c' type='result'/>";
    assert_eq!(
        change(
            &mut garden,
            "block",
            &["Tybalt@example.net", "evil.example/x"]
        )
        .await,
        [done]
    );
    let push = |content: &str| {
        format!(
            "<iq from='romeo@example.com' to='romeo@example.com/orchard' id='push' type='set'>{content}</iq>"
        )
    };
    assert_eq!(
        orchard.received().await,
        [push(
            "<block xmlns='urn:xmpp:blocking'><item jid='Tybalt@example.net'/><item jid='evil.example/x'/></block>"
        )]
    );
    orchard.send(LIST).await;
    assert_eq!(
        orchard.received().await,
        [
            "<iq to='romeo@example.com/orchard' id='l' type='result'><blocklist xmlns='urn:xmpp:blocking'>\
          <item jid='evil.example/x'/><item jid='tybalt@example.net'/></blocklist></iq>"
        ]
    );
    assert_eq!(
        change(&mut garden, "unblock", &["tybalt@example.net"]).await,
        [done]
    );
    assert_eq!(change(&mut garden, "unblock", &[]).await, [done]);
    assert_eq!(
        orchard.received().await,
        [
            push("<unblock xmlns='urn:xmpp:blocking'><item jid='tybalt@example.net'/></unblock>"),
            push("<unblock xmlns='urn:xmpp:blocking'/>")
        ]
    );
    let owner = server.account(ROMEO).await;
    assert_eq!(
        server.store.small_tables().blocked(owner).await,
        Ok(Vec::new())
    );
}

#[tokio::test(start_paused = true)]
async fn invalid_and_failed_requests_return_errors() {
    let mut config = meerkat_config::Config::default();
    config.limits.block_list_items = 2;
    let server = TestServer::with(config, meerkat_router::Save::Always).await;
    let mut romeo = server.bind(ORCHARD).await;
    server.account(JULIET).await;
    for (jids, condition) in [
        (&[][..], "bad-request"),
        (&["a@@b"], "jid-malformed"),
        (&["a", "b", "c"], "resource-constraint"),
    ] {
        let answer = change(&mut romeo, "block", jids).await.concat();
        assert!(answer.contains(condition), "{answer}");
    }
    for to in [JULIET, "nobody@example.com"] {
        romeo
            .send(&format!(
                "<iq type='get' id='l' to='{to}'><blocklist xmlns='urn:xmpp:blocking'/></iq>"
            ))
            .await;
        assert!(romeo.received().await.concat().contains("<forbidden"));
    }
    server
        .store
        .fail_writes(StoreError::Unavailable("a test".to_owned()));
    assert!(
        change(&mut romeo, "block", &["a"])
            .await
            .concat()
            .contains("type='wait'")
    );
}

/// Section 3.3: stanzas are blocked in both directions.
#[tokio::test(start_paused = true)]
async fn stanzas_to_and_from_blocked_jid_are_rejected() {
    let server = TestServer::new().await;
    let mut romeo = server.login(ORCHARD).await;
    let mut juliet = server.login(BALCONY).await;
    change(&mut romeo, "block", &[JULIET]).await;
    let refused = |condition: &str, extra: &str| {
        format!("<{condition} xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/>{extra}</error>")
    };
    let unavailable = refused("service-unavailable", "");
    let blocked = refused(
        "not-acceptable",
        "<blocked xmlns='urn:xmpp:blocking:errors'/>",
    );
    let query = "<query xmlns='jabber:iq:version'/>";
    for (to, other, error) in [(ORCHARD, false, &unavailable), (BALCONY, true, &blocked)] {
        let (sender, receiver) = if other {
            (&mut romeo, &mut juliet)
        } else {
            (&mut juliet, &mut romeo)
        };
        for (stanza, is_answered) in [
            (
                format!("<message type='chat' to='{to}'><body>x</body></message>"),
                true,
            ),
            (format!("<message to='{to}'><body>x</body></message>"), true),
            (
                format!("<message type='headline' to='{to}'><body>x</body></message>"),
                true,
            ),
            (
                format!("<message type='groupchat' to='{to}'><body>x</body></message>"),
                false,
            ),
            (format!("<message type='error' to='{to}'/>"), false),
            (
                format!("<iq type='get' id='q' to='{to}'>{query}</iq>"),
                true,
            ),
            (format!("<iq type='result' id='q' to='{to}'/>"), false),
            (format!("<presence to='{to}'/>"), false),
            (format!("<presence type='probe' to='{to}'/>"), false),
            (format!("<presence type='unavailable' to='{to}'/>"), false),
        ] {
            sender.send(&stanza).await;
            let answer = sender.received().await.concat();
            assert_eq!(
                answer.contains(error.as_str()),
                is_answered,
                "{stanza} {answer}"
            );
            assert_eq!(answer.is_empty(), !is_answered, "{stanza} {answer}");
            assert_eq!(receiver.received().await, [""; 0], "{stanza}");
        }
    }
    // A blocked message is not stored offline.
    romeo.end().await;
    juliet
        .send(&format!("<message to='{ROMEO}'><body>x</body></message>"))
        .await;
    assert_eq!(
        server.store.count_queued(server.account(ROMEO).await).await,
        Ok(0)
    );
}

/// delivery: blocked-before-saving: no pending subscription.
#[tokio::test(start_paused = true)]
async fn subscription_request_from_blocked_jid_is_not_stored() {
    let server = TestServer::new().await;
    let mut romeo = server.login(ORCHARD).await;
    let mut juliet = server.login(BALCONY).await;
    change(&mut romeo, "block", &[JULIET]).await;
    juliet
        .send(&format!("<presence type='subscribe' to='{ROMEO}'/>"))
        .await;
    assert!(
        juliet.received().await.concat().contains("ask='subscribe'"),
        "the request appears unanswered"
    );
    assert_eq!(romeo.received().await, [""; 0]);
    let owner = server.account(ROMEO).await;
    assert_eq!(
        server.store.subscription_requests(owner).await,
        Ok(Vec::new())
    );
    // The blocking account cannot reach the blocked JID either.
    romeo
        .send(&format!("<presence type='subscribe' to='{JULIET}'/>"))
        .await;
    assert_eq!(romeo.received().await, [""; 0]);
    assert_eq!(juliet.received().await, [""; 0]);
}

/// Each side sees the other as unavailable while the block lasts.
#[tokio::test(start_paused = true)]
async fn blocking_hides_presence_and_unblocking_restores_it() {
    let server = TestServer::new().await;
    server.befriend(ROMEO, JULIET).await;
    let mut juliet = server.login(BALCONY).await;
    let mut romeo = server.login(ORCHARD).await;
    let mut mercutio = server.login("mercutio@example.com/street").await;
    romeo
        .send("<presence to='mercutio@example.com/street'/>")
        .await;
    for client in [&mut juliet, &mut mercutio] {
        client.received().await;
    }
    let unavailable =
        "<presence from='romeo@example.com/orchard' to='juliet@example.com' type='unavailable'/>";
    change(&mut romeo, "block", &[JULIET]).await;
    assert_eq!(juliet.received().await, [unavailable]);
    // Blocking the same contact again by its domain sends no further presence.
    change(&mut romeo, "block", &["example.com"]).await;
    assert_eq!(juliet.received().await, [""; 0]);
    // Recipients of directed presence also get unavailable presence.
    assert_eq!(
        mercutio.received().await,
        [
            "<presence from='romeo@example.com/orchard' to='mercutio@example.com/street' type='unavailable'/>"
        ]
    );
    romeo.send("<presence><show>dnd</show></presence>").await;
    juliet.send("<presence><show>away</show></presence>").await;
    assert_eq!(juliet.received().await.len(), 1, "only its own presence");
    assert_eq!(romeo.received().await.len(), 1, "only its own presence");
    // A new login reveals neither side's presence to the other.
    let mut chamber = server.bind("juliet@example.com/chamber").await;
    chamber.send("<presence/>").await;
    let mut garden = server.bind("romeo@example.com/garden").await;
    garden.send("<presence/>").await;
    assert!(!chamber.received().await.concat().contains(ROMEO));
    assert!(!garden.received().await.concat().contains(JULIET));
    garden.end().await;
    chamber.end().await;
    change(&mut romeo, "unblock", &["example.com"]).await;
    juliet.received().await;
    change(&mut romeo, "unblock", &[JULIET]).await;
    let back = "<presence from='romeo@example.com/orchard' to='juliet@example.com'><show>dnd</show></presence>";
    assert_eq!(juliet.received().await, [back]);
    change(&mut romeo, "block", &["juliet@example.com/balcony"]).await;
    assert_eq!(juliet.received().await, [unavailable]);
    let seen = change(&mut romeo, "unblock", &[]).await.concat();
    assert_eq!(juliet.received().await, [back]);
    assert!(
        !seen.contains("presence"),
        "the account itself was not blocked"
    );
    romeo.end().await;
    assert_eq!(juliet.received().await, [unavailable]);
}

/// The account that unblocks a contact receives the contact's presence again.
#[tokio::test(start_paused = true)]
async fn unblocking_delivers_contact_presence() {
    let server = TestServer::new().await;
    server.befriend(ROMEO, JULIET).await;
    let mut romeo = server.login(ORCHARD).await;
    change(&mut romeo, "block", &[JULIET]).await;
    let _juliet = server.login(BALCONY).await;
    assert_eq!(romeo.received().await, [""; 0]);
    assert_eq!(
        change(&mut romeo, "unblock", &[JULIET]).await,
        [
            "<presence from='juliet@example.com/balcony' to='romeo@example.com'/>",
            "<iq to='romeo@example.com/orchard' id='c' type='result'/>"
        ]
    );
}

/// The user's own account and the server are never blocked (delivery: blocked-before-saving).
#[tokio::test(start_paused = true)]
async fn own_account_and_server_are_never_blocked() {
    let server = TestServer::new().await;
    let mut orchard = server.login(ORCHARD).await;
    let garden = server.login("romeo@example.com/garden").await;
    orchard.received().await;
    change(&mut orchard, "block", &["example.com", ROMEO]).await;
    garden
        .send(&format!(
            "<message type='chat' to='{ORCHARD}'><body>x</body></message>"
        ))
        .await;
    assert_eq!(orchard.received().await.len(), 1);
    garden.send("<presence><show>away</show></presence>").await;
    assert_eq!(orchard.received().await.len(), 1);
    orchard
        .send("<iq type='get' id='p' to='example.com'><ping xmlns='urn:xmpp:ping'/></iq>")
        .await;
    assert_eq!(
        orchard.received().await,
        ["<iq from='example.com' to='romeo@example.com/orchard' id='p' type='result'/>"]
    );
    let greeting =
        "<message from='example.com' to='romeo@example.com/orchard'><body>x</body></message>";
    server
        .router
        .send(xmpp_core::Stanza::read_trusted(greeting.as_bytes()).expect("a message"))
        .await;
    assert_eq!(orchard.received().await.len(), 1);
}

/// Messages that were stored before the block are not delivered after it (XEP-0191 section 3).
#[tokio::test(start_paused = true)]
async fn offline_messages_from_blocked_jid_are_skipped() {
    let server = TestServer::new().await;
    server.account(ROMEO).await;
    let juliet = server.login(BALCONY).await;
    juliet
        .send(&format!("<message to='{ROMEO}'><body>x</body></message>"))
        .await;
    let mut romeo = server.bind(ORCHARD).await;
    change(&mut romeo, "block", &[JULIET]).await;
    romeo.send("<presence/>").await;
    assert!(!romeo.received().await.concat().contains("<body>"));
    assert_eq!(
        server.store.count_queued(server.account(ROMEO).await).await,
        Ok(0)
    );
}
