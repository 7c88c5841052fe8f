//! The modules of a `VirtualHost`.

use super::Host;
use crate::draft::{Draft, Entry};

/// Modules whose features Meerkat always has.
const BUILT_IN: [&str; 19] = [
    "account_activity",
    "adhoc",
    "admin_adhoc",
    "admin_shell",
    "bookmarks",
    "c2s",
    "disco",
    "http",
    "http_altconnect",
    "lastlog",
    "lastlog2",
    "offline",
    "roster",
    "s2s",
    "s2s_bidi",
    "saslauth",
    "server_contact_info",
    "tls",
    "vcard4",
];
const SWITCHES: [(&[&str], &str); 11] = [
    (&["blocklist"], "blocking"),
    (&["carbons"], "carbons"),
    (&["conversejs"], "web_client"),
    (&["csi", "csi_simple", "csi_battery_saver"], "csi"),
    (&["lastactivity", "uptime"], "last_activity"),
    (&["pep", "pep_simple", "bookmarks", "vcard_legacy"], "pep"),
    (&["ping"], "ping"),
    (&["private"], "private"),
    (&["time"], "time"),
    (&["vcard", "vcard_legacy"], "vcard"),
    (&["version"], "version"),
];

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    host.has_any(&BUILT_IN);
    for (names, module) in SWITCHES {
        draft.enable(module, host.has_any(names));
    }
    draft.enable("offline", !host.disables("offline"));
    draft.enable("inbox", false);
    draft.enable("muc_light", false);
    let hibernation = host
        .option("smacks_hibernation_time")
        .seconds()
        .unwrap_or(600);
    draft.set(
        "c2s.resume_seconds",
        if host.has("smacks") { hibernation } else { 0 },
    );
    if draft.enable(
        "push",
        host.has_any(&["cloud_notify", "cloud_notify_extensions"]),
    ) {
        draft.push_content(
            host.option("push_notification_with_sender").flag(),
            host.option("push_notification_with_body").flag(),
        );
        draft.set_some(
            "modules.push.per_account",
            host.option("push_max_devices").integer(),
        );
    }
    for role in host.option("contact_info").items() {
        draft.contact_addresses(&role.name, role);
    }
    if host.has("tombstones") {
        draft.note(
            host.module_entry("tombstones"),
            "changed: the import keeps the existing tombstones, \
             but deleting an account creates none",
        );
    }
    if host.has("block_strangers") {
        draft.refuse_strangers(host.module_entry("block_strangers"));
    }
    convert_archive(host, draft);
    convert_web(host, draft);
    for module in ["turn_external", "turncredentials"] {
        if host.has(module) {
            convert_turn(host, module, draft);
        }
    }
    if host.has_any(&["external_services", "turn_external"]) {
        convert_external_services(host, draft);
    }
}

fn convert_archive(host: &Host<'_>, draft: &mut Draft) {
    if !draft.enable("mam", host.has("mam")) {
        return draft.ignore(host.option("archive_expires_after"));
    }
    draft.set(
        "modules.mam.default",
        match host.option("default_archive_policy").text() {
            None | Some("true") => "always",
            Some("false") => "never",
            Some(policy) => policy,
        },
    );
    draft.optional_limit(
        "modules.mam.retention_days",
        host.retention_days("archive_expires_after"),
    );
    draft.set_some(
        "modules.mam.max_page",
        host.option("max_archive_query_results").integer(),
    );
}

fn convert_web(host: &Host<'_>, draft: &mut Draft) {
    for (module, default) in [("bosh", "/http-bind"), ("websocket", "/xmpp-websocket")] {
        if draft.enable(module, host.has_any(&[module, "conversejs"])) {
            let path = host.option("http_paths").child(module);
            draft.http_path(
                module,
                &path.text().unwrap_or(default).replace("$host", host.name()),
                path,
            );
        }
        // Either option means that a proxy terminates TLS.
        let option = host.option(&format!("consider_{module}_secure"));
        if option.flag() {
            draft.note(
                option,
                "changed: the proxy must be in `trusted_proxies`, and send X-Forwarded-Proto",
            );
        }
    }
    for origin in host.option("access_control_allow_origins").texts() {
        draft.push("modules.websocket.origins", origin);
    }
    draft.set_some(
        "general.http_url",
        host.option("http_external_url")
            .text()
            .map(|url| url.trim_end_matches('/')),
    );
    draft.set_some(
        "modules.bosh.inactivity_seconds",
        host.option("bosh_max_inactivity").seconds(),
    );
    draft.set_some(
        "modules.bosh.wait_seconds",
        host.option("bosh_max_wait").seconds(),
    );
}

fn convert_external_services(host: &Host<'_>, draft: &mut Draft) {
    let option = |name: &str| host.option(&format!("external_service_{name}"));
    for service in host.option("external_services").items() {
        let secret = match service.get("secret").text() {
            Some("true") => option("secret").text(),
            Some("false") => None,
            own => own,
        };
        let defaults = Entry::default()
            .with("host", option("host").text().unwrap_or(host.name()))
            .with_some("port", option("port").integer())
            .with_some("secret", secret);
        draft.ignore(service.get("algorithm"));
        draft.external_service(service, defaults);
    }
}

fn convert_turn(host: &Host<'_>, module: &str, draft: &mut Draft) {
    let option = |name: &str| host.option(&format!("{module}_{name}"));
    let port = option("port").integer().unwrap_or(3478);
    let mut services = vec![("stun", "udp", port), ("turn", "udp", port)];
    if option("tcp").flag() || module == "turncredentials" {
        services.extend([("stun", "tcp", port), ("turn", "tcp", port)]);
    }
    services.extend(
        option("tls_port")
            .integer()
            .map(|port| ("turns", "tcp", port)),
    );
    for (kind, transport, port) in services {
        let entry = Entry::default()
            .with("kind", kind)
            .with("host", option("host").text().unwrap_or(host.name()))
            .with("port", port)
            .with("transport", transport)
            .with_some("secret", option("secret").text().filter(|_| kind != "stun"));
        draft.push("modules.external_services.services", entry);
    }
}
