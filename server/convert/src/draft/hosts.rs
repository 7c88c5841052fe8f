//! Combines the settings of several domains. The old servers can set almost any key for one domain,
//! and Meerkat only a few.

use std::collections::{BTreeMap, BTreeSet};

use toml::Value;

use super::reach::REACH_LEVEL;
use super::{Draft, Entry, Settings};
use crate::Note;
use crate::unread::is_listed;

/// The keys that `[[domain]]` can override.
const PER_DOMAIN: &str = "auth.directory auth.mechanisms auth.downgrade_protection modules.mam.retention_days modules.*.domain";
/// Keys for which one domain's value could grant access to another domain.
const MUST_AGREE: &str = "auth.directory auth.ldap.* auth.http.* auth.jwt.* s2s.policy s2s.remote \
    s2s.ca modules.filter.url webhook";
/// Keys for which a lower value would delete data earlier, or reject what a domain's users could do.
const TAKE_HIGHEST: &str = "limits.* c2s.resume_seconds modules.upload.* modules.muc.occupants";

/// The values of one key, with their domains.
pub(super) type HostValues<'a> = Vec<(Option<&'a str>, Value)>;

impl Draft {
    /// Returns an empty draft for the settings of one domain.
    pub fn for_host(&self) -> Draft {
        let mut draft = Draft::default();
        draft.set("listen.s2s", self.list("listen.s2s").to_vec());
        draft
    }

    /// Merges the drafts of the domains. The first provides the defaults. A draft without a domain
    /// is for domains that are added at run time.
    pub fn merge_hosts(&mut self, hosts: Vec<(Option<&str>, Draft)>) {
        let mut by_key = BTreeMap::<String, HostValues<'_>>::new();
        let count = hosts.len();
        for (domain, mut host) in hosts {
            self.restrictions.append(&mut host.restrictions);
            self.notes.append(&mut host.notes);
            self.ignored.append(&mut host.ignored);
            self.errors.append(&mut host.errors);
            for (key, value) in without_unused_registration(host.settings) {
                by_key.entry(key).or_default().push((domain, value));
            }
        }
        restrict_partial_invitations(&mut by_key);
        let mut overrides = BTreeMap::<&str, Entry>::new();
        let levels = by_key.remove(REACH_LEVEL).unwrap_or_default();
        for (domain, level) in self.merge_reach(levels, count) {
            overrides.insert(domain, Entry::default().with(REACH_LEVEL, level));
        }
        for (key, mut values) in by_key {
            // These services would receive the messages of the other domains too.
            if values.len() < count && is_listed("webhook modules.filter.url", &key) {
                self.refuse_difference(&key);
            }
            for (domain, value) in take_overrides(&key, &mut values) {
                overrides
                    .entry(domain)
                    .or_default()
                    .0
                    .insert(key.clone(), value);
            }
            self.merge_values(&key, values.into_iter().map(|(_, value)| value).collect());
        }
        for (domain, entry) in overrides {
            self.push("domain", entry.with("name", domain));
        }
    }

    fn refuse_difference(&mut self, key: &str) {
        let message = "differs between domains, but Meerkat has one value for all: \
                           make them equal, or convert the domains for separate servers";
        self.errors.insert(Note::about_setting(key, message));
    }

    fn merge_values(&mut self, key: &str, mut values: Vec<Value>) {
        values.dedup();
        if values.len() > 1 && is_listed(MUST_AGREE, key) {
            self.refuse_difference(key);
        } else if values.len() > 1
            && !is_listed("tls.certificates *_paths *.aliases modules.spam.list", key)
        {
            let preferred = Some(preferred_value(key)).filter(|value| values.contains(value));
            let highest = values
                .iter()
                .filter_map(Value::as_integer)
                .max()
                .filter(|_| is_listed(TAKE_HIGHEST, key));
            let preferred = preferred.or(highest.map(Value::from));
            values = vec![preferred.unwrap_or_else(|| values[0].clone())];
            self.note_setting(
                key,
                "changed: the domains had different values, and now share one",
            );
        }
        for value in values {
            match value {
                Value::Array(list) if !list.is_empty() => {
                    list.into_iter().for_each(|item| self.push(key, item))
                }
                value => self.set(key, value),
            }
        }
    }
}

/// Anonymous users have no accounts, so their domain has no say in the registration settings.
fn without_unused_registration(mut settings: Settings) -> Settings {
    if settings.get("auth.directory") == Some(&"anonymous".into()) {
        settings.retain(|key, _| !key.starts_with("modules.register."));
    }
    settings
}

/// Invitations become enabled for all domains, but the users of a domain that had none must not
/// gain the right to create accounts.
fn restrict_partial_invitations(by_key: &mut BTreeMap<String, HostValues<'_>>) {
    let mut switches = by_key.get("modules.invites.enabled").into_iter().flatten();
    if switches.any(|(_, value)| value.as_bool() == Some(false))
        && let Some(inviters) = by_key.get_mut("modules.invites.who")
    {
        inviters.push((None, "admins".into()));
    }
}

/// Removes and returns the values that belong in `[[domain]]`.
fn take_overrides<'a>(key: &str, values: &mut HostValues<'a>) -> Vec<(&'a str, Value)> {
    let mut overrides = Vec::new();
    let mut full_names = BTreeSet::new();
    for (domain, value) in std::mem::take(values) {
        let domain = domain.filter(|_| is_listed(PER_DOMAIN, key));
        let full_name = value
            .as_str()
            .filter(|name| key.ends_with(".domain") && !name.contains('@'));
        // A service with a full name belongs to one domain only.
        if full_name.is_some_and(|name| !full_names.insert(name.to_owned())) {
            continue;
        }
        // As the default, anonymous login would also apply to domains that are added at run time.
        let is_anonymous = key == "auth.directory" && value.as_str() == Some("anonymous");
        let is_own = is_anonymous
            || full_name.is_some()
            || values.first().is_some_and(|(_, first)| *first != value);
        match domain {
            Some(domain) if is_own => overrides.push((domain, value)),
            _ => values.push((domain, value)),
        }
    }
    overrides
}

/// Returns the value that neither widens access nor makes data unavailable.
fn preferred_value(key: &str) -> Value {
    match key {
        "modules.invites.who" => "admins".into(),
        "modules.push.content" => "count".into(),
        "modules.upload.expire_after_days" => "none".into(),
        "modules.register.enabled" => false.into(),
        _ => is_listed("*.enabled *.captcha *.archive *.lock_new_rooms", key).into(),
    }
}
