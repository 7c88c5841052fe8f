//! All that a session has beside its queues is transferred to the node where its client resumes it: what it asked for,
//! whom it sees and who sees it, who directed presence to it, what it knows of its lists.

use meerkat_storage::{RosterItem, Write};
use xmpp_core::Jid;

use super::{Client, Servers, bare, pause};

const CARBONS: &str = "<iq type='set' id='c'><enable xmlns='urn:xmpp:carbons:2'/></iq>";
const LISTS: &str = "<iq type='get' id='l'><query xmlns='jabber:iq:roster'/></iq><iq type='get' id='b'><blocklist xmlns='urn:xmpp:blocking'/></iq>";

/// So long that a node that died has been missed, and what that means is told.
const MISSED: u64 = 9_000;

/// Everything that comes, as it is.
async fn got(client: &mut Client) -> Vec<String> {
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
    juliet.socket.close();
    pause(20).await;
    let juliet = servers
        .resume(node, "juliet", id, h)
        .await
        .expect("resumed");
    // By then everything that its last node forwards has come.
    pause(4_000).await;
    juliet
}

/// Contacts that it sees on a third node, and on the one that it left.
#[tokio::test(start_paused = true)]
async fn whom_it_saw_before_it_moved_it_sees_go_when_their_node_dies() {
    for romeos in [0, 2] {
        let servers = Servers::new(5).await;
        servers.befriend().await;
        let (_romeo, _) = servers.log_in(romeos, "romeo", "orchard").await;
        let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
        assert!(
            got(&mut juliet)
                .await
                .concat()
                .contains("romeo@localhost/orchard")
        );
        let mut juliet = moved(&servers, 1, juliet, &id).await;
        assert_eq!(got(&mut juliet).await.len(), 0);
        servers.kill(romeos).await;
        pause(MISSED).await;
        let told = got(&mut juliet).await;
        assert_eq!(
            (told.len(), ends(&told, "romeo@localhost/orchard")),
            (1, 1),
            "{romeos}: {told:?}"
        );
    }
}

/// On the node that it left, on the one that it came to, on a third.
#[tokio::test(start_paused = true)]
async fn who_saw_it_before_it_moved_sees_it_go_once() {
    for romeos in [0, 1, 2] {
        for dies in [false, true] {
            // The record of who sees it does not die with its node.
            if dies && romeos == 1 {
                continue;
            }
            let servers = Servers::new(5).await;
            servers.befriend().await;
            let (mut romeo, _) = servers.log_in(romeos, "romeo", "orchard").await;
            let (juliet, id) = servers.log_in(0, "juliet", "balcony").await;
            assert!(
                got(&mut romeo)
                    .await
                    .concat()
                    .contains("juliet@localhost/balcony")
            );
            let juliet = moved(&servers, 1, juliet, &id).await;
            assert_eq!(got(&mut romeo).await.len(), 0);
            match dies {
                true => servers.kill(1).await,
                false => juliet.say("</stream:stream>").await,
            }
            pause(MISSED).await;
            let told = got(&mut romeo).await;
            assert_eq!(
                (told.len(), ends(&told, "juliet@localhost/balcony")),
                (1, 1),
                "{romeos} {dies}: {told:?}"
            );
        }
    }
}

/// Presence was directed to it from a third node, from the one that it left and from the one that it goes to.
#[tokio::test(start_paused = true)]
async fn who_directed_presence_to_it_is_seen_to_go_where_it_goes_on() {
    for romeos in [0, 1, 2] {
        for dies in [false, true] {
            if dies && romeos == 1 {
                continue;
            }
            let servers = Servers::new(5).await;
            let (romeo, _) = servers.log_in(romeos, "romeo", "orchard").await;
            let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
            got(&mut juliet).await;
            romeo.say("<presence to='juliet@localhost/balcony'/>").await;
            pause(50).await;
            assert!(
                got(&mut juliet)
                    .await
                    .concat()
                    .contains("romeo@localhost/orchard")
            );
            let mut juliet = moved(&servers, 1, juliet, &id).await;
            match dies {
                true => servers.kill(romeos).await,
                false => romeo.say("</stream:stream>").await,
            }
            pause(MISSED).await;
            let told = got(&mut juliet).await;
            assert_eq!(
                (told.len(), ends(&told, "romeo@localhost/orchard")),
                (1, 1),
                "{romeos} {dies}: {told:?}"
            );
        }
    }
}

/// A contact that sees it anyway, and was directed presence besides, sees one end.
#[tokio::test(start_paused = true)]
async fn presence_that_was_directed_to_a_contact_ends_once() {
    let servers = Servers::new(3).await;
    servers.befriend().await;
    let (romeo, _) = servers.log_in(1, "romeo", "orchard").await;
    let (mut juliet, _) = servers.log_in(0, "juliet", "balcony").await;
    romeo.say("<presence to='juliet@localhost/balcony'/>").await;
    pause(50).await;
    got(&mut juliet).await;
    romeo.say("</stream:stream>").await;
    pause(MISSED).await;
    let told = got(&mut juliet).await;
    assert_eq!(
        (told.len(), ends(&told, "romeo@localhost/orchard")),
        (1, 1),
        "{told:?}"
    );
}

/// Carbons, and the interest in its lists.
#[tokio::test(start_paused = true)]
async fn what_it_asked_for_it_is_given_where_it_goes_on() {
    let servers = Servers::new(2).await;
    let (romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let (mut tablet, _) = servers.log_in(0, "juliet", "tablet").await;
    let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    juliet.say(&format!("{CARBONS}{LISTS}")).await;
    pause(50).await;
    got(&mut juliet).await;
    let mut juliet = moved(&servers, 1, juliet, &id).await;
    romeo
        .message("juliet@localhost/tablet", "to the tablet")
        .await;
    tablet.say("<iq type='set' id='r'><query xmlns='jabber:iq:roster'><item jid='nurse@localhost'/></query></iq>").await;
    tablet.say("<iq type='set' id='k'><block xmlns='urn:xmpp:blocking'><item jid='paris@localhost'/></block></iq>").await;
    pause(3_000).await;
    let told = got(&mut juliet).await;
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
        !got(&mut tablet).await.concat().contains("nurse"),
        "it never asked"
    );
}

/// Changes that its client did not know when the snapshot was taken.
#[tokio::test(start_paused = true)]
async fn what_its_client_had_not_been_told_of_it_is_told_where_it_goes_on() {
    let servers = Servers::new(2).await;
    let (juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    juliet.say(LISTS).await;
    pause(50).await;
    let mut juliet = juliet;
    got(&mut juliet).await;
    let store = &servers.nodes[0].router.store;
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
        .write(Write::Block {
            owner,
            jids: vec![nurse],
            limit: 10,
        })
        .await
        .expect("a store");
    servers.nodes[1].router.accounts.forget_all();
    let mut juliet = moved(&servers, 1, juliet, &id).await;
    pause(3_000).await;
    let told = got(&mut juliet).await;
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

/// Directed presence, an inactive client's held stanzas, and its last words: in one go, since each is a field of its
/// own.
#[tokio::test(start_paused = true)]
async fn whom_it_directed_presence_to_sees_it_go_and_an_inactive_client_is_active_again() {
    let servers = Servers::new(2).await;
    let (mut romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    got(&mut juliet).await;
    juliet
        .say("<presence to='romeo@localhost/orchard'/><inactive xmlns='urn:xmpp:csi:0'/>")
        .await;
    romeo
        .say("<presence to='juliet@localhost/balcony'><show>away</show></presence>")
        .await;
    pause(50).await;
    assert_eq!(got(&mut juliet).await.len(), 0, "nobody looks at it");
    let mut juliet = moved(&servers, 1, juliet, &id).await;
    assert!(
        got(&mut juliet)
            .await
            .concat()
            .contains("<show>away</show>")
    );
    romeo
        .say("<presence to='juliet@localhost/balcony'><show>dnd</show></presence>")
        .await;
    pause(50).await;
    assert!(
        got(&mut juliet).await.concat().contains("<show>dnd</show>"),
        "it is active again"
    );
    got(&mut romeo).await;
    juliet.say("</stream:stream>").await;
    pause(MISSED).await;
    let told = got(&mut romeo).await;
    assert_eq!(ends(&told, "juliet@localhost/balcony"), 1, "{told:?}");
}
