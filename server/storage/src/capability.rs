//! The features that nodes of an earlier release would break, and the versions that they need.
//!
//! An upgrade raises two numbers: the cluster version (`cluster/src/wire.rs`), and the version of
//! the database's [schema](crate::schema). A feature compares neither. It has a [`Capability`], and
//! checks that through its node's [`Capabilities`].

#![expect(clippy::disallowed_methods, reason = "this compares the versions")]

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use cluster::Cluster;
use tokio::sync::watch;
use tokio::time::timeout;

use crate::{Lineage, Store, StoreError};

/// The interval at which a node reads the schema version while any of its tasks waits for one.
const POLL_INTERVAL: Duration = Duration::from_secs(3);

/// Declares [`Capability`]. Each row has the name for errors, and the first versions that suffice.
macro_rules! capabilities {
    ($(
        $(#[doc = $doc:literal])+
        $variant:ident($name:literal $(, cluster = $cluster:literal)? $(, schema = $schema:literal)?),
    )+) => {
        /// A feature that is unavailable until an upgrade is finished.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum Capability {
            $($(#[doc = $doc])+ $variant,)+
        }

        impl Capability {
            /// Every capability.
            pub const ALL: &[Capability] = &[$(Capability::$variant),+];

            /// Returns the first cluster version that has the capability, or 0 if all do.
            #[inline]
            pub const fn cluster_version(self) -> u8 {
                match self {
                    $(Capability::$variant => 0 $(+ $cluster)?,)+
                }
            }

            /// Returns the first schema version that has the capability, or 0 if all do.
            #[inline]
            pub const fn schema_version(self) -> u32 {
                match self {
                    $(Capability::$variant => 0 $(+ $schema)?,)+
                }
            }
        }

        impl fmt::Display for Capability {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(match self {
                    $(Capability::$variant => $name,)+
                })
            }
        }
    };
}

capabilities! {
    /// Claims in the session table, by which nodes own routes and agree on a database.
    Claims("claims", cluster = 3),
    /// Commands that one node runs on another.
    NodeCommands("commands on other nodes", cluster = 3),
    /// Routes to other servers.
    Federation("federation", cluster = 3),
    /// Routes to external components.
    Components("components", cluster = 3),
    /// The peer messages of MUC rooms.
    Rooms("rooms", cluster = 3),
    /// The peer messages of PubSub.
    PubsubEvents("PubSub events between nodes", cluster = 3),
    /// The reply to a server's IQ is passed to the node that awaits it.
    ForwardedIqReplies("IQ replies between nodes", cluster = 3),
    /// Domains that are stored in the database.
    DynamicDomains("stored domains", cluster = 3),

    /// Events, room messages and confirmation requests go only to the nodes concerned.
    TargetedMessages("targeted peer messages", cluster = 4),
    /// The peer requests of an orderly stop.
    OrderlyStop("stop notices", cluster = 4),
    /// The peer request that confirms a node's account invalidations.
    InvalidationAudit("invalidation audits", cluster = 4),
    /// One node scans all accounts for lost push notifications, instead of each node its own.
    SinglePushScan("push recovery by one node", cluster = 4),

    /// Room events, in the store's records and in the outbox.
    RoomEvents("room events", cluster = 5),

    /// The events of spam reports, in the store's records and in the outbox.
    ReportEvents("report events", cluster = 6),
    /// A room reports which effects of a request the filter must approve.
    RoomApproval("approval requests of rooms", cluster = 6),
    /// A room publishes an operator's message under another name.
    RoomAuthors("room messages with an author", cluster = 6),
    /// The operator's room operations.
    RoomManagement("room management commands", cluster = 6),
    /// Saves and room requests that carry keys. Every node of this version also has their table.
    IdempotencyKeys("idempotency keys", cluster = 6),
    /// The markers and digests by which the copies of a replicated store are compared.
    CopyComparisons("comparisons of copies", cluster = 6),
    /// The greeting of a node shows whether it has a quorum.
    QuorumInGreetings("quorum reports in greetings", cluster = 6),

    /// The request for a hibernating session whose client is not resuming it.
    SessionHandover("the handover of hibernating sessions", cluster = 7),
    /// The request for a lease. Earlier releases do not invalidate other nodes' last PEP items.
    CacheLeases("leases for cached data", cluster = 7),
    /// The version of a room's archive, in the reply that permits a query.
    ArchiveVersions("versions of room archives", cluster = 7),
    /// The node of an earlier release would not end the wait for its client's next request.
    DeferredMarkers("deferred markers in rooms", cluster = 7),
    /// The sender's log position in each peer message, without which every read needs a barrier.
    PeerPositions("log positions in peer messages", cluster = 7),
    /// The flag of a batch that lets every copy store read positions in their own table.
    CompactReplicas("compact rows on replicas", cluster = 7),

    /// JIDs with current Unicode, and all JIDs of other servers. Earlier releases cannot parse them.
    CurrentJids("JIDs with current Unicode", schema = 15),

    /// Earlier releases would not enforce the lists, and would leave them out of the shared cache.
    PrivacyLists("privacy lists", schema = 18),
    /// Avatars and bookmarks are stored only in PEP. Earlier releases read vCards and private XML.
    PepViews("avatars and bookmarks in PEP", schema = 18),
    /// Earlier releases would open one node's SQLite file, and ignore the other copies.
    Replicas("copies of an SQLite database", schema = 18),

    /// The count of an account's recoveries, which earlier releases would not honor.
    RecoveryCounts("recovery counts", schema = 19),
    /// A recovery on an earlier release would not end the credentials of a sign-in.
    SingleSignOn("single sign-on", schema = 19),
    /// Earlier releases would not end the ban.
    TimedBans("bans with a duration", schema = 19),
    /// The ban of a deleted external account, which earlier releases would not honor.
    KeptBans("bans of deleted accounts", schema = 19),
    /// Earlier releases would let anyone register the name.
    DeletedNames("reservations of deleted names", schema = 19),
    /// Earlier releases would let users remove the contacts.
    Groups("groups", schema = 19),
    /// Invitations that reset a password, which earlier releases do not know.
    ResetLinks("reset links", schema = 19),
    /// The item that hides the logout of an invisible session.
    VisibleLogouts("hidden logouts", schema = 19),
    /// The stored summary of the rooms in an account's inbox.
    RoomSummaries("inbox summaries of rooms", schema = 19),
    /// Earlier releases would compute other occupant IDs.
    NumberedOccupantIds("occupant IDs with account numbers", schema = 19),
    /// One generated key for login tokens. Earlier releases derive theirs from the cookie.
    SharedTokenKey("a shared key for login tokens", schema = 19),
    /// The time of the last use, in an API token's item.
    TokenLastUse("the last use of API tokens", schema = 19),
    /// The operator's own block list and allow list, which earlier releases would ignore.
    OwnSpamList("the operator's spam lists", schema = 19),
    /// Frozen rooms, and muted or banned users, which earlier releases would ignore.
    RoomRestrictions("room restrictions", cluster = 6, schema = 19),

    /// Earlier releases would drop the flag, and add no new account to the group.
    InvitedGroups("groups of invited accounts", schema = 23),
    /// Earlier releases would not find the group of an invitation, and omit its reach level.
    GroupRenames("group renames", schema = 23),

    /// Earlier releases would let the sender reach the users who know it.
    HardBlocks("hard blocks", schema = 23),
}

/// The reason why a [`Capability`] cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CapabilityError {
    /// The cluster version or the schema version is too low.
    #[error("{0} cannot be used until the upgrade is finished")]
    Upgrading(Capability),
    /// The schema version could not be read.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// The capabilities of one node. Clones share the schema version that was last read.
#[derive(Clone)]
pub struct Capabilities {
    store: Arc<dyn Store>,
    cluster: Arc<dyn Cluster>,
    schema: watch::Sender<KnownSchema>,
}

/// The result of the last read of the schema version.
#[derive(Clone, Copy, Default)]
struct KnownSchema {
    version: u32,
    /// The history of the database that was read. A failover or a restore can lower the version.
    lineage: Option<Lineage>,
}

impl Capability {
    /// Returns the error for a request that needs this capability during an upgrade.
    pub const fn unavailable(self) -> CapabilityError {
        CapabilityError::Upgrading(self)
    }

    /// Checks only the cluster version, for code that runs without [`Capabilities`].
    #[inline]
    pub const fn is_in_cluster_version(self, version: u8) -> bool {
        version >= self.cluster_version()
    }

    /// Checks only the schema version, for code that runs without [`Capabilities`].
    pub async fn is_in_schema_of(self, store: &dyn Store) -> Result<bool, StoreError> {
        Ok(store.schema().await?.version >= self.schema_version())
    }
}

impl Capabilities {
    /// Creates the capabilities of the node that uses this store and this cluster.
    pub fn new(store: Arc<dyn Store>, cluster: Arc<dyn Cluster>) -> Capabilities {
        Capabilities {
            store,
            cluster,
            schema: watch::Sender::new(KnownSchema::default()),
        }
    }

    /// Returns whether a capability that needs no schema version is available. Reads one atomic
    /// value, so it may be called for every stanza.
    #[inline]
    pub fn has(&self, capability: Capability) -> bool {
        debug_assert_eq!(capability.schema_version(), 0, "use `check`");
        capability.is_in_cluster_version(self.cluster.version())
    }

    /// Returns whether a capability is available. It queries the database unless the known schema
    /// version suffices, because any node may have finished the upgrade a moment ago.
    pub async fn check(&self, capability: Capability) -> Result<bool, StoreError> {
        let needed = capability.schema_version();
        Ok(capability.is_in_cluster_version(self.cluster.version())
            && (needed == 0
                || self.has_known_schema(needed)
                || self.read_schema().await? >= needed))
    }

    /// Like [`Capabilities::check`], but fails if the capability is unavailable.
    pub async fn require(&self, capability: Capability) -> Result<(), CapabilityError> {
        let is_available = self.check(capability).await?;
        is_available.then_some(()).ok_or(capability.unavailable())
    }

    /// Waits until a capability is available, also through outages of the database.
    pub async fn until(&self, capability: Capability) {
        let cluster = &self.cluster;
        cluster.until_version(capability.cluster_version()).await;
        let mut reads = self.schema.subscribe();
        while self.check(capability).await != Ok(true) {
            // Every read on this node restarts the interval, so that waiting tasks share one poll.
            while let Ok(Ok(())) = timeout(POLL_INTERVAL, reads.changed()).await {
                if reads.borrow().version >= capability.schema_version() {
                    break;
                }
            }
        }
    }

    fn has_known_schema(&self, needed: u32) -> bool {
        let known = *self.schema.borrow();
        known.version >= needed && known.lineage.is_some() && known.lineage == self.lineage()
    }

    async fn read_schema(&self) -> Result<u32, StoreError> {
        // A failover during the query must invalidate its result.
        let lineage = self.lineage();
        let version = self.store.schema().await?.version;
        self.schema.send_replace(KnownSchema { version, lineage });
        Ok(version)
    }

    /// Returns the history of the database in use, or `None` if the next query may reach another.
    fn lineage(&self) -> Option<Lineage> {
        match self.store.failover() {
            Some(failover) => failover
                .is_connected()
                .then(|| *failover.lineage().borrow()),
            // Another node's copy can replace the file of a replica at any time.
            None => self.store.replica().is_none().then(Lineage::default),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;

    use cluster::{Boot, SingleNode};
    use futures_util::FutureExt;
    use tokio::time::Instant;

    use super::*;
    use crate::memory::MemoryStore;
    use crate::{Finish, Upgrade};

    fn node(store: &Arc<MemoryStore>) -> Capabilities {
        Capabilities::new(store.clone(), Arc::new(SingleNode::new(Boot(1))))
    }

    fn upgrading_store() -> Arc<MemoryStore> {
        let store = Arc::new(MemoryStore::new());
        store.begin_upgrade();
        store
    }

    #[tokio::test]
    async fn new_installation_has_every_capability() {
        let node = node(&Arc::new(MemoryStore::new()));
        for &capability in Capability::ALL {
            assert_eq!(node.require(capability).await, Ok(()));
            let is_gated = !capability.is_in_cluster_version(cluster::wire::FIRST)
                || capability.is_in_schema_of(&*upgrading_store()).await == Ok(false);
            assert!(is_gated, "the first release has {capability:?}");
        }
    }

    #[tokio::test]
    async fn capability_is_available_as_soon_as_another_node_finishes_the_upgrade() {
        let store = upgrading_store();
        let node = node(&store);
        let refusal = node.require(Capability::Groups).await.unwrap_err();
        assert_eq!(
            refusal.to_string(),
            "groups cannot be used until the upgrade is finished"
        );
        assert!(node.has(Capability::Rooms));
        store.finish_schema(Finish::Now).await.unwrap();
        assert_eq!(node.require(Capability::Groups).await, Ok(()));
    }

    #[tokio::test]
    async fn sufficient_version_is_read_again_only_from_another_lineage() {
        let store = Arc::new(MemoryStore::new());
        let node = node(&store);
        assert_eq!(node.check(Capability::Groups).await, Ok(true));
        store.begin_upgrade();
        assert_eq!(node.clone().check(Capability::ResetLinks).await, Ok(true));
        let before_restore = Some(Lineage {
            generation: 1,
            ..Lineage::default()
        });
        node.schema
            .send_modify(|known| known.lineage = before_restore);
        assert_eq!(node.check(Capability::Groups).await, Ok(false));
    }

    #[tokio::test(start_paused = true)]
    async fn waiting_task_notices_the_upgrade_within_one_interval() {
        let store = upgrading_store();
        let node = node(&store);
        let mut waiting = pin!(node.until(Capability::Groups));
        assert!(timeout(POLL_INTERVAL * 10, &mut waiting).await.is_err());
        store.finish_schema(Finish::Now).await.unwrap();
        let finished = Instant::now();
        waiting.await;
        assert!(finished.elapsed() <= POLL_INTERVAL);
    }

    #[tokio::test(start_paused = true)]
    async fn any_read_of_the_node_wakes_its_waiting_tasks() {
        let store = upgrading_store();
        let node = node(&store);
        let mut waiting = pin!(node.until(Capability::Groups));
        assert!(timeout(POLL_INTERVAL / 2, &mut waiting).await.is_err());
        store.finish_schema(Finish::Now).await.unwrap();
        assert_eq!(node.check(Capability::TimedBans).await, Ok(true));
        assert_eq!(waiting.now_or_never(), Some(()));
    }
}
