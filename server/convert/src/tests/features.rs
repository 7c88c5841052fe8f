//! Features that several of the old servers have.

use super::{
    assert_each_sets, assert_refused, convert, convert_files, ejabberd, mongooseim, prosody,
};

#[test]
fn room_defaults_and_rights() {
    assert_each_sets(prosody::BASE, &[(
        "Component 'c.a.example' 'muc' name = 'Halls' component_admins_as_room_owners = true max_history_messages = 5
         muc_room_default_members_only = true muc_room_default_moderated = true",
        "modules.muc = {name = 'Halls', admins_manage_rooms = true, history = 5}
         modules.muc = {members_only = true, moderated = true, inviters = 'participants'}",
    )]);
    assert_each_sets(
        ejabberd::BASE,
        &[
            (
                "modules: {mod_muc: {}}",
                "modules.muc = {inviters = 'configured', members_invite = false, moderated = false}",
            ),
            (
                "modules: {mod_muc: {default_room_options: {members_only: true, anonymous: false, allowpm: none}}}",
                "modules.muc = {members_only = true, non_anonymous = true, private_messages = 'none'}",
            ),
            (
                "modules: {mod_muc: {access_admin: {allow: admin}}}",
                "modules.muc.admins_manage_rooms = true",
            ),
            (
                "modules: {mod_muc: {access_admin: {allow: {user: nurse}}}}",
                "modules.muc.admins_manage_rooms = false",
            ),
        ],
    );
    assert_each_sets(mongooseim::BASE, &[(
        "[modules.mod_muc]\naccess_create = 'staff'\ndefault_room.members_by_default = false",
        "modules.muc = {moderated = true, creators = 'admins'}
         domain = [{modules.muc.creators = ['nurse@a.example']}, {modules.muc.creators = ['nurse@b.example']}]",
    )]);
}

#[test]
fn denied_accounts_and_reserved_names() {
    assert_each_sets(
        prosody::BASE,
        &[(
            "modules_enabled = {'block_registrations'} block_registrations_users = {'root', 'not a name'}",
            "modules.register.reserved_names = ['root']",
        )],
    );
    assert_each_sets(
        ejabberd::BASE,
        &[
            (
                "append_host_config: {B.example: {acl: {banned: {user: tybalt}}}}",
                "c2s.denied_accounts = ['tybalt@b.example']",
            ),
            (
                "modules: {mod_register: {access: [deny: {user: 'root@@HOST@'}, allow]}}",
                "modules.register.reserved_names = ['root@a.example', 'root@b.example']",
            ),
            (
                "acl: {banned: {user: tybalt}}",
                "c2s.denied_accounts = ['tybalt@a.example', 'tybalt@b.example']",
            ),
            (
                "modules: {mod_register: {access: [allow: {user: Friar}, deny: admin, allow]}}",
                "modules.register = {enabled = true, reserved_names = ['nurse@a.example']}",
            ),
        ],
    );
    let banned = "banned = [{user = 'tybalt'}]";
    assert_each_sets(
        mongooseim::BASE,
        &[(
            banned,
            "c2s.denied_accounts = ['tybalt@b.example', 'tybalt@a.example']",
        )],
    );
    assert_each_sets(
        mongooseim::BASE,
        &[(
            "banned = [{user = 'tybalt', server = 'A.example'}]",
            "c2s.denied_accounts = ['tybalt@A.example']",
        )],
    );
    let with_type = mongooseim::BASE.replace("[general]", "[general]\nhost_types = ['t']");
    assert_refused(&(with_type + banned), "listen.c2s[0].access");
}

#[test]
fn denied_networks_are_subtracted() {
    assert_each_sets(
        prosody::BASE,
        &[(
            "allow_registration = true registration_blocklist = {'64.1.2.3/2', '8000::/1'}",
            "modules.register.networks = ['0.0.0.0/2', '128.0.0.0/1', '::/1']",
        )],
    );
    assert_each_sets(
        ejabberd::BASE,
        &[
            (
                "modules: {mod_register: {ip_access: [deny: {ip: 10.0.0.1}, allow: {ip: 10.0.0.0/30}]}}",
                "modules.register.networks = ['10.0.0.0/32', '10.0.0.2/31']",
            ),
            (
                "modules: {mod_register: {ip_access: {allow: ours}}}",
                "modules.register.enabled = false",
            ),
        ],
    );
}

#[test]
fn ejabberds_relay_becomes_the_built_in_server() {
    let base = format!(
        "{}listen: [{{module: ejabberd_stun, port: 3479, use_turn: true, turn_ipv4_address: 192.0.2.7, turn_max_port: 50000}}]\n",
        ejabberd::BASE
    );
    let own = "modules: {mod_stun_disco: {access: all, services: [{host: t.example, port: 3479, type: turn}]}}";
    let result = convert(&format!("{base}{own}")).unwrap();
    result.assert_sets("modules.turn = {enabled = true, port = 3479, host = 't.example', public_addresses = ['192.0.2.7'], relay_ports = '49152-50000'}");
    assert!(!result.toml.contains("external_services.services"));

    let limited = convert(&format!(
        "{base}access_rules: {{local: {{allow: admin}}}}\nmodules: {{mod_stun_disco: {{}}}}"
    ))
    .unwrap();
    assert!(!limited.toml.contains("[modules.turn]"));
    limited.assert_notes("action needed: enable `modules.turn`");
}

#[test]
fn client_certificates() {
    assert_each_sets(
        prosody::BASE,
        &[(
            "authentication = 'ccert' c2s_ssl = {cafile = '/ca.pem'} certificate_match = 'email'",
            "listen.c2s = [{client_certificates = 'required'}]\nauth.certificates = {ca = '/ca.pem', identity = ['email']}",
        )],
    );
    assert_each_sets(
        ejabberd::BASE,
        &[(
            "c2s_cafile: /ca.pem\nlisten: [{module: ejabberd_c2s, port: 1, tls: true, tls_verify: true}]",
            "listen.c2s = [{}, {}, {client_certificates = 'optional'}]\nauth.certificates.ca = '/ca.pem'",
        )],
    );
    let base = format!(
        "{}[[listen.c2s]]\nport = 1\ntls.cacertfile = '/ca.pem'\n",
        mongooseim::BASE
    );
    assert_each_sets(
        &base,
        &[(
            "tls.crl_files = ['/ca.crl']\n[auth]\nsasl_mechanisms = ['external']\nsasl_external = ['common_name']\npki = {}",
            "listen.c2s = [{}, {client_certificates = 'required', tls = 'starttls'}]
         auth.certificates = {ca = '/ca.pem', crl = '/ca.crl', identity = ['common_name']}",
        )],
    );
    for auth in [
        "",
        "[auth]\nsasl_mechanisms = ['external', 'plain']\nrdbms = {}",
    ] {
        assert_refused(&format!("{base}{auth}"), "in addition to passwords");
    }
    assert!(
        !convert(&(base + "tls.disconnect_on_failure = false"))
            .unwrap()
            .toml
            .contains("client_certificates")
    );
}

#[test]
fn groups() {
    let main = format!(
        "{}modules_enabled = {{'groups'}} groups_file = 'groups'",
        prosody::BASE
    );
    let result = convert_files(&[
        ("main", &main),
        (
            "groups",
            "[Lady's maids]\r\nNurse@a.example=Angelica\r\nx@b.example",
        ),
    ])
    .unwrap();
    assert_eq!(
        result.commands,
        [
            r"meerkatctl group create --domain='a.example' --name='Lady'\''s maids'",
            r"meerkatctl group addMember --domain='a.example' --name='Lady'\''s maids' --user='nurse@a.example'",
        ]
    );
    result.assert_notes("lacks x@b.example");
    assert_each_sets(
        ejabberd::BASE,
        &[(
            "auth_method: ldap\nldap_base: o=a\nmodules: {mod_shared_roster_ldap: {ldap_rfilter: (cn=chat-*)}}",
            "auth.ldap = {sync_minutes = 15, group_base = 'o=a', group_filter = '(cn=chat-*)'}",
        )],
    );
}

#[test]
fn component_rights_stay_with_the_host_that_grants_them() {
    assert_each_sets(prosody::BASE, &[(
        "modules_enabled = {'privilege', 'delegation'}
         privileged_entities = {['irc.example'] = {roster = 'both', iq = {['vcard-temp'] = 'get'}}}
         delegations = {['urn:xmpp:mam:2'] = {jid = 'irc.example', filtering = {'node'}}}
         VirtualHost 'b.example' Component 'irc.example' component_secret = 'long enough'",
        "component = [{hosts = ['a.example'], delegate = ['urn:xmpp:mam:2 node']}]
         component = [{privileges = {roster = 'both', iq = [{namespace = 'vcard-temp', access = 'get'}]}}]",
    )]);
}

#[test]
fn files_of_old_versions() {
    let ejabberd = "hosts: [a.example]\nlisten: [{module: ejabberd_c2s, port: 1, access: in}]\nacl: {out: {user: tybalt}}
access: {in: {out: deny, all: allow}, max_user_sessions: {all: 3}}";
    convert(ejabberd)
        .unwrap()
        .assert_sets("c2s.denied_accounts = ['tybalt@a.example']\nlimits.sessions_per_account = 3");
    let mongooseim = mongooseim::BASE.replace("default_server_domain", "#") + "[shaper]";
    convert(&mongooseim)
        .unwrap()
        .assert_sets("general.hosts = ['a.example', 'b.example']");
}

#[test]
fn rooms_keep_their_own_retention() {
    let rooms =
        "Component 'c.a.example' 'muc' modules_enabled = {'muc_mam'} muc_log_expires_after = '30d'";
    assert_each_sets(
        prosody::BASE,
        &[
            (
                rooms,
                "modules = {mam.retention_days = 7, muc.retention_days = 30}",
            ),
            (
                &format!(
                    "{rooms} VirtualHost 'b.example' {}",
                    rooms.replace("a.ex", "b.ex").replace("30d", "never")
                ),
                "domain = [{name = 'b.example', modules.muc.retention_days = 'none'}]",
            ),
        ],
    );
}

#[test]
fn denial_of_other_servers_matters_only_where_they_have_access() {
    let with = |more: &str| {
        format!(
            "{}  clean: [deny: spam, allow]\nacl: {{spam: {{server_glob: '*.bad', user: x@evil.example}}}}\n{more}",
            ejabberd::BASE
        )
    };
    let local = "modules: {mod_http_upload: {access: clean}, mod_roster: {access: clean}, mod_muc: {access_create: clean}}";
    assert!(!convert(&with(local)).unwrap().toml.contains("creators"));
    convert(&with(&format!(
        "acl: {{spam: {{server_regexp: '^spam'}}}}\n{local}"
    )))
    .unwrap();
    assert_refused(
        &with(&format!("acl: {{spam: {{server_regexp: '^b'}}}}\n{local}")),
        "upload.access",
    );

    let rooms = "modules: {mod_muc: {access: clean}}";
    assert_refused(&with(rooms), "mod_muc.access");
    assert_refused(
        &with(&format!("s2s_access: clean\n{rooms}")),
        "mod_muc.access",
    );
    convert(&with(&format!(
        "s2s_access: [deny: spam, deny: {{server: evil.example}}, allow]\n{rooms}"
    )))
    .unwrap();

    let mongooseim = format!(
        "{}banned = [{{server = 'evil.example', match = 'all'}}]\n",
        mongooseim::BASE
    );
    convert(&mongooseim).unwrap();
    assert_refused(
        &format!("{mongooseim}[modules.mod_muc]\naccess = 'clients'"),
        "mod_muc.access",
    );
    let with_type = mongooseim.replace("[general]", "[general]\nhost_types = ['t']");
    assert_refused(&with_type, "listen.c2s[0].access");
}

#[test]
fn encryption_policy_is_an_error_only_if_it_rejects_messages() {
    let base = format!(
        "{}e2e_policy_whitelist = {{}} e2e_policy_message_required_chat = 'No' ",
        prosody::BASE
    );
    convert(&format!("{base}e2e_policy_chat = 'required'")).unwrap();
    let loaded = format!("{base}modules_enabled = {{'e2e_policy'}} ");
    convert(&loaded)
        .unwrap()
        .assert_notes("e2e_policy: lost: the sender");
    assert_refused(
        &format!("{loaded}e2e_policy_muc = 'required'"),
        "e2e_policy_muc: Meerkat cannot",
    );
}
