use meerkat_base::task::Task;
use meerkat_storage::Subscription;

use crate::testing::{Client, TestServer};

const ROMEO: &str = "romeo@example.com";
const JULIET: &str = "juliet@example.com";
const ORCHARD: &str = "romeo@example.com/orchard";
const BALCONY: &str = "juliet@example.com/balcony";

/// Returns each received presence as `type from show`.
async fn seen(client: &mut Client) -> Vec<String> {
    let stanzas = client.stanzas().await;
    let seen = stanzas
        .iter()
        .filter(|stanza| stanza.kind == xmpp_core::Kind::Presence)
        .map(|stanza| {
            let type_ = stanza.type_.as_str().unwrap_or("available");
            let from = stanza.from.as_ref().map_or("", |from| from.as_str());
            let show = stanza
                .payload
                .text_of("show", xmpp_core::ns::CLIENT)
                .unwrap_or_default();
            format!("{type_} {from} {show}").trim_end().to_owned()
        });
    seen.collect()
}

/// Section 4.2.2: presence goes to subscribers and to the account's own resources, and the new
/// session receives theirs.
#[tokio::test(start_paused = true)]
async fn initial_presence_is_broadcast_and_answered() {
    let server = TestServer::new().await;
    server.put_item(ROMEO, JULIET, Subscription::Both).await;
    server.put_item(JULIET, ROMEO, Subscription::Both).await;
    // Mercutio is subscribed to Romeo, and Romeo to Tybalt; neither subscription is mutual.
    server
        .put_item(ROMEO, "mercutio@example.com", Subscription::From)
        .await;
    server
        .put_item("mercutio@example.com", ROMEO, Subscription::To)
        .await;
    server
        .put_item(ROMEO, "tybalt@example.net", Subscription::To)
        .await;
    server
        .put_item("tybalt@example.net", ROMEO, Subscription::From)
        .await;
    let mut juliet = server.login(BALCONY).await;
    let mut chamber = server.bind("juliet@example.com/chamber").await;
    let mut mercutio = server.login("mercutio@example.com/street").await;
    let mut tybalt = server.login("tybalt@example.net/street").await;
    let mut garden = server.login("romeo@example.com/garden").await;
    juliet
        .send("<presence><show>away</show><priority>-1</priority></presence>")
        .await;
    for client in [&mut juliet, &mut mercutio, &mut tybalt, &mut garden] {
        client.received().await;
    }
    let mut orchard = server.bind(ORCHARD).await;
    orchard
        .send("<presence id='p'><show>chat</show></presence>")
        .await;
    assert_eq!(
        juliet.received().await,
        [
            "<presence from='romeo@example.com/orchard' to='juliet@example.com' id='p'><show>chat</show></presence>"
        ]
    );
    assert_eq!(
        seen(&mut chamber).await,
        [""; 0],
        "connected and not available"
    );
    assert_eq!(
        seen(&mut mercutio).await,
        ["available romeo@example.com/orchard chat"]
    );
    assert_eq!(seen(&mut tybalt).await, [""; 0]);
    assert_eq!(
        seen(&mut garden).await,
        ["available romeo@example.com/orchard chat"]
    );
    assert_eq!(
        seen(&mut orchard).await,
        [
            "available romeo@example.com/orchard chat",
            "available juliet@example.com/balcony away",
            "available tybalt@example.net/street",
            "available romeo@example.com/garden",
        ]
    );
    // Section 4.4.2: subsequent presence is only broadcast.
    orchard.send("<presence><show>dnd</show></presence>").await;
    assert_eq!(
        seen(&mut orchard).await,
        ["available romeo@example.com/orchard dnd"]
    );
    assert_eq!(
        seen(&mut juliet).await,
        ["available romeo@example.com/orchard dnd"]
    );
}

/// Only the contact's own roster determines who sees its presence (section 4.3.2).
#[tokio::test(start_paused = true)]
async fn one_sided_roster_entry_reveals_no_presence() {
    let server = TestServer::new().await;
    server.put_item(ROMEO, JULIET, Subscription::To).await;
    let _juliet = server.login(BALCONY).await;
    let mut romeo = server.bind(ORCHARD).await;
    romeo.send("<presence/>").await;
    assert_eq!(
        seen(&mut romeo).await,
        ["available romeo@example.com/orchard"]
    );
}

/// Section 4.5.2: either the client's unavailable presence or the server's is sent, but not both.
#[tokio::test(start_paused = true)]
async fn unavailable_presence_is_sent_once() {
    let server = TestServer::new().await;
    server.befriend(ROMEO, JULIET).await;
    let mut juliet = server.login(BALCONY).await;
    let mut garden = server.login("romeo@example.com/garden").await;
    let mut orchard = server.login(ORCHARD).await;
    juliet.received().await;
    garden.received().await;
    orchard
        .send("<presence type='unavailable'><status>bye</status></presence>")
        .await;
    assert_eq!(
        juliet.received().await,
        [
            "<presence from='romeo@example.com/orchard' to='juliet@example.com' type='unavailable'>\
          <status>bye</status></presence>"
        ]
    );
    assert_eq!(
        seen(&mut garden).await,
        ["unavailable romeo@example.com/orchard"]
    );
    assert_eq!(
        seen(&mut orchard).await,
        ["unavailable romeo@example.com/orchard"]
    );
    orchard.send("<presence type='unavailable'/>").await;
    orchard.end().await;
    assert_eq!(seen(&mut juliet).await, [""; 0]);
    garden.end().await;
    assert_eq!(
        seen(&mut juliet).await,
        ["unavailable romeo@example.com/garden"]
    );
    // A session that was never available sends no unavailable presence.
    server.bind(ORCHARD).await.end().await;
    assert_eq!(seen(&mut juliet).await, [""; 0]);
}

/// Presence that is still in flight when its session ends is dropped.
#[tokio::test(start_paused = true)]
async fn ended_session_does_not_broadcast_presence() {
    let server = TestServer::new().await;
    server.befriend(ROMEO, JULIET).await;
    let mut juliet = server.login(BALCONY).await;
    let romeo = server.bind(ORCHARD).await;
    romeo.session.end(meerkat_router::session::End::Kicked);
    romeo.send("<presence/>").await;
    romeo.end().await;
    assert_eq!(seen(&mut juliet).await, [""; 0]);
}

/// RFC 6120 section 7.7.2.2: a session that takes over a JID does not appear offline when its
/// predecessor ends late.
#[tokio::test(start_paused = true)]
async fn replaced_session_does_not_hide_its_successor() {
    let server = TestServer::new().await;
    server.befriend(ROMEO, JULIET).await;
    let mut juliet = server.login(BALCONY).await;
    for shows_itself_first in [false, true] {
        let old = server.login(ORCHARD).await;
        juliet.received().await;
        let new = server.bind(ORCHARD).await;
        old.session.end(meerkat_router::session::End::Replaced);
        if shows_itself_first {
            new.send("<presence/>").await;
            old.end().await;
            assert_eq!(
                seen(&mut juliet).await,
                ["available romeo@example.com/orchard"]
            );
        } else {
            old.end().await;
            new.send("<presence/>").await;
            let expected = [
                "unavailable romeo@example.com/orchard",
                "available romeo@example.com/orchard",
            ];
            assert_eq!(seen(&mut juliet).await, expected);
        }
        new.end().await;
        assert_eq!(
            seen(&mut juliet).await,
            ["unavailable romeo@example.com/orchard"]
        );
    }
}

/// Section 4.7.2.3.
#[tokio::test(start_paused = true)]
async fn priority_is_validated() {
    let server = TestServer::new().await;
    let mut romeo = server.bind(ORCHARD).await;
    for (priority, valid) in [
        ("127", true),
        ("-128", true),
        (" 5 ", true),
        ("128", false),
        ("-129", false),
        ("1.5", false),
        ("", false),
    ] {
        for to in ["", " to='juliet@example.com'"] {
            romeo
                .send(&format!(
                    "<presence{to}><priority>{priority}</priority></presence>"
                ))
                .await;
            let errors = romeo
                .stanzas()
                .await
                .iter()
                .filter_map(|stanza| stanza.error())
                .collect::<Vec<_>>();
            let conditions: Vec<_> = errors
                .iter()
                .map(|error| error.condition.as_str())
                .collect();
            assert_eq!(conditions.is_empty(), valid, "{priority}");
            assert!(
                conditions
                    .iter()
                    .all(|condition| *condition == "bad-request"),
                "{conditions:?}"
            );
        }
    }
    assert_eq!(romeo.session.presence().expect("presence").priority, 5);
}

/// Section 4.6: the recipient is tracked and gets unavailable presence, but no broadcasts.
#[tokio::test(start_paused = true)]
async fn directed_presence_is_tracked_until_session_ends() {
    let server = TestServer::new().await;
    server.befriend(ROMEO, JULIET).await;
    let mut juliet = server.login(BALCONY).await;
    let mut tybalt = server.login("tybalt@example.net/street").await;
    let mut mercutio = server.bind("mercutio@example.com/street").await;
    for before in [false, true] {
        let mut romeo = server.bind(ORCHARD).await;
        if before {
            romeo.send("<presence/>").await;
        }
        // To a bare JID, to the full JID of an unavailable session, and to a contact.
        for to in ["tybalt@example.net", "mercutio@example.com/street", JULIET] {
            romeo
                .send(&format!("<presence to='{to}'><show>xa</show></presence>"))
                .await;
        }
        assert_eq!(
            seen(&mut tybalt).await,
            ["available romeo@example.com/orchard xa"]
        );
        assert_eq!(
            seen(&mut mercutio).await,
            ["available romeo@example.com/orchard xa"]
        );
        romeo.send("<presence><show>dnd</show></presence>").await;
        assert_eq!(seen(&mut tybalt).await, [""; 0]);
        romeo
            .send("<presence to='tybalt@example.net' type='unavailable'/>")
            .await;
        assert_eq!(
            seen(&mut tybalt).await,
            ["unavailable romeo@example.com/orchard"]
        );
        if before {
            romeo.send("<presence type='unavailable'/>").await
        } else {
            meerkat_router::Handled::Now
        };
        romeo.received().await;
        romeo.end().await;
        assert_eq!(
            seen(&mut mercutio).await,
            ["unavailable romeo@example.com/orchard"]
        );
        assert_eq!(seen(&mut tybalt).await, [""; 0], "already notified");
        let unavailable = seen(&mut juliet).await;
        assert_eq!(
            unavailable
                .iter()
                .filter(|seen| seen.starts_with("unavailable"))
                .count(),
            1,
            "{unavailable:?}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn directed_presence_over_limit_is_not_delivered() {
    let mut config = meerkat_config::Config::default();
    config.limits.directed_presences = 1;
    let server = TestServer::with(config, meerkat_router::Save::Always).await;
    let mut romeo = server.bind(ORCHARD).await;
    let mut tybalt = server.login("tybalt@example.net/street").await;
    romeo.send("<presence to='juliet@example.com'/>").await;
    romeo.send("<presence to='juliet@example.com'/>").await;
    romeo.send("<presence to='tybalt@example.net'/>").await;
    let errors: Vec<_> = romeo
        .stanzas()
        .await
        .iter()
        .filter_map(|stanza| stanza.error())
        .collect();
    assert_eq!(errors.len(), 1);
    assert_eq!(errors[0].condition.as_str(), "resource-constraint");
    assert_eq!(seen(&mut tybalt).await, [""; 0]);
}

/// Sections 4.3.2 and 4.6.6.
#[tokio::test(start_paused = true)]
async fn probes_are_answered_only_if_authorized() {
    let server = TestServer::new().await;
    server.befriend(ROMEO, JULIET).await;
    let mut romeo = server.login(ORCHARD).await;
    let mut tybalt = server.login("tybalt@example.net/street").await;
    let juliet = server.login(BALCONY).await;
    juliet
        .send("<presence id='j'><show>away</show></presence>")
        .await;
    romeo.received().await;
    let probe = |to: &str| format!("<presence type='probe' id='p' to='{to}'/>");
    romeo.send(&probe(JULIET)).await;
    assert_eq!(
        romeo.received().await,
        [
            "<presence from='juliet@example.com/balcony' to='romeo@example.com/orchard' id='j'>\
          <show>away</show></presence>"
        ]
    );
    // A probe of a full JID reveals only that the resource is available.
    romeo.send(&probe(BALCONY)).await;
    assert_eq!(
        romeo.received().await,
        ["<presence from='juliet@example.com/balcony' to='romeo@example.com/orchard'/>"]
    );
    for to in [JULIET, BALCONY, "nobody@example.com", "example.com"] {
        tybalt.send(&probe(to)).await;
        assert_eq!(tybalt.received().await, [""; 0], "{to}");
    }
    juliet.send("<presence to='tybalt@example.net'/>").await;
    tybalt.received().await;
    tybalt.send(&probe(BALCONY)).await;
    assert_eq!(
        seen(&mut tybalt).await,
        ["available juliet@example.com/balcony"]
    );
    tybalt.send(&probe(JULIET)).await;
    assert_eq!(seen(&mut tybalt).await, [""; 0]);
    // The sender's own account.
    romeo.send(&probe(ROMEO)).await;
    romeo.send("<presence type='probe'/>").await;
    assert_eq!(
        seen(&mut romeo).await,
        ["available romeo@example.com/orchard"; 2]
    );
    juliet.end().await;
    romeo.received().await;
    romeo.send(&probe(JULIET)).await;
    let answer = romeo.received().await.remove(0);
    let start = "<presence from='juliet@example.com' to='romeo@example.com/orchard' id='p' type='unavailable'>\
                 <delay xmlns='urn:xmpp:delay' from='example.com' stamp='";
    assert!(answer.starts_with(start), "{answer}");
}

/// RFC 6121 section 8.5.
#[tokio::test(start_paused = true)]
async fn presence_from_strangers_follows_delivery_rules() {
    let server = TestServer::new().await;
    let tybalt = server.bind("tybalt@example.net/street").await;
    let mut juliet = server.login(BALCONY).await;
    let mut chamber = server.bind("juliet@example.com/chamber").await;
    juliet
        .send("<presence><priority>-1</priority></presence>")
        .await;
    juliet.received().await;
    tybalt.send("<presence to='juliet@example.com'/>").await;
    assert_eq!(
        juliet.received().await,
        ["<presence from='tybalt@example.net/street' to='juliet@example.com'/>"]
    );
    assert_eq!(chamber.received().await, [""; 0]);
    tybalt
        .send("<presence to='juliet@example.com/chamber' type='unavailable'/>")
        .await;
    assert_eq!(
        seen(&mut chamber).await,
        ["unavailable tybalt@example.net/street"]
    );
    for to in [
        "juliet@example.com/nowhere",
        "nobody@example.com",
        "nobody@example.com/x",
        "example.com",
    ] {
        tybalt.send(&format!("<presence to='{to}'/>")).await;
    }
    let mut tybalt = tybalt;
    assert_eq!(tybalt.received().await, [""; 0]);
}

/// RFC 6121 section 4.4: an error gets no reply, and its sender still receives broadcasts.
#[tokio::test(start_paused = true)]
async fn presence_error_causes_no_loop() {
    let server = TestServer::new().await;
    server.befriend(ROMEO, JULIET).await;
    let mut romeo = server.login(ORCHARD).await;
    let mut juliet = server.login(BALCONY).await;
    romeo.received().await;
    let error = "<error type='cancel'><gone xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></error>";
    for to in [
        format!(" to='{ORCHARD}'"),
        format!(" to='{ROMEO}'"),
        " to='romeo@example.com/x'".into(),
        "".into(),
    ] {
        juliet
            .send(&format!("<presence type='error'{to}>{error}</presence>"))
            .await;
    }
    assert_eq!(seen(&mut romeo).await, ["error juliet@example.com/balcony"]);
    assert_eq!(juliet.received().await, [""; 0]);
    romeo.send("<presence><show>dnd</show></presence>").await;
    assert_eq!(
        seen(&mut juliet).await,
        ["available romeo@example.com/orchard dnd"]
    );
}

/// Offline messages go to the first available session with non-negative priority, and to the next
/// one when the first no longer qualifies (delivery: first-willing-session).
#[tokio::test(start_paused = true)]
async fn offline_messages_require_non_negative_priority() {
    let server = TestServer::new().await;
    server.account(JULIET).await;
    let romeo = server.bind(ORCHARD).await;
    for body in ["1", "2"] {
        romeo
            .send(&format!(
                "<message to='{JULIET}' type='chat'><body>{body}</body></message>"
            ))
            .await;
    }
    let mut silent = server.bind("juliet@example.com/shy").await;
    silent
        .send("<presence><priority>-1</priority></presence>")
        .await;
    let mut first = server.bind(BALCONY).await;
    assert!(!silent.received().await.concat().contains("body"));
    // A message that arrives while the backlog is read is delivered after it.
    first.send("<presence/>").await;
    romeo
        .send(&format!(
            "<message to='{JULIET}' type='chat'><body>3</body></message>"
        ))
        .await;
    let bodies: Vec<_> = first
        .stanzas()
        .await
        .iter()
        .filter_map(|stanza| stanza.payload.text_of("body", xmpp_core::ns::CLIENT))
        .collect();
    assert_eq!(bodies, ["1", "2", "3"]);
    silent.send("<presence/>").await;
    assert!(
        !silent.received().await.concat().contains("body"),
        "already delivered to the first session"
    );
    first
        .send("<presence><priority>-1</priority></presence>")
        .await;
    silent
        .send("<presence><priority>-1</priority></presence>")
        .await;
    romeo
        .send(&format!(
            "<message to='{JULIET}' type='chat'><body>4</body></message>"
        ))
        .await;
    first.received().await;
    silent.received().await;
    silent.send("<presence/>").await;
    assert!(silent.received().await.concat().contains("<body>4</body>"));
}

/// Contacts' presence is fetched as the mailbox drains, so a roster may be larger than the mailbox.
#[tokio::test(start_paused = true)]
async fn large_roster_does_not_overflow_mailbox() {
    let server = TestServer::new().await;
    let mut contacts = Vec::new();
    for number in 0..2_100 {
        let contact = format!("contact{number}@example.net");
        server.befriend(ROMEO, &contact).await;
        contacts.push(server.bind(&format!("{contact}/x")).await);
        contacts.last().expect("one").send("<presence/>").await;
    }
    let romeo = server.bind(ORCHARD).await;
    let session = romeo.session.clone();
    let router = server.router.clone();
    let submitted = Task::isolated("test").spawn(async move {
        let presence =
            xmpp_core::Stanza::presence(xmpp_core::Type::None).with_from(session.jid.clone());
        router.submit(&session, presence).await;
    });
    let mut romeo = romeo;
    let mut seen = 0;
    while seen < 2_101 {
        let stanzas = romeo.stanzas().await;
        assert!(!stanzas.is_empty(), "{seen}");
        assert_eq!(romeo.session.ended(), None);
        seen += stanzas.len();
    }
    submitted.await.expect("done");
}
