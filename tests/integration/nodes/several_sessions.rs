//! Every session of an account gets the messages that a broken link has held back, although another
//! has acknowledged them (delivery: served-or-closed).

use std::ops::Range;

use cluster::NodeId;
use meerkat_storage::StoreError;
use meerkat_tests::client::Client;

use super::{SETTLED, Servers, assert_all, bare, bodies, pause, send, sessions};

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

/// Logs in Juliet's phone and Romeo on the second node, and her desktop client on the third.
async fn phone_desk_and_romeo(servers: &Servers) -> [Client; 3] {
    let (phone, _) = servers.log_in(1, "juliet", "phone").await;
    let (desk, _) = servers.log_in(2, "juliet", "desk").await;
    let (romeo, _) = servers.log_in(1, "romeo", "orchard").await;
    [phone, desk, romeo]
}

/// Sends messages, which the phone acknowledges.
async fn send_to_phone(romeo: &Client, phone: &mut Client, numbers: Range<usize>) {
    for start in numbers.clone().step_by(500) {
        send(romeo, start..numbers.end.min(start + 500)).await;
        phone.all().await;
    }
}

/// There are more messages than a mailbox holds, and than a session remembers.
#[tokio::test(start_paused = true)]
async fn many_missed_messages_arrive_once_and_in_order() {
    let servers = Servers::with(3, |config| config.limits.mailbox_stanzas = 1_024).await;
    let [mut phone, mut desk, romeo] = phone_desk_and_romeo(&servers).await;
    let network = &servers.cluster.network;
    network.partition(&[NodeId(2)], &[NodeId(1), NodeId(3)]);
    send_to_phone(&romeo, &mut phone, 0..1_500).await;
    pause(SETTLED).await;
    let mut got = desk.all().await;
    network.heal();
    pause(SETTLED).await;
    got.extend(desk.all().await);
    assert_all(&bodies(got), 1_500, "the second session");
}

#[tokio::test(start_paused = true)]
async fn session_ends_if_it_cannot_tell_what_it_has_missed() {
    let servers = Servers::new(3).await;
    let [mut phone, mut desk, romeo] = phone_desk_and_romeo(&servers).await;
    pause(2 * SETTLED).await;
    let (other_romeo, _) = servers.log_in(2, "romeo", "garden").await;
    let network = &servers.cluster.network;
    network.partition(&[NodeId(2)], &[NodeId(1), NodeId(3)]);
    send_to_phone(&romeo, &mut phone, 0..1).await;
    send_to_phone(&other_romeo, &mut desk, 1..1_101).await;
    assert_eq!(sessions(&servers, &[2]), 1);
    pause(SETTLED).await;
    assert_eq!(sessions(&servers, &[2]), 0);
}

#[tokio::test(start_paused = true)]
async fn second_session_gets_the_messages_that_a_full_link_refused() {
    let servers = Servers::new(3).await;
    let [mut phone, mut desk, romeo] = phone_desk_and_romeo(&servers).await;
    let network = &servers.cluster.network;
    network.fill(NodeId(2), NodeId(3), true);
    send_to_phone(&romeo, &mut phone, 0..3).await;
    network.fill(NodeId(2), NodeId(3), false);
    pause(500).await;
    assert_all(&bodies(desk.all().await), 3, "the second session");
}

#[tokio::test(start_paused = true)]
async fn second_session_gets_its_messages_when_its_own_node_returns() {
    let servers = Servers::new(3).await;
    let [mut phone, mut desk, romeo] = phone_desk_and_romeo(&servers).await;
    let network = &servers.cluster.network;
    network.partition(&[NodeId(3)], &[NodeId(1), NodeId(2)]);
    pause(SETTLED).await;
    assert!(servers.is_down(2));
    send_to_phone(&romeo, &mut phone, 0..3).await;
    pause(30_000).await;
    network.heal();
    pause(SETTLED).await;
    assert_all(&bodies(desk.all().await), 3, "the second session");
}

#[tokio::test(start_paused = true)]
async fn missed_messages_arrive_after_an_outage_of_the_database() {
    let servers = Servers::new(3).await;
    let [mut phone, mut desk, romeo] = phone_desk_and_romeo(&servers).await;
    let network = &servers.cluster.network;
    network.partition(&[NodeId(2)], &[NodeId(1), NodeId(3)]);
    send_to_phone(&romeo, &mut phone, 0..3).await;
    pause(1_000).await;
    let error = StoreError::Unavailable("the database is unreachable".to_owned());
    servers.store.fail_reads(error);
    pause(20_000).await;
    servers.store.heal();
    pause(3_000).await;
    assert_all(&bodies(desk.all().await), 3, "the second session");
}

#[tokio::test(start_paused = true)]
async fn return_of_a_node_neither_closes_nor_repeats_for_a_session_that_was_busy() {
    let servers = Servers::new(3).await;
    let [mut phone, mut desk, romeo] = phone_desk_and_romeo(&servers).await;
    send_to_phone(&romeo, &mut phone, 0..1_100).await;
    let mut got = desk.all().await;
    let network = &servers.cluster.network;
    network.partition(&[NodeId(3)], &[NodeId(1), NodeId(2)]);
    pause(20_000).await;
    send_to_phone(&romeo, &mut phone, 1_100..1_103).await;
    // The returning node never sees the two sessions together.
    phone.send("</stream:stream>").await;
    pause(20_000).await;
    network.heal();
    pause(SETTLED).await;
    got.extend(desk.all().await);
    assert_all(&bodies(got), 1_103, "the second session");
    assert_eq!(sessions(&servers, &[2]), 1);
}

#[tokio::test(start_paused = true)]
async fn failure_delivers_nothing_from_before_a_session_became_willing() {
    let servers = Servers::new(3).await;
    let [mut phone, mut desk, romeo] = phone_desk_and_romeo(&servers).await;
    desk.send("<presence><priority>-1</priority></presence>")
        .await;
    pause(100).await;
    send_to_phone(&romeo, &mut phone, 0..3).await;
    desk.send("<presence/>").await;
    pause(100).await;
    servers.kill(0).await;
    pause(2 * SETTLED).await;
    assert_eq!(bodies(desk.all().await), [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn session_that_leaves_a_node_out_of_service_gets_its_messages_in_order() {
    let servers = Servers::new(3).await;
    let (mut phone, _) = servers.log_in(1, "juliet", "phone").await;
    let (desk, id) = servers.log_in(2, "juliet", "desk").await;
    let (romeo, _) = servers.log_in(1, "romeo", "orchard").await;
    servers.cluster.network.cut(NodeId(2), NodeId(3));
    send_to_phone(&romeo, &mut phone, 0..3).await;
    servers.nodes[2].router.set_out_of_service(true);
    desk.disconnect();
    let mut desk = servers.resume(0, "juliet", &id, 0).await.expect("resumed");
    send_to_phone(&romeo, &mut phone, 3..6).await;
    pause(4_000).await;
    assert_all(&bodies(desk.all().await), 6, "the second session");
}

#[tokio::test(start_paused = true)]
async fn second_session_gets_a_message_that_arrives_while_its_backlog_is_suspended() {
    let servers = Servers::new(3).await;
    let [mut phone, mut desk, romeo] = phone_desk_and_romeo(&servers).await;
    let error = StoreError::Unavailable("the database is unreachable".to_owned());
    servers.store.fail_reads(error);
    let router = &servers.nodes[2].router;
    router.deliver_backlog(&router.local_sessions_of(&bare("juliet"))[0]);
    pause(100).await;
    servers.store.heal();
    send_to_phone(&romeo, &mut phone, 0..1).await;
    pause(2_000).await;
    assert_all(&bodies(desk.all().await), 1, "the second session");
}
