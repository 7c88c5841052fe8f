use meerkat_base::task::Task;
use meerkat_config::Config;
use meerkat_router::{Handled, Save};
use meerkat_storage::{OfflineQueue, StoreError};
use meerkat_telemetry::limit::LimitKind;

use crate::testing::{Client, TestServer, settle};

const JULIET: &str = "juliet@example.com";
const BALCONY: &str = "juliet@example.com/balcony";

async fn limited(offline_messages: u32) -> TestServer {
    let mut config = Config::default();
    config.limits.offline_messages = offline_messages;
    TestServer::with(config, Save::Always).await
}

/// XEP-0160 section 2 and XEP-0203: a message is stored, and delivered with its original time.
#[tokio::test(start_paused = true)]
async fn offline_message_is_delivered_with_delay_stamp() {
    let server = TestServer::new().await;
    let owner = server.account(JULIET).await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    assert_eq!(
        romeo
            .send(&format!(
                "<message to='{JULIET}' id='1'><body>x</body></message>"
            ))
            .await,
        Handled::AfterCommit
    );
    assert_eq!(romeo.received().await, [""; 0]);
    assert_eq!(server.store.count_queued(owner).await, Ok(1));
    tokio::time::sleep(std::time::Duration::from_hours(1)).await;
    let mut juliet = server.login(BALCONY).await;
    assert_eq!(
        juliet.received().await,
        [""; 0],
        "the login consumed the message"
    );
    assert_eq!(server.store.count_queued(owner).await, Ok(0));
    // A message is queued again if its session ends without having written it.
    juliet.end().await;
    let before = server.router.now();
    romeo
        .send(&format!(
            "<message to='{JULIET}' id='2'><body>y</body></message>"
        ))
        .await;
    let after = server.router.now();
    romeo.session.inbound.until_empty().await;
    let mut juliet = server.bind(BALCONY).await;
    juliet.send("<presence/>").await;
    let message = juliet.received().await.remove(1);
    let start = "<message from='romeo@example.com/orchard' to='juliet@example.com' id='2'><body>y</body>\
                 <stanza-id xmlns='urn:xmpp:sid:0' by='juliet@example.com' id='";
    assert!(message.starts_with(start), "{message}");
    let stamp = message.split_once("<delay xmlns='urn:xmpp:delay' from='example.com' stamp='");
    let stamp = stamp.and_then(|(_, rest)| rest.split_once('\''));
    let received_at = stamp
        .and_then(|(stamp, _)| xmpp_core::date::parse_utc(stamp))
        .expect("a delay with a time");
    assert!((before..=after).contains(&received_at), "{message}");
}

/// XEP-0160 section 2: the quota applies only to offline recipients.
#[tokio::test(start_paused = true)]
async fn quota_applies_only_to_offline_recipients() {
    let server = limited(2).await;
    let owner = server.account(JULIET).await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    let send = |to: &str, body: &str| {
        format!("<message type='chat' to='{to}'><body>{body}</body></message>")
    };
    for body in ["1", "2"] {
        romeo.send(&send(JULIET, body)).await;
    }
    assert_eq!(romeo.received().await, [""; 0]);
    romeo.send(&send(JULIET, "3")).await;
    romeo.send(&send(BALCONY, "4")).await;
    let refused = romeo.received().await;
    assert_eq!(
        refused
            .iter()
            .filter(|xml| xml.contains("<service-unavailable"))
            .count(),
        2,
        "{refused:?}"
    );
    assert_eq!(server.store.count_queued(owner).await, Ok(2));
    // A session addressed by its full JID counts as online, even without presence.
    let mut juliet = server.bind(BALCONY).await;
    romeo.send(&send(BALCONY, "5")).await;
    assert!(juliet.received().await.concat().contains("<body>5</body>"));
    juliet.send("<presence/>").await;
    for body in ["6", "7", "8"] {
        romeo.send(&send(JULIET, body)).await;
    }
    assert_eq!(romeo.received().await, [""; 0]);
}

async fn all_send(senders: Vec<Client>, message: &str) -> Vec<Client> {
    let send = |sender: Client| {
        let message = message.to_owned();
        Task::isolated("test").spawn(async move {
            sender.send(&message).await;
            sender
        })
    };
    let sending: Vec<_> = senders.into_iter().map(send).collect();
    let mut sent = Vec::new();
    for sender in sending {
        sent.push(sender.await.expect("a client"));
    }
    sent
}

/// Messages that are being saved hold reservations. A burst from many senders fills the quota
/// exactly, even after earlier writes have failed.
#[tokio::test(start_paused = true)]
async fn quota_is_exact_under_concurrent_sends() {
    let server = limited(7).await;
    let owner = server.account(JULIET).await;
    server.store.delay(std::time::Duration::from_millis(300));
    let mut senders = Vec::new();
    for n in 0..20 {
        senders.push(server.bind(&format!("romeo{n}@example.com/orchard")).await);
    }
    let burst =
        |body: &str| format!("<message type='chat' to='{JULIET}'><body>{body}</body></message>");
    let refused = |server: &TestServer| {
        server
            .router
            .metrics()
            .refusals
            .of(LimitKind::OfflineMessages)
            .value()
    };
    // The first burst is in flight when the store fails, which releases its reservations.
    server
        .store
        .fail_writes(StoreError::Unavailable("a test".to_owned()));
    let others = senders.split_off(7);
    senders = all_send(senders, &burst("first")).await;
    tokio::time::sleep(std::time::Duration::from_secs(1)).await;
    assert_eq!(server.store.count_queued(owner).await, Ok(0));
    assert_eq!(refused(&server), 0);

    server.store.heal();
    server.store.delay(std::time::Duration::from_millis(300));
    senders.extend(others);
    senders = all_send(senders, &burst("second")).await;
    tokio::time::sleep(std::time::Duration::from_secs(1)).await;
    assert_eq!(server.store.count_queued(owner).await, Ok(7));
    assert_eq!(refused(&server), 13);
    let mut count = 0;
    for sender in &mut senders {
        count += usize::from(
            sender
                .received()
                .await
                .concat()
                .contains("<service-unavailable"),
        );
    }
    assert_eq!(count, 13);
}

#[tokio::test(start_paused = true)]
async fn ineligible_messages_are_not_stored() {
    let server = TestServer::new().await;
    let owner = server.account(JULIET).await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    for (message, is_refused) in [
        (
            "<message type='headline' to='juliet@example.com'><body>x</body></message>",
            false,
        ),
        (
            "<message type='error' to='juliet@example.com'><body>x</body></message>",
            false,
        ),
        (
            "<message type='groupchat' to='juliet@example.com'><body>x</body></message>",
            true,
        ),
        (
            "<message to='juliet@example.com/gone'><body>x</body></message>",
            true,
        ),
        (
            "<message to='nobody@example.com'><body>x</body></message>",
            true,
        ),
        (
            "<message to='juliet@example.com'><body>x</body><no-store xmlns='urn:xmpp:hints'/></message>",
            true,
        ),
        (
            "<message type='chat' to='juliet@example.com'>\
          <paused xmlns='http://jabber.org/protocol/chatstates'/></message>",
            false,
        ),
    ] {
        romeo.send(message).await;
        assert_eq!(
            romeo
                .received()
                .await
                .concat()
                .contains("<service-unavailable"),
            is_refused,
            "{message}"
        );
    }
    assert_eq!(server.store.count_queued(owner).await, Ok(0));
    assert_eq!(server.store.count_messages(), 0);
}

/// With `always`, this module makes a message durable before it is delivered.
#[tokio::test(start_paused = true)]
async fn message_is_saved_before_delivery() {
    let server = TestServer::new().await;
    let mut juliet = server.login(BALCONY).await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    server
        .store
        .fail_writes(StoreError::no_space("a test".to_owned()));
    let message = format!("<message type='chat' to='{JULIET}'><body>x</body></message>");
    romeo.send(&message).await;
    assert_eq!(juliet.received().await, [""; 0]);
    assert!(romeo.received().await.concat().contains("type='wait'"));
    server.store.heal();
    romeo.send(&message).await;
    assert!(juliet.received().await.concat().contains("<stanza-id "));
    assert_eq!(
        server.store.count_messages(),
        0,
        "the message was acknowledged"
    );
}

/// With `unless-delivered`, only undelivered messages are saved.
#[tokio::test(start_paused = true)]
async fn only_undelivered_messages_are_saved() {
    let server = TestServer::with(Config::default(), Save::UnlessDelivered).await;
    let owner = server.account(JULIET).await;
    let mut juliet = server.login(BALCONY).await;
    let romeo = server.bind("romeo@example.com/orchard").await;
    let message = format!("<message type='chat' to='{JULIET}'><body>x</body></message>");
    assert_eq!(romeo.send(&message).await, Handled::Now);
    assert!(!juliet.received().await.concat().contains("<stanza-id "));
    // This message is still in the mailbox when the session ends.
    romeo.send(&message).await;
    assert_eq!(server.store.count_queued(owner).await, Ok(0));
    juliet.end().await;
    crate::testing::settle().await;
    assert_eq!(server.store.count_queued(owner).await, Ok(1));
    assert_eq!(romeo.send(&message).await, Handled::AfterCommit);
    crate::testing::settle().await;
    assert_eq!(server.store.count_queued(owner).await, Ok(2));
}

#[tokio::test(start_paused = true)]
async fn disabled_module_bounces_messages_to_offline_users() {
    let mut config = Config::default();
    config.modules.offline.enabled = false;
    let server = TestServer::with(config, Save::Always).await;
    server.account(JULIET).await;
    let mut romeo = server.bind("romeo@example.com/orchard").await;
    romeo
        .send(&format!("<message to='{JULIET}'><body>x</body></message>"))
        .await;
    assert!(
        romeo
            .received()
            .await
            .concat()
            .contains("<service-unavailable")
    );
}

/// delivery: first-willing-session: the first available session is replaced just before it receives
/// the offline messages.
#[tokio::test(start_paused = true)]
async fn next_available_session_gets_backlog_of_replaced_session() {
    let server = TestServer::new().await;
    server.account(JULIET).await;
    let romeo = server.login("romeo@example.com/orchard").await;
    romeo
        .send(&format!("<message to='{JULIET}'><body>x</body></message>"))
        .await;
    let first = server.bind(BALCONY).await;
    let mut next = server.bind("juliet@example.com/phone").await;
    first.send("<presence/>").await;
    server
        .store
        .fail_reads(StoreError::Unavailable("a test".into()));
    settle().await;
    server.store.heal();
    next.send("<presence/>").await;
    assert!(!next.received().await.concat().contains("<body>"));
    let _successor = server.bind(BALCONY).await;
    first.end().await;
    assert!(next.received().await.concat().contains("<body>x</body>"));
}
