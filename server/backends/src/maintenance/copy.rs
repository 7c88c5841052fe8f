//! Copies an SQLite database into PostgreSQL. One backend exports pages and the other imports them.
//! Row counts and checksums of both sides are compared at the end. The declarations in
//! [`tables`] determine which tables and columns are copied, and how.

use meerkat_storage::{NewMessage, StoreError};

use crate::postgres::import::Import;
use crate::sql::tables::{self, Table, Transfer, Type};
use crate::sqlite::export::Export;
use crate::sqlite::threads::ConnectionThread;

/// Rows of a table, as JSON with binary values in hexadecimal.
pub struct Rows {
    /// The table.
    pub table: &'static Table,
    /// An array with one object per row.
    pub json: String,
}

/// A page of accounts, with the rows that they own.
pub struct AccountPage {
    /// The highest account number in the page.
    pub last: u64,
    /// The rows of the accounts and their data, by table.
    pub rows: Vec<Rows>,
}

/// A page of messages.
pub struct MessagePage {
    /// The highest message id that the page covers.
    pub last: u64,
    /// The message ids, parallel to `drafts`.
    pub ids: Vec<i64>,
    /// The messages, with the accounts that store them.
    pub drafts: Vec<NewMessage>,
}

/// A page of outbox rows.
pub struct OutboxPage {
    /// The highest outbox position in the page.
    pub last: u64,
    /// Position, first message id, time written, event count and content.
    pub rows: Vec<(i64, i64, String, i64, Vec<u8>)>,
}

/// The catalogue rows of one cold archive file. The file itself is not copied.
pub struct ColdRows {
    /// The file's number.
    pub number: u64,
    /// The file's rows in `cold_file` and `cold_part`.
    pub rows: Vec<Rows>,
}

/// The checkpoint from which an interrupted copy resumes.
pub struct Progress {
    /// The highest account number copied.
    pub account: u64,
    /// Whether the rows that belong to no account have been copied.
    pub shared: bool,
    /// The highest message id copied.
    pub message: u64,
}

/// The row count and checksum of a table.
#[derive(Debug, PartialEq, Eq)]
pub struct TableChecksum {
    /// The table name.
    pub table: &'static str,
    /// The number of rows.
    pub rows: i64,
    /// A sum over the numeric values and the lengths of the other values.
    pub sum: i64,
}

/// Returns the tables that are copied row by row, and therefore have a [`TableChecksum`].
pub(crate) fn checksummed_tables() -> Vec<&'static Table> {
    tables::all()
        .filter(|table| {
            !matches!(
                table.transfer,
                Transfer::Messages | Transfer::AsPubsubItems | Transfer::Never
            )
        })
        .collect()
}

/// Returns the query for a table's [`TableChecksum`]. `array_length` is the name of the database's
/// function for the length of an array.
pub(crate) fn checksum_query(table: &Table, array_length: &str) -> String {
    let terms = table.columns.iter().map(|(column, kind)| match kind {
        // Reduced modulo a prime, because large numbers would overflow the sum.
        Type::Integer | Type::Serial => format!("coalesce({column} % 1000003, 0)"),
        Type::Boolean => format!("CASE WHEN {column} THEN 1 ELSE 0 END"),
        Type::Text | Type::Blob => format!("coalesce(octet_length({column}), 0)"),
        Type::TextArray => format!("coalesce({array_length}({column}), 0)"),
        Type::Time | Type::Native(_) => format!("CASE WHEN {column} IS NULL THEN 0 ELSE 1 END"),
    });
    let sum = terms.collect::<Vec<_>>().join(" + ");
    let name = table.name;
    format!("SELECT count(*), CAST(coalesce(sum({sum}), 0) AS BIGINT) FROM {name}")
}

/// Copies the database, or resumes an interrupted copy. `tell` receives the progress in
/// thousandths. Returns a summary line for each table.
pub async fn copy(
    from: &crate::sqlite::Options,
    to: &crate::postgres::Options,
    tell: &mut dyn FnMut(u64),
) -> Result<Vec<String>, StoreError> {
    let source = std::path::absolute(&from.path)
        .unwrap_or_else(|_| from.path.clone())
        .display()
        .to_string();
    let (_lock, mut export) = Export::open(from).await?;
    let last_message = export.between_calls().last_message;
    let (mut import, mut progress) = Import::open(to, &source).await?;
    let last_account = export
        .call(move |file| file.last_assigned("account"))
        .await?;
    let last_event = export
        .call(move |file| file.last_assigned("outbox"))
        .await?;
    // Numbers and ids may have gaps, but they increase, which is enough for a progress bar.
    let done = |part: u64, all: u64| (u128::from(part) * 500 / u128::from(all.max(1))) as u64;
    while let Some(page) = export
        .call(move |file| file.accounts(progress.account))
        .await?
    {
        progress.account = page.last;
        import.accounts(page).await?;
        tell(done(progress.account, last_account));
    }
    if !progress.shared {
        import
            .shared(&export.call(move |file| file.shared()).await?)
            .await?;
    }
    // After an import, ids start far above zero.
    let mut first = None;
    while let Some(page) = export
        .call(move |file| file.messages(progress.message))
        .await?
    {
        let first = *first.get_or_insert(page.last);
        progress.message = page.last;
        import.messages(page).await?;
        tell(500 + done(progress.message - first, last_message - first));
    }
    // Rows from an earlier attempt are skipped.
    let mut told = 0;
    while let Some(page) = export.call(move |file| file.outbox(told)).await? {
        told = page.last;
        import.outbox(page).await?;
    }
    let mut filed = 0;
    while let Some(page) = export.call(move |file| file.cold(filed)).await? {
        filed = page.number;
        import.cold(page).await?;
    }
    for table in tables::all() {
        if table.transfer != Transfer::ByRowid {
            continue;
        }
        let mut row = 0;
        while let Some((last, page)) = export.call(move |file| file.by_rowid(table, row)).await? {
            row = last;
            import.by_rowid(page).await?;
        }
    }
    let mut copied = compare(&mut export, &mut import).await?;
    copied.extend(export.call(move |file| file.omitted_rows()).await?);
    import
        .finish(last_account, last_message, last_event)
        .await?;
    export.close().await;
    tell(1000);
    Ok(copied)
}

async fn compare(
    export: &mut ConnectionThread<Export>,
    import: &mut Import,
) -> Result<Vec<String>, StoreError> {
    let mut lines = Vec::new();
    for (read, there) in export
        .call(move |file| file.sums())
        .await?
        .into_iter()
        .zip(import.sums().await?)
    {
        if read != there {
            return Err(StoreError::Corrupt(format!(
                "the copy differs from the source: expected {read:?}, found {there:?}"
            )));
        }
        lines.push(format!(
            "{:<15} {:>10} rows, sum {}",
            there.table, there.rows, there.sum
        ));
    }
    let (read, there) = import.message_sums().await?;
    if read != there {
        return Err(StoreError::Corrupt(format!(
            "the copy differs from the source: expected {read:?} messages, bytes and entries, found {there:?}"
        )));
    }
    let [messages, bytes, entries] = there;
    lines.push(format!(
        "{:<15} {messages:>10} rows, {bytes} bytes, {entries} entries",
        "message"
    ));
    Ok(lines)
}
