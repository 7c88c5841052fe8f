//! Registers the MUC (XEP-0045) and MUC Light services and their hooks.

use std::sync::Arc;

use meerkat_config::{Config, HostedService};
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Service};

use crate::muc::Rooms;

pub struct Muc {
    pub config: Arc<Config>,
    pub rooms: Arc<Rooms>,
}

impl Module for Muc {
    fn name(&self) -> &'static str {
        "muc"
    }

    /// Installs the hooks even if both services are disabled: other nodes may have one enabled, and
    /// a deleted account must be removed from existing rooms.
    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_rooms(self.rooms.clone());
        registry.on_account_removal(self.rooms.clone());
        registry.on_session(self.rooms.clone());
        registry.on_avatar(self.rooms.clone());
        registry.on_sent_normal(self.rooms.clone());
        registry.on_remote(self.rooms.clone());
        for kind in [HostedService::Muc, HostedService::MucLight] {
            if self.config.is_enabled(kind) {
                registry.service(
                    kind,
                    Service {
                        has_rooms: true,
                        ..Service::default()
                    },
                );
            }
        }
    }
}
