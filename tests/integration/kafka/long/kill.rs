//! Kills the server and the broker at random under load. A consumer must receive every acknowledged
//! message at least once, and the first occurrences must be in order within each conversation.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use meerkat_tests::block_until;
use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::services::kafka::KafkaServer;
use meerkat_tests::services::postgres::PostgresServer;

use crate::kafka::fixture::*;

const PAIRS: usize = 4;
/// Maximum number of unacknowledged messages per sender.
const WINDOW: u64 = 16;
/// Returns the minimum duration of the fault injection. Set `MEERKAT_OUTAGE_SECONDS=60` for a
/// thorough run.
fn killing() -> Duration {
    Duration::from_secs(meerkat_tests::parameter("MEERKAT_OUTAGE_SECONDS", 3))
}

/// One sender's record, across server restarts.
#[derive(Default)]
struct Ledger {
    sent: AtomicU64,
    acknowledged: Mutex<Vec<u64>>,
}

/// The address that senders connect to, or `None` while the server is down.
type Gate = Mutex<Option<SocketAddr>>;

#[tokio::test(flavor = "multi_thread")]
async fn one_server_on_sqlite() {
    let _permit = acquire_permit().await;
    kill(&[]).await;
}

/// Two relays, one of which holds the lease when it is killed.
#[tokio::test(flavor = "multi_thread")]
async fn two_servers_on_postgres() {
    let _permit = acquire_permit().await;
    let postgres = PostgresServer::start("");
    let url = postgres.database().await;
    kill(&[
        ("MEERKAT__STORAGE__MAIN", "postgres"),
        ("MEERKAT__STORAGE__POSTGRES__URL", &url),
    ])
    .await;
}

async fn kill(store: &[(&str, &str)]) {
    let kafka = prepared(KafkaServer::start()).await;
    let broker = kafka.broker();
    // The recipients are offline, so all messages are queued.
    let usual = [
        (BROKERS, broker.as_str()),
        ("MEERKAT__LIMITS__OFFLINE_MESSAGES", "1000000"),
    ];
    let variables = [&usual, store].concat();
    let mut servers = vec![ProcessServer::start_with(&variables)];
    for name in (0..PAIRS).flat_map(|pair| [format!("sender{pair}"), format!("receiver{pair}")]) {
        servers[0].account(&name);
    }
    if !store.is_empty() {
        servers.push(ProcessServer::start_with(&variables));
    }
    let gates: Vec<Arc<Gate>> = servers
        .iter()
        .map(|server| Arc::new(Mutex::new(Some(server.client_port()))))
        .collect();
    let ledgers: Vec<Arc<Ledger>> = (0..PAIRS).map(|_| Arc::default()).collect();
    let stop = Arc::new(AtomicBool::new(false));
    let senders: Vec<_> = (0..PAIRS)
        .map(|pair| {
            let gate = gates[pair % gates.len()].clone();
            let ledger = ledgers[pair].clone();
            let stop = stop.clone();
            thread::spawn(move || {
                while !stop.load(Ordering::Relaxed) {
                    let port = *gate.lock().expect("no panic");
                    // Returns when the server dies.
                    let _ = port.map(|port| send(port, pair, &ledger, &stop));
                    thread::sleep(Duration::from_millis(20));
                }
            })
        })
        .collect();

    let seed = std::time::UNIX_EPOCH.elapsed().expect("now").as_nanos() as u64;
    println!("seed {seed}");
    let mut rng = seed;
    let mut below = |bound: u64| {
        rng = rng
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (rng >> 33) % bound
    };
    let started = Instant::now();
    let mut kills = [0; 3];
    while started.elapsed() < killing() || kills.contains(&0) {
        thread::sleep(Duration::from_millis(300 + below(1_500)));
        // Inject each fault at least once, however slow the machine is.
        let next = kills
            .iter()
            .position(|count| *count == 0)
            .map_or_else(|| below(3), |never| never as u64);
        match next {
            0 => {
                kafka.control("kill");
                until_acknowledged(&ledgers[0]);
                thread::sleep(Duration::from_millis(below(2_000)));
                kafka.control("start");
                kills[0] += 1;
            }
            1 => {
                kafka.control("pause");
                until_acknowledged(&ledgers[0]);
                thread::sleep(Duration::from_millis(below(1_500)));
                kafka.control("resume");
                kills[1] += 1;
            }
            _ => {
                let victim = below(servers.len() as u64) as usize;
                until_acknowledged(&ledgers[victim]);
                let server = &mut servers[victim];
                *gates[victim].lock().expect("no panic") = None;
                server.signal("-KILL");
                assert_eq!(server.wait(), None, "the server had exited");
                server.run(&variables);
                server.started();
                *gates[victim].lock().expect("no panic") = Some(server.client_port());
                kills[2] += 1;
            }
        }
    }
    stop.store(true, Ordering::Relaxed);
    senders
        .into_iter()
        .for_each(|sender| sender.join().expect("a sender"));
    drained(&servers[0]);
    account_for(&kafka, &ledgers, kills);
}

/// Waits for a further acknowledgement, so that a fault meets events even on a slow machine.
fn until_acknowledged(ledger: &Ledger) {
    let count = || ledger.acknowledged.lock().expect("no panic").len();
    let before = count();
    block_until!(
        Duration::from_secs(90),
        count() > before,
        "the load has stopped"
    );
}

fn account_for(kafka: &KafkaServer, ledgers: &[Arc<Ledger>], kills: [u32; 3]) {
    let all = events(kafka, ACCEPTED);
    let count = all.len();
    let mut published = HashMap::<String, Vec<u64>>::new();
    for (key, event) in first_seen(all.into_iter()) {
        published
            .entry(key)
            .or_default()
            .push(body(&event).parse().expect("a number"));
    }
    let mut acknowledged = 0;
    let mut once = 0;
    for (pair, ledger) in ledgers.iter().enumerate() {
        let published = published
            .remove(&format!("receiver{pair}@localhost sender{pair}@localhost"))
            .unwrap_or_default();
        assert!(
            published.is_sorted_by(|one, next| one < next),
            "pair {pair} is out of order: {published:?}"
        );
        let known = ledger.acknowledged.lock().expect("no panic");
        let missing: Vec<&u64> = known
            .iter()
            .filter(|number| published.binary_search(number).is_err())
            .collect();
        assert!(
            missing.is_empty(),
            "pair {pair}: acknowledged and never published: {missing:?}"
        );
        acknowledged += known.len();
        once += published.len();
    }
    assert!(published.is_empty(), "{:?}", published.keys());
    println!(
        "broker killed {} and paused {} times, server killed {} times; {acknowledged} acknowledged, {once} published, \
         {} repeated",
        kills[0],
        kills[1],
        kills[2],
        count - once
    );
    assert!(acknowledged > 100, "{acknowledged}");
    // Each message also has two archive events, one for the sender and one for the recipient.
    assert_eq!(
        first_seen(events(kafka, ARCHIVED).into_iter()).len(),
        once * 2
    );
}

/// Sends numbered messages and records which are acknowledged, until the server dies.
fn send(port: SocketAddr, pair: usize, ledger: &Ledger, stop: &AtomicBool) -> Option<()> {
    // A session on a killed node may still hold an earlier resource.
    let resource = rand::random::<u32>().to_string();
    let mut client = BlockingClient::try_login(port, &format!("sender{pair}"), &resource).ok()?;
    client.try_send("<enable xmlns='urn:xmpp:sm:3'/>").ok()?;
    client.try_read_until("<enabled").ok()?;
    let mut numbers = Vec::new();
    let mut acknowledged = 0;
    while !stop.load(Ordering::Relaxed) {
        while ((numbers.len() - acknowledged) as u64) < WINDOW {
            let number = ledger.sent.fetch_add(1, Ordering::Relaxed);
            numbers.push(number);
            client.try_send(&format!(
                "<message to='receiver{pair}@localhost' type='chat'><body>{number}</body></message>"
            )).ok()?;
        }
        client.try_send("<r xmlns='urn:xmpp:sm:3'/>").ok()?;
        let received = read_response(&mut client)?;
        ledger
            .acknowledged
            .lock()
            .ok()?
            .extend(numbers.get(acknowledged..received)?);
        acknowledged = received;
    }
    Some(())
}

/// Returns the server's `h`. A rejected message would be counted too, so errors fail the test.
fn read_response(client: &mut BlockingClient) -> Option<usize> {
    let before = client.try_read_until("<a ").ok()?;
    assert!(!before.contains("type='error'"), "{before}");
    let answer = client.try_read_until("/>").ok()?;
    let (_, h) = answer.split_once("h='")?;
    h.split_once('\'')?.0.parse().ok()
}
