//! Moves old messages into cold files.
//!
//! ```text
//! 1. note the location in the catalogue
//! 2. write the file                       a crash before step 4 leaves an orphaned file,
//! 3. read it back and compare             which is deleted when its note is due
//! 4. add the file to the catalogue        the commit point
//! 5. delete the rows from the store       after a crash, the next run deletes them
//! ```
//!
//! All steps run under the lease of [`Job::Cold`](crate::Job::Cold), oldest messages first.
//!
//! Step 4 checks that each owner's first entry still exists. A purge deletes the oldest entries
//! first, so this detects a concurrent one, and the move is retried later.

use meerkat_base::time::Millis;
use rand::random;
use serde::{Deserialize, Serialize};

use super::TieredStore;
use super::format::{self, Entry};
use crate::jobs::lease::JobLease;
use crate::*;

/// The number of messages read from the store per query.
const PAGE: usize = 500;
/// The delay after which an orphaned file is deleted. Writing a file never takes this long.
pub const ORPHAN_GRACE_PERIOD: Millis = 60 * 60 * 1000;

/// The totals of a move, or of a dry run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct MoveReport {
    /// The number of files.
    pub files: u64,
    /// The number of messages.
    pub messages: u64,
    /// The number of archive entries. A message is in one or two archives.
    pub entries: u64,
    /// The total size of the files in bytes. 0 in a dry run.
    pub bytes: u64,
}

/// The contents of one file: all archived messages of an id range.
struct FileBatch {
    first: MessageId,
    last: MessageId,
    messages: u64,
    entries: Vec<Entry>,
    /// True if no further messages can be moved.
    is_last: bool,
}

impl TieredStore {
    /// Moves all messages older than `before`. Returns `None` if this node does not hold the lease,
    /// or loses it.
    pub async fn move_before(
        &self,
        turn: &mut JobLease,
        before: Millis,
        now: Millis,
    ) -> Result<Option<MoveReport>, StoreError> {
        let _one = self.working.lock().await;
        let mut moved = MoveReport::default();
        if turn.acquire().await?.is_none() {
            return Ok(None);
        }
        let _renewal = turn.renew_in_background();
        let border = self.files()?.cold_cutoff_id(before).await?;
        loop {
            let slice = self
                .next_batch(self.files()?.cold_high_water_mark().await?, border, before)
                .await?;
            let last = slice.last;
            let is_last = slice.is_last;
            if !slice.entries.is_empty() {
                let moving = self.move_batch(turn, slice, now);
                let Some(file) = observe(&self.observer, Operation::ColdMove, moving).await? else {
                    return Ok(None);
                };
                moved.files += 1;
                moved.messages += file.messages;
                moved.entries += file.entries;
                moved.bytes += file.bytes;
            }
            let Some(lease) = turn.acquire().await? else {
                return Ok(None);
            };
            self.files()?.clear_cold(&lease, last).await?;
            if is_last {
                return Ok(Some(moved));
            }
        }
    }

    /// Returns what [`Cold::move_before`] would move, without moving anything.
    pub async fn movable(&self, before: Millis) -> Result<MoveReport, StoreError> {
        let mut movable = MoveReport::default();
        let border = self.files()?.cold_cutoff_id(before).await?;
        let mut after = self.files()?.cold_high_water_mark().await?;
        loop {
            let slice = self.next_batch(after, border, before).await?;
            after = slice.last;
            movable.files += u64::from(!slice.entries.is_empty());
            movable.messages += slice.messages;
            movable.entries += slice.entries.len() as u64;
            if slice.is_last {
                return Ok(movable);
            }
        }
    }

    async fn next_batch(
        &self,
        reach: MessageId,
        border: MessageId,
        before: Millis,
    ) -> Result<FileBatch, StoreError> {
        let first = MessageId(reach.0.saturating_add(1));
        let mut slice = FileBatch {
            first,
            last: reach,
            messages: 0,
            entries: Vec::new(),
            is_last: false,
        };
        let mut bytes = 0;
        while slice.messages < self.limits.messages && bytes < self.limits.bytes {
            let limit =
                PAGE.min(usize::try_from(self.limits.messages - slice.messages).unwrap_or(PAGE));
            let page = self
                .files()?
                .cold_candidates(slice.last, border, limit)
                .await?;
            let is_last = page.len() < limit;
            for ColdCandidate {
                id,
                time,
                owners,
                stanza,
            } in page
            {
                if time >= before {
                    slice.is_last = true;
                    return Ok(slice);
                }
                slice.last = id;
                slice.messages += u64::from(!owners.is_empty());
                bytes += owners.len() * stanza.len();
                slice.entries.extend(owners.into_iter().map(|owner| Entry {
                    owner: owner.account,
                    id,
                    time,
                    sent: owner.role.sent,
                    peer: owner.peer,
                    stanza: stanza.clone(),
                }));
            }
            if is_last {
                // No id below the border will be assigned any more.
                slice.last = slice.last.max(MessageId(border.0.saturating_sub(1)));
                slice.is_last = true;
                break;
            }
        }
        Ok(slice)
    }

    async fn move_batch(
        &self,
        turn: &mut JobLease,
        slice: FileBatch,
        now: Millis,
    ) -> Result<Option<ColdFile>, StoreError> {
        let FileBatch {
            first,
            last,
            entries,
            ..
        } = slice;
        let written = encode(entries).await?;
        let Some(place) = self.put_new(turn, &written, now).await? else {
            return Ok(None);
        };
        let file = catalogue_entry(
            &written,
            ColdFile {
                first,
                last,
                ..new_file(place)
            },
        );
        let change = ColdChange::Add {
            file: file.clone(),
            parts: written.parts,
        };
        let added = self.commit_file(turn, &file.place, change).await?;
        Ok(added.then_some(file))
    }

    /// Writes a file to a new location and verifies it by reading it back. The file is not added to
    /// the catalogue.
    pub(super) async fn put_new(
        &self,
        turn: &mut JobLease,
        written: &format::EncodedFile,
        now: Millis,
    ) -> Result<Option<String>, StoreError> {
        let Some(blobs) = self.backends.first() else {
            return Err(StoreError::no_catalogue());
        };
        let place = BlobLocation {
            kind: blobs.kind(),
            name: BlobName::new(random()).attempt(random()),
        };
        let place = place.to_string();
        let note = ColdChange::Note {
            place: place.clone(),
            due: now.saturating_add(ORPHAN_GRACE_PERIOD),
        };
        if !self.apply_with_lease(turn, note).await? {
            return Ok(None);
        }
        self.put(&place, written.bytes.clone()).await?;
        let read = self.fetch(&place, 0, written.bytes.len() as u64).await?;
        let is_same = read.is_some_and(|read| read == written.bytes);
        if is_same {
            Ok(Some(place))
        } else {
            Err(StoreError::Corrupt(format!(
                "{place}: the data read back differs from the data written"
            )))
        }
    }

    /// Applies the change that enters the new file at `place` in the catalogue. Returns false if
    /// another node holds the lease.
    ///
    /// A conflict means that the file contains entries that were deleted while it was written. It
    /// is then due for deletion at once, instead of after the grace period.
    pub(super) async fn commit_file(
        &self,
        turn: &mut JobLease,
        place: &str,
        change: ColdChange,
    ) -> Result<bool, StoreError> {
        let committed = self.apply_with_lease(turn, change).await;
        if matches!(committed, Err(StoreError::Conflict(_))) {
            let place = place.to_owned();
            self.apply_with_lease(turn, ColdChange::Note { place, due: 0 })
                .await?;
        }
        committed
    }

    /// Applies a change under the lease. Returns false if another node holds the lease.
    pub(super) async fn apply_with_lease(
        &self,
        turn: &mut JobLease,
        change: ColdChange,
    ) -> Result<bool, StoreError> {
        let Some(lease) = turn.acquire().await? else {
            return Ok(false);
        };
        self.store
            .write(Write::WithLease {
                lease,
                write: Box::new(Write::Cold(change)),
            })
            .await?;
        Ok(true)
    }
}

/// Encodes entries as a file. Compression takes about a second of CPU time, so it runs on a
/// blocking thread.
pub(super) async fn encode(entries: Vec<Entry>) -> Result<format::EncodedFile, StoreError> {
    let packed = tokio::task::spawn_blocking(move || format::write(entries)).await;
    let packed = packed.map_err(|_| StoreError::closed())?;
    packed.map_err(|error| {
        StoreError::Unavailable(format!("failed to compress a cold file: {error}"))
    })
}

fn new_file(place: String) -> ColdFile {
    let none = MessageId(0);
    let sum = String::new();
    ColdFile {
        number: 0,
        place,
        first: none,
        last: none,
        oldest: 0,
        newest: 0,
        messages: 0,
        entries: 0,
        bytes: 0,
        index_at: 0,
        sum,
        stale: 0,
    }
}

/// Completes a catalogue entry with the statistics of the encoded file.
pub(super) fn catalogue_entry(written: &format::EncodedFile, file: ColdFile) -> ColdFile {
    ColdFile {
        oldest: written.oldest,
        newest: written.newest,
        messages: written.messages,
        entries: written.entries,
        bytes: written.bytes.len() as u64,
        index_at: written.index_offset,
        sum: written.checksum.clone(),
        ..file
    }
}
