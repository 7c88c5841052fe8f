//! A session goes on on another node, and nobody sees it.

use std::sync::Arc;
use std::time::Duration;

use super::{SETTLED, Servers, bare, pause};

#[tokio::test(start_paused = true)]
async fn a_session_goes_on_on_the_other_node_and_back_and_nobody_sees_it() {
    let servers = Servers::new(2).await;
    servers.befriend().await;
    let (mut romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    juliet.all().await;
    romeo.all().await;
    romeo.message("juliet@localhost", "one").await;
    pause(50).await;
    // Neither read nor acknowledged: the old connection is only half dead.
    let mut again = servers
        .resume(1, "juliet", &id, juliet.h)
        .await
        .expect("resumed");
    assert_eq!(again.all().await, ["one"]);
    assert!(juliet.ends_with("conflict").await);
    romeo.message("juliet@localhost/balcony", "two").await;
    romeo.message("juliet@localhost", "three").await;
    assert_eq!(again.all().await, ["two", "three"]);
    // With the same id, on the node where it began.
    again.socket.close();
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
    assert_eq!(romeo.all().await, ["hello"], "no presence of juliet's");
    pause(10_000).await;
    assert_eq!(
        servers
            .nodes
            .iter()
            .map(|node| node.router.sessions.len())
            .sum::<usize>(),
        2
    );
}

#[tokio::test(start_paused = true)]
async fn a_bind_on_another_node_replaces_and_shows_nobody_as_gone() {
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
async fn a_node_that_goes_leaves_its_sessions_to_another() {
    let servers = Servers::new(2).await;
    let (romeo, _) = servers.log_in(1, "romeo", "orchard").await;
    let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    romeo.message("juliet@localhost", "one").await;
    assert_eq!(juliet.all().await.last().map(String::as_str), Some("one"));
    let node = servers.nodes[0].clone();
    let began = tokio::time::Instant::now();
    let stopping = tokio::spawn(async move { node.stop().await });
    assert!(juliet.ends_with("system-shutdown").await);
    romeo.message("juliet@localhost", "two").await;
    pause(100).await;
    let mut juliet = servers
        .resume(1, "juliet", &id, juliet.h)
        .await
        .expect("it waits on the node that goes");
    romeo.message("juliet@localhost", "three").await;
    let all = juliet.all().await;
    assert_eq!(
        all.iter()
            .filter(|body| !body.contains('@'))
            .collect::<Vec<_>>(),
        ["two", "three"]
    );
    stopping.await.expect("it stops");
    assert!(
        began.elapsed() < Duration::from_secs(10),
        "it waits for nobody else: {:?}",
        began.elapsed()
    );
}

/// More than a session remembers, acknowledged by its resumption, and not written down when it is on its next node.
#[tokio::test(start_paused = true)]
async fn what_its_client_has_acknowledged_does_not_come_again_on_the_other_node() {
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

/// The modules' state of a session is transferred with it.
#[tokio::test(start_paused = true)]
async fn what_a_client_said_when_it_became_unavailable_is_noted_where_it_ends() {
    let servers = Servers::new(2).await;
    let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    juliet
        .say("<presence type='unavailable'><status>Heading Home</status></presence>")
        .await;
    juliet.all().await;
    let juliet = servers
        .resume(1, "juliet", &id, juliet.h)
        .await
        .expect("resumed");
    pause(SETTLED).await;
    juliet.say("</stream:stream>").await;
    pause(100).await;
    let store = &servers.nodes[0].router.store;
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
