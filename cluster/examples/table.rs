//! Measures the memory use of a million sessions, and the time of a lookup and of a snapshot.
//!
//! `cargo run --release -p cluster --example table [sessions]`

use std::io::{BufReader, BufWriter, Seek};
use std::time::Instant;

use cluster::{Boot, Command, NodeId, Presence, Reply, SessionId, SessionTable};
use xmpp_core::Jid;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const NODES: u64 = 50;
const LOOKUPS: u64 = 200_000;

fn main() {
    let wanted = std::env::args().nth(1).and_then(|text| text.parse().ok());
    let sessions: u64 = wanted.unwrap_or(1_000_000);
    let before = resident_bytes();
    let table = SessionTable::default();
    let boots: Vec<Boot> = (0..NODES).map(|node| up(&table, node)).collect();
    let started = Instant::now();
    for number in 0..sessions {
        let node = number % NODES;
        let session = SessionId {
            node: NodeId(node as u32),
            number,
        };
        let jid = Jid::parse(&format!(
            "user{number}@example.org/phone-{:04x}",
            number * 7 % 65536
        ));
        let jid = jid.expect("an address");
        table.apply(Command::Open {
            jid: jid.clone(),
            session,
        });
        table.apply(Command::Presence {
            jid,
            session,
            presence: Presence::Willing,
        });
    }
    println!("{sessions} binds with presence: {:?}", started.elapsed());
    println!(
        "{} bytes per session (resident)",
        (resident_bytes() - before) / sessions
    );

    let account = |number: u64| {
        let text = format!("user{}@example.org", number * 7919 % sessions);
        Jid::parse(&text).expect("an address").bare()
    };
    let accounts: Vec<_> = (0..LOOKUPS).map(account).collect();
    let round = |_| {
        let started = Instant::now();
        assert!(accounts.iter().all(|one| table.find(one).len() == 1));
        started.elapsed() / LOOKUPS as u32
    };
    let fastest = (0..10).map(round).min().unwrap_or_default();
    println!("{fastest:?} per lookup");

    let mut file = tempfile::tempfile().expect("a file");
    let started = Instant::now();
    let frozen = table.freeze();
    println!("frozen in {:?}", started.elapsed());
    frozen
        .write(&mut BufWriter::new(&file))
        .expect("a snapshot");
    println!(
        "snapshot in {:?}, {} bytes",
        started.elapsed(),
        file.metadata().expect("file metadata").len()
    );
    drop(frozen);

    file.rewind().expect("a seekable file");
    let other = SessionTable::default();
    let started = Instant::now();
    other
        .restore(&mut BufReader::new(&file))
        .expect("a restored table");
    println!(
        "restored in {:?}: {} sessions",
        started.elapsed(),
        other.len()
    );

    let started = Instant::now();
    let down = table.apply(Command::NodeDown {
        node: NodeId(7),
        boot: boots[7],
    });
    let Reply::NodeDown { gone: lost } = down else {
        panic!("{down:?}")
    };
    println!(
        "node with {} sessions declared down in {:?}",
        lost.len(),
        started.elapsed()
    );
}

fn up(table: &SessionTable, node: u64) -> Boot {
    match table.apply(Command::NodeUp {
        node: NodeId(node as u32),
        start: 1_700_000_000_000_000 + node,
    }) {
        Reply::NodeUp { boot, .. } => boot,
        other => panic!("{other:?}"),
    }
}

fn resident_bytes() -> u64 {
    let text = std::fs::read_to_string("/proc/self/statm").expect("statm");
    let pages: u64 = text
        .split(' ')
        .nth(1)
        .and_then(|pages| pages.parse().ok())
        .expect("pages");
    pages * 4096
}
