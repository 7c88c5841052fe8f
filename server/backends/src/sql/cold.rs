//! The catalogue of the cold archive. Each database has its own code for the operations that also
//! involve messages.

use meerkat_base::time::Millis;
use meerkat_storage::archive::PageEnd;
use meerkat_storage::{
    AccountNumber, ColdCandidate, ColdFile, ColdFiles, ColdPart, ColdUsage, MessageId, Owner,
    RemoteJidHash, Role, StoreError, StoreFut,
};

use super::accounts::lock;
use super::executor::{Failure, SqlReads, SqlTransaction};
use super::tables::{Ownership, Table, Transfer, Type};
use super::value::SqlValue::{self, Number};
use super::value::{InvalidRow, SqlRow, list, text};

/// The tables of the catalogue.
pub const TABLES: &[Table] = &[
    Table::new(
        "cold_file",
        Ownership::Unowned,
        Transfer::WithColdFile("number"),
        &[
            ("number", Type::Serial),
            ("place", Type::Text),
            ("first", Type::Integer),
            ("last", Type::Integer),
            ("oldest", Type::Integer),
            ("newest", Type::Integer),
            ("messages", Type::Integer),
            ("entries", Type::Integer),
            ("bytes", Type::Integer),
            ("index_at", Type::Integer),
            ("sum", Type::Text),
            ("stale", Type::Integer),
        ],
    ),
    Table::new(
        "cold_part",
        Ownership::Explicit("owner"),
        Transfer::WithColdFile("file"),
        &[
            ("owner", Type::Integer),
            ("file", Type::Integer),
            ("first", Type::Integer),
            ("last", Type::Integer),
            ("entries", Type::Integer),
        ],
    ),
    Table::new(
        "cold_note",
        Ownership::Unowned,
        Transfer::Whole,
        &[("place", Type::Text), ("due", Type::Integer)],
    ),
];

const FILE: &str = "number, place, cold_file.first, cold_file.last, oldest, newest, messages,
    cold_file.entries, bytes, index_at, sum, stale";
const PART: &str = "owner, cold_part.first, cold_part.last, cold_part.entries";

/// Selects up to $4 parts of the owner $1 that have ids between $2 and $3, with their files.
pub fn select_parts(end: PageEnd) -> String {
    let order = match end {
        PageEnd::Oldest => "",
        PageEnd::Newest => "DESC",
    };
    format!(
        "SELECT {FILE}, {PART} FROM cold_part JOIN cold_file ON number = file
         WHERE owner = $1 AND cold_part.last > $2 AND cold_part.first < $3
         ORDER BY cold_part.last {order} LIMIT $4"
    )
}

/// Selects up to $2 files after the number $1.
pub fn select_files(only_stale: bool) -> String {
    let stale = if only_stale { "AND stale > 0" } else { "" };
    format!("SELECT {FILE} FROM cold_file WHERE number > $1 {stale} ORDER BY number LIMIT $2")
}

impl ColdFiles for SqlReads {
    fn cold_high_water_mark(&self) -> StoreFut<'_, MessageId> {
        let sql = "SELECT max(last) FROM cold_file";
        self.one(sql, [], |row| row.number().map(MessageId))
    }

    fn cold_parts(
        &self,
        owner: AccountNumber,
        after: MessageId,
        before: MessageId,
        end: PageEnd,
        limit: usize,
    ) -> StoreFut<'_, Vec<(ColdFile, ColdPart)>> {
        let values = [owner.0, after.0, before.0, limit as u64].map(Number);
        self.all(select_parts(end), values, |row| {
            Ok((file(row)?, part(row)?))
        })
    }

    fn cold_parts_of(
        &self,
        number: u64,
        after: AccountNumber,
        limit: usize,
    ) -> StoreFut<'_, Vec<ColdPart>> {
        let sql = format!(
            "SELECT {PART} FROM cold_part WHERE file = $1 AND owner > $2 ORDER BY owner LIMIT $3"
        );
        self.all(sql, [number, after.0, limit as u64].map(Number), part)
    }

    fn cold_files(&self, after: u64, stale: bool, limit: usize) -> StoreFut<'_, Vec<ColdFile>> {
        self.all(select_files(stale), [after, limit as u64].map(Number), file)
    }

    fn cold_expired_owners<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        before: Millis,
    ) -> StoreFut<'a, Vec<AccountNumber>> {
        let sql = format!(
            "SELECT asked.owner FROM (SELECT CAST(value AS BIGINT) AS owner FROM {}) AS asked
             WHERE (SELECT oldest FROM cold_part JOIN cold_file ON number = file
                 WHERE cold_part.owner = asked.owner ORDER BY cold_part.last LIMIT 1) < $2",
            (self.dialect().table_of)("$1")
        );
        self.all(sql, [list(owners), Number(before)], |row| {
            row.number().map(AccountNumber)
        })
    }

    fn cold_usage(&self) -> StoreFut<'_, ColdUsage> {
        let sql = "SELECT count(*), CAST(sum(bytes) AS BIGINT), CAST(sum(messages) AS BIGINT)
            FROM cold_file";
        self.one(sql, [], |row| {
            Ok(ColdUsage {
                files: row.number()?,
                bytes: row.number()?,
                messages: row.number()?,
            })
        })
    }

    fn cold_deletions_due(&self, due: Millis, limit: usize) -> StoreFut<'_, Vec<String>> {
        let sql = "SELECT place FROM cold_note WHERE due <= $1
            AND NOT EXISTS (SELECT 1 FROM cold_file WHERE cold_file.place = cold_note.place)
            ORDER BY place LIMIT $2";
        self.all(sql, [due, limit as u64].map(Number), SqlRow::text)
    }

    fn has_other_domains<'a>(&'a self, domains: &'a [String]) -> StoreFut<'a, bool> {
        let is_listed = (self.dialect().one_of)("$1");
        let sql = format!("SELECT EXISTS (SELECT 1 FROM account WHERE NOT (domain {is_listed}))");
        self.one(sql, [list(domains)], SqlRow::boolean)
    }
}

fn file(row: &mut SqlRow) -> Result<ColdFile, InvalidRow> {
    Ok(ColdFile {
        number: row.number()?,
        place: row.text()?,
        first: MessageId(row.number()?),
        last: MessageId(row.number()?),
        oldest: row.number()?,
        newest: row.number()?,
        messages: row.number()?,
        entries: row.number()?,
        bytes: row.number()?,
        index_at: row.number()?,
        sum: row.text()?,
        stale: row.number()?,
    })
}

fn part(row: &mut SqlRow) -> Result<ColdPart, InvalidRow> {
    Ok(ColdPart {
        owner: AccountNumber(row.number()?),
        first: MessageId(row.number()?),
        last: MessageId(row.number()?),
        entries: row.number()?,
    })
}

/// An archive entry: owner, id, peer, sent.
pub type EntryRow = (i64, i64, i64, bool);

/// Adds the owners to their messages. Both lists must be ordered by id.
pub fn add_owners(candidates: &mut [ColdCandidate], entries: Vec<EntryRow>) {
    let mut entries = entries.into_iter().peekable();
    for candidate in candidates {
        let id = candidate.id.0 as i64;
        while let Some((owner, _, peer, sent)) = entries.next_if(|entry| entry.1 == id) {
            candidate.owners.push(Owner {
                account: AccountNumber(owner as u64),
                role: Role {
                    waits: false,
                    archived: true,
                    sent,
                },
                peer: RemoteJidHash(peer as u64),
            });
        }
    }
}

/// Adds a file with its parts, unless the archives have changed since it was written.
pub(super) async fn add(
    sql: &mut dyn SqlTransaction,
    file: ColdFile,
    parts: &[ColdPart],
) -> Result<(), Failure> {
    // Purges and account removals lock the account. Either one ran before this, and the owner's
    // first entry is missing because the oldest are deleted first, or it runs afterwards and sees
    // the new part.
    let lock = sql.dialect().for_no_key_update;
    if !lock.is_empty() {
        let owners: Vec<_> = parts.iter().map(|part| part.owner).collect();
        let is_owner = (sql.dialect().one_of_numbers)("$1");
        let lock = format!("SELECT 1 FROM account WHERE number {is_owner} ORDER BY number {lock}");
        sql.run(&lock, &[list(&owners)]).await?;
    }
    let row = |part: &ColdPart| [part.owner.0, part.first.0, part.last.0, part.entries];
    let rows: Vec<_> = parts.iter().map(row).collect();
    let table = format!(
        "(SELECT CAST(value ->> 0 AS BIGINT) AS owner, CAST(value ->> 1 AS BIGINT) AS first,
             CAST(value ->> 2 AS BIGINT) AS last, CAST(value ->> 3 AS BIGINT) AS entries
         FROM {}) AS part",
        (sql.dialect().table_of_arrays)("$1")
    );
    let is_current = format!(
        "SELECT $2 > coalesce((SELECT max(last) FROM cold_file), -1) AND NOT EXISTS (
             SELECT 1 FROM {table}
             WHERE NOT EXISTS (SELECT 1 FROM archive WHERE owner = part.owner AND id = part.first)
                 OR NOT EXISTS (SELECT 1 FROM account WHERE number = part.owner))"
    );
    let mut values = [list(&rows), Number(file.first.0)];
    let row = sql.rows(&is_current, &values).await?.pop();
    if !row.ok_or(InvalidRow::Missing)?.boolean()? {
        return Err(StoreError::cold_changed().into());
    }
    values[1] = Number(insert_file(sql, &file).await?);
    let insert = format!(
        "INSERT INTO cold_part (owner, file, first, last, entries)
         SELECT owner, $2, first, last, entries FROM {table}"
    );
    sql.run(&insert, &values).await.map(drop)
}

/// Removes a deleted account from the catalogue, and marks its files as stale so that they are
/// rewritten.
pub(super) async fn forget_owner(
    sql: &mut dyn SqlTransaction,
    owner: AccountNumber,
) -> Result<(), Failure> {
    let forget = (sql.dialect().together)(&[
        "UPDATE cold_file SET stale = stale + 1
         WHERE number IN (SELECT file FROM cold_part WHERE owner = $1)",
        "DELETE FROM cold_part WHERE owner = $1",
    ]);
    sql.run(&forget, &[Number(owner.0)]).await.map(drop)
}

/// Inserts a file without its parts, and returns its number.
async fn insert_file(sql: &mut dyn SqlTransaction, file: &ColdFile) -> Result<u64, Failure> {
    let insert = "INSERT INTO cold_file (place, oldest, newest, messages, entries, bytes, index_at,
            sum, first, last)
        VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10) RETURNING number";
    let mut values = contents(file);
    values.extend([file.first.0, file.last.0].map(Number));
    let row = sql.rows(insert, &values).await?.pop();
    let number = row.ok_or(InvalidRow::Missing)?.number()?;
    forget_note(sql, &file.place).await?;
    Ok(number)
}

pub(super) async fn swap(sql: &mut dyn SqlTransaction, file: ColdFile) -> Result<(), Failure> {
    let lock = sql.dialect().for_update;
    let find = format!("SELECT place FROM cold_file WHERE number = $1 AND stale = $2 {lock}");
    let row = sql
        .rows(&find, &[file.number, file.stale].map(Number))
        .await?
        .pop();
    let old_place = row.ok_or_else(StoreError::cold_changed)?.text()?;
    let update = "UPDATE cold_file SET place = $1, oldest = $2, newest = $3, messages = $4,
        entries = $5, bytes = $6, index_at = $7, sum = $8, stale = 0 WHERE number = $9";
    let mut values = contents(&file);
    values.push(Number(file.number));
    sql.run(update, &values).await?;
    forget_note(sql, &file.place).await?;
    note(sql, &old_place, 0).await
}

/// Returns the columns that change when a file is rewritten.
fn contents(file: &ColdFile) -> Vec<SqlValue> {
    vec![
        text(&file.place),
        Number(file.oldest),
        Number(file.newest),
        Number(file.messages),
        Number(file.entries),
        Number(file.bytes),
        Number(file.index_at),
        text(&file.sum),
    ]
}

pub(super) async fn remove(sql: &mut dyn SqlTransaction, number: u64) -> Result<(), Failure> {
    let forget =
        "DELETE FROM former_id WHERE owner IN (SELECT owner FROM cold_part WHERE file = $1)
        AND id >= (SELECT first FROM cold_file WHERE number = $1)
        AND id <= (SELECT last FROM cold_file WHERE number = $1)";
    sql.run(forget, &[Number(number)]).await?;
    let remove = "DELETE FROM cold_file WHERE number = $1 RETURNING place";
    let row = sql.rows(remove, &[Number(number)]).await?.pop();
    match row {
        Some(mut row) => note(sql, &row.text()?, 0).await,
        None => Ok(()),
    }
}

pub(super) async fn trim_part(
    sql: &mut dyn SqlTransaction,
    number: u64,
    owner: AccountNumber,
    first: MessageId,
    entries: u64,
) -> Result<(), Failure> {
    lock(sql, owner).await?;
    let trim = "UPDATE cold_part SET first = $3, entries = $4
        WHERE file = $1 AND owner = $2 AND first < $3";
    let values = [number, owner.0, first.0, entries].map(Number);
    if sql.run(trim, &values).await? > 0 {
        let forget = "DELETE FROM former_id WHERE owner = $1 AND id < $2";
        sql.run(forget, &[owner.0, first.0].map(Number)).await?;
        mark_stale(sql, number).await?;
    }
    Ok(())
}

pub(super) async fn remove_part(
    sql: &mut dyn SqlTransaction,
    number: u64,
    owner: AccountNumber,
) -> Result<(), Failure> {
    lock(sql, owner).await?;
    let forget = "DELETE FROM former_id
        WHERE owner = $2 AND id <= (SELECT last FROM cold_part WHERE file = $1 AND owner = $2)";
    sql.run(forget, &[number, owner.0].map(Number)).await?;
    let remove = "DELETE FROM cold_part WHERE file = $1 AND owner = $2";
    if sql.run(remove, &[number, owner.0].map(Number)).await? > 0 {
        mark_stale(sql, number).await?;
    }
    Ok(())
}

async fn mark_stale(sql: &mut dyn SqlTransaction, number: u64) -> Result<(), Failure> {
    let mark = "UPDATE cold_file SET stale = stale + 1 WHERE number = $1";
    sql.run(mark, &[Number(number)]).await.map(drop)
}

pub(super) async fn note(
    sql: &mut dyn SqlTransaction,
    place: &str,
    due: Millis,
) -> Result<(), Failure> {
    let note = "INSERT INTO cold_note (place, due) VALUES ($1, $2)
        ON CONFLICT (place) DO UPDATE SET due = $2";
    sql.run(note, &[text(place), Number(due)]).await.map(drop)
}

pub(super) async fn forget_note(sql: &mut dyn SqlTransaction, place: &str) -> Result<(), Failure> {
    let forget = "DELETE FROM cold_note WHERE place = $1";
    sql.run(forget, &[text(place)]).await.map(drop)
}
