//! The metadata of uploaded files.

use meerkat_base::time::Millis;
use meerkat_storage::{AccountNumber, FileQuota, Files, StoreError, StoreFut, UploadedFile, Usage};

use super::accounts::lock;
use super::executor::{Dialect, Failure, SqlReads, SqlTransaction};
use super::tables::{Ownership, Table, Transfer, Type};
use super::value::SqlValue::{self, Boolean, Null, NullText, Number, Text, Time};
use super::value::{InvalidRow, SqlRow, text};

/// The table of uploads.
pub const TABLES: &[Table] = &[
    // The row of a removed account stays, without an owner, until its blob is deleted.
    Table::new(
        "file",
        Ownership::Explicit("owner"),
        Transfer::WithAccounts,
        &[
            ("name", Type::Text),
            ("owner", Type::Integer),
            ("title", Type::Text),
            ("media_type", Type::Text),
            ("size", Type::Integer),
            ("created", Type::Time),
            ("awaited_until", Type::Time),
            ("expires", Type::Time),
            ("stored", Type::Boolean),
            ("blob", Type::Text),
        ],
    ),
];

const USAGE: &str = "SELECT count(*), CAST(sum(size) AS BIGINT) FROM file";

impl Files for SqlReads {
    fn file<'a>(&'a self, name: &'a str) -> StoreFut<'a, Option<UploadedFile>> {
        let sql = select_files(self.dialect(), "name = $1");
        self.optional(sql, [text(name)], file)
    }

    fn files<'a>(
        &'a self,
        owner: Option<AccountNumber>,
        after: &'a str,
        limit: usize,
    ) -> StoreFut<'a, Vec<UploadedFile>> {
        let page = "name > $1 AND ($2 IS NULL OR owner = $2) ORDER BY name LIMIT $3";
        let sql = select_files(self.dialect(), page);
        let values = [text(after), optional_owner(owner), Number(limit as u64)];
        self.all(sql, values, file)
    }

    fn files_granted<'a>(
        &'a self,
        owner: AccountNumber,
        since: Millis,
        limit: usize,
    ) -> StoreFut<'a, Vec<(Millis, u64)>> {
        let created = (self.dialect().from_time)("created");
        let start = (self.dialect().to_time)("$2");
        let sql = format!(
            "SELECT {created}, size FROM file WHERE owner = $1 AND created >= {start}
             ORDER BY created, size LIMIT $3"
        );
        let values = [Number(owner.0), Time(since), Number(limit as u64)];
        self.all(sql, values, |row| Ok((row.time()?, row.number()?)))
    }

    /// Each of the three conditions has its own index.
    fn files_due<'a>(&'a self, now: Millis, limit: usize) -> StoreFut<'a, Vec<String>> {
        let time = (self.dialect().to_time)("$1");
        let is_awaited = (self.dialect().is_false)("stored");
        let sql = format!(
            "SELECT name FROM file WHERE expires <= {time}
             UNION SELECT name FROM file WHERE {is_awaited} AND awaited_until <= {time}
             UNION SELECT name FROM file WHERE owner IS NULL
             ORDER BY name LIMIT $2"
        );
        self.all(sql, [Time(now), Number(limit as u64)], SqlRow::text)
    }

    fn file_usage<'a>(&'a self, owner: Option<AccountNumber>) -> StoreFut<'a, Usage> {
        let sql = format!("{USAGE} WHERE stored AND ($1 IS NULL OR owner = $1)");
        self.one(sql, [optional_owner(owner)], usage)
    }
}

fn select_files(dialect: &Dialect, condition: &str) -> String {
    let times = ["created", "awaited_until", "expires"].map(dialect.from_time);
    format!(
        "SELECT name, owner, title, media_type, size, {}, stored, blob FROM file WHERE {condition}",
        times.join(", ")
    )
}

fn optional_owner(owner: Option<AccountNumber>) -> SqlValue {
    owner.map_or(Null, |owner| Number(owner.0))
}

fn file(row: &mut SqlRow) -> Result<UploadedFile, InvalidRow> {
    Ok(UploadedFile {
        name: row.text()?,
        owner: row.optional(SqlRow::number)?.map(AccountNumber),
        title: row.text()?,
        media_type: row.optional(SqlRow::text)?,
        size: row.number()?,
        created: row.time()?,
        awaited_until: row.time()?,
        expires: row.optional(SqlRow::time)?,
        stored: row.boolean()?,
        blob: row.optional(SqlRow::text)?,
    })
}

fn usage(row: &mut SqlRow) -> Result<Usage, InvalidRow> {
    Ok(Usage {
        count: row.number()?,
        bytes: row.number()?,
    })
}

pub(super) async fn grant(
    sql: &mut dyn SqlTransaction,
    file: UploadedFile,
    quota: FileQuota,
) -> Result<(), Failure> {
    let owner = file.owner.ok_or_else(|| StoreError::no_slot(&file.name))?;
    lock(sql, owner).await?;
    let start = (sql.dialect().to_time)("$2");
    let count = format!("{USAGE} WHERE owner = $1 AND created >= {start}");
    let mut rows = sql
        .rows(&count, &[Number(owner.0), Time(quota.since)])
        .await?;
    let granted = usage(rows.first_mut().ok_or(InvalidRow::Missing)?)?;
    if granted.count >= quota.files || granted.bytes.saturating_add(file.size) > quota.bytes {
        return Err(StoreError::quota_reached().into());
    }
    let times = ["$6", "$7", "$8"].map(sql.dialect().to_time).join(", ");
    let insert = format!(
        "INSERT INTO file (name, owner, title, media_type, size, created, awaited_until, expires,
             stored, blob)
         VALUES ($1, $2, $3, $4, $5, {times}, $9, $10)"
    );
    let values = [
        Text(file.name),
        Number(owner.0),
        Text(file.title),
        file.media_type.map_or(NullText, Text),
        Number(file.size),
        Time(file.created),
        Time(file.awaited_until),
        file.expires.map_or(Null, Time),
        Boolean(file.stored),
        file.blob.map_or(NullText, Text),
    ];
    sql.run(&insert, &values).await.map(drop)
}

pub(super) async fn store(
    sql: &mut dyn SqlTransaction,
    name: &str,
    blob: String,
    media_type: Option<String>,
) -> Result<(), Failure> {
    let store = "UPDATE file SET stored = true, blob = $1, media_type = coalesce(media_type, $2)
        WHERE name = $3 AND NOT stored AND owner IS NOT NULL";
    let values = [Text(blob), media_type.map_or(NullText, Text), text(name)];
    if sql.run(store, &values).await? == 0 {
        return Err(StoreError::no_slot(name).into());
    }
    Ok(())
}

pub(super) async fn remove(sql: &mut dyn SqlTransaction, name: &str) -> Result<(), Failure> {
    let remove = "DELETE FROM file WHERE name = $1";
    sql.run(remove, &[text(name)]).await.map(drop)
}
