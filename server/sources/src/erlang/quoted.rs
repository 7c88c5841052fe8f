//! The contents of quoted strings and atoms (Erlang Reference Manual, "Escape Sequences").

use super::term::from_latin1;

/// Returns the offset of the closing quote in the text that follows an opening one.
pub fn end(text: &[u8], quote: u8) -> Option<usize> {
    let mut offset = 0;
    loop {
        offset += memchr::memchr2(quote, b'\\', text.get(offset..)?)?;
        if text[offset] == quote {
            return Some(offset);
        }
        offset += 2;
    }
}

/// Appends a string in which each character stands for one byte, as `~p` prints a binary.
pub fn append_bytes(mut text: &[u8], out: &mut Vec<u8>) -> Option<()> {
    while let Some(backslash) = memchr::memchr(b'\\', text) {
        out.extend_from_slice(&text[..backslash]);
        let (code, rest) = escape(&text[backslash + 1..])?;
        out.push(code.try_into().ok()?);
        text = rest;
    }
    out.extend_from_slice(text);
    Some(())
}

/// Decodes a string of characters, from a file in UTF-8 or in Latin-1.
pub fn unicode(mut text: &[u8]) -> Option<String> {
    let decode = |raw: &[u8]| str::from_utf8(raw).map_or_else(|_| from_latin1(raw), str::to_owned);
    let mut out = String::new();
    while let Some(backslash) = memchr::memchr(b'\\', text) {
        out += &decode(&text[..backslash]);
        let (code, rest) = escape(&text[backslash + 1..])?;
        out.push(char::from_u32(code)?);
        text = rest;
    }
    Some(out + &decode(text))
}

/// Decodes the sequence after a backslash, and returns its code and the remaining text.
fn escape(text: &[u8]) -> Option<(u32, &[u8])> {
    let number = |digits, radix| u32::from_str_radix(str::from_utf8(digits).ok()?, radix).ok();
    match text {
        [b'0'..=b'7', ..] => {
            let digits = text
                .iter()
                .take(3)
                .take_while(|byte| matches!(byte, b'0'..=b'7'));
            let (digits, rest) = text.split_at(digits.count());
            Some((number(digits, 8)?, rest))
        }
        [b'x', b'{', rest @ ..] => {
            let end = memchr::memchr(b'}', rest)?;
            Some((number(&rest[..end], 16)?, &rest[end + 1..]))
        }
        [b'x', rest @ ..] => Some((number(rest.get(..2)?, 16)?, &rest[2..])),
        [b'^', letter, rest @ ..] => Some((u32::from(letter & 0x1f), rest)),
        [letter, rest @ ..] => Some((named(*letter).into(), rest)),
        [] => None,
    }
}

fn named(letter: u8) -> u8 {
    match letter {
        b'b' => 0x08,
        b'd' => 0x7f,
        b'e' => 0x1b,
        b'f' => 0x0c,
        b'n' => b'\n',
        b'r' => b'\r',
        b's' => b' ',
        b't' => b'\t',
        b'v' => 0x0b,
        itself => itself,
    }
}
