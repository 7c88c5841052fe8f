//! Every session of an account gets the messages that a broken link has held back, although another
//! has acknowledged them (delivery: served-or-closed).

use cluster::NodeId;

use super::{SETTLED, Servers, assert_all, bodies, pause, send};

#[tokio::test(start_paused = true)]
async fn each_session_gets_the_messages_of_a_node_that_is_cut_off() {
    for phone_node in [0, 1] {
        let servers = Servers::new(3).await;
        let (mut phone, _) = servers.log_in(phone_node, "juliet", "phone").await;
        let (mut desk, _) = servers.log_in(2, "juliet", "desk").await;
        let (romeo, _) = servers.log_in(1, "romeo", "orchard").await;
        send(&romeo, 0..2).await;
        pause(100).await;
        let network = &servers.cluster.network;
        network.partition(&[NodeId(2)], &[NodeId(1), NodeId(3)]);
        send(&romeo, 2..4).await;
        romeo
            .message("juliet@localhost/phone", "for the phone")
            .await;
        let mut on_phone = phone.all().await;
        // The node is declared down in between, and saves these after that.
        pause(4_500).await;
        send(&romeo, 4..6).await;
        pause(5_000).await;
        let got = desk.all().await;
        assert!(!got.contains(&"for the phone".to_owned()), "{got:?}");
        assert_all(&bodies(got), 6, "the second session");
        network.heal();
        pause(SETTLED).await;
        assert_eq!(bodies(desk.all().await), [""; 0], "after the return");
        on_phone.extend(phone.all().await);
        if phone_node == 0 {
            assert_all(&bodies(on_phone), 6, "the first session");
        }
    }
}
