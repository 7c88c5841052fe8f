//! The entries of `[modules]` that need no external service.

use super::Host;
use crate::access::Audience;
use crate::draft::{Draft, Entry};
use crate::tree::ABSENT;

/// Modules whose features Meerkat always has.
const BUILT_IN: [&str; 10] = [
    "mod_adhoc",
    "mod_blocklist",
    "mod_bosh",
    "mod_broadcast",
    "mod_caps",
    "mod_disco",
    "mod_extdisco",
    "mod_presence",
    "mod_roster",
    "mod_stanzaid",
];
const SWITCHES: [(&str, &str); 10] = [
    ("mod_carboncopy", "carbons"),
    ("mod_csi", "csi"),
    ("mod_inbox", "inbox"),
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
    for (name, module) in SWITCHES {
        draft.enable(module, host.module(name).visit());
    }
    draft.enable(
        "blocking",
        host.module("mod_blocking").visit() | host.module("mod_privacy").visit(),
    );
    draft.enable("web_client", false);
    draft.enable("invites", false);
    draft.isolate_domain(host.module("mod_domain_isolation"));
    convert_options(host, draft);
    convert_archive(host, draft);
    convert_muc(host, draft);
    convert_muc_light(host, draft);
    convert_pubsub(host, draft);
}

fn convert_options(host: &Host<'_>, draft: &mut Draft) {
    let option = |path| host.section("modules").get(path);
    let resume_default = if option("mod_stream_management").visit() {
        600
    } else {
        0
    };
    draft.set(
        "c2s.resume_seconds",
        option("mod_stream_management.resume_timeout")
            .integer()
            .unwrap_or(resume_default),
    );
    if option("mod_ping.send_pings").flag() {
        draft.set(
            "c2s.ping_after_seconds",
            option("mod_ping.ping_interval").integer().unwrap_or(60),
        );
        draft.set(
            "c2s.ping_timeout_seconds",
            option("mod_ping.ping_req_timeout").integer().unwrap_or(32),
        );
    }
    host.rule(
        option("mod_offline.access_max_user_messages"),
        "max_user_offline_messages",
    )
    .convert_limit("limits.offline_messages", draft);
    draft.set_some(
        "modules.csi.held_stanzas",
        option("mod_csi.buffer_max").integer(),
    );
    draft.set_some(
        "modules.version.os_info",
        option("mod_version.os_info").boolean(),
    );
    draft.note(
        option("mod_vcard.host"),
        "lost: the vCard search service (XEP-0055) is not supported",
    );
    if option("mod_vcard.backend").text() == Some("ldap") {
        draft.note(
            option("mod_vcard.backend"),
            "lost: vCards are not read from LDAP",
        );
    }
    for name in option("mod_inbox.boxes").texts() {
        draft.push("modules.inbox.boxes", name);
    }
    for info in option("mod_disco.server_info").items() {
        draft.contact_addresses(
            info.get("name").text().unwrap_or_default(),
            info.get("urls"),
        );
    }
    for service in option("mod_extdisco.service").items() {
        let secret = service.get("secret").text();
        draft.external_service(service, Entry::default().with_some("secret", secret));
    }
}

fn convert_archive(host: &Host<'_>, draft: &mut Draft) {
    let module = host.module("mod_mam").or(host.module("mod_mam_meta"));
    let has_inbox = host.module("mod_inbox").is_set();
    if !draft.enable("mam", module.visit() || has_inbox) {
        return;
    }
    let has_chats = module.get("pm").visit();
    if has_inbox && !has_chats {
        draft.note_setting(
            "modules.mam",
            "changed: chats are archived, because the inbox is derived from the archive",
        );
    }
    let option = |name| module.get("pm").child(name).or(module.child(name));
    draft.set(
        "modules.mam.default",
        if has_chats || has_inbox {
            "always"
        } else {
            "never"
        },
    );
    draft.set("modules.mam.retention_days", "none");
    draft.set(
        "modules.mam.full_text",
        option("full_text_search")
            .boolean()
            .unwrap_or(module.is_set()),
    );
    draft.set(
        "modules.mam.default_page",
        option("default_result_limit").integer().unwrap_or(50),
    );
    draft.set(
        "modules.mam.max_page",
        option("max_result_limit").integer().unwrap_or(50),
    );
    draft.set("modules.muc.archive", module.get("muc").visit());
    draft.ignore(module.get("muc.host"));
    if option("db_jid_format")
        .text()
        .is_some_and(|format| format.starts_with("mam_jid_rfc"))
    {
        draft.note(
            option("db_jid_format"),
            "action needed: run `meerkatctl import` with --plain-archive-jids",
        );
    }
    check_archive_rules(host, draft);
}

/// MongooseIM finds these rules by name. An undefined one restricts nothing.
fn check_archive_rules(host: &Host<'_>, draft: &mut Draft) {
    for name in ["mam_lookup_messages", "mam_get_prefs", "mam_set_prefs"] {
        let rule = host.implicit_rule(name);
        if rule.key.is_set() {
            rule.require_local("use their archives", draft);
        }
    }
    let rule = host.implicit_rule("muc_mam_lookup_messages");
    if rule.key.is_set() {
        rule.require_everyone("read the archives of their rooms", draft);
    }
}

fn convert_muc(host: &Host<'_>, draft: &mut Draft) {
    let module = host.module("mod_muc");
    if !draft.enable("muc", module.visit()) {
        return;
    }
    draft.service_domain(
        "muc",
        module.get("host").text().unwrap_or("conference.@HOST@"),
        host.name,
    );
    let rule = |name| host.rule(module.get(name), "all");
    rule("access").require_everyone("join rooms", draft);
    rule("access_create").convert_creation("muc", draft);
    if rule("access_create").allowed().includes_local() {
        rule("access_persistent").require_local("create persistent rooms", draft);
    }
    module.get("access_persistent").consume();
    if host.rule(module.get("access_admin"), "none").allowed() != Audience::Nobody {
        draft.note(
            module.get("access_admin"),
            "lost: administer rooms with `meerkatctl muc`",
        );
    }
    if module.get("http_auth_pool").scalar() == Some("none") {
        module.get("http_auth_pool").consume();
    }
    draft.room_options(module, module.get("default_room"));
}

fn convert_muc_light(host: &Host<'_>, draft: &mut Draft) {
    let module = host.module("mod_muc_light");
    if !draft.enable("muc_light", module.visit()) {
        return;
    }
    draft.service_domain(
        "muc_light",
        module.get("host").text().unwrap_or("muclight.@HOST@"),
        host.name,
    );
    // The two services share this limit.
    let members = module.get("max_occupants").integer();
    draft.raise("modules.muc.occupants", members.or(Some(i64::MAX)));
    for name in ["all_can_invite", "all_can_configure"] {
        draft.set(
            &format!("modules.muc_light.{name}"),
            module.get(name).flag(),
        );
    }
    for entry in module.get("config_schema").items() {
        if let Some(field) = entry
            .get("field")
            .text()
            .filter(|field| !matches!(*field, "roomname" | "subject"))
        {
            draft.push("modules.muc_light.config_fields", field);
        }
    }
}

fn convert_pubsub(host: &Host<'_>, draft: &mut Draft) {
    // Version 6.8 renamed the module to `mod_pubsub_old`, and gave its name to one that has only PEP.
    let ambiguous = host.module("mod_pubsub");
    let has_old_keys = ["plugins", "host", "access_createnode"]
        .iter()
        .any(|key| ambiguous.get(key).is_set());
    let old = host
        .module("mod_pubsub_old")
        .or(if has_old_keys { ambiguous } else { &ABSENT });
    let plugins = old.get("plugins").texts_or(&["flat"]);
    draft.enable(
        "pep",
        plugins.contains(&"pep") | (ambiguous.visit() && !has_old_keys),
    );
    if ambiguous.is_set() && !old.is_set() {
        draft.note_setting(
            "modules.pubsub.enabled",
            "action needed: enable it if your MongooseIM is older than 6.8",
        );
    }
    if !has_old_keys {
        draft.node_defaults(ambiguous.get("default_node_config"), "presence");
    }
    if !draft.enable("pubsub", old.visit()) {
        return;
    }
    draft.service_domain(
        "pubsub",
        old.get("host").text().unwrap_or("pubsub.@HOST@"),
        host.name,
    );
    draft.node_types(old.get("plugins"));
    draft.node_defaults(old.get("default_node_config"), "open");
    host.rule(old.get("access_createnode"), "all")
        .convert_node_creation(old.get("plugins"), draft);
}
