//! Discovery of the primary through Redis Sentinel, and failovers.

use std::sync::Arc;
use std::time::{Duration, Instant};

use meerkat_backends::redis::diagnose::examine;
use meerkat_backends::redis::{Options, Redis};
use meerkat_base::finding::{Finding, Level};
use meerkat_config::Secret;
use meerkat_config::redis_url::RedisUrl;
use meerkat_storage::cache::{Cache, CacheIdentity};
use meerkat_telemetry::metrics::Metrics;
use meerkat_tests::client::Client;
use meerkat_tests::services::redis::sentinel::{PRIMARY, sentinel_url};
use meerkat_tests::services::redis::{Kind, RedisServer};
use meerkat_tests::wait_until;

use crate::redis::fixture::Fixture;

const BLOCK: &str = "<block xmlns='urn:xmpp:blocking'><item jid='romeo@localhost'/></block>";

fn options(primary: &RedisServer, sentinels: &str) -> Options {
    Options {
        url: RedisUrl::parse(&primary.url_by_name()).expect("a URL"),
        sentinels: RedisUrl::parse_sentinels(sentinels),
        ca: Some(std::fs::read(primary.authority()).expect("reads")),
        cluster: false,
        timeout: Duration::from_secs(2),
        prefix: "meerkat:test:".to_owned(),
        watch: Arc::new(Metrics::default()),
    }
}

async fn until(description: &str, is_so: impl Fn() -> bool) {
    wait_until!(Duration::from_secs(90), is_so(), "{description}");
}

async fn identity_other_than(cache: &Redis, old: Option<CacheIdentity>) -> Option<CacheIdentity> {
    until("another identity", || {
        cache
            .identity()
            .is_some_and(|identity| Some(identity) != old)
    })
    .await;
    cache.identity()
}

fn has_synced(replica: &RedisServer) -> bool {
    replica
        .query(&["INFO", "replication"])
        .contains("master_link_status:up")
}

#[tokio::test]
async fn sentinels_have_their_own_password_and_the_newest_view_wins() {
    let old = RedisServer::start(Kind::Secure);
    let new = old.replica();
    assert_eq!(new.query(&["REPLICAOF", "NO", "ONE"]), "OK");
    // Sentinels of unrelated primaries never discover each other, as in a network partition.
    let sentinels = [old.sentinel(1, 0), new.sentinel(1, 3), old.sentinel(1, 0)];
    let right = options(&old, &sentinel_url(&sentinels));
    // On a busy machine a Sentinel may time out.
    let end = Instant::now() + Duration::from_mins(1);
    loop {
        let found = examine(&right).await;
        let is_reported = |found: &Finding| {
            found.level == Level::Warning && found.seen.contains("different primaries")
        };
        if found.iter().any(is_reported)
            && new
                .query(&["INFO", "commandstats"])
                .contains("cmdstat_set:")
        {
            break;
        }
        assert!(Instant::now() < end, "{found:?}");
    }

    let unknown = RedisUrl::parse(&old.url_by_name().replace(PRIMARY, "other")).expect("a URL");
    for (wrong, words) in [
        (
            options(
                &old,
                &sentinel_url(&sentinels).replace("of-sentinels", "guessed"),
            ),
            "storage.redis.sentinel_url",
        ),
        (
            Options {
                url: unknown,
                ..right
            },
            "No such master",
        ),
    ] {
        let found = examine(&wrong).await;
        assert!(
            found[0].level == Level::Failed && found[0].seen.contains(words),
            "{found:?}"
        );
        assert!(!found[0].seen.contains("secret"), "{found:?}");
    }
}

#[tokio::test]
async fn old_primary_is_abandoned_although_it_still_accepts_writes() {
    let old = RedisServer::start(Kind::Plain);
    let new = RedisServer::start(Kind::Plain);
    let sentinels = [old.sentinel(1, 0), new.sentinel(1, 1)];
    sentinels[1].stop();
    let cache = Redis::open(options(&old, &sentinel_url(&sentinels)));
    let first = identity_other_than(&cache, None).await;
    sentinels[1].start_again();
    identity_other_than(&cache, first).await;
    assert!(
        new.query(&["INFO", "commandstats"])
            .contains("cmdstat_script|load")
    );
}

/// The same process is the primary again, with other data.
#[tokio::test]
async fn primary_that_was_briefly_a_replica_gets_a_new_identity() {
    let primary = RedisServer::start(Kind::Plain);
    let sentinels = [primary.sentinel(1, 0)];
    let cache = Redis::open(options(&primary, &sentinel_url(&sentinels)));
    let first = identity_other_than(&cache, None).await;
    let other = RedisServer::start(Kind::Plain).address();
    let (host, port) = other.split_once(':').expect("an address");
    assert_eq!(primary.query(&["REPLICAOF", host, port]), "OK");
    assert_eq!(primary.query(&["REPLICAOF", "NO", "ONE"]), "OK");
    identity_other_than(&cache, first).await;
}

async fn write(romeo: &Client, id: &str) {
    romeo
        .must_send(&format!(
            "<message to='juliet@localhost' type='chat' id='{id}'><body>hi</body></message>"
        ))
        .await;
}

/// Romeo writes through both nodes until they use the cache on `primary`.
async fn stays_blocked_until_used(
    fixture: &Fixture,
    romeos: &mut [Client; 2],
    primary: &RedisServer,
) {
    let end = Instant::now() + Duration::from_secs(90);
    let hits = || {
        [0, 1].map(|node| {
            fixture.metric(
                node,
                "meerkat_cache_operations_total{action=\"look\",outcome=\"hit\"}",
            )
        })
    };
    let before = primary.everything();
    let mut hits_when_written = None;
    loop {
        for romeo in romeos.iter_mut() {
            // With a stale block list the message would be delivered, and no error would come.
            write(romeo, "blocked").await;
            romeo
                .find(&|node| {
                    node.attribute("id") == Some("blocked")
                        && node.attribute("type") == Some("error")
                })
                .await
                .expect("a stanza");
        }
        let now = hits();
        if hits_when_written.is_some_and(|then: [f64; 2]| now[0] > then[0] && now[1] > then[1]) {
            return;
        }
        let is_primary = primary.query(&["ROLE"]).starts_with("master");
        let stored = primary.everything();
        if hits_when_written.is_none() && is_primary && stored != before && stored.contains("\nv\n")
        {
            hits_when_written = Some(now);
        }
        assert!(Instant::now() < end, "the new primary is not used");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

mod long {
    use super::*;

    /// `SENTINEL MONITOR` resets the epoch, so a forgotten Sentinel keeps the highest one.
    #[tokio::test]
    async fn stale_sentinel_with_a_dead_primary_does_not_win() {
        let live = RedisServer::start(Kind::Secure);
        let dead = live.replica();
        assert_eq!(dead.query(&["REPLICAOF", "NO", "ONE"]), "OK");
        let sentinels = [
            live.sentinel(1, 0),
            dead.sentinel(1, 9),
            live.sentinel(1, 0),
        ];
        dead.stop();
        let cache = Redis::open(options(&live, &sentinel_url(&sentinels)));
        identity_other_than(&cache, None).await;

        // Each round of following the Sentinels ends with INFO, and each new connection loads scripts.
        let calls = |command: &str| -> u64 {
            let stats = live.query(&["INFO", "commandstats"]);
            let (_, rest) = stats
                .split_once(&format!("cmdstat_{command}:calls="))
                .expect("it was called");
            rest.split(',')
                .next()
                .and_then(|calls| calls.parse().ok())
                .expect("a number")
        };
        let loads = calls("script|load");
        let (first, own) = (calls("info"), std::cell::Cell::new(0));
        until("further rounds", || {
            own.set(own.get() + 1);
            calls("info") >= first + own.get() + 4
        })
        .await;
        assert_eq!(calls("script|load"), loads);
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn failover_to_a_stale_replica_causes_no_wrong_results() {
        let first = RedisServer::start(Kind::Secure);
        let second = first.replica();
        until("replication", || has_synced(&second)).await;
        let sentinels = [(); 3].map(|()| first.sentinel(2, 0));
        let fixture = Fixture::new(&first, |config| {
            config.storage.redis.url = Some(Secret::new(first.url_by_name()));
            config.storage.redis.sentinel_url = Some(Secret::new(sentinel_url(&sentinels)));
            config.storage.redis.account_seconds = 600;
        })
        .await;
        fixture.create("romeo").await;
        fixture.create("juliet").await;
        fixture.is_shared().await;
        let mut juliet = fixture.log_in(0, "juliet", "balcony").await;
        let mut romeos = [
            fixture.log_in(0, "romeo", "a").await,
            fixture.log_in(1, "romeo", "b").await,
        ];
        write(&romeos[0], "before").await;
        juliet
            .find(&|node| node.attribute("id") == Some("before"))
            .await
            .expect("a stanza");
        until("cached accounts on the replica", || {
            second.everything().contains("\nv\n")
        })
        .await;

        // The replica keeps the old block list.
        assert_eq!(
            second.query(&["CONFIG", "SET", "masterauth", "wrong"]),
            "OK"
        );
        second.query(&["CLIENT", "KILL", "TYPE", "master"]);
        juliet.request("set", BLOCK).await.expect("a result");
        until("a failover", || {
            sentinels[0].query(&["SENTINEL", "FAILOVER", PRIMARY]) == "OK"
        })
        .await;
        stays_blocked_until_used(&fixture, &mut romeos, &second).await;

        // After a crash the Sentinels promote the first server again by themselves.
        until("the old primary replicates", || has_synced(&first)).await;
        second.stop();
        stays_blocked_until_used(&fixture, &mut romeos, &first).await;
        juliet
            .request("set", "<unblock xmlns='urn:xmpp:blocking'/>")
            .await
            .expect("a result");
        write(&romeos[0], "after").await;
        juliet
            .find(&|node| node.attribute("id") == Some("after"))
            .await
            .expect("a stanza");
    }
}
