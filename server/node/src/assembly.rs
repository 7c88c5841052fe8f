//! Builds a node in stages, each from the ones before it: storage, router, services, modules and
//! transports. `wiring.rs` builds the individual components.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use arc_swap::ArcSwap;
use meerkat_base::time::Clock;
use meerkat_config::Config;
use meerkat_modules::ModuleDependencies;
use meerkat_modules::filter::MessageFilter;
use meerkat_modules::groups::GroupSync;
use meerkat_modules::muc::{OccupantIds, Rooms};
use meerkat_modules::pubsub::Pubsub;
use meerkat_modules::spam::SpamFilter;
use meerkat_net::tls::{Tls, TrustStore};
use meerkat_router::account_cache::Accounts;
use meerkat_router::shared::Mirror;
use meerkat_router::{Router, RouterParts, StanzaIds};
use meerkat_services::access::Access;
use meerkat_services::accounts::AccountManager;
use meerkat_services::acme::{Acme, SealKeys};
use meerkat_services::admin_tokens::AdminTokens;
use meerkat_services::bytestreams::Proxy;
use meerkat_services::events::Events;
use meerkat_services::groups::Groups;
use meerkat_services::invites::Invites;
use meerkat_services::self_service::SelfService;
use meerkat_services::spam::SpamLists;
use meerkat_services::turn::Turn;
use meerkat_services::uploads::Uploads;
use meerkat_storage::cold_archive::TieredStore;
use meerkat_storage::jobs::expiry_clock::ExpiryClock;
use meerkat_storage::jobs::lease;
use meerkat_storage::{MessageId, Store, import};
use meerkat_telemetry::metrics::Metrics;
use meerkat_telemetry::traces::Tracer;
use meerkat_transport::admission::Admission;
use meerkat_transport::c2s::{AccountServices, C2s};
use meerkat_transport::component::Components;
use meerkat_transport::http::Http;
use meerkat_transport::s2s::S2s;
use meerkat_transport::socks5::Socks5;
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::Instant;

use super::settings::{self, Sources};
use super::wiring::{self, SharedCache, shared_key};
use super::{ClusterParts, Node, StartError};

/// The inputs that all stages share.
pub(super) struct Assembly<'a> {
    /// The configuration at startup.
    config: Arc<Config>,
    /// The current configuration, which a reload replaces.
    live: Arc<ArcSwap<Config>>,
    data_dir: &'a Path,
    clock: Clock,
    metrics: Arc<Metrics>,
}

/// The store, with the keys and the cache that all nodes share.
struct Storage {
    /// The main store, wrapped by the cold archive if there is one.
    store: Arc<dyn Store>,
    cold: Option<Arc<TieredStore>>,
    cache: Option<SharedCache>,
    ticket_key: [u8; 32],
    fake_salt_key: [u8; 32],
    stanza_id_key: [u8; 16],
    import_border: Option<MessageId>,
}

/// The services that the modules and the node's jobs use.
struct Services {
    directory: Arc<AccountManager>,
    expiry: Arc<ExpiryClock>,
    events: Option<Arc<Events>>,
    uploads: Arc<Uploads>,
}

/// The handlers of connections, and their certificates. Nothing listens yet.
struct Transports {
    tls: Arc<Tls>,
    acme: Arc<Acme>,
    c2s: Arc<C2s>,
    http: Arc<Http>,
    s2s: Arc<S2s>,
    socks5: Arc<Socks5>,
    components: Arc<Components>,
    /// Tells the handlers that the node accepts no more clients.
    closing: watch::Sender<bool>,
}

impl<'a> Assembly<'a> {
    pub(super) fn new(
        config: Config,
        data_dir: &'a Path,
        clock: Clock,
        metrics: Arc<Metrics>,
    ) -> Assembly<'a> {
        let config = Arc::new(config);
        Assembly {
            live: Arc::new(ArcSwap::new(config.clone())),
            config,
            data_dir,
            clock,
            metrics,
        }
    }

    /// Runs all stages, and returns a node that does not listen yet.
    pub(super) async fn build(
        self,
        store: Arc<dyn Store>,
        cluster: ClusterParts,
    ) -> Result<Arc<Node>, StartError> {
        let health = cluster.monitoring.health.clone();
        let store_condition = health.condition("store");
        let listeners_condition = health.condition("listeners");
        // Subscribe before anything is read and cached.
        let generation = store.failover().map(|failover| failover.generation());

        let storage = self.open_storage(store).await?;
        let router = self.start_router(&storage, &cluster)?;
        let services = self.start_services(&storage, &router).await?;
        let modules = self.install_modules(&storage, &router, &services).await?;
        cluster.arrivals.attach(&router);
        let transports = self.prepare_transports(&storage, &router, &modules).await?;
        store_condition.good();

        let node = Arc::new(Node {
            candidacy: router.cluster().next_session(),
            membership: cluster.membership,
            monitoring: cluster.monitoring,
            cold: storage.cold,
            renewals: crate::renewals::Renewals::new(&self.config),
            tokens: AdminTokens::start(&router),
            router,
            directory: services.directory,
            expiry: services.expiry,
            events: services.events,
            uploads: services.uploads,
            access: modules.access,
            devices: modules.devices,
            invites: modules.invites,
            groups: modules.groups,
            group_sync: modules.group_sync,
            spam: modules.spam,
            turn: modules.turn,
            relay: Default::default(),
            rooms: modules.rooms,
            pubsub: modules.pubsub,
            push: modules.push,
            tls: transports.tls,
            acme: transports.acme,
            c2s: transports.c2s,
            http: transports.http,
            s2s: transports.s2s,
            socks5: transports.socks5,
            components: transports.components,
            closing: transports.closing,
            metrics: self.metrics,
            data_dir: self.data_dir.to_owned(),
            config: self.live,
            sources: Mutex::new(Sources {
                configured: self.config,
                stored: Default::default(),
            }),
            health,
            store_condition,
            listeners_condition,
            started: Instant::now(),
            holder: lease::holder(),
            unclustered: Default::default(),
            broadcasts: Default::default(),
            domains: Mirror::new("readDomains", settings::ANNOUNCE_TIMEOUT),
            domains_read: Default::default(),
            stopping: watch::Sender::new(false),
            http_closing: watch::Sender::new(false),
            admin_closing: watch::Sender::new(false),
            stop_progress: Default::default(),
            draining: Default::default(),
            restart_requested: AtomicBool::new(false),
        });
        node.handle_commands();
        node.handle_clock_requests();
        node.handle_key_exchanges();
        node.socks5.proxy.handle_activations(&node.router);
        node.domains.start(&node.router, &node);
        node.router.set_database_agreed(generation.is_none());
        // The domains come first, because they decide which certificates and groups apply.
        node.domains.load().await?;
        node.router.reload_mirrors().await?;
        // Start this after the last read. If the cluster rejects this node's database, further
        // reads fail, and the node would exit instead of reporting why it is not ready.
        node.follow_failovers(generation);
        node.handle_handovers();
        Ok(node)
    }

    async fn open_storage(&self, store: Arc<dyn Store>) -> Result<Storage, StartError> {
        let cold = wiring::cold(&self.config, self.data_dir, &store, &self.metrics).await?;
        let store = cold.clone().map_or(store, |cold| cold);
        Ok(Storage {
            ticket_key: shared_key(&*store, "tls.tickets").await?,
            fake_salt_key: shared_key(&*store, "auth.fake_salts").await?,
            stanza_id_key: shared_key(&*store, "router.stanza_ids").await?,
            import_border: import::border(&*store).await?,
            cache: SharedCache::open(&self.config, &store, &self.metrics).await?,
            store,
            cold,
        })
    }

    fn start_router(
        &self,
        storage: &Storage,
        cluster: &ClusterParts,
    ) -> Result<Arc<Router>, StartError> {
        let Assembly {
            config, metrics, ..
        } = self;
        let Storage { store, cache, .. } = storage;
        let shared_accounts = cache
            .as_ref()
            .and_then(|cache| cache.accounts(config, store));
        let accounts = match config.storage.cached_accounts {
            Some(capacity) => Accounts::new(store.clone(), capacity as usize, shared_accounts),
            None => Accounts::following_sessions(store.clone(), shared_accounts),
        };
        let node_name = cluster.membership.name.as_str();
        let parts = RouterParts {
            store: store.clone(),
            cluster: cluster.membership.cluster(),
            clock: self.clock,
            metrics: metrics.clone(),
            tracer: Tracer::start(&config.tracing, node_name, metrics)
                .map_err(StartError::Tracing)?,
            domains: wiring::domains(config),
            service_domains: meerkat_config::ServiceDomains::new(config),
            stanza_ids: StanzaIds::new(&storage.stanza_id_key)
                .with_import_border(storage.import_border),
            accounts,
        };
        let router = Router::new(parts);
        router.federation().set_config(config.clone());
        Ok(router)
    }

    async fn start_services(
        &self,
        storage: &Storage,
        router: &Arc<Router>,
    ) -> Result<Services, StartError> {
        let Assembly {
            config,
            live,
            metrics,
            ..
        } = self;
        let store = &storage.store;
        let directory = wiring::directory(router, live)?;
        let expiry = Arc::new(ExpiryClock::open(self.clock, &**store).await?);
        let events =
            wiring::events(config, router, &storage.stanza_id_key, &expiry, metrics).await?;
        let uploads = wiring::uploads(
            router.node(),
            live,
            self.data_dir,
            store,
            &expiry,
            &directory,
            metrics,
        )
        .await?;
        Ok(Services {
            directory,
            expiry,
            events,
            uploads,
        })
    }

    /// Installs the modules in the router, and returns the state that they share with the node.
    async fn install_modules(
        &self,
        storage: &Storage,
        router: &Arc<Router>,
        services: &Services,
    ) -> Result<ModuleDependencies, StartError> {
        let live = &self.live;
        let occupant_ids = OccupantIds::load(router.store()).await?;
        let directory = &services.directory;
        let devices = wiring::devices(router, directory, live, self.data_dir).await?;
        let invites = Invites::new(router, live.clone(), services.uploads.clone());
        let groups = Groups::new(router, directory, live.clone());
        let spam_lists = Arc::new(SpamLists::new(live.clone()));
        let filter = MessageFilter::new(live).map_err(StartError::Filter)?;
        let rooms = Rooms::start(
            router,
            live.clone(),
            filter.clone(),
            occupant_ids,
            spam_lists.clone(),
        );
        let pubsub = Pubsub::start(router, live.clone());
        let pep = self.config.modules.pep.enabled.then(|| pubsub.clone());
        let mut turn = None;
        if self.config.modules.turn.enabled {
            let key = shared_key(router.store(), "turn.credentials").await?;
            turn = Some(Arc::new(Turn::new(
                &key,
                live.clone(),
                self.metrics.clone(),
            )));
        }
        let modules = ModuleDependencies {
            turn,
            access: Access::start(
                router,
                services.directory.clone(),
                devices.clone(),
                invites.clone(),
                services.uploads.clone(),
                live.clone(),
            ),
            group_sync: GroupSync::start(router, groups.clone(), rooms.clone(), pep.clone()),
            spam: SpamFilter::start(
                router,
                spam_lists,
                live.clone(),
                rooms.clone(),
                groups.clone(),
                pep,
            ),
            groups,
            rooms,
            pubsub,
            devices,
            invites,
            push: wiring::push(router, live).await?,
            filter,
            proxy: Arc::new(Proxy::new(live.clone(), self.metrics.clone())),
            config: self.config.clone(),
            live: live.clone(),
            store: storage.store.clone(),
            directory: services.directory.clone(),
            uploads: services.uploads.clone(),
            events: services
                .events
                .as_ref()
                .and_then(|events| events.best_effort_queue()),
        };
        router.set_modules(meerkat_modules::install(&modules).map_err(StartError::Modules)?);
        Ok(modules)
    }

    async fn prepare_transports(
        &self,
        storage: &Storage,
        router: &Arc<Router>,
        modules: &ModuleDependencies,
    ) -> Result<Transports, StartError> {
        let Assembly {
            config,
            live,
            data_dir,
            metrics,
            ..
        } = self;
        let tls = Tls::start(
            &config.tls,
            &config.general.hosts,
            data_dir,
            storage.ticket_key,
        )
        .map(Arc::new)
        .map_err(StartError::Certificates)?;
        (modules.access.certificates.trust).load(&config.auth.certificates)?;
        // A container whose host name ends in a number has cluster settings even if it is alone.
        let weak = Arc::downgrade(router);
        let has_peers = move || {
            weak.upgrade()
                .is_none_or(|router| !router.peers().is_alone())
        };
        let seal_keys = SealKeys::new(data_dir, has_peers);
        let acme = Acme::new(router.clone(), tls.clone(), live.clone(), seal_keys);

        let admission = match &storage.cache {
            Some(cache) => Admission::new(config).shared(cache.cache.clone(), &cache.secret),
            None => Admission::new(config),
        };
        let (closing, closes) = watch::channel(false);
        let c2s = C2s::new(
            router.clone(),
            tls.clone(),
            Arc::new(admission.for_accounts(modules.access.clone())),
            AccountServices {
                directory: modules.directory.clone(),
                access: modules.access.clone(),
                devices: modules.devices.clone(),
                invites: modules.invites.clone(),
                self_service: SelfService::new(
                    router,
                    modules.access.clone(),
                    modules.directory.clone(),
                    modules.groups.clone(),
                    live.clone(),
                ),
            },
            config.clone(),
            storage.fake_salt_key,
            closes,
        );
        let http = Http::new(
            modules.uploads.clone(),
            c2s.clone(),
            acme.clone(),
            live.clone(),
            metrics.clone(),
        );

        let trust = TrustStore::new(config.s2s.ca.as_deref()).map_err(StartError::Authorities)?;
        let dialback_key = shared_key::<32>(router.store(), "s2s.dialback").await?;
        Ok(Transports {
            s2s: S2s::new(router.clone(), tls.clone(), trust, &dialback_key),
            socks5: Arc::new(Socks5::new(modules.proxy.clone(), config, metrics.clone())),
            components: Components::new(router.clone()),
            tls,
            acme,
            c2s,
            http,
            closing,
        })
    }
}
