//! Clients that disconnect before the bind result leave no entry in the session table.

use std::time::Duration;

use cluster::NodeId;
use meerkat_base::task::Task;
use tokio::time::Instant;
use xmpp_core::ns;

use super::{Client, Servers, pause, sessions};

async fn bind(client: &Client) {
    client
        .send(&format!(
            "<iq type='set' id='b'><bind xmlns='{}'/></iq>",
            ns::BIND
        ))
        .await;
}

fn assert_no_sessions(servers: &Servers, when: &str) {
    assert_eq!(sessions(servers, &[0, 1, 2]), 0, "{when}: in the table");
    assert!(
        servers
            .nodes
            .iter()
            .all(|node| node.router.local_sessions().is_empty()),
        "{when}: on its node"
    );
}

#[tokio::test(start_paused = true)]
async fn disconnect_before_the_bind_result_leaves_no_session() {
    let servers = Servers::new(3).await;
    for node in 0..3 {
        let client = servers.authenticate(node, "juliet").await;
        pause(10).await;
        bind(&client).await;
        client.disconnect();
        pause(100).await;
        assert_no_sessions(&servers, &format!("{node}"));
    }
}

/// The session table responds only after the login timeout has expired, or while the node is
/// stopping.
#[tokio::test(start_paused = true)]
async fn interrupted_bind_leaves_no_session() {
    for stops in [false, true] {
        let servers = Servers::with(3, |config| config.limits.unauthenticated_seconds = 2).await;
        let client = servers.authenticate(1, "juliet").await;
        pause(1_500).await;
        servers.cluster.network.cut(NodeId(1), NodeId(2));
        bind(&client).await;
        pause(100).await;
        let begun = Instant::now();
        let node = servers.nodes[1].clone();
        let stopping = Task::isolated("test").spawn(async move {
            if stops {
                node.stop().await;
            }
        });
        pause(900).await;
        servers.cluster.network.heal();
        pause(9_000).await;
        if stops {
            stopping.await.expect("the node stops");
            assert!(
                begun.elapsed() < Duration::from_secs(15),
                "{:?}",
                begun.elapsed()
            );
        }
        assert_no_sessions(&servers, &format!("{stops}"));
    }
}
