//! Combines the drafts of several domains. The old servers can set almost any key for one domain.
//! Where `[[domain]]` can keep the difference, it does; the other keys become [shared](super::shared).

use std::collections::{BTreeMap, BTreeSet};

use toml::Value;

use super::reach::{REACH_EXCEPTIONS, REACH_LEVEL};
use super::rooms::ROOM_CREATORS;
use super::{Draft, Entry, split_url};
use crate::Note;
use crate::note::Label;
use crate::unread::is_listed;

/// The keys for which the first domain provides the default, and `[[domain]]` the other values.
const PER_DOMAIN: &str = "auth.directory auth.mechanisms auth.downgrade_protection modules.mam.default \
    modules.*.retention_days modules.*.domain";
const SERVICES: [&str; 5] = ["muc", "muc_light", "pubsub", "upload", "proxy"];
const UPLOAD_URL: &str = "modules.upload.base_url";

/// The domains to which a draft applies.
#[derive(Clone, Copy)]
pub enum Scope<'a> {
    Domain(&'a str),
    /// A host type of MongooseIM, whose domains are added at run time.
    HostType(&'a str),
}

impl<'a> Scope<'a> {
    pub(super) fn domain(self) -> Option<&'a str> {
        match self {
            Scope::Domain(name) => Some(name),
            Scope::HostType(_) => None,
        }
    }
}

/// The values of one key for the domains that it affects. `None` is Meerkat's default.
pub(super) type HostValues<'a> = Vec<(Scope<'a>, Option<Value>)>;
type Overrides<'a> = Vec<(&'a str, Value)>;

impl Draft {
    /// Returns a draft for the settings of one domain, with the global ones that they depend on.
    pub fn for_host(&self) -> Draft {
        let mut draft = Draft::default();
        for key in ["general.hosts", "general.admins", "listen.s2s"] {
            draft.set_some(key, self.get(key).cloned());
        }
        draft
    }

    /// Merges the drafts of the domains.
    pub fn merge_hosts(&mut self, mut hosts: Vec<(Scope<'_>, Draft)>) {
        keep_missing_features_off(&mut hosts);
        for module in SERVICES {
            give_each_name_to_one_domain(module, &mut hosts);
        }
        let keys = BTreeSet::from_iter(hosts.iter().flat_map(|(_, host)| host.settings.keys()));
        let mut entries = BTreeMap::<&str, Entry>::new();
        for key in keys {
            let affected = hosts
                .iter()
                .filter(|(scope, host)| host.is_affected_by(key, *scope));
            let mut values: HostValues<'_> = affected
                .map(|(scope, host)| (*scope, host.get(key).cloned()))
                .collect();
            let overrides = match key.as_str() {
                "webhook" => {
                    limit_webhooks(&mut values);
                    Vec::new()
                }
                UPLOAD_URL => take_upload_urls(&mut values),
                REACH_LEVEL | REACH_EXCEPTIONS => take_unless_equal(&mut values),
                ROOM_CREATORS => take_creators(&mut values, self.list("general.hosts")),
                _ if is_listed(PER_DOMAIN, key) => take_overrides(key, &mut values),
                _ => Vec::new(),
            };
            for (domain, value) in overrides {
                entries
                    .entry(domain)
                    .or_default()
                    .0
                    .insert(key.clone(), value);
            }
            self.share(key, &values);
        }
        for (domain, entry) in entries {
            self.push("domain", entry.with("name", domain));
        }
        for (_, mut host) in hosts {
            self.commands.append(&mut host.commands);
            self.notes.append(&mut host.notes);
            self.ignored.append(&mut host.ignored);
            self.missing_certificates
                .append(&mut host.missing_certificates);
            self.errors.append(&mut host.errors);
            self.origins.append(&mut host.origins);
        }
    }

    /// Whether the value of a key matters to this domain, even if the domain does not set it.
    fn is_affected_by(&self, key: &str, scope: Scope<'_>) -> bool {
        let backend = self.get("auth.directory").and_then(Value::as_str);
        let is_anonymous = backend == Some("anonymous");
        match key.split('.').collect::<Vec<_>>()[..] {
            // Anonymous users have no accounts.
            ["modules", "register", ..] if is_anonymous => false,
            _ if self.get(key).is_some() => true,
            ["modules", "reach" | "filter", ..] | ["webhook"] | [.., "base_url"] => true,
            // The packaged files define "localhost" beside the real domains.
            _ if scope.domain() == Some("localhost") => false,
            ["auth", ..] | ["modules", "invites", ..] if is_anonymous => false,
            ["auth", section @ ("ldap" | "http" | "jwt"), _] => backend == Some(section),
            ["auth", "fast", _] => self.get("auth.fast.enabled") != Some(&false.into()),
            ["s2s", ..] => self.get("s2s.policy").is_some(),
            ["storage", ..] | ["tls", "certificates"] => false,
            ["modules", module, ..] => {
                self.get(&format!("modules.{module}.enabled")) != Some(&false.into())
            }
            _ => true,
        }
    }
}

/// A feature that any domain has becomes enabled for all, but must do nothing on the others.
fn keep_missing_features_off(hosts: &mut [(Scope<'_>, Draft)]) {
    for (module, key, value) in [("mam", "default", "never"), ("invites", "who", "admins")] {
        let switch = format!("modules.{module}.enabled");
        let is_used = hosts.iter().any(|(_, host)| host.is_enabled(module));
        for (_, host) in hosts.iter_mut() {
            if is_used && host.get(&switch) == Some(&false.into()) {
                host.set(&format!("modules.{module}.{key}"), value);
            }
        }
    }
    if hosts
        .iter()
        .any(|(_, host)| host.get("s2s.policy").is_some() && !host.refuses_all_servers())
    {
        for (scope, host) in hosts {
            if let Some(domain) = scope.domain().filter(|_| host.refuses_all_servers()) {
                host.leave_federation(domain);
            }
        }
    }
}

/// The domains of ejabberd and MongooseIM can share a service by giving it a fixed name. In Meerkat
/// it belongs to its closest parent domain, or else to the first.
fn give_each_name_to_one_domain(module: &str, hosts: &mut [(Scope<'_>, Draft)]) {
    let key = format!("modules.{module}.domain");
    let name_of = |host: &Draft, domain: &str| {
        let name = host.get(&key)?.as_str()?;
        Some(name.replace("@HOST@", domain).to_lowercase())
    };
    let mut owners = BTreeMap::<String, (usize, &str)>::new();
    for (scope, host) in hosts.iter() {
        if let Some(domain) = scope.domain()
            && let Some(name) = name_of(host, domain)
        {
            let is_parent = name.ends_with(&format!(".{}", domain.to_lowercase()));
            let claim = (if is_parent { domain.len() } else { 0 }, domain);
            let owner = owners.entry(name).or_insert(claim);
            if claim.0 > owner.0 {
                *owner = claim;
            }
        }
    }
    for (scope, host) in hosts {
        if let Some(domain) = scope.domain()
            && let Some(name) = name_of(host, domain)
            && let Some((_, owner)) = owners.get(&name).filter(|(_, owner)| *owner != domain)
        {
            host.settings.remove(&key);
            let origin = host.origins.get(&name).cloned();
            host.notes.insert(Note {
                label: Label::Changed,
                message: format!(
                    "{name} belongs to {owner}; the other domains get services of their own"
                ),
                ..origin.unwrap_or_else(|| Note::about_setting(&key, Label::Changed, ""))
            });
        }
    }
}

/// Removes and returns the values that differ from the first.
fn take_overrides<'a>(key: &str, values: &mut HostValues<'a>) -> Overrides<'a> {
    let mut overrides = Vec::new();
    let mut full_names = BTreeSet::new();
    for (scope, value) in std::mem::take(values) {
        let Some(value) = value else { continue };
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
            || values
                .iter()
                .any(|(_, other)| other.as_ref() != Some(&value));
        match scope.domain() {
            Some(domain) if is_own => overrides.push((domain, value)),
            _ => values.push((scope, Some(value))),
        }
    }
    overrides
}

pub(super) fn are_equal(values: &HostValues<'_>) -> bool {
    values.array_windows().all(|[one, next]| one.1 == next.1)
}

/// For a key whose value no other domain may inherit. That of a host type has to be shared.
fn take_unless_equal<'a>(values: &mut HostValues<'a>) -> Overrides<'a> {
    if are_equal(values) {
        return Vec::new();
    }
    let own = values.extract_if(.., |(scope, value)| {
        scope.domain().is_some() && value.is_some()
    });
    own.filter_map(|(scope, value)| scope.domain().zip(value))
        .collect()
}

/// If the domains have different webhooks, limits each to the events of its domain.
fn limit_webhooks(values: &mut HostValues<'_>) {
    if are_equal(values) {
        return;
    }
    let mut all = Vec::new();
    for (scope, list) in values.iter() {
        for hook in list
            .iter()
            .filter_map(Value::as_array)
            .flatten()
            .filter_map(Value::as_table)
        {
            let Some(domain) = scope.domain() else { return };
            let name = format!("mongooseim-{}", all.len() + 1);
            all.push(
                Entry(hook.clone())
                    .with("name", name)
                    .with("domains", vec![domain]),
            );
        }
    }
    values.truncate(1);
    values[0].1 = Some(all.into());
}

/// Prefers one URL with `@HOST@` to a URL for each domain.
fn take_upload_urls<'a>(values: &mut HostValues<'a>) -> Overrides<'a> {
    let pattern = |scope: Scope<'_>, url: &Option<Value>| {
        let (origin, path) = split_url(url.as_ref()?.as_str()?);
        Some((origin.replace(scope.domain()?, "@HOST@") + path).into())
    };
    let patterns = values
        .iter()
        .map(|(scope, url)| (*scope, pattern(*scope, url)))
        .collect();
    if !are_equal(values) && are_equal(&patterns) {
        *values = patterns;
    }
    take_unless_equal(values)
}

/// `[[domain]]` lists who may create rooms besides the admins. A domain without a restriction
/// inherits "everybody", unless a host type needs "admins" as the default.
fn take_creators<'a>(values: &mut HostValues<'a>, all: &[Value]) -> Overrides<'a> {
    let is_open = values.iter().any(|(_, value)| value.is_none())
        && values
            .iter()
            .all(|(scope, value)| scope.domain().is_some() || value.is_none());
    let mut overrides = Vec::new();
    for (scope, value) in values {
        let Some(domain) = scope.domain() else {
            continue;
        };
        let listed = match std::mem::replace(value, (!is_open).then(|| "admins".into())) {
            Some(Value::Array(creators)) => Some(creators),
            Some(_) => is_open.then(Vec::new),
            None => (!is_open).then(|| all.to_vec()),
        };
        overrides.extend(listed.map(|creators| (domain, creators.into())));
    }
    overrides
}
