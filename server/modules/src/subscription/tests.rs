use meerkat_router::account_cache::{AccountInfo, Accounts, Contact};
use meerkat_storage::{RosterItem, RosterVersion, Store, StoreError, Subscription, Write};

use crate::testing::{Client, TestCluster, TestServer, bare};

const ROMEO: &str = "romeo@example.com";
const JULIET: &str = "juliet@example.com";
const ORCHARD: &str = "romeo@example.com/orchard";
const BALCONY: &str = "juliet@example.com/balcony";

async fn pair(server: &TestServer) -> (Client, Client) {
    (server.login(ORCHARD).await, server.login(BALCONY).await)
}

/// Summarizes each received stanza without ids or versions: `push juliet@example.com none ask`.
async fn summaries(client: &mut Client) -> Vec<String> {
    let mut stanzas = Vec::new();
    for stanza in client.stanzas().await {
        let from = stanza.from.as_ref().map_or("", |from| from.as_str());
        if let Some(query) = stanza.payload.get("query", xmpp_core::ns::ROSTER) {
            let item = query.elements().next().expect("an item");
            let attribute = |name| item.attribute(name).unwrap_or_default();
            let ask = if attribute("ask").is_empty() {
                ""
            } else {
                " ask"
            };
            let approved = if attribute("approved").is_empty() {
                ""
            } else {
                " approved"
            };
            stanzas.push(format!(
                "push {} {}{ask}{approved}",
                attribute("jid"),
                attribute("subscription")
            ));
        } else {
            stanzas.push(format!(
                "{} {from}",
                stanza.type_.as_str().unwrap_or("available")
            ));
        }
    }
    stanzas
}

async fn send(client: &Client, type_: &str, to: &str) {
    client
        .send(&format!("<presence type='{type_}' to='{to}'/>"))
        .await;
}

/// Sections 3.1 to 3.3, from beginning to end.
#[tokio::test(start_paused = true)]
async fn subscription_is_requested_approved_and_cancelled() {
    let server = TestServer::new().await;
    let (mut romeo, mut juliet) = pair(&server).await;
    // The request is delivered with bare JIDs and with its payload.
    romeo
        .send("<presence type='subscribe' to='Juliet@example.com/balcony' id='r'><status>hi</status></presence>")
        .await;
    assert_eq!(
        summaries(&mut romeo).await,
        ["push juliet@example.com none ask"]
    );
    assert_eq!(
        juliet.received().await,
        [
            "<presence from='romeo@example.com' to='juliet@example.com' id='r' type='subscribe'>\
          <status>hi</status></presence>"
        ]
    );
    // A repeated request is not delivered again.
    send(&romeo, "subscribe", JULIET).await;
    assert!(juliet.received().await.is_empty() && romeo.received().await.is_empty());
    send(&juliet, "subscribed", ROMEO).await;
    assert_eq!(
        summaries(&mut juliet).await,
        ["push romeo@example.com from"]
    );
    assert_eq!(
        summaries(&mut romeo).await,
        [
            "subscribed juliet@example.com",
            "push juliet@example.com to",
            "available juliet@example.com/balcony"
        ]
    );
    send(&juliet, "subscribed", ROMEO).await;
    assert!(
        romeo.received().await.is_empty() && juliet.received().await.is_empty(),
        "not routed again"
    );
    // The server itself answers a request from an existing subscriber (section 3.1.3, case 2).
    send(&romeo, "subscribe", JULIET).await;
    assert_eq!(summaries(&mut juliet).await, [""; 0]);
    send(&juliet, "unsubscribed", ROMEO).await;
    assert_eq!(
        summaries(&mut juliet).await,
        ["push romeo@example.com none"]
    );
    assert_eq!(
        summaries(&mut romeo).await,
        [
            "available juliet@example.com/balcony",
            "unavailable juliet@example.com/balcony",
            "unsubscribed juliet@example.com",
            "push juliet@example.com none"
        ]
    );
    juliet.send("<presence><show>dnd</show></presence>").await;
    assert!(romeo.received().await.is_empty());
}

/// Section 3.3.
#[tokio::test(start_paused = true)]
async fn unsubscribing_delivers_unavailable_presence() {
    let server = TestServer::new().await;
    server.befriend(ROMEO, JULIET).await;
    let (mut romeo, mut juliet) = pair(&server).await;
    romeo.received().await;
    send(&romeo, "unsubscribe", JULIET).await;
    assert_eq!(
        summaries(&mut romeo).await,
        [
            "push juliet@example.com from",
            "unavailable juliet@example.com/balcony"
        ]
    );
    assert_eq!(
        summaries(&mut juliet).await,
        ["unsubscribe romeo@example.com", "push romeo@example.com to"]
    );
}

/// Section 3.1.3, case 4: a request is stored in full, and delivered once per login until it is
/// answered.
#[tokio::test(start_paused = true)]
async fn pending_request_is_redelivered_until_answered() {
    let server = TestServer::new().await;
    server.account(JULIET).await;
    let romeo = server.login(ORCHARD).await;
    send(&romeo, "subscribe", JULIET).await;
    romeo
        .send(
            "<presence type='subscribe' to='juliet@example.com'><status>please</status></presence>",
        )
        .await;
    for resource in ["balcony", "chamber"] {
        let mut juliet = server.bind(&format!("{JULIET}/{resource}")).await;
        assert!(
            juliet.received().await.is_empty(),
            "not before it is available"
        );
        juliet
            .send("<presence><priority>-1</priority></presence>")
            .await;
        let received = juliet.received().await;
        let requests: Vec<_> = received
            .iter()
            .filter(|xml| xml.contains("subscribe"))
            .collect();
        assert_eq!(
            requests,
            [
                "<presence from='romeo@example.com' to='juliet@example.com' type='subscribe'>\
              <status>please</status></presence>"
            ]
        );
        juliet.send("<presence/>").await;
        assert!(
            !juliet
                .received()
                .await
                .iter()
                .any(|xml| xml.contains("subscribe")),
            "once per login"
        );
        juliet.end().await;
    }
    let juliet = server.login(BALCONY).await;
    send(&juliet, "unsubscribed", ROMEO).await;
    juliet.end().await;
    let mut juliet = server.bind(BALCONY).await;
    juliet.send("<presence/>").await;
    assert_eq!(
        summaries(&mut juliet).await,
        ["available juliet@example.com/balcony"]
    );
}

/// Section 3.4.
#[tokio::test(start_paused = true)]
async fn pre_approved_request_is_granted_immediately() {
    let server = TestServer::new().await;
    let (mut romeo, mut juliet) = pair(&server).await;
    send(&juliet, "subscribed", ROMEO).await;
    assert_eq!(
        summaries(&mut juliet).await,
        ["push romeo@example.com none approved"]
    );
    assert!(romeo.received().await.is_empty());
    send(&romeo, "subscribe", JULIET).await;
    assert_eq!(
        summaries(&mut juliet).await,
        ["push romeo@example.com from approved"]
    );
    assert_eq!(
        summaries(&mut romeo).await,
        [
            "push juliet@example.com none ask",
            "subscribed juliet@example.com",
            "push juliet@example.com to",
            "available juliet@example.com/balcony"
        ]
    );
    send(&juliet, "unsubscribed", ROMEO).await;
    assert_eq!(
        summaries(&mut juliet).await,
        ["push romeo@example.com none"]
    );
}

/// Requests go to available resources, and all other stanzas to interested resources (section 2.2).
#[tokio::test(start_paused = true)]
async fn requests_and_pushes_reach_the_right_resources() {
    let server = TestServer::new().await;
    let (mut romeo, mut juliet) = pair(&server).await;
    let mut hidden = server.bind("juliet@example.com/hidden").await;
    hidden
        .send("<iq type='get' id='r'><query xmlns='jabber:iq:roster'/></iq>")
        .await;
    let mut present = server.bind("juliet@example.com/present").await;
    present
        .send("<presence><priority>-5</priority></presence>")
        .await;
    for client in [&mut hidden, &mut present, &mut juliet] {
        client.received().await;
    }
    send(&romeo, "subscribe", JULIET).await;
    assert_eq!(
        summaries(&mut present).await,
        ["subscribe romeo@example.com"]
    );
    assert_eq!(summaries(&mut hidden).await, [""; 0]);
    send(&juliet, "subscribed", ROMEO).await;
    assert_eq!(
        summaries(&mut hidden).await,
        ["push romeo@example.com from"]
    );
    assert_eq!(summaries(&mut present).await, [""; 0]);
    romeo.received().await;
    send(&romeo, "unsubscribe", JULIET).await;
    assert_eq!(
        summaries(&mut hidden).await,
        [
            "unsubscribe romeo@example.com",
            "push romeo@example.com none"
        ]
    );
    assert_eq!(summaries(&mut present).await, [""; 0]);
}

/// RFC 6121 sections 8.5 and 8.5.3.2.2.
#[tokio::test(start_paused = true)]
async fn subscriptions_to_invalid_recipients_are_not_delivered() {
    let server = TestServer::new().await;
    let (mut romeo, mut juliet) = pair(&server).await;
    send(&romeo, "subscribe", "nobody@example.com").await;
    assert_eq!(
        summaries(&mut romeo).await,
        ["push nobody@example.com none ask"],
        "as if the account existed"
    );
    send(&romeo, "subscribe", "somebody@elsewhere.example").await;
    let error = romeo.stanzas().await.remove(0).error().expect("an error");
    assert_eq!(error.condition.as_str(), "remote-server-not-found");
    send(&romeo, "subscribe", ROMEO).await;
    romeo.send("<presence type='subscribe'/>").await;
    assert_eq!(summaries(&mut romeo).await, ["error "]);
    server.put_item(JULIET, ROMEO, Subscription::Both).await;
    juliet.received().await;
    for type_ in ["subscribed", "unsubscribe", "unsubscribed"] {
        send(&romeo, type_, "juliet@example.com/no-such-resource").await;
    }
    assert!(juliet.received().await.is_empty() && romeo.received().await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn oversized_request_is_rejected() {
    let server = TestServer::new().await;
    let (mut romeo, mut juliet) = pair(&server).await;
    let status = "x".repeat(super::REQUEST_MAX_BYTES);
    romeo
        .send(&format!(
            "<presence type='subscribe' to='{JULIET}'><status>{status}</status></presence>"
        ))
        .await;
    assert_eq!(summaries(&mut romeo).await, ["error juliet@example.com"]);
    assert!(juliet.received().await.is_empty());
}

/// Deleting an account cancels its subscriptions, and each contact gets unavailable presence once.
#[tokio::test(start_paused = true)]
async fn deleting_account_cancels_its_subscriptions() {
    let server = TestServer::new().await;
    server.befriend(ROMEO, JULIET).await;
    let (romeo, mut juliet) = pair(&server).await;
    juliet.received().await;
    server
        .directory
        .remove(&crate::testing::bare(ROMEO))
        .await
        .expect("removed");
    romeo.end().await;
    assert_eq!(
        summaries(&mut juliet).await,
        [
            "unsubscribe romeo@example.com",
            "push romeo@example.com to",
            "unavailable romeo@example.com/orchard",
            "unsubscribed romeo@example.com",
            "push romeo@example.com none"
        ]
    );
}

/// The roster of a logged-in account is cached, and a write returns the resulting changes. A new
/// subscription therefore needs no read, however long the rosters are.
#[tokio::test(start_paused = true)]
async fn subscription_does_not_read_from_store() {
    let server = TestServer::new().await;
    for number in 0..200 {
        for own in [ROMEO, JULIET] {
            server
                .put_item(
                    own,
                    &format!("contact{number}@example.net"),
                    Subscription::Both,
                )
                .await;
        }
    }
    let (mut romeo, mut juliet) = pair(&server).await;
    server
        .store
        .fail_reads(StoreError::Unavailable("nothing is to be read".into()));
    for (one, other) in [(&romeo, &juliet), (&juliet, &romeo)] {
        send(one, "subscribe", other.session.jid.bare_str()).await;
        send(other, "subscribed", one.session.jid.bare_str()).await;
    }
    assert_eq!(
        summaries(&mut romeo).await,
        [
            "push juliet@example.com none ask",
            "subscribed juliet@example.com",
            "push juliet@example.com to",
            "available juliet@example.com/balcony",
            "subscribe juliet@example.com",
            "push juliet@example.com both"
        ]
    );
    assert_eq!(
        summaries(&mut juliet).await.last().map(String::as_str),
        Some("available romeo@example.com/orchard")
    );
    // The cached rosters contain the new subscription.
    romeo.send("<presence><show>away</show></presence>").await;
    assert_eq!(
        summaries(&mut juliet).await,
        ["available romeo@example.com/orchard"]
    );
}

/// Returns the number of roster rows read for a subscription between users on two nodes, who have
/// `contacts` contacts each.
async fn rows_read_by_two_nodes(contacts: u32) -> usize {
    let cluster = Box::pin(TestCluster::new(2)).await;
    for own in [ROMEO, JULIET] {
        let owner = cluster.nodes[0].account(own).await;
        for number in 0..contacts {
            let item = RosterItem {
                subscription: Subscription::Both,
                ..RosterItem::new(bare(&format!("contact{number}@example.net")))
            };
            cluster
                .store
                .write(Write::PutRosterItem {
                    owner,
                    item,
                    limit: u32::MAX,
                })
                .await
                .expect("a roster");
        }
    }
    let mut romeo = cluster.login(0, ORCHARD).await;
    let mut juliet = cluster.login(1, BALCONY).await;
    // Each node caches the other user's account first.
    for (node, other) in cluster.nodes.iter().zip([JULIET, ROMEO]) {
        let found = node.router.accounts().find(&bare(other)).get().await;
        found.expect("a store");
    }
    cluster.settle().await;
    romeo.received().await;
    juliet.received().await;
    let before = cluster.store.count_roster_rows();
    send(&romeo, "subscribe", JULIET).await;
    cluster.settle().await;
    assert_eq!(
        summaries(&mut juliet).await,
        ["subscribe romeo@example.com"]
    );
    send(&juliet, "subscribed", ROMEO).await;
    cluster.settle().await;
    assert!(
        summaries(&mut romeo)
            .await
            .contains(&"available juliet@example.com/balcony".to_owned())
    );
    cluster.store.count_roster_rows() - before
}

/// A node that is notified of a change reads only the changed rows.
#[tokio::test(start_paused = true)]
async fn long_rosters_are_not_read_by_other_nodes() {
    let few = rows_read_by_two_nodes(20).await;
    let many = rows_read_by_two_nodes(2_000).await;
    assert!(many <= few && many < 20, "{few} and {many}");
}

/// Returns the cached state of an account's roster.
fn known(info: &AccountInfo) -> (u32, RosterVersion, Vec<Contact>) {
    (
        info.requests,
        info.roster,
        info.contacts().iter().cloned().collect(),
    )
}

/// After any sequence of roster operations, the cache equals the store.
#[tokio::test(start_paused = true)]
async fn cached_roster_always_matches_store() {
    let server = TestServer::new().await;
    let names = [
        "romeo@example.com",
        "juliet@example.com",
        "nurse@example.com",
        "paris@example.net",
    ];
    let mut clients = Vec::new();
    for name in names {
        clients.push(server.login(&format!("{name}/here")).await);
    }
    // One roster is long enough to be refreshed incrementally.
    for number in 0..60 {
        server
            .put_item(
                names[0],
                &format!("contact{number}@example.net"),
                Subscription::Both,
            )
            .await;
    }
    let mut chance = 1_u64;
    let mut below = |bound: usize| {
        chance = chance
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (chance >> 33) as usize % bound
    };
    for step in 0..300 {
        let own = below(names.len());
        let other = names[below(names.len())];
        if below(4) == 0 {
            server.router.refresh_account(&bare(names[own])).await;
        }
        let action = below(12);
        match action {
            0..8 => {
                let type_ = ["subscribe", "subscribed", "unsubscribe", "unsubscribed"][action % 4];
                send(&clients[own], type_, other).await;
            }
            8..11 => {
                let remove = if action == 10 {
                    " subscription='remove'"
                } else {
                    ""
                };
                let item = format!("<item jid='{other}' name='{step}'{remove}/>");
                let query = format!("<query xmlns='jabber:iq:roster'>{item}</query>");
                clients[own]
                    .send(&format!("<iq type='set' id='s'>{query}</iq>"))
                    .await;
            }
            _ => server.put_item(names[own], other, Subscription::From).await,
        }
        for (name, client) in names.iter().zip(&mut clients) {
            client.received().await;
            let read = Accounts::new(server.store.clone(), 1, None)
                .find(&bare(name))
                .get()
                .await;
            let read = read.expect("a store").expect("an account");
            let remembered = client.session.info.load_full().expect("an account");
            assert_eq!(known(&remembered), known(&read), "{name}, step {step}");
        }
    }
}
