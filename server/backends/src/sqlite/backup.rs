//! A copy of the whole file as it is at one moment, beside whoever writes it; and what makes such a copy a server's file
//! again.

use std::io::ErrorKind;
use std::path::Path;
use std::pin::pin;
use std::time::Duration;

use meerkat_storage::{BlobPlace, StoreError};
use parking_lot::Mutex;
use sqlx::Connection;
use tokio::fs::File;
use tokio::time::sleep;

use super::failure::{Named, is_damage};
use super::load::load;
use super::maintenance::Maintenance;
use super::open::{self, Options};
use super::schema::{self, APPLICATION_ID};
use super::tools::read;
use super::write_state::WriteState;
use crate::sql::migrations::refuse_newer;

/// So many ids are left out when a copy is put back: more than a server gives between a copy and the loss of its file.
const IDS_LEFT_OUT: i64 = 1 << 36;
/// Likewise the numbers of accounts, PubSub nodes and cold files, and the positions of events.
const NUMBERS_LEFT_OUT: i64 = 1 << 24;
const EVENTS_LEFT_OUT: i64 = 1 << 32;
const LEAVE_OUT_NUMBERS: &str = "INSERT INTO sqlite_sequence (name, seq)
        SELECT column1, 0 FROM (VALUES ('account'), ('pubsub_node'), ('outbox'), ('cold_file'))
        WHERE column1 NOT IN (SELECT name FROM sqlite_sequence);
    UPDATE sqlite_sequence SET seq = seq + iif(name = 'outbox', ?, ?);
    UPDATE pubsub_node SET sequence = sequence + ?";

/// A new file is synced whenever it has grown by so much.
pub const SYNC_BYTES: u64 = 4 << 20;
const LOOK_EVERY: Duration = Duration::from_millis(10);

/// Where files are that the database knows: NULL stands for the disk, under the file's own name.
const UPLOADS: &str = "SELECT coalesce(blob, 'disk:' || name) FROM file WHERE stored";
const COLD: &str = "SELECT place FROM cold_file";

/// What a database needs beside itself.
pub struct Places {
    pub uploads: Vec<BlobPlace>,
    pub cold: Vec<BlobPlace>,
}

/// Copies everything that is committed into a new file. A reader is all that writers notice of it: meanwhile their log
/// grows.
pub async fn copy(from: &Options, to: &Path) -> Result<(), StoreError> {
    let target = std::path::absolute(to).unwrap_or_else(|_| to.to_owned());
    let target = target.to_str().ok_or_else(|| {
        StoreError::Unavailable(format!(
            "{} is no UTF-8, as SQLite wants names: choose another",
            to.display()
        ))
    })?;
    let named = |path: &Path| Named::new(path, from.watch.clone());
    let mut connection = read(from, &named(&from.path)).await?;
    let mut copying = pin!(
        sqlx::query("VACUUM INTO ?")
            .bind(target)
            .execute(&mut connection)
    );
    let mut synced = 0;
    let copied = loop {
        tokio::select! {
            copied = &mut copying => break copied,
            () = sleep(LOOK_EVERY) => synced = sync_if_grown(to, synced).await?,
        }
    };
    // But for damage it is the new file that something is wrong with.
    let copied = copied
        .map_err(|error| named(if is_damage(&error) { &from.path } else { to }).error(&error));
    copied.map(drop)
}

/// Brings a growing file to the disk in small parts. All of it at once would take a second and more, in which no other commit
/// gets there. Gives how much is there.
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
        // Only this time is it told: a later sync would succeed.
        sync => {
            sync.map_err(|error| StoreError::Unavailable(format!("{}: {error}", path.display())))
        }
    }
}

/// Where the files are that belong to a database.
pub async fn places(of: &Options) -> Result<Places, StoreError> {
    let named = Named::new(&of.path, of.watch.clone());
    let mut connection = read(of, &named).await?;
    let mut all = async |sql: &'static str| {
        let places: Vec<String> = sqlx::query_scalar(sql)
            .fetch_all(&mut connection)
            .await
            .map_err(|error| named.error(&error))?;
        let parse = |place: &String| {
            BlobPlace::parse(place)
                .ok_or_else(|| named.damaged(format!("{place} is no place of a file")))
        };
        places
            .iter()
            .map(parse)
            .collect::<Result<Vec<BlobPlace>, StoreError>>()
    };
    Ok(Places {
        uploads: all(UPLOADS).await?,
        cold: all(COLD).await?,
    })
}

pub async fn accounts(of: &Options) -> Result<u64, StoreError> {
    let named = Named::new(&of.path, of.watch.clone());
    let mut connection = read(of, &named).await?;
    let count = sqlx::query_scalar(
        "SELECT count(*) FROM account WHERE domain <> 'meerkat.invalid'
                AND NOT EXISTS (SELECT 1 FROM item WHERE owner = number AND collection = 'room')",
    )
    .fetch_one(&mut connection)
    .await;
    count
        .map(|count: i64| count as u64)
        .map_err(|error| named.error(&error))
}

/// Is it a whole database that this version can use? The error says what else it is.
pub async fn examine(copy: &Options) -> Result<(), StoreError> {
    let damaged = |why: &dyn std::fmt::Display| {
        StoreError::Unavailable(format!(
            "{} is damaged, or no backup ({why}): take another",
            copy.path.display()
        ))
    };
    let mut connection = copy
        .connect_to_read()
        .await
        .map_err(|error| damaged(&error))?;
    let found = async {
        let application: i64 = sqlx::query_scalar("PRAGMA application_id")
            .fetch_one(&mut connection)
            .await?;
        let schema = schema::look(&mut connection).await?;
        let finding: String = sqlx::query_scalar("PRAGMA integrity_check(1)")
            .fetch_one(&mut connection)
            .await?;
        Ok::<_, sqlx::Error>((application, schema, finding))
    };
    let (application, schema, finding) = found.await.map_err(|error| damaged(&error))?;
    if application != APPLICATION_ID {
        return Err(damaged(&"it is a database of another program"));
    }
    refuse_newer(schema, &copy.path.display().to_string())?;
    if finding == "ok" {
        Ok(())
    } else {
        Err(damaged(&finding))
    }
}

/// Makes a copy that nobody uses yet a server's file again. Clients remember ids of messages and versions of rosters that
/// were given after the copy was made: none of them may come again and mean something else.
pub async fn revive(copy: &Path) -> Result<(), StoreError> {
    let options = Options::new(copy);
    let named = Named::new(copy, options.watch.clone());
    let error = |error: sqlx::Error| named.error(&error);
    let mut connection = open::open(&options, &named).await?;
    // The next id is the one after `indexed`, where every message has its entries.
    let start = load(&mut connection, &named).await?;
    let write_state = Mutex::new(WriteState::new(start.tail));
    let mut maintenance = Maintenance::new(start.dead, start.removals, None, options.bulk_rows);
    maintenance
        .index_all(&mut connection, &write_state)
        .await
        .map_err(error)?;
    let leave_out = sqlx::query("UPDATE progress SET indexed = ?");
    // The same backup may be restored twice, and must then continue with other numbers.
    let spread = rand::random_range(0..4096);
    let gap = |least: i64| least + (least >> 8) * spread;
    let last = start.next.0 as i64 + gap(IDS_LEFT_OUT);
    leave_out
        .bind(last)
        .execute(&mut connection)
        .await
        .map_err(error)?;
    let leave_out = sqlx::query(LEAVE_OUT_NUMBERS)
        .bind(gap(EVENTS_LEFT_OUT))
        .bind(gap(NUMBERS_LEFT_OUT));
    leave_out
        .bind(gap(IDS_LEFT_OUT))
        .execute(&mut connection)
        .await
        .map_err(error)?;
    let renew = sqlx::query("UPDATE account SET roster_epoch = random()");
    renew.execute(&mut connection).await.map_err(error)?;
    // With it the log goes into the file.
    connection.close().await.map_err(error)
}
