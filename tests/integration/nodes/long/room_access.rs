//! An occupant that loses access to a room while its node is unreachable.

use cluster::NodeId;
use xmpp_core::{BareJid, Kind, Type, ns};

use crate::nodes::{Servers, pause};

const ROOM: &str = "hall@conference.localhost";

/// Partitions Juliet's node, lets the owner send `query` and a message, and heals the network.
/// Returns whether Juliet was removed from the room, and whether she received the message.
async fn after_partition(query: &str) -> (bool, bool) {
    let servers = Servers::with(3, |config| config.modules.muc.lock_new_rooms = false).await;
    let room = BareJid::parse(ROOM).expect("a valid JID");
    let owner = servers.nodes[0].router.cluster().owner_node(&room).0 as usize - 1;
    let victim = (owner + 1) % 3;
    let (mut romeo, _) = servers.log_in(owner, "romeo", "orchard").await;
    let (mut juliet, _) = servers.log_in(victim, "juliet", "balcony").await;
    for (client, nick) in [(&mut romeo, "romeo"), (&mut juliet, "juliet")] {
        let x = format!("<x xmlns='{}'/>", ns::MUC);
        client
            .send(&format!("<presence to='{ROOM}/{nick}'>{x}</presence>"))
            .await;
        client.all().await;
    }
    let id = NodeId(victim as u32 + 1);
    for other in (1..=3).map(NodeId).filter(|other| *other != id) {
        servers.cluster.network.cut(id, other);
    }
    pause(20_000).await;
    romeo
        .send(&format!(
            "<iq type='set' id='q' to='{ROOM}'>{query}</iq>\
             <message to='{ROOM}' type='groupchat'><body>Later</body></message>"
        ))
        .await;
    romeo.all().await;
    servers.cluster.network.heal();
    pause(20_000).await;
    let (mut is_removed, mut has_message) = (false, false);
    while let Some(stanza) = juliet.stanza().await {
        let nick = stanza.from.as_ref().and_then(|from| from.resource());
        is_removed |= (stanza.kind, stanza.type_, nick)
            == (Kind::Presence, Type::Unavailable, Some("juliet"));
        has_message |= stanza.payload.has("body", ns::CLIENT);
    }
    (is_removed, has_message)
}

fn configuration(field: &str, value: &str) -> String {
    format!(
        "<query xmlns='{}'><x xmlns='{}' type='submit'>\
         <field var='muc#roomconfig_{field}'><value>{value}</value></field></x></query>",
        ns::MUC_OWNER,
        ns::DATA_FORMS
    )
}

#[tokio::test(start_paused = true)]
async fn partitioned_occupant_returns_only_if_it_may_still_enter() {
    let renaming = configuration("roomname", "Hall");
    assert_eq!(Box::pin(after_partition(&renaming)).await, (false, true));
    let ban = format!(
        "<query xmlns='{}'><item jid='juliet@localhost' affiliation='outcast'/></query>",
        ns::MUC_ADMIN
    );
    for query in [
        ban,
        configuration("membersonly", "1"),
        configuration("roomsecret", "nightingale"),
    ] {
        let outcome = Box::pin(after_partition(&query)).await;
        assert_eq!(outcome, (true, false), "{query}");
    }
}
