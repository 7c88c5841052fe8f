//! The modules of a `VirtualHost`.

use super::Host;
use crate::draft::{Draft, Entry};
use crate::note::Label;
use crate::tree::Node;

/// Modules whose features Meerkat always has.
const BUILT_IN: [&str; 18] = [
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
    "tls",
    "vcard4",
];
const SWITCHES: [(&[&str], &str); 11] = [
    (
        &["blocklist", "blocking", "privacy", "privacy_lists"],
        "blocking",
    ),
    (&["carbons"], "carbons"),
    (&["conversejs"], "web_client"),
    (&["csi", "csi_simple", "csi_battery_saver"], "csi"),
    (&["lastactivity"], "last_activity"),
    (
        &["pep", "pep_simple", "pep_plus", "bookmarks", "vcard_legacy"],
        "pep",
    ),
    (&["ping"], "ping"),
    (&["private"], "private"),
    (&["time"], "time"),
    (&["vcard", "vcard_legacy"], "vcard"),
    (&["version"], "version"),
];

const CREDENTIAL_SECONDS: i64 = 86_400;

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    host.has_any(&BUILT_IN);
    // `note_lost_limits` reports those that are disabled explicitly.
    draft.require_core_modules(|name| host.has(name) || host.disables(name));
    for (names, module) in SWITCHES {
        draft.enable(module, host.has_any(names));
    }
    draft.enable("offline", !host.disables("offline"));
    draft.set("modules.devices.keep_names", host.has("client_management"));
    let hibernation = host
        .option("smacks_hibernation_time")
        .period()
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
        draft.set_some(
            "modules.push.hibernation_seconds",
            host.option("push_max_hibernation_timeout").period(),
        );
    }
    convert_contacts(host, draft);
    if host.has("uptime") && !host.has("lastactivity") {
        draft.note(host.module_entry("uptime"), Label::Stricter, "`modules.last_activity` is off, because it also tells contacts when a user was last online");
    }
    if host.has("lastactivity") {
        let message = "each account's last logout is kept on disk, not in memory only";
        draft.note(
            host.module_entry("lastactivity"),
            Label::LessPrivate,
            message,
        );
    }
    convert_sessions(host, draft);
    convert_restrictions(host, draft);
    convert_archive(host, draft);
    convert_web(host, draft);
    for module in ["turn_external", "turncredentials"] {
        if host.has(module) {
            convert_turn(host, module, draft);
        }
    }
    if host.has_any(&["external_services", "turn_external"]) {
        super::components::require_whole_domain(host, host, "external_service_access", draft);
        convert_external_services(host, draft);
    }
}

fn convert_contacts(host: &Host<'_>, draft: &mut Draft) {
    let roles = host.option("contact_info");
    if !host.has("server_contact_info") {
        let message =
            "these addresses were not published, because `server_contact_info` is not loaded";
        return draft.note(roles, Label::NotUsed, message);
    }
    draft.unevaluated(roles, "modules.contact");
    for role in roles.items() {
        draft.contact_addresses(&role.name, role);
    }
}

fn convert_sessions(host: &Host<'_>, draft: &mut Draft) {
    draft.set_some(
        "modules.csi.held_stanzas",
        host.option("csi_queue_size").integer(),
    );
    if host.has("c2s_limit_sessions") {
        draft.set(
            "limits.sessions_per_account",
            host.option("max_resources").integer().unwrap_or(10),
        );
    }
    let conflict = host.option("conflict_resolve").text();
    draft.set_some(
        "c2s.conflict",
        conflict.map(|action| match action {
            "kick_new" => "refuse",
            "random" | "increment" => "rename",
            _ => "replace",
        }),
    );
}

fn convert_restrictions(host: &Host<'_>, draft: &mut Draft) {
    if host.has("block_strangers") {
        draft.set("modules.spam.strangers", "refuse");
        draft.note(
            host.module_entry("block_strangers"),
            Label::MoreOpen,
            "only strangers on other servers are refused; `modules.reach.level = \"contacts\"` also stops local ones",
        );
    }
    if host.has("anti_spam") {
        for service in host.option("anti_spam_services").texts() {
            draft.block_list(service, "spam_source_domains");
            draft.block_list(service, "spam_source_jids_sha256");
        }
        draft.note(
            host.module_entry("anti_spam"),
            Label::MoreOpen,
            "`modules.spam.list` has the lists of domains and JIDs, but none of IP addresses",
        );
    }
    if host.has("isolate_host") {
        let exceptions = host.joined_list("isolate_except_domains").into_iter();
        let domains = Vec::from_iter(exceptions.filter_map(Node::text));
        draft.isolate_host(host.module_entry("isolate_host"), &domains);
    }
}

fn convert_archive(host: &Host<'_>, draft: &mut Draft) {
    let has_archive = host.has_archive(draft);
    if !draft.enable("mam", has_archive) {
        return;
    }
    draft.set(
        "modules.mam.default",
        match host.option("default_archive_policy").text() {
            None | Some("true") => "always",
            Some("false") => "never",
            Some(policy) => policy,
        },
    );
    draft.archive_on_request(host.option("mam_smart_enable"));
    let days = host.retention_days("archive_expires_after");
    draft.optional_limit("modules.mam.retention_days", days);
    let store = host.option("archive_store").scalar().unwrap_or("archive");
    host.note_archive_quota(store, days, "modules.mam.retention_days", draft);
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
                // LDAP has no other mechanism than PLAIN, which needs TLS.
                if host.authentication() == "ldap" {
                    Label::ActionNeeded
                } else {
                    Label::Changed
                },
                "the proxy must be in `trusted_proxies`, and send X-Forwarded-Proto",
            );
        }
    }
    // Prosody reads only the global list. Without one, a host's list can only restrict.
    let [global, own] =
        [host.root, host.own].map(|section| section.child("access_control_allow_origins"));
    for origin in global.or_inherited(own).texts() {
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
        host.option("bosh_max_inactivity").period(),
    );
    draft.set_some(
        "modules.bosh.wait_seconds",
        host.option("bosh_max_wait").period(),
    );
}

fn convert_external_services(host: &Host<'_>, draft: &mut Draft) {
    let option = |name: &str| host.option(&format!("external_service_{name}"));
    for service in host.option("external_services").items() {
        let lifetime = service.get("ttl").or(option("ttl")).period();
        draft.credential_lifetime(lifetime.unwrap_or(CREDENTIAL_SECONDS));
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
    draft.credential_lifetime(option("ttl").period().unwrap_or(CREDENTIAL_SECONDS));
    if !option("secret").is_set() {
        draft.missing_turn_secret(host.module_entry(module));
    }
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
