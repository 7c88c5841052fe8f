//! Open sessions across a failover that loses commits (delivery: unique-identifiers).

use meerkat_tests::client::Client;
use meerkat_tests::services::postgres::ReplicatedPair;
use xmpp_core::xml::Frame;

use crate::outages::live::{Live, next_with};
use crate::outages::pair::login;

async fn request(client: &mut Client, type_: &str, payload: &str) -> String {
    client
        .send(&format!("<iq type='{type_}' id='request'>{payload}</iq>"))
        .await;
    let result = next_with(client, "id='request'").await;
    assert!(result.contains("type='result'"), "{result}");
    result
}

async fn pubsub(client: &mut Client, action: &str) {
    let pubsub = format!("<pubsub xmlns='http://jabber.org/protocol/pubsub'>{action}</pubsub>");
    client
        .send(&format!(
            "<iq type='set' to='pubsub.localhost' id='request'>{pubsub}</iq>"
        ))
        .await;
    let result = next_with(client, "id='request'").await;
    assert!(result.contains("type='result'"), "{result}");
}

async fn publish(publisher: &mut Client, subscriber: &mut Client, text: &str) {
    let item = format!("<item id='current'><text xmlns='urn:example'>{text}</text></item>");
    pubsub(publisher, &format!("<publish node='news'>{item}</publish>")).await;
    next_with(subscriber, text).await;
}

async fn add_contact(client: &mut Client, name: &str) {
    request(
        client,
        "set",
        &format!("<query xmlns='jabber:iq:roster'><item jid='{name}@localhost'/></query>"),
    )
    .await;
}

async fn roster(client: &mut Client, version: &str) -> String {
    request(
        client,
        "get",
        &format!("<query xmlns='jabber:iq:roster' ver='{version}'/>"),
    )
    .await
}

async fn until_closed(client: &mut Client) {
    let closed = tokio::time::timeout(
        crate::outages::pair::TIMEOUT,
        client.until(|frame| matches!(frame, Frame::Close)),
    );
    assert!(closed.await.is_ok(), "the session stays open");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sessions_of_lost_accounts_end_and_no_event_or_roster_change_is_missed() {
    let databases = ReplicatedPair::start().await;
    let live = Live::start(&databases.url()).await;
    for name in ["publisher", "subscriber", "romeo"] {
        live.account(name).await;
    }
    let mut publisher = login(live.address, "publisher").await;
    let mut subscriber = login(live.address, "subscriber").await;
    pubsub(&mut publisher, "<create node='news'/>").await;
    pubsub(
        &mut subscriber,
        "<subscribe node='news' jid='subscriber@localhost/r'/>",
    )
    .await;
    subscriber.send("<presence/>").await;

    databases.stop_replication().await;
    let lost_number = live.account("lost").await;
    let mut lost = login(live.address, "lost").await;
    let mut romeo = login(live.address, "romeo").await;
    add_contact(&mut romeo, "rosaline").await;
    let lost_roster = roster(&mut romeo, "").await;
    let lost_version = lost_roster
        .split("ver='")
        .nth(1)
        .and_then(|rest| rest.split('\'').next());
    for number in 0..5 {
        publish(
            &mut publisher,
            &mut subscriber,
            &format!("lost event {number}"),
        )
        .await;
    }
    databases.fail_over();

    until_closed(&mut lost).await;
    assert!(live.account("newcomer").await > lost_number);
    for number in 0..7 {
        publish(
            &mut publisher,
            &mut subscriber,
            &format!("new event {number}"),
        )
        .await;
    }
    // No roster push can tell its client that the roster has changed.
    until_closed(&mut romeo).await;
    let mut romeo = login(live.address, "romeo").await;
    add_contact(&mut romeo, "juliet").await;
    let roster = roster(&mut romeo, lost_version.expect("a version")).await;
    assert!(
        roster.contains("juliet") && !roster.contains("rosaline"),
        "{roster}"
    );
}
