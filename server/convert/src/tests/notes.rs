//! The order and the economy of the notes.

use super::{assert_refused, convert, ejabberd, mongooseim};

#[test]
fn notes_are_sorted_by_consequence() {
    let result = convert("data_path = '/old'\nmodules_enabled = {'motd', 'doorman'}\nmotd_text = 'Hi'\nVirtualHost 'a.example'").unwrap();
    let parts = [
        "# Action needed:",
        "tls.certificates",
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
