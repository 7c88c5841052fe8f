//! `LegacyAddresses` applies to a whole process, so this test runs in its own binary.

use xmpp_core::jid::LegacyAddresses;
use xmpp_core::{Jid, Stanza};

#[test]
fn during_an_upgrade_new_addresses_are_read_from_storage_but_not_accepted() {
    let texts = [
        "anna♥@example.net",
        "room@example.net/🦊",
        "\u{2b820}@example.net",
    ];
    let legacy = LegacyAddresses::enforce();
    for text in texts {
        assert!(Jid::parse(text).is_err(), "{text}");
        let stored = Stanza::read_trusted(format!("<message from='{text}'/>").as_bytes()).unwrap();
        assert_eq!(stored.from, Some(Jid::parse_stored(text).unwrap()));
    }
    let room = Jid::parse("Café@example.net/Bob 😀").unwrap();
    assert!(room.with_resource("🦊").is_err());

    drop(legacy);
    assert!(texts.iter().all(|text| Jid::parse(text).is_ok()));
    assert!(room.with_resource("🦊").is_ok());
}
