//! The characters and names that XML 1.0 and Namespaces in XML allow.

use super::names;

/// Bytes that can be copied verbatim in text: they need no escaping, normalisation or further
/// validation.
const PLAIN_TEXT: u8 = 1;
/// Bytes that can be copied verbatim in an attribute value, with either kind of quotes.
const PLAIN_VALUE: u8 = 2;
/// ASCII bytes that may begin a name. Other characters are checked separately.
pub const NAME_START: u8 = 4;
/// ASCII bytes that may occur in a name.
pub const NAME: u8 = 8;
/// Bytes that may occur in the path or query of a URI (RFC 3986 section 3.4), except `%` and `&`.
pub const URI: u8 = 16;

const CLASSES: [u8; 256] = {
    let mut classes = [0; 256];
    let mut at = 0;
    while at < 256 {
        let byte = at as u8;
        // 0xEF begins U+FFFE and U+FFFF, which XML excludes; '>' may end "]]>", which text must not
        // have.
        let plain = byte >= 0x20 && !matches!(byte, b'&' | b'<' | 0xEF);
        if (plain && byte != b'>') || byte == b'\t' || byte == b'\n' {
            classes[at] |= PLAIN_TEXT;
        }
        if plain && byte != b'\'' && byte != b'"' {
            classes[at] |= PLAIN_VALUE;
        }
        if byte.is_ascii_alphabetic() || byte == b'_' {
            classes[at] |= NAME_START | NAME;
        }
        if byte.is_ascii_digit() || byte == b'-' || byte == b'.' {
            classes[at] |= NAME;
        }
        if byte.is_ascii_alphanumeric()
            || matches!(
                byte,
                b'!' | b'$' | b'\''..=b'/' | b':' | b';' | b'=' | b'?' | b'@' | b'_' | b'~'
            )
        {
            classes[at] |= URI;
        }
        at += 1;
    }
    classes
};

pub fn is(byte: u8, class: u8) -> bool {
    CLASSES[usize::from(byte)] & class != 0
}

/// Returns the number of leading bytes in the class. Intended for short input; see `plain_text` for
/// long input.
pub fn span(bytes: &[u8], class: u8) -> usize {
    bytes
        .iter()
        .position(|byte| !is(*byte, class))
        .unwrap_or(bytes.len())
}

/// Returns the number of leading bytes that are `PLAIN_TEXT`.
pub fn plain_text(text: &str) -> usize {
    let special = |byte: u8| {
        (byte < b' ') & (byte != b'\t') & (byte != b'\n')
            | (byte == b'&')
            | (byte == b'<')
            | (byte == b'>')
            | (byte == 0xEF)
    };
    skip_plain(text.as_bytes(), special, PLAIN_TEXT)
}

/// Returns the number of leading bytes that are `PLAIN_VALUE`.
pub fn plain_value(text: &str) -> usize {
    let special = |byte: u8| {
        (byte < b' ')
            | (byte == b'&')
            | (byte == b'<')
            | (byte == b'\'')
            | (byte == b'"')
            | (byte == 0xEF)
    };
    skip_plain(text.as_bytes(), special, PLAIN_VALUE)
}

/// Skips plain bytes, including valid characters that share their first byte with U+FFFE and
/// U+FFFF.
fn skip_plain(bytes: &[u8], special: impl Fn(u8) -> bool, class: u8) -> usize {
    let mut at = skip_blocks(bytes, &special, class);
    while let Some([0xEF, second, third, ..]) = bytes.get(at..)
        && !matches!((second, third), (0xBF, 0xBE | 0xBF))
    {
        at += 3;
        at += skip_blocks(bytes.get(at..).unwrap_or_default(), &special, class);
    }
    at
}

/// Skips whole blocks without a special byte first: branch-free comparisons over a fixed length
/// compile to vector instructions.
fn skip_blocks(bytes: &[u8], special: impl Fn(u8) -> bool, class: u8) -> usize {
    let (blocks, _) = bytes.as_chunks::<16>();
    let clean = |block: &&[u8; 16]| !block.iter().fold(false, |any, byte| any | special(*byte));
    let skipped = blocks.iter().take_while(clean).count() * 16;
    // One overlapping block covers the bytes after the last whole one.
    if skipped == blocks.len() * 16 && bytes.last_chunk().is_some_and(|last| clean(&last)) {
        return bytes.len();
    }
    skipped + span(bytes.get(skipped..).unwrap_or_default(), class)
}

/// `Char` of XML 1.0 section 2.2.
pub fn is_char(character: char) -> bool {
    match character {
        '\t' | '\n' | '\r' | ' '..='\u{FFFD}' => true,
        _ => character >= '\u{10000}',
    }
}

/// `S` of XML 1.0 section 2.3.
pub const SPACE: [char; 4] = [' ', '\t', '\n', '\r'];

pub fn is_space(byte: u8) -> bool {
    matches!(byte, b' ' | b'\t' | b'\n' | b'\r')
}

/// `NCName` of Namespaces in XML 1.0 section 3: a name without a colon.
pub fn is_name(name: &str) -> bool {
    let Some(&first) = name.as_bytes().first() else {
        return false;
    };
    if is(first, NAME_START) && span(name.as_bytes(), NAME) == name.len() {
        return true;
    }
    let mut characters = name.chars();
    let begins = |character: char| match u8::try_from(character) {
        Ok(byte) if byte.is_ascii() => is(byte, NAME_START),
        _ => names::begins(character),
    };
    characters.next().is_some_and(begins)
        && characters.all(|character| match u8::try_from(character) {
            Ok(byte) if byte.is_ascii() => is(byte, NAME),
            _ => names::continues(character),
        })
}
