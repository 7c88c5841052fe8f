//! Settings that differ between domains.

use super::{
    assert_each_sets, assert_each_warns, assert_refused, convert, ejabberd, mongooseim, prosody,
};

#[test]
fn each_domain_keeps_its_upload_host() {
    let base = "VirtualHost 'hidden.onion' Component 'up.hidden.onion' 'http_file_share' VirtualHost 'b.example' ";
    assert_each_sets(
        base,
        &[
            (
                "Component 'up.b.example' 'http_file_share'",
                "modules.upload.base_url = 'https://up.@HOST@:5281'",
            ),
            (
                "Component 'up.b.example' 'http_file_share' http_external_url = 'https://files.example/'",
                "domain = [{modules.upload.base_url = 'https://files.example'}, {modules.upload.base_url = 'https://up.hidden.onion:5281'}]",
            ),
            (
                "",
                "domain = [{name = 'hidden.onion', modules.upload.base_url = 'https://up.hidden.onion:5281'}]",
            ),
        ],
    );
    assert_eq!(convert(base).unwrap().toml.matches("base_url").count(), 1);
    assert_each_sets(
        ejabberd::BASE,
        &[(
            "modules: {mod_http_upload: {}}",
            "modules.upload.base_url = 'https://@HOST@:5443'",
        )],
    );
}

#[test]
fn one_domains_address_does_not_serve_the_others() {
    let result = convert("VirtualHost 'hidden.onion' http_external_url = 'http://hidden.onion' VirtualHost 'b.example'").unwrap();
    assert!(!result.toml.contains("\nhttp_url"));
    result.assert_notes(r#"hidden.onion = "http://hidden.onion", b.example = the default"#);
}

#[test]
fn domain_without_an_archive_is_not_archived() {
    let expected = "modules.mam.default = 'always'\ndomain = [{name = 'b.example', modules.mam.default = 'never'}]";
    assert_each_sets(
        prosody::BASE,
        &[
            (
                "VirtualHost 'b.example' default_archive_policy = false",
                expected,
            ),
            (
                "VirtualHost 'b.example' modules_disabled = {'mam'}",
                expected,
            ),
            (
                "VirtualHost 'b.example' storage = {archive = 'memory'}",
                expected,
            ),
        ],
    );
    assert_each_sets(
        ejabberd::BASE,
        &[(
            "host_config: {a.example: {modules: {mod_mam: {default: always}}}}",
            expected,
        )],
    );
    let types =
        mongooseim::BASE.replace("[general]", "[general]\nhost_types = ['kept', 'private']");
    assert_each_sets(
        &types,
        &[(
            "[[host_config]]\nhost_type = 'kept'\nmodules.mod_mam.pm = {}",
            "modules.mam.default = 'never'",
        )],
    );
}

#[test]
fn restrictions_stay_with_their_domains() {
    let isolated = "domain = [{name = 'a.example', modules.reach.level = 'server'}]";
    assert_each_sets(
        prosody::BASE,
        &[
            (
                "VirtualHost 'b.example' Component 'c.example' 'muc' parent_host = 'b.example' restrict_room_creation = 'local'",
                "domain = [{name = 'b.example', modules.muc.creators = ['b.example']}]",
            ),
            (
                "modules_disabled = {'s2s'} VirtualHost 'b.example'",
                isolated,
            ),
            (
                "modules_enabled = {'isolate_host'} isolate_except_domains = {'c.example'} VirtualHost 'b.example'",
                "domain = [{name = 'a.example', modules.reach = {level = 'domain', except = ['c.example']}}]",
            ),
            (
                "Component 'c.a.example' 'muc' restrict_room_creation = true VirtualHost 'b.example' Component 'c.b.example' 'muc'",
                "domain = [{name = 'a.example', modules.muc.creators = []}]",
            ),
        ],
    );
    assert_each_sets(
        mongooseim::BASE,
        &[(
            "[[host_config]]\nhost = 'a.example'\ns2s.default_policy = 'deny'",
            isolated,
        )],
    );
}

#[test]
fn shared_key_gets_the_private_value() {
    let result = convert(
        "VirtualHost 'a.example' Component 'c.a.example' 'muc'
           modules_enabled = {'muc_mam'} muc_room_default_public_jids = true
         VirtualHost 'b.example' Component 'c.b.example' 'muc'
           muc_room_default_members_only = true muc_room_default_allow_pm = 'moderator'",
    )
    .unwrap();
    result.assert_sets("modules.muc = {archive = false, non_anonymous = false, members_only = true, private_messages = 'moderators'}");
    result.assert_notes("archive: stricter: false now applies to all domains. They had: a.example = true, b.example = false");
}

#[test]
fn notes_name_each_domain_and_value_but_no_secret() {
    let relays = "modules_enabled = {'turn_external'} turn_external_secret = 'HIDDEN' VirtualHost 'b.example'";
    assert_each_warns(
        prosody::BASE,
        &[
            (
                "VirtualHost 'b.example' modules_disabled = {'offline'}",
                "a.example = true, b.example = false",
            ),
            (
                relays,
                r#"a.example = ["a.example"] (list 1), b.example = the default"#,
            ),
        ],
    );
    assert_eq!(
        convert(&format!("{}{relays}", prosody::BASE))
            .unwrap()
            .toml
            .matches("HIDDEN")
            .count(),
        1
    );
    assert_refused(
        &format!(
            "{}auth_method: ldap\nldap_password: one\nhost_config: {{b.example: {{ldap_password: two}}}}",
            ejabberd::BASE
        ),
        "password: differs between domains (a.example = value 1, b.example = value 2)",
    );
}

#[test]
fn webhook_gets_only_its_domains_events() {
    assert_each_sets(
        mongooseim::BASE,
        &[(
            "[outgoing_pools.http.http_pool.connection]\nhost = 'https://app.example'
             [[host_config]]\nhost = 'a.example'\nmodules.mod_event_pusher.http.handlers = [{}]",
            "webhook = [{domains = ['a.example']}]",
        )],
    );
}

#[test]
fn registration_needs_a_network_of_every_domain() {
    assert_each_sets(
        ejabberd::BASE,
        &[(
            "modules: {mod_register: {ip_access: {allow: {ip: 10.0.0.0/8}}}}
host_config: {b.example: {modules: {mod_register: {ip_access: {allow: {ip: 10.1.0.0/16}}}}}}",
            "modules.register.networks = ['10.1.0.0/16']",
        )],
    );
}

#[test]
fn onion_relay_is_not_announced_to_other_domains() {
    let result = convert(
        "modules_enabled = {'turn_external'} turn_external_secret = 'shared'
         VirtualHost 'hidden.onion' VirtualHost 'b.example'",
    )
    .unwrap();
    result.assert_sets(
        "modules.external_services.services = [{host = 'b.example'}, {host = 'b.example'}]",
    );
    result.assert_notes("services: action needed");
}

#[test]
fn one_restricted_domain_does_not_list_all_domains_for_each() {
    let hosts =
        (0..50).map(|n| format!("VirtualHost 'h{n}.example' Component 'c.h{n}.example' 'muc' "));
    let result = convert(&(String::from_iter(hosts) + "restrict_room_creation = true")).unwrap();
    result.assert_sets("domain = [{name = 'h49.example', modules.muc.creators = []}]");
    assert_eq!(result.toml.matches("creators").count(), 1);
}

#[test]
fn shared_values_that_disable_a_feature_need_action() {
    let base =
        "[general]\nhosts = []\nhost_types = ['paid', 'free']\ndefault_server_domain = 'a.example'
        [[host_config]]\nhost_type = 'paid'\n";
    let network = |address| {
        format!(
            "modules.mod_register.ip_access = [{{address = '{address}', policy = 'allow'}}, {{address = '0.0.0.0/0', policy = 'deny'}}]\n"
        )
    };
    let disjoint = format!(
        "{}[[host_config]]\nhost_type = 'free'\n{}",
        network("192.0.2.0/24"),
        network("127.0.0.0/8")
    );
    assert_each_warns(
        base,
        &[
            (
                "modules.mod_mam.pm = {}",
                "modules.mam.default: action needed: \"never\"",
            ),
            (
                "modules.mod_domain_isolation = {}",
                "modules.reach.level: action needed",
            ),
            (&disjoint, "the domains share no network"),
        ],
    );
    assert_each_sets(base, &[(&disjoint, "modules.register.enabled = false")]);
}
