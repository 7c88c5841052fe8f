//! An empty store, and the helpers that most tests need.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use meerkat_backends::postgres::{self, Postgres};
use meerkat_backends::sqlite::{self, Sqlite};
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::outbox::{OutboxGate, OutboxLimits};
use meerkat_storage::{
    AccountNumber, MessageId, NewMessage, Owner, RemoteJidHash, Role, Store, StoreError,
    StoredMessage, Write, WriteResult,
};
use meerkat_tests::released;
use meerkat_tests::replicas::Replicas;
use meerkat_tests::services::postgres::PostgresServer;
use sqlx::postgres::PgConnection;
use sqlx::sqlite::{SqliteConnectOptions, SqliteConnection};
use sqlx::{AssertSqlSafe, ConnectOptions, Connection};
use tempfile::TempDir;
use xmpp_core::BareJid;
use xmpp_core::sasl::{ScramHash, ScramSecret};

/// Timeout that is long enough for a busy database.
const TIMEOUT: Duration = Duration::from_mins(1);

pub struct Fixture {
    pub store: Arc<dyn Store>,
    location: Location,
    outbox: Option<OutboxMode>,
}

/// The events that the store writes to its outbox.
#[derive(Clone, Copy)]
enum OutboxMode {
    All(OutboxLimits),
    Accounts(OutboxLimits),
}

impl OutboxMode {
    fn gate(self) -> Arc<OutboxGate> {
        Arc::new(match self {
            OutboxMode::All(limits) => OutboxGate::new(limits),
            OutboxMode::Accounts(limits) => OutboxGate::new(limits).without_messages(),
        })
    }
}

/// Location of the store's data.
enum Location {
    Memory,
    Sqlite(TempDir),
    Replicated(Replicas),
    Postgres { url: String },
}

impl Fixture {
    pub fn memory() -> Fixture {
        Fixture {
            store: Arc::new(MemoryStore::new()),
            location: Location::Memory,
            outbox: None,
        }
    }

    pub async fn sqlite() -> Fixture {
        Fixture::at(
            Location::Sqlite(TempDir::new().expect("a temporary directory")),
            false,
            None,
        )
        .await
    }

    /// Opens a replicated SQLite store on a cluster of `count` nodes.
    pub async fn replicated(count: usize) -> Fixture {
        Fixture::at(Location::Replicated(Replicas::new(count)), false, None).await
    }

    pub async fn postgres() -> Fixture {
        Fixture::at(
            Location::Postgres {
                url: PostgresServer::prepared().await,
            },
            false,
            None,
        )
        .await
    }

    /// Opens a SQLite file created by the first release.
    pub async fn released_sqlite() -> Fixture {
        let folder = TempDir::new().expect("a temporary directory");
        execute_sqlite(folder.path(), &released::sqlite()).await;
        Fixture::at(Location::Sqlite(folder), false, None).await
    }

    /// Opens a PostgreSQL database created by the first release.
    pub async fn released_postgres() -> Fixture {
        let url = PostgresServer::shared().database().await;
        execute_postgres(&url, &released::postgres()).await;
        Fixture::at(Location::Postgres { url }, false, None).await
    }

    /// Runs SQL directly, bypassing the store as another program would. Does nothing for the memory
    /// store.
    pub async fn execute(&self, postgres: &str, sqlite: &str) {
        match &self.location {
            Location::Memory => {}
            Location::Sqlite(folder) => execute_sqlite(folder.path(), sqlite).await,
            Location::Replicated(_) => panic!("direct SQL would bypass the Raft log"),
            Location::Postgres { url } => execute_postgres(url, postgres).await,
        }
    }

    /// Opens a PostgreSQL store over TLS, with certificate verification.
    pub async fn postgres_over_tls() -> Fixture {
        Fixture::at(
            Location::Postgres {
                url: PostgresServer::shared().database_over_tls().await,
            },
            false,
            None,
        )
        .await
    }

    async fn at(mut location: Location, full_text: bool, outbox: Option<OutboxMode>) -> Fixture {
        let gate = || outbox.map(OutboxMode::gate);
        let sqlite_options = |folder: &Path| sqlite::Options {
            full_text,
            outbox: gate(),
            // Small batches, so that a test has messages both in the unindexed tail and before it.
            bulk_rows: 2048,
            ..sqlite::Options::new(folder.join("meerkat.db"))
        };
        let store: Arc<dyn Store> = match &mut location {
            Location::Memory => Arc::new(MemoryStore::with_outbox(gate())),
            Location::Sqlite(folder) => {
                let options = sqlite_options(folder.path());
                Arc::new(Sqlite::open(options).await.expect("the store opens"))
            }
            Location::Replicated(replicas) => {
                Box::pin(replicas.start(sqlite_options)).await;
                replicas.store()
            }
            Location::Postgres { url } => {
                let mut options = postgres::Options::new(url).expect("a URL");
                options.full_text = full_text;
                options.outbox = gate();
                // These tests check results, however busy the machine is. Timeout tests set their
                // own limits.
                options.acquire_timeout = TIMEOUT;
                options.connect_timeout = TIMEOUT;
                options.statement_timeout = TIMEOUT;
                Arc::new(Postgres::open(options).await.expect("the store opens"))
            }
        };
        Fixture {
            store,
            location,
            outbox,
        }
    }

    /// Restarts the store with an outbox. The memory store loses its contents.
    pub async fn with_outbox(self, bounds: OutboxLimits) -> Fixture {
        self.store.close().await;
        Fixture::at(self.location, false, Some(OutboxMode::All(bounds))).await
    }

    /// Like `with_outbox`, but saved messages produce no events.
    pub async fn with_outbox_for_accounts(self, bounds: OutboxLimits) -> Fixture {
        self.store.close().await;
        Fixture::at(self.location, false, Some(OutboxMode::Accounts(bounds))).await
    }

    /// Returns the store as a second node sees it: another replica, or else the same store.
    pub fn other_node(&self) -> Arc<dyn Store> {
        match &self.location {
            Location::Replicated(replicas) => replicas.other_store(),
            _ => self.store.clone(),
        }
    }

    /// Restarts the store. Does nothing for the memory store. A replicated store restarts all its
    /// nodes, and the test continues on the next one.
    pub async fn restarted(mut self) -> Fixture {
        if let Location::Replicated(replicas) = &mut self.location {
            replicas.rotate();
        }
        self.searchable(false).await
    }

    /// Restarts the store with full-text search enabled or disabled. The memory store always has it
    /// enabled.
    pub async fn searchable(self, full_text: bool) -> Fixture {
        if matches!(self.location, Location::Memory) {
            return self;
        }
        self.store.close().await;
        Fixture::at(self.location, full_text, self.outbox).await
    }

    pub async fn write(&self, write: Write) -> Result<WriteResult, StoreError> {
        self.store.write(write).await
    }

    pub async fn done(&self, write: Write) -> WriteResult {
        self.write(write).await.expect("the store writes")
    }

    pub async fn create(&self, jid: &str) -> AccountNumber {
        let write = Write::CreateAccount {
            jid: bare(jid),
            secrets: vec![],
            time: 1,
            roster_epoch: 7,
        };
        match self.done(write).await {
            WriteResult::Account(number) => number,
            other => panic!("expected an account, got {other:?}"),
        }
    }

    pub async fn remove(&self, jid: &str) {
        self.done(Write::RemoveAccount { jid: bare(jid) }).await;
    }

    pub async fn save(&self, drafts: Vec<NewMessage>) -> Vec<MessageId> {
        self.store.save(drafts).await.expect("the store saves")
    }

    pub async fn queue(&self, owner: AccountNumber, body: &str) -> MessageId {
        let ids = self.save(vec![draft([(owner, Role::QUEUED)], body)]).await;
        assert_eq!(ids.len(), 1);
        ids[0]
    }

    pub async fn waiting(&self, owner: AccountNumber) -> Vec<StoredMessage> {
        self.store
            .waiting(owner, MessageId(0), 100_000)
            .await
            .expect("the store reads")
    }

    /// Returns the bodies in the owner's offline queue, after checking their count and order.
    pub async fn bodies(&self, owner: AccountNumber) -> Vec<String> {
        let waiting = self.waiting(owner).await;
        let count = self
            .store
            .count_queued(owner)
            .await
            .expect("the store counts");
        assert_eq!(count, waiting.len() as u64);
        assert!(waiting.is_sorted_by_key(|message| message.id));
        waiting
            .iter()
            .map(|message| String::from_utf8_lossy(&message.stanza).into_owned())
            .collect()
    }
}

pub async fn connect_sqlite(folder: &Path) -> SqliteConnection {
    let file = SqliteConnectOptions::new()
        .filename(folder.join("meerkat.db"))
        .create_if_missing(true);
    file.connect().await.expect("opens")
}

pub async fn execute_sqlite(folder: &Path, sql: &str) {
    let mut connection = connect_sqlite(folder).await;
    sqlx::raw_sql(AssertSqlSafe(sql.to_owned()))
        .execute(&mut connection)
        .await
        .expect("valid SQL");
    connection.close().await.expect("closes");
}

async fn execute_postgres(url: &str, sql: &str) {
    let mut connection = PgConnection::connect(url).await.expect("connects");
    sqlx::raw_sql(AssertSqlSafe(sql.to_owned()))
        .execute(&mut connection)
        .await
        .expect("valid SQL");
    connection.close().await.expect("closes");
}

pub fn bare(text: &str) -> BareJid {
    BareJid::parse(text).expect("an address")
}

pub fn draft<const N: usize>(owners: [(AccountNumber, Role); N], body: &str) -> NewMessage {
    let owners = owners
        .into_iter()
        .map(|(account, role)| Owner {
            account,
            role,
            peer: RemoteJidHash(7),
        })
        .collect();
    NewMessage {
        time: 1_795_261_800_123,
        owners,
        stanza: Bytes::from(body.to_owned()),
    }
}

pub fn secret(hash: ScramHash) -> ScramSecret {
    ScramSecret::derive(hash, "pencil", b"0123456789abcdef", 1).expect("a valid password")
}
