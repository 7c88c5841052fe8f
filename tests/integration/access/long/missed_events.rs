//! Events that a stream can miss: those that happen before it binds, and those that happen while its
//! node is cut off (docs/SECURITY.md, "When access ends").

use std::assert_matches;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;

use cluster::NodeId;
use meerkat_config::Config;
use meerkat_tests::client::PASSWORD;
use meerkat_tests::in_process::server::InProcessServer;
use meerkat_tests::xml::CLIENT;
use serde_json::{Value, json};
use tokio::time::sleep;
use xmpp_core::BareJid;
use xmpp_core::ns::MUC;

use crate::access::cast::VERONA;
use crate::access::stream::{Credential, Stream, descendants};

const JULIET: &str = "juliet@localhost";
/// The index and the ID of the node that is cut off.
const CUT_OFF: (usize, NodeId) = (2, NodeId(3));
/// Long enough for a node to be declared down, or to return.
const SETTLED: Duration = Duration::from_secs(15);

#[derive(Debug, Clone, Copy)]
enum Event {
    Reset,
    Ban,
    Recovery,
    /// The name is registered again at once.
    Deletion,
    Revocation,
}

const EVENTS: [Event; 5] = [
    Event::Reset,
    Event::Ban,
    Event::Recovery,
    Event::Deletion,
    Event::Revocation,
];

#[tokio::test(start_paused = true)]
async fn returning_node_applies_each_event_before_it_serves_the_session() {
    for event in EVENTS {
        for by_token in [false, true] {
            Box::pin(miss(event, by_token, Config::default())).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn returning_node_closes_a_revoked_device_that_has_set_the_password() {
    let server = start(Config::default(), 3).await;
    let mut thief = open(&server, CUT_OFF.0).await;
    let success = thief.authenticate_phone("juliet", Credential::Password(PASSWORD), true);
    success.await.expect("an answer").expect("a login");
    let change = "<query xmlns='jabber:iq:register'>\
                  <username>juliet</username><password>stolen</password></query>";
    assert_eq!(thief.set("localhost", change).await, Ok(true));
    cut_off(&server).await;
    apply(&server, Event::Revocation).await;
    server.network().expect("a cluster").heal();
    sleep(SETTLED).await;
    thief.drain().await.expect("valid XML");
    assert!(thief.is_closed);
}

#[tokio::test(start_paused = true)]
async fn returning_node_holds_back_a_session_until_the_store_confirms_it() {
    let server = start(Config::default(), 3).await;
    let mut juliet = log_in(&server, CUT_OFF.0, "juliet").await;
    cut_off(&server).await;
    let outage = meerkat_storage::StoreError::Unavailable("an outage".to_owned());
    server.store.fail_reads(outage);
    server.network().expect("a cluster").heal();
    sleep(SETTLED).await;
    juliet.drain().await.expect("valid XML");
    let ping = "<iq type='get' id='held' to='localhost'><ping xmlns='urn:xmpp:ping'/></iq>";
    juliet.send(ping).await;
    sleep(Duration::from_secs(1)).await;
    assert!(juliet.drain().await.expect("valid XML").is_empty());

    server.store.heal();
    sleep(SETTLED).await;
    let received = juliet.drain().await.expect("valid XML");
    assert!(
        received
            .iter()
            .any(|node| node.attribute("id") == Some("held"))
    );
    assert!(!juliet.is_closed);
}

#[tokio::test(start_paused = true)]
async fn returning_node_closes_the_sessions_of_a_disabled_domain() {
    let server = start(Config::default(), 3).await;
    let domain = json!({"domain": VERONA});
    let added = server.command(0, "domain/add", domain.clone()).await;
    added.expect("a domain");
    let jid = BareJid::new(Some("tybalt"), VERONA).expect("a JID");
    server.create_account(&jid).await.expect("an account");
    let peer = SocketAddr::from((Ipv4Addr::new(192, 0, 2, 1), 50000));
    let tybalt = Stream::open(server.connect_encrypted(CUT_OFF.0, peer), VERONA, None);
    let mut tybalt = tybalt.await.expect("a stream");
    assert_eq!(tybalt.authenticate("tybalt", PASSWORD).await, Ok(true));
    assert_eq!(tybalt.bind("desk").await, Ok(true));

    cut_off(&server).await;
    let disabled = server.command(0, "domain/disable", domain).await;
    disabled.expect("a disabled domain");
    server.network().expect("a cluster").heal();
    sleep(SETTLED).await;
    tybalt.drain().await.expect("valid XML");
    assert!(tybalt.is_closed);
}

#[tokio::test(start_paused = true)]
async fn returning_node_removes_its_occupants_from_the_rooms_of_a_disabled_domain() {
    let server = start(Config::default(), 3).await;
    let command = async |name, arguments| {
        let reply = server.command(0, name, arguments).await;
        reply.expect(name);
    };
    command("domain/add", json!({"domain": VERONA})).await;
    // Enough rooms for every node to own one.
    let rooms: Vec<String> = (0..12)
        .map(|it| format!("r{it}@conference.{VERONA}"))
        .collect();
    let mut juliet = log_in(&server, CUT_OFF.0, "juliet").await;
    for room in &rooms {
        let creation = json!({"room": room, "owner": JULIET});
        command("muc/createInstantRoom", creation).await;
        let join = format!("<presence to='{room}/J'><x xmlns='{MUC}'/></presence>");
        let subject = juliet.ask(&join, |node| node.name == "message").await;
        assert_matches!(subject, Ok(Some(_)), "{room}");
    }

    cut_off(&server).await;
    command("domain/disable", json!({"domain": VERONA})).await;
    server.network().expect("a cluster").heal();
    sleep(SETTLED).await;
    let mut departures = juliet.drain().await.expect("valid XML");
    departures.retain(|stanza| stanza.attribute("type") == Some("unavailable"));
    assert_eq!(departures.len(), rooms.len());

    command("domain/enable", json!({"domain": VERONA})).await;
    sleep(SETTLED).await;
    for room in &rooms {
        let occupants = server.command(0, "muc/listRoomUsers", json!({"room": room}));
        assert_eq!(occupants.await, Ok(json!([])), "{room}");
    }
}

#[tokio::test(start_paused = true)]
async fn stream_that_used_a_token_cannot_bind_after_any_event() {
    for event in EVENTS {
        let server = start(Config::default(), 1).await;
        let token = token(&server).await;
        let mut waiting = open(&server, 0).await;
        let success = waiting.authenticate_phone("juliet", Credential::Token(&token), false);
        assert!(success.await.expect("an answer").is_some());
        apply(&server, event).await;
        assert_eq!(waiting.bind("phone").await, Ok(false), "{event:?}");
    }
}

/// Lets a session miss an event, and checks that it neither reads nor writes after its node's
/// return. The other session of that node must go on.
async fn miss(event: Event, by_token: bool, config: Config) {
    let case = format!("{event:?}, by token: {by_token}");
    let server = start(config, 3).await;
    let token = token(&server).await;
    let credential = if by_token {
        Credential::Token(&token)
    } else {
        Credential::Password(PASSWORD)
    };
    let mut thief = open(&server, CUT_OFF.0).await;
    let success = thief.authenticate_phone("juliet", credential, true).await;
    let success = success.expect("an answer").expect("a login");
    let identifier = descendants(&success).into_iter();
    let mut identifier = identifier.filter(|node| node.name == "authorization-identifier");
    let address = identifier.next().expect("a full JID").text();
    let mut romeo = log_in(&server, 0, "romeo").await;
    let mut nurse = log_in(&server, CUT_OFF.0, "nurse").await;

    cut_off(&server).await;
    apply(&server, event).await;
    server.network().expect("a cluster").heal();
    // The node's return takes several steps, and a message may arrive between any two.
    for _ in 0..200 {
        thief.send(&message("romeo@localhost", "stolen")).await;
        romeo.send(&message(&address, "secret")).await;
        sleep(Duration::from_millis(10)).await;
    }
    sleep(SETTLED).await;
    assert_eq!(bodies(&mut thief, "secret").await, 0, "{case}");
    assert!(thief.is_closed, "{case}");
    romeo.send(&message("nurse@localhost", "still here")).await;
    sleep(Duration::from_secs(1)).await;
    assert_eq!(bodies(&mut romeo, "stolen").await, 0, "{case}");
    assert_eq!(bodies(&mut nurse, "still here").await, 1, "{case}");
}

async fn apply(server: &InProcessServer, event: Event) {
    let run = async |name: &str, arguments: Value| {
        let reply = server.command(0, name, arguments).await;
        reply.unwrap_or_else(|refusal| panic!("{name}: {refusal}"))
    };
    match event {
        Event::Reset => {
            let arguments = json!({"user": JULIET, "newPassword": "new"});
            run("account/changeUserPassword", arguments).await
        }
        Event::Ban => {
            run(
                "account/banUser",
                json!({"user": JULIET, "reason": "theft"}),
            )
            .await
        }
        Event::Recovery => {
            run(
                "account/recover",
                json!({"user": JULIET, "password": "new"}),
            )
            .await
        }
        Event::Deletion => {
            run("account/removeUser", json!({"user": JULIET})).await;
            let arguments = json!({"domain": "localhost", "username": "juliet", "password": "new"});
            run("account/registerUser", arguments).await
        }
        Event::Revocation => {
            let devices = run("device/list", json!({"user": JULIET})).await;
            run(
                "device/revoke",
                json!({"user": JULIET, "id": devices[0]["id"]}),
            )
            .await
        }
    };
}

async fn start(mut config: Config, nodes: usize) -> InProcessServer {
    config.auth.scram_iterations = 1;
    let server = InProcessServer::new(config, nodes).await.expect("a server");
    for name in ["juliet", "romeo", "nurse"] {
        let jid = BareJid::new(Some(name), "localhost").expect("a JID");
        server.create_account(&jid).await.expect("an account");
    }
    server
}

async fn cut_off(server: &InProcessServer) {
    // Initial presence has to reach the session table first.
    sleep(server.step()).await;
    let network = server.network().expect("a cluster");
    network.partition(&[CUT_OFF.1], &[NodeId(1), NodeId(2)]);
    sleep(SETTLED).await;
    assert!(!server.node().router.cluster().nodes().contains(&CUT_OFF.1));
}

async fn open(server: &InProcessServer, node: usize) -> Stream {
    let peer = SocketAddr::from((Ipv4Addr::new(192, 0, 2, 1), 50000));
    let connection = server.connect_encrypted(node, peer);
    let stream = Stream::open(connection, "localhost", None).await;
    stream.expect("a stream")
}

async fn log_in(server: &InProcessServer, node: usize, name: &str) -> Stream {
    let mut stream = open(server, node).await;
    assert_eq!(stream.authenticate(name, PASSWORD).await, Ok(true));
    assert_eq!(stream.bind("desk").await, Ok(true));
    stream.go_online().await.expect("a session");
    stream
}

/// Returns a token of Juliet's phone, which is then offline.
async fn token(server: &InProcessServer) -> String {
    let mut phone = open(server, 0).await;
    let success = phone.authenticate_phone("juliet", Credential::Password(PASSWORD), true);
    let success = success.await.expect("an answer").expect("a login");
    phone.close().await.expect("a logout");
    let token = descendants(&success)
        .into_iter()
        .find_map(|node| node.attribute("token"));
    token.expect("a token").to_owned()
}

fn message(to: &str, body: &str) -> String {
    format!("<message to='{to}' type='chat'><body>{body}</body></message>")
}

/// Counts the received messages with this body, other than errors.
async fn bodies(stream: &mut Stream, body: &str) -> usize {
    let mut received = stream.drain().await.expect("valid XML");
    received.retain(|node| node.attribute("type") != Some("error"));
    let found = received.iter().filter_map(|node| node.find("body", CLIENT));
    found.filter(|found| found.text() == body).count()
}
