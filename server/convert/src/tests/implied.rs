//! Restrictions that follow from a key or a module that the source lacks, and errors that are easy
//! to act on.

use super::{
    Conversion, assert_each_sets, assert_each_warns, assert_refused, convert, ejabberd, mongooseim,
    prosody,
};

#[track_caller]
fn assert_lacks_note(result: &Conversion, text: &str) {
    let is_noted = (result.notes.iter()).any(|note| note.to_string().contains(text));
    assert!(!is_noted, "unexpected {text} in:\n{}", result.toml);
}

#[test]
fn shaper_without_a_burst_allows_one_second_of_data() {
    let source = |shaper| {
        format!(
            "hosts: [a.example]\nshaper: {{slow: {shaper}}}\nlisten:
  - {{module: ejabberd_c2s, port: 1, shaper: slow}}
  - {{module: ejabberd_s2s_in, port: 2, shaper: slow}}
  - {{module: ejabberd_service, port: 3, shaper: slow}}
  - {{module: ejabberd_http, port: 4, request_handlers: {{/ws: ejabberd_http_ws}}}}"
        )
    };
    for (shaper, burst) in [
        ("50000", 50_000),
        ("{rate: 50000}", 50_000),
        ("{rate: 3000, burst_size: 20000}", 20_000),
        ("1000", 10_000),
    ] {
        let result = convert(&source(shaper)).unwrap();
        result.assert_sets(&format!("s2s.burst_bytes = {burst}"));
        for kind in ["c2s", "component", "http"] {
            result.assert_sets(&format!("listen.{kind} = [{{burst_bytes = {burst}}}]"));
        }
        if shaper == "1000" {
            result.assert_notes("the burst is 10000 bytes");
        } else {
            assert_lacks_note(&result, "the burst is");
        }
    }
    let unlimited = convert(&source("infinity")).unwrap();
    assert!(
        !unlimited.toml.contains("burst_bytes"),
        "{}",
        unlimited.toml
    );
}

#[test]
fn larger_burst_than_mongooseims_needs_attention() {
    for kind in ["c2s", "s2s", "component"] {
        let listener =
            format!("[[listen.{kind}]]\nport = 1\nshaper = 'slow'\n[shaper.slow]\nmax_rate = 2000");
        assert_each_warns(mongooseim::BASE, &[(&listener, "set `burst_bytes`")]);
    }
    assert_lacks_note(&convert(mongooseim::BASE).unwrap(), "burst_bytes");
}

#[test]
fn federation_that_ejabberd_could_not_authenticate_needs_attention() {
    const NOTE: &str = "ejabberd could authenticate no server";
    assert_each_warns(
        ejabberd::BASE,
        &[("", NOTE), ("s2s_use_starttls: false", NOTE)],
    );
    for more in [
        "s2s_use_starttls: optional",
        "modules: {mod_s2s_dialback: {}}",
        "s2s_access: none",
    ] {
        assert_lacks_note(
            &convert(&format!("{}{more}", ejabberd::BASE)).unwrap(),
            NOTE,
        );
    }
    let direct = "hosts: [a.example]\nlisten: [{module: ejabberd_s2s_in, port: 5270, tls: true}]";
    assert_lacks_note(&convert(direct).unwrap(), NOTE);
}

#[test]
fn bosh_handler_without_its_module_needs_attention() {
    const NOTE: &str = "not all of them loaded mod_bosh";
    for handler in ["http_bind: true", "request_handlers: {/bosh: mod_bosh}"] {
        let source = format!(
            "hosts: [a.example, b.example]\nlisten: [{{module: ejabberd_http, port: 1, {handler}}}]\n"
        );
        let one_domain = "append_host_config: {a.example: {modules: {mod_bosh: {}}}}";
        assert_each_warns(&source, &[("", NOTE), (one_domain, NOTE)]);
        let result = convert(&format!("{source}modules: {{mod_bosh: {{}}}}")).unwrap();
        assert_lacks_note(&result, NOTE);
    }
}

#[test]
fn core_modules_that_prosody_did_not_load_need_attention() {
    assert_each_warns(
        prosody::BASE,
        &[
            ("modules_enabled = {'roster'}", "mod_disco was not loaded"),
            ("modules_enabled = {'disco'}", "mod_roster was not loaded"),
        ],
    );
    let both = format!("{}modules_enabled = {{'disco', 'roster'}}", prosody::BASE);
    assert_lacks_note(&convert(&both).unwrap(), "was not loaded");
}

#[test]
fn rooms_that_disclose_more_are_noted() {
    const HISTORY: &str = "which a room's owner can raise";
    const MEMBERS: &str = "the JIDs of its absent members";
    assert_each_warns(
        ejabberd::BASE,
        &[("modules: {mod_muc: {history_size: 0}}", HISTORY)],
    );
    assert_each_warns(
        mongooseim::BASE,
        &[
            ("[modules.mod_muc]\nhistory_size = 5", HISTORY),
            ("[modules.mod_muc]\ndefault_room.anonymous = false", MEMBERS),
        ],
    );
    let rooms = format!("{}Component 'c.a.example' 'muc'", prosody::BASE);
    convert(&rooms).unwrap().assert_notes(MEMBERS);
}

#[test]
fn certificate_for_direct_tls_federation_is_kept() {
    assert_each_sets(
        prosody::BASE,
        &[(
            "s2s_direct_tls_ssl = {certificate = '/s2s.crt', key = '/s2s.key'}",
            "tls.certificates = [{certificate = '/s2s.crt', key = '/s2s.key'}]",
        )],
    );
}

#[test]
fn keys_that_restrict_nothing_raise_no_alarm() {
    let source = "hosts: [a.example]\ncommands_admin_access: api
acl: {admin: {user: [nurse@a.example, nurse: a.example]}}
modules: {mod_muc: {access_admin: [allow: admin]}}";
    let result = convert(source).unwrap();
    result.assert_sets("modules.muc.admins_manage_rooms = true");
    result.assert_notes("commands_admin_access: not used");
    assert_lacks_note(&result, "only `general.admins` can have this right");
}

#[test]
fn invalid_domain_is_reported_with_its_line() {
    assert_refused("VirtualHost 'a.example'\nVirtualHost '<HOST>'", "old:2:");
    assert_refused("listen: []\nhosts: ['<HOST>']", "old:2: hosts[0]");
    assert_refused(
        "[general]\ndefault_server_domain = 'a.example'\nhosts = ['a.example', '<HOST>']",
        "old:3: general.hosts[1]",
    );
}

#[test]
fn key_that_several_domains_refuse_is_reported_once() {
    let source = "hosts: [a.example, b.example]
acl: {staff: {user: [nurse@b.example]}}
access_rules: {some: {allow: staff}}
host_config: {a.example: {acl: {}}}
modules: {mod_proxy65: {access: some}}";
    let error = convert(source).unwrap_err().to_string();
    assert_eq!(error.matches("mod_proxy65.access").count(), 1, "{error}");
    assert!(error.contains("It allows no user"), "{error}");
}

#[test]
fn prosody_without_tls_or_sasl_needs_attention() {
    const SOURCE: &str = "VirtualHost 'a.example'\n";
    assert_each_warns(
        SOURCE,
        &[
            ("modules_enabled = {'tls'}", "did not load `saslauth`"),
            ("", "listen.c2s: more open: a.example accepts"),
            ("", "listen.s2s: more open: a.example accepts"),
            ("s2s_require_encryption = false", "listen.s2s: more open"),
        ],
    );
    for more in [
        "modules_enabled = {'saslauth', 'tls'}",
        "modules_enabled = {'saslauth', 'dialback'} c2s_require_encryption = false s2s_require_encryption = false",
        "modules_enabled = {'saslauth'} modules_disabled = {'s2s'} c2s_require_encryption = false",
    ] {
        let result = convert(&format!("{SOURCE}{more}")).unwrap();
        assert_lacks_note(&result, "the module `tls`");
        assert_lacks_note(&result, "`saslauth`");
    }
}

#[test]
fn quota_of_prosodys_default_storage_is_noted() {
    const NOTE: &str = "all but its last 10,000 messages";
    const NEVER: &str = "archive_expires_after = 'never'";
    let rooms = "Component 'c.a.example' 'muc' modules_enabled = {'muc_mam'} muc_log_expires_after = 'never'";
    assert_each_warns(prosody::BASE, &[(NEVER, NOTE), (rooms, NOTE)]);
    for more in ["", &format!("{NEVER} storage = 'sql'")] {
        assert_lacks_note(&convert(&format!("{}{more}", prosody::BASE)).unwrap(), NOTE);
    }
}

#[test]
fn service_that_prosody_did_not_list_needs_attention() {
    const NOTE: &str = "service discovery on a.example now lists";
    const HIDDEN: &str = "Component 'c.b.example' 'muc'";
    assert_each_warns(prosody::BASE, &[(HIDDEN, NOTE)]);
    for more in [
        "Component 'c.a.example' 'muc'",
        &format!("disco_items = {{{{'c.b.example', 'Rooms'}}}} {HIDDEN}"),
    ] {
        assert_lacks_note(&convert(&format!("{}{more}", prosody::BASE)).unwrap(), NOTE);
    }
}

#[test]
fn new_rooms_keep_their_own_occupant_limit() {
    assert_each_sets(
        ejabberd::BASE,
        &[
            (
                "modules: {mod_muc: {max_users: 900}}",
                "modules.muc = {occupants = 900, default_occupants = 200}",
            ),
            (
                "modules: {mod_muc: {max_users: 900, default_room_options: {max_users: 500}}}",
                "modules.muc.default_occupants = 500",
            ),
        ],
    );
    let larger = "[modules.mod_muc]\nmax_users = 900";
    assert_each_warns(mongooseim::BASE, &[(larger, "default was 200")]);
}

#[test]
fn push_extends_sessions_only_with_ejabberds_module() {
    let without = "modules: {mod_push: {}}";
    assert_each_sets(
        ejabberd::BASE,
        &[(without, "modules.push.hibernation_seconds = 0")],
    );
    let with = format!(
        "{}modules: {{mod_push: {{}}, mod_push_keepalive: {{}}}}",
        ejabberd::BASE
    );
    assert!(!convert(&with).unwrap().toml.contains("hibernation_seconds"));
}

#[test]
fn archive_preferences_that_mongooseim_could_not_store_are_noted() {
    const NOTE: &str = "users can turn off their archives";
    let source = format!("{}[modules.mod_mam]\npm = {{}}\n", mongooseim::BASE);
    convert(&source).unwrap().assert_notes(NOTE);
    assert_lacks_note(
        &convert(&format!("{source}user_prefs_store = 'rdbms'")).unwrap(),
        NOTE,
    );
}

#[test]
fn data_that_only_meerkat_keeps_or_shows_is_noted() {
    let source = format!(
        "{}modules_enabled = {{'pep', 'blocklist'}} Component 'c.a.example' 'muc'",
        prosody::BASE
    );
    let (with, without) = (convert(&source).unwrap(), convert(prosody::BASE).unwrap());
    for note in [
        "anyone can read a new node",
        "can keep 10,000 items",
        "a spam report",
        "reserve a nickname",
    ] {
        with.assert_notes(note);
        assert_lacks_note(&without, note);
    }
}

#[test]
fn lower_stanza_limit_of_one_listener_needs_attention() {
    const NOTE: &str = "is the highest limit of all listeners";
    for module in ["ejabberd_c2s", "ejabberd_s2s_in"] {
        let source = |bytes| {
            format!(
                "hosts: [a.example]\nlisten:
  - {{module: {module}, port: 1, max_stanza_size: {bytes}}}
  - {{module: {module}, port: 2, max_stanza_size: 262144}}"
            )
        };
        assert_each_warns(&source(65_536), &[("", NOTE)]);
        assert_lacks_note(&convert(&source(262_144)).unwrap(), NOTE);
    }
    let listeners = "[[listen.c2s]]\nport = 1\nmax_stanza_size = 65536\n[[listen.c2s]]\nport = 2\nmax_stanza_size = 99999";
    assert_each_warns(mongooseim::BASE, &[(listeners, NOTE)]);
}

#[test]
fn listener_for_uploads_is_no_way_around_the_shaper() {
    let source = "hosts: [a.example]\nshaper: {slow: 20000}\nlisten:
  - {module: ejabberd_c2s, port: 1, shaper: slow}
  - {module: ejabberd_http, port: 2, request_handlers: {/ws: ejabberd_http_ws}}
  - {module: ejabberd_http, port: 3, request_handlers: {/upload: mod_http_upload}}";
    let result = convert(source).unwrap();
    result.assert_sets("listen.http = [{bytes_per_second = 20000}, {bytes_per_second = 20000}]");
    result.assert_notes("listen[2].port: changed: every HTTP listener serves");
    assert_lacks_note(&result, "listen[1].port");
}

#[test]
fn smaller_differences_are_noted() {
    let with_prosody = |more| convert(&format!("{}{more}", prosody::BASE)).unwrap();
    let history = with_prosody("Component 'c.a.example' 'muc' max_history_messages = 50");
    history.assert_notes("changed: `modules.muc.history` is a default");
    with_prosody("modules_enabled = {'lastactivity'}").assert_notes("last logout is kept on disk");
    let origin = "modules: {mod_http_upload: {custom_headers: {Access-Control-Allow-Origin: 'https://a.example'}}}";
    let result = convert(&format!("{}{origin}", ejabberd::BASE)).unwrap();
    result.assert_notes("the pages of any origin");
}

#[test]
fn unusable_acme_contact_does_not_stop_the_conversion() {
    let source = "hosts: [a.example]\nacme: {auto: false, contact: 'mailto:admin@localhost'}";
    convert(source)
        .unwrap()
        .assert_notes("not a public email address");
}
