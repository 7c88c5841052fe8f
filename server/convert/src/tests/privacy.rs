//! A result is never more open or less private than its source, without an error or a warning.

use super::{
    assert_each_sets, assert_each_warns, assert_refused, convert, ejabberd, mongooseim, prosody,
};

#[test]
fn private_settings_are_kept() {
    assert_each_sets(
        prosody::BASE,
        &[
            (
                "storage = {archive = 'memory'}",
                "modules.mam.enabled = false",
            ),
            ("default_storage = 'memory'", "modules.mam.enabled = false"),
            (
                "archive_store = 'old' storage = {old = 'none'}",
                "modules.mam.enabled = false",
            ),
            (
                "default_storage = 'memory' storage = {archive = 'sql'}",
                "modules.mam.enabled = true",
            ),
            (
                "Component 'c.a.example' 'muc' modules_enabled = {'muc_mam'} storage = 'memory'",
                "modules.muc.archive = false",
            ),
            (
                "archive_expires_after = 0",
                "modules.mam.retention_days = 1",
            ),
            (
                "Component 'p.a.example' 'proxy65' proxy65_ports = {}",
                "modules.proxy.enabled = false",
            ),
            (
                "Component 'p.a.example' 'proxy65' interface = '::1'",
                "modules.proxy.ip = '::1'",
            ),
            (
                "modules_enabled = {'uptime'}",
                "modules.last_activity.enabled = false",
            ),
        ],
    );
    for (global, expected) in [
        (
            "interfaces = {'127.0.0.1'}",
            "listen.metrics = [{ip = '127.0.0.1'}]",
        ),
        (
            "log = {{levels = {min = 'warn'}, to = 'console'}}",
            "general.log_level = 'warn'",
        ),
        (
            "enabled = false VirtualHost 'b.example' {enabled = true}",
            "general.hosts = ['b.example']",
        ),
        (
            "allow_registration = true VirtualHost 'a.example' allow_registration = allow_registration or false",
            "modules.register.enabled = false",
        ),
        ("log = {}", "general.log_level = 'none'"),
        ("tls_profile = 'modern'", "tls.min_version = '1.3'"),
    ] {
        convert(&format!("{global}\n{}", prosody::BASE))
            .unwrap()
            .assert_sets(expected);
    }
}

#[test]
fn other_differences_ask_for_attention() {
    assert_each_warns(
        prosody::BASE,
        &[
            (
                "storage = {archive = 'memory'}",
                "storage.archive: action needed",
            ),
            (
                "storage = {offline = 'memory'}",
                "storage.offline: less private",
            ),
            (
                "Component 'c.a.example' 'muc' storage = 'memory'",
                "storage: less private",
            ),
            ("archive_expires_after = '1h'", "rounded up"),
            (
                "modules_disabled = {'presence'}",
                "`presence` cannot be disabled",
            ),
            ("authorization = 'custom'", "authorization: lost"),
            ("mam_smart_enable = true", "mam_smart_enable: less private"),
            (
                "modules_enabled = {'doorman'}",
                "doorman: lost: unknown module",
            ),
            (
                "modules_enabled = {'pubsub'}",
                "moves from a.example to pubsub.a.example",
            ),
            ("modules_enabled = {'turn_external'}", "set its `secret`"),
        ],
    );
    assert_each_warns(
        ejabberd::BASE,
        &[
            (
                "modules: {mod_invites: {}, mod_register: {access: none}}",
                "does not apply to invited users",
            ),
            (
                "api_permissions: {few: {who: admin, what: status}}",
                "api_permissions: more open",
            ),
            ("s2s_protocol_options: [no_tlsv1_2]", "TLS 1.2 is accepted"),
            (
                "registration_timeout: 90 days\nmodules: {mod_register: {}}",
                "per_address_seconds: more open",
            ),
            (
                "host_config: {b.example: {define_keyword: {MODE: never}}}",
                "define_keyword: action needed",
            ),
            (
                "modules: {Elixir.Doorman: {}}",
                "Doorman: lost: unknown module",
            ),
            (
                "modules: {mod_muc: {default_room_options: {allow_query_users: false}}}",
                "allow_query_users: more open",
            ),
            (
                "modules: {mod_muc: {max_room_name: 9}}",
                "max_room_name: lost",
            ),
            (
                "shaper_rules: {max_user_sessions: {1: admin, 5: all}}",
                "max_user_sessions: more open",
            ),
            (
                "modules: {mod_stun_disco: {services: [{host: t.example, port: 3478, type: turn}]}}",
                "services[0]: action needed",
            ),
        ],
    );
    assert_each_warns(
        mongooseim::BASE,
        &[
            (
                "own = [{}]\n[[access.own]]\nacl = 'own'\nvalue = 'allow'\n[modules.mod_muc]\naccess_create = 'own'",
                "access_create: more open",
            ),
            ("[[listen.component]]\nport = 1\ntls = {}", "have no TLS"),
            ("[modules.mod_inbox]", "less private: chats are archived"),
            (
                "[modules.mod_mam.muc]\n[modules.mod_muc_light]",
                "the rooms of muclight.@HOST@",
            ),
        ],
    );
}

#[test]
fn limits_on_federation_are_errors_unless_it_is_disabled() {
    for (more, feature) in [
        (
            "modules_enabled = {'onions'} onions_only = true",
            "no federation through Tor",
        ),
        (
            "modules_enabled = {'onions'} onions_tor_all = true",
            "no federation through Tor",
        ),
        (
            "Component 'c.a.example' 'muc' modules_enabled = {'muc_local_only'} muc_local_only = {'hall@c.a.example'}",
            "no rooms for local users only",
        ),
    ] {
        let text = format!("{}{more}", prosody::BASE);
        assert_refused(&text, feature);
        convert(&format!("modules_disabled = {{'s2s'}}\n{text}")).unwrap();
    }
}

#[test]
fn registration_stays_closed_behind_an_untrusted_proxy() {
    assert_each_sets(
        ejabberd::BASE,
        &[(
            "trusted_proxies: all\nmodules: {mod_register: {ip_access: {allow: {ip: 127.0.0.1}}}}",
            "modules.register.enabled = false",
        )],
    );
}
