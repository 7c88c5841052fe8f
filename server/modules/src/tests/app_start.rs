//! The requests of a starting app that a standalone server answers from memory.

use meerkat_router::access::{Denial, Stage};
use meerkat_storage::{Rosters, StoreError};

use crate::testing::{TestServer, bare};

const ROMEO: &str = "romeo@example.com";

fn fail_reads(server: &TestServer) {
    server
        .store
        .fail_reads(StoreError::Unavailable("a test".to_owned()));
}

#[tokio::test(start_paused = true)]
async fn block_list_and_unchanged_roster_need_no_read() {
    let server = TestServer::new().await;
    server.befriend(ROMEO, "juliet@example.com").await;
    let roster = server.store.roster(server.account(ROMEO).await).await;
    let version = roster.expect("a store").version;
    let mut romeo = server.bind("romeo@example.com/phone").await;
    let block = "<block xmlns='urn:xmpp:blocking'><item jid='paris@example.com'/></block>";
    romeo.send_iq("set", None, block).await;

    fail_reads(&server);
    let list = romeo
        .send_iq("get", None, "<blocklist xmlns='urn:xmpp:blocking'/>")
        .await;
    assert!(list.contains("paris@example.com"), "{list}");
    let query = format!("<query xmlns='jabber:iq:roster' ver='{version}'/>");
    assert_eq!(romeo.send_iq("get", None, &query).await, "");
}

#[tokio::test(start_paused = true)]
async fn bind_reads_the_credentials_again_only_after_a_change() {
    let server = TestServer::new().await;
    server.account(ROMEO).await;
    let (access, romeo) = (&server.access, bare(ROMEO));
    access
        .change_password(&romeo, "the old secret", None)
        .await
        .expect("sets");
    let secrets = access.secrets_for_login(&romeo, false).await;
    let secrets = secrets.expect("a store").expect("an account").by_hash;
    let login = access.credentials(&romeo, Some(&secrets[0].salt[..])).await;
    server
        .router
        .accounts()
        .find(&romeo)
        .get()
        .await
        .expect("a store");

    fail_reads(&server);
    assert_eq!(access.denial(&romeo, &login, Stage::Login).await, Ok(None));
    server.store.heal();
    access
        .change_password(&romeo, "the new secret", None)
        .await
        .expect("sets");
    let denial = access.denial(&romeo, &login, Stage::Login).await;
    assert_eq!(denial, Ok(Some(Denial::PasswordChanged)));
}
