//! Compaction of cold files. A file with purged entries or a deleted owner is rewritten without
//! those entries, and obsolete files are deleted.

use std::collections::HashMap;

use meerkat_base::time::Millis;

use super::TieredStore;
use super::archiving::{catalogue_entry, encode};
use super::format::{self, Entry};
use super::reading::missing_hint;
use crate::jobs::lease::JobLease;
use crate::*;

/// The numbers of files, notes and parts read from the catalogue per query.
const FILES: usize = 8;
const NOTES: usize = 100;
const PARTS: usize = 1_000;

/// The result of a compaction.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct CompactionReport {
    /// The number of files rewritten.
    pub rewritten: u64,
    /// The number of files removed because they were empty, obsolete or orphaned.
    pub removed: u64,
}

impl TieredStore {
    /// Rewrites all stale files and deletes obsolete ones, while this node holds the lease. An
    /// unreadable file does not prevent the others from being processed.
    pub async fn compact(
        &self,
        turn: &mut JobLease,
        now: Millis,
    ) -> Result<CompactionReport, StoreError> {
        let _one = self.working.lock().await;
        let _renewal = turn.acquire().await?.map(|_| turn.renew_in_background());
        let mut tidied = CompactionReport::default();
        let mut after = 0;
        let mut failed = None;
        loop {
            let files = self.files()?.cold_files(after, true, FILES).await?;
            let Some(last) = files.last() else { break };
            after = last.number;
            for file in files {
                let rewriting = self.rewrite(turn, file, now, &mut tidied);
                match observe(&self.observer, Operation::ColdRewrite, rewriting).await {
                    // More entries were deleted in the meantime. The next run handles them.
                    Ok(()) | Err(StoreError::Conflict(_)) => {}
                    Err(error) => failed = Some(error),
                }
            }
        }
        self.sweep(turn, now, &mut tidied).await?;
        failed.map_or(Ok(tidied), Err)
    }

    async fn rewrite(
        &self,
        turn: &mut JobLease,
        file: ColdFile,
        now: Millis,
        tidied: &mut CompactionReport,
    ) -> Result<(), StoreError> {
        let parts = self.parts_of(file.number).await?;
        if parts.is_empty() {
            if self
                .apply_with_lease(
                    turn,
                    ColdChange::Remove {
                        number: file.number,
                    },
                )
                .await?
            {
                tidied.removed += 1;
            }
            return Ok(());
        }
        let mut entries = self.entries_of(&file).await?;
        entries.retain(|entry| {
            parts
                .get(&entry.owner)
                .is_some_and(|part| (part.first..=part.last).contains(&entry.id))
        });
        let mut tombstones = self.tombstones();
        for entry in &mut entries {
            tombstones
                .apply(entry.owner, entry.id, &mut entry.stanza)
                .await?;
        }
        let written = encode(entries).await?;
        let Some(place) = self.put_new(turn, &written, now).await? else {
            return Ok(());
        };
        let old = file.place.clone();
        let file = catalogue_entry(&written, ColdFile { place, ..file });
        let new = file.place.clone();
        let swap = ColdChange::Swap { file };
        if self.commit_file(turn, &new, swap).await? {
            tidied.rewritten += 1;
            self.blocks.evict(&old);
        }
        Ok(())
    }

    /// Deletes the blobs that are due, in any backend, and removes their notes.
    async fn sweep(
        &self,
        turn: &mut JobLease,
        now: Millis,
        tidied: &mut CompactionReport,
    ) -> Result<(), StoreError> {
        loop {
            let places = self.files()?.cold_deletions_due(now, NOTES).await?;
            if places.is_empty() {
                return Ok(());
            }
            for place in places {
                // A node that has lost the lease must not delete a file that another node has just
                // written.
                if turn.acquire().await?.is_none() {
                    return Ok(());
                }
                self.remove(&place).await?;
                self.apply_with_lease(turn, ColdChange::Forget { place })
                    .await?;
                tidied.removed += 1;
            }
        }
    }

    /// Reads all entries of a file.
    pub(super) async fn entries_of(&self, file: &ColdFile) -> Result<Vec<Entry>, StoreError> {
        let bytes = self.fetch(&file.place, 0, file.bytes).await?;
        let bytes = bytes.ok_or_else(|| {
            let number = file.number;
            let place = &file.place;
            let hint = missing_hint(&file.place);
            StoreError::Unavailable(format!("the cold file {number} ({place}): not found{hint}"))
        })?;
        let sum = file.sum.clone();
        let index_at = file.index_at;
        let read = tokio::task::spawn_blocking(move || format::read(&bytes, &sum, index_at)).await;
        let read = read.map_err(|_| StoreError::closed())?;
        read.map(|(_, entries)| entries)
            .map_err(|why| self.damaged(file, &why))
    }

    pub(super) async fn parts_of(
        &self,
        number: u64,
    ) -> Result<HashMap<AccountNumber, ColdPart>, StoreError> {
        let mut parts = HashMap::new();
        let mut after = AccountNumber(0);
        loop {
            let page = self.files()?.cold_parts_of(number, after, PARTS).await?;
            let Some(last) = page.last() else {
                return Ok(parts);
            };
            after = last.owner;
            parts.extend(page.into_iter().map(|part| (part.owner, part)));
        }
    }
}
