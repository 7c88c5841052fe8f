//! Stores audit records in shared items, as numbered pages of JSON.
//!
//! Nodes append to the newest page, the *head*, by compare-and-swap, so records have one order. A
//! full head is copied to a collection of its own, from which the store evicts the oldest pages.

use bytes::Bytes;
use meerkat_storage::{Store, StoreError, Write};
use serde::{Deserialize, Serialize};

use super::AuditRecord;

const HEAD_COLLECTION: &str = "audit head";
const HEAD_KEY: &str = "head";
const PAGE_COLLECTION: &str = "audit pages";
/// The number of records in a full page. It is part of the format: record numbers derive from it.
pub const RECORDS: usize = 50;
/// The number of full pages that are kept: 100,000 records.
const MAX_PAGES: u32 = 2_000;
/// The number of attempts to append while other nodes do so too.
const MAX_ATTEMPTS: usize = 8;

/// A record with its position in the audit log.
pub struct NumberedRecord {
    /// The position, from 1.
    pub number: u64,
    /// The record.
    pub record: AuditRecord,
}

#[derive(Default, Serialize, Deserialize)]
struct Page {
    number: u64,
    records: Vec<AuditRecord>,
}

/// Appends as many records as fit into one page, and returns their number.
pub async fn append(store: &dyn Store, records: &[AuditRecord]) -> Result<usize, StoreError> {
    let mut attempts = 0;
    loop {
        attempts += 1;
        match try_append(store, records).await {
            Err(StoreError::Conflict(_)) if attempts < MAX_ATTEMPTS => {}
            outcome => return outcome,
        }
    }
}

async fn try_append(store: &dyn Store, records: &[AuditRecord]) -> Result<usize, StoreError> {
    let stored = store.shared_item(HEAD_COLLECTION, HEAD_KEY).await?;
    let mut head = parse(stored.as_ref())?;
    if let Some(full) = stored.clone().filter(|_| head.records.len() >= RECORDS) {
        // A full head no longer changes, so any number of nodes may copy it.
        let copy = Write::SetSharedItem {
            collection: PAGE_COLLECTION.to_owned(),
            key: head.number.to_string(),
            value: full,
            limit: MAX_PAGES,
        };
        store.write(copy).await?;
        head.number += 1;
        head.records.clear();
    }
    let count = records.len().min(RECORDS - head.records.len());
    head.records.extend_from_slice(&records[..count]);
    let swap = Write::SwapSharedItem {
        collection: HEAD_COLLECTION.to_owned(),
        key: HEAD_KEY.to_owned(),
        expected: stored,
        value: serde_json::json!(head).to_string().into(),
    };
    store.write(swap).await?;
    Ok(count)
}

/// Returns up to `limit` records, newest first, starting below the number `before`.
pub async fn read(
    store: &dyn Store,
    before: Option<u64>,
    limit: usize,
) -> Result<Vec<NumberedRecord>, StoreError> {
    let before = before.unwrap_or(u64::MAX);
    let head = store.shared_item(HEAD_COLLECTION, HEAD_KEY).await?;
    let mut head = parse(head.as_ref())?;
    let first = head.number.min(before.saturating_sub(2) / RECORDS as u64);
    let mut found = Vec::new();
    for number in (0..=first).rev() {
        let records = if number == head.number {
            std::mem::take(&mut head.records)
        } else {
            let key = number.to_string();
            match store.shared_item(PAGE_COLLECTION, &key).await? {
                Some(page) => parse(Some(&page))?.records,
                None => break,
            }
        };
        let numbered = records.into_iter().enumerate().rev();
        let numbered = numbered.map(|(index, record)| NumberedRecord {
            number: number * RECORDS as u64 + index as u64 + 1,
            record,
        });
        found.extend(numbered.filter(|numbered| numbered.number < before));
        if found.len() >= limit {
            break;
        }
    }
    found.truncate(limit);
    Ok(found)
}

fn parse(stored: Option<&Bytes>) -> Result<Page, StoreError> {
    let Some(stored) = stored else {
        return Ok(Page::default());
    };
    serde_json::from_slice(stored)
        .map_err(|error| StoreError::Corrupt(format!("failed to parse the audit log: {error}")))
}
