//! The reads of the replicated store. Each waits for the barrier, and then reads the local file.

use bytes::Bytes;
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::pubsub::{ItemFilter, NodeFilter, NodeRef, PubsubItem, StoredNode};
use meerkat_storage::routing::{RoutingRecord, WithRoster};
use meerkat_storage::*;
use xmpp_core::{BareJid, Jid};

use super::ReplicatedStore;
use super::barrier::Awaited;

/// Defines reads that pass through to the part of the file that `$part` returns.
macro_rules! after_barrier {
    ($part:expr, $awaited:expr; $(fn $name:ident<$a:lifetime>($($argument:ident: $type:ty),*) -> $answer:ty;)*) => {
        $(fn $name<$a>(&$a self, $($argument: $type),*) -> StoreFut<$a, $answer> {
            Box::pin(async move {
                let file = self.after($awaited).await?;
                self.watched($part(&*file).$name($($argument),*).await)
            })
        })*
    };
}
pub(super) use after_barrier;

pub(super) use std::convert::identity as whole;

impl Users for ReplicatedStore {
    after_barrier! { whole, Awaited::Changes;
        fn account<'a>(jid: &'a BareJid) -> Option<Account>;
        fn routing_record<'a>(jid: &'a BareJid, with_roster: WithRoster) -> Option<RoutingRecord>;
        fn secrets<'a>(jid: &'a BareJid) -> Option<Secrets>;
        fn accounts<'a>(domain: &'a str, after: Option<&'a BareJid>, limit: usize) -> Vec<Account>;
        fn count_accounts<'a>(domain: &'a str) -> u64;
        fn logout_times<'a>(owners: &'a [AccountNumber]) -> Vec<(AccountNumber, Millis)>;
        fn last_logout<'a>(owner: AccountNumber) -> Option<(Millis, String)>;
    }

    fn shared_secret<'a>(&'a self, name: &'a str, proposed: Vec<u8>) -> StoreFut<'a, Vec<u8>> {
        Box::pin(self.share_secret(name, proposed))
    }
}

impl Rosters for ReplicatedStore {
    after_barrier! { whole, Awaited::Changes;
        fn roster<'a>(owner: AccountNumber) -> Roster;
        fn roster_since<'a>(owner: AccountNumber, version: RosterVersion) -> Option<Vec<RosterChange>>;
        fn subscription_requests<'a>(owner: AccountNumber) -> Vec<(BareJid, Bytes)>;
        fn approvers<'a>(contact: &'a BareJid, limit: usize) -> Vec<BareJid>;
    }
}

impl Archive for ReplicatedStore {
    after_barrier! { whole, Awaited::AllWrites;
        fn archived<'a>(owner: AccountNumber, filter: &'a ArchiveFilter, end: PageEnd, limit: usize)
            -> Vec<StoredMessage>;
        fn count_archived<'a>(owner: AccountNumber, filter: &'a ArchiveFilter, at_most: u64) -> u64;
        fn verify_archives<'a>() -> ArchiveCheckReport;
    }
}

impl Items for ReplicatedStore {
    after_barrier! { whole, Awaited::Changes;
        fn item<'a>(owner: AccountNumber, collection: &'a str, key: &'a str) -> Option<Bytes>;
        fn items<'a>(owner: AccountNumber, collection: &'a str) -> Vec<(String, Bytes)>;
        fn values_of<'a>(owners: &'a [AccountNumber], collection: &'a str) -> Vec<(AccountNumber, Bytes)>;
        fn item_of_each<'a>(owners: &'a [AccountNumber], collection: &'a str, key: &'a str)
            -> Vec<(AccountNumber, Bytes)>;
        fn collection_lengths<'a>(owners: &'a [AccountNumber], collection: &'a str) -> Vec<(AccountNumber, u64)>;
        fn collections<'a>(owner: AccountNumber) -> Vec<String>;
        fn login_item<'a>(jid: &'a BareJid, collection: &'a str, key: &'a str) -> Option<LoginItem>;
        fn owners<'a>(collection: &'a str, after: AccountNumber, limit: usize) -> Vec<(AccountNumber, BareJid)>;
        fn shared_item<'a>(collection: &'a str, key: &'a str) -> Option<Bytes>;
    }
}

impl Files for ReplicatedStore {
    after_barrier! { whole, Awaited::Changes;
        fn file<'a>(name: &'a str) -> Option<UploadedFile>;
        fn files<'a>(owner: Option<AccountNumber>, after: &'a str, limit: usize) -> Vec<UploadedFile>;
        fn files_granted<'a>(owner: AccountNumber, since: Millis, limit: usize) -> Vec<(Millis, u64)>;
        fn files_due<'a>(now: Millis, limit: usize) -> Vec<String>;
        fn file_usage<'a>(owner: Option<AccountNumber>) -> Usage;
    }
}

impl PubsubStore for ReplicatedStore {
    after_barrier! { Store::pubsub, Awaited::Changes;
        fn find_nodes<'a>(filter: NodeFilter<'a>, after: Option<&'a NodeRef>, limit: usize) -> Vec<StoredNode>;
        fn find_items<'a>(filter: ItemFilter<'a>) -> Vec<PubsubItem>;
        fn count_items<'a>(node: u64, since: Millis, before: u64) -> u64;
        fn last_items<'a>(services: &'a [BareJid], limit: usize) -> Vec<(StoredNode, PubsubItem)>;
        fn subscriptions<'a>(node: u64, of: Option<&'a BareJid>) -> Vec<(Jid, String)>;
        fn hidden_from<'a>(accounts: &'a [BareJid], viewer: &'a Jid) -> Vec<BareJid>;
    }
}

impl SmallTables for ReplicatedStore {
    after_barrier! { Store::small_tables, Awaited::Changes;
        fn blocked<'a>(owner: AccountNumber) -> Vec<Jid>;
        fn former_ids<'a>(owner: AccountNumber, hash: import::FormerIdHash) -> Vec<MessageId>;
    }
}

impl Outbox for ReplicatedStore {
    after_barrier! { whole, Awaited::AllWrites;
        fn outbox<'a>(after: OutboxPosition, bytes: u64, rows: u32) -> Vec<OutboxRow>;
        fn outbox_size<'a>() -> OutboxSize;
        fn outbox_size_after<'a>(after: OutboxPosition) -> OutboxSize;
        fn outbox_positions<'a>(up_to: OutboxPosition, limit: u32) -> Vec<OutboxPosition>;
        fn outbox_end<'a>() -> OutboxPosition;
    }

    fn outbox_filled<'a>(&'a self) -> Fut<'a, ()> {
        Box::pin(async {
            match &self.options.outbox {
                Some(gate) => gate.filled().await,
                None => std::future::pending().await,
            }
        })
    }
}

impl Catalogue for ReplicatedStore {
    after_barrier! { whole, Awaited::AllWrites;
        fn cold_high_water_mark<'a>() -> MessageId;
        fn cold_cutoff_id<'a>(before: Millis) -> MessageId;
        fn cold_candidates<'a>(after: MessageId, below: MessageId, limit: usize) -> Vec<ColdCandidate>;
        fn cold_parts<'a>(owner: AccountNumber, after: MessageId, before: MessageId, end: PageEnd, limit: usize)
            -> Vec<(ColdFile, ColdPart)>;
        fn cold_parts_of<'a>(number: u64, after: AccountNumber, limit: usize) -> Vec<ColdPart>;
        fn cold_files<'a>(after: u64, stale: bool, limit: usize) -> Vec<ColdFile>;
        fn cold_expired_owners<'a>(owners: &'a [AccountNumber], before: Millis) -> Vec<AccountNumber>;
        fn cold_usage<'a>() -> ColdUsage;
        fn cold_deletions_due<'a>(due: Millis, limit: usize) -> Vec<String>;
        fn has_other_domains<'a>(domains: &'a [String]) -> bool;
    }

    fn clear_cold<'a>(&'a self, lease: &'a Lease, up_to: MessageId) -> StoreFut<'a, u64> {
        Box::pin(self.clear_cold_ranges(lease, up_to))
    }
}

impl OfflineQueue for ReplicatedStore {
    fn waiting<'a>(
        &'a self,
        owner: AccountNumber,
        after: MessageId,
        limit: usize,
    ) -> StoreFut<'a, Vec<StoredMessage>> {
        Box::pin(async move {
            let file = self.current().await?;
            let mut acknowledged = self.acks.of(owner);
            let extended = limit.saturating_add(acknowledged.len());
            let mut page = self.watched(file.waiting(owner, after, extended).await)?;
            let last = page.last().map(|message| message.id);
            acknowledged.append(&mut self.acks.of(owner));
            page.retain(|message| {
                !acknowledged.contains(&message.id) && file.may_be_queued(owner, message.id)
            });
            if let (true, Some(last)) = (page.is_empty(), last) {
                // An empty page would signal the end of the queue.
                return self.waiting(owner, last, limit).await;
            }
            page.truncate(limit);
            Ok(page)
        })
    }

    fn queued_ids<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        limit: usize,
    ) -> StoreFut<'a, Vec<(AccountNumber, Vec<MessageId>)>> {
        Box::pin(async move {
            self.flush().await?;
            self.watched(self.local()?.queued_ids(owners, limit).await)
        })
    }

    fn count_queued<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, u64> {
        Box::pin(async move {
            self.current().await?;
            self.estimate_queued(owner).await
        })
    }

    fn estimate_queued<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, u64> {
        Box::pin(async move {
            // Only the file can determine which acknowledged messages were in the queue.
            if !self.acks.of(owner).is_empty() {
                self.flush().await?;
            }
            self.watched(self.local()?.count_queued(owner).await)
        })
    }

    fn acknowledged(&self, owner: AccountNumber, id: MessageId) {
        self.acks.add(owner, id);
    }

    fn unwritten_acks(&self, owner: AccountNumber) -> Vec<MessageId> {
        self.acks.of(owner).into_iter().collect()
    }
}

/// Each node migrates its own file.
impl Upgrade for ReplicatedStore {
    fn schema<'a>(&'a self) -> StoreFut<'a, SchemaStatus> {
        Box::pin(async { self.local()?.schema().await })
    }

    fn finish_schema<'a>(&'a self, when: Finish) -> StoreFut<'a, SchemaStatus> {
        Box::pin(async move { self.local()?.finish_schema(when).await })
    }
}
