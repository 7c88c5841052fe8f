//! A node decides by a table that is behind: the session that it finds is gone here, and its successor
//! elsewhere is not in its table yet. Nobody is online and left waiting all the same (delivery: nobody-left-waiting).

use std::time::Duration;

use cluster::Cluster;
use meerkat_router::session::End;

use crate::testing::{Client, TestCluster, bare};

const BALCONY: &str = "juliet@example.com/balcony";

async fn told(client: &mut Client) -> String {
    client.received().await.concat()
}

/// As a session's own task does, which waits for the table.
fn goes(client: Client) {
    client.session.end(End::Closed);
    tokio::spawn(async move { client.end().await });
}

/// More is under way for other nodes than is taken at one time.
pub(crate) fn keep_busy(cluster: &TestCluster) {
    cluster
        .arrivals
        .iter()
        .for_each(|arrivals| while arrivals.spawn_bounded(std::future::pending()) {});
}

#[tokio::test(start_paused = true)]
async fn who_has_gone_to_another_node_during_a_cut_is_given_what_was_said_behind_it() {
    // So short that nobody misses the node; until it is missed; longer than anybody remembers who was looked for.
    for (seconds, is_busy) in [0, 7, 90]
        .into_iter()
        .flat_map(|seconds| [(seconds, false), (seconds, true)])
    {
        let cluster = TestCluster::new(3).await;
        if is_busy {
            keep_busy(&cluster);
        }
        let romeo = cluster.login(0, "romeo@example.com/orchard").await;
        let behind = cluster.login(0, BALCONY).await;
        cluster.settle().await;
        cluster.cut_off(&[0]);
        goes(behind);
        if seconds > 0 {
            cluster.until_missed().await;
        }
        let mut juliet = cluster.login(1, BALCONY).await;
        cluster.settle().await;
        assert_eq!(told(&mut juliet).await.matches("<body>").count(), 0);
        romeo
            .send(&format!(
                "<message to='{BALCONY}' type='chat'><body>o speak</body></message>"
            ))
            .await;
        tokio::time::sleep(Duration::from_secs(seconds)).await;
        assert_eq!(
            told(&mut juliet).await.matches("<body>").count(),
            0,
            "not before the heal"
        );
        cluster.network.heal();
        tokio::time::sleep(Duration::from_secs(10)).await;
        let got = told(&mut juliet).await;
        assert_eq!(
            got.matches("<body>o speak").count(),
            1,
            "{seconds} s, busy: {is_busy}: {got}"
        );
    }
}

/// Sender and receiver were on different nodes, both behind the cut.
#[tokio::test(start_paused = true)]
async fn what_a_node_sent_to_another_one_behind_the_cut_is_given_too() {
    for seconds in [0, 7, 90] {
        let cluster = TestCluster::new(5).await;
        let romeo = cluster.login(0, "romeo@example.com/orchard").await;
        let behind = cluster.login(1, BALCONY).await;
        cluster.settle().await;
        cluster.cut_off(&[0, 1]);
        goes(behind);
        if seconds > 0 {
            cluster.until_missed().await;
        }
        let mut juliet = cluster.login(2, BALCONY).await;
        cluster.settle().await;
        romeo
            .send("<message to='juliet@example.com' type='chat'><body>o speak</body></message>")
            .await;
        tokio::time::sleep(Duration::from_secs(seconds)).await;
        cluster.network.heal();
        tokio::time::sleep(Duration::from_secs(10)).await;
        let got = told(&mut juliet).await;
        assert_eq!(
            got.matches("<body>o speak").count(),
            1,
            "{seconds} s: {got}"
        );
    }
}

/// Nobody remembers any more that she was looked for, and her own node has to read much before it comes to her.
#[tokio::test(start_paused = true)]
async fn what_waited_behind_a_cut_comes_before_what_is_said_after_it() {
    let cluster = TestCluster::new(3).await;
    let romeo = cluster.login(0, "romeo@example.com/orchard").await;
    let mut juliet = cluster.login(2, BALCONY).await;
    cluster.cut_off(&[2]);
    cluster.until_missed().await;
    let say = async |what: &str| {
        romeo
            .send(&format!(
                "<message to='juliet@example.com' type='chat'><body>{what}</body></message>"
            ))
            .await
    };
    say("o speak").await;
    tokio::time::sleep(Duration::from_secs(150)).await;
    let router = &cluster.nodes[0].router;
    for account in ["romeo@example.com", "juliet@example.com"] {
        router
            .accounts
            .find(&bare(account))
            .get()
            .await
            .expect("a store");
    }
    cluster.store.delay_reads(Duration::from_millis(20));
    cluster.network.heal();
    while router.cluster.find(&bare("juliet@example.com")).is_empty() {
        tokio::time::sleep(Duration::from_micros(100)).await;
    }
    say("again").await;
    tokio::time::sleep(Duration::from_secs(10)).await;
    let got = told(&mut juliet).await;
    let at = |what: &str| {
        got.match_indices(&format!("<body>{what}</body>"))
            .map(|(at, _)| at)
            .collect::<Vec<_>>()
    };
    assert!(
        at("o speak").len() == 1 && at("again").len() == 1 && at("o speak") < at("again"),
        "{got}"
    );
}

/// The first of two sessions ends behind a cut, with what it did not take: what the second is given 15 s after the heal.
async fn left_to_the_phone(cluster: &TestCluster, alone: &[usize], cut: Duration) -> String {
    let romeo = cluster.login(0, "romeo@example.com/orchard").await;
    let behind = cluster.login(0, BALCONY).await;
    let mut phone = cluster.login(1, "juliet@example.com/phone").await;
    cluster.settle().await;
    told(&mut phone).await;
    alone.iter().for_each(|node| cluster.cut_off(&[*node]));
    romeo
        .send(&format!(
            "<message to='{BALCONY}' type='chat'><body>o speak</body></message>"
        ))
        .await;
    goes(behind);
    tokio::time::sleep(cut).await;
    cluster.network.heal();
    tokio::time::sleep(Duration::from_secs(15)).await;
    told(&mut phone).await
}

/// Its end reaches the table late.
#[tokio::test(start_paused = true)]
async fn what_the_first_session_left_behind_a_cut_goes_to_the_next_one() {
    let cluster = TestCluster::new(3).await;
    let got = left_to_the_phone(&cluster, &[0], Duration::from_secs(2)).await;
    assert_eq!(got.matches("<body>o speak").count(), 1, "{got}");
}

/// No two nodes reach each other for longer than anybody remembers who was looked for, and none is declared down.
#[tokio::test(start_paused = true)]
async fn what_the_first_session_left_where_nobody_had_a_majority_goes_to_the_next_one() {
    let cluster = TestCluster::new(3).await;
    let boots = || {
        cluster
            .members
            .iter()
            .map(|member| member.this_node())
            .collect::<Vec<_>>()
    };
    let before = boots();
    let got = left_to_the_phone(&cluster, &[0, 1], Duration::from_secs(150)).await;
    assert_eq!(boots(), before, "nobody was declared down");
    assert_eq!(got.matches("<body>o speak").count(), 1, "{got}");
}

#[tokio::test(start_paused = true)]
async fn presence_reaches_a_session_that_a_stale_table_shows_as_unavailable() {
    let cluster = TestCluster::new(3).await;
    // Node 0 is the leader, so the others keep their quorum without an election.
    let romeo = cluster.login(2, "romeo@example.com/orchard").await;
    let mut juliet = cluster.nodes[1].bind(BALCONY).await;
    let mut unavailable = cluster.nodes[1].bind("juliet@example.com/chamber").await;
    cluster.settle().await;
    cluster.cut_off(&[2]);
    juliet.send("<presence/>").await;
    assert!(juliet.session.is_available());
    romeo
        .send("<presence to='juliet@example.com'><status>below</status></presence>")
        .await;
    cluster.network.heal();
    cluster.settle().await;
    assert_eq!(told(&mut juliet).await.matches("<status>below").count(), 1);
    assert_eq!(told(&mut unavailable).await, "");
}
