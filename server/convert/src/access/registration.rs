//! The rules for who may register, and from where.

use super::{Audience, Network, Pattern, Rule, allows};
use crate::draft::Draft;
use crate::note::Label;
use crate::tree::Node;

/// The most networks that a rule may have, or become. Each denial splits a network many times.
const MAX_NETWORKS: usize = 1000;

impl Rule<'_> {
    /// Converts a rule on addresses, if registration is enabled. Returns whether it limits them.
    pub fn convert_registration_networks(&self, draft: &mut Draft) -> bool {
        match self.networks().as_deref() {
            Some(
                [Network::ALL_IPV4, Network::ALL_IPV6] | [Network::ALL_IPV6, Network::ALL_IPV4],
            ) => return false,
            _ if !draft.is_enabled("register") => {}
            Some([]) => draft.set("modules.register.enabled", false),
            Some(networks) => {
                draft.note_setting(
                    "modules.register.networks",
                    Label::Changed,
                    "a client behind a proxy counts as that proxy, unless its listener has the \
                     proxy in `trusted_proxies` or `proxy_protocol_from`",
                );
                draft.set(
                    "modules.register.networks",
                    Vec::from_iter(networks.iter().map(Network::to_string)),
                );
            }
            None => draft.refuse_rule(
                self.key,
                &format!(
                    "rule for addresses except a list of up to {MAX_NETWORKS} allowed networks, of which each denied address takes about 25"
                ),
                "let anyone register, or disable registration and use invitations",
            ),
        }
        true
    }

    /// Returns the networks that the rule allows.
    fn networks(&self) -> Option<Vec<Network>> {
        let (mut allowed, mut decided) = (Vec::new(), Vec::new());
        let mut denies_ipv4 = false;
        for (audience, value) in &self.clauses {
            let networks = match audience {
                Audience::Network(network) => vec![*network],
                // MongooseIM's stock file denies 0.0.0.0/0, and does not mean to allow all of IPv6.
                Audience::Everyone if denies_ipv4 => break,
                Audience::Everyone => vec![Network::ALL_IPV4, Network::ALL_IPV6],
                Audience::Selected => return None,
                // A condition on JIDs never matches an address.
                _ => continue,
            };
            if allows(value) && *audience == Audience::Everyone && decided == allowed {
                return Some(networks);
            } else if allows(value) {
                allowed.extend(
                    networks
                        .iter()
                        .flat_map(|network| network.without(&decided)),
                );
            }
            denies_ipv4 |= !allows(value) && networks.contains(&Network::ALL_IPV4);
            decided.extend(networks);
            if allowed.len().max(decided.len()) > MAX_NETWORKS {
                return None;
            }
        }
        Some(allowed)
    }

    /// Converts a rule on the names that can be registered, after the rule on addresses. Returns
    /// whether the result also applies to invited users.
    pub fn convert_registration_names(&self, draft: &mut Draft) -> bool {
        let is_address = |(audience, value): &(Audience, &str)| {
            !allows(value) || matches!(audience, Audience::Network(_))
        };
        let networks = draft.texts("modules.register.networks");
        let is_local = |network: &String| network.split('/').next().is_some_and(super::is_loopback);
        if let Some(names) = self.denied_users() {
            draft.reserve_names(&names);
            return true;
        } else if self.allowed() == Audience::Nobody || self.clauses.iter().all(is_address) {
            draft.enable("register", false);
        } else if let Some(names) = self.names() {
            names.convert(self.key, draft);
            return true;
        } else if !networks.is_empty() && networks.iter().all(is_local) {
            draft.enable("register", false);
            draft.note(
                self.key,
                Label::Stricter,
                "this rule for names cannot be translated, so registration is disabled",
            );
        } else if draft.is_enabled("register") {
            draft.refuse_pattern("register", self.key);
        }
        false
    }

    /// Returns the rule as patterns, if it has any, and no clause that patterns cannot express.
    fn names(&self) -> Option<NameRule<'_>> {
        let mut names = NameRule::default();
        let mut has_pattern = false;
        for (audience, value) in &self.clauses {
            let is_allowed = allows(value);
            match audience {
                Audience::Names(pattern, _) if is_allowed => names.allowed.push(pattern.clone()),
                Audience::Names(pattern, _) => names.denied.push(pattern),
                Audience::User(jid) if is_allowed => {
                    let name = jid.split('@').next()?.to_lowercase();
                    names.allowed.push(Pattern::of_name(&name));
                }
                Audience::User(jid) => names.reserved.push(jid),
                Audience::Everyone | Audience::Local if is_allowed => {
                    names.allowed.clear();
                    return has_pattern.then_some(names);
                }
                Audience::Everyone | Audience::Local => break,
                // A name has no IP address.
                Audience::Nobody | Audience::Remote(_) | Audience::Network(_) => continue,
                Audience::Domain(_) | Audience::Selected => return None,
            }
            has_pattern |= matches!(audience, Audience::Names(..));
            names.loses_exceptions |= !is_allowed && !names.allowed.is_empty();
        }
        (has_pattern && !names.allowed.is_empty()).then_some(names)
    }
}

/// A rule for names in which every denial overrides every permission.
#[derive(Default)]
struct NameRule<'a> {
    /// If empty, all names that are not denied are allowed.
    allowed: Vec<Pattern>,
    denied: Vec<&'a Pattern>,
    reserved: Vec<&'a str>,
    /// In the source, a permission preceded a denial.
    loses_exceptions: bool,
}

impl NameRule<'_> {
    fn convert(&self, key: &Node, draft: &mut Draft) {
        draft.reserve_names(&self.reserved);
        for pattern in &self.denied {
            draft.deny_names("register", pattern, key);
        }
        if !self.allowed.is_empty() {
            draft.require_names("register", &self.allowed, key);
        }
        if self.loses_exceptions {
            let message =
                "a name that any clause denies is refused, also if an earlier one allows it";
            draft.note(key, Label::Stricter, message);
        }
    }
}
