use std::time::Duration;

use super::*;
use crate::testing::{Client, TestServer, settle};

const EXODUS: &str = "<identity category='client' name='Exodus 0.9.1' type='pc'/>\
    <feature var='http://jabber.org/protocol/caps'/>\
    <feature var='http://jabber.org/protocol/disco#info'/>\
    <feature var='http://jabber.org/protocol/disco#items'/>\
    <feature var='http://jabber.org/protocol/muc'/>";
const PRESENCE: &str = "<presence><c xmlns='http://jabber.org/protocol/caps' hash='sha-1' \
    node='http://code.google.com/p/exodus' ver='QgayPKawpkPSDYmwT/WM94uAlu0='/></presence>";
const NODE_AND_VER: &str = "http://code.google.com/p/exodus#QgayPKawpkPSDYmwT/WM94uAlu0=";
const KEY: &str = "sha-1 QgayPKawpkPSDYmwT/WM94uAlu0=";

/// Creates a standalone module, so that tests can inspect its cache.
fn caps(server: &TestServer) -> Arc<Caps> {
    Arc::new(Caps::new(
        server.live.clone(),
        Arc::new(Capabilities::new(100)),
    ))
}

async fn announce(caps: &Caps, client: &Client, server: &TestServer, xml: &str) {
    let stanza = Stanza::read_trusted(xml.as_bytes())
        .expect("a stanza")
        .with_from(client.session.jid.clone());
    let announced = Announcement::read(&stanza, &client.session).expect("capabilities");
    if caps
        .resolver
        .capabilities
        .record_announcement(&client.session, &announced.key)
        == CapsStatus::Unverified
    {
        caps.resolver.start_resolving(
            Announcer::Session(client.session.clone()),
            announced,
            100,
            &server.router,
        );
    }
    settle().await;
}

/// Checks the received disco query, and responds to it.
async fn answer(client: &mut Client, info: &str) {
    let stanzas = client.stanzas().await;
    let request = stanzas.last().expect("a query");
    let query = request.payload.get("query", ns::DISCO_INFO).expect("disco");
    assert_eq!(query.attribute("node"), Some(NODE_AND_VER));
    let id = request.id.as_deref().expect("an id");
    let query = format!("<query xmlns='http://jabber.org/protocol/disco#info'>{info}</query>");
    client
        .send(&format!(
            "<iq type='result' id='{id}' to='example.com'>{query}</iq>"
        ))
        .await;
    settle().await;
}

fn knows_muc(caps: &Caps, client: &Client) -> Option<bool> {
    let info = caps
        .resolver
        .capabilities
        .session_features(client.session.id)?;
    Some(info.has("http://jabber.org/protocol/muc"))
}

/// XEP-0115 section 5.4: one query per hash, however many clients announce it.
#[tokio::test(start_paused = true)]
async fn only_one_client_is_queried_per_hash() {
    let server = TestServer::new().await;
    let caps = caps(&server);
    server.account("romeo@example.com").await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    let mut nurse = server.bind("romeo@example.com/nurse").await;
    announce(&caps, &romeo, &server, PRESENCE).await;
    announce(&caps, &nurse, &server, PRESENCE).await;
    announce(&caps, &romeo, &server, PRESENCE).await;
    assert_eq!(knows_muc(&caps, &romeo), None);
    answer(&mut romeo, EXODUS).await;
    assert_eq!(
        (romeo.received().await.len(), nurse.received().await.len()),
        (0, 0)
    );
    assert_eq!(knows_muc(&caps, &romeo), Some(true));
    assert_eq!(knows_muc(&caps, &nurse), Some(true));
    assert!(caps.resolver.pending.lock().is_empty());
}

/// Section 5.4: a response that does not match the hash is discarded, and the next client is
/// queried.
#[tokio::test(start_paused = true)]
async fn response_with_wrong_hash_is_discarded() {
    let server = TestServer::new().await;
    let caps = caps(&server);
    server.account("romeo@example.com").await;
    let mut liar = server.bind("romeo@example.com/liar").await;
    let mut honest = server.bind("romeo@example.com/honest").await;
    announce(&caps, &liar, &server, PRESENCE).await;
    announce(&caps, &honest, &server, PRESENCE).await;
    answer(&mut liar, &EXODUS.replace("muc", "mud")).await;
    assert_eq!(knows_muc(&caps, &liar), None);
    assert_eq!(
        server.router.store().shared_item(COLLECTION, KEY).await,
        Ok(None)
    );
    answer(&mut honest, EXODUS).await;
    assert_eq!(knows_muc(&caps, &honest), Some(true));
}

/// A query to an unresponsive client times out, and is not repeated.
#[tokio::test(start_paused = true)]
async fn unanswered_query_times_out_and_is_not_repeated() {
    let server = TestServer::new().await;
    let caps = caps(&server);
    server.account("romeo@example.com").await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    announce(&caps, &romeo, &server, PRESENCE).await;
    assert_eq!(romeo.received().await.len(), 1);
    tokio::time::sleep(Duration::from_mins(1)).await;
    assert!(caps.resolver.pending.lock().is_empty());
    announce(&caps, &romeo, &server, PRESENCE).await;
    assert_eq!(romeo.received().await.len(), 0);
}

#[tokio::test(start_paused = true)]
async fn verified_capabilities_survive_restart() {
    let server = TestServer::new().await;
    server.account("romeo@example.com").await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    let before = caps(&server);
    announce(&before, &romeo, &server, PRESENCE).await;
    answer(&mut romeo, EXODUS).await;

    let after = caps(&server);
    announce(&after, &romeo, &server, PRESENCE).await;
    assert_eq!(romeo.received().await.len(), 0);
    assert_eq!(knows_muc(&after, &romeo), Some(true));
}

/// Section 5.4, item 2.
#[tokio::test(start_paused = true)]
async fn unsupported_hash_function_is_cached_per_session() {
    let server = TestServer::new().await;
    let caps = caps(&server);
    server.account("romeo@example.com").await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    let mut nurse = server.bind("romeo@example.com/nurse").await;
    let presence = PRESENCE.replace("sha-1", "shake128");
    announce(&caps, &romeo, &server, &presence).await;
    answer(&mut romeo, EXODUS).await;
    assert_eq!(knows_muc(&caps, &romeo), Some(true));
    announce(&caps, &nurse, &server, &presence).await;
    assert_eq!(knows_muc(&caps, &nurse), None);
    assert_eq!(nurse.received().await.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn concurrent_queries_are_limited() {
    let server = TestServer::new().await;
    let caps = caps(&server);
    server.account("romeo@example.com").await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    let stanza = Stanza::read_trusted(PRESENCE.as_bytes()).expect("a stanza");
    let announced = Announcement::read(&stanza, &romeo.session).expect("capabilities");
    assert_eq!(
        caps.resolver
            .capabilities
            .record_announcement(&romeo.session, &announced.key),
        CapsStatus::Unverified
    );
    caps.resolver.start_resolving(
        Announcer::Session(romeo.session.clone()),
        announced,
        0,
        &server.router,
    );
    settle().await;
    assert_eq!(romeo.received().await.len(), 0);
    // The client is queried at its next presence.
    announce(&caps, &romeo, &server, PRESENCE).await;
    assert_eq!(romeo.received().await.len(), 1);
}

/// Covers the format before version 1.4, directed presence, and a `ver` longer than any hash.
#[tokio::test(start_paused = true)]
async fn unverifiable_announcements_are_ignored() {
    let server = TestServer::new().await;
    server.account("romeo@example.com").await;
    let romeo = server.bind("romeo@example.com/orchard").await;
    let long = format!("ver='{}'", "x".repeat(VER_MAX_BYTES + 1));
    for presence in [
        PRESENCE.replace("hash='sha-1' ", ""),
        PRESENCE.replace("<presence>", "<presence to='juliet@example.com'>"),
        PRESENCE.replace("ver='QgayPKawpkPSDYmwT/WM94uAlu0='", &long),
        "<presence/>".to_owned(),
    ] {
        let stanza = Stanza::read_trusted(presence.as_bytes()).expect("a stanza");
        assert!(
            Announcement::read(&stanza, &romeo.session).is_none(),
            "{presence}"
        );
    }
}

/// Goes through the hooks, as in a running server.
#[tokio::test(start_paused = true)]
async fn presence_triggers_disco_query() {
    let server = TestServer::new().await;
    server.account("romeo@example.com").await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    romeo.send(PRESENCE).await;
    answer(&mut romeo, EXODUS).await;
    assert!(
        server
            .router
            .store()
            .shared_item(COLLECTION, KEY)
            .await
            .expect("reads")
            .is_some()
    );
    romeo.end().await;
}

/// Sections 6.2 and 6.3: the server's `ver` matches its disco#info result, including forms.
#[tokio::test(start_paused = true)]
async fn server_hash_matches_its_disco_info() {
    let server = TestServer::new().await;
    server.account("romeo@example.com").await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    let mut vers = Vec::new();
    for abuse in [None, Some("mailto:abuse@example.com")] {
        let mut config = (*server.live.load_full()).clone();
        config.modules.contact.abuse = abuse
            .iter()
            .map(|uri| uri.parse().expect("a URI"))
            .collect();
        server.live.store(Arc::new(config));

        let features = server.router.modules().features_after_login();
        let c = features
            .iter()
            .find(|feature| feature.is("c", ns::CAPS))
            .expect("announced");
        let announced = c.attribute("ver").expect("a ver").to_owned();
        let node = format!("{NODE}#{announced}");
        let query = format!("<query xmlns='http://jabber.org/protocol/disco#info' node='{node}'/>");
        let info = romeo.send_iq("get", Some("example.com"), &query).await;
        let info = Element::parse_trusted(info.as_bytes()).expect("well-formed");
        assert_eq!(info.attribute("node"), Some(node.as_str()));
        assert_eq!(ver(Hash::Sha1, &info).as_deref(), Ok(announced.as_str()));
        assert_eq!(info.find("x", ns::DATA_FORMS).is_some(), abuse.is_some());
        vers.push(announced);
    }
    assert_ne!(vers[0], vers[1]);
    let old = format!(
        "<query xmlns='http://jabber.org/protocol/disco#info' node='{NODE}#{}'/>",
        vers[0]
    );
    assert_eq!(
        romeo.send_iq("get", Some("example.com"), &old).await,
        "cancel item-not-found"
    );
}

/// A transferred session was queried only on its previous node.
#[tokio::test(start_paused = true)]
async fn transferred_session_is_queried_on_its_new_node() {
    let server = TestServer::new().await;
    let caps = caps(&server);
    server.account("romeo@example.com").await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    romeo.send(PRESENCE).await;
    romeo.received().await;
    caps.on_transfer_in(&romeo.session, None, &server.router);
    settle().await;
    answer(&mut romeo, EXODUS).await;
    assert_eq!(knows_muc(&caps, &romeo), Some(true));
}

#[tokio::test(start_paused = true)]
async fn client_over_query_limit_is_queried_later() {
    let server = TestServer::configured(|config| config.modules.caps.pending_queries = 1).await;
    server.account("romeo@example.com").await;
    let mut first = server.bind("romeo@example.com/orchard").await;
    let mut second = server.bind("romeo@example.com/street").await;
    let is_question = |stanza: &Stanza| stanza.payload.has("query", ns::DISCO_INFO);
    first.send(PRESENCE).await;
    second.send(&PRESENCE.replace("PKaw", "QKaw")).await;
    settle().await;
    assert!(!second.stanzas().await.iter().any(is_question));
    let id = first
        .stanzas()
        .await
        .into_iter()
        .find(is_question)
        .and_then(|query| query.id)
        .expect("a query");
    first
        .send(&format!(
            "<iq type='result' id='{id}' to='example.com'><query xmlns='{}'>{EXODUS}</query></iq>",
            ns::DISCO_INFO
        ))
        .await;
    settle().await;
    assert!(second.stanzas().await.iter().any(is_question));
}
