//! After a session transfer, the session and its contacts each get exactly one unavailable presence
//! when the other side ends.

use super::{Client, SETTLED, Servers, Stanzas, pause};

/// Sets up Romeo on each of these nodes, and Juliet on the second node.
async fn scene(
    nodes: std::ops::Range<usize>,
    befriended: bool,
) -> (Servers, Vec<Client>, Client, String) {
    let servers = Servers::new(3).await;
    if befriended {
        servers.befriend().await;
    }
    let mut romeos = Vec::new();
    for node in nodes {
        romeos.push(servers.log_in(node, "romeo", &format!("r{node}")).await.0);
    }
    let (juliet, id) = servers.log_in(1, "juliet", "balcony").await;
    (servers, romeos, juliet, id)
}

async fn ends(client: &mut Client, of: &str) -> Stanzas {
    let all = client.all().await;
    all.into_iter()
        .filter(|got| got.starts_with("Unavailable ") && got.contains(of))
        .collect()
}

#[derive(Debug, Clone, Copy)]
enum Departure {
    Leaves,
    Dies,
    ReturnsAndLeaves,
    GoesOnAndLeaves,
    GoesOnAndDies,
}

/// Transfers Juliet's session and ends it as `going` specifies. Returns the node on which it ended.
async fn go(servers: &Servers, juliet: Client, id: &str, going: Departure) -> usize {
    let juliet = servers
        .resume(2, "juliet", id, juliet.h)
        .await
        .expect("resumed");
    let (juliet, node) = match going {
        Departure::Leaves | Departure::Dies => (juliet, 2),
        Departure::ReturnsAndLeaves => (
            servers
                .resume(1, "juliet", id, juliet.h)
                .await
                .expect("resumed"),
            1,
        ),
        Departure::GoesOnAndLeaves | Departure::GoesOnAndDies => (
            servers
                .resume(0, "juliet", id, juliet.h)
                .await
                .expect("resumed"),
            0,
        ),
    };
    pause(1_500).await;
    match going {
        Departure::Dies | Departure::GoesOnAndDies => servers.kill(node).await,
        _ => {
            juliet.send("</stream:stream>").await;
        }
    }
    // Wait until the notifications triggered by the Raft log have been sent too.
    pause(
        if matches!(going, Departure::Dies | Departure::GoesOnAndDies) {
            SETTLED
        } else {
            3_000
        },
    )
    .await;
    node
}

#[tokio::test(start_paused = true)]
async fn transferred_session_gets_one_unavailable_presence_per_contact() {
    for befriended in [true, false] {
        for killed in [None, Some(0), Some(1)] {
            // No other session on Juliet's new node has received Romeo's presence.
            let (servers, romeos, mut juliet, id) = scene(0..2, befriended).await;
            if !befriended {
                for romeo in &romeos {
                    romeo
                        .send("<presence to='juliet@localhost/balcony'/>")
                        .await;
                }
                pause(50).await;
            }
            juliet.all().await;
            let mut juliet = servers
                .resume(2, "juliet", &id, juliet.h)
                .await
                .expect("resumed");
            pause(1_500).await;
            match killed {
                Some(node) => servers.kill(node).await,
                None => {
                    for romeo in &romeos {
                        romeo.send("</stream:stream>").await;
                    }
                }
            }
            pause(SETTLED).await;
            let mut seen = ends(&mut juliet, "romeo").await;
            seen.sort();
            let gone = |node: &usize| killed.is_none_or(|killed| killed == *node);
            let expected: Vec<String> = (0..2)
                .filter(gone)
                .map(|node| format!("Unavailable romeo@localhost/r{node}"))
                .collect();
            // If the sender of directed presence fails with its node, the record of it may be lost
            // with the session's old node.
            if befriended || killed.is_none() {
                assert_eq!(
                    seen, expected,
                    "befriended: {befriended}, killed: {killed:?}"
                );
            }
        }
    }
}

mod long {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn transferred_session_is_reported_unavailable_once_on_every_node() {
        let goings = [
            Departure::Leaves,
            Departure::Dies,
            Departure::ReturnsAndLeaves,
            Departure::GoesOnAndLeaves,
            Departure::GoesOnAndDies,
        ];
        for (befriended, going) in goings
            .into_iter()
            .flat_map(|going| [(true, going), (false, going)])
        {
            let (servers, mut romeos, mut juliet, id) = scene(0..3, befriended).await;
            if !befriended {
                // RFC 6121 section 4.6: recipients of directed presence also get unavailable presence.
                for node in 0..3 {
                    juliet
                        .send(&format!("<presence to='romeo@localhost/r{node}'/>"))
                        .await;
                }
                pause(50).await;
            }
            juliet.all().await;
            let node = go(&servers, juliet, &id, going).await;
            for (at, romeo) in romeos.iter_mut().enumerate() {
                let is_dead =
                    at == node && matches!(going, Departure::Dies | Departure::GoesOnAndDies);
                if !is_dead {
                    let seen = ends(romeo, "juliet").await;
                    let when = format!("{going:?}, befriended: {befriended}, on node {at}");
                    assert_eq!(seen, ["Unavailable juliet@localhost/balcony"], "{when}");
                }
            }
        }
    }
}
