//! Lua's strings and numerals (Lua 5.4 manual, section 3.1).

use std::borrow::Cow;

use super::{LuaErrorKind, Token};

/// A token, and the input after it.
pub type Lexed<'a> = Result<(Token<'a>, &'a [u8]), LuaErrorKind>;

/// Reads a string from after its opening quote.
pub fn short_string(mut input: &[u8], quote: u8) -> Lexed<'_> {
    let mut bytes = Vec::new();
    loop {
        let end = memchr::memchr3(quote, b'\\', b'\n', input).ok_or(LuaErrorKind::Truncated)?;
        let (plain, rest) = (&input[..end], &input[end + 1..]);
        if input[end] == quote && bytes.is_empty() {
            return Ok((Token::String(Cow::Borrowed(plain)), rest));
        }
        bytes.extend_from_slice(plain);
        input = match input[end] {
            b'\n' => return Err(LuaErrorKind::UnfinishedString),
            b'\\' => escape(rest, &mut bytes).ok_or(LuaErrorKind::InvalidEscape)?,
            _ => return Ok((Token::String(Cow::Owned(bytes)), rest)),
        };
    }
}

/// Returns the number of `=` in the opening long bracket with which `input` begins.
pub fn long_bracket_level(input: &[u8]) -> Option<usize> {
    let (signs, rest) = split_ascii(input.strip_prefix(b"[")?, |byte| byte == b'=');
    rest.starts_with(b"[").then_some(signs.len())
}

pub fn long_string(input: &[u8]) -> Lexed<'_> {
    let level = long_bracket_level(input).ok_or(LuaErrorKind::InvalidCharacter)?;
    let input = &input[level + 2..];
    let input = after_line_break(input).unwrap_or(input);
    let closing = format!("]{}]", "=".repeat(level));
    let end = memchr::memmem::find(input, closing.as_bytes()).ok_or(LuaErrorKind::Truncated)?;
    let (mut text, mut bytes) = (&input[..end], Vec::new());
    while let [first, rest @ ..] = text {
        let (byte, rest) = after_line_break(text).map_or((*first, rest), |rest| (b'\n', rest));
        bytes.push(byte);
        text = rest;
    }
    Ok((Token::String(bytes.into()), &input[end + closing.len()..]))
}

pub fn number(input: &[u8]) -> Lexed<'_> {
    let is_hexadecimal = matches!(input, [b'0', b'x' | b'X', ..]);
    let exponent = if is_hexadecimal { b'p' } else { b'e' };
    let mut previous = 0;
    let (text, rest) = split_ascii(input, |byte| {
        let is_sign = previous == exponent && matches!(byte, b'+' | b'-');
        previous = byte.to_ascii_lowercase();
        byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'_') || is_sign
    });
    let token = if is_hexadecimal {
        hexadecimal(&text[2..])
    } else {
        let integer = text.parse().ok().map(Token::Integer);
        integer.or_else(|| text.parse().ok().map(Token::Float))
    };
    Ok((token.ok_or(LuaErrorKind::InvalidNumber)?, rest))
}

/// Splits off the leading bytes that `accepts`, which must accept only ASCII.
pub fn split_ascii(input: &[u8], mut accepts: impl FnMut(u8) -> bool) -> (&str, &[u8]) {
    let end = input.iter().position(|byte| !accepts(*byte));
    let (text, rest) = input.split_at(end.unwrap_or(input.len()));
    (str::from_utf8(text).unwrap_or_default(), rest)
}

fn hexadecimal(text: &str) -> Option<Token<'static>> {
    let (mantissa, exponent) = text.split_once(['p', 'P']).unwrap_or((text, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    if whole.is_empty() && fraction.is_empty() {
        return None;
    }
    let (mut integer, mut float) = (0_i64, 0.0);
    for digit in whole.chars().chain(fraction.chars()) {
        let digit = digit.to_digit(16)?;
        // A hexadecimal integer wraps around.
        integer = integer << 4 | i64::from(digit);
        float = float * 16.0 + f64::from(digit);
    }
    if whole == text {
        return Some(Token::Integer(integer));
    }
    let exponent = f64::from(exponent.parse::<i32>().ok()?) - 4.0 * fraction.len() as f64;
    Some(Token::Float(float * exponent.exp2()))
}

/// Resolves the escape after a backslash, and returns the input after it.
fn escape<'a>(input: &'a [u8], bytes: &mut Vec<u8>) -> Option<&'a [u8]> {
    let Some((first, rest)) = input.split_first() else {
        return Some(input);
    };
    let (byte, rest) = match first {
        b'0'..=b'9' => {
            let digits = split_ascii(&input[..input.len().min(3)], |byte| byte.is_ascii_digit()).0;
            (digits.parse().ok()?, &input[digits.len()..])
        }
        b'\\' | b'"' | b'\'' => (*first, rest),
        b'a' => (0x07, rest),
        b'b' => (0x08, rest),
        b'f' => (0x0c, rest),
        b'n' => (b'\n', rest),
        b'r' => (b'\r', rest),
        b't' => (b'\t', rest),
        b'v' => (0x0b, rest),
        b'x' => (*hex::decode(rest.get(..2)?).ok()?.first()?, &rest[2..]),
        b'z' => return Some(rest.trim_ascii_start()),
        b'u' => {
            let (digits, rest) =
                split_ascii(rest.strip_prefix(b"{")?, |byte| byte.is_ascii_hexdigit());
            let character = char::from_u32(u32::from_str_radix(digits, 16).ok()?)?;
            bytes.extend_from_slice(character.encode_utf8(&mut [0; 4]).as_bytes());
            return rest.strip_prefix(b"}");
        }
        _ => (b'\n', after_line_break(input)?),
    };
    bytes.push(byte);
    Some(rest)
}

fn after_line_break(input: &[u8]) -> Option<&[u8]> {
    match input {
        [b'\r', b'\n', rest @ ..] | [b'\n', b'\r', rest @ ..] | [b'\r' | b'\n', rest @ ..] => {
            Some(rest)
        }
        _ => None,
    }
}
