//! A database to import into, and the data for it.

use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use meerkat_backends::postgres::{self, Postgres};
use meerkat_backends::sqlite::{self, Sqlite};
use meerkat_base::time::{DAY, Millis};
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::import::{Appended, FormerIdHash, ImportBatch, ImportTarget, ImportedMessage};
use meerkat_storage::outbox::{OutboxGate, OutboxLimits, WhenFull};
use meerkat_storage::*;
use meerkat_tests::services::postgres::PostgresServer;
use tempfile::TempDir;

use crate::stores::fixture::bare;

pub const ROMEO: &str = "romeo@example.com";
pub const JULIET: &str = "juliet@example.com";

/// The settings of a store with full-text search and an event stream.
pub enum Database {
    Sqlite(TempDir),
    Postgres(String),
}

impl Database {
    pub fn sqlite() -> Database {
        Database::Sqlite(TempDir::new().expect("a temporary directory"))
    }

    pub async fn postgres() -> Database {
        Database::Postgres(PostgresServer::prepared().await)
    }

    pub async fn import(&self) -> Result<ImportTarget, StoreError> {
        match self {
            Database::Sqlite(folder) => {
                Sqlite::open_for_import(sqlite_options(folder.path())).await
            }
            Database::Postgres(url) => Postgres::open_for_import(postgres_options(url)).await,
        }
    }

    pub async fn serve(&self) -> Result<Arc<dyn Store>, StoreError> {
        Ok(match self {
            Database::Sqlite(folder) => {
                Arc::new(Sqlite::open(sqlite_options(folder.path())).await?)
            }
            Database::Postgres(url) => Arc::new(Postgres::open(postgres_options(url)).await?),
        })
    }

    /// Finishes the import, opens the store as a server does, and checks its consistency.
    pub async fn finish(&self, target: ImportTarget) -> Arc<dyn Store> {
        finish(target).await;
        let store = self.serve().await.expect("opens");
        let report = store.verify_archives().await.expect("reads");
        assert_eq!(report.faults(), 0, "{report:?}");
        if let Database::Postgres(url) = self {
            let mut findings = postgres::tools::check(&postgres_options(url))
                .await
                .expect("reads");
            // The tests' server runs without fsync.
            findings.retain(|finding| !finding.contains(" is off: "));
            assert!(findings.is_empty(), "{findings:?}");
        }
        store
    }
}

pub fn sqlite_options(folder: &std::path::Path) -> sqlite::Options {
    sqlite::Options {
        full_text: true,
        outbox: Some(gate()),
        ..sqlite::Options::new(folder.join("meerkat.db"))
    }
}

pub fn postgres_options(url: &str) -> postgres::Options {
    let mut options = postgres::Options::new(url).expect("a URL");
    options.full_text = true;
    options.outbox = Some(gate());
    options.connect_timeout = Duration::from_mins(1);
    options.acquire_timeout = options.connect_timeout;
    options.statement_timeout = options.connect_timeout;
    options
}

fn gate() -> Arc<OutboxGate> {
    Arc::new(OutboxGate::new(OutboxLimits {
        max_bytes: 1 << 20,
        when_full: WhenFull::Drop,
    }))
}

pub async fn finish(target: ImportTarget) {
    target.importer.finish().await.expect("finishes");
    target.importer.close().await;
}

pub fn days_ago(days: u64) -> Millis {
    let now = SystemTime::now().duration_since(UNIX_EPOCH);
    now.expect("a clock").as_millis() as Millis - days * DAY
}

pub async fn create(store: &dyn Store, jid: &str) -> AccountNumber {
    let write = Write::CreateAccount {
        jid: bare(jid),
        secrets: vec![],
        time: 1,
        roster_epoch: 7,
    };
    match store.write(write).await {
        Ok(WriteResult::Account(number)) => number,
        other => panic!("expected an account, got {other:?}"),
    }
}

/// Returns an archived message whose body is also its former id.
pub fn archived(account: AccountNumber, time: Millis, body: &str) -> ImportedMessage {
    let role = Role {
        archived: true,
        ..Role::default()
    };
    ImportedMessage {
        owner: Owner {
            account,
            role,
            peer: RemoteJidHash(u64::MAX),
        },
        time,
        stanza: format!("<message><body>{body}</body></message>").into(),
        former_id: Some(FormerIdHash::of(body)),
    }
}

pub fn queued(account: AccountNumber, time: Millis) -> ImportedMessage {
    ImportedMessage {
        owner: Owner::queued(account),
        ..archived(account, time, "offline")
    }
}

/// Appends messages, with the stanza of each owner's last one as its checkpoint.
pub async fn append(target: &ImportTarget, messages: impl Into<Vec<ImportedMessage>>) -> Appended {
    let messages = messages.into();
    let checkpoints = messages
        .iter()
        .map(|message| (message.owner.account, message.stanza.clone()))
        .collect();
    let batch = ImportBatch {
        messages,
        checkpoints,
    };
    target.importer.append(batch).await.expect("appends")
}

pub async fn matching(
    store: &dyn Store,
    owner: AccountNumber,
    filter: ArchiveFilter,
) -> Vec<MessageId> {
    let page = store
        .archived(owner, &filter, PageEnd::Oldest, 10_000)
        .await;
    page.expect("reads")
        .iter()
        .map(|message| message.id)
        .collect()
}

pub async fn archive_of(store: &dyn Store, owner: AccountNumber) -> Vec<MessageId> {
    matching(store, owner, ArchiveFilter::default()).await
}

pub async fn former(store: &dyn Store, owner: AccountNumber, id: &str) -> Vec<MessageId> {
    let ids = store.small_tables().former_ids(owner, FormerIdHash::of(id));
    ids.await.expect("reads")
}
