//! Tests specific to the SQLite store: its file, the file's contents, and crash recovery.

mod batching;
mod compact_rows;
mod crashes;
mod declarations;
mod faults;
mod files;
mod logins;
mod logouts;
mod owned;
mod plans;
mod restore;
mod rosters;
mod runs;
mod subscriptions;
mod texts;
mod wal;

use bytes::Bytes;
use rusqlite::fallible_iterator::FallibleIterator;
use tempfile::TempDir;
use xmpp_core::BareJid;

use super::*;

struct TestDir {
    folder: TempDir,
}

impl TestDir {
    fn new() -> TestDir {
        TestDir {
            folder: TempDir::new().expect("a directory"),
        }
    }

    fn path(&self) -> std::path::PathBuf {
        self.folder.path().join("meerkat.db")
    }

    async fn open(&self) -> Sqlite {
        self.try_open().await.expect("the store opens")
    }

    /// Opens the store with its default options, and records its commits.
    async fn open_observed(&self) -> (Sqlite, Arc<Commits>) {
        let seen = Arc::new(Commits::default());
        let options = Options {
            watch: seen.clone(),
            ..Options::new(self.path())
        };
        (Sqlite::open(options).await.expect("opens"), seen)
    }

    async fn try_open(&self) -> Result<Sqlite, StoreError> {
        Sqlite::open(Options {
            bulk_rows: 2048,
            ..Options::new(self.path())
        })
        .await
    }

    /// Returns the error from opening the store, as an operator sees it.
    async fn open_error(&self) -> StoreError {
        self.try_open()
            .await
            .err()
            .expect("the store does not open")
    }

    /// Runs SQL directly on the file, and returns the first value or 0.
    async fn sql(&self, sql: &str) -> i64 {
        let (path, sql) = (self.path(), sql.to_owned());
        let run = move || {
            let connection = rusqlite::Connection::open(path)?;
            connection.execute_batch("PRAGMA journal_mode = WAL; PRAGMA secure_delete = FAST")?;
            let mut statements = rusqlite::Batch::new(&connection, &sql);
            let mut first = None;
            while let Some(mut statement) = statements.next()? {
                let mut rows = statement.raw_query();
                while let Some(row) = rows.next()? {
                    first.get_or_insert(row.get(0).unwrap_or(0));
                }
            }
            rusqlite::Result::Ok(first.unwrap_or(0))
        };
        let value: rusqlite::Result<i64> = tokio::task::spawn_blocking(run).await.expect("runs");
        value.expect("valid SQL")
    }
}

impl TestDir {
    /// Runs a query, and returns its first column.
    async fn texts(&self, sql: &str) -> Vec<String> {
        let connection = Options::new(self.path()).connect().expect("connects");
        let texts = connection.all(sql, &[]);
        texts.expect("valid SQL")
    }
}

async fn account(store: &Sqlite, jid: &str) -> AccountNumber {
    let jid = BareJid::parse(jid).expect("a JID");
    match store
        .write(Write::CreateAccount {
            jid,
            secrets: vec![],
            time: 1,
            roster_epoch: 7,
        })
        .await
    {
        Ok(WriteResult::Account(number)) => number,
        other => panic!("{other:?}"),
    }
}

fn drafts(owner: AccountNumber, bodies: std::ops::Range<usize>, padding: usize) -> Vec<NewMessage> {
    let owners = [Owner::queued(owner)];
    let stanza = |body: usize| Bytes::from(format!("{body}{:padding$}", ""));
    bodies
        .map(|body| NewMessage {
            time: 1,
            owners: owners.into_iter().collect(),
            stanza: stanza(body),
        })
        .collect()
}

async fn save(
    store: &Sqlite,
    owner: AccountNumber,
    bodies: std::ops::Range<usize>,
) -> Vec<MessageId> {
    store.save(drafts(owner, bodies, 0)).await.expect("saves")
}

async fn bodies(store: &Sqlite, owner: AccountNumber) -> Vec<usize> {
    let waiting = store
        .waiting(owner, MessageId(0), usize::MAX)
        .await
        .expect("reads");
    let text = |message: &StoredMessage| {
        String::from_utf8_lossy(&message.stanza)
            .trim()
            .parse()
            .expect("a number")
    };
    waiting.iter().map(text).collect()
}

/// Drives maintenance until `done`. Each probe is a commit, and one maintenance slice runs after
/// each commit.
async fn work_until(store: &Sqlite, mut done: impl FnMut(&mut WriteState) -> bool) {
    for _ in 0..2000 {
        if done(&mut store.write_state.lock()) {
            return;
        }
        store.health().await.expect("the store writes");
    }
    panic!("maintenance did not finish");
}

/// Records the number of writes in each commit.
#[derive(Debug, Default)]
struct Commits(Mutex<Vec<usize>>);

impl StoreObserver for Commits {
    fn committed(&self, writes: usize, _: Duration) {
        self.0.lock().push(writes);
    }

    fn failed(&self, _: &StoreError) {}

    fn queue_full(&self, _: QueueFull) {}
}
