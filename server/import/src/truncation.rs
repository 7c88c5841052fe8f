//! Detects a dump that was cut between two records, which its syntax does not reveal.
//!
//! An interrupted dump lacks rows only at its end, so the tables there are compared with those of
//! the previous pass.

use std::collections::BTreeMap;

use meerkat_storage::Write;
use meerkat_storage::records::{decode, encode};

use crate::ImportError;
use crate::pass::{Pass, Sources};

/// The collection and key of the shared item that holds the number of rows in each table.
const SIZES_ITEM: (&str, &str) = ("import passes", "table sizes");
/// Deletions between two passes explain up to this many missing rows, or this share of a table.
const PLAUSIBLE_ROWS: u64 = 10;
const PLAUSIBLE_PERCENT: u64 = 10;

/// Fails if many rows are missing at the end of a dump, and warns if a few may be.
pub fn check(pass: &mut Pass<'_>, sources: &Sources) -> Result<(), ImportError> {
    // The sizes are summed over all sources, because each new dump may have another name.
    let mut sizes = BTreeMap::new();
    for table in sources.iter().flat_map(|source| source.table_sizes()) {
        *sizes.entry(table.name).or_insert(0) += table.rows;
    }
    let (collection, key) = SIZES_ITEM;
    let stored = pass
        .target
        .call(async |store, _| store.shared_item(collection, key).await)?;
    let earlier: BTreeMap<String, u64> = match &stored {
        Some(stored) if !pass.guard.replaces_sources => decode(stored)?,
        _ => BTreeMap::new(),
    };
    for source in sources {
        let mut suspects = Vec::new();
        for table in source
            .table_sizes()
            .iter()
            .filter(|table| !table.is_complete)
        {
            let (rows, before) = (sizes[table.name], earlier.get(table.name).copied());
            if let Some(before) = before.filter(|before| !is_plausible(*before, rows)) {
                return Err(ImportError::Truncated {
                    dump: source.description(),
                    table: table.name,
                    rows,
                    before,
                });
            }
            if before.map_or(rows == 0, |before| rows < before) {
                suspects.push(table.name);
            }
        }
        pass.advisor
            .note_possible_truncation(&source.description(), &suspects);
    }
    let write = Write::SwapSharedItem {
        collection: collection.to_owned(),
        key: key.to_owned(),
        expected: stored,
        value: encode(&sizes),
    };
    pass.target
        .call(async |store, _| store.write(write).await.map(drop))
}

fn is_plausible(before: u64, rows: u64) -> bool {
    before.saturating_sub(rows) <= PLAUSIBLE_ROWS.max(before * PLAUSIBLE_PERCENT / 100)
}
