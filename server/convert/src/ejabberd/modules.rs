//! The modules that serve accounts and sessions.

use super::Host;
use crate::draft::Draft;
use crate::note::Label;
use crate::tree::ABSENT;

/// Modules whose features Meerkat always has, or that a listener enables.
const BUILT_IN: [&str; 20] = [
    "mod_adhoc",
    "mod_adhoc_api",
    "mod_admin_extra",
    "mod_avatar",
    "mod_bosh",
    "mod_caps",
    "mod_configure",
    "mod_disco",
    "mod_fail2ban",
    "mod_host_meta",
    "mod_http_api",
    "mod_http_bind",
    "mod_muc_admin",
    "mod_muc_occupantid",
    "mod_push_keepalive",
    "mod_roster",
    "mod_s2s_bidi",
    "mod_scram_upgrade",
    "mod_stun_disco",
    "mod_vcard_xupdate",
];
const SWITCHES: [(&str, &str); 10] = [
    ("mod_carboncopy", "carbons"),
    ("mod_client_state", "csi"),
    ("mod_conversejs", "web_client"),
    ("mod_last", "last_activity"),
    ("mod_offline", "offline"),
    ("mod_ping", "ping"),
    ("mod_private", "private"),
    ("mod_time", "time"),
    ("mod_vcard", "vcard"),
    ("mod_version", "version"),
];

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    for name in BUILT_IN {
        host.module(name).visit();
    }
    draft.require_core_modules(|name| host.module(&format!("mod_{name}")).is_set());
    for (name, module) in SWITCHES {
        draft.enable(module, host.module(name).visit());
    }
    draft.enable(
        "blocking",
        host.module("mod_blocking").visit() | host.module("mod_privacy").visit(),
    );
    convert_options(host, draft);
    convert_sessions(host, draft);
    convert_archive(host, draft);
    convert_push(host, draft);
    convert_discovery(host, draft);
}

fn convert_options(host: &Host<'_>, draft: &mut Draft) {
    let option = |module, key| host.module(module).get(key);
    host.shaper_rule(
        option("mod_offline", "access_max_user_messages"),
        "max_user_offline_messages",
    )
    .convert_limit("limits.offline_messages", draft);
    host.access_rule(option("mod_roster", "access"), "all")
        .require_local("edit their rosters", draft);
    draft.set_some(
        "modules.version.os_info",
        option("mod_version", "show_os").boolean(),
    );
    draft.note(
        option("mod_fail2ban", "access"),
        Label::Stricter,
        "the limits on failed logins have no exceptions",
    );
    if host.module("mod_fail2ban").is_set() {
        let failures = option("mod_fail2ban", "c2s_max_auth_failures").integer();
        let period = option("mod_fail2ban", "c2s_auth_ban_lifetime").seconds();
        draft.set("auth.failed_logins_per_address", failures.unwrap_or(20));
        draft.set(
            "auth.failed_logins_per_address_seconds",
            period.unwrap_or(3600),
        );
    }
    draft.set_some(
        "modules.bosh.inactivity_seconds",
        option("mod_bosh", "max_inactivity").seconds(),
    );
    let groups = host.module("mod_shared_roster_ldap");
    let is_global = host
        .all_domains()
        .all(|other| std::ptr::eq(other.module("mod_shared_roster_ldap"), groups));
    draft.ldap_groups(groups, "ldap_", is_global);
    draft.isolate_domain(host.module("mod_isolation"));
    if option("mod_vcard", "search").flag() {
        draft.note(
            option("mod_vcard", "search"),
            Label::Lost,
            "the vCard search service (XEP-0055) is not supported",
        );
    }
    if option("mod_vcard", "db_type").text() == Some("ldap") {
        draft.note(
            option("mod_vcard", "db_type"),
            Label::Changed,
            "vCards get only the name from LDAP, with `auth.ldap.sync_minutes`",
        );
    }
}

fn convert_sessions(host: &Host<'_>, draft: &mut Draft) {
    host.shaper_rule(&ABSENT, "max_user_sessions")
        .convert_limit("limits.sessions_per_account", draft);
    draft.set_some(
        "limits.unauthenticated_seconds",
        host.option("negotiation_timeout").seconds(),
    );
    draft.set_some(
        "c2s.conflict",
        host.option("resource_conflict")
            .text()
            .map(|action| match action {
                "closenew" => "refuse",
                "setresource" => "rename",
                _ => "replace",
            }),
    );
    let management = host.module("mod_stream_mgmt");
    let default = if management.visit() { 300 } else { 0 };
    draft.set(
        "c2s.resume_seconds",
        management
            .get("resume_timeout")
            .seconds()
            .unwrap_or(default),
    );
    draft.set_some(
        "limits.unacknowledged_stanzas",
        management.get("max_ack_queue").integer(),
    );
    let ping = host.module("mod_ping");
    if ping.get("send_pings").flag() {
        draft.set(
            "c2s.ping_after_seconds",
            ping.get("ping_interval").seconds().unwrap_or(60),
        );
        draft.set_some(
            "c2s.ping_timeout_seconds",
            ping.get("ping_ack_timeout").seconds(),
        );
    }
}

fn convert_archive(host: &Host<'_>, draft: &mut Draft) {
    let module = host.module("mod_mam");
    if !draft.enable("mam", module.visit()) {
        return;
    }
    draft.set(
        "modules.mam.default",
        module.get("default").text().unwrap_or("never"),
    );
    draft.set("modules.mam.retention_days", "none");
    draft.archive_on_request(module.get("request_activates_archiving"));
    host.access_rule(module.get("access_preferences"), "all")
        .require_local("set their archiving preferences", draft);
}

fn convert_push(host: &Host<'_>, draft: &mut Draft) {
    let module = host.module("mod_push");
    if draft.enable("push", module.visit()) {
        draft.push_content(
            module.get("include_sender").flag(),
            module.get("include_body").text() == Some("true"),
        );
        // Only this module extends the time in which a session can be resumed.
        let keepalive = host.module("mod_push_keepalive");
        let timeout = keepalive.get("resume_timeout").seconds();
        draft.set_some(
            "modules.push.hibernation_seconds",
            timeout.or((!keepalive.is_set()).then_some(0)),
        );
    }
}

fn convert_discovery(host: &Host<'_>, draft: &mut Draft) {
    for info in host.module("mod_disco").get("server_info").items() {
        draft.ignore(info.get("modules"));
        draft.contact_addresses(
            info.get("name").text().unwrap_or_default(),
            info.get("urls"),
        );
    }
}
