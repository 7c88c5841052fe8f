//! Receipts, markers and read positions may wait to share a commit, but nothing waits for them
//! (delivery: deferred-writes).

use std::time::Duration;

use meerkat_tests::client::Client;
use tokio::time::Instant;
use xmpp_core::{BareJid, Type, ns};

use super::{Servers, pause};

const ROOM: &str = "hall@conference.localhost";
const MARKER: &str = "<displayed xmlns='urn:xmpp:chat-markers:0' id='m'/>";
/// More than the simulated links take, and less than a deferral.
const PROMPT: Duration = Duration::from_millis(20);
const PING: &str = "<iq type='get' id='ping'><ping xmlns='urn:xmpp:ping'/></iq>";

struct Scene {
    servers: Servers,
    romeo: Client,
    juliet: Client,
}

impl Scene {
    /// Juliet and the room are on one node. Romeo is on the next, and both are in the room.
    async fn new() -> Scene {
        let servers = Servers::with(2, |config| config.modules.muc.lock_new_rooms = false).await;
        let room = BareJid::parse(ROOM).expect("a valid JID");
        let owner = servers.nodes[0].router.cluster().owner_node(&room).0 as usize - 1;
        let (mut juliet, _) = servers.log_in(owner, "juliet", "balcony").await;
        let (mut romeo, _) = servers.log_in(1 - owner, "romeo", "orchard").await;
        for (client, nick) in [(&mut romeo, "romeo"), (&mut juliet, "juliet")] {
            let x = format!("<x xmlns='{}'/>", ns::MUC);
            client
                .send(&format!("<presence to='{ROOM}/{nick}'>{x}</presence>"))
                .await;
            client.all().await;
        }
        Scene {
            servers,
            romeo,
            juliet,
        }
    }

    /// Gives every node enough recent writes to make sharing likely.
    async fn make_busy(&self) {
        for _ in 0..50 {
            pause(10).await;
            for node in &self.servers.nodes {
                node.router.deferred_writes().release();
            }
        }
    }
}

fn message(to: &str, id: &str, payload: &str) -> String {
    let kind = if to == ROOM { "groupchat" } else { "chat" };
    format!("<message to='{to}' type='{kind}' id='{id}'>{payload}</message>")
}

fn read_position() -> String {
    format!(
        "<iq type='set' id='position'><pubsub xmlns='{}'><publish node='{1}'>\
         <item id='juliet@localhost'><displayed xmlns='{1}'/></item></publish></pubsub></iq>",
        ns::PUBSUB,
        ns::DISPLAYED
    )
}

/// Returns the time until the client receives the stanza with this ID.
async fn time_until(client: &mut Client, id: &str) -> Duration {
    let begun = Instant::now();
    while client.stanza().await.expect(id).id.as_deref() != Some(id) {}
    begun.elapsed()
}

#[tokio::test(start_paused = true)]
async fn marker_waits_only_on_a_busy_node_and_at_most_50_ms() {
    for to in ["juliet@localhost", ROOM] {
        let mut scene = Scene::new().await;
        pause(2_000).await;
        scene.romeo.send(&message(to, "quiet", MARKER)).await;
        assert!(
            time_until(&mut scene.juliet, "quiet").await < PROMPT,
            "{to}"
        );

        scene.make_busy().await;
        let request = "<r xmlns='urn:xmpp:sm:3'/>";
        scene
            .romeo
            .send(&(message(to, "busy", MARKER) + request))
            .await;
        let delay = time_until(&mut scene.juliet, "busy").await;
        assert!(
            (PROMPT..=Duration::from_millis(50)).contains(&delay),
            "{to}: {delay:?}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn message_takes_the_waiting_markers_of_others_with_it() {
    let mut scene = Scene::new().await;
    scene.make_busy().await;
    scene.romeo.send(&message(ROOM, "marker", MARKER)).await;
    pause(5).await;
    scene
        .juliet
        .send(&message("romeo@localhost", "text", "<body>Ay me!</body>"))
        .await;
    assert!(time_until(&mut scene.juliet, "marker").await < PROMPT);
    assert!(time_until(&mut scene.romeo, "text").await < PROMPT);
}

#[tokio::test(start_paused = true)]
async fn later_request_of_the_session_does_not_wait() {
    let (direct, in_room) = (
        message("juliet@localhost", "a", MARKER),
        message(ROOM, "b", MARKER),
    );
    let deferred = [&direct, &in_room, &read_position()];
    let mut scene = Scene::new().await;
    for (first, second) in deferred
        .iter()
        .flat_map(|first| deferred.map(|second| (first, second)))
    {
        scene.make_busy().await;
        scene.romeo.send(&format!("{first}{second}{PING}")).await;
        let delay = time_until(&mut scene.romeo, "ping").await;
        assert!(delay < PROMPT, "{delay:?} after {first}{second}");
    }
}

#[tokio::test(start_paused = true)]
async fn message_does_not_wait_behind_a_full_queue_of_markers() {
    for to in ["romeo@localhost", ROOM] {
        let mut scene = Scene::new().await;
        scene.make_busy().await;
        let markers = (0..70).map(|number| message(to, &number.to_string(), MARKER));
        let text = message("juliet@localhost", "text", "<body>Ay me!</body>");
        let burst = String::from_iter(markers) + &text;
        scene.juliet.send(&burst).await;
        let delay = time_until(&mut scene.juliet, "text").await;
        assert!(delay < PROMPT, "{to}: {delay:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn last_activity_includes_a_logout_that_waits() {
    let servers = Servers::new(1).await;
    servers.befriend().await;
    let (mut juliet, _) = servers.log_in(0, "juliet", "balcony").await;
    let (romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    juliet.all().await;
    let mut scene = Scene {
        servers,
        romeo,
        juliet,
    };
    scene.make_busy().await;
    scene.romeo.send("</stream:stream>").await;
    pause(2).await;
    let query = "<iq type='get' id='q' to='romeo@localhost'><query xmlns='jabber:iq:last'/></iq>";
    scene.juliet.send(query).await;
    let presence = scene.juliet.stanza().await.expect("presence");
    assert_eq!(presence.type_, Type::Unavailable);
    let answer = scene.juliet.stanza().await.expect("an answer");
    assert_eq!(answer.type_, Type::Result);
}

#[tokio::test(start_paused = true)]
async fn bot_that_awaits_each_receipt_waits_at_most_once() {
    let mut scene = Scene::new().await;
    scene.make_busy().await;
    let receipt = "<received xmlns='urn:xmpp:receipts' id='question'/>";
    for round in 0..50 {
        scene
            .romeo
            .send(&message("juliet@localhost", "question", "<body>?</body>"))
            .await;
        time_until(&mut scene.juliet, "question").await;
        scene
            .juliet
            .send(&message("romeo@localhost", "receipt", receipt))
            .await;
        let delay = time_until(&mut scene.romeo, "receipt").await;
        assert!(round == 0 || delay < PROMPT, "{delay:?} in round {round}");
    }
}
