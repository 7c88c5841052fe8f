//! Two servers that share a database and Redis, without faults.

use meerkat_config::Limit;
use meerkat_tests::services::redis::{Kind, RedisServer};
use xmpp_core::BareJid;

use crate::redis::fixture::{Fixture, PASSWORD};

const BLOCKING: &str = "urn:xmpp:blocking";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn block_list_change_applies_on_the_other_node_immediately() {
    let redis = RedisServer::shared();
    let fixture = Fixture::new(&redis, |_| {}).await;
    fixture.create("romeo").await;
    fixture.create("juliet").await;
    fixture.is_shared().await;
    let mut romeo = fixture.log_in(1, "romeo", "x").await;
    let mut juliet = [
        fixture.log_in(0, "juliet", "a").await,
        fixture.log_in(1, "juliet", "b").await,
    ];
    for round in 0..30 {
        let item = format!("<block xmlns='{BLOCKING}'><item jid='romeo@localhost'/></block>");
        juliet[0].request("set", &item).await.expect("a result");
        romeo.must_send(&message(&format!("blocked{round}"))).await;
        romeo
            .find(&|node| node.attribute("type") == Some("error"))
            .await
            .expect("a stanza");
        juliet[0]
            .request("set", &format!("<unblock xmlns='{BLOCKING}'/>"))
            .await
            .expect("a result");
        romeo.must_send(&message(&format!("open{round}"))).await;
        // The blocked message did not arrive first.
        let received = juliet[1]
            .find(&|node| node.name == "message")
            .await
            .expect("a stanza");
        assert_eq!(
            received.attribute("id"),
            Some(format!("open{round}").as_str()),
            "{received}"
        );
    }
    // Both nodes get hits from the shared cache.
    for node in [0, 1] {
        let hits = fixture.metric(
            node,
            "meerkat_cache_operations_total{action=\"look\",outcome=\"hit\"}",
        );
        let failed: f64 = ["slow", "error"]
            .map(|outcome| {
                format!("meerkat_cache_operations_total{{action=\"look\",outcome=\"{outcome}\"}}")
            })
            .iter()
            .map(|line| fixture.metric(node, line))
            .sum();
        assert!(hits > 20.0, "node {node}: {hits} hits, {failed} failed");
    }
    let lookups =
        "meerkat_plugin_operation_duration_seconds_count{plugin=\"redis\",operation=\"look\"}";
    assert!(fixture.metric(1, lookups) > 20.0);
    assert_eq!(
        fixture.metric(
            1,
            "meerkat_plugin_connections{plugin=\"redis\",state=\"in_use\"}"
        ),
        1.0
    );
}

fn message(id: &str) -> String {
    format!("<message to='juliet@localhost' type='chat' id='{id}'><body>{id}</body></message>")
}

/// Covers an account's existence, ban, archiving preferences and roster.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn account_changes_reach_both_nodes_and_deletion_leaves_no_trace() {
    let redis = RedisServer::shared();
    let fixture = Fixture::new(&redis, |_| {}).await;
    let romeo = fixture.create("romeo").await;
    fixture.is_shared().await;
    let find = async |node: usize, jid: &xmpp_core::BareJid| {
        fixture.nodes[node]
            .router
            .accounts()
            .find(jid)
            .get()
            .await
            .expect("reads")
    };
    let juliet = xmpp_core::BareJid::parse("juliet@localhost").expect("an address");
    for round in 0..5 {
        for node in [0, 1, 0, 1] {
            assert!(find(node, &juliet).await.is_none(), "{round}");
        }
        fixture.create("juliet").await;
        for node in [1, 0, 1] {
            assert!(
                !find(node, &juliet).await.expect("there is one").banned,
                "{round}"
            );
        }
        fixture.nodes[1]
            .access
            .ban(&juliet, "a test")
            .await
            .expect("bans");
        assert!(find(0, &juliet).await.expect("there is one").banned);
        fixture.nodes[0]
            .directory
            .unban(&juliet)
            .await
            .expect("lifts it");
        assert!(!find(1, &juliet).await.expect("there is one").banned);
        // They become contacts, each through a different node.
        let mut romeos = fixture.log_in(0, "romeo", "x").await;
        let mut juliets = fixture.log_in(1, "juliet", "x").await;
        for client in [&mut romeos, &mut juliets] {
            client
                .request("get", "<query xmlns='jabber:iq:roster'/>")
                .await
                .expect("a result");
        }
        romeos
            .must_send("<presence type='subscribe' to='juliet@localhost'/>")
            .await;
        romeos
            .find(&|node| node.name == "iq")
            .await
            .expect("a stanza");
        juliets
            .must_send("<presence type='subscribed' to='romeo@localhost'/>")
            .await;
        juliets
            .find(&|node| node.name == "iq")
            .await
            .expect("a stanza");
        for node in [0, 1] {
            let contact = find(node, &romeo)
                .await
                .expect("there is one")
                .contact(&juliet)
                .cloned();
            assert!(
                contact.is_some_and(|contact| contact.subscription.to()),
                "{round}: node {node}"
            );
        }
        let mam = "urn:xmpp:mam:2";
        juliets
            .request(
                "set",
                &format!("<prefs xmlns='{mam}' default='never'><always/><never/></prefs>"),
            )
            .await
            .expect("a result");
        let peer = romeo.jid();
        let archived = find(0, &juliet)
            .await
            .expect("there is one")
            .archives(&peer, meerkat_config::Archiving::Always);
        assert!(!archived);
        assert!(
            redis.everything().contains("juliet"),
            "Juliet is not cached: {}",
            redis.everything()
        );
        fixture.nodes[round % 2]
            .directory
            .remove(&juliet)
            .await
            .expect("removes");
        // Only Romeo's roster item for Juliet remains, as in the database. He removes that too.
        let left = redis.everything();
        assert!(!left.contains("\"jid\":\"juliet"), "{left}");
        for node in [0, 1] {
            let contact = find(node, &romeo)
                .await
                .expect("there is one")
                .contact(&juliet)
                .cloned();
            assert!(
                contact.is_some_and(|contact| !contact.subscription.to()),
                "{round}: node {node}"
            );
        }
        let item = "<item jid='juliet@localhost' subscription='remove'/>";
        romeos
            .request(
                "set",
                &format!("<query xmlns='jabber:iq:roster'>{item}</query>"),
            )
            .await
            .expect("a result");
        let left = redis.everything();
        assert!(!left.contains("juliet"), "{left}");
        // The account's absence is cached as well, without storing its JID.
        assert!(find(0, &juliet).await.is_none());
        let left = redis.everything();
        assert!(!left.contains("juliet"), "{left}");
    }
}

mod long {
    use super::*;

    /// The limits apply to the sum over both nodes.
    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn failed_logins_count_for_both_servers_together() {
        let redis = RedisServer::start(Kind::Plain);
        let fixture = Fixture::new(&redis, |config| {
            config.auth.failed_logins_per_account = Limit::AtMost(6);
            config.auth.failed_logins_per_address = Limit::None;
        })
        .await;
        for name in ["romeo", "juliet"] {
            fixture.create(name).await;
        }
        fixture.is_shared().await;
        let attempt = async |node: usize, address: &str, name: &str, password: &str| {
            fixture
                .connect(node, address)
                .authenticate(name, password)
                .await
                .map_err(String::from)
        };
        let client_address = "192.0.2.1";
        let elsewhere = "192.0.2.2";
        for failed in 0..6 {
            let answer = attempt(failed % 2, client_address, "romeo", "wrong")
                .await
                .expect_err("a wrong password");
            assert!(answer.contains("not-authorized"), "{failed}: {answer}");
            // Other users at the same IP address can still log in, and so can the owner from another
            // address.
            attempt(failed % 2, client_address, "juliet", PASSWORD)
                .await
                .expect("her own password");
            attempt(1 - failed % 2, elsewhere, "romeo", PASSWORD)
                .await
                .expect("his own password");
        }
        for node in [0, 1] {
            let answer = attempt(node, client_address, "romeo", PASSWORD)
                .await
                .expect_err("too many failed");
            assert!(answer.contains("temporary-auth-failure"), "{answer}");
            assert_eq!(
                fixture.metric(
                    node,
                    "meerkat_refusals_total{bound=\"failed_logins_per_account\"}"
                ),
                1.0
            );
        }
        // Without Redis, each node uses its own count, which is three.
        redis.stop();
        for node in [0, 1] {
            attempt(node, client_address, "romeo", PASSWORD)
                .await
                .expect("three of six failed here");
            for _ in 0..6 {
                attempt(node, client_address, "romeo", "wrong")
                    .await
                    .expect_err("a wrong password");
            }
            let answer = attempt(node, client_address, "romeo", PASSWORD)
                .await
                .expect_err("six of six failed here");
            assert!(answer.contains("temporary-auth-failure"), "{answer}");
            attempt(node, client_address, "juliet", PASSWORD)
                .await
                .expect("her own password");
        }
        // Once Redis is back, new failures are shared again.
        redis.start_again();
        fixture.is_shared().await;
        for failed in 0..6 {
            attempt(failed % 2, "192.0.2.9", "juliet", "wrong")
                .await
                .expect_err("a wrong password");
        }
        attempt(0, "192.0.2.9", "juliet", PASSWORD)
            .await
            .expect_err("too many failed");
        // A new password has counters of its own, which are shared too.
        let juliet = BareJid::parse("juliet@localhost").expect("an address");
        let change = fixture.nodes[1]
            .access
            .change_password(&juliet, "new", None);
        change.await.expect("changes");
        for failed in 0..6 {
            let answer = attempt(failed % 2, "192.0.2.9", "juliet", "wrong").await;
            assert!(answer.expect_err("wrong").contains("not-authorized"));
        }
        attempt(0, "192.0.2.9", "juliet", "new")
            .await
            .expect_err("too many failed");
    }
}
