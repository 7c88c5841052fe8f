//! A wrapper that applies the injected faults of a memory store to any other store.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::pubsub::{ItemFilter, NodeFilter, NodeRef, PubsubItem, StoredNode};
use meerkat_storage::routing::{RoutingRecord, WithRoster};
use meerkat_storage::*;
use tokio::time::Instant;
use xmpp_core::{BareJid, Jid};

pub struct FaultyStore {
    pub store: Arc<dyn Store>,
    /// Each operation fails or is delayed whenever one on this store would be. It holds no data.
    pub faults: Arc<MemoryStore>,
}

impl FaultyStore {
    /// A delayed read returns the data as it was before the delay.
    fn reading<'a, T: Send + 'a>(&'a self, read: StoreFut<'a, T>) -> StoreFut<'a, T> {
        let fault = self.faults.count_accounts("");
        Box::pin(async { Ok(tokio::try_join!(fault, read)?.1) })
    }

    /// A delayed write starts after the delay, and a failed one has no effect.
    fn writing<'a, T: Send + 'a>(&'a self, write: StoreFut<'a, T>) -> StoreFut<'a, T> {
        Box::pin(async {
            self.faults.health().await?;
            write.await
        })
    }

    fn unaffected<T>(&self, result: T) -> T {
        result
    }
}

/// Defines methods that call those of the inner store, or of its `$part`, through `$wrapper`.
macro_rules! forward {
    ($wrapper:ident $(in $part:ident)?; ) => {};
    ($wrapper:ident $(in $part:ident)?;
        fn $name:ident<$a:lifetime>($($argument:ident: $type:ty),*) -> $result:ty; $($rest:tt)*) => {
        fn $name<$a>(&$a self, $($argument: $type),*) -> $result {
            self.$wrapper(self.store$(.$part())?.$name($($argument),*))
        }
        forward! { $wrapper $(in $part)?; $($rest)* }
    };
}

impl Store for FaultyStore {
    forward! { writing;
        fn write<'a>(write: Write) -> StoreFut<'a, WriteResult>;
        fn save<'a>(drafts: Vec<NewMessage>) -> StoreFut<'a, Vec<MessageId>>;
        fn health<'a>() -> StoreFut<'a, ()>;
    }

    forward! { reading;
        fn expired_owners<'a>(kind: EntryKind, owners: &'a [AccountNumber], before: Millis)
            -> StoreFut<'a, Vec<AccountNumber>>;
    }

    forward! { unaffected;
        fn barrier<'a>(owner: AccountNumber) -> StoreFut<'a, ()>;
        fn commit_delay<'a>() -> Duration;
        fn catalogue<'a>() -> Option<&'a dyn Catalogue>;
        fn replica<'a>() -> Option<&'a dyn replica::Replica>;
        fn writer_id<'a>() -> WriterId;
        fn write_counts<'a>() -> StoreFut<'a, WriteCounts>;
        fn queued_writes<'a>() -> usize;
        fn flush<'a>() -> StoreFut<'a, ()>;
        fn close<'a>() -> Fut<'a, ()>;
    }

    /// The delay simulates a slow commit, so it does not count against the deadline for starting one.
    fn save_before<'a>(
        &'a self,
        drafts: Vec<NewMessage>,
        deadline: Instant,
    ) -> StoreFut<'a, Option<Vec<MessageId>>> {
        let remaining = deadline.saturating_duration_since(Instant::now());
        self.writing(Box::pin(async move {
            let deadline = Instant::now() + remaining;
            self.store.save_before(drafts, deadline).await
        }))
    }

    fn pubsub(&self) -> &dyn PubsubStore {
        self
    }

    fn small_tables(&self) -> &dyn SmallTables {
        self
    }
}

impl Users for FaultyStore {
    forward! { reading;
        fn account<'a>(jid: &'a BareJid) -> StoreFut<'a, Option<Account>>;
        fn routing_record<'a>(jid: &'a BareJid, with_roster: WithRoster) -> StoreFut<'a, Option<RoutingRecord>>;
        fn secrets<'a>(jid: &'a BareJid) -> StoreFut<'a, Option<Secrets>>;
        fn accounts<'a>(domain: &'a str, after: Option<&'a BareJid>, limit: usize) -> StoreFut<'a, Vec<Account>>;
        fn count_accounts<'a>(domain: &'a str) -> StoreFut<'a, u64>;
        fn logout_times<'a>(owners: &'a [AccountNumber])
            -> StoreFut<'a, Vec<(AccountNumber, Millis)>>;
        fn last_logout<'a>(owner: AccountNumber) -> StoreFut<'a, Option<(Millis, String)>>;
    }

    forward! { writing;
        fn shared_secret<'a>(name: &'a str, proposed: Vec<u8>) -> StoreFut<'a, Vec<u8>>;
    }
}

impl Rosters for FaultyStore {
    forward! { reading;
        fn roster<'a>(owner: AccountNumber) -> StoreFut<'a, Roster>;
        fn roster_since<'a>(owner: AccountNumber, version: RosterVersion) -> StoreFut<'a, Option<Vec<RosterChange>>>;
        fn subscription_requests<'a>(owner: AccountNumber) -> StoreFut<'a, Vec<(BareJid, Bytes)>>;
        fn approvers<'a>(contact: &'a BareJid, limit: usize) -> StoreFut<'a, Vec<BareJid>>;
    }
}

impl OfflineQueue for FaultyStore {
    forward! { reading;
        fn waiting<'a>(owner: AccountNumber, after: MessageId, limit: usize) -> StoreFut<'a, Vec<StoredMessage>>;
        fn queued_ids<'a>(owners: &'a [AccountNumber], limit: usize)
            -> StoreFut<'a, Vec<(AccountNumber, Vec<MessageId>)>>;
        fn count_queued<'a>(owner: AccountNumber) -> StoreFut<'a, u64>;
        fn estimate_queued<'a>(owner: AccountNumber) -> StoreFut<'a, u64>;
    }

    forward! { unaffected;
        fn acknowledged<'a>(owner: AccountNumber, id: MessageId) -> ();
        fn unwritten_acks<'a>(owner: AccountNumber) -> Vec<MessageId>;
    }
}

impl Archive for FaultyStore {
    forward! { reading;
        fn archived<'a>(owner: AccountNumber, filter: &'a ArchiveFilter, end: PageEnd, limit: usize)
            -> StoreFut<'a, Vec<StoredMessage>>;
        fn count_archived<'a>(owner: AccountNumber, filter: &'a ArchiveFilter, at_most: u64) -> StoreFut<'a, u64>;
        fn verify_archives<'a>() -> StoreFut<'a, ArchiveCheckReport>;
    }
}

impl Items for FaultyStore {
    forward! { reading;
        fn item<'a>(owner: AccountNumber, collection: &'a str, key: &'a str) -> StoreFut<'a, Option<Bytes>>;
        fn items<'a>(owner: AccountNumber, collection: &'a str) -> StoreFut<'a, Vec<(String, Bytes)>>;
        fn values_of<'a>(owners: &'a [AccountNumber], collection: &'a str)
            -> StoreFut<'a, Vec<(AccountNumber, Bytes)>>;
        fn item_of_each<'a>(owners: &'a [AccountNumber], collection: &'a str, key: &'a str)
            -> StoreFut<'a, Vec<(AccountNumber, Bytes)>>;
        fn collection_lengths<'a>(owners: &'a [AccountNumber], collection: &'a str)
            -> StoreFut<'a, Vec<(AccountNumber, u64)>>;
        fn collections<'a>(owner: AccountNumber) -> StoreFut<'a, Vec<String>>;
        fn login_item<'a>(jid: &'a BareJid, collection: &'a str, key: &'a str) -> StoreFut<'a, Option<LoginItem>>;
        fn owners<'a>(collection: &'a str, after: AccountNumber, limit: usize)
            -> StoreFut<'a, Vec<(AccountNumber, BareJid)>>;
        fn shared_item<'a>(collection: &'a str, key: &'a str) -> StoreFut<'a, Option<Bytes>>;
    }
}

impl Files for FaultyStore {
    forward! { reading;
        fn file<'a>(name: &'a str) -> StoreFut<'a, Option<UploadedFile>>;
        fn files<'a>(owner: Option<AccountNumber>, after: &'a str, limit: usize) -> StoreFut<'a, Vec<UploadedFile>>;
        fn files_granted<'a>(owner: AccountNumber, since: Millis, limit: usize) -> StoreFut<'a, Vec<(Millis, u64)>>;
        fn files_due<'a>(now: Millis, limit: usize) -> StoreFut<'a, Vec<String>>;
        fn file_usage<'a>(owner: Option<AccountNumber>) -> StoreFut<'a, Usage>;
    }
}

impl PubsubStore for FaultyStore {
    forward! { reading in pubsub;
        fn find_nodes<'a>(filter: NodeFilter<'a>, after: Option<&'a NodeRef>, limit: usize)
            -> StoreFut<'a, Vec<StoredNode>>;
        fn find_items<'a>(filter: ItemFilter<'a>) -> StoreFut<'a, Vec<PubsubItem>>;
        fn count_items<'a>(node: u64, since: Millis, before: u64) -> StoreFut<'a, u64>;
        fn last_items<'a>(services: &'a [BareJid], limit: usize) -> StoreFut<'a, Vec<(StoredNode, PubsubItem)>>;
        fn subscriptions<'a>(node: u64, of: Option<&'a BareJid>) -> StoreFut<'a, Vec<(Jid, String)>>;
        fn hidden_from<'a>(accounts: &'a [BareJid], viewer: &'a Jid) -> StoreFut<'a, Vec<BareJid>>;
    }
}

impl SmallTables for FaultyStore {
    forward! { reading in small_tables;
        fn blocked<'a>(owner: AccountNumber) -> StoreFut<'a, Vec<Jid>>;
    }
}

impl RoomStore for FaultyStore {
    forward! { reading;
        fn rooms<'a>(domain: &'a str, collection: &'a str, after: &'a str, limit: usize) -> StoreFut<'a, Vec<RoomItem>>;
        fn affiliations_of<'a>(jid: &'a BareJid, after: AccountNumber, limit: usize) -> StoreFut<'a, Vec<RoomItem>>;
    }

    forward! { writing;
        fn claim_rooms<'a>(rooms: &'a [BareJid]) -> StoreFut<'a, Vec<ClaimedRoom>>;
        fn save_for_room<'a>(fence: Fence, drafts: Vec<NewMessage>) -> StoreFut<'a, Vec<MessageId>>;
    }
}

impl Leases for FaultyStore {
    forward! { writing;
        fn lease<'a>(job: Job, holder: &'a str, time: Duration) -> StoreFut<'a, Option<Lease>>;
        fn release<'a>(lease: &'a Lease) -> StoreFut<'a, ()>;
    }
}

impl Nodes for FaultyStore {
    forward! { unaffected;
        fn cluster<'a>() -> StoreFut<'a, Option<ClusterRow>>;
        fn create_cluster<'a>(identity: &'a str, by: u32) -> StoreFut<'a, ClusterRow>;
        fn force_new_cluster<'a>(was: &'a str, identity: &'a str, by: u32) -> StoreFut<'a, bool>;
        fn register_node<'a>(name: &'a str, address: &'a str) -> StoreFut<'a, u32>;
        fn update_node<'a>(id: u32, address: &'a str, state: NodeState) -> StoreFut<'a, bool>;
        fn nodes<'a>() -> StoreFut<'a, Vec<NodeRow>>;
        fn is_shared<'a>() -> bool;
    }
}

impl Outbox for FaultyStore {
    forward! { unaffected;
        fn outbox<'a>(after: OutboxPosition, bytes: u64, rows: u32) -> StoreFut<'a, Vec<OutboxRow>>;
        fn outbox_size<'a>() -> StoreFut<'a, OutboxSize>;
        fn outbox_size_after<'a>(after: OutboxPosition) -> StoreFut<'a, OutboxSize>;
        fn outbox_positions<'a>(up_to: OutboxPosition, limit: u32) -> StoreFut<'a, Vec<OutboxPosition>>;
        fn outbox_end<'a>() -> StoreFut<'a, OutboxPosition>;
        fn outbox_filled<'a>() -> Fut<'a, ()>;
    }
}

impl Upgrade for FaultyStore {
    forward! { unaffected;
        fn schema<'a>() -> StoreFut<'a, SchemaStatus>;
        fn finish_schema<'a>(when: Finish) -> StoreFut<'a, SchemaStatus>;
    }
}
