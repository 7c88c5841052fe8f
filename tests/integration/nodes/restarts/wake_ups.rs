//! Sessions that cannot move are lost, and their devices are woken.

use std::time::Duration;

use cluster::NodeId;
use meerkat_config::{Config, TlsMode};
use meerkat_tests::client::{Client, PASSWORD};
use meerkat_tests::in_process::server::InProcessServer;
use tokio::time::Instant;
use xmpp_core::{Kind, Stanza};

use super::{
    Servers, bare, configure, enable_push, join, notified, pause, put_to_sleep, say, start,
    start_again,
};

/// Longer than the time that apps get to log in again by themselves.
const WAKE_DELAY: u64 = 2_500;

async fn log_in(server: &InProcessServer, name: &str, resource: &str) -> Client {
    let mut client = server.connect(([192, 0, 2, 1], 5000).into(), TlsMode::None);
    client.authenticate(name, PASSWORD).await.expect("a login");
    client.bind(resource).await.expect("a session");
    client.enable("resume='true'").await.expect("enabled");
    client
}

#[tokio::test(start_paused = true)]
async fn standalone_server_wakes_its_sleeping_phones_when_it_is_back() {
    let mut config = Config::default();
    configure(&mut config);
    let mut server = InProcessServer::new(config, 1).await.expect("a server");
    server.node().listen().expect("its jobs start");
    server
        .create_account(&bare("service"))
        .await
        .expect("an account");
    for name in ["juliet", "nurse", "romeo"] {
        server
            .create_account(&bare(name))
            .await
            .expect("an account");
        let mut phone = log_in(&server, name, "phone").await;
        enable_push(&phone, name).await;
        phone.all().await;
        if name == "nurse" {
            phone.send("</stream:stream>").await;
            pause(100).await;
        }
        phone.disconnect();
    }
    // The nurse had logged out, and Romeo returns by himself.
    for expected in [&["juliet silently"][..], &[]] {
        server.begin_stop();
        server.restart().await.expect("a server");
        server.node().listen().expect("its jobs start");
        let mut service = log_in(&server, "service", "push").await;
        let _romeo = log_in(&server, "romeo", "phone").await;
        pause(WAKE_DELAY).await;
        assert_eq!(notified(&mut service).await, expected);
    }
}

#[tokio::test(start_paused = true)]
async fn node_that_stops_without_a_quorum_wakes_its_phones_when_it_is_back() {
    let mut servers = start(|_| {}).await;
    put_to_sleep(&servers, 2, "juliet").await;
    servers.kill(0).await;
    servers.kill(1).await;
    pause(1_500).await;
    servers.nodes[2].stop().await;
    servers.cluster.kill(2).await;
    // This member only provides the quorum.
    servers.cluster.restart(0).await.expect("a member");
    start_again(&mut servers, 2).await;
    let (mut service, _) = servers.log_in(2, "service", "push").await;
    pause(WAKE_DELAY).await;
    assert_eq!(notified(&mut service).await, ["juliet silently"]);
}

#[tokio::test(start_paused = true)]
async fn crash_wakes_each_sleeping_phone_of_that_node_once() {
    let servers = start(|_| {}).await;
    let (mut service, _) = servers.log_in(1, "service", "push").await;
    servers.create_account("nurse").await;
    put_to_sleep(&servers, 2, "juliet").await;
    put_to_sleep(&servers, 1, "nurse").await;
    let (romeo, _) = servers.log_in(2, "romeo", "phone").await;
    enable_push(&romeo, "romeo").await;
    romeo.send("</stream:stream>").await;
    pause(100).await;
    servers.kill(2).await;
    until_down(&servers, 2).await;
    pause(WAKE_DELAY).await;
    assert_eq!(notified(&mut service).await, ["juliet silently"]);
    pause(WAKE_DELAY).await;
    assert_eq!(notified(&mut service).await, [""; 0]);
}

async fn until_down(servers: &Servers, node: usize) -> Instant {
    while !servers.is_down(node) {
        pause(1).await;
    }
    Instant::now()
}

async fn until_body(client: &mut Client, body: &str) -> Instant {
    let text = format!("<body>{body}</body>");
    let is_wanted = |frame: &xmpp_core::xml::Frame| {
        let xmpp_core::xml::Frame::Stanza(stanza) = frame else {
            return false;
        };
        String::from_utf8_lossy(stanza.payload.bytes()).contains(&text)
    };
    let found = tokio::time::timeout(Duration::from_secs(20), client.until(is_wanted)).await;
    assert_eq!(found, Ok(Some(())), "{body}");
    Instant::now()
}

/// The time until the node is declared down is the only fixed wait.
#[tokio::test(start_paused = true)]
async fn clients_and_rooms_of_a_crashed_node_recover_as_soon_as_it_is_declared_down() {
    let servers = start(|_| {}).await;
    let hall = xmpp_core::BareJid::parse(super::HALL).expect("a JID");
    let owner = servers.nodes[0].router.cluster().owner_node(&hall).0 as usize - 1;
    let (mut romeo, _) = servers.log_in((owner + 1) % 3, "romeo", "orchard").await;
    join(&mut romeo, "romeo").await;
    let (_lost, id) = servers.log_in(owner, "juliet", "balcony").await;
    servers.kill(owner).await;
    romeo.message("juliet@localhost", "pending").await;
    say(&romeo, "paused").await;
    let juliet = async {
        let node = (owner + 2) % 3;
        assert!(servers.resume(node, "juliet", &id, 0).await.is_err());
        let (mut juliet, _) = servers.log_in(node, "juliet", "balcony").await;
        until_body(&mut juliet, "pending").await
    };
    let room = until_body(&mut romeo, "paused");
    let (down, message, room) = tokio::join!(until_down(&servers, owner), juliet, room);
    let (message, room) = (message - down, room - down);
    println!("after the node was declared down: the message {message:?}, the room {room:?}");
    // `log_in` pauses for 50 ms.
    assert!(message < Duration::from_millis(150), "{message:?}");
    assert!(room < Duration::from_millis(100), "{room:?}");
}

#[tokio::test(start_paused = true)]
async fn backoff_of_a_notification_ends_when_the_quorum_returns() {
    let servers = start(|_| {}).await;
    let (mut service, _) = servers.log_in(0, "service", "push").await;
    put_to_sleep(&servers, 2, "juliet").await;
    let (romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    romeo.message("juliet@localhost", "hello").await;
    // The pauses after these attempts are at least 5, 10 and 20 seconds.
    let mut attempts = 0;
    while attempts < 3 {
        let Some(Stanza {
            kind: Kind::Iq,
            id: Some(id),
            ..
        }) = service.stanza().await
        else {
            continue;
        };
        let error = "<error type='wait'>\
            <resource-constraint xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></error>";
        let reply = format!("<iq type='error' id='{id}' to='localhost'>{error}</iq>");
        service.send(&reply).await;
        attempts += 1;
    }
    pause(4_000).await;
    let network = &servers.cluster.network;
    network.partition(&[NodeId(3)], &[NodeId(1), NodeId(2)]);
    pause(2_000).await;
    network.heal();
    pause(2_500).await;
    assert_eq!(notified(&mut service).await, ["juliet"]);
}
