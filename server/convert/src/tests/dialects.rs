//! Settings whose effect on the old server is not what their text suggests.

use super::{
    assert_each_sets, assert_each_warns, assert_refused, convert, convert_files, ejabberd,
    mongooseim,
};

const HOST: &str = " VirtualHost 'a.example' ";

#[test]
fn bare_m_is_a_minute_in_ejabberd_and_a_month_in_prosody() {
    assert_each_sets(
        ejabberd::BASE,
        &[(
            "modules: {mod_stream_mgmt: {resume_timeout: 10m}}",
            "c2s.resume_seconds = 600",
        )],
    );
    assert_each_sets(
        HOST,
        &[(
            "modules_enabled = {'mam'} archive_expires_after = '1m'",
            "modules.mam.retention_days = 31",
        )],
    );
}

#[test]
fn prosodys_hosts_do_not_widen_global_options() {
    let global =
        "modules_enabled = {'dialback', 's2s_blacklist', 'websocket'} s2s_secure_auth = true
        s2s_blacklist = {'spam.example'} access_control_allow_origins = {'https://a.example'}
        interfaces = {'127.0.0.1'}";
    assert_each_sets(
        &format!("{global}{HOST}"),
        &[
            ("s2s_secure_auth = false", "s2s.policy = 'verified'"),
            (
                "s2s_insecure_domains = {'weak.example'}",
                "s2s.remote = [{domain = 'spam.example'}]",
            ),
            (
                "s2s_blacklist = {'troll.example'}",
                "s2s.remote = [{domain = 'spam.example'}, {domain = 'troll.example'}]",
            ),
            (
                "modules_enabled = {'s2s_whitelist'} s2s_whitelist = {'*.example.org', 'b.example'}",
                "s2s = {policy = 'refuse', remote = [{domain = 'b.example'}]}",
            ),
            (
                "access_control_allow_origins = {'*'}",
                "modules.websocket.origins = ['https://a.example']",
            ),
            (
                "Component 'p.a.example' 'proxy65' proxy65_interfaces = {'*'}",
                "modules.proxy.ip = '127.0.0.1'",
            ),
        ],
    );
}

#[test]
fn prosodys_modules_are_off_without_their_dependencies() {
    let global = "modules_enabled = {'register', 'invites_adhoc', 'invites_register', 'bookmarks'}
        allow_registration = true registration_invite_only = false allow_user_invites = true";
    assert_each_sets(
        &format!("{global}{HOST}modules_disabled = "),
        &[
            (
                "{}",
                "modules = {register = {enabled = true, self_service = true}, invites.who = 'everybody', pep.enabled = true}",
            ),
            (
                "{'register_ibr'}",
                "modules = {register.enabled = false, invites.who = 'admins'}",
            ),
            (
                "{'user_account_management'}",
                "modules.register.self_service = false",
            ),
            ("{'invites'}", "modules.invites.enabled = false"),
            ("{'pep'}", "modules.pep.enabled = false"),
            (
                "{'http'} modules_enabled = {'bosh', 'websocket', 'http_file_share'}",
                "listen.http = []\nmodules = {bosh.enabled = false, upload.enabled = false}",
            ),
        ],
    );
}

#[test]
fn prosodys_global_values() {
    for (global, expected) in [
        ("log = '/dev/null'", "general.log_level = 'none'"),
        ("log = '*syslog'", "general.log_level = 'info'"),
        (
            "log = {debug = '/dev/null', error = '/var/log/error'}",
            "general.log_level = 'error'",
        ),
        (
            "modules_enabled = {'time', ENV_UNSET, 'mam'}",
            "modules = {time.enabled = true, mam.enabled = false}",
        ),
        (
            "admins = {'', 'nurse@a.example'}",
            "general.admins = ['nurse@a.example']",
        ),
        (
            "modules_enabled = {'http_file_share'}",
            "modules.devices.account_page = false",
        ),
        (
            "modules_enabled = {'cloud_notify'} s2s_timeout = 30 csi_queue_size = 9 push_max_hibernation_timeout = 60",
            "s2s.connect_seconds = 30\nmodules = {csi.held_stanzas = 9, push.hibernation_seconds = 60}",
        ),
    ] {
        convert(&format!("{global}{HOST}"))
            .unwrap()
            .assert_sets(expected);
    }
}

#[test]
fn prosodys_rule_for_creating_rooms() {
    assert_each_sets(
        HOST,
        &[
            (
                "Component 'rooms.chat.a.example' 'muc' restrict_room_creation = 'local'",
                "modules.muc.creators = 'admins'",
            ),
            (
                "Component 'c.a.example' 'muc' restrict_room_creation = 'false'",
                "modules.muc.creators = 'admins'",
            ),
        ],
    );
    for value in ["'local'", "false"] {
        let text = format!("{HOST}Component 'c.a.example' 'muc' restrict_room_creation = {value}");
        assert!(!convert(&text).unwrap().toml.contains("creators"));
    }
}

#[test]
fn prosodys_differences_that_cannot_be_converted() {
    assert_each_warns(
        HOST,
        &[
            (
                "Include '/nonexistent/*.lua'",
                "Include: action needed: the directory",
            ),
            ("modules_enabled = {ENV_UNSET, 'mam'}", "its first nil"),
            (
                "modules_enabled = {'mam'} Component 'c.a.example' 'muc'",
                "on c.a.example, an owner can now enable an archive",
            ),
            (
                "modules_enabled = {'saslauth'} VirtualHost 'b.example'",
                "the accounts of b.example can log in",
            ),
        ],
    );
    let text = format!("{HOST}Include 'conf.d/*.lua'");
    let empty = convert_files(&[("main", &text), ("conf.d/README", "")]).unwrap();
    assert!(!empty.toml.contains("Include"));
    assert_refused(&format!("{HOST}darknet_only = true"), "through I2P");
}

#[test]
fn ejabberds_implicit_values() {
    assert_each_sets(
        ejabberd::BASE,
        &[
            ("", "listen.http = [{bytes_per_second = 2000}]"),
            (
                "modules: {mod_muc: {}}",
                "modules.muc.rooms_per_session = 100",
            ),
            (
                "disable_sasl_mechanisms: [PLAIN]\nauth_password_format: scram
append_host_config: {b.example: {disable_sasl_mechanisms: [SCRAM-SHA-1-PLUS]}}",
                "domain = [{name = 'b.example', auth.mechanisms = ['SCRAM-SHA-1']}]",
            ),
            (
                "c2s_protocol_options: [no_tlsv1_2]
listen: [{module: ejabberd_c2s, port: 1, protocol_options: [no_sslv3]}]",
                "tls.min_version = '1.3'",
            ),
            (
                "modules: {mod_register: {allow_modules: [mod_register]}, mod_invites: {access_create_account: all}}",
                "modules.invites.who = 'admins'",
            ),
            (
                "acl: {banned: {server: spam.example, user: tybalt@a.example}}\ns2s_access: clients",
                "c2s.denied_accounts = ['tybalt@a.example']\ns2s.remote = [{domain = 'spam.example', policy = 'refuse'}]",
            ),
        ],
    );
    let denied = Vec::from_iter((0..60).map(|n| format!("10.{n}.0.1"))).join(", ");
    assert_each_sets(
        &format!("{}acl: {{bots: {{ip: [{denied}]}}}}\n", ejabberd::BASE),
        &[(
            "modules: {mod_register: {access: none, ip_access: [deny: bots, allow]}}",
            "modules.register.enabled = false",
        )],
    );
}

#[test]
fn ejabberds_host_keyword_is_expanded() {
    convert(
        "hosts: [a.example]
acl: {admin: {user: nurse}}
modules:
  mod_stun_disco: {access: all, services: [{host: 'stun.@HOST@', type: stun}]}
  mod_disco: {server_info: [{name: abuse-addresses, urls: ['mailto:abuse@@HOST@']}]}
  mod_register: {welcome_message: {body: 'This is @HOST@'}, registration_watchers: ['nurse@@HOST@']}",
    )
    .unwrap()
    .assert_sets(
        "modules.external_services.services = [{host = 'stun.a.example'}]
         modules.contact.abuse = ['mailto:abuse@a.example']
         modules.register = {welcome_message = 'This is a.example', notify_admins = true}",
    );
}

#[test]
fn ejabberds_differences_that_cannot_be_converted() {
    assert_each_warns(
        ejabberd::BASE,
        &[
            ("", "general.admins: more open"),
            (
                "modules: {mod_muc: {access_register: {allow: ours}}}",
                "access_register: more open",
            ),
            (
                "listen: [{module: ejabberd_http, port: 1, tls: true, protocol_options: [no_tlsv1_2], http_bind: true}]",
                "protocol_options: more open",
            ),
            (
                "c2s_cafile: /nonexistent/ca.pem\nlisten: [{module: ejabberd_c2s, port: 1, tls: true, tls_verify: true}]",
                "c2s_cafile: action needed: the file does not exist",
            ),
            (
                "host_config: {b.example: {s2s_access: none, modules: {mod_block_strangers: {allow_local_users: false}}}}",
                "the accounts of b.example can reach their mutual contacts",
            ),
        ],
    );
    assert_each_warns(
        "hosts: [a.example]
listen:
  - {module: ejabberd_http, port: 5443, tls: true, http_bind: true}
  - {module: ejabberd_http, port: 5281, ip: 127.0.0.1, http_bind: true}
",
        &[(
            "  - {module: ejabberd_http, port: 80, request_handlers: {/acme: ejabberd_acme}}",
            "listen[2].port: more open",
        )],
    );
}

#[test]
fn ejabberds_refusals_name_their_cause() {
    for (more, expected) in [
        ("auth_method: jwt", "[auth.jwt]"),
        (
            "listen: [{module: ejabberd_c2s, port: 1, access: {allow: {server: '*.example'}}}]",
            "login rules",
        ),
        (
            "auth_method: ldap\ndisable_sasl_mechanisms: [PLAIN]",
            "needs a mechanism for passwords",
        ),
        (
            "modules: {mod_muc: {access: misspelled}}",
            "check that the rule and its ACL are defined",
        ),
    ] {
        assert_refused(&format!("{}{more}", ejabberd::BASE), expected);
    }
}

#[test]
fn mongooseims_tokens_keep_their_lifetime() {
    assert_each_sets(
        &format!("{}[modules.mod_fast_auth_token]\n", mongooseim::BASE),
        &[
            ("", "auth.fast = {days = 3, rotate_hours = 66}"),
            (
                "validity_period.access = {value = 48, unit = 'hours'}",
                "auth.fast = {days = 2, rotate_hours = 42}",
            ),
        ],
    );
}

#[test]
fn mongooseims_differences_that_cannot_be_converted() {
    let api = |ip, port, user| {
        format!(
            "[[listen.http]]\nip_address = '{ip}'\nport = {port}
             handlers.mongoose_admin_api = [{{host = '_', path = '/api', username = '{user}', password = 'Zk3vQ9x7LmP2'}}]\n"
        )
    };
    let optional = "[[listen.c2s]]\nport = 1
        tls = {cacertfile = '/nonexistent/ca.pem', disconnect_on_failure = false}
        [auth]\nsasl_mechanisms = ['external', 'plain']\npki = {}\nrdbms = {}";
    assert_each_warns(
        mongooseim::BASE,
        &[
            (
                &(api("127.0.0.1", 1, "cron") + &api("0.0.0.0", 2, "backend")),
                "http[0].handlers.mongoose_admin_api[0].username: more open",
            ),
            (
                "[[listen.s2s]]\nport = 1\ntls.mode = 'starttls_required'",
                "s2s.policy: more open",
            ),
            ("[modules.mod_muc]", "rooms_per_session: more open"),
            (
                "[modules.mod_muc]\n[modules.mod_mam.pm]",
                "an owner can now enable an archive",
            ),
            (
                "[[access.mam_lookup_messages_shaper]]\nacl = 'all'\nvalue = 'slow'\n[modules.mod_mam.pm]",
                "archive queries are not throttled",
            ),
            (
                "[[listen.c2s]]\nport = 1\ntls = {certfile = 'other.pem', verify_mode = 'none'}",
                "other.pem, priv/ssl/missing.pem: the file",
            ),
            (
                "[[listen.http]]\nport = 1\nhandlers.mod_bosh = [{host = 'hidden.example', path = '/b'}]",
                "mod_bosh[0].host: more open",
            ),
            (optional, "set `client_certificates` here"),
        ],
    );
}
