//! Addresses and passwords with current Unicode, and addresses that only other servers allow.

use precis_profiles::precis_core::profile::PrecisFastInvocation;
use precis_profiles::{OpaqueString, UsernameCaseMapped};
use xmpp_core::jid::{conform_resource, prepare_local, prepare_password, prepare_resource};
use xmpp_core::sasl::PreparedPassword;
use xmpp_core::{BareJid, Jid, JidError, Stanza};

const HEART: &str = "\u{2764}\u{fe0f}";
const FAMILY: &str = "👩\u{200d}👧";

fn jid(text: &str) -> Jid {
    Jid::parse(text).unwrap()
}

#[test]
fn characters_after_unicode_6_3_are_valid() {
    for resource in ["Ann 🙂", "🦊", "👍🏽", "🫠", "₿"] {
        assert_eq!(prepare_resource(resource).as_deref(), Ok(resource));
    }
    // Adlam, Georgian capitals, and CJK extension E.
    for (local, prepared) in [
        ("\u{1e900}\u{1e923}", "\u{1e922}\u{1e923}"),
        ("\u{1c90}", "\u{10d0}"),
        ("\u{2b820}", "\u{2b820}"),
    ] {
        assert_eq!(prepare_local(local).as_deref(), Ok(prepared));
    }
    // A symbol, a letter with a compatibility form, an invisible mark, a format character, an
    // unassigned code point.
    for local in ["🦊", "\u{ab5c}", "a\u{180f}", "a\u{8e2}", "\u{50000}"] {
        assert_eq!(prepare_local(local), Err(JidError::BadLocal), "{local:?}");
    }
    for resource in [HEART, "a\u{180f}", "a\u{8e2}", "\u{50000}"] {
        assert_eq!(
            prepare_resource(resource),
            Err(JidError::BadResource),
            "{resource:?}"
        );
    }
}

/// Returns each character that a profile allows, and its prepared form. The profiles have the tables
/// of Unicode 6.3, with which existing accounts and passwords were prepared.
fn settled(enforce: fn(&str) -> Option<String>) -> impl Iterator<Item = (String, String)> {
    let characters = ('\u{80}'..='\u{2ffff}').chain('\u{e0000}'..='\u{e0fff}');
    characters.map(String::from).filter_map(move |text| {
        let once = enforce(&text).filter(|once| enforce(once).as_ref() == Some(once))?;
        Some((text, once))
    })
}

#[test]
fn usernames_that_unicode_6_3_allowed_are_prepared_as_before() {
    for (text, before) in settled(|text| UsernameCaseMapped::enforce(text).ok().map(String::from)) {
        if !before.contains(['"', '&', '\'', '/', ':', '<', '>', '@']) {
            assert_eq!(prepare_local(&text), Ok(before), "{text:?}");
        }
    }
}

#[test]
fn passwords_and_resources_that_unicode_6_3_allowed_are_prepared_as_before() {
    for (text, before) in settled(|text| OpaqueString::enforce(text).ok().map(String::from)) {
        assert_eq!(prepare_password(&text).as_ref(), Ok(&before), "{text:?}");
        assert_eq!(prepare_resource(&text), Ok(before), "{text:?}");
    }
}

#[test]
fn a_password_may_contain_any_emoji() {
    for (password, saslprep) in [
        ("pass 🙂", None),
        ("👍🏽", None),
        (HEART, Some("\u{2764}")),
        (FAMILY, Some("👩👧")),
    ] {
        let prepared = PreparedPassword::new(password).unwrap();
        assert_eq!(
            (prepared.opaque(), prepared.saslprep()),
            (password, saslprep)
        );
    }
    for password in ["\u{fe0f}", "🙂\u{7}", "a\u{200b}"] {
        assert!(PreparedPassword::new(password).is_err(), "{password:?}");
    }
}

#[test]
fn parts_that_precis_rejects_are_kept_and_can_be_read_again() {
    let nicks = [
        "Anna · work",
        "\u{110f}\u{110f}",
        "Tom・Lee",
        "ـعليـ",
        HEART,
        FAMILY,
        "e\u{301}\u{a0}\u{200e}",
    ];
    let nicks = nicks.map(|nick| format!("room@example.net/{nick}"));
    let accounts = ["anna♥", "Anna♥", "🦊", "henry\u{2163}", "99علي"]
        .map(|local| format!("{local}@example.net"));
    for text in nicks.iter().chain(&accounts) {
        let from = jid(text);
        assert_eq!(from.as_str(), text);
        assert!(
            Jid::new(from.local(), from.domain(), from.resource()).is_err(),
            "{text}"
        );
        assert_eq!(from.bare().is_strict(), from.is_full());

        let stanza = Stanza::read_trusted(format!("<message from='{text}'/>").as_bytes()).unwrap();
        let mut xml = Vec::new();
        let mut internal = Vec::new();
        stanza.write(&mut xml);
        stanza.encode_internal(&mut internal);
        assert_eq!(
            Stanza::read_trusted(&xml).unwrap().from.as_ref(),
            Some(&from)
        );
        assert_eq!(
            Stanza::decode_internal(internal.into()).unwrap().from,
            Some(from)
        );
    }
    // Parts are handled independently: the valid ones are normalised.
    assert_eq!(
        jid("Anna♥@EXAMPLE.net/e\u{301}").as_str(),
        "Anna♥@example.net/\u{e9}"
    );
    assert_eq!(
        jid("ÉVE@example.net/a · b").as_str(),
        "éve@example.net/a · b"
    );
}

#[test]
fn control_and_separating_characters_are_never_kept() {
    for local in [
        "♥ a",
        "♥\u{a0}a",
        "♥'",
        "♥<",
        "a＠b♥",
        "a／b",
        "♥\u{85}",
        "♥\u{202e}",
        "♥\u{ffff}",
        "\u{200b}",
    ] {
        assert_eq!(
            BareJid::parse(&format!("{local}@example.net")),
            Err(JidError::BadLocal),
            "{local:?}"
        );
    }
    for resource in ["♥\t", "♥\n", "\u{85}", "a\u{2028}", "a\u{fffe}"] {
        assert_eq!(
            Jid::parse(&format!("example.net/{resource}")),
            Err(JidError::BadResource),
            "{resource:?}"
        );
    }
    assert_eq!(
        Jid::parse(&format!("{}@example.net", "♥".repeat(342))),
        Err(JidError::TooLong)
    );
    assert_eq!(
        Jid::parse(&format!("example.net/{}", "·".repeat(512))),
        Err(JidError::TooLong)
    );
}

#[test]
fn kept_parts_are_compared_in_folded_form() {
    for (one, other, is_alike) in [
        ("anna♥@a", "ANNA♥@a", true),
        ("anna♥@a", "ａnna♥\u{fe0f}@a", true),
        ("straße♥@a", "STRASSE♥@a", true),
        ("spam@a", "Spam\u{200b}@a", true),
        ("room@a/\u{2764}", "room@a/\u{2764}\u{fe0f}", true),
        ("anna♥@a", "anna♥@b", false),
        ("anna♥@a", "anna@a", false),
        ("anna♥@a", "anna♥@a/phone", false),
        // Valid names remain distinct (RFC 7622 section 3.5).
        ("fußball@a", "fussball@a", false),
        ("room@a/É", "room@a/é", false),
    ] {
        assert_eq!(jid(one).is_alike(&jid(other)), is_alike, "{one} {other}");
        assert_eq!(jid(other).is_alike(&jid(one)), is_alike, "{other} {one}");
    }
}

#[test]
fn a_resource_is_made_to_conform() {
    for (wanted, expected) in [
        ("Ann  🙂", "Ann  🙂"),
        ("col·legi", "col·legi"),
        (HEART, "\u{2764}"),
        (FAMILY, "👩👧"),
        ("Anna · work", "Anna work"),
        ("\u{110f}\u{110f}", "ㅋㅋ"),
        ("\u{200b}\u{1160}", ""),
    ] {
        assert_eq!(conform_resource(wanted), expected);
    }
}

#[test]
fn a_domain_can_be_written_in_a_labels() {
    let written = jid("jürgen@bücher.test/Küche").with_a_labels();
    assert_eq!(written.as_str(), "jürgen@xn--bcher-kva.test/Küche");
    assert_eq!(
        (written.domain(), written.resource()),
        ("xn--bcher-kva.test", Some("Küche"))
    );
    assert_eq!(
        jid("a@bücher.test/b").to_bare().with_a_labels().as_str(),
        "a@xn--bcher-kva.test"
    );
    assert_eq!(jid("a@[::1]").with_a_labels().as_str(), "a@[::1]");
}
