//! Refuses spam from other servers before it is routed (docs/features/spam.md). Stanzas between
//! local users never reach this module.
//!
//! `screening` decides on a stanza, `known` finds out whether an account knows a sender, and
//! `subscriber` keeps the lists of PubSub services current.

mod first_contacts;
mod known;
mod screening;
mod subscriber;

use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_base::task::NextStep;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::shared::MirrorSource;
use meerkat_services::spam::{Snapshot, SpamLists};
use meerkat_storage::StoreError;
use serde_json::Value;
use tokio::sync::Notify;

use crate::muc::Rooms;
use first_contacts::FirstContacts;
use known::RecentPeers;

/// The spam defense of one node.
pub struct SpamFilter {
    /// The block lists.
    pub lists: Arc<SpamLists>,
    live: Arc<ArcSwap<Config>>,
    rooms: Arc<Rooms>,
    first_contacts: FirstContacts,
    recent: RecentPeers,
    /// Notified when this node has changed a stored list, or has reloaded its configuration.
    changed: Arc<Notify>,
    /// Notified when the configured lists may have changed.
    reconfigured: Notify,
}

impl SpamFilter {
    /// Creates the filter, and keeps the lists current. [`SpamFilter::subscribe`] fetches them.
    pub fn start(
        router: &Arc<Router>,
        lists: Arc<SpamLists>,
        live: Arc<ArcSwap<Config>>,
        rooms: Arc<Rooms>,
    ) -> Arc<SpamFilter> {
        let filter = Arc::new(SpamFilter {
            lists,
            live,
            rooms,
            first_contacts: FirstContacts::default(),
            recent: RecentPeers::default(),
            changed: Arc::default(),
            reconfigured: Notify::new(),
        });
        filter.lists.mirror.start(router, &filter);
        filter.handle_approach_queries(router);
        // A burst of events causes one announcement.
        let job = router.jobs().job("block lists").on(&filter.changed);
        job.spawn(&filter.lists, |lists| async move {
            lists.mirror.announce().await;
            Ok(NextStep::Regular)
        });
        filter
    }

    /// Applies a reloaded configuration.
    pub fn reconfigure(&self) {
        self.changed.notify_one();
        self.reconfigured.notify_one();
    }
}

impl MirrorSource<Snapshot> for SpamFilter {
    async fn read_copy(
        self: Arc<Self>,
        router: &Arc<Router>,
        _: &Value,
    ) -> Result<Snapshot, StoreError> {
        self.lists.read(router).await
    }

    /// Removes newly listed users from this node's rooms.
    fn after_read(&self, old: &Snapshot) {
        if !self.lists.snapshot().is_unchanged_since(old) {
            self.rooms.review_occupants();
        }
    }
}

impl Module for SpamFilter {
    fn name(&self) -> &'static str {
        "spam"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_outgoing(self.clone());
        registry.on_incoming(self);
    }
}
