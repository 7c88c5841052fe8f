//! Refuses spam from other servers and from new accounts before it is routed
//! (docs/features/spam.md).
//!
//! `screening` decides on a stanza from another server, by its `approach`. It asks `known` whether
//! an account knows the sender, and `requested` and `answers` whether it has asked for the stanza.
//! `subscriber` keeps the lists of PubSub services current. Only `new_accounts` sees the stanzas
//! between local users.

mod answers;
mod approach;
mod first_contacts;
mod known;
mod new_accounts;
mod recent;
mod requested;
mod screening;
mod subscriber;

use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_base::task::NextStep;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::shared::MirrorSource;
use meerkat_services::groups::Groups;
use meerkat_services::spam::{Snapshot, SpamLists};
use meerkat_storage::StoreError;
use serde_json::Value;
use tokio::sync::Notify;
use xmpp_core::{BareJid, Jid, Kind, Stanza};

use crate::muc::Rooms;
use crate::muc::affiliation::Affiliation;
use crate::muc::operator::StoredRoom;
use crate::muc::reach::named_users;
use crate::pubsub::Pubsub;
use first_contacts::FirstContacts;
use new_accounts::NewAccounts;
use recent::Recent;

/// The spam defense of one node.
pub struct SpamFilter {
    /// The block lists.
    pub lists: Arc<SpamLists>,
    live: Arc<ArcSwap<Config>>,
    rooms: Arc<Rooms>,
    first_contacts: FirstContacts,
    /// The bookmarks of accounts, if PEP is enabled.
    pep: Option<Arc<Pubsub>>,
    /// The pairs of an account and a remote JID that it has approached. They spare lookups, and
    /// cover accounts without an archive.
    recent: Recent,
    /// The answers that this node's sessions await from other servers.
    awaited: Recent,
    new_accounts: Arc<NewAccounts>,
    /// Notified when this node has changed a stored list, or has reloaded its configuration.
    changed: Arc<Notify>,
    /// Notified when the configured lists may have changed.
    reconfigured: Notify,
}

/// The store could not be read, so the sender must try again.
struct StoreFailed;

impl From<StoreError> for StoreFailed {
    fn from(_: StoreError) -> StoreFailed {
        StoreFailed
    }
}

impl SpamFilter {
    /// Creates the filter, and keeps the lists current. [`SpamFilter::subscribe`] fetches them.
    pub fn start(
        router: &Arc<Router>,
        lists: Arc<SpamLists>,
        live: Arc<ArcSwap<Config>>,
        rooms: Arc<Rooms>,
        groups: Arc<Groups>,
        pep: Option<Arc<Pubsub>>,
    ) -> Arc<SpamFilter> {
        let filter = Arc::new(SpamFilter {
            new_accounts: Arc::new(NewAccounts::new(live.clone(), groups)),
            lists,
            live,
            pep,
            rooms,
            first_contacts: FirstContacts::default(),
            recent: Recent::default(),
            awaited: Recent::default(),
            changed: Arc::default(),
            reconfigured: Notify::new(),
        });
        filter.lists.mirror.start(router, &filter);
        filter.handle_approach_queries(router);
        filter.handle_answer_queries(router);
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
    const HAS_RIGHTS: bool = true;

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
        registry.on_sent(self.new_accounts.clone());
        registry.on_received(self.new_accounts.clone());
        registry.on_outgoing(self.clone());
        registry.on_incoming(self);
    }
}

/// Returns the users whom a stanza makes a room notify: those that it invites or declines, and
/// those to whom it gives their first affiliation.
async fn invitees(
    stanza: &Stanza,
    room: &BareJid,
    router: &Router,
) -> Result<Vec<Jid>, StoreError> {
    let named = named_users(stanza);
    if named.is_empty() || stanza.kind != Kind::Iq {
        return Ok(named);
    }
    let Some(room) = StoredRoom::read(router.store(), room).await? else {
        return Ok(named);
    };
    let mut newcomers = Vec::new();
    for user in named {
        if room.affiliation_of(router.store(), &user.bare()).await? < Affiliation::Member {
            newcomers.push(user);
        }
    }
    Ok(newcomers)
}
