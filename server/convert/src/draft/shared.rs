//! Chooses one value for a key that differs between domains, and names each domain's value.

use toml::Value;

use super::Draft;
use super::hosts::{HostValues, Scope, are_equal};
use super::reach::REACH_LEVEL;
use crate::Note;
use crate::access::intersect_networks;
use crate::note::Label;
use crate::unread::is_listed;

/// Keys for which one domain's value could grant access to another domain.
const MUST_AGREE: &str =
    "auth.directory auth.ldap.* auth.http.* auth.jwt.* s2s.policy s2s.remote s2s.ca";
/// Services that would also receive the messages of a domain that has none.
const RECEIVERS: &str = "webhook modules.filter.url";
/// Lists whose entries do not affect the other domains.
const INDEPENDENT: &str = "tls.certificates *_paths *.aliases c2s.denied_accounts";
const SECRET: &str = "*secret* *password *_key *authorization *.url webhook";
/// Keys for which a lower value would reject what a domain's users could do.
const LIMITS: &str = "limits.* c2s.resume_seconds modules.upload.*bytes* modules.muc.occupants";
/// Keys for which a higher number, or true, restricts more.
pub(super) const PROTECTIVE: &str = "*.captcha *.lock_new_rooms *.members_only *.moderated *.min_password_length \
    *.keep_deleted_days *_per_address_seconds auth.scram_iterations auth.downgrade_protection";
/// Keys that affect neither access nor privacy.
const NEUTRAL: &str = "*.name *.language *.domain c2s.* *_page *.full_text *.history modules.bosh.*_seconds *.hibernation_seconds \
    modules.carbons.* modules.csi.* modules.ping.* modules.time.* modules.blocking.* modules.private.*";
/// The words of several keys, from the most restrictive.
const STRICTEST_FIRST: [&str; 12] = [
    "contacts",
    "domain",
    "server",
    "admins",
    "refuse",
    "count",
    "sender",
    "never",
    "roster",
    "none",
    "moderators",
    "participants",
];

impl Draft {
    pub(super) fn share(&mut self, key: &str, values: &HostValues<'_>) {
        let mut set: Vec<&Value> = values
            .iter()
            .filter_map(|(_, value)| value.as_ref())
            .collect();
        set.dedup();
        let is_qualified = |list: &&Value| {
            items(list)
                .iter()
                .all(|name| name.to_string().contains('@'))
        };
        if are_equal(values)
            || is_listed(INDEPENDENT, key)
            || (key.ends_with(".reserved_names") && set.iter().all(is_qualified))
        {
            return set.into_iter().for_each(|value| self.add(key, value));
        }
        let before = describe_all(key, values);
        let must_agree = is_listed(RECEIVERS, key) || (set.len() > 1 && is_listed(MUST_AGREE, key));
        if is_listed("general.http_url modules.proxy.host", key) {
            let message = format!(
                "it is not set, because one domain's address would serve all. The domains had: {before}"
            );
            self.note_setting(key, Label::ActionNeeded, &message);
        } else if let Some((label, value)) = choose(key, &set).filter(|_| !must_agree) {
            let shown = describe(key, &value, &set);
            self.note_setting(
                key,
                label,
                &format!("{shown} now applies to all domains. They had: {before}"),
            );
            self.add(key, &value);
        } else if key == "modules.register.networks" {
            self.enable("register", false);
            let message =
                format!("registration is disabled, because the domains share no network: {before}");
            self.note_setting(key, Label::ActionNeeded, &message);
        } else {
            let message = format!(
                "differs between domains ({before}), but Meerkat has one value for all: \
                 make them equal, or convert the domains for separate servers"
            );
            self.errors
                .insert(Note::about_setting(key, Label::Error, &message));
        }
    }

    fn add(&mut self, key: &str, value: &Value) {
        match items(value) {
            [] => self.set(key, value.clone()),
            list => list.iter().for_each(|item| self.push(key, item.clone())),
        }
    }
}

fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// Returns the value that neither widens access nor makes data unavailable, as far as one exists.
fn choose(key: &str, values: &[&Value]) -> Option<(Label, Value)> {
    let first = *values.first()?;
    // "none" is the highest limit.
    let size = |value: &&&Value| {
        value
            .as_integer()
            .or(value.as_bool().map(i64::from))
            .unwrap_or(i64::MAX)
    };
    let highest = (*values.iter().max_by_key(size)?).clone();
    let lowest = (*values.iter().min_by_key(size)?).clone();
    let word = STRICTEST_FIRST
        .into_iter()
        .find(|word| values.iter().any(|value| value.as_str() == Some(word)));
    let (label, value) = match key {
        "modules.register.enabled" => (Label::ActionNeeded, lowest),
        // Only host types share these keys, and the others lose their archives or their contacts.
        "modules.mam.default" | REACH_LEVEL => (
            Label::ActionNeeded,
            word.map_or_else(|| first.clone(), Value::from),
        ),
        "modules.external_services.services" => {
            // The users of other domains can neither reach an onion service, nor should they learn of it.
            let public = values
                .iter()
                .find(|services| !services.to_string().contains(".onion"));
            (
                Label::ActionNeeded,
                public.map_or(Value::Array(Vec::new()), |services| (*services).clone()),
            )
        }
        "modules.mam.enabled"
        | "modules.upload.expire_after_days"
        | "modules.mam.retention_days" => (Label::LessPrivate, highest),
        "modules.spam.list"
        | "modules.register.reserved_names"
        | "modules.register.name_patterns"
        | "modules.muc.name_patterns" => (
            Label::Stricter,
            Vec::from_iter(values.iter().flat_map(|list| items(list)).cloned()).into(),
        ),
        "modules.register.networks" => {
            let lists = values
                .iter()
                .map(|list| items(list).iter().filter_map(Value::as_str).collect());
            let common = intersect_networks(&Vec::from_iter(lists));
            (
                Label::Stricter,
                (!common.is_empty()).then_some(common)?.into(),
            )
        }
        _ if key.ends_with(".enabled") || is_listed(LIMITS, key) => (Label::MoreOpen, highest),
        _ if is_listed(PROTECTIVE, key) => (Label::Stricter, highest),
        // The other domains have the default, which may be stricter.
        _ if values.len() == 1 && !lowest.is_str() && !lowest.is_array() => {
            (Label::Unknown, lowest)
        }
        _ if lowest.is_bool() || lowest.is_integer() => (Label::Stricter, lowest),
        _ => word.map_or((Label::LessPrivate, first.clone()), |word| {
            (Label::Stricter, word.into())
        }),
    };
    Some((
        if is_listed(NEUTRAL, key) {
            Label::Changed
        } else {
            label
        },
        value,
    ))
}

fn describe_all(key: &str, values: &HostValues<'_>) -> String {
    let mut set: Vec<&Value> = values
        .iter()
        .filter_map(|(_, value)| value.as_ref())
        .collect();
    set.dedup();
    let parts = values
        .iter()
        .map(|(Scope::Domain(name) | Scope::HostType(name), value)| {
            let value = value.as_ref().map(|value| describe(key, value, &set));
            format!("{name} = {}", value.as_deref().unwrap_or("the default"))
        });
    Vec::from_iter(parts).join(", ")
}

/// A secret is identified only by its place among `all` values.
fn describe(key: &str, value: &Value, all: &[&Value]) -> String {
    let place = all
        .iter()
        .position(|other| *other == value)
        .unwrap_or_default()
        + 1;
    if is_listed(SECRET, key) {
        format!("value {place}")
    } else if key.ends_with(".services") && !items(value).is_empty() {
        let mut hosts = Vec::from_iter(
            items(value)
                .iter()
                .filter_map(|service| service.get("host").cloned()),
        );
        hosts.dedup();
        format!("{} (list {place})", Value::from(hosts))
    } else if value.as_integer() == Some(i64::MAX) {
        "unlimited".to_owned()
    } else {
        value.to_string()
    }
}
