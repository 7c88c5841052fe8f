//! Operations on all rooms of a node: monitoring the cluster, cleanup and shutdown.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use cluster::{AccountSessions, Boot, CANDIDATES, NodeId};
use futures_util::future::join_all;
use meerkat_base::task::NextStep;
use meerkat_config::HostedService;
use meerkat_router::Router;
use meerkat_storage::records::decode;
use meerkat_storage::rooms::{AFFILIATION, GUEST};
use meerkat_storage::{AccountNumber, StoreError};
use tokio::time::{Instant, timeout};
use xmpp_core::{BareJid, Element, Kind, Stanza, Type};

use super::affiliation::Affiliation;
use super::link::boot_of;
use super::log::STORED;
use super::occupant::OccupantSession;
use super::record::{Member, RoomCursor};
use super::replica::Replica;
use super::wire::Action;
use super::{IDLE_TIMEOUT, Rooms};

const WATCH_INTERVAL: Duration = Duration::from_millis(200);
/// No node joins a server whose store is not shared, and each wake-up costs as much as a message.
const STANDALONE_INTERVAL: Duration = Duration::from_secs(2);
/// Time that rooms get to notify their occupants of a shutdown.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(2);
/// Timeout for finding the rooms that have remote occupants and are not loaded.
const LOAD_ROOMS_TIMEOUT: Duration = Duration::from_secs(5);

/// Time within which a replica notices that it is detached, at the latest by a ping, and attaches
/// again.
const REATTACH_PERIOD: Duration = Duration::from_mins(1);

/// The nodes that are up, with their boots, and the candidates for owner nodes.
pub type ClusterLayout = (Vec<(NodeId, Option<Boot>)>, AccountSessions);

/// Notifies every room and replica when a node joins, leaves or starts draining.
pub fn watch_cluster(rooms: &Arc<Rooms>, router: &Arc<Router>) {
    let (rooms, mut last_leader_contact) = (rooms.clone(), Instant::now());
    let job = router
        .jobs()
        .job("room placement")
        .every(WATCH_INTERVAL)
        .on(&rooms.cluster_changed);
    job.at_start().spawn(router, move |router| {
        last_leader_contact = last_leader_contact.min(Instant::now());
        let cluster = router.cluster();
        let layout = Some(layout_of(&router));
        if rooms.layout.lock().0 != layout {
            *rooms.layout.lock() = (layout, Instant::now());
            rooms.signal_cluster_change();
        }
        let has_rooms = !rooms.replicas.lock().is_empty() || !rooms.owned.lock().is_empty();
        // The first join after a partition must not find the node marked as partitioned.
        let hears_leader = cluster.hears_leader();
        let pause = if !has_rooms && hears_leader {
            IDLE_TIMEOUT
        } else if !router.store().is_shared() && router.peers().is_alone() {
            STANDALONE_INTERVAL
        } else {
            WATCH_INTERVAL
        };
        if hears_leader {
            last_leader_contact = Instant::now() + pause;
        }
        let node_timeout =
            Duration::from_millis(rooms.config.load().cluster.node_timeout_ms.into());
        rooms.is_partitioned.store(
            last_leader_contact.elapsed() > node_timeout,
            Ordering::Relaxed,
        );
        std::future::ready(Ok(match pause {
            WATCH_INTERVAL => NextStep::Regular,
            pause => NextStep::After(pause),
        }))
    });
}

/// Returns whether a command deletes a room of a removed domain.
pub fn is_purge(command: &Stanza) -> bool {
    command.kind == Kind::Iq && command.payload.has("purge", STORED)
}

fn layout_of(router: &Router) -> ClusterLayout {
    let nodes = router.cluster().nodes();
    let boots = nodes.iter().map(|node| (*node, boot_of(*node, router)));
    (boots.collect(), router.cluster().find(&CANDIDATES))
}

impl Rooms {
    /// Returns whether every replica of this node's rooms has had time to attach. A room that is
    /// not loaded then has no occupants on other nodes.
    pub(super) fn are_replicas_attached(&self, router: &Router) -> bool {
        // The watcher may not have seen the latest change yet.
        let current = Some(layout_of(router));
        let (layout, since) = &*self.layout.lock();
        *layout == current && since.elapsed() >= REATTACH_PERIOD
    }

    /// Records that a room has ended while it had replicas, which will attach again.
    pub(super) fn note_detached_replicas(&self) {
        self.layout.lock().1 = Instant::now();
    }

    fn signal_cluster_change(&self) {
        self.owned
            .lock()
            .values()
            .for_each(|inbox| inbox.signal_cluster_change());
        self.replicas
            .lock()
            .values()
            .for_each(|replica| replica.inbox.signal_cluster_change());
    }

    /// Notifies all occupants that the last node is shutting down (XEP-0045 section 11.2).
    pub async fn shut_down(&self, router: &Arc<Router>) {
        let is_served = |room: &BareJid| self.service_domains.find(room.domain()).is_some();
        self.shut_down_where(is_served, router).await;
    }

    /// Shuts down the rooms of domains that are no longer served. Returns whether this node had a
    /// room to notify.
    pub async fn close_hosts(&self, hosts: &[String], router: &Arc<Router>) -> bool {
        let loaded = timeout(
            LOAD_ROOMS_TIMEOUT,
            self.load_rooms_with_remote_occupants(hosts, router),
        )
        .await;
        if let Err(error) =
            loaded.unwrap_or_else(|_| Err(StoreError::Unavailable("timed out".to_owned())))
        {
            tracing::warn!(%error, "failed to load all rooms of a disabled domain; remote occupants may not be notified");
        }
        self.shut_down_where(|room| self.is_of_hosts(room, hosts), router)
            .await
    }

    /// Removes the occupants on this node that remain after [`Rooms::close_hosts`]. Their room has
    /// shut down while this node was unreachable, and would restore them if it were served again.
    pub fn evict_from_hosts(&self, hosts: &[String]) {
        let mut rooms: Vec<BareJid> = self.replicas.lock().keys().cloned().collect();
        rooms.retain(|room| self.is_of_hosts(room, hosts));
        self.each_replica_of(rooms, Replica::evict_occupants);
    }

    fn is_of_hosts(&self, room: &BareJid, hosts: &[String]) -> bool {
        let service = self.service_domains.find(room.domain());
        service.is_some_and(|(_, host)| hosts.iter().any(|listed| listed == host))
    }

    /// Loads the rooms that have remote occupants. These occupants stay in a room across a crash,
    /// after which the room is not loaded until its next use.
    async fn load_rooms_with_remote_occupants(
        &self,
        hosts: &[String],
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        let config = self.config.load_full();
        let domains: Vec<String> = hosts
            .iter()
            .flat_map(|host| config.room_domains(host))
            .collect();
        for domain in domains {
            let mut records = RoomCursor::of(router.store(), &domain);
            while let Some((number, room, _)) = records.next().await? {
                let is_unloaded_locally = router.cluster().owner_node(&room) == router.node()
                    && !self.owned.lock().contains_key(&room);
                if is_unloaded_locally
                    && !self.is_light(&room)
                    && !router.store().items(number, GUEST).await?.is_empty()
                {
                    self.request_load(&room, router).await;
                }
            }
        }
        Ok(())
    }

    /// Removes all occupants, with status 332, from this node's rooms of the matching served
    /// domains. Returns whether there was such a room.
    async fn shut_down_where(
        &self,
        is_closing: impl Fn(&BareJid) -> bool,
        router: &Arc<Router>,
    ) -> bool {
        let mut rooms: Vec<BareJid> = self.owned.lock().keys().cloned().collect();
        rooms.retain(is_closing);
        let requests = rooms.iter().map(|room| {
            self.send_request(
                room,
                OccupantSession::new(room.jid(), None),
                Action::Shutdown,
                router,
            )
        });
        let _ = timeout(SHUTDOWN_TIMEOUT, join_all(requests)).await;
        !rooms.is_empty()
    }

    /// Reloads all rooms because the database may have lost commits. Every room task exits, and the
    /// room is claimed and read again when its replicas attach.
    pub fn reload(&self) {
        self.reloads.fetch_add(1, Ordering::Relaxed);
        self.signal_cluster_change();
    }

    /// Has this node's rooms apply a changed policy of the server to their occupants.
    pub fn review_occupants(&self) {
        self.reviews.fetch_add(1, Ordering::Relaxed);
        let owned = self.owned.lock();
        owned.values().for_each(|inbox| inbox.wake.notify_one());
    }

    /// Stops all room and replica tasks.
    pub fn stop(&self) {
        self.is_stopped.store(true, Ordering::Relaxed);
        self.signal_cluster_change();
    }

    /// Removes the affiliations, reserved nicks and hats of a name from all MUC and MUC Light
    /// rooms. Its bans are kept. The next account with this name gets other occupant IDs.
    pub(super) async fn remove_account(
        &self,
        account: &BareJid,
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        self.occupant_ids.number_new_accounts(router).await?;
        let mut after = AccountNumber(0);
        loop {
            let rooms = router.store().affiliations_of(account, after, 64).await?;
            let Some((last, ..)) = rooms.last() else {
                return Ok(());
            };
            after = *last;
            let requests = rooms.iter().map(|(_, room, _)| {
                self.send_request(
                    room,
                    OccupantSession::new(account.jid(), None),
                    Action::RemoveAccount,
                    router,
                )
            });
            if let Some(error) = join_all(requests).await.into_iter().find_map(Result::err) {
                return Err(StoreError::Unavailable(format!(
                    "failed to remove {account} from a room: {}",
                    error.text.unwrap_or_default()
                )));
            }
        }
    }

    /// Loads the temporary rooms left behind by a shutdown or crash, and destroyed rooms whose
    /// record has expired, so that they remove themselves.
    pub async fn sweep(&self, router: &Arc<Router>) -> Result<(), StoreError> {
        let config = self.config.load_full();
        let domains: Vec<String> = config
            .general
            .hosts
            .iter()
            .flat_map(|host| config.room_domains(host))
            .collect();
        for domain in domains {
            let mut records = RoomCursor::of(router.store(), &domain);
            while let Some((_, room, record)) = records.next().await? {
                if record
                    .destroyed
                    .map_or(!record.config.persistent, |destroyed| {
                        destroyed.until < router.now()
                    })
                {
                    self.request_load(&room, router).await;
                }
            }
        }
        Ok(())
    }

    /// Has a room's owner node load it. A failure is ignored.
    async fn request_load(&self, room: &BareJid, router: &Arc<Router>) {
        let sender = OccupantSession::new(room.jid(), None);
        let _ = self.send_request(room, sender, Action::Load, router).await;
    }

    /// Removes the rooms of a domain that is no longer served, and the affiliations of the domain
    /// and its names in other rooms.
    pub async fn remove_all_of(&self, host: &str, router: &Arc<Router>) -> Result<(), StoreError> {
        if let Ok(domain) = BareJid::new(None, host) {
            self.remove_account(&domain, router).await?;
        }
        let config = self.config.load_full();
        let mut domains = config.room_domains(host);
        // A disabled service still has its rooms.
        for service in [HostedService::Muc, HostedService::MucLight] {
            let name = config.service_domain(service, host);
            let mut served = config.general.hosts.iter();
            if !config.is_enabled(service)
                && !router.is_ours(&name)
                && !served.any(|other| config.service_domain(service, other) == name)
            {
                domains.push(name);
            }
        }
        for domain in domains {
            let mut records = RoomCursor::of(router.store(), &domain);
            while let Some((_, room, _)) = records.next().await? {
                // The room deletes itself, because it may be in memory on any node.
                let purge =
                    Stanza::iq(Type::Set, "purge").with_child(&Element::new("purge", STORED));
                if let Err(error) = self.command(&room, room.jid(), purge, router).await {
                    let cause = error.text.as_deref().unwrap_or(error.condition.as_str());
                    let reason = format!("failed to remove {room}: {cause}");
                    return Err(StoreError::Unavailable(reason));
                }
            }
        }
        self.remove_names_of(host, router).await
    }

    /// Removes the names of a removed domain that had no account, which its next tenant would
    /// inherit. The store has no index by domain, so this reads the members of every room.
    async fn remove_names_of(&self, host: &str, router: &Arc<Router>) -> Result<(), StoreError> {
        let config = self.config.load_full();
        let mut hosts = router.domains().disabled.clone();
        hosts.extend(config.general.hosts.iter().map(|it| it.as_str().to_owned()));
        let domains: Vec<String> = hosts
            .iter()
            .flat_map(|other| {
                [HostedService::Muc, HostedService::MucLight]
                    .map(|service| config.service_domain(service, other))
            })
            .collect();
        for domain in domains {
            let mut records = RoomCursor::of(router.store(), &domain);
            while let Some((number, ..)) = records.next().await? {
                for (key, value) in router.store().items(number, AFFILIATION).await? {
                    let Ok(name) = BareJid::parse(&key) else {
                        continue;
                    };
                    if name.domain() == host
                        && decode::<Member>(&value)?.affiliation != Affiliation::Outcast
                    {
                        self.remove_account(&name, router).await?;
                    }
                }
            }
        }
        Ok(())
    }
}
