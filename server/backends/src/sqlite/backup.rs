//! Takes a consistent copy of the database while it is in use, and prepares such a copy for use
//! after a restore.

use std::io::ErrorKind;
use std::mem::DropGuard;
use std::path::Path;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::path_status::{may_exist, may_have_content};
use meerkat_storage::{BlobLocation, Store, StoreError};
use parking_lot::Mutex;
use rusqlite::{InterruptHandle, params};
use tokio::fs::File;
use tokio::time::sleep;

use super::Sqlite;
use super::executor::PooledReader;
use super::failure::{ErrorContext, SqliteError, is_damage};
use super::load::load;
use super::maintenance::Maintenance;
use super::open::{self, Options};
use super::readers::Readers;
use super::schema::{self, APPLICATION_ID};
use super::tools::{on_thread, read};
use super::write_state::WriteState;
use crate::maintenance::status::AccessChanges;
use crate::sql::executor::SqlReads;
use crate::sql::migrations::refuse_newer;
use crate::sql::{carry_over, tables};

/// The number of ids skipped on restore. It exceeds what a server assigns between a backup and the
/// loss of its database.
const ID_GAP: i64 = 1 << 36;
/// The corresponding gaps for the numbers of accounts, PubSub nodes and cold files, and for event
/// positions.
const NUMBER_GAP: i64 = 1 << 24;
const EVENT_GAP: i64 = 1 << 32;
const SKIP_NUMBERS: &str = "INSERT INTO sqlite_sequence (name, seq)
        SELECT value, 0 FROM json_each(?1) WHERE value NOT IN (SELECT name FROM sqlite_sequence);
    UPDATE sqlite_sequence SET seq = seq + iif(name = 'outbox', ?2, ?3);
    UPDATE pubsub_node SET sequence = sequence + ?4";

/// A new file is synced each time it has grown by this many bytes.
pub const SYNC_BYTES: u64 = 4 << 20;
const POLL_EVERY: Duration = Duration::from_millis(10);

/// Selects the locations of uploads. NULL means on disk, under the file's own name.
const UPLOADS: &str = "SELECT coalesce(blob, 'disk:' || name) FROM file WHERE stored";
const COLD: &str = "SELECT place FROM cold_file";

/// The locations of the files that a database refers to.
pub struct BlobLocations {
    pub uploads: Vec<BlobLocation>,
    pub cold: Vec<BlobLocation>,
}

/// Copies all committed data into a new file. It acts as a reader, so its only effect on writers is
/// that the WAL grows meanwhile. Dropping the future aborts the copy.
pub async fn copy(from: &Options, to: &Path) -> Result<(), StoreError> {
    let target = std::path::absolute(to).unwrap_or_else(|_| to.to_owned());
    let target = target.to_str().ok_or_else(|| {
        StoreError::Unavailable(format!(
            "{} is not valid UTF-8, which SQLite requires: choose another path",
            to.display()
        ))
    })?;
    let target = target.to_owned();
    // SQLite would create the file with the umask's mode, but accepts an empty one.
    let mut private = File::options();
    private.write(true).create(true).truncate(false).mode(0o600);
    let created = private.open(to).await.map(drop);
    created.map_err(|error| StoreError::Unavailable(format!("{}: {error}", to.display())))?;
    let of_copy = ErrorContext::new(to, from.watch.clone());
    let handle = Arc::<Mutex<Option<InterruptHandle>>>::default();
    // An abandoned reader would keep a stopping server from checkpointing its WAL.
    let _interrupt = DropGuard::new(handle.clone(), |handle| {
        handle.lock().iter().for_each(InterruptHandle::interrupt);
    });
    let mut copying = pin!(on_thread(from, move |from, named| {
        let connection = read(from, named)?;
        *handle.lock() = Some(connection.interrupt_handle());
        let copied = connection.execute("VACUUM INTO ?", params![target]);
        // Except for corruption, errors concern the new file.
        copied.map_err(|error| if is_damage(&error) { named } else { &of_copy }.error(&error))
    }));
    let mut synced = 0;
    loop {
        tokio::select! {
            copied = &mut copying => return copied.map(drop),
            () = sleep(POLL_EVERY) => synced = sync_if_grown(to, synced).await?,
        }
    }
}

/// Syncs a growing file incrementally, and returns the synced length. Syncing it all at once would
/// block other commits for a second or more.
async fn sync_if_grown(path: &Path, synced: u64) -> Result<u64, StoreError> {
    let sync = async {
        let file = File::open(path).await?;
        let length = file.metadata().await?.len();
        if length < synced + SYNC_BYTES {
            return Ok(synced);
        }
        file.sync_data().await.map(|()| length)
    };
    match sync.await {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(synced),
        // The error is reported only once; a later sync would succeed.
        sync => {
            sync.map_err(|error| StoreError::Unavailable(format!("{}: {error}", path.display())))
        }
    }
}

/// Returns the locations of the files that the database refers to.
pub async fn places(of: &Options) -> Result<BlobLocations, StoreError> {
    on_thread(of, |of, named| {
        let connection = read(of, named)?;
        let all = |sql: &'static str| {
            let places: Vec<String> = connection
                .all(sql, &[])
                .map_err(|error| named.error(&error))?;
            let parse = |place: &String| {
                BlobLocation::parse(place)
                    .ok_or_else(|| named.damaged(format!("{place} is not a valid file location")))
            };
            places
                .iter()
                .map(parse)
                .collect::<Result<Vec<BlobLocation>, StoreError>>()
        };
        Ok(BlobLocations {
            uploads: all(UPLOADS)?,
            cold: all(COLD)?,
        })
    })
    .await
}

pub async fn accounts(of: &Options) -> Result<u64, StoreError> {
    on_thread(of, |of, named| {
        let connection = read(of, named)?;
        let count = connection.one(
            "SELECT count(*) FROM account WHERE domain <> 'meerkat.invalid'
                AND NOT EXISTS (SELECT 1 FROM item WHERE owner = number AND collection = 'room')",
            &[],
        );
        count
            .map(|count: i64| count as u64)
            .map_err(|error| named.error(&error))
    })
    .await
}

/// Checks that the file is an intact Meerkat database that this release can use.
pub async fn validate(copy: &Options) -> Result<(), StoreError> {
    on_thread(copy, |copy, _| {
        let damaged = |why: &dyn std::fmt::Display| {
            StoreError::Unavailable(format!(
                "{} is damaged, or is not a backup ({why}): use another backup",
                copy.path.display()
            ))
        };
        let connection = copy.connect_to_read().map_err(|error| damaged(&error))?;
        let found = || {
            let application: i64 = connection.one("PRAGMA application_id", &[])?;
            let schema = schema::read_status(&connection)?;
            let finding: String = connection.one("PRAGMA integrity_check(1)", &[])?;
            Ok::<_, SqliteError>((application, schema, finding))
        };
        let (application, schema, finding) = found().map_err(|error| damaged(&error))?;
        if application != APPLICATION_ID {
            return Err(damaged(&"it is a database of another program"));
        }
        refuse_newer(schema, &copy.path.display().to_string())?;
        if finding == "ok" {
            Ok(())
        } else {
            Err(damaged(&finding))
        }
    })
    .await
}

/// Prepares a restored copy for use. Clients remember message ids and roster versions that were
/// assigned after the backup, and none of these may be reused with another meaning.
pub async fn prepare_restored(copy: &Path) -> Result<(), StoreError> {
    on_thread(&Options::new(copy), skip_assigned_numbers).await
}

/// Changes the access in a prepared copy to that in the replaced database, which is only read.
pub async fn carry_over(replaced: &Options, copy: &Path) -> Result<AccessChanges, StoreError> {
    let context = ErrorContext::new(&replaced.path, replaced.watch.clone());
    let readers = Arc::new(Readers::start(replaced.clone(), context.clone())?);
    let reads = SqlReads(Box::new(PooledReader {
        readers: readers.clone(),
        context,
    }));
    let options = Options {
        full_text: replaced.full_text,
        ..Options::new(copy)
    };
    let store = Sqlite::open(options).await?;
    let reads = may_exist(&replaced.path).then_some(&reads);
    let reads = reads.ok_or_else(|| carry_over::unusable("there is none"));
    let changes = carry_over::carry_over(reads, &store.sql, &store).await;
    readers.close().await;
    store.close().await;
    // Only the file itself is moved into place.
    if may_have_content(&open::suffixed(copy, "-wal")) {
        let why = format!("failed to checkpoint {}: check its disk", copy.display());
        return Err(StoreError::Unavailable(why));
    }
    changes
}

fn skip_assigned_numbers(options: &Options, named: &ErrorContext) -> Result<(), StoreError> {
    let error = |error: SqliteError| named.error(&error);
    let mut connection = open::open(options, named)?;
    // A restored database starts a new cluster.
    let detached = super::replica::state::drop_tables(&connection);
    detached.map_err(error)?;
    // Once every message is indexed, the next id is the one after `indexed`.
    let start = load(&mut connection, named)?;
    let write_state = Mutex::new(WriteState::new(start.tail));
    let mut maintenance = Maintenance::new(start.dead, start.removals, None, options.bulk_rows);
    maintenance
        .index_all(&mut connection, &write_state)
        .map_err(error)?;
    super::read_positions::merge_all(&mut connection).map_err(error)?;
    // The same backup may be restored twice, and must continue with different numbers each time.
    let spread = rand::random_range(0..4096);
    let gap = |least: i64| least + (least >> 8) * spread;
    let last = start.next.0 as i64 + gap(ID_GAP);
    connection
        .execute("UPDATE progress SET indexed = ?", params![last])
        .map_err(error)?;
    let numbered = tables::all().filter(|table| table.serial().is_some());
    let numbered: Vec<&str> = numbered.map(|table| table.name).collect();
    connection
        .execute(
            SKIP_NUMBERS,
            params![
                serde_json::json!(numbered).to_string(),
                gap(EVENT_GAP),
                gap(NUMBER_GAP),
                gap(ID_GAP)
            ],
        )
        .map_err(error)?;
    connection
        .execute("UPDATE account SET roster_epoch = random()", &[])
        .map_err(error)?;
    // Closing checkpoints the WAL into the file.
    connection.close().map_err(error)
}
