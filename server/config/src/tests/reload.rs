//! A reload reports the changed keys, and which of them require a restart.

use super::read;
use crate::{Applies, Change, Config, diff, reloaded};

fn changes(old: &str, new: &str) -> Vec<Change> {
    diff(&read(old).unwrap(), &read(new).unwrap())
}

fn change(key: &str, old: Option<&str>, new: Option<&str>, applies: Applies) -> Change {
    Change {
        key: key.into(),
        old: old.map(str::to_owned),
        new: new.map(str::to_owned),
        applies,
    }
}

#[test]
fn equal_configurations_have_no_changes() {
    assert_eq!(diff(&Config::default(), &Config::default()), []);
}

#[test]
fn changes_report_when_they_apply() {
    let new = "[general]\nlog_level = \"debug\"\ndata_dir = \"/d\"\n[limits]\nbytes_per_second = \"none\"\n\
               offline_messages = 7\n";
    assert_eq!(
        changes("", new),
        [
            change("general.data_dir", None, Some("\"/d\""), Applies::Restart),
            change(
                "general.log_level",
                Some("\"info\""),
                Some("\"debug\""),
                Applies::Now
            ),
            change(
                "limits.bytes_per_second",
                Some("1_048_576"),
                Some("\"none\""),
                Applies::New
            ),
            change(
                "limits.offline_messages",
                Some("1000"),
                Some("7"),
                Applies::Now
            ),
        ]
    );
}

#[test]
fn changed_added_and_removed_entries_are_reported() {
    let old = "[[listen.c2s]]\nport = 1\n[[listen.c2s]]\nport = 2\n";
    let new = "[[listen.c2s]]\nport = 3\n[[domain]]\nname = \"localhost\"\nmessages.save = \"unless-delivered\"\n";
    let removed = "{ ip = \"::\", port = 2, tls = \"starttls\", client_certificates = \"off\", \
                proxy_protocol_from = [], max_connections = \"none\", \
                connections_per_second = \"none\", backlog = 16_384 }";
    let added = "{ name = \"localhost\", strict_iq = false, messages = { save = \"unless-delivered\" }, \
                auth = { jwt = {} }, modules = { mam = {}, muc = {}, muc_light = {}, pubsub = {}, push = {}, upload = {}, proxy = {}, \
                reach = {} } }";
    assert_eq!(
        changes(old, new),
        [
            change("listen.c2s[0].port", Some("1"), Some("3"), Applies::Restart),
            change("listen.c2s[1]", Some(removed), None, Applies::Restart),
            change("domain[0]", None, Some(added), Applies::Now),
        ]
    );
}

#[test]
fn restart_keys_keep_their_value_and_are_reported_again() {
    let running = read("").unwrap();
    let new = "[general]\nlog_level = \"debug\"\nlog_format = \"json\"\n[[listen.c2s]]\nport = 1\n\
               [[tls.certificates]]\ncertificate = \"c\"\nkey = \"k\"\n[modules.csi]\nenabled = false\nheld_stanzas = 7\n\
               [[domain]]\nname = \"localhost\"\nstrict_iq = true\n";
    let new = read(new).unwrap();
    let after = reloaded(&running, &new);
    assert!(
        diff(&running, &after)
            .iter()
            .all(|change| change.applies != Applies::Restart)
    );
    assert!(
        diff(&after, &new)
            .iter()
            .all(|change| change.applies == Applies::Restart)
    );
    let keys = |changes: Vec<Change>| {
        changes
            .into_iter()
            .map(|change| change.key)
            .collect::<Vec<_>>()
    };
    assert_eq!(
        keys(diff(&running, &after)),
        [
            "general.log_level",
            "tls.certificates[0]",
            "modules.csi.held_stanzas",
            "domain[0]"
        ]
    );
    assert_eq!(
        keys(diff(&after, &new)),
        [
            "general.log_format",
            "listen.c2s[0].port",
            "listen.c2s[1]",
            "modules.csi.enabled"
        ]
    );
}

#[test]
fn data_dir_sets_only_unset_paths() {
    let mut config = Config::default();
    config.resolve_paths("/data".into(), |_| false);
    assert_eq!(
        config.storage.sqlite.path.as_deref(),
        Some("/data/meerkat.db".as_ref())
    );
    config.storage.sqlite.path = Some("/other.db".into());
    config.resolve_paths("/elsewhere".into(), |_| false);
    assert_eq!(
        config.storage.sqlite.path.as_deref(),
        Some("/other.db".as_ref())
    );
    assert_eq!(
        config.general.data_dir.as_deref(),
        Some("/elsewhere".as_ref())
    );
}

#[test]
fn restart_key_of_an_added_or_removed_domain_is_reported() {
    let (domain, key) = (
        "[[domain]]\nname = 'localhost'\nmodules.mam.enforce = true",
        "domain[0].modules.mam.enforce",
    );
    assert_eq!(
        changes("", domain)[1..],
        [change(key, None, Some("true"), Applies::Restart)]
    );
    assert_eq!(
        changes(domain, "")[1..],
        [change(key, Some("true"), None, Applies::Restart)]
    );
}
