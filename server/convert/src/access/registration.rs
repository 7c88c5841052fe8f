//! The rules for who may register, and from where.

use super::{Audience, Network, Rule, allows};
use crate::draft::Draft;
use crate::note::Label;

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

    /// Converts a rule on the names that can be registered, after the rule on addresses.
    pub fn convert_registration_names(&self, draft: &mut Draft) {
        let is_address = |(audience, value): &(Audience, &str)| {
            !allows(value) || matches!(audience, Audience::Network(_))
        };
        let networks = draft.texts("modules.register.networks");
        let is_local = |network: &String| network.split('/').next().is_some_and(super::is_loopback);
        if let Some(names) = self.denied_users() {
            draft.reserve_names(&names);
        } else if self.allowed() == Audience::Nobody || self.clauses.iter().all(is_address) {
            draft.enable("register", false);
        } else if !networks.is_empty() && networks.iter().all(is_local) {
            draft.enable("register", false);
            draft.note(
                self.key,
                Label::Stricter,
                "Meerkat has no patterns for names, so registration is disabled",
            );
        } else if draft.is_enabled("register") {
            draft.refuse_rule(
                self.key,
                "rule for names except a list of reserved ones",
                "allow all names, or deny each by its name",
            );
        }
    }
}
