//! Several clients resume one session, concurrently or in quick succession. Exactly one gets it,
//! with all its state.

use std::time::Duration;

use cluster::transport::NetworkConditions;
use tokio::time::Instant;

use crate::nodes::{
    Client, SETTLED, Servers, assert_all, bodies, pause, resume_or_bind, scene, scene_on, send,
    sessions,
};

/// Returns the clients that still hold the session after `<resumed/>`, with the messages that each
/// received. Asserts that the others got a `conflict` error.
async fn session_holders(clients: Vec<Client>, when: &str) -> Vec<(Client, Vec<String>)> {
    let mut have = Vec::new();
    for mut client in clients {
        let mut got = bodies(client.all().await);
        client.message("juliet@localhost", "body: still here").await;
        let then = bodies(client.all().await);
        let is_alive = then.iter().any(|body| body == "body: still here");
        got.extend(then.into_iter().filter(|body| body != "body: still here"));
        match &client.error {
            None if is_alive => have.push((client, got)),
            error => assert!(
                error.as_ref().is_some_and(|e| e.contains("<conflict")),
                "{when}: {error:?}"
            ),
        }
    }
    assert!(have.len() <= 1, "{when}: {}", have.len());
    have
}

async fn resume_after(
    servers: &Servers,
    node: usize,
    lag: u64,
    id: &str,
    h: u32,
) -> Result<Client, Vec<String>> {
    pause(lag).await;
    servers.resume(node, "juliet", id, h).await
}

#[tokio::test(start_paused = true)]
async fn one_of_two_concurrent_resumptions_wins() {
    for lag in [0, 1, 3] {
        for (one, other) in [(1, 2), (2, 0), (2, 2)] {
            let (servers, romeo, id, h) = scene().await;
            let when = format!("{one}, and {other} {lag} ms later");
            let tried = tokio::join!(
                resume_after(&servers, one, 0, &id, h),
                resume_after(&servers, other, lag, &id, h)
            );
            for refused in [&tried.0, &tried.1]
                .into_iter()
                .filter_map(|tried| tried.as_ref().err())
            {
                assert!(
                    refused[0].contains("<failed") && refused[0].contains("item-not-found"),
                    "{refused:?}"
                );
            }
            send(&romeo, 3..5).await;
            let have =
                session_holders([tried.0, tried.1].into_iter().flatten().collect(), &when).await;
            assert_eq!(have.len(), 1, "{when}");
            assert_all(&have[0].1, 5, &when);
            assert_eq!(sessions(&servers, &[0, 1, 2]), 1, "{when}");
        }
    }
}

/// The others are rejected or, if they arrive just after the first, take the session over, as on a
/// single node.
#[tokio::test(start_paused = true)]
async fn one_of_three_concurrent_resumptions_wins_and_no_message_is_lost() {
    for lag in 0..9 {
        let (servers, romeo, id, h) = scene().await;
        let when = format!("lag {lag}");
        let tried = tokio::join!(
            resume_after(&servers, 0, lag % 3, &id, h),
            resume_after(&servers, 1, lag / 3, &id, h),
            resume_after(&servers, 2, (lag * 7) % 4, &id, h)
        );
        let tried = [tried.0, tried.1, tried.2];
        for refused in tried.iter().filter_map(|tried| tried.as_ref().err()) {
            assert!(refused[0].contains("<failed"), "{when}: {refused:?}");
        }
        send(&romeo, 3..5).await;
        let clients: Vec<Client> = tried.into_iter().flatten().collect();
        let have = session_holders(clients, &when).await;
        assert_eq!(have.len(), 1, "{when}");
        assert_all(&have[0].1, 5, &when);
        assert_eq!(sessions(&servers, &[0, 1, 2]), 1, "{when}");
        if lag % 3 == 0 {
            pause(SETTLED).await;
            let left: usize = servers
                .nodes
                .iter()
                .map(|node| node.router.local_sessions().len())
                .sum();
            assert_eq!(
                left, 2,
                "{when}: the other attempts leave no session behind"
            );
        }
    }
}

/// The client loses its connection right after `<resumed/>`, while the nodes' session tables still
/// differ.
#[tokio::test(start_paused = true)]
async fn immediate_second_resumption_finds_the_session_on_any_node() {
    for (first, second) in [(2, 0), (2, 1), (0, 2), (0, 1)] {
        for lag in [0, 2] {
            let when = format!("{first}, then {second} after {lag} ms");
            let (servers, romeo, id, h) = scene().await;
            let delay = Duration::from_millis(1)..Duration::from_millis(20);
            servers.cluster.network.set_conditions(NetworkConditions {
                delay,
                lost_per_mille: 0,
            });
            let was = servers
                .resume(first, "juliet", &id, h)
                .await
                .expect("resumed");
            was.disconnect();
            send(&romeo, 3..4).await;
            pause(lag).await;
            let mut juliet = servers
                .resume(second, "juliet", &id, h)
                .await
                .unwrap_or_else(|refused| panic!("{when}: {refused:?}"));
            send(&romeo, 4..5).await;
            pause(4_000).await;
            assert_all(&bodies(juliet.all().await), 5, &when);
            assert_eq!(sessions(&servers, &[0, 1, 2]), 1, "{when}");
        }
    }
}

/// The login timeout expires during the transfer. The session still arrives, and hibernates.
#[tokio::test(start_paused = true)]
async fn transfer_completes_after_the_client_has_disconnected() {
    for early in 0..6 {
        let servers = Servers::with(3, |config| config.limits.unauthenticated_seconds = 2).await;
        let (servers, romeo, id, h) = scene_on(servers).await;
        let begun = Instant::now();
        let juliet = servers.authenticate(2, "juliet").await;
        let over = begun + Duration::from_secs(2);
        tokio::time::sleep_until(over - Duration::from_millis(early)).await;
        let _ = servers.resume_as(juliet, &id, h).await;
        send(&romeo, 3..5).await;
        pause(100).await;
        let (mut juliet, _) = resume_or_bind(&servers, 0, &id, h).await;
        pause(SETTLED).await;
        let when = format!("{early} ms");
        assert_all(&bodies(juliet.all().await), 5, &when);
        assert_eq!(sessions(&servers, &[0, 1, 2]), 1, "{when}");
        let left: usize = servers
            .nodes
            .iter()
            .map(|node| node.router.local_sessions().len())
            .sum();
        assert_eq!(left, 2, "{when}: Romeo's and Juliet's");
    }
}
