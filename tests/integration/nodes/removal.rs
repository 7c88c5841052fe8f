//! A removed message stays out of a hibernating session's queues after its node has forgotten the
//! removal (delivery: removed-stays-removed).

use meerkat_router::removal::Removal;
use meerkat_storage::MessageId;
use xmpp_core::{Element, Stanza, Type, ns};

use super::{Servers, bare, pause};

#[tokio::test(start_paused = true)]
async fn removal_outlasts_any_number_of_later_ones() {
    let servers = Servers::new(2).await;
    let (romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let (mut juliet, id) = servers.log_in(1, "juliet", "balcony").await;
    juliet.all().await;
    let message = |id: &str, child: &str| {
        format!("<message to='juliet@localhost' type='chat' id='{id}'>{child}</message>")
    };
    let retraction = |id: &str| format!("<retract xmlns='{}' id='{id}'/>", ns::RETRACTION);
    romeo.send(&message("m1", "<body>numbered</body>")).await;
    pause(50).await;
    juliet.disconnect();
    pause(50).await;
    romeo.send(&message("m2", "<body>queued</body>")).await;
    romeo.send(&message("m3", "<body>kept</body>")).await;
    romeo.send(&message("r1", &retraction("m1"))).await;
    romeo.send(&message("r2", &retraction("m2"))).await;
    pause(500).await;

    let retracted = Element::new("retracted", ns::RETRACTION);
    for node in &servers.nodes {
        let router = &node.router;
        let mut others = Removal::new(bare("tybalt"), &retracted, router);
        (0..40_000).for_each(|id| others.add_version(MessageId(id), &Stanza::message(Type::Chat)));
        for _ in 0..2 {
            router.record_removal(&others);
            pause(50).await;
        }
        assert!(!router.removals().has_any_from("romeo@localhost", 0));
    }
    let resumed = servers.resume(0, "juliet", &id, juliet.h).await;
    let mut juliet = resumed.expect("resumed");
    assert_eq!(juliet.all().await, ["", "", "kept", "", ""]);
}
