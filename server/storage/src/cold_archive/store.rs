//! The store traits for [`Cold`]: one archive view over the inner store and the files.

use std::time::Duration;

use bytes::Bytes;
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use tokio::time::Instant;
use xmpp_core::BareJid;

use super::TieredStore;
use crate::archive::{ArchiveFilter, MaintenanceReport, PageEnd, RetentionPolicy};
use crate::routing::{RoutingRecord, WithRoster};
use crate::*;

/// The maximum number of attempts to count messages while they are being moved.
const ATTEMPTS: usize = 4;

impl Archive for TieredStore {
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
                let page = self
                    .archived(owner, filter, PageEnd::Oldest, ArchiveFilter::MAX_IDS + 1)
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

    fn verify_archives<'a>(&'a self) -> StoreFut<'a, ArchiveCheckReport> {
        self.store.verify_archives()
    }

    fn oldest_partition_days<'a>(&'a self) -> StoreFut<'a, Option<u64>> {
        self.store.oldest_partition_days()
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
    fn pubsub(&self) -> &dyn PubsubStore {
        self.store.pubsub()
    }

    fn small_tables(&self) -> &dyn SmallTables {
        self.store.small_tables()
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

    fn save<'a>(&'a self, drafts: Vec<NewMessage>) -> StoreFut<'a, Vec<MessageId>> {
        self.store.save(drafts)
    }

    fn save_before<'a>(
        &'a self,
        drafts: Vec<NewMessage>,
        deadline: Instant,
    ) -> StoreFut<'a, Option<Vec<MessageId>>> {
        self.store.save_before(drafts, deadline)
    }

    fn barrier<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, ()> {
        self.store.barrier(owner)
    }

    fn failover(&self) -> Option<&dyn Failover> {
        self.store.failover()
    }

    fn replica(&self) -> Option<&dyn replica::Replica> {
        self.store.replica()
    }

    fn commit_delay(&self) -> Duration {
        self.store.commit_delay()
    }

    fn push_candidates<'a>(
        &'a self,
        after: AccountNumber,
        max_age: Millis,
    ) -> StoreFut<'a, push::PushCandidates> {
        self.store.push_candidates(after, max_age)
    }

    fn health<'a>(&'a self) -> StoreFut<'a, ()> {
        self.store.health()
    }

    fn catalogue(&self) -> Option<&dyn Catalogue> {
        self.store.catalogue()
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

    fn writer_id(&self) -> WriterId {
        self.store.writer_id()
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

/// Implements a trait by delegating to the inner store.
macro_rules! delegate_to_store {
    ($Trait:ident { $( fn $name:ident<$a:lifetime>(&$b:lifetime self $(, $argument:ident: $type:ty)*)
        -> $answer:ty; )* }) => {
        impl $Trait for TieredStore {
            $( fn $name<$a>(&$b self $(, $argument: $type)*) -> $answer {
                self.store.$name($($argument),*)
            } )*
        }
    };
}

impl OfflineQueue for TieredStore {
    fn waiting<'a>(
        &'a self,
        owner: AccountNumber,
        after: MessageId,
        limit: usize,
    ) -> StoreFut<'a, Vec<StoredMessage>> {
        self.store.waiting(owner, after, limit)
    }

    fn queued_ids<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        limit: usize,
    ) -> StoreFut<'a, Vec<(AccountNumber, Vec<MessageId>)>> {
        self.store.queued_ids(owners, limit)
    }

    fn count_queued<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, u64> {
        self.store.count_queued(owner)
    }

    fn estimate_queued<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, u64> {
        self.store.estimate_queued(owner)
    }

    fn acknowledged(&self, owner: AccountNumber, id: MessageId) {
        self.store.acknowledged(owner, id);
    }

    fn unwritten_acks(&self, owner: AccountNumber) -> Vec<MessageId> {
        self.store.unwritten_acks(owner)
    }
}

delegate_to_store!(Users {
    fn account<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Account>>;
    fn routing_record<'a>(&'a self, jid: &'a BareJid, with_roster: WithRoster) -> StoreFut<'a, Option<RoutingRecord>>;
    fn secrets<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Secrets>>;
    fn cached_secrets<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Secrets>>;
    fn accounts<'a>(&'a self, domain: &'a str, after: Option<&'a BareJid>, limit: usize) -> StoreFut<'a, Vec<Account>>;
    fn count_accounts<'a>(&'a self, domain: &'a str) -> StoreFut<'a, u64>;
    fn logout_times<'a>(&'a self, owners: &'a [AccountNumber]) -> StoreFut<'a, Vec<(AccountNumber, Millis)>>;
    fn last_logout<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Option<(Millis, String)>>;
    fn shared_secret<'a>(&'a self, name: &'a str, proposed: Vec<u8>) -> StoreFut<'a, Vec<u8>>;
});

delegate_to_store!(Rosters {
    fn roster<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Roster>;
    fn roster_since<'a>(&'a self, owner: AccountNumber, version: RosterVersion) -> StoreFut<'a, Option<Vec<RosterChange>>>;
    fn subscription_requests<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Vec<(BareJid, Bytes)>>;
    fn approvers<'a>(&'a self, contact: &'a BareJid, limit: usize) -> StoreFut<'a, Vec<BareJid>>;
});

delegate_to_store!(Items {
    fn item<'a>(&'a self, owner: AccountNumber, collection: &'a str, key: &'a str) -> StoreFut<'a, Option<Bytes>>;
    fn items<'a>(&'a self, owner: AccountNumber, collection: &'a str) -> StoreFut<'a, Vec<(String, Bytes)>>;
    fn values_of<'a>(&'a self, owners: &'a [AccountNumber], collection: &'a str) -> StoreFut<'a, Vec<(AccountNumber, Bytes)>>;
    fn item_of_each<'a>(&'a self, owners: &'a [AccountNumber], collection: &'a str, key: &'a str) -> StoreFut<'a, Vec<(AccountNumber, Bytes)>>;
    fn collection_lengths<'a>(&'a self, owners: &'a [AccountNumber], collection: &'a str) -> StoreFut<'a, Vec<(AccountNumber, u64)>>;
    fn collections<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Vec<String>>;
    fn login_item<'a>(&'a self, jid: &'a BareJid, collection: &'a str, key: &'a str) -> StoreFut<'a, Option<LoginItem>>;
    fn owners<'a>(&'a self, collection: &'a str, after: AccountNumber, limit: usize) -> StoreFut<'a, Vec<(AccountNumber, BareJid)>>;
    fn shared_item<'a>(&'a self, collection: &'a str, key: &'a str) -> StoreFut<'a, Option<Bytes>>;
});

delegate_to_store!(Files {
    fn file<'a>(&'a self, name: &'a str) -> StoreFut<'a, Option<UploadedFile>>;
    fn files<'a>(&'a self, owner: Option<AccountNumber>, after: &'a str, limit: usize) -> StoreFut<'a, Vec<UploadedFile>>;
    fn files_granted<'a>(&'a self, owner: AccountNumber, since: Millis, limit: usize) -> StoreFut<'a, Vec<(Millis, u64)>>;
    fn files_due<'a>(&'a self, now: Millis, limit: usize) -> StoreFut<'a, Vec<String>>;
    fn file_usage<'a>(&'a self, owner: Option<AccountNumber>) -> StoreFut<'a, Usage>;
});

delegate_to_store!(Leases {
    fn lease<'a>(&'a self, job: Job, holder: &'a str, time: Duration) -> StoreFut<'a, Option<Lease>>;
    fn release<'a>(&'a self, lease: &'a Lease) -> StoreFut<'a, ()>;
});

delegate_to_store!(Nodes {
    fn cluster<'a>(&'a self) -> StoreFut<'a, Option<ClusterRow>>;
    fn create_cluster<'a>(&'a self, identity: &'a str, by: u32) -> StoreFut<'a, ClusterRow>;
    fn force_new_cluster<'a>(&'a self, was: &'a str, identity: &'a str, by: u32) -> StoreFut<'a, bool>;
    fn register_node<'a>(&'a self, name: &'a str, address: &'a str) -> StoreFut<'a, u32>;
    fn update_node<'a>(&'a self, id: u32, address: &'a str, state: NodeState) -> StoreFut<'a, bool>;
    fn nodes<'a>(&'a self) -> StoreFut<'a, Vec<NodeRow>>;
    fn is_shared<'a>(&'a self) -> bool;
});

delegate_to_store!(Outbox {
    fn outbox<'a>(&'a self, after: OutboxPosition, bytes: u64, rows: u32) -> StoreFut<'a, Vec<OutboxRow>>;
    fn outbox_size<'a>(&'a self) -> StoreFut<'a, OutboxSize>;
    fn outbox_size_after<'a>(&'a self, after: OutboxPosition) -> StoreFut<'a, OutboxSize>;
    fn outbox_positions<'a>(&'a self, up_to: OutboxPosition, limit: u32) -> StoreFut<'a, Vec<OutboxPosition>>;
    fn outbox_end<'a>(&'a self) -> StoreFut<'a, OutboxPosition>;
    fn outbox_shards<'a>(&'a self) -> Option<&'a dyn outbox::ShardedOutbox>;
    fn outbox_filled<'a>(&'a self) -> Fut<'a, ()>;
});

delegate_to_store!(Upgrade {
    fn schema<'a>(&'a self) -> StoreFut<'a, SchemaStatus>;
    fn finish_schema<'a>(&'a self, when: Finish) -> StoreFut<'a, SchemaStatus>;
});
