//! What the server does beyond routing: one file per XEP, and RFC 6121's rosters and presence.
//!
//! A module sees hooks, storage traits and the router; it never sees a socket, a plugin or another
//! module. **The order of lines in [`install`] is the order in which they are called.**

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
mod xmpp_uri;

use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_config::{Config, DirectoryKind};
use meerkat_router::hooks::registry::{Module, ModuleRegistry, RegistryBuilder};
use meerkat_services::accounts::Directory;
use meerkat_services::bytestreams::Proxy;
use meerkat_services::devices::Devices;
use meerkat_services::events::BestEffortEvents;
use meerkat_services::invites::Invites;
use meerkat_services::uploads::Uploads;
use meerkat_storage::Store;

use muc::Rooms;
use pubsub::Pubsub;
use push::Push;

/// What modules are made of.
pub struct Parts {
    /// As it was at the start: whether a module is there, and what else takes a restart.
    pub config: Arc<Config>,
    /// As it is now: what a reload may change.
    pub live: Arc<ArcSwap<Config>>,
    pub store: Arc<dyn Store>,
    pub directory: Arc<Directory>,
    pub devices: Arc<Devices>,
    pub invites: Arc<Invites>,
    pub push: Arc<Push>,
    pub proxy: Arc<Proxy>,
    pub rooms: Arc<Rooms>,
    pub pubsub: Arc<Pubsub>,
    pub uploads: Arc<Uploads>,
    /// Where there is an event stream: what it learns of what passes.
    pub events: Option<Arc<BestEffortEvents>>,
}

/// Every module, in its order: guards (may refuse), stamps (may change), records (name owners),
/// copies, last resorts, answers. What two modules claim both is an error, a sentence each.
pub fn install(parts: &Parts) -> Result<ModuleRegistry, Vec<String>> {
    let mut host = RegistryBuilder::default();
    let on = &parts.config.modules;
    let live = || parts.live.clone();
    let nodes = || parts.pubsub.clone();
    let pep = || on.pep.enabled.then(nodes);
    let mut add = |enabled: bool, module: Arc<dyn Module>| {
        if enabled {
            host.add(module);
        }
    };

    // Guards.
    add(
        parts.config.uses_directory(DirectoryKind::Anonymous),
        Arc::new(anonymous::Guests { live: live() }),
    );
    add(
        parts.directory.has_external(),
        Arc::new(external_accounts::ExternalAccounts(parts.directory.clone())),
    );
    add(
        on.blocking.enabled,
        Arc::new(blocking::Blocking::new(live())),
    );
    add(
        on.last_activity.enabled,
        Arc::new(last_activity::LastActivity::default()),
    );

    // Stamps.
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
    // A device that has got a copy is waited for like one that has got the message.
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
                offers: offers.clone(),
            }),
        );
    }

    // Components that act for accounts, or answer in place of the modules below.
    add(true, Arc::new(privilege::Privilege { live: live() }));
    add(
        true,
        Arc::new(delegation::Delegation {
            live: live(),
            nested: Default::default(),
        }),
    );
    // Answers.
    add(
        true,
        Arc::new(disco::Disco {
            pep: pep(),
            has_offline_node: on.offline.enabled,
        }),
    );
    add(true, Arc::new(contact::Contact { live: live() }));
    // These two know of a listener before they are told its capabilities.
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
            parts.invites.clone(),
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
        Arc::new(client_access::ClientAccess(parts.devices.clone())),
    );
    add(
        !on.external_services.services.is_empty(),
        Arc::new(external_services::ExternalServices { live: live() }),
    );
    add(
        on.proxy.enabled,
        Arc::new(bytestreams::Bytestreams(parts.proxy.clone())),
    );
    // Without a port nothing could be put into a slot.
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

    // Rosters and presence. A client's broadcast ends here, as it is sent: whoever wants to see it stands above.
    add(true, Arc::new(roster::RosterModule { live: live() }));
    let invites = on.invites.enabled.then(|| parts.invites.clone());
    add(
        true,
        Arc::new(subscription::SubscriptionModule {
            live: live(),
            invites,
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
    host.build()
}
