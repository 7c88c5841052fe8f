//! The XMPP listeners of `[listen]`, and the addresses and certificates of all listeners.

use super::Host;
use crate::draft::{Draft, Entry};
use crate::note::Label;
use crate::tree::Node;

pub(super) fn convert(host: &Host<'_>, all: &[Host<'_>], draft: &mut Draft) {
    let listeners = |kind| host.root.get("listen").child(kind).items();
    for listener in listeners("c2s") {
        convert_c2s(host, all, listener, draft);
    }
    for listener in listeners("s2s") {
        let tls = listener.get("tls");
        let mode = if tls.get("mode").text() == Some("tls") {
            "direct"
        } else {
            "starttls"
        };
        convert_certificate(host, tls, draft);
        tls.visit();
        // It selects the federation policy.
        tls.get("verify_mode").consume();
        draft.push("listen.s2s", address(listener).with("tls", mode));
        draft.raise(
            "s2s.stanza_bytes",
            listener.get("max_stanza_size").integer(),
        );
        let rate = convert_shaper(host, listener, draft);
        draft.raise("s2s.bytes_per_second", rate);
    }
    draft.shared_stanza_limit("limits.stanza_bytes", listeners("c2s"));
    draft.shared_stanza_limit("s2s.stanza_bytes", listeners("s2s"));
    for listener in listeners("component").iter().chain(listeners("service")) {
        if listener.get("tls").is_set() {
            draft.encrypted_components(listener);
            continue;
        }
        let rate = convert_shaper(host, listener, draft);
        draft.push(
            "listen.component",
            address(listener).with_some("bytes_per_second", rate),
        );
        host.rule(listener.get("access"), "all")
            .require_everyone("reach the components", draft);
        draft.note(
            listener.get("password"),
            Label::ActionNeeded,
            "each component needs a [[component]] with its name and secret",
        );
    }
}

pub(super) fn ip(listener: &Node) -> &str {
    let all = if listener.get("ip_version").integer() == Some(6) {
        "::"
    } else {
        "0.0.0.0"
    };
    listener.get("ip_address").text().unwrap_or(all)
}

pub(super) fn address(listener: &Node) -> Entry {
    Entry::default()
        .with("ip", ip(listener))
        .with_some("port", listener.get("port").integer())
}

/// Returns the rate of a listener's shaper. Its burst is only reported, because a server that runs
/// on a `mongooseim.toml` must not throttle its clients earlier after an upgrade.
fn convert_shaper(host: &Host<'_>, listener: &Node, draft: &mut Draft) -> Option<i64> {
    let key = listener.get("shaper").or(listener.get("shaper_rule"));
    let rate = rate(host, key.text()?)?;
    draft.note(
        key,
        Label::MoreOpen,
        "the rate applies only after a burst of several MiB, not of one second; set `burst_bytes` beside `bytes_per_second`",
    );
    Some(rate)
}

/// Older versions name an access rule that selects the shaper.
fn rate(host: &Host<'_>, name: &str) -> Option<i64> {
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

fn convert_c2s(host: &Host<'_>, all: &[Host<'_>], listener: &Node, draft: &mut Draft) {
    let tls = listener.get("tls");
    let certificates = super::client_certificates::convert(host, all, tls, draft);
    let mode = match tls.get("mode").text() {
        _ if !tls.visit() => "none",
        Some("tls") => "direct",
        Some("starttls") | None if certificates != Some("required") => "starttls-optional",
        _ => "starttls",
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
        .with_some("bytes_per_second", convert_shaper(host, listener, draft))
        .with_some("client_certificates", certificates)
        .with_some("backlog", listener.get("backlog").integer())
        .with_some("max_connections", max_connections(listener));
    draft.push("listen.c2s", entry);
}

pub(super) fn max_connections(options: &Node) -> Option<i64> {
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

pub(super) fn requires_certificate(tls: &Node) -> bool {
    tls.get("disconnect_on_failure").boolean().unwrap_or(true) && verifies_peers(tls)
}

pub(super) fn convert_tls(host: &Host<'_>, tls: &Node, draft: &mut Draft) {
    convert_certificate(host, tls, draft);
    let mode = tls.get("verify_mode");
    if tls.is_set() && !mode.is_set() && !verifies_peers(tls) {
        draft.note_setting(
            "listen",
            Label::MoreOpen,
            "client certificates are not verified, although `verify_mode` defaults to \"peer\"",
        );
    }
    tls.get("cacertfile").consume();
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
                draft.missing_certificate(path);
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
            Label::ActionNeeded,
            "remove the passphrase from the key with `openssl pkey`",
        );
    }
}
