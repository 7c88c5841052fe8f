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
use std::time::Duration;

use arc_swap::ArcSwap;
use meerkat_base::task::job;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::peers::NodeCommand;
use meerkat_services::spam::SpamLists;
use meerkat_storage::StoreError;
use tokio::sync::Notify;

use crate::muc::Rooms;
use first_contacts::FirstContacts;
use known::RecentPeers;

/// The interval at which the lists are read, for files and in case a notification was missed.
const READ_EVERY: Duration = Duration::from_secs(60);
const ANNOUNCE_TIMEOUT: Duration = Duration::from_secs(5);

/// The spam defense of one node.
pub struct SpamFilter {
    /// The block lists.
    pub lists: Arc<SpamLists>,
    live: Arc<ArcSwap<Config>>,
    rooms: Arc<Rooms>,
    first_contacts: FirstContacts,
    recent: RecentPeers,
    /// Notified when this node has changed a stored list, or has reloaded its configuration.
    changed: Notify,
    /// Notified when the configured lists may have changed.
    reconfigured: Notify,
}

impl SpamFilter {
    /// Creates the filter. Its two jobs are [`SpamFilter::follow`] and [`SpamFilter::subscribe`].
    pub fn new(lists: Arc<SpamLists>, live: Arc<ArcSwap<Config>>, rooms: Arc<Rooms>) -> SpamFilter {
        SpamFilter {
            lists,
            live,
            rooms,
            first_contacts: FirstContacts::default(),
            recent: RecentPeers::default(),
            changed: Notify::new(),
            reconfigured: Notify::new(),
        }
    }

    /// Reads the lists that have changed, and removes newly listed users from this node's rooms.
    pub async fn load(&self, router: &Router) -> Result<(), StoreError> {
        if self.lists.load(router).await? {
            self.rooms.review_occupants();
        }
        Ok(())
    }

    /// Has all nodes read the lists. One that misses this does so within a minute.
    pub async fn announce(&self, router: &Arc<Router>) {
        let command = NodeCommand::ReadSpamLists;
        router.peers().command_all(&command, ANNOUNCE_TIMEOUT).await;
    }

    /// Applies a reloaded configuration.
    pub fn reconfigure(&self) {
        self.changed.notify_one();
        self.reconfigured.notify_one();
    }

    /// Keeps all nodes' copies current. A burst of events causes one read. Never returns.
    pub async fn follow(self: Arc<Self>, router: Arc<Router>) {
        loop {
            if tokio::time::timeout(READ_EVERY, self.changed.notified())
                .await
                .is_ok()
            {
                self.announce(&router).await;
            } else if let Err(error) = self.load(&router).await {
                job::record_error(&error);
                tracing::debug!(%error, "failed to read the block lists");
            }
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
