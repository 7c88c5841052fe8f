//! Nick comparison and validation. Visually confusable nicks are treated as equal (XEP-0045
//! section 14.6, RFC 8266, UTS 39).

use meerkat_router::too_large_error;
use unicode_normalization::UnicodeNormalization;
use unicode_security::skeleton;
use xmpp_core::jid::conform_resource;
use xmpp_core::{BareJid, Jid, StanzaError};

const NICK_BYTES: usize = 128;

/// Returns the normalized form in which names are compared. ASCII characters are not mapped to
/// look-alikes, so `user1` and `userl` remain distinct.
pub fn key(name: &str) -> String {
    let mut folded = String::with_capacity(name.len());
    let name = conform_resource(name);
    for letter in name
        .nfkc()
        .flat_map(char::to_lowercase)
        .filter(|letter| !is_invisible(*letter))
    {
        if letter.is_ascii() {
            folded.push(letter)
        } else {
            folded.push_str(&letter_skeleton(letter))
        }
    }
    folded.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Returns the confusable skeleton of a letter. Both cases are checked: Cyrillic `м` resembles no
/// Latin letter, but its capital does.
fn letter_skeleton(letter: char) -> String {
    let [small, capital] = [letter.to_string(), letter.to_uppercase().to_string()]
        .map(|form| String::from_iter(skeleton(&form)));
    (if capital.is_ascii() && !small.is_ascii() {
        capital
    } else {
        small
    })
    .to_ascii_lowercase()
}

/// Returns the comparison key of the nick in an occupant JID.
pub fn key_of(address: &Jid) -> String {
    key(address.resource().unwrap_or_default())
}

/// Returns the occupant JID for a nick. Characters that PRECIS rejects are removed, because strict
/// clients drop every stanza from a JID that contains one. The room reports the change with status
/// 210 (XEP-0045 section 7.2.2).
pub fn address(room: &BareJid, nick: &str) -> Result<Jid, StanzaError> {
    if nick.len() > NICK_BYTES {
        return Err(too_large_error("a nick", NICK_BYTES as u64));
    }
    let address = room
        .with_resource(&conform_resource(nick))
        .ok()
        .filter(|_| !key(nick).is_empty());
    address.ok_or_else(|| {
        StanzaError::jid_malformed()
            .with_text("a nick with at least one visible character is required")
    })
}

/// Returns true for a Default_Ignorable_Code_Point and for the blank Braille pattern.
fn is_invisible(letter: char) -> bool {
    matches!(u32::from(letter),
        0xAD | 0x34F | 0x61C | 0x115F..=0x1160 | 0x17B4..=0x17B5 | 0x180B..=0x180F | 0x200B..=0x200F | 0x202A..=0x202E
        | 0x2060..=0x206F | 0x2800 | 0x3164 | 0xFE00..=0xFE0F | 0xFEFF | 0xFFA0 | 0x1D173..=0x1D17A | 0xE0000..=0xE0FFF)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn confusable_names_have_the_same_key() {
        for name in [
            "ROMEO",
            " romeo\u{a0}",
            "ｒｏｍｅｏ",
            "r\u{43e}me\u{3bf}",
            "ro\u{200d}meo",
            "𝐫omeo\u{2800}",
        ] {
            assert_eq!(key(name), "romeo", "{name}");
        }
        for name in [
            "\u{422}y\u{412}alt",
            "\u{3a4}y\u{392}alt",
            "\u{a4d4}yb\u{13aa}lt",
        ] {
            assert_eq!(key(name), "tybalt", "{name}");
        }
        assert_eq!(key("МАРИЯ"), key("мария"));
        for (one, other) in [
            ("user1", "userl"),
            ("rené", "rene"),
            ("🦊", "🐺"),
            ("罗密欧", "朱丽叶"),
        ] {
            assert_ne!(key(one), key(other));
        }
    }
}
