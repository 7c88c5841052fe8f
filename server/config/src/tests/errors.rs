//! Each error names the file, line, key and expected value. All errors are reported at once.

use std::assert_matches;
use std::path::Path;

use super::{error_lines, read};
use crate::{Config, Save, load};

#[test]
fn an_empty_file_is_the_default() {
    assert_eq!(read(""), Ok(Config::default()));
}

#[test]
fn unset_keys_keep_their_defaults() {
    let config =
        read("[messages]\nsave = \"unless-delivered\"\n[limits]\nroster_items = 0x10\n").unwrap();
    let mut expected = Config::default();
    expected.messages.save = Save::UnlessDelivered;
    expected.limits.roster_items = 16;
    assert_eq!(config, expected);
}

#[test]
fn all_errors_are_reported_in_file_order() {
    let toml = r#"
[general]
hots = ["localhost"]
log_level = "loud"
drain_seconds = "long"

[limits]
stanza_bytes = 9_999
mailbox_stanzas = -1

[modules.http_upload]
enabled = true
"#;
    let expected = [
        "m.toml:3: general.hots: unknown key; the nearest known key is general.hosts",
        "m.toml:4: general.log_level: \"loud\" is not one of \"none\", \"error\", \"warn\", \"info\", \"debug\", \
         \"trace\"; the nearest is \"debug\"",
        "m.toml:5: general.drain_seconds: must be a number from 1 to 3600, not a string",
        "m.toml:8: limits.stanza_bytes: must be from 10000 to 16777216, not 9999",
        "m.toml:9: limits.mailbox_stanzas: must be from 64 to 1000000, not -1",
        "m.toml:11: modules.http_upload: unknown key; the nearest known key is modules.upload",
    ];
    let found = error_lines(toml, &[]);
    // The suggestion for "loud" is arbitrary, so it is not compared.
    let start = |line: &str| {
        line.split("; the nearest is")
            .next()
            .unwrap_or_default()
            .to_owned()
    };
    assert_eq!(
        found.iter().map(|l| start(l)).collect::<Vec<_>>(),
        expected.map(start)
    );
}

#[test]
fn a_key_that_resembles_none_gets_no_suggestion() {
    assert_eq!(
        error_lines("[general]\ndialect = \"en\"\n[shaper]\n", &[]),
        [
            "m.toml:2: general.dialect: unknown key",
            "m.toml:3: shaper: unknown key"
        ]
    );
}

#[test]
fn the_nearest_key_may_be_in_another_section() {
    let toml = "resume_seconds = 5\n[limts]\n[modules.registr]\nenabled = true\n[[listen.c2s]]\nprot = 1\n";
    assert_eq!(
        error_lines(toml, &[]),
        [
            "m.toml:1: resume_seconds: unknown key; the nearest known key is c2s.resume_seconds",
            "m.toml:2: limts: unknown key; the nearest known key is limits",
            "m.toml:3: modules.registr: unknown key; the nearest known key is modules.register",
            "m.toml:6: listen.c2s[0].prot: unknown key; the nearest known key is listen.c2s.port",
        ]
    );
}

#[test]
fn syntax_errors_are_reported_with_other_errors() {
    let found = error_lines(
        "[general]\nhots = []\nlog_level = info\ndrain_seconds = 5\ndrain_seconds = 6\n",
        &[],
    );
    assert_eq!(found.len(), 3, "{found:?}");
    assert_eq!(
        found[0],
        "m.toml:2: general.hots: unknown key; the nearest known key is general.hosts"
    );
    assert!(found[1].starts_with("m.toml:3: not TOML: "), "{}", found[1]);
    assert!(
        found[2].starts_with("m.toml:5: not TOML: duplicate key"),
        "{}",
        found[2]
    );
}

#[test]
fn duplicate_table_or_key_is_named() {
    let table = "[modules.mam]\nenabled = true\n[general]\n[modules.mam]\nretention_days = 9\n";
    let commented = table.replacen("]\n", "] # The archive\n", 1);
    for text in [table.to_owned(), table.replace('\n', "\r\n"), commented] {
        assert_eq!(
            error_lines(&text, &[]),
            [
                "m.toml:4: not TOML: duplicate key: [modules.mam] is already defined above; move these settings there"
            ]
        );
    }
    assert_eq!(
        error_lines("[general]\ndrain_seconds = 5\ndrain_seconds = 6\n", &[]),
        ["m.toml:3: not TOML: duplicate key: drain_seconds is already defined above"]
    );
}

#[test]
fn duplicate_list_gets_its_own_advice() {
    let found = error_lines("[[listen.c2s]]\nport = 5222\n[listen.c2s]\n", &[]);
    assert!(
        found[0].ends_with("write [[listen.c2s]] to add an entry"),
        "{found:?}"
    );
}

#[test]
fn duplicate_key_reveals_no_value() {
    for text in [
        "list = [\n[{password = 'hunter2', password = 'other'}],\n]\n",
        "key = \"first\nhunter2==\nhunter2==\n",
    ] {
        let found = error_lines(text, &[]);
        let mut duplicates = found
            .iter()
            .filter(|line| line.contains("duplicate key"))
            .peekable();
        assert!(duplicates.peek().is_some(), "{found:?}");
        assert!(
            duplicates.all(|line| !line.contains("hunter2")),
            "{found:?}"
        );
    }
}

#[test]
fn duplicate_port_is_rejected() {
    let toml = "[[listen.c2s]]\nport = 5222\n[[listen.c2s]]\nip = \"127.0.0.1\"\nport = 5222\n\
                [[listen.metrics]]\nip = \"0.0.0.0\"\nport = 5222\n";
    assert_eq!(
        error_lines(toml, &[]),
        [
            "m.toml:5: listen.c2s[1].port: port 5222 is given twice, first at listen.c2s[0].port",
            "m.toml:8: listen.metrics[0].port: port 5222 is given twice, first at listen.c2s[0].port",
        ]
    );
}

#[test]
fn same_port_on_different_addresses_and_port_zero_are_accepted() {
    let two = "[[listen.c2s]]\nip = \"127.0.0.1\"\n[[listen.c2s]]\nip = \"127.0.0.2\"\n\
               [[listen.c2s]]\nip = \"::1\"\n[[listen.c2s]]\nport = 0\n[[listen.c2s]]\nport = 0\n";
    assert_eq!(read(two).unwrap().listen.c2s.len(), 5);
}

#[test]
fn unknown_and_duplicate_domains_are_rejected() {
    let toml = "[general]\nhosts = [\"Example.com\", \"b.example\", \"example.COM\"]\n[[domain]]\nname = \"example.con\"\n\
                [[tls.certificates]]\ncertificate = \"c\"\nkey = \"k\"\nhosts = [\"b.exampel\"]\n";
    assert_eq!(
        error_lines(toml, &[]),
        [
            "m.toml:2: general.hosts[2]: \"example.com\" is given twice, first at general.hosts[0]",
            "m.toml:4: domain[0].name: \"example.con\" is not one of general.hosts; the nearest is \"example.com\"",
            "m.toml:8: tls.certificates[0].hosts[0]: \"b.exampel\" is not one of general.hosts; the nearest is \
             \"b.example\"",
        ]
    );
}

#[test]
fn invalid_upload_url_and_duplicate_http_port_are_rejected() {
    let toml =
        "[modules.upload]\nbase_url = \"ftp://files.example.com\"\n[[listen.http]]\nport = 5222\n";
    assert_eq!(
        error_lines(toml, &[]),
        [
            "m.toml:2: modules.upload.base_url: must be an http or https URL, such as \"https://files.example.com\"",
            "m.toml:4: listen.http[0].port: port 5222 is given twice, first at listen.c2s[0].port",
        ]
    );
}

#[cfg(feature = "s3")]
#[test]
fn s3_requires_a_bucket_and_https_for_clients() {
    assert_eq!(
        error_lines(
            "[modules.upload]\nstore = \"s3\"\nmax_file_bytes = 9_000_000_000\n",
            &[]
        ),
        [
            "m.toml:1: storage.s3.bucket: is needed for modules.upload.store = \"s3\"",
            "m.toml:3: modules.upload.max_file_bytes: must not be more than the size limit of one S3 request, which is 5368709120",
        ]
    );
    let keys = "bucket = \"b\"\naccess_key = \"a\"\nsecret_key = \"s\"\n";
    let direct =
        format!("[storage.s3]\nendpoint = \"http://s3.example.com\"\nput = \"direct\"\n{keys}");
    assert_eq!(
        error_lines(&direct, &[]),
        [
            "m.toml:2: storage.s3.endpoint: must be an https URL, because clients use it and a listener in listen.http \
          has TLS"
        ]
    );
    assert!(
        read(&format!(
            "{direct}client_endpoint = \"https://s3.example.com\"\n"
        ))
        .is_ok()
    );
    assert!(
        read(&format!(
            "[storage.s3]\nendpoint = \"http://127.0.0.1:9000\"\n{keys}"
        ))
        .is_ok()
    );
    let none = error_lines(
        &format!("[storage.s3]\npublic_url = \"cdn.example.com\"\n{keys}"),
        &[],
    );
    assert_eq!(none.len(), 1, "{none:?}");
}

#[cfg(not(feature = "s3"))]
#[test]
fn s3_is_rejected_without_its_feature() {
    let found = error_lines("[modules.upload]\nstore = \"s3\"\n", &[]);
    let message = "m.toml:2: modules.upload.store: this binary was built without it; build with `--features s3`";
    assert!(found.contains(&message.to_owned()), "{found:?}");
}

#[test]
fn missing_required_keys_are_reported() {
    let toml = "[[tls.certificates]]\ncertificate = \"/c.pem\"\n[[domain]]\nstrict_iq = true\n";
    assert_eq!(
        error_lines(toml, &[]),
        [
            "m.toml:1: tls.certificates[0].key: is required but not set",
            "m.toml:3: domain[0].name: is required but not set",
        ]
    );
}

#[test]
fn malformed_values_are_reported() {
    let toml = "[general]\nhosts = []\nlog_filters = [\"server\", \"server=debug\"]\n[[listen.c2s]]\nip = \"localhost\"\n\
                proxy_protocol_from = [\"10.0.0.0/33\"]\nmax_connections = \"no\"\ntls = true\n\
                [modules.contact]\nabuse = [\"abuse@example.com\", 7]\n[auth]\nmechanisms = [\"PLAN\"]\n";
    assert_eq!(
        error_lines(toml, &[]),
        [
            "m.toml:2: general.hosts: must not be empty",
            "m.toml:3: general.log_filters[0]: must be a log target and a level, such as \"meerkat_transport::c2s=debug\"",
            "m.toml:5: listen.c2s[0].ip: must be an IP address",
            "m.toml:6: listen.c2s[0].proxy_protocol_from[0]: must be an IP address, or a network such as \"10.0.0.0/8\"",
            "m.toml:7: listen.c2s[0].max_connections: must be an integer without quotes or a unit, or \"none\"",
            "m.toml:8: listen.c2s[0].tls: must be one of \"starttls\", \"starttls-optional\", \"direct\", \"none\", not \
             true or false",
            "m.toml:10: modules.contact.abuse[0]: must be a URI with a scheme",
            "m.toml:10: modules.contact.abuse[1]: must be a URI with a scheme, not a number",
            "m.toml:12: auth.mechanisms[0]: \"PLAN\" is not one of \"SCRAM-SHA-512-PLUS\", \"SCRAM-SHA-256-PLUS\", \
             \"SCRAM-SHA-1-PLUS\", \"SCRAM-SHA-512\", \"SCRAM-SHA-256\", \"SCRAM-SHA-1\", \"PLAIN\"; the nearest is \
             \"PLAIN\"",
        ]
    );
}

#[test]
fn module_names_of_other_servers_get_a_suggestion() {
    for (theirs, ours) in [
        ("http_upload", "upload"),
        ("mod_muc", "muc"),
        ("mod_muc_light", "muc_light"),
    ] {
        assert_eq!(
            error_lines(&format!("[modules.{theirs}]\nhost = \"x\"\n"), &[]),
            [format!(
                "m.toml:1: modules.{theirs}: unknown key; the nearest known key is modules.{ours}"
            )]
        );
    }
}

#[test]
fn postgres_requires_a_valid_url() {
    assert_eq!(
        error_lines("[storage]\nmain = \"postgres\"\n", &[]),
        ["m.toml:1: storage.postgres.url: is needed for storage.main = \"postgres\""]
    );
    assert_eq!(
        error_lines("[storage.postgres]\nurl = \"mysql://a:b@h/d\"\n", &[]),
        [
            "m.toml:2: storage.postgres.url: must be a URL, such as \"postgres://USER:PASSWORD@HOST:PORT/DATABASE\""
        ]
    );
}

#[test]
fn password_is_masked() {
    let config =
        read("[storage.postgres]\nurl = \"postgres://meerkat:sesame@db:5432/meerkat\"\n").unwrap();
    let printed = crate::resolved_toml(&config);
    assert!(
        printed.contains("url = \"postgres://meerkat:***@db:5432/meerkat\""),
        "{printed}"
    );
    assert!(!printed.contains("sesame") && !format!("{config:?}").contains("sesame"));
}

#[test]
fn queue_smaller_than_a_stanza_is_rejected() {
    assert_eq!(
        error_lines("[limits]\nstanza_bytes = 500_000\n", &[]),
        [
            "m.toml:1: limits.pending_commit_bytes: must not be less than limits.stanza_bytes, which is 500000"
        ]
    );
}

#[test]
fn wrong_types_are_reported() {
    let toml = "general = 5\nlisten = { c2s = { port = 5222 } }\n[limits]\nconnections = { most = 5 }\nroster_items = 1.5\n\
                block_list_items = 99999999999999999999\n";
    assert_eq!(
        error_lines(toml, &[]),
        [
            "m.toml:1: general: must be a table, not a number",
            "m.toml:2: listen.c2s: must be a list of tables, not a table",
            "m.toml:4: limits.connections: must be a number from 1 to 100000000, not a table",
            "m.toml:5: limits.roster_items: must be a number from 1 to 1000000, not a fraction",
            "m.toml:6: limits.block_list_items: must be from 1 to 1000000, not more than 64 bits",
        ]
    );
}

#[test]
fn missing_named_file_is_an_error() {
    let problems = load(Some(Path::new("/no/such/meerkat.toml")), &[]).unwrap_err();
    assert!(
        problems
            .to_string()
            .starts_with("cannot read /no/such/meerkat.toml: No such file"),
        "{problems}"
    );
}

#[test]
fn only_optional_limits_accept_none() {
    let config = read("[limits]\nconnections_per_address = \"none\"\n").unwrap();
    assert!(config.limits.connections_per_address.allows(u64::MAX));
    assert_eq!(
        error_lines("[limits]\nroster_items = \"none\"\n", &[]),
        ["m.toml:2: limits.roster_items: must be a number from 1 to 1000000, not a string"]
    );
}

#[test]
fn redis_url_must_match_cluster_mode() {
    let toml = |url: &str, cluster: bool| {
        format!("[storage.redis]\nurl = \"{url}\"\ncluster = {cluster}\n")
    };
    let built = cfg!(feature = "redis");
    for (url, cluster, message) in [
        ("redis://:rPr2vq0Yt8@a:6379/3", false, ""),
        ("rediss://a,b:7000", true, ""),
        (
            "redis://a,b",
            false,
            "the URL of a single server, unless storage.redis.cluster = true",
        ),
        (
            "redis://a/1",
            true,
            "a URL without a database: a Redis Cluster has only one",
        ),
        (
            "http://a",
            false,
            "a URL, such as \"redis://USER:PASSWORD@HOST:PORT/DATABASE\"",
        ),
    ] {
        let toml = toml(url, cluster);
        if built && message.is_empty() {
            assert!(read(&toml).is_ok(), "{url}");
            continue;
        }
        let mut found = error_lines(&toml, &[]);
        if !built {
            let without = found.remove(0);
            assert!(
                without.ends_with("built without it; build with `--features redis`"),
                "{without}"
            );
        }
        let message = (!message.is_empty())
            .then(|| format!("m.toml:2: storage.redis.url: must be {message}"));
        assert_eq!(found, message.into_iter().collect::<Vec<_>>(), "{url}");
    }
}

#[test]
fn cluster_credentials_and_timeouts_are_validated() {
    for (toml, message) in [
        (
            "cookie = \"x\"\nca = \"a\"\ncertificate = \"b\"\nkey = \"c\"",
            "m.toml:2: cluster.cookie: must be unset when certificates are configured",
        ),
        (
            "certificate = \"b\"\nkey = \"c\"",
            "m.toml:1: cluster.ca: is needed for cluster.ca, cluster.certificate or cluster.key",
        ),
        (
            "cookie = \"\"",
            "m.toml:2: cluster.cookie: must not be empty",
        ),
        (
            "heartbeat_ms = 200",
            "cluster.election_min_ms: must be at least 3 heartbeats",
        ),
        (
            "node_timeout_ms = 500",
            "m.toml:2: cluster.node_timeout_ms: must be from election_max to 60 s",
        ),
        ("voters = 2", "m.toml:2: cluster.voters: must be 1, 3 or 5"),
        (
            "cookie = \"x\"\nlisten = \"0.0.0.0:5222\"",
            "m.toml:3: cluster.listen: ",
        ),
        (
            "node = \"meerkat-0\"",
            "m.toml:2: cluster.node: must be a node name, such as \"meerkat@meerkat-0\"",
        ),
    ] {
        let found = error_lines(&format!("[cluster]\n{toml}\n"), &[]);
        assert_eq!(found.len(), 1, "{found:?}");
        assert!(found[0].contains(message), "{found:?}");
    }
    let good = read("[cluster]\ncookie = \"x\"\nseeds = [\"meerkat@a:4369\", \"b\"]\n").unwrap();
    assert_eq!(good.cluster.seeds.len(), 2);
}

#[test]
fn a_reserved_name_that_no_user_can_have_is_an_error() {
    let toml = "modules.register.reserved_names = ['abuse', 'postmaster ', 'info@example.com']";
    assert_eq!(
        error_lines(toml, &[]),
        [
            "m.toml:1: modules.register.reserved_names[1]: must be a username, or a JID such as support@example.com"
        ]
    );
}

#[test]
fn incomplete_logins_and_an_avoidable_archive_are_errors() {
    for (toml, key) in [
        ("auth.ldap.group_filter = '(cn=*)'", "auth.ldap.group_base"),
        ("auth.local_accounts = ['bot']", "auth.local_accounts[0]"),
        ("auth.directory = 'oidc'", "auth.oidc.claim"),
        (
            "auth.directory = 'oidc'\nmodules.devices.account_page = false",
            "modules.devices.account_page",
        ),
        (
            "auth = { directory = 'oidc', oidc.issuer = 'https://example.com/.well-known/x' }",
            "auth.oidc.issuer",
        ),
        (
            "listen.c2s = [{ client_certificates = 'optional' }]",
            "auth.certificates.ca",
        ),
        (
            "listen.c2s = [{ client_certificates = 'required', tls = 'starttls-optional' }]",
            "listen.c2s[0].tls",
        ),
        (
            "auth.certificates.identity = []",
            "auth.certificates.identity",
        ),
        (
            "modules.mam = { enforce = true, enabled = false }",
            "modules.mam.enabled",
        ),
        (
            "modules.mam.enforce = true\nmessages.save = 'unless-delivered'",
            "messages.save",
        ),
        (
            "modules.mam.enforce = true\n[[domain]]\nname = 'localhost'\nmessages.save = 'unless-delivered'",
            "domain[0].messages.save",
        ),
    ] {
        let found = error_lines(toml, &[]).join("\n");
        assert!(found.contains(&format!("{key}: ")), "{toml}: {found}");
    }
}

#[test]
fn removed_key_is_ignored_unless_it_switched_a_protection_off() {
    let safe_values = [
        ("auth.password_change_ends_access", true),
        ("auth.ldap.refuse_disabled", true),
        ("modules.register.protect_admins", true),
        ("modules.register.inherit_rights", false),
        ("modules.invites.recheck_creator", true),
        ("modules.muc.registration_grants_membership", false),
        ("modules.muc.members_need_password", true),
    ];
    for (key, safe) in safe_values {
        let config = read(&format!("{key} = {safe}")).unwrap();
        assert_eq!(config, Config::default());
        assert_eq!(config.removed_keys(), [key]);

        let errors = error_lines(&format!("{key} = {}", !safe), &[]);
        let expected = format!("m.toml:1: {key}: no longer exists, because ");
        assert_matches!(&*errors, [one] if one.starts_with(&expected),
            "{errors:?}"
        );
    }
    assert_eq!(
        error_lines("", &[("MEERKAT__AUTH__LDAP__REFUSE_DISABLED", "false")]),
        [
            "MEERKAT__AUTH__LDAP__REFUSE_DISABLED: auth.ldap.refuse_disabled: no longer exists, \
          because a disabled LDAP entry cannot log in; delete it"
        ]
    );
}
