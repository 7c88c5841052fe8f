use super::{assert_refused, convert, convert_files};

pub const BASE: &str = "hosts: [a.example, b.example]
define_macro: {PORT: 5322, ROOMS: rooms}
listen:
  - &clients {module: ejabberd_c2s, port: PORT, starttls_required: true, access: clients, shaper: slow}
  - {<<: *clients, port: 5323, tls: true}
  - {module: ejabberd_s2s_in, port: 5269}
  - {module: ejabberd_http, port: 5280, request_handlers: {/socket: ejabberd_http_ws}}
shaper: {slow: 2000}
acl:
  admin: {user: [nurse@a.example, friar: b.example]}
  ours: {user_regexp: ''}
access_rules:
  clients: [deny: banned, allow]
";

fn with(more: &str) -> String {
    format!("{BASE}{more}")
}

#[test]
fn macros_aliases_and_old_defaults_are_resolved() {
    let result = convert(&with(
        "auth_password_format: scram
modules:
  mod_mam: {}
  mod_muc: {host: '@ROOMS@.@HOST@', access_create: [allow: admin]}
  mod_http_upload: {put_url: 'https://files.example/up/@HOST@'}",
    ));
    result.unwrap().assert_sets(
        "general.admins = ['nurse@a.example', 'friar@b.example']
         listen.c2s = [{port = 5322, tls = 'starttls'}, {port = 5323, tls = 'direct', bytes_per_second = 2000}]
         auth.mechanisms = ['SCRAM-SHA-1-PLUS', 'SCRAM-SHA-1', 'PLAIN']
         modules.websocket.extra_paths = ['/socket']
         modules.mam.default = 'never'
         modules.muc = {domain = 'rooms.@HOST@', creators = 'admins'}
         modules.upload = {expire_after_days = 'none', former_paths = ['/up/a.example', '/up/b.example']}",
    );
}

#[test]
fn spam_modules_become_lists_and_a_rule_for_strangers() {
    let result = convert(&with(
        "modules:
  mod_muc_rtbl: {}
  mod_block_strangers: {drop: true}
  mod_antispam:
    rtbl_services: [one.example, {two.example: {spam_source_domains_node: domains}}]",
    ))
    .unwrap();
    result.assert_sets(
        "modules.spam.strangers = 'refuse'
         modules.spam.list = [{service = 'xmppbl.org'}, {service = 'one.example', node = 'spam_source_domains'}, {node = 'domains'}]",
    );
    result.assert_notes("only strangers on other servers");
}

#[test]
fn blocking_local_strangers_limits_accounts_to_contacts() {
    let module = |options| with(&format!("modules: {{mod_block_strangers: {{{options}}}}}"));
    let blocking = convert(&module("allow_local_users: false")).unwrap();
    blocking.assert_sets("modules.reach.level = 'contacts'");
    let logging = convert(&module("allow_local_users: false, drop: false")).unwrap();
    assert!(
        !logging.toml.contains("[modules.reach]"),
        "{}",
        logging.toml
    );
}

#[test]
fn json_is_recognized() {
    let result = convert(
        r#"{"loglevel": "info", "hosts": ["a.example"], "listen": [{"module": "ejabberd_c2s", "port": 5222}]}"#,
    );
    result.unwrap().assert_sets("general.hosts = ['a.example']");
}

#[test]
fn includes_and_host_config_are_applied() {
    let main =
        with("certfiles: ['*.pem']\ninclude_config_file: {more.yml: {disallow: [loglevel]}}");
    let more = "loglevel: debug
host_config: {b.example: {auth_method: anonymous}}
append_host_config: {a.example: {modules: {mod_muc: {host: hall.example}, mod_odd: {}}}}";
    let result = convert_files(&[
        ("main.yml", &main),
        ("more.yml", more),
        ("fullchain.pem", "CERTIFICATE-----"),
        ("privkey.pem", "PRIVATE KEY-----"),
    ])
    .unwrap();
    result.assert_sets(
        "general.log_level = 'info'
         tls.certificates = [{}]
         domain = [{modules.muc.domain = 'hall.example'}, {name = 'b.example', auth.directory = 'anonymous'}]",
    );
    result.assert_notes("more.yml:3: append_host_config.a.example.modules.mod_odd: lost");
}

#[test]
fn first_matching_federation_clause_wins() {
    let text = with(
        "s2s_access: [deny: {server_glob: '*.bad'}, allow: {server: very.bad}, allow: {server: good}]",
    );
    convert(&text).unwrap().assert_sets(
        "s2s.policy = 'refuse'
         s2s.remote = [{domain = '*.bad', policy = 'refuse'}, {domain = 'good', policy = 'verified'}]",
    );
}

#[test]
fn restrictions_without_a_counterpart_are_errors() {
    for (more, expected) in [
        (
            "host_config: {a.example: {acl: {banned: {user_glob: ty*}}}}\nhost_config: {a.example: {acl: {}}}",
            "listen[0].access",
        ),
        ("acl: {banned: {user_glob: ty*}}", "listen[0].access"),
        (
            "s2s_access: [deny: {server_regexp: bad}, allow]",
            "old:14: s2s_access",
        ),
        (
            "modules: {mod_muc: {access: {allow: ours}}}",
            "mod_muc.access",
        ),
        (
            "modules: {mod_muc: {access_future: nobody}}",
            "access_future",
        ),
        (
            "modules: {mod_register: {access: [deny: {shared_group: staff}, allow]}}",
            "mod_register.access",
        ),
        (
            "modules: {mod_register: [ip_access: {allow: {ip: 10.0.0.0/8, user: nurse}}]}",
            "ip_access",
        ),
        (
            "modules: {mod_antispam: {spam_urls_file: /urls}}",
            "spam_urls_file: Meerkat cannot",
        ),
        (
            "modules: {mod_muc: {default_room_options: {captcha_protected: true}}}",
            "captcha_protected: Meerkat cannot",
        ),
        (
            "ca_file: /a.pem\nhost_config: {b.example: {s2s_cafile: /b.pem}}",
            "s2s.ca: differs",
        ),
        (
            "auth_method: ldap\nldap_encrypt: TLS",
            "ldap_encrypt: the value is not valid",
        ),
        ("auth_method: [pam, anonymous]", "auth_method[0]"),
        (
            "auth_method: ldap\nldap_base: o=a\nhost_config: {b.example: {ldap_base: o=b}}",
            "auth.ldap.base: differs",
        ),
    ] {
        assert_refused(&with(more), expected);
    }
}

#[test]
fn acl_with_all_domains_is_local() {
    let with_servers = |servers: &str| {
        with(&format!(
            "acl: {{here: {{server: [{servers}]}}}}\nmodules: {{mod_http_upload: {{access: {{allow: here}}}}}}"
        ))
    };
    convert(&with_servers("a.example, b.example")).unwrap();
    assert_refused(&with_servers("a.example"), "mod_http_upload.access");
}

#[test]
fn uploads_and_turn_default_to_the_rule_named_local() {
    for module in [
        "mod_http_upload: {}",
        "mod_stun_disco: {services: [{host: a.example, port: 3478, type: stun}]}",
    ] {
        let text = |rule: &str| with(&format!("  {rule}\nmodules: {{{module}}}"));
        convert(&text("local: {allow: ours}")).unwrap();
        assert_refused(&text("local: {allow: admin}"), "access_rules.local");
        let undefined = convert(&text("")).unwrap();
        undefined.assert_notes("access_rules.local: more open");
    }
}

#[test]
fn node_creation_cannot_be_restricted_in_pep() {
    let text = |plugins: &str| {
        with(&format!(
            "modules: {{mod_pubsub: {{plugins: [{plugins}], access_createnode: {{allow: admin}}}}}}"
        ))
    };
    let converted = convert(&text("flat")).unwrap();
    converted.assert_sets("modules.pubsub.creators = 'admins'");
    assert_refused(&text("flat, pep"), "create PEP nodes");
}

#[test]
fn container_defaults_grant_no_access() {
    let text = "hosts: [a.example]
ca_file: /home/ejabberd/conf/cacert.pem
listen: [{module: ejabberd_c2s, port: 5222}]
acl:
  admin: {user: [ADMIN, nurse]}
  loopback: {ip: [127.0.0.0/8, '::1/128', '::FFFF:127.0.0.1/128']}
modules: {mod_register: {ip_access: {allow: loopback}}}";
    let converted = convert(text).unwrap();
    converted.assert_sets("general.admins = ['nurse@a.example']");
    converted.assert_sets("modules.register.networks = ['127.0.0.0/8', '::1/128']");
    converted.assert_notes("the macro ADMIN is not defined");
    assert_refused(&text.replace("0.1/128", "0.1/95"), "ip_access");
}

#[test]
fn admins_need_the_right_in_every_domain() {
    let text = with("append_host_config: {b.example: {access_rules: {configure: {deny: all}}}}");
    convert(&text)
        .unwrap()
        .assert_notes("configure: action needed");
}

#[test]
fn error_names_the_section_that_hides_a_rule() {
    let text = with("host_config: {b.example: {access_rules: {other: allow}}}");
    assert_refused(&text, "use `append_host_config`");
}

#[test]
fn tls_requirements_are_kept() {
    let result = convert(
        "hosts: [a.example]
s2s_use_starttls: required_trusted
modules: {mod_s2s_dialback: {}}
listen:
  - {module: ejabberd_http, port: 80, request_handlers: {/acme: ejabberd_acme}}
  - {module: ejabberd_http, port: 443, tls: true, http_bind: true}",
    );
    result.unwrap().assert_sets(
        "s2s.policy = 'verified'
         modules = {bosh.enabled = true, websocket.require_tls = true}",
    );
}

#[test]
fn causes_of_failing_logins_are_noted() {
    let result = convert(&with(
        "auth_method: ldap\nldap_base: o=a\nldap_encrypt: tls",
    ))
    .unwrap();
    result.assert_sets("modules.websocket.require_tls = false");
    result.assert_notes("auth.ldap.ca: action needed");
    result.assert_notes("listen.http: action needed");
}

#[test]
fn quoted_scalar_may_continue_without_indentation() {
    let result = convert(&with("modules:\n  mod_register:\n    welcome_message:\n      subject: 'It''s\nus'\n      body: \"Ça \\\"va\\\"\nbien\"")).unwrap();
    result.assert_sets("modules.register.welcome_message = 'Ça \"va\" bien'");
    assert_refused(&with("acme:\n  contact: \"open\nend"), "old:15: not YAML");
}

#[test]
fn definitions_of_a_host_replace_the_global_ones() {
    let global = with(
        "  signup: {allow: all}
modules: {mod_register: {access: signup}, mod_muc: {access_create: {allow: ours}}}",
    );
    for (more, expected) in [
        ("", "modules.register.enabled = true"),
        (
            "host_config: {b.example: {access_rules: {clients: [allow]}}}",
            "modules.register.enabled = false",
        ),
        (
            "host_config: {b.example: {acl: {ours: {user: nurse}}}}",
            "domain = [{name = 'b.example', modules.muc.creators = ['nurse@b.example']}]",
        ),
        (
            "append_host_config: {b.example: {acl: {ours: {user: nurse}}}}",
            "domain = [{name = 'b.example', modules.muc.creators = ['nurse@b.example']}]",
        ),
    ] {
        convert(&format!("{global}\n{more}"))
            .unwrap()
            .assert_sets(expected);
    }
}

#[test]
fn admins_need_the_right_to_configure() {
    for (more, are_admins) in [
        ("  configure: {allow: admin}", true),
        (
            "modules: {mod_configure: {access: [allow: [acl: admin]]}}",
            true,
        ),
        ("  configure: {allow: operators}", false),
        ("  configure: {allow: [admin, loopback]}", false),
        ("modules: {mod_configure: {access: none}}", false),
    ] {
        let result = convert(&with(more)).unwrap();
        assert_eq!(
            result.toml.contains("nurse@a.example"),
            are_admins,
            "{more}"
        );
    }
}

#[test]
fn private_ca_limits_federation() {
    convert(&with("ca_file: /partners.pem"))
        .unwrap()
        .assert_sets("s2s.ca = '/partners.pem'");
}
