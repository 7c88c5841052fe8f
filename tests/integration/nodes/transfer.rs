//! A session moves to another node without any effect that other clients can see.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::Task;

use super::{SETTLED, Servers, bare, pause};

#[tokio::test(start_paused = true)]
async fn transfer_to_another_node_and_back_is_invisible_to_contacts() {
    let servers = Servers::new(2).await;
    servers.befriend().await;
    let (mut romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    juliet.all().await;
    romeo.all().await;
    romeo.message("juliet@localhost", "one").await;
    pause(50).await;
    // The message is neither read nor acknowledged: the old connection is half-open.
    let mut again = servers
        .resume(1, "juliet", &id, juliet.h)
        .await
        .expect("resumed");
    assert_eq!(again.all().await, ["one"]);
    assert!(juliet.ends_with("conflict").await);
    romeo.message("juliet@localhost/balcony", "two").await;
    romeo.message("juliet@localhost", "three").await;
    assert_eq!(again.all().await, ["two", "three"]);
    // Resume with the same id on the original node.
    again.disconnect();
    pause(50).await;
    romeo.message("juliet@localhost", "four").await;
    pause(50).await;
    let mut back = servers
        .resume(0, "juliet", &id, again.h)
        .await
        .expect("resumed");
    romeo.message("juliet@localhost", "five").await;
    assert_eq!(back.all().await, ["four", "five"]);
    back.message("romeo@localhost", "hello").await;
    assert_eq!(romeo.all().await, ["hello"], "no presence from juliet");
    pause(10_000).await;
    assert_eq!(
        servers
            .nodes
            .iter()
            .map(|node| node.router.local_sessions().len())
            .sum::<usize>(),
        2
    );
}

#[tokio::test(start_paused = true)]
async fn bind_on_another_node_replaces_the_session_and_stays_available() {
    let servers = Servers::new(2).await;
    servers.befriend().await;
    let (mut romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let (mut old, _) = servers.log_in(0, "juliet", "balcony").await;
    romeo.all().await;
    let (_new, _) = servers.log_in(1, "juliet", "balcony").await;
    assert!(old.ends_with("conflict").await);
    let seen = romeo.all().await;
    assert_eq!(
        seen.last().map(String::as_str),
        Some("None juliet@localhost/balcony"),
        "{seen:?}"
    );
    pause(3_000).await;
    assert!(romeo.all().await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn stopping_node_hands_its_sessions_to_another() {
    let servers = Servers::new(2).await;
    let (romeo, _) = servers.log_in(1, "romeo", "orchard").await;
    let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    romeo.message("juliet@localhost", "one").await;
    assert_eq!(juliet.all().await.last().map(String::as_str), Some("one"));
    let node = servers.nodes[0].clone();
    let began = tokio::time::Instant::now();
    let stopping = Task::isolated("test").spawn(async move { node.stop().await });
    assert!(juliet.ends_with("system-shutdown").await);
    romeo.message("juliet@localhost", "two").await;
    pause(100).await;
    let mut juliet = servers
        .resume(1, "juliet", &id, juliet.h)
        .await
        .expect("the session hibernates on the stopping node");
    romeo.message("juliet@localhost", "three").await;
    let all = juliet.all().await;
    assert_eq!(
        all.iter()
            .filter(|body| !body.contains('@'))
            .collect::<Vec<_>>(),
        ["two", "three"]
    );
    stopping.await.expect("the node stops");
    assert!(
        began.elapsed() < Duration::from_secs(10),
        "the node stops without further delay: {:?}",
        began.elapsed()
    );
}

/// There are more messages than a session remembers. The resumption acknowledges them, but that is
/// not stored yet when the session reaches its new node.
#[tokio::test(start_paused = true)]
async fn acknowledged_messages_are_not_redelivered_after_a_transfer() {
    const MESSAGES: usize = 1_500;
    let servers = Servers::on(2, |_| {}, |store| Arc::new(store.shared())).await;
    let (romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    juliet.all().await;
    for number in 0..MESSAGES {
        romeo
            .message("juliet@localhost", &format!("body {number}"))
            .await;
        pause(1).await;
    }
    assert_eq!(juliet.all().await.len(), MESSAGES);
    let mut juliet = servers
        .resume(1, "juliet", &id, juliet.h)
        .await
        .expect("resumed");
    pause(SETTLED).await;
    romeo.message("juliet@localhost", "new").await;
    assert_eq!(juliet.all().await, ["new"]);
}

/// The modules' per-session state is transferred with the session.
#[tokio::test(start_paused = true)]
async fn unavailable_status_is_stored_at_logout_after_a_transfer() {
    let servers = Servers::new(2).await;
    let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    juliet
        .send("<presence type='unavailable'><status>Heading Home</status></presence>")
        .await;
    juliet.all().await;
    let juliet = servers
        .resume(1, "juliet", &id, juliet.h)
        .await
        .expect("resumed");
    pause(SETTLED).await;
    juliet.send("</stream:stream>").await;
    pause(100).await;
    let store = servers.nodes[0].router.store();
    let account = store
        .account(&bare("juliet"))
        .await
        .expect("a store")
        .expect("an account");
    let (_, status) = store
        .last_logout(account.number)
        .await
        .expect("a store")
        .expect("a logout");
    assert_eq!(status, "Heading Home");
}
