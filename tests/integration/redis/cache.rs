//! The contract of the shared cache, tested on plain Redis, on Redis with TLS and a password, and
//! on Redis Cluster.

use std::assert_matches;
use std::collections::HashSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use meerkat_backends::redis::diagnose::examine;
use meerkat_backends::redis::{Options, Redis};
use meerkat_base::finding::Level;
use meerkat_config::redis_url::RedisUrl;
use meerkat_storage::cache::{
    Attempt, Cache, CacheError, CacheIdentity, FailureCounter, FailureCounts, Lookup, Token,
};
use meerkat_telemetry::metrics::Metrics;
use meerkat_tests::services::redis::{Kind, RedisCluster, RedisServer};
use meerkat_tests::speed;
use meerkat_tests::wait_until;

const LIFETIME: Duration = Duration::from_mins(1);
const EPOCH: Token = Token(1);

fn open(url: &str, cluster: bool, authority: Option<&RedisServer>) -> Arc<Redis> {
    Redis::open(options(url, cluster, authority))
}

fn options(url: &str, cluster: bool, authority: Option<&RedisServer>) -> Options {
    Options {
        url: RedisUrl::parse(url).expect("a URL"),
        sentinels: None,
        ca: authority.map(|server| std::fs::read(server.authority()).expect("reads")),
        cluster,
        // These tests check results. Timeouts are tested separately.
        timeout: Duration::from_secs(30),
        prefix: "meerkat:test:".to_owned(),
        watch: Arc::new(Metrics::default()),
    }
}

/// Waits for the connection and returns the cache's identity.
async fn identity(redis: &Redis) -> CacheIdentity {
    wait_until!(Duration::from_secs(30), redis.identity(), "no connection")
}

#[tokio::test]
async fn redis_without_tls() {
    let server = RedisServer::start(Kind::Plain);
    suite(&open(&server.url(), false, None)).await;
}

#[tokio::test]
async fn redis_with_tls_and_a_password() {
    let server = RedisServer::shared();
    suite(&open(&server.url(), false, Some(&server))).await;
    // The connection fails with a wrong password, or without the CA that signed the certificate.
    let wrong = open(
        &server.url().replace("secret", "other"),
        false,
        Some(&server),
    );
    let strange = open(&server.url(), false, None);
    tokio::time::sleep(Duration::from_millis(500)).await;
    assert_eq!((wrong.identity(), strange.identity()), (None, None));
}

/// The manual lists the required ACL rights, and so does the finding for a user who lacks some.
#[tokio::test]
async fn documented_acl_rights_are_sufficient() {
    let server = RedisServer::start(Kind::Plain);
    let manual = include_str!("../../../docs/configure/redis.md");
    let needs = manual
        .split_once("on >PASSWORD ")
        .and_then(|(_, rest)| rest.split_once('`'))
        .expect("it exists")
        .0;
    let user = |name, rights: &str| {
        let words: Vec<&str> = ["ACL", "SETUSER", name, "on", ">secret"]
            .into_iter()
            .chain(rights.split(' '))
            .collect();
        assert_eq!(server.query(&words), "OK");
        options(
            &server
                .url()
                .replace("redis://", &format!("redis://{name}:secret@")),
            false,
            None,
        )
    };
    let enough = user("meerkat", needs);
    suite(&Redis::open(enough.clone())).await;
    let findings = examine(&enough).await;
    assert!(
        findings.iter().all(|finding| finding.level == Level::Ok),
        "{findings:?}"
    );
    let output = format!("{:?}", examine(&user("other", "~meerkat:* +ping")).await);
    assert!(output.contains(needs), "{output}");
}

/// The client finds the writable server regardless of the order in the URL, and again after a role
/// swap.
#[tokio::test]
async fn replica_is_not_used_as_the_cache() {
    let [one, other] = [
        RedisServer::start(Kind::Plain),
        RedisServer::start(Kind::Plain),
    ];
    let location = |server: &RedisServer| server.url().replace("redis://", "");
    let follow = |replica: &RedisServer, primary: &RedisServer| {
        let location = location(primary);
        let (host, port) = location.split_once(':').expect("a host and a port");
        assert_eq!(replica.query(&["REPLICAOF", host, port]), "OK");
    };
    follow(&one, &other);
    let redis = open(
        &format!("redis://{},{}", location(&one), location(&other)),
        false,
        None,
    );
    let of = identity(&redis).await;
    assert_eq!(of, identity(&open(&other.url(), false, None)).await);
    assert_eq!(one.query(&["REPLICAOF", "NO", "ONE"]), "OK");
    follow(&other, &one);
    let has_switched = async || {
        let _ = redis.lookup(of, EPOCH, "account", None).await;
        identity(&redis).await != of
    };
    wait_until!(
        Duration::from_secs(30),
        has_switched().await,
        "the client still uses the demoted primary"
    );
}

#[tokio::test]
async fn a_redis_cluster() {
    let cluster = RedisCluster::start();
    let redis = open(&cluster.url(), true, None);
    suite(&redis).await;
    // Keys are spread over all servers, and are cleared on all of them.
    let of = identity(&redis).await;
    for number in 0..100 {
        let key = format!("account{number}");
        let Ok(Lookup::Absent(token)) = redis.lookup(of, EPOCH, &key, None).await else {
            panic!("expected a cache miss")
        };
        redis
            .put(of, EPOCH, &key, token, Some("value".into()), LIFETIME)
            .await
            .expect("puts");
    }
    let sizes = || -> Vec<u32> {
        cluster
            .servers
            .iter()
            .map(|server| server.query(&["DBSIZE"]).parse().expect("a number"))
            .collect()
    };
    assert!(sizes().iter().all(|size| *size > 0), "{:?}", sizes());
    redis.clear(of).await.expect("clears");
    for number in 0..100 {
        let lookup = redis
            .lookup(of, Token(9), &format!("account{number}"), None)
            .await;
        assert_matches!(lookup, Ok(Lookup::Absent(_)));
    }
    // The keys of a stopped server cannot be looked up.
    let keys = cluster.servers[1].query(&["KEYS", "meerkat:test:a:account*"]);
    let key = keys
        .lines()
        .find_map(|key| key.strip_prefix("meerkat:test:a:"))
        .expect("an account on the second server");
    cluster.servers[1].stop();
    let lost = redis.lookup(of, EPOCH, key, None).await;
    assert!(lost.is_err(), "{lost:?}");
    // Restarting one server changes the identity of the whole cluster.
    cluster.servers[1].start_again();
    wait_until!(
        Duration::from_secs(30),
        identity(&redis).await != of,
        "the identity has not changed"
    );
    assert_eq!(
        redis.lookup(of, EPOCH, "account1", None).await,
        Err(CacheError::Unavailable)
    );
}

async fn suite(redis: &Redis) {
    let of = identity(redis).await;
    values(redis, of).await;
    changes(redis, of).await;
    lifetimes(redis, of).await;
    failures(redis).await;
    redis.clear(of).await.expect("clears");
}

async fn values(redis: &Redis, of: CacheIdentity) {
    let absent = redis.lookup(of, EPOCH, "juliet", None).await;
    let Ok(Lookup::Absent(token)) = absent else {
        panic!("{absent:?}")
    };
    // A second lookup gets the same token, which stays valid after the first put.
    assert_eq!(redis.lookup(of, EPOCH, "juliet", None).await, absent);
    let value = Bytes::from_static(b"\0\xff value\r\n");
    for _ in 0..2 {
        redis
            .put(of, EPOCH, "juliet", token, Some(value.clone()), LIFETIME)
            .await
            .expect("puts");
    }
    assert_eq!(
        redis.lookup(of, EPOCH, "juliet", None).await,
        Ok(Lookup::Value(token, value.clone()))
    );
    assert_eq!(
        redis.lookup(of, EPOCH, "juliet", Some(token)).await,
        Ok(Lookup::Unchanged)
    );
    assert_eq!(
        redis.lookup(of, EPOCH, "juliet", Some(Token(7))).await,
        Ok(Lookup::Value(token, value))
    );
    // A version can be stored without its value.
    let Ok(Lookup::Absent(token)) = redis.lookup(of, EPOCH, "large", None).await else {
        panic!("expected a cache miss")
    };
    redis
        .put(of, EPOCH, "large", token, None, LIFETIME)
        .await
        .expect("puts");
    assert_eq!(
        redis.lookup(of, EPOCH, "large", Some(token)).await,
        Ok(Lookup::Unchanged)
    );
    assert_eq!(
        redis.lookup(of, EPOCH, "large", None).await,
        Ok(Lookup::Absent(token))
    );
    // In another epoch the entry is absent, and the old token is invalid.
    let Ok(Lookup::Absent(next)) = redis.lookup(of, Token(2), "juliet", Some(token)).await else {
        panic!()
    };
    redis
        .put(of, EPOCH, "juliet", token, Some("old".into()), LIFETIME)
        .await
        .expect("is no error");
    assert_eq!(
        redis.lookup(of, Token(2), "juliet", None).await,
        Ok(Lookup::Absent(next))
    );
    assert_eq!(
        redis
            .lookup(CacheIdentity(of.0 ^ 1), EPOCH, "juliet", None)
            .await,
        Err(CacheError::Unavailable)
    );
}

async fn changes(redis: &Redis, of: CacheIdentity) {
    let lookup = async || redis.lookup(of, EPOCH, "romeo", None).await;
    let put = async |token| {
        redis
            .put(of, EPOCH, "romeo", token, Some("old".into()), LIFETIME)
            .await
    };
    let begin = async |change| {
        redis
            .begin_change(of, "romeo", Token(change), LIFETIME)
            .await
            .expect("begins")
    };
    let end = async |change| {
        redis
            .end_change(of, "romeo", Token(change))
            .await
            .expect("ends")
    };
    let absent = async || match lookup().await {
        Ok(Lookup::Absent(token)) => token,
        other => panic!("{other:?}"),
    };
    let mut tokens = HashSet::new();
    // A value read before a change is never cached, at whichever step of the change it is put.
    for moment in 0..4 {
        let token = absent().await;
        assert!(tokens.insert(token.0), "{moment}: a token arrived twice");
        for step in 0..4 {
            if step == moment {
                put(token).await.expect("is no error");
            }
            match step {
                0 => begin(1).await,
                1 => assert_eq!(lookup().await, Ok(Lookup::Changing)),
                2 => end(1).await,
                _ => {}
            }
        }
        assert_matches!(lookup().await, Ok(Lookup::Absent(now)) if now != token,
            "{moment}"
        );
    }
    // With two concurrent changes, the entry is unusable until both have ended.
    begin(1).await;
    begin(2).await;
    end(1).await;
    assert_eq!(lookup().await, Ok(Lookup::Changing));
    end(2).await;
    let token = absent().await;
    put(token).await.expect("puts");
    assert_matches!(lookup().await, Ok(Lookup::Value(..)));
    // An end without a begin, as for an account that was identified only during the commit.
    // Repeating it is harmless.
    end(3).await;
    end(3).await;
    assert_ne!(absent().await, token);
    // Clearing removes everything except the markers of changes in progress.
    begin(4).await;
    redis.clear(of).await.expect("clears");
    assert_eq!(lookup().await, Ok(Lookup::Changing));
    end(4).await;
    absent().await;
}

async fn lifetimes(redis: &Redis, of: CacheIdentity) {
    let short = Duration::from_millis(50);
    let Ok(Lookup::Absent(token)) = redis.lookup(of, EPOCH, "nurse", None).await else {
        panic!("expected a cache miss")
    };
    redis
        .put(of, EPOCH, "nurse", token, Some("value".into()), short)
        .await
        .expect("puts");
    redis
        .begin_change(of, "tybalt", Token(1), short)
        .await
        .expect("begins");
    tokio::time::sleep(2 * short).await;
    let lookup = redis.lookup(of, EPOCH, "nurse", Some(token)).await;
    assert_matches!(lookup, Ok(Lookup::Absent(now)) if now != token);
    assert_matches!(
        redis.lookup(of, EPOCH, "tybalt", None).await,
        Ok(Lookup::Absent(_))
    );
}

async fn failures(redis: &Redis) {
    let within = Duration::from_secs(80);
    let of = |group: &str, one: &str| FailureCounter {
        group: group.into(),
        member: one.into(),
        window: within,
        share: 2,
    };
    let counts = |one, share, group| {
        Ok(FailureCounts {
            member: one,
            share,
            group,
        })
    };
    for failed in 1..=5 {
        let share = failed.min(2);
        let failed = counts(failed, share, share);
        assert_eq!(
            redis
                .failures(&of("verona", "romeo"), Attempt::Failed)
                .await,
            failed
        );
    }
    assert_eq!(
        redis
            .failures(&of("verona", "juliet"), Attempt::Failed)
            .await,
        counts(1, 1, 3)
    );
    assert_eq!(
        redis.failures(&of("mantua", "romeo"), Attempt::Check).await,
        counts(0, 0, 0)
    );
    assert_eq!(
        redis
            .failures(&of("verona", "romeo"), Attempt::Succeeded)
            .await,
        counts(0, 0, 1)
    );
    assert_eq!(
        redis
            .failures(&of("verona", "juliet"), Attempt::Check)
            .await,
        counts(1, 1, 1)
    );
    // Failures expire at the end of their window.
    let soon = FailureCounter {
        window: Duration::from_millis(160),
        ..of("padua", "kate")
    };
    assert_eq!(
        redis.failures(&soon, Attempt::Failed).await,
        counts(1, 1, 1)
    );
    tokio::time::sleep(Duration::from_millis(200)).await;
    assert_eq!(redis.failures(&soon, Attempt::Check).await, counts(0, 0, 0));
}

/// Requests time out as configured, and an unresponsive server is skipped until it responds again.
#[tokio::test]
async fn paused_redis_is_skipped_in_time() {
    let server = RedisServer::start(Kind::Plain);
    let url = RedisUrl::parse(&server.url()).expect("a URL");
    let redis = Redis::open(Options {
        url,
        sentinels: None,
        ca: None,
        cluster: false,
        timeout: Duration::from_millis(20),
        prefix: "meerkat:test:".to_owned(),
        watch: Arc::new(Metrics::default()),
    });
    let of = identity(&redis).await;
    server.pause();
    let started = Instant::now();
    for _ in 0..1_000 {
        let lookup = redis.lookup(of, EPOCH, "juliet", None).await;
        assert_matches!(lookup, Err(CacheError::Timeout | CacheError::Unavailable));
    }
    speed::assert_under(
        "1,000 lookups",
        started.elapsed(),
        Duration::from_millis(500),
    );
    assert_eq!(redis.identity(), None);
    server.resume();
    // The server did not restart, so its identity is unchanged.
    assert_eq!(identity(&redis).await, of);
    server.stop();
    assert!(redis.lookup(of, EPOCH, "juliet", None).await.is_err());
    server.start_again();
    assert_ne!(identity(&redis).await, of);
}
