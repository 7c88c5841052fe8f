//! The store traits for [`TieredStore`]: one archive view over the inner store and the files.

use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use xmpp_core::BareJid;

use super::TieredStore;
use crate::archive::{
    ArchiveEnds, ArchiveFilter, MaintenanceReport, NewestPage, PageEnd, RetentionPolicy,
};
use crate::idempotency::NewKey;
use crate::wrapper::{Access, Call, Wrapper};
use crate::*;

/// The maximum number of attempts to count messages while they are being moved.
const ATTEMPTS: usize = 4;

impl wrapper::WrapArchive for TieredStore {
    fn archived<'a>(
        &'a self,
        owner: AccountNumber,
        filter: &'a ArchiveFilter,
        end: PageEnd,
        limit: usize,
    ) -> StoreFut<'a, Vec<StoredMessage>> {
        Box::pin(async move {
            // Read the inner store first: any message already deleted from it is in a file.
            let own = self.store.archived(owner, filter, end, limit).await?;
            let mut of_files = filter.clone();
            let mut missing = limit;
            let newest = end == PageEnd::Newest;
            if newest {
                // The inner store has the newest messages, because it deletes the oldest first.
                missing = limit - own.len().min(limit);
                of_files.before = own.first().map(|message| message.id).or(filter.before);
            }
            if missing == 0 {
                return Ok(own);
            }
            let mut page = self.page(owner, &of_files, end, missing).await?;
            let mut tombstones = self.tombstones();
            for message in &mut page {
                tombstones
                    .apply(owner, message.id, &mut message.stanza)
                    .await?;
            }
            match end {
                PageEnd::Newest => page.extend(own),
                PageEnd::Oldest => {
                    let last = page.last().map(|message| message.id);
                    page.extend(own.into_iter().filter(|message| Some(message.id) > last));
                    page.truncate(limit);
                }
            }
            Ok(page)
        })
    }

    fn count_archived<'a>(
        &'a self,
        owner: AccountNumber,
        filter: &'a ArchiveFilter,
        at_most: u64,
    ) -> StoreFut<'a, u64> {
        Box::pin(async move {
            if filter.ids.is_some() {
                let page = Archive::archived(
                    self,
                    owner,
                    filter,
                    PageEnd::Oldest,
                    ArchiveFilter::MAX_IDS + 1,
                )
                .await?;
                return Ok((page.len() as u64).min(at_most));
            }
            for _ in 0..ATTEMPTS {
                let reach = self.files()?.cold_high_water_mark().await?;
                let own = ArchiveFilter {
                    after: filter.after.max(Some(reach)),
                    ..filter.clone()
                };
                let own = self.store.count_archived(owner, &own, at_most).await?;
                let files = if own < at_most {
                    self.count(owner, filter, at_most - own).await?
                } else {
                    0
                };
                // Retry after a concurrent move, whose messages were counted twice or not at all.
                if self.files()?.cold_high_water_mark().await? == reach {
                    return Ok(own + files);
                }
            }
            Err(StoreError::Unavailable(
                "messages are being moved to the cold archive: try again".to_owned(),
            ))
        })
    }

    fn newest_page<'a>(
        &'a self,
        owner: AccountNumber,
        limit: usize,
        count_limit: u64,
    ) -> StoreFut<'a, NewestPage> {
        Box::pin(NewestPage::default().complete(self, owner, None, limit, count_limit))
    }

    fn archive_ends<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        end: PageEnd,
    ) -> StoreFut<'a, ArchiveEnds> {
        Box::pin(async move {
            let mut ends = self.store.archive_ends(owners, end).await?;
            let (files, none, ever) = (self.files()?, MessageId(0), MessageId(u64::MAX));
            if owners.is_empty() || files.cold_high_water_mark().await? == none {
                return Ok(ends);
            }
            for &owner in owners {
                let inner = ends.get(&owner).copied();
                // The inner store has the newest message, unless it has none.
                if end == PageEnd::Newest && inner.is_some() {
                    continue;
                }
                for (_, part) in files.cold_parts(owner, none, ever, end, 1).await? {
                    let id = match end {
                        PageEnd::Oldest => part.first.min(inner.unwrap_or(ever)),
                        PageEnd::Newest => part.last,
                    };
                    ends.insert(owner, id);
                }
            }
            Ok(ends)
        })
    }

    fn expired_owners<'a>(
        &'a self,
        kind: EntryKind,
        owners: &'a [AccountNumber],
        before: Millis,
    ) -> StoreFut<'a, Vec<AccountNumber>> {
        Box::pin(async move {
            // Read the inner store first: any message already deleted from it is in a file.
            let mut expired = self.store.expired_owners(kind, owners, before).await?;
            if kind == EntryKind::Archived {
                expired.extend(self.files()?.cold_expired_owners(owners, before).await?);
            }
            Ok(expired)
        })
    }

    fn maintain_archives<'a>(
        &'a self,
        lease: &'a Lease,
        keep: &'a RetentionPolicy,
    ) -> StoreFut<'a, MaintenanceReport> {
        Box::pin(async move {
            let mut tended = self.store.maintain_archives(lease, keep).await?;
            tended.dropped.extend(self.expire(lease, keep).await?);
            Ok(tended)
        })
    }
}

impl TieredStore {
    /// Removes whole files whose messages have expired in every domain.
    async fn expire(
        &self,
        lease: &Lease,
        keep: &RetentionPolicy,
    ) -> Result<Vec<String>, StoreError> {
        let mut gone = Vec::new();
        let Some(before) = keep.before else {
            return Ok(gone);
        };
        loop {
            let oldest = self.files()?.cold_files(0, false, 1).await?;
            let Some(file) = oldest
                .into_iter()
                .next()
                .filter(|file| file.newest < before)
            else {
                return Ok(gone);
            };
            if self.files()?.has_other_domains(&keep.domains).await? {
                return Ok(gone);
            }
            let remove = Box::new(Write::Cold(ColdChange::Remove {
                number: file.number,
            }));
            self.store
                .write(Write::WithLease {
                    lease: lease.clone(),
                    write: remove,
                })
                .await?;
            self.blocks.evict(&file.place);
            gone.push(format!("cold file {}", file.number));
        }
    }

    /// Deletes the owner's oldest entries from the files, stopping at the first that is not older
    /// than `before`. Returns the number deleted.
    async fn purge(
        &self,
        lease: Option<&Lease>,
        owner: AccountNumber,
        before: Millis,
    ) -> Result<u64, StoreError> {
        let mut dropped = 0;
        loop {
            let after = MessageId(0);
            let ever = MessageId(u64::MAX);
            let parts = self
                .files()?
                .cold_parts(owner, after, ever, PageEnd::Oldest, 1)
                .await?;
            let Some((file, part)) = parts.into_iter().next() else {
                return Ok(dropped);
            };
            let left = if file.newest < before {
                None
            } else {
                self.remaining_entries(owner, &part, before).await?
            };
            let (first, entries) = left.unwrap_or((part.last, 0));
            if left.is_some() && first == part.first {
                return Ok(dropped);
            }
            let mut write = Write::Cold(ColdChange::Trim {
                number: file.number,
                owner,
                left,
            });
            if let Some(lease) = lease {
                write = Write::WithLease {
                    lease: lease.clone(),
                    write: Box::new(write),
                };
            }
            self.store.write(write).await?;
            dropped += part.entries.saturating_sub(entries);
            if left.is_some() {
                return Ok(dropped);
            }
        }
    }

    /// Returns the first entry of a part that is not older than `before`, and the number of entries
    /// from there on.
    async fn remaining_entries(
        &self,
        owner: AccountNumber,
        part: &ColdPart,
        before: Millis,
    ) -> Result<Option<(MessageId, u64)>, StoreError> {
        let below = Some(MessageId(part.last.0.saturating_add(1)));
        let after = |id: MessageId| Some(MessageId(id.0.saturating_sub(1)));
        let young = ArchiveFilter {
            start: Some(before),
            after: after(part.first),
            before: below,
            ..ArchiveFilter::default()
        };
        let young = self.page(owner, &young, PageEnd::Oldest, 1).await?;
        let Some(first) = young.first().map(|message| message.id) else {
            return Ok(None);
        };
        let rest = ArchiveFilter {
            after: after(first),
            before: below,
            ..ArchiveFilter::default()
        };
        Ok(Some((first, self.count(owner, &rest, u64::MAX).await?)))
    }
}

impl Store for TieredStore {
    fn parts(&self) -> StoreParts<'_> {
        self.store.parts()
    }

    fn write<'a>(&'a self, write: Write) -> StoreFut<'a, WriteResult> {
        Box::pin(async move {
            let (lease, inner) = match &write {
                Write::WithLease { lease, write } => (Some(lease), &**write),
                write => (None, write),
            };
            let Write::PurgeArchive { owner, before, .. } = *inner else {
                let removes = inner.removes_account();
                self.keep_tombstone(inner).await?;
                let written = self.store.write(write).await?;
                if removes {
                    self.removed.notify_one();
                }
                return Ok(written);
            };
            let of_files = self.purge(lease, owner, before).await?;
            // The inner store may still have copies of entries that are in files.
            match self.store.write(write).await? {
                WriteResult::Dropped(own) => Ok(WriteResult::Dropped(of_files + own)),
                written => Ok(written),
            }
        })
    }

    fn save_if<'a>(
        &'a self,
        drafts: Vec<NewMessage>,
        keys: Vec<NewKey>,
        condition: SaveCondition,
    ) -> StoreFut<'a, Option<Vec<MessageId>>> {
        self.store.save_if(drafts, keys, condition)
    }

    fn claim_rooms<'a>(&'a self, rooms: &'a [BareJid]) -> StoreFut<'a, Vec<ClaimedRoom>> {
        Box::pin(async move {
            let mut claimed = self.store.claim_rooms(rooms).await?;
            for room in claimed
                .iter_mut()
                .filter(|room| room.newest == MessageId(0))
            {
                // The catalogue has the newest id, even while the files are unreadable.
                let parts = self
                    .files()?
                    .cold_parts(
                        room.fence.room,
                        MessageId(0),
                        MessageId(u64::MAX),
                        PageEnd::Newest,
                        1,
                    )
                    .await?;
                room.newest = parts.first().map_or(room.newest, |(_, part)| part.last);
            }
            Ok(claimed)
        })
    }

    fn shared_secret<'a>(&'a self, name: &'a str, proposed: Vec<u8>) -> StoreFut<'a, Vec<u8>> {
        self.store.shared_secret(name, proposed)
    }

    fn barrier<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, ()> {
        self.store.barrier(owner)
    }

    fn health<'a>(&'a self) -> StoreFut<'a, ()> {
        self.store.health()
    }

    fn write_counts<'a>(&'a self) -> StoreFut<'a, WriteCounts> {
        self.store.write_counts()
    }

    fn queued_writes(&self) -> usize {
        self.store.queued_writes()
    }

    fn flush<'a>(&'a self) -> StoreFut<'a, ()> {
        self.store.flush()
    }

    fn close<'a>(&'a self) -> Fut<'a, ()> {
        self.store.close()
    }
}

impl Wrapper for TieredStore {
    type Inner = dyn Store;

    fn forward<'a, T: Send + 'static>(
        &'a self,
        _: Access,
        call: impl Call<'a, Self::Inner, T>,
    ) -> StoreFut<'a, T> {
        call.on(&*self.store)
    }
}

impl wrapper::WrapOfflineQueue for TieredStore {
    fn acknowledged(&self, owner: AccountNumber, id: MessageId) {
        self.store.acknowledged(owner, id);
    }

    fn unwritten_acks(&self, owner: AccountNumber) -> Vec<MessageId> {
        self.store.unwritten_acks(owner)
    }
}

impl wrapper::WrapFiles for TieredStore {}
impl wrapper::WrapItems for TieredStore {}
impl wrapper::WrapLeases for TieredStore {}
impl wrapper::WrapNodes for TieredStore {}
impl wrapper::WrapOutbox for TieredStore {}
impl wrapper::WrapRoomStore for TieredStore {}
impl wrapper::WrapRosters for TieredStore {}
impl wrapper::WrapUpgrade for TieredStore {}
impl wrapper::WrapUsers for TieredStore {}
