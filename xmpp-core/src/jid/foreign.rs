//! Localparts and resources that PRECIS rejects and other servers allow.
//!
//! Prosody and ejabberd prepare JIDs with stringprep (RFC 6122), and gateways derive them from the
//! names of other networks. RFC 7622 section 1 warns that the rules differ. Such a part is kept
//! byte for byte, so that replies reach the sender.

use std::borrow::Cow;

use icu_properties::props::{
    BidiControl, BinaryProperty, DefaultIgnorableCodePoint, NoncharacterCodePoint,
};
use stringprep::tables::case_fold_for_nfkc;
use unicode_normalization::UnicodeNormalization;

use super::precis;

/// Returns whether a localpart can be kept. It must not be mistakable for another JID, and must be
/// safe to write into XML without escaping.
pub fn is_local(local: &str) -> bool {
    let is_excluded = |character: char| {
        is_control(character)
            || character.is_whitespace()
            || BidiControl::for_char(character)
            || "\"&'/:<>@".contains(character)
    };
    !local.chars().chain(local.nfkc()).any(is_excluded) && folded(local).next().is_some()
}

/// Returns whether a resource can be kept.
pub fn is_resource(resource: &str) -> bool {
    !resource.chars().any(is_control)
}

/// Removes from a resource the characters that OpaqueString rejects: `❤️` loses its variation
/// selector. A valid resource is returned unchanged. The result can be empty.
pub fn conform_resource(resource: &str) -> Cow<'_, str> {
    let is_valid = |text: &str| precis::opaque_string(text).is_some();
    if resource.is_ascii() || is_valid(resource) {
        return Cow::Borrowed(resource);
    }
    let valid = resource.nfc().filter_map(|character| {
        if is_valid(character.encode_utf8(&mut [0; 4])) {
            Some(character)
        } else {
            compatibility_jamo(character)
        }
    });
    Cow::Owned(
        valid
            .collect::<String>()
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" "),
    )
}

/// Reverses stringprep's mapping of a Korean letter such as `ㅋ` to a conjoining jamo, which PRECIS
/// rejects.
fn compatibility_jamo(jamo: char) -> Option<char> {
    if !matches!(jamo, '\u{1100}'..='\u{11ff}') {
        return None;
    }
    ('\u{3131}'..='\u{318e}')
        .find(|letter| !is_invisible(*letter) && std::iter::once(*letter).nfkc().eq([jamo]))
}

/// Folds case and compatibility forms and removes invisible characters, so that parts that
/// stringprep considers equal compare equal.
pub fn folded(part: &str) -> impl Iterator<Item = char> {
    let visible = part.chars().filter(|character| !is_invisible(*character));
    visible
        .nfkc()
        .flat_map(char::to_lowercase)
        .flat_map(case_fold_for_nfkc)
        .nfkc()
}

fn is_invisible(character: char) -> bool {
    DefaultIgnorableCodePoint::for_char(character)
}

fn is_control(character: char) -> bool {
    character.is_control()
        || matches!(character, '\u{2028}' | '\u{2029}')
        || NoncharacterCodePoint::for_char(character)
}
