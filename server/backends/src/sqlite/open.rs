//! Opening the file: one server at a time, nobody else reads it, its schema is ours and not newer than
//! we know, and it is not damaged.

use std::fs::{DirBuilder, File, OpenOptions, Permissions, TryLockError};
use std::io::{Read, Seek, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use meerkat_storage::outbox::Gate;
use meerkat_storage::{StoreError, StoreObserver, Unwatched};
use sqlx::sqlite::{SqliteConnectOptions, SqliteJournalMode, SqliteSynchronous};
use sqlx::{ConnectOptions, SqliteConnection};

use super::failure::Named;
use super::network_disk::network_file_system;
use super::plan_once::plan_once;
use super::schema::{self, APPLICATION_ID};
use super::wal::LONG;

/// Up to this size the whole file is checked at start, which takes a fraction of a second.
const CHECKED_BYTES: u64 = 64 << 20;
const PAGE_BYTES: u64 = 4096;

/// Where the database is, and its bounds.
#[derive(Debug, Clone)]
pub struct Options {
    pub path: PathBuf,
    /// The file grows no further. `None`: as far as its disk goes.
    pub max_bytes: Option<u64>,
    /// It may be made on a disk that other machines may have, too.
    pub network_disk: bool,
    /// How long a write waits while another process has the file locked.
    pub lock_wait: Duration,
    /// How many writes and savings may wait for their commit, and how many bytes of stanzas. What comes
    /// then is refused.
    pub waiting_writes: usize,
    pub waiting_bytes: usize,
    /// Connections that read at the same time.
    pub readers: u32,
    /// Whether archives can be searched by words.
    pub full_text: bool,
    /// Lets events into the outbox. `None`: there is no event stream, and none are written.
    pub outbox: Option<Arc<Gate>>,
    /// Messages get their entries so many at once, and are the tail until then. The more, the more entries of one
    /// owner go onto one page of the file: an archived message cost 26 us with 2 048, and 15 with 8 192.
    pub bulk_rows: usize,
    /// Who is told how it goes.
    pub watch: Arc<dyn StoreObserver>,
}

impl Options {
    pub fn new(path: impl Into<PathBuf>) -> Options {
        Options {
            path: path.into(),
            max_bytes: None,
            network_disk: false,
            lock_wait: Duration::from_secs(2),
            waiting_writes: 16_384,
            waiting_bytes: 64 << 20,
            readers: 4,
            full_text: false,
            outbox: None,
            bulk_rows: 8192,
            watch: Arc::new(Unwatched),
        }
    }

    /// A connection for writing.
    pub async fn connect(&self) -> Result<SqliteConnection, sqlx::Error> {
        let mut options = SqliteConnectOptions::new()
            .filename(&self.path)
            .journal_mode(SqliteJournalMode::Wal)
            .synchronous(SqliteSynchronous::Full)
            .busy_timeout(self.lock_wait)
            .pragma("cell_size_check", "ON")
            .pragma("secure_delete", "FAST")
            // KiB. Entries go onto pages all over the file, which are written again and again.
            .pragma("cache_size", "-16000")
            // Of whoever has no other rule for it, as the server's writer has.
            .pragma("wal_autocheckpoint", LONG.to_string())
            .pragma("journal_size_limit", "67108864");
        if let Some(bytes) = self.max_bytes {
            options = options.pragma("max_page_count", (bytes / PAGE_BYTES).max(1).to_string());
        }
        let mut connection = options.disable_statement_logging().connect().await?;
        plan_once(&mut connection).await?;
        Ok(connection)
    }

    /// A connection for looking at the file, beside whoever has it open.
    pub async fn connect_to_read(&self) -> Result<SqliteConnection, sqlx::Error> {
        let options = SqliteConnectOptions::new()
            .filename(&self.path)
            .read_only(true)
            .row_buffer_size(256)
            .busy_timeout(self.lock_wait)
            .pragma("cell_size_check", "ON");
        let mut connection = options.disable_statement_logging().connect().await?;
        plan_once(&mut connection).await?;
        Ok(connection)
    }
}

/// The file is ours alone for as long as this lives. (An advisory lock on a file beside it: SQLite's own
/// locks let several processes in.)
pub struct Lock(#[expect(dead_code, reason = "dropping it is its use")] File);

pub fn lock(path: &Path) -> Result<Lock, StoreError> {
    lock_or_advise(
        path,
        "stop that one, or give this one another storage.sqlite.path",
    )
}

/// For a command that cannot run beside a server.
pub fn lock_for_tool(path: &Path) -> Result<Lock, StoreError> {
    lock_or_advise(
        path,
        "stop that one (`meerkatctl stop`, or its service or container), then run this command again",
    )
}

fn lock_or_advise(path: &Path, advice: &str) -> Result<Lock, StoreError> {
    let beside = suffixed(path, ".lock");
    let cannot = |error: std::io::Error| {
        StoreError::Unavailable(format!("{} cannot be made: {error}", beside.display()))
    };
    if let Some(folder) = path
        .parent()
        .filter(|folder| !folder.as_os_str().is_empty())
    {
        DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(folder)
            .map_err(cannot)?;
    }
    let mut options = OpenOptions::new();
    options
        .read(true)
        .write(true)
        .create(true)
        .truncate(false)
        .mode(0o600);
    let mut file = options.open(&beside).map_err(cannot)?;
    match file.try_lock() {
        Ok(()) => {}
        Err(TryLockError::Error(error)) => return Err(cannot(error)),
        Err(TryLockError::WouldBlock) => {
            let mut holder = String::new();
            let holder = match file.read_to_string(&mut holder) {
                Ok(_) if !holder.is_empty() => format!("process {}", holder.trim()),
                _ => "another process".to_owned(),
            };
            return Err(StoreError::Unavailable(format!(
                "{holder} serves {} already, and a database file serves one server: {advice}",
                path.display()
            )));
        }
    }
    // The number is for the sentence above; without it the lock is as good.
    let _ = file
        .set_len(0)
        .and_then(|()| file.rewind())
        .and_then(|()| write!(file, "{}", std::process::id()));
    Ok(Lock(file))
}

/// A database that is ours, whole, and has what this version needs.
pub async fn open(options: &Options, named: &Named) -> Result<SqliteConnection, StoreError> {
    let path = &options.path;
    check_disk(options)?;
    make_private(path).map_err(|error| {
        StoreError::Unavailable(format!(
            "{} cannot be opened for writing: {error}",
            path.display()
        ))
    })?;
    let mut connection = options
        .connect()
        .await
        .map_err(|error| named.error(&error))?;
    check(&mut connection, path, named).await?;
    schema::migrate(&mut connection, path, named).await?;
    Ok(connection)
}

/// The kind of a network's disk on which the file must not be made, and whether it is there already.
pub fn wrong_disk(options: &Options) -> Option<(String, bool)> {
    let kind = network_file_system(&options.path).filter(|_| !options.network_disk)?;
    Some((
        kind,
        options.path.metadata().is_ok_and(|file| file.len() > 0),
    ))
}

/// A database that is there already is opened wherever it is: its accounts wait for it.
fn check_disk(options: &Options) -> Result<(), StoreError> {
    let path = options.path.display();
    let Some((kind, is_there)) = wrong_disk(options) else {
        return Ok(());
    };
    let advice = "give storage.sqlite.path a disk of this machine, or use PostgreSQL (storage.main = \"postgres\")";
    if is_there {
        tracing::warn!(
            "{path} is on a network's disk ({kind}), where two servers that write it damage it: {advice}"
        );
        return Ok(());
    }
    Err(StoreError::Unavailable(format!(
        "{path} would be on a network's disk ({kind}), where SQLite cannot keep a second server from damaging it: \
         {advice}; storage.sqlite.network_disk = true makes it there all the same"
    )))
}

/// Creates the file if need be. What SQLite creates beside it gets its permissions.
fn make_private(path: &Path) -> std::io::Result<()> {
    let file = OpenOptions::new()
        .read(true)
        .write(true)
        .create(true)
        .truncate(false)
        .mode(0o600)
        .open(path)?;
    for path in [
        path.to_owned(),
        suffixed(path, "-wal"),
        suffixed(path, "-shm"),
    ] {
        let Ok(metadata) = path.metadata() else {
            continue;
        };
        if metadata.permissions().mode() & 0o077 != 0 {
            std::fs::set_permissions(&path, Permissions::from_mode(0o600))?;
        }
    }
    file.sync_all()
}

async fn check(
    connection: &mut SqliteConnection,
    path: &Path,
    named: &Named,
) -> Result<(), StoreError> {
    let error = |error: sqlx::Error| named.error(&error);
    let application: i64 = sqlx::query_scalar("PRAGMA application_id")
        .fetch_one(&mut *connection)
        .await
        .map_err(error)?;
    let tables: i64 = sqlx::query_scalar("SELECT count(*) FROM sqlite_schema")
        .fetch_one(&mut *connection)
        .await
        .map_err(error)?;
    if application != APPLICATION_ID && tables > 0 {
        let path = path.display();
        return Err(StoreError::Unavailable(format!(
            "{path} is a database of another program: give storage.sqlite.path a file of its own"
        )));
    }
    // A file system without shared memory leaves SQLite in its old mode, and says nothing.
    let mode: String = sqlx::query_scalar("PRAGMA journal_mode")
        .fetch_one(&mut *connection)
        .await
        .map_err(error)?;
    if mode != "wal" {
        return Err(StoreError::Unavailable(format!(
            "{} cannot have SQLite's write-ahead log on its disk: give storage.sqlite.path another",
            path.display()
        )));
    }
    if path
        .metadata()
        .is_ok_and(|metadata| metadata.len() <= CHECKED_BYTES)
    {
        let finding: String = sqlx::query_scalar("PRAGMA quick_check(1)")
            .fetch_one(&mut *connection)
            .await
            .map_err(error)?;
        if finding != "ok" {
            return Err(named.damaged(finding));
        }
    }
    Ok(())
}

pub fn suffixed(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    PathBuf::from(name)
}
