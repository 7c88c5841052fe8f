//! The order of messages whose sender or recipient gives up its connection
//! (delivery: sender-order, client-retry, first-willing-session).

use xmpp_core::ns;

use super::rejections::{errors, fail_writes, lose_session, start};
use super::{Client, Servers, bodies, pause};

async fn send(client: &Client, number: usize) {
    let origin = format!("<origin-id xmlns='{}' id='m{number}'/>", ns::STANZA_ID);
    let xml = format!(
        "<message to='juliet@localhost' type='chat' id='m{number}'><body>body {number}</body>{origin}</message>"
    );
    client.send(&xml).await;
    pause(50).await;
}

/// Romeo sends three messages, of which the second meets a full write queue. He then gives up his
/// connection without having read from it. Returns his resumption ID.
async fn send_with_one_rejection(servers: &Servers) -> String {
    let (romeo, id) = servers.log_in(0, "romeo", "orchard").await;
    send(&romeo, 0).await;
    fail_writes(servers);
    send(&romeo, 1).await;
    servers.store.heal();
    send(&romeo, 2).await;
    romeo.disconnect();
    id
}

#[tokio::test(start_paused = true)]
async fn rejected_message_that_is_sent_again_follows_the_later_ones() {
    let servers = start(|_| {}).await;
    let (mut juliet, _) = servers.log_in(1, "juliet", "balcony").await;
    send_with_one_rejection(&servers).await;
    let (mut romeo, _) = servers.log_in(1, "romeo", "orchard").await;
    for number in 0..4 {
        send(&romeo, number).await;
    }
    let got = bodies(juliet.all().await);
    assert_eq!(got, ["body 0", "body 2", "body 1", "body 3"]);
    // The error concerns only the first attempt.
    assert_eq!(errors(&mut romeo).await, ["m1"]);
}

#[tokio::test(start_paused = true)]
async fn sender_that_resumes_has_nothing_to_send_again() {
    let servers = start(|_| {}).await;
    let (mut juliet, _) = servers.log_in(1, "juliet", "balcony").await;
    let id = send_with_one_rejection(&servers).await;
    let mut romeo = servers.authenticate(1, "romeo").await;
    // The presence and all three messages.
    assert_eq!(romeo.resume(&id, 0).await.expect("an answer"), Some(4));
    assert_eq!(errors(&mut romeo).await, ["m1"]);
    assert_eq!(bodies(juliet.all().await), ["body 0", "body 2"]);
}

/// The original is in the sender's archive, so its retry is acknowledged without being routed.
#[tokio::test(start_paused = true)]
async fn retry_of_a_permanently_rejected_message_does_not_hide_its_error() {
    let servers = start(|config| config.limits.offline_messages = 1).await;
    let (romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    send(&romeo, 0).await;
    send(&romeo, 1).await;
    romeo.disconnect();
    let (mut romeo, _) = servers.log_in(1, "romeo", "orchard").await;
    send(&romeo, 0).await;
    send(&romeo, 1).await;
    assert_eq!(errors(&mut romeo).await, ["m1"]);
}

#[tokio::test(start_paused = true)]
async fn message_in_an_abandoned_session_arrives_when_that_session_ends() {
    let servers = start(|_| {}).await;
    let (romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let (abandoned, _) = servers.log_in(1, "juliet", "balcony").await;
    send(&romeo, 0).await;
    let (mut juliet, _) = servers.log_in(0, "juliet", "chamber").await;
    send(&romeo, 1).await;
    assert_eq!(bodies(juliet.all().await), ["body 1"]);
    lose_session(&abandoned).await;
    assert_eq!(bodies(juliet.all().await), ["body 0"]);
}
