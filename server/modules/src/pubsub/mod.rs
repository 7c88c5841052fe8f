//! PubSub (XEP-0060) on every account (PEP, XEP-0163) and at `pubsub.DOMAIN`. A *node* is a PubSub node in this folder, and
//! a machine of the cluster is a *server*. docs/development/design/pubsub.md follows one publish.
//!
//! `request` decides and commits, `events` tells, `views` shows nodes to clients that know older protocols.

mod access;
mod cache;
mod config;
mod events;
mod maintenance;
pub mod node;
pub(crate) mod pep;
mod request;
pub(crate) mod service;
mod views;

use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use meerkat_base::rate_limit::window::RateLimit;
use meerkat_config::Config;
use meerkat_router::Router;
use parking_lot::Mutex;
use xmpp_core::{Condition, Element, StanzaError, ns};

use crate::caps::cache::Capabilities;
pub use request::{FEATURES, Request};

/// Publishes are counted over so long: a client publishes its bookmarks all at once.
const RATE_WINDOW: Duration = Duration::from_secs(25);

pub struct Pubsub {
    config: Arc<ArcSwap<Config>>,
    pub capabilities: Arc<Capabilities>,
    cache: cache::Cache,
    order: events::Order,
    listeners: events::Listeners,
    gaps: events::Gaps,
    publishes: Mutex<RateLimit>,
}

impl Pubsub {
    pub fn start(router: &Arc<Router>, config: Arc<ArcSwap<Config>>) -> Arc<Pubsub> {
        let capabilities = Arc::new(Capabilities::new(
            config.load().modules.caps.cached_hashes as usize,
        ));
        let (cache, order, listeners, gaps) = Default::default();
        let publishes = Mutex::new(RateLimit::per(RATE_WINDOW));
        let pubsub = Arc::new(Pubsub {
            config,
            capabilities,
            cache,
            order,
            listeners,
            gaps,
            publishes,
        });
        tokio::spawn(events::close_gaps(
            Arc::downgrade(&pubsub),
            Arc::downgrade(router),
        ));
        pubsub
    }

    /// The database may have lost commits: cached nodes, and the events that were passed on for them, no longer hold.
    pub fn clear_caches(&self) {
        self.cache.clear();
        self.order.clear();
    }

    fn limits(&self) -> meerkat_config::Pubsub {
        self.config.load().modules.pubsub.clone()
    }
}

/// An error with one of the XEP's own conditions.
fn error(condition: Condition, specific: &str) -> StanzaError {
    StanzaError::new(condition).with_extra(Element::new(specific, ns::PUBSUB_ERRORS))
}

fn unsupported(feature: &str) -> StanzaError {
    StanzaError::feature_not_implemented()
        .with_extra(Element::new("unsupported", ns::PUBSUB_ERRORS).attr("feature", feature))
}
