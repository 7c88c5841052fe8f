//! Keys without a conversion need attention for the values that restrict, and only for those.

use super::{assert_each_sets, assert_each_warns, convert};

const PROSODY: &str = "admins = {'nurse@a.example'} allow_registration = true
modules_enabled = {'register', 'watchregistrations', 'websocket', 'dialback'}
VirtualHost 'a.example'
";
const EJABBERD: &str = "hosts: [a.example, b.example]
listen: [{module: ejabberd_c2s, port: 5222, tls: true}, {module: ejabberd_s2s_in, port: 5269}]
";

/// Each case has a source with `VALUE`, the key, a value that restricts, and one that does not.
#[track_caller]
fn assert_value_decides(base: &str, cases: &[(&str, &str, &str, &str)]) {
    for (source, key, restrictive, harmless) in cases {
        for (value, is_restrictive) in [(restrictive, true), (harmless, false)] {
            let result = convert(&format!("{base}{}", source.replace("VALUE", value))).unwrap();
            let mut notes = result.notes.iter().filter(|note| note.key.ends_with(key));
            let needs_attention = notes.any(|note| note.needs_attention());
            assert_eq!(
                needs_attention, is_restrictive,
                "{key} = {value}:\n{}",
                result.toml
            );
        }
    }
}

#[test]
fn prosody_options_need_attention_if_they_restrict() {
    let cases = [
        ("cross_domain_websocket", "{'https://a.example'}", "true"),
        ("cross_domain_websocket", "false", "{'*'}"),
        (
            "registration_notification",
            "'$username'",
            "'$username, $ip'",
        ),
        ("additional_registration_fields", "{'email+'}", "{'email'}"),
        (
            "blocklist_on_registration_throttle_overload",
            "true",
            "false",
        ),
        (
            "unbound",
            "{forward = '127.0.0.1@9053'}",
            "{resolvconf = true}",
        ),
        ("onions_map", "{['b.example'] = 'b.onion'}", "{}"),
        ("muc_occupant_id", "false", "true"),
        ("muc_tombstone_expiry", "'1 year'", "86400 * 31"),
        ("allow_anything", "false", "true"),
        ("hide_anything", "true", "false"),
    ];
    for (key, restrictive, harmless) in cases {
        let source = format!("{key} = VALUE");
        assert_value_decides(PROSODY, &[(&source, key, restrictive, harmless)]);
    }
}

#[test]
fn wildcard_hides_no_module_or_room_default() {
    assert_each_warns(
        PROSODY,
        &[("muc_room_default_hide_media = true", "hide_media: lost")],
    );
    for (module, is_unknown) in [
        ("smacks_offline", false),
        ("smacks_gate", true),
        ("compat_gate", true),
    ] {
        let result = convert(&format!("{PROSODY}modules_enabled = {{'{module}'}}")).unwrap();
        assert_eq!(
            result.toml.contains("unknown module"),
            is_unknown,
            "{module}"
        );
    }
}

#[test]
fn ejabberd_options_need_attention_if_they_restrict() {
    let node = "modules: {mod_pubsub: {default_node_config: {VALUE}}}";
    assert_value_decides(
        EJABBERD,
        &[
            (
                "modules: {mod_http_upload: {access: all, custom_headers: {VALUE}}}",
                "custom_headers",
                "Strict-Transport-Security: max-age=600",
                "Access-Control-Allow-Origin: 'https://a.example'",
            ),
            (
                "outgoing_s2s_ipv4_address: VALUE",
                "_address",
                "192.0.2.1",
                "undefined",
            ),
            (
                "modules: {mod_offline: {store_empty_body: VALUE}}",
                "store_empty_body",
                "false",
                "true",
            ),
            (
                "captcha_limit: VALUE\nmodules: {mod_register: {captcha_protected: true}}",
                "captcha_limit",
                "5",
                "infinity",
            ),
            (
                "auth_method: anonymous\ndisable_sasl_mechanisms: [VALUE]",
                "disable_sasl_mechanisms",
                "ANONYMOUS",
                "digest-md5",
            ),
            (
                "modules: {mod_proxy65: {auth_type: VALUE}}",
                "auth_type",
                "plain",
                "anonymous",
            ),
            (
                node,
                "persist_items",
                "persist_items: false",
                "persist_items: true",
            ),
            (
                node,
                "purge_offline",
                "purge_offline: true",
                "purge_offline: false",
            ),
            (node, "subscribe", "subscribe: false", "subscribe: true"),
        ],
    );
}

#[test]
fn mongooseim_options_need_attention_if_they_restrict() {
    assert_value_decides(
        super::mongooseim::BASE,
        &[
            (
                "[modules.mod_mam.pm]\narchive_chat_markers = VALUE",
                "archive_chat_markers",
                "false",
                "true",
            ),
            (
                "[modules.mod_smart_markers]\nkeep_private = VALUE",
                "mod_smart_markers",
                "true",
                "false",
            ),
            (
                "[modules.mod_muc_light]\nequal_occupants = VALUE",
                "equal_occupants",
                "true",
                "false",
            ),
            (
                "[[listen.component]]\nport = 8888\nhidden_components = VALUE",
                "hidden_components",
                "true",
                "false",
            ),
            (
                "[modules.mod_mam.pm]\ndb_message_format = 'VALUE'",
                "db_message_format",
                "our_cipher",
                "mam_message_xml",
            ),
            (
                "[[modules.mod_muc.default_room.affiliations]]\nuser = 'tybalt'\naffiliation = 'VALUE'",
                "affiliations",
                "outcast",
                "member",
            ),
            (
                "[s2s.outgoing.tls]\nverify_mode = 'none'\nversions = [VALUE]",
                "versions",
                "'tlsv1.3'",
                "'tlsv1.2', 'tlsv1.3'",
            ),
            (
                "[s2s.outgoing.tls]\nverify_mode = 'none'\nciphers = 'VALUE'",
                "ciphers",
                "ECDHE-RSA-AES256-GCM-SHA384",
                "ECDHE-RSA-AES256-GCM-SHA384:ECDHE-RSA-AES128-GCM-SHA256",
            ),
        ],
    );
}

#[test]
fn tls_options_need_attention_if_they_are_stricter_than_meerkat() {
    let ciphers = "ssl = {ciphers = VALUE}";
    assert_value_decides(
        PROSODY,
        &[
            (
                ciphers,
                "ciphers",
                "'HIGH+kEECDH:!AES128'",
                "'HIGH+kEECDH:!RSA:!SHA:!aNULL'",
            ),
            (
                ciphers,
                "ciphers",
                "{'EECDH+AES256', 'CHACHA20'}",
                "{'EECDH+aRSA+AESGCM'}",
            ),
            (
                ciphers,
                "ciphers",
                "'!CHACHA20:HIGH'",
                "'HIGH:-AES:AESGCM:+AES128'",
            ),
            (
                ciphers,
                "ciphers",
                "'DEFAULT@SECLEVEL=4'",
                "'ECDH:!MEDIUM@STRENGTH'",
            ),
            (ciphers, "ciphers", "choose()", "''"),
            (
                "https_ssl = {[5281] = {ciphersuites = {VALUE}}}",
                "ciphersuites",
                "'TLS_AES_256_GCM_SHA384'",
                "'TLS_AES_128_GCM_SHA256'",
            ),
            (
                "ssl = {curveslist = {VALUE}}",
                "curveslist",
                "'secp384r1'",
                "'X25519', 'P-384'",
            ),
            ("ssl = {depth = VALUE}", "depth", "1", "9"),
        ],
    );
    assert_value_decides(
        EJABBERD,
        &[
            (
                "s2s_ciphers: 'HIGH:VALUE'",
                "s2s_ciphers",
                "!AES128",
                "!3DES:@STRENGTH",
            ),
            (
                "host_config: {b.example: {c2s_protocol_options: [VALUE]}}",
                "c2s_protocol_options",
                "no_tlsv1_2",
                "no_tlsv1_1",
            ),
        ],
    );
}

#[test]
fn prosody_tls_switches_are_converted() {
    assert_each_sets(
        PROSODY,
        &[
            (
                "ssl = {options = {'no_tlsv1_1', 'no_tlsv1_2'}}",
                "tls.min_version = '1.3'",
            ),
            (
                "c2s_ssl = {options = {no_tlsv1_2 = true}}",
                "tls.min_version = '1.3'",
            ),
        ],
    );
    // Prosody merges the global table with that of the host.
    let source = format!("ssl = {{options = {{'no_tlsv1_2'}}}} {PROSODY}ssl = {{dhparam = 'dh'}}");
    convert(&source)
        .unwrap()
        .assert_sets("tls.min_version = '1.3'");
    let result = convert(&format!(
        "{PROSODY}ssl = {{options = {{no_tlsv1_2 = false}}}}"
    ))
    .unwrap();
    assert!(!result.toml.contains("min_version"), "{}", result.toml);
}

#[test]
fn archiving_on_request_needs_attention_only_if_messages_are_archived_by_default() {
    let source = "modules_enabled = {'mam'} mam_smart_enable = true default_archive_policy = VALUE";
    assert_value_decides(PROSODY, &[(source, "mam_smart_enable", "true", "false")]);
}

#[test]
fn limits_that_no_key_mentions_are_kept() {
    let limits = "limits = {c2s = {rate = '20kb/s'}} modules_enabled = {'limits'} VirtualHost 'a'";
    convert(limits).unwrap().assert_sets(
        "limits = {bytes_per_second = 20_000, burst_bytes = 40_000}
         s2s = {bytes_per_second = 30_720, burst_bytes = 61_440}",
    );
    let proxy = convert(&format!("{EJABBERD}modules: {{mod_proxy65: {{}}}}")).unwrap();
    proxy.assert_sets("modules.proxy.ip = '0.0.0.0'");
    proxy.assert_notes("listens on all IPv4 addresses");
}

#[test]
fn features_without_a_source_key_are_noted() {
    let modules = "modules: {mod_roster: {}, VALUE: {}}";
    assert_value_decides(EJABBERD, &[(modules, "modules", "mod_ping", "mod_disco")]);
    let modules = "[modules.mod_disco]\n[modules.VALUE]";
    assert_value_decides(
        super::mongooseim::BASE,
        &[(modules, "modules", "mod_ping", "mod_roster")],
    );
    if crate::draft::Draft::is_supported("[[listen.admin]]\nserves = ['graphql']") {
        let api = "[[listen.http]]\nport = 5551
            handlers.mongoose_graphql_handler = [{host = '_', path = '/api/graphql', schema_endpoint = 'admin'}]";
        let result = convert(&format!("{}{api}", super::mongooseim::BASE)).unwrap();
        result.assert_notes("also serves Meerkat's own API");
    }
}

#[test]
fn http_services_that_were_closed_need_attention() {
    let upload =
        "listen: [{module: ejabberd_http, port: 5443, tls: true, request_handlers: {/a: VALUE}}]
modules: {mod_http_upload: {access: all}}";
    assert_value_decides(
        EJABBERD,
        &[(upload, "modules.upload", "mod_bosh", "mod_http_upload")],
    );
    let bosh =
        "modules_enabled = {'bosh'} consider_websocket_secure = true consider_bosh_secure = VALUE";
    assert_value_decides(PROSODY, &[(bosh, "require_tls", "false", "true")]);
}
