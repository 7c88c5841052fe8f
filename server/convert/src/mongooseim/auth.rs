//! `[auth]`.

use base64::prelude::{BASE64_STANDARD, Engine};

use super::{Host, integrations};
use crate::draft::{Draft, mechanisms};
use crate::note::Label;
use crate::tree::{ABSENT, Node};

/// Without `auth.methods`, MongooseIM tries the configured methods in this order.
const METHODS: [&str; 10] = [
    "anonymous",
    "dummy",
    "external",
    "http",
    "internal",
    "jwt",
    "ldap",
    "pki",
    "rdbms",
    "riak",
];

pub(super) fn method_names(auth: &Node) -> Vec<&str> {
    let configured = METHODS.into_iter().filter(|name| auth.child(name).is_set());
    auth.get("methods").texts_or(&Vec::from_iter(configured))
}

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    let auth = host.section("auth");
    let names = method_names(auth);
    let mut methods: Vec<_> = names
        .iter()
        .map(|name| (*name, auth.child(name).or(auth.get("methods"))))
        .collect();
    if let Some(index) = methods.iter().position(|(name, _)| *name == "pki") {
        let (_, pki) = methods.remove(index);
        if methods.is_empty() && !auth.get("sasl_mechanisms").texts().contains(&"external") {
            draft.refuse(
                pki,
                "no client could log in: add \"external\" to `auth.sasl_mechanisms`",
            );
        }
        draft.certificates_replace_passwords(pki);
    }
    if methods.is_empty() {
        methods.push(("internal", &ABSENT));
    }
    for (_, options) in &methods {
        options.visit();
    }
    let backend = draft.auth_backend(&methods, &["internal", "rdbms"], &["http", "ldap", "jwt"]);
    match backend {
        Some("http") => convert_http(host, auth.get("http"), draft),
        Some("ldap") => convert_ldap(host, auth.get("ldap"), draft),
        Some("jwt") => convert_jwt(host, auth.get("jwt"), draft),
        _ => {}
    }
    if backend != Some("anonymous") {
        convert_mechanisms(auth, backend == Some("internal"), draft);
    }
    draft.set_some(
        "auth.scram_iterations",
        auth.get("password.scram_iterations")
            .or(auth.get("scram_iterations"))
            .integer(),
    );
    // MongooseIM has no XEP-0474, and some of its clients fail on the additional attribute.
    draft.set("auth.downgrade_protection", false);
    draft.set(
        "auth.sasl2",
        host.module("mod_sasl2").visit() | host.module("mod_bind2").visit(),
    );
    convert_tokens(host.module("mod_fast_auth_token"), draft);
}

fn convert_tokens(module: &Node, draft: &mut Draft) {
    draft.set("auth.fast.enabled", module.visit());
    if !module.is_set() {
        return;
    }
    let seconds = |name| {
        let period = module.get("validity_period").child(name);
        let unit = match period
            .get("unit")
            .word(&["days", "hours", "minutes", "seconds"])?
        {
            "days" => 86_400,
            "hours" => 3600,
            "minutes" => 60,
            _ => 1,
        };
        Some(period.get("value").integer()?.saturating_mul(unit))
    };
    let days = seconds("access").map_or(3, |lifetime| lifetime / 86_400);
    let margin = seconds("rotate_before_expire").map_or(6, |margin| margin / 3600);
    draft.set("auth.fast.days", days);
    draft.set("auth.fast.rotate_hours", (days * 24 - margin).max(0));
}

fn convert_mechanisms(auth: &Node, has_scram: bool, draft: &mut Draft) {
    let is_plain = auth.get("password.format").text() == Some("plain");
    let hashes = auth.get("password.hash").texts();
    let is_stored = |hash: &str| {
        is_plain
            || hashes.is_empty()
            || hashes.contains(&format!("sha{hash}").trim_end_matches('1'))
    };
    let mut offered = mechanisms(|hash| has_scram && is_stored(hash));
    let listed = auth.get("sasl_mechanisms");
    if listed.texts() == ["external"] && auth.get("pki").is_set() {
        draft.certificates_replace_passwords(listed);
    } else if listed.is_set() {
        let available = std::mem::take(&mut offered);
        for node in listed.items() {
            let name = node
                .text()
                .unwrap_or_default()
                .to_uppercase()
                .replace("SHA", "SHA_")
                .replace('_', "-");
            if available.contains(&name) {
                offered.push(name);
            } else if name != "EXTERNAL" || auth.get("http").is_set() {
                draft.note(node, Label::Lost, "this mechanism is not offered");
            }
        }
        if offered.is_empty() {
            draft.refuse(
                listed,
                "Meerkat can offer none of these mechanisms: list \"plain\" or a SCRAM mechanism",
            );
        }
    }
    draft.set("auth.mechanisms", offered);
}

fn convert_http(host: &Host<'_>, http: &Node, draft: &mut Draft) {
    let pool = host.pool("http", "auth");
    let Some(url) = integrations::pool_url(pool) else {
        return draft.refuse(
            http.or(host.section("auth")),
            "HTTP authentication needs `outgoing_pools.http.auth.connection.host`",
        );
    };
    draft.set("auth.http.url", url);
    draft.set("auth.http.method", "get");
    let credentials = http.get("basic_auth").text();
    draft.set_some(
        "auth.http.authorization",
        credentials.map(|text| format!("Basic {}", BASE64_STANDARD.encode(text))),
    );
    host.convert_ca(pool.get("tls"), "auth.http.ca", draft);
    draft.note_setting(
        "auth.http",
        Label::LessPrivate,
        "only PLAIN is offered, and `check_password` gets the plain password",
    );
}

fn convert_ldap(host: &Host<'_>, ldap: &Node, draft: &mut Draft) {
    let pool = host.pool("ldap", ldap.get("pool_tag").text().unwrap_or("default"));
    let has_tls = pool.get("tls").visit() | (pool.get("encrypt").text() == Some("tls"));
    draft.ldap_servers(
        &pool.get("servers").texts_or(&["localhost"]),
        pool.get("port"),
        has_tls,
    );
    draft.ldap_search(
        ldap.get("base"),
        pool.get("root_dn").or(pool.get("rootdn")),
        pool.get("password"),
        false,
    );
    host.convert_ca(pool.get("tls"), "auth.ldap.ca", draft);
    let uid = ldap.get("uids").items().first().unwrap_or(&ABSENT);
    draft.ldap_user(
        uid.get("attr").text().unwrap_or("uid"),
        uid.get("format").text().unwrap_or("%u"),
        ldap.get("filter"),
    );
}

fn convert_jwt(host: &Host<'_>, jwt: &Node, draft: &mut Draft) {
    // A public key must never become an HMAC secret: anyone could sign with it.
    if !jwt
        .get("algorithm")
        .text()
        .is_some_and(|name| name.starts_with("HS"))
    {
        return draft.refuse(
            jwt,
            "Meerkat reads public keys only from `auth.jwt.jwks_url`: select the internal method, \
                                  and set up JWT in the result",
        );
    }
    draft.set_some("auth.jwt.claim", jwt.get("username_key").text());
    let source = jwt.get("secret");
    let secret = source
        .get("value")
        .text()
        .or_else(|| host.environment.get(source.get("env").text()?))
        .map(str::to_owned)
        .or_else(|| crate::read_text(&host.path(source.get("file"))?).ok());
    match secret {
        Some(secret) => draft.set("auth.jwt.secret", secret),
        None => draft.refuse(
            source.or(jwt),
            "the variable or the file with the secret cannot be read",
        ),
    }
}
