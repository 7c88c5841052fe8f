//! `mod_register`.

use super::Host;
use crate::access::{Audience, Rule, convert_registration};
use crate::draft::Draft;
use crate::tree::Node;

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    let module = host.module("mod_register");
    let timeout = host.root.get("general.registration_timeout").integer();
    let access = host.rule(module.get("access"), "all");
    // The rule also applies to changing a password and deleting an account.
    let has_self_service = module.is_set() && access.allowed().includes_local();
    draft.set("modules.register.self_service", has_self_service);
    if !draft.enable("register", module.visit()) {
        return;
    }
    if access.allowed() == Audience::Selected {
        draft.note(
            access.key,
            "stricter: users can neither delete their accounts nor change their passwords",
        );
    }
    let [ipv4, ipv6] = [false, true].map(|is_ipv6| network_rule(module.get("ip_access"), is_ipv6));
    if convert_registration(&[ipv4, ipv6, access], draft) {
        let limit = host.section("auth").get("max_users_per_domain");
        if limit.integer().is_some_and(|count| count != i64::MAX) {
            draft.refuse_rule(limit, "let any number of users register");
        }
    }
    draft.registration_rate(1, timeout.unwrap_or(600));
    draft.set_some(
        "modules.register.welcome_message",
        module.get("welcome_message.body").text(),
    );
}

/// Returns the rule for one IP version, because even `::/0` matches no IPv4 address.
fn network_rule(key: &Node, is_ipv6: bool) -> Rule<'_> {
    let networks = key.items().iter().filter_map(|entry| {
        let address = entry.get("address").text().unwrap_or_default();
        let policy = entry.get("policy").text().unwrap_or("deny");
        (address.contains(':') == is_ipv6).then(|| (Audience::of_network(address), policy))
    });
    let clauses = networks.chain([(Audience::Everyone, "allow")]).collect();
    Rule { key, clauses }
}
