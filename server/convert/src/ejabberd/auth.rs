//! The options for authentication.

use super::{Host, pairs};
use crate::draft::{Draft, mechanisms};
use crate::note::Label;
use crate::tree::ABSENT;

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    let entries = host.entries("auth_method").into_iter();
    let mut methods: Vec<_> = entries
        .filter_map(|node| Some((node.text()?, node)))
        .collect();
    if methods.is_empty() {
        methods.push(("internal", &ABSENT));
    }
    let backend = draft.auth_backend(&methods, &["internal", "mnesia", "sql", "odbc"], &["ldap"]);
    if backend == Some("ldap") {
        convert_ldap(host, draft);
    }
    if backend != Some("anonymous") {
        let types = password_types(host);
        let is_stored = |hash: &str| {
            types.contains(&"plain") || types.contains(&format!("scram_sha{hash}").as_str())
        };
        let mut offered = mechanisms(|hash| backend == Some("internal") && is_stored(hash));
        offered.retain(|name| !host.disables_mechanism(name));
        if offered.is_empty() {
            draft.refuse(
                host.option("disable_sasl_mechanisms"),
                "Meerkat needs a mechanism for passwords: allow one, and to accept only \
                 certificates, set `client_certificates = \"required\"` in the result",
            );
        }
        draft.set("auth.mechanisms", offered);
    }
    draft.set(
        "auth.downgrade_protection",
        !host
            .option("disable_sasl_scram_downgrade_protection")
            .flag(),
    );
    let tokens = host.module("mod_auth_fast");
    draft.set("auth.fast.enabled", tokens.visit());
    for (theirs, ours, unit) in [
        ("token_lifetime", "days", 86_400),
        ("token_refresh_age", "rotate_hours", 3600),
    ] {
        draft.set_some(
            &format!("auth.fast.{ours}"),
            tokens.get(theirs).seconds().map(|seconds| seconds / unit),
        );
    }
}

/// Returns the forms in which all accounts have their passwords.
fn password_types<'a>(host: &Host<'a>) -> Vec<&'a str> {
    let only = match (
        host.option("auth_password_format").text(),
        host.option("auth_scram_hash").text(),
    ) {
        (Some("scram"), Some("sha512")) => "scram_sha512",
        (Some("scram"), Some("sha256")) => "scram_sha256",
        (Some("scram"), _) => "scram_sha1",
        _ => "plain",
    };
    let hidden = host.option("auth_password_types_hidden_in_sasl1").texts();
    let mut types = host.option("auth_stored_password_types").texts();
    types.retain(|name| !hidden.contains(name));
    if types.is_empty() { vec![only] } else { types }
}

fn convert_ldap(host: &Host<'_>, draft: &mut Draft) {
    let option = |name: &str| host.option(&format!("ldap_{name}"));
    let encryption = option("encrypt").word(&["none", "tls", "starttls"]);
    let verifies = matches!(option("tls_verify").text(), Some("hard" | "true"));
    if matches!(encryption, Some("tls" | "starttls")) && !verifies {
        draft.note_setting(
            "auth.ldap.ca",
            Label::ActionNeeded,
            "logins fail unless the LDAP server's certificate is trusted and matches its name",
        );
    }
    let servers = [
        option("servers").texts_or(&["localhost"]),
        option("backups").texts(),
    ]
    .concat();
    draft.ldap_servers(&servers, option("port"), encryption == Some("tls"));
    draft.ldap_search(
        option("base"),
        option("rootdn"),
        option("password"),
        encryption == Some("starttls"),
    );
    draft.set_some("auth.ldap.ca", option("tls_cacertfile").text());
    let (attribute, pattern) = match pairs(option("uids")).first() {
        Some(uid) if matches!(uid.name.as_str(), "" | "ldap_uids") => (uid.text(), None),
        Some(uid) => (Some(uid.name.as_str()), uid.text()),
        None => (None, None),
    };
    draft.ldap_user(
        attribute.unwrap_or("uid"),
        pattern.unwrap_or("%u"),
        option("filter"),
    );
}
