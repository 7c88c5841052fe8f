use super::{assert_refused, convert};

pub const BASE: &str = r#"[general]
hosts = ["a.example", "b.example"]
default_server_domain = "b.example"
[[listen.c2s]]
port = 5222
access = "clients"
max_stanza_size = 2_000_000
tls = { certfile = "priv/ssl/missing.pem", verify_mode = "none" }
[[listen.s2s]]
port = 5269
[access]
clients = [{acl = "banned", value = "deny"}, {acl = "all", value = "allow"}]
staff = [{acl = "staff", value = "allow"}]
[acl]
staff = [{user = "nurse"}]
"#;

fn with(more: &str) -> String {
    format!("{BASE}{more}")
}

#[test]
fn domain_isolation_becomes_a_reach_level() {
    let module = "modules.mod_domain_isolation";
    let all = convert(&with(&format!("[{module}]"))).unwrap();
    all.assert_sets("modules.reach.level = 'domain'");

    let only = |host| with(&format!("[[host_config]]\n{host}\n{module} = {{}}"));
    let one = convert(&only("host = 'b.example'")).unwrap();
    one.assert_sets("domain = [{name = 'b.example', modules.reach.level = 'domain'}]");
    assert!(!one.toml.contains("[modules.reach]"), "{}", one.toml);

    let typed = only("host_type = 't'").replace("[general]", "[general]\nhost_types = ['t']");
    let typed = convert(&typed).unwrap();
    typed.assert_sets("modules.reach.level = 'domain'");
    typed.assert_notes("applies to all domains");
}

#[test]
fn old_defaults_are_written_out() {
    let result = convert(&with(
        "[auth.password]\nhash = ['sha256', 'sha384']\nscram_iterations = 64",
    ))
    .unwrap();
    result.assert_sets(
        "general.hosts = ['b.example', 'a.example']
         listen = {c2s = [{port = 5222, tls = 'starttls-optional'}], http = []}
         auth.mechanisms = ['SCRAM-SHA-256-PLUS', 'SCRAM-SHA-256', 'PLAIN']
         auth.scram_iterations = 4096
         limits.mailbox_bytes = 2_000_000
         modules = {mam.enabled = false, register.self_service = false}",
    );
    result.assert_notes("auth.scram_iterations: changed: 64");
    result.assert_notes("tls.certificates: action needed: priv/ssl/missing.pem");
}

#[test]
fn unread_keys_are_named_and_the_database_is_not_taken_over() {
    let result = convert(&with(
        "[modules.mod_muc]\nflavour = 'HIDDEN'\nbackend = 'rdbms'\n[modules.\"odd\\nname\"]
         [outgoing_pools.rdbms.default.connection]\ndriver = 'pgsql'\npassword = 'HIDDEN'",
    ))
    .unwrap();
    result.assert_notes("old:17: modules.mod_muc.flavour: lost");
    result.assert_notes("outgoing_pools.rdbms: not used");
    result.assert_sets("modules.muc.enabled = true");
    assert!(result.toml.contains("modules.mod_muc.backend"));
    assert!(!result.toml.contains("HIDDEN") && !result.toml.contains("postgres"));
}

#[test]
fn registration_keeps_its_networks() {
    let limited_to = |network: &str| {
        with(&format!(
            "[modules.mod_register]
             ip_access = [{{address = '{network}', policy = 'allow'}}, {{address = '0.0.0.0/0', policy = 'deny'}}]"
        ))
    };
    convert(&with("[modules.mod_register]"))
        .unwrap()
        .assert_sets("modules.register.enabled = true");
    for network in ["127.0.0.1/32", "10.0.0.0/8"] {
        convert(&limited_to(network)).unwrap().assert_sets(&format!(
            "modules.register = {{enabled = true, self_service = true, networks = ['{network}']}}"
        ));
    }
    let one_host = with("[[host_config]]\nhost = 'b.example'\nmodules.mod_register = {}");
    convert(&one_host)
        .unwrap()
        .assert_sets("modules.register.enabled = false");
}

#[test]
fn restrictions_without_a_counterpart_are_errors() {
    for (more, expected) in [
        (
            "banned = [{user_regexp = 'ty'}]",
            "old:6: listen.c2s[0].access",
        ),
        (
            "[[host_config]]\nhost = 'a.example'\nacl.banned = [{}]",
            "listen.c2s[0].access",
        ),
        ("[modules.mod_muc]\naccess = 'staff'", "mod_muc.access"),
        (
            "[modules.mod_muc]\nhttp_auth_pool = 'rooms'",
            "http_auth_pool",
        ),
        ("[modules.mod_tenant_isolation]", "mod_tenant_isolation"),
        (
            "[modules.mod_muc]\ndefault_room.password_protected = true",
            "password_protected: Meerkat cannot",
        ),
        (
            "[modules.mod_mam.muc]
             [[access.muc_mam_lookup_messages]]\nacl = 'staff'\nvalue = 'default'",
            "muc_mam_lookup_messages: Meerkat cannot",
        ),
        (
            "[modules.mod_register]\n[auth]\nmax_users_per_domain = 50",
            "max_users_per_domain: Meerkat cannot",
        ),
        (
            "[modules.mod_register]
             ip_access = [{address = '::/0', policy = 'allow'},
                          {address = '192.0.2.0/33', policy = 'deny'}]",
            "ip_access: Meerkat cannot",
        ),
        (
            "[auth]\nsasl_mechanisms = ['external']",
            "sasl_mechanisms: Meerkat can offer none",
        ),
        ("[auth.http]", "outgoing_pools.http.auth"),
        ("[auth.pki]", "auth.pki"),
        (
            "[auth.jwt]\nalgorithm = 'RS256'\nsecret.value = 'public'",
            "jwks_url",
        ),
        (
            "[[listen.c2s]]\nport = 1\ntls.verify_mode = 'peer'",
            "client certificates",
        ),
        (
            "[[host_config]]\nhost = 'a.example'\ns2s.use_starttls = 'required_trusted'",
            "s2s.policy: differs",
        ),
    ] {
        assert_refused(&with(more), expected);
    }
}

#[test]
fn exposed_admin_api_needs_real_credentials() {
    let result = convert(&with(
        "[[listen.http]]\nport = 8088\nhandlers.mongoose_admin_api = [{path = '/api'}]
         [[listen.http]]\nport = 5551\nip_address = '127.0.0.1'
         handlers.mongoose_graphql_handler = [{schema_endpoint = 'admin', username = 'admin', password = 'secret'}]",
    ))
    .unwrap();
    result.assert_sets(
        "listen.admin = [{without_password_from = ['127.0.0.0/8', '::1']}, {ip = '127.0.0.1'}]",
    );
    assert!(!result.toml.contains("admin.users"));
}

#[test]
fn pools_become_urls() {
    let result = convert(&with(
        "[outgoing_pools.http.auth.connection]\nhost = 'https://app.example'\npath_prefix = '/xmpp/'
         [auth.http]\nbasic_auth = 'a:b'
         [modules.mod_event_pusher]
         http.handlers = [{pool_name = 'auth', path = '/said'}]
         push.virtual_pubsub_hosts = ['wake.@HOST@']",
    ));
    result.unwrap().assert_sets(
        "auth.http = {url = 'https://app.example/xmpp', method = 'get', authorization = 'Basic YTpi'}
         webhook = [{url = 'https://app.example/xmpp/said', format = 'mongooseim'}]
         modules.push.aliases = ['wake.@HOST@']",
    );
}

#[test]
fn only_admin_endpoints_define_admin_users() {
    let result = convert(&with("[[listen.http]]\nport = 8088
         handlers.mongoose_admin_api = [{username = 'ops', password = 'the first'}]
         [[listen.http]]\nport = 8089
         handlers.mongoose_admin_api = [{username = 'ops', password = 'the second'}]
         [[listen.http]]\nport = 5561
         handlers.mongoose_graphql_handler = [{schema_endpoint = 'user', username = 'app', password = 'the third'}]")).unwrap();
    result.assert_sets("admin.users = [{name = 'ops', password = 'the first'}]");
    result.assert_notes("listen.http[1].handlers.mongoose_admin_api[0].password: action needed");
}

#[test]
fn verifying_s2s_listener_rules_out_dialback() {
    convert(BASE)
        .unwrap()
        .assert_sets("s2s.policy = 'dialback'");
    let result = convert(&with(
        "[[listen.s2s]]\nport = 5270\ntls = {verify_mode = 'peer', cacertfile = '/partners.pem'}",
    ));
    result
        .unwrap()
        .assert_sets("s2s = {policy = 'verified', ca = '/partners.pem'}");
}

#[test]
fn implicit_restrictions_are_kept() {
    for (more, expected) in [
        (
            "[s2s]\nuse_starttls = 'required_trusted'",
            "s2s.policy = 'verified'",
        ),
        (
            "[modules.mod_register]\naccess = 'none'",
            "modules.register = {enabled = false, self_service = false}",
        ),
        (
            "[modules.mod_pubsub]\nplugins = ['pep', 'hometree']",
            "modules = {pep.enabled = true, pubsub.creators = 'admins'}",
        ),
    ] {
        convert(&with(more)).unwrap().assert_sets(expected);
    }
}

#[test]
fn federation_restrictions_are_errors_unless_it_is_denied() {
    let two_cas = "[[listen.s2s]]\nport = 5270\ntls.cacertfile = '/partners.pem'
        [s2s.outgoing]\ntls.cacertfile = '/public.pem'";
    let local_routing = "[general]\nrouting_modules = ['mongoose_router_localdomain']";
    for (text, expected) in [
        (with(two_cas), "one CA file"),
        (
            with("[s2s.outgoing]\ntls.cacertfile = 'missing.pem'"),
            "cacertfile: the file does not exist",
        ),
        (
            BASE.replace("[general]", local_routing),
            "routing_modules: Meerkat has no",
        ),
    ] {
        assert_refused(&text, expected);
        convert(&format!("{text}\n[s2s]\ndefault_policy = 'deny'")).unwrap();
    }
}

#[test]
fn anonymous_login_never_becomes_the_default() {
    let result = convert(&with(
        "[[host_config]]\nhost = 'b.example'\nauth.anonymous = {}",
    ));
    result.unwrap().assert_sets(
        "auth.directory = 'internal'
         domain = [{name = 'b.example', auth.directory = 'anonymous'}]",
    );
}
