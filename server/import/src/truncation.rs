//! Detects a dump that was cut between two records, which its syntax does not reveal.
//!
//! An interrupted dump lacks rows only at its end, so the tables there are compared with those of
//! the previous pass. The report lists their sizes, which only the old server can confirm.

use std::collections::BTreeMap;

use bytes::Bytes;
use meerkat_sources::Source;
use meerkat_storage::Write;
use meerkat_storage::records::{decode, encode};

use crate::ImportError;
use crate::pass::{Pass, Sources};

/// The collection and key of the shared item that holds the number of rows in each table.
const SIZES_ITEM: (&str, &str) = ("import passes", "table sizes");
/// ejabberd's archive table, and the entry for its rows of temporary rooms, which a stop deletes.
const ARCHIVE_TABLE: &str = "archive_msg";
const TEMPORARY_MESSAGES: &str = "temporary messages";
/// Deletions between two passes explain up to this many missing rows, or this share of a table.
const PLAUSIBLE_ROWS: u64 = 10;
const PLAUSIBLE_PERCENT: u64 = 10;

/// The number of rows by table.
pub type Sizes = BTreeMap<String, u64>;

/// Fails if many rows are missing at the end of a dump, and reports the tables that may lack some.
pub fn check(pass: &mut Pass<'_>, sources: &Sources) -> Result<Sizes, ImportError> {
    // The sizes are summed over all sources, because each new dump may have another name.
    let mut sizes = Sizes::new();
    for table in sources.iter().flat_map(|source| source.table_sizes()) {
        *sizes.entry(table.name).or_insert(0) += table.rows;
    }
    let earlier: Sizes = match &load(pass)? {
        Some(stored) if !pass.guard.replaces_sources => decode(stored)?,
        _ => Sizes::new(),
    };
    for source in sources {
        let tables = check_last_tables(source.as_ref(), &sizes, &earlier)?;
        pass.advisor
            .note_unverified_tables(&source.description(), &tables);
    }
    Ok(sizes)
}

/// Stores the result of [`check`] for the next pass.
pub fn save(pass: &Pass<'_>, mut sizes: Sizes, temporary_messages: u64) -> Result<(), ImportError> {
    sizes.insert(TEMPORARY_MESSAGES.to_owned(), temporary_messages);
    let (collection, key) = SIZES_ITEM;
    let write = Write::SwapSharedItem {
        collection: collection.to_owned(),
        key: key.to_owned(),
        expected: load(pass)?,
        value: encode(&sizes),
    };
    pass.target
        .call(async |store, _| store.write(write).await.map(drop))
}

fn load(pass: &Pass<'_>) -> Result<Option<Bytes>, ImportError> {
    let (collection, key) = SIZES_ITEM;
    pass.target
        .call(async |store, _| store.shared_item(collection, key).await)
}

/// Describes each table that a cut could have shortened, unless one has shrunk implausibly.
fn check_last_tables(
    source: &dyn Source,
    sizes: &Sizes,
    earlier: &Sizes,
) -> Result<Vec<String>, ImportError> {
    let mut descriptions = Vec::new();
    let tables = source.table_sizes().into_iter();
    for table in tables.filter(|table| !table.is_complete) {
        let rows = sizes[&table.name];
        let before = earlier.get(&table.name).copied().unwrap_or(0);
        let expected = match earlier.get(TEMPORARY_MESSAGES) {
            Some(temporary) if table.name == ARCHIVE_TABLE => before.saturating_sub(*temporary),
            _ => before,
        };
        if table.is_stable && !is_plausible(expected, rows) {
            return Err(ImportError::Truncated {
                dump: source.description(),
                table: table.name,
                rows,
                before,
            });
        }
        let change = match before.saturating_sub(rows) {
            0 => String::new(),
            missing => format!(" ({missing} fewer than in the previous pass)"),
        };
        descriptions.push(format!("{} {}{change}", table.name, table.rows));
    }
    Ok(descriptions)
}

fn is_plausible(before: u64, rows: u64) -> bool {
    before.saturating_sub(rows) <= PLAUSIBLE_ROWS.max(before * PLAUSIBLE_PERCENT / 100)
}
