//! Publish-Subscribe (XEP-0060), on every account (PEP, XEP-0163) and at `pubsub.DOMAIN`. In this
//! directory, *node* alone means a PubSub node. A member of the cluster is a *cluster node*, or
//! `server` in identifiers. docs/development/design/pubsub.md traces one publish request.
//!
//! `request` validates and commits requests, `events` delivers notifications, and `views` exposes
//! nodes to clients that use older protocols.

mod access;
mod cache;
mod config;
mod events;
mod exported;
pub mod import;
mod maintenance;
pub mod node;
pub(crate) mod pep;
pub(crate) mod positions;
mod reach;
mod request;
pub(crate) mod service;
mod views;

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use arc_swap::ArcSwap;
use meerkat_base::rate_limit::window::RateLimit;
use meerkat_config::Config;
use meerkat_router::Router;
use parking_lot::Mutex;
use xmpp_core::{Condition, Element, StanzaError, ns};

use crate::caps::cache::Capabilities;
pub use request::{FEATURES, Request};

/// Window of the publish rate limit. It is long because a client publishes all its bookmarks in one
/// burst.
const RATE_WINDOW: Duration = Duration::from_secs(25);

/// The PubSub state of one cluster node, shared by PEP and the `pubsub.DOMAIN` service.
pub struct Pubsub {
    config: Arc<ArcSwap<Config>>,
    /// The entity capabilities (XEP-0115) of clients, which determine the nodes that they are
    /// notified of.
    pub capabilities: Arc<Capabilities>,
    cache: cache::Cache,
    order: events::EventOrder,
    listeners: events::Listeners,
    gaps: events::Gaps,
    unconfirmed: events::UnconfirmedEvents,
    /// See [`Pubsub::targets_events`].
    is_targeting: AtomicBool,
    publishes: Mutex<RateLimit>,
}

impl Pubsub {
    /// Creates the PubSub state, and starts the task that recovers missed events.
    pub fn start(router: &Arc<Router>, config: Arc<ArcSwap<Config>>) -> Arc<Pubsub> {
        let capabilities = Arc::new(Capabilities::new(
            config.load().modules.caps.cached_hashes as usize,
        ));
        let publishes = Mutex::new(RateLimit::per(RATE_WINDOW));
        let pubsub = Arc::new(Pubsub {
            config,
            capabilities,
            cache: Default::default(),
            order: Default::default(),
            listeners: Default::default(),
            gaps: Default::default(),
            unconfirmed: Default::default(),
            is_targeting: AtomicBool::new(false),
            publishes,
        });
        events::close_gaps(&pubsub, router);
        pubsub
    }

    /// Clears the cached nodes and the record of delivered events. Both are invalid if the database
    /// may have lost commits.
    pub fn clear_caches(&self) {
        self.cache.clear();
        self.order.clear();
    }

    /// Drops the cached PubSub nodes, subscribers and last items, but keeps the order of events.
    pub fn free_cache_memory(&self) {
        self.cache.clear();
    }

    fn limits(&self) -> meerkat_config::Pubsub {
        self.config.load().modules.pubsub.clone()
    }
}

/// Returns an error with a PubSub-specific condition.
fn error(condition: Condition, specific: &str) -> StanzaError {
    StanzaError::new(condition).with_extra(Element::new(specific, ns::PUBSUB_ERRORS))
}

fn unsupported(feature: &str) -> StanzaError {
    StanzaError::feature_not_implemented()
        .with_extra(Element::new("unsupported", ns::PUBSUB_ERRORS).attr("feature", feature))
}
