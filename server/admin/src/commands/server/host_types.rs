//! `meerkatctl server hostTypes`: the labels of the domains, and the modules under MongooseIM's
//! names. Backends use it to find out which features they can use.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use meerkat_config::Config;
use serde::{Deserialize, Serialize};

use crate::commands::domain::labeled as labeled_domain;
use crate::commands::shared::text::one_line;
use crate::{Admin, ItemSender, Refusal};

/// An entry of `hostTypes`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct HostType {
    name: String,
    /// The enabled modules that MongooseIM also has. They are the same for all host types.
    modules: Vec<EnabledModule>,
    /// The authentication backends of the host type's domains.
    auth_methods: BTreeSet<String>,
}

/// An enabled module.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct EnabledModule {
    /// MongooseIM's name, such as `mod_muc_light`.
    name: String,
}

impl fmt::Display for HostType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let methods = Vec::from_iter(self.auth_methods.iter().map(String::as_str));
        let modules = Vec::from_iter(self.modules.iter().map(|module| &*module.name));
        let (name, methods, modules) = (one_line(&self.name), methods.join(" "), modules.join(" "));
        write!(f, "{name}  authentication {methods}, modules {modules}")
    }
}

pub(super) async fn list(
    admin: &Admin,
    mut items: ItemSender<'_, HostType>,
) -> Result<(), Refusal> {
    let config = admin.node.config();
    let mut by_name = BTreeMap::<String, BTreeSet<String>>::new();
    for domain in labeled_domain::all(admin).await?.into_values() {
        let backend = config.auth_backend(&domain.domain).to_string();
        by_name.entry(domain.host_type).or_default().insert(backend);
    }
    for (name, auth_methods) in by_name {
        let host_type = HostType {
            name,
            modules: enabled_modules(&config),
            auth_methods,
        };
        items.send(host_type).await?;
    }
    Ok(())
}

fn enabled_modules(config: &Config) -> Vec<EnabledModule> {
    let modules = &config.modules;
    let known = [
        ("mod_blocking", modules.blocking.enabled),
        ("mod_blocklist", true),
        ("mod_bosh", modules.bosh.enabled),
        ("mod_broadcast", true),
        ("mod_caps", true),
        ("mod_carboncopy", modules.carbons.enabled),
        ("mod_csi", modules.csi.enabled),
        ("mod_disco", true),
        ("mod_event_pusher_push", modules.push.enabled),
        (
            "mod_extdisco",
            modules.turn.enabled || !modules.external_services.services.is_empty(),
        ),
        ("mod_http_upload", modules.upload.enabled),
        ("mod_inbox", modules.inbox.enabled),
        ("mod_last", modules.last_activity.enabled),
        ("mod_mam", modules.mam.enabled),
        ("mod_mam_pm", modules.mam.enabled),
        ("mod_muc", modules.muc.enabled),
        ("mod_muc_light", modules.muc_light.enabled),
        ("mod_offline", modules.offline.enabled),
        ("mod_ping", modules.ping.enabled),
        ("mod_private", modules.private.enabled),
        ("mod_pubsub", modules.pubsub.enabled || modules.pep.enabled),
        ("mod_register", modules.register.enabled),
        ("mod_roster", true),
        ("mod_time", modules.time.enabled),
        ("mod_vcard", modules.vcard.enabled),
        ("mod_version", modules.version.enabled),
    ];
    let enabled = known.into_iter().filter(|(_, is_enabled)| *is_enabled);
    enabled
        .map(|(name, _)| EnabledModule { name: name.into() })
        .collect()
}
