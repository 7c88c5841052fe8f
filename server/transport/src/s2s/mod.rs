//! Federation: incoming and outgoing s2s streams (docs/configure/federation.md).
//!
//! ```text
//! router -> route -> route_task -> resolve -> connect --.
//!                        `--------- attaches the route --+-> stream <-> socket
//! router <------------------------------------ accept --'
//! ```
//!
//! An internationalized domain is addressed in Unicode. If its server answers `host-unknown`, or
//! introduces itself in A-labels, that stream uses A-labels; clients always see the Unicode form.
//! The host-meta documents of other servers (XEP-0487) are not read.

mod accept;
mod connect;
mod failure;
mod handle;
mod poison;
mod remote_domains;
mod resolve;
mod route_task;
mod status;
mod stream;

use std::sync::Arc;
use std::time::Duration;

use ahash::HashMap;
use meerkat_config::Config;
use meerkat_net::dns::{Dns, DnsError, dane_resolver};
use meerkat_net::tls::{Tls, TrustStore};
use meerkat_router::Router;
use meerkat_router::federation::destination::route_address;
use meerkat_router::federation::{Destination, Signal};
use parking_lot::Mutex;
use tokio::sync::Semaphore;
use xmpp_core::s2s::Pair;
use xmpp_core::s2s::dialback::Secret;
use xmpp_core::{StreamCondition, StreamError};

use crate::admission::Admission;
use remote_domains::RemoteDomains;
use route_task::RouteTask;
use status::RouteState;
pub use status::StreamReport;

/// Minimum time for which a domain's recent messages are remembered for deduplication.
const DEDUP_WINDOW: Duration = Duration::from_mins(10);
/// The most unauthenticated incoming streams that are admitted while logins are refused.
const OVERLOAD_SLOTS: usize = 64;

/// The federation state of this node: its streams, its routes and the history of remote domains.
pub struct S2s {
    router: Arc<Router>,
    tls: Arc<Tls>,
    trust: TrustStore,
    secret: Secret,
    /// Created on first use, so that a machine without name servers can still serve its clients.
    dns: Mutex<Option<Arc<Dns>>>,
    /// Separate from c2s admission, so that s2s connections cannot use up the slots of clients.
    admission: Admission,
    connecting: Semaphore,
    /// Separate from `connecting`, because any unauthenticated peer can trigger a key verification.
    verifying: Semaphore,
    /// Limits the streams that are admitted while logins are refused, because any peer can name a
    /// domain that has a route.
    overload_slots: Arc<Semaphore>,
    domains: RemoteDomains,
    states: Mutex<HashMap<Pair, RouteState>>,
}

impl S2s {
    /// Creates the federation state. The dialback `secret` must be the same on all nodes.
    pub fn new(router: Arc<Router>, tls: Arc<Tls>, trust: TrustStore, secret: &[u8]) -> Arc<S2s> {
        let config = router.federation().config().clone();
        let permits = || Semaphore::new(config.s2s.connecting as usize);
        Arc::new(S2s {
            router,
            tls,
            trust,
            secret: Secret::new(secret),
            dns: Mutex::default(),
            admission: Admission::new(&config),
            connecting: permits(),
            verifying: permits(),
            overload_slots: Arc::new(Semaphore::new(OVERLOAD_SLOTS)),
            domains: RemoteDomains::default(),
            states: Mutex::default(),
        })
    }

    /// Enables federation. The returned future spawns a task for each new route.
    pub fn start(self: Arc<Self>) -> impl Future<Output = ()> {
        self.warn_of_unusable_dane();
        let mut opened = self.router.federation().enable();
        async move {
            let mut ticks = tokio::time::interval(DEDUP_WINDOW);
            loop {
                tokio::select! {
                    Some(route) = opened.recv() => if let Destination::Server(pair) = route.destination.clone() {
                        RouteTask::spawn(self.clone(), route, pair);
                    },
                    _ = ticks.tick() => self.domains.forget_idle(),
                }
            }
        }
    }

    /// Applies a configuration change: streams recheck their policy, and routes retry their
    /// connections.
    pub fn reload(&self) {
        self.admission.reload(&self.config());
        self.forget_dns();
        self.warn_of_unusable_dane();
        self.domains
            .streams()
            .iter()
            .for_each(|(_, stream)| stream.control.interrupt());
        self.router
            .federation()
            .routes()
            .iter()
            .for_each(|route| route.signal(Signal::Retry));
    }

    /// Closes the routes first, and then the streams, which carry their last confirmations.
    pub async fn drain(&self) {
        self.router.federation().close();
        while !self.router.federation().routes().is_empty() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        let streams = self.domains.streams();
        self.close_streams();
        for (_, stream) in &streams {
            stream.ended.wait().await;
        }
    }

    /// Begins to close all streams with `system-shutdown`.
    pub fn close_streams(&self) {
        for (_, stream) in self.domains.streams() {
            let error = StreamError::new(StreamCondition::SystemShutdown);
            stream.control.close(Some(error));
        }
    }

    /// Returns whether any node of the cluster has a route from `ours` to `theirs`. A route is
    /// claimed before its first connection attempt.
    fn has_route(&self, ours: &str, theirs: &str) -> bool {
        route_address(ours, theirs)
            .is_some_and(|address| !self.router.cluster().find(&address.bare()).is_empty())
    }

    fn config(&self) -> Arc<Config> {
        self.router.federation().config().clone()
    }

    fn dns(&self) -> Result<Arc<Dns>, DnsError> {
        match &mut *self.dns.lock() {
            Some(dns) => Ok(dns.clone()),
            none => Ok(none.insert(Arc::new(Dns::new(&self.config())?)).clone()),
        }
    }

    fn warn_of_unusable_dane(&self) {
        let config = self.config();
        if config.s2s.dane && dane_resolver(&config).is_none() {
            tracing::warn!(
                "s2s.dane has no effect: no validating resolver is trusted; set s2s.dane_resolver"
            );
        }
    }

    fn forget_dns(&self) {
        *self.dns.lock() = None;
    }
}
