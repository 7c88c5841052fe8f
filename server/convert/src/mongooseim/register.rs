//! `mod_register`.

use super::Host;
use crate::access::{Audience, Rule};
use crate::draft::Draft;
use crate::note::Label;
use crate::tree::Node;

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    let module = host.module("mod_register");
    let timeout = host.root.get("general.registration_timeout").integer();
    let mut access = host.rule(module.get("access"), "all");
    // The rule also applies to changing a password and deleting an account.
    let has_self_service = module.is_set() && access.denied_users().is_some();
    draft.set("modules.register.self_service", has_self_service);
    if !draft.enable("register", module.visit()) {
        return;
    }
    if access.allowed() == Audience::Selected && has_self_service {
        draft.note(
            access.key,
            Label::MoreOpen,
            "existing accounts with these names can change their passwords and delete themselves",
        );
    } else if access.allowed() == Audience::Selected {
        draft.note(
            access.key,
            Label::Stricter,
            "users can neither delete their accounts nor change their passwords",
        );
    }
    let is_limited = network_rule(module.get("ip_access")).convert_registration_networks(draft);
    // Patterns have no domain, so the permission for another domain's account must not become one.
    let own_suffix = format!("@{}", host.name);
    access.clauses.retain(|clause| match clause {
        (Audience::User(jid), "allow") => !jid.contains('@') || jid.ends_with(&own_suffix),
        _ => true,
    });
    access.convert_registration_names(draft);
    let limit = host.section("auth").get("max_users_per_domain");
    if limit.integer().is_some_and(|count| count != i64::MAX) {
        if draft.is_enabled("register") && !is_limited {
            draft.refuse_rule(
                limit,
                "limit on the accounts of a domain",
                "let any number of users register",
            );
        }
        draft.note(
            limit,
            Label::MoreOpen,
            "a domain can have any number of accounts",
        );
    }
    draft.registration_options(module, timeout.unwrap_or(600), host.name);
}

fn network_rule(key: &Node) -> Rule<'_> {
    let networks = key.items().iter().map(|entry| {
        let address = entry.get("address").text().unwrap_or_default();
        (
            Audience::of_network(address),
            entry.get("policy").text().unwrap_or("deny"),
        )
    });
    let clauses = networks.chain([(Audience::Everyone, "allow")]).collect();
    Rule { key, clauses }
}
