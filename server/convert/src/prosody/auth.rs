//! Authentication.

use std::path::Path;

use super::Host;
use crate::draft::{Draft, mechanisms};
use crate::note::Label;

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    let node = host.option("authentication");
    let method = host.authentication();
    match draft.auth_backend(
        &[(method, node)],
        &["internal_hashed", "internal_plain", "ccert"],
        &["ldap"],
    ) {
        Some("ldap") => convert_ldap(host, draft),
        Some("anonymous") => return,
        _ if method == "ccert" => draft.certificates_replace_passwords(node),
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
    if host.has("sasl2_fast") {
        let lifetime = host.option("sasl2_fast_token_ttl").period();
        draft.set(
            "auth.fast.days",
            lifetime.map_or(21, |seconds| seconds / 86_400),
        );
    }
    if host.has("limit_auth") {
        let option = |name, default| host.option(name).integer().unwrap_or(default);
        draft.set(
            "auth.failed_logins_per_address",
            option("limit_auth_max", 5),
        );
        draft.set(
            "auth.failed_logins_per_address_seconds",
            option("limit_auth_period", 30),
        );
    }
    super::register::convert(host, draft);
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
        draft.refuse_rule(
            option("scope"),
            "other LDAP scope",
            "search the whole subtree",
        );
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

/// Converts `auth_ccert`, and returns the `client_certificates` of the client listeners.
pub(super) fn convert_client_certificates(
    all: &[Host<'_>],
    directory: &Path,
    draft: &mut Draft,
) -> Option<&'static str> {
    let hosts = all.iter().filter(|host| !host.is_component());
    let (with, without): (Vec<&Host<'_>>, Vec<_>) =
        hosts.partition(|host| host.uses_certificates());
    for host in &with {
        let ca = host
            .option("c2s_ssl")
            .get("cafile")
            .or(host.option("ssl").get("cafile"));
        match ca.text() {
            Some(file) => draft.client_certificate_file("ca", &directory.join(file), ca),
            None => draft.refuse(
                host.option("authentication"),
                "Meerkat does not trust the system's CAs for clients: set `cafile` in `c2s_ssl`",
            ),
        }
        draft.ignore(host.option("c2s_ssl").get("capath"));
        let is_email = host.option("certificate_match").text() == Some("email");
        draft.push(
            "auth.certificates.identity",
            if is_email { "email" } else { "xmpp_addr" },
        );
    }
    if with.is_empty() || without.is_empty() {
        return (!with.is_empty()).then_some("required");
    }
    let others = Vec::from_iter(without.iter().map(|host| host.name())).join(", ");
    draft.note_setting(
        "auth.certificates",
        Label::MoreOpen,
        &format!("this CA's certificates also log in on {others}"),
    );
    Some("optional")
}
