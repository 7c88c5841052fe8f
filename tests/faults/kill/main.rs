//! Repeatedly kills a server process with SIGKILL at random times under load, and accounts for
//! every acknowledged message. Each must arrive at least once, never twice in one session, and with
//! the same stanza-id if redelivered (delivery: never-twice).
//!
//! `kill BINARY KILLS SEED [sqlite|postgres]`

use std::collections::{BTreeMap, HashMap};
use std::net::{Ipv4Addr, SocketAddr};
use std::os::unix::process::ExitStatusExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use meerkat_backends::postgres::{self, Postgres};
use meerkat_backends::sqlite::{self, Sqlite};
use meerkat_storage::{Store, Write};
use meerkat_tests::client::{Client, PASSWORD};
use meerkat_tests::ports::free_port;
use meerkat_tests::random::Random;
use meerkat_tests::services::postgres::PostgresServer;
use tokio::net::TcpStream;
use tokio::sync::Mutex;
use tokio::time::{sleep, timeout};
use xmpp_core::sasl::{ScramHash, ScramSecret};
use xmpp_core::xml::Frame;
use xmpp_core::{BareJid, Kind, Stanza, ns};

const PAIRS: usize = 12;
const SIGKILL: i32 = 9;
/// Maximum number of unacknowledged messages per sender.
const WINDOW: u64 = 20;
/// Idle time after which a receiver expects no further messages.
const QUIET: Duration = Duration::from_secs(3);
/// Timeout for a start, a login, or the next message of a backlog. Allows for a busy machine.
const TIMEOUT: Duration = Duration::from_mins(1);

/// The delivery record of one pair, across all restarts of the server.
#[derive(Default)]
struct Ledger {
    sent: AtomicU64,
    /// Numbers of the acknowledged messages.
    acknowledged: Mutex<Vec<u64>>,
    /// The stanza-id of every received message, by message number.
    arrived: Mutex<HashMap<u64, String>>,
    faults: Mutex<Vec<String>>,
}

impl Ledger {
    /// Returns whether every acknowledged message has arrived.
    async fn is_whole(&self) -> bool {
        let numbers = self.acknowledged.lock().await;
        let arrived = self.arrived.lock().await;
        numbers.iter().all(|number| arrived.contains_key(number))
    }
}

#[tokio::main]
async fn main() {
    let arguments: Vec<String> = std::env::args().collect();
    let [_, binary, kills, seed, store @ ..] = &arguments[..] else {
        panic!("usage: kill BINARY KILLS SEED [sqlite|postgres]")
    };
    let kills: u32 = kills.parse().expect("KILLS must be a number");
    let seed: u64 = seed.parse().expect("SEED must be a number");
    println!(
        "kill: {kills} kills, seed {seed}, {}",
        store.first().map_or("sqlite", |store| store)
    );
    let folder = tempfile::TempDir::new().expect("failed to create a directory");
    // Keep fsync on: the database is not killed, but the test relies on its commits.
    let postgres = store
        .iter()
        .any(|store| store == "postgres")
        .then(|| PostgresServer::start(""));
    let database = postgres.as_ref().map(|postgres| postgres.url("postgres"));
    make_accounts(folder.path(), database.as_deref()).await;
    let port = free_port();
    let config = write_config(folder.path(), port, database.as_deref());
    let ledgers: Vec<Arc<Ledger>> = (0..PAIRS).map(|_| Arc::default()).collect();
    let mut rng = Random::new(seed);
    for life in 0..kills {
        let acknowledged = acknowledged(&ledgers).await;
        let mut server = start(binary, &config, port).await;
        let mut tasks = tokio::task::JoinSet::new();
        for (pair, ledger) in ledgers.iter().enumerate() {
            tasks.spawn(send(port, pair, ledger.clone()));
            // Some receivers stay offline during a run of the server, and some log in late.
            if rng.below(4) > 0 {
                tasks.spawn(receive(port, pair, ledger.clone(), rng.below(60)));
            }
        }
        // Even runs are killed regardless of progress, possibly during logins. Odd runs first wait
        // for an acknowledgement, so that the test is meaningful on a busy machine.
        if life % 2 == 1 {
            until_acknowledged(&ledgers, acknowledged).await;
        }
        sleep(Duration::from_millis(100 + rng.below(350))).await;
        kill(&mut server);
        while tasks.join_next().await.is_some() {}
        if (life + 1) % 50 == 0 {
            println!("kill: {} lives", life + 1);
        }
    }
    let mut server = start(binary, &config, port).await;
    let mut tasks = tokio::task::JoinSet::new();
    for (pair, ledger) in ledgers.iter().enumerate() {
        tasks.spawn(receive_rest(port, pair, ledger.clone()));
    }
    while tasks.join_next().await.is_some() {}
    kill(&mut server);
    std::process::exit(report(&ledgers).await);
}

fn kill(server: &mut Child) {
    server.kill().expect("failed to kill the server");
    let status = server.wait().expect("failed to wait for the server");
    assert_eq!(
        status.signal(),
        Some(SIGKILL),
        "the server had exited: {status}"
    );
}

/// Returns the number of messages acknowledged so far.
async fn acknowledged(ledgers: &[Arc<Ledger>]) -> usize {
    let mut count = 0;
    for ledger in ledgers {
        count += ledger.acknowledged.lock().await.len();
    }
    count
}

async fn until_acknowledged(ledgers: &[Arc<Ledger>], before: usize) {
    let started = Instant::now();
    while acknowledged(ledgers).await == before {
        assert!(
            started.elapsed() < TIMEOUT,
            "timed out waiting for an acknowledgement"
        );
        sleep(Duration::from_millis(10)).await;
    }
}

async fn report(ledgers: &[Arc<Ledger>]) -> i32 {
    let mut sent = 0;
    let mut acknowledged = 0;
    let mut arrived = 0;
    let mut lost = 0;
    let mut faults = Vec::new();
    for (pair, ledger) in ledgers.iter().enumerate() {
        let numbers = ledger.acknowledged.lock().await;
        let received = ledger.arrived.lock().await;
        sent += ledger.sent.load(Ordering::Relaxed);
        acknowledged += numbers.len();
        arrived += received.len();
        let missing: Vec<&u64> = numbers
            .iter()
            .filter(|number| !received.contains_key(number))
            .collect();
        lost += missing.len();
        if !missing.is_empty() {
            faults.push(format!(
                "pair {pair}: acknowledged messages were lost: {missing:?}"
            ));
        }
        faults.extend(
            ledger
                .faults
                .lock()
                .await
                .iter()
                .map(|fault| format!("pair {pair}: {fault}")),
        );
    }
    if sent == acknowledged as u64 {
        faults.push("invalid run: no kill interrupted a message".to_owned());
    }
    faults.iter().for_each(|fault| println!("kill: {fault}"));
    println!(
        "kill: sent {sent}, acknowledged {acknowledged}, arrived {arrived}, lost {lost}, faults {}",
        faults.len()
    );
    let bad = !faults.is_empty() || acknowledged == 0;
    println!("{} passed, {} failed", u32::from(!bad), u32::from(bad));
    i32::from(bad)
}

/// Sends numbered messages and records their acknowledgements until the server dies.
async fn send(port: u16, pair: usize, ledger: Arc<Ledger>) {
    let Some(mut client) = Client::login(address(port), &format!("sender{pair}")).await else {
        return;
    };
    let mut outstanding: BTreeMap<u64, u64> = BTreeMap::new();
    let mut count = 0;
    loop {
        while (outstanding.len() as u64) < WINDOW {
            let number = ledger.sent.fetch_add(1, Ordering::Relaxed);
            count += 1;
            outstanding.insert(count, number);
            let message = format!(
                "<message to='receiver{pair}@localhost' type='chat' id='n{number}'><body>{number}</body></message><r xmlns='{}'/>",
                ns::SM
            );
            if !client.send(&message).await {
                return;
            }
        }
        match client.next().await {
            Some(Frame::Element(element)) if element.is("a", ns::SM) => {
                let h: u64 = element
                    .attribute("h")
                    .and_then(|h| h.parse().ok())
                    .unwrap_or(0);
                let later = outstanding.split_off(&(h + 1));
                ledger
                    .acknowledged
                    .lock()
                    .await
                    .extend(outstanding.into_values());
                outstanding = later;
            }
            Some(Frame::Stanza(stanza)) if stanza.is_error() => {
                ledger
                    .faults
                    .lock()
                    .await
                    .push(format!("received an error: {:?}", stanza.error()));
            }
            Some(_) => {}
            None => return,
        }
    }
}

/// Logs in, if possible, and receives until the server dies.
async fn receive(port: u16, pair: usize, ledger: Arc<Ledger>, late_ms: u64) {
    sleep(Duration::from_millis(late_ms)).await;
    if let Some(client) = Client::login(address(port), &format!("receiver{pair}")).await {
        receive_on(client, &ledger).await;
    }
}

/// Receives the remaining messages. The last server run is not killed, so failed logins are
/// retried.
async fn receive_rest(port: u16, pair: usize, ledger: Arc<Ledger>) {
    let started = Instant::now();
    while started.elapsed() < TIMEOUT {
        if let Some(client) = Client::login(address(port), &format!("receiver{pair}")).await {
            return receive_on(client, &ledger).await;
        }
        sleep(Duration::from_millis(500)).await;
    }
}

/// Receives and acknowledges until all messages have arrived and the stream is idle, or the server
/// dies.
async fn receive_on(mut client: Client, ledger: &Ledger) {
    if !client.send("<presence/>").await {
        return;
    }
    let mut handled = 0;
    let mut last = None;
    let mut last_arrival = Instant::now();
    loop {
        let frame = match timeout(QUIET, client.next()).await {
            Ok(Some(frame)) => frame,
            Err(_) if last_arrival.elapsed() < TIMEOUT && !ledger.is_whole().await => continue,
            Ok(None) | Err(_) => return,
        };
        match frame {
            Frame::Stanza(stanza) => {
                handled += 1;
                if stanza.kind == Kind::Message {
                    last_arrival = Instant::now();
                    note(ledger, &stanza, &mut last).await;
                }
            }
            Frame::Element(element) if element.is("r", ns::SM) => {
                // The next read detects a closed connection.
                client
                    .send(&format!("<a xmlns='{}' h='{handled}'/>", ns::SM))
                    .await;
            }
            _ => {}
        }
    }
}

async fn note(ledger: &Ledger, stanza: &Stanza, last: &mut Option<u64>) {
    let Some(number) = stanza
        .payload
        .text_of("body", ns::CLIENT)
        .and_then(|body| body.parse::<u64>().ok())
    else {
        return;
    };
    let id = stanza.payload.get("stanza-id", ns::STANZA_ID);
    let id = id
        .and_then(|id| id.attribute("id").map(str::to_owned))
        .unwrap_or_default();
    let mut faults = ledger.faults.lock().await;
    if id.is_empty() {
        faults.push(format!("{number} arrived without a stanza-id"));
    }
    if last.is_some_and(|last| last >= number) {
        faults.push(format!("{number} arrived after {last:?} in one session"));
    }
    *last = Some(number);
    if let Some(before) = ledger.arrived.lock().await.insert(number, id.clone())
        && before != id
    {
        faults.push(format!(
            "{number} was redelivered with a different stanza-id"
        ));
    }
}

async fn make_accounts(folder: &Path, database: Option<&str>) {
    let store: Box<dyn Store> = match database {
        Some(url) => {
            let options = postgres::Options::new(url).expect("invalid URL");
            Box::new(
                Postgres::open(options)
                    .await
                    .expect("failed to open the database"),
            )
        }
        None => {
            let options = sqlite::Options::new(folder.join("meerkat.db"));
            Box::new(
                Sqlite::open(options)
                    .await
                    .expect("failed to open the database"),
            )
        }
    };
    for name in (0..PAIRS).flat_map(|pair| [format!("sender{pair}"), format!("receiver{pair}")]) {
        let secret = ScramSecret::derive(ScramHash::Sha256, PASSWORD, b"a salt of 16 byt", 1)
            .expect("failed to derive SCRAM credentials");
        let jid = BareJid::new(Some(&name), "localhost").expect("invalid JID");
        let write = Write::CreateAccount {
            jid,
            secrets: vec![secret],
            time: 1,
            roster_epoch: 1,
        };
        store
            .write(write)
            .await
            .expect("failed to create an account");
    }
    store.close().await;
}

fn write_config(folder: &Path, port: u16, database: Option<&str>) -> std::path::PathBuf {
    let storage = database
        .map(|url| format!("[storage]\nmain = \"postgres\"\n[storage.postgres]\nurl = {url:?}\n"));
    let config = format!(
        "[general]\ndata_dir = {:?}\nlog_level = \"warn\"\n[auth]\nplain_without_tls = true\n\
         [limits]\noffline_messages = 1000000\n\
         [listen]\nhttp = []\nmetrics = []\n[[listen.c2s]]\nip = \"127.0.0.1\"\nport = {port}\ntls = \"none\"\n\
         [[listen.s2s]]\nport = 0\n[[listen.component]]\nport = 0\n{}",
        folder.display(),
        storage.unwrap_or_default()
    );
    let file = folder.join("meerkat.toml");
    std::fs::write(&file, config).expect("failed to write the configuration");
    file
}

async fn start(binary: &str, config: &Path, port: u16) -> Child {
    let mut child = Command::new(binary)
        .arg("--config")
        .arg(config)
        .stdout(Stdio::null())
        .spawn()
        .expect("failed to start the server");
    let started = Instant::now();
    loop {
        let Err(error) = TcpStream::connect(("127.0.0.1", port)).await else {
            return child;
        };
        let has_ended = child
            .try_wait()
            .expect("failed to poll the server")
            .is_some();
        if has_ended || started.elapsed() > TIMEOUT {
            // Otherwise the server would outlive this program.
            let _ = child.kill();
            panic!("the server failed to start: {error}");
        }
        sleep(Duration::from_millis(10)).await;
    }
}

fn address(port: u16) -> SocketAddr {
    (Ipv4Addr::LOCALHOST, port).into()
}
