//! A server node: how it is opened, started and stopped. `assembly.rs` builds it.

#![warn(missing_docs)]

mod admin_ports;
pub mod alerts;
pub mod allocator;
mod assembly;
pub mod backups;
pub mod broadcasts;
pub mod clocks;
mod cluster_report;
pub mod commands;
mod copy_comparison;
pub mod counters;
mod daily;
mod departure;
mod draining;
mod failover;
pub mod group_status;
mod jobs;
pub mod listener_text;
mod lost_sessions;
mod monitoring;
mod overload;
mod ports;
pub mod preflight;
pub mod renewals;
pub mod restrictions;
mod service;
mod session_handover;
mod settings;
pub mod shared_directories;
mod start_error;
mod token_key;
mod turn;
mod unclustered;
mod wiring;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use arc_swap::ArcSwap;
use cluster::{Cluster, SessionId};
use meerkat_base::future::Fut;
use meerkat_base::task::Task;
use meerkat_base::time::Clock;
use meerkat_config::{Config, NodeName};
use meerkat_membership::{Membership, MembershipParts, Plan};
use meerkat_modules::groups::GroupSync;
use meerkat_modules::muc::Rooms;
use meerkat_modules::pubsub::Pubsub;
use meerkat_modules::push::Push;
use meerkat_modules::push::health::{PushService, ServiceFailure};
use meerkat_modules::spam::SpamFilter;
use meerkat_net::tls::Tls;
use meerkat_router::Router;
use meerkat_router::peers::PeerReceiver;
use meerkat_router::shared::Mirror;
use meerkat_services::access::Access;
use meerkat_services::accounts::AccountManager;
use meerkat_services::acme::Acme;
use meerkat_services::admin_tokens::AdminTokens;
use meerkat_services::devices::Devices;
use meerkat_services::events::Events;
use meerkat_services::groups::Groups;
use meerkat_services::invites::Invites;
use meerkat_services::turn::Turn;
use meerkat_services::uploads::{PublicUrl, Uploads};
use meerkat_storage::Store;
use meerkat_storage::cold_archive::TieredStore;
use meerkat_storage::jobs::expiry_clock::ExpiryClock;
use meerkat_telemetry::cluster::ClusterReading;
use meerkat_telemetry::health::{Condition, Health};
use meerkat_telemetry::labels::Queue;
use meerkat_telemetry::metrics::Metrics;
use meerkat_transport::c2s::C2s;
use meerkat_transport::component::Components;
use meerkat_transport::http::Http;
use meerkat_transport::s2s::S2s;
use meerkat_transport::socks5::Socks5;
use meerkat_transport::turn::Relay;
use tokio::sync::{OnceCell, oneshot, watch};
use tokio::time::Instant;

use assembly::Assembly;
use broadcasts::BroadcastRunner;
pub use draining::Drained;
use monitoring::Monitoring;
pub use overload::{MemoryReport, UnknownLimit};
pub use ports::Listening;
use settings::Sources;
pub use settings::UnsealError;
pub use start_error::StartError;
use wiring::plan;

/// Time that clients get to close their connections when the server stops.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);

/// One server process with all its services. It runs alone or as a member of a cluster.
pub struct Node {
    /// The node's name and its cluster membership.
    pub membership: Arc<Membership>,
    /// The stanza router, which also holds the store and the local sessions.
    pub router: Arc<Router>,
    /// The client-to-server (c2s) service.
    pub c2s: Arc<C2s>,
    s2s: Arc<S2s>,
    components: Arc<Components>,
    /// Account management: creation, authentication and removal.
    pub directory: Arc<AccountManager>,
    /// Changes passwords, bans and recovers accounts, and revokes devices.
    pub access: Arc<Access>,
    /// The devices of accounts, and their tokens.
    pub devices: Arc<Devices>,
    /// The invitations to register.
    pub invites: Arc<Invites>,
    /// The tokens of the admin API.
    pub tokens: Arc<AdminTokens>,
    /// The groups of accounts.
    pub groups: Arc<Groups>,
    group_sync: Arc<GroupSync>,
    /// The defense against spam from other servers.
    pub spam: Arc<SpamFilter>,
    /// The MUC rooms (XEP-0045).
    pub rooms: Arc<Rooms>,
    /// The PubSub (XEP-0060) and PEP (XEP-0163) service.
    pub pubsub: Arc<Pubsub>,
    push: Arc<Push>,
    socks5: Arc<Socks5>,
    /// The built-in TURN server. `None` if it is disabled.
    pub turn: Option<Arc<Turn>>,
    /// Set when that server listens.
    pub relay: std::sync::OnceLock<Arc<Relay>>,
    /// HTTP File Upload (XEP-0363).
    pub uploads: Arc<Uploads>,
    /// The cold archive, which wraps the store. `None` if it is not configured and has no files.
    pub cold: Option<Arc<TieredStore>>,
    /// The event relay; `None` if no event stream is configured.
    pub events: Option<Arc<Events>>,
    /// Sends the broadcasts whose lease this node holds.
    pub broadcasts: BroadcastRunner,
    /// The clock that decides when data expires.
    expiry: Arc<ExpiryClock>,
    http: Arc<Http>,
    /// The certificates and settings for incoming TLS handshakes.
    pub tls: Arc<Tls>,
    /// Orders and renews certificates through ACME.
    pub acme: Arc<Acme>,
    /// The metrics served at `/metrics`.
    pub metrics: Arc<Metrics>,
    /// The state of what expires or is synchronized.
    pub renewals: renewals::Renewals,
    /// The conditions that decide `/readyz`.
    pub health: Health,
    monitoring: Monitoring,
    /// The data directory, which may be a relative path.
    pub data_dir: PathBuf,
    /// The time at which the node was built, from which its uptime is measured.
    pub started: Instant,
    /// This node's identity as a lease holder in the store.
    holder: Arc<str>,
    /// The current configuration, shared with the modules.
    config: Arc<ArcSwap<Config>>,
    /// The inputs of `config`. The lock is held while the settings are replaced.
    sources: parking_lot::Mutex<Sources>,
    /// Keeps the stored domains in `sources` current.
    domains: Mirror<()>,
    domains_read: Arc<tokio::sync::Notify>,
    /// The session id of this node's claim as a candidate for owner node.
    candidacy: SessionId,
    stopping: watch::Sender<bool>,
    /// True once the node accepts no more clients, because it is draining or stopping.
    closing: watch::Sender<bool>,
    /// True once the HTTP listeners close, which can be later.
    http_closing: watch::Sender<bool>,
    /// True once the admin listeners close. They stay open during a drain.
    admin_closing: watch::Sender<bool>,
    /// Set when the node has stopped serving.
    stop_progress: OnceCell<StopProgress>,
    /// Held for the duration of a drain.
    draining: tokio::sync::Mutex<()>,
    /// Whether the process restarts after the node has stopped.
    restart_requested: AtomicBool,
    /// The servers outside the cluster that serve its domains from the same database.
    unclustered: parking_lot::Mutex<Vec<meerkat_base::finding::Finding>>,
    store_condition: Condition,
    listeners_condition: Condition,
}

/// The result of the first part of a stop.
#[derive(Clone, Copy)]
struct StopProgress {
    /// The end of the drain time.
    deadline: Instant,
    /// Whether other nodes take this node's clients.
    has_successors: bool,
}

/// A node that cannot be built before its cluster has provided the database.
pub struct JoiningNode {
    /// The configuration at startup.
    pub config: Arc<Config>,
    /// The conditions that the node is waiting for.
    pub health: Health,
    /// The replicated store.
    pub store: Arc<dyn Store>,
}

/// The cluster components that a node is built with.
pub struct ClusterParts {
    /// The node's membership, which provides the session table.
    pub membership: Arc<Membership>,
    /// Receives peer messages and cluster events, and passes them to the router.
    pub arrivals: Arc<PeerReceiver>,
    /// The monitoring listeners and health conditions, including those of the membership.
    pub monitoring: Monitoring,
}

impl ClusterParts {
    /// Returns the parts for a single node.
    pub fn single_node() -> ClusterParts {
        let alone = Membership::alone(NodeName::localhost());
        ClusterParts {
            membership: alone,
            arrivals: Arc::default(),
            monitoring: Monitoring::default(),
        }
    }

    /// Returns the parts for one of several nodes that share the session table `cluster`.
    pub fn of(cluster: Arc<dyn Cluster>, arrivals: Arc<PeerReceiver>) -> ClusterParts {
        let membership = Membership::with_cluster(NodeName::localhost(), cluster);
        ClusterParts {
            membership,
            arrivals,
            monitoring: Monitoring::default(),
        }
    }

    /// Opens the membership that the configuration and the environment describe.
    async fn planned(
        config: &Config,
        data_dir: &Path,
        plan: Plan,
        store: &Arc<dyn Store>,
        monitoring: Monitoring,
    ) -> Result<ClusterParts, StartError> {
        let arrivals = Arc::new(PeerReceiver::default());
        let opening = MembershipParts {
            plan,
            config,
            data_dir,
            store: store.clone(),
            events: arrivals.clone(),
            receives: arrivals.clone(),
            health: &monitoring.health,
        };
        let membership = Membership::open(opening)
            .await
            .map_err(StartError::Cluster)?;
        Ok(ClusterParts {
            membership,
            arrivals,
            monitoring,
        })
    }
}

impl Node {
    /// Opens the configured store and builds the node on it.
    pub fn open(config: Config, data_dir: &Path) -> Fut<'_, Result<Arc<Node>, StartError>> {
        Node::open_observed(config, data_dir, oneshot::channel().0)
    }

    /// Like `open`. `joining` receives the node's state if the node needs other nodes for its
    /// database, which may take indefinitely.
    pub fn open_observed(
        config: Config,
        data_dir: &Path,
        joining: oneshot::Sender<JoiningNode>,
    ) -> Fut<'_, Result<Arc<Node>, StartError>> {
        Box::pin(Node::open_now(config, data_dir, joining))
    }

    async fn open_now(
        mut config: Config,
        data_dir: &Path,
        joining: oneshot::Sender<JoiningNode>,
    ) -> Result<Arc<Node>, StartError> {
        meerkat_backends::resolve_paths(&mut config, data_dir.to_owned());
        create_data_dir(data_dir)?;
        let metrics = Arc::new(Metrics::default());
        let monitoring = Monitoring::default();
        // Ignore a port in use here; it is retried later. Another server may also hold the store,
        // which gives a better error.
        let _ = monitoring.listen(&config, &metrics);
        let plan = plan(&config, data_dir)?;
        let refused = meerkat_membership::refuse_older_nodes(&config, data_dir);
        refused.await.map_err(StartError::Cluster)?;
        let store = {
            let backend = meerkat_backends::backend(&config, data_dir);
            let waiting = format!("waiting for {}, or its migration", backend.description());
            monitoring.health.condition("store").bad(waiting);
            meerkat_membership::open_store(&*backend, &plan, metrics.clone()).await?
        };
        if store.replica().is_some() {
            let _ = joining.send(JoiningNode {
                config: Arc::new(config.clone()),
                health: monitoring.health.clone(),
                store: store.clone(),
            });
        }
        let cluster = ClusterParts::planned(&config, data_dir, plan, &store, monitoring).await?;
        let node = Node::build(
            config,
            data_dir,
            store.clone(),
            Clock::System,
            metrics,
            cluster,
        )
        .await?;
        // A removed node replicates nothing, and keeps reading its last copy.
        if let Some(replica) = store
            .replica()
            .filter(|_| !node.membership.has_started_as_removed())
        {
            replica.end_startup();
        }
        Ok(node)
    }

    /// Builds a node that does not listen yet.
    pub fn build(
        config: Config,
        data_dir: &Path,
        store: Arc<dyn Store>,
        clock: Clock,
        metrics: Arc<Metrics>,
        cluster: ClusterParts,
    ) -> Fut<'_, Result<Arc<Node>, StartError>> {
        Box::pin(Assembly::new(config, data_dir, clock, metrics).build(store, cluster))
    }

    /// Listens on every configured port, and starts the background jobs.
    pub fn listen(self: &Arc<Self>) -> Result<Listening, StartError> {
        let config = self.config.load_full();
        if !config.listen.s2s.is_empty() {
            Task::job("route opener").spawn(self.s2s.clone().start());
        }
        let listening = self.open_ports(&config)?;
        self.uploads
            .set_public_url(PublicUrl::listening(&listening.http));
        self.spawn_jobs(&config);
        self.listeners_condition.good();
        Ok(listening)
    }

    /// Returns whether a stop has been requested.
    pub fn is_stopping(&self) -> bool {
        *self.stopping.borrow()
    }

    /// Requests a stop. The node's owner must then call `stop`.
    pub fn request_stop(&self) {
        self.closing.send_replace(true);
        self.stopping.send_replace(true);
    }

    /// Makes the process restart after the node has stopped.
    pub fn request_restart(&self) {
        self.restart_requested.store(true, Ordering::Relaxed);
    }

    /// Returns whether the process must restart after the node has stopped.
    pub fn is_restart_requested(&self) -> bool {
        self.restart_requested.load(Ordering::Relaxed)
    }

    /// Resolves when a stop has been requested. The future does not keep the node alive.
    pub fn until_stop_requested(&self) -> impl Future<Output = ()> + Send + use<> {
        let mut stopping = self.stopping.subscribe();
        async move { _ = stopping.wait_for(|stopping| *stopping).await }
    }

    /// Stops accepting connections, closes every stream with `system-shutdown`, and flushes pending
    /// writes. In a cluster, it first transfers leadership, and moves the resumable sessions to
    /// other nodes.
    pub fn stop(&self) -> Fut<'_, ()> {
        Box::pin(self.stop_now())
    }

    /// Performs only the first part of `stop`: sessions and HTTP requests end, but the store stays
    /// open.
    pub fn stop_serving(&self) -> Fut<'_, ()> {
        Box::pin(async { _ = self.stop_serving_once().await })
    }

    async fn stop_serving_once(&self) -> StopProgress {
        let stop = || Box::pin(self.stop_serving_now());
        *self.stop_progress.get_or_init(stop).await
    }

    async fn stop_serving_now(&self) -> StopProgress {
        self.request_stop();
        let sessions = self.router.local_sessions().len();
        tracing::info!(sessions, "the server is stopping");
        // Without its Raft log, a replica can neither remove a session nor save anything.
        let drain = if self.has_raft_failed() && self.router.store().replica().is_some() {
            Duration::ZERO
        } else {
            self.drain_time()
        };
        let deadline = Instant::now() + drain;
        let has_successors = self.refuse_clients("the server is stopping").await;
        let requests = async {
            let _ = self.http_closing.subscribe().wait_for(|it| *it).await;
            self.admin_closing.send_replace(true);
            self.uploads.wait_until_idle().await;
            // Without other nodes, a slow download would prolong the outage for all users.
            while has_successors && self.http.connections() > 0 {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        let sessions = async {
            self.broadcasts.finish_batches().await;
            if self.router.peers().is_alone() {
                self.rooms.shut_down(&self.router).await;
            }
            self.drain(has_successors, drain).await;
        };
        let ended = futures_util::future::join(requests, sessions);
        if tokio::time::timeout(drain, ended).await.is_err() {
            let left = self.router.local_sessions().len();
            let uploads = self.uploads.in_progress();
            tracing::warn!(
                left,
                uploads,
                "some sessions or uploads did not finish in time"
            );
        }
        self.admin_closing.send_replace(true);
        StopProgress {
            deadline,
            has_successors,
        }
    }

    async fn stop_now(&self) {
        let StopProgress {
            deadline,
            has_successors,
        } = self.stop_serving_once().await;
        // The clients get a stream error, and their unacknowledged messages are kept.
        let left = self.end_all();
        let ended = async {
            for session in &left {
                session.control.until_finished().await;
            }
        };
        let _ = tokio::time::timeout(CLOSE_TIMEOUT, ended).await;
        // With `unless-delivered`, the commit queue has the only copy of those messages.
        let deadline = deadline.max(Instant::now() + CLOSE_TIMEOUT);
        let flushed = tokio::time::timeout_at(deadline, self.router.flush_commit_queue()).await;
        if flushed.is_err() {
            tracing::warn!("some messages were not saved in time");
        }
        self.pubsub.finish_events(&self.router).await;
        self.drain_routes().await;
        if has_successors {
            self.finish_push(deadline).await;
        }
        self.save_lost_sessions();
        self.rooms.stop();
        if tokio::time::timeout(CLOSE_TIMEOUT, self.until_connections_closed())
            .await
            .is_err()
        {
            self.http.abort_connections();
            let _ = tokio::time::timeout(CLOSE_TIMEOUT, self.until_connections_closed()).await;
        }
        if let Some(events) = &self.events {
            events.stop().await;
        }
        self.router.peers().announce_stop().await;
        self.membership.stop().await;
        self.router.jobs().stop();
        self.router.store().close().await;
        self.router.tracer().stop().await;
    }

    /// Waits until every client, including those that were still logging in, has read its stream
    /// error and disconnected.
    async fn until_connections_closed(&self) {
        while self.c2s.admission.connections() > 0 || self.http.connections() > 0 {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }

    /// Updates the gauges that are sampled at each scrape.
    fn sample_metrics(&self) {
        let certificates = self.tls.certificates().into_iter();
        let validity = certificates.map(|status| {
            (
                status.file.display().to_string(),
                status.begins..status.expires,
            )
        });
        self.metrics.set_certificates(validity);
        self.sample_refreshes();
        let failing_vendors = self.push.health.failing_vendors(self.router.now());
        self.metrics
            .push
            .failing_vendors
            .set(failing_vendors as i64);
        self.metrics
            .connections
            .set(self.c2s.admission.connections() as i64);
        let length = |queue, items: usize| self.metrics.queue_length.of(queue).set(items as i64);
        length(Queue::Commits, self.router.commit_queue_len());
        length(Queue::StoreWrites, self.router.store().queued_writes());
        length(Queue::Hashing, self.c2s.passwords.waiting());
        self.metrics.cluster.set(ClusterReading {
            is_out_of_service: self.router.is_out_of_service(),
            ..self.membership.metrics_reading()
        });
        let status = self.router.store().replica().map(|copy| copy.status());
        self.metrics.replica.set(status);
        if let Some(blobs) = self.uploads.backends.replicated() {
            self.metrics.replica.set_missing_uploads(blobs.missing());
        }
    }

    /// Returns the push services whose latest attempts from this node have failed.
    pub fn failing_push_services(&self) -> Vec<(PushService, ServiceFailure)> {
        self.push.health.failing(self.router.now())
    }
}

fn create_data_dir(folder: &Path) -> Result<(), StartError> {
    meerkat_installation::data_lock::create_data_dir(folder).map_err(|source| StartError::DataDir {
        folder: folder.to_owned(),
        source,
    })
}
