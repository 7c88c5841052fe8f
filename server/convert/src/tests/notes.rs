//! The order and the economy of the notes.

use super::{assert_each_warns, assert_refused, convert, ejabberd, mongooseim, prosody};
use crate::{Format, Options};

#[test]
fn notes_are_sorted_by_consequence() {
    let result = convert("data_path = '/old'\nmodules_enabled = {'motd', 'doorman', 'turn_external'}\nmotd_text = 'Hi'\nVirtualHost 'a.example'").unwrap();
    let parts = [
        "# Action needed:",
        "turn_external",
        "# Access or privacy:",
        "doorman",
        "# Behavior:",
        "old:2: modules_enabled.motd, old:3: motd_text: lost",
        "# No effect:",
        "data_path",
    ];
    assert!(
        parts
            .map(|part| result.toml.find(part).expect(part))
            .is_sorted()
    );
}

#[test]
fn overridden_unused_and_supported_keys_are_not_lost() {
    for text in [
        "authentication = 'internal_plain' allow_registration = true turn_external_secret = 'unused'
         modules_enabled = {'announce', 'omemo_all_access', 'limit_auth', 'register', 'block_registrations'}
         block_registrations_users = {} onions_only = false firewall_scripts = {}
         VirtualHost 'a.example' authentication = 'internal_hashed' allow_registration = false
         Component 'c.a.example' 'muc' max_history_messages = 50 muc_room_default_language = 'en_US'"
            .to_owned(),
        "s2s_secure_auth = true VirtualHost 'a.example' s2s_secure_auth = false s2s_timeout = 5
         VirtualHost 'b.example' s2s_secure_auth = false"
            .to_owned(),
        format!("{}[[host_config]]\nhost = 'b.example'\nmodules.mod_fast_auth_token = {{}}", mongooseim::BASE),
        format!("{}modules: {{mod_mam: {{}}}}\nhost_config: {{a.example: {{modules: {{}}}}, b.example: {{modules: {{}}}}}}", ejabberd::BASE),
        mongooseim::BASE.replace(r#""a.example", "#, "") + "[auth.ldap]\n[[host_config]]\nhost = 'b.example'\nauth.internal = {}",
    ] {
        let result = convert(&text).unwrap();
        assert!(!result.toml.contains("lost:"), "{}", result.toml);
    }
}

#[test]
fn invalid_values_are_reported_beside_refusals() {
    let text = "modules_enabled = {'firewall'} c2s_ports = {70000} VirtualHost 'a.example'";
    assert_refused(text, "has no firewall scripts");
    assert_refused(text, "listen.c2s[0].port: invalid");
}

#[test]
fn missing_include_hides_no_other_problem() {
    let text = format!(
        "{}include_config_file: [one.yml, two.yml]\nauth_method: pam",
        ejabberd::BASE
    );
    for expected in ["one.yml", "two.yml", "pam"] {
        assert_refused(&text, expected);
    }
}

#[test]
fn unset_variables_follow_the_errors() {
    let text = "motd_text = ENV_MOTD\nmodules_enabled = {'firewall'} c2s_ports = {70000} VirtualHost 'a.example'";
    let error = convert(text).unwrap_err().to_string();
    let starts = Vec::from_iter(error.lines().map(|line| line.split(": ").next().unwrap()));
    assert_eq!(starts, ["/nonexistent/old:2", "listen.c2s[0].port", "hint"]);
    assert!(error.ends_with("MOTD"), "{error}");
}

#[test]
fn warnings_about_the_result_need_action() {
    let options = Options {
        check: Some(|config| vec![format!("general.hosts: {}: bad", config.general.hosts[0])]),
        ..Options::default()
    };
    let result = Format::Prosody.convert(prosody::BASE, "old".as_ref(), &options);
    let expected = "# Action needed:\n# * general.hosts: action needed: a.example: bad\n";
    assert!(result.unwrap().toml.contains(expected));
}

#[test]
fn lua_code_in_an_optional_value_names_the_key_to_set() {
    let unpublished = convert(&format!(
        "{}contact_info = {{abuse = {{'xmpp:a@a.example'}}}}",
        prosody::BASE
    ));
    assert!(!unpublished.unwrap().toml.contains("[modules.contact]"));
    assert_each_warns(
        &format!(
            "{}modules_enabled = {{'server_contact_info'}} ",
            prosody::BASE
        ),
        &[
            ("contact_info = load()", "result into `modules.contact`"),
            (
                "contact_info = {abuse = load()}",
                "result into `modules.contact.abuse`",
            ),
            (
                "contact_info = {admin = {load()}}",
                "result into `modules.contact.admin`",
            ),
            (
                "Component 'c.a.example' 'muc' name = load()",
                "result into `modules.muc.name`",
            ),
        ],
    );
}

#[test]
fn offline_stub_matters_only_without_an_archive() {
    let base = format!("{}[modules.mod_offline_stub]\n", mongooseim::BASE);
    convert(&base)
        .unwrap()
        .assert_notes("mod_offline_stub: changed: senders get an error");
    let archiving = convert(&format!("{base}[modules.mod_mam.pm]")).unwrap();
    assert!(
        archiving
            .notes
            .iter()
            .all(|note| !note.key.contains("stub"))
    );
}

#[test]
fn ordered_certificates_need_action_beside_files() {
    let more = "certfiles: [/nonexistent/*.pem]\nacme: {auto: true}";
    assert_each_warns(ejabberd::BASE, &[(more, "tls.acme.enabled: action needed")]);
}
