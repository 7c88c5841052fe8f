//! The limit on the total size of all uploads (`modules.upload.total_bytes`).

use std::time::Duration;

use futures_util::future::try_join_all;
use meerkat_base::size;
use meerkat_storage::{StoreError, UploadedFile};
use tokio::time::Instant;

use super::{SlotError, Uploads};

/// The interval at which the total is read, which scans the table of files.
const READ_EVERY: Duration = Duration::from_mins(1);
const WARN_EVERY: Duration = Duration::from_hours(1);
const LOOKUPS_AT_ONCE: usize = 32;

/// This node's estimate of the total. It lacks what other nodes have granted since the last read.
#[derive(Default)]
pub(super) struct TotalEstimate {
    /// The time of the last read, if it is still valid.
    read: Option<Instant>,
    /// The stored bytes at that time, and the sizes of `slots`.
    bytes: u64,
    /// This node's slots that were not stored at that time, by name.
    slots: Vec<String>,
    /// The time at which a refusal was last logged.
    warned: Option<Instant>,
}

impl Uploads {
    /// Runs `grant` for a slot if the total has room for its file.
    pub(super) async fn within_total(
        &self,
        file: &UploadedFile,
        grant: impl Future<Output = Result<(), SlotError>>,
    ) -> Result<(), SlotError> {
        let limit = self.config.load().modules.upload.total_bytes.at_most();
        let Some(limit) = limit else {
            return grant.await;
        };
        let mut total = self.total.lock().await;
        if total.read.is_none_or(|read| read.elapsed() >= READ_EVERY) {
            let read = self.read_total(&total.slots).await;
            *total = TotalEstimate {
                warned: total.warned,
                ..read.map_err(SlotError::Store)?
            };
        }
        if total.bytes.saturating_add(file.size) > limit {
            if total.warned.is_none_or(|it| it.elapsed() >= WARN_EVERY) {
                total.warned = Some(Instant::now());
                tracing::warn!(
                    used = size::format(total.bytes),
                    file = size::format(file.size),
                    limit = size::format(limit),
                    "refused an upload: modules.upload.total_bytes is reached"
                );
            }
            return Err(SlotError::Total);
        }
        // Counted before the write, so that the lock need not wait for it.
        total.bytes += file.size;
        total.slots.push(file.name.clone());
        drop(total);
        let granted = grant.await;
        if granted.is_err() {
            let mut total = self.total.lock().await;
            if let Some(index) = total.slots.iter().position(|name| *name == file.name) {
                total.slots.swap_remove(index);
                total.bytes -= file.size;
            }
        }
        granted
    }

    /// Reads the slots first. One that is stored between the two reads then counts twice for a
    /// minute, instead of not at all.
    async fn read_total(&self, slots: &[String]) -> Result<TotalEstimate, StoreError> {
        let mut total = TotalEstimate {
            read: Some(Instant::now()),
            ..TotalEstimate::default()
        };
        for names in slots.chunks(LOOKUPS_AT_ONCE) {
            let files = try_join_all(names.iter().map(|name| self.store.file(name))).await?;
            for file in files.into_iter().flatten() {
                if !file.stored && !file.is_due(self.expiry.now()) {
                    total.bytes += file.size;
                    total.slots.push(file.name);
                }
            }
        }
        total.bytes += self.store.file_usage(None).await?.bytes;
        Ok(total)
    }
}
