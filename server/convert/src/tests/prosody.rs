use super::{assert_refused, convert, convert_files};

pub const BASE: &str = r#"local domain = "a.example"
modules_enabled = { "mam"; "register", --[[ "pep" ]] "motd" }
motd_text = Lua.io.open("motd"):read "*a" or function() if x then end end
VirtualHost(domain)
  admins = { "nurse@" .. domain }
"#;

fn with(more: &str) -> String {
    format!("{BASE}{more}")
}

#[test]
fn spam_modules_become_a_list_and_a_rule_for_strangers() {
    let result = convert(&with(
        "modules_enabled = {'block_strangers'}
         Component 'c.a.example' 'muc' modules_enabled = {'muc_rtbl'} muc_rtbl_jid = 'bans.example'",
    ));
    result
        .unwrap()
        .assert_sets("modules.spam = {strangers = 'refuse', list = [{service = 'bans.example'}]}");
}

#[test]
fn expressions_components_and_old_defaults_are_resolved() {
    let result = convert(&with(
        r#"Component("rooms." .. domain) "muc"
           Component "files.example" "http_file_share" { http_file_share_size_limit = 2 * 2^10 + 1 }
           c2s_ports = { 5322 }
           Component "irc.a.example"
             component_secret = [[long enough]]"#,
    ))
    .unwrap();
    result.assert_sets(
        "general.admins = ['nurse@a.example']
         listen = {c2s = [{port = 5322}], http = [{ip = '127.0.0.1'}, {port = 5281}]}
         auth.mechanisms = ['SCRAM-SHA-1-PLUS', 'SCRAM-SHA-1', 'PLAIN']
         modules = {mam.retention_days = 7, pep.enabled = false}
         modules.muc = {domain = 'rooms.@HOST@', public = false, archive = false}
         modules.upload = {max_file_bytes = 2049, expire_after_days = 7, former_paths = ['/file_share']}
         domain = [{modules.upload.domain = 'files.example'}]
         component = [{name = 'irc.a.example', secret = 'long enough'}]",
    );
    result.assert_notes("old:2: modules_enabled.motd: lost");
    result.assert_notes("old:3: motd_text: lost");
}

#[test]
fn included_files_start_in_the_global_section() {
    let result = convert_files(&[
        ("main.lua", &with("Include 'conf.d/*.lua'")),
        (
            "conf.d/b.lua",
            "s2s_ports = {}\nVirtualHost 'b.example'\narchive_expires_after = 'never'",
        ),
        ("certs/b.example.crt", ""),
        ("certs/b.example.key", ""),
    ]);
    result.unwrap().assert_sets(
        "listen.s2s = []
         general.admins = []
         tls.certificates = [{}]
         domain = [{name = 'b.example', modules.mam.retention_days = 'none'}]",
    );
}

#[test]
fn implicit_restrictions_are_kept() {
    for (more, expected) in [
        ("", "modules.register.enabled = true"),
        ("", "modules.spam.new_account_contacts_per_day = 'none'"),
        (
            "modules_enabled = {'invites_register'}; allow_user_invites = true",
            "modules.invites.who = 'admins'",
        ),
        (
            "authentication = 'anonymous'; modules_disabled = {'s2s'}",
            "s2s.policy = 'refuse'",
        ),
        (
            "modules_enabled:append {'invites_register'}",
            "modules.register.enabled = false",
        ),
        (
            "whitelist_registration_only = true",
            "modules.register.networks = ['127.0.0.1/32', '::1/128']",
        ),
        (
            "Component 'news.a.example' 'pubsub'",
            "modules.pubsub = {enabled = true, creators = 'admins'}",
        ),
        (
            "Component 'c.a.example' 'muc' {restrict_room_creation = true, muc_room_allow_public = false}",
            "modules.muc.creators = 'admins'",
        ),
        (
            "modules_enabled = {'register'}; modules_disabled = {'register'}",
            "modules.register.enabled = false",
        ),
        (
            "modules_enabled = {'invites_register', 'invites_adhoc'}; allow_user_invites = true; allow_contact_invites = false",
            "modules.invites.who = 'admins'",
        ),
        (
            "Component 'up.a.example' 'http_file_share' {modules_disabled = {'s2s'}}",
            "modules.upload.enabled = true",
        ),
        (
            "modules_enabled = {'invites_register', 'invites_adhoc'}; allow_user_invites = true",
            "modules.invites.who = 'everybody'",
        ),
        (
            "modules_enabled = {'invites_register', 'invites_adhoc'}; allow_user_invites = true; VirtualHost 'b.example'",
            "modules.invites = {enabled = true, who = 'admins'}",
        ),
        (
            "c2s_require_encryption = true; require_encryption = true",
            "listen.c2s = [{tls = 'starttls'}]",
        ),
        ("", "modules.websocket.require_tls = true"),
        (
            "consider_bosh_secure = true",
            "modules.websocket.require_tls = false",
        ),
    ] {
        convert(&with(&format!("allow_registration = true\n{more}")))
            .unwrap()
            .assert_sets(expected);
    }
}

#[test]
fn a_host_adds_to_the_globally_disabled_modules() {
    let result = convert(&format!(
        "modules_disabled = {{'s2s', 'register', 'ping', 'muc'}}; allow_registration = true
         {BASE} modules_disabled = {{'mam'}}; modules_enabled = {{'ping'}}
         Component 'c.a.example' 'muc'"
    ));
    result.unwrap().assert_sets(
        "listen.s2s = []
         s2s.policy = 'refuse'
         modules = {register.enabled = false, mam.enabled = false, ping.enabled = true, muc.enabled = true}",
    );
}

#[test]
fn logging_all_rooms_overrides_the_default() {
    let result = convert(&with(
        "Component 'c.a.example' 'muc'
         modules_enabled = {'muc_mam'}; muc_log_by_default = false; muc_log_all_rooms = true",
    ));
    result.unwrap().assert_sets("modules.muc.archive = true");
}

#[test]
fn ldap_filter_is_split() {
    let text = with(
        "authentication = 'ldap'; ldap_base = 'o=a'; ldap_filter = '(&(mail=$user@$host)(ou=chat))'",
    );
    convert(&text).unwrap().assert_sets(
        "auth.ldap = {attribute = 'mail', attribute_value = '{user}@{domain}', filter = '(&(mail=*)(ou=chat))'}",
    );
}

#[test]
fn code_and_restrictions_are_errors() {
    for (more, expected) in [
        (
            "if x then allow_registration = false end",
            "old:6: Lua code",
        ),
        (
            "Component 'c.a.example' 'muc' {modules_disabled = {'s2s'}}",
            "reach c.a.example",
        ),
        (
            "Component 'c.a.example' 'pubsub' {disallow_s2s = true}",
            "reach c.a.example",
        ),
        (
            "Component 'c.a.example' 'muc' {muc_room_allow_public = false}",
            "public: Meerkat cannot",
        ),
        (
            "default_user_role = 'prosody:guest'",
            "role: Meerkat cannot",
        ),
        (
            "remove_permissions = {a = {'b'}}",
            "permissions: Meerkat cannot",
        ),
        (
            "modules_enabled = {'invites_register'} registration_blocklist = {'192.0.2.1'}",
            "let invited users register",
        ),
        ("modules_enabled = {'host_guard'}", "guard: Meerkat cannot"),
        (
            "Component 'c.a.example' 'muc' {modules_enabled = {'muc_rtbl'}}",
            "needs muc_rtbl_jid",
        ),
        (
            "deny_user_invites_by_roles = {'prosody:registered'}",
            "deny_user_invites_by_roles: Meerkat cannot",
        ),
        (
            "modules_enabled = {'s2s_auth_fingerprint'}",
            "s2s_auth_fingerprint: Meerkat cannot",
        ),
        (
            "default_provisioned_role = 'prosody:guest'",
            "role: Meerkat cannot",
        ),
        (
            "VirtualHost 'b.example' modules_disabled = {'c2s'}",
            "accounts of b.example log in",
        ),
        (
            "c2s_direct_tls_ssl = {verify = {'peer', 'fail_if_no_peer_cert'}}",
            "verify: Meerkat cannot",
        ),
        (
            "modules_enabled = {'external_services'} external_service_access = {'x@a.example'}",
            "access: Meerkat cannot",
        ),
        ("smacks_access = {'x@a.example'}", "access: Meerkat cannot"),
        ("print('hello')", "old:6: Lua code"),
        (
            "authentication = choose() or 'ldap'",
            "authentication: Lua code",
        ),
        (
            "modules_enabled = { choose() }",
            "modules_enabled[0]: Lua code",
        ),
        (
            "modules_enabled = { 'firewall' }",
            "firewall: Meerkat cannot",
        ),
        (
            "allow_registration = true; registration_blocklist = { 'nowhere' }",
            "registration_blocklist",
        ),
    ] {
        assert_refused(&with(more), expected);
    }
}

#[test]
fn patterns_for_names_matter_only_with_registration() {
    let closed =
        with("modules_enabled = {'block_registrations'}; block_registrations_matching = {'%b()'}");
    convert(&closed).unwrap();
    assert_refused(
        &format!("allow_registration = true\n{closed}"),
        "block_registrations_matching[0]: this restriction",
    );
}

#[test]
fn external_services_get_the_shared_defaults() {
    let result = convert(&with(
        "modules_enabled = {'external_services'}; external_service_secret = 'shared'
         external_services = {{type = 'stun'}, {type = 'turn', host = 't.example', secret = true}}",
    ));
    result.unwrap().assert_sets("modules.external_services.services = [{host = 'a.example'}, {host = 't.example', secret = 'shared'}]");
}

#[test]
fn uploads_get_the_longest_expiry_of_all_domains() {
    let result = convert(&with(
        "Component 'up.a.example' 'http_file_share'
         VirtualHost 'b.example'
         Component 'up.b.example' 'http_file_share' {http_file_share_expires_after = '90d'}",
    ));
    result
        .unwrap()
        .assert_sets("modules.upload.expire_after_days = 90");
}

#[test]
fn modules_with_imported_data_are_not_lost() {
    let result = convert(&with("modules_enabled = {'lastlog2', 'tombstones'}")).unwrap();
    result.assert_sets("modules.register.keep_deleted_days = 36500");
    assert!(!result.toml.contains("lastlog2"));
}

#[test]
fn private_ca_needs_action() {
    let converted = convert(&with("s2s_ssl = {cafile = '/partners.pem'}")).unwrap();
    converted.assert_notes("cafile: action needed");
}
