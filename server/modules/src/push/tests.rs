//! Tests which node is responsible for notifying a device. A client stands in for the push service.

use std::time::Duration;

use cluster::NodeId;

use crate::testing::{TestCluster, bare};

const JULIET: &str = "juliet@example.com";

#[tokio::test(start_paused = true)]
async fn disconnected_device_is_notified_despite_stale_session_table() {
    for was_available in [true, false] {
        let cluster = TestCluster::new(3).await;
        for account in [JULIET, "romeo@example.com", "nurse@example.com"] {
            cluster.nodes[0].account(account).await;
        }
        let mut service = cluster.login(1, "nurse@example.com/push").await;
        let mut phone = cluster.login(1, "juliet@example.com/phone").await;
        let romeo = cluster.login(2, "romeo@example.com/orchard").await;
        let enable = "<enable xmlns='urn:xmpp:push:0' jid='nurse@example.com/push' node='phone'/>";
        phone
            .send(&format!("<iq type='set' id='enable'>{enable}</iq>"))
            .await;
        if !was_available {
            phone.send("<presence type='unavailable'/>").await;
        }
        cluster.settle().await;
        assert!(
            phone
                .received()
                .await
                .concat()
                .contains("id='enable' type='result'")
        );

        // Romeo's node stops receiving messages from the leader.
        cluster.network.cut_one_way(NodeId(1), NodeId(3));
        phone.end().await;
        assert_eq!(
            cluster.nodes[2].router.cluster().find(&bare(JULIET)).len(),
            1,
            "the session table is stale"
        );
        romeo
            .send("<message to='juliet@example.com' type='chat'><body>But soft</body></message>")
            .await;
        tokio::time::sleep(Duration::from_millis(200)).await;
        assert_eq!(
            service
                .received()
                .await
                .concat()
                .matches("<publish node='phone'")
                .count(),
            1
        );
    }
}
