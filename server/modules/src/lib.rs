//! Server features beyond routing: one module per XEP, plus the rosters and presence of RFC 6121.
//!
//! A module uses hooks, storage traits and the router. It never uses a socket or a backend. Of the
//! other modules it may use only `filter`, `muc`, `pubsub`, `push` and the capabilities cache.
//!
//! **Modules are called in the order in which [`install`] adds them.**

#![warn(missing_docs)]

mod anonymous;
mod blocking;
mod bytestreams;
mod caps;
mod carbons;
mod client_access;
mod commands;
mod contact;
mod csi;
mod delay;
mod delegation;
mod disco;
mod displayed;
mod events;
mod external_accounts;
mod external_services;
mod federated_presence;
pub mod filter;
pub mod groups;
mod inbox;
mod invites;
mod last_activity;
mod legacy_session;
mod mam;
pub mod muc;
mod offline;
mod ping;
mod presence;
mod private_xml;
mod privilege;
pub mod pubsub;
pub mod push;
mod register;
mod roster;
pub mod spam;
mod stanza_id;
mod stream_management;
mod subscription;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;
mod time;
mod upload;
mod vcard;
mod vcard4;
mod version;

use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_base::topic::Topic;
use meerkat_config::{AuthBackend, Config};
use meerkat_router::hooks::registry::{Module, ModuleConflict, ModuleRegistry, RegistryBuilder};
use meerkat_services::access::Access;
use meerkat_services::accounts::AccountManager;
use meerkat_services::bytestreams::Proxy;
use meerkat_services::devices::Devices;
use meerkat_services::events::BestEffortEvents;
use meerkat_services::groups::Groups;
use meerkat_services::invites::Invites;
use meerkat_services::turn::Turn;
use meerkat_services::uploads::Uploads;
use meerkat_storage::Store;

pub use blocking::read_privacy_rule;
pub use external_services::ServiceList;
use filter::MessageFilter;
use groups::GroupSync;
pub use inbox::{Conversation, ConversationPage, Conversations, LastMessage, flush_bin};
use muc::Rooms;
pub use private_xml::{COLLECTION as PRIVATE_XML_COLLECTION, key_of as private_xml_key};
use pubsub::Pubsub;
use push::Push;
use spam::SpamFilter;
pub use vcard::{COLLECTION as VCARD_COLLECTION, KEY as VCARD_KEY};

/// Builds the stored form of messages and inbox entries from another server.
pub mod imported {
    pub use meerkat_services::archive::former_ids::needs_index;

    pub use crate::inbox::imported::{InboxState, is_shown_in_inbox};
    pub use crate::mam::imported::{archived_message, offline_message};
    pub use crate::muc::{ImportedRoom, OccupantIds};
}

/// Reads an account's data in its XML form, for an export.
pub mod exported {
    pub use crate::blocking::privacy_query;
    pub use crate::private_xml::read_all as private_xml;
    pub use crate::vcard::read_stored as vcard;
}

/// The dependencies from which the modules are built.
pub struct ModuleDependencies {
    /// The configuration at startup, for settings that need a restart, such as enabling a module.
    pub config: Arc<Config>,
    /// The current configuration, for settings that a reload can change.
    pub live: Arc<ArcSwap<Config>>,
    /// The main database.
    pub store: Arc<dyn Store>,
    /// Creates, authenticates and deletes accounts.
    pub directory: Arc<AccountManager>,
    /// Changes passwords and revokes devices.
    pub access: Arc<Access>,
    /// The registered devices of accounts, and their tokens.
    pub devices: Arc<Devices>,
    /// Creates and redeems invitations (XEP-0401).
    pub invites: Arc<Invites>,
    /// The groups of accounts.
    pub groups: Arc<Groups>,
    /// Applies the groups to accounts.
    pub group_sync: Arc<GroupSync>,
    /// Sends push notifications (XEP-0357).
    pub push: Arc<Push>,
    /// The message filter. `None` if none is configured.
    pub filter: Option<Arc<MessageFilter>>,
    /// The defense against spam from other servers.
    pub spam: Arc<SpamFilter>,
    /// The SOCKS5 proxy for file transfers (XEP-0065).
    pub proxy: Arc<Proxy>,
    /// The built-in TURN server. `None` if it is disabled.
    pub turn: Option<Arc<Turn>>,
    /// The MUC rooms (XEP-0045).
    pub rooms: Arc<Rooms>,
    /// The PubSub engine (XEP-0060), which also serves PEP.
    pub pubsub: Arc<Pubsub>,
    /// Grants HTTP upload slots (XEP-0363).
    pub uploads: Arc<Uploads>,
    /// The publisher of best-effort events. `None` if no event stream is configured.
    pub events: Option<Arc<BestEffortEvents>>,
}

/// Installs all enabled modules in order: guards (may reject a stanza), stamps (may change it),
/// records (select the accounts that store it), copies, fallbacks, and IQ handlers.
///
/// # Errors
///
/// Returns one message for each registration that two modules both claim.
pub fn install(parts: &ModuleDependencies) -> Result<ModuleRegistry, Vec<ModuleConflict>> {
    let mut registry = RegistryBuilder::default();
    let on = &parts.config.modules;
    let live = || parts.live.clone();
    let nodes = || parts.pubsub.clone();
    let pep = || on.pep.enabled.then(nodes);
    let mut add = |enabled: bool, module: Arc<dyn Module>| {
        if enabled {
            registry.add(module);
        }
    };

    // Guards.
    add(true, parts.spam.clone());
    add(
        parts.config.uses_auth_backend(AuthBackend::Anonymous),
        Arc::new(anonymous::AnonymousUsers { live: live() }),
    );
    add(
        parts.directory.has_external(),
        Arc::new(external_accounts::ExternalAccounts(parts.directory.clone())),
    );
    add(
        on.blocking.enabled,
        Arc::new(blocking::Blocking::new(live())),
    );
    // After blocking, so that the service gets no message that the sender's own lists reject.
    if let Some(filter) = &parts.filter {
        add(true, filter.clone());
    }
    add(
        on.last_activity.enabled,
        Arc::new(last_activity::LastActivity::default()),
    );

    // Stamps.
    add(
        parts.config.enforces_any_archive(),
        Arc::new(mam::ArchiveEnforcement(parts.config.clone())),
    );
    add(true, Arc::new(stanza_id::StanzaId));
    add(true, Arc::new(delay::Delay));
    add(on.pep.enabled, Arc::new(displayed::Displayed(nodes())));

    // Records.
    add(on.offline.enabled, Arc::new(offline::Offline::new(live())));
    add(on.mam.enabled, Arc::new(mam::Mam::new(live())));
    add(
        on.offline.enabled && !on.mam.enabled,
        Arc::new(mam::Retractions::default()),
    );

    // Copies.
    add(on.carbons.enabled, Arc::new(carbons::Carbons::default()));
    // Push runs after carbons, so that it waits for a device that received a carbon as it does for
    // one that received the original.
    add(
        on.push.enabled,
        Arc::new(push::service::PushModule {
            push: parts.push.clone(),
            live: live(),
        }),
    );
    if let Some(offers) = &parts.events {
        add(
            true,
            Arc::new(events::Events {
                publisher: offers.clone(),
            }),
        );
        let capacity = parts.config.storage.kafka.buffer_events;
        add(
            parts.config.wants_events(Topic::Push),
            Arc::new(events::ChatPush::new(offers.clone(), capacity)),
        );
        add(
            parts.config.wants_events(Topic::RoomPush),
            Arc::new(events::RoomPush::new(offers.clone(), capacity)),
        );
    }

    // Components that act on behalf of accounts, or handle IQs in place of the modules below.
    add(true, Arc::new(privilege::Privilege { live: live() }));
    add(
        true,
        Arc::new(delegation::Delegation {
            live: live(),
            nested: Default::default(),
        }),
    );
    // IQ handlers.
    add(
        true,
        Arc::new(disco::Disco {
            pep: pep(),
            offline_node: on.offline.enabled.then(offline::retrieval::disco_node),
        }),
    );
    add(true, Arc::new(contact::Contact { live: live() }));
    // PubSub and PEP must register a session before `caps` reports its capabilities.
    add(
        true,
        Arc::new(pubsub::service::PubsubService {
            pubsub: nodes(),
            enabled: on.pubsub.enabled,
        }),
    );
    add(on.pep.enabled, Arc::new(pubsub::pep::Pep(nodes())));
    add(
        true,
        Arc::new(caps::Caps::new(live(), parts.pubsub.capabilities.clone())),
    );
    add(on.ping.enabled, Arc::new(ping::Ping));
    add(
        on.version.enabled,
        Arc::new(version::Version { live: live() }),
    );
    add(on.time.enabled, Arc::new(time::Time));
    add(
        on.vcard.enabled,
        Arc::new(vcard::Vcard {
            live: live(),
            pep: pep(),
        }),
    );
    add(on.pep.enabled, Arc::new(vcard4::Vcard4(nodes())));
    add(
        on.private.enabled,
        Arc::new(private_xml::PrivateXml {
            live: live(),
            pep: pep(),
        }),
    );
    add(
        on.register.enabled || on.register.self_service || on.invites.enabled,
        Arc::new(register::Register::new(
            live(),
            parts.directory.clone(),
            parts.access.clone(),
            parts.invites.clone(),
            parts.groups.clone(),
            parts.filter.clone(),
        )),
    );
    add(
        on.invites.enabled,
        Arc::new(invites::InvitesModule {
            invites: parts.invites.clone(),
            live: live(),
        }),
    );
    add(true, Arc::new(commands::DomainCommands));
    add(
        true,
        Arc::new(client_access::ClientAccess {
            access: parts.access.clone(),
        }),
    );
    add(
        on.turn.enabled || !on.external_services.services.is_empty(),
        Arc::new(external_services::ExternalServices {
            live: live(),
            turn: parts.turn.clone(),
        }),
    );
    add(
        on.proxy.enabled,
        Arc::new(bytestreams::Bytestreams(parts.proxy.clone())),
    );
    // Upload slots are useless without an HTTP listener.
    let uploads = on.upload.enabled && !parts.config.listen.http.is_empty();
    add(
        uploads,
        Arc::new(upload::Upload {
            live: live(),
            uploads: parts.uploads.clone(),
        }),
    );
    add(
        true,
        Arc::new(muc::service::Muc {
            config: parts.config.clone(),
            rooms: parts.rooms.clone(),
        }),
    );
    add(
        on.inbox.enabled && on.mam.enabled,
        Arc::new(inbox::Inbox { live: live() }),
    );
    add(true, Arc::new(legacy_session::LegacySession));
    add(true, Arc::new(stream_management::StreamManagement));
    add(on.csi.enabled, Arc::new(csi::Csi));

    // Rosters and presence. These consume a client's broadcast presence in their sent hooks, so
    // modules that need to see it must be added earlier.
    add(true, parts.group_sync.clone());
    let groups = || parts.groups.clone();
    add(
        true,
        Arc::new(roster::RosterModule {
            live: live(),
            groups: groups(),
        }),
    );
    let invites = on.invites.enabled.then(|| parts.invites.clone());
    add(
        true,
        Arc::new(subscription::SubscriptionModule {
            live: live(),
            invites,
            filter: parts.filter.clone(),
            groups: groups(),
            spam: parts.spam.lists.clone(),
        }),
    );
    add(true, Arc::new(presence::PresenceModule { live: live() }));
    add(
        true,
        Arc::new(federated_presence::FederatedPresence::default()),
    );
    // After presence, whose `on_bound` loads the session's account.
    add(
        on.blocking.enabled,
        Arc::new(blocking::PrivacyModule { live: live() }),
    );
    registry.build()
}
