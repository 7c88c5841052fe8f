//! Advice on settings that do not fit the imported data. Unlike a loss, it needs no acceptance.

mod limits;
mod logins;
mod rooms;

use std::collections::{BTreeMap, BTreeSet, HashMap};

use meerkat_base::time::{DAY, Millis};
use meerkat_config::{Config, HostedService, Limit};
use serde::Serialize;
use xmpp_core::BareJid;
use xmpp_core::sasl::ScramSecret;

use crate::report::{DataKind, ImportReport};
pub use limits::ConfiguredLimit;
use logins::CredentialCounts;
use rooms::OverriddenRooms;

/// The maximum number of notes that quote a name from the sources.
const MAX_NAMED_NOTES: usize = 100;

#[derive(PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Advice {
    /// The configuration key to change, if there is one.
    pub key: Option<String>,
    pub message: String,
}

impl Advice {
    fn new(key: &str, message: impl Into<String>) -> Advice {
        Advice {
            key: Some(key.to_owned()),
            message: message.into(),
        }
    }

    fn general(message: impl Into<String>) -> Advice {
        Advice {
            key: None,
            message: message.into(),
        }
    }
}

/// Collects observations during a pass.
#[derive(Default)]
pub struct Advisor {
    pub overridden_rooms: OverriddenRooms,
    notes: BTreeSet<Advice>,
    credentials: BTreeMap<String, CredentialCounts>,
    totals: HashMap<(ConfiguredLimit, BareJid), usize>,
    /// The largest amount for each limit, with its owner.
    peaks: BTreeMap<ConfiguredLimit, (usize, BareJid)>,
}

impl Advisor {
    /// Records an amount to which a limit applies.
    pub fn measure(&mut self, limit: ConfiguredLimit, owner: &BareJid, amount: usize) {
        if self
            .peaks
            .get(&limit)
            .is_none_or(|(peak, _)| amount > *peak)
        {
            self.peaks.insert(limit, (amount, owner.clone()));
        }
    }

    /// Adds to an owner's total to which a limit applies.
    pub fn accumulate(&mut self, limit: ConfiguredLimit, owner: &BareJid, amount: usize) {
        let total = self.totals.entry((limit, owner.clone())).or_default();
        *total += amount;
        let total = *total;
        self.measure(limit, owner, total);
    }

    pub fn note_credentials(&mut self, domain: &str, secrets: &[ScramSecret]) {
        self.credentials
            .entry(domain.to_owned())
            .or_default()
            .add(secrets);
    }

    pub fn note_unserved_host(&mut self, domain: &str) {
        let message =
            format!("Add {domain:?} to import that domain, or select others with --domain.");
        self.note_named("general.hosts", message);
    }

    pub fn note_unserved_service(&mut self, config: &Config, service: HostedService, domain: &str) {
        let section = format!("modules.{}", service.as_str());
        let parent = domain.split_once('.').map_or(domain, |(_, parent)| parent);
        if !config.is_enabled(service) {
            let message = format!("Set it to true to import {domain}.");
            self.note_named(&format!("{section}.enabled"), message);
        } else if config.service_domain(service, parent) == domain {
            self.note_unserved_host(parent);
        } else {
            let message = format!(
                "To import that service, set {section}.domain = {domain:?}. For another domain \
                 than the first, set it in that domain's [[domain]] table."
            );
            self.note_named(&format!("{section}.domain"), message);
        }
    }

    pub fn note_missing_account(&mut self, domain: &str) {
        let message = format!(
            "{domain} has data without an account. If the old server used LDAP, HTTP or JWT \
             authentication, configure the same before the import."
        );
        self.note_named("auth.directory", message);
    }

    pub fn note_light_field(&mut self, config: &Config, name: &str) {
        let configured = &config.modules.muc_light.config_fields;
        if !matches!(name, "roomname" | "subject") && configured.iter().all(|known| known != name) {
            let message = format!("Add {name:?}, which imported rooms use.");
            self.note_named("modules.muc_light.config_fields", message);
        }
    }

    pub fn note_inbox_box(&mut self, config: &Config, name: &str) {
        let configured = &config.modules.inbox.boxes;
        if !matches!(name, "inbox" | "archive" | "bin")
            && configured.iter().all(|known| known != name)
        {
            let message = format!("Add {name:?}, which imported conversations use.");
            self.note_named("modules.inbox.boxes", message);
        }
    }

    /// Records the age of an archive in `domain`, which is `host` or one of its room services.
    pub fn note_archive_age(&mut self, config: &Config, host: &str, domain: &str, age: Millis) {
        let (own, is_room) = (config.domain(host).modules, domain != host);
        let key = if is_room && own.muc.retention_days.is_some() {
            "domain.modules.muc.retention_days"
        } else if is_room && config.modules.muc.retention_days.is_some() {
            "modules.muc.retention_days"
        } else if own.mam.retention_days.is_some() {
            "domain.modules.mam.retention_days"
        } else {
            "modules.mam.retention_days"
        };
        let retention = if is_room {
            config.room_retention_days(host)
        } else {
            config.retention_days(host)
        };
        self.note_age(key, retention, age);
    }

    pub fn note_offline_age(&mut self, config: &Config, age: Millis) {
        let retention = config.modules.offline.retention_days;
        self.note_age("modules.offline.retention_days", retention, age);
    }

    pub fn note_overdue_upload(&mut self, days: u64) {
        let message = format!(
            "Some uploads are older than {days} days. They expire {days} days after their import. \
             To keep them, raise the period or set it to \"none\" before the final pass."
        );
        self.notes
            .insert(Advice::new("modules.upload.expire_after_days", message));
    }

    pub fn note_temporary_room(&mut self) {
        self.notes.insert(Advice::general(
            "Some rooms are not persistent. The server deletes them with their archives once they \
             are empty. To keep one, make it persistent before the final pass.",
        ));
    }

    pub fn note_redated(&mut self) {
        self.notes.insert(Advice::general(
            "Some messages were dated in the future. Each got the time of a message next to it.",
        ));
    }

    pub fn note_unverified_tables(&mut self, dump: &str, tables: &[String]) {
        if !tables.is_empty() {
            self.notes.insert(Advice::general(format!(
                "The {dump} has no end marker, so the import cannot verify that its last tables \
                 are complete. Compare their numbers of rows with the old server's: {}.",
                tables.join(", ")
            )));
        }
    }

    pub fn note_skipped_check(&mut self) {
        self.notes.insert(Advice::general(
            "To keep the downtime short, only the row counts were verified. Run \
             `meerkatctl db check` after the server has started.",
        ));
    }

    /// Returns all advice, beginning with that on logins.
    pub fn conclude(self, config: &Config, report: &ImportReport) -> Vec<Advice> {
        let mut advice = Vec::new();
        for (domain, counts) in &self.credentials {
            advice.extend(counts.advise(config, domain));
        }
        advice.extend(self.overridden_rooms.advise());
        advice.extend(self.notes);
        for (limit, (amount, owner)) in &self.peaks {
            advice.extend(limit.advise(config, *amount, owner));
        }
        advice.extend(disabled_modules(config, report));
        if report.total(DataKind::Uploads) > 0 && config.modules.upload.former_paths.is_empty() {
            advice.push(Advice::new(
                "modules.upload.former_paths",
                "Old links work only if this lists the path prefix of their URLs, such as \
                 [\"/file_share\"] for Prosody or [\"/upload\"] for ejabberd.",
            ));
        }
        advice
    }

    fn note_age(&mut self, key: &str, retention: Limit, age: Millis) {
        if let Some(days) = retention.at_most().filter(|days| age > days * DAY) {
            let message = format!(
                "Some messages are older than {days} days, so the server will delete them. To keep \
                 them, raise the period or set it to \"none\" before the first start."
            );
            self.notes.insert(Advice::new(key, message));
        }
    }

    fn note_named(&mut self, key: &str, message: String) {
        if self.notes.len() < MAX_NAMED_NOTES {
            self.notes.insert(Advice::new(key, message));
        }
    }
}

fn disabled_modules(config: &Config, report: &ImportReport) -> impl Iterator<Item = Advice> {
    let modules = &config.modules;
    [
        (DataKind::ArchivedMessages, "mam", modules.mam.enabled),
        (DataKind::BlockedJids, "blocking", modules.blocking.enabled),
        (DataKind::InboxEntries, "inbox", modules.inbox.enabled),
        (
            DataKind::PrivateElements,
            "private",
            modules.private.enabled,
        ),
        (DataKind::PushRegistrations, "push", modules.push.enabled),
        (DataKind::Uploads, "upload", modules.upload.enabled),
        (DataKind::Vcards, "vcard", modules.vcard.enabled),
    ]
    .into_iter()
    .filter(|(kind, _, is_enabled)| !is_enabled && report.total(*kind) > 0)
    .map(|(kind, module, _)| {
        let message = format!(
            "The imported {} are unused while this is false.",
            kind.label()
        );
        Advice::new(&format!("modules.{module}.enabled"), message)
    })
}
