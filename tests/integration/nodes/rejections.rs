//! The error of a rejected message reaches its sender, also if the session ends first
//! (delivery: never-looks-delivered).

use std::sync::Arc;
use std::time::Duration;

use meerkat_config::{Config, Save};
use meerkat_router::federation::RemoteInbound;
use meerkat_storage::StoreError;
use xmpp_core::{Frame, Kind, Stanza, ns};

use super::{Client, Servers, Stanzas, bodies, pause};

const RESUME_SECONDS: u32 = 30;
const REQUEST: &str = "<r xmlns='urn:xmpp:sm:3'/>";

pub(super) async fn start(configure: impl Fn(&mut Config)) -> Servers {
    Servers::with(2, |config| {
        config.c2s.resume_seconds = RESUME_SECONDS;
        configure(config);
    })
    .await
}

/// Cuts the connection, and waits until the session has timed out.
pub(super) async fn lose_session(client: &Client) {
    client.disconnect();
    pause(u64::from(RESUME_SECONDS + 2) * 1000).await;
}

pub(super) fn fail_writes(servers: &Servers) {
    let error = StoreError::Unavailable("a test".into());
    servers.store.fail_writes(error);
}

/// Reads and acknowledges everything. Returns the IDs of the messages that are errors.
pub(super) async fn errors(client: &mut Client) -> Stanzas {
    let mut ids = Vec::new();
    while let Some(stanza) = client.stanza().await {
        if stanza.kind == Kind::Message && stanza.is_error() {
            assert!(!stanza.payload.has("body", ns::CLIENT), "{stanza:?}");
            ids.push(stanza.id.expect("an id").to_string());
        }
    }
    ids
}

/// Returns the errors that Romeo gets in a new session, which he then closes.
async fn errors_at_login(servers: &Servers) -> Stanzas {
    let (mut romeo, _) = servers.log_in(1, "romeo", "garden").await;
    let ids = errors(&mut romeo).await;
    romeo.send("</stream:stream>").await;
    pause(500).await;
    ids
}

fn message(to: &str, type_: &str, payload: &str) -> String {
    format!("<message to='{to}' type='{type_}' id='m'><body>body</body>{payload}</message>")
}

/// Routes an error as the stream of another server or of a component does.
async fn receive_remote_error(servers: &Servers, id: &str) {
    let xml = format!(
        "<message from='paris@verona.example' to='romeo@localhost/orchard' type='error' id='{id}'>\
         <body>quoted</body><error type='cancel'><gone xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></error>\
         </message>"
    );
    let error = Stanza::read_trusted(xml.as_bytes()).expect("a stanza");
    RemoteInbound::new(Arc::default(), None).submit(&servers.nodes[1].router, error, None);
    pause(100).await;
}

#[tokio::test(start_paused = true)]
async fn unacknowledged_error_is_stored_whatever_its_source() {
    for source in ["account", "database", "room", "server"] {
        let servers = start(|_| {}).await;
        let (romeo, id) = servers.log_in(0, "romeo", "orchard").await;
        let sent = match source {
            "account" => message("nobody@localhost", "chat", ""),
            "room" => message("feast@conference.localhost", "groupchat", ""),
            _ => message("juliet@localhost", "chat", ""),
        };
        match source {
            "database" => fail_writes(&servers),
            "server" => receive_remote_error(&servers, "m").await,
            _ => {}
        }
        romeo.send(&sent).await;
        pause(500).await;
        // The database returns only after the session has ended.
        lose_session(&romeo).await;
        servers.store.heal();
        pause(6_000).await;

        let failed = servers.resume(0, "romeo", &id, 0).await.err();
        let failed = failed.expect("the session has ended").concat();
        assert!(failed.contains("h='2'"), "{source}: {failed}");
        assert_eq!(errors_at_login(&servers).await, ["m"], "{source}");
        assert_eq!(errors_at_login(&servers).await, [""; 0], "{source}");
    }
}

#[tokio::test(start_paused = true)]
async fn acknowledged_error_is_not_stored() {
    let servers = start(|_| {}).await;
    let (mut romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    romeo.send(&message("nobody@localhost", "chat", "")).await;
    assert_eq!(errors(&mut romeo).await, ["m"]);
    lose_session(&romeo).await;
    assert_eq!(errors_at_login(&servers).await, [""; 0]);
}

/// The window is full, so the error cannot be written, but `<resumed/>` must count its message.
#[tokio::test(start_paused = true)]
async fn error_behind_a_full_window_survives_resumption_on_any_node() {
    for node in [0, 1] {
        let servers = start(|config| config.limits.unacknowledged_stanzas = 4).await;
        let (juliet, _) = servers.log_in(0, "juliet", "balcony").await;
        let (mut romeo, id) = servers.log_in(0, "romeo", "orchard").await;
        for _ in 0..4 {
            let headline = message("romeo@localhost", "headline", "");
            juliet.send(&headline).await;
        }
        pause(100).await;
        let rejected = message("nobody@localhost", "chat", "");
        romeo.send(&format!("{rejected}{REQUEST}")).await;
        while let Some(frame) = romeo.frame(Duration::from_secs(1)).await {
            let is_answer = matches!(&frame, Frame::Element(element) if element.name() == "a");
            assert!(!is_answer, "an <a/> has overtaken the error");
        }
        romeo.disconnect();

        let mut romeo = servers.authenticate(node, "romeo").await;
        assert_eq!(romeo.resume(&id, 0).await.expect("an answer"), Some(2));
        lose_session(&romeo).await;
        assert_eq!(errors_at_login(&servers).await, ["m"], "node {node}");
    }
}

#[tokio::test(start_paused = true)]
async fn error_that_arrives_after_its_session_is_stored() {
    let servers = start(|_| {}).await;
    let (juliet, _) = servers.log_in(1, "juliet", "balcony").await;
    let (romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let no_store = format!("<no-store xmlns='{}'/>", ns::HINTS);
    let unsaved = message("juliet@localhost", "chat", &no_store);
    romeo.send(&format!("{unsaved}</stream:stream>")).await;
    pause(100).await;
    // Juliet's node bounces the message.
    lose_session(&juliet).await;
    receive_remote_error(&servers, "remote").await;
    assert_eq!(errors_at_login(&servers).await, ["m", "remote"]);
}

#[tokio::test(start_paused = true)]
async fn error_is_stored_if_its_session_ends_during_the_commit() {
    let servers = start(|_| {}).await;
    let (romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    // The sender's archive stores the message before it is rejected.
    servers.store.delay(Duration::from_millis(500));
    romeo.send(&message("nobody@localhost", "chat", "")).await;
    pause(10).await;
    let (mut romeo, _) = servers.log_in(1, "romeo", "orchard").await;
    pause(2_000).await;
    assert_eq!(errors(&mut romeo).await, ["m"]);
}

#[tokio::test(start_paused = true)]
async fn stopping_node_stores_its_errors() {
    let servers = start(|_| {}).await;
    let mut romeo = servers.authenticate(0, "romeo").await;
    romeo.bind("orchard").await.expect("bound");
    romeo.enable("").await.expect("enabled");
    romeo.send(&message("nobody@localhost", "chat", "")).await;
    pause(100).await;
    servers.store.delay(Duration::from_millis(200));
    servers.nodes[0].stop().await;
    // The nodes share the store that this one has closed.
    servers.store.heal();
    pause(5_000).await;
    assert_eq!(errors_at_login(&servers).await, ["m"]);
}

#[tokio::test(start_paused = true)]
async fn message_that_cannot_be_saved_when_its_recipient_leaves_is_rejected() {
    let servers = start(|config| config.messages.save = Save::UnlessDelivered).await;
    let (juliet, _) = servers.log_in(1, "juliet", "balcony").await;
    let (mut romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let hint = format!("<no-permanent-store xmlns='{}'/>", ns::HINTS);
    romeo
        .send(&message("juliet@localhost", "chat", &hint))
        .await;
    assert_eq!(errors(&mut romeo).await, [""; 0]);
    fail_writes(&servers);
    lose_session(&juliet).await;
    servers.store.heal();
    pause(6_000).await;
    assert_eq!(errors(&mut romeo).await, ["m"]);
}

#[tokio::test(start_paused = true)]
async fn errors_have_a_quota_of_their_own() {
    let servers = start(|config| config.limits.offline_messages = 2).await;
    let (mut juliet, _) = servers.log_in(0, "juliet", "balcony").await;
    juliet.message("romeo@localhost", "body 0").await;
    for id in ["e0", "e1", "e2", "e3"] {
        receive_remote_error(&servers, id).await;
    }
    juliet.message("romeo@localhost", "body 1").await;
    assert_eq!(errors(&mut juliet).await, [""; 0]);
    juliet.send(&message("romeo@localhost", "chat", "")).await;
    assert_eq!(errors(&mut juliet).await, ["m"]);

    let (mut romeo, _) = servers.log_in(1, "romeo", "garden").await;
    let mut got = romeo.all().await;
    assert_eq!(bodies(got.clone()), ["body 0", "body 1"]);
    // An error has no body.
    got.retain(String::is_empty);
    assert_eq!(got.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn errors_of_other_servers_leave_room_for_those_of_this_one() {
    let servers = start(|config| config.limits.offline_messages = 4).await;
    for id in ["e0", "e1", "e2", "e3", "e4"] {
        receive_remote_error(&servers, id).await;
    }
    let (romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    for _ in 0..3 {
        romeo.send(&message("nobody@localhost", "chat", "")).await;
    }
    pause(100).await;
    lose_session(&romeo).await;
    assert_eq!(errors_at_login(&servers).await, ["e0", "e1", "m", "m"]);
}

/// Conversations purges the queue before its initial presence, and reads its archive instead.
#[tokio::test(start_paused = true)]
async fn purge_of_the_offline_queue_keeps_the_errors() {
    let servers = start(|_| {}).await;
    receive_remote_error(&servers, "e").await;
    let mut romeo = servers.authenticate(0, "romeo").await;
    romeo.bind("garden").await.expect("a session");
    let offline = "http://jabber.org/protocol/offline";
    let requests = format!(
        "<iq type='get' id='c'><query xmlns='{}' node='{offline}'/></iq>\
         <iq type='set' id='p'><offline xmlns='{offline}'><purge/></offline></iq><presence/>",
        ns::DISCO_INFO
    );
    romeo.send(&requests).await;
    assert_eq!(errors(&mut romeo).await, ["e"]);
}
