//! Authentication and registration.

use super::Host;
use crate::access::{Audience, Rule, convert_registration};
use crate::draft::{Draft, mechanisms};

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    let node = host.option("authentication");
    let method = node.text().unwrap_or("internal_hashed");
    match draft.auth_backend(
        &[(method, node)],
        &["internal_hashed", "internal_plain"],
        &["ldap"],
    ) {
        Some("ldap") => convert_ldap(host, draft),
        Some("anonymous") => return,
        _ => {}
    }
    let stored = host.option("password_hash").text().unwrap_or("SHA-1");
    let mut offered = mechanisms(|hash| match method {
        "internal_hashed" => stored.strip_prefix("SHA-") == Some(hash),
        "internal_plain" => hash != "512",
        _ => false,
    });
    let disabled = host.option("disable_sasl_mechanisms").texts();
    offered.retain(|name| !disabled.contains(&name.as_str()));
    draft.set("auth.mechanisms", offered);
    draft.set_some(
        "auth.scram_iterations",
        host.option("default_iteration_count").integer(),
    );
    draft.set("auth.downgrade_protection", host.has("sasl_ssdp"));
    draft.set(
        "auth.sasl2",
        host.has_any(&["sasl2", "sasl2_bind2", "sasl2_sm", "sasl2_fast"]),
    );
    draft.set("auth.fast.enabled", host.has("sasl2_fast"));
    convert_register(host, draft);
}

fn convert_ldap(host: &Host<'_>, draft: &mut Draft) {
    let option = |name: &str| host.option(&format!("ldap_{name}"));
    for server in option("server")
        .text()
        .unwrap_or("localhost")
        .split_whitespace()
    {
        let scheme = if server.contains("://") {
            ""
        } else {
            "ldap://"
        };
        draft.push("auth.ldap.url", format!("{scheme}{server}"));
    }
    draft.ldap_search(
        option("base"),
        option("rootdn"),
        option("password"),
        option("tls").flag(),
    );
    if option("scope")
        .text()
        .is_some_and(|scope| scope != "subtree")
    {
        draft.refuse_rule(option("scope"), "search the whole subtree");
    }
    let filter = option("filter").text().unwrap_or("(uid=$user)");
    let filter = filter
        .replace("%s", "{user}")
        .replace("$user", "{user}")
        .replace("$host", "{domain}");
    let mut conditions = filter
        .split(['(', ')'])
        .filter(|condition| condition.contains("{user}"));
    let (Some((attribute, value)), None) = (
        conditions.next().and_then(|text| text.split_once('=')),
        conditions.next(),
    ) else {
        return draft.refuse(
            option("filter"),
            "Meerkat identifies a user by one attribute: use $user exactly once",
        );
    };
    draft.set("auth.ldap.attribute", attribute);
    draft.set("auth.ldap.attribute_value", value);
    draft.set("auth.ldap.filter", filter.replace(value, "*"));
}

fn convert_register(host: &Host<'_>, draft: &mut Draft) {
    let has_invites = host.has("invites_register");
    if draft.enable(
        "invites",
        host.has_any(&["invites", "invites_adhoc"]) || has_invites,
    ) {
        // Users invite others to register only through the command that invites a contact.
        let command = host.option("allow_contact_invites");
        let has_command = command.boolean().unwrap_or(true);
        if !has_command {
            draft.note(
                command,
                "changed: users can create invitations that only add a contact",
            );
        }
        let can_invite = has_invites && has_command && host.has("invites_adhoc");
        let who = if host.option("allow_user_invites").flag() && can_invite {
            "everybody"
        } else {
            "admins"
        };
        draft.set("modules.invites.who", who);
        draft.set("modules.invites.days", host.retention_days("invite_expiry"));
    }
    draft.set(
        "modules.register.self_service",
        host.has_any(&["register", "user_account_management"]),
    );
    let is_invite_only = host
        .option("registration_invite_only")
        .boolean()
        .unwrap_or(true)
        && has_invites;
    let is_allowed = (host.option("allow_registration").flag() && host.has("register"))
        | host.has("register_ibr");
    let is_redirected = host.has("register_redirect");
    let networks = registration_networks(host);
    if has_invites && networks.allowed() != Audience::Everyone {
        draft.refuse_rule(networks.key, "let invited users register from any address");
    }
    if draft.enable("register", is_allowed && !is_invite_only && !is_redirected) {
        convert_registration(&[networks], draft);
    }
    if host.has("block_registrations") {
        convert_reserved_names(host, is_allowed || has_invites, draft);
    }
    let period = host
        .option("registration_throttle_period")
        .or(host.option("min_seconds_between_registrations"));
    if let Some(seconds) = period.seconds() {
        draft.registration_rate(
            host.option("registration_throttle_max")
                .integer()
                .unwrap_or(1),
            seconds,
        );
    }
    if host.has("welcome") {
        let text = host.option("welcome_message").text();
        match text.filter(|text| !text.contains('$')) {
            Some(text) => draft.set("modules.register.welcome_message", text),
            None => draft.note_setting(
                "modules.register.welcome_message",
                "lost: variables are not supported",
            ),
        }
    }
}

/// Reserved names restrict nothing while no user can register.
fn convert_reserved_names(host: &Host<'_>, can_register: bool, draft: &mut Draft) {
    for name in ["users", "matching", "require"] {
        draft.ignore(host.option(&format!("block_registrations_{name}")));
    }
    if can_register {
        draft.refuse_rule(
            host.module_entry("block_registrations"),
            "let users register any name",
        );
    }
}

fn registration_networks<'a>(host: &Host<'a>) -> Rule<'a> {
    let option = |name, former| host.option(name).or(host.option(former));
    let only = option("allowlist_registration_only", "whitelist_registration_only");
    let denied = option("registration_blocklist", "registration_blacklist");
    let listed =
        option("registration_allowlist", "registration_whitelist").texts_or(&["127.0.0.1"]);
    let (key, allowed) = if only.flag() {
        (only, listed)
    } else {
        (denied, vec!["::/0"])
    };
    let clauses = [(denied.texts(), "deny"), (allowed, "allow")]
        .into_iter()
        .flat_map(|(networks, value)| {
            networks
                .into_iter()
                .map(move |network| (Audience::of_network(network), value))
        });
    Rule {
        key,
        clauses: clauses.collect(),
    }
}
