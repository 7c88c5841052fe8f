//! The entries of `[modules]` that need no external service.

use super::Host;
use crate::access::Audience;
use crate::draft::{Draft, Entry, has_smaller_rooms};
use crate::note::Label;
use crate::tree::{ABSENT, Node};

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
    draft.require_core_modules(|name| host.module(&format!("mod_{name}")).is_set());
    for (name, module) in SWITCHES {
        draft.enable(module, host.module(name).visit());
    }
    draft.enable(
        "blocking",
        host.module("mod_blocking").visit() | host.module("mod_privacy").visit(),
    );
    draft.isolate_domain(host.module("mod_domain_isolation"));
    draft.ldap_groups(
        host.module("mod_shared_roster_ldap"),
        "",
        !host.root.get("host_config").is_set(),
    );
    convert_options(host, draft);
    convert_archive(host, draft);
    convert_offline_stub(host.module("mod_offline_stub"), draft);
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
        Label::Lost,
        "the vCard search service (XEP-0055) is not supported",
    );
    if option("mod_vcard.backend").text() == Some("ldap") {
        draft.note(
            option("mod_vcard.backend"),
            Label::Changed,
            "vCards get only the name from LDAP, with `auth.ldap.sync_minutes`",
        );
    }
    if option("mod_inbox").is_set()
        && !option("mod_inbox.groupchat").texts().contains(&"muc")
        && option("mod_muc").is_set()
    {
        draft.note_setting(
            "modules.inbox",
            Label::Changed,
            "the inbox also lists MUC rooms",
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
        return draft.set_some(
            "modules.muc.archive",
            host.module("mod_muc")
                .or(host.module("mod_muc_light"))
                .is_set()
                .then_some(false),
        );
    }
    let has_chats = module.get("pm").visit();
    if has_inbox && !has_chats {
        draft.note_setting(
            "modules.mam",
            Label::LessPrivate,
            "chats are archived, because the inbox is derived from the archive",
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
    if has_chats && !option("user_prefs_store").is_set() {
        draft.note_setting(
            "modules.mam.enforce",
            Label::Changed,
            "users can turn off their archives, which needed `user_prefs_store`",
        );
    }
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
    if !module.get("muc").is_set() && host.module("mod_muc").is_set() {
        draft.rooms_without_archives(host.name, true);
    }
    if !has_chats && !has_inbox {
        draft.note_setting(
            "modules.mam",
            Label::LessPrivate,
            "rooms need this module, so users can turn on their own archives",
        );
    }
    check_room_archives(host, module.get("muc"), draft);
    if option("db_jid_format")
        .text()
        .is_some_and(|format| format.starts_with("mam_jid_rfc"))
    {
        draft.note(
            option("db_jid_format"),
            Label::ActionNeeded,
            "run `meerkatctl import` with --plain-archive-jids",
        );
    }
    check_archive_rules(host, draft);
}

/// The module only suppresses the error for an offline recipient. Meerkat sends none for a message
/// that it has archived or queued.
fn convert_offline_stub(module: &Node, draft: &mut Draft) {
    let is_archived = draft.get("modules.mam.default") == Some(&"always".into());
    if is_archived || draft.is_enabled("offline") {
        draft.ignore(module);
    } else {
        let message = "senders get an error if the recipient is offline, and has no archive";
        draft.note(module, Label::Changed, message);
    }
}

/// MongooseIM answers archive queries only for the service in `host`.
fn check_room_archives(host: &Host<'_>, rooms: &Node, draft: &mut Draft) {
    let archived = rooms.get("host").text().unwrap_or("conference.@HOST@");
    for (name, default) in [
        ("mod_muc", "conference.@HOST@"),
        ("mod_muc_light", "muclight.@HOST@"),
    ] {
        let module = host.module(name);
        let service = module.get("host").text().unwrap_or(default);
        if rooms.is_set() && module.is_set() && service != archived {
            draft.note_setting(
                "modules.muc.archive",
                Label::LessPrivate,
                &format!("the rooms of {service} also have archives that users can query"),
            );
        }
    }
}

/// MongooseIM finds these rules by name. An undefined one restricts nothing.
fn check_archive_rules(host: &Host<'_>, draft: &mut Draft) {
    for name in ["mam_lookup_messages", "mam_get_prefs", "mam_set_prefs"] {
        let rule = host.implicit_rule(name);
        if rule.key.is_set() {
            rule.require_local("use their archives", draft);
        }
    }
    // A shaper delays queries, and Meerkat's limit would fail those of an app that catches up.
    draft.note(
        host.implicit_rule("mam_lookup_messages_shaper").key,
        Label::MoreOpen,
        "archive queries are not throttled; `modules.mam.queries_per_minute` rejects excess ones",
    );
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
        module.get("host"),
    );
    let rule = |name| host.rule(module.get(name), "all");
    rule("access").require_everyone("join rooms", draft);
    rule("access_create").convert_creation("muc", draft);
    if !host.is_domain() && !draft.list("modules.muc.creators").is_empty() {
        draft.restrict_creation("muc");
        draft.note(
            module.get("access_create"),
            Label::ActionNeeded,
            "on domains that are added at run time, only `general.admins` can have this right",
        );
    }
    // By default, an ACL matches only the accounts of the service's own domain.
    let has_tenants = draft.list("general.hosts").len() > 1
        || !host.root.get("general.host_types").items().is_empty();
    for rule in ["access", "access_create"].map(rule) {
        if has_tenants
            && rule.allowed() == Audience::Local
            && !host.module("mod_domain_isolation").is_set()
        {
            draft.note(rule.key, Label::MoreOpen, "the accounts of all served domains have this right, unless `modules.reach` isolates them");
        }
    }
    if rule("access_create").allowed().includes_local() {
        rule("access_persistent").require_local("create persistent rooms", draft);
    }
    rule("access_persistent").compare_with_creation(&rule("access_create"), draft);
    host.rule(module.get("access_admin"), "none")
        .convert_room_admins(draft);
    if module.get("http_auth_pool").scalar() == Some("none") {
        module.get("http_auth_pool").consume();
    }
    if !module.get("max_user_conferences").is_set() {
        draft.note_setting(
            "modules.muc.rooms_per_session",
            Label::MoreOpen,
            "MongooseIM's default was 10",
        );
    }
    draft.room_options(module, module.get("default_room"));
    if has_smaller_rooms(module, module.get("default_room")) {
        draft.note_setting(
            "modules.muc.default_occupants",
            Label::MoreOpen,
            "MongooseIM's default was 200",
        );
    }
    // The pattern would also apply to the rooms of MUC Light.
    if !host.module("mod_muc_light").is_set() {
        draft.room_name_length(module.get("max_room_id"));
    }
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
        module.get("host"),
    );
    // The two services share this limit.
    let members = module.get("max_occupants").integer();
    let members = members.unwrap_or(i64::MAX);
    let occupants = draft
        .get("modules.muc.occupants")
        .and_then(|limit| limit.as_integer());
    if occupants.is_some_and(|occupants| occupants != members) {
        draft.note_setting(
            "modules.muc.occupants",
            Label::MoreOpen,
            "MUC and MUC Light share the higher of their limits",
        );
    }
    if draft.get("modules.muc.default_occupants").is_none() {
        draft.set_some("modules.muc.default_occupants", occupants);
    }
    draft.raise("modules.muc.occupants", Some(members));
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
    // The old module cannot serve host types.
    if ambiguous.is_set() && !old.is_set() && host.is_domain() {
        draft.note_setting(
            "modules.pubsub.enabled",
            Label::ActionNeeded,
            "enable it if your MongooseIM is older than 6.8",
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
        old.get("host"),
    );
    draft.publishers(old.get("item_publisher"), old.get("item_publisher").flag());
    draft.node_types(old.get("plugins"));
    draft.node_defaults(old.get("default_node_config"), "open");
    host.rule(old.get("access_createnode"), "all")
        .convert_node_creation(old.get("plugins"), draft);
}
