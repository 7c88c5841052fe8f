use meerkat_storage::AccountNumber;

use super::*;

const OWNER: AccountNumber = AccountNumber(3);

fn read(inner: &str) -> Result<Query, StanzaError> {
    let source = ArchiveSource {
        number: OWNER,
        jid: BareJid::parse("juliet@localhost").expect("valid JID"),
        room: None,
    };
    let query =
        Element::parse_trusted(format!("<query xmlns='urn:xmpp:mam:2'>{inner}</query>").as_bytes());
    QueryParser {
        source: &source,
        ids: &ids(),
        full_text: false,
    }
    .read(&query.expect("XML"))
}

fn ids() -> StanzaIds {
    StanzaIds::new(&[7; 16])
}

fn form(fields: &[(&str, &str)]) -> String {
    let fields = fields
        .iter()
        .map(|(var, value)| format!("<field var='{var}'><value>{value}</value></field>"));
    let fields: String = fields.collect();
    format!(
        "<x xmlns='jabber:x:data' type='submit'><field var='FORM_TYPE' type='hidden'>\
         <value>urn:xmpp:mam:2</value></field>{fields}</x>"
    )
}

#[test]
fn each_form_field_restricts_the_query() {
    let id = |number| ids().encode(OWNER, MessageId(number));
    let one = id(1);
    let two = id(2);
    let query = read(&form(&[
        ("with", "Romeo@localhost"),
        ("start", "2026-11-21T12:00:00Z"),
        ("end", "2026-11-21T13:00:00.250+01:00"),
        ("after-id", &one),
        ("before-id", &two),
    ]))
    .expect("a query");
    let romeo = BareJid::parse("romeo@localhost").expect("valid JID");
    assert_eq!(
        query.filter,
        ArchiveFilter {
            with: Some(RemoteJidHash::of(&romeo)),
            start: date::parse_utc("2026-11-21T12:00:00Z"),
            end: date::parse_utc("2026-11-21T12:00:00.250Z"),
            after: Some(MessageId(1)),
            before: Some(MessageId(2)),
            ..ArchiveFilter::default()
        }
    );
    assert_eq!(query.referenced_ids, [MessageId(1), MessageId(2)]);
    assert_eq!(query.with, None);
    let full = read(&form(&[("with", "romeo@localhost/orchard")])).expect("a query");
    assert_eq!(full.with, Jid::parse("romeo@localhost/orchard").ok());
}

#[test]
fn a_page_is_taken_from_either_end() {
    let page = |inner: &str| {
        read(&format!(
            "<set xmlns='http://jabber.org/protocol/rsm'>{inner}</set>"
        ))
    };
    let id = ids().encode(OWNER, MessageId(9));
    let read = page("<max>10</max><before/>").expect("a query").page;
    assert_eq!(
        (read.max, read.before, read.end()),
        (Some(10), Some(None), PageEnd::Newest)
    );
    let read = page(&format!("<after>{id}</after>")).expect("a query").page;
    assert_eq!(
        (read.max, read.after, read.end()),
        (None, Some(MessageId(9)), PageEnd::Oldest)
    );
    for (refused, error) in [
        ("<max>many</max>", StanzaError::bad_request().condition),
        ("<max>-1</max>", StanzaError::bad_request().condition),
        (
            "<index>3</index>",
            StanzaError::feature_not_implemented().condition,
        ),
        (
            "<after>nobody</after>",
            StanzaError::item_not_found().condition,
        ),
    ] {
        assert_eq!(
            page(refused).expect_err(refused).condition,
            error,
            "{refused}"
        );
    }
}

/// Section 4.1: unknown fields are not ignored.
#[test]
fn invalid_or_unknown_fields_are_rejected() {
    for (fields, error) in [
        (&[("start", "yesterday")][..], StanzaError::bad_request()),
        (&[("with", "@")], StanzaError::jid_malformed()),
        (&[("mood", "dark")], StanzaError::feature_not_implemented()),
        (
            &[("ids", "AAAAAAAAAAAAAAAAAAAAAA")],
            StanzaError::item_not_found(),
        ),
    ] {
        assert_eq!(
            read(&form(fields)).expect_err("refused").condition,
            error.condition,
            "{fields:?}"
        );
    }
    let other = form(&[]).replace(ns::MAM, "urn:xmpp:mam:1");
    assert!(read(&other).is_err());
}

/// Section 4.1.1: the account's own JID matches only messages that it sent to itself.
#[test]
fn full_jid_filter_matches_the_other_party() {
    let jid = |text: &str| Jid::parse(text).expect("valid JID");
    let own = BareJid::parse("juliet@localhost").expect("valid JID");
    let message = (
        Some(jid("romeo@localhost/a")),
        Some(jid("juliet@localhost/b")),
    );
    assert!(is_with(
        &jid("romeo@localhost/a"),
        &message.0,
        &message.1,
        &own
    ));
    assert!(!is_with(
        &jid("romeo@localhost/b"),
        &message.0,
        &message.1,
        &own
    ));
    let to_herself = (
        Some(jid("juliet@localhost/a")),
        Some(jid("juliet@localhost")),
    );
    assert!(is_with(
        &jid("juliet@localhost/a"),
        &to_herself.0,
        &to_herself.1,
        &own
    ));
}
