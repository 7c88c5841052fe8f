//! `[[listen.http]]`: the handlers for BOSH, WebSocket, the admin APIs and metrics.

use std::collections::HashMap;

use super::Host;
use super::listeners::{address, convert_tls, ip, max_connections, requires_certificate};
use crate::access::is_loopback;
use crate::draft::{Draft, Entry};
use crate::note::Label;
use crate::tree::Node;

const DEFAULT_METRICS_PORT: i64 = 9100;
const REQUIRE_TLS: &str = "modules.websocket.require_tls";

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    let listeners = host.root.get("listen").child("http").items();
    draft.enable("bosh", false);
    draft.enable("websocket", false);
    draft.set(REQUIRE_TLS, true);
    for listener in listeners {
        convert_listener(host, listener, draft);
    }
    convert_admin_users(listeners, draft);
}

/// In Meerkat, a port serves either clients, or the admin API, or metrics.
fn convert_listener(host: &Host<'_>, listener: &Node, draft: &mut Draft) {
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
    let is_user_api = |api: &&Node| api.get("schema_endpoint").text() == Some("user");
    let serves_users = !bosh.is_empty() || !websocket.is_empty() || apis.iter().any(is_user_api);
    if serves_users && !listener.get("tls").is_set() && is_exposed(listener) {
        draft.set(REQUIRE_TLS, false);
    }
    let displaced = if !bosh.is_empty() || !websocket.is_empty() {
        for (module, handlers) in [("bosh", bosh), ("websocket", websocket)] {
            for handler in handlers {
                check_host(listener, handler, draft);
                draft.http_path(
                    module,
                    handler.get("path").text().unwrap_or_default(),
                    handler,
                );
            }
        }
        draft.push("listen.http", entry);
        [apis, metrics].concat()
    } else if !apis.is_empty() {
        convert_apis(listener, &apis, entry, draft);
        metrics
    } else if let Some(handler) = metrics.first().filter(|_| !listener.get("tls").is_set()) {
        check_host(listener, handler, draft);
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
            Label::Lost,
            "the handlers of this listener are not supported",
        );
    };
    let tls = listener.get("tls");
    convert_tls(host, tls, draft);
    if requires_certificate(tls) {
        draft.refuse(
            tls.get("verify_mode").or(tls),
            "Meerkat has no client certificates for HTTP: let a reverse proxy check them, and set `verify_mode` to \"none\"",
        );
    }
    for handler in displaced {
        draft.note(
            handler,
            Label::ActionNeeded,
            "this handler needs a listener of its own",
        );
    }
}

/// A handler's `host` hides it from requests for other names, unless it is "_".
fn check_host(listener: &Node, handler: &Node, draft: &mut Draft) {
    let host = handler.get("host");
    if is_exposed(listener) && host.scalar() != Some("_") {
        let message = "this handler answers requests for any host name";
        draft.note(host, Label::MoreOpen, message);
    } else {
        draft.ignore(host);
    }
}

fn check_path(handler: &Node, fixed: &str, draft: &mut Draft) {
    if handler.get("path").text() != Some(fixed) {
        draft.note(
            handler.get("path"),
            Label::Changed,
            &format!("the path is {fixed}"),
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
            check_host(listener, handler, draft);
            check_path(handler, path, draft);
        } else {
            draft.note(
                handler,
                Label::ActionNeeded,
                "a GraphQL API needs a listener of its own, and the Cargo feature `graphql`",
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
            Label::ActionNeeded,
            "callers need credentials, or an entry in `without_password_from`",
        );
    }
    if serves.contains(&"console") {
        let message = "the listener of the GraphQL admin API also serves Meerkat's own API and web \
                       console, to the same callers";
        draft.note_setting("listen.admin", Label::Changed, message);
    }
    if !serves.is_empty() {
        draft.push("listen.admin", entry.with("serves", serves));
    }
}

fn is_exposed(listener: &Node) -> bool {
    !is_loopback(ip(listener))
}

/// Meerkat's admin users are valid on all listeners, so the sample password of a loopback listener
/// must not reach an exposed one.
fn convert_admin_users(listeners: &[Node], draft: &mut Draft) {
    let exposed = listeners.iter().filter(|listener| is_exposed(listener));
    let mut exposed_apis = Vec::from_iter(exposed.flat_map(api_handlers));
    exposed_apis.retain(|handler| is_global_admin(handler));
    let has_exposed_api = !exposed_apis.is_empty();
    let mut passwords = HashMap::new();
    // MongooseIM ignores the credentials of the other endpoints.
    let apis = listeners.iter().flat_map(api_handlers);
    for handler in apis.filter(|handler| is_global_admin(handler)) {
        let node = handler.get("password");
        let (Some(name), Some(password)) = (handler.get("username").text(), node.text()) else {
            continue;
        };
        if has_exposed_api && meerkat_config::is_well_known(password) {
            draft.note(
                node,
                Label::ActionNeeded,
                "a well-known password is not accepted for an exposed admin API; change it",
            );
        } else if *passwords.entry(name).or_insert(password) != password {
            draft.note(
                node,
                Label::ActionNeeded,
                "an admin user has one password on all listeners; give this one another `username`",
            );
        } else {
            let is_new = |api: &&Node| api.get("username").scalar() != Some(name);
            if exposed_apis.iter().any(is_new) {
                draft.note(
                    handler.get("username"),
                    Label::MoreOpen,
                    "this user is also valid on the other admin listeners, of which one is exposed",
                );
            }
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
