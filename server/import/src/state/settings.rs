//! Bans, block lists, privacy lists, push registrations and archiving preferences.

use std::collections::{BTreeMap, BTreeSet};

use meerkat_config::Archiving;
use meerkat_modules::read_privacy_rule;
use meerkat_router::account_cache::preferences::{self, Preferences};
use meerkat_router::account_cache::privacy::{self, PrivacyLists, Rule};
use meerkat_sources::Location;
use meerkat_sources::record::{ArchiveMode, PushRegistration};
use meerkat_storage::push::{self, PushDevice, PushRecord, Registration};
use meerkat_storage::records::encode;
use meerkat_storage::{SmallTableWrite, Write};
use xmpp_core::{BareJid, Element, Jid};

use crate::advice::ConfiguredLimit;
use crate::error::LossReason;
use crate::pass::Pass;
use crate::report::DataKind;
use crate::{ImportError, values};

/// The settings that several records contribute to, by account.
#[derive(Default)]
pub struct Settings(BTreeMap<BareJid, AccountSettings>);

#[derive(Default)]
struct AccountSettings {
    ban: Option<String>,
    blocked: BTreeSet<Jid>,
    privacy: PrivacyLists,
    push: PushRecord,
}

impl Settings {
    pub fn ban(&mut self, owner: &BareJid, reason: &str) {
        self.of(owner)
            .ban
            .get_or_insert_with(|| values::text(reason));
    }

    pub fn block(
        &mut self,
        pass: &mut Pass<'_>,
        owner: &BareJid,
        jids: Vec<Jid>,
        location: &Location,
    ) {
        for jid in jids {
            match values::check_key(jid.as_str()) {
                Ok(()) => _ = self.of(owner).blocked.insert(jid),
                Err(reason) => pass
                    .report
                    .lose(DataKind::BlockedJids.label(), reason, location),
            }
        }
    }

    pub fn add_privacy_list(
        &mut self,
        pass: &mut Pass<'_>,
        owner: &BareJid,
        list: &Element,
        is_default: bool,
        location: &Location,
    ) -> Result<(), LossReason> {
        let name = list.attribute("name").filter(|name| !name.is_empty());
        let name = name.ok_or(LossReason::Expected("a list with a name"))?;
        let privacy = &mut self.of(owner).privacy;
        if privacy.lists.contains_key(name) {
            return Err(LossReason::Duplicate(owner.clone()));
        }
        privacy
            .lists
            .insert(name.to_owned(), read_rules(pass, list, location));
        if is_default {
            privacy.default.get_or_insert_with(|| name.to_owned());
        }
        pass.advisor
            .measure(ConfiguredLimit::PrivacyLists, owner, privacy.lists.len());
        Ok(())
    }

    pub fn add_push(
        &mut self,
        pass: &Pass<'_>,
        owner: &BareJid,
        registration: PushRegistration,
    ) -> Result<(), LossReason> {
        let PushRegistration {
            service,
            node,
            options,
        } = registration;
        // Notifications come from the domain's JID, which must not publish to a local account.
        if service.is_bare() && !service.is_domain() && pass.domains.is_served(service.domain()) {
            return Err(LossReason::Expected("a push service, not a local account"));
        }
        options.as_ref().map(values::xml).transpose()?;
        let registrations = &mut self.of(owner).push.registrations;
        // XEP-0357 section 5: a repeated registration replaces the earlier one.
        registrations.retain(|known| known.service != service || known.node != node);
        registrations.push(Registration {
            device: PushDevice {
                registration: rand::random(),
                resource: String::new(),
            },
            service,
            node,
            options,
            // The old server has already sent notifications for the imported messages.
            woken: pass.target.border(),
            rejected_since: None,
            credential: None,
            certificate: None,
            password_stamp: None,
        });
        Ok(())
    }

    pub fn finish(self, pass: &mut Pass<'_>) -> Result<(), ImportError> {
        self.0
            .into_iter()
            .try_for_each(|(jid, settings)| settings.write(pass, jid))
    }

    fn of(&mut self, owner: &BareJid) -> &mut AccountSettings {
        self.0.entry(owner.clone()).or_default()
    }
}

impl AccountSettings {
    fn write(mut self, pass: &mut Pass<'_>, jid: BareJid) -> Result<(), ImportError> {
        let owner = pass.owners.number(&jid);
        // XEP-0191 section 5: the default list's outright denials are part of the block list.
        self.blocked.extend(self.privacy.block_list());
        if !self.blocked.is_empty() {
            pass.report
                .count(&jid, DataKind::BlockedJids, self.blocked.len() as u64);
            pass.advisor
                .measure(ConfiguredLimit::BlockListItems, &jid, self.blocked.len());
            let block = SmallTableWrite::Block {
                owner,
                jids: self.blocked.into_iter().collect(),
                limit: u32::MAX,
            };
            pass.target.write(0, Write::SmallTable(block))?;
        }
        if !self.privacy.lists.is_empty() {
            let key = (privacy::COLLECTION, privacy::KEY);
            pass.target.set_item(owner, key, encode(&self.privacy))?;
        }
        if !self.push.registrations.is_empty() {
            let key = (push::COLLECTION, push::KEY);
            pass.target.set_item(owner, key, encode(&self.push))?;
        }
        if let reason @ Some(_) = self.ban {
            pass.target.write(0, Write::SetBan { jid, reason })?;
        }
        Ok(())
    }
}

pub fn write_archive_preferences(
    pass: &mut Pass<'_>,
    jid: &BareJid,
    default: Option<ArchiveMode>,
    always: Vec<Jid>,
    never: Vec<Jid>,
) -> Result<(), ImportError> {
    let default = default.map(|mode| match mode {
        ArchiveMode::Always => Archiving::Always,
        ArchiveMode::Never => Archiving::Never,
        ArchiveMode::Roster => Archiving::Roster,
    });
    pass.advisor.measure(
        ConfiguredLimit::PreferenceAddresses,
        jid,
        always.len() + never.len(),
    );
    let element = Preferences::from_parts(default, always, never)
        .element(pass.config.default_archiving(jid.domain()));
    let key = (preferences::COLLECTION, preferences::KEY);
    pass.target
        .set_item(pass.owners.number(jid), key, element.to_xml())
}

fn read_rules(pass: &mut Pass<'_>, list: &Element, location: &Location) -> Vec<Rule> {
    let mut rules = Vec::new();
    for item in list.elements() {
        match read_privacy_rule(item) {
            Ok(rule) => rules.push(rule),
            Err(error) => {
                let reason = LossReason::Refused(Box::new(error));
                pass.report.lose("privacy rules", reason, location);
            }
        }
    }
    rules.sort_by_key(|rule| rule.order);
    // XEP-0016 section 2.1 requires unique orders, but ejabberd gives all blocked JIDs the same.
    if !rules.is_sorted_by(|one, next| one.order < next.order) {
        for (rule, order) in rules.iter_mut().zip(1..) {
            rule.order = order;
        }
    }
    rules
}
