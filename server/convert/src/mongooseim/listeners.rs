//! `[listen]`, with the certificates and the HTTP handlers.

use std::collections::HashMap;

use super::Host;
use crate::access::Audience;
use crate::draft::{Draft, Entry};
use crate::tree::Node;

const DEFAULT_METRICS_PORT: i64 = 9100;

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    let listeners = |kind| host.root.get("listen").child(kind).items();
    for listener in listeners("c2s") {
        convert_c2s(host, listener, draft);
    }
    for listener in listeners("s2s") {
        let tls = listener.get("tls");
        let mode = if tls.get("mode").text() == Some("tls") {
            "direct"
        } else {
            "starttls"
        };
        convert_certificate(host, tls, draft);
        // It selects the federation policy.
        tls.get("verify_mode").consume();
        draft.push("listen.s2s", address(listener).with("tls", mode));
        draft.raise(
            "s2s.stanza_bytes",
            listener.get("max_stanza_size").integer(),
        );
        draft.raise("s2s.bytes_per_second", rate(host, listener));
    }
    for listener in listeners("component").iter().chain(listeners("service")) {
        draft.push(
            "listen.component",
            address(listener).with_some("bytes_per_second", rate(host, listener)),
        );
        host.rule(listener.get("access"), "all")
            .require_everyone("reach the components", draft);
        draft.note(
            listener.get("password"),
            "stricter: each component needs a [[component]] with its name and secret",
        );
    }
    draft.enable("bosh", false);
    draft.enable("websocket", false);
    for listener in listeners("http") {
        convert_http(host, listener, draft);
    }
    convert_admin_users(listeners("http"), draft);
}

fn ip(listener: &Node) -> &str {
    let all = if listener.get("ip_version").integer() == Some(6) {
        "::"
    } else {
        "0.0.0.0"
    };
    listener.get("ip_address").text().unwrap_or(all)
}

fn address(listener: &Node) -> Entry {
    Entry::default()
        .with("ip", ip(listener))
        .with_some("port", listener.get("port").integer())
}

/// Older versions name an access rule that selects the shaper.
fn rate(host: &Host<'_>, listener: &Node) -> Option<i64> {
    let name = listener
        .get("shaper")
        .or(listener.get("shaper_rule"))
        .text()?;
    let clauses = host.implicit_rule(name).clauses;
    let selected = clauses
        .iter()
        .find(|(audience, _)| audience.includes_local());
    let shapers = host.root.get("shaper");
    shapers
        .child(selected.map_or(name, |(_, name)| name))
        .get("max_rate")
        .integer()
}

fn convert_c2s(host: &Host<'_>, listener: &Node, draft: &mut Draft) {
    let tls = listener.get("tls");
    let mode = match tls.get("mode").text() {
        _ if !tls.visit() => "none",
        Some("tls") => "direct",
        Some("starttls") | None => "starttls-optional",
        Some(_) => "starttls",
    };
    draft.unencrypted_logins(mode);
    convert_tls(host, tls, draft);
    draft.proxy_protocol(listener.get("proxy_protocol"));
    draft.raise(
        "limits.stanza_bytes",
        listener.get("max_stanza_size").integer(),
    );
    let entry = address(listener)
        .with("tls", mode)
        .with_some("bytes_per_second", rate(host, listener))
        .with_some("backlog", listener.get("backlog").integer())
        .with_some("max_connections", max_connections(listener));
    draft.push("listen.c2s", entry);
}

fn max_connections(options: &Node) -> Option<i64> {
    options
        .get("max_connections")
        .integer()
        .filter(|count| *count != i64::MAX)
}

/// The default mode is "peer" since version 5.1. A file does not show its version, so a CA is taken
/// as the sign that certificates are expected.
pub(super) fn verifies_peers(tls: &Node) -> bool {
    let mode = tls.get("verify_mode").text();
    mode.map_or(tls.get("cacertfile").is_set(), |mode| mode != "none")
        || tls.get("verify_peer").flag()
}

fn convert_tls(host: &Host<'_>, tls: &Node, draft: &mut Draft) {
    convert_certificate(host, tls, draft);
    let mode = tls.get("verify_mode");
    if tls.is_set() && !mode.is_set() {
        draft.note_setting("listen", "changed: client certificates are not verified, although `verify_mode` defaults to \"peer\"");
    }
    if tls.get("disconnect_on_failure").boolean().unwrap_or(true) && verifies_peers(tls) {
        draft.refuse(
            mode.or(tls),
            "Meerkat cannot require client certificates: set `verify_mode` to \"none\", \
                                    and verify them in a proxy if you need to",
        );
    }
    if tls.get("versions").texts() == ["tlsv1.3"] {
        draft.set("tls.min_version", "1.3");
    }
}

pub(super) fn convert_certificate(host: &Host<'_>, tls: &Node, draft: &mut Draft) {
    let certificate = tls.get("certfile");
    match (
        host.path(certificate),
        host.path(tls.get("keyfile").or(certificate)),
    ) {
        (Some(certificate), Some(key)) => draft.certificate(&certificate, &key),
        _ => {
            if let Some(path) = certificate.text() {
                let message = format!(
                    "lost: {path} or its key does not exist; the default is a self-signed certificate"
                );
                draft.note_setting("tls.certificates", &message);
            }
        }
    }
    if tls
        .get("password")
        .text()
        .is_some_and(|password| !password.is_empty())
    {
        draft.note(
            tls.get("password"),
            "action needed: remove the passphrase from the key with `openssl pkey`",
        );
    }
}

/// Returns the handlers of a listener that belong to one of `modules`.
fn handlers<'a>(listener: &'a Node, modules: &[&str]) -> Vec<&'a Node> {
    let all = listener.get("handlers").items().iter();
    all.filter(|list| modules.contains(&list.name.as_str()))
        .flat_map(Node::items)
        .collect()
}

fn api_handlers(listener: &Node) -> Vec<&Node> {
    handlers(
        listener,
        &["mongoose_graphql_handler", "mongoose_admin_api"],
    )
}

/// In Meerkat, a port serves either clients, or the admin API, or metrics.
fn convert_http(host: &Host<'_>, listener: &Node, draft: &mut Draft) {
    let bosh = handlers(listener, &["mod_bosh", "mongoose_bosh_handler"]);
    let websocket = handlers(listener, &["mod_websockets", "mongoose_websocket_handler"]);
    let apis = api_handlers(listener);
    let metrics = handlers(listener, &["mongoose_prometheus_handler"]);
    let entry = address(listener)
        .with(
            "tls",
            if listener.get("tls").is_set() {
                "direct"
            } else {
                "none"
            },
        )
        .with_some(
            "max_connections",
            max_connections(listener.get("transport")),
        );
    let displaced = if !bosh.is_empty() || !websocket.is_empty() {
        for (module, handlers) in [("bosh", bosh), ("websocket", websocket)] {
            for handler in handlers {
                draft.ignore(handler.get("host"));
                draft.http_path(
                    module,
                    handler.get("path").text().unwrap_or_default(),
                    handler,
                );
            }
        }
        if !listener.get("tls").is_set() {
            draft.unencrypted_web_logins();
        }
        draft.push("listen.http", entry);
        [apis, metrics].concat()
    } else if !apis.is_empty() {
        convert_apis(listener, &apis, entry, draft);
        metrics
    } else if let Some(handler) = metrics.first().filter(|_| !listener.get("tls").is_set()) {
        check_path(handler, "/metrics", draft);
        // The default port stays open, because health checks use it.
        if draft.list("listen.metrics").is_empty()
            && listener.get("port").integer() != Some(DEFAULT_METRICS_PORT)
        {
            draft.push("listen.metrics", Entry::default().with("ip", ip(listener)));
        }
        return draft.push("listen.metrics", address(listener));
    } else {
        return draft.note(
            listener,
            "lost: the handlers of this listener are not supported",
        );
    };
    convert_tls(host, listener.get("tls"), draft);
    for handler in displaced {
        draft.note(handler, "lost: this handler needs a listener of its own");
    }
}

fn check_path(handler: &Node, fixed: &str, draft: &mut Draft) {
    draft.ignore(handler.get("host"));
    if handler.get("path").text() != Some(fixed) {
        draft.note(
            handler.get("path"),
            &format!("changed: the path is {fixed}"),
        );
    }
}

fn is_global_admin(handler: &Node) -> bool {
    matches!(handler.get("schema_endpoint").text(), None | Some("admin"))
}

fn convert_apis(listener: &Node, apis: &[&Node], mut entry: Entry, draft: &mut Draft) {
    let mut serves = Vec::new();
    for handler in apis {
        let (services, path): (&[&str], _) = match handler.get("schema_endpoint").text() {
            None => (&["mongooseim-rest"], "/api"),
            Some("admin") if apis.len() == 1 => (&["api", "console", "graphql"], "/api/graphql"),
            Some("admin") => (&["graphql"], "/api/graphql"),
            Some("domain_admin") => (&["graphql-domain"], "/api/graphql"),
            Some(_) => (&["graphql-user"], "/api/graphql"),
        };
        let extended = [serves.as_slice(), services].concat();
        if Draft::is_supported(&format!("[[listen.admin]]\nserves = {extended:?}")) {
            serves = extended;
            check_path(handler, path, draft);
        } else {
            draft.note(
                handler,
                "lost: a GraphQL API needs a listener of its own, and the Cargo feature `graphql`",
            );
        }
    }
    let is_open = |handler: &&Node| is_global_admin(handler) && !handler.get("password").is_set();
    let are_all_open = apis.iter().all(is_open);
    if are_all_open {
        entry = entry.with("without_password_from", vec!["127.0.0.0/8", "::1"]);
    }
    if apis.iter().any(is_open) && (is_exposed(listener) || !are_all_open) {
        draft.note(
            listener.get("port"),
            "stricter: callers need credentials, or an entry in `without_password_from`",
        );
    }
    if !serves.is_empty() {
        draft.push("listen.admin", entry.with("serves", serves));
    }
}

fn is_exposed(listener: &Node) -> bool {
    Audience::of_network(ip(listener)) != Audience::Loopback
}

/// Meerkat's admin users are valid on all listeners, so the sample password of a loopback listener
/// must not reach an exposed one.
fn convert_admin_users(listeners: &[Node], draft: &mut Draft) {
    let has_exposed_api = listeners.iter().any(|listener| {
        is_exposed(listener) && api_handlers(listener).into_iter().any(is_global_admin)
    });
    let mut passwords = HashMap::new();
    // MongooseIM ignores the credentials of the other endpoints.
    let apis = listeners.iter().flat_map(api_handlers);
    for handler in apis.filter(|handler| is_global_admin(handler)) {
        let node = handler.get("password");
        let (Some(name), Some(password)) = (handler.get("username").text(), node.text()) else {
            continue;
        };
        if has_exposed_api && meerkat_config::is_well_known(password) {
            draft.note(node, "stricter: a well-known password is not accepted for an exposed admin API; change it");
        } else if *passwords.entry(name).or_insert(password) != password {
            draft.note(node, "action needed: an admin user has one password on all listeners; give this one another `username`");
        } else {
            draft.push(
                "admin.users",
                Entry::default()
                    .with("name", name)
                    .with("password", password)
                    .with("role", "admin"),
            );
        }
    }
}
