//! A full disk is a temporary failure of the server, not a limit of the account.

use meerkat_storage::StoreError;

use crate::testing::{TestServer, text};

#[tokio::test(start_paused = true)]
async fn full_disk_is_a_temporary_error_that_does_not_describe_the_disk() {
    let server = TestServer::new().await;
    server.account("juliet@example.com").await;
    let mut juliet = server.bind("juliet@example.com/balcony").await;
    let full = StoreError::no_space("no space is left for /data/meerkat.db".to_owned());
    server.store.fail_writes(full);
    for request in [
        "<vCard xmlns='vcard-temp'><FN>Juliet</FN></vCard>",
        "<query xmlns='jabber:iq:private'><notes xmlns='urn:example:notes'>1</notes></query>",
        "<query xmlns='jabber:iq:roster'><item jid='romeo@example.com'/></query>",
        "<block xmlns='urn:xmpp:blocking'><item jid='tybalt@example.com'/></block>",
    ] {
        juliet
            .send(&format!("<iq type='set' id='1'>{request}</iq>"))
            .await;
        let responses = juliet.stanzas().await;
        let response = text(&responses[0]);
        assert!(response.contains("type='wait'"), "{response}");
        assert!(!response.contains("meerkat.db"), "{response}");
    }
}
