//! The list of Meerkat's defaults is complete, and each converter follows its decisions.

use std::collections::BTreeSet;

use meerkat_base::testing::assert_generated;
use toml::{Table, Value};

use super::{assert_each_sets, assert_each_warns, convert, ejabberd, mongooseim, prosody};
use crate::defaults::{DEFAULTS, Decision};
use crate::{Conversion, Format};

const FORMATS: [Format; 3] = [Format::Mongooseim, Format::Ejabberd, Format::Prosody];

/// Returns each key of the reference, with its default unless that is a number, a text or empty.
fn keys_of(reference: &str) -> BTreeSet<String> {
    let mut keys = BTreeSet::new();
    let mut section = "";
    for line in reference.lines() {
        if let Some(heading) = line.strip_prefix("## `") {
            section = heading.trim_matches(['[', ']', '`']);
        } else if let Some(row) = line.strip_prefix("| `") {
            let cells = Vec::from_iter(row.split(" | "));
            let (name, kind) = (cells[0].trim_matches('`'), cells[1]);
            let default = cells[2].replace(['`', '"', ' ', '\\'], "");
            let is_choice = kind == "an IP address"
                || ["a boolean", "one of", "a list"]
                    .iter()
                    .any(|start| kind.starts_with(start));
            keys.insert(
                if is_choice && !matches!(&*default, "unset" | "required" | "[]") {
                    format!("{section}.{name}={default}")
                } else {
                    format!("{section}.{name}")
                },
            );
        }
    }
    keys
}

fn accounted_keys() -> Vec<String> {
    let listed = DEFAULTS
        .iter()
        .flat_map(|default| default.keys.split_whitespace());
    let lines = include_str!("reviewed_keys.txt").lines();
    let sections = lines
        .filter(|line| !line.starts_with('#'))
        .filter_map(|line| line.split_once(": "));
    let reviewed = sections.flat_map(|(section, keys)| {
        keys.split_whitespace()
            .map(move |key| format!("{section}.{key}"))
    });
    listed.map(str::to_owned).chain(reviewed).collect()
}

fn unaccounted_keys(reference: &str) -> Vec<String> {
    let mut keys = keys_of(reference);
    for key in accounted_keys() {
        keys.remove(&key);
    }
    keys.into_iter().collect()
}

#[test]
fn every_key_is_listed_or_reviewed() {
    let reference = meerkat_config::reference_markdown();
    let missing = unaccounted_keys(&reference);
    assert!(
        missing.is_empty(),
        "these keys are new, or have new defaults: {missing:?}. If a default concerns access or \
         privacy, decide it for each converter in server/convert/src/defaults/mod.rs. Otherwise \
         add the key to server/convert/src/tests/reviewed_keys.txt"
    );
    let mut existing = keys_of(&reference);
    for key in accounted_keys() {
        assert!(
            existing.remove(&key),
            "{key} does not exist, or is listed twice"
        );
    }
}

#[test]
fn new_key_and_changed_default_are_noticed() {
    let reference = meerkat_config::reference_markdown();
    let (closed, open) = (
        "| `os_info` | a boolean | `false`",
        "| `os_info` | a boolean | `true`",
    );
    let changed = reference.replace(closed, open)
        + "## `[limits]`\n| `kept_addresses` | an integer | `9` | reload | A new key. |\n";
    let mut noticed = unaccounted_keys(&changed);
    noticed.retain(|key| !unaccounted_keys(&reference).contains(key));
    assert_eq!(
        noticed,
        ["limits.kept_addresses", "modules.version.os_info=true"]
    );
}

/// Returns a source that enables each feature of the list, and restricts it where it can.
fn full_source(format: Format) -> String {
    match format {
        Format::Mongooseim => format!(
            "{}[[listen.component]]\nport = 1
            [[listen.http]]\nport = 2\nhandlers.mod_bosh = [{{path = '/http-bind'}}]
            [[listen.http]]\nport = 3\nhandlers.mongoose_prometheus_handler = [{{path = '/metrics'}}]
            [modules]
            mod_bind2 = {{}}\nmod_fast_auth_token = {{}}\nmod_domain_isolation = {{}}\nmod_mam.pm = {{}}
            mod_muc = {{access_create = 'staff', history_size = 1}}
            mod_pubsub.access_createnode = 'staff'\nmod_event_pusher.push = {{}}
            mod_extdisco.service = [{{type = 'turn', host = 't.example', secret = 'shared'}}]
            mod_http_upload.s3.bucket_url = 'https://files.example/up'",
            mongooseim::BASE
        ),
        Format::Ejabberd => format!(
            "{}websocket_origin: ['https://a.example']
listen: [{{module: ejabberd_service, port: 1}}]
modules:
  mod_auth_fast: {{token_lifetime: 2 days}}
  mod_block_strangers: {{}}
  mod_http_upload: {{}}
  mod_isolation: {{}}
  mod_mam: {{}}
  mod_muc: {{access_create: [allow: admin], history_size: 1}}
  mod_pubsub: {{access_createnode: [allow: admin]}}
  mod_push: {{}}
  mod_stun_disco: {{}}",
            ejabberd::BASE
        ),
        Format::Prosody => format!(
            "{}modules_enabled = {{'bosh', 'sasl2_fast', 'block_strangers', 'isolate_host', 'cloud_notify',
               'turn_external', 'http_openmetrics'}}
             access_control_allow_origins = {{'https://a.example'}}
             Component 'c.a.example' 'muc' restrict_room_creation = true
             Component 'p.a.example' 'pubsub' Component 'u.a.example' 'http_file_share'
             Component 'irc.a.example' component_secret = 'long enough'",
            prosody::BASE
        ),
    }
}

fn has_key(value: &Value, key: &str) -> bool {
    let (first, rest) = key.split_once('.').unwrap_or((key, ""));
    match value {
        Value::Array(entries) => entries.iter().any(|entry| has_key(entry, key)),
        _ => value
            .get(first)
            .is_some_and(|inner| rest.is_empty() || has_key(inner, rest)),
    }
}

impl Conversion {
    fn writes_or_notes(&self, key: &str) -> bool {
        let is_noted = |note: &crate::Note| {
            note.key == key
                || key
                    .strip_prefix(&note.key)
                    .is_some_and(|rest| rest == ".ip")
        };
        has_key(&self.toml.parse::<Table>().unwrap().into(), key) || self.notes.iter().any(is_noted)
    }
}

#[test]
fn converters_write_the_keys_that_they_claim() {
    for format in FORMATS {
        let result = convert(&full_source(format)).unwrap();
        // The uploads of MongooseIM are converted only with the Cargo feature `s3`.
        let lacks_uploads = result.toml.contains("Cargo feature `s3`");
        for default in DEFAULTS {
            if !matches!(
                default.decision(format),
                Decision::Noted(_) | Decision::Same
            ) {
                for key in default.key_names() {
                    let is_exempt = lacks_uploads && key.starts_with("modules.upload.");
                    assert!(
                        is_exempt || result.writes_or_notes(key),
                        "{format}: {key}\n{}",
                        result.toml
                    );
                }
            }
        }
    }
}

#[test]
fn manual_has_the_list() {
    let mut table =
        "| By default, Meerkat | MongooseIM | ejabberd | Prosody |\n|---|---|---|---|\n".to_owned();
    for default in DEFAULTS {
        let cells = default.decisions.map(|decision| match decision {
            Decision::Converted => "converted",
            Decision::Off => "off",
            Decision::Noted(_) => "note",
            Decision::Same => "same",
        });
        table += &format!("| {} | {} |\n", default.description, cells.join(" | "));
    }
    assert_generated(
        "docs/migrate/configuration.md",
        "defaults",
        &table,
        "MEERKAT_WRITE_DEFAULTS",
    );
}

#[test]
fn addresses_are_logged_only_if_they_were() {
    for (global, expected) in [
        ("", false),
        ("log = {debug = '/var/log/all'}", true),
        ("modules_enabled = {'log_auth'}", false),
        ("modules_enabled = {'log_auth'} log_auth_ips = 'all'", true),
    ] {
        let result = convert(&format!("{global} VirtualHost 'a.example'")).unwrap();
        result.assert_sets(&format!("general.log_addresses = {expected}"));
    }
    assert_each_warns(
        prosody::BASE,
        &[("modules_enabled = {'log_auth'}", "for fail2ban")],
    );
    assert_each_sets(
        ejabberd::BASE,
        &[
            ("", "general.log_addresses = true"),
            (
                "hide_sensitive_log_data: true",
                "general.log_addresses = false",
            ),
            (
                "host_config: {b.example: {hide_sensitive_log_data: true}}",
                "general.log_addresses = false",
            ),
            ("loglevel: notice", "general.log_level = 'warn'"),
        ],
    );
}

#[test]
fn unknown_log_level_is_reported_and_logs_no_logins() {
    for text in [
        format!("log = {{verbose = '*console'}} {}", prosody::BASE),
        format!(
            "log = {{{{levels = {{min = 'warning'}}, to = 'console'}}}} {}",
            prosody::BASE
        ),
        format!("{}loglevel: 9", ejabberd::BASE),
        mongooseim::BASE.replace("[general]", "[general]\nloglevel = 'eror'"),
    ] {
        let result = convert(&text).unwrap();
        result.assert_sets("general.log_level = 'warn'");
        result.assert_notes("no known log level");
    }
}

#[test]
fn admins_who_gain_commands_need_attention() {
    let rule = "  configure: {allow: admin}\n";
    for (base, more, label) in [
        (prosody::BASE, String::new(), "more open"),
        (
            prosody::BASE,
            "modules_enabled = {'admin_adhoc'}".to_owned(),
            "changed",
        ),
        (ejabberd::BASE, rule.to_owned(), "more open"),
        (
            ejabberd::BASE,
            format!("{rule}modules: {{mod_configure: {{}}}}"),
            "changed",
        ),
    ] {
        let result = convert(&format!("{base}{more}")).unwrap();
        result.assert_notes(&format!(
            "general.admins: {label}: these accounts can run all"
        ));
    }
}

#[test]
fn saving_of_delivered_messages_is_kept_and_reported() {
    for base in [ejabberd::BASE, prosody::BASE] {
        let result = convert(base).unwrap();
        assert!(!result.toml.contains("\nsave ="), "{}", result.toml);
        result.assert_notes("\"unless-delivered\" avoids that, but a crash can then lose it");
    }
    assert_each_warns(mongooseim::BASE, &[("", "messages.save: less private")]);
    let archiving = convert(&format!("{}[modules.mod_mam.pm]", mongooseim::BASE)).unwrap();
    archiving.assert_notes("messages.save: changed");
    archiving.assert_notes("receipts and read markers");
}

#[test]
fn mongooseim_keeps_its_released_settings_and_gets_notes() {
    let result = convert(&full_source(Format::Mongooseim)).unwrap();
    for key in [
        "messages.save",
        "tls.session_tickets",
        "modules.devices.keep_names",
        "modules.devices.account_page",
        "modules.muc.replace_deleted_owners",
        "modules.external_services.hours",
    ] {
        assert!(
            !has_key(&result.toml.parse::<Table>().unwrap().into(), key),
            "{key}"
        );
        result.assert_notes(&format!("{key}: "));
    }
}

#[test]
fn account_page_ignores_denied_accounts() {
    assert_each_warns(
        ejabberd::BASE,
        &[("acl: {banned: {user: tybalt}}", "account_page: more open")],
    );
}

#[test]
fn publishers_need_attention_only_if_the_source_hid_them() {
    for (base, implicit, explicit) in [
        (
            prosody::BASE,
            "Component 'p.a.example' 'pubsub' ",
            "expose_publisher = false",
        ),
        (
            ejabberd::BASE,
            "modules:\n  mod_pubsub:\n",
            "    default_node_config: {itemreply: none}",
        ),
        (
            mongooseim::BASE,
            "[modules.mod_pubsub_old]\n",
            "item_publisher = false",
        ),
    ] {
        let base = format!("{base}{implicit}");
        convert(&base)
            .unwrap()
            .assert_notes("modules.pubsub: changed: a new node names");
        assert_each_warns(&base, &[(explicit, "less private: a new node names")]);
    }
}

#[test]
fn web_logins_with_only_plain_need_action() {
    let bosh = "[[listen.http]]\nport = 1\nhandlers.mod_bosh = [{path = '/http-bind'}]\n";
    let base = format!("{}{bosh}", mongooseim::BASE);
    convert(&base)
        .unwrap()
        .assert_notes("listen.http: stricter: PLAIN");
    assert_each_warns(
        &base,
        &[(
            "[auth.http]\n[outgoing_pools.http.auth.connection]\nhost = 'https://app.example'",
            "listen.http: action needed: PLAIN",
        )],
    );
    assert_each_warns(
        prosody::BASE,
        &[(
            "authentication = 'ldap' ldap_base = 'o=a' consider_bosh_secure = true",
            "consider_bosh_secure: action needed",
        )],
    );
}
