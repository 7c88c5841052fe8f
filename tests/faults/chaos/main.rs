//! Chaos test of a cluster of server processes, each in its own network namespace. It injects each
//! fault under load, and then accounts for every acknowledged message. Start it with
//! `tests/faults/chaos/run`.
//!
//! `chaos BINARY [--nodes 3] [--seconds 60] [--store postgres|sqlite] [--keep FOLDER] [FAULT ...]`, or
//! `chaos BINARY --released BINARY [--nodes 3] ... upgrade`, where all nodes start on the released
//! version. The senders saturate the machine, unless `--send-interval-ms N` limits each of them.

mod account;
mod clients;
mod disk;
mod faults;
mod net;
mod nodes;
mod upgrade;

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use account::Account;
use clients::{Ledger, PAIRS, WITNESS, World};
use faults::Fault;
use meerkat_tests::{speed, wait_until};
use nodes::Nodes;
use tokio::task::JoinSet;
use tokio::time::sleep;

struct Arguments {
    binary: PathBuf,
    /// The server binary of the released version.
    released: Option<PathBuf>,
    nodes: usize,
    seconds: u64,
    send_interval: Duration,
    /// Whether the nodes share a PostgreSQL database, rather than replicate SQLite.
    on_postgres: bool,
    keep: Option<PathBuf>,
    faults: Vec<Fault>,
}

#[tokio::main]
async fn main() {
    let arguments = arguments();
    let temporary = tempfile::TempDir::new().expect("failed to create a directory");
    let folder = arguments
        .keep
        .clone()
        .unwrap_or_else(|| temporary.path().to_owned());
    std::fs::create_dir_all(&folder).expect("failed to create a directory");
    let mut nodes = Nodes::new(
        arguments.nodes,
        &folder,
        &arguments.binary,
        arguments.released.as_deref(),
        arguments.on_postgres,
    );
    // With SQLite, a node's disk also holds the database, and its writes in the Raft log.
    let disk_megabytes = if arguments.on_postgres { 96 } else { 1024 };
    for node in 0..nodes.count {
        disk::create(&nodes.data(node), disk_megabytes);
        nodes.start(node);
    }
    match nodes.agree(Duration::from_mins(1)).await {
        Ok(seconds) => println!(
            "chaos: {} nodes are one cluster after {seconds:.1} s",
            nodes.count
        ),
        Err(error) => panic!(
            "the nodes did not form a cluster: {error}; their logs are in {}",
            folder.display()
        ),
    }
    account::make_accounts(&nodes, &folder, WITNESS + 1);
    println!("{HEAD}");
    let mut bad = 0;
    for (fault, number) in arguments.faults.into_iter().zip(0..) {
        if !arguments.on_postgres {
            // The archives grow with each fault, by an amount that depends on the machine's speed.
            for node in 0..nodes.count {
                disk::grow_with_database(&nodes.data(node), disk_megabytes);
            }
        }
        bad += u32::from(
            !act(
                number,
                fault,
                &mut nodes,
                Duration::from_secs(arguments.seconds),
                arguments.send_interval,
            )
            .await,
        );
    }
    println!("{} failed", bad);
    if bad > 0 && arguments.keep.is_none() {
        let kept = temporary.keep();
        println!("chaos: the nodes' logs are in {}", kept.display());
    }
    drop(nodes);
    std::process::exit(i32::from(bad > 0));
}

const HEAD: &str = "\
| fault | sent | acknowledged | refused | arrived | lost | missing in archives | faults | binds again after | agree after | longest out | resumed (elsewhere), not |
|---|---|---|---|---|---|---|---|---|---|---|---|";

/// Runs one fault and its accounting. Returns `true` if it passed.
async fn act(
    number: u64,
    fault: Fault,
    nodes: &mut Nodes,
    lasts: Duration,
    send_interval: Duration,
) -> bool {
    let addresses = (0..nodes.count)
        .map(|node| nodes.client_address(node))
        .collect();
    let ledger = |_| Ledger {
        first: 1_000_000 * number,
        ..Ledger::default()
    };
    let world = Arc::new(World {
        addresses,
        ledgers: (0..=WITNESS).map(ledger).collect(),
        send_interval: send_interval.into(),
        ..World::default()
    });
    let mut senders = JoinSet::new();
    let mut receivers = JoinSet::new();
    for pair in 0..PAIRS {
        senders.spawn(clients::send(world.clone(), pair));
    }
    for pair in 0..=WITNESS {
        receivers.spawn(clients::receive(world.clone(), pair));
    }
    wait_until!(
        Duration::from_mins(2),
        world.is_flowing() && world.logins() > 2 * PAIRS,
        "the load does not start before {}",
        fault.name()
    );
    let logins = world.logins();
    let mut seen = faults::happen(fault, nodes, &world, &mut senders, lasts).await;
    let agreed = nodes.agree(Duration::from_mins(1)).await;
    sleep(Duration::from_secs(2)).await;
    // The set of messages that must arrive is final only once the senders have stopped.
    world.stop_sending.store(true, Ordering::Relaxed);
    senders.join_all().await;
    until_all_arrived(&world.ledgers).await;
    world.stop.store(true, Ordering::Relaxed);
    receivers.join_all().await;
    let replica = number as usize % nodes.count;
    let mut account = Box::pin(account::account(nodes, replica, &world.ledgers)).await;
    if fault.stops_a_node() && world.logins() == logins {
        seen.invalidate("no client lost its connection");
    }
    account.faults.extend(seen.notes);
    if fault.is_planned() && account.refused > 0 {
        account.faults.push(format!(
            "{} messages were rejected during planned maintenance",
            account.refused
        ));
    }
    let agree = match agreed {
        Ok(seconds) => {
            if seconds > 10.0 && speed::is_checked() {
                account
                    .faults
                    .push(format!("the nodes converged only after {seconds:.1} s"));
            }
            format!("{seconds:.1} s")
        }
        Err(error) => {
            account
                .faults
                .push(format!("the nodes did not converge: {error}"));
            "never".into()
        }
    };
    report(fault, &account, &world, seen.binds_again, &agree)
}

fn report(
    fault: Fault,
    account: &Account,
    world: &World,
    binds: Option<Duration>,
    agree: &str,
) -> bool {
    let count = |counter: &std::sync::atomic::AtomicUsize| counter.load(Ordering::Relaxed);
    println!(
        "| {} | {} | {} | {} | {} | {} | {} | {} | {} | {agree} | {:.1} s | {} ({}), {} |",
        fault.name(),
        account.sent,
        account.acknowledged,
        account.refused,
        account.arrived,
        account.lost,
        account.missing_in_archives,
        account.faults.len(),
        binds.map_or("-".into(), |time| format!("{:.1} s", time.as_secs_f64())),
        world.longest_out.lock().as_secs_f64(),
        count(&world.resumed),
        count(&world.resumed_elsewhere),
        count(&world.not_resumed),
    );
    account
        .faults
        .iter()
        .take(20)
        .for_each(|fault| println!("chaos: {fault}"));
    let has_passed = account.faults.is_empty() && account.acknowledged > 0;
    if !has_passed {
        println!("FAILED {}", fault.name());
    }
    has_passed
}

/// Waits until every accepted message has arrived, or a timeout expires: a busy machine may have a
/// backlog of minutes. The initial delay leaves time for duplicates, which arrive slightly later.
async fn until_all_arrived(ledgers: &[Ledger]) {
    let started = Instant::now();
    sleep(Duration::from_secs(5)).await;
    while started.elapsed() < Duration::from_mins(2) {
        let is_complete = |ledger: &Ledger| {
            let arrived = ledger.arrived.lock();
            let refused = ledger.refused.lock();
            ledger
                .acknowledged
                .lock()
                .iter()
                .all(|n| arrived.contains_key(n) || refused.contains(n))
        };
        if ledgers.iter().all(is_complete) {
            return;
        }
        sleep(Duration::from_millis(200)).await;
    }
}

fn arguments() -> Arguments {
    let mut args = std::env::args().skip(1);
    let binary = PathBuf::from(
        args.next()
            .expect("chaos BINARY [--nodes N] [--seconds N] [FAULT ...]"),
    );
    let mut arguments = Arguments {
        binary,
        released: None,
        nodes: 3,
        seconds: 60,
        send_interval: Duration::ZERO,
        on_postgres: true,
        keep: None,
        faults: Vec::new(),
    };
    let number = |text: Option<String>| {
        text.and_then(|text| text.parse().ok())
            .expect("expected a number")
    };
    while let Some(word) = args.next() {
        match word.as_str() {
            "--nodes" => arguments.nodes = number(args.next()) as usize,
            "--seconds" => arguments.seconds = number(args.next()),
            "--send-interval-ms" => {
                arguments.send_interval = Duration::from_millis(number(args.next()))
            }
            "--released" => arguments.released = args.next().map(PathBuf::from),
            "--store" => {
                arguments.on_postgres = match args.next().as_deref() {
                    Some("postgres") => true,
                    Some("sqlite") => false,
                    _ => panic!("--store must be postgres or sqlite"),
                }
            }
            "--keep" => arguments.keep = args.next().map(PathBuf::from),
            name => {
                let fault = Fault::named(name);
                arguments
                    .faults
                    .push(fault.unwrap_or_else(|| panic!("unknown fault: {name}")));
            }
        }
    }
    let count = arguments.nodes;
    if let Some(fault) = arguments.faults.iter().find(|fault| !fault.is_for(count)) {
        panic!("{} does not apply to {count} nodes", fault.name());
    }
    let on_postgres = arguments.on_postgres;
    let suits_store = |fault: &Fault| on_postgres || !fault.needs_postgres();
    if let Some(fault) = arguments.faults.iter().find(|fault| !suits_store(fault)) {
        panic!("{} needs PostgreSQL", fault.name());
    }
    let is_upgrade = matches!(arguments.faults[..], [Fault::Upgrade]);
    if is_upgrade != arguments.released.is_some() {
        panic!("upgrade must be the only fault, and requires --released BINARY");
    }
    if arguments.faults.is_empty() {
        let (faults, left_out): (Vec<Fault>, Vec<Fault>) = Fault::ALL
            .into_iter()
            .partition(|fault| fault.is_for(count));
        left_out.iter().for_each(|fault| {
            println!(
                "chaos: {} needs another number of nodes than {count}, and is left out",
                fault.name()
            )
        });
        for fault in faults {
            if suits_store(&fault) {
                arguments.faults.push(fault);
            } else {
                println!("chaos: {} needs PostgreSQL, and is left out", fault.name());
            }
        }
    }
    arguments
}
