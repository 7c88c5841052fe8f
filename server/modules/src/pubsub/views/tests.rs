use meerkat_storage::{Items, Store, StoreError, Users, Write};
use xmpp_core::{BareJid, ns};

use super::{avatar, bookmarks};
use crate::testing::TestServer;

#[tokio::test(start_paused = true)]
async fn bookmarks_and_photos_of_earlier_releases_are_converted_once() {
    let server = TestServer::new().await;
    server.account("juliet@example.com").await;
    let account = server
        .store
        .account(&BareJid::parse("juliet@example.com").expect("valid JID"))
        .await;
    let owner = account
        .expect("the store is available")
        .expect("the account exists")
        .number;
    let mut juliet = server.bind("juliet@example.com/balcony").await;
    for ((collection, key), old, node, moved, rest) in [
        (
            bookmarks::LEGACY_BOOKMARKS,
            "<storage xmlns='storage:bookmarks'><conference jid='a@b'/><url url='c'/></storage>",
            ns::BOOKMARKS,
            "a@b",
            "<url",
        ),
        (
            avatar::LEGACY_LOCATION,
            "<vCard xmlns='vcard-temp'><FN>J</FN><PHOTO><BINVAL>YWJj</BINVAL></PHOTO></vCard>",
            ns::AVATAR_DATA,
            "YWJj",
            "<FN>",
        ),
    ] {
        // The first case is the value kept during an upgrade, after a client has removed the item
        // from its node.
        for (end, is_converted) in [("\n", false), ("", true)] {
            let write = Write::SetItem {
                owner,
                collection: collection.into(),
                key: key.into(),
                value: format!("{old}{end}").into(),
                limit_bytes: 999,
            };
            server.store.write(write).await.expect("the write succeeds");
            let items = juliet
                .send_iq(
                    "get",
                    None,
                    &format!(
                        "<pubsub xmlns='{}'><items node='{node}'/></pubsub>",
                        ns::PUBSUB
                    ),
                )
                .await;
            assert_eq!(items.contains(moved), is_converted, "{items}");
        }
        let left = format!("{:?}", server.store.item(owner, collection, key).await);
        assert!(left.contains(rest) && !left.contains(moved), "{left}");
    }
}

#[tokio::test(start_paused = true)]
async fn avatar_hash_stays_cached_after_a_read_position() {
    let server = TestServer::new().await;
    let mut juliet = server.bind("juliet@example.com/balcony").await;
    for (node, payload) in [
        (ns::DISPLAYED, "displayed"),
        (ns::AVATAR_METADATA, "metadata"),
        (ns::DISPLAYED, "displayed"),
    ] {
        let publish = format!(
            "<pubsub xmlns='{}'><publish node='{node}'><item id='romeo@example.com'>\
             <{payload} xmlns='{node}'><info id='c0ffee'/></{payload}></item></publish></pubsub>",
            ns::PUBSUB
        );
        let reply = juliet.send_iq("set", None, &publish).await;
        assert!(reply.contains("<publish"), "{reply}");
    }
    server
        .store
        .fail_reads(StoreError::Unavailable("a test".to_owned()));
    juliet.send("<presence/>").await;
    let presence = juliet.received().await.concat();
    assert!(presence.contains("c0ffee"), "{presence}");
}
