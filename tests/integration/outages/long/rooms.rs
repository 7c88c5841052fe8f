//! A room whose commit waits for a synchronous standby, or is lost in a failover
//! (delivery: unanswered-commit, room-survives).

use std::time::Duration;

use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_tests::client::Client;
use meerkat_tests::services::postgres::ReplicatedPair;
use meerkat_tests::wait::TIMEOUT;
use meerkat_tests::wait_until;
use tokio::time::Instant;
use xmpp_core::BareJid;

use crate::outages::live::{Live, next_with};
use crate::outages::pair::login;

const ROOM: &str = "verona@conference.localhost";
/// Longer than the timeout after which a room rejects a request that it has not sent yet.
const STALL: Duration = Duration::from_secs(11);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_message_that_is_committed_late_is_not_refused() {
    let databases = ReplicatedPair::start().await;
    databases.make_synchronous().await;
    let live = Live::start(&databases.url()).await;
    let mut romeo = create_room(&live).await;

    databases.standby.signal("STOP");
    romeo
        .send(&format!(
            "<message to='{ROOM}' type='groupchat' id='late'><body>Hello</body></message>"
        ))
        .await;
    let early = tokio::time::timeout(STALL, next_with(&mut romeo, "id='late'")).await;
    databases.standby.signal("CONT");
    assert!(
        early.is_err(),
        "answered before it was replicated: {early:?}"
    );

    assert!(
        next_with(&mut romeo, "id='late'")
            .await
            .contains("type='groupchat'")
    );
    let room = live
        .store()
        .account(&BareJid::parse(ROOM).expect("an address"))
        .await
        .expect("reads");
    let archived = live
        .store()
        .archived(
            room.expect("a room").number,
            &ArchiveFilter::default(),
            PageEnd::Oldest,
            10,
        )
        .await;
    assert_eq!(archived.expect("reads").len(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_cached_page_forgets_a_message_that_a_failover_has_lost() {
    let databases = ReplicatedPair::start().await;
    let live = Live::start(&databases.url()).await;
    let mut romeo = create_room(&live).await;
    post(&mut romeo, "replicated").await;
    databases.stop_replication().await;
    post(&mut romeo, "unreplicated").await;
    wait_until!(
        TIMEOUT,
        live.node.router.is_exact_since(Instant::now()),
        "the node caches no pages"
    );
    assert!(newest_page(&mut romeo).await.contains(">unreplicated<"));

    databases.fail_over();
    let is_rolled_back =
        |page: String| page.contains(">replicated<") && !page.contains(">unreplicated<");
    wait_until!(
        TIMEOUT,
        is_rolled_back(newest_page(&mut romeo).await),
        "{}",
        newest_page(&mut romeo).await
    );
}

async fn create_room(live: &Live) -> Client {
    live.account("romeo").await;
    let mut romeo = login(live.address, "romeo").await;
    let form = "<query xmlns='http://jabber.org/protocol/muc#owner'><x xmlns='jabber:x:data' type='submit'/></query>";
    romeo
        .send(&format!(
            "<presence to='{ROOM}/romeo'><x xmlns='http://jabber.org/protocol/muc'/></presence>"
        ))
        .await;
    romeo
        .send(&format!(
            "<iq type='set' to='{ROOM}' id='unlock'>{form}</iq>"
        ))
        .await;
    next_with(&mut romeo, "id='unlock'").await;
    romeo
}

async fn post(client: &mut Client, body: &str) {
    let message = format!("<message to='{ROOM}' type='groupchat'><body>{body}</body></message>");
    client.send(&message).await;
    next_with(client, body).await;
}

/// Returns all stanzas up to the query's response.
async fn newest_page(client: &mut Client) -> String {
    let last = "<set xmlns='http://jabber.org/protocol/rsm'><before/></set>";
    let query = format!("<query xmlns='urn:xmpp:mam:2'>{last}</query>");
    let request = format!("<iq type='set' to='{ROOM}' id='page'>{query}</iq>");
    client.send(&request).await;
    let mut page = String::new();
    while !page.contains("id='page'") {
        page += &next_with(client, "<").await;
    }
    page
}
