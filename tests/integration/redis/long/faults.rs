//! Stopping, pausing and flushing Redis under load may slow the servers down, but never causes a
//! wrong result.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use meerkat_tests::client::Client;
use meerkat_tests::services::redis::{Kind, RedisServer};
use meerkat_tests::speed;

use crate::redis::fixture::{Fixture, PASSWORD};

const PAIRS: usize = 4;
/// Longest time a change may take while Redis is down: until every node stops using Redis, plus a
/// margin for a busy machine.
const CHANGE_TIME_MAX: Duration = Duration::from_secs(4);
const MESSAGE_TIME_MAX: Duration = Duration::from_secs(4);

/// Operation counts, and the worst latencies in milliseconds.
#[derive(Default)]
struct Done {
    blocked: AtomicUsize,
    delivered: AtomicUsize,
    logins: AtomicUsize,
    slowest_change: AtomicUsize,
    slowest_message: AtomicUsize,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn results_during_redis_outages_are_right_and_in_time() {
    let redis = Arc::new(RedisServer::start(Kind::Secure));
    let fixture =
        Arc::new(Fixture::new(&redis, |config| config.storage.redis.timeout_ms = 10).await);
    for pair in 0..PAIRS {
        fixture.create(&format!("romeo{pair}")).await;
        fixture.create(&format!("juliet{pair}")).await;
    }
    fixture.is_shared().await;
    let done = Arc::new(Done::default());
    let over = Arc::new(AtomicBool::new(false));
    let mut tasks = tokio::task::JoinSet::new();
    for pair in 0..PAIRS {
        tasks.spawn(toggle_blocking(
            fixture.clone(),
            pair,
            done.clone(),
            over.clone(),
        ));
    }
    tasks.spawn(log_in_again(fixture.clone(), done.clone(), over.clone()));

    let seconds = |seconds| tokio::time::sleep(Duration::from_millis((seconds * 1000.0) as u64));
    for round in 0..2 {
        seconds(2.0).await;
        off_the_reactor(&redis, RedisServer::pause).await;
        seconds(0.3 + 2.5 * f64::from(round)).await;
        off_the_reactor(&redis, RedisServer::resume).await;
        seconds(1.0).await;
        off_the_reactor(&redis, RedisServer::flush).await;
        seconds(0.5).await;
        off_the_reactor(&redis, RedisServer::flush).await;
        seconds(3.0).await;
        off_the_reactor(&redis, RedisServer::stop).await;
        seconds(0.2 + 2.0 * f64::from(round)).await;
        off_the_reactor(&redis, RedisServer::start_again).await;
        // Long enough for the nodes to use Redis again.
        seconds(5.0).await;
        off_the_reactor(&redis, RedisServer::flush).await;
        for _ in 0..3 {
            off_the_reactor(&redis, RedisServer::pause).await;
            seconds(0.02).await;
            off_the_reactor(&redis, RedisServer::resume).await;
            seconds(0.1).await;
        }
    }
    over.store(true, Ordering::SeqCst);
    while let Some(task) = tasks.join_next().await {
        task.expect("nothing was wrong");
    }
    let count = |counter: &AtomicUsize| counter.load(Ordering::SeqCst);
    let requests = |action: &str, outcome: &str| {
        let name =
            format!("meerkat_cache_operations_total{{action=\"{action}\",outcome=\"{outcome}\"}}");
        fixture.metric(0, &name) + fixture.metric(1, &name)
    };
    let hits = requests("look", "hit");
    println!(
        "blocked {}, delivered {}, logins {}, hits {hits}, slowest change {} ms, slowest message {} ms",
        count(&done.blocked),
        count(&done.delivered),
        count(&done.logins),
        count(&done.slowest_change),
        count(&done.slowest_message),
    );
    assert!(count(&done.blocked) > 20 && count(&done.delivered) > 20 && count(&done.logins) > 20);
    assert!(hits > 0.0, "the cache had no hits");
    let failed = requests("look", "away") + requests("begin", "away");
    assert!(failed > 0.0, "no request met an outage");
    let slowest = |millis| Duration::from_millis(count(millis) as u64);
    speed::assert_under("a change", slowest(&done.slowest_change), CHANGE_TIME_MAX);
    speed::assert_under(
        "a message",
        slowest(&done.slowest_message),
        MESSAGE_TIME_MAX,
    );
}

async fn off_the_reactor(redis: &Arc<RedisServer>, action: fn(&RedisServer)) {
    let redis = redis.clone();
    tokio::task::spawn_blocking(move || action(&redis))
        .await
        .expect("done");
}

/// Juliet blocks and unblocks Romeo while he writes to her, and both alternate between the nodes.
/// Messages sent while he is blocked must never arrive; later ones must.
async fn toggle_blocking(
    fixture: Arc<Fixture>,
    pair: usize,
    done: Arc<Done>,
    over: Arc<AtomicBool>,
) {
    let romeo_name = format!("romeo{pair}");
    let juliet_name = format!("juliet{pair}");
    let mut romeos = [
        fixture.log_in(0, &romeo_name, "a").await,
        fixture.log_in(1, &romeo_name, "b").await,
    ];
    let mut juliets = [
        fixture.log_in(0, &juliet_name, "a").await,
        fixture.log_in(1, &juliet_name, "b").await,
    ];
    let block =
        format!("<block xmlns='urn:xmpp:blocking'><item jid='{romeo_name}@localhost'/></block>");
    let unblock = "<unblock xmlns='urn:xmpp:blocking'/>";
    let mut round = 0;
    while !over.load(Ordering::SeqCst) {
        round += 1;
        let changing = round % 2;
        let writing = round / 2 % 2;
        timed(
            &done.slowest_change,
            juliets[changing].request("set", &block),
        )
        .await
        .expect("a result");
        let id = format!("blocked{round}");
        timed(
            &done.slowest_message,
            write(&mut romeos[writing], &juliet_name, &id, true),
        )
        .await;
        done.blocked.fetch_add(1, Ordering::SeqCst);
        timed(
            &done.slowest_change,
            juliets[1 - changing].request("set", unblock),
        )
        .await
        .expect("a result");
        let id = format!("open{round}");
        let arrived = async {
            write(&mut romeos[writing], &juliet_name, &id, false).await;
            // A new session may receive an earlier message again, from the offline queue.
            let is_again = |before: &str| before.starts_with("open") && before != id;
            juliets[writing]
                .find(&|node| node.name == "message" && !node.attribute("id").is_some_and(is_again))
                .await
                .expect("a stanza")
        };
        let received = timed(&done.slowest_message, arrived).await;
        assert_eq!(received.attribute("id"), Some(id.as_str()), "{received}");
        done.delivered.fetch_add(1, Ordering::SeqCst);
    }
}

/// Sends a message. If `refused` is true, waits for its error.
async fn write(client: &mut Client, to: &str, id: &str, refused: bool) {
    client
        .must_send(&format!(
            "<message to='{to}@localhost' type='chat' id='{id}'><body>{id}</body></message>"
        ))
        .await;
    if refused {
        client
            .find(&|node| {
                node.attribute("id") == Some(id) && node.attribute("type") == Some("error")
            })
            .await
            .expect("a stanza");
    }
}

async fn log_in_again(fixture: Arc<Fixture>, done: Arc<Done>, over: Arc<AtomicBool>) {
    let mut node = 0;
    while !over.load(Ordering::SeqCst) {
        node = 1 - node;
        let mut client = fixture.connect(node, "192.0.2.7");
        client
            .authenticate("romeo0", PASSWORD)
            .await
            .expect("the right password");
        client.bind("again").await.expect("a session");
        done.logins.fetch_add(1, Ordering::SeqCst);
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

async fn timed<T>(slowest: &AtomicUsize, action: impl Future<Output = T>) -> T {
    let started = Instant::now();
    let result = action.await;
    slowest.fetch_max(started.elapsed().as_millis() as usize, Ordering::SeqCst);
    result
}
