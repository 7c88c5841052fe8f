//! A room whose commit waits for a synchronous standby (delivery: unanswered-commit,
//! room-survives).

use std::time::Duration;

use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_tests::services::postgres::ReplicatedPair;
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
