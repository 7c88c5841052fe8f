//! Patterns for the names of accounts and rooms, and the names of services.

use super::{
    assert_each_sets, assert_each_warns, assert_refused, convert, ejabberd, mongooseim, prosody,
};
use crate::access::{Pattern, Unit};

/// Checks the usernames that the converted server lets users register.
#[track_caller]
fn assert_registers(text: &str, allowed: &[&str], refused: &[&str]) {
    let toml = convert(text).unwrap().toml;
    let memory = [("MEERKAT__STORAGE__MAIN".into(), "memory".into())];
    let config = meerkat_config::parse(&toml, "converted".as_ref(), &memory).unwrap();
    let register = config.modules.register;
    assert!(register.enabled, "{toml}");
    for name in allowed.iter().chain(refused) {
        assert_eq!(
            register.name_patterns.allows(name),
            allowed.contains(name),
            "{name}\n{toml}"
        );
    }
}

#[test]
fn ejabberds_rules_for_names_become_patterns() {
    let with = |rule| {
        format!(
            "{}acl: {{short: {{user_glob: ['?', '??']}}}}\nmodules: {{mod_register: {{access: {rule}}}}}",
            ejabberd::BASE
        )
    };
    assert_registers(&with("[deny: short, allow]"), &["ann", "zoë"], &["a", "zë"]);
    assert_registers(
        &with("[deny: {user_regexp: adm}, allow: {user_regexp: '^[a-z]+$'}, allow: {user: r2.d2}]"),
        &["juliet", "r2.d2"],
        &["badmin", "juliet2", "r2-d2"],
    );
    // The domains share the patterns, so each gets the other's.
    assert_registers(
        &with("[deny: {user_glob: {'bot[0-9]*': b.example}}, allow]"),
        &["both"],
        &["bot1"],
    );
    assert_registers(
        &with("[deny: {user_regexp: '^bot@remote.example'}, allow]"),
        &["bot"],
        &[],
    );

    let exception = with("[allow: {user: jo}, deny: short, allow]");
    assert_registers(&exception, &["ann"], &["jo"]);
    convert(&exception)
        .unwrap()
        .assert_notes("access: stricter");
    assert_refused(
        &with("[deny: {user_regexp: '^(?!ok)'}, allow]"),
        "mod_register.access: this restriction",
    );
}

#[test]
fn patterns_that_count_bytes_admit_only_ascii() {
    let mongooseim = format!(
        "{}long = [{{user_regexp = '^.{{6}}'}}]
         [[access.signup]]\nacl = 'long'\nvalue = 'deny'\n[[access.signup]]\nacl = 'all'\nvalue = 'allow'
         [modules.mod_register]\naccess = 'signup'",
        mongooseim::BASE
    );
    let prosody = format!(
        "{}allow_registration = true modules_enabled = {{'block_registrations'}}
         block_registrations_matching = {{'^......'}}",
        prosody::BASE
    );
    for text in [mongooseim, prosody] {
        assert_registers(&text, &["romeo"], &["juliet", "ромео"]);
        convert(&text).unwrap().assert_notes("only ASCII names");
    }
}

#[test]
fn prosodys_patterns_are_translated() {
    let base = format!(
        "{}allow_registration = true modules_enabled = {{'block_registrations'}} ",
        prosody::BASE
    );
    assert_registers(
        &format!(
            "{base}block_registrations_matching = {{'master$'}} block_registrations_require = '^[%w_.-]+$'"
        ),
        &["mr.masters", "r2-d2"],
        &["webmaster", "a+b", "zoë"],
    );
    assert_refused(
        &format!("{base}block_registrations_require = '%f[%a]x'"),
        "require: this restriction",
    );
}

#[test]
fn translations_keep_their_meaning_or_fail() {
    let pcre = |source| Pattern::of_pcre(source, Unit::Character);
    let glob = |source| Pattern::of_glob(source, Unit::Character);
    for (pattern, expected) in [
        (pcre(r"!a\<b+?"), r"\!a<b+"),
        (
            pcre(r"^(?:[]a-z&&[-]|\d{2,})$"),
            r"^(?:[\]a-z\&\&\[\-]|\d{2,})$",
        ),
        (glob("a.[!0-9]?*"), r"^a\.[^0-9]..*$"),
        (Pattern::of_lua("^(%d-)+a$b|%.$"), r"^[0-9]*\+a\$b\|\.$"),
        (Pattern::of_lua("*[%a-]%W*"), r"\*[A-Za-z\-][^0-9A-Za-z]*"),
    ] {
        assert_eq!(
            pattern,
            Some(Pattern {
                regex: expected.to_owned(),
                is_ascii_only: false
            })
        );
    }
    for source in [
        r"(a)\1", "(?=a)", "a*+", "a{,2}", r"\p{L}", "(*UCP)a", "(?x)a b", "[a", "(a", r"\Qa",
    ] {
        assert_eq!(pcre(source), None, "{source}");
    }
    for source in ["%b()", "(a)%1", "[%W]", "[a", "a%", "é"] {
        assert_eq!(Pattern::of_lua(source), None, "{source}");
    }
    assert_eq!([glob("[^a]"), glob("a{2}")], [None, None]);
    assert!(pcre(r"^\w+$").unwrap().is_ascii_only);
}

#[test]
fn names_of_rooms() {
    let length = "modules.muc.name_patterns = ['^(?:[[:ascii:]]{0,20}|.{0,5})$']";
    assert_each_sets(
        ejabberd::BASE,
        &[
            (
                "modules: {mod_muc: {regexp_room_id: '^[a-z]+$'}}",
                "modules.muc.name_patterns = ['^[a-z]+$']",
            ),
            (
                "modules: {mod_muc: {max_room_id: 20, regexp_room_id: ''}}",
                length,
            ),
        ],
    );
    assert_each_sets(
        mongooseim::BASE,
        &[("[modules.mod_muc]\nmax_room_id = 20", length)],
    );
    assert_refused(
        &format!(
            "{}modules: {{mod_muc: {{regexp_room_id: '^(?!x)'}}}}",
            ejabberd::BASE
        ),
        "regexp_room_id: this restriction",
    );
}

#[test]
fn fixed_name_of_a_service_goes_to_one_domain() {
    for (base, more, line) in [
        (
            ejabberd::BASE,
            "modules: {mod_muc: {host: rooms.b.example}}",
            14,
        ),
        (
            mongooseim::BASE,
            "[modules.mod_muc]\nhost = 'rooms.b.example'",
            17,
        ),
    ] {
        let result = convert(&format!("{base}{more}")).unwrap();
        result.assert_sets("modules.muc.domain = 'rooms.@HOST@'");
        result.assert_notes(&format!(
            "old:{line}: modules.mod_muc.host: changed: rooms.b.example belongs to b.example"
        ));
    }
}

#[test]
fn further_names_of_a_service_need_action() {
    let with = |hosts| format!("modules: {{mod_muc: {{hosts: [{hosts}]}}}}");
    assert_each_warns(
        ejabberd::BASE,
        &[(&with("c.@HOST@, old.example"), "hosts[1]: action needed")],
    );
    let one_each =
        convert(&(ejabberd::BASE.to_owned() + &with("c.a.example, d.b.example"))).unwrap();
    one_each.assert_sets("domain = [{name = 'b.example', modules.muc.domain = 'd.@HOST@'}]");
    assert!(!one_each.toml.contains("hosts[1]"), "{}", one_each.toml);
}

#[test]
fn clashing_names_are_reported_with_their_lines() {
    for (base, more, expected) in [
        (
            ejabberd::BASE,
            "modules: {mod_muc: {host: b.example}}",
            "old:14: modules.mod_muc.host: invalid as",
        ),
        (
            ejabberd::BASE,
            "listen: [{module: ejabberd_http, port: 1, request_handlers: {/upload: mod_bosh}}]",
            "old:14: listen[4]",
        ),
        (
            prosody::BASE,
            "Component 'not a name' component_secret = 'long enough'",
            "old:6: ",
        ),
    ] {
        assert_refused(&format!("{base}{more}"), expected);
    }
}

#[test]
fn component_with_the_host_keyword_gets_one_name() {
    let listener = "listen: [{module: ejabberd_service, port: 1, hosts: {'irc.@HOST@': {password: long enough}}}]";
    assert_each_sets(
        ejabberd::BASE,
        &[(listener, "component = [{name = 'irc.a.example'}]")],
    );
    assert_each_warns(
        ejabberd::BASE,
        &[(listener, "must connect as irc.a.example")],
    );
    // Prosody has no such keyword, so the file is a template.
    for component in [
        "'c.@HOST@' 'muc'",
        "'irc.@HOST@' component_secret = 'long enough'",
    ] {
        assert_refused(
            &format!("{}Component {component}", prosody::BASE),
            "old:6: ",
        );
    }
}
