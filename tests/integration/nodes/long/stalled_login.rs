//! Clients send their initial presence and their other login requests once. After a temporary
//! failure, the request takes effect late, or the session is closed (delivery: served-or-closed).

use std::time::Duration;

use cluster::NodeId;
use meerkat_storage::StoreError;

use crate::nodes::{Client, Servers, bodies, pause, send};

const PROMISED_MILLIS: u64 = 10_000;
const ROSTER: &str = "<iq type='get' id='q'><query xmlns='jabber:iq:roster'/></iq>";

async fn bind(servers: &Servers, node: usize) -> Client {
    let mut juliet = servers.authenticate(node, "juliet").await;
    juliet.bind("balcony").await.expect("a session");
    juliet
}

fn fail_store(servers: &Servers) {
    let error = || StoreError::Unavailable("the test's outage".into());
    servers.store.fail_reads(error());
    servers.store.fail_writes(error());
}

async fn is_closed(client: &mut Client) -> bool {
    while client.stanza().await.is_some() {}
    client.is_closed
}

#[tokio::test(start_paused = true)]
async fn initial_presence_takes_effect_after_a_stall_of_all_disks() {
    for (sync_millis, stall_millis) in [(4_000, 100), (1_200, 20_000)] {
        let servers = Servers::new(3).await;
        servers.befriend().await;
        let (mut romeo, _) = servers.log_in(0, "romeo", "orchard").await;
        send(&romeo, 0..2).await;
        romeo.all().await;
        let mut juliet = bind(&servers, 1).await;
        let set_sync_time = |millis| {
            for disk in &servers.cluster.disks {
                disk.set_flush_delay(Duration::from_millis(millis));
            }
        };
        set_sync_time(sync_millis);
        // Another change is in progress, for which the presence has to wait.
        let other = servers.authenticate(1, "romeo").await;
        let request = meerkat_tests::client::requests::bind("garden");
        other
            .send(&format!("<iq type='set' id='b'>{request}</iq>"))
            .await;
        pause(10).await;
        juliet.send("<presence/>").await;
        pause(stall_millis).await;
        set_sync_time(0);
        pause(PROMISED_MILLIS).await;
        send(&romeo, 2..3).await;

        let got = juliet.all().await;
        let when = format!("syncs of {sync_millis} ms: {got:?}");
        assert_eq!(
            bodies(got.clone()),
            ["body 0", "body 1", "body 2"],
            "{when}"
        );
        assert!(
            got.contains(&"None romeo@localhost/orchard".into()),
            "{when}"
        );
        assert_eq!(romeo.all().await, ["None juliet@localhost/balcony"]);
    }
}

#[tokio::test(start_paused = true)]
async fn initial_presence_closes_the_session_if_the_quorum_stays_away() {
    let servers = Servers::new(3).await;
    let mut juliet = bind(&servers, 1).await;
    for (one, other) in [(1, 2), (1, 3), (2, 3)] {
        servers.cluster.network.cut(NodeId(one), NodeId(other));
    }
    juliet.send("<presence/>").await;
    pause(15_000).await;
    assert!(is_closed(&mut juliet).await);
}

#[tokio::test(start_paused = true)]
async fn a_session_whose_login_request_failed_is_closed_once_the_store_works() {
    let requests = [
        "<presence/>",
        "<presence to='ball@conference.localhost/j'><x xmlns='http://jabber.org/protocol/muc'/></presence>",
        ROSTER,
        "<iq type='get' id='q'><blocklist xmlns='urn:xmpp:blocking'/></iq>",
        "<iq type='set' id='q'><enable xmlns='urn:xmpp:carbons:2'/></iq>",
        "<iq type='set' id='q'><enable xmlns='urn:xmpp:push:0' jid='romeo@localhost' node='n'/></iq>",
        "<iq type='set' id='q'><query xmlns='urn:xmpp:mam:2'/></iq>",
    ];
    let servers = Servers::new(1).await;
    let mut left_open = Vec::new();
    for request in requests {
        let mut juliet = bind(&servers, 0).await;
        fail_store(&servers);
        // A join fails in its room, and the others because the account cannot be read.
        if !request.contains("conference") {
            servers.nodes[0].router.accounts().invalidate_all();
        }
        juliet.send(request).await;
        pause(30_000).await;
        assert!(!is_closed(&mut juliet).await, "no login could work yet");
        servers.store.heal();
        pause(PROMISED_MILLIS).await;
        if !is_closed(&mut juliet).await {
            left_open.push(request);
        }
    }
    assert_eq!(left_open, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn a_session_stays_if_its_client_repeats_the_request_or_sent_it_long_after_the_login() {
    let servers = Servers::new(1).await;
    for is_repeated in [true, false] {
        let mut juliet = bind(&servers, 0).await;
        pause(if is_repeated { 0 } else { 61_000 }).await;
        fail_store(&servers);
        juliet.send(ROSTER).await;
        let answer = juliet.stanza().await.expect("an answer");
        assert!(answer.error().is_some());
        servers.store.heal();
        if is_repeated {
            juliet.send(ROSTER).await;
        }
        pause(2 * PROMISED_MILLIS).await;
        assert!(!is_closed(&mut juliet).await, "repeated: {is_repeated}");
    }
}

/// The store's health check passes, but all reads fail.
#[tokio::test(start_paused = true)]
async fn a_request_that_always_fails_does_not_keep_its_client_reconnecting() {
    let servers = Servers::new(1).await;
    let mut closed = 0;
    for _ in 0..12 {
        let mut juliet = bind(&servers, 0).await;
        let error = StoreError::Corrupt("the test's damage".into());
        servers.store.fail_reads(error);
        juliet.send(ROSTER).await;
        pause(PROMISED_MILLIS).await;
        closed += usize::from(is_closed(&mut juliet).await);
        servers.store.heal();
    }
    assert_eq!(closed, 10);
}
