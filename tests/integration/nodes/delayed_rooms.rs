//! A link between a room's owner and another node is cut briefly, while a client resumes there.
//! What the link delays must not remove the client from the room (delivery: room-survives).

use cluster::NodeId;
use xmpp_core::{BareJid, ns};

use super::{Client, SETTLED, Servers, pause};

const HOME: usize = 0;
const OWNER: usize = 1;
const FAR: usize = 2;

/// Returns a room on `OWNER` with Romeo on `FAR`, and Juliet on `HOME` with her resumption ID.
async fn scene() -> (Servers, String, Client, (Client, String)) {
    let servers = Servers::with(3, |config| config.modules.muc.lock_new_rooms = false).await;
    let cluster = servers.nodes[HOME].router.cluster();
    let is_on_owner = |room: &String| {
        cluster.owner_node(&BareJid::parse(room).expect("a JID")) == NodeId(OWNER as u32 + 1)
    };
    let mut rooms = (0..100).map(|number| format!("room{number}@conference.localhost"));
    let room = rooms.find(is_on_owner).expect("a room");
    let (mut romeo, _) = servers.log_in(FAR, "romeo", "orchard").await;
    join(&mut romeo, &room, "romeo").await;
    let mut juliet = servers.log_in(HOME, "juliet", "balcony").await;
    join(&mut juliet.0, &room, "juliet").await;
    let [owner, far] = [OWNER, FAR].map(|node| NodeId(node as u32 + 1));
    servers.cluster.network.cut(owner, far);
    (servers, room, romeo, juliet)
}

async fn join(client: &mut Client, room: &str, nick: &str) {
    let join = format!(
        "<presence to='{room}/{nick}'><x xmlns='{}'/></presence>",
        ns::MUC
    );
    client.send(&join).await;
    client.all().await;
}

async fn assert_stays(servers: &Servers, room: &str, romeo: &Client, juliet: &mut Client) {
    servers.cluster.network.heal();
    pause(SETTLED).await;
    let post = format!("<message to='{room}' type='groupchat'><body>hello</body></message>");
    romeo.send(&post).await;
    let got = juliet.all().await;
    let has_left = got.contains(&format!("Unavailable {room}/juliet"));
    assert!(!has_left && got.contains(&"hello".to_owned()), "{got:?}");
}

#[tokio::test(start_paused = true)]
async fn late_resumption_does_not_displace_the_next_session() {
    let (servers, room, romeo, (old, id)) = scene().await;
    let resumed = servers.resume(FAR, "juliet", &id, old.h).await;
    resumed.expect("resumed").send("</stream:stream>").await;
    pause(50).await;
    let (mut juliet, _) = servers.log_in(HOME, "juliet", "balcony").await;
    join(&mut juliet, &room, "juliet").await;
    assert_stays(&servers, &room, &romeo, &mut juliet).await;
}

#[tokio::test(start_paused = true)]
async fn earlier_leave_does_not_remove_a_resumed_session() {
    let (servers, room, romeo, (mut old, id)) = scene().await;
    let leave = format!("<presence to='{room}/juliet' type='unavailable'/>");
    old.send(&leave).await;
    join(&mut old, &room, "juliet").await;
    let resumed = servers.resume(FAR, "juliet", &id, old.h).await;
    assert_stays(&servers, &room, &romeo, &mut resumed.expect("resumed")).await;
}
