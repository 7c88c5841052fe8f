//! A session's state other than its queues is also transferred to the node on which it is resumed:
//! enabled features, presence in both directions, directed presence, and the state of its roster
//! and block list.

use meerkat_storage::{RosterItem, SmallTableWrite, Write};
use xmpp_core::Jid;

use crate::nodes::{Client, Servers, bare, pause};

const CARBONS: &str = "<iq type='set' id='c'><enable xmlns='urn:xmpp:carbons:2'/></iq>";
const LISTS: &str = "<iq type='get' id='l'><query xmlns='jabber:iq:roster'/></iq><iq type='get' id='b'><blocklist xmlns='urn:xmpp:blocking'/></iq>";

/// Milliseconds within which a node failure is detected and the resulting presence is sent.
const FAILURE_DETECTED: u64 = 9_000;

/// Reads all pending stanzas, as XML.
async fn received(client: &mut Client) -> Vec<String> {
    let mut all = Vec::new();
    while let Some(stanza) = client.stanza().await {
        let mut xml = Vec::new();
        stanza.write(&mut xml);
        all.push(String::from_utf8(xml).expect("text"));
    }
    all
}

fn ends(got: &[String], of: &str) -> usize {
    got.iter()
        .filter(|stanza| stanza.contains("type='unavailable'") && stanza.contains(of))
        .count()
}

async fn moved(servers: &Servers, node: usize, juliet: Client, id: &str) -> Client {
    let h = juliet.h;
    juliet.disconnect();
    pause(20).await;
    let juliet = servers
        .resume(node, "juliet", id, h)
        .await
        .expect("resumed");
    // Wait until all stanzas forwarded by the previous node have arrived.
    pause(4_000).await;
    juliet
}

/// The contact is on the session's previous node, on its new node, or on a third.
#[tokio::test(start_paused = true)]
async fn contact_gets_one_unavailable_presence_from_a_transferred_session() {
    for romeos in [0, 1, 2] {
        for dies in [false, true] {
            // Skip the case in which the contact would fail together with the session's node.
            if dies && romeos == 1 {
                continue;
            }
            let servers = Servers::new(5).await;
            servers.befriend().await;
            let (mut romeo, _) = servers.log_in(romeos, "romeo", "orchard").await;
            let (juliet, id) = servers.log_in(0, "juliet", "balcony").await;
            assert!(
                received(&mut romeo)
                    .await
                    .concat()
                    .contains("juliet@localhost/balcony")
            );
            let juliet = moved(&servers, 1, juliet, &id).await;
            assert_eq!(received(&mut romeo).await.len(), 0);
            if dies {
                servers.kill(1).await
            } else {
                juliet.send("</stream:stream>").await;
            }
            pause(FAILURE_DETECTED).await;
            let told = received(&mut romeo).await;
            assert_eq!(
                (told.len(), ends(&told, "juliet@localhost/balcony")),
                (1, 1),
                "{romeos} {dies}: {told:?}"
            );
        }
    }
}

/// A subscribed contact that also received directed presence gets only one unavailable presence.
#[tokio::test(start_paused = true)]
async fn directed_presence_to_a_contact_ends_with_one_unavailable_presence() {
    let servers = Servers::new(3).await;
    servers.befriend().await;
    let (romeo, _) = servers.log_in(1, "romeo", "orchard").await;
    let (mut juliet, _) = servers.log_in(0, "juliet", "balcony").await;
    romeo
        .send("<presence to='juliet@localhost/balcony'/>")
        .await;
    pause(50).await;
    received(&mut juliet).await;
    romeo.send("</stream:stream>").await;
    pause(FAILURE_DETECTED).await;
    let told = received(&mut juliet).await;
    assert_eq!(
        (told.len(), ends(&told, "romeo@localhost/orchard")),
        (1, 1),
        "{told:?}"
    );
}

/// Covers carbons, and pushes for the roster and the block list.
#[tokio::test(start_paused = true)]
async fn carbons_and_list_pushes_stay_enabled_after_a_transfer() {
    let servers = Servers::new(2).await;
    let (romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let (mut tablet, _) = servers.log_in(0, "juliet", "tablet").await;
    let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    juliet.send(&format!("{CARBONS}{LISTS}")).await;
    pause(50).await;
    received(&mut juliet).await;
    let mut juliet = moved(&servers, 1, juliet, &id).await;
    romeo
        .message("juliet@localhost/tablet", "to the tablet")
        .await;
    tablet.send("<iq type='set' id='r'><query xmlns='jabber:iq:roster'><item jid='nurse@localhost'/></query></iq>").await;
    tablet.send("<iq type='set' id='k'><block xmlns='urn:xmpp:blocking'><item jid='paris@localhost'/></block></iq>").await;
    pause(3_000).await;
    let told = received(&mut juliet).await;
    for what in [
        "<received xmlns='urn:xmpp:carbons:2'",
        "<item jid='nurse@localhost'",
        "<item jid='paris@localhost'",
    ] {
        assert_eq!(
            told.iter().filter(|stanza| stanza.contains(what)).count(),
            1,
            "{what}: {told:?}"
        );
    }
    assert!(
        !received(&mut tablet).await.concat().contains("nurse"),
        "the tablet never requested the lists"
    );
}

/// Covers changes that the client had not received when the snapshot was taken.
#[tokio::test(start_paused = true)]
async fn missed_list_changes_are_pushed_after_a_transfer() {
    let servers = Servers::new(2).await;
    let (juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    juliet.send(LISTS).await;
    pause(50).await;
    let mut juliet = juliet;
    received(&mut juliet).await;
    let store = servers.nodes[0].router.store();
    let owner = store
        .account(&bare("juliet"))
        .await
        .expect("a store")
        .expect("an account")
        .number;
    let nurse = Jid::parse("nurse@localhost").expect("an address");
    let item = Write::PutRosterItem {
        owner,
        item: RosterItem::new(nurse.bare()),
        limit: 10,
    };
    store.write(item).await.expect("a store");
    store
        .write(Write::SmallTable(SmallTableWrite::Block {
            owner,
            jids: vec![nurse],
            limit: 10,
        }))
        .await
        .expect("a store");
    servers.nodes[1].router.accounts().invalidate_all();
    let mut juliet = moved(&servers, 1, juliet, &id).await;
    pause(3_000).await;
    let told = received(&mut juliet).await;
    for what in [
        "<block xmlns='urn:xmpp:blocking'><item jid='nurse@localhost'",
        "<item jid='nurse@localhost' subscription",
    ] {
        assert_eq!(
            told.iter().filter(|stanza| stanza.contains(what)).count(),
            1,
            "{what}: {told:?}"
        );
    }
}

/// Covers directed presence, the stanzas held for an inactive client, and the final presence. One
/// test suffices, because each is a separate field of the snapshot.
#[tokio::test(start_paused = true)]
async fn transfer_keeps_directed_presence_and_reactivates_an_inactive_client() {
    let servers = Servers::new(2).await;
    let (mut romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    received(&mut juliet).await;
    juliet
        .send("<presence to='romeo@localhost/orchard'/><inactive xmlns='urn:xmpp:csi:0'/>")
        .await;
    romeo
        .send("<presence to='juliet@localhost/balcony'><show>away</show></presence>")
        .await;
    pause(50).await;
    assert_eq!(
        received(&mut juliet).await.len(),
        0,
        "the client is inactive"
    );
    let mut juliet = moved(&servers, 1, juliet, &id).await;
    assert!(
        received(&mut juliet)
            .await
            .concat()
            .contains("<show>away</show>")
    );
    romeo
        .send("<presence to='juliet@localhost/balcony'><show>dnd</show></presence>")
        .await;
    pause(50).await;
    assert!(
        received(&mut juliet)
            .await
            .concat()
            .contains("<show>dnd</show>"),
        "the client is active again"
    );
    received(&mut romeo).await;
    juliet.send("</stream:stream>").await;
    pause(FAILURE_DETECTED).await;
    let told = received(&mut romeo).await;
    assert_eq!(ends(&told, "juliet@localhost/balcony"), 1, "{told:?}");
}

/// The contact is on a third node, or on the session's previous node.
#[tokio::test(start_paused = true)]
async fn transferred_session_gets_unavailable_presence_when_a_contacts_node_fails() {
    for romeos in [0, 2] {
        let servers = Servers::new(5).await;
        servers.befriend().await;
        let (_romeo, _) = servers.log_in(romeos, "romeo", "orchard").await;
        let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
        assert!(
            received(&mut juliet)
                .await
                .concat()
                .contains("romeo@localhost/orchard")
        );
        let mut juliet = moved(&servers, 1, juliet, &id).await;
        assert_eq!(received(&mut juliet).await.len(), 0);
        servers.kill(romeos).await;
        pause(FAILURE_DETECTED).await;
        let told = received(&mut juliet).await;
        assert_eq!(
            (told.len(), ends(&told, "romeo@localhost/orchard")),
            (1, 1),
            "{romeos}: {told:?}"
        );
    }
}

/// The directed presence comes from a third node, from the session's previous node, or from its new
/// node.
#[tokio::test(start_paused = true)]
async fn transferred_session_gets_unavailable_presence_from_a_directed_presence_sender() {
    for romeos in [0, 1, 2] {
        for dies in [false, true] {
            if dies && romeos == 1 {
                continue;
            }
            let servers = Servers::new(5).await;
            let (romeo, _) = servers.log_in(romeos, "romeo", "orchard").await;
            let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
            received(&mut juliet).await;
            romeo
                .send("<presence to='juliet@localhost/balcony'/>")
                .await;
            pause(50).await;
            assert!(
                received(&mut juliet)
                    .await
                    .concat()
                    .contains("romeo@localhost/orchard")
            );
            let mut juliet = moved(&servers, 1, juliet, &id).await;
            if dies {
                servers.kill(romeos).await
            } else {
                romeo.send("</stream:stream>").await;
            }
            pause(FAILURE_DETECTED).await;
            let told = received(&mut juliet).await;
            assert_eq!(
                (told.len(), ends(&told, "romeo@localhost/orchard")),
                (1, 1),
                "{romeos} {dies}: {told:?}"
            );
        }
    }
}
