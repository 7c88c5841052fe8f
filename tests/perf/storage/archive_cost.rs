//! Benchmarks the MAM archive: CPU time per message while filling it, and page latency at any depth
//! for an account that has one in fifty messages. It uses SQLite, or an empty PostgreSQL database
//! in which the messages are spread over twelve monthly partitions.
//!
//! ```text
//! cargo run --release -p meerkat-tests --example archive_cost [MESSAGES [FOLDER | postgres://...]]
//! ```
//!
//! If FOLDER contains a `meerkat.db`, or the database contains messages, it is assumed to come from
//! an earlier run with the same MESSAGES, and only pages are measured. CPU time covers this process
//! only, not the database server.
//!
//! With the default of one million messages, the heavy account has 20,000.

use std::assert_matches;
use std::path::Path;
use std::time::{Duration, Instant};

use bytes::Bytes;
use meerkat_backends::postgres::{self, Postgres};
use meerkat_backends::sqlite::{Options, Sqlite};
use meerkat_storage::archive::{ArchiveFilter, PageEnd, RemoteJidHash, RetentionPolicy};
use meerkat_storage::{
    AccountNumber, Job, MessageId, NewMessage, Owner, Role, Store, Write, WriteResult,
};
use sqlx::Connection;
use sqlx::postgres::PgConnection;
use tempfile::TempDir;
use xmpp_core::BareJid;

const OWNERS: u64 = 1_000;
/// The account that has one in fifty messages.
const HEAVY: AccountNumber = AccountNumber(1);
const RARE: RemoteJidHash = RemoteJidHash(999);
const BATCH: u64 = 256;
const START: u64 = 1_795_261_800_000;
const PAGE: usize = 50;
const PAGES: u64 = 2_000;
const MONTHS: u64 = 12;

#[tokio::main(worker_threads = 2)]
async fn main() {
    let mut arguments = std::env::args().skip(1);
    let messages: u64 = arguments
        .next()
        .and_then(|number| number.parse().ok())
        .unwrap_or(1_000_000);
    let folder = arguments
        .next()
        .unwrap_or_else(|| std::env::temp_dir().display().to_string());
    if folder.starts_with("postgres") {
        return in_postgres(&folder, messages).await;
    }
    let created = Path::new(&folder).join("meerkat.db");
    if created.exists() {
        let store = Sqlite::open(Options::new(created))
            .await
            .expect("failed to open the store");
        pages(&store, messages, MessageId(0), MessageId(messages)).await;
        return store.close().await;
    }
    let folder = TempDir::new_in(folder).expect("failed to create a directory");
    let path = folder.path().join("meerkat.db");
    let store = Sqlite::open(Options::new(path.clone()))
        .await
        .expect("failed to open the store");
    accounts(&store).await;
    let (first, last) = fill(&store, messages, None).await;
    println!(
        "the file has {} MiB",
        path.metadata().map_or(0, |metadata| metadata.len() >> 20)
    );
    pages(&store, messages, first, last).await;
    store.close().await;
}

async fn in_postgres(url: &str, messages: u64) {
    let store = Postgres::open(postgres::Options::new(url).expect("invalid URL"))
        .await
        .expect("failed to open the store");
    let mut connection = PgConnection::connect(url).await.expect("failed to connect");
    let created = sqlx::query_as("SELECT min(id), max(id) FROM message")
        .fetch_one(&mut connection)
        .await;
    let (first, last) = match created.expect("failed to read the ID range") {
        (Some(first), Some(last)) => (
            MessageId(i64::cast_unsigned(first)),
            MessageId(i64::cast_unsigned(last)),
        ),
        (None, _) | (_, None) => {
            accounts(&store).await;
            let ids = fill(&store, messages, Some(&mut connection)).await;
            sqlx::raw_sql("VACUUM ANALYZE")
                .execute(&mut connection)
                .await
                .expect("VACUUM failed");
            ids
        }
    };
    let size = sqlx::query_scalar("SELECT pg_database_size(current_database()) >> 20");
    let size: i64 = size
        .fetch_one(&mut connection)
        .await
        .expect("failed to read the size");
    println!("the database has {size} MiB");
    pages(&store, messages, first, last).await;
    store.close().await;
}

async fn accounts(store: &dyn Store) {
    for roster_epoch in 0..OWNERS {
        let jid = BareJid::parse(&format!("user{roster_epoch}@example.com")).expect("invalid JID");
        let write = Write::CreateAccount {
            jid,
            secrets: vec![],
            time: 0,
            roster_epoch,
        };
        assert_matches!(store.write(write).await, Ok(WriteResult::Account(_)));
    }
}

/// Fills the store, and returns the first and last IDs. With `months`, each twelfth of the messages
/// goes into a new monthly partition.
async fn fill(
    store: &dyn Store,
    messages: u64,
    mut months: Option<&mut PgConnection>,
) -> (MessageId, MessageId) {
    let start = Instant::now();
    let used = cpu();
    let mut oldest = None;
    let mut last = MessageId(0);
    let month = (messages / MONTHS).next_multiple_of(BATCH);
    for first in (0..messages).step_by(BATCH as usize) {
        if let Some(connection) = months.as_deref_mut()
            && first > 0
            && first.is_multiple_of(month)
        {
            let next = "SELECT setval('message_id', (meerkat_month(meerkat_now(), 1)).first)";
            sqlx::raw_sql(next)
                .execute(connection)
                .await
                .expect("failed to advance the ID sequence");
            let lease = store
                .lease(Job::Partitions, "measuring", Duration::from_mins(1))
                .await
                .expect("failed to request the lease");
            let maintained = store
                .maintain_archives(
                    &lease.expect("the lease is taken"),
                    &RetentionPolicy::default(),
                )
                .await;
            maintained.expect("failed to create a partition");
        }
        let drafts = (first..first + BATCH).map(draft).collect();
        let ids = store.save(drafts).await.expect("failed to save messages");
        oldest = oldest.or(ids.first().copied());
        last = *ids.last().expect("the batch is not empty");
    }
    let time = start.elapsed().as_secs_f64();
    let cpu = (cpu() - used).as_secs_f64();
    let rate = messages as f64 / time;
    println!(
        "filled: {:.1} us of CPU a message, {rate:.0} messages/s",
        cpu * 1e6 / messages as f64
    );
    (oldest.unwrap_or_default(), last)
}

/// Returns a message that two accounts store, as in a one-to-one chat.
fn draft(number: u64) -> NewMessage {
    let random = number.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 20;
    let sender = if number.is_multiple_of(50) {
        HEAVY
    } else {
        AccountNumber(random % (OWNERS - 1) + 2)
    };
    let recipient = AccountNumber((random >> 12) % (OWNERS - 1) + 2);
    let archived = |sent| Role {
        waits: false,
        archived: true,
        sent,
    };
    // One in a thousand of the heavy account's messages is with the rare peer.
    let peer = if number.is_multiple_of(50_000) {
        RARE
    } else {
        RemoteJidHash(recipient.0 % 20)
    };
    let owners = [
        Owner {
            account: sender,
            role: archived(true),
            peer,
        },
        Owner {
            account: recipient,
            role: archived(false),
            peer: RemoteJidHash(sender.0 % 20),
        },
    ]
    .into();
    let stanza = Bytes::from(format!("{:a<400}", format!("<message id='{number}'>")));
    NewMessage {
        time: START + number * 100,
        owners,
        stanza,
    }
}

/// Builds the query for the nth page.
type Question<'a> = Box<dyn Fn(u64) -> (ArchiveFilter, PageEnd) + 'a>;

async fn pages(store: &dyn Store, messages: u64, first: MessageId, last: MessageId) {
    let at = |n: u64| n.wrapping_mul(0x9e37_79b9_7f4a_7c15) % messages;
    let id_at = |n: u64| {
        MessageId(first.0 + ((last.0 - first.0) as f64 * (at(n) as f64 / messages as f64)) as u64)
    };
    let all = ArchiveFilter::default();
    let kinds: [(&str, Question<'_>); 7] = [
        (
            "the last page",
            Box::new(|_| (ArchiveFilter::default(), PageEnd::Newest)),
        ),
        (
            "behind an id",
            Box::new(|n| {
                (
                    ArchiveFilter {
                        after: Some(id_at(n)),
                        ..all.clone()
                    },
                    PageEnd::Oldest,
                )
            }),
        ),
        (
            "before an id",
            Box::new(|n| {
                (
                    ArchiveFilter {
                        before: Some(id_at(n)),
                        ..all.clone()
                    },
                    PageEnd::Newest,
                )
            }),
        ),
        (
            "behind an id, with one peer",
            Box::new(|n| {
                let after = Some(id_at(n));
                (
                    ArchiveFilter {
                        after,
                        with: Some(RemoteJidHash(n % 20)),
                        ..all.clone()
                    },
                    PageEnd::Oldest,
                )
            }),
        ),
        (
            "with a peer of few messages",
            Box::new(|n| {
                let before = Some(id_at(n));
                (
                    ArchiveFilter {
                        before,
                        with: Some(RARE),
                        ..all.clone()
                    },
                    PageEnd::Newest,
                )
            }),
        ),
        (
            "the last before a time",
            Box::new(|n| {
                (
                    ArchiveFilter {
                        end: Some(START + at(n) * 100),
                        ..all.clone()
                    },
                    PageEnd::Newest,
                )
            }),
        ),
        (
            "from a time on",
            Box::new(|n| {
                (
                    ArchiveFilter {
                        start: Some(START + at(n) * 100),
                        ..all.clone()
                    },
                    PageEnd::Oldest,
                )
            }),
        ),
    ];
    for (name, filter) in kinds {
        let mut times: Vec<Duration> = Vec::new();
        for n in 0..PAGES {
            let (filter, end) = filter(n);
            let start = Instant::now();
            store
                .archived(HEAVY, &filter, end, PAGE)
                .await
                .expect("failed to read a page");
            times.push(start.elapsed());
        }
        times.sort_unstable();
        let quantile = |of: usize| times[times.len() * of / 100].as_secs_f64() * 1e3;
        println!(
            "{name}: p50 {:.2} ms, p99 {:.2} ms",
            quantile(50),
            quantile(99)
        );
    }
}

/// Returns the CPU time of all threads of this process (proc_pid_stat(5): utime and stime, in
/// hundredths of a second).
fn cpu() -> Duration {
    let stat = std::fs::read_to_string("/proc/self/stat").expect("failed to read /proc/self/stat");
    let fields: Vec<&str> = stat
        .rsplit(')')
        .next()
        .unwrap_or_default()
        .split_whitespace()
        .collect();
    let ticks = |field: usize| {
        fields
            .get(field)
            .and_then(|ticks| ticks.parse().ok())
            .unwrap_or(0u64)
    };
    Duration::from_millis((ticks(11) + ticks(12)) * 10)
}
