//! A node with a slow disk learns of a new session late. What its own users send in the meantime
//! must still reach that session (delivery: one-server).

use std::time::Duration;

use xmpp_core::Jid;

use crate::nodes::{Client, SETTLED, Servers, bare, pause};

const LAGGING: usize = 2;
const JULIET: &str = "juliet@localhost/balcony";

/// Returns Romeo, who has just logged in, and Juliet, whose node does not know that yet.
async fn scene(are_contacts: bool) -> (Servers, Client, Client) {
    let servers = Servers::new(3).await;
    if are_contacts {
        servers.befriend().await;
    }
    let (mut juliet, _) = servers.log_in(LAGGING, "juliet", "balcony").await;
    juliet.all().await;
    let disk = &servers.cluster.disks[LAGGING];
    disk.set_flush_delay(Duration::from_millis(300));
    // The node gets no further entry while it syncs this one. It would apply one at the next heartbeat.
    let leader = servers.nodes[0].router.cluster();
    let nurse = Jid::parse("nurse@localhost/kitchen").expect("a JID");
    let opened = leader.open(&nurse, leader.next_session()).await;
    opened.expect("a quorum");
    let (romeo, _) = servers.log_in(1, "romeo", "orchard").await;
    let table = servers.nodes[LAGGING].router.cluster();
    assert!(table.find(&bare("romeo")).is_empty(), "the table lags");
    (servers, romeo, juliet)
}

/// Returns those of Juliet's stanzas after which Romeo has not received the expected lines.
async fn missed(are_contacts: bool, cases: &[(&'static str, &[&str])]) -> Vec<String> {
    let mut missed = Vec::new();
    for (stanza, expected) in cases {
        let (_servers, mut romeo, juliet) = scene(are_contacts).await;
        juliet.send(stanza).await;
        pause(SETTLED).await;
        let mut got = romeo.all().await;
        got.retain(|line| !line.contains("romeo@"));
        let got: Vec<String> = got.iter().map(|it| it.replace(JULIET, "J")).collect();
        if got != *expected {
            missed.push(format!("{stanza}: {got:?}"));
        }
    }
    missed
}

#[tokio::test(start_paused = true)]
async fn a_new_session_gets_each_change_of_a_contacts_presence_once() {
    let block = "<iq type='set' id='b'><block xmlns='urn:xmpp:blocking'>\
                 <item jid='romeo@localhost'/></block></iq>";
    let hide = "<iq type='set' id='l'><query xmlns='jabber:iq:privacy'><list name='l'>\
                <item action='deny' order='1'><presence-out/></item></list></query></iq>\
                <iq type='set' id='a'><query xmlns='jabber:iq:privacy'><active name='l'/></query></iq>";
    let revoke = "<presence type='unsubscribed' to='romeo@localhost'/>";
    let gone: &[&str] = &["None J", "Unavailable J"];
    let cases: [(_, &[&str]); 6] = [
        (
            "<presence><show>away</show></presence>",
            &["None J", "None J"],
        ),
        ("<presence type='unavailable'/>", gone),
        ("</stream:stream>", gone),
        (block, gone),
        (hide, gone),
        (revoke, gone),
    ];
    assert_eq!(missed(true, &cases).await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn a_new_session_gets_the_presence_and_iqs_of_a_stranger() {
    let request = "<presence type='subscribe' to='romeo@localhost'/>";
    let ping =
        "<iq type='get' id='q' to='romeo@localhost/orchard'><ping xmlns='urn:xmpp:ping'/></iq>";
    let result = "<iq type='result' id='q' to='romeo@localhost/orchard'/>";
    let cases: [(_, &[&str]); 5] = [
        ("<presence to='romeo@localhost'/>", &["None J"]),
        ("<presence to='romeo@localhost/orchard'/>", &["None J"]),
        (request, &["Subscribe juliet@localhost"]),
        (ping, &["iq Some(\"q\")"]),
        (result, &["iq Some(\"q\")"]),
    ];
    assert_eq!(missed(false, &cases).await, [""; 0]);
}
