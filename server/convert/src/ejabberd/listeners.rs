//! `listen`, with the components and the HTTP handlers.

use super::{Host, pairs};
use crate::access::is_loopback;
use crate::draft::{Draft, Entry, MIN_BURST_BYTES};
use crate::note::Label;
use crate::tree::Node;

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    draft.enable("bosh", false);
    draft.enable("websocket", false);
    // Meerkat serves both on every HTTP listener, also on one that was only for ACME or uploads.
    draft.set("modules.websocket.require_tls", true);
    let (mut components, mut web) = (Vec::new(), Vec::new());
    for listener in host.root.get("listen").items() {
        draft.proxy_protocol(listener.get("use_proxy_protocol"));
        let is_unix = listener
            .get("port")
            .scalar()
            .is_some_and(|port| port.starts_with("unix:"));
        match listener.get("module").text().unwrap_or_default() {
            _ if is_unix => draft.note(listener, Label::Lost, "Unix sockets are not supported"),
            "ejabberd_c2s" => convert_c2s(host, listener, draft),
            "ejabberd_s2s_in" => convert_s2s(host, listener, draft),
            "ejabberd_service" => components.push(listener),
            "ejabberd_http" => web.extend(
                convert_http(host, listener, draft).map(|has_sessions| (listener, has_sessions)),
            ),
            "ejabberd_stun" => {}
            module => draft.note(listener, Label::Lost, &format!("{module} is not supported")),
        }
    }
    for (module, key) in [
        ("ejabberd_c2s", "limits.stanza_bytes"),
        ("ejabberd_s2s_in", "s2s.stanza_bytes"),
    ] {
        draft.shared_stanza_limit(key, host.listeners(module));
    }
    check_exposure(&web, draft);
    check_bosh_module(host, draft);
    check_protocols(host, draft);
    // Their access rules depend on whether there is an s2s listener.
    for listener in components {
        convert_components(host, listener, draft);
    }
    for origin in host
        .option("websocket_origin")
        .texts()
        .into_iter()
        .filter(|origin| *origin != "ignore")
    {
        draft.push("modules.websocket.origins", origin);
    }
    draft.set_some(
        "modules.websocket.ping_seconds",
        host.option("websocket_ping_interval")
            .seconds()
            .filter(|seconds| *seconds > 0),
    );
}

/// The handler alone serves no sessions: a domain also needs the module.
fn check_bosh_module(host: &Host<'_>, draft: &mut Draft) {
    let has_module = |host: Host<'_>| {
        host.module("mod_bosh")
            .or(host.module("mod_http_bind"))
            .is_set()
    };
    if draft.is_enabled("bosh") && !host.all_domains().all(has_module) {
        let message = "BOSH serves all domains, although not all of them loaded mod_bosh";
        draft.note_setting("modules.bosh.enabled", Label::MoreOpen, message);
    }
}

/// Meerkat has one minimum version of TLS, which the client listeners decide.
fn check_protocols(host: &Host<'_>, draft: &mut Draft) {
    let listeners = host.root.get("listen").items().iter();
    let own = listeners.map(|listener| listener.get("protocol_options"));
    for protocols in own.chain([host.option("s2s_protocol_options")]) {
        if requires_tls_1_3(protocols) && draft.get("tls.min_version").is_none() {
            draft.note(
                protocols,
                Label::MoreOpen,
                "TLS 1.2 is accepted; `tls.min_version` would also apply to clients",
            );
        }
    }
}

fn requires_tls_1_3(options: &Node) -> bool {
    options
        .texts()
        .iter()
        .any(|option| option.contains("no_tlsv1_2"))
}

fn address(listener: &Node) -> Entry {
    Entry::default()
        .with("ip", listener.get("ip").text().unwrap_or("0.0.0.0"))
        .with_some("port", listener.get("port").integer())
}

/// Returns the rate and the burst size of a listener's shaper.
pub(super) fn shaper(
    host: &Host<'_>,
    listener: &Node,
    draft: &mut Draft,
) -> (Option<i64>, Option<i64>) {
    let rate = |name: &str| {
        let shaper = host.entry("shaper", name);
        shaper.get("rate").or(shaper).integer().unwrap_or(i64::MAX)
    };
    let rule = host.shaper_rule(
        listener.get("shaper_rule").or(listener.get("shaper")),
        "none",
    );
    let name = rule.common_value(rate, draft).unwrap_or("none");
    (
        Some(rate(name)).filter(|rate| *rate != i64::MAX),
        host.entry("shaper", name).get("burst_size").integer(),
    )
}

/// Like `shaper`, with ejabberd's default for the burst, which is one second's data.
fn rate_and_burst(
    host: &Host<'_>,
    listener: &Node,
    draft: &mut Draft,
) -> (Option<i64>, Option<i64>) {
    let (rate, burst) = shaper(host, listener, draft);
    if burst.is_none() && rate.is_some_and(|rate| rate < MIN_BURST_BYTES) {
        let message = format!("the burst is {MIN_BURST_BYTES} bytes, which is the minimum");
        let key = listener.get("shaper_rule").or(listener.get("shaper"));
        draft.note(key, Label::Changed, &message);
    }
    (rate, burst.or(rate.map(|rate| rate.max(MIN_BURST_BYTES))))
}

/// With `tls_verify`, ejabberd offers SASL EXTERNAL besides the other mechanisms.
fn client_certificates(
    host: &Host<'_>,
    listener: &Node,
    draft: &mut Draft,
) -> Option<&'static str> {
    let ca = host.option("c2s_cafile").or(listener.get("cafile"));
    let file = ca.text().map(|file| host.directory.join(file));
    if !listener.get("tls_verify").flag() {
        return None;
    }
    let is_shared = host.all_domains().all(|other| {
        !other.disables_mechanism("external")
            && std::ptr::eq(other.option("c2s_cafile"), host.option("c2s_cafile"))
    });
    let Some(file) = file.filter(|file| is_shared && draft.can_share_certificate_file("ca", file))
    else {
        draft.note(
            listener.get("tls_verify"),
            Label::ActionNeeded,
            "set `client_certificates` here, and one CA for all domains in `auth.certificates.ca`",
        );
        return None;
    };
    draft.client_certificate_file("ca", &file, ca);
    Some("optional")
}

fn convert_c2s(host: &Host<'_>, listener: &Node, draft: &mut Draft) {
    let mode = match ["tls", "starttls_required", "starttls"].map(|key| listener.get(key).flag()) {
        [true, _, _] => "direct",
        [_, true, _] => "starttls",
        [_, _, true] => "starttls-optional",
        _ => "none",
    };
    draft.unencrypted_logins(mode);
    let certificates = client_certificates(host, listener, draft).filter(|_| mode != "none");
    let protocols = host
        .option("c2s_protocol_options")
        .or(listener.get("protocol_options"));
    if requires_tls_1_3(protocols) {
        draft.set("tls.min_version", "1.3");
    }
    draft.raise(
        "limits.stanza_bytes",
        listener.get("max_stanza_size").integer(),
    );
    let (rate, burst) = rate_and_burst(host, listener, draft);
    let entry = address(listener)
        .with("tls", mode)
        .with_some("bytes_per_second", rate)
        .with_some("burst_bytes", burst)
        .with_some("client_certificates", certificates)
        .with_some("backlog", listener.get("backlog").integer());
    draft.push("listen.c2s", entry);
}

fn convert_s2s(host: &Host<'_>, listener: &Node, draft: &mut Draft) {
    let mode = if listener.get("tls").flag() {
        "direct"
    } else {
        "starttls"
    };
    let (rate, burst) = rate_and_burst(host, listener, draft);
    draft.push("listen.s2s", address(listener).with("tls", mode));
    draft.raise(
        "s2s.stanza_bytes",
        listener.get("max_stanza_size").integer(),
    );
    draft.raise("s2s.bytes_per_second", rate);
    draft.raise("s2s.burst_bytes", burst);
}

fn convert_components(host: &Host<'_>, listener: &Node, draft: &mut Draft) {
    if listener.get("tls").flag() {
        return draft.encrypted_components(listener);
    }
    let (rate, burst) = rate_and_burst(host, listener, draft);
    draft.push(
        "listen.component",
        address(listener)
            .with_some("bytes_per_second", rate)
            .with_some("burst_bytes", burst),
    );
    host.access_rule(listener.get("access"), "all")
        .require_everyone("reach the components", draft);
    let components = pairs(listener.get("hosts"));
    if components.is_empty() {
        draft.note(
            listener.get("password"),
            Label::ActionNeeded,
            "each component needs a [[component]] with its name and secret",
        );
    }
    for component in components {
        let secret = component
            .get("password")
            .or(listener.get("password"))
            .text();
        component.visit();
        let name = draft.component_name(component);
        draft.push(
            "component",
            Entry::default()
                .with("name", name)
                .with_some("secret", secret),
        );
    }
}

/// Takes each HTTP listener, and whether it served WebSocket or BOSH.
fn check_exposure(listeners: &[(&Node, bool)], draft: &mut Draft) {
    let ip = |listener: &Node| listener.get("ip").text().unwrap_or("::").to_owned();
    let has_tls = |listener: &Node| listener.get("tls").flag();
    let before: Vec<_> = listeners
        .iter()
        .filter(|(_, has_sessions)| *has_sessions)
        .map(|(listener, _)| (ip(listener), has_tls(listener)))
        .collect();
    let allows_plain = before.iter().any(|(_, has_tls)| !has_tls);
    for (listener, has_sessions) in listeners {
        let is_plain = allows_plain && !has_tls(listener);
        let was_served = before.iter().any(|(other, had_tls)| {
            (*other == ip(listener) || other == "::" || other == "0.0.0.0")
                && !(is_plain && *had_tls)
        });
        // A firewall or a proxy can also treat the ports of one address differently.
        let label = if was_served || is_loopback(&ip(listener)) {
            Label::Changed
        } else {
            Label::MoreOpen
        };
        if !before.is_empty() && !has_sessions {
            draft.note(
                listener.get("port"),
                label,
                "every HTTP listener serves WebSocket and BOSH",
            );
        }
    }
}

/// Returns whether the listener served WebSocket or BOSH, or `None` if it is left out.
fn convert_http(host: &Host<'_>, listener: &Node, draft: &mut Draft) -> Option<bool> {
    let mut entry = address(listener).with(
        "tls",
        if listener.get("tls").flag() {
            "direct"
        } else {
            "none"
        },
    );
    let proxies = host.option("trusted_proxies");
    if proxies.scalar() == Some("all") {
        draft.note(
            proxies,
            Label::ActionNeeded,
            "list the proxies in `trusted_proxies` of the HTTP listeners",
        );
    } else if proxies.is_set() {
        entry = entry.with("trusted_proxies", proxies.texts());
    }
    if listener.get("tls_verify").flag() {
        draft.refuse_rule(
            listener.get("tls_verify"),
            "client certificates for HTTP",
            "accept all clients, or to let a reverse proxy check them",
        );
    }
    let mut has_sessions = listener.get("http_bind").flag() && draft.enable("bosh", true);
    let mut serves_clients = has_sessions;
    for handler in pairs(listener.get("request_handlers")) {
        serves_clients |= convert_handler(handler, draft);
        has_sessions |= matches!(
            handler.text(),
            Some("mod_bosh" | "mod_http_bind" | "ejabberd_http_ws")
        );
    }
    if has_sessions && !listener.get("tls").flag() {
        draft.set("modules.websocket.require_tls", false);
    }
    // WebSocket and BOSH sessions have the shaper of the first client listener. A listener that had
    // none can serve them now, and must not be a way around it.
    if let Some(clients) = host.listeners("ejabberd_c2s").first() {
        let (rate, burst) = rate_and_burst(host, clients, draft);
        entry = entry
            .with_some("bytes_per_second", rate)
            .with_some("burst_bytes", burst);
    }
    if serves_clients {
        draft.push("listen.http", entry);
    }
    serves_clients.then_some(has_sessions)
}

/// Returns whether the handler needs an HTTP listener.
fn convert_handler(handler: &Node, draft: &mut Draft) -> bool {
    match handler.text().unwrap_or_default() {
        "mod_bosh" | "mod_http_bind" => draft.http_path("bosh", &handler.name, handler),
        "ejabberd_http_ws" => draft.http_path("websocket", &handler.name, handler),
        "mod_conversejs" => draft.note(handler, Label::Changed, "the web client is at /chat/"),
        "mod_http_upload" | "mod_host_meta" | "mod_invites" | "ejabberd_acme"
        | "ejabberd_captcha" => {}
        other => {
            let (label, message) = match other {
                // `api_permissions` can limit callers by address and by command, which roles cannot.
                "mod_http_api" => (
                    Label::Stricter,
                    "to serve this API, add a [[listen.admin]] with `serves = [\"ejabberd\"]`",
                ),
                "ejabberd_web_admin" => {
                    (Label::Changed, "`meerkatctl console` opens the web console")
                }
                _ => (Label::Lost, "this handler is not supported"),
            };
            draft.note(handler, label, message);
            return false;
        }
    }
    true
}
